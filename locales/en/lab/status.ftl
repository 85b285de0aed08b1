### The status line above the picture: a headline, often followed by a margin or a reason.
### Together they must fit into two or three lines on a phone.

## Headlines for a cluster that doesn’t run.

status-stopped = A Raft guarantee was broken, so the run stopped.
status-all-down = All nodes are down. Their data is still on disk.
status-none-running = No nodes are running.
status-not-started = There is no leader yet. The simulation hasn’t started.

## Headlines for a cluster with a leader. $learners is the number of members without a vote.

status-leads-alone =
    { $learners ->
        [0] { $node } leads term { $term } and is the only node.
       *[other] { $node } leads term { $term } and is the only voter.
    }
status-leads-all =
    { $learners ->
        [0] { $node } leads term { $term } and reaches every node.
       *[other] { $node } leads term { $term } and reaches every voter.
    }
status-leads-some =
    { $learners ->
        [0] { $node } leads term { $term } and reaches { $reached } of { $voters } nodes.
       *[other] { $node } leads term { $term } and reaches { $reached } of { $voters } voters.
    }
status-stale-leader = { $node } leads term { $term }; { $stale } still thinks it leads term { $stale_term }.
status-store-full = { $node } leads term { $term }, but writes fail because the store is full (NOSPACE alarm).
status-writes-too-slow = { $node } leads term { $term }, but writes time out. A write takes { $takes }, and clients wait only { $timeout }.
status-unsteady = { $node } leads term { $term }, but the leader keeps changing ({ $elected } elected in { $window }).
status-cannot-commit = { $node } leads term { $term } but reaches only { $reached } of { $voters } voters, including itself. It can’t commit writes.

## Headlines for a cluster without a leader.

status-no-leader = There is no leader.
status-elections-fail = Elections keep failing.
status-electing = There is no leader yet. { $node } is in term { $term } and asks for votes.
status-waiting = There is no leader yet. The first node whose timer runs out will start an election.

## Margins: how many nodes can fail. $number is $spare as a word.

status-margin =
    { $spare ->
        [one] The cluster can survive one failure.
       *[other] The cluster can survive { $number } failures.
    }
status-margin-left =
    { $spare ->
        [one] The cluster can survive one more failure.
       *[other] The cluster can survive { $number } more failures.
    }
# $missing is the number of voters that the leader doesn’t reach.
status-margin-none =
    { $missing ->
        [0] A single failure will stop writes.
       *[other] One more failure will stop writes.
    }
status-margin-cut-links = While links are cut, one failure can stop writes.

## Reasons. $quorum is a word, and $number is $running as a word.

status-higher-term = Another node is already in a higher term.
status-too-few-nodes =
    { $running ->
        [0] No member of the cluster is running.
        [one] Writes need { $quorum } nodes, and only one is running.
       *[other] Writes need { $quorum } nodes, and only { $number } are running.
    }
status-too-few-voters =
    { $running ->
        [0] No voter is running.
        [one] Writes need { $quorum } voters, and only one is running.
       *[other] Writes need { $quorum } voters, and only { $number } are running.
    }
# $group lists the largest group of voters that reach each other, and $count is its size.
status-too-few-connected =
    { $count ->
        [1] Writes need { $quorum } nodes, and no two are connected.
       *[other] Writes need { $quorum } nodes, and only { $group } are connected.
    }
status-log-behind =
    { $count ->
        [one] { $candidate } can’t win, because { $voters } has a newer log and won’t vote for it.
       *[other] { $candidate } can’t win, because { $voters } have newer logs and won’t vote for it.
    }
status-still-led =
    { $count ->
        [one] { $voters } still hears from { $leader }, so it won’t vote for { $candidate }.
       *[other] { $voters } still hear from { $leader }, so they won’t vote for { $candidate }.
    }
status-votes-too-slow = { $candidate } waits { $trip } for its votes, but a new election starts after { $shortest } to { $longest }.
status-heartbeats-too-slow = A round trip takes { $trip }, and the election timeout is only { $timeout }.
status-leader-unheard =
    { $count ->
        [one] { $nodes } can’t hear the leader and keeps starting elections.
       *[other] { $nodes } can’t hear the leader and keep starting elections.
    }
# $shares is a list of status-vote-share.
status-split-vote = The vote in term { $term } is split: { $shares }. A winner needs { $needed }.
status-vote-share = { $node } has { $votes }
status-message-loss = The network loses { $share } of the messages.
status-too-few-answers = No candidate got enough answers in time.
