//! Parses tokens into a [`Predicate`], with one function for each level of binding, loosest first.

use sim::Property;

use super::{
    Atom, CallFilter, CallKind, Caller, Comparison, Equality, Fate, KeyState, Place, Predicate,
    Quantity, RoleName,
};
use crate::fault::Fault;
use crate::names::{NodeRef, duration, link, node, number, starts_with_node};
use crate::suggest::{hint, unknown};
use crate::tokens::{Cursor, Token};

/// Maximum depth of parentheses and `not`. It protects the stack.
const DEPTH_MAX: u32 = 64;

/// Maximum number of statements in a predicate, because `and` and `or` nest, too.
const ATOMS_MAX: u32 = 200;

/// Parses a predicate at the cursor. The caller handles what follows.
pub(crate) fn parse_at(cursor: &mut Cursor<'_>) -> Result<Predicate, Fault> {
    let mut parser = Parser { depth: 0, atoms: 0 };
    parser.then(cursor)
}

/// Fails if anything follows a predicate.
pub(super) fn expect_end(cursor: &Cursor<'_>) -> Result<(), Fault> {
    match cursor.peek() {
        None => Ok(()),
        Some(_) => Err(cursor.expected("`and`, `or`, `while`, `then`, `since start` or the end")),
    }
}

fn too_many(at: usize) -> Fault {
    Fault::new(at, format!("a predicate has at most {ATOMS_MAX} statements"))
}

struct Parser {
    depth: u32,
    atoms: u32,
}

impl Parser {
    fn then(&mut self, cursor: &mut Cursor<'_>) -> Result<Predicate, Fault> {
        let mut left = self.during(cursor)?;
        while cursor.take_keyword("then") {
            left = Predicate::Then(Box::new(left), Box::new(self.during(cursor)?));
        }
        Ok(left)
    }

    fn during(&mut self, cursor: &mut Cursor<'_>) -> Result<Predicate, Fault> {
        let mut left = self.or(cursor)?;
        while cursor.take_keyword("while") {
            left = Predicate::While(Box::new(left), Box::new(self.or(cursor)?));
        }
        Ok(left)
    }

    fn or(&mut self, cursor: &mut Cursor<'_>) -> Result<Predicate, Fault> {
        let mut left = self.and(cursor)?;
        while cursor.take_keyword("or") {
            left = Predicate::Or(Box::new(left), Box::new(self.and(cursor)?));
        }
        Ok(left)
    }

    fn and(&mut self, cursor: &mut Cursor<'_>) -> Result<Predicate, Fault> {
        let mut left = self.not(cursor)?;
        while cursor.take_keyword("and") {
            left = Predicate::And(Box::new(left), Box::new(self.not(cursor)?));
        }
        Ok(left)
    }

    fn not(&mut self, cursor: &mut Cursor<'_>) -> Result<Predicate, Fault> {
        let at = cursor.offset();
        if !cursor.take_keyword("not") {
            return self.since(cursor);
        }
        self.deeper(at)?;
        let inner = self.not(cursor)?;
        self.depth -= 1;
        Ok(Predicate::Not(Box::new(inner)))
    }

    fn since(&mut self, cursor: &mut Cursor<'_>) -> Result<Predicate, Fault> {
        let mut inner = self.primary(cursor)?;
        loop {
            let at = cursor.offset();
            if cursor.take_keyword("since") {
                cursor.expect_keyword("start")?;
                // A second `since start` adds nothing.
                if !matches!(inner, Predicate::SinceStart(_)) {
                    inner = Predicate::SinceStart(Box::new(inner));
                }
            } else if cursor.take_keyword("for") {
                self.atoms += 1;
                if self.atoms > ATOMS_MAX {
                    return Err(too_many(at));
                }
                inner = Predicate::For(Box::new(inner), duration(cursor)?);
            } else {
                return Ok(inner);
            }
        }
    }

    fn primary(&mut self, cursor: &mut Cursor<'_>) -> Result<Predicate, Fault> {
        let at = cursor.offset();
        if cursor.take(&Token::Open) {
            self.deeper(at)?;
            let inner = self.then(cursor)?;
            if !cursor.take(&Token::Close) {
                return Err(cursor.expected("`)`"));
            }
            self.depth -= 1;
            return Ok(inner);
        }
        self.atoms += 1;
        if self.atoms > ATOMS_MAX {
            return Err(too_many(at));
        }
        atom(cursor).map(Predicate::Atom)
    }

