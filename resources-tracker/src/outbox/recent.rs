//! Keeps the samples that the broker confirmed last, to send them again after a broken link.
//!
//! A confirm does not mean that a sample is on the hub's disk, so a power cut there loses the last
//! half minute or so. A tracker cannot tell a power cut from any other broken link. It therefore
//! always resends, and the hub drops the duplicates. The newest go first, as they are the most
//! likely to be lost.
//!
//! On a slow link, live samples wait behind a resent message. So only one is in flight at a time,
//! and its round trip decides the size of the next one, and the pause before it.

use std::cmp::Reverse;
use std::collections::{HashSet, VecDeque};
use std::ops::Range;
use std::time::Duration;

use resources_core::bus::Message;
use resources_model::contract::Earlier;
use tokio::time::Instant;

use crate::sample::can_join;

/// How long a sample is kept. History commits every 30 s, and Linux writes back within 35 s more.
const RETENTION: Duration = Duration::from_secs(90);

/// The wait between the first live sample and resending. It lets the hub store the fleet's backlog
/// first, and it is random, so that the hub does not get this extra load all at once. With a longer
/// wait, the lost samples could expire here before they are on the hub's disk.
const DELAY_MS: Range<u64> = 16_000..22_000;

/// The wait once resending is urgent. It leaves the backlog some time on a link that keeps breaking.
const URGENT_DELAY_MS: Range<u64> = 2_000..10_000;

/// Resending is spread over this time, so that it fits into a busy hub's spare CPU. Hosts with fewer
/// samples than at the default interval take less time.
const PERIOD: Duration = Duration::from_secs(30);
const USUAL_SAMPLES: usize = RETENTION.as_secs() as usize;

/// The hosts of a fleet take turns with this many samples, which is about one message.
const SAMPLES_PER_TURN: usize = 16;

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
    /// See `OutboxSettings::is_for_fleet`.
    is_for_fleet: bool,
    /// Each due sample's share of [`PERIOD`].
    time_per_sample: Duration,
    /// Whether the due samples wait less and are not spread, because they are about to be lost: the
    /// link broke again before they were sent, or `kept` has no room for them.
    is_urgent: bool,
    /// How long the broker has been confirming samples. It stands still during an outage.
    clock: Duration,
    /// From when the next confirm advances `clock`.
    counted_until: Option<Instant>,
    /// The samples to resend, from the back. They also stay in `kept`, as the hub may lose power
    /// again, and share their bodies with it.
    due: VecDeque<Message>,
    /// The samples of the latest break, while `due` still has those of an earlier one.
    due_next: VecDeque<Message>,
    /// When the next message is due; `None` until resending is [scheduled](Self::schedule).
    resend_at: Option<Instant>,
    /// When the message in flight was taken, its size, and its share of [`PERIOD`].
    in_flight: Option<(Instant, usize, Duration)>,
    /// How fast the last message passed; 0 until one has on this connection.
    bytes_per_second: usize,
}

impl Recent {
    pub(super) fn new(max_bytes: usize, is_for_fleet: bool) -> Self {
        Self { max_bytes, is_for_fleet, ..Self::default() }
    }

    /// Adds a sample that was confirmed for the first time.
    pub(super) fn push(&mut self, sample: Message, now: Instant) {
        self.clock += now - self.counted_until.replace(now).unwrap_or(now);
        self.bytes += size_of_sample(&sample);
        self.kept.push_back((self.clock, sample));
        if self.bytes > self.max_bytes && !std::mem::replace(&mut self.is_urgent, true) {
            self.resend_at = self.resend_at.map(|at| at.min(now + self.delay()));
        }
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
        for due in [&mut self.due, &mut self.due_next] {
            due.drain(..due.len().saturating_sub(count));
        }
    }

    fn drop_oldest(&mut self) {
        self.bytes -= self.kept.pop_front().map_or(0, |(_, sample)| size_of_sample(&sample));
    }

    /// Keeps the time since the last confirm from ageing the samples, as it was an outage.
    pub(super) const fn skip_until(&mut self, now: Instant) {
        self.counted_until = Some(now);
    }

