//! Logs rejected messages at a limited rate, so that one bad sender cannot flood the log.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::time::Duration;

use tokio::time::Instant;

use crate::bus::Delivery;
use resources_model::contract::{Rejection, TraceParent};

/// The minimum time between two log lines about the same sender and kind of reason.
const QUIET: Duration = Duration::from_secs(10);

/// The maximum number of combinations of sender and kind of reason that get their own log lines.
/// Beyond it, all further senders share one line for each kind of reason.
const MAX_ENTRIES: usize = 1_000;

/// The routing key of the sender (empty for all that share a line) and the kind of the reason.
type Sender = (Box<str>, &'static str);

/// Logs rejected messages: the first of each sender and kind of reason, then how many followed.
#[derive(Debug, Default)]
pub struct RejectionLog {
    /// Whether the messages are dropped instead of rejected.
    are_dropped: bool,
    entries: HashMap<Sender, Repeats>,
}

/// Counts the messages that followed one that was logged.
#[derive(Debug)]
struct Repeats {
    logged_at: Instant,
    count: u64,
}

impl RejectionLog {
    /// A log for messages that are dropped instead of rejected.
    #[must_use]
    pub fn of_dropped() -> Self {
        Self { are_dropped: true, ..Self::default() }
    }

    const fn action(&self) -> &'static str {
        if self.are_dropped { "dropped" } else { "rejected" }
    }

    /// Logs that `delivery` was rejected, or only counts it if its sender already has such a line.
    ///
    /// A delivery without a trace gets one here, so that the log line and the message in the
    /// rejected queue have the same trace id.
    pub fn record(&mut self, delivery: &mut Delivery, rejection: &Rejection, now: Instant) {
        let trace = *delivery.trace.get_or_insert_with(TraceParent::begin);
        if self.is_first(&delivery.topic, rejection.kind(), now) {
            // Escape the routing key, which may contain control characters.
            tracing::warn!(
                topic = ?delivery.topic,
                reason = %rejection,
                trace_id = %trace.trace_id_text(),
                "{} a message on {:?}: {rejection}",
                self.action(),
                delivery.topic,
            );
        }
    }

    /// The former name of [`record`](Self::record).
    pub fn note(&mut self, delivery: &mut Delivery, rejection: &Rejection, now: Instant) {
        self.record(delivery, rejection, now);
    }

    /// For each log line that is at least 10 s old, logs how many more such messages have come
    /// since. Call it every few seconds.
    pub fn log_counts(&mut self, now: Instant) {
        let action = self.action();
        self.entries.retain(|(topic, kind), repeats| {
            if now.duration_since(repeats.logged_at) < QUIET {
                return true;
            }
            let count = std::mem::take(&mut repeats.count);
            if count == 0 {
                return false;
            }
            repeats.logged_at = now;
            log_count(action, topic, kind, count);
            true
        });
    }

    /// Logs all counts that are not logged yet.
    pub fn finish(mut self) {
        self.log_counts(Instant::now() + QUIET);
    }

    /// Whether this message is the first of its sender and kind; otherwise counts it.
    fn is_first(&mut self, topic: &str, kind: &'static str, now: Instant) -> bool {
        let mut sender: Sender = (topic.into(), kind);
        if !self.entries.contains_key(&sender) && self.entries.len() >= MAX_ENTRIES {
            sender.0 = Box::default();
        }
        match self.entries.entry(sender) {
            Entry::Occupied(mut repeats) => {
                repeats.get_mut().count += 1;
                false
            }
            Entry::Vacant(vacant) => {
                vacant.insert(Repeats { logged_at: now, count: 0 });
                true
            }
        }
    }
}

fn log_count(action: &str, topic: &str, kind: &str, count: u64) {
    if topic.is_empty() {
        tracing::warn!(count, kind, "{action} {count} more messages ({kind})");
    } else {
        tracing::warn!(?topic, count, kind, "{action} {count} more messages on {topic:?} ({kind})");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reason_is_logged_once_for_each_sender_and_then_counted() {
        let (mut log, start) = (RejectionLog::default(), Instant::now());
        assert!(log.is_first("web.measure", "malformed", start));
        assert!(!log.is_first("web.measure", "malformed", start));
        assert!(!log.is_first("web.measure", "malformed", start + QUIET * 2));
        assert!(log.is_first("db.measure", "malformed", start));
        assert!(log.is_first("web.measure", "out of range", start));
        assert_eq!(log.entries[&("web.measure".into(), "malformed")].count, 2);
    }

    #[test]
    fn counts_are_logged_after_the_quiet_time_and_then_dropped() {
        let (mut log, start) = (RejectionLog::default(), Instant::now());
        log.is_first("web.measure", "malformed", start);
        log.is_first("web.measure", "malformed", start);
        log.log_counts(start + QUIET / 2);
        assert_eq!(log.entries[&("web.measure".into(), "malformed")].count, 1);
        log.log_counts(start + QUIET);
        assert_eq!(log.entries[&("web.measure".into(), "malformed")].count, 0);
        log.log_counts(start + QUIET * 2);
        assert!(log.entries.is_empty());
        assert!(log.is_first("web.measure", "malformed", start + QUIET * 2));
    }

    #[test]
    fn the_table_stays_small_however_many_senders_there_are() {
        let (mut log, start) = (RejectionLog::default(), Instant::now());
        let logged = (0..5_000)
            .filter(|i| log.is_first(&format!("{i}.measure"), "malformed", start))
            .count();
        assert_eq!(logged, MAX_ENTRIES + 1);
        assert_eq!(log.entries.len(), MAX_ENTRIES + 1);
        assert_eq!(log.entries[&("".into(), "malformed")].count, 3_999);
    }
}
