### The controls for time.

transport-name = Time
transport-play = Play
transport-pause = Pause
transport-paused = Paused

## Small print below the current time.

transport-event = event { $number }
# Time runs faster than the chosen speed, because a command is waiting.
transport-hurrying = speeding up…

## Steps.

transport-skip-back = Previous interesting event
transport-step-back = One event back
transport-step = One event
transport-skip = Next interesting event
# While a solution is played: repeats its previous command.
transport-line-back = Back one line

## Speeds.

transport-speed = Speed: simulated time compared with real time
transport-speed-explained = Simulated time compared with real time
transport-speed-story = Follow the story
transport-speed-slower = { $factor }× slower
transport-speed-real = Real time
transport-speed-faster = { $factor }× faster
transport-speed-fastest = Fastest
transport-speed-fastest-measured = Fastest · { $factor } ×

## After the reader has gone back in time and done something else.

transport-other-timeline =
    { $count ->
        [one] Two timelines start at event { $event }. The other one continues for { $count } event.
       *[other] Two timelines start at event { $event }. The other one continues for { $count } events.
    }
transport-switch-timeline = Switch timeline
