//! Interprets and rewords the error messages of serde, `serde_json` and `toml`.
//!
//! These libraries report most errors only as text. This is the only module that knows their
//! wording, so an upgrade that changes it fails a test in one place. The tests of this module cover
//! serde and `serde_json`; those of `settings_file` in `resources-service` cover `toml`.

/// What a parser found wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SerdeErrorKind {
    /// A table or an object has a key that is not allowed.
    UnknownField,
    /// A required key is missing.
    MissingField,
    /// A word is not one of the allowed words.
    UnknownVariant,
    /// A value has the wrong type, such as a string instead of a number.
    InvalidType,
    /// A TOML table has the same key twice.
    DuplicateKey,
    /// A TOML string has a backslash that begins no escape sequence.
    InvalidEscape,
    /// A JSON text ends in the middle of a value.
    UnexpectedEnd,
    /// Any other error.
    Other,
}

/// The beginning of the message for each kind of error.
const BEGINNINGS: [(&str, SerdeErrorKind); 7] = [
    ("unknown field", SerdeErrorKind::UnknownField),
    ("missing field", SerdeErrorKind::MissingField),
    ("unknown variant", SerdeErrorKind::UnknownVariant),
    ("invalid type: ", SerdeErrorKind::InvalidType),
    ("duplicate key", SerdeErrorKind::DuplicateKey),
    ("missing escaped value", SerdeErrorKind::InvalidEscape),
    ("EOF while parsing", SerdeErrorKind::UnexpectedEnd),
];

impl SerdeErrorKind {
    /// Classifies a parser's `message`. It may have been reworded by this module, and may have text
    /// after it, but none before it.
    pub fn of(message: &str) -> Self {
        let found = BEGINNINGS.into_iter().find(|(beginning, _)| message.starts_with(*beginning));
        found.map_or(Self::Other, |(_, kind)| kind)
    }
}

/// In an error message, this text separates the value that was found from the expected one.
const EXPECTED: &str = ", expected ";

/// The replacement for serde's "a sequence".
const LIST: &str = "a list";

/// serde's names for Rust types, and their replacements for users.
const TYPES: [(&str, &str); 10] = [
    ("f64", "a number"),
    ("u64", "a whole number of at least 0"),
    ("usize", "a whole number of at least 0"),
    ("u32", "a whole number of at least 0"),
    ("u16", "a whole number from 0 to 65535"),
    ("a string", "a text"),
    ("a borrowed string", "a text"),
    ("a boolean", "true or false"),
    ("a sequence", LIST),
    ("an array of length 3", "a list of 3"),
];

/// The end of `message` that says what was expected, such as "one of `a`, `b`, `c`".
pub fn expected(message: &str) -> Option<&str> {
    message.rsplit_once(EXPECTED).map(|(_, expected)| expected)
}

/// Whether `message`, a result of [`without_types`], ends by saying that a list was expected.
pub fn expects_list(message: &str) -> bool {
    expected(message) == Some(LIST)
}

/// Replaces the Rust types in a serde error `message` with plain words. `table` is the format's
/// term for a map, such as "an object".
#[must_use]
pub fn without_types(message: &str, table: &str) -> String {
    let Some((found, expected)) = message.rsplit_once(EXPECTED) else {
        return message.to_owned();
    };
    let plain = TYPES.into_iter().chain([("a map", table)]).find_map(|(name, words)| {
        let rest = expected.strip_prefix(name)?;
        (!rest.starts_with(char::is_alphanumeric)).then(|| format!("{words}{rest}"))
    });
    let for_struct = || {
        let rest = expected.strip_prefix("struct ")?.trim_start_matches(char::is_alphanumeric);
        Some(format!("{table}{rest}"))
    };
    match plain.or_else(for_struct) {
        Some(expected) => format!("{found}{EXPECTED}{expected}"),
        None => message.to_owned(),
    }
}

/// Removes the value that serde quotes in a message about an invalid type, as it may be a secret.
pub fn without_value(message: &str) -> String {
    match (SerdeErrorKind::of(message), message.rsplit_once(EXPECTED)) {
        (SerdeErrorKind::InvalidType, Some((found, expected))) => {
            let found = found.split(['"', '`']).next().unwrap_or_default().trim_end();
            format!("{found}{EXPECTED}{expected}")
        }
        _ => message.to_owned(),
    }
}

/// Removes serde's remark that a table takes no keys from a message about an unknown field. This is
/// for callers that have already taken some allowed keys out of the table.
pub fn without_empty_field_list(message: &str) -> String {
    message.replace(", there are no fields", "")
}

#[cfg(test)]
mod tests;
