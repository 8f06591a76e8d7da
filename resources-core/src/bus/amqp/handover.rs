//! What the link of a subscription hands to its reader, and the reader back.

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
    /// A delivery that was taken to see where a stream goes on.
    pub(super) first: Option<AmqpDelivery>,
    /// Cancelled when the session is over: what is left of it will be delivered again.
    pub(super) over: CancellationToken,
    /// Reports to the link how the consumer ended; used once.
    pub(super) broken: Option<oneshot::Sender<SessionError>>,
    /// Deliveries up to this tag were acknowledged. Tags count from 1.
    pub(super) acknowledged: u64,
    /// Deliveries up to this tag are to be acknowledged.
    pub(super) due: u64,
    /// When the first of them became due.
    pub(super) due_since: Instant,
}

/// The last message of a stream that the reader has, with its offset. Kept whole, as its fingerprint
/// is needed only after a reconnect.
pub(super) type LastRead = Arc<Mutex<Option<(u64, Bytes)>>>;
