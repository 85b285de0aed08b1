### The views of the picture. Most texts stand in a small box, so keep them short.

## The list of views.

view-choice = View
view-cluster = Cluster
view-copies = Copies
view-history = History
view-seats = Seats
view-disks = Disks
view-availability = Availability
view-clients = Clients

## The card of a client. $request is an etcdctl command.

client-card = client { $client }: { $request }
client-card-copies =
    { $count ->
        [one] { $count } copy, { $needed } needed
       *[other] { $count } copies, { $needed } needed
    }
verdict-connecting = Looking for a server…
verdict-waiting = Waiting…
verdict-watching = Watching
verdict-queued = Waiting for its turn
verdict-holding = Thinks it is the owner
# $answer is a value, or a number of keys.
verdict-read = Answer: { $answer }
verdict-refused = Refused: condition false
verdict-interrupted = Interrupted
verdict-timed-out = Timed out
verdict-unreachable = No server reachable
verdict-hung-up = Connection lost
verdict-store-full = Refused: the store is full
verdict-compacted = Revision compacted

## Cluster: the heading of one side of a partition. It has $count of the cluster’s $voters voters.

side-quorum = { $count } of { $voters }: quorum
side-no-quorum = { $count } of { $voters }: no quorum
side-quorum-short = quorum
side-no-quorum-short = no quorum

# Stands before the entries of a node’s log.
cluster-log = log

## The current keys, beside the nodes.

content-title = Keys now:
content-empty = The store has no keys now.
content-more = +{ $count } more

## Copies

copies-current =
    { $count ->
        [0] no keys yet
        [one] { $count } key, up to date
       *[other] { $count } keys, up to date
    }
copies-on-disk =
    { $count ->
        [one] { $count } key, on its disk
       *[other] { $count } keys, on its disk
    }
copies-behind =
    { $count ->
        [one] { $count } change behind
       *[other] { $count } changes behind
    }
copies-no-data = no data
copies-stale = stale
copies-missing = missing
copies-diverged = differs
# $number is $count as a word.
copies-caption-same =
    { $count ->
        [1] One node has the only copy of the store.
        [2] Both nodes have the same keys and values.
       *[other] All { $number } nodes have the same keys and values.
    }
copies-caption-stale =
    { $count ->
        [one] { $nodes } doesn’t have the latest change.
       *[other] { $nodes } don’t have the latest change.
    }
copies-caption-down =
    { $count ->
        [one] { $nodes } isn’t running. The others still have every key.
       *[other] { $nodes } aren’t running. The others still have every key.
    }
copies-caption-no-leader = There is no leader right now, so writes must wait.
copies-caption-all-down = All nodes are down, so clients can’t read or write.
copies-caption-diverged = The nodes disagree about a value.

## History

history-empty = Nothing has been written yet.
history-revision = revision { $number }
history-folded =
    { $count ->
        [1] revision { $first }
       *[other] revisions { $first } to { $last }
    }
history-compacted = compacted: revisions before { $oldest } are gone
history-compacted-short = compacted
# One revision changed $count keys: $key and $more others.
history-keys =
    { $more ->
        [one] { $key } and { $more } other key
       *[other] { $key } and { $more } other keys
    }
history-keys-short = { $count } keys
history-deleted = deleted
history-backup = backup { $name }, revision { $revision }
history-backup-current = It has every change
history-backup-inherited = From an earlier cluster
history-backup-loses =
    { $count ->
        [one] A restore would lose the last revision
       *[other] A restore would lose the last { $count } revisions
    }
history-watcher = client { $client }: watch { $key }
history-watcher-current = Has heard every change
history-watcher-behind =
    { $count ->
        [one] { $count } change behind
       *[other] { $count } changes behind
    }
history-watcher-stopped =
    { $count ->
        [0] Stopped at revision { $revision }
        [one] Stopped at { $revision }, missed { $count } change
       *[other] Stopped at { $revision }, missed { $count } changes
    }
history-wants = client { $client } wants revision { $revision }
history-too-late = Too late: it was compacted
history-reader = client { $client }: get { $key }
history-read = Read at revision { $revision }
history-caption = The store is at revision { $revision }. Each change adds one.
history-caption-compacted = The store is at revision { $revision }. You can’t read revisions before { $oldest }.
history-caption-backup = Restoring { $name } would lose every change after revision { $keeps }.
history-caption-too-late = Client { $client } asked for revision { $revision }, but compaction has deleted it.
history-caption-missed =
    { $count ->
        [one] Client { $client } has missed { $count } change.
       *[other] Client { $client } has missed { $count } changes.
    }

