### The page around the lab: examples, notes, loading and crashes.

theme-switch-light = Light theme
theme-switch-dark = Dark theme
# The title of the frame in copied embed code.
embed-frame-title = A cluster of etcd servers

## The bar above an example. It has room for one short line.

example-undo = Undo
example-lab-reset = The lab was reset. Undo restores your work.
example-still-loading = Still loading. Try again.
example-copied = Copied.
example-selected = Selected.

## The note that floats over the page.

page-note-blocked = This browser can’t save your progress. It will be lost when you leave.
page-note-full = This browser has no room left to save your progress. Anything you do from now on will be lost when you leave.
page-note-newer = A newer version of this page saved your progress. This version can’t add to it.
page-note-missing = This part of the page could not be loaded. Check your connection and try again, or reload the page.
page-note-lab-unsaved = This browser has no room left to save the lab. It will be lost when you leave.
page-note-update = There is a new version of this course.
page-note-use-update = Use it now
page-note-save-file = Save as a file
page-note-close = Close

## The simulator loads slowly.

loading-slow = This is taking a while.
loading-reload = Reload?

## The simulator has crashed, or can't be loaded.

broken-panic = The simulator stopped. This is a bug in the lab, not something you did.
broken-crash = The simulator crashed or ran out of memory.
broken-not-loaded = The simulator could not be loaded.
broken-no-webassembly = This browser doesn’t support WebAssembly.
broken-not-running = The simulator isn’t running.
broken-reproduce = To reproduce the problem, use this seed and script:
broken-read-on = You can still read the text below.
broken-copy = Copy
broken-copied = Copied
broken-selected = Selected. Copy it from here.
broken-replay = Start again with this script
broken-retry = Try again
broken-start-afresh = Start afresh
