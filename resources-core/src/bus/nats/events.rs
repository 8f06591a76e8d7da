//! Publishes a plain event: a message whose routing key is neither `<host>.<kind>` nor the key of
//! the observer's reports.
//!
//! An event is confirmed only if a stream stores it, because ordinary NATS subscribers send no
//! confirm. The *stream of events* stores events for *named listeners*: subscriptions whose
//! messages are kept while they are not running. That stream cannot store every subject. For an
//! event that it cannot store, the sender publishes a *copy* for each listener that wants the
//! event, under a subject that belongs to the listener (see the module `listener`).

use std::pin::pin;
use std::time::Duration;

use tokio::sync::MutexGuard;
use tokio::time::sleep;

use super::api::{self, ApiError, texts};
use super::connection::{Connection, RequestError};
use super::headers::COPIED;
use super::listener::Listener;
use super::store::{NotStored, Outgoing, confirm};
use super::subjects::{Stream, copy_subject};
use super::wildcards::overlap;

/// How long to wait for a possible confirm if the user may not inspect the stream of events.
const UNKNOWN_CONFIRM_TIMEOUT: Duration = Duration::from_secs(2);

/// Publishes `event`. `gate` is the lock that keeps messages in order, and is released as soon as
/// the event is queued for sending. Succeeds when a stream has stored the event, or else when the
/// server has passed it to a subscriber.
pub(super) async fn publish(
    connection: &Connection,
    gate: MutexGuard<'_, ()>,
    mut event: Outgoing,
) -> Result<(), NotStored> {
    let stream = match api::stream(connection, &Stream::Events.name(connection.names())).await {
        Ok(found) => Some(found.map(|stream| stream.config).unwrap_or_default()),
        Err(ApiError::Denied(_)) => None,
        Err(error) => {
            connection.end(error.into());
            return Err(RequestError::Broken.into());
        }
    };
    let mut is_copied = false;
    if let Some(stream) = &stream {
        match copy(connection, &event, &Listener::all_in(stream)).await {
            Ok(copies) => {
                is_copied = copies > 0;
                event.headers.insert(COPIED, connection.names().exchange());
            }
            // This user may not publish copies. The event then lacks the header `COPIED`, so each
            // listener that is running will receive the event and store its own copy.
            Err(NotStored::NoReply(RequestError::Denied)) => {}
            Err(error) => return Err(error),
        }
    }
    // Whether the stream of events will store, and so confirm, the event itself. It is `None` if
    // this user may not inspect that stream.
    let is_stored =
        stream.map(|stream| texts(&stream["subjects"]).any(|taken| overlap(taken, &event.subject)));
    let mut confirmed = pin!(confirm(event.send(connection).await?));
    drop(gate);
    let passed_on = async {
        if is_stored.is_none() {
            sleep(UNKNOWN_CONFIRM_TIMEOUT).await;
        }
        // A round trip shows that the server has processed the event. Make two, because the library
        // reports a missing permission from a separate task, so that report may arrive after the
        // first reply.
        api::round_trip(connection).await?;
        api::round_trip(connection).await
    };
    let outcome = tokio::select! {
        biased;
        confirmed = &mut confirmed => confirmed,
        passed_on = passed_on, if is_stored != Some(true) => passed_on.map_err(|error| {
            connection.end(error);
            RequestError::Broken.into()
        }),
    };
    match outcome {
        // Nobody subscribes to the event's own subject, but the listeners have their copies.
        Err(NotStored::NoReply(RequestError::NoResponders)) if is_copied => Ok(()),
        outcome => outcome,
    }
}

/// Stores a copy of `event` for each of `listeners` that needs one; returns how many.
async fn copy(
    connection: &Connection,
    event: &Outgoing,
    listeners: &[Listener],
) -> Result<usize, NotStored> {
    let mut copies = 0;
    for listener in listeners.iter().filter(|listener| listener.needs_copy(&event.subject)) {
        event
            .copy(copy_subject(connection.names(), &listener.name, &event.subject))
            .store(connection)
            .await?;
        copies += 1;
    }
    Ok(copies)
}
