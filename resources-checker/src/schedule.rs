//! Decides when each check runs, and which of its results is reported. This module does no I/O and
//! reads no clock.
//!
//! Checks are spread over their interval, so they would notice an outage of this host's own network
//! one after another, and the hub would raise an alert for each. To prevent that, results are held
//! back:
//!
//! - If a target does not respond at all, its failure is reported only once it is clear whether the
//!   network works: either another target has responded since, or no target responds.
//! - After an outage in which no target responded, a recovery is reported only once all checks have
//!   been tried again.
//!
//! To keep these waits short, other checks are run ahead of their schedule. Those that are run to
//! find out whether the network works are called *controls*.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use resources_model::checks::host_of_target;
use resources_model::fingerprint;

use crate::check::Check;
use crate::outcome::{CauseKind, Outcome, Status};

/// The gap between attempts that run ahead of schedule, such as the first ones.
const PACE_MS: u64 = 5;

/// Regular attempts start at multiples of this, so that several share one wake-up.
const GRID_MS: u64 = 50;

/// How many other checks run early as controls, to show that this location's network works. If they
/// fail too, all checks run.
const CONTROL_CHECKS: usize = 2;

/// While a failure still awaits its retry, only checks with at most this interval are run early as
/// controls.
const FREQUENT_INTERVAL: Duration = Duration::from_secs(60);

/// The longest time that a result is held back. It must cover three timeouts in a row, which an
/// outage needs to fail the first check, then the controls, and then all other checks.
const MAX_HOLD_MS: u64 = 60_000;

/// How often a check is tried while this host is disconnected, so that a reconnect is noticed
/// quickly.
const DISCONNECTED_EVERY_MS: u64 = 5_000;

/// The outcome of an attempt, with the history that led to it.
#[derive(Debug)]
pub(crate) struct CheckResult {
    pub(crate) outcome: Outcome,
    /// When the check's result last changed between passed, failed and unknown.
    pub(crate) since_ms: u64,
    /// When the target last changed between responding and not responding.
    pub(crate) reach_since_ms: u64,
    /// When this attempt started.
    pub(crate) read_ms: u64,
    /// The number of consecutive failures, counting at most one per interval.
    pub(crate) failures: u8,
}

impl CheckResult {
    /// Whether `check` has failed, but has not yet reached its number of failures before an alert.
    pub(crate) fn is_pending(&self, check: &Check) -> bool {
        (1..check.failures).contains(&self.failures)
    }

    /// Whether the check passed; `None` if that is unknown.
    const fn vote(&self) -> Option<bool> {
        match self.outcome.status {
            Status::Passed | Status::Degraded(_) => Some(true),
            Status::Failed(_) => Some(false),
            Status::Unknown(_) => None,
        }
    }
}

fn reaches(result: Option<&Arc<CheckResult>>) -> Option<bool> {
    result?.outcome.reaches()
}

pub(crate) fn milliseconds(duration: Duration) -> u64 {
    duration.as_millis().try_into().unwrap_or(u64::MAX)
}

/// The schedule and the results of one check.
#[derive(Debug)]
struct Slot {
    check: Arc<Check>,
    /// The check with its current display name and group, which may change during an attempt.
    displayed: Arc<Check>,
    /// The time of the next regular attempt, or of the retry.
    due_ms: u64,
    /// The time of an attempt ahead of schedule.
    early_ms: Option<u64>,
    /// When the attempt in progress started.
    running_ms: Option<u64>,
    /// A first failure, which only counts if the retry fails too.
    unconfirmed: Option<Arc<CheckResult>>,
    /// The latest result that counts, because it needed no retry or a retry has confirmed it.
    confirmed: Option<Arc<CheckResult>>,
    /// The result that is reported to the hub. It lags behind `confirmed` while a result is held
    /// back.
    reported: Option<Arc<CheckResult>>,
}

impl Slot {
    fn next_ms(&self) -> Option<u64> {
        self.running_ms.is_none().then(|| self.due_ms.min(self.early_ms.unwrap_or(u64::MAX)))
    }

