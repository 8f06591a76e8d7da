//! Defines a host's labels: the names and values by which an operator filters and groups hosts.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::text::clean;

/// The maximum number of labels of one host.
const MAX_LABELS: usize = 16;

const MAX_NAME_BYTES: usize = 63;

const MAX_VALUE_CHARACTERS: usize = 128;

/// The labels of a host, such as `role=web`, sorted by name. There are at most 16. A name is 1–63
/// ASCII letters, digits, `-`, `_`, `.` and `/`. A value has at most 128 characters, and no control
/// characters or text direction marks. A tag is a label whose value is empty.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "BTreeMap<Box<str>, Box<str>>")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "typescript", ts(type = "{ [name: string]: string }"))]
pub struct Labels(BTreeMap<Box<str>, Box<str>>);

/// Why a label is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct LabelError(String);

fn invalid<T>(reason: String) -> Result<T, LabelError> {
    Err(LabelError(reason))
}

impl Labels {
    /// Parses labels written as `name=value` and tags written as `name`. Each name may occur once.
    /// White space and quotes around a label, its name or its value are ignored, and so are empty
    /// labels.
    ///
    /// # Errors
    /// Says which label cannot be used, and what is allowed.
    pub fn parse<'a>(labels: impl IntoIterator<Item = &'a str>) -> Result<Self, LabelError> {
        let mut read = BTreeMap::<Box<str>, Box<str>>::new();
        for label in labels.into_iter().map(clean).filter(|label| !label.is_empty()) {
            let (name, text) = label.split_once('=').unwrap_or((label, ""));
            let (name, value) = (name.trim(), clean(text));
            // Look for a second label only in a value without quotes.
            if value == text.trim()
                && let Some(second) = second_label(value)
            {
                return invalid(format!(
                    "label {name} contains another label, {second}; separate labels with a comma, \
                     or write {name}=\"{value}\" if that is the value"
                ));
            }
            if read.insert(name.into(), value.into()).is_some() {
                return invalid(format!("label {name} is given twice"));
            }
        }
        read.try_into()
    }

    /// Formats one label as people write it: `role=web`, or `prod` for a tag.
    #[must_use]
    pub fn written((name, value): (&str, &str)) -> String {
        if value.is_empty() { name.to_owned() } else { format!("{name}={value}") }
    }

    /// Whether there are no labels.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The value of the label `name`.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(|value| &**value)
    }

    /// The names and values, sorted by name.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(name, value)| (&**name, &**value))
    }
}

impl TryFrom<BTreeMap<Box<str>, Box<str>>> for Labels {
    type Error = LabelError;

    fn try_from(labels: BTreeMap<Box<str>, Box<str>>) -> Result<Self, LabelError> {
        if labels.len() > MAX_LABELS {
            return invalid(format!(
                "a host has at most {MAX_LABELS} labels, not {}",
                labels.len()
            ));
        }
        for (name, value) in &labels {
            check_name(name)?;
            check_value(name, value)?;
        }
        Ok(Self(labels))
    }
}

/// Detects a second label inside `value`, because people also separate labels with spaces or
/// semicolons. The value counts as plain text if its first word contains `=`, or if any later word
/// is not a label.
fn second_label(value: &str) -> Option<&str> {
    let is_label = |word: &str| {
        word.starts_with(|c: char| c.is_ascii_alphanumeric())
            && word.split_once('=').is_some_and(|(name, _)| check_name(name).is_ok())
    };
    let mut words = value.split([' ', ';']).filter(|word| !word.is_empty());
    let first = words.next()?;
    let second = words.next()?;
    (!first.contains('=') && is_label(second) && words.all(is_label)).then_some(second)
}

fn check_name(name: &str) -> Result<(), LabelError> {
    if !(1..=MAX_NAME_BYTES).contains(&name.len()) {
        let bytes = name.len();
        return invalid(format!("a label's name has 1–{MAX_NAME_BYTES} bytes, not {bytes}"));
    }
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.' | '/');
    match name.chars().find(|character| !is_allowed(*character)) {
        None => Ok(()),
        Some(character) => invalid(format!(
            "label name {name:?} contains {character:?}; use only letters, digits, '-', '_', '.' \
             and '/', as in role=web or the tag prod"
        )),
    }
}

fn check_value(name: &str, value: &str) -> Result<(), LabelError> {
    let count = value.chars().count();
    if count > MAX_VALUE_CHARACTERS {
        return invalid(format!(
            "the value of label {name} has at most {MAX_VALUE_CHARACTERS} characters, not {count}"
        ));
    }
    match value.chars().find(|character| !is_shown(*character)) {
        None => Ok(()),
        Some(character) => invalid(format!(
            "the value of label {name} contains {character:?}, which cannot be shown"
        )),
    }
}

/// Whether a character is safe to display. Control characters, line separators and text direction
/// marks are not, because they could make one value look like another.
fn is_shown(character: char) -> bool {
    !character.is_control()
        && !matches!(character, '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

#[cfg(test)]
mod tests;