    /// Makes the kept samples due. Those that are left from the first break stay ahead of them, as a
    /// link is often unstable after a power cut. The breaks in between leave nothing behind.
    pub(super) fn make_due(&mut self) {
        self.is_urgent = !self.due.is_empty() && (self.is_urgent || self.resend_at.is_some());
        let left: HashSet<_> = self.due.iter().map(|sample| sample.body.as_ptr()).collect();
        let mut kept: Vec<_> = self.kept.iter().map(|(_, sample)| sample).collect();
        kept.retain(|sample| !left.contains(&sample.body.as_ptr()));
        kept.sort_unstable_by_key(|sample| (sample.topic.as_str(), sample.timestamp_ms));
        let hosts = kept.chunk_by(|one, other| one.topic == other.topic);
        let usual_samples = USUAL_SAMPLES * hosts.clone().count().max(1);
        let mut turns: Vec<_> =
            hosts.flat_map(|host| host.rchunks(SAMPLES_PER_TURN).enumerate()).collect();
        turns.sort_unstable_by_key(|(round, _)| Reverse(*round));
        self.due_next = turns.into_iter().flat_map(|(_, turn)| turn).copied().cloned().collect();
        self.refill_due();
        self.time_per_sample = PERIOD / self.due.len().max(usual_samples) as u32;
        self.resend_at = None;
        (self.in_flight, self.bytes_per_second) = (None, 0);
    }

    fn refill_due(&mut self) {
        if self.due.is_empty() {
            self.due = std::mem::take(&mut self.due_next);
        }
    }

    /// Lets resending begin soon. Call it when a live sample is confirmed: readers ignore older
    /// samples from then on, so the resent ones reach only history.
    pub(super) fn schedule(&mut self, now: Instant) {
        self.resend_at = self.resend_at.or_else(|| Some(now + self.delay()));
    }

    fn delay(&self) -> Duration {
        let range = if self.is_urgent { URGENT_DELAY_MS } else { DELAY_MS };
        Duration::from_millis(if self.is_for_fleet { range.start } else { fastrand::u64(range) })
    }

    /// Makes the next message due at `now`, as the tracker stops.
    pub(super) const fn skip_delay(&mut self, now: Instant) {
        (self.resend_at, self.is_urgent) = (Some(now), true);
    }

    /// From when samples may be resent; `None` if there are none, or they are not scheduled.
    pub(super) fn resend_at(&self) -> Option<Instant> {
        self.resend_at.filter(|_| !self.due.is_empty())
    }

    /// Takes the samples of the next message, oldest first, if its time has come.
    pub(super) fn take(&mut self, now: Instant) -> Option<Vec<Message>> {
        let due_at = self.resend_at().filter(|at| *at <= now)?;
        let mut samples = vec![self.due.pop_back()?];
        let rate = if self.is_for_fleet { usize::MAX } else { self.bytes_per_second };
        let max_bytes = rate.clamp(MIN_MESSAGE_BYTES, MAX_MESSAGE_BYTES);
        let mut bytes = samples[0].body.len();
        while let Some(next) = self.due.pop_back_if(|next| {
            let bytes = bytes + next.body.len();
            can_join(&samples[0], next)
                && samples.last().is_some_and(|later| next.timestamp_ms <= later.timestamp_ms)
                && bytes <= max_bytes
                && Earlier::fits(samples.len() + 1, bytes)
        }) {
            bytes += next.body.len();
            samples.push(next);
        }
        samples.reverse();
        self.refill_due();
        let share = self.time_per_sample * if self.is_urgent { 0 } else { samples.len() as u32 };
        if self.is_for_fleet {
            self.resend_at = Some(due_at + share);
        } else {
            (self.in_flight, self.resend_at) = (Some((now, bytes, share)), Some(now + MAX_PAUSE));
        }
        Some(samples)
    }

    /// Records that the message in flight was confirmed, or has failed.
    pub(super) fn settle(&mut self, now: Instant) {
        let Some((taken_at, bytes, share)) = self.in_flight.take() else { return };
        let round_trip = now - taken_at;
        self.bytes_per_second = bytes * 1_000 / round_trip.as_millis().max(1) as usize;
        self.resend_at = Some(now + MAX_PAUSE.min(round_trip * PAUSE_FACTOR).max(share));
    }

    /// Takes back the samples of a message that the broker did not confirm.
    pub(super) fn requeue(&mut self, samples: Vec<Message>) {
        self.due.extend(samples);
    }
}

