### The Node panel: the internal state of one node. A message whose name ends in -why explains a label; it is shown as a tooltip and under “Explain”.

## Top of the panel

inspect-choose = Node
inspect-explain = Explain
inspect-region = { $node } from inside
inspect-summary-leader = { $node } leads term { $term }
inspect-summary-follower = { $node } follows { $leader } in term { $term }
inspect-summary-leaderless = { $node } waits for a leader in term { $term }
inspect-summary-pre-candidate = { $node } asks whether it could win term { $term }
inspect-summary-candidate = { $node } asks for votes in term { $term }
# $summary is one of the five lines above.
inspect-summary-paused = { $summary } (paused)
inspect-summary-down = { $node } is down
inspect-summary-removed = { $node } was removed
inspect-summary-unstarted = { $node } hasn’t been started
inspect-summary-destroyed = { $node } was destroyed

## Process and role

inspect-node = Node
inspect-process = process
inspect-process-running = running
# $condition is a word such as “running” or “down”.
inspect-process-value =
    { $starts ->
        [0] { $condition }
        [1] { $condition }, started once
       *[other] { $condition }, started { $starts } times
    }
inspect-member = member
inspect-member-voter = voter
inspect-member-learner = learner, can’t vote
inspect-member-none = not a member
inspect-member-id = member id
inspect-member-id-why = The ID that etcdctl shows.
inspect-role = role
inspect-role-pre-candidate = pre-candidate
inspect-term = term
inspect-term-why = The latest term that this node has seen. Terms only go up.
inspect-vote = voted for
inspect-vote-why = A node has one vote per term.
inspect-vote-none = no vote yet
inspect-leader = leader
inspect-leader-why = The leader of this term, as far as this node knows. That may be out of date.
inspect-leader-none = none known
inspect-votes = votes
inspect-votes-why = The votes it has, out of the number it needs to win.
inspect-votes-value = { $votes } of { $quorum }: { $nodes }
inspect-refused = refused by
inspect-transfer = handing over to
inspect-transfer-why = The leader accepts no writes during a handover.

## Timers

inspect-timers = Timers
inspect-election = election timer
inspect-election-why = The node starts an election when this timer runs out. Hearing from the leader resets it.
inspect-election-value = { $left } left of { $total }
inspect-heartbeat = heartbeat
inspect-heartbeat-why = A heartbeat tells every follower that the leader is alive.
inspect-tick = tick
inspect-tick-why = Timers count ticks. One tick lasts one heartbeat interval.
# Time until the next tick or heartbeat.
inspect-tick-value = in { $left }, then every { $interval }
inspect-tick-paused = none while paused
inspect-check = quorum check
inspect-check-why = The leader steps down if it hasn’t heard from a majority by then (CheckQuorum).
inspect-check-value =
    { $ticks ->
        [one] in { $ticks } tick
       *[other] in { $ticks } ticks
    }
inspect-clock = clock
# $rate is a factor: “1.5 ×”.
inspect-clock-value = { $rate } real time

## Log

inspect-log = Log
inspect-first-index = first index
inspect-first-index-why = Any earlier entries were compacted.
inspect-last-index = last index
inspect-last-index-why = This node votes only for a candidate whose log is at least this up to date.
inspect-last-index-value =
    { $index ->
        [0] 0 (empty log)
       *[other] { $index } of term { $term }
    }
inspect-commit-index-why = This node knows that the entries up to here are committed.
inspect-last-applied-why = The entries up to here have been applied to the store.
inspect-snapshot = snapshot
inspect-snapshot-why = A copy of the state that replaces the entries up to this index.
inspect-snapshot-none = none
inspect-snapshot-value = up to { $index } of term { $term }

## Disk

inspect-disk = Disk
inspect-hard-state = hard state
inspect-hard-state-why = The node must remember these values after a restart.
inspect-hard-state-value = term { $term }, vote { $vote }, commit { $commit }
inspect-hard-state-no-vote = term { $term }, no vote, commit { $commit }
# $disk and $memory are each one of the two lines above.
inspect-hard-state-unsynced = { $disk }; in memory: { $memory }
inspect-durable = durable index
inspect-durable-why = The entries up to here survive a crash.
inspect-unsynced = not synced
inspect-unsynced-why = A crash can lose these entries or leave them half written.
inspect-unsynced-value =
    { $count ->
        [0] nothing
        [1] entry { $last }
       *[other] entries { $first }–{ $last }
    }
