### Words that several widgets share.

## A copy button shows one of these for a moment.

widget-copied = Copied
widget-copy-failed = Couldn’t copy
