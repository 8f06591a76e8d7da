//! Messages as text.

use axum::extract::ws::Utf8Bytes;
use resources_core::service::now_ms;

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

/// A message to all browsers for a visitor who is no admin: without why notifications failed.
pub(crate) fn without_causes(message: Utf8Bytes, is_link: bool) -> Utf8Bytes {
    if !message.starts_with(r#"{"type":"alerts""#) {
        return message;
    }
    let Ok(Message::<()>::Alerts(mut alerts)) = serde_json::from_str(&message) else {
        // The server wrote it, so this does not happen; the causes must not pass even then.
        return text(&ServerMessage::Heartbeat { server_time_ms: now_ms() });
    };
    alerts.hide_causes(is_link);
    text(&ServerMessage::Alerts(alerts))
}
