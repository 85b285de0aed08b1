//! Handles text that is typed or pasted at the prompt.

use script::{Paste, ScriptError, complete, key_under_way};

use super::timeline::mark_own;
use super::{Given, Progress, Session};

/// Maximum number of keys to offer.
const KEYS_OFFERED: i64 = 50;

/// Typed or pasted text on its way into a session. A long text is read in parts, so that it can't
/// freeze a page.
pub struct Pasting(Paste);

impl Pasting {
    /// Starts reading a text for this session.
    pub fn new(session: &Session, mut text: String) -> Pasting {
        // A single line is often copied with its line feed.
        if text.find('\n').is_some_and(|feed| feed + 1 == text.len()) {
            text.pop();
        }
        Pasting(Paste::new(text, session.live.typed_input()))
    }

    /// Reads up to `most` more lines, and runs all of them after the last one.
    ///
    /// # Errors
    /// As [`Session::apply`].
    pub fn read_on(&mut self, session: &mut Session, most: usize) -> Result<Progress, ScriptError> {
        session.discarded.free_some();
        let paste = &mut self.0;
        let lines = match paste.read(most) {
            Ok(false) => return Ok(Progress::Pending),
            Ok(true) => {
                let lines = std::mem::take(&mut paste.lines);
                Ok(mark_own(paste.text(), lines))
            }
            Err(error) => Err(error),
        };
        match lines.and_then(|lines| session.opening.allow(lines)) {
            Ok(lines) => {
                session.submit(lines, Given::AsText);
                Ok(Progress::Reached)
            }
            Err(error) => {
                session.live.refuse(paste.text(), &error);
                self.discard(session);
                Err(error)
            }
        }
    }

    /// Discards the lines that were read so far.
    pub fn discard(&mut self, session: &mut Session) {
        session.discarded.add(std::mem::take(&mut self.0.lines));
    }
}

impl Session {
    /// Runs typed or pasted text: commands, with prompts and output if they were copied, and input
    /// for a command that reads it, which is recorded as `type …`.
    ///
    /// # Errors
    /// As [`Session::apply`].
    pub fn typed(&mut self, text: &str) -> Result<(), ScriptError> {
        Pasting::new(self, text.to_owned()).read_on(self, usize::MAX).map(|_| ())
    }

    /// Completions of a line: commands, flags, and existing keys.
    pub fn complete(&self, line: &str) -> Vec<String> {
        match key_under_way(line) {
            Some(begun) => crate::explain::stage::keys(&self.live.cluster, begun, KEYS_OFFERED),
            None => complete(line, line.len()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Pasting;
    use crate::explain::view::TerminalEntry;
    use crate::session::{Opening, Progress, Session};

    fn session(setup: &str) -> Session {
        let setup = setup.to_owned();
        Session::new(Opening { setup, ..Opening::default() }).expect("a good set-up")
    }

    fn last(session: &Session) -> &TerminalEntry {
        session.terminal().last().expect("an entry")
    }

    /// Runs a line to its end.
    fn run(session: &mut Session, text: &str) -> TerminalEntry {
        session.typed(text).unwrap_or_else(|error| panic!("{text}: {error}"));
        while session.advance_if_needed(u64::MAX, 10_000) == Progress::Pending {}
        last(session).clone()
    }

    /// A long text is read in parts. None of it runs before all of it was read.
    #[test]
    fn reads_a_long_paste_in_parts() {
        let text = "etcdctl put a 1\n".repeat(2_500);
        let (mut whole, mut parts) = (session("until leader"), session("until leader"));
        whole.typed(&text).expect("lines");
        let mut paste = Pasting::new(&parts, text.clone());
        for _ in 0..2 {
            assert_eq!(paste.read_on(&mut parts, 1_000), Ok(Progress::Pending));
            assert_eq!(parts.waiting_count(), 0);
        }
        assert_eq!(paste.read_on(&mut parts, 1_000), Ok(Progress::Reached));
        assert_eq!(parts.waiting_count(), 2_499);
        assert_eq!(parts.saved_with_rest(), whole.saved_with_rest());

        let mut paste = Pasting::new(&parts, text + "teleport n1");
        while let Ok(Progress::Pending) = paste.read_on(&mut parts, 1_000) {}
        assert_eq!(parts.waiting_count(), 2_499);
        assert_eq!(last(&parts).source, "… line 2501 of 2501:\nteleport n1");
    }

    #[test]
    fn splits_a_paste_between_the_running_command_and_the_shell() {
        let mut session = session("until leader\netcdctl put name john");
        session.typed("etcdctl txn -i").expect("a command");
        assert!(session.reads());
        let entry = run(
            &mut session,
            "value(\"name\") = \"john\"\n\nput name joe\n\nget name\n\netcdctl get name\n",
        );
        assert_eq!(entry.stdout, "name\njoe\n");
        let transaction = session.terminal().iter().rev().nth(1).expect("the transaction");
        assert!(transaction.stdout.ends_with("SUCCESS\n\nOK\n"), "{}", transaction.stdout);
        let saved = session.saved();
        let again = Session::restore(Opening::default(), &saved).expect("a saved session");
        assert_eq!(last(&again).stdout, "name\njoe\n");
    }

    #[test]
    fn accepts_a_command_together_with_its_input() {
        let mut session = session("until leader");
        let text = "$ client b etcdctl txn\n\nput a b\n\n\n$ etcdctl get a";
        assert_eq!(run(&mut session, text).stdout, "a\nb\n");
    }

    #[test]
    fn reports_positions_only_for_several_lines() {
        let mut session = session("");
        assert!(session.typed("crash n9").is_err());
        assert_eq!(last(&session).stderr, "error: there is no node n9: nodes are n1 to n7\n");
        assert!(session.typed("status\ncrash n9").is_err());
        assert!(last(&session).stderr.starts_with("error: 2:7: there is no node n9"));
        assert_eq!(session.seq(), 0);
    }

    #[test]
    fn adds_a_remark_to_misleading_lines() {
        let mut session = session("until leader");
        let entry = run(&mut session, "etcdctl put greeting “Hello”");
        assert_eq!((entry.stdout.as_str(), entry.exit), ("OK\n", Some(0)));
        assert!(entry.remarks.iter().any(|remark| remark.to_string().contains("straight ones")));
        assert_eq!(run(&mut session, "etcdctl get greeting").stdout, "greeting\n“Hello”\n");
    }

    #[test]
    fn completes_flags_and_keys() {
        let session = session(
            "until leader\netcdctl put fruit/pear 1\netcdctl put fruit/plum 2\n\
             etcdctl put fruit/apple 3\netcdctl put 'fruit/passion fruit' 4",
        );
        assert_eq!(session.complete("etcdctl get fruit/p"), ["fruit/pear", "fruit/plum"]);
        assert_eq!(session.complete("etcdctl put fruit/a"), ["fruit/apple"]);
        assert_eq!(session.complete("etcdctl put fruit/a fr"), Vec::<String>::new());
        assert_eq!(session.complete("etcdctl del fruit --pref"), ["--prefix"]);
        assert_eq!(session.complete("cra"), ["crash"]);
    }
}
