//! Limits how deeply the tables and arrays of a TOML text are nested.
//!
//! `toml` limits brackets and the dots of one key separately, so a short text with both can be
//! thousands of levels deep. Reading such a table recursively would overflow the stack.

use resources_model::limit;
use toml::Spanned;
use toml::de::DeTable;
use toml_parser::Source;
use toml_parser::lexer::TokenKind;

/// The maximum depth. Settings are also passed on as JSON, whose parser allows 128 levels.
const MAX_DEPTH: usize = 100;

/// Parses `text`; `None` if it is too deep or is not TOML.
pub fn parse(text: &str) -> Option<Spanned<DeTable<'_>>> {
    check(text).ok().and_then(|()| DeTable::parse(text).ok())
}

/// Checks the depth of `text`, without recursion.
///
/// # Errors
/// The byte offset at which the text becomes too deep, and the reason.
pub fn check(text: &str) -> Result<(), (usize, String)> {
    let (mut depth, mut header_depth, mut is_value) = (0, 0, false);
    // For each open bracket of a value, the bracket that closes it and the depth just inside it.
    let mut open = Vec::new();
    for token in Source::new(text).lex() {
        match token.kind() {
            TokenKind::Equals => is_value = true,
            TokenKind::Dot => depth += 1,
            TokenKind::LeftSquareBracket if !is_value => depth = 1,
            TokenKind::RightSquareBracket if !is_value => header_depth = depth,
            TokenKind::LeftSquareBracket => {
                depth += 1;
                open.push((TokenKind::RightSquareBracket, depth));
            }
            TokenKind::LeftCurlyBracket => {
                (depth, is_value) = (depth + 1, true);
                open.push((TokenKind::RightCurlyBracket, depth));
            }
            TokenKind::Comma => depth = open.last().map_or(depth, |(_, inside)| *inside),
            TokenKind::Newline if open.is_empty() => (depth, is_value) = (header_depth, false),
            other => drop(open.pop_if(|(closing, _)| *closing == other)),
        }
        if depth > MAX_DEPTH {
            let reason = limit::exceeded("the nesting", MAX_DEPTH, "levels", "flatten the tables");
            return Err((token.span().start(), reason));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    /// A text with a header of `header` keys, and then `tables` inline tables below keys of `keys`
    /// parts.
    fn nested(header: usize, tables: usize, keys: usize) -> String {
        let key = |parts| vec!["a"; parts].join(".");
        let open = format!("{} = {{ b = [[1], 'x.y{{'], ", key(keys)).repeat(tables);
        format!("[{}] # [[.\n{open}c = 1{}\n", key(header), "}".repeat(tables))
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn headers_brackets_and_dots_add_up(header in 1..70_usize, tables in 1..20_usize, keys in 1..9_usize) {
            let text = nested(header, tables, keys);
            prop_assert!(text.parse::<toml::Table>().is_ok());
            let is_too_deep = header + tables * keys + 2 > MAX_DEPTH;
            prop_assert_eq!(check(&text.repeat(3)).is_err(), is_too_deep);
        }
    }

    #[test]
    fn a_text_far_over_the_limit_is_refused_before_it_is_read() {
        for text in
            [nested(1, 75, 79), nested(1, 100 * MAX_DEPTH, 1), nested(100 * MAX_DEPTH, 1, 1)]
        {
            let read = |text: &str| Ok(text.parse::<toml::Table>()?);
            let error = crate::settings_file::parse("a.toml", &text, read).unwrap_err();
            assert!(error.reason().contains("limit of 100 levels"), "{error}");
        }
    }
}
