//! Events that users send: acknowledgements and silences.
//!
//! An event is published, and counts once it comes back through the stream of alerts. So all servers
//! agree, and none loses it.

use std::time::Duration;

use axum::body::Bytes;
use axum::extract::rejection::BytesRejection;
use axum::http::StatusCode;
use resources_core::bus::{Message, PublishError};
use resources_core::contract::{HostName, Kind, RoutingKey, Topic, TraceParent, parse_object};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::timeout;

use crate::access::{Arrival, NoVisitor, Visitor, Way};
use crate::error::ApiError;
use crate::state::AppState;

/// Most bytes of the body of a request, unless it changes settings.
pub(super) const MAX_BODY_BYTES: usize = 16 * 1024;

/// For the reference.
#[cfg(test)]
pub(super) const TAKES_EFFECT: &str = "The request becomes an event on the bus. It takes effect when \
    that comes back through the stream: a moment after the response, and on all web servers.";

/// How long the broker may take to confirm.
const CONFIRM_LIMIT: Duration = Duration::from_secs(5);

/// The body of a request, as JSON.
pub(super) fn read_body<T: DeserializeOwned>(
    body: Result<Bytes, BytesRejection>,
) -> Result<T, ApiError> {
    parse_object(&complete(body)?).map_err(ApiError::bad_request)
}

/// The same for a body that may have a password. The error does not quote it, and says what the body
/// must have: `fields`.
pub(super) fn read_secret_body<T: DeserializeOwned>(
    body: Result<Bytes, BytesRejection>,
    arrival: Arrival,
    fields: &str,
) -> Result<T, ApiError> {
    if arrival.way == Way::Plain {
        return Err(NoVisitor::NeedsHttps(arrival.peer).into());
    }
    serde_json::from_slice(&complete(body)?)
        .map_err(|_| ApiError::bad_request(format!("the body must be an object with {fields}")))
}

fn complete(body: Result<Bytes, BytesRejection>) -> Result<Bytes, ApiError> {
    body.map_err(|rejection| {
        ApiError::new(
            rejection.status(),
            format!(
                "the body of the request cannot be read, or has over {MAX_BODY_BYTES} bytes ({} for \
                 settings)",
                crate::defaults::MAX_BODY_BYTES
            ),
        )
    })
}

/// The name of the user: the one who is signed in, or whom the proxy names, else `by` of the request.
pub(super) fn user(
    state: &AppState,
    visitor: &Visitor,
    by: Option<Box<str>>,
) -> Result<Box<str>, ApiError> {
    match known_user(state, visitor)? {
        Some(name) => Ok(name),
        None => by.ok_or_else(|| ApiError::bad_request("by is missing: it is your name")),
    }
}

/// The name that the login or the proxy gives; `None` where nobody has to sign in and no proxy is to
/// name the user.
pub(super) fn known_user(
    state: &AppState,
    visitor: &Visitor,
) -> Result<Option<Box<str>>, ApiError> {
    match (&visitor.name, &state.settings.args.user_header) {
        (Some(name), _) => Ok(Some(name.clone())),
        (None, None) => Ok(None),
        (None, Some(header)) => {
            let sentence = format!("the header {header} does not name a user (--user-header)");
            Err(ApiError::new(StatusCode::FORBIDDEN, sentence))
        }
    }
}

/// Publishes `event` about `host`, and waits until the broker has it.
pub(super) async fn publish<T: Serialize>(
    state: &AppState,
    host: HostName,
    kind: Kind,
    event: &T,
    timestamp_ms: u64,
) -> Result<(), ApiError> {
    let topic = Topic::from(RoutingKey::new(host, kind));
    let message = Message::json(topic, event, timestamp_ms, TraceParent::begin())
        .map_err(ApiError::bad_request)?;
    // Retried until confirmed: an event that arrives twice counts once.
    let publisher = state.bus.publisher();
    let publishing = publisher.publish_until_confirmed(&message);
    let reason = match timeout(CONFIRM_LIMIT, publishing).await {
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
