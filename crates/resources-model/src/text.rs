//! Parses and formats the texts that people type and read: environment variables, comma-separated
//! lists, files and error messages. This module does no I/O.

#[cfg(feature = "charsets")]
pub mod charset;
mod output;
mod show;
mod values;

pub use output::{plain_output, utf8_or_latin1};
pub use show::{
    escape_direction_marks, is_direction_mark, number, plain_line, without_direction_marks,
};
pub use values::{
    OFF_WORDS, parse_duration, parse_listen_address, parse_percentage, parse_size, parse_switch,
    parse_traffic,
};

pub use crate::serde_error::without_types;

/// The mark that some editors write before the text of a file.
const BYTE_ORDER_MARK: char = '\u{feff}';

/// Why bytes are not valid UTF-8 text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum EncodingError {
    /// The bytes are UTF-16, which Windows PowerShell and some editors write.
    #[error("it is UTF-16; save it as UTF-8")]
    Utf16,
    /// The bytes have an invalid sequence, usually an accented letter in Latin-1.
    #[error("line {line} has a character that is not UTF-8; save it as UTF-8")]
    Other {
        /// The line of the first such character, from 1.
        line: usize,
    },
}

/// The text in `bytes`, without a byte-order mark.
///
/// # Errors
/// If the bytes are not UTF-8. The error says how to save the file.
pub fn decode(bytes: Vec<u8>) -> Result<String, EncodingError> {
    if is_utf16(&bytes) {
        return Err(EncodingError::Utf16);
    }
    let text = String::from_utf8(bytes).map_err(|error| {
        let valid = &error.as_bytes()[..error.utf8_error().valid_up_to()];
        EncodingError::Other { line: line_at(valid, valid.len()) }
    })?;
    Ok(match text.strip_prefix(BYTE_ORDER_MARK) {
        Some(rest) => rest.to_owned(),
        None => text,
    })
}

/// Removes a UTF-8 byte-order mark from `bytes`, which need not be valid UTF-8.
#[must_use]
pub fn without_mark(bytes: &[u8]) -> &[u8] {
    bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes)
}

/// Whether `bytes` look like UTF-16: they begin with its byte-order mark, or with an ASCII
/// character and its zero byte.
#[must_use]
pub const fn is_utf16(bytes: &[u8]) -> bool {
    matches!(bytes, [0xff, 0xfe, ..] | [0xfe, 0xff, ..] | [0, _, ..] | [_, 0, ..])
}

/// The number of the line that contains the offset `byte`, counted from 1.
#[must_use]
pub fn line_at(text: &[u8], byte: usize) -> usize {
    text.iter().take(byte).filter(|byte| **byte == b'\n').count() + 1
}

/// Removes the white space, byte-order mark and quotes that env files, shells and editors leave
/// around a value.
#[must_use]
pub fn clean(text: &str) -> &str {
    let text = text.trim_matches(|c: char| c.is_whitespace() || c == BYTE_ORDER_MARK);
    let unquoted = ['"', '\''].into_iter().find_map(|quote| {
        let inner = text.strip_prefix(quote)?.strip_suffix(quote)?;
        (!inner.contains(quote)).then_some(inner)
    });
    unquoted.map_or(text, clean)
}

/// Splits a comma-separated list, applies [`clean`] to each element, and skips empty ones. A comma
/// inside braces is part of a pattern, as in `{a,b}`.
#[must_use]
pub fn list(text: &str) -> Vec<&str> {
    let mut depth = 0_usize;
    let elements = clean(text).split(|c: char| {
        match c {
            '{' => depth += 1,
            '}' => depth = depth.saturating_sub(1),
            _ => {}
        }
        c == ',' && depth == 0
    });
    elements.map(clean).filter(|element| !element.is_empty()).collect()
}

/// A keyword that people write instead of a path, in a setting that takes a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Word {
    /// Such as `off` or `none`.
    Off,
    /// Such as `on` or `default`.
    On,
    /// `memory`.
    Memory,
}

impl Word {
    /// Recognizes a keyword, ignoring case. `./off` is a path, not a keyword.
    #[must_use]
    pub fn of(text: &str) -> Option<Self> {
        match text.to_ascii_lowercase().as_str() {
            "off" | "none" | "no" | "false" | "disabled" | "null" | "0" => Some(Self::Off),
            "on" | "yes" | "true" | "enabled" | "default" | "1" => Some(Self::On),
            "memory" => Some(Self::Memory),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests;
