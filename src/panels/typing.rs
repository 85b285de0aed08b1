//! State of the prompt: the text, the position in the history, completions. It needs no browser.

use std::sync::Arc;

use lab_core::explain::view::TerminalEntry;

/// The text at the prompt and the state of the keys that change it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Typing {
    pub(crate) text: String,
    /// Possible completions, if Tab found more than one.
    pub(crate) completions: Vec<String>,
    /// Number of lines back in the history; 0 for a new line.
    back: usize,
    /// The text that Ctrl-R searches for.
    needle: String,
    /// Whether Escape was pressed, so that the next Tab leaves the field.
    escaped: bool,
}

/// The lines given so far, oldest first, without repetitions.
pub(crate) fn history(entries: &[Arc<TerminalEntry>]) -> Vec<String> {
    let mut lines: Vec<String> = entries.iter().map(|entry| entry.source.clone()).collect();
    lines.dedup();
    lines
}

impl Typing {
    /// The state after an edit.
    pub(crate) fn of(text: String) -> Typing {
        Typing { text, ..Typing::default() }
    }

    /// This state if the field still contains its text, otherwise the state after an edit.
    pub(crate) fn with_text(&self, text: String) -> Typing {
        if self.text == text { self.clone() } else { Typing::of(text) }
    }

    /// The state after Escape: completions are hidden, and the next Tab leaves the field.
    pub(crate) fn escape(&self) -> Typing {
        Typing { escaped: true, completions: Vec::new(), ..self.clone() }
    }

    /// Whether Tab completes the text. Otherwise it moves the focus.
    pub(crate) fn takes_tab(&self) -> bool {
        !self.escaped && !self.text.trim().is_empty()
    }

    /// The state after Tab.
    pub(crate) fn complete(&self, completions: &[String]) -> Typing {
        let whole = merge(&self.text, &common_start(completions));
        match completions {
            [] => self.clone(),
            [_] if whole == self.text => self.clone(),
            [_] => Typing::of(if whole.ends_with(['=', '/', ' ']) { whole } else { whole + " " }),
            _ => {
                let text = if whole.len() > self.text.len() { whole } else { self.text.clone() };
                Typing { completions: completions.to_vec(), ..Typing::of(text) }
            }
        }
    }

    /// The line before in the history; `None` where the key moves the cursor instead.
    pub(crate) fn older(&self, history: &[String]) -> Option<Typing> {
        self.recall(history, (self.back + 1).min(history.len()))
    }

    /// The line after in the history.
    pub(crate) fn newer(&self, history: &[String]) -> Option<Typing> {
        self.recall(history, self.back.saturating_sub(1))
    }

    /// The next older line that contains the text typed before Ctrl-R; unchanged if there is none.
    pub(crate) fn search(&self, history: &[String]) -> Typing {
        let needle = if self.back == 0 { &self.text } else { &self.needle };
        let found = (self.back + 1..=history.len()).find_map(|back| {
            let line =
                history.get(history.len() - back).filter(|line| line.contains(needle.as_str()))?;
            Some(Typing { back, needle: needle.clone(), ..Typing::of(line.clone()) })
        });
        found.unwrap_or_else(|| self.clone())
    }

    fn recall(&self, history: &[String], back: usize) -> Option<Typing> {
        let edited = self.back == 0 && !self.text.is_empty();
        if back == self.back || edited || (self.text.contains('\n') && self.back == 0) {
            return None;
        }
        let text = match back {
            0 => String::new(),
            _ => history.get(history.len() - back)?.clone(),
        };
        Some(Typing { back, ..Typing::of(text) })
    }

    /// Whether the text is incomplete (an open quote or here-document), so that Enter starts a new
    /// line.
    pub(crate) fn wants_more(&self) -> bool {
        script::wants_more(&self.text)
    }
}

/// The longest start that all completions share.
fn common_start(completions: &[String]) -> String {
    let Some((first, others)) = completions.split_first() else { return String::new() };
    let same = |place: usize, letter: char| {
        others.iter().all(|other| other.chars().nth(place) == Some(letter))
    };
    first
        .chars()
        .enumerate()
        .take_while(|(place, letter)| same(*place, *letter))
        .map(|(_, letter)| letter)
        .collect()
}

/// Replaces the last word with its completion, or the whole line if the completion contains it.
fn merge(line: &str, completion: &str) -> String {
    if completion.starts_with(line) {
        return completion.to_owned();
    }
    let word = line.rfind(char::is_whitespace).map_or(0, |at| at + 1);
    let (before, start) = line.split_at(word.min(line.len()));
    if completion.starts_with(start) { format!("{before}{completion}") } else { line.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(words: &[&str]) -> Vec<String> {
        words.iter().map(|word| (*word).to_owned()).collect()
    }

    #[test]
    fn tab_completes_a_word_or_lists_completions() {
        let typing = Typing::of("cra".to_owned());
        assert_eq!(typing.complete(&lines(&["crash"])).text, "crash ");
        let typing = Typing::of("etcdctl p".to_owned());
        assert_eq!(typing.complete(&lines(&["put"])).text, "etcdctl put ");
        let many = Typing::of("re".to_owned()).complete(&lines(&["restart", "resume"]));
        assert_eq!((many.text.as_str(), many.completions.len()), ("res", 2));
    }

    #[test]
    fn tab_leaves_after_escape_and_on_an_empty_line() {
        assert!(Typing::of("cra".to_owned()).takes_tab());
        assert!(!Typing::of("cra".to_owned()).escape().takes_tab());
        assert!(!Typing::default().takes_tab());
    }

    #[test]
    fn arrow_keys_browse_the_history_and_keep_typed_text() {
        let history = lines(&["one", "two"]);
        let back = Typing::default().older(&history).unwrap();
        assert_eq!(back.text, "two");
        let further = back.older(&history).unwrap();
        assert_eq!(further.text, "one");
        assert_eq!(further.older(&history), None);
        assert_eq!(further.newer(&history).unwrap().text, "two");
        assert_eq!(back.newer(&history).unwrap().text, "");
        assert_eq!(Typing::of("typed".to_owned()).older(&history), None);
    }

    #[test]
    fn ctrl_r_finds_older_lines_that_contain_the_text() {
        let history = lines(&["etcdctl put a 1", "crash n1", "etcdctl get a"]);
        let found = Typing::of("etcd".to_owned()).search(&history);
        assert_eq!(found.text, "etcdctl get a");
        let further = found.search(&history);
        assert_eq!(further.text, "etcdctl put a 1");
        assert_eq!(further.search(&history), further, "no older line matches");
        assert_eq!(Typing::of("xyz".to_owned()).search(&history).text, "xyz");
    }

    #[test]
    fn enter_starts_a_new_line_inside_quotes_and_here_documents() {
        let wants_more = |text: &str| Typing::of(text.to_owned()).wants_more();
        assert!(wants_more("etcdctl txn <<'EOF'"));
        assert!(!wants_more("etcdctl txn <<'EOF'\nput a b\nEOF"));
        assert!(wants_more("crash n1\netcdctl put a <<B\nx"));
        assert!(wants_more("etcdctl put a '{"));
        assert!(!wants_more("etcdctl get a"));
    }

    #[test]
    fn an_edit_resets_the_state() {
        let typing = Typing::of("cra".to_owned()).complete(&lines(&["crash"]));
        assert_eq!(typing.with_text("crash ".to_owned()), typing);
        assert_eq!(
            typing.with_text("crash n1".to_owned()).text,
            "crash n1",
            "the text of the field counts"
        );
    }
}
