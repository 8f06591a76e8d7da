//! Keeps the *intermediate* samples of a host that sends several samples in one message. These are
//! all samples of the message except the newest.
//!
//! The `detail` message to a dashboard contains the newest sample, but the host's charts need the
//! other samples too. They are kept only while a dashboard shows the host.

use std::collections::VecDeque;
use std::sync::Arc;

use resources_model::contract::{AnalysedSample, Analysis, Earlier};

/// A host counts as shown for this many of its intervals after a `detail` message.
const SHOWN_INTERVALS: u64 = 3;

#[derive(Debug, Default)]
pub(super) struct IntermediateSamples {
    /// When a dashboard was last sent a `detail` message, by the server's clock.
    shown_ms: Option<u64>,
    /// Oldest first, each with the revision at which it was applied. The last is the host's latest
    /// sample.
    samples: VecDeque<(u64, Arc<Analysis>)>,
}

impl IntermediateSamples {
    pub(super) const fn mark_shown(&mut self, now_ms: u64) {
        self.shown_ms = Some(now_ms);
    }

    /// Adds the host's newest sample.
    pub(super) fn push(&mut self, sample: &AnalysedSample, revision: u64, received_ms: u64) {
        let Analysis { interval_ms, timestamp_ms, .. } = sample.analysis;
        let span_ms = interval_ms.unwrap_or_default().saturating_mul(SHOWN_INTERVALS);
        let is_shown = self.shown_ms.is_some_and(|at_ms| received_ms.abs_diff(at_ms) <= span_ms);
        if !is_shown || sample.sample_interval_ms == interval_ms {
            self.samples = VecDeque::new();
            return;
        }
        let is_old = |old: &Analysis| timestamp_ms.abs_diff(old.timestamp_ms) > span_ms;
        while self.samples.len() > Earlier::MAX_SAMPLES
            || self.samples.front().is_some_and(|(_, oldest)| is_old(oldest))
        {
            self.samples.pop_front();
        }
        self.samples.push_back((revision, Arc::new(sample.analysis.clone())));
    }

    /// The samples after the revision `known`, without the latest.
    pub(super) fn after(&self, known: u64) -> Vec<Arc<Analysis>> {
        let earlier = self.samples.range(..self.samples.len().saturating_sub(1));
        let unknown = earlier.filter(|(revision, _)| *revision > known);
        unknown.map(|(_, analysis)| Arc::clone(analysis)).collect()
    }
}
