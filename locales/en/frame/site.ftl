### The pages of a site, apart from its lessons.
###
### In a sentence, [square brackets] mark the text of a link. Keep the links in their order.

## The header and footer of every page.

site-skip-to-text = Skip to the text
site-skip-to-lab = Skip to the lab
site-course = Course
site-lesson-of = Lesson { $number } of { $count }
site-dark-theme = Dark theme
site-lab = The lab
site-lab-needs-scripts = You can read the text, but the live cluster needs JavaScript and WebAssembly.
site-progress = Your progress
site-progress-note = Your progress is saved only in this browser.
site-edit = Edit this page
site-source = Source of this page: `{ $path }`
site-release = Release { $release }
site-report = Report a problem

## Titles in the browser's tab, and previews of shared links.

site-title = { $page } · { $course }
site-home-title = { $course }: { $headline }
site-preview-label = { $course } · lesson { $number } of { $count }
site-preview-home = Two leaders. One of them is wrong.
site-preview-text = Try it yourself: a real Raft cluster runs in this page.
site-preview-alt = A Raft cluster, drawn as nodes and links

## The home page.

# For a course without a description of its own.
site-about = Lessons with a real Raft cluster beside the text. It runs in your browser.
site-start = Start lesson 1 ({ $minutes } min)
site-more =
    The [sandbox] has up to seven nodes and every tool, and no lesson to follow. The [glossary] explains the terms. You can [print a list] of the lessons that you have done, or [open a lesson file].

## The sandbox and the embedded lab.

site-sandbox = Sandbox
site-sandbox-description = Experiment with one to seven Raft nodes and an etcd-like store.
site-sandbox-text = The sandbox has up to seven nodes and every tool. If you’re new to Raft, start with the [lessons].
site-embed = Raft Lab
site-embed-description = A real Raft cluster that you can embed in your own page.
site-embed-print-note = This is the default cluster of five nodes. To print this example’s cluster, scroll to it first.

## The glossary.

site-glossary = Glossary
site-glossary-description = Short definitions of Raft and etcd terms, such as quorum, term and revision.
site-glossary-count =
    { $count ->
        [one] { $count } word
       *[other] { $count } words
    }
site-glossary-text = These are the terms from the lessons, as etcd and Raft use them.
# Links to the lessons that use a term follow.
site-glossary-used-in = In

## The list of completed lessons.

site-record-description = A printable list of the lessons that you have done, and what to read next.
site-record-name = Name
site-record-needs-scripts = This page needs JavaScript to show your progress.
site-record-print = Print this page
site-reading = What to read next
site-reading-paper = [In Search of an Understandable Consensus Algorithm] is the Raft paper. After these lessons, most of it will look familiar.
site-reading-etcd = The [etcd documentation] covers every flag and every metric. Start with the operations guide.
site-reading-kubernetes = [Operating etcd clusters for Kubernetes] explains what changes when Kubernetes is the client.
site-reading-jepsen = [Jepsen’s tests of etcd] found that watches kept their guarantees, but locks didn’t.
site-reading-dissertation = [Diego Ongaro’s dissertation] describes Raft in full, including membership changes and clients.
site-reading-sandbox = Or stay here: the [sandbox] has up to seven nodes and every tool.

## The page about etcd's releases.

site-releases = Releases of etcd
site-releases-description = How etcd 3.5, 3.6 and 3.7 differ from each other, and from the etcd in this lab.

## The start page of a package for a learning platform.

scorm-needs-scripts = This course needs JavaScript and WebAssembly.
scorm-not-saved = Your learning platform didn’t save your goals. Check your connection. The course will try again.
scorm-unreachable = This course can’t reach your learning platform (SCORM { $version }), so your goals won’t be reported.
