//! Matches names against glob patterns with `*`, `?`, `[0-3]` and `{a,b}`.

use std::fmt;

use globset::GlobBuilder;
use regex_lite::{Regex, RegexBuilder};

use crate::limit;

/// The maximum length of a pattern. The time of a match grows with it.
pub const MAX_BYTES: usize = 4096;

/// The maximum number of `{` in a pattern, and so also its maximum depth. Nested braces are parsed
/// and compiled recursively.
pub const MAX_BRACES: usize = 32;

/// A glob pattern for names.
///
/// globset parses the pattern, but `regex-lite` matches it: globset's regex engine would add 1 MiB
/// to every tracker's memory.
#[derive(Debug, Clone)]
pub struct Glob {
    text: Box<str>,
    matcher: Matcher,
}

#[derive(Debug, Clone)]
enum Matcher {
    /// The text has no wildcard.
    Literal,
    /// The only wildcard is a `*` at this offset. This covers most patterns, without a regex.
    Star(usize),
    Expression(Regex),
}

/// Why a text is not a valid pattern.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct GlobError(String);

impl Glob {
    /// Reads a pattern whose `*` matches any text.
    ///
    /// # Errors
    /// Names the pattern and its error.
    pub fn new(text: &str) -> Result<Self, GlobError> {
        check_limits(text)?;
        let mut special = text.match_indices(is_special);
        let matcher = match (special.next(), special.next()) {
            (None, _) => Matcher::Literal,
            (Some((at, "*")), None) => Matcher::Star(at),
            _ => Matcher::of(&GlobBuilder::new(text))?,
        };
        Ok(Self { text: text.into(), matcher })
    }

    /// Reads a pattern whose `*` and `?` stop at a slash: `/mnt/*` matches `/mnt/a`, and `/mnt/**`
    /// also `/mnt/a/b`.
    ///
    /// # Errors
    /// Names the pattern and its error.
    pub fn of_paths(text: &str) -> Result<Self, GlobError> {
        check_limits(text)?;
        let matcher = if text.contains(is_special) {
            Matcher::of(GlobBuilder::new(text).literal_separator(true))?
        } else {
            Matcher::Literal
        };
        Ok(Self { text: text.into(), matcher })
    }

    /// Whether the pattern matches the whole of `name`.
    #[must_use]
    pub fn matches(&self, name: &str) -> bool {
        match &self.matcher {
            Matcher::Literal => *self.text == *name,
            Matcher::Star(at) => {
                let rest = name.strip_prefix(&self.text[..*at]);
                rest.is_some_and(|rest| rest.ends_with(&self.text[at + 1..]))
            }
            Matcher::Expression(expression) if name.is_ascii() => expression.is_match(name),
            // The regex from globset is written for bytes, but `regex-lite` matches characters. So
            // present each byte as one character.
            Matcher::Expression(expression) => {
                expression.is_match(&name.bytes().map(char::from).collect::<String>())
            }
        }
    }

    /// Whether the pattern has no wildcard, and so matches only its own text.
    #[must_use]
    pub const fn is_literal(&self) -> bool {
        matches!(self.matcher, Matcher::Literal)
    }

    /// The pattern as it was written.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.text
    }
}

impl Matcher {
    fn of(glob: &GlobBuilder<'_>) -> Result<Self, GlobError> {
        let glob = glob.build().map_err(|error| GlobError(error.to_string()))?;
        let mut builder = RegexBuilder::new(glob.regex().trim_start_matches("(?-u)"));
        // `check_limits` has bounded both the size and the depth.
        builder.dot_matches_new_line(true).size_limit(usize::MAX).nest_limit(u32::MAX);
        builder.build().map(Self::Expression).map_err(|error| GlobError(error.to_string()))
    }
}

/// Checks that `text` is small enough to be parsed as a pattern.
///
/// # Errors
/// Names the limit. It does not quote the pattern, which may be very long.
pub fn check_limits(text: &str) -> Result<(), GlobError> {
    let over = |max, unit| {
        Err(GlobError(limit::exceeded("the pattern", max, unit, "write several shorter ones")))
    };
    if text.len() > MAX_BYTES {
        over(MAX_BYTES, "bytes")
    } else if text.matches('{').count() > MAX_BRACES {
        over(MAX_BRACES, "pairs of braces")
    } else {
        Ok(())
    }
}

/// The text before the first wildcard of `pattern`. Every name that matches begins with it.
pub fn literal_prefix(pattern: &str) -> &str {
    pattern.split(is_special).next().unwrap_or_default()
}

const fn is_special(c: char) -> bool {
    matches!(c, '*' | '?' | '[' | ']' | '{' | '}' | '\\')
}

impl fmt::Display for Glob {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.text)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn patterns_mean_what_they_do_in_globset(
            text in r"(a|b|ü|/|\*|\*|\?|\.|\(|&|-|\[!a-b\]|\[\]-\]|\{a,b/\}|\\\*|\[){0,4}",
            names in prop::collection::vec(r"[abü/*.(&\n-]{0,4}", 20),
        ) {
            for (stops_at_slash, ours) in [(false, Glob::new(&text)), (true, Glob::of_paths(&text))] {
                let theirs = GlobBuilder::new(&text).literal_separator(stops_at_slash).build();
                prop_assert_eq!(ours.is_ok(), theirs.is_ok());
                let (Ok(ours), Ok(theirs)) = (ours, theirs) else { continue };
                let theirs = theirs.compile_matcher();
                for name in &names {
                    prop_assert_eq!(ours.matches(name), theirs.is_match(name), "{:?}", name);
                    prop_assert!(!ours.matches(name) || name.starts_with(literal_prefix(&text)));
                }
            }
        }
    }

    #[test]
    fn the_two_ends_of_a_pattern_do_not_overlap() {
        let glob = Glob::new("ab*ba").unwrap();
        assert!(glob.matches("abba") && !glob.matches("aba"));
    }

    #[test]
    fn the_error_names_the_pattern() {
        assert!(Glob::new("[a").unwrap_err().to_string().contains("[a"));
    }

    #[test]
    fn a_pattern_works_up_to_its_limits_and_is_refused_beyond_them() {
        let nested = |depth| format!("{}b{}", "{a,".repeat(depth), "}".repeat(depth));
        for read in [Glob::new, Glob::of_paths] {
            assert!(read(&nested(MAX_BRACES)).unwrap().matches("b"));
            assert!(read(&"?".repeat(MAX_BYTES)).unwrap().matches(&"a".repeat(MAX_BYTES)));
            for (text, expected) in [
                (nested(MAX_BRACES + 1), "32 pairs of braces"),
                ("{".repeat(100 * MAX_BRACES), "32 pairs of braces"),
                (nested(100 * MAX_BRACES), "4096 bytes"),
                ("?".repeat(100 * MAX_BYTES), "4096 bytes"),
            ] {
                let error = read(&text).unwrap_err().to_string();
                assert!(error.contains(expected) && limit::is_exceeded(&error), "{error}");
            }
        }
    }
}
