//! Counts the samples of one host that arrived after a newer one.

use serde::Serialize;

/// A sample that is less than this behind the newest does not count as late. When several analyzers
/// share the work, a host's samples now and then arrive slightly out of order.
const OVERTAKEN_MS: u64 = 2_000;

/// How often the growing count is sent to dashboards while a host delivers its backlog. The count
/// is part of the host's `Info`, which is sent as a whole and is much larger than an update of its
/// metrics.
const SEND_EVERY_MS: u64 = 10_000;

/// How many late samples there were since the server first saw the host, and when the last one
/// arrived.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct LateSamples {
    /// Samples that arrived at least 2 s behind a newer one, since this server first saw the host.
    #[serde(rename = "late_samples")]
    #[cfg_attr(test, schemars(range(min = 1)))]
    count: u64,
    /// When the last of `late_samples` arrived, by the server's clock.
    #[serde(rename = "late_ms")]
    last_ms: u64,
    // The count that dashboards were last sent.
    #[serde(skip)]
    sent_count: u64,
    // When dashboards were last sent the count.
    #[serde(skip)]
    sent_ms: u64,
}

impl LateSamples {
    /// Whether no sample was late.
    pub(super) const fn is_none(&self) -> bool {
        self.count == 0
    }

    /// How many samples were late; `None` instead of 0.
    pub(super) fn count(&self) -> Option<u64> {
        (!self.is_none()).then_some(self.count)
    }

    /// When the last late sample arrived.
    pub(super) fn last_ms(&self) -> Option<u64> {
        (!self.is_none()).then_some(self.last_ms)
    }

    /// Counts a sample received at `received_ms` that is older than the latest by `behind_ms`.
    pub(super) fn record(&mut self, behind_ms: u64, received_ms: u64) {
        if behind_ms >= OVERTAKEN_MS {
            self.count += 1;
            // Never move `last_ms` back. Just after connecting to the broker, the server reads
            // samples that waited in the stream. For those, `received_ms` is estimated from the
            // sample's own timestamp, so it may be earlier than `last_ms`.
            self.last_ms = self.last_ms.max(received_ms);
        }
    }

    /// Whether the count has changed and should be sent now. If so, it is marked as sent.
    pub(super) fn is_due(&mut self, now_ms: u64) -> bool {
        let is_first = self.sent_count == 0;
        let is_due = self.count > self.sent_count
            && (is_first || now_ms >= self.sent_ms.saturating_add(SEND_EVERY_MS));
        if is_due {
            self.sent_count = self.count;
            self.sent_ms = now_ms;
        }
        is_due
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_progress_of_a_backlog_is_sent_every_ten_seconds() {
        let mut late = LateSamples::default();
        let mut sent = Vec::new();
        for at_ms in (0..50).map(|i| 10_000 + i * 1_000) {
            late.record(60_000, at_ms);
            if late.is_due(at_ms) {
                sent.push(at_ms);
            }
        }
        assert_eq!(sent, [10_000, 20_000, 30_000, 40_000, 50_000]);
        assert_eq!((late.count(), late.last_ms()), (Some(50), Some(59_000)));
        assert!(late.is_due(60_000), "the rest is sent too");
        assert!(!late.is_due(70_000), "and nothing twice");
    }

    #[test]
    fn a_sample_just_overtaken_is_not_late() {
        let mut late = LateSamples::default();
        late.record(1_999, 5);
        assert!(!late.is_due(5));
        assert_eq!((late.count(), late.last_ms()), (None, None));
    }

    #[test]
    fn a_replayed_sample_does_not_make_the_last_one_older() {
        let mut late = LateSamples::default();
        late.record(60_000, 9_000);
        late.record(60_000, 4_000);
        assert_eq!(late.last_ms, 9_000);
    }
}
