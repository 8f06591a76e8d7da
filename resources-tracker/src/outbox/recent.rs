//! Keeps the samples that the broker confirmed last, to send them again after a broken link.
//!
//! A confirm does not mean that a sample is on the hub's disk, so a power cut there loses the last
//! half minute or so. A tracker cannot tell a power cut from any other broken link. It therefore
//! always resends, and the hub drops the duplicates.
//!
//! On a slow link, live samples wait behind a resent message. So only one is in flight at a time,
//! and its round trip decides the size of the next one, and the pause before it.

use std::collections::VecDeque;
use std::ops::Range;
use std::time::Duration;

use resources_core::bus::Message;
use resources_model::contract::Earlier;
use tokio::time::Instant;

use crate::sample::can_join;

/// How long a sample is kept. History commits every 30 s, and Linux writes back within 35 s more.
const RETENTION: Duration = Duration::from_secs(90);

/// The wait between the first live sample and resending. It is random, so that a whole fleet is
/// live again before the hub gets this extra load, and does not get it all at once.
const DELAY_MS: Range<u64> = 2_000..10_000;

/// A message gets as many bytes as the link carries in a second, within these limits.
const MIN_MESSAGE_BYTES: usize = 4 * 1024;
const MAX_MESSAGE_BYTES: usize = Earlier::MAX_BYTES / 2;

/// The pause after a message, as a multiple of its round trip, and the longest pause.
const PAUSE_FACTOR: u32 = 4;
const MAX_PAUSE: Duration = Duration::from_secs(30);

/// The recently confirmed samples.
#[derive(Debug, Default)]
pub(super) struct Recent {
    /// Oldest first, each with the `clock` at its confirm. Beyond `max_bytes` the oldest is dropped.
    kept: VecDeque<(Duration, Message)>,
    bytes: usize,
    max_bytes: usize,
    /// See `OutboxSettings::adapts_to_link`.
    adapts_to_link: bool,
    /// How long the broker has been confirming samples. It stands still during an outage.
    clock: Duration,
    /// From when the next confirm advances `clock`.
    counted_until: Option<Instant>,
    /// The samples to resend, ordered by host and time. They also stay in `kept`, as the hub may lose
    /// power again, and share their bodies with it.
    due: VecDeque<Message>,
    /// When the next message is due; `None` until resending is [scheduled](Self::schedule).
    resend_at: Option<Instant>,
    /// When the message in flight was taken, and its size.
    in_flight: Option<(Instant, usize)>,
    /// How fast the last message passed; 0 until one has on this connection.
    bytes_per_second: usize,
}

impl Recent {
    pub(super) fn new(max_bytes: usize, adapts_to_link: bool) -> Self {
        Self { max_bytes, adapts_to_link, ..Self::default() }
    }

    /// Adds a sample that was confirmed for the first time.
    pub(super) fn push(&mut self, sample: Message, now: Instant) {
        self.clock += now - self.counted_until.replace(now).unwrap_or(now);
        self.bytes += size_of_sample(&sample);
        self.kept.push_back((self.clock, sample));
        while self.bytes > self.max_bytes
            || self.kept.front().is_some_and(|(at, _)| *at + RETENTION <= self.clock)
        {
            self.drop_oldest();
        }
    }

    /// Keeps at most `count` samples, to make room for unconfirmed ones.
    pub(super) fn shrink_to(&mut self, count: usize) {
        while self.kept.len() > count {
            self.drop_oldest();
        }
        self.due.drain(..self.due.len().saturating_sub(count));
    }

    fn drop_oldest(&mut self) {
        self.bytes -= self.kept.pop_front().map_or(0, |(_, sample)| size_of_sample(&sample));
    }

    /// Keeps the time since the last confirm from ageing the samples, as it was an outage.
    pub(super) const fn skip_until(&mut self, now: Instant) {
        self.counted_until = Some(now);
    }

    /// Makes the kept samples due, in place of those that are left from an earlier break.
    pub(super) fn make_due(&mut self) {
        let mut due: Vec<_> = self.kept.iter().map(|(_, sample)| sample.clone()).collect();
        due.sort_unstable_by(|one, other| order(one).cmp(&order(other)));
        (self.due, self.resend_at) = (due.into(), None);
        (self.in_flight, self.bytes_per_second) = (None, 0);
    }

    /// Lets resending begin soon. Call it when a live sample is confirmed: readers ignore older
    /// samples from then on, so the resent ones reach only history.
    pub(super) fn schedule(&mut self, now: Instant) {
        self.resend_at.get_or_insert_with(|| now + Duration::from_millis(fastrand::u64(DELAY_MS)));
    }

