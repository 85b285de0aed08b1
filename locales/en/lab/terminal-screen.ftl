### The screen of the terminal. What a command prints is not translated.

terminal-screen-label = Terminal screen
terminal-output-label = Terminal output
terminal-empty = Type a command, or click in the picture to see the command here. Try: { $command }
terminal-empty-lesson = Type a command, or click one in the text. What you do in the picture appears here, too.
terminal-earlier-lines =
    { $count ->
        [one] … { $count } earlier line
       *[other] … { $count } earlier lines
    }
terminal-waiting-for-answer = waiting for an answer…
# Buttons below a wide table.
terminal-sideways = Turn this table sideways
terminal-as-printed = Show it as etcdctl printed it
terminal-back-to-goal = Back to the goal
# Stands before the next command of an example.
terminal-type-label = Type:

## Notes that follow a command that hasn’t run yet: “crash n1 waits for …”.

terminal-line-waits = waits for the running command to end
terminal-line-stopped = can’t run, because the run has stopped. Press Undo.
terminal-more-lines = … { $count } more
# Stands before the output of another client.
terminal-client = client { $client }
