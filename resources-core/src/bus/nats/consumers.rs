//! Manages durable consumers, which share the messages of a stream among their readers.

use std::time::Duration;

use resources_model::remedy;
use serde_json::{Value, json};

use super::api::{self, ApiError, Stored, nanoseconds};
use super::connection::Connection;
use super::headers::are_readable;
use super::store::Outgoing;
use super::subjects::{breaks_subject, stored_key};
use crate::bus::session::SessionError;
use crate::bus::{Delivery, Receipt};

/// The names of the consumers of measures and of rejected messages.
pub(super) const ANALYZERS: &str = "analyzers";
pub(super) const REJECTED_READERS: &str = "readers";

/// How long the messages of a dead reader wait for redelivery. A running reader keeps extending
/// this deadline.
pub(super) const ACK_WAIT: Duration = Duration::from_secs(10);

/// The limit on unacknowledged messages of all readers together. It exceeds the largest prefetch.
const MAX_ACK_PENDING: u32 = 100_000;

/// The limit on open pull requests of all readers together. Each reader has about 2.
const MAX_WAITING: u32 = 4_096;

/// The maximum number of unreadable messages that are rejected each time a reader connects.
const MAX_UNREADABLE: usize = 1_000;

/// The configuration of a new consumer. It sets no limit on deliveries (`max_deliver`), because at
/// that limit the server would keep a message but deliver it to nobody. Instead, readers reject a
/// message that was delivered too often.
pub(super) fn config(name: &str) -> Value {
    json!({
        "durable_name": name,
        "deliver_policy": "all",
        "ack_policy": "explicit",
        "ack_wait": nanoseconds(ACK_WAIT),
        "max_deliver": -1,
        "max_ack_pending": MAX_ACK_PENDING,
        "max_waiting": MAX_WAITING,
    })
}

/// Creates a consumer of all messages of `stream`, unless it exists. Creating it again would
/// replace an operator's settings.
pub(super) async fn declare(
    connection: &Connection,
    stream: &str,
    name: &str,
) -> Result<(), SessionError> {
    match api::consumer(connection, stream, name).await {
        Ok(Some(found)) => check(stream, name, &found.config),
        Ok(None) => Ok(api::put_consumer(connection, stream, name, &config(name)).await?),
        // The user may not query the consumer. If it is missing, reading will fail later.
        Err(ApiError::Denied(_)) => Ok(()),
        Err(error) => Err(error.into()),
    }
}

/// Fails if an existing consumer has settings that would lose or duplicate messages.
pub(super) fn check(stream: &str, name: &str, config: &Value) -> Result<(), SessionError> {
    let fault = if config["ack_policy"] != "explicit" {
        "needs no acknowledgement of each message"
    } else if config["max_deliver"].as_i64().is_some_and(|limit| limit > 0) {
        "has a max_deliver, past which messages reach nobody"
    } else if config["ack_wait"].as_u64().is_some_and(|wait| wait < nanoseconds(ACK_WAIT)) {
        "has an ack_wait below 10s, which delivers messages twice"
    } else {
        return Ok(());
    };
    Err(SessionError::Refused(remedy::join(
        &format!("the consumer `{name}` of the stream `{stream}` {fault}"),
        "change it with `nats consumer edit`, or delete it and it is created again",
    )))
}

/// Moves the oldest message of a queue to the rejected queue if the client library cannot parse it,
/// and repeats that with the next one. Such a message breaks the connection of every reader that
/// gets it, before the reader can reject it. Checking only the oldest message is enough: an
/// unreadable message is never acknowledged, so it soon becomes the oldest.
pub(super) async fn reject_unreadable(
    connection: &Connection,
    stream: &str,
) -> Result<(), SessionError> {
    for _ in 0..MAX_UNREADABLE {
        match reject_oldest_if_unreadable(connection, stream).await {
            Ok(true) => {}
            Err(ApiError::Session(error)) => return Err(error),
            // The user may lack the permission, or another reader was faster.
            Ok(false) | Err(_) => break,
        }
    }
    Ok(())
}

async fn reject_oldest_if_unreadable(
    connection: &Connection,
    stream: &str,
) -> Result<bool, ApiError> {
    let state = api::existing_stream(connection, stream).await?.state;
    if state.messages == 0 {
        return Ok(false);
    }
    let oldest = api::message(connection, stream, state.first_seq).await?;
    let is_unreadable =
        |oldest: &Stored| !are_readable(&oldest.headers) || oldest.subject.contains(breaks_subject);
    let Some(oldest) = oldest.filter(is_unreadable) else { return Ok(false) };
    let delivery = Delivery {
        topic: stored_key(connection.names(), &oldest.subject),
        body: oldest.body,
        timestamp_ms: None,
        trace: None,
        redelivered: true,
        offset: None,
        rejection: None,
        receipt: Receipt { session: 0, tag: 0 },
    };
    let reason = "its headers or its subject cannot be read";
    if Outgoing::rejected(connection, &delivery, reason).store(connection).await.is_err() {
        return Ok(false);
    }
    let topic = &delivery.topic;
    tracing::warn!(?topic, "rejected a message on {topic:?}: {reason}");
    let request = format!("STREAM.MSG.DELETE.{stream}");
    api::run(connection, &request, &json!({ "seq": state.first_seq, "no_erase": true })).await?;
    Ok(true)
}
