//! Implements one queue or stream of the in-process broker.

use std::collections::VecDeque;

use resources_model::clock::now_ms;

use crate::bus::{Delivery, Pattern, Start};

/// The maximum total size of the bodies in a queue.
const MAX_BYTES: usize = 16 << 20;

/// Messages in order, each with its offset. When it is full the oldest are dropped.
#[derive(Debug, Default)]
pub(super) struct MemoryQueue {
    /// The patterns that the queue is bound to.
    patterns: Vec<Pattern>,
    /// The messages, each with the time of publishing in milliseconds since the Unix epoch.
    messages: VecDeque<(u64, Delivery)>,
    bytes: usize,
    next_offset: u64,
}

impl MemoryQueue {
    /// Binds the queue to more patterns.
    pub(super) fn bind(&mut self, patterns: impl IntoIterator<Item = Pattern>) {
        for pattern in patterns {
            if !self.patterns.contains(&pattern) {
                self.patterns.push(pattern);
            }
        }
    }

    pub(super) fn takes(&self, topic: &str) -> bool {
        self.patterns.iter().any(|pattern| pattern.matches(topic))
    }

    /// Appends a message, and returns the messages that were evicted for it.
    pub(super) fn push(&mut self, delivery: Delivery) -> Vec<Delivery> {
        self.bytes += delivery.body.len();
        let offset = Some(self.next_offset);
        self.next_offset += 1;
        self.messages.push_back((now_ms(), Delivery { offset, ..delivery }));
        let mut dropped = Vec::new();
        while self.bytes > MAX_BYTES {
            dropped.extend(self.pop());
        }
        dropped
    }

    /// Takes the oldest message out.
    pub(super) fn pop(&mut self) -> Option<Delivery> {
        let (_, delivery) = self.messages.pop_front()?;
        self.bytes -= delivery.body.len();
        Some(delivery)
    }

    /// Requeues messages that were delivered but not acknowledged, in their original order.
    pub(super) fn give_back(&mut self, unacknowledged: VecDeque<Delivery>) {
        for delivery in unacknowledged.into_iter().rev() {
            self.bytes += delivery.body.len();
            self.messages.push_front((now_ms(), Delivery { redelivered: true, ..delivery }));
        }
    }

    /// The message at `offset`, or the oldest one if that has been evicted.
    pub(super) fn at(&self, offset: u64) -> Option<&Delivery> {
        let (_, first) = self.messages.front()?;
        let index = usize::try_from(offset.saturating_sub(first.offset?)).ok()?;
        self.messages.get(index).map(|(_, delivery)| delivery)
    }

    /// The offset at which a reader begins.
    pub(super) fn offset_of(&self, start: Start) -> u64 {
        match start {
            Start::Next => self.next_offset,
            Start::First => 0,
            // Continue after `last` only if the queue still has that very message. It may have been
            // evicted, or `last` may be from before a restart of the program. In both cases, begin
            // with the oldest message.
            Start::After(last) => match self.at(last.offset) {
                Some(delivery) if delivery.position() == Some(last) => last.offset + 1,
                _ => 0,
            },
            Start::Ago(ago) => {
                let ago_ms = u64::try_from(ago.as_millis()).unwrap_or(u64::MAX);
                let since_ms = now_ms().saturating_sub(ago_ms);
                let first = self.messages.iter().find(|(at_ms, _)| *at_ms >= since_ms);
                first.and_then(|(_, delivery)| delivery.offset).unwrap_or(self.next_offset)
            }
        }
    }
}