    /// The first regular attempt after `now_ms`. A hash of the check's name sets its offset in the
    /// interval.
    fn regular_ms(&self, now_ms: u64) -> u64 {
        let every_ms = milliseconds(self.check.every).max(1);
        let phase_ms = fastrand::Rng::with_seed(fingerprint(self.check.name.as_bytes()))
            .u64(..every_ms)
            / GRID_MS
            * GRID_MS;
        now_ms + every_ms - (now_ms + every_ms - phase_ms) % every_ms
    }

    /// Since when the target has been unreachable, if that is not reported yet.
    fn lost_ms(&self) -> Option<u64> {
        let newest = self.unconfirmed.as_ref().or(self.confirmed.as_ref());
        let is_new =
            reaches(newest) == Some(false) && reaches(self.reported.as_ref()) != Some(false);
        newest.filter(|_| is_new).map(|it| it.reach_since_ms)
    }

    /// Whether the check can serve as a control: its target responded last time, or it has no
    /// result yet.
    fn may_reach(&self) -> bool {
        self.check.domain().is_none()
            && self.confirmed.as_ref().is_none_or(|it| it.outcome.reaches() == Some(true))
    }

    /// Reports the confirmed result. Returns whether the state has changed, or an alert is now due.
    fn report(&mut self) -> bool {
        let state = |it: &Arc<CheckResult>| std::mem::discriminant(&it.outcome.status);
        let has_changed = self.reported.as_ref().map(state) != self.confirmed.as_ref().map(state);
        if has_changed && let Some(confirmed) = &self.confirmed {
            let (check, status) = (&*self.check.name, &confirmed.outcome.status);
            if self.reported.is_some() || *status != Status::Passed {
                tracing::info!(check, "the check {check} {status}");
            }
        }
        let is_pending = |it: &Arc<CheckResult>| it.is_pending(&self.check);
        let alerts_now = self.reported.as_ref().is_some_and(is_pending)
            && !self.confirmed.as_ref().is_some_and(is_pending);
        self.reported.clone_from(&self.confirmed);
        has_changed || alerts_now
    }
}

/// The schedule of all checks at this location. Times are milliseconds on a monotonic clock.
#[derive(Debug, Default)]
pub(crate) struct Schedule {
    slots: Vec<Slot>,
    /// The start of the newest attempt to which a target responded.
    reached_ms: Option<u64>,
    /// When held results are reported even if it is still unclear whether the network works.
    held_until_ms: Option<u64>,
    has_changes: bool,
}

impl Schedule {
    /// Replaces the checks. An unchanged check keeps its result and its schedule.
    pub(crate) fn set(&mut self, checks: &[Check], now_ms: u64) {
        let before = self.slots.drain(..).map(|slot| (slot.check.name.clone(), slot));
        let mut before: HashMap<_, _> = before.collect();
        let mut due_ms = now_ms;
        for check in checks {
            let former = before.remove(&check.name);
            let displayed = |edited_ms| Arc::new(Check { edited_ms, ..check.clone() });
            let slot = match former {
                Some(slot) if slot.check.runs_like(check) => {
                    Slot { displayed: displayed(slot.displayed.edited_ms), ..slot }
                }
                former => {
                    due_ms += PACE_MS;
                    let displayed = displayed(former.map(|_| now_ms));
                    let check = Arc::new(check.clone());
                    let (early_ms, running_ms, unconfirmed, confirmed, reported) =
                        Default::default();
                    Slot {
                        check,
                        displayed,
                        due_ms,
                        early_ms,
                        running_ms,
                        unconfirmed,
                        confirmed,
                        reported,
                    }
                }
            };
            self.slots.push(slot);
        }
        self.has_changes = true;
        self.settle(now_ms);
    }

    /// When [`begin_due`](Self::begin_due) next has something to do.
    pub(crate) fn next_ms(&self) -> Option<u64> {
        self.slots.iter().filter_map(Slot::next_ms).chain(self.held_until_ms).min()
    }

