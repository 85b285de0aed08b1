### The widget that shows the yearly downtime for each cluster size.

## The slider.

availability-slider = Each node is down
# $share is a percentage: “1 %”.
availability-slider-value = { $share } of the time

## The chart and its table.

# The title of the y-axis, which shows durations.
availability-y = Without a quorum, per year
availability-axis-minute = 1 min
availability-legend-odd = odd
availability-legend-even = even numbers: one more machine, more downtime
# For screen readers, once per bar.
availability-summary =
    { $nodes ->
        [one] A cluster of { $nodes } node is down for { $downtime } a year.
       *[other] A cluster of { $nodes } nodes is down for { $downtime } a year.
    }
availability-nodes = Nodes
availability-quorum = Quorum
availability-tolerance = Tolerance
availability-available = Available
availability-downtime = Down per year

## Durations. An amount with a decimal, such as 2.6, always takes the default form.

downtime-none = less than a millisecond
downtime-milliseconds =
    { $amount ->
        [one] { $amount } millisecond
       *[other] { $amount } milliseconds
    }
downtime-seconds =
    { $amount ->
        [one] { $amount } second
       *[other] { $amount } seconds
    }
downtime-minutes =
    { $amount ->
        [one] { $amount } minute
       *[other] { $amount } minutes
    }
downtime-hours =
    { $amount ->
        [one] { $amount } hour
       *[other] { $amount } hours
    }
downtime-days =
    { $amount ->
        [one] { $amount } day
       *[other] { $amount } days
    }

## Durations above the bars. On a phone, there is room for about six characters.

downtime-short-none = < 1 ms
downtime-short-milliseconds = { $amount } ms
downtime-short-seconds = { $amount } s
downtime-short-minutes = { $amount } m
downtime-short-hours = { $amount } h
downtime-short-days = { $amount } d
