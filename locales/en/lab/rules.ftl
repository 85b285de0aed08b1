### The rules of Raft that a reader can switch off. Each has a title of at most 64 characters, and a sentence of at most 110 about the risk.

## Rules

rule-persist-vote = Keep the vote on disk
rule-persist-vote-risk = Without it, a restarted node can vote twice in one term, so that term can have two leaders.
rule-persist-term = Keep the term on disk
rule-persist-term-risk = Without it, a node that restarts forgets the current term and can vote again in an old one.
rule-one-vote-a-term = One vote per term
rule-one-vote-a-term-risk = Without it, every candidate gets every vote, so one term can have two leaders.
rule-up-to-date-check = Vote only for up-to-date logs
rule-up-to-date-check-risk = Without it, a node that lacks committed entries can become leader, and those entries are lost.
rule-step-down = Step down on a higher term
rule-step-down-risk = Without it, a leader that was replaced keeps leading alongside its successor.
rule-new-term-on-candidacy = A new term for each election
rule-new-term-on-candidacy-risk = Without it, nodes that have voted can’t vote again, or a term gets a second leader.
rule-majority = A majority decides
rule-majority-risk = Without it, half is enough, and two halves of a cluster can decide different things.
rule-log-consistency-check = Append only where the logs agree
rule-log-consistency-check-risk = Without it, logs can have gaps, and two logs can differ before an entry they share.
rule-own-term-commit = Count copies only for entries from the current term
rule-own-term-commit-risk = Without it, an old entry counts as committed and can still be overwritten (Figure 8).
rule-truncate-on-conflict-only = Delete entries only where they conflict
rule-truncate-on-conflict-only-risk = Without it, a late message can delete entries that were already acknowledged.
rule-never-move-commit-back = The commit index only grows
rule-never-move-commit-back-risk = Without it, a late message makes a node forget which entries are committed.
rule-confirm-leadership-before-read = Confirm leadership before a read
rule-confirm-leadership-before-read-risk = Without it, a leader that doesn’t know it was replaced answers with old values.
rule-own-term-commit-before-read = Commit an entry from the current term before a read
rule-own-term-commit-before-read-risk = Without it, a new leader answers before it knows which entries are committed.
rule-one-membership-change-at-a-time = One member change at a time
rule-one-membership-change-at-a-time-risk = Without it, changes overlap, and two majorities that share no member can decide different things.
rule-own-term-commit-before-membership-change = Commit an entry from the current term before a member change
rule-own-term-commit-before-membership-change-risk = Without it, changes from two terms can lead to two majorities that share no member.
rule-sync-before-acknowledging = Sync before acknowledging
rule-sync-before-acknowledging-risk = Without it, a crash can undo what a node has already acknowledged.
rule-check-quorum = CheckQuorum: step down without a majority
rule-check-quorum-risk = Without it, a leader that is cut off never steps down, and its clients wait.
rule-pre-vote = PreVote: ask before starting an election
rule-pre-vote-risk = Without it, a node that was cut off comes back with a high term and forces out a healthy leader.
rule-random-timeouts = Random election timeouts
rule-random-timeouts-risk = Without it, nodes start elections at the same moment, and the vote keeps splitting.

## Sources: the Raft paper and Diego Ongaro’s thesis. $section is like “§5.2”.

rule-source-paper = Raft { $section }
rule-source-figure = Raft Figure { $figure }
rule-source-thesis = thesis { $section }
rule-source-thesis-corrected = thesis { $section }, as corrected

## A setting of etcd that is listed like a rule

rule-strict-reconfig-check = Refuse risky member changes
rule-strict-reconfig-check-risk = Without it, members can be added while others are down, and the cluster may lose its quorum.
rule-source-flag = etcd { $flag }
