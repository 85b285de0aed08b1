//! Tests that the fuzzer finds deliberate bugs, and raises no false alarms.

use sim::Property;

use super::recording::{judge, replay};
use super::*;

fn options(seeds: (u64, u64), steps: u64) -> FuzzOptions {
    FuzzOptions {
        first: seeds.0,
        last: seeds.1,
        steps,
        nodes: None,
        disabled: Vec::new(),
        jobs: 2,
        shrink_tries: 600,
        until: None,
    }
}

#[test]
fn seeds_pass() {
    check_seeds(100);
}

#[test]
#[ignore = "takes half a minute: cargo xtask test long"]
fn seeds_pass_in_a_long_run() {
    check_seeds(500);
}

/// Checks safety under every kind of fault, liveness afterwards, and linearizability. Also checks
/// that every fault took effect.
fn check_seeds(seeds: u64) {
    let campaign = campaign(&options((1, seeds), 20_000));
    if let Some(failure) = &campaign.failure {
        panic!("seed {}: {}\n{}", failure.seed, failure.explanation, failure.script);
    }
    assert_eq!(campaign.never(), []);
    assert!(campaign.events >= seeds * 20_000);
    let Searched { decided, undecided } = campaign.searched;
    assert!(undecided < decided, "{undecided} searches given up, {decided} decided");
}

/// Proves: no seed starts after the deadline, except the first.
#[test]
fn stops_at_the_deadline() {
    let over = Some(std::time::Instant::now());
    let campaign = campaign(&FuzzOptions { until: over, ..options((7, 900), 100) });
    assert_eq!(campaign.runs, 1);
}

/// Proves: a live run and the replay of its script have the same events.
#[test]
fn replay_matches_the_live_run() {
    for seed in 1..=20 {
        let result = run(seed, &options((seed, seed), 1_500));
        assert_eq!(result.verdict, None, "seed {seed}");
        let replayed = replay(&result.recording.text());
        assert_eq!(replayed.cluster().trace_hash(), result.trace_hash, "seed {seed}");
        assert_eq!(judge(&replayed), None, "seed {seed}");
    }
}

/// Proves: a run survives a destroyed minority, and a destroyed quorum isn't reported as a liveness
/// failure.
#[test]
fn destroyed_quorum_is_not_a_liveness_failure() {
    let script = |more: &str| {
        format!(
            "nodes 3\nuntil leader\ndestroy n1\n{more}until leader limit 10s\netcdctl put a 1\n\
             assert write acknowledged\n"
        )
    };
    let judged = |more: &str| judge(&replay(&script(more))).map(|verdict| verdict.broken);
    assert_eq!(judged(""), None);
    assert_eq!(judged("destroy n2\n"), Some(Broken::Quorum));
    assert!(matches!(judged("crash n2\n"), Some(Broken::Liveness(_))));
}

/// Proves: disabling a rule violates the matching property, and the failure shrinks to a short
/// script. Most rules need at most 100 seeds. A forgotten vote needs more, because another
/// candidate must ask in the same term. So does a stale read, which must reach the old leader while
/// the new one accepts writes.
#[test]
fn detects_disabled_rules() {
    let safety = Broken::Safety;
    // Rule, expected violation, number of seeds, and maximum script length.
    let expected = [
        (Rule::Majority, safety(Property::DurableOnQuorum), 100, 20),
        (Rule::OneVoteATerm, safety(Property::OneVoteATerm), 100, 20),
        (Rule::PersistVote, safety(Property::OneVoteATerm), 1_000, 30),
        (Rule::LogConsistencyCheck, safety(Property::LogMatching), 100, 20),
        (Rule::UpToDateCheck, safety(Property::UpToDateLeader), 100, 30),
        (Rule::ConfirmLeadershipBeforeRead, safety(Property::ReadSeesWrites), 400, 20),
    ];
    for (rule, broken, seeds, lines_max) in expected {
        let disabled = vec![rule];
        let campaign = campaign(&FuzzOptions { disabled, ..options((1, seeds), 4_000) });
        let failure = campaign.failure.unwrap_or_else(|| panic!("{} is not missed", rule.name()));
        assert_eq!(failure.broken, broken, "{}: {}", rule.name(), failure.script);
        assert!(failure.lines.0 <= lines_max, "{}", failure.script);
        let replayed = replay(&failure.script);
        let judged = judge(&replayed).map(|verdict| verdict.broken);
        assert_eq!(judged, Some(broken), "{}", failure.script);
        // The safety checker fires first, but the history checker must reject the run too.
        if rule == Rule::ConfirmLeadershipBeforeRead {
            let history = replayed.cluster().history();
            assert!(histories::check(history.iter()).is_err(), "{}", failure.script);
        }
    }
}
