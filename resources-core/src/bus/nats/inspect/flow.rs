//! Checks whether a NATS server accepts messages, or whether a stream or its store is full.

use std::time::Duration;

use async_nats::HeaderMap;
use bytes::Bytes;
use resources_model::remedy;
use tokio::time::timeout;

use crate::bus::findings::Flow;
use crate::bus::nats::api::{self, ApiError, StreamInfo};
use crate::bus::nats::connection::{Connection, RequestError};
use crate::bus::nats::declare;
use crate::bus::nats::store::{NotStored, Outgoing};
use crate::bus::nats::subjects::{Stream, copy_subject};
use crate::bus::session::SessionError;

/// A stream with less free space than this counts as full.
const FULL_WITHIN_BYTES: u64 = 8_192;

/// The listener name in the subject of the probe message. No real listener can have this name.
const NO_LISTENER: &str = "+";

/// How long the server may take to confirm the probe message.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(10);

/// Checks the streams that refuse messages when they are full, and then the store.
pub(super) async fn check(connection: &Connection) -> Result<Flow, ApiError> {
    let names = connection.names();
    let mut takes_probe = false;
    for (stream, readers) in [(Stream::MEASURES, "an analyzer"), (Stream::Events, "its listeners")]
    {
        let name = stream.name(names);
        let Some(found) = api::stream(connection, &name).await? else { continue };
        if let Some(limit) = reached_limit(&found) {
            return Ok(Flow::HeldBack(remedy::join(
                &format!("the stream `{name}` is full"),
                &format!("start {readers}, or raise its {limit}"),
            )));
        }
        takes_probe = stream == Stream::Events
            && declare::fault(&declare::config(stream, names), &found.config).is_none();
    }
    if takes_probe { probe(connection).await } else { Ok(Flow::Free) }
}

fn reached_limit(StreamInfo { config, state, .. }: &StreamInfo) -> Option<&'static str> {
    let needs = [("max_bytes", state.bytes + FULL_WITHIN_BYTES), ("max_msgs", state.messages + 1)];
    let is_reached = |(limit, needed): &(&str, u64)| {
        config[limit].as_u64().is_some_and(|limit| (1..*needed).contains(&limit))
    };
    needs.into_iter().find(is_reached).map(|(limit, _)| limit)
}

/// The server reports a full store only to publishers. So this publishes an event for a listener
/// that does not exist, which the stream of events confirms and drops.
async fn probe(connection: &Connection) -> Result<Flow, ApiError> {
    let subject = copy_subject(connection.names(), NO_LISTENER, "probe");
    let body = Bytes::from_static(b"{}");
    let probe = Outgoing { subject: subject.as_str().into(), headers: HeaderMap::new(), body };
    match timeout(CONFIRM_TIMEOUT, probe.store(connection)).await {
        Ok(Ok(())) => Ok(Flow::Free),
        Ok(Err(NotStored::NotAccepted(description))) => {
            Ok(Flow::HeldBack(format!("its store is full or cannot be written ({description})")))
        }
        Ok(Err(NotStored::NoReply(RequestError::Denied))) => {
            Err(ApiError::Denied(connection.denial(&subject)))
        }
        Ok(Err(NotStored::NoReply(RequestError::Broken))) => Err(connection.reason().into()),
        _ => Err(SessionError::unreachable("the stream of events confirms no message").into()),
    }
}
