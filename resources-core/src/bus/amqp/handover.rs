//! Defines the state that the link and the reader of a RabbitMQ subscription pass to each other.

use std::sync::{Arc, Mutex};

use bytes::Bytes;
use lapin::message::Delivery as AmqpDelivery;
use lapin::{Channel, Consumer};
use tokio::sync::oneshot;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use crate::bus::session::SessionError;

/// One session, as the link hands it to the reader.
#[derive(Debug)]
pub(super) struct Session {
    pub(super) number: u64,
    pub(super) channel: Channel,
    pub(super) consumer: Consumer,
    /// A delivery that the link already received while it checked where a stream resumes.
    pub(super) first: Option<AmqpDelivery>,
    /// Cancelled when the session ends. Its remaining messages will be delivered again.
    pub(super) over: CancellationToken,
    /// Reports to the link how the consumer ended; used once.
    pub(super) broken: Option<oneshot::Sender<SessionError>>,
    /// Deliveries up to this tag were acknowledged. Tags count from 1.
    pub(super) acknowledged: u64,
    /// Deliveries up to this tag are to be acknowledged.
    pub(super) due: u64,
    /// When the oldest unsent acknowledgement became due.
    pub(super) due_since: Instant,
}

/// The offset and body of the last stream message that the reader took. The body is kept because
/// its fingerprint is only needed after a reconnect.
pub(super) type LastRead = Arc<Mutex<Option<(u64, Bytes)>>>;
