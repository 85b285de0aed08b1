//! Lines that will not run. Freeing a long paste at once would block the page.

use script::Line;

/// Number of lines that can be freed in less than a millisecond.
const AT_ONCE: usize = 1_000;

/// The rest of the last long text that was discarded.
#[derive(Debug, Default)]
pub(super) struct Discarded(Vec<Line>);

impl Discarded {
    /// Frees a few lines now, or many lines later.
    pub(super) fn add(&mut self, lines: Vec<Line>) {
        if lines.len() > AT_ONCE {
            self.0 = lines;
        }
    }

    /// Frees a part. To be called with each piece of work that takes new memory.
    pub(super) fn free_some(&mut self) {
        match self.0.len().checked_sub(AT_ONCE) {
            Some(rest) => self.0.truncate(rest),
            None => self.0 = Vec::new(),
        }
    }
}

impl Clone for Discarded {
    /// A copy of a session has nothing to free.
    fn clone(&self) -> Discarded {
        Discarded::default()
    }
}

#[cfg(test)]
mod tests {
    use crate::session::{Opening, Session};

    #[test]
    fn frees_a_long_paste_in_parts() {
        let text = "etcdctl put a 1\n".repeat(2_500);
        let mut session = Session::new(Opening::sandbox()).expect("a set-up that ends");
        let frees_in_parts = |session: &mut Session| {
            assert_eq!(session.waiting_count(), 0);
            for _ in 0..3 {
                assert!(!session.discarded.0.is_empty());
                session.advance(0, 1);
            }
            assert_eq!(session.discarded.0.capacity(), 0);
        };
        session.typed(&text).expect("lines");
        session.interrupt();
        frees_in_parts(&mut session);
        session.typed(&text).expect("lines");
        session.undo();
        frees_in_parts(&mut session);
        session.typed(&(text + "teleport n1")).expect_err("a bad line");
        frees_in_parts(&mut session);
    }
}
