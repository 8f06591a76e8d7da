//! Holds the state of systemd's units, which the D-Bus thread writes and the sampler reads.
//!
//! The module `recovery` decides how long a unit counts as failed after systemd has restarted it.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use resources_model::contract::{FailedService, UnreadableCode};

/// Why a unit still counts as failed although systemd does not list it as failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum UnconfirmedRecovery {
    /// The unit failed and has been started again, but that start or run has not finished yet.
    Rerun,
    /// The unit keeps crashing, and `Restart=` starts it again. The loop is over at `until_ms`,
    /// unless the unit crashes again before then.
    Loop { until_ms: u64 },
}

/// A unit, with its properties as systemd reports them.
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
    /// The type of the queued or running job, such as `start`; usually empty.
    pub(crate) job: String,
    /// Why the unit failed, such as `exit-code`; may be empty.
    pub(crate) result: String,
    /// How the main process ended: the `si_code` of `waitid`, and the exit status or signal.
    pub(crate) exit: Option<(u32, u32)>,
    /// When the unit entered its current state, in milliseconds since 1970. While a failed unit is
    /// being run again (`UnconfirmedRecovery::Rerun`), it is the time of the failure instead.
    pub(crate) since_ms: Option<u64>,
    /// Whether the operator has named the unit in `--services-wanted`, so that it must be active.
    pub(crate) is_wanted: bool,
    /// Why the unit still counts as failed, although systemd no longer lists it as failed. If this
    /// is set, `result` and `exit` describe the unit's last failure.
    pub(crate) unconfirmed: Option<UnconfirmedRecovery>,
    /// Whether the unit became `failed` after a restart loop.
    pub(crate) has_looped: bool,
}

impl Unit {
    pub(crate) fn is_running(&self) -> bool {
        matches!(&*self.active_state, "active" | "reloading" | "refreshing")
    }

    pub(crate) fn has_problem(&self) -> bool {
        self.active_state == "failed" || self.unconfirmed.is_some()
    }

    pub(crate) fn awaits_restart(&self) -> bool {
        self.sub_state.contains("auto-restart")
    }

    /// Whether the unit has crashed and systemd is still restarting it.
    pub(crate) fn keeps_restarting(&self) -> bool {
        match self.unconfirmed {
            _ if self.active_state == "failed" => false,
            Some(UnconfirmedRecovery::Rerun) => false,
            Some(UnconfirmedRecovery::Loop { .. }) => true,
            None => self.awaits_restart() && !self.is_running() && self.result != "success",
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct SystemdState {
    /// The units that have failed, have not recovered yet or are named in `--services-wanted`,
    /// sorted by [`FailedService::order`]; `None` until systemd has replied.
    pub(crate) units: Option<Vec<Unit>>,
    /// Why `units` is not kept up to date.
    #[cfg_attr(not(target_os = "linux"), expect(dead_code, reason = "only Linux has D-Bus"))]
    pub(crate) problem: Option<UnreadableCode>,
    /// The message for `problem`, as `cause; remedy`.
    pub(crate) error: Option<String>,
    /// Since when systemd has been disconnected from the bus. During that time the bus answers our
    /// calls with errors.
    pub(crate) away_since: Option<Instant>,
    /// Whether something changed that the collector has not read yet.
    pub(crate) has_update: bool,
}

/// A handle to the shared state. Once the last handle is dropped, the D-Bus thread ends when
/// systemd next signals a change.
#[derive(Debug, Clone, Default)]
pub(crate) struct Services(pub(super) Arc<Mutex<SystemdState>>);

impl Services {
    pub(crate) fn lock(&self) -> MutexGuard<'_, SystemdState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The value of the sample's field `failed_services`. It includes units whose recovery is
    /// unconfirmed, so that their alerts are not cleared too early. The last value is kept while
    /// D-Bus is unreachable, because an empty list would clear alerts.
    pub(crate) fn failed(&self) -> Vec<FailedService> {
        let systemd = self.lock();
        let failed = systemd.units.iter().flatten().filter(|unit| unit.has_problem());
        let service =
            |unit: &Unit| FailedService { name: (*unit.name).into(), since_ms: unit.since_ms };
        failed.take(FailedService::MAX_COUNT).map(service).collect()
    }
}
