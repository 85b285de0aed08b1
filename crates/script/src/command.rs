//! Parsed lines of the script language. Nothing behind the parser works with strings.

use serde::{Deserialize, Serialize};
use sim::member::Micros;
use sim::member::raft_core::Rule;
use sim::{Ppm, Setting};

use crate::names::{ClientName, Link, NodeRef};
use crate::predicate::Predicate;
use crate::shell::{Steps, Word, expand_text};
use crate::values::MessageName;

/// One line of the language.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Line {
    /// `@1204` or `@12.48s`: when to run it. `None`: as soon as the foreground is free.
    pub at: Option<At>,
    /// `client b`: the client that runs it. `None` is client `a`.
    pub client: Option<ClientName>,
    /// The command.
    pub command: Command,
    /// The line as written, without its line feed and its here-document.
    pub source: String,
    /// Text of the here-document as written, with all line feeds, without the delimiter.
    pub here_document: Option<String>,
    /// Line number in its script, from 1.
    pub line_number: u32,
    /// Who made it.
    pub origin: Origin,
}

/// Source of a line.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Origin {
    /// A person or a script.
    #[default]
    Written,
    /// The lab itself: the line is recorded and never shown.
    Lab,
}

/// When to run a line, even if an earlier foreground command has not ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum At {
    /// `@1204`: at this event.
    Event(u64),
    /// `@12.48s`: at this virtual time.
    Time(Micros),
}

impl Line {
    /// A line of the usual client that runs as soon as possible.
    pub fn new(command: Command, source: String) -> Line {
        Line {
            at: None,
            client: None,
            command,
            source,
            here_document: None,
            line_number: 1,
            origin: Origin::Written,
        }
    }

    /// The line as written, followed by its here-document, without a line feed at the end.
    pub fn text(&self) -> String {
        match (&self.here_document, &self.command) {
            (
                Some(document),
                Command::Etcdctl(EtcdctlLine { input: Input::HereDocument(here), .. }),
            ) => {
                format!("{}\n{document}{}", self.source, here.delimiter)
            }
            _ => self.source.clone(),
        }
    }
}

