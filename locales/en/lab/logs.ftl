### The Logs panel.

## The table

logs-region = Logs of all nodes
logs-grid = Logs: nodes by index
logs-column-node = node
# Beside the leader’s name in a narrow column.
logs-row-leads = leads
logs-hint = Point at an entry or tap it to read it. Arrow keys move between entries.
logs-legend = Filled: committed, as far as the node knows. Dashed: not committed yet. Bar: the commit index. *: not on disk yet. ≠: another node has a different entry here. Hatched: replaced by a snapshot.
logs-progress = What { $node }, the leader, knows about the others

## The state of a cell, for screen readers

logs-cell-committed = committed
logs-cell-pending = pending
logs-cell-compacted = compacted
logs-cell-missing = missing

## Paging

logs-first = First
logs-earlier = Earlier
logs-later = Later
logs-newest = Newest
# Before and after a text field: “From entry [17] of 1,204”.
logs-from = From entry
logs-total = of { $count }

## Description of one cell. Two or three of the short sentences follow logs-detail-entry.

logs-detail-compacted = { $node } no longer has entry { $index }. A snapshot replaced the entries up to { $snapshot }.
logs-detail-missing = { $node } doesn’t have entry { $index }.
logs-detail-entry = { $node }, entry { $index } (term { $term }): “{ $content }”.
logs-detail-applied = Committed and applied.
logs-detail-committed = Committed, but not applied yet.
logs-detail-pending = Not committed yet.
logs-detail-durable = On disk.
logs-detail-unsynced = Not on disk yet.
logs-detail-conflict = Another node has an entry from a different term here.

## Content of entries that aren’t a plain etcdctl command. Don’t translate the commands del and txn.

log-content-empty = empty: a new leader’s first entry
log-content-leave-joint = leave joint consensus
log-content-restore = restore a backup
log-content-delete-range = del { $key } up to { $end }
log-content-publish = { $node } registers its name
log-content-alarm = alarm: { $node } is full
log-content-txn =
    { $compares ->
        [one] txn { $compares } compare: { $operations }
       *[other] txn { $compares } compares: { $operations }
    }
