### The widget that generates etcd's files for real machines. Code goes between backticks.

## The form.

deploy-members = Members
deploy-token = Token
# The flag --initial-cluster-state.
deploy-state = State
deploy-compaction = Forget old revisions
deploy-compaction-hourly = after an hour
deploy-compaction-by-revision = keep 10,000
deploy-compaction-never = never
# The choices are systemd and kubeadm.
deploy-starter = Started by
deploy-tls = Certificates and HTTPS
deploy-machines = Machines: name and address
deploy-machine-name = Name of machine { $number }
deploy-machine-address = Address of machine { $number }

## The generated files.

deploy-file-tabs = Whose file
deploy-file = File of this machine
deploy-copy-file = Copy this file
deploy-save-files = Save the files of all machines
deploy-save-compose = Save a compose file

## Explanations of flags.

deploy-flags = Every flag explained
deploy-flag-name = This member’s name. It must match the name in `--initial-cluster`, and no other member may use it.
deploy-flag-data-dir = The folder for the log and the store. Each member needs its own, and it must survive restarts. Once it contains data, etcd ignores the `--initial-…` flags.
deploy-flag-listen-peer-urls = Where this process listens for the other members. Use an IP address of this machine, or `0.0.0.0` for all its addresses. etcd refuses names here.
deploy-flag-listen-client-urls = Where this process listens for clients. Add `127.0.0.1` so that `etcdctl` works on the machine itself.
deploy-flag-initial-advertise-peer-urls = The address where other members reach this one. It can be a name. It must match this member’s entry in `--initial-cluster`.
deploy-flag-advertise-client-urls = The address where clients reach this member. `etcdctl member list` shows it, and clients with automatic discovery connect to it. So it must be reachable from the clients’ machines: never `0.0.0.0` or `localhost`.
deploy-flag-initial-cluster = The first members of the cluster, each as `name=peer URL`. Give every member the same list: the cluster ID is computed from it, and members with different cluster IDs don’t talk to each other.
deploy-flag-initial-cluster-token = A word that is used to compute the cluster ID and the member IDs. Clusters with different tokens can’t be mixed up, even at the same addresses.
deploy-flag-initial-cluster-state = `new`: all members start for the first time and form a cluster. `existing`: this member was added with `etcdctl member add` and joins a running cluster.
deploy-flag-auto-compaction-mode = How etcd removes old revisions automatically: `periodic` goes by age, and `revision` goes by count. Without this flag, the store grows until it is full, unless clients compact it, as Kubernetes does.
deploy-flag-auto-compaction-retention = How much history etcd keeps: a duration such as `1h`, or a number of revisions.
deploy-flag-cert-file = The certificate that this member shows to clients. It must list the addresses and names that clients use to reach the member.
deploy-flag-key-file = The private key of `--cert-file`. Only etcd’s user may read it.
deploy-flag-trusted-ca-file = The authority that signs the clients’ certificates.
deploy-flag-client-cert-auth = Clients must show a certificate. Without this flag, HTTPS encrypts the traffic but lets anyone in.
deploy-flag-peer-cert-file = The certificate for traffic between members. Each member is both a server and a client there, so the certificate must allow both.
deploy-flag-peer-key-file = The private key of `--peer-cert-file`. Only etcd’s user may read it.
deploy-flag-peer-trusted-ca-file = The authority that signs the members’ certificates. Use a different one for clients, so that no client can pose as a member.
deploy-flag-peer-client-cert-auth = Members must show each other a certificate. Without this flag, anyone who can reach the port can pose as a member.

## Mistakes that the reader can make on purpose. Titles are options of a list, so they can't have code.

