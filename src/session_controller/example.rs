//! An example in the text while the reader types it. Time is paused until it is over.

use script::parse_script;

/// The lines of an example, and the number of lines typed so far.
pub(crate) struct Example {
    lines: Vec<String>,
    /// Number of lines that were typed.
    typed: usize,
    /// Whether the reader typed something else instead.
    is_left: bool,
    plays_after: bool,
}

impl Example {
    /// `plays_after` says whether time ran before, and so runs again afterwards.
    pub(crate) fn new(lines: &str, plays_after: bool) -> Example {
        let lines = lines.lines().map(|line| line.trim().to_owned()).collect();
        Example { lines, typed: 0, is_left: false, plays_after }
    }

    /// Notes typed or pasted text, which may include the answers from the example.
    pub(crate) fn typed(&mut self, text: &str) {
        let typed = text.lines().map(|line| line.trim().trim_start_matches("$ "));
        let rest = self.lines.get(self.typed..).unwrap_or_default();
        let last = typed.filter_map(|line| rest.iter().position(|expected| expected == line)).max();
        match last {
            Some(last) => self.typed += last + 1,
            // A repeated or mistyped line still belongs to the example.
            None => {
                let is_alike = self.lines.iter().any(|line| starts_alike(line, text));
                self.is_left = !is_alike && parse_script(text).is_ok();
            }
        }
    }

    /// The line to type next.
    pub(crate) fn next_line(&self) -> Option<&str> {
        self.lines.get(self.typed).map(String::as_str).filter(|_| !self.is_left)
    }

    /// Whether the last line or something else was typed.
    pub(crate) fn is_over(&self) -> bool {
        self.is_left || self.typed >= self.lines.len()
    }

    pub(crate) fn plays_after(&self) -> bool {
        self.plays_after
    }
}

/// Whether two lines start with the same word: typing errors are more likely in the rest.
fn starts_alike(line: &str, typed: &str) -> bool {
    line.split_whitespace().next() == typed.split_whitespace().next()
}

#[cfg(test)]
mod tests {
    use super::Example;

    const LINES: &str = "etcdctl put name john\ncrash n1\netcdctl get name";

    fn after(typed: &[&str]) -> bool {
        let mut example = Example::new(LINES, true);
        typed.iter().for_each(|line| example.typed(line));
        example.is_over()
    }

    #[test]
    fn ends_with_the_last_line() {
        assert!(!after(&["etcdctl put name john", "crash n1"]));
        assert!(after(&["etcdctl put name john", "crash n1", "etcdctl get name"]));
        assert!(after(&["$ etcdctl put name john\nOK\n$ crash n1\n$ etcdctl get name\nname"]));
    }

    #[test]
    fn continues_after_a_typing_error_and_ends_with_another_line() {
        for mistyped in ["etcdctl put nme john", "etcdctl gte name", "ectdctl get name"] {
            assert!(!after(&[mistyped]), "{mistyped}");
        }
        assert!(after(&["restart n2"]));
    }
}
