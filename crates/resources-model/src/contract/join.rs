//! Adds fields to a JSON object without parsing it.

use serde::Serialize;

use super::Rejection;
use super::decode::malformed;

/// The bytes to reserve for the added fields. These are usually the analyzer's levels, and this is
/// enough for a host with a few disks.
const LEVELS_BYTES: usize = 512;

/// Builds one JSON object from the fields of `first`, followed by the bytes of the object `rest`.
/// `rest` must have at least one field.
pub(super) fn joined(first: &impl Serialize, rest: &[u8]) -> Result<Vec<u8>, Rejection> {
    let mut object = Vec::with_capacity(rest.len() + LEVELS_BYTES);
    serde_json::to_writer(&mut object, first).map_err(|error| malformed(&error))?;
    // Replace the closing brace of `first` and the opening brace of `rest` with one comma.
    object.pop();
    if object.len() > 1 {
        object.push(b',');
    }
    let rest = rest.trim_ascii();
    object.extend_from_slice(rest.strip_prefix(b"{").unwrap_or(rest));
    Ok(object)
}
