//! Holds the result of one run of a fleet, and decides whether the hub kept up.

use std::collections::BTreeMap;
use std::time::Duration;

use super::plan::Plan;

/// A hub keeps up if it lags by at most this much more than the time between two messages of a
/// host.
const ALLOWED_DELAY: Duration = Duration::from_secs(5);

/// CPU and memory of an installation, and whether it did all the work.
#[derive(Debug)]
pub(super) struct Cost {
    pub(super) plan: Plan,
    pub(super) parts: BTreeMap<&'static str, PartCost>,
    /// The age of the samples in the dashboard; `None` if no dashboard was open.
    pub(super) dashboard_age: Option<Duration>,
    /// How far history lagged at the end of the run; `None` if it lacks samples.
    pub(super) history_age: Option<Duration>,
    /// The observer's backlog then, as the time in which that many analyses arrive.
    pub(super) observer_delay: Duration,
}

/// CPU and memory of one process.
#[derive(Debug)]
pub(super) struct PartCost {
    pub(super) cores: f64,
    pub(super) resident_bytes: u64,
}

impl Cost {
    pub(super) fn cores(&self) -> f64 {
        self.parts.values().map(|part| part.cores).sum()
    }

    /// Whether all samples were processed in time.
    pub(super) fn keeps_up(&self) -> bool {
        let limit = Duration::from_secs(self.plan.spec.send_seconds) + ALLOWED_DELAY;
        self.history_age.is_some_and(|age| age <= limit)
            && self.dashboard_age.is_none_or(|age| age <= limit)
            && self.observer_delay <= ALLOWED_DELAY
    }
}
