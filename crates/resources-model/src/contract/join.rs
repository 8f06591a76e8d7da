//! Adds fields to a JSON object without reading it.

use serde::Serialize;

use super::Rejection;
use super::decode::malformed;

/// Room for the levels of a few disks, in bytes.
const LEVELS_BYTES: usize = 512;

/// One object with the fields of `first` and then the bytes of the object `rest`, which has at
/// least one field.
pub(super) fn joined(first: &impl Serialize, rest: &[u8]) -> Result<Vec<u8>, Rejection> {
    let mut object = Vec::with_capacity(rest.len() + LEVELS_BYTES);
    serde_json::to_writer(&mut object, first).map_err(|error| malformed(&error))?;
    // The end of the first object and the begin of the second become one comma.
    object.pop();
    if object.len() > 1 {
        object.push(b',');
    }
    let rest = rest.trim_ascii();
    object.extend_from_slice(rest.strip_prefix(b"{").unwrap_or(rest));
    Ok(object)
}
