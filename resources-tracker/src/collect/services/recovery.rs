//! Remembers failed and crashing systemd units until they have proved that they work again. A crash
//! is an unsuccessful exit after which systemd restarts the unit because of `Restart=`. This module
//! does no I/O and reads no clock.
//!
//! systemd forgets a failure as soon as the unit starts again. Without this module, a nightly job
//! that always fails would seem to recover whenever it starts, and a service with `Restart=` could
//! crash forever unnoticed, as it never reaches the state `failed`.

use super::state::{UnconfirmedRecovery, Unit};

/// The maximum number of tracked units. It is limited because each unit needs a D-Bus match rule to
/// receive its signals. Further units are reported only while systemd lists them as failed.
const MAX_TRACKED: usize = 128;
/// This many crashes are a restart loop, unless the unit ran for `STEADY_MS` between two of them.
const LOOP_CRASHES: u32 = 3;
/// Crashes that all fall within this time are not a restart loop yet, because the unit may only be
/// waiting for a dependency, such as a database, to come up.
const BURST_MS: u64 = 60_000;
/// A loop is over when the unit has been restarted and has not crashed for this long.
const STEADY_MS: u64 = 10 * 60_000;

/// The units that have failed or crashed, and have not yet proved that they work again.
#[derive(Debug, Default)]
pub(super) struct Recoveries(Vec<Recovery>);

/// What is remembered about one such unit.
#[derive(Debug, Default)]
struct Recovery {
    /// The unit as it was at its last failure or crash.
    failure: Unit,
    /// When the unit was first seen neither failed nor crashed after that failure.
    restarted_ms: Option<u64>,
    /// Whether systemd has reported the unit as failed, and it has not run successfully since.
    has_failed: bool,
    /// The number of crashes since the unit last ran for `STEADY_MS`.
    crashes: u32,
    /// When the first of those crashes was seen.
    first_crash_ms: u64,
}

impl Recoveries {
    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(|recovery| &*recovery.failure.name)
    }

    /// Updates the tracked units from the current state of `units`. Sets `Unit::unconfirmed` on
    /// each unit that still counts as failed although systemd does not list it as failed.
    pub(super) fn update(&mut self, units: &mut [Unit], now_ms: u64) {
        let mut before = std::mem::take(&mut self.0);
        for unit in units {
            let known = before.extract_if(.., |it| it.failure.name == unit.name).next();
            let known = known.filter(|it| it.has_failed || now_ms < it.steady_ms());
            let Some(recovery) = Recovery::after(known, unit, now_ms) else { continue };
            if self.0.len() < MAX_TRACKED {
                recovery.mark(unit);
                self.0.push(recovery);
            }
        }
    }
}

impl Recovery {
    /// The time at which the unit will have run long enough for its crashes to be forgotten.
    fn steady_ms(&self) -> u64 {
        self.restarted_ms.map_or(u64::MAX, |ms| ms + STEADY_MS)
    }

    /// Updates `known`, which is what was remembered about the unit, with its current state.
    /// Returns `None` if the unit needs no tracking, because it works or was stopped.
    fn after(known: Option<Self>, unit: &Unit, now_ms: u64) -> Option<Self> {
        let has_crashed = unit.awaits_restart() && unit.result != "success";
        let is_failed = unit.active_state == "failed" && !unit.awaits_restart();
        let mut recovery = known.or_else(|| (has_crashed || is_failed).then(Self::default))?;
        if has_crashed && (recovery.crashes == 0 || recovery.failure.since_ms != unit.since_ms) {
            recovery.first_crash_ms =
                if recovery.crashes == 0 { now_ms } else { recovery.first_crash_ms };
            recovery.crashes = recovery.crashes.saturating_add(1);
        }
        recovery.has_failed |= is_failed;
        if has_crashed || is_failed {
            return Some(Self { failure: unit.clone(), restarted_ms: None, ..recovery });
        }
        recovery.restarted_ms.get_or_insert(now_ms);
        // A unit in a possible restart loop stays tracked while it runs or awaits a restart, even
        // if its result is `success`: a quick restart resets the result before we can read it. A
        // unit that is not running stays tracked only while it starts, stops or has a job queued.
        let is_tracked = if unit.is_running() || unit.awaits_restart() {
            recovery.crashes > 0 && !recovery.has_failed
        } else {
            unit.active_state.ends_with("activating") || !unit.job.is_empty()
        };
        is_tracked.then_some(recovery)
    }

