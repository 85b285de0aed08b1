### The Messages panel: the picture as tables.

messages-label = The picture as a table

## The table of nodes.

messages-nodes = Nodes
messages-column-node = node
messages-column-role = role
messages-column-term = term
messages-column-vote = voted for
messages-column-leader = leader
messages-column-log = log
messages-column-durable = on disk
messages-column-committed = committed
messages-column-applied = applied
messages-column-cut-off = can’t hear

## The table of messages. $message is a name such as m17.

messages-caption = Messages under way: { $count }
messages-column-message = message
messages-column-from = from
messages-column-to = to
messages-column-content = says
messages-column-arrival = arrives in
messages-column-actions = actions
messages-lost = lost
messages-drop = Drop
messages-drop-label = Drop { $message }
messages-delay = Delay 1 s
messages-delay-label = Delay 1 s: { $message }