/// A command: a line without its `@` prefix and client.
///
/// `Display` gives the canonical text of a command, and parsing that text gives the command back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Command {
    /// A blank line.
    Blank,
    /// `# what it says`: the text behind the `#`.
    Comment(String),

    /// `etcdctl …`.
    Etcdctl(EtcdctlLine),
    /// Any other line for the shell: with a pipe, a loop, `ssh`, `curl`, ….
    Shell(ShellLine),
    /// `jobs`: lists the client's background jobs.
    Jobs,
    /// `kill %1`: ends a background job.
    Kill(JobId),
    /// `type TEXT`: input for the foreground command; `type ^D`, which is `None`, ends the input.
    Type(Option<String>),
    /// `interrupt`: Ctrl-C for the foreground command.
    Interrupt,
    /// `NAME=value …`: sets variables of the shell.
    Assign(Vec<Assignment>),
    /// `export NAME=value …`: sets variables that programs see, too.
    Export(Vec<Assignment>),
    /// `unset NAME …`.
    Unset(Vec<String>),

    /// `nodes 5`: a new cluster of this many nodes (1–7).
    Nodes(u8),
    /// `nodes 3 from new`: a new cluster from a data directory.
    NodesFrom {
        /// Number of nodes (1–7).
        nodes: u8,
        /// The directory, or a node whose data it is.
        from: String,
    },
    /// `seed 7`: a new cluster with this seed.
    Seed(u64),
    /// `set latency 40ms`.
    Set(Setting),

    /// `crash n2`: the process dies; what was not synced is lost.
    Crash(NodeRef),
    /// `stop n2`: a clean shutdown, in which a leader hands over first.
    Stop(NodeRef),
    /// `tear n2`: the process dies and its last write is torn.
    Tear(NodeRef),
    /// `destroy n2`: the machine is gone, with its disk.
    Destroy(NodeRef),
    /// `restart n2`; without a node: every node that is down.
    Restart(Option<NodeRef>),
    /// `pause n2`: the process freezes.
    Pause(NodeRef),
    /// `resume n2`; without a node: every node that is paused.
    Resume(Option<NodeRef>),
    /// `pause client b`: its programs freeze, while servers and other clients go on.
    PauseClient(ClientName),
    /// `resume client b`.
    ResumeClient(ClientName),
    /// `start n6`: a new process, after `etcdctl member add`.
    Start(NodeRef),
    /// `clock n2 1.2x`: how fast the node's clock runs, in parts per million of true time.
    Clock {
        /// Whose clock.
        node: NodeRef,
        /// 1,000,000 is true time.
        rate: Ppm,
    },

    /// `set sync-latency n1 800ms`: how long its disk takes to save a write.
    Disk {
        /// Whose disk.
        node: NodeRef,
        /// The time.
        sync_latency: Micros,
    },

    /// `cut n1 n3`, `cut n1 -> n3`: nothing passes, and what is in flight is lost.
    Cut(Link),
    /// `heal n1 n3`; without a link: every link.
    Heal(Option<Link>),
    /// `isolate n1`: every link of the node is cut, both ways.
    Isolate(NodeRef),
    /// `partition n1 n2 | n3 n4 n5`: links between the groups are cut.
    Partition(Vec<Vec<NodeRef>>),
    /// `clog n1 -> n2`: messages wait, and none is lost.
    Clog(Link),
    /// `unclog n1 -> n2`: the waiting messages continue.
    Unclog(Link),
    /// `loss n1 -> n2 20%`.
    Loss {
        /// The link.
        link: Link,
        /// Chance that a message gets lost.
        chance: Ppm,
    },
    /// `latency n1 n2 200ms`.
    Latency {
        /// The link.
        link: Link,
        /// One-way latency.
        latency: Micros,
    },
    /// `jitter n1 n2 10ms`.
    Jitter {
        /// The link.
        link: Link,
        /// Maximum that is added to the latency.
        jitter: Micros,
    },
    /// `duplicate n1 -> n2 5%`.
    DuplicateLink {
        /// The link.
        link: Link,
        /// Chance that a message arrives twice.
        chance: Ppm,
    },

    /// `drop m17`, `drop append n1 -> n2`.
    Drop(Flight),
    /// `delay m17 1s`, `delay append n1 -> n2 1s`.
    Delay {
        /// The message.
        flight: Flight,
        /// How much later it arrives.
        by: Micros,
    },
    /// `duplicate m17`, `duplicate append n1 -> n2`.
    DuplicateMessage(Flight),

    /// `advance 500ms`: lets virtual time pass.
    Advance(Micros),
    /// `step`, `step 10`: lets this many events happen.
    Step(u32),
    /// `until PREDICATE [limit 10s]`.
    Until {
        /// The condition to wait for.
        predicate: Predicate,
        /// Timeout in virtual time; `None` means the default (60 s).
        limit: Option<Micros>,
    },
    /// `assert PREDICATE`.
    Assert(Predicate),

    /// `transfer n3`: the leader transfers leadership to this node.
    Transfer(NodeRef),
    /// `disable RULE`: switches off a rule of Raft. From then on the run is "modified Raft".
    Disable(Rule),
    /// `enable RULE`.
    Enable(Rule),

    /// `status`: prints a small table of the cluster.
    Status,
    /// `expire n2`: its certificate expires, so that members and clients refuse to talk to it.
    Expire(NodeRef),
    /// `replace disk n2`: a part of its machine is exchanged for a good one.
    Replace {
        /// The part.
        part: Part,
        /// The machine.
        node: NodeRef,
    },
    /// `diagnose n2 slow-disk`: the reader's answer to a lesson's incident.
    Diagnose {
        /// The member that has the fault.
        node: NodeRef,
        /// ID of one of the lesson's causes.
        cause: String,
    },
    /// `proceed`: a run that broke a safety property goes on, until a client reads old data.
    Proceed,
    /// `journal n2`: the last lines of a server’s own log.
    Journal(NodeRef),
    /// `help`, `help cut`.
    Help(Option<String>),
}

/// A part of a machine that an operator can replace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Part {
    /// Its network cable: all its links.
    Cable,
    /// Its disk. The data is copied to the new one.
    Disk,
    /// Its certificate.
    Certificate,
}

impl Part {
    /// All parts.
    pub const ALL: [Part; 3] = [Part::Cable, Part::Disk, Part::Certificate];

    /// Its name in scripts.
    pub fn name(self) -> &'static str {
        match self {
            Part::Cable => "cable",
            Part::Disk => "disk",
            Part::Certificate => "certificate",
        }
    }
}

