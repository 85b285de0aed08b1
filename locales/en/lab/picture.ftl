### The picture of the cluster: nodes, links, messages and the legend.

picture-loading = Loading the simulator…
first-picture-blocked = The live cluster can’t run in this frame.
# A tag on a node that can’t reach a quorum. About nine letters fit.
picture-cut-off = cut off
picture-term = term { $term }

## The line above the picture.

picture-restoring = Restoring the session
picture-restoring-progress = Restoring the session: { $percent } %

## Nodes, for screen readers. The later sentences follow the first where they apply.

picture-nodes = Nodes. Arrow keys move between them, and Enter opens a menu.
# $standing is a role or a condition, such as “leader” or “down”.
picture-node = { $node }: { $standing }, term { $term }. Its log ends at index { $last }. Its commit index is { $commit }.
picture-node-without-term = { $node }: { $standing }.
picture-node-cut-off = A partition keeps it from a quorum.
picture-node-votes =
    { $needed ->
        [one] It needs { $needed } vote and has { $count }.
       *[other] It needs { $needed } votes and has { $count }.
    }
picture-node-disk-slow = Its disk is slow.
picture-node-disk-saving = It is waiting for its disk.

## A few words above a node during an election.

picture-tally =
    { $count ->
        [one] { $count } vote, { $needed } needed
       *[other] { $count } votes, { $needed } needed
    }

## Explanations for a reader who points at a part of a node.

picture-part-ring = This is { $node }’s election timer. Each heartbeat from the leader resets it. If it runs out, { $node } asks for votes.
picture-part-term = { $node } is in term { $term }. Each election starts a new term, with its own colour.
picture-part-log = This is the end of { $node }’s log. Each cell is an entry, in the colour of its term. Filled entries are committed and safe. Dashed ones aren’t safe yet. A grey cell is an entry that { $node } doesn’t have.

## Links, for screen readers. The last three sentences follow a direction where they apply, here and in a link’s menu.

picture-links = Links between the nodes
picture-link = Link { $first } – { $second }.
picture-link-latency = { $from } to { $to }: { $latency }.
picture-link-cut = { $from } to { $to }: cut.
picture-link-clogged = It is clogged.
picture-link-loss = It loses { $share } of messages.
picture-link-duplicates = It delivers { $share } of messages twice.

## Short notes on a link, and in the corner for all links without a note. $share is a percentage.

picture-note-clogged = clogged
picture-note-duplicates = { $share } twice
picture-usual-link = links: { $latency }
picture-usual-link-with-loss = links: { $latency }, { $share } lost

## Messages in flight, for keyboards and screen readers.

picture-flights =
    { $count ->
        [0] No messages in flight
        [one] { $count } message in flight
       *[other] { $count } messages in flight. Arrow keys move between them.
    }
# “m17: Heartbeat, n1 → n2”
picture-flight = m{ $id }: { $name }, { $from } → { $to }
picture-flight-selected = { $flight }. { $content }

## The legend: shapes of messages.

legend-title = How to read this
legend-messages = Messages
legend-heartbeat = heartbeat
legend-entries = entries
legend-reply = reply
legend-vote-request = vote request
legend-vote = vote
legend-vote-refused = refused
legend-snapshot = snapshot
legend-lost = lost

## The legend: parts of a node.

legend-nodes = Nodes and their logs. In the Cluster view, each term has its own colour.
legend-leader = the leader
legend-ring = a follower’s countdown to an election
legend-committed = a committed entry: it is safe
legend-pending = an entry that isn’t safe yet
