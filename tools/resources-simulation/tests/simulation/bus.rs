//! Simulates the broker in memory: the streams of analyses and alerts, and the queues of measures
//! and pings.

use std::collections::VecDeque;

use resources_core::bus::{Delivery, Message, Start};

/// For how many seconds a broker has a confirmed sample only in memory.
pub(crate) const UNWRITTEN: u64 = 30;

/// The retention of the two streams.
const ANALYSES_MS: u64 = 24 * 3_600_000;
const ALERTS_MS: u64 = 7 * ANALYSES_MS;

#[derive(Debug)]
pub(crate) struct Bus {
    pub(crate) analyses: Stream,
    pub(crate) alerts: Stream,
    /// Samples that wait for the analyzer.
    pub(crate) measures: Vec<Message>,
    /// Pings that the observer has not acknowledged.
    pub(crate) pings: Vec<Delivery>,
}

impl Bus {
    pub(crate) fn new() -> Self {
        let stream = |retention_ms| Stream { retention_ms, ..Stream::default() };
        let (measures, pings) = Default::default();
        Self { analyses: stream(ANALYSES_MS), alerts: stream(ALERTS_MS), measures, pings }
    }

    pub(crate) fn lose_data(&mut self) {
        let generation = self.alerts.generation + 1;
        *self = Self::new();
        (self.analyses.generation, self.alerts.generation) = (generation, generation);
    }
}

#[derive(Debug, Default)]
pub(crate) struct Stream {
    /// The retained messages, each with the time at which the broker received it.
    messages: VecDeque<(u64, Delivery)>,
    first_offset: u64,
    retention_ms: u64,
    /// How often the stream was lost and created again.
    generation: u32,
}

/// Where a subscription reads next.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Cursor {
    generation: u32,
    offset: u64,
}

impl Stream {
    pub(crate) fn publish(&mut self, message: &Message, now_ms: u64) {
        let delivery = Delivery { offset: Some(self.next_offset()), ..message.into() };
        self.messages.push_back((now_ms, delivery));
        while self.messages.pop_front_if(|(at_ms, _)| *at_ms + self.retention_ms < now_ms).is_some()
        {
            self.first_offset += 1;
        }
    }

    /// Drops the samples of the last [`UNWRITTEN`] seconds, as a power cut does.
    pub(crate) fn lose_unwritten(&mut self, now_ms: u64) {
        let written_ms = now_ms - UNWRITTEN * 1_000;
        let is_lost = |(at_ms, delivery): &mut (u64, Delivery)| {
            *at_ms > written_ms && delivery.topic.ends_with(".analysis")
        };
        while self.messages.pop_back_if(is_lost).is_some() {}
    }

    fn next_offset(&self) -> u64 {
        self.first_offset + self.messages.len() as u64
    }

    pub(crate) fn subscribe(&self, start: Start, now_ms: u64) -> Cursor {
        let offset = match start {
            Start::First => 0,
            Start::Next => self.next_offset(),
            Start::After(last) => match self.from(last.offset).next() {
                Some(delivery) if delivery.position() == Some(last) => last.offset + 1,
                _ => 0,
            },
            Start::Ago(ago) => {
                let since_ms = now_ms.saturating_sub(ago.as_millis() as u64);
                let first = self.messages.iter().find(|(at_ms, _)| *at_ms >= since_ms);
                first.and_then(|(_, delivery)| delivery.offset).unwrap_or(self.next_offset())
            }
        };
        Cursor { generation: self.generation, offset }
    }

    fn from(&self, offset: u64) -> impl Iterator<Item = &Delivery> {
        let index = offset.saturating_sub(self.first_offset) as usize;
        self.messages.range(index.min(self.messages.len())..).map(|(_, delivery)| delivery)
    }

    /// Returns the messages from `cursor` on, and moves the cursor past them. A stream that was
    /// created again is read from its beginning.
    pub(crate) fn read(&self, cursor: &mut Cursor) -> impl Iterator<Item = &Delivery> + use<'_> {
        let offset = if cursor.generation == self.generation { cursor.offset } else { 0 };
        *cursor = Cursor { generation: self.generation, offset: self.next_offset() };
        self.from(offset)
    }
}
