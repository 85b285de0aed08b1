### Charts of the session.

## All charts.

# Opens a table with the chart's data.
chart-numbers = Numbers
# The table's name for screen readers. $columns lists its headings.
chart-numbers-label = Numbers: { $columns }
chart-time = Time

## Outcomes of writes, in a legend.

chart-legend-acknowledged = acknowledged
chart-legend-failed = failed
chart-legend-unknown = unknown

## How long writes took. Here and below, “-x” and “-y” are axis titles, and summaries are for screen readers.

chart-latency-title = How long your writes took
chart-latency-x = When it started
chart-latency-y = How long the client waited
chart-latency-empty = No writes yet. Each one will appear as a dot; higher means slower.
chart-latency-summary =
    { $count ->
        [one] The chart shows when { $count } write started and how long it took.
       *[other] The chart shows when { $count } writes started and how long they took.
    }

## Terms and leaders.

chart-terms-title = Terms and leaders
chart-terms-y = Leader
chart-terms-empty = No leaders yet. Each will appear as a bar.
# Inside a narrow bar.
chart-terms-bar = term { $term }
chart-terms-past-leader = { $node } led term { $term } from { $from } to { $to }.
chart-terms-current-leader = { $node } has led term { $term } since { $from }.

## How writes ended.

chart-outcomes-title = How your writes ended
chart-outcomes-y = Writes that ended
chart-outcomes-empty = No writes yet. The chart will show how they ended.
chart-outcomes-summary =
    { $acknowledged ->
        [one] { $acknowledged } write acknowledged, { $failed } failed, { $unknown } unknown
       *[other] { $acknowledged } writes acknowledged, { $failed } failed, { $unknown } unknown
    }

## Column headings.

chart-column-started = Started at
chart-column-outcome = Outcome
chart-column-took = Took
chart-column-term = Term
chart-column-leader = Leader
chart-column-from = From
chart-column-to = To
chart-column-acknowledged = Acknowledged
chart-column-failed = Failed
chart-column-unknown = Unknown
