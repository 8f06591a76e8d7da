//! Defines routing keys, which name the host that a message is about and the kind of message.

use std::fmt;
use std::str::FromStr;

use super::{HostName, checked_text};

/// The kind of a message: the last word of its routing key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Kind {
    /// One reading of one host, from a tracker.
    Measure,
    /// A measure with its levels, from an analyzer.
    Analysis,
    /// A problem began or ended; from the observer.
    Alert,
    /// A person is handling an alert; from a web server or a user's program.
    Acknowledgement,
    /// A period without notifications about a host; from a web server or a user's program.
    Silence,
    /// A host was removed or renamed, from `resources host`.
    Removal,
}

impl Kind {
    /// All kinds.
    pub const ALL: [Self; 6] = [
        Self::Measure,
        Self::Analysis,
        Self::Alert,
        Self::Acknowledgement,
        Self::Silence,
        Self::Removal,
    ];

    /// The kind of the messages that are published to `key`; `None` if its last word is no known
    /// kind. The host is not validated.
    #[must_use]
    pub fn of_key(key: &str) -> Option<Self> {
        let (_, last_word) = key.rsplit_once('.')?;
        Self::ALL.into_iter().find(|kind| kind.as_str() == last_word)
    }

    /// The word in the routing key.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Measure => "measure",
            Self::Analysis => "analysis",
            Self::Alert => "alert",
            Self::Acknowledgement => "acknowledgement",
            Self::Silence => "silence",
            Self::Removal => "removal",
        }
    }

    /// The binding pattern that matches all messages of this kind, even from hosts with dots in
    /// their names.
    #[must_use]
    pub const fn pattern(self) -> &'static str {
        match self {
            Self::Measure => "#.measure",
            Self::Analysis => "#.analysis",
            Self::Alert => "#.alert",
            Self::Acknowledgement => "#.acknowledgement",
            Self::Silence => "#.silence",
            Self::Removal => "#.removal",
        }
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// A key of the form `<host>.<kind>`. The last word is the kind, and the rest is the host, which
/// may contain dots.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct RoutingKey {
    /// The host the message is about.
    pub host: HostName,
    /// The kind of message.
    pub kind: Kind,
}

/// Why a routing key is not `<host>.<kind>`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("routing key {key:?}{reason}")]
pub struct RoutingKeyError {
    key: String,
    reason: String,
}

impl RoutingKey {
    /// The key of messages of `kind` about `host`.
    #[must_use]
    pub const fn new(host: HostName, kind: Kind) -> Self {
        Self { host, kind }
    }
}

impl FromStr for RoutingKey {
    type Err = RoutingKeyError;

    fn from_str(key: &str) -> Result<Self, Self::Err> {
        let invalid = |reason| RoutingKeyError { key: key.to_owned(), reason };
        let kinds = " does not end in .measure, .analysis, .alert, .acknowledgement, .silence or \
                     .removal";
        let named = key.rsplit_once('.').and_then(|(host, _)| Some((host, Kind::of_key(key)?)));
        let (host, kind) = named.ok_or_else(|| invalid(kinds.to_owned()))?;
        let host = HostName::new(host).map_err(|error| invalid(format!(": {error}")))?;
        Ok(Self { host, kind })
    }
}

impl fmt::Display for RoutingKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.host, self.kind)
    }
}

/// Any key that a message may be published to, including the keys of custom events. It has 1–255
/// bytes, no white space or control characters, no wildcard (`*` or `#`), and no empty word.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Topic(Box<str>);

/// Why a text is not a valid [`Topic`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{text:?} is not a routing key: {reason}")]
pub struct TopicError {
    text: String,
    reason: &'static str,
}

impl Topic {
    /// Validates `text`.
    ///
    /// # Errors
    /// Says which rule the text breaks.
    pub fn new(text: &str) -> Result<Self, TopicError> {
        let invalid = |reason| Err(TopicError { text: text.chars().take(300).collect(), reason });
        match text {
            "" => invalid("it is empty"),
            _ if text.len() > 255 => invalid("it has more than 255 bytes"),
            _ if text.contains(|c: char| c.is_whitespace() || c.is_control()) => {
                invalid("it contains white space or control characters")
            }
            _ if text.contains(['*', '#']) => invalid("'*' and '#' are for patterns"),
            _ if text.split('.').any(str::is_empty) => invalid("it has an empty word"),
            _ => Ok(Self(text.into())),
        }
    }

    /// The last word. In a `<host>.<kind>` key it is the kind.
    #[must_use]
    pub fn last_word(&self) -> &str {
        last_word(&self.0)
    }
}

/// The last word of a routing key. In a `<host>.<kind>` key it is the kind.
#[doc(hidden)]
pub fn last_word(key: &str) -> &str {
    key.rsplit('.').next().unwrap_or(key)
}

impl From<RoutingKey> for Topic {
    /// Never fails: a host name and a kind make a valid key of at most 216 bytes.
    fn from(key: RoutingKey) -> Self {
        Self([key.host.as_str(), ".", key.kind.as_str()].concat().into())
    }
}

checked_text!(Topic, TopicError);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_word_is_the_kind_and_all_before_it_the_host() {
        let key: RoutingKey = "web-1.eu.example.com.measure".parse().unwrap();
        assert_eq!(key.host.as_str(), "web-1.eu.example.com");
        assert_eq!(key.kind, Kind::Measure);
        assert_eq!(key.to_string(), "web-1.eu.example.com.measure");
    }

    #[test]
    fn a_host_may_be_named_like_a_kind() {
        let key: RoutingKey = "measure.analysis".parse().unwrap();
        assert_eq!((key.host.as_str(), key.kind), ("measure", Kind::Analysis));
    }

    #[test]
    fn a_key_needs_a_host_and_a_known_kind() {
        for key in ["", "measure", ".measure", "web.metrics", "web", "we b.measure", "a..measure"] {
            assert!(key.parse::<RoutingKey>().is_err(), "{key:?}");
        }
    }

    #[test]
    fn each_kind_is_the_last_word_of_its_keys() {
        for kind in Kind::ALL {
            assert_eq!(Kind::of_key(&format!("web.eu.{kind}")), Some(kind));
            assert_eq!(kind.pattern(), format!("#.{kind}"));
        }
        for key in ["removal", "", "web.removals", "web.removal.x"] {
            assert_eq!(Kind::of_key(key), None, "{key:?}");
        }
    }

    #[test]
    fn a_topic_is_any_publishable_key() {
        assert_eq!(Topic::new("terminator_detected").unwrap().last_word(), "terminator_detected");
        assert_eq!(Topic::new("a.b.measure").unwrap().last_word(), "measure");
        for text in ["", "a b", "a.*", "#", "a..b", ".a", "a\u{7}", &"x".repeat(256)] {
            assert!(Topic::new(text).is_err(), "{text:?}");
        }
    }
}
