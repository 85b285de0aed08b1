### Questions, goals and the reader's progress.

question-tell = Show the answer
question-try-again = Try again

## Goals.

# For screen readers. $because is the lesson's explanation of the goal.
goals-announcement = Goal reached. { $because }
goals-start-again = Start again
goals-predicted-right = Your prediction was right: { $answer }.
goals-predicted-wrong = You predicted “{ $chosen }”. The right answer is “{ $answer }”.

## The bar with the current goal.

goal-bar-all-reached = All goals reached
goal-bar-next = Next
goal-bar-read-on = Read on
goal-bar-next-cluster = Next cluster
goal-bar-diagnose = Name the cause
incident-repair = Right. Now repair it.

## Lessons in which fewer lines are better. $par is the author's best.

score-above-par =
    { $lines ->
        [one] Your best: { $lines } line. It can be done in { $par }.
       *[other] Your best: { $lines } lines. It can be done in { $par }.
    }
score-at-par =
    { $lines ->
        [one] Your best: { $lines } line. We know no shorter way.
       *[other] Your best: { $lines } lines. We know no shorter way.
    }
score-below-par =
    { $lines ->
        [one] Your best: { $lines } line. That’s fewer than ours!
       *[other] Your best: { $lines } lines. That’s fewer than ours!
    }

## Counts. A step is a goal or a question.

progress-steps =
    { $steps ->
        [one] { $steps } step
       *[other] { $steps } steps
    }
progress-steps-done =
    { $steps ->
        [one] { $done } of { $steps } step
       *[other] { $done } of { $steps } steps
    }
progress-lessons =
    { $count ->
        [one] { $count } lesson
       *[other] { $count } lessons
    }
progress-lessons-done = { $done } of { $count } done
progress-record-all =
    { $count ->
        [one] You reached every goal of the lesson in a simulated cluster.
       *[other] All { $count } lessons, with every goal reached in a simulated cluster.
    }
progress-record-some =
    { $count ->
        [one] { $done } of { $count } lesson done.
       *[other] { $done } of { $count } lessons done.
    }
# A colon and a lesson's title follow.
progress-resume = Go on with

## Exporting, importing and resetting.

progress-hand-in = Hand in my work
progress-export = Export as a file
progress-import = Import a file
progress-imported =
    { $count ->
        [one] Imported { $count } lesson from { $file }. Your earlier progress is still here.
       *[other] Imported { $count } lessons from { $file }. Your earlier progress is still here.
    }
# $reason is one of the next three messages.
progress-not-imported = Nothing was imported from { $file }. { $reason }
progress-file-too-large = It’s too large to be a progress file.
progress-file-invalid = It isn’t a progress file.
progress-file-newer = It was saved by a newer version of this page.
progress-reset = Reset
progress-reset-named = Reset { $title }
progress-reset-this = Reset this lesson
progress-reset-all = Reset all lessons
progress-reset-one-question = Reset “{ $title }”?
progress-reset-one-warning = This permanently deletes your goals, answers and run in this lesson.
progress-reset-one-done = “{ $title }” was reset.
progress-reset-all-question = Reset all lessons?
progress-reset-all-warning = This permanently deletes your goals, answers and runs in all lessons. You can export them first.
progress-reset-all-done = All lessons were reset.
