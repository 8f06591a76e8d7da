//! Which samples are published at once, and which wait for a later one (`--send-every`).

mod news;

use std::time::Duration;

use resources_core::contract::MeasureMessage;
use resources_core::service::parse_duration;

use self::news::News;

/// Readers begin a minute back in the stream, and must find every host there.
const LONGEST_PERIOD: Duration = Duration::from_secs(60);

/// Decides for the samples of one host whether they can wait. Reads no clock.
#[derive(Debug)]
pub struct SendSchedule {
    interval_ms: u64,
    /// Samples in one period; at least 1.
    samples: u64,
    /// Added to the number of a sample. News do not move it, so a fleet stays spread.
    phase: u64,
    news: News,
}

impl SendSchedule {
    /// For samples that are `interval_ms` apart and are published at least every `period`, which is
    /// rounded down to whole intervals. Hosts with successive `phase`s publish one after another.
    #[must_use]
    pub fn new(interval_ms: u64, period: Duration, phase: u32) -> Self {
        let period_ms = u64::try_from(period.as_millis()).unwrap_or(u64::MAX);
        let samples = (period_ms / interval_ms.max(1)).max(1);
        Self { interval_ms, samples, phase: phase.into(), news: News::default() }
    }

    /// Reads the value of `--send-every`.
    ///
    /// # Errors
    /// Says what is allowed.
    pub fn parse_period(text: &str) -> Result<Duration, String> {
        let period = parse_duration(text)?;
        if period > LONGEST_PERIOD {
            return Err("use at most 1m; for fewer messages raise --interval".to_owned());
        }
        Ok(period)
    }

    /// If the sample `sequence` ends a period: the longest time that a sample of the next one waits.
    #[must_use]
    pub fn wait_after(&self, sequence: u64) -> Option<Duration> {
        let wait = Duration::from_millis((self.samples - 1) * self.interval_ms);
        (sequence + self.phase).is_multiple_of(self.samples).then_some(wait)
    }

    /// Writes the promised periods into `sample`.
    pub fn promise(&self, sample: &mut MeasureMessage) {
        sample.measure.interval_ms = Some(self.samples * self.interval_ms);
        sample.sample_interval_ms = (self.samples > 1).then_some(self.interval_ms);
    }

    /// Whether `sample` can wait for a later one. To be called once for each sample.
    pub fn can_wait(&mut self, sample: &MeasureMessage) -> bool {
        if self.samples == 1 {
            return false;
        }
        let ends_period = self.wait_after(sample.measure.sequence.unwrap_or_default()).is_some();
        !self.news.take(sample, self.interval_ms, ends_period)
    }
}

#[cfg(test)]
mod tests;
