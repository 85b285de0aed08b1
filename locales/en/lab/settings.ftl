### The Settings panel.

## Headings and buttons

settings-panel = Cluster settings
settings-advice = What cannot work
settings-dials = Network, disks and timing
settings-clocks = Clocks
settings-switches = Settings of etcd
settings-rules = Rules of Raft
settings-reset = Reset to defaults

## The release of etcd

settings-release = Release of etcd
# One choice in the list: “3.5.1”.
settings-release-version = { $version }
settings-release-explained = Choosing another release starts a new cluster.
settings-release-differences = What differs

## Client certificates

settings-certificates = Certificates of clients
settings-certificates-off = not needed
settings-certificates-on = needed
settings-certificates-expired = needed, and all expired
settings-certificates-explained = If certificates are needed, give `etcdctl` the flags `--cacert`, `--cert` and `--key`. Any path will do.

## Sliders, each with a text field beside it

dial-latency = Latency
dial-latency-explained = One-way delay between two nodes. Applies now to all links, even those with their own latency. Messages already in flight aren’t affected.
dial-jitter = Jitter
dial-jitter-explained = Maximum random extra delay of a message. Applies to every link now.
dial-loss = Loss
dial-loss-explained = Share of messages that get lost at random. Applies to every link now.
dial-heartbeat = Heartbeat
dial-heartbeat-explained = How often the leader sends a heartbeat, and how often each clock ticks. Takes effect at each node’s next tick.
dial-election-timeout = Election timeout
dial-election-timeout-explained = How long a follower waits to hear from the leader before it starts an election. Each wait is random: from this value up to twice that, in whole heartbeats. Takes effect now and resets running timers.
dial-sync-latency = Disk sync
dial-sync-latency-explained = How long a disk takes to make a write durable. Takes effect with the next write.
dial-client-latency = Client latency
dial-client-latency-explained = One-way delay between a client and a node. Takes effect with the next message.
dial-snapshot-count = Snapshot count
dial-snapshot-count-explained = Entries applied between snapshots. Takes effect when the node restarts.
dial-quota = Quota
dial-quota-explained = Maximum size of a node’s store, in bytes. Above it, the node raises an alarm, and puts fail until you disarm the alarm. Takes effect now.
dial-clock = Clock of { $node }
# Screen readers’ name for the text field. $name is the slider’s label.
dial-exact = { $name }, exactly

## Errors under a text field

dial-error-time = Enter a time such as 100 ms or 1.5 s.
dial-error-percentage = Enter a percentage from 0 to 100.
dial-error-count = Enter a whole number greater than 0.
dial-error-rate = Enter a clock speed from 0.1 × to 10 ×.
dial-error-heartbeat = The heartbeat must be between 1 ms and one minute.
dial-error-election-timeout = The election timeout must be at least two heartbeats and at most one hour.
dial-error-latency = A delay can’t be longer than one hour.
