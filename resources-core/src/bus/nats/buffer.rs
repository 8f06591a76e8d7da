//! Holds the messages of a NATS subscription from their arrival until their acknowledgement. The
//! subscription's background task (the *link*) adds messages, and the code that holds the
//! subscription (the *reader*) takes them. This module does no I/O.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard};

use async_nats::Subject;
use bytes::Bytes;
use resources_service::lock;
use tokio::sync::Notify;

use crate::bus::topology::{PATTERNS_MAX_BYTES, PATTERNS_MAX_MESSAGES};
use crate::bus::{Delivery, Position, Receipt};

/// The prefetch slot that a message from a JetStream consumer occupies until it is acknowledged.
#[derive(Debug)]
pub(super) struct Claim {
    /// The index of the `Pull` that delivered the message. A subscription has one `Pull` for each
    /// consumer.
    pub(super) pull: usize,
    /// The subject to which the acknowledgement is sent. It is `None` for analyses and alerts that
    /// are read from a position, because the server expects no acknowledgement for those.
    pub(super) reply: Option<Subject>,
}

/// A message moves from `waiting` to `taken` and then to `acknowledged`.
#[derive(Debug, Default)]
pub(super) struct Buffer {
    /// Counts the *sessions*: the link's connections to the server. A receipt is valid only in its
    /// own session.
    session: u64,
    /// The tag (the serial number in a receipt) of the last message that the reader took.
    last_tag: u64,
    /// The messages that the reader has not taken yet. Those from a consumer have a claim, and the
    /// prefetch limits their number. The others have no claim, and [`push_live`](Self::push_live)
    /// limits their number.
    waiting: VecDeque<(Delivery, Option<Claim>)>,
    waiting_bytes: usize,
    /// The unacknowledged messages that the reader has taken, by tag; at most the prefetch.
    taken: VecDeque<(u64, Option<Claim>)>,
    /// The acknowledgements that the link has not sent yet.
    acknowledged: Vec<Claim>,
    /// The offset and body of the last stream message that the reader took. The body is kept
    /// instead of its fingerprint, so that the fingerprint is only computed after a reconnect.
    last_read: Option<(u64, Bytes)>,
    pub(super) is_closed: bool,
}

impl Buffer {
    pub(super) fn push(&mut self, delivery: Delivery, claim: Option<Claim>) {
        self.waiting_bytes += delivery.body.len();
        self.waiting.push_back((delivery, claim));
    }

    /// Adds a message that arrived as it was published, rather than from a consumer. Returns
    /// whether older messages were dropped for it.
    pub(super) fn push_live(&mut self, delivery: Delivery) -> bool {
        self.push(delivery, None);
        let is_above = |count: usize, limit| i64::try_from(count).is_ok_and(|count| count > limit);
        let mut has_dropped = false;
        while is_above(self.waiting.len(), PATTERNS_MAX_MESSAGES)
            || is_above(self.waiting_bytes, PATTERNS_MAX_BYTES)
        {
            has_dropped = self.pop().is_some();
        }
        has_dropped
    }

    fn pop(&mut self) -> Option<(Delivery, Option<Claim>)> {
        self.waiting.pop_front().inspect(|(delivery, _)| self.waiting_bytes -= delivery.body.len())
    }

    /// The next message, unless the reader has `prefetch` unacknowledged ones.
    pub(super) fn take(&mut self, prefetch: usize) -> Option<Delivery> {
        if self.is_closed || self.taken.len() >= prefetch {
            return None;
        }
        let (mut delivery, claim) = self.pop()?;
        self.last_tag += 1;
        delivery.receipt = Receipt { session: self.session, tag: self.last_tag };
        self.taken.push_back((self.last_tag, claim));
        if let Some(offset) = delivery.offset {
            self.last_read = Some((offset, delivery.body.clone()));
        }
        Some(delivery)
    }

