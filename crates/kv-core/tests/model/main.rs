//! Compares the store with a model that is too simple to be wrong: a list of all changes, replayed
//! for every question.
//!
//! The tests are seeded. A failure message has the seed, to run the failure again.

use std::collections::BTreeMap;

use kv_core::{Bytes, Error, KeyValue, RangeRequest, Revision, Store, prefix_end};

use common::{KEYS, Op, apply, op};
use naive::Model;
use testkit::Random;

#[path = "../common/mod.rs"]
mod common;
mod naive;
mod watches;

/// Draws an operation, applies it to both, and compares the answers.
fn step(draw: &mut Random, store: &mut Store, model: &mut Model, seed: u64) -> Op {
    let op = op(draw, model.revision, 15);
    let (before, expected) = (store.clone(), model.apply(&op));
    let answer = apply(store, &op);
    assert_eq!(answer, expected, "seed {seed}, {op:?}");
    if answer.is_err() {
        assert_eq!(*store, before, "a rejected operation changes nothing: seed {seed}, {op:?}");
    }
    assert_eq!(store.revision(), Revision(model.revision), "seed {seed}");
    assert_eq!(store.compact_revision(), Revision(model.compacted), "seed {seed}");
    op
}

/// Compares reads with every option, at every revision.
fn compare(draw: &mut Random, store: &Store, model: &Model, seed: u64) {
    for revision in -1..=model.revision + 1 {
        let asked = if revision <= 0 { model.revision } else { revision };
        let state = model.at(asked);
        for _ in 0..40 {
            let request = common::range(draw, model.revision).at(Revision(revision));
            let expected = model.range(&request, |_, _| state.clone());
            assert_eq!(store.range(&request), expected, "seed {seed}, {request:?}");
        }
    }
}

/// Covers every operation, with transactions, leases and compactions in between, and every range
/// option at every revision. A saved and loaded store is the same store.
#[test]
fn answers_match_the_model() {
    for seed in 1..=120 {
        let (mut draw, mut store, mut model) = (Random::new(seed), Store::new(), Model::new());
        for _ in 0..80 {
            step(&mut draw, &mut store, &mut model, seed);
        }
        compare(&mut draw, &store, &model, seed);

        let bytes = postcard::to_allocvec(&store).expect("lists of known length");
        let mut loaded: Store = postcard::from_bytes(&bytes).expect("what was saved");
        assert_eq!(loaded, store, "seed {seed}");
        assert_eq!((loaded.hash(), loaded.size()), (store.hash(), store.size()), "seed {seed}");
        // A loaded store counts its pairs again, and the other one has kept count.
        let totals = |store: &Store| (store.key_count(), store.live_size());
        assert_eq!(totals(&loaded), totals(&store), "seed {seed}");
        assert_eq!(store.key_count(), store.pairs().count() as u64, "seed {seed}");
        assert_eq!(loaded.hash_kv(Revision(0)), store.hash_kv(Revision(0)), "seed {seed}");
        for _ in 0..40 {
            step(&mut draw, &mut loaded, &mut model, seed);
        }
        compare(&mut draw, &loaded, &model, seed);
    }
}

/// The test above really covers every operation and every error.
#[test]
fn every_operation_and_every_error_occurs() {
    let mut seen: BTreeMap<String, u32> = BTreeMap::new();
    for seed in 1..=150 {
        let (mut draw, mut store) = (Random::new(seed), Store::new());
        for _ in 0..100 {
            let op = op(&mut draw, store.revision().0, 15);
            let name = match apply(&mut store, &op) {
                Ok(answer) => format!("{answer:?}").chars().take_while(|&it| it != '(').collect(),
                Err(error) => format!("{error:?}"),
            };
            *seen.entry(name).or_default() += 1;
        }
    }
    let answers = "Range Put DeleteRange Txn Compact Grant Revoke Attached";
    let errors = "Compacted FutureRevision KeyNotFound EmptyKey ValueProvided LeaseProvided \
                  LeaseNotFound LeaseExists LeaseTtlTooLarge DuplicateKey TooManyOperations";
    for name in answers.split(' ').chain(errors.split_whitespace()) {
        assert!(seen.get(name).is_some_and(|&count| count >= 5), "{name}: {seen:?}");
    }
}

