//! What the tracker knows of systemd's units, shared between the thread that asks and the sampler.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use resources_core::contract::{FailedService, UnreadableCode};

/// A unit, in the words of systemd.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Unit {
    pub(crate) name: String,
    pub(crate) description: String,
    /// Such as `loaded` or `not-found`.
    pub(crate) load_state: String,
    /// Such as `active` or `failed`.
    pub(crate) active_state: String,
    /// Such as `running` or `auto-restart`.
    pub(crate) sub_state: String,
    /// The type of the job that waits or runs, such as `start`; mostly empty.
    pub(crate) job: String,
    /// Why it failed, such as `exit-code`; may be empty.
    pub(crate) result: String,
    /// How its main process ended: the `si_code` of `waitid`, and the exit status or signal.
    pub(crate) exit: Option<(u32, u32)>,
    pub(crate) since_ms: Option<u64>,
    pub(crate) is_wanted: bool,
    /// With it, `result` and `exit` are those of its last failure.
    pub(crate) doubt: Option<Doubt>,
    /// Whether its failure is the end of a restart loop.
    pub(crate) has_looped: bool,
}

/// Why a unit has a problem though systemd does not call it failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Doubt {
    /// It failed, and its next start or run has not finished.
    Rerun,
    /// It keeps crashing, and `Restart=` starts it again. Without another crash that is over at this time.
    Loop { until_ms: u64 },
}

impl Unit {
    pub(crate) fn is_running(&self) -> bool {
        matches!(&*self.active_state, "active" | "reloading" | "refreshing")
    }

    pub(crate) fn has_problem(&self) -> bool {
        self.active_state == "failed" || self.doubt.is_some()
    }

    pub(crate) fn awaits_restart(&self) -> bool {
        self.sub_state.contains("auto-restart")
    }
}

#[derive(Debug, Default)]
pub(crate) struct Known {
    /// The failed, doubted and wanted units, in the order of [`FailedService::order`]; `None` until systemd
    /// has answered.
    pub(crate) units: Option<Vec<Unit>>,
    /// Why `units` is not kept up to date.
    #[cfg_attr(not(target_os = "linux"), expect(dead_code, reason = "only Linux has D-Bus"))]
    pub(crate) problem: Option<UnreadableCode>,
    /// The same as `cause; remedy`.
    pub(crate) error: Option<String>,
    /// Since when the bus answers with errors in place of systemd.
    pub(crate) away_since: Option<Instant>,
    /// Whether something changed that the collector has not read yet.
    pub(crate) has_news: bool,
}

/// A handle of what is known. The thread ends at the first signal after the last handle was dropped.
#[derive(Debug, Clone, Default)]
pub(crate) struct Services(pub(super) Arc<Mutex<Known>>);

impl Services {
    pub(crate) fn lock(&self) -> MutexGuard<'_, Known> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The field `failed_services`, with doubted units, so that they recover as failed ones do. It stays
    /// while the bus is away: an empty one would clear alerts.
    pub(crate) fn failed(&self) -> Vec<FailedService> {
        let known = self.lock();
        let failed = known.units.iter().flatten().filter(|unit| unit.has_problem());
        let service =
            |unit: &Unit| FailedService { name: (*unit.name).into(), since_ms: unit.since_ms };
        failed.take(FailedService::MOST).map(service).collect()
    }
}
