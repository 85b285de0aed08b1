### The Keys panel.

## The form

# Label of the list from which the reader picks the node that gets the request.
key-form-through = Through
key-form-any-node = any node
key-form-any-node-named = any node ({ $node })
# $condition is a word such as “down”.
key-form-node-unavailable = { $node } ({ $condition })
key-form-key = Key
key-form-value = Value
key-form-edit = Edit this value
key-form-write = Write
key-form-read = Read
key-form-delete = Delete

## The line under the form. $result is etcdctl’s output or one of the messages that follow.

key-form-result = { $command } · { $result }
key-form-result-through = { $command } · through { $node } · { $result }
key-form-queued = waiting for the previous command
key-form-running = waiting…
key-form-no-such-key = no such key
key-form-deleted = deleted
key-form-failed = failed
key-form-unknown = { $error } (it may still have succeeded)

## Layouts

keys-layout = How keys are shown
keys-layout-table = Table
keys-layout-documents = Documents

## In place of the keys

keys-none-here = No keys here.
keys-node-down = This node is down. Its keys are still on its disk. Restart it to see them.
keys-all-down = All nodes are down. Their keys are still on their disks. Restart a node to see them.

## Tables

keys-store = { $node }’s store, revision { $revision }
keys-column-key = key
keys-column-value = value
keys-revisions = created at revision { $created }, changed at { $changed }, version { $version }
keys-more =
    { $count ->
        [one] and { $count } more key
       *[other] and { $count } more keys
    }
