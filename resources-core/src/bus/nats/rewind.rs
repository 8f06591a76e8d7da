//! Repairs the consumer of a queue whose sequence numbers went backwards.
//!
//! A server such as 2.10.27 forgets a queue's last sequence if it is killed just when the queue
//! becomes empty: <https://github.com/nats-io/nats-server/issues/6600>. New messages then get
//! numbers that the consumer has already acknowledged, so it skips them.

use std::time::Duration;

use serde::Deserialize;
use serde_json::Value;
use tokio::time::sleep;

use super::api::{self, ApiError, StreamInfo};
use super::connection::Connection;
use super::stream::{close, locate, open};
use super::subjects::Stream;
use crate::bus::Start;
use crate::bus::session::SessionError;

/// How long a consumer must seem to skip messages before it is repaired. A healthy consumer can
/// briefly look the same, because the server removes an acknowledged message with a short delay.
const CONFIRM_AFTER: Duration = Duration::from_secs(1);

/// How old an event may be to count as skipped. An older one may be from before the crash, and only
/// wait for another listener.
const RECENT: Duration = Duration::from_mins(10);

#[derive(Debug, Deserialize)]
struct Consumer {
    config: Value,
    delivered: SequenceInfo,
    /// All messages up to here are acknowledged.
    ack_floor: SequenceInfo,
}

#[derive(Debug, Deserialize)]
struct SequenceInfo {
    stream_seq: u64,
}

/// Recreates the consumer `name` of `stream` with the same settings, if it would skip messages. A
/// work queue keeps its messages while the consumer is gone. A named listener gets the events of
/// the last [`RECENT`], and otherwise continues with the messages that are published afterwards.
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
    if stream == Stream::Events.name(connection.names()) {
        let begin = locate(connection, stream, "events", Start::Ago(RECENT)).await?;
        begin.set_in(&mut config);
        // That stream deletes an event together with its last consumer, so an idle reader holds
        // them meanwhile. A cluster refuses one.
        holder = open(connection, stream.to_owned(), begin, 1).await.ok();
    }
    api::run(connection, &format!("CONSUMER.DELETE.{stream}.{name}"), &Value::Null).await?;
    api::put_consumer(connection, stream, name, &config).await?;
    if let Some(holder) = holder {
        close(connection, &holder).await;
    }
    Ok(())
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
        let has_skipped = config["retention"] != "limits"
            && state.consumer_count == 1
            && state.messages > 0
            && state.first_seq <= consumer.ack_floor.stream_seq;
        Ok::<_, ApiError>(has_skipped || state.last_seq < consumer.delivered.stream_seq)
    };
    if !is_ahead_of_stream(&before).await? {
        return Ok(None);
    }
    sleep(CONFIRM_AFTER).await;
    Ok(is_ahead_of_stream(&before).await?.then_some(before.config))
}
