### The page that opens a lesson from a file or a link. `book/open-lesson.ftl` has its first messages.

open-lesson-title = Open a lesson
open-lesson-description = Open a lesson from a link or a file.
open-lesson-text = Did you get a lesson as a file? Choose it here, and it runs next to a live cluster. The file stays on your device.
open-lesson-file = Lesson file
open-lesson-for-authors = To open a lesson that you wrote, choose its `lesson.toml`, its `en.md` and its pictures together. You can then copy a link to it, or save it as one file.
open-lesson-needs-scripts = This page needs JavaScript and WebAssembly.

## Above an opened lesson.

open-lesson-eyebrow = Not part of this course · about { $minutes } min
open-lesson-copy-link = Copy a link to this lesson
open-lesson-save = Save it as a file
open-lesson-too-large-for-link = It’s too large for a link. Save it as a file.
open-lesson-copied = Copied.
open-lesson-no-clipboard = This page can’t use the clipboard.

## Reasons why a lesson can't be opened.

open-lesson-no-room = This browser has no room for it.
parcel-incomplete = A lesson needs both lesson.toml and en.md. Choose them together.
parcel-unknown = This isn’t a lesson file.
parcel-damaged = The lesson file is damaged: { $error }
parcel-newer = A newer version of Raft Lab packed this lesson.
parcel-too-large = The packed lesson is larger than { $size } MB.
parcel-text-too-large = { $file } is larger than { $size } kB.
parcel-too-many-dollars = { $file } has more than { $max } dollar signs.
parcel-too-many-pictures = { $file } has more than { $max } pictures.
