//! Repairs the consumer of a queue whose sequence numbers went backwards.
//!
//! A server such as 2.10.27 forgets a queue's last sequence if it is killed just when the queue
//! becomes empty: <https://github.com/nats-io/nats-server/issues/6600>. New messages then get
//! numbers that the consumer has already acknowledged, so it skips them.

use std::time::Duration;

use serde::Deserialize;
use serde_json::Value;
use tokio::time::sleep;

use super::api::{self, ApiError, ConsumerInfo, StreamInfo};
use super::connection::Connection;
use super::stream::{Begin, READER_PREFIX, close, open};
use super::subjects::Stream;
use crate::bus::session::SessionError;

/// How long a consumer must seem to skip messages before it is repaired. A healthy consumer can
/// briefly look the same, because the server removes an acknowledged message with a short delay.
const CONFIRM_AFTER: Duration = Duration::from_secs(1);

#[derive(Debug, Deserialize)]
struct Consumer {
    config: Value,
    created: String,
    delivered: SequenceInfo,
    /// All messages up to here are acknowledged.
    ack_floor: SequenceInfo,
}

#[derive(Debug, Deserialize)]
struct SequenceInfo {
    stream_seq: u64,
}

/// Recreates the consumer `name` of `stream` with the same settings, if it would skip messages. A
/// work queue keeps its messages while the consumer is gone. So does the stream of events for its
/// only listener. One of several continues with the events that are published afterwards, as the
/// stored ones may only be waiting for the others.
pub(super) async fn repair(
    connection: &Connection,
    stream: &str,
    name: &str,
) -> Result<(), SessionError> {
    let mut config = match config_if_ahead(connection, stream, name).await {
        Ok(Some(config)) => config,
        Err(ApiError::Session(error)) => return Err(error),
        // The user may lack the permission, or another reader is repairing it.
        Ok(None) | Err(_) => return Ok(()),
    };
    tracing::warn!(
        "the consumer `{name}` is ahead of the stream `{stream}` after a crash of the server, and is \
         created again; update nats-server"
    );
    let mut holder = None;
    if is_events(connection, stream) {
        if has_one_listener(connection, stream).await? {
            // That stream deletes an event together with its last consumer, so an idle reader holds
            // them meanwhile.
            holder = open(connection, stream.to_owned(), Begin::First, 1).await.ok();
        }
        config["deliver_policy"] = if holder.is_some() { "all" } else { "new" }.into();
    }
    // Another process may be just ahead with the same repair.
    api::find::<Value>(connection, &format!("CONSUMER.DELETE.{stream}.{name}"), &Value::Null)
        .await?;
    api::put_consumer(connection, stream, name, &config).await?;
    if let Some(holder) = holder {
        close(connection, &holder).await;
    }
    Ok(())
}

/// Where the missing consumer of a named listener begins. It takes over the stored events if they
/// are held for a repair, which another process is doing or did not finish, or if they have no
/// consumer at all, because the server lost it.
pub(super) async fn deliver_policy(
    connection: &Connection,
    stream: &str,
) -> Result<&'static str, ApiError> {
    if !is_events(connection, stream) || connection.is_in_cluster() {
        return Ok("new");
    }
    let consumers = api::consumers(connection, stream).await?;
    Ok(if consumers.is_empty() || consumers.iter().any(is_holder) { "all" } else { "new" })
}

fn is_events(connection: &Connection, stream: &str) -> bool {
    stream == Stream::Events.name(connection.names())
}

/// Nothing else opens a reader on the stream of events. The server removes one that is left behind,
/// and its events with it.
fn is_holder(consumer: &ConsumerInfo) -> bool {
    consumer.config["name"].as_str().is_some_and(|name| name.starts_with(READER_PREFIX))
}

/// Never true in a cluster, whose list of consumers can be incomplete.
async fn has_one_listener(connection: &Connection, events: &str) -> Result<bool, ApiError> {
    let consumers = api::consumers(connection, events).await?;
    Ok(!connection.is_in_cluster()
        && consumers.iter().filter(|consumer| !is_holder(consumer)).count() <= 1)
}

async fn config_if_ahead(
    connection: &Connection,
    stream: &str,
    name: &str,
) -> Result<Option<Value>, ApiError> {
    let request = format!("CONSUMER.INFO.{stream}.{name}");
    let before: Consumer = api::call(connection, &request, &Value::Null).await?;
    let is_ahead_of_stream = async |consumer: &Consumer| {
        let StreamInfo { config, state, .. } = api::existing_stream(connection, stream).await?;
        // A queue removes the messages that its only consumer has acknowledged. So if it still has a
        // message that counts as acknowledged, the consumer has skipped that message.
        let has_skipped = state.messages > 0
            && state.first_seq <= consumer.ack_floor.stream_seq
            && (config["retention"] == "workqueue"
                || is_events(connection, stream) && has_one_listener(connection, stream).await?);
        Ok::<_, ApiError>(has_skipped || state.last_seq < consumer.delivered.stream_seq)
    };
    if !is_ahead_of_stream(&before).await? {
        return Ok(None);
    }
    sleep(CONFIRM_AFTER).await;
    if !is_ahead_of_stream(&before).await? {
        return Ok(None);
    }
    // Another process may have repaired it meanwhile.
    let after: Consumer = api::call(connection, &request, &Value::Null).await?;
    Ok((after.created == before.created).then_some(after.config))
}
