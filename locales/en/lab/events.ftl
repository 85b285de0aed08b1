### The Events panel and the timeline.

## The list of events.

events-label = Events, newest first
events-later =
    { $count ->
        [one] { $count } event later
       *[other] { $count } events later
    }
events-now = now: event { $event }, { $time }
events-earlier = Earlier: { $count } more
events-go = Go to this event
events-future = (still to come)
events-go-to-cause = because of event { $event }: go there
events-why = why?

## Filters.

events-filters = Which events
events-filter-all = All
events-filter-elections = Elections
events-filter-faults = Faults
events-filter-clients = Clients
events-filter-commits = Commits
events-filter-members = Members
events-filter-violations = Violations

## The chain of causes.

events-causes = Why: back to the first cause
events-go-to = Go to event { $event }
# Stands before the sentences of each cause.
events-cause-label = Cause:
events-causes-go-on = The chain continues at event { $event }.
events-causes-start = This is where it started.
events-causes-none = No earlier history is kept.

## The timeline.

timeline-label = Event
timeline-position = event { $event }, { $time }
timeline-event = event { $event }
timeline-band = { $leader } leads term { $term }
# The same where there is less room.
timeline-band-short = { $leader } leads
timeline-gap = no leader
timeline-gap-for = no leader for { $time }