deploy-mistake = Make a mistake
deploy-mistake-none = none
deploy-log = etcd writes this to { $member }’s log:
deploy-mistake-missing-self = The member is missing from its own list
deploy-mistake-missing-self-explained = The member stops at once. `--name` must match the name in `--initial-cluster` exactly.
deploy-mistake-missing-peer = Another member is missing from its list
deploy-mistake-missing-peer-explained = The member starts, but the others won’t talk to it. The cluster ID is computed from the list, and its list is different. The others may keep working without it, so the problem is easy to miss.
deploy-mistake-wrong-token = Its token differs
deploy-mistake-wrong-token-explained = The cluster ID is computed from the token and the list. Compare both flags with those of a working member.
deploy-mistake-existing-too-early = State “existing” before the cluster exists
deploy-mistake-existing-too-early-explained = The member asks the others for the member list, and none of them answers. All members of a new cluster must start as `new`.
deploy-mistake-new-again = State “new” for a member that has lost its data
deploy-mistake-new-again-explained = The member lost its data, including the record of its votes, so it can’t simply rejoin. Run `etcdctl member remove` and `member add`. Then start it with state `existing` and an empty data directory.
deploy-mistake-name-twice = The same name listed twice
deploy-mistake-name-twice-explained = etcd treats two entries with the same name as one member with two URLs. Give each machine its own name.
deploy-mistake-url-twice = Two members with the same URL
deploy-mistake-url-twice-explained = Someone copied the file and changed only the name.
deploy-mistake-other-url = Its entry in the list differs from its advertised URL
deploy-mistake-other-url-explained = A machine got a new address, but only one of the two flags was changed.
deploy-mistake-listen-at-a-name = A name in --listen-peer-urls
deploy-mistake-listen-at-a-name-explained = A process listens on its machine’s IP addresses. Use names only in the flags that say `advertise`.

## Problems with the form's values. $member is a member's name.

deploy-etcd-says = etcd reports this:
deploy-bad-name = The name `{ $member }` isn’t safe. Use only letters, digits, `-`, `_` and `.`.
deploy-bad-host = The address of `{ $member }` must be an IP address or a machine name, not `{ $host }`.
deploy-bad-token = The token must be one word. Use only letters, digits, `-`, `_` and `.`.
deploy-bad-version = The version must consist of numbers and dots, as in `3.7.4`.
deploy-unsafe-version = etcd 3.5.0 to 3.5.2 can corrupt data. Use the newest patch.
deploy-bad-path = The path `{ $path }` must start with `/` and have no spaces or quotes.
deploy-no-tls = Without certificates, anyone who can reach a port can read and change everything. Use this only to try things out.
deploy-retention-is-a-time = With `--auto-compaction-mode=revision`, `{ $member }` reads `{ $retention }` as billions of revisions, so it never compacts. Give a number such as `10000`.
deploy-retention-is-hours = `{ $member }` reads `--auto-compaction-retention={ $hours }` as { $hours } hours. To count revisions, add `--auto-compaction-mode=revision`.
deploy-no-members = There are no members.
deploy-one-member = With one member, the cluster is down whenever that member is down.
deploy-two-members = With two members, a quorum needs both. This cluster fails more often than a single machine.
deploy-many-members = With more than seven members, every write is slower.
deploy-even-members = An even number of members adds a machine that can fail, but no fault tolerance. Use three, five or seven.
deploy-duplicate-name = Two members are called `{ $member }`.
deploy-duplicate-url = `{ $member }` and `{ $other }` have the same peer URL, { $urls }.
deploy-listens-on-name = `{ $member }` can’t listen on `{ $url }`. Use an IP address of its machine, not a name.
deploy-not-in-own-list = `{ $member }` is missing from its own `--initial-cluster`.
deploy-twice-in-own-list = `{ $member }` appears more than once in its own `--initial-cluster`.
deploy-entry-differs = The entry for `{ $member }` in `--initial-cluster` differs from its `--initial-advertise-peer-urls`.
deploy-url-twice-in-list = In the `--initial-cluster` of `{ $member }`, two members have the URL `{ $url }`.
deploy-token-differs = `{ $member }` uses the token `{ $token }`, but the other members use `{ $usual }`.
deploy-missing-from-list =
    { $count ->
        [one] { $missing } is missing from the `--initial-cluster` of `{ $member }`.
       *[other] { $missing } are missing from the `--initial-cluster` of `{ $member }`.
    }
deploy-list-differs = `{ $member }` has a different `--initial-cluster` from the other members.
deploy-joins-too-early = `{ $member }` has state `existing`, so it tries to join a running cluster after `etcdctl member add`. Members that start together for the first time must all have state `new`.