impl Command {
    /// Whether undoing it would make a difference.
    pub fn changes_something(&self) -> bool {
        !matches!(
            self,
            Command::Jobs
                | Command::Status
                | Command::Journal(_)
                | Command::Help(_)
                | Command::Assert(_)
        )
    }

    /// Whether it does more than wait or print, so that it counts for a puzzle's score.
    pub fn is_act(&self) -> bool {
        let waits = matches!(self, Command::Advance(_) | Command::Step(_) | Command::Until { .. });
        self.changes_something() && !waits
    }

    /// Whether it replaces the cluster with an empty one.
    pub fn starts_cluster(&self) -> bool {
        matches!(self, Command::Nodes(_) | Command::Seed(_) | Command::Set(Setting::Etcd(_)))
    }
}

/// A line for the shell.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShellLine {
    /// The line as written, with its here-documents.
    pub text: String,
    /// What it does.
    pub steps: Steps,
    /// Whether the line ends with `&`.
    pub ground: Ground,
    /// The same line with `$(…)` in its here-document as plain text, if that is all that the shell
    /// has to do. The first edition runs that.
    pub unsubstituted: Option<(Box<EtcdctlLine>, String)>,
}

/// An `etcdctl` line, split into words as a POSIX shell does.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EtcdctlLine {
    /// The program.
    pub tool: Tool,
    /// `repeat 50 etcdctl …`; `None`: it runs once.
    pub repeat: Option<Repeat>,
    /// `ETCDCTL_API=2 etcdctl …`: variables for this command alone.
    pub environment: Vec<Assignment>,
    /// The words after `etcdctl`, before variables are expanded.
    pub words: Vec<Word>,
    /// Where standard input comes from.
    pub input: Input,
    /// Whether the line ends with `&`.
    pub ground: Ground,
}

/// A program of etcd.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Tool {
    /// Talks to servers.
    Etcdctl,
    /// Works on files.
    Etcdutl,
}

/// How often a command runs. `$i` is the number of the round, from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Repeat {
    /// Number of rounds.
    pub times: u32,
    /// `every 500ms`: time from the start of a round to that of the next. `None`: a round begins as
    /// soon as the one before it has ended.
    pub every: Option<Micros>,
}

/// Source of a command's standard input.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Input {
    /// No input.
    Empty,
    /// `<<EOF`: the lines below, which are in [`Line::here_document`].
    HereDocument(HereDocument),
    /// `<<<'text'`: this text and a newline.
    HereString(Word),
}

impl Input {
    /// Text that the command reads from its standard input. `lookup` returns the values of
    /// variables.
    pub fn text(
        &self,
        here_document: Option<&str>,
        lookup: &dyn Fn(&str) -> Option<String>,
    ) -> String {
        match self {
            Input::Empty => String::new(),
            Input::HereDocument(HereDocument { expansion: Expansion::None, .. }) => {
                here_document.unwrap_or("").to_owned()
            }
            Input::HereDocument(HereDocument { expansion: Expansion::Variables, .. }) => {
                expand_text(here_document.unwrap_or(""), lookup)
            }
            Input::HereString(word) => word.expand(lookup) + "\n",
        }
    }
}

/// The `<<'EOF'` of a line. Its text is in [`Line::here_document`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HereDocument {
    /// The word that ends it.
    pub delimiter: String,
    /// Whether its variables are expanded.
    pub expansion: Expansion,
}

/// Whether `$name` in a here-document is expanded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Expansion {
    /// `<<EOF`: variables are expanded.
    Variables,
    /// `<<'EOF'`: the text stays as it is.
    None,
}

/// Whether the next line waits for a command to end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Ground {
    /// The next line waits.
    Foreground,
    /// The line ends with `&`, and the command becomes a job.
    Background,
}

/// `NAME=value`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Assignment {
    /// The variable.
    pub name: String,
    /// Its value, before variables are expanded.
    pub value: Word,
}

/// A background job, `%1` for the first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct JobId(pub u32);

/// A message in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Flight {
    /// `m17`.
    Id(u64),
    /// `append n1 -> n2`: the oldest of this kind on this link.
    Oldest {
        /// Its kind.
        kind: MessageName,
        /// Its sender.
        from: NodeRef,
        /// Its receiver.
        to: NodeRef,
    },
}