inspect-disk-writes = writes under way
inspect-disk-writes-value = { $count }, the next is done in { $left }

## Members

inspect-members = Members
inspect-no-nodes = none
inspect-voters = voters
inspect-voters-why = Based on the member changes that this node has applied.
inspect-outgoing = previous voters
inspect-outgoing-why = During joint consensus, a decision needs a majority of both the old and the new voters.
inspect-learners = learners
inspect-learners-why = Learners receive the log but don’t vote.
inspect-quorum = quorum
inspect-quorum-why = A majority of all voters, whether they are reachable or not.
inspect-quorum-value = { $quorum } of { $voters }

## Requests that wait on this node

inspect-waiting = Waiting here
inspect-held = writes held
inspect-held-why = These writes wait until this node knows of a leader.
inspect-proposed = writes proposed
inspect-proposed-why = These writes were forwarded to the leader.
inspect-proposed-leader-why = These writes wait until this node has applied them.
inspect-reads = reads
inspect-reads-why = These reads wait for the leader to say which entries must be applied first.
inspect-reads-value = { $count }, until entry { $index } is applied
inspect-confirm = reads to confirm
inspect-confirm-why = These reads, including forwarded ones, wait for a majority to confirm that this node is still the leader.
inspect-early = early reads
inspect-early-why = These reads wait until an entry from the current term is committed.

## Store

inspect-store = Store
inspect-revision = revision
inspect-revision-why = Every change to the store creates a new revision.
inspect-compacted = compacted
inspect-compacted-why = You can no longer read older revisions.
inspect-compacted-value =
    { $revision ->
        [0] never
       *[other] up to { $revision }
    }
inspect-keys = keys

## Table of a leader’s followers

inspect-progress = Progress of its followers
inspect-progress-node = node
inspect-progress-match-why = The last entry that is known to be on the follower’s disk and to match the leader’s log.
inspect-progress-next-why = The next append to the follower starts with this entry. It is only a guess.
inspect-progress-state = state
inspect-progress-state-why = In “probe”, the leader looks for the last matching entry, one append at a time. In “replicate”, the logs match, and it streams entries. In “snapshot”, it sends a snapshot because the missing entries were compacted.
# The state in the leader’s own row.
inspect-progress-itself = itself
inspect-progress-probe = probe
inspect-progress-probe-sent = probe, waiting
inspect-progress-replicate = replicate
# No more appends may be in flight.
inspect-progress-full = replicate, full
inspect-progress-snapshot = snapshot
inspect-progress-flight = in flight
inspect-progress-flight-why = Appends that the follower hasn’t answered yet.
inspect-progress-heard = heard
inspect-progress-heard-why = Whether the follower has answered since the last quorum check.
inspect-progress-heard-yes = yes
inspect-progress-heard-no = no

## Table of log entries

inspect-entries =
    { $count ->
        [0] Log: no entries
        [one] Log, newest first: { $count } entry
       *[other] Log, newest first: { $count } entries
    }
inspect-entries-cut = Log, newest first: { $shown } of { $count } entries
inspect-entry-index = index
inspect-entry-term = term
inspect-entry-term-why = The term in which a leader added the entry.
inspect-entry-kind = kind
inspect-entry-empty = empty
inspect-entry-write = write
inspect-entry-members = members
inspect-entry-content = content
inspect-entry-state = state
inspect-entry-state-why = The entry’s state, as far as this node knows.
inspect-entry-applied = applied
inspect-entry-committed = committed
inspect-entry-uncommitted = not committed
# $state is one of the three states above.
inspect-entry-unsynced = { $state }, not on disk

## Table of keys, and the server’s log

inspect-store-keys =
    { $count ->
        [0] Store: no keys
        [one] Store: { $count } key
       *[other] Store: { $count } keys
    }
inspect-store-keys-cut = Store: the first { $shown } of { $count } keys
inspect-mod-revision-why = The revision of the key’s last change.
inspect-version-why = How many times the key was written since it was created, including the first write.
inspect-server-log = Log of the process, as etcd writes it
