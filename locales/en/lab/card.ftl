### The card around the picture, and the embedded lab.

lab-setup-failed = The cluster could not be set up: { $error }
lab-reloading = Reloading the lab…
card-show-diagram = Show the diagram
card-hide-diagram = Hide the diagram
card-undo-cut = Undo the cut
lesson-play-all-solutions = Play all solutions

## Puzzles that the reader must solve without the picture.

cover-explanation = The picture is covered until you fix the cause.
# “etcdctl” and “journal n1” are commands.
cover-advice = Investigate with etcdctl. To read a node’s log, type journal n1.
# The name of the group around the Play button, for screen readers.
cover-time = Time
cover-play = Play
cover-pause = Pause

## A lab that is embedded in another page.

embed-open-in-lab = Open in Raft Lab
embed-open-in-lab-title = Open this moment in Raft Lab
embed-story-next = Next
embed-story-restart = Start again
embed-task-done = Done