//! Lists names in the note of an alert, whose length is limited.

/// Joins `names` as in `a, b and 7 more`, in at most `max_chars` characters.
pub(super) fn join_names(names: &[impl AsRef<str>], between: &str, max_chars: usize) -> String {
    let more = |count: usize| if count == 0 { String::new() } else { format!(" and {count} more") };
    let Some((first, others)) = names.split_first() else { return String::new() };
    let mut text = shortened(first.as_ref(), max_chars.saturating_sub(more(others.len()).len()));
    for (at, name) in others.iter().enumerate() {
        let longer = [&text, between, name.as_ref()].concat();
        if longer.chars().count() + more(others.len() - at - 1).len() > max_chars {
            return text + &more(others.len() - at);
        }
        text = longer;
    }
    text
}

pub(super) fn shortened(text: &str, max_chars: usize) -> String {
    if text.chars().count() <= max_chars {
        return text.to_owned();
    }
    text.chars().take(max_chars.saturating_sub(1)).chain(['…']).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn as_many_names_as_fit_are_listed() {
        let names = ["first host", "second host", "the third host"];
        for (max_chars, expected) in [
            (39, "first host, second host, the third host"),
            (38, "first host, second host and 1 more"),
            (34, "first host, second host and 1 more"),
            (33, "first host and 2 more"),
            (15, "fir… and 2 more"),
        ] {
            assert_eq!(join_names(&names, ", ", max_chars), expected);
        }
    }
}
