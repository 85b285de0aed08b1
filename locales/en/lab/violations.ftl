### A broken safety property.

# $property is its name in scripts, and $details is one of the messages below.
violation = Event { $event } broke the property { $property }. { $details }

## What happened, and the rule that forbids it.

violation-election-safety = { $nodes } both became leader of term { $term }. A term can have only one leader (Raft §5.2).
violation-leader-append-only = { $node } leads term { $term } and removed entries from its own log. A leader may only add entries (Raft §5.3).
violation-log-matching = { $node } and { $other } both have entry { $index } of term { $term }, but their logs differ. They must be equal up to that entry (Raft §5.3).
violation-log-gap = { $node } added entry { $index } in the wrong place. A new entry must follow the last one in the log (Raft §5.3).
violation-leader-completeness = { $node } leads term { $term } without the committed entry { $index }. A new leader must have every committed entry (Raft §5.4.2, §5.4.3).
violation-state-machine-safety = The log of { $node } doesn’t match what was committed at index { $index }. All nodes must commit and keep the same entries (Raft §5.4.3).
violation-one-vote-a-term = { $node } voted for both { $candidates } in term { $term }. A node has only one vote in each term (Raft §5.2).
violation-up-to-date-leader = { $node } won term { $term } with the vote of { $voter }, whose log is newer. A leader’s log must be at least as up to date as those of its voters (Raft §5.4.1).
violation-term-never-back = { $node } went back to term { $term }. A node’s term must never decrease (Raft §5.1, Figure 2).
violation-commit-never-back = The commit index of { $node } went back to { $index }. It must never decrease while a node runs (Raft Figure 2).
violation-commit-within-log = { $node } committed or applied entry { $index } too early. A node can’t commit an entry that it doesn’t have, or apply one that isn’t committed (Raft Figure 2).
violation-durable-on-quorum = Entry { $index } counts as committed, but too few disks have it. A committed entry must be on the disks of a quorum (Raft §5.3, §6).
violation-durable-before-acknowledged = { $node } acknowledged entries that aren’t on its disk. A node must save an entry before it acknowledges it (Raft Figure 2, thesis §3.8).
violation-quorum-overlap = The members that { $node } uses from entry { $index } on are unsafe. All nodes must apply the same changes, and old and new quorums must overlap (Raft §6, thesis §4.1).
violation-next-above-match = { $node } sent entries that the follower has already acknowledged. A leader may send only later ones (Raft Figure 2, §5.3).
violation-applied-equal = The store of { $node } is wrong. Nodes that applied the same entries must have equal stores, and must never undo an entry (Raft §5.4.3).
violation-snapshot-equals-state = A snapshot of { $node } is wrong. A snapshot must hold exactly the state after its last entry (Raft §7).
violation-one-leader-commits = { $nodes } both lead, and the leader of the older term { $term } can still commit. Only the newer leader may commit (Raft §5.1, §5.2).
violation-read-sees-writes = A read missed a write that was already acknowledged. A linearizable read must see every such write (Raft §8, thesis §6.4).

## A won round, and the two things in it that contradict each other.

win-title = You broke Raft!
win-title-stalled = You stopped the cluster!
win-title-harm = You harmed a client!
win-proceed = Go on until a client is harmed
win-harm-task = Now harm a client: get an OK for a write, then make a normal read miss it.
win-but = but
clash-leads = { $node } leads term { $term }
clash-voted = { $node } voted for { $other } in term { $term }
clash-same-entry = { $node } and { $other } have the same entry { $index }
clash-logs-differ = their logs differ before it
clash-accepted = { $node } accepted entry { $index }
clash-gap = { $node } lacks the entry before it
clash-committed = Entry { $index } is committed
clash-leader-lacks = the new leader, { $node }, doesn’t have it
clash-lacks = { $node } has lost it, or has another one
clash-few-disks = no majority has it on disk
clash-knew = { $node } knew that an entry was committed
clash-commit-back = now its commit index is back at { $index }
clash-later-term = { $node } asked for votes in a later term
clash-term-back = now { $node } is back in term { $term }
clash-newer-log = { $other } has a newer log than { $node }
clash-voted-anyway = { $other } made { $node } the leader
clash-acknowledged = { $node } said “I have the entry”
clash-not-on-disk = the disk of { $node } doesn’t have it
clash-two-leaders = { $node } and { $other } both lead
clash-old-commits = the leader of the old term { $term } can still commit
clash-members = { $node } uses new members from entry { $index } on
clash-overlap = their majority needs no node of the old one
clash-write-ok = A client got OK for a write
clash-read-missed = a later read didn’t see it
