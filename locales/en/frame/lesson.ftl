### Words around a lesson's text: its heading, boxes, buttons and footer.

## Heading and footer. A step is a goal or a question.

prose-eyebrow =
    Lesson { $number } · about { $minutes ->
        [one] { $minutes } minute
       *[other] { $minutes } minutes
    } · { $steps ->
        [one] { $steps } step
       *[other] { $steps } steps
    }
prose-step-count =
    { $count ->
        [one] { $count } step
       *[other] { $count } steps
    }
prose-lesson-count =
    { $count ->
        [one] { $count } lesson
       *[other] { $count } lessons
    }
prose-minutes = { $minutes } min
prose-lessons = Lessons
prose-all-lessons = All lessons
prose-back = Back
prose-next = Next lesson
prose-finish = Finish
# The page that lists the lessons that a reader has completed.
prose-record = What you have done

## Goals.

prose-goals = Try it
prose-your-turn = Your turn
prose-goal-reached = Done.
prose-pending = Now try it. The cluster will show whether you’re right.
prose-action-set-up = Set up
prose-action-do = Do it
prose-action-tidy = Clean up
prose-action-form = Fill in the form
prose-action-command = Show the command
prose-action-tip = Put it into the terminal
prose-incident = Incident
prose-incident-draw = Another incident
prose-incident-solved = Solved before: { $cause }
prose-incident-member = Member
prose-incident-cause = Cause
prose-incident-choose = Choose…
prose-incident-submit = That’s my diagnosis
prose-incident-clue = The clue: `{ $line }` shows `{ $shows }`.
prose-incident-broken = Show the broken cluster
prose-goal-start = Start
prose-goal-open = Open this cluster
prose-goals-done = All done.
prose-hint = Hint
prose-another-hint = Another hint
prose-solution = A solution
prose-to-terminal = Go to the terminal

## Questions.

prose-predict = Predict first
prose-check = Check yourself
prose-skip-question = Skip the question
# The explanation of the answer follows these two.
prose-answer-right = Right.
prose-answer-wrong = Not quite.

## Buttons of listings and hints.

prose-run = Run
prose-run-line = Run { $line }
prose-run-line-tip = Run it
prose-run-in-sandbox = Run in the sandbox
prose-type = Type it yourself
prose-copy = Copy

## The summary and the footnotes.

prose-remember = Remember
prose-notes = Notes
prose-note = Note { $number }
prose-note-back = Back to the text from note { $number }
# For a note that the text links to several times.
prose-note-back-to-place = Back to the text from note { $number }, place { $place }

## Titles of widgets.

prose-widget-table-and-documents = The table and the documents
prose-widget-monte-carlo = Ten thousand elections
prose-widget-split-votes = How much randomness do timers need?
prose-widget-two-majorities = Find two majorities that don’t overlap
prose-widget-quorum-table = Your cluster in the table
prose-widget-availability = How long a cluster has no quorum
prose-widget-service-generator = Unit files for your own machines
prose-widget-chart-latency = How long your writes took
prose-widget-chart-terms = Terms and leaders
prose-widget-chart-writes = How your writes ended

## The sandbox's menu of examples.

prose-examples = Try this
prose-examples-list = Things to try

## The teacher's print.

teacher-title = { $course }: solutions and answers
teacher-about = For teachers: with hints, solutions and answers.
teacher-another-solution = Another solution