const fn size_of_sample(sample: &Message) -> usize {
    sample.body.len() + size_of::<(Duration, Message)>()
}

#[cfg(test)]
mod tests {
    use resources_model::contract::TraceParent;

    use super::*;

    fn sample(host: usize, timestamp_ms: u64) -> Message {
        let body = serde_json::json!({"padding": "x".repeat(1_800)});
        let topic = format!("h{host}.measure").parse().unwrap();
        Message::json(topic, &body, timestamp_ms, TraceParent::begin()).unwrap()
    }

    /// Keeps 90 samples of each of `hosts`, and has just had its first live sample at `now`.
    fn reconnected(hosts: usize, now: Instant) -> Recent {
        let mut recent = Recent::new(usize::MAX, hosts > 1);
        (0..90).for_each(|at| (0..hosts).for_each(|host| recent.push(sample(host, at), now)));
        recent.make_due();
        recent.schedule(now);
        recent
    }

    #[test]
    fn the_newest_go_first_after_the_backlog_had_its_time() {
        let start = Instant::now();
        let mut recent = reconnected(1, start);
        assert!(recent.take(start + Duration::from_secs(15)).is_none());
        let now = start + Duration::from_secs(22);
        let times = |samples: &[Message]| Vec::from_iter(samples.iter().map(|it| it.timestamp_ms));
        let refused = recent.take(now).unwrap();
        assert_eq!(times(&refused), [88, 89]);
        recent.settle(now);
        recent.requeue(refused);
        assert!(recent.take(now).is_none());
        let now = now + Duration::from_secs(1);
        assert_eq!(times(&recent.take(now).unwrap()), Vec::from_iter(72..90));
        recent.settle(now);
        assert!(recent.take(now + Duration::from_secs(5)).is_none());
        assert_eq!(
            times(&recent.take(now + Duration::from_secs(6)).unwrap()),
            Vec::from_iter(54..72)
        );
    }

    #[test]
    fn a_second_break_or_lack_of_room_makes_resending_urgent() {
        for breaks_again in [false, true] {
            let start = Instant::now();
            let mut recent = reconnected(1, start);
            if breaks_again {
                recent.make_due();
                recent.schedule(start);
            } else {
                recent.max_bytes = recent.bytes;
                recent.push(sample(0, 90), start);
            }
            let now = start + Duration::from_secs(10);
            while recent.take(now).is_some() {
                recent.settle(now);
            }
            assert!(recent.due.is_empty());
            recent.make_due();
            recent.schedule(now);
            assert!(recent.take(now + Duration::from_secs(15)).is_none(), "the next one waits");
        }
    }

    #[test]
    fn refused_messages_are_not_joined_out_of_order() {
        let start = Instant::now();
        let mut recent = reconnected(2, start);
        recent.due.clear();
        recent.requeue(vec![sample(0, 3), sample(0, 4)]);
        recent.requeue(vec![sample(0, 1), sample(0, 2)]);
        assert_eq!(recent.take(start + Duration::from_secs(16)).unwrap().len(), 2);
    }

    #[test]
    fn a_fleet_resends_evenly_and_the_newest_of_all_hosts_first_unless_it_stops() {
        let start = Instant::now();
        let mut recent = reconnected(100, start);
        let count_and_oldest_at = |recent: &mut Recent, second| {
            let now = start + Duration::from_secs(second);
            let samples = Vec::from_iter(std::iter::from_fn(|| recent.take(now)).flatten());
            (samples.len(), samples.iter().map(|sample| sample.timestamp_ms).min())
        };
        assert_eq!(count_and_oldest_at(&mut recent, 15), (0, None));
        assert_eq!(count_and_oldest_at(&mut recent, 21), (1_504, Some(74)));
        assert_eq!(count_and_oldest_at(&mut recent, 26), (1_504, Some(58)));
        recent.skip_delay(start + Duration::from_secs(26));
        assert_eq!(count_and_oldest_at(&mut recent, 26), (5_992, Some(0)));
    }

    /// Resends 90 samples over a link that also carries a live sample each second. Returns the
    /// number of messages, and the longest time that a live sample took.
    fn resend_over(bytes_per_second: f64) -> (usize, Duration) {
        let (sample, start) = (sample(0, 0), Instant::now());
        let mut recent = reconnected(1, start);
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