## Seats

seats-quorum = Quorum: { $quorum } of { $voters } needed
# The cluster can lose $spare more voters.
seats-enough =
    { $spare ->
        [0] { $present } present: writes work, with none to spare
       *[other] { $present } present: writes work, with { $spare } to spare
    }
seats-too-few = { $present } present: no quorum, so writes stop
seats-taken = voter
seats-empty = empty seat
seats-learner = learner: no vote
seats-none = not a member
seats-member = ID { $id }
seats-progress = has { $applied } of { $committed } entries

## Disks. $size is a size with its unit, such as “66 kB”.

disks-quota = quota { $quota }
disks-quota-far = quota { $quota }, far above
disks-size = file: { $size }
disks-size-full = { $size } · full: no writes
# The file has room again.
disks-size-alarm = { $size } · alarm still on
# For both, where they don’t fit.
disks-size-nospace = { $size } · NOSPACE
disks-live = live data { $size }
disks-old = old revisions { $size }
disks-free = free, but still in the file: { $size }
disks-free-short = free { $size }
disks-sync = disk sync: { $time }
disks-idle = nothing to save
# A list of what waits follows.
disks-waiting = Waiting for the disk:
disks-entries = { $count } log entries
disks-heartbeats = its heartbeats
disks-replies = its replies
disks-caption = The largest file has { $size }. The quota is { $quota }.
# The files of $count nodes are full.
disks-caption-alarm =
    { $count ->
        [0] There is room again, but the NOSPACE alarm still blocks writes.
        [one] The file on { $nodes } is full. The NOSPACE alarm blocks writes.
       *[other] The files on { $nodes } are full. The NOSPACE alarm blocks writes.
    }
disks-caption-waiting = { $node } is waiting for its disk. One sync takes { $time }.
disks-caption-slow = { $node } has a slow disk. One sync takes { $time }.

## Availability

uptime-writes = writes
uptime-now = now
uptime-totals = { $good } succeeded, { $bad } failed or timed out
# The lane of a member whose machine now hosts another member.
uptime-former = old { $node }
uptime-up = up
uptime-catching-up = catching up
# $state is a word such as “down”.
uptime-lane = { $state } for { $time }
uptime-gap = { $time } without a leader
uptime-crash = crash
uptime-handover = handover
uptime-partition = partition
uptime-no-quorum = no quorum
uptime-election = election
uptime-caption-gap = No leader can commit right now, so writes must wait.

## Clients. Each step follows the name of its client.

steps-none = No client has sent a request yet.
steps-client = client { $client }
steps-client-paused = client { $client } (paused)
steps-read = read { $key }: { $value }
steps-read-nothing = read { $key }: no such key
steps-wrote = wrote { $key } = { $value }
steps-unseen = overwrote { $other }’s write without reading it
# $then is a command, such as “put tickets 9”.
steps-compared = if { $conditions }: { $then }
# $left is a key, or a field such as “mod(tickets)”.
steps-found = { $left } was { $found }
steps-found-nothing = { $left } wasn’t found
steps-succeeded = Done: { $found }
steps-refused = Refused: { $found }
steps-queued = asked for the lock “{ $key }”
steps-locked = got the lock “{ $key }”
steps-unlocked = released the lock “{ $key }”
steps-lost-lock = its lease ran out: lock “{ $key }” lost
lock-name = lock “{ $name }”
lock-owner = owner: client { $client }
lock-waiter = in line ({ $place }): client { $client }
lock-mistaken = client { $client } still thinks it is the owner
lease-title = leases
lease-with-key = { $client }: { $key }
lease-without-key = { $client }: no keys
lease-left = lease: { $left } of { $ttl } s left
lease-stopped = lease: no leader counts
clients-caption-steps = Each client’s requests, in order from top to bottom.
clients-caption-mistaken = Client { $client } has lost the lock “{ $name }”, but doesn’t know it yet.
clients-caption-unseen = Client { $client } overwrote client { $other }’s write without reading it.
clients-caption-refused = Client { $client }’s condition was false, so etcd refused the transaction.
clients-caption-succeeded = Client { $client }’s condition was true, so etcd ran the transaction.
clients-caption-lock =
    { $count ->
        [0] Client { $client } holds the lock “{ $name }”.
        [one] Client { $client } holds the lock “{ $name }”, and one more client is waiting.
       *[other] Client { $client } holds the lock “{ $name }”, and { $count } more clients are waiting.
    }
