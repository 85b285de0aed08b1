//! Quoting of form fields for an `etcdctl` line.

/// `text` as one word of a shell line, in quotes if necessary.
pub(crate) fn word(text: &str) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "_-./:,=@%+".contains(c);
    if !text.is_empty() && text.chars().all(plain) {
        return text.to_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// The `etcdctl` line for a command with these arguments, on one node or on any.
pub(crate) fn etcdctl(node: Option<u8>, verb: &str, words: &[&str]) -> String {
    let mut line = String::from("etcdctl");
    if let Some(id) = node {
        line.push_str(&format!(" --endpoints=n{id}"));
    }
    line.push(' ');
    line.push_str(verb);
    // Arguments after `--` are not parsed as flags.
    if words.iter().any(|text| text.starts_with('-')) {
        line.push_str(" --");
    }
    for text in words {
        line.push(' ');
        line.push_str(&word(text));
    }
    line
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotes_special_characters() {
        assert_eq!(etcdctl(None, "put", &["name", "john"]), "etcdctl put name john");
        assert_eq!(
            etcdctl(Some(2), "put", &["a b", "it's <b>"]),
            r"etcdctl --endpoints=n2 put 'a b' 'it'\''s <b>'"
        );
        assert_eq!(etcdctl(None, "get", &["-x"]), "etcdctl get -- -x");
        assert_eq!(word(""), "''");
    }
}
