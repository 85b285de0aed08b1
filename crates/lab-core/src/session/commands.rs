//! Restricts a lesson to the commands that it uses.

use script::shell::Inner;
use script::{Command, Line, ScriptError};
use sim::member::Edition;

use super::{Opening, says_nothing};

impl Opening {
    /// Returns the lines if the lesson allows all of them.
    pub(super) fn allow(&self, lines: Vec<Line>) -> Result<Vec<Line>, ScriptError> {
        // A paste can have many thousands of lines.
        if self.commands.is_empty() && !self.is_own_cluster() {
            return Ok(lines);
        }
        let Some(line) = lines.iter().find(|line| !self.allows(&line.command, first_word(line)))
        else {
            return Ok(lines);
        };
        let others = one_of(&self.commands);
        let message = match self.forbidden(&line.command, first_word(line)) {
            _ if self.avoids_goal(&line.command) => {
                "this line starts a new cluster, but the goal is about this one".to_owned()
            }
            Some(Inner::Named(word) | Inner::Lab(word, _)) => {
                match self.goals.iter().any(|goal| !goal.commands.is_empty()) {
                    true => format!("this goal rules out `{word}`: begin the line with {others}"),
                    false => {
                        format!("this lesson does not use `{word}`: begin the line with {others}")
                    }
                }
            }
            _ => format!(
                "this lesson must see which commands run: write {others} without a variable or shell around it"
            ),
        };
        Err(ScriptError { line: line.line_number, column: 1, message })
    }

    /// Whether the lesson allows a command that begins with this word.
    pub(super) fn allows(&self, command: &Command, word: &str) -> bool {
        // These lines come from keys, not from typed words.
        let is_key = matches!(command, Command::Type(_) | Command::Interrupt);
        is_key
            || says_nothing(command)
            || (self.forbidden(command, word).is_none() && !self.avoids_goal(command))
    }

    /// The first command of a line that the lesson doesn't list. In a line of the shell, the inner
    /// ones count, and not what wraps them.
    fn forbidden(&self, command: &Command, word: &str) -> Option<Inner> {
        let first = Inner::Named(word.to_owned());
        let commands = match command {
            _ if self.commands.is_empty() => return None,
            Command::Shell(line) if word == "client" => {
                [vec![first], line.steps.commands()].concat()
            }
            Command::Shell(line) => line.steps.commands(),
            _ => vec![first],
        };
        commands.into_iter().find(|inner| match inner {
            Inner::Named(name) | Inner::Lab(name, _) => !self.lists(name),
            Inner::Unknown => true,
        })
    }

    /// Whether a command replaces a cluster that belongs to a single goal.
    fn avoids_goal(&self, command: &Command) -> bool {
        self.is_own_cluster() && starts_cluster(command, self.edition)
    }

    /// Whether the reader may replace the cluster.
    pub(super) fn allows_new_cluster(&self) -> bool {
        !self.is_own_cluster() && ["nodes", "seed", "set"].iter().any(|word| self.lists(word))
    }

    /// Whether the cluster belongs to a single goal.
    pub(super) fn is_own_cluster(&self) -> bool {
        self.goals.iter().any(|goal| !goal.start.is_empty())
    }

    fn lists(&self, word: &str) -> bool {
        self.commands.is_empty() || self.commands.iter().any(|known| known == word)
    }
}

/// Whether a command replaces the cluster.
pub(super) fn starts_cluster(command: &Command, edition: Edition) -> bool {
    let is_restore = matches!(command, Command::NodesFrom { .. });
    command.starts_cluster() || (is_restore && !edition.corrections().restore_continues)
}

fn first_word(line: &Line) -> &str {
    line.source.split_whitespace().next().unwrap_or_default()
}

/// A list with backticks: "`crash`", "`crash` or `restart`", "`crash`, `pause` or `restart`".
fn one_of(words: &[String]) -> String {
    let mut text = String::new();
    for (place, word) in words.iter().enumerate() {
        text.push_str(match words.len() - place {
            _ if place == 0 => "`",
            1 => "` or `",
            _ => "`, `",
        });
        text.push_str(word);
    }
    text + "`"
}

#[cfg(test)]
mod tests {
    use crate::session::{Issued, Opening, Session};

    #[test]
    fn rejects_commands_that_the_lesson_does_not_use() {
        let setup = "nodes 5\nuntil leader".to_owned();
        let commands = ["etcdctl", "crash", "restart"].map(str::to_owned).to_vec();
        let opening = Opening { setup, commands, ..Opening::default() };
        let mut session = Session::new(opening.clone()).expect("the set-up may use every word");
        let says = "this lesson does not use `nodes`: begin the line with `etcdctl`, `crash` or \
                    `restart`";
        assert_eq!(session.apply("crash n1\nnodes 3").expect_err("typed").message, says);
        assert_eq!(session.act("nodes 3").expect_err("clicked").message, says);
        assert_eq!(session.cluster().node_count(), 5);
        assert!(session.terminal().last().is_some_and(|entry| entry.stderr.contains(says)));

        assert_eq!(session.act("crash n1"), Ok(Issued::AtOnce));
        session.apply("# what now?\netcdctl watch a").expect("lines of the lesson");
        session.interrupt();
        assert!(!session.busy());
        assert!(session.undo() && session.redo());
        let mut sandbox = Session::restore(Opening::default(), &session.saved()).expect("saved");
        sandbox.act("pause n2").expect("every word is good");
        Session::restore(opening, &sandbox.saved()).expect("what was saved is not judged");
    }
}
