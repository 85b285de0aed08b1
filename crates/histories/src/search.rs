//! Generic linearizability checker: searches for an order of operations that explains every
//! response.
//!
//! This is Wing and Gong's search with Lowe's memoisation. An operation may come next if it started
//! before every remaining operation returned. Each combination of placed operations and resulting
//! state is tried only once. The [`Model`] defines what operations do.

use std::collections::BTreeSet;

/// Sequential specification of the system being checked.
pub trait Model {
    /// State of the system between operations.
    type State: Clone + Ord;
    /// An operation, including its response if there was one.
    type Operation: PartialEq;

    /// The state before the first operation.
    fn begin(&self) -> Self::State;

    /// Returns the state after an operation, or `None` if its response is impossible in this state.
    fn apply(&self, state: &Self::State, operation: &Self::Operation) -> Option<Self::State>;
}

/// An operation and when it took place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Timed<O> {
    /// Start time, in any unit.
    pub called: u64,
    /// Return time. `None` if the outcome is unknown: the operation may take effect at any time
    /// after its start, or never.
    pub returned: Option<u64>,
    /// The operation itself.
    pub operation: O,
}

/// Result of the search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Finding {
    /// A valid order exists.
    Linearizable,
    /// No valid order exists.
    NotLinearizable,
    /// The search ran out of budget.
    Undecided,
}

/// Searches for a valid order, trying at most `budget` states.
pub fn search<M: Model>(model: &M, history: &[Timed<M::Operation>], budget: u64) -> Finding {
    let mut order: Vec<&Timed<M::Operation>> = history.iter().collect();
    order.sort_by_key(|timed| timed.called);
    let mut tried = BTreeSet::new();
    let begin = Node { placed: Placed::none(order.len()), state: model.begin() };
    let mut open = vec![begin];
    while let Some(node) = open.pop() {
        if tried.len() as u64 >= budget {
            return Finding::Undecided;
        }
        if !tried.insert((node.placed.clone(), node.state.clone())) {
            continue;
        }
        let Some(next) = candidates(&order, &node.placed) else { return Finding::Linearizable };
        // The last node pushed is tried first. The operation that returned earliest is the most
        // likely to come next.
        for place in next {
            if let Some(state) = model.apply(&node.state, &order[place].operation) {
                open.push(Node { placed: node.placed.with(place), state });
            }
        }
    }
    Finding::NotLinearizable
}

/// A partial order and the state that it leads to.
struct Node<S> {
    placed: Placed,
    state: S,
}

/// Operations that may come next, with the most likely last. `None` if all remaining operations
/// have unknown outcomes, since those may never have happened.
fn candidates<O: PartialEq>(order: &[&Timed<O>], placed: &Placed) -> Option<Vec<usize>> {
    let left = |place: &usize| !placed.has(*place);
    let mut first_return = u64::MAX;
    let mut next = Vec::new();
    let mut answered_left = false;
    for place in (placed.all_before..order.len()).filter(left) {
        if order[place].called > first_return {
            break;
        }
        if let Some(returned) = order[place].returned {
            answered_left = true;
            first_return = first_return.min(returned);
        }
        next.push(place);
    }
    next.retain(|place| order[*place].called < first_return);
    // Identical operations with unknown outcomes are interchangeable, so try only the first.
    let known: Vec<usize> = next.clone();
    let is_first = |place: &usize| {
        let mut before = known.iter().take_while(|other| *other < place).map(|at| order[*at]);
        !before.any(|o| o.returned.is_none() && o.operation == order[*place].operation)
    };
    next.retain(|place| order[*place].returned.is_some() || is_first(place));
    next.sort_by_key(|place| std::cmp::Reverse(order[*place].returned.unwrap_or(u64::MAX)));
    answered_left.then_some(next)
}

/// Bit set of placed operations. All below `all_before` are placed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Placed {
    all_before: usize,
    words: Vec<u64>,
}

impl Placed {
    fn none(length: usize) -> Placed {
        Placed { all_before: 0, words: vec![0; length.div_ceil(64)] }
    }

    fn has(&self, place: usize) -> bool {
        self.words[place / 64] & (1 << (place % 64)) != 0
    }

    fn with(&self, place: usize) -> Placed {
        let mut placed = self.clone();
        placed.words[place / 64] |= 1 << (place % 64);
        while placed.all_before < placed.words.len() * 64 && placed.has(placed.all_before) {
            placed.all_before += 1;
        }
        placed
    }
}