    fn deeper(&mut self, at: usize) -> Result<(), Fault> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err(Fault::new(at, format!("more than {DEPTH_MAX} levels are too deep")));
        }
        Ok(())
    }
}

fn atom(cursor: &mut Cursor<'_>) -> Result<Atom, Fault> {
    let at = cursor.offset();
    let Some(word) = cursor.peek_word() else {
        return Err(cursor.expected("what should be true, such as leader or key name = john on n3"));
    };
    cursor.advance();
    match word {
        "leader" if cursor.take_keyword("is") => of_node(cursor, Atom::LeaderIs),
        "leader" => Ok(Atom::Leader),
        "no" => after(cursor, "leader", Atom::NoLeader),
        "role" => role(cursor),
        "term" if starts_with_node(cursor) => measured(cursor, Quantity::Term),
        "term" => counted(cursor, Quantity::HighestTerm),
        "commit" => measured(cursor, Quantity::Commit),
        "applied" => measured(cursor, Quantity::Applied),
        "log" => measured(cursor, Quantity::Log),
        "durable" => measured(cursor, Quantity::Durable),
        "revision" => measured(cursor, Quantity::Revision),
        "leaders" => counted(cursor, Quantity::Leaders),
        "candidates" => counted(cursor, Quantity::Candidates),
        "down" => counted(cursor, Quantity::Down),
        "nodes" => counted(cursor, Quantity::Nodes),
        "voters" => counted(cursor, Quantity::Voters),
        "leases" => counted(cursor, Quantity::Leases),
        "alarms" => counted(cursor, Quantity::Alarms),
        "size" => measured(cursor, Quantity::Size),
        "event" => counted(cursor, Quantity::Event),
        "lock" => lock(cursor),
        "time" => time(cursor),
        "key" => key(cursor),
        "write" => filtered(cursor, CallKind::Write),
        "read" => filtered(cursor, CallKind::Read),
        "client" => {
            let caller = client(cursor)?;
            call(cursor, caller, "ok")
        }
        "running" => of_node(cursor, Atom::Running),
        "crashed" => of_node(cursor, Atom::Crashed),
        "paused" => of_node(cursor, Atom::Paused),
        "cut" => link(cursor).map(Atom::Cut),
        "clogged" => link(cursor).map(Atom::Clogged),
        "isolated" => of_node(cursor, Atom::Isolated),
        "behind" => of_node(cursor, Atom::Behind),
        "slow" => of_node(cursor, Atom::Slow),
        "voter" => of_node(cursor, Atom::Voter),
        "learner" => of_node(cursor, Atom::Learner),
        "partitioned" => Ok(Atom::Partitioned),
        "agreed" => Ok(Atom::Agreed),
        "quorum" => after(cursor, "lost", Atom::QuorumLost),
        "violated" => property(cursor).map(Atom::Violated),
        "modified" => Ok(Atom::Modified),
        "snapshot" if cursor.take_keyword("saved") => Ok(Atom::SnapshotSaved),
        "snapshot" => {
            cursor.expect_keyword("sent")?;
            cursor.expect_keyword("to")?;
            of_node(cursor, Atom::SnapshotSent)
        }
        "watch" if cursor.take_keyword("refused") => Ok(Atom::WatchRefused),
        "watch" if cursor.take_keyword("caught") => after(cursor, "up", Atom::WatchCaughtUp),
        "watch" => after(cursor, "fired", Atom::WatchFired),
        "txn" if cursor.take_keyword("on") => txn_on(cursor),
        "txn" if cursor.take_keyword("refused") => Ok(Atom::TxnRefused),
        "txn" => after(cursor, "succeeded", Atom::TxnSucceeded),
        _ => Err(unknown_statement(at, word)),
    }
}

/// Parses the node of a statement, which `make` creates.
fn of_node(cursor: &mut Cursor<'_>, make: fn(NodeRef) -> Atom) -> Result<Atom, Fault> {
    node(cursor).map(make)
}

/// Parses the second word of a statement that always has the same one.
fn after(cursor: &mut Cursor<'_>, word: &str, atom: Atom) -> Result<Atom, Fault> {
    cursor.expect_keyword(word).map(|()| atom)
}

