//! Suggestions for misspelled words: "did you mean …?"

use crate::fault::Fault;

/// Suggestion after an unknown word: the nearest of `words`, or else `otherwise`.
pub(crate) fn hint(written: &str, words: &[&str], otherwise: &str) -> String {
    match did_you_mean(written, words) {
        Some(near) => format!("; did you mean `{near}`?"),
        None => otherwise.to_owned(),
    }
}

/// Error for an unknown name, with a suggestion or the list of valid names.
pub(crate) fn unknown(at: usize, what: &str, written: &str, words: &[&str]) -> Fault {
    let hint = hint(written, words, &format!("; there are {}", words.join(", ")));
    Fault::new(at, format!("unknown {what} `{written}`{hint}"))
}

/// The nearest word, if one is near enough; the first of several.
pub fn did_you_mean<'a>(written: &str, words: &[&'a str]) -> Option<&'a str> {
    let lower = written.to_ascii_lowercase();
    let length = lower.chars().count();
    if length > 40 {
        return None;
    }
    let (mut nearest, mut nearer_than) = (None, (1 + length / 4).min(3) + 1);
    for word in words {
        let distance = strsim::osa_distance(&lower, word);
        if distance < nearer_than && distance < word.len() {
            (nearest, nearer_than) = (Some(*word), distance);
        }
    }
    nearest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_near_words_only() {
        let words = ["crash", "cut", "clog", "restart", "pause"];
        assert_eq!(did_you_mean("crahs", &words), Some("crash"));
        assert_eq!(did_you_mean("Crash", &words), Some("crash"));
        assert_eq!(did_you_mean("restat", &words), Some("restart"));
        assert_eq!(did_you_mean("cu", &words), Some("cut"));
        assert_eq!(did_you_mean("banana", &words), None);
        assert_eq!(did_you_mean("", &words), None);
    }
}