/// Clones don't share changes: each still equals the model at the time of the clone.
#[test]
fn a_clone_keeps_its_state() {
    let (mut draw, mut store, mut model) = (Random::new(4711), Store::new(), Model::new());
    let mut clones = Vec::new();
    for _ in 0..120 {
        step(&mut draw, &mut store, &mut model, 4711);
        let leases: Vec<_> = store.leases().cloned().collect();
        clones.push((store.clone(), store.hash(), leases));
    }
    for (clone, hash, leases) in clones {
        let all = clone.range(&RangeRequest::all()).expect("reads");
        let expected: Vec<KeyValue> = model.at(clone.revision().0).into_values().collect();
        assert_eq!((all.kvs, clone.hash()), (expected, hash));
        assert_eq!(clone.leases().cloned().collect::<Vec<_>>(), leases);
    }
}

/// Hashes depend only on a store's content, not on how it was created.
#[test]
fn only_equal_stores_have_equal_hashes() {
    let (mut draw, mut store) = (Random::new(7), Store::new());
    let mut seen: BTreeMap<u64, Store> = BTreeMap::new();
    let mut sums: BTreeMap<u32, Revision> = BTreeMap::new();
    while store.revision() < Revision(200) {
        let op = op(&mut draw, store.revision().0, u64::MAX);
        apply(&mut store, &op).ok();
        let known = seen.entry(store.hash()).or_insert_with(|| store.clone());
        assert_eq!(*known, store, "two stores, one hash");
        let sum = store.hash_kv(Revision(0)).expect("of now").hash;
        assert_eq!(*sums.entry(sum).or_insert(store.revision()), store.revision());
        assert_eq!(store.hash_kv(store.revision()).expect("of now").hash, sum);
    }
    assert!(seen.len() > 200 && sums.len() >= 199, "{} {}", seen.len(), sums.len());

    // One big compaction and many small ones leave the same store.
    let (mut leap, mut steps) = (store.clone(), store.clone());
    leap.compact(Revision(150)).expect("compacts");
    for at in 1..=150 {
        steps.compact(Revision(at)).expect("compacts");
    }
    assert_eq!(leap, steps);
    assert_eq!(leap.hash(), steps.hash());
    assert_ne!(leap.hash(), store.hash());
    assert_eq!(leap.size(), steps.size());
    assert_eq!(leap.hash_kv(Revision(151)), steps.hash_kv(Revision(151)));
    assert_eq!(leap.hash_kv(Revision(150)), Err(Error::Compacted));
    assert_eq!(leap.hash_kv(Revision(201)), Err(Error::FutureRevision));
}

/// `changes` returns every change since a revision once, in order, with sub revisions from 0.
#[test]
fn changes_returns_every_change_in_order() {
    let (mut draw, mut store, mut model) = (Random::new(99), Store::new(), Model::new());
    for _ in 0..100 {
        let op = op(&mut draw, model.revision, u64::MAX);
        assert_eq!(apply(&mut store, &op), model.apply(&op));
    }
    for from in 0..=model.revision + 1 {
        let seen: Vec<(i64, i64, Vec<u8>)> = store
            .changes(Revision(from))
            .map(|(at, change)| (at.main.0, at.sub, change.key().as_slice().to_vec()))
            .collect();
        let (mut last, mut sub) = (0, 0);
        let mut made = Vec::new();
        for (main, change) in model.changes.iter().filter(|(main, _)| *main >= from) {
            sub = if *main == last { sub + 1 } else { 0 };
            last = *main;
            made.push((*main, sub, change.key().to_vec()));
        }
        assert_eq!(seen, made);
    }
}

/// A key is before `prefix_end` if and only if it has the prefix.
#[test]
fn prefix_end_bounds_exactly_the_prefix() {
    for prefix in KEYS {
        let RangeRequest { key: first, range_end, .. } =
            RangeRequest::interval(prefix, prefix_end(prefix));
        for key in KEYS {
            let is_in = naive::holds(&first, &range_end, &Bytes::from(key));
            assert_eq!(is_in, key.starts_with(prefix), "{key:?}");
        }
    }
    assert_eq!(prefix_end(b"a").as_slice(), b"b");
    assert_eq!(prefix_end(b"a\xff").as_slice(), b"b");
    assert_eq!(prefix_end(b"\xff").as_slice(), b"\0");
    assert_eq!(prefix_end(b"").as_slice(), b"\0");
}
