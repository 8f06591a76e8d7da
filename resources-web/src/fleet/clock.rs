//! Estimates how far a host's clock is from the server's.

/// The estimate is the largest offset in the current span of this length and in the previous one.
const SPAN_MS: u64 = 30_000;

/// The largest offset of the last minute. A sample's offset is its timestamp minus the time of its
/// arrival. Network delay only makes that smaller, so the largest offset is the most accurate.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct ClockOffset {
    /// When the current span began, by the server's clock.
    began_ms: u64,
    current: Option<i64>,
    previous: Option<i64>,
}

impl ClockOffset {
    /// Records a sample that was taken at `timestamp_ms` by the host's clock, and arrived at
    /// `now_ms`.
    pub(super) fn record(&mut self, timestamp_ms: u64, now_ms: u64) {
        let elapsed_ms = now_ms.saturating_sub(self.began_ms);
        if elapsed_ms >= SPAN_MS {
            self.previous = self.current.take().filter(|_| elapsed_ms < 2 * SPAN_MS);
            self.began_ms = now_ms;
        }
        // The casts are safe, as the message contract keeps timestamps below 2^53.
        let offset_ms = timestamp_ms.cast_signed().saturating_sub(now_ms.cast_signed());
        self.current = self.current.max(Some(offset_ms));
    }

    /// The host's clock minus the server's; `None` before the first sample.
    pub(super) fn milliseconds(&self) -> Option<i64> {
        self.current.max(self.previous)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_offset_is_that_of_the_shortest_delay_within_a_minute() {
        let mut clock = ClockOffset::default();
        assert_eq!(clock.milliseconds(), None);
        for (timestamp_ms, now_ms, offset_ms) in [
            (1_000_000, 1_000_900, -900),
            (1_001_000, 1_001_005, -5),
            (1_002_000, 1_002_400, -5),
            (1_035_000, 1_035_300, -5),
            (1_066_000, 1_066_200, -200),
            (2_000_000, 1_999_000, 1_000),
            (3_000_000, 3_000_001, -1),
        ] {
            clock.record(timestamp_ms, now_ms);
            assert_eq!(clock.milliseconds(), Some(offset_ms), "{timestamp_ms}");
        }
    }
}
