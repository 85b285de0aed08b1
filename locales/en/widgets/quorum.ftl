### The table of quorums, with the state of the lab's cluster.

## The table.

quorum-table-hint = Choose a size to start a new cluster.
quorum-table-label = Quorums
quorum-table-nodes = Nodes
quorum-table-quorum = Quorum
quorum-table-tolerance = Can lose
quorum-table-running = Running here
quorum-table-share = { $reached } of { $voters }
quorum-table-start = Start a cluster of { $nodes }

## One button per node.

quorum-table-buttons = Crash and restart nodes
quorum-table-crash = Crash { $node }
quorum-table-restart = Restart { $node }

## The status. $needed is the quorum as a word, and $available is $count as a word.

quorum-table-starting = The cluster is starting.
quorum-table-too-few-running =
    { $count ->
        [0] No nodes are running, so writes fail.
        [one] Writes need { $needed } nodes, and only { $available } is running.
       *[other] Writes need { $needed } nodes, and only { $available } are running.
    }
quorum-table-too-few-connected =
    { $count ->
        [1] Writes need { $needed } nodes, and none can reach another.
       *[other] Writes need { $needed } nodes, and only { $available } can reach each other.
    }
quorum-table-enough-connected = { $count } of { $voters } nodes can reach each other, and writes need { $quorum }.
quorum-table-enough-running =
    { $voters ->
        [one] The only node is running.
       *[other] { $count } of { $voters } nodes are running, and writes need { $quorum }.
    }
# One of these two follows if there are enough nodes.
quorum-table-leader = { $node } is the leader.
quorum-table-no-leader = There is no leader yet.

## Two majorities.

majorities-store = These nodes store your write
majorities-vote = These nodes elect the next leader
majorities-too-small = Each group needs at least { $quorum } nodes to be a majority. Pick more.
majorities-shared =
    { $count ->
        [one] { $nodes } is in both groups. It has your write, and votes only for a node that has it, too.
       *[other] { $nodes } are in both groups. They have your write, and vote only for a node that has it, too.
    }
