### Warnings at the top of the Settings panel. Times come with their unit: “40 ms”.

## Settings that don’t work together

advice-total-loss = Every message gets lost, so no node can be elected.
advice-missed-heartbeats =
    { $heartbeats ->
        [one] If { $loss } of the messages get lost, a follower misses a heartbeat about every { $every }. It then starts an election although the leader is alive.
       *[other] If { $loss } of the messages get lost, a follower misses { $heartbeats } heartbeats in a row about every { $every }. It then starts an election although the leader is alive.
    }
advice-leader-steps-down = A round trip takes 2 × { $latency }, longer than the election timeout of { $timeout }. A new leader doesn’t hear from a majority in time and steps down. Elections keep failing.
advice-votes-always-late = A vote takes 2 × { $latency } on the network and { $sync } on disk. A candidate waits at most { $timeout }, so no node can win an election.
advice-votes-sometimes-late = A vote can take 2 × { $latency } of latency, 2 × { $jitter } of jitter and 2 × { $sync } on disk. A candidate may wait only { $timeout }, so elections can need several tries.
advice-early-timeout = A follower may time out after { $timeout }, but heartbeats come every { $interval }. It then starts an election although the leader is alive.
advice-early-timeout-jitter = A follower may time out after { $timeout }, but heartbeats come every { $interval }, plus up to { $jitter } of jitter. It then starts an election although the leader is alive.
# $rate is a factor: “1.5 ×”. $advice is the warning that this clock causes, in whole sentences.
advice-with-clock = { $node }’s clock runs at { $rate }. { $advice }
advice-reordering = Jitter of { $jitter } is more than the latency of { $latency }, so messages often overtake each other. Entries that arrive early are rejected and sent again.
advice-slow-writes = A write takes at least { $total }: { $client } for the client, { $nodes } between nodes and { $sync } on disk. etcdctl waits only { $timeout }, so every write times out with an unknown outcome.

## If the leader fails

advice-failover-no-quorum =
    { $left ->
        [0] If the leader fails now, no voter will be left to replace it.
       *[other] If the leader fails now, the cluster can’t elect another. An election needs { $quorum } of { $voters } voters, and only { $left } would be left.
    }
advice-failover-time = A lost leader is typically replaced after about { $time }. A split vote takes longer.
