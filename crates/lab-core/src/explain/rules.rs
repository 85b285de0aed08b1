//! Explains the rules of Raft, for the panel that switches them and for the warning that one is
//! off. `raft_core::Rule` says how each is enforced.

use sim::member::raft_core::Rule;

/// Explanation of a rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RuleWords {
    /// Title, short enough for a switch.
    pub title: &'static str,
    /// What happens without it.
    pub protects: &'static str,
    /// Section of the paper that defines it.
    pub source: &'static str,
}

/// Explains a rule.
pub fn words(rule: Rule) -> RuleWords {
    let (title, protects, source) = match rule {
        Rule::PersistVote => (
            "Keep the vote on disk",
            "Without it, a restarted server can vote twice in a term, which can then have two \
             leaders.",
            "Raft §5.2",
        ),
        Rule::PersistTerm => (
            "Keep the term on disk",
            "Without it, a server that restarts forgets the current term and can vote again in an \
             old one.",
            "Raft §5.1",
        ),
        Rule::OneVoteATerm => (
            "One vote per term",
            "Without it, every candidate gets every vote: two can lead the same term.",
            "Raft §5.2",
        ),
        Rule::UpToDateCheck => (
            "Vote only for up-to-date logs",
            "Without it, a server that lacks committed entries can lead, and they are lost.",
            "Raft §5.4.1",
        ),
        Rule::StepDown => (
            "Step down on a higher term",
            "Without it, a leader that was replaced keeps leading alongside its successor.",
            "Raft §5.1",
        ),
        Rule::NewTermOnCandidacy => (
            "A new term for each election",
            "Without it, servers that have voted cannot vote again, or a term gets a second leader.",
            "Raft §5.2",
        ),
        Rule::Majority => (
            "A majority decides",
            "Without it, half is enough, and two halves of a cluster can decide different things.",
            "Raft §5.2, §5.3",
        ),
        Rule::LogConsistencyCheck => (
            "Append only where the logs agree",
            "Without it, logs can have gaps, and two logs can differ before an entry they share.",
            "Raft §5.3",
        ),
        Rule::OwnTermCommit => (
            "Count copies only for entries from the current term",
            "Without it, an old entry counts as committed and can still be overwritten (Figure 8).",
            "Raft §5.4.2",
        ),
        Rule::TruncateOnConflictOnly => (
            "Delete entries only where they conflict",
            "Without it, a late message can delete entries that were already acknowledged.",
            "Raft §5.3",
        ),
        Rule::NeverMoveCommitBack => (
            "The commit index only grows",
            "Without it, a late message makes a server forget which entries are committed.",
            "Raft Figure 2",
        ),
        Rule::ConfirmLeadershipBeforeRead => (
            "Confirm leadership before a read",
            "Without it, a leader that doesn’t know it was replaced answers with old values.",
            "Raft §8",
        ),
        Rule::OwnTermCommitBeforeRead => (
            "Commit an entry from the current term before a read",
            "Without it, a new leader answers before it knows which entries are committed.",
            "Raft §8",
        ),
        Rule::OneMembershipChangeAtATime => (
            "One member change at a time",
            "Without it, changes overlap, and two majorities that share no member can decide \
             different things.",
            "Raft §6",
        ),
        Rule::OwnTermCommitBeforeMembershipChange => (
            "Commit an entry from the current term before a member change",
            "Without it, changes from two terms can lead to two majorities that share no member.",
            "thesis §4.1, as corrected",
        ),
        Rule::SyncBeforeAcknowledging => (
            "Sync before acknowledging",
            "Without it, a crash can undo what a server has already acknowledged.",
            "Raft §5",
        ),
        Rule::CheckQuorum => (
            "CheckQuorum: step down without a majority",
            "Without it, a leader that is cut off never steps down, and its clients wait.",
            "thesis §6.2",
        ),
        Rule::PreVote => (
            "PreVote: ask before starting an election",
            "Without it, a server that was cut off comes back with a high term and forces out a healthy leader.",
            "thesis §9.6",
        ),
        Rule::RandomTimeouts => (
            "Random election timeouts",
            "Without it, servers start elections at the same moment, and the vote keeps splitting.",
            "Raft §5.2",
        ),
    };
    RuleWords { title, protects, source }
}

/// Title of the rule that scripts call `name`; an unknown name is returned as it is.
pub fn title(name: &str) -> &str {
    Rule::named(name).map_or(name, |rule| words(rule).title)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_the_same_sections_as_the_reference() {
        let reference = include_str!("../../../../docs/script.md");
        let raft_core = include_str!("../../../raft-core/src/rules.rs");
        for rule in Rule::ALL {
            let RuleWords { title, protects, source } = words(rule);
            let row = reference
                .lines()
                .find(|line| line.starts_with(&format!("| `{}` |", rule.name())))
                .unwrap_or_else(|| panic!("no row for {}", rule.name()));
            let section = source.trim_start_matches("Raft ");
            let is_a_setting = row.contains("as the setting of that name");
            assert!(is_a_setting || row.contains(section), "{source}: {row}");
            for part in source.split(", ").map(|part| part.trim_start_matches("thesis ")) {
                assert!(part.starts_with("as ") || raft_core.contains(part), "{part}");
            }
            assert!(title.chars().count() <= 64 && !title.ends_with('.'), "{title}");
            assert!(protects.starts_with("Without it, ") && protects.ends_with('.'), "{protects}");
            assert!(protects.len() <= 110, "{protects}");
        }
    }
}
