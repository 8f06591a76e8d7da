//! Hands messages over from the live view, the part of the web server that feeds the dashboard, to
//! history. Both need every message of the stream of analyses.
//!
//! A second subscription would mean extra work for both the broker and this server. So history
//! takes its messages from this queue, already decoded, for as long as it keeps up. It is then
//! *joined* to the queue. The live view never waits for history: when the queue is full, the oldest
//! messages are dropped. History must then read them from the stream itself before it can
//! [`join`](Handover::join) again.
//!
//! The queue always holds a contiguous part of the stream. History joins at a message that both
//! sides have, identified by offset and fingerprint. Offsets alone are not enough: NATS may skip
//! offsets, and a recreated stream reuses them.

use std::collections::VecDeque;
use std::sync::{Mutex, PoisonError};

use bytes::Bytes;
use resources_core::bus::{Delivery, Position};
use resources_model::contract::{AnalysedSample, AnalysisMessage};
use tokio::sync::Notify;

use crate::service_metrics::METRICS;

/// The memory limit for waiting messages. It holds what 10,000 hosts send in about four seconds.
const MAX_BYTES: usize = 128 << 20;

/// How long a message may wait. This bounds the queue on a small hub, which never reaches
/// [`MAX_BYTES`].
const MAX_WAIT_MS: u64 = 10_000;

/// History takes messages from the queue in *chunks* of about this much memory.
const CHUNK_BYTES: usize = 1 << 20;

/// A message of the stream of analyses.
#[derive(Debug)]
pub struct Received {
    pub topic: Box<str>,
    pub body: Bytes,
    pub offset: Option<u64>,
    /// The message's samples, if the live view has decoded them from `body`.
    pub decoded: Option<Box<AnalysisMessage>>,
}

impl From<Delivery> for Received {
    fn from(Delivery { topic, body, offset, .. }: Delivery) -> Self {
        Self { topic, body, offset, decoded: None }
    }
}

impl Received {
    pub fn position(&self) -> Option<Position> {
        self.offset.map(|offset| Position::of(offset, &self.body))
    }

    /// Estimates the message's memory. Decoded texts and lists take twice as much as their JSON.
    fn bytes(&self) -> usize {
        let samples = self.decoded.as_ref().map_or(1, |message| message.earlier.len() + 1);
        3 * self.body.len() + samples * size_of::<AnalysedSample>()
    }
}

/// A bounded queue from the live view to history.
#[derive(Debug, Default)]
pub struct Handover {
    queue: Mutex<Queue>,
    changed: Notify,
}

#[derive(Debug, Default)]
struct Queue {
    /// Each message with the time at which it was read, in milliseconds.
    messages: VecDeque<(u64, Received)>,
    bytes: usize,
    /// Whether history has every message that precedes the queue.
    is_joined: bool,
}

impl Handover {
    /// Appends the message that follows the last one in the stream.
    pub fn push(&self, message: Received, now_ms: u64) {
        self.change(|queue| {
            queue.bytes += message.bytes();
            queue.messages.push_back((now_ms, message));
            while queue.is_over_limit(now_ms) {
                queue.is_joined = false;
                queue.pop();
            }
        });
        self.changed.notify_one();
    }

    /// Empties the queue, because the next message will not directly follow the last one.
    pub fn interrupt(&self) {
        self.change(|queue| *queue = Queue::default());
        self.changed.notify_one();
    }

    /// Lets history continue from this queue after the message at `last`. Returns `false` if the
    /// queue does not have that message.
    pub fn join(&self, last: Position) -> bool {
        self.change(|queue| {
            // A recreated stream starts its offsets again, so for a few seconds the queue may be
            // unsorted. The binary search can then miss the message, which only delays the join.
            let found = queue.messages.binary_search_by_key(&Some(last.offset), |(_, m)| m.offset);
            let is_last = |at: &usize| queue.messages[*at].1.position() == Some(last);
            let Some(at) = found.ok().filter(is_last) else { return false };
            for _ in 0..=at {
                queue.pop();
            }
            queue.is_joined = true;
            true
        })
    }

    /// The next chunk, which may be empty. Returns `None` when messages were dropped that history
    /// has not seen, so that it must join again.
    pub fn take(&self) -> Option<Vec<Received>> {
        self.change(|queue| {
            let (mut chunk, before) = (queue.is_joined.then(Vec::new)?, queue.bytes);
            while before - queue.bytes < CHUNK_BYTES
                && let Some(message) = queue.pop()
            {
                chunk.push(message);
            }
            Some(chunk)
        })
    }

    /// Resolves when the live view has changed the queue since the last call.
    pub async fn changed(&self) {
        self.changed.notified().await;
    }

    fn change<T>(&self, change: impl FnOnce(&mut Queue) -> T) -> T {
        // No code panics halfway through a change, so a poisoned lock is safe to use.
        let mut queue = self.queue.lock().unwrap_or_else(PoisonError::into_inner);
        let before = queue.waiting();
        let outcome = change(&mut queue);
        METRICS.waiting.add(queue.waiting() - before);
        outcome
    }
}

impl Queue {
    /// Whether the oldest message must be dropped. The limits are halved while history is not
    /// joined, so that the queue has room to spare when history joins. With a full queue, the next
    /// message would make history fall behind again.
    fn is_over_limit(&self, now_ms: u64) -> bool {
        let halvings = u8::from(!self.is_joined);
        self.messages.front().is_some_and(|(read_ms, _)| {
            self.bytes > MAX_BYTES >> halvings
                || now_ms.abs_diff(*read_ms) > MAX_WAIT_MS >> halvings
        })
    }

    fn pop(&mut self) -> Option<Received> {
        let (_, message) = self.messages.pop_front()?;
        self.bytes -= message.bytes();
        Some(message)
    }

    fn waiting(&self) -> i64 {
        if self.is_joined { self.messages.len().try_into().unwrap_or(i64::MAX) } else { 0 }
    }
}

#[cfg(test)]
mod tests;
