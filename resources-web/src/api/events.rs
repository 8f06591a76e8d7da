//! Publishes the events that users cause: acknowledgements, silences and removals of hosts.
//!
//! An event takes effect only when the server reads it back from the broker's stream. So all web
//! servers apply the same events, and none of them misses one.

use std::time::Duration;

use resources_core::bus::{Message, PublishError};
use resources_model::contract::{HostName, Kind, RoutingKey, Topic, TraceParent};
use serde::Serialize;
use tokio::time::timeout;

use crate::error::{ApiError, ApiResult};
use crate::state::AppState;

/// The API reference's note that an event takes effect a moment after the response.
#[cfg(test)]
pub(super) const TAKES_EFFECT: &str = "The request is published as an event. It takes effect on \
    all web servers when they read the event from the broker, a moment after the response.";

/// How long the broker may take to confirm.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(5);

/// Publishes `event` about `host`, and waits for the broker's confirm.
pub(super) async fn publish<T: Serialize>(
    state: &AppState,
    host: HostName,
    kind: Kind,
    event: &T,
    timestamp_ms: u64,
) -> ApiResult<()> {
    let topic = Topic::from(RoutingKey::new(host, kind));
    let message = Message::json(topic, event, timestamp_ms, TraceParent::begin())
        .map_err(ApiError::bad_request)?;
    // Retrying is safe, because an event that arrives twice counts once.
    let publisher = state.bus.publisher();
    let publishing = publisher.publish_until_confirmed(&message);
    let reason = match timeout(CONFIRM_TIMEOUT, publishing).await {
        Ok(Ok(())) => return Ok(()),
        Ok(Err(PublishError::Unroutable(_))) => {
            "the broker has no stream of alerts; restart the server, which declares it"
        }
        Ok(Err(PublishError::Closed)) => "the server is stopping; try again in a moment",
        Ok(Err(_)) | Err(_) => {
            "the broker did not confirm within 5 s, so the change may be lost; try again when the \
             link is up, and check that this server's credentials may publish it"
        }
    };
    Err(ApiError::unavailable(reason))
}
