//! Messages as text.

use axum::extract::ws::Utf8Bytes;

use crate::protocol::{Message, RawAnalysis};

/// A message whose analysis is still in the bytes in which it arrived.
pub(super) type ServerMessage = Message<RawAnalysis>;

/// Serialises `message` as the text of a frame.
pub(super) fn text(message: &ServerMessage) -> Utf8Bytes {
    match serde_json::to_string(message) {
        Ok(text) => text.into(),
        // Only a map whose keys are not strings can fail, and no message has one.
        Err(error) => {
            tracing::error!(%error, "cannot serialise a message to the browsers");
            Utf8Bytes::from_static("{}")
        }
    }
}
