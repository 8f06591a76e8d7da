//! Parses and matches the routing-key patterns of `resources listen`.

use std::fmt;
use std::str::FromStr;

use resources_core::bus::Pattern;
use resources_model::contract::Kind;
use resources_observer::filter::Filter;
use serde_json::Value;

/// A broker pattern, or an extended one with `*`, `?` or `{a,b}` inside a word, such as
/// `web-*.alert`. Brokers do not support extended patterns, so a broader one is subscribed and the
/// keys are filtered here.
#[derive(Debug, Clone)]
pub(super) struct KeyPattern {
    text: String,
    /// The pattern that is subscribed at the broker.
    binding: Pattern,
    /// For an extended pattern, the filter that narrows down the keys of `binding`.
    keys: Option<Filter>,
}

impl KeyPattern {
    pub(super) const fn binding(&self) -> &Pattern {
        &self.binding
    }

    pub(super) fn matches(&self, key: &str) -> bool {
        match &self.keys {
            Some(keys) => keys.matches(key, &Value::Null),
            None => self.binding.matches(key),
        }
    }
}

impl FromStr for KeyPattern {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let has_kind = |one: &str| Kind::of_key(one.trim()).is_some();
        if text.contains(',') && !text.contains('{') && text.split(',').any(has_kind) {
            return Err("write several patterns with a space between them".to_owned());
        }
        let error = match Pattern::new(text) {
            // The broker would treat `?` and `{` as literal characters, so such a pattern is tried
            // as an extended one below. This error applies only if that fails too.
            Ok(_) if text.contains(['?', '{']) => {
                format!("{text:?} is not a pattern: `?` and braces stand with `*`, not with `#`")
            }
            Ok(binding) => return Ok(Self { text: text.to_owned(), binding, keys: None }),
            Err(error) => error.to_string(),
        };
        let is_within_a_word = !text.contains(['#', '"', '|']) && text.contains(['*', '?', '{']);
        let keys = format!("key={text}").parse::<Filter>().ok().filter(|_| is_within_a_word);
        let last_word = text.rsplit('.').next().filter(|word| !word.contains(['*', '?', '{', '}']));
        let binding = match last_word {
            Some(word) => Pattern::new(&format!("#.{word}")),
            None => Pattern::new("#"),
        };
        match (keys, binding) {
            (Some(keys), Ok(binding)) => {
                Ok(Self { text: text.to_owned(), binding, keys: Some(keys) })
            }
            _ => Err(error),
        }
    }
}

impl fmt::Display for KeyPattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.text)
    }
}

/// The message kind that all `patterns` have in common, if any.
pub(super) fn kind_of_all(patterns: &[KeyPattern]) -> Option<Kind> {
    let mut kinds = patterns.iter().map(|pattern| Kind::of_key(pattern.binding.as_str()));
    let first = kinds.next()??;
    kinds.all(|kind| kind == Some(first)).then_some(first)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pattern(text: &str) -> KeyPattern {
        text.parse().unwrap()
    }

    #[test]
    fn a_star_within_a_word_is_any_text() {
        for (text, binding, others) in [
            ("web-*.alert", "#.alert", ["db-1.alert", "web-1.analysis"]),
            ("web-?.eu.*", "#", ["web-10.eu.alert", "web-1.us.alert"]),
            ("{web-1.eu,db}.alert", "#.alert", ["web-1.alert", "web-1.eu.analysis"]),
            ("web-1.eu.alert", "web-1.eu.alert", ["web-1.alert", "alert"]),
            ("#.alert", "#.alert", ["web-1.eu.analysis", "alerts"]),
        ] {
            let pattern = pattern(text);
            assert_eq!(
                (pattern.binding().as_str(), pattern.to_string()),
                (binding, text.to_owned())
            );
            assert!(pattern.matches("web-1.eu.alert"), "{text}");
            for other in others {
                assert!(!pattern.matches(other), "{text}: {other}");
            }
        }
        for text in ["", "web 1.alert", "#x.alert", "web-*.#.alert", "#.web-?.alert"] {
            assert!(text.parse::<KeyPattern>().is_err(), "{text:?}");
        }
        for text in ["#.alert,#.analysis", "db-1.alert, db-2.alert", "db-1,db-2.alert"] {
            let error = text.parse::<KeyPattern>().unwrap_err();
            assert!(error.contains("a space between them"), "{text}: {error}");
        }
        assert!(pattern("a,b").matches("a,b"), "a key of another program");
    }

    #[test]
    fn messages_have_a_kind_when_all_patterns_end_in_it() {
        let kind = |texts: &[&str]| {
            kind_of_all(&texts.iter().map(|text| pattern(text)).collect::<Vec<_>>())
        };
        assert_eq!(kind(&["#.alert", "web-*.alert"]), Some(Kind::Alert));
        assert_eq!(kind(&["#.alert", "#.analysis"]), None);
        assert_eq!(kind(&["#"]), None);
        assert_eq!(kind(&["ring"]), None);
    }
}
