### Links and files, and the notices above the picture.

## The Share menu.

share-menu = Share
share-title = Link title (optional)
share-title-example = Look at n2!
share-copy-link = Copy link
share-copy-frame = Copy embed code
share-save-file = Save as a file
share-open-file = Open a file

## Notices about the reader's own lab.

notice-close = Close
notice-idle = Nothing new happens until you do something.
# “advance 2s” is a command.
notice-time-paused = This is a new cluster, and time is paused. To let time pass, type advance 2s.
notice-as-left = This is your lab as you left it.
notice-outdated = This lesson has changed since you left your lab. Your ticks stay, but new work counts only in a new lab.
notice-start-again = Start again
notice-memory-full = This lab has used all the memory that the browser allows, so time has stopped.
notice-start-empty = Start with an empty lab
notice-changed-elsewhere = You changed this lab in another tab. If you continue here, you’ll overwrite those changes.
notice-load-changes = Load those changes here
notice-damaged = Your saved lab could not be opened, so this is a new one. The error was: { $error }
notice-lines-left-out =
    { $count ->
        [1] One line of your saved lab can’t be read and was left out: { $first }
       *[other] { $count } lines of your saved lab can’t be read and were left out. The first is: { $first }
    }
notice-save-old-lab = Save the old lab as a file

## Opening a link or file. $state describes the cluster, and $reason is one of the errors below.

notice-opened-link = Opened from a link. { $state }
notice-opened-file = Opened from a file. { $state }
notice-watch = Watch how it happened
notice-continue = Try it yourself
notice-caption-continue = Continue
notice-link-differs = This version of the lab replays the link differently. You may not see what its author saw.
notice-file-differs = This version of the lab replays the file differently. You may not see what its author saw.
notice-link-rejected = Couldn’t open the link. { $reason }
notice-file-rejected = Couldn’t open the file. { $reason }
notice-running-file = Running the lines in { $name }.

## Making a link or file.

notice-link-copied = Link copied. It opens event { $event }.
notice-frame-copied = Embed code copied. Paste it into your page to show this moment there.
notice-clipboard-refused = This page can’t use the clipboard. Copy the link from here:
notice-link-field = Link
notice-link-not-copied = The link wasn’t copied. { $reason }
notice-link-failed = Couldn’t make a link. The error was: { $error }
notice-saved-as = Saved as { $name }.
notice-saved-instead = This session is too long for a link, so it was saved as a file. You can open it in the sandbox.

## Errors in a link or file.

link-error-foreign = This isn’t a Raft Lab link.
link-error-version = This link uses format version { $version }, but this lab only reads version 1.
link-error-damaged = This link is damaged. Part of it is missing or was changed.
link-error-too-long = This session is too long for a link. It needs { $bytes } bytes, and the limit is { $max }. Save it as a file instead.
link-error-too-large = This session is too large for a link. The limit is { $max } MiB of text.
link-error-too-far = This session runs to event { $event }, but a link can only reach event { $max }.
link-error-file-too-large = This file is too large. The limit is { $max } MiB.
link-error-file-too-far = This file runs to event { $event }, but the lab can only replay up to event { $max }.
link-error-differs = This version of the lab replays the session differently.
link-error-script = Its script cannot be read: { $error }