    /// Records in `unit` whether it still counts as failed. If so, also restores the details of its
    /// last failure.
    fn mark(&self, unit: &mut Unit) {
        let lasted_ms = self.failure.since_ms.unwrap_or(0).saturating_sub(self.first_crash_ms);
        unit.has_looped = self.has_failed && self.crashes >= LOOP_CRASHES;
        unit.unconfirmed = match self.crashes {
            _ if unit.active_state == "failed" => return,
            _ if self.has_failed => Some(UnconfirmedRecovery::Rerun),
            LOOP_CRASHES.. if lasted_ms >= BURST_MS => {
                Some(UnconfirmedRecovery::Loop { until_ms: self.steady_ms() })
            }
            _ => return,
        };
        (unit.result, unit.exit) = (self.failure.result.clone(), self.failure.exit);
        if self.has_failed {
            unit.since_ms = self.failure.since_ms;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The unit's mark after each step. A step is a time in seconds and the unit's state at that
    /// time.
    fn marks(steps: &[(u64, &str)]) -> Vec<Option<UnconfirmedRecovery>> {
        let mut recoveries = Recoveries::default();
        let unconfirmed = |&(second, state): &(u64, &str)| {
            let mut words = state.split(' ').map(str::to_owned);
            let [active_state, sub_state, result] =
                [(); 3].map(|()| words.next().unwrap_or_default());
            let mut units = [Unit {
                active_state,
                sub_state,
                result,
                since_ms: Some(second * 1_000),
                ..Unit::default()
            }];
            recoveries.update(&mut units, second * 1_000);
            units[0].unconfirmed
        };
        steps.iter().map(unconfirmed).collect()
    }

    const CRASH: &str = "activating auto-restart";
    const CRASHED: Option<UnconfirmedRecovery> =
        Some(UnconfirmedRecovery::Loop { until_ms: u64::MAX });

    #[test]
    fn a_failed_job_has_not_recovered_until_its_next_run_has_succeeded() {
        let states =
            ["failed", "activating", CRASH, "failed", "activating", "inactive", "activating"];
        let rerun = Some(UnconfirmedRecovery::Rerun);
        assert_eq!(marks(&states.map(|it| (0, it))), [None, rerun, rerun, None, rerun, None, None]);
    }

    #[test]
    fn the_third_crash_is_a_loop_until_the_unit_has_run_for_ten_minutes_or_is_stopped() {
        let crashes =
            [(0, CRASH), (5, "active"), (40, CRASH), (40, CRASH), (80, CRASH), (85, "active")];
        let running = Some(UnconfirmedRecovery::Loop { until_ms: 685_000 });
        assert_eq!(marks(&crashes), [None, None, None, None, CRASHED, running]);
        for (step, unconfirmed) in [
            ((600, CRASH), CRASHED),
            ((700, CRASH), None),
            ((90, "inactive"), None),
            ((90, "activating auto-restart success"), running),
        ] {
            assert_eq!(marks(&[&crashes[..], &[step]].concat())[6], unconfirmed, "{step:?}");
        }
    }

    #[test]
    fn a_repaired_unit_that_runs_is_in_no_loop_any_more() {
        let steps = [(0, CRASH), (40, CRASH), (80, CRASH), (90, "failed"), (900, "active")];
        assert_eq!(marks(&steps)[4], None);
    }

    #[test]
    fn a_unit_that_runs_after_a_few_quick_crashes_is_in_no_loop() {
        let steps = [(0, CRASH), (5, CRASH), (10, CRASH), (15, "active")];
        assert_eq!(marks(&steps), [None; 4]);
    }
}