fn time(cursor: &mut Cursor<'_>) -> Result<Atom, Fault> {
    Ok(Atom::Time { comparison: comparison(cursor)?, time: duration(cursor)? })
}

fn txn_on(cursor: &mut Cursor<'_>) -> Result<Atom, Fault> {
    let prefix = cursor.expect_word("a key, or its start")?.to_owned();
    if cursor.take_keyword("refused") {
        return Ok(Atom::TxnOn { prefix, succeeded: false });
    }
    after(cursor, "succeeded", Atom::TxnOn { prefix, succeeded: true })
}

fn lock(cursor: &mut Cursor<'_>) -> Result<Atom, Fault> {
    let name = cursor.expect_word("the name of a lock")?.to_owned();
    let comparison = comparison(cursor)?;
    Ok(Atom::Lock { name, comparison, number: number(cursor, "a whole number")? })
}

fn call(cursor: &mut Cursor<'_>, caller: Caller, good: &str) -> Result<Atom, Fault> {
    Ok(Atom::Call { caller, fate: fate(cursor, good)? })
}

/// Parses `write` and `read`, with their filters.
fn filtered(cursor: &mut Cursor<'_>, kind: CallKind) -> Result<Atom, Fault> {
    let any = CallFilter::any(kind);
    let mut filter = any.clone();
    if cursor.take_keyword("of") {
        filter.key = Some(cursor.expect_word("a key")?.to_owned());
        if kind == CallKind::Write && cursor.take(&Token::Compare(Comparison::Equal)) {
            filter.value = Some(cursor.expect_word(VALUE)?.to_owned());
        }
    }
    if kind == CallKind::Read && cursor.take_keyword("at") {
        cursor.expect_keyword("revision")?;
        filter.revision = Some((comparison(cursor)?, number(cursor, "a whole number")?));
    }
    if cursor.take_keyword("through") {
        filter.node = Some(node(cursor)?);
    }
    let (usual, good) = match kind {
        CallKind::Write => (Caller::AnyWrite, "acknowledged"),
        CallKind::Read => (Caller::AnyRead, "answered"),
    };
    let caller = if filter == any { usual } else { Caller::Some(Box::new(filter)) };
    call(cursor, caller, good)
}

/// Description of a value, for errors.
const VALUE: &str = "a value, in quotes if it is more than one word";

/// First words of all statements.
pub(super) const ATOMS: [&str; 43] = [
    "leader",
    "no",
    "role",
    "term",
    "commit",
    "applied",
    "log",
    "durable",
    "revision",
    "leaders",
    "candidates",
    "down",
    "nodes",
    "voters",
    "leases",
    "alarms",
    "size",
    "lock",
    "event",
    "time",
    "key",
    "write",
    "read",
    "client",
    "running",
    "crashed",
    "paused",
    "cut",
    "clogged",
    "isolated",
    "behind",
    "slow",
    "voter",
    "learner",
    "partitioned",
    "agreed",
    "quorum",
    "violated",
    "modified",
    "snapshot",
    "watch",
    "txn",
    "not",
];

fn unknown_statement(at: usize, word: &str) -> Fault {
    let hint = hint(word, &ATOMS, "; `help predicates` lists them all");
    Fault::new(at, format!("unknown statement `{word}`{hint}"))
}

fn role(cursor: &mut Cursor<'_>) -> Result<Atom, Fault> {
    let node = node(cursor)?;
    let is = equality(cursor)?;
    let at = cursor.offset();
    let missing = cursor.expected("follower, pre-candidate, candidate or leader");
    let Some(word) = cursor.peek_word() else { return Err(missing) };
    let role = RoleName::named(word).ok_or_else(|| {
        let hint = hint(word, &RoleName::ALL.map(RoleName::name), "");
        Fault::new(at, format!("{}{hint}", missing.message))
    })?;
    cursor.advance();
    Ok(Atom::Role { node, is, role })
}

fn equality(cursor: &mut Cursor<'_>) -> Result<Equality, Fault> {
    if cursor.take(&Token::Compare(Comparison::Equal)) {
        Ok(Equality::Equal)
    } else if cursor.take(&Token::Compare(Comparison::NotEqual)) {
        Ok(Equality::NotEqual)
    } else {
        Err(cursor.expected("`=` or `!=`"))
    }
}