    /// Makes the next message due at `now`, as the tracker stops.
    pub(super) const fn skip_delay(&mut self, now: Instant) {
        self.resend_at = Some(now);
    }

    /// From when samples may be resent; `None` if there are none, or they are not scheduled.
    pub(super) fn resend_at(&self) -> Option<Instant> {
        self.resend_at.filter(|_| !self.due.is_empty())
    }

    /// Takes the samples of the next message, if its time has come.
    pub(super) fn take(&mut self, now: Instant) -> Option<Vec<Message>> {
        self.resend_at().filter(|at| *at <= now)?;
        let mut samples = vec![self.due.pop_front()?];
        let rate = if self.adapts_to_link { self.bytes_per_second } else { usize::MAX };
        let max_bytes = rate.clamp(MIN_MESSAGE_BYTES, MAX_MESSAGE_BYTES);
        let mut bytes = samples[0].body.len();
        while let Some(next) = self.due.pop_front_if(|next| {
            let bytes = bytes + next.body.len();
            can_join(&samples[0], next)
                && bytes <= max_bytes
                && Earlier::fits(samples.len() + 1, bytes)
        }) {
            bytes += next.body.len();
            samples.push(next);
        }
        if self.adapts_to_link {
            (self.in_flight, self.resend_at) = (Some((now, bytes)), Some(now + MAX_PAUSE));
        }
        Some(samples)
    }

    /// Records that the message in flight was confirmed, or has failed.
    pub(super) fn settle(&mut self, now: Instant) {
        let Some((taken_at, bytes)) = self.in_flight.take() else { return };
        let round_trip = now - taken_at;
        self.bytes_per_second = bytes * 1_000 / round_trip.as_millis().max(1) as usize;
        self.resend_at = Some(now + MAX_PAUSE.min(round_trip * PAUSE_FACTOR));
    }

    /// Takes back the samples of a message that the broker did not accept.
    pub(super) fn requeue(&mut self, samples: Vec<Message>) {
        samples.into_iter().rev().for_each(|sample| self.due.push_front(sample));
    }
}

fn order(sample: &Message) -> (&str, u64) {
    (sample.topic.as_str(), sample.timestamp_ms)
}

const fn size_of_sample(sample: &Message) -> usize {
    sample.body.len() + size_of::<(Duration, Message)>()
}

#[cfg(test)]
mod tests {
    use resources_model::contract::TraceParent;

    use super::*;

    /// Resends 90 samples over a link that also carries a live sample each second. Returns the
    /// number of messages, and the longest time that a live sample took.
    fn resend_over(bytes_per_second: f64) -> (usize, Duration) {
        let body = serde_json::json!({"padding": "x".repeat(1_800)});
        let topic = "a.measure".parse().unwrap();
        let sample = Message::json(topic, &body, 0, TraceParent::begin()).unwrap();
        let (mut recent, start) = (Recent::new(1 << 20, true), Instant::now());
        (0..90).for_each(|_| recent.push(sample.clone(), start));
        recent.make_due();
        recent.schedule(start);
        let (mut idle_at, mut confirms) = (start, VecDeque::new());
        let mut send = |count: usize, now: Instant| {
            let seconds = (count * sample.body.len()) as f64 / bytes_per_second;
            idle_at = idle_at.max(now) + Duration::from_secs_f64(seconds);
            idle_at
        };
        let (mut messages, mut longest) = (0, Duration::ZERO);
        for tick in 0..36_000 {
            let now = start + tick * Duration::from_millis(100);
            if tick % 10 == 0 {
                longest = longest.max(send(1, now) - now);
            }
            if confirms.pop_front_if(|at| *at <= now).is_some() {
                recent.settle(now);
            }
            if let Some(samples) = recent.take(now) {
                confirms.push_back(send(samples.len(), now));
                messages += 1;
            }
        }
        assert!(recent.due.is_empty());
        (messages, longest)
    }

    #[test]
    fn a_slow_link_keeps_carrying_live_samples_and_a_fast_one_needs_few_messages() {
        for kilobits in [16.0, 24.0, 32.0, 64.0, 128.0] {
            let (_, longest) = resend_over(kilobits * 125.0);
            assert!(longest < Duration::from_secs(7), "{kilobits} kbit/s: {longest:?}");
        }
        assert_eq!(resend_over(1e6).0, 6);
    }
}
