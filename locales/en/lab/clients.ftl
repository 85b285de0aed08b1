### Clients and their requests: the Clients panel, and the cards in the picture.

## The panel.

clients-label = Clients
clients-writer = A client writes twice a second
clients-empty = No client requests yet. Write or read a key.
clients-filters = Which requests
clients-filter-all = All
clients-filter-unknown = Unknown
clients-caption = Requests, newest first
clients-caption-unknown = Unanswered requests: the client can’t tell whether they succeeded
clients-none = None.
clients-older = Older requests
clients-column-client = client
clients-column-request = asked
clients-column-time = at
clients-column-duration = took
clients-column-state = the client knows
clients-via = via { $node }
# Names of buttons for screen readers. They must start with $time, which is the visible text.
clients-go-to-start = { $time }, the client asks { $request }: to event { $event }
clients-go-to-end = { $time }, the end of { $request }: to event { $event }
clients-answer-and-revision = { $answer }, revision { $revision }
clients-fate = What really happened: { $fate }

## Answers.

answer-keys =
    { $count ->
        [0] no such key
        [one] { $count } key
       *[other] { $count } keys
    }
answer-compacted = compacted
answer-canceled = canceled

## What became of a write that got no answer.

fate-committed = It succeeded. Entry { $index } is committed.
fate-all-committed = It succeeded, and so did every identical request.
fate-some-committed = Some identical requests have succeeded, and others haven’t yet.
fate-uncommitted = It hasn’t succeeded yet. Entry { $index } is on { $node }, but it isn’t committed.
fate-in-no-log = It hasn’t succeeded yet. No running node has it in its log.
