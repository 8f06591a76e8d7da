//! Quotes names for the commands that alerts suggest. The tracker never runs them, but people paste them.

/// Quotes `text` as one POSIX shell word, for the commands that alerts suggest. The tracker never
/// runs these commands, but people paste them.
pub(crate) fn shell_word(text: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "_-./:@,+".contains(c);
    if !text.is_empty() && text.chars().all(is_plain) {
        return text.to_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_names_with_special_characters_are_quoted() {
        let words = ["a@1.service", r"a\x2db", "it's $(x)", ""].map(super::shell_word);
        assert_eq!(words, ["a@1.service", r"'a\x2db'", r"'it'\''s $(x)'", "''"]);
    }
}
