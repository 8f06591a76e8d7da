//! How a sample travelled: alone, or with others of its host in one message.
//!
//! Holds and gaps count in the time between samples. Whatever counts the time between arrivals also
//! allows for the time that a sample may wait for its message.

use resources_core::contract::{AnalysedSample, Analysis};

/// The default is a sample that has a message of its own.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Sending {
    /// The longest time that samples of its run wait for their message.
    pub(super) wait_ms: u32,
    /// Whether a newer one is in the same message. Its delay then says nothing about any clock.
    pub(super) is_earlier: bool,
    /// By how much it is older than the newest one of its message.
    pub(super) age_ms: u64,
    /// Whether an earlier process has evaluated it, and published the alerts that follow.
    pub(super) was_evaluated: bool,
}

impl Sending {
    /// Splits the promised period of `sample`: its `interval_ms` becomes the time between samples.
    pub(super) fn take_from(sample: &mut AnalysedSample, is_earlier: bool, newest_ms: u64) -> Self {
        let age_ms = newest_ms.saturating_sub(sample.analysis.timestamp_ms);
        let Analysis { interval_ms, .. } = &mut sample.analysis;
        let period_ms = std::mem::replace(interval_ms, sample.sample_interval_ms);
        let wait_ms = period_ms.zip(*interval_ms).map_or(0, |(all, one)| all.saturating_sub(one));
        let wait_ms = u32::try_from(wait_ms).unwrap_or(u32::MAX);
        Self { wait_ms, is_earlier, age_ms, was_evaluated: false }
    }
}
