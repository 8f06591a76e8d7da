//! Converts the body of an HTTP message to UTF-8, by the charset that the message declares.

pub use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};

use super::utf8_or_latin1;

/// The charset that the byte order mark at the `start` of a body declares, or else its header
/// `Content-Type`.
#[must_use]
pub fn declared(start: &[u8], content_type: &[u8]) -> Option<&'static Encoding> {
    let in_header = || named(&utf8_or_latin1(content_type).to_ascii_lowercase(), "charset");
    Encoding::for_bom(start).map(|(encoding, _)| encoding).or_else(in_header)
}

/// The encoding after `key=` in `text`.
#[must_use]
pub fn named(text: &str, key: &str) -> Option<&'static Encoding> {
    let value = text.split_once(key)?.1.trim_start().strip_prefix('=')?;
    let label =
        value.split([' ', '\t', '\r', '\n', '"', '\'', ';', ',', '/']).find(|it| !it.is_empty())?;
    Encoding::for_label_no_replacement(label.as_bytes())
}

/// Converts `body` to UTF-8. If `is_cut`, the body may end within a character, and so may the
/// result.
#[must_use]
pub fn to_utf8(body: Vec<u8>, declared: Option<&'static Encoding>, is_cut: bool) -> Vec<u8> {
    let is_utf8 = str::from_utf8(&body).err().is_none_or(|it| is_cut && it.error_len().is_none());
    match declared {
        // Keep a body that is valid UTF-8 even if it is declared as a single-byte charset. Servers
        // declare Latin-1 by default, and real Latin-1 is hardly ever valid UTF-8 by chance.
        _ if is_utf8 && declared.is_none_or(|it| it.is_single_byte() || it == UTF_8) => body,
        Some(encoding) => encoding.decode(&body).0.into_owned().into_bytes(),
        None => utf8_or_latin1(&body).into_owned().into_bytes(),
    }
}
