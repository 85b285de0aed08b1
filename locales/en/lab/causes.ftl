### The chain of causes behind “why?”, and what Raft messages say.

## What triggered an event. $kind is the name of a Raft message, and $content is what it says.

cause-start = The cluster is switched on, and all nodes start.
cause-line = The line `{ $line }` runs.
cause-some-line = A line runs.
cause-wake = The clock reaches the time that a command was waiting for.
cause-quorum-check = { $node } counts the nodes that answered recently, and finds less than a quorum (CheckQuorum).
cause-election-timer = { $node }’s election timer runs out, because it hasn’t heard from a leader for too long.
cause-heartbeat-timer = { $node }’s heartbeat timer runs out.
cause-tick = { $node }’s clock ticks.
cause-received = { $node } receives { $kind } from { $from }, saying “{ $content }”
cause-received-some = { $node } receives a message.
cause-lost = { $from }’s { $kind } to { $node } is lost. It said “{ $content }”
cause-lost-some = A message to { $node } is lost.
cause-snapshot-report = { $node } learns whether the snapshot that it sent has arrived.
cause-persisted = What { $node } wrote is now safe on its disk.
cause-removed = { $node } learns that it was removed, and its process ends.
cause-call = A client sends a request.
cause-return = The client’s request ends.
cause-retry = The client tries again to find a node that accepts its request.
cause-notify = The watching client is told what has changed.
cause-request-arrived = The client’s request reaches { $node }.
cause-request-expired = A request has waited too long on { $node }.
cause-request-canceled = { $node } learns that the client has stopped waiting.

## What the node did then. Several of these can follow a trigger.

effect-leads = { $node } now leads term { $term }.
effect-election = { $node } starts an election in term { $term }.
effect-pre-vote = { $node } asks which nodes would vote for it.
effect-follows = { $node } is now a follower in term { $term }.
effect-votes = { $node } votes for { $candidate }.
effect-truncates = { $node } deletes entry { $index } and all later ones.
effect-takes-snapshot = { $node } takes a snapshot of everything up to entry { $index }.
effect-installs-snapshot = { $node } installs a snapshot of everything up to entry { $index }.
effect-appends =
    { $count ->
        [one] { $node } appends entry { $first }.
       *[other] { $node } appends entries { $first }–{ $last }.
    }
effect-commits =
    { $count ->
        [one] { $node } now knows that entry { $first } is committed.
       *[other] { $node } now knows that entries { $first }–{ $last } are committed.
    }
effect-applies = { $node } applies committed entries to its store.
effect-sends = { $node } sends { $kind } to { $to }.

## What a message says, in the voice of its sender.

content-heartbeat = I’m the leader. My commit index is { $commit }.
content-heartbeat-reply = I hear you.
content-append =
    { $count ->
        [0] Do you have entry { $index } of term { $term }? My commit index is { $commit }.
        [one] Add entry { $first } after entry { $index } of term { $term }. My commit index is { $commit }.
       *[other] Add entries { $first }–{ $last } after entry { $index } of term { $term }. My commit index is { $commit }.
    }
content-append-accepted = My log matches yours up to entry { $index }.
content-append-rejected = I don’t have your entry { $index }. Try entry { $hint }.
content-pre-vote = Would you vote for me? My log ends with entry { $index } of term { $term }.
content-pre-vote-granted = I would vote for you.
content-pre-vote-refused = I wouldn’t vote for you.
content-request-vote = Vote for me. My log ends with entry { $index } of term { $term }.
content-vote-granted = You have my vote.
content-vote-refused = You don’t have my vote.
content-snapshot = Here is a snapshot of everything up to entry { $index }.
content-timeout-now = Start an election now.
content-propose = A client sent me this write. Add it to the log.
content-read-index = Which entry must I apply before I answer a read?
content-read-index-reply = Answer the read once you have applied entry { $index }.
