//! Keeps the CPU, memory and swap usage of one host's last minutes, at full resolution.

use std::collections::VecDeque;

use resources_model::contract::Analysis;
use resources_model::metric::{self, Family};

use super::arrival::Insertion;
use super::short_time::ShortTime;

/// How far back samples are kept, in milliseconds.
pub(crate) const RECENT_MS: u64 = 300_000;

/// The maximum number of samples of one host: five minutes at two a second, or a shorter time for a
/// faster tracker.
const SAMPLES_KEPT: usize = 600;

/// The buffer grows by this many samples at a time, so eight steps hold five minutes at one sample
/// a second. The default growth by doubling would leave almost half of the buffer unused.
const GROWTH: usize = 38;

/// A percentage in hundredths, as history stores it; may be absent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Hundredths(u16);

impl Hundredths {
    const NONE: Self = Self(u16::MAX);

    /// NaN, which means an unknown percentage, becomes absent.
    fn new(percentage: f64) -> Self {
        if percentage.is_nan() {
            return Self::NONE;
        }
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "a percentage is 0–100"
        )]
        let rounded = (percentage * 100.0).round().clamp(0.0, 10_000.0) as u16;
        Self(rounded)
    }

    fn get(self) -> Option<u16> {
        (self != Self::NONE).then_some(self.0)
    }
}

/// One sample: its time, and the usage of CPU, memory and swap.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Sample {
    time: ShortTime,
    cpu: Hundredths,
    memory: Hundredths,
    swap: Hundredths,
}

impl Sample {
    pub(super) fn of(analysis: &Analysis) -> Self {
        let sample = metric::Sample::from(analysis);
        let usage = |name| {
            let mut percentage = f64::NAN;
            for family in Family::WITH_LEVEL.iter().filter(|family| family.kind == name) {
                sample.each_of(family, |metric| percentage = metric.value);
            }
            Hundredths::new(percentage)
        };
        let [cpu, memory, swap] = ["cpu", "memory", "swap"].map(usage);
        Self { time: ShortTime::new(analysis.timestamp_ms), cpu, memory, swap }
    }

    pub(crate) const fn timestamp_ms(&self) -> u64 {
        self.time.ms()
    }

    /// The usage of a resource, in hundredths of a percent; `None` if the sample has none.
    pub(crate) fn hundredths(&self, resource: &str) -> Option<u16> {
        match resource {
            "cpu" => self.cpu.get(),
            "memory" => self.memory.get(),
            "swap" => self.swap.get(),
            _ => None,
        }
    }
}

/// Samples of one host at full resolution.
#[derive(Debug)]
pub(crate) struct RecentSamples {
    /// The time between samples that the tracker states; above 0.
    pub(crate) interval_ms: Option<u64>,
    /// Oldest first.
    pub(crate) samples: Vec<Sample>,
}

/// Whether a [`Sample`] has this resource.
pub(crate) fn is_kept(resource: &str) -> bool {
    matches!(resource, "cpu" | "memory" | "swap")
}

/// The samples of the last [`RECENT_MS`], with unique, ascending times. The last is the host's
/// latest.
#[derive(Debug, Default)]
pub(super) struct Recent {
    samples: VecDeque<Sample>,
    /// Late samples from before this time are not inserted. It lies just after the last sample that
    /// was dropped from the front, or is 0 if none was dropped.
    since_ms: u64,
}

impl Recent {
    /// Adds the newest sample. Samples with a later time are dropped, because they are from before
    /// the host's clock was set back.
    pub(super) fn push_newest(&mut self, sample: Sample) {
        while self.samples.back().is_some_and(|last| last.timestamp_ms() >= sample.timestamp_ms()) {
            self.samples.pop_back();
        }
        // If the host's clock was set back, `since_ms` may now lie in its future. Move it back, or
        // it would keep out every late sample.
        self.since_ms = self.since_ms.min(sample.timestamp_ms());
        self.prepare_insert();
        self.samples.push_back(sample);
        let earliest_ms = sample.timestamp_ms().saturating_sub(RECENT_MS);
        while self.samples.front().is_some_and(|first| first.timestamp_ms() < earliest_ms) {
            self.drop_oldest();
        }
    }

    /// Inserts an older sample.
    pub(super) fn insert_late(&mut self, sample: Sample) -> Insertion {
        let Some(newest) = self.samples.back() else { return Insertion::NotKept };
        let earliest_ms = newest.timestamp_ms().saturating_sub(RECENT_MS).max(self.since_ms);
        let index = self.samples.partition_point(|one| one.timestamp_ms() < sample.timestamp_ms());
        match self.samples.get(index) {
            None => Insertion::Ahead,
            Some(next) if next.timestamp_ms() == sample.timestamp_ms() => Insertion::Duplicate,
            Some(_) if sample.timestamp_ms() < earliest_ms => Insertion::NotKept,
            Some(_) if index == 0 && self.samples.len() == SAMPLES_KEPT => Insertion::NotKept,
            Some(_) => {
                let dropped = self.prepare_insert();
                self.samples.insert(index - usize::from(dropped), sample);
                Insertion::Inserted
            }
        }
    }

    /// Prepares for one more sample, and drops the oldest if the list is full. Returns whether a
    /// sample was dropped.
    fn prepare_insert(&mut self) -> bool {
        let is_full = self.samples.len() >= SAMPLES_KEPT;
        if is_full {
            self.drop_oldest();
        } else if self.samples.len() == self.samples.capacity() {
            self.samples.reserve_exact(GROWTH);
        }
        is_full
    }

    fn drop_oldest(&mut self) {
        if let Some(dropped) = self.samples.pop_front() {
            self.since_ms = dropped.timestamp_ms() + 1;
        }
    }

    /// The samples in `from_ms..to_ms`, oldest first.
    pub(super) fn between(&self, from_ms: u64, to_ms: u64) -> Vec<Sample> {
        let first = self.samples.partition_point(|one| one.timestamp_ms() < from_ms);
        let end = self.samples.partition_point(|one| one.timestamp_ms() < to_ms);
        self.samples.range(first..end.max(first)).copied().collect()
    }
}

#[cfg(test)]
mod tests;