fn comparison(cursor: &mut Cursor<'_>) -> Result<Comparison, Fault> {
    match cursor.peek() {
        Some(Token::Compare(comparison)) => {
            cursor.advance();
            Ok(*comparison)
        }
        Some(_) | None => Err(cursor.expected("`=`, `!=`, `<`, `<=`, `>` or `>=`")),
    }
}

fn counted(cursor: &mut Cursor<'_>, quantity: Quantity) -> Result<Atom, Fault> {
    let comparison = comparison(cursor)?;
    Ok(Atom::Number { quantity, comparison, number: number(cursor, "a whole number")? })
}

fn measured(cursor: &mut Cursor<'_>, quantity: fn(NodeRef) -> Quantity) -> Result<Atom, Fault> {
    let quantity = quantity(node(cursor)?);
    counted(cursor, quantity)
}

fn key(cursor: &mut Cursor<'_>) -> Result<Atom, Fault> {
    let key = cursor.expect_word("a key")?.to_owned();
    let value = if cursor.take(&Token::Compare(Comparison::Equal)) {
        KeyState::Is(cursor.expect_word(VALUE)?.to_owned())
    } else if cursor.take(&Token::Compare(Comparison::NotEqual)) {
        KeyState::IsNot(cursor.expect_word(VALUE)?.to_owned())
    } else if cursor.take_keyword("missing") {
        KeyState::Missing
    } else if cursor.take_keyword("has") {
        let field = cursor.expect_word("a field name")?.to_owned();
        let is_given = cursor.take(&Token::Compare(Comparison::Equal));
        let value = if is_given { Some(cursor.expect_word(VALUE)?.to_owned()) } else { None };
        KeyState::Has { field, value }
    } else {
        return Err(cursor.expected("`=`, `!=`, `has` or `missing` after the key"));
    };
    if !cursor.take_keyword("on") {
        return Err(cursor.expected("`on` and where: on all nodes, on n3 or on 2 nodes"));
    }
    Ok(Atom::Key { key, value, place: place(cursor)? })
}

fn place(cursor: &mut Cursor<'_>) -> Result<Place, Fault> {
    if cursor.take_keyword("all") {
        cursor.expect_keyword("nodes")?;
        return Ok(Place::AllNodes);
    }
    let at = cursor.offset();
    let is_number = cursor
        .peek_word()
        .is_some_and(|word| word.starts_with(|first: char| first.is_ascii_digit()));
    if !is_number {
        return match node(cursor) {
            Ok(node) => Ok(Place::Node(node)),
            Err(fault) if fault.message.starts_with("there is no") => Err(fault),
            Err(_) => Err(cursor.expected("`all nodes`, a node, or a number of nodes")),
        };
    }
    let count = number(cursor, "a number of nodes")?;
    if !cursor.take_keyword("nodes") && !cursor.take_keyword("node") {
        return Err(cursor.expected("`nodes`"));
    }
    match u8::try_from(count) {
        Ok(count @ 1..=7) => Ok(Place::AtLeast(count)),
        Ok(_) | Err(_) => Err(Fault::new(at, format!("a cluster has 1 to 7 nodes, not {count}"))),
    }
}

fn client(cursor: &mut Cursor<'_>) -> Result<Caller, Fault> {
    crate::parse::client(cursor).map(Caller::Client)
}

/// Parses the state of a call. `good` is the word for a successful one.
fn fate(cursor: &mut Cursor<'_>, good: &str) -> Result<Fate, Fault> {
    let expected = format!("{good}, failed, unknown or waiting");
    let Some(word) = cursor.peek_word() else { return Err(cursor.expected(&expected)) };
    let fate = match word {
        "ok" => Fate::Ok,
        _ if word == good => Fate::Ok,
        "failed" => Fate::Failed,
        "unknown" => Fate::Unknown,
        "waiting" => Fate::Waiting,
        _ => return Err(cursor.expected(&expected)),
    };
    cursor.advance();
    Ok(fate)
}

fn property(cursor: &mut Cursor<'_>) -> Result<Option<Property>, Fault> {
    let ends = ["and", "or", "while", "then", "since", "for", "limit"];
    let Some(word) = cursor.peek_word().filter(|word| !ends.contains(word)) else {
        return Ok(None);
    };
    let at = cursor.offset();
    let names = Property::ALL.map(Property::name);
    let property = Property::named(word).ok_or_else(|| unknown(at, "property", word, &names))?;
    cursor.advance();
    Ok(Some(property))
}
