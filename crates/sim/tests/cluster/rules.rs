//! Switches off rules of Raft one at a time. For some seed the checkers find the damage; with all
//! rules on they find nothing.
//!
//! These runs are random. Each rule, including those that need more than luck, also has a script
//! with exact steps in `tests/rules/` at the top level.

use sim::member::Micros;
use sim::member::raft_core::Rule;
use sim::{Cluster, Property, Settings, Switch};
use testkit::Random;

use crate::common::{fault_run, random_settings};

/// Runs several seeds with a rule off and returns the violations that the checkers find.
fn caught(rule: Rule, seeds: u64) -> Vec<(u64, Property)> {
    let mut found = Vec::new();
    for seed in 0..seeds {
        let mut random = Random::new(seed);
        let settings = random_settings(seed, &mut random);
        let settings = Settings { nodes: settings.nodes.max(3), ..settings };
        let mut cluster = Cluster::new(settings.with_rule(rule, Switch::Off));
        assert!(cluster.is_modified(), "{} is a rule of safety", rule.name());
        fault_run(&mut cluster, &mut random, Micros::from_secs(20), |_| {});
        if let Some(violation) = cluster.violation() {
            found.push((seed, violation.property));
            assert!(cluster.clone().step().is_none(), "the run stops there");
            assert_eq!(violation.seq, cluster.seq());
        }
    }
    found
}

/// Checks that switching off a rule is detected, with the expected violations.
fn check(rule: Rule, seeds: u64, expected: &[Property]) {
    let found = caught(rule, seeds);
    println!("{}: {found:?}", rule.name());
    assert!(!found.is_empty(), "{} off: nothing was noticed in {seeds} seeds", rule.name());
    for (seed, property) in found {
        assert!(expected.contains(&property), "{} off, seed {seed}: {property:?}", rule.name());
    }
}

/// With all rules on, the same runs break nothing.
#[test]
fn nothing_is_caught_with_all_rules_on() {
    for seed in 0..30 {
        let mut random = Random::new(seed);
        let settings = random_settings(seed, &mut random);
        let mut cluster = Cluster::new(settings);
        assert!(!cluster.is_modified(), "PreVote and CheckQuorum are not rules of safety");
        fault_run(&mut cluster, &mut random, Micros::from_secs(20), |_| {});
        assert_eq!(cluster.violation(), None, "seed {seed}");
    }
}

/// Raft §5.1, Figure 2: a server forgets its term in a crash because it is not on disk.
#[test]
fn persist_term() {
    check(Rule::PersistTerm, 10, &[Property::TermNeverBack]);
}

/// Raft §5.2: a server votes twice in a term.
#[test]
fn one_vote_a_term() {
    check(Rule::OneVoteATerm, 40, &[Property::OneVoteATerm, Property::ElectionSafety]);
}

/// Raft §5.4.1: a leader's log lacks entries that others have.
#[test]
fn up_to_date_check() {
    let expected = [Property::LeaderCompleteness, Property::UpToDateLeader];
    check(Rule::UpToDateCheck, 40, &expected);
}

/// Raft §5.1: a deposed leader keeps leading.
#[test]
fn step_down() {
    check(Rule::StepDown, 40, &[Property::ElectionSafety, Property::LogMatching]);
}

/// Raft §5.2: a candidate stays in its term.
#[test]
fn new_term_on_candidacy() {
    let expected = [
        Property::LogMatching,
        Property::OneVoteATerm,
        Property::ElectionSafety,
        Property::ReadSeesWrites,
    ];
    check(Rule::NewTermOnCandidacy, 40, &expected);
}

/// Raft §5.3: two of five are not a majority.
#[test]
fn majority() {
    let expected = [Property::DurableOnQuorum, Property::LogMatching, Property::ElectionSafety];
    check(Rule::Majority, 20, &expected);
}

/// Raft §5.3: entries are added after entries that differ from the leader's.
#[test]
fn log_consistency_check() {
    let expected = [Property::LogMatching, Property::StateMachineSafety];
    check(Rule::LogConsistencyCheck, 20, &expected);
}

/// Raft §5.3: a message that was overtaken deletes entries that came after it.
#[test]
fn truncate_on_conflict_only() {
    let expected = [
        Property::StateMachineSafety,
        Property::DurableOnQuorum,
        Property::DurableBeforeAcknowledged,
        Property::LogMatching,
    ];
    check(Rule::TruncateOnConflictOnly, 20, &expected);
}

/// Raft Figure 2: a message that was overtaken moves the commit index back.
#[test]
fn never_move_commit_back() {
    check(Rule::NeverMoveCommitBack, 20, &[Property::CommitNeverBack]);
}

/// Raft Figure 2: entries are acknowledged first and written later.
#[test]
fn sync_before_acknowledging() {
    let expected = [Property::DurableBeforeAcknowledged, Property::TermNeverBack];
    check(Rule::SyncBeforeAcknowledging, 20, &expected);
}
