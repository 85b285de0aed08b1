### Dialogs and pop-ups that open over the text.

dialog-cancel = Cancel
dialog-close = Close
# A link below the definition of a term.
meaning-in-glossary = In the glossary

## Search. A place is a section of a lesson, or a term of the glossary.

search-title = Search
search-field = Search lessons and glossary
search-results = Found
search-not-loaded = Search could not be loaded.
search-found =
    { $count ->
        [one] { $count } place found.
       *[other] { $count } places found.
    }
search-nothing = Nothing was found for “{ $text }”.
search-corrected =
    { $count ->
        [one] Showing { $count } place for “{ $correction }”.
       *[other] Showing { $count } places for “{ $correction }”.
    }

## Handing in work to a teacher.

work-title = Hand in my work
work-empty = There is nothing to hand in yet. Reach a goal first.
work-reached =
    { $count ->
        [one] You have reached { $count } goal.
       *[other] You have reached { $count } goals.
    } Your teacher can replay the lines that you ran.
work-played =
    For { $count ->
        [one] { $count } goal
       *[other] { $count } goals
    }, the page played the lines, and your teacher will see that.
work-lesson-title = “{ $title }”
work-missing = This browser doesn’t have your lines for some goals of { $lessons }. Reach them again to hand them in.
work-name = Your name
work-save = Save as a file
work-saved = Saved as { $file }. Give this file to your teacher.
work-copy = Copy
work-copied = Copied.
work-no-clipboard = This page can’t use the clipboard. Save a file instead.

## Reporting a problem.

report-attach-title = Attach your lab?
report-attach-text = The report can include a link to what you did in this lab, with every line that you typed.
report-attach = Attach it
report-leave-out = Leave it out
report-page = Page: { $page }
report-release = Release: { $release }
report-browser = Browser: { $browser }
report-lab = Lab: { $link }
report-lab-file = Lab: please attach the file { $file }, which was just saved.
