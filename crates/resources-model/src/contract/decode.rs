//! Implements the steps of decoding that all messages share: checking the size and the routing key,
//! and parsing the JSON with errors that name the field.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer};
use serde_path_to_error::Segment;

use super::{HostName, Kind, MAX_BODY_BYTES, Rejection, RoutingKey};
use crate::serde_error::{SerdeErrorKind, without_types};
use crate::text::{is_utf16, without_mark};

/// Decodes a message of `kind`, and checks that its body names the same host as its routing key.
pub(super) fn message<T: DeserializeOwned>(
    kind: Kind,
    key: &str,
    body: &[u8],
    host: impl Fn(&T) -> &HostName,
) -> Result<T, Rejection> {
    let key_host = host_of(key, kind, body)?;
    let message = object(body)?;
    same_host(host(&message), &key_host)?;
    Ok(message)
}

/// Checks size and routing key of a message and returns the host it is about.
pub(super) fn host_of(key: &str, expected: Kind, body: &[u8]) -> Result<HostName, Rejection> {
    if body.len() > MAX_BODY_BYTES {
        return Err(Rejection::TooLarge { bytes: body.len() });
    }
    let key: RoutingKey = key.parse().map_err(|error| Rejection::Key(format!("{error}")))?;
    if key.kind == expected {
        Ok(key.host)
    } else {
        Err(Rejection::WrongKind { expected, found: key.kind })
    }
}

/// Checks that the body is about the host of the routing key.
pub(super) fn same_host(body: &HostName, key: &HostName) -> Result<(), Rejection> {
    if body == key {
        Ok(())
    } else {
        Err(Rejection::WrongHost { body: body.clone(), key: key.clone() })
    }
}

/// The maximum length of a rejection's reason, in characters. It goes into a header and a log line.
const MAX_REASON: usize = 200;

/// Parses a JSON object in UTF-8. An array is rejected, because serde would assign its elements to
/// the fields in order. Invalid UTF-8 is rejected even in unknown fields, because the analyzer
/// forwards unknown fields without parsing them.
///
/// # Errors
/// Names the field that cannot be read, and what is allowed.
pub fn object<T: DeserializeOwned>(body: &[u8]) -> Result<T, Rejection> {
    classified_object(body).map_err(|error| Rejection::Malformed(error.reason))
}

/// Why a body is not the expected JSON object.
#[derive(Debug)]
pub struct JsonError {
    /// The kind of error, by which a caller can choose a remedy.
    pub kind: SerdeErrorKind,
    /// Names the field that cannot be read, and what is allowed.
    pub reason: String,
}

/// Parses a JSON object as `object` above does, but the error also has a kind.
///
/// # Errors
/// If the body is not the expected JSON object.
pub fn classified_object<T: DeserializeOwned>(body: &[u8]) -> Result<T, JsonError> {
    let text =
        text_of_object(body).map_err(|reason| JsonError { kind: SerdeErrorKind::Other, reason })?;
    serde_json::from_str(text).map_err(|error| {
        let message = error.to_string();
        let (field, reason) = (field_of::<T>(text), without_types(&message, "an object"));
        let reason = if field.is_empty() { reason } else { format!("{field}: {reason}") };
        JsonError { kind: SerdeErrorKind::of(&message), reason: shortened(reason) }
    })
}

/// Like [`object`], but skips the slow search for the reason. It is for callers that have a
/// fallback.
pub(super) fn try_object<'a, T: Deserialize<'a>>(body: &'a [u8]) -> Option<T> {
    text_of_object(body).ok().and_then(|text| serde_json::from_str(text).ok())
}

fn text_of_object(body: &[u8]) -> Result<&str, String> {
    let reason = if is_utf16(body) {
        "it is UTF-16, not UTF-8"
    } else if without_mark(body).len() < body.len() {
        "it begins with a byte-order mark; leave that out"
    } else if body.trim_ascii_start().first() != Some(&b'{') {
        "it is not a JSON object"
    } else {
        return std::str::from_utf8(body).map_err(|error| format!("it is not UTF-8: {error}"));
    };
    Err(reason.to_owned())
}

/// The path of the field that prevents parsing `text` as a `T`, such as `disks[0].used_bytes`. It
/// is empty if no single field is at fault.
fn field_of<T: DeserializeOwned>(text: &str) -> String {
    let mut json = serde_json::Deserializer::from_str(text);
    let mut field = String::new();
    let Err(error) = serde_path_to_error::deserialize::<_, T>(&mut json) else { return field };
    for segment in error.path() {
        match segment {
            Segment::Seq { index } => field += &format!("[{index}]"),
            Segment::Map { key } if field.is_empty() => field.push_str(key),
            Segment::Map { key } => field += &format!(".{key}"),
            Segment::Enum { .. } | Segment::Unknown => break,
        }
    }
    field
}

/// Converts a JSON error into a rejection.
pub(super) fn malformed(error: &serde_json::Error) -> Rejection {
    Rejection::Malformed(shortened(error.to_string()))
}

/// Truncates the `reason` of a rejection, because it may quote the input.
fn shortened(mut reason: String) -> String {
    if let Some((end, _)) = reason.char_indices().nth(MAX_REASON) {
        reason.truncate(end);
        reason.push('…');
    }
    reason
}

/// Deserializes a field that may be missing, but must not be `null`.
pub(super) fn not_null<'de, D, T>(value: D) -> Result<Option<T>, D::Error>
where
    D: Deserializer<'de>,
    T: Deserialize<'de>,
{
    T::deserialize(value).map(Some)
}

/// Deserializes a field, or returns its default if it has another type. Other publishers may use
/// the same name for a field of their own.
pub(super) fn or_default<'de, D, T>(value: D) -> Result<T, D::Error>
where
    D: Deserializer<'de>,
    T: DeserializeOwned + Default,
{
    serde_json::Value::deserialize(value).map(|value| T::deserialize(value).unwrap_or_default())
}

/// Deserializes a flag, and treats `null` as false.
pub(super) fn or_false<'de, D: Deserializer<'de>>(value: D) -> Result<bool, D::Error> {
    Option::deserialize(value).map(Option::unwrap_or_default)
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde asks with a reference")]
pub(super) const fn is_false(flag: &bool) -> bool {
    !*flag
}
