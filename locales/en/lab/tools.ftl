### Tools for the whole cluster.

tools-name = Tools
tools-nodes = Nodes
tools-nodes-explained = Start a new cluster with this many nodes
tools-node-count =
    { $count ->
        [one] { $count } node
       *[other] { $count } nodes
    }
tools-add = Add { $node }
tools-add-explained = Add { $node } as a member, and start it
tools-heal = Heal all
tools-undo = Undo
tools-undo-line = Undo: { $line }
tools-undo-playback = Undo: everything that was played
tools-undo-opening = Undo: go back to your own session
tools-redo-opening = Redo: open the other session again
tools-redo = Redo
tools-redo-line = Redo: { $line }
tools-reset = Reset
tools-reset-explained = Back to the beginning

## The dialog that splits the cluster into groups.

tools-partition-open = Partition…
tools-partition-title = Partition into groups
tools-partition-too-few-groups = Choose at least two groups.
# A verb: the button that cuts the links.
tools-partition-apply = Partition
tools-partition-cancel = Cancel
# $group is a letter. The group has $voters running voters, and the cluster has $of voters.
tools-partition-quorum = { $group }: { $voters } of { $of }, quorum
tools-partition-no-quorum = { $group }: { $voters } of { $of }, no quorum

## Ready-made partitions.

tools-presets = Ready-made partitions
tools-preset-halves = Halves
tools-preset-each-alone = Each alone
tools-preset-leader-alone = Leader alone
tools-preset-leader-unheard = Leader unheard
tools-preset-leader-unheard-explained = The other nodes can’t hear the leader, but it can hear them.
tools-preset-leader-deaf = Leader deaf
tools-preset-leader-deaf-explained = The leader can’t hear the other nodes, but they can hear it.
tools-preset-bridge = One in between
tools-preset-bridge-explained = Two sides can’t hear each other, but one node hears both.
