### Why a goal isn't reached. Each sentence follows “Not yet:” or stands alone, if the goal is lost.
### Code is between backticks. $is says whether the statement is true now: yes or no.

miss-not-yet = Not yet: { $reason }
miss-lost = { $reason } This goal can’t be reached from here.
miss-diagnosis = That’s not it, and this incident is over.
# A sentence from the lesson.
miss-own = { $text }
miss-broken = This had to stay true, and it didn’t.
miss-stopped = The run has stopped.
miss-hopeless = Something has happened that this goal rules out.
miss-line-failed = that line failed. The terminal says why.
miss-error = that failed ({ $error }).
miss-no-output = that line found nothing.
miss-gap = replace the word `{ $word }` with what you have found.
miss-button =
    { $is ->
        [yes] press “Set up” first.
       *[no] press “Do it” first.
    }
miss-line = this action needs `{ $command }`.
miss-wait = the cluster needs a moment. Let the clock run.
miss-order = the order matters. Do this now, even if you did it before.
miss-other-way = that isn’t the request that this needs.
miss-statement =
    { $is ->
        [yes] `{ $statement }` is still true.
       *[no] `{ $statement }` isn’t true.
    }

## Requests. $kind is read or write.

miss-misspelt = you typed `{ $typed }`, but the key is `{ $key }`.
miss-client = this needs a request from client { $client }.
miss-call =
    { $kind ->
        [read] this needs a read.
       *[write] this needs a write.
    }
miss-call-of =
    { $kind ->
        [read] this needs a read of `{ $key }`.
       *[write] this needs a write of `{ $key }`.
    }
miss-value = the value must be `{ $value }`.
miss-revision = that isn’t the revision that this needs. Look at the history again.
miss-through = that request went to { $through }, not to { $node }.
miss-pending = that request has no answer so far.
miss-too-late = you were too late. That request had already ended.
miss-succeeded = that request succeeded, but this needs one that doesn’t.
miss-failed = that request ended with an error. Try it again.
miss-other-error = that request failed in another way than this needs.
miss-watch = no watch has reported that change.
miss-watch-refused = etcd hasn’t refused a watch.
miss-backup = no new backup has been saved.
miss-txn =
    { $is ->
        [yes] no transaction has succeeded.
       *[no] no transaction has been refused.
    }
miss-txn-on =
    { $is ->
        [yes] no transaction with a condition on `{ $key }` has succeeded.
       *[no] no transaction with a condition on `{ $key }` has been refused.
    }

## Nodes and links.

miss-leader = { $node } is the leader.
miss-no-leader = there is no leader.
miss-quorum =
    { $count ->
        [one] { $nodes } still reaches a quorum.
       *[other] { $nodes } still form a quorum.
    }
miss-no-quorum = no group of nodes has a quorum.
miss-partitioned =
    { $is ->
        [yes] the network is still split.
       *[no] the network isn’t split.
    }
miss-agreed = all nodes have the same data.
miss-running =
    { $is ->
        [yes] { $node } is still running.
       *[no] { $node } isn’t running.
    }
miss-isolated =
    { $is ->
        [yes] { $node } is still cut off.
       *[no] { $node } isn’t cut off from all other nodes.
    }
miss-behind =
    { $is ->
        [yes] { $node } is behind the others.
       *[no] { $node } has every entry.
    }
miss-slow =
    { $is ->
        [yes] the disk of { $node } is still slow.
       *[no] the disk of { $node } is fast.
    }
miss-voter =
    { $is ->
        [yes] { $node } is still a voting member.
       *[no] { $node } isn’t a voting member.
    }
miss-learner =
    { $is ->
        [yes] { $node } is still a learner.
       *[no] { $node } isn’t a learner.
    }
miss-cut =
    { $is ->
        [yes] messages from { $from } don’t reach { $to }.
       *[no] the link between { $from } and { $to } isn’t cut.
    }
miss-role =
    { $is ->
        [yes] { $node } still thinks it leads.
       *[no] { $node } doesn’t lead.
    }
miss-nodes-behind =
    { $count ->
        [one] { $nodes } hasn’t caught up.
       *[other] { $nodes } haven’t caught up.
    }
miss-nodes-down =
    { $count ->
        [one] { $nodes } isn’t running.
       *[other] { $nodes } aren’t running.
    }
miss-violated = Raft has kept all its promises so far.

## Numbers. $needs is more or less.

miss-down =
    { $count ->
        [0] all nodes are running.
        [one] one node is down, and that is too { $needs ->
            [more] few
           *[less] many
        }.
       *[other] { $count } nodes are down, and that is too { $needs ->
            [more] few
           *[less] many
        }.
    }
miss-members =
    { $needs ->
        [more] the cluster has too few members: { $count }.
       *[less] the cluster has too many members: { $count }.
    }
miss-voters =
    { $needs ->
        [more] the cluster has too few voters: { $count }.
       *[less] the cluster has too many voters: { $count }.
    }
miss-leaders =
    { $count ->
        [0] no node thinks it leads.
        [one] one node thinks it leads.
       *[other] { $count } nodes think they lead.
    }
miss-candidates =
    { $count ->
        [0] no node is asking for votes.
        [one] one node is asking for votes.
       *[other] { $count } nodes are asking for votes.
    }
miss-alarms =
    { $count ->
        [0] there is no alarm.
       *[other] the alarm is still on.
    }
miss-size =
    { $needs ->
        [more] the file of { $node } has only { $size } kB.
       *[less] the file of { $node } still has { $size } kB.
    }

## Keys.

miss-key-missing = { $node } has no key `{ $key }`.
miss-key-value = `{ $key }` is `{ $value }` on { $node }.
miss-key-field =
    { $is ->
        [yes] the field `{ $field }` of `{ $key }` has the wrong value.
       *[no] `{ $key }` has no field `{ $field }`, or it isn’t valid JSON.
    }
miss-lock = the lock `{ $name }` hasn’t changed hands as this needs.
