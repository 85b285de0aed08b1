//! Explains the rules of Raft, for the panel that switches them and for the warning that one is
//! off. `raft_core::Rule` says how each is enforced.

use catalogue::{Message, msg};
use sim::member::raft_core::Rule;

/// Explanation of a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuleWords {
    /// Title, short enough for a switch.
    pub title: Message,
    /// What can go wrong without the rule.
    pub risk: Message,
    /// Section or flag that defines the rule.
    pub source: Message,
}

/// Explains a rule.
pub fn words(rule: Rule) -> RuleWords {
    let paper = |section: &str| msg!("rule-source-paper", section);
    let thesis = |section: &str| msg!("rule-source-thesis", section);
    let (title, risk, source) = match rule {
        Rule::PersistVote => {
            (msg!("rule-persist-vote"), msg!("rule-persist-vote-risk"), paper("§5.2"))
        }
        Rule::PersistTerm => {
            (msg!("rule-persist-term"), msg!("rule-persist-term-risk"), paper("§5.1"))
        }
        Rule::OneVoteATerm => {
            (msg!("rule-one-vote-a-term"), msg!("rule-one-vote-a-term-risk"), paper("§5.2"))
        }
        Rule::UpToDateCheck => {
            (msg!("rule-up-to-date-check"), msg!("rule-up-to-date-check-risk"), paper("§5.4.1"))
        }
        Rule::StepDown => (msg!("rule-step-down"), msg!("rule-step-down-risk"), paper("§5.1")),
        Rule::NewTermOnCandidacy => (
            msg!("rule-new-term-on-candidacy"),
            msg!("rule-new-term-on-candidacy-risk"),
            paper("§5.2"),
        ),
        Rule::Majority => (msg!("rule-majority"), msg!("rule-majority-risk"), paper("§5.2, §5.3")),
        Rule::LogConsistencyCheck => (
            msg!("rule-log-consistency-check"),
            msg!("rule-log-consistency-check-risk"),
            paper("§5.3"),
        ),
        Rule::OwnTermCommit => {
            (msg!("rule-own-term-commit"), msg!("rule-own-term-commit-risk"), paper("§5.4.2"))
        }
        Rule::TruncateOnConflictOnly => (
            msg!("rule-truncate-on-conflict-only"),
            msg!("rule-truncate-on-conflict-only-risk"),
            paper("§5.3"),
        ),
        Rule::NeverMoveCommitBack => (
            msg!("rule-never-move-commit-back"),
            msg!("rule-never-move-commit-back-risk"),
            msg!("rule-source-figure", figure = 2),
        ),
        Rule::ConfirmLeadershipBeforeRead => (
            msg!("rule-confirm-leadership-before-read"),
            msg!("rule-confirm-leadership-before-read-risk"),
            paper("§8"),
        ),
        Rule::OwnTermCommitBeforeRead => (
            msg!("rule-own-term-commit-before-read"),
            msg!("rule-own-term-commit-before-read-risk"),
            paper("§8"),
        ),
        Rule::OneMembershipChangeAtATime => (
            msg!("rule-one-membership-change-at-a-time"),
            msg!("rule-one-membership-change-at-a-time-risk"),
            paper("§6"),
        ),
        Rule::OwnTermCommitBeforeMembershipChange => (
            msg!("rule-own-term-commit-before-membership-change"),
            msg!("rule-own-term-commit-before-membership-change-risk"),
            msg!("rule-source-thesis-corrected", section = "§4.1"),
        ),
        Rule::SyncBeforeAcknowledging => (
            msg!("rule-sync-before-acknowledging"),
            msg!("rule-sync-before-acknowledging-risk"),
            paper("§5"),
        ),
        Rule::CheckQuorum => {
            (msg!("rule-check-quorum"), msg!("rule-check-quorum-risk"), thesis("§6.2"))
        }
        Rule::PreVote => (msg!("rule-pre-vote"), msg!("rule-pre-vote-risk"), thesis("§9.6")),
        Rule::RandomTimeouts => {
            (msg!("rule-random-timeouts"), msg!("rule-random-timeouts-risk"), paper("§5.2"))
        }
    };
    RuleWords { title, risk, source }
}

/// Explains etcd's check of member changes, which is not a rule of Raft.
pub(crate) fn strict_reconfig_check() -> RuleWords {
    RuleWords {
        title: msg!("rule-strict-reconfig-check"),
        risk: msg!("rule-strict-reconfig-check-risk"),
        source: msg!("rule-source-flag", flag = "--strict-reconfig-check"),
    }
}

/// Title of the rule that scripts call `name`, if there is one.
pub fn title(name: &str) -> Option<Message> {
    Rule::named(name).map(|rule| words(rule).title)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_the_same_sections_as_the_reference() {
        let reference = include_str!("../../../../docs/script.md");
        let raft_core = include_str!("../../../raft-core/src/rules.rs");
        for rule in Rule::ALL {
            let RuleWords { title, risk, source } = words(rule);
            let [title, risk, source] = [title, risk, source].map(|it| it.to_string());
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
            assert!(risk.starts_with("Without it, ") && risk.ends_with('.'), "{risk}");
            assert!(risk.len() <= 110, "{risk}");
        }
    }
}
