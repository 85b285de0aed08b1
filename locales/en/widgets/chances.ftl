### The widget that simulates thousands of elections.

## Sliders.

chances-nodes = Nodes
chances-nodes-value =
    { $count ->
        [one] { $count } node
       *[other] { $count } nodes
    }
# The range from which each node picks its election timeout.
chances-timers = Random timers
chances-timers-equal = { $timeout } ms, all equal
chances-timers-range = { $from } to { $to } ms
chances-latency = A message takes

## Buttons and status. $count is 10,000 unless the reader stopped early.

chances-start = Run { $count } elections
chances-start-again = Run { $count } more
chances-stop = Stop
chances-replay = Replay the slowest election
chances-progress = Elections held
chances-intro = Each run starts a cluster, crashes its leader, and waits for the next leader.
chances-finished = { $count } elections took { $seconds } s and { $events } simulator events.
chances-stopped =
    { $count ->
        [one] Stopped after { $count } election.
       *[other] Stopped after { $count } elections.
    }

## Short labels above the results.

# Above a percentage.
chances-split = Split votes
# Above the time within which half of the elections ended.
chances-half = Half within
chances-most = 95 of 100 within
chances-given-up = No leader in a minute
chances-given-up-value =
    { $count ->
        [one] { $count } run
       *[other] { $count } runs
    }

## The chart and its table.

chances-elections = Elections
chances-x = Time to a new leader
chances-empty = No results yet. The chart will show how long the elections took.
chances-summary = Half of the elections ended within { $half }, and 95% ended within { $most }.
chances-column-time = Time
chances-column-share = Share

## The widget with one slider for the timers.

split-votes-about = Each mark is a simulated election after the leader of five nodes has crashed. A message takes 100 ms.
split-votes-result = The votes split in { $split } of { $count } elections.
