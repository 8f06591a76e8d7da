//! Formats rejected messages as a table, or one message in full.

use std::fmt::Write as _;

use resources_core::bus::Delivery;

use super::message_id::MessageId;
use crate::output::{printable, time};

/// At most this many characters of a body are shown.
const MAX_BODY_CHARACTERS: usize = 4_000;

/// One line for each message: number, id, time, size, key and reason.
pub(super) fn list(messages: &[Delivery], more: bool) -> String {
    if messages.is_empty() {
        return "no messages were rejected\n".to_owned();
    }
    let key_width = messages.iter().map(|message| message.topic.len()).max().unwrap_or(0).max(3);
    let mut text = format!(
        "{:>5}  {:16}  {:20}  {:>7}  {:key_width$}  reason\n",
        "", "id", "time", "bytes", "key"
    );
    for (message, number) in messages.iter().zip(1..) {
        // Writing to a string does not fail.
        let _written = writeln!(
            text,
            "{number:>5}  {}  {:20}  {:>7}  {:key_width$}  {}",
            MessageId::of(message),
            time(message.timestamp_ms),
            message.body.len(),
            printable(&message.topic),
            reason(message)
        );
    }
    if more {
        text.push_str("there are more; see --limit\n");
    }
    text
}

/// Formats one message with its body.
pub(super) fn whole(message: &Delivery) -> String {
    let body = String::from_utf8_lossy(&message.body);
    let shown: String = body.chars().take(MAX_BODY_CHARACTERS).collect();
    let rest = if shown.len() < body.len() { "\n… (cut)" } else { "" };
    let lines: Vec<_> = shown.split('\n').map(printable).collect();
    let trace = message.trace.map_or_else(|| "-".to_owned(), |trace| trace.to_string());
    format!(
        "id      {}\nkey     {}\nreason  {}\ntime    {}\ntrace   {trace}\nbytes   {}\n\n{}{rest}\n",
        MessageId::of(message),
        printable(&message.topic),
        reason(message),
        time(message.timestamp_ms),
        message.body.len(),
        lines.join("\n"),
    )
}

fn reason(message: &Delivery) -> String {
    printable(message.rejection.as_deref().unwrap_or("no reason was given"))
}
