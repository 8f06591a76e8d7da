//! Splits the text of a filter, such as `level=HIGH host:db,web`, into its terms and values.
//!
//! The observer parses filters with it, and the web server renames hosts in them. A separator
//! inside double quotes is ordinary text. Inside quotes, a backslash escapes the next character.

/// The pieces of a text. Together with their separators, they are the whole text.
#[derive(Debug)]
pub struct Split<'a> {
    /// At least one piece. Two separators in a row have an empty piece between them.
    pub pieces: Vec<Piece<'a>>,
    /// Whether the last piece has a quote that is not closed.
    pub has_open_quote: bool,
}

/// A term or a value.
#[derive(Debug)]
pub struct Piece<'a> {
    /// The piece as it is written, with its quotes.
    pub text: &'a str,
    /// The separator after it; empty for the last piece.
    pub separator: &'a str,
}

/// Splits a filter into its terms.
pub fn terms(filter: &str) -> Split<'_> {
    split(filter, |_, character| character.is_whitespace())
}

/// Splits the values of a term at each `|`.
pub fn values(text: &str) -> Split<'_> {
    split(text, |_, character| character == '|')
}

/// Splits the values of a term in the syntax of the dashboard's search. There, a comma separates
/// values too, unless it is inside braces, as in `{db,web}-1`.
pub fn search_values(text: &str) -> Split<'_> {
    split(text, |before, character| {
        character == '|' || (character == ',' && before.rfind('{') <= before.rfind('}'))
    })
}

/// Splits `text` wherever `is_separator` returns `true`. It is called for each character outside
/// quotes, with the text before that character.
fn split(text: &str, is_separator: impl Fn(&str, char) -> bool) -> Split<'_> {
    let (mut pieces, mut start) = (Vec::new(), 0);
    let (mut is_quoted, mut is_escaped) = (false, false);
    for (at, character) in text.char_indices() {
        if is_escaped {
            is_escaped = false;
        } else if character == '"' {
            is_quoted = !is_quoted;
        } else if is_quoted {
            is_escaped = character == '\\';
        } else if is_separator(&text[..at], character) {
            let end = at + character.len_utf8();
            pieces.push(Piece { text: &text[start..at], separator: &text[at..end] });
            start = end;
        }
    }
    pieces.push(Piece { text: &text[start..], separator: "" });
    Split { pieces, has_open_quote: is_quoted }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts<'a>(split: &Split<'a>) -> Vec<&'a str> {
        split.pieces.iter().map(|piece| piece.text).collect()
    }

    #[test]
    fn a_separator_inside_quotes_is_text() {
        let split = terms(r#"a="b \" c"  d"#);
        assert_eq!(texts(&split), [r#"a="b \" c""#, "", "d"]);
        assert!(!split.has_open_quote && terms(r#"a="b \""#).has_open_quote);
    }

    #[test]
    fn only_the_search_separates_values_at_commas_outside_braces() {
        let text = r#"a,{b,c}-1|"d,|",e"#;
        assert_eq!(texts(&values(text)), ["a,{b,c}-1", r#""d,|",e"#]);
        assert_eq!(texts(&search_values(text)), ["a", "{b,c}-1", r#""d,|""#, "e"]);
    }

    #[test]
    fn the_pieces_and_their_separators_are_the_whole_text() {
        let text = " ä\u{a0}b\t\"c ";
        let pieces = terms(text).pieces;
        let joined: String = pieces.iter().flat_map(|it| [it.text, it.separator]).collect();
        assert_eq!(joined, text);
    }
}
