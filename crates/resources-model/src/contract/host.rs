//! Defines the validated name of a monitored host.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize};

use super::checked_text;

/// The maximum length of a host name, in bytes. It leaves space for the kind in a routing key of
/// 255 bytes.
pub const MAX_HOST_BYTES: usize = 200;

/// A validated host name: 1–200 bytes of ASCII letters, digits, `-`, `_` and `.`, no empty label.
///
/// A value of this type is always valid, so it can go into a routing key, the dashboard or a log
/// line without further validation. Cloning is cheap.
#[derive(Clone, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(type = "string"))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "json-schema",
    schemars(description = "1–200 ASCII letters, digits, `-`, `_` and `.`, no empty label.")
)]
pub struct HostName(Arc<str>);

/// Why a text is not a host name.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct HostNameError(String);

impl HostName {
    /// Checks `name`.
    ///
    /// # Errors
    /// Says which rule the name breaks.
    pub fn new(name: &str) -> Result<Self, HostNameError> {
        let invalid = |reason| Err(HostNameError(reason));
        if name.is_empty() {
            return invalid("a host name must not be empty".to_owned());
        }
        if name.len() > MAX_HOST_BYTES {
            let (max, bytes) = (MAX_HOST_BYTES, name.len());
            return invalid(format!("a host name has at most {max} bytes, this one has {bytes}"));
        }
        let allowed = |byte: &u8| byte.is_ascii_alphanumeric() || b"-_.".contains(byte);
        if !name.as_bytes().iter().all(allowed) {
            let foreign = |c: &char| !(c.is_ascii() && allowed(&(*c as u8)));
            let character = name.chars().find(foreign).unwrap_or_default();
            return invalid(format!(
                "host name {name:?} contains {character:?}; use only letters, digits, '-', '_' \
                 and '.'"
            ));
        }
        if name.starts_with('.') || name.ends_with('.') || name.contains("..") {
            return invalid(format!(
                "host name {name:?} has an empty label: two dots in a row or a dot at an end"
            ));
        }
        Ok(Self(name.into()))
    }
}

checked_text!(HostName, HostNameError);

impl AsRef<str> for HostName {
    fn as_ref(&self) -> &str {
        &self.0
    }
}

/// Allows lookups by `&str` in a map whose key is `HostName`.
impl std::borrow::Borrow<str> for HostName {
    fn borrow(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for HostName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&*self.0, f)
    }
}

impl<'de> Deserialize<'de> for HostName {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Visitor;
        impl serde::de::Visitor<'_> for Visitor {
            type Value = HostName;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a host name")
            }

            fn visit_str<E: serde::de::Error>(self, name: &str) -> Result<HostName, E> {
                HostName::new(name).map_err(E::custom)
            }
        }
        deserializer.deserialize_str(Visitor)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_may_have_dots_dashes_and_underscores() {
        for name in ["a", "web-1", "web-1.eu.example.com", "DB_2", &"x".repeat(200)] {
            assert_eq!(HostName::new(name).unwrap().as_str(), name);
        }
    }

    #[test]
    fn names_with_other_characters_or_empty_labels_are_errors() {
        for name in
            ["", ".", "a.", ".a", "a..b", "a b", "a*", "#", "a\n", "ä", "a/b", &"x".repeat(201)]
        {
            assert!(HostName::new(name).is_err(), "{name:?}");
        }
    }

    #[test]
    fn the_error_names_the_first_wrong_character() {
        let error = HostName::new("web 1").unwrap_err().to_string();
        assert!(error.contains("' '"), "{error}");
    }
}