    /// Calls `begin` for each check that is due. Pass each result to [`finish`](Self::finish).
    pub(crate) fn begin_due(&mut self, now_ms: u64, mut begin: impl FnMut(Arc<Check>)) {
        if self.held_until_ms.is_some_and(|until_ms| until_ms <= now_ms) {
            self.settle(now_ms);
        }
        for slot in &mut self.slots {
            if slot.next_ms().is_some_and(|next_ms| next_ms <= now_ms) {
                (slot.running_ms, slot.early_ms) = (Some(now_ms), None);
                slot.due_ms = slot.regular_ms(now_ms);
                begin(Arc::clone(&slot.check));
            }
        }
    }

    /// Takes the result of an attempt. It is ignored if the check has changed in the meantime.
    /// A first failure is retried once before it counts, unless the check's `retry` is off.
    pub(crate) fn finish(&mut self, check: &Arc<Check>, mut outcome: Outcome, now_ms: u64) {
        let slot = self.slots.iter_mut().find(|slot| Arc::ptr_eq(&slot.check, check));
        let Some((read_ms, slot)) = slot.and_then(|it| Some((it.running_ms.take()?, it))) else {
            return;
        };
        outcome.steps = Vec::new();
        if outcome.status.kind() == Some(CauseKind::Disconnected) {
            slot.due_ms = slot.due_ms.min(now_ms + DISCONNECTED_EVERY_MS);
        }
        let mut new = CheckResult {
            outcome,
            since_ms: read_ms,
            reach_since_ms: read_ms,
            read_ms,
            failures: 0,
        };
        let before = slot.unconfirmed.take().filter(|_| new.vote() == Some(false));
        let before = before.or_else(|| slot.confirmed.clone());
        if let Some(before) = before.as_ref().filter(|it| it.vote() == new.vote()) {
            (new.since_ms, new.failures) = (before.since_ms, before.failures);
        }
        // Count at most one failure per interval, so that a retry or an early attempt does not add
        // another. The tolerance of a tenth of the interval covers a first attempt that started
        // late.
        let every_ms = milliseconds(check.every);
        let is_next = read_ms + every_ms / 10 >= new.since_ms + u64::from(new.failures) * every_ms;
        if new.vote() == Some(false) && is_next {
            new.failures = new.failures.saturating_add(1);
        }
        if let Some(before) =
            before.as_ref().filter(|it| it.outcome.reaches() == new.outcome.reaches())
        {
            new.reach_since_ms = before.reach_since_ms;
        }
        if new.outcome.reaches() == Some(true) {
            self.reached_ms = self.reached_ms.max(Some(read_ms));
        }
        let is_first_failure =
            new.vote() == Some(false) && before.is_none_or(|it| it.vote() != Some(false));
        match check.retry.filter(|_| is_first_failure) {
            Some(retry) => {
                // Retry after half of the time, and leave the other half for the notification.
                slot.due_ms = slot.due_ms.min(read_ms + milliseconds(retry) / 2);
                slot.unconfirmed = Some(Arc::new(new));
            }
            None => slot.confirmed = Some(Arc::new(new)),
        }
        self.settle(now_ms);
    }

    /// Each check with its reported result.
    pub(crate) fn reported(&self) -> impl Iterator<Item = (&Check, Option<&CheckResult>)> + Clone {
        self.slots.iter().map(|slot| (&*slot.displayed, slot.reported.as_deref()))
    }

    /// Whether a check was added, removed or changed its state since the last call.
    pub(crate) fn take_changes(&mut self) -> bool {
        std::mem::take(&mut self.has_changes)
    }

