//! A sample as the engine receives it: alone in its message, or batched with earlier ones.
//!
//! Hold times and gaps are measured between the times at which samples were taken. Code that
//! measures the time between arrivals must also allow for the time that a sample waits for its
//! batch.

use resources_model::contract::{AnalysedSample, Analysis, List, Unreadable};

use super::unreadable;

#[derive(Debug, Clone, Copy)]
pub(super) struct ReceivedSample<'a> {
    pub(super) analysis: &'a Analysis,
    pub(super) lists: &'a [List],
    /// What its tracker could not read, or had no room for.
    pub(super) gaps: &'a [Unreadable],
    /// The longest time for which its sender holds a sample back to fill a batch.
    pub(super) wait_ms: u32,
    /// Whether its message also has a newer sample. If so, this sample was held back for the batch,
    /// and its delay must not be used to estimate the host's clock.
    pub(super) is_earlier: bool,
    /// How much older it is than the newest sample of its message.
    pub(super) age_ms: u64,
    /// Whether an earlier observer process has already evaluated it and published its alerts. Such
    /// samples are read again after the state was restored from a backup.
    pub(super) was_evaluated: bool,
}

impl<'a> ReceivedSample<'a> {
    /// A sample that is the only one in its message.
    pub(super) const fn alone(analysis: &'a Analysis, lists: &'a [List]) -> Self {
        Self {
            analysis,
            lists,
            gaps: &[],
            wait_ms: 0,
            is_earlier: false,
            age_ms: 0,
            was_evaluated: false,
        }
    }

    /// Prepares one `sample` of a message whose newest sample was taken at `newest_ms`.
    pub(super) fn from_message(
        sample: &'a mut AnalysedSample,
        is_earlier: bool,
        newest_ms: u64,
    ) -> Self {
        // In the message, `interval_ms` is the time between two messages. The engine needs the time
        // between two samples, so the field is replaced.
        let sample_ms = sample.sample_interval_ms;
        let message_ms = std::mem::replace(&mut sample.analysis.interval_ms, sample_ms);
        let wait_ms = message_ms.zip(sample_ms).map_or(0, |(all, one)| all.saturating_sub(one));
        // Drop a load average that is shared: a tracker in a container may see the load of the
        // whole host, which cannot be compared with the container's own cores.
        sample.analysis.load_average.take_if(|_| sample.coverage.shared_load);
        unreadable::add_lists(sample);
        Self {
            wait_ms: u32::try_from(wait_ms).unwrap_or(u32::MAX),
            gaps: &sample.coverage.unreadable,
            is_earlier,
            age_ms: newest_ms.saturating_sub(sample.analysis.timestamp_ms),
            ..Self::alone(&sample.analysis, &sample.lists)
        }
    }
}
