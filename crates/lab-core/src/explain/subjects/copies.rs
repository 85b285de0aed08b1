//! Each machine's copy of the store, compared with the newest one.

use sim::member::kv_core::{Bytes, Revision, Store};

use super::{KEYS_MAX, Source, notable_keys, text};

/// The copies of the store.
#[derive(Clone, Debug, Default)]
pub struct Copies {
    /// The keys that are compared. Those that differ or changed last come first.
    pub keys: Vec<String>,
    /// One for each machine that has data.
    pub copies: Vec<StoreCopy>,
}

/// The store on one machine.
#[derive(Clone, Debug)]
pub struct StoreCopy {
    /// The machine.
    pub machine: u8,
    /// Number of all its keys.
    pub key_count: u64,
    /// Number of revisions that it lacks.
    pub behind: i64,
    /// One for each of [`Copies::keys`].
    pub values: Vec<Value>,
}

/// What one machine has under a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Value {
    /// The value; `None` if the machine doesn't have the key.
    pub text: Option<String>,
    /// How it compares with the newest store.
    pub age: Age,
}

/// How a value compares with the newest store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Age {
    /// It is the same, and the last change wrote it.
    Latest,
    /// It is the same.
    Current,
    /// The key has changed since, or was deleted.
    Stale,
    /// The key hasn't arrived.
    Missing,
    /// The same revision has another value, which only a modified Raft allows.
    Diverged,
}

pub(super) fn read(source: &Source<'_>) -> Copies {
    let Some(newest) = source.newest_store() else { return Copies::default() };
    let stores: Vec<(u8, &Store)> = source
        .cluster
        .members()
        .filter_map(|node| Some((node.id().0, source.store(node)?)))
        .collect();
    let mut keys: Vec<&Bytes> = Vec::new();
    for (_, store) in &stores {
        let missed = newest.changes(Revision(store.revision().0 + 1)).take(KEYS_MAX);
        keys.extend(missed.map(|(_, change)| change.key()));
    }
    keys.reverse();
    keys.extend(notable_keys(newest));
    let mut listed: Vec<&Bytes> = Vec::new();
    for key in keys {
        let exists = stores.iter().any(|(_, store)| store.get(key, store.revision()).is_some());
        if exists && listed.len() < KEYS_MAX && !listed.contains(&key) {
            listed.push(key);
        }
    }
    let copy = |&(machine, store): &(u8, &Store)| StoreCopy {
        machine,
        key_count: store.key_count(),
        behind: newest.revision().0 - store.revision().0,
        values: listed.iter().map(|key| value(key, store, newest)).collect(),
    };
    Copies {
        copies: stores.iter().map(copy).collect(),
        keys: listed.into_iter().map(text).collect(),
    }
}

fn value(key: &Bytes, store: &Store, newest: &Store) -> Value {
    let (own, current) = (store.get(key, store.revision()), newest.get(key, newest.revision()));
    let age = match own {
        Some(pair) if own == current && pair.mod_revision == newest.revision() => Age::Latest,
        _ if own == current => Age::Current,
        _ if store.revision() == newest.revision() => Age::Diverged,
        Some(_) => Age::Stale,
        None => Age::Missing,
    };
    Value { text: own.map(|pair| text(&pair.value)), age }
}