    /// Reports the results that need not be held back. For the held ones, runs other checks early
    /// to find out whether the network works.
    fn settle(&mut self, now_ms: u64) {
        let is_overdue = self.held_until_ms.is_some_and(|until_ms| until_ms <= now_ms);
        let waits = !is_overdue && self.waits_for_recoveries(now_ms);
        let is_decided = is_overdue || !self.slots.iter().any(Slot::may_reach);
        let (mut open, mut holds) = (Vec::new(), waits);
        for (at, slot) in self.slots.iter_mut().enumerate().filter(|_| !waits) {
            let is_open =
                !is_decided && slot.lost_ms().is_some_and(|ms| self.reached_ms < Some(ms));
            open.extend(is_open.then_some(at));
            if is_open && slot.unconfirmed.is_none() {
                holds = true;
            } else if slot.reported.as_ref().map(Arc::as_ptr)
                != slot.confirmed.as_ref().map(Arc::as_ptr)
            {
                self.has_changes |= slot.report();
            }
        }
        self.held_until_ms = holds.then(|| self.held_until_ms.unwrap_or(now_ms + MAX_HOLD_MS));
        if !open.is_empty() {
            self.run_controls(&open, holds, now_ms);
        } else if !waits && !is_overdue {
            self.slots.iter_mut().for_each(|slot| slot.early_ms = None);
        }
    }

    /// Whether a recovery must be held back: all targets are reported as unreachable, one responds
    /// again, and others have not been tried since. Runs those others early.
    fn waits_for_recoveries(&mut self, now_ms: u64) -> bool {
        if self.slots.iter().any(|slot| reaches(slot.reported.as_ref()) == Some(true)) {
            return false;
        }
        let confirmed = self.slots.iter().filter_map(|slot| slot.confirmed.as_ref());
        let reaching = confirmed.filter(|it| it.outcome.reaches() == Some(true));
        let Some(back_ms) = reaching.map(|it| it.reach_since_ms).min() else { return false };
        let is_outdated = |slot: &&mut Slot| {
            reaches(slot.reported.as_ref()) == Some(false)
                && slot.confirmed.as_ref().is_some_and(|it| it.read_ms < back_ms)
        };
        let outdated: Vec<&mut Slot> = self.slots.iter_mut().filter(is_outdated).collect();
        let waits = !outdated.is_empty();
        run_early(outdated, now_ms);
        waits
    }

    /// Runs control checks early, to find out whether the network works. `open` contains the
    /// indexes of the slots whose failures wait for that answer. `is_confirmed` is whether any of
    /// those failures no longer awaits its retry.
    fn run_controls(&mut self, open: &[usize], is_confirmed: bool, now_ms: u64) {
        let since_ms = open.iter().filter_map(|at| self.slots[*at].lost_ms()).max();
        let failing = Arc::clone(&self.slots[open[0]].check);
        let can_tell = |slot: &&mut Slot| {
            slot.may_reach()
                && slot.unconfirmed.is_none()
                && (is_confirmed || slot.check.every <= FREQUENT_INTERVAL)
        };
        let mut controls: Vec<&mut Slot> = self.slots.iter_mut().filter(can_tell).collect();
        if open.len() <= CONTROL_CHECKS {
            // Prefer checks that were already started as controls, then idle ones, then those with
            // another host than the failing check, and then frequent ones.
            controls.sort_by_key(|slot| {
                let is_started = slot.early_ms.is_some() || slot.running_ms >= since_ms;
                let has_same_host =
                    host_of_target(&slot.check.target) == host_of_target(&failing.target);
                (!is_started, slot.running_ms.is_some(), has_same_host, slot.check.every)
            });
            controls.truncate(CONTROL_CHECKS);
        }
        run_early(controls, now_ms);
    }
}

fn run_early(slots: Vec<&mut Slot>, now_ms: u64) {
    let planned_ms = slots.iter().filter_map(|slot| slot.early_ms).max();
    let mut at_ms = planned_ms.unwrap_or_default().max(now_ms);
    for slot in slots.into_iter().filter(|it| it.early_ms.is_none() && it.running_ms.is_none()) {
        slot.early_ms = Some(at_ms);
        at_ms += PACE_MS;
    }
}

#[cfg(test)]
mod tests;
