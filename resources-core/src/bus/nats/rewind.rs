//! Repairs the consumer of a queue whose sequence went back.
//!
//! Killed just when a queue becomes empty, a server such as 2.10.27 forgets its last sequence:
//! <https://github.com/nats-io/nats-server/issues/6600>. New messages get numbers that the consumer has
//! acknowledged already, and it skips them.

use std::time::Duration;

use serde::Deserialize;
use serde_json::Value;
use tokio::time::sleep;

use super::api::{self, ApiError, StreamInfo};
use super::connection::Connection;
use crate::bus::session::SessionError;

/// The server removes a message a moment after its acknowledgement, so a suspicion must last this long.
const CONFIRM_AFTER: Duration = Duration::from_secs(1);

#[derive(Debug, Deserialize)]
struct Consumer {
    config: Value,
    delivered: Place,
    /// All messages up to here are acknowledged.
    ack_floor: Place,
}

#[derive(Debug, Deserialize)]
struct Place {
    stream_seq: u64,
}

/// Creates the consumer `name` of `stream` again, with its settings, if it would skip messages. A work
/// queue keeps its messages meanwhile; a listener with a name goes on with new ones.
pub(super) async fn repair(
    connection: &Connection,
    stream: &str,
    name: &str,
) -> Result<(), SessionError> {
    let config = match config_if_ahead(connection, stream, name).await {
        Ok(Some(config)) => config,
        Err(ApiError::Session(error)) => return Err(error),
        // This login may not look, or another reader repairs it.
        Ok(None) | Err(_) => return Ok(()),
    };
    tracing::warn!(
        "the consumer `{name}` is ahead of the stream `{stream}` after a crash of the server, and is \
         created again; update nats-server"
    );
    api::run(connection, &format!("CONSUMER.DELETE.{stream}.{name}"), &Value::Null).await?;
    Ok(api::put_consumer(connection, stream, name, &config).await?)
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
        // Other streams keep acknowledged messages.
        let has_skipped = config["retention"] == "workqueue"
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
