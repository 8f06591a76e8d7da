//! Defines topic patterns, which select the routing keys of a binding.

use resources_model::checked_text;

use resources_model::contract::Kind;

/// A binding pattern: words between dots, where `*` stands for exactly one word and `#` for zero or
/// more words.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Pattern(Box<str>);

/// Why a text is not a pattern.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{text:?} is not a pattern: {reason}")]
pub struct PatternError {
    text: String,
    reason: &'static str,
}

impl Pattern {
    /// Validates `text`.
    ///
    /// # Errors
    /// Says which rule the text breaks.
    pub fn new(text: &str) -> Result<Self, PatternError> {
        let invalid = |reason| Err(PatternError { text: text.chars().take(300).collect(), reason });
        match text {
            "" => invalid("it is empty; `#` takes everything"),
            _ if text.len() > 255 => invalid("it has more than 255 bytes"),
            _ if text.contains(|c: char| c.is_whitespace() || c.is_control()) => {
                invalid("it holds white space or control characters")
            }
            _ if text.split('.').any(|word| word.len() > 1 && word.contains(['*', '#'])) => {
                invalid("`*` and `#` stand for whole words, as in `*.measure` or `#.measure`")
            }
            // RabbitMQ refuses such a binding. Other brokers get the same rule, so that a program
            // can move between them.
            _ if text.matches('#').count() > 2 => {
                invalid("it has more than two `#`, which RabbitMQ refuses; use several patterns")
            }
            _ => Ok(Self(text.into())),
        }
    }

    /// Whether the pattern matches the routing key `key`, as in RabbitMQ's topic exchange.
    #[must_use]
    pub fn matches(&self, key: &str) -> bool {
        matches(&self.0, key)
    }
}

impl From<Kind> for Pattern {
    /// Matches all messages of this kind.
    fn from(kind: Kind) -> Self {
        Self(kind.pattern().into())
    }
}

checked_text!(Pattern, PatternError);

/// Matches greedily, and backtracks only to the last `#`. So the time is at most the product of the
/// two word counts, without recursion.
fn matches(pattern: &str, key: &str) -> bool {
    // The empty key has no words, whereas `split` would yield one empty word.
    let words: Vec<&str> = if key.is_empty() { Vec::new() } else { key.split('.').collect() };
    let pattern: Vec<&str> = pattern.split('.').collect();
    let (mut at_pattern, mut at_word) = (0, 0);
    // Where to continue when a later word does not match: after the last `#`, one word further.
    let mut retry: Option<(usize, usize)> = None;
    while at_word < words.len() {
        match pattern.get(at_pattern) {
            Some(&"#") => {
                retry = Some((at_pattern + 1, at_word));
                at_pattern += 1;
            }
            Some(&word) if word == "*" || word == words[at_word] => {
                at_pattern += 1;
                at_word += 1;
            }
            _ => match &mut retry {
                Some((after_hash, taken)) => {
                    *taken += 1;
                    (at_pattern, at_word) = (*after_hash, *taken);
                }
                None => return false,
            },
        }
    }
    pattern[at_pattern..].iter().all(|word| *word == "#")
}

#[cfg(test)]
mod tests;
