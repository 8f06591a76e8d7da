//! Defines the headers of our NATS messages, and converts received messages into deliveries.

use async_nats::{HeaderMap, HeaderName, Message};
use bytes::Bytes;
use serde::de::IgnoredAny;

use super::subjects::is_plain;
use crate::bus::topology::MAX_REASON_CHARS;
use crate::bus::{Delivery, Receipt};
use resources_model::contract::{MAX_MESSAGE_BYTES, TRACE_HEADER, TraceParent};

const TRACE: HeaderName = HeaderName::from_static(TRACE_HEADER);

/// The sender's time of the message, in milliseconds. Every message of ours has it.
const TIME: HeaderName = HeaderName::from_static("Resources-Time");

/// Why a message was rejected.
pub(super) const REJECTION: HeaderName = HeaderName::from_static("Resources-Rejection");

/// The space to reserve for the headers of a rejected message.
pub(super) const HEADER_BYTES: usize = 4 * MAX_REASON_CHARS + 512;

/// Marks an event whose sender has already stored a copy for each named listener that needs one, so
/// that running listeners do not copy it again. The header's value is the name of the exchange. The
/// module `listener` explains these copies.
pub(super) const COPIED: HeaderName = HeaderName::from_static("Resources-Copied");

/// Marks the copy itself: a message that is stored for one named listener.
pub(super) const COPY: HeaderName = HeaderName::from_static("Resources-Copy");

pub(super) fn of(timestamp_ms: Option<u64>, trace: Option<TraceParent>) -> HeaderMap {
    let mut headers = HeaderMap::new();
    if let Some(timestamp_ms) = timestamp_ms {
        headers.insert(TIME, timestamp_ms.to_string());
    }
    if let Some(trace) = trace {
        headers.insert(TRACE, trace.to_string());
    }
    headers
}

pub(super) fn get(message: &Message, name: HeaderName) -> Option<&str> {
    Some(message.headers.as_ref()?.get(name)?.as_str())
}

/// Converts `message` into a first delivery with the key `topic`. The receipt is set later.
pub(super) fn delivery(topic: Box<str>, message: Message) -> Delivery {
    let timestamp_ms = get(&message, TIME).and_then(|text| text.parse().ok());
    let trace = get(&message, TRACE).and_then(|text| text.parse().ok());
    let is_foreign_event = timestamp_ms.is_none() && is_plain(&topic);
    let body = if is_foreign_event { as_json(message.payload) } else { message.payload };
    Delivery {
        // Cut a body that a server with a higher limit has let through. Copy the part that is kept,
        // as a slice would keep the whole body alive.
        body: body.get(..MAX_MESSAGE_BYTES).map(Bytes::copy_from_slice).unwrap_or(body),
        topic,
        timestamp_ms,
        trace,
        redelivered: false,
        offset: None,
        rejection: None,
        receipt: Receipt { session: 0, tag: 0 },
    }
}

/// Converts the body of an event from a third-party NATS client to JSON, as `resources send` would,
/// because event handlers expect JSON.
fn as_json(body: Bytes) -> Bytes {
    match std::str::from_utf8(&body) {
        Ok("") => Bytes::from_static(b"{}"),
        Ok(text) if serde_json::from_str::<IgnoredAny>(text).is_err() => {
            serde_json::Value::from(text).to_string().into()
        }
        _ => body,
    }
}

/// Whether the client library can parse these stored headers. The server accepts any bytes, but the
/// library ends the connection when it cannot parse them.
pub(super) fn are_readable(headers: &[u8]) -> bool {
    let Ok(text) = std::str::from_utf8(headers) else { return false };
    let is_field = |line: &str| {
        line.split_once(':').is_some_and(|(name, _)| name.parse::<HeaderName>().is_ok())
    };
    let mut lines = text.lines();
    lines.next().is_none_or(|version| version == "NATS/1.0")
        && lines.all(|line| line.is_empty() || is_field(line))
}
