//! Implements `--send-every`: decides which samples are published immediately, and which wait for a
//! later one.
//!
//! The *period* is the time between two regular messages, and the *interval* is the time between
//! two samples. `changes` decides which samples are too significant to wait, and `congestion`
//! chooses the period for `auto`.

mod changes;
mod congestion;

use std::time::Duration;

use resources_core::service::parse_duration;
use resources_model::contract::MeasureMessage;
use resources_model::text::clean;

use self::changes::ChangeDetector;
use self::congestion::Congestion;

/// The longest allowed period. When the hub's services start, they read the last minute of the
/// broker's stream, and must find a message from every host there.
const MAX_PERIOD: Duration = Duration::from_secs(60);

/// The value of `--send-every`: the maximum time between two messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SendEvery {
    /// A fixed period. It has no effect if it is shorter than two intervals.
    Fixed(Duration),
    /// One interval while the broker confirms promptly, and up to 10 s while it is slow.
    Auto,
}

impl SendEvery {
    /// One message for each sample.
    pub const SAMPLE: Self = Self::Fixed(Duration::ZERO);

    /// Parses a duration or `auto`.
    ///
    /// # Errors
    /// Names the allowed values.
    pub fn parse(text: &str) -> Result<Self, String> {
        if clean(text).eq_ignore_ascii_case("auto") {
            return Ok(Self::Auto);
        }
        let period = parse_duration(text).map_err(|error| format!("{error}; or write `auto`"))?;
        if period > MAX_PERIOD {
            return Err("use at most 1m; for fewer messages raise --interval".to_owned());
        }
        Ok(Self::Fixed(period))
    }

    /// The longest period that this setting can result in.
    pub const fn max_period(self) -> Duration {
        match self {
            Self::Fixed(period) => period,
            Self::Auto => Duration::from_millis(congestion::MAX_PERIOD_MS),
        }
    }
}

/// Decides whether each sample of one host can wait. It reads no clock.
#[derive(Debug)]
pub struct SendSchedule {
    interval_ms: u64,
    /// The number of samples in one period; at least 1.
    samples: u64,
    /// The offset that is added to a sample's sequence number to decide whether that sample ends a
    /// period. It differs between hosts, so that a fleet does not publish all at once. A message
    /// that is sent early does not change it.
    phase: u64,
    changes: ChangeDetector,
    /// `None` when the period is fixed.
    congestion: Option<Congestion>,
    has_new_period: bool,
}

impl SendSchedule {
    /// Creates the schedule for samples that are `interval_ms` apart and are published at least
    /// every `period`, which is rounded down to whole intervals. Hosts with successive `phase`s
    /// publish one after another.
    pub fn new(interval_ms: u64, period: SendEvery, phase: u32) -> Self {
        let phase = phase.into();
        let (period_ms, congestion) = match period {
            SendEvery::Fixed(period) => {
                (u64::try_from(period.as_millis()).unwrap_or(u64::MAX), None)
            }
            SendEvery::Auto => (0, Some(Congestion::new(phase))),
        };
        let (samples, changes) = (samples_in(period_ms, interval_ms), ChangeDetector::default());
        Self { interval_ms, samples, phase, changes, congestion, has_new_period: false }
    }

    /// With `auto`, adapts the period to [`Outbox::confirm_delay`](crate::Outbox::confirm_delay).
    /// Call this before taking the sample `sequence`. Returns the new period if it changed.
    pub fn adapt(&mut self, sequence: u64, confirm_delay: Option<Duration>) -> Option<Duration> {
        // The hub expects the next message within the period that the last one announced. So change
        // the period only with a sample that is published immediately.
        self.wait_after(sequence)?;
        let elapsed_ms = sequence * self.interval_ms;
        let period_ms = self.congestion.as_mut()?.period_ms(confirm_delay, elapsed_ms);
        let samples = samples_in(period_ms, self.interval_ms);
        let has_changed = std::mem::replace(&mut self.samples, samples) != samples;
        self.has_new_period |= has_changed;
        has_changed.then(|| Duration::from_millis(samples * self.interval_ms))
    }

    /// If the sample `sequence` ends a period, returns the longest wait of a sample in the next
    /// period.
    pub fn wait_after(&self, sequence: u64) -> Option<Duration> {
        let wait = Duration::from_millis((self.samples - 1) * self.interval_ms);
        (sequence + self.phase).is_multiple_of(self.samples).then_some(wait)
    }

    /// Writes the message period and the sampling interval into `sample`, which tells the hub when
    /// to expect the next message.
    pub fn promise(&self, sample: &mut MeasureMessage) {
        sample.measure.interval_ms = Some(self.samples * self.interval_ms);
        sample.sample_interval_ms = (self.samples > 1).then_some(self.interval_ms);
    }

    /// Whether `sample` can wait for a later one. Call this once for each sample.
    pub fn can_wait(&mut self, sample: &MeasureMessage) -> bool {
        if self.samples == 1 && self.congestion.is_none() {
            return false;
        }
        let ends_period = self.wait_after(sample.measure.sequence.unwrap_or_default()).is_some();
        let is_due = std::mem::take(&mut self.has_new_period) || ends_period;
        !self.changes.observe(sample, self.interval_ms, is_due)
    }
}

fn samples_in(period_ms: u64, interval_ms: u64) -> u64 {
    (period_ms / interval_ms.max(1)).max(1)
}

#[cfg(test)]
mod tests;
