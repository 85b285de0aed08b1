//! A stable sort that is compiled once for all types.
//!
//! The standard library's sort adds about 5 kB to the page's program for each type and key. Use
//! this one wherever sorting isn't a hot path.

use std::cmp::Ordering;

/// Sorts items by a key. Items with equal keys keep their order.
pub fn sort_by_key<T, Key: Ord>(items: &mut [T], key: impl Fn(&T) -> Key) {
    sort_by(items, |a, b| key(a).cmp(&key(b)));
}

/// Sorts items.
pub fn sort<T: Ord>(items: &mut [T]) {
    sort_by(items, T::cmp);
}

/// Sorts items with a comparison. Equal items keep their order.
pub(crate) fn sort_by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    for (one, other) in swaps(items.len(), &|a, b| compare(&items[a], &items[b])) {
        items.swap(one, other);
    }
}

/// The swaps that sort `count` items, which `compare` compares by their positions.
#[inline(never)]
fn swaps(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<(usize, usize)> {
    let mut source: Vec<usize> = (0..count).collect();
    source.sort_unstable_by(|a, b| compare(*a, *b).then(a.cmp(b)));
    let mut swaps = Vec::new();
    for start in 0..count {
        // Follows one cycle of the permutation, and marks its positions as done.
        let mut at = start;
        loop {
            let from = std::mem::replace(&mut source[at], at);
            if from == start || from == at {
                break;
            }
            swaps.push((at, from));
            at = from;
        }
    }
    swaps
}

#[cfg(test)]
mod tests {
    #[test]
    fn agrees_with_the_standard_stable_sort() {
        // Every sequence of up to six digits below 5.
        for length in 0..=6 {
            for number in 0..5u32.pow(length) {
                let items = (0..length).map(|place| (number / 5u32.pow(place) % 5, place));
                let mut expected: Vec<_> = items.collect();
                let (mut by_key, mut whole) = (expected.clone(), expected.clone());
                expected.sort_by_key(|item| item.0);
                super::sort_by_key(&mut by_key, |item| item.0);
                super::sort(&mut whole);
                assert_eq!((&by_key, &whole), (&expected, &expected));
            }
        }
    }
}
