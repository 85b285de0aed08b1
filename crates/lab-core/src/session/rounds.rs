//! `repeat 50 etcdctl …`: runs a command again and again, and sums up equal answers.

use etcdctl::Output;
use script::{Line, Repeat};
use sim::member::Micros;

use super::Session;
use crate::explain::view::WriterView;

/// A repeated command.
#[derive(Clone, Debug)]
pub(super) struct Rounds {
    /// The whole line, of which each round expands its own words.
    pub(super) line: Line,
    repeat: Repeat,
    /// The current round, from 1: `$i`.
    round: u32,
    began: Micros,
    /// Whether this round has ended, and the next one is still to come.
    is_over: bool,
    /// What this round has said so far.
    said: Output,
    /// What the round before it said, and how many have said the same since it was printed.
    last: Option<(Output, u32)>,
}

/// The client that writes by itself, and its line.
const WRITER: &str = "w";
const WRITES: &str = "client w repeat 1000000 every 500ms etcdctl put beat $i &";

impl Session {
    /// The switch of the client that writes by itself.
    pub fn writer(&self) -> WriterView {
        let job = self.live.running.iter().find_map(|running| {
            let repeats = running.process().is_some_and(|process| process.rounds.is_some());
            let is_it = running.client.as_str() == WRITER && repeats && !running.is_detached();
            running.job.as_ref().filter(|_| is_it)
        });
        match job {
            Some(job) => {
                WriterView { is_on: true, line: format!("client {WRITER} kill %{}", job.id.0) }
            }
            None => WriterView { is_on: false, line: WRITES.to_owned() },
        }
    }
}

impl Rounds {
    /// Begins the first round.
    pub(super) fn new(line: Line, repeat: Repeat, now: Micros) -> Rounds {
        let said = Output::default();
        Rounds { line, repeat, round: 1, began: now, is_over: false, said, last: None }
    }

    pub(super) fn is_over(&self) -> bool {
        self.is_over
    }

    /// Begins the next round, and returns its number.
    pub(super) fn next(&mut self, now: Micros) -> u32 {
        self.round += 1;
        self.began = now;
        self.is_over = false;
        self.round
    }

    /// When the next round begins, after this one has ended; `None` if it was the last one.
    pub(super) fn end(&mut self, now: Micros) -> Option<Micros> {
        self.is_over = self.round < self.repeat.times;
        let earliest = self.repeat.every.map_or(now, |every| Micros(self.began.0 + every.0));
        self.is_over.then(|| earliest.max(now))
    }

    /// Takes what the command says, and returns what to print: the answer of a round once it has
    /// ended, unless it is that of the round before. How often that one came is printed first, by
    /// itself: within one output, errors come last.
    pub(super) fn sum_up(&mut self, output: Output, ended: bool, is_last: bool) -> [Output; 2] {
        self.said.stdout.push_str(&output.stdout);
        self.said.stderr.push_str(&output.stderr);
        self.said.exit = output.exit;
        if !ended {
            return Default::default();
        }
        let said = std::mem::take(&mut self.said);
        let exit = said.exit;
        let mut printed = Output { exit, ..Output::default() };
        let mut earlier = Output::default();
        match &mut self.last {
            Some((last, same)) if *last == said => *same += 1,
            _ => {
                let before = self.last.replace((said.clone(), 0));
                count(before.as_ref(), &mut earlier);
                printed.stdout.push_str(&said.stdout);
                printed.stderr.push_str(&said.stderr);
            }
        }
        if is_last {
            count(self.last.as_ref(), &mut printed);
        }
        [earlier, printed]
    }
}

/// Prints how often an answer has come again, below it.
fn count(last: Option<&(Output, u32)>, printed: &mut Output) {
    let (said, times) = match last {
        Some((said, 1)) => (said, "once more".to_owned()),
        Some((said, same @ 2..)) => (said, format!("{same} more times")),
        _ => return,
    };
    let place = if said.stderr.is_empty() { &mut printed.stdout } else { &mut printed.stderr };
    // The answer of a job may be far above.
    let answer = if said.stdout == "OK\n" && said.stderr.is_empty() { "OK" } else { "the same" };
    place.push_str(&format!("… {answer} {times}\n"));
}

#[cfg(test)]
mod tests {
    use crate::session::{Opening, Progress, Session};

    fn run(lines: &str) -> Session {
        let setup = "until leader".to_owned();
        let opening = Opening { setup, ..Opening::default() };
        let mut session = Session::new(opening).expect("a good set-up");
        session.apply(lines).expect("good lines");
        while session.advance_while_busy(10_000) == Progress::Pending {}
        session
    }

    fn said(session: &Session) -> Vec<String> {
        let entries = session.terminal().iter().skip(1);
        entries.map(|entry| [&*entry.stdout, &*entry.stderr].concat()).collect()
    }

    #[test]
    fn repeats_a_command_with_its_number() {
        let session = run("repeat 57 etcdctl put counter $i\netcdctl get counter");
        assert_eq!(said(&session), ["OK\n… OK 56 more times\n", "counter\n57\n"]);
        assert_eq!(session.recorded_lines(), 3, "one line, however often it ran");
        let again = Session::restore(Opening::default(), &session.saved()).expect("as saved");
        assert_eq!(again.cluster().trace_hash(), session.cluster().trace_hash());
    }

    #[test]
    fn prints_answers_that_differ() {
        let session = run("etcdctl put a 1\nrepeat 3 etcdctl get a --rev=$i");
        let future = "Error: etcdserver: mvcc: required revision is a future revision\n";
        assert_eq!(said(&session)[1], ["a\n1\n", future].concat());
    }

    #[test]
    fn counts_errors_before_the_next_answer() {
        let session = run("client w repeat 4 every 1s etcdctl compaction 2 &\nadvance 2500ms\n\
                           etcdctl put a 1\nadvance 2s");
        let last = session.terminal().last().expect("a line");
        assert_eq!(last.jobs, "[1] … the same 2 more times\n[1] compacted revision 2\n");
    }

    #[test]
    fn the_writer_is_switched_on_and_off() {
        let mut session = run("advance 1s");
        for is_on in [false, true, false, true] {
            let writer = session.writer();
            assert_eq!(writer.is_on, is_on);
            session.act(&writer.line).expect("a line");
            let until = session.now_micros() + 1_200_000;
            while session.advance(until, 10_000) == Progress::Pending {}
        }
        session.apply("etcdctl get beat").expect("a line");
        while session.advance_while_busy(10_000) == Progress::Pending {}
        assert_eq!(said(&session).last().map(String::as_str), Some("beat\n3\n"));
    }

    #[test]
    fn writes_in_the_background_until_it_is_killed() {
        let mut session =
            run("client w repeat 1000 every 500ms etcdctl put beat $i &\nadvance 2200ms");
        assert!(session.live.running.len() == 1);
        session.apply("client w kill %1\nadvance 2s\netcdctl get beat").expect("lines");
        while session.advance_while_busy(10_000) == Progress::Pending {}
        assert_eq!(said(&session).last().map(String::as_str), Some("beat\n5\n"));
        assert!(session.live.running.is_empty());
    }
}