    pub(super) fn acknowledge_through(&mut self, receipt: Receipt) {
        if receipt.session == self.session {
            let count = self.taken.partition_point(|(tag, _)| *tag <= receipt.tag);
            self.acknowledged.extend(self.taken.drain(..count).filter_map(|(_, claim)| claim));
        }
    }

    /// Acknowledges one message. Returns whether it belongs to the current session.
    pub(super) fn acknowledge_one(&mut self, receipt: Receipt) -> bool {
        let at = self.taken.binary_search_by_key(&receipt.tag, |(tag, _)| *tag).ok();
        let taken =
            at.filter(|_| receipt.session == self.session).and_then(|at| self.taken.remove(at));
        taken.map(|(_, claim)| self.acknowledged.extend(claim)).is_some()
    }

    pub(super) fn has_acknowledged(&self) -> bool {
        !self.acknowledged.is_empty()
    }

    pub(super) fn take_acknowledged(&mut self) -> impl Iterator<Item = Claim> {
        self.acknowledged.drain(..)
    }

    /// The reply subjects of the unacknowledged messages, oldest first.
    pub(super) fn unacknowledged(&self) -> impl Iterator<Item = &Subject> {
        let taken = self.taken.iter().map(|(_, claim)| claim);
        let claims = taken.chain(self.waiting.iter().map(|(_, claim)| claim));
        claims.filter_map(|claim| claim.as_ref()?.reply.as_ref())
    }

    /// Invalidates all receipts, and forgets the messages that the server will deliver again.
    pub(super) fn end_session(&mut self) {
        self.session += 1;
        self.taken.clear();
        self.acknowledged.clear();
        self.waiting.retain(|(_, claim)| claim.is_none());
        self.waiting_bytes = self.waiting.iter().map(|(delivery, _)| delivery.body.len()).sum();
    }

    /// The position of the last message of a stream that the reader took since the last call.
    pub(super) fn take_position(&mut self) -> Option<Position> {
        self.last_read.take().map(|(offset, body)| Position::of(offset, &body))
    }
}

/// The state that the reader and the link share.
#[derive(Debug, Default)]
pub(super) struct Shared {
    buffer: Mutex<Buffer>,
    /// Notified when the link has changed the buffer.
    pub(super) for_reader: Notify,
    /// Notified when the reader has acknowledged.
    pub(super) for_link: Notify,
}

impl Shared {
    pub(super) fn buffer(&self) -> MutexGuard<'_, Buffer> {
        lock(&self.buffer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bus::Message;
    use resources_model::contract::{Topic, TraceParent};

    fn delivery(timestamp_ms: u64, body: Bytes) -> Delivery {
        let topic = Topic::new("event").unwrap();
        Delivery::from(&Message { topic, body, timestamp_ms, trace: TraceParent::begin() })
    }

    #[test]
    fn a_slow_listener_loses_its_oldest_messages() {
        let (mut buffer, mebibyte) = (Buffer::default(), Bytes::from(vec![0; 1 << 20]));
        let dropped = (0..260).filter(|at| buffer.push_live(delivery(*at, mebibyte.clone())));
        assert_eq!(dropped.count(), 4);
        buffer.end_session();
        assert_eq!(buffer.take(1).unwrap().timestamp_ms, Some(4));
    }

    #[test]
    fn a_receipt_of_an_earlier_session_acknowledges_nothing() {
        let mut buffer = Buffer::default();
        let receive = |buffer: &mut Buffer| {
            let claim = Claim { pull: 0, reply: Some("ack".into()) };
            buffer.push(delivery(0, Bytes::new()), Some(claim));
            buffer.take(10).unwrap().receipt
        };
        let old = receive(&mut buffer);
        buffer.end_session();
        let new = receive(&mut buffer);
        buffer.acknowledge_through(old);
        assert!(!buffer.acknowledge_one(old) && !buffer.has_acknowledged());
        assert!(buffer.acknowledge_one(new) && buffer.has_acknowledged());
    }
}
