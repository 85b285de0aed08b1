### Opening a lesson from a file or a link, before `frame/open-lesson.ftl` has loaded.

open-lesson-opening = Opening the lesson…
# The reasons follow on the next lines.
open-lesson-failed = This lesson can’t be opened:
open-lesson-too-large = It is larger than { $size } MB.
open-lesson-not-loaded = Part of this page didn’t load. Check your connection and reload.
open-lesson-link-damaged = A part of the link is missing or was changed. Ask for the lesson as a file.
