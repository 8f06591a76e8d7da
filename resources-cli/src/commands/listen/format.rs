//! Formats a message as one line of JSON or text for `resources listen`.

use std::borrow::Cow;

use clap::ValueEnum;
use resources_core::bus::Delivery;
use serde::Serialize;
use serde_json::Value;
use serde_json::value::RawValue;

use crate::output::{json_line, printable, time};

/// How a message is printed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum Format {
    /// One line of JSON, with the body unchanged.
    Json,
    /// The time, the routing key, and the body's fields as `name=value`.
    Text,
}

impl Format {
    /// Formats `delivery` as one line, including the newline.
    pub(super) fn line(self, delivery: &Delivery) -> String {
        match self {
            Self::Json => json(delivery),
            Self::Text => text(&delivery.topic, delivery.timestamp_ms, &delivery.body),
        }
    }
}

/// One line of JSON output. `help/listen.txt` documents the format.
#[derive(Serialize)]
struct Line<'a> {
    topic: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    timestamp_ms: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    trace_id: Option<String>,
    body: Body<'a>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum Body<'a> {
    /// JSON, exactly as it was received.
    Raw(&'a RawValue),
    /// JSON that contained newlines, and is serialized again.
    Value(Value),
    Text(Cow<'a, str>),
}

/// Formats `delivery` as one line of JSON, including the newline.
pub(super) fn json(delivery: &Delivery) -> String {
    json_line(&Line {
        topic: &delivery.topic,
        timestamp_ms: delivery.timestamp_ms,
        trace_id: delivery.trace.map(|trace| format!("{:032x}", trace.trace_id())),
        body: body(&delivery.body),
    })
}

/// Formats a message as one line for people to read.
fn text(topic: &str, timestamp_ms: Option<u64>, body: &[u8]) -> String {
    let body = match serde_json::from_slice(body) {
        Ok(Value::Object(fields)) => {
            let field =
                |(name, value): (&String, &Value)| format!("{}={}", word(name), field_text(value));
            fields.iter().map(field).collect::<Vec<_>>().join(" ")
        }
        Ok(Value::String(text)) => printable(&text),
        Ok(value) => printable(&value.to_string()),
        Err(_) => printable(&String::from_utf8_lossy(body)),
    };
    format!("{} {} {body}\n", time(timestamp_ms), printable(topic))
}

fn field_text(value: &Value) -> String {
    match value {
        Value::String(text) => word(text),
        value => printable(&value.to_string()),
    }
}

/// Quotes `text` only if it needs quotes.
fn word(text: &str) -> String {
    let is_plain = |c: char| !c.is_whitespace() && !c.is_control() && !"\"=".contains(c);
    if !text.is_empty() && text.chars().all(is_plain) {
        printable(text)
    } else {
        printable(&Value::from(text).to_string())
    }
}

fn body(bytes: &[u8]) -> Body<'_> {
    match serde_json::from_slice::<&RawValue>(bytes) {
        Ok(raw) if !raw.get().contains(['\n', '\r']) => Body::Raw(raw),
        Ok(raw) => match serde_json::from_str(raw.get()) {
            Ok(value) => Body::Value(value),
            Err(_) => Body::Text(raw.get().into()),
        },
        Err(_) => Body::Text(String::from_utf8_lossy(bytes)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn as_text_a_message_is_its_time_key_and_fields() {
        for (body, expected) in [
            (
                r#"{"host": "web-1", "percentage": 93.5, "note": "disk full", "labels": {"a": 1}}"#,
                r#"host=web-1 labels={"a":1} note="disk full" percentage=93.5"#,
            ),
            (r#""Terminator just dropped""#, "Terminator just dropped"),
            ("\"\\u001b[2J\\n\"", "\\u{1b}[2J\\n"),
            (r#"{"": "", "a": "b\u0007"}"#, r#"""="" a="b\u0007""#),
            ("[1, 2]", "[1,2]"),
            (r#"{"a": "\u202e", "b": ["\u061c"]}"#, r#"a=\u{202e} b=["\u{61c}"]"#),
            ("no json\r", "no json\\r"),
        ] {
            let line = text("web.alert", Some(1_767_268_800_123), body.as_bytes());
            assert_eq!(line, format!("2026-01-01T12:00:00Z web.alert {expected}\n"));
        }
        for timestamp_ms in [None, Some(u64::MAX)] {
            assert_eq!(text("a\u{7}", timestamp_ms, b"1"), "- a\\u{7} 1\n");
        }
    }

    fn shown(bytes: &[u8]) -> String {
        serde_json::to_string(&body(bytes)).unwrap()
    }

    #[test]
    fn json_is_printed_as_it_came_and_anything_else_as_a_string() {
        assert_eq!(shown(br#"{"b": 1.50, "a": 2}"#), r#"{"b": 1.50, "a": 2}"#);
        assert_eq!(shown(b"{\"b\":\n 1}"), r#"{"b":1}"#);
        assert_eq!(shown(b"plain words"), r#""plain words""#);
        assert_eq!(shown(b"\xff"), "\"\u{fffd}\"");
        assert_eq!(shown(b""), r#""""#);
    }
}
