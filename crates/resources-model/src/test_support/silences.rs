//! Provides example silences for tests.

use jiff::Timestamp;
use serde_json::{Value, json};

use crate::contract::SilenceMessage;
use crate::zone::Zone;

/// Converts an RFC 3339 time to milliseconds since the Unix epoch.
pub fn ms(time: &str) -> u64 {
    time.parse::<Timestamp>()
        .expect("a valid sample")
        .as_millisecond()
        .try_into()
        .expect("a valid sample")
}

/// The body of a maintenance silence for the host `web`.
pub fn body(from: &str, length_ms: u64, repeat: &Value) -> Vec<u8> {
    let from_ms = ms(from);
    let body = json!({
        "id": "s", "host": "web", "from_ms": from_ms, "until_ms": from_ms + length_ms, "by": "Ada",
        "timestamp_ms": from_ms, "repeat": repeat, "maintenance": true, "notice": "Upgrade",
    });
    body.to_string().into()
}

/// A repeating maintenance of the host `web` that lasts one hour each time.
pub fn series(from: &str, repeat: &Value) -> SilenceMessage {
    SilenceMessage::decode::<Zone>("web.silence", &body(from, 3_600_000, repeat))
        .expect("a valid sample")
}

/// A `repeat` for every day.
pub fn daily(zone: &str) -> Value {
    json!({"days": ["mon", "tue", "wed", "thu", "fri", "sat", "sun"], "zone": zone})
}
