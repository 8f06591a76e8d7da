//! Defines the display name, under which people see a host, a check or a group of checks.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::checked_text;
use crate::text::is_direction_mark;

/// One line of 1–64 characters in any script. It identifies nothing, and need not be unique.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Deserialize)]
#[serde(try_from = "String")]
pub struct DisplayName(Arc<str>);

/// Why a text cannot be a [`DisplayName`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct DisplayNameError(String);

impl DisplayName {
    /// The maximum length.
    pub const MAX_CHARACTERS: usize = 64;

    /// Checks `text`, and trims the white space around it.
    ///
    /// # Errors
    /// If the name is blank or too long, or has a character that could forge a line or reverse the
    /// direction of other text.
    pub fn new(text: &str) -> Result<Self, DisplayNameError> {
        let (text, max_chars) = (text.trim(), Self::MAX_CHARACTERS);
        let is_forbidden = |it: &char| {
            it.is_control() || is_direction_mark(*it) || matches!(it, '\u{2028}' | '\u{2029}')
        };
        // Zero-width joiners are allowed, because several scripts need them. They are invisible, so
        // a name that has nothing else counts as blank.
        let is_blank = |it: char| {
            it.is_whitespace() || matches!(it, '\u{200b}'..='\u{200d}' | '\u{2060}' | '\u{feff}')
        };
        let count = text.chars().count();
        let reason = match text.chars().find(is_forbidden) {
            Some(it) => format!("the name contains the control character {it:?}; remove it"),
            None if count > max_chars => {
                format!("the name has {count} characters; use at most {max_chars}")
            }
            None if text.chars().all(is_blank) => {
                "the name is empty; enter one, or remove it".into()
            }
            None => return Ok(Self(text.into())),
        };
        Err(DisplayNameError(reason))
    }
}

checked_text!(DisplayName, DisplayNameError);

impl TryFrom<String> for DisplayName {
    type Error = DisplayNameError;

    fn try_from(text: String) -> Result<Self, DisplayNameError> {
        Self::new(&text)
    }
}

impl Serialize for DisplayName {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_display_name_is_one_short_line_in_any_script() {
        for name in ["Büro NAS", "東京 DB", "می\u{200c}خانه", &"ä".repeat(64)] {
            assert_eq!(DisplayName::new(&format!(" {name}\n")).unwrap().as_str(), name);
        }
        for (text, reason) in [
            (" \u{200b}", "is empty"),
            ("a\nb", "control character '\\n'"),
            ("a\u{202e}b", "control character '\\u{202e}'"),
            (&"ä".repeat(65), "65 characters; use at most 64"),
        ] {
            let error = DisplayName::new(text).unwrap_err().to_string();
            assert!(error.contains(reason), "{error}");
        }
    }
}
