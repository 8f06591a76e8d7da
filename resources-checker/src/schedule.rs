//! When each check runs, and which results count. No I/O, no clock.
//!
//! Checks are spread over their interval, so they notice a cut line one after the other. Readers would
//! then raise an alert for each. So a new failure is shown only when another check has passed since, or
//! all have failed; and after all failed, a recovery only when all were tried again. Checks that can
//! decide this run ahead of their time.

use std::sync::Arc;
use std::time::Duration;

use resources_core::bus::fingerprint;
use resources_core::checks::host_of_target;

use crate::check::Check;
use crate::outcome::{Outcome, Status};

/// The distance between attempts that run ahead of their time, such as the first ones.
const PACE_MS: u64 = 5;

/// Regular attempts begin at multiples of this, so that several share one wake-up.
const GRID_MS: u64 = 50;

/// How many checks run ahead of their time to show that this place works. If they fail too, all do.
const WITNESSES: usize = 2;

/// All checks of this place. Times are milliseconds on a steady clock.
#[derive(Debug, Default)]
pub(crate) struct Schedule {
    slots: Vec<Slot>,
    /// When the newest attempt that passed began.
    passed_ms: Option<u64>,
    has_news: bool,
}

#[derive(Debug)]
struct Slot {
    check: Arc<Check>,
    /// Its next regular attempt, or its retry.
    due_ms: u64,
    /// An attempt ahead of its time.
    early_ms: Option<u64>,
    /// When the attempt that is under way began.
    running_ms: Option<u64>,
    /// When a failure began that is tried again before it counts.
    doubt_ms: Option<u64>,
    counted: Option<Arc<Counted>>,
    /// Lags behind `counted` while the module's comment says so.
    shown: Option<Arc<Counted>>,
}

/// A result that counts.
#[derive(Debug)]
pub(crate) struct Counted {
    pub(crate) outcome: Outcome,
    /// When the first attempt with this vote began.
    pub(crate) since_ms: u64,
    /// When its own attempt began.
    pub(crate) read_ms: u64,
}

impl Counted {
    /// Whether it passes; `None` if that is unknown.
    const fn vote(&self) -> Option<bool> {
        match self.outcome.status {
            Status::Passed | Status::Degraded(_) => Some(true),
            Status::Failed(_) => Some(false),
            Status::Unknown(_) => None,
        }
    }
}

fn vote(result: Option<&Arc<Counted>>) -> Option<bool> {
    result?.vote()
}

pub(crate) fn milliseconds(duration: Duration) -> u64 {
    duration.as_millis().try_into().unwrap_or(u64::MAX)
}

impl Slot {
    fn next_ms(&self) -> Option<u64> {
        self.running_ms.is_none().then(|| self.due_ms.min(self.early_ms.unwrap_or(u64::MAX)))
    }

    /// The first regular attempt after `now_ms`. Its name gives each check a place in the interval.
    fn regular_ms(&self, now_ms: u64) -> u64 {
        let every_ms = milliseconds(self.check.every).max(1);
        let phase_ms = fastrand::Rng::with_seed(fingerprint(self.check.name.as_bytes()))
            .u64(..every_ms)
            / GRID_MS
            * GRID_MS;
        now_ms + every_ms - (now_ms + every_ms - phase_ms) % every_ms
    }

    /// When a failure began that is not shown yet.
    fn new_failure_ms(&self) -> Option<u64> {
        let is_shown = vote(self.shown.as_ref()) == Some(false);
        let failed = self.counted.as_ref().filter(|it| it.vote() == Some(false) && !is_shown);
        self.doubt_ms.or_else(|| failed.map(|it| it.since_ms))
    }

    fn may_pass(&self) -> bool {
        self.counted.as_ref().is_none_or(|it| it.vote() == Some(true))
    }

    /// Returns whether it has another state now.
    fn show(&mut self) -> bool {
        let state = |it: &Arc<Counted>| std::mem::discriminant(&it.outcome.status);
        let has_changed = self.shown.as_ref().map(state) != self.counted.as_ref().map(state);
        if has_changed && let Some(counted) = &self.counted {
            let (check, status) = (&*self.check.name, &counted.outcome.status);
            if self.shown.is_some() || *status != Status::Passed {
                tracing::info!(check, "the check {check} {status}");
            }
        }
        self.shown.clone_from(&self.counted);
        has_changed
    }
}

impl Schedule {
    /// Runs `checks` from now on. One that has not changed keeps its result and its time.
    pub(crate) fn set(&mut self, checks: &[Check], now_ms: u64) {
        let mut before = std::mem::take(&mut self.slots);
        let mut due_ms = now_ms;
        for check in checks {
            let slot = match before.iter().position(|slot| *slot.check == *check) {
                Some(at) => before.swap_remove(at),
                None => {
                    due_ms += PACE_MS;
                    let check = Arc::new(check.clone());
                    let (early_ms, running_ms, doubt_ms, counted, shown) = Default::default();
                    Slot { check, due_ms, early_ms, running_ms, doubt_ms, counted, shown }
                }
            };
            self.slots.push(slot);
        }
        self.has_news = true;
        self.settle(now_ms);
    }

    /// When the next attempt begins.
    pub(crate) fn next_ms(&self) -> Option<u64> {
        self.slots.iter().filter_map(Slot::next_ms).min()
    }

    /// Calls `begin` with each check that is due. Its result goes to [`finish`](Self::finish).
    pub(crate) fn begin_due(&mut self, now_ms: u64, mut begin: impl FnMut(Arc<Check>)) {
        for slot in &mut self.slots {
            if slot.next_ms().is_some_and(|next_ms| next_ms <= now_ms) {
                (slot.running_ms, slot.early_ms) = (Some(now_ms), None);
                slot.due_ms = slot.regular_ms(now_ms);
                begin(Arc::clone(&slot.check));
            }
        }
    }

    /// Takes the result of an attempt. That of a check that was changed meanwhile is skipped.
    pub(crate) fn finish(&mut self, check: &Arc<Check>, mut outcome: Outcome, now_ms: u64) {
        let slot = self.slots.iter_mut().find(|slot| Arc::ptr_eq(&slot.check, check));
        let Some((read_ms, slot)) = slot.and_then(|it| Some((it.running_ms.take()?, it))) else {
            return;
        };
        outcome.steps = Vec::new();
        let mut counted = Counted { outcome, since_ms: read_ms, read_ms };
        let doubt_ms = slot.doubt_ms.take();
        let same = slot.counted.as_ref().filter(|before| before.vote() == counted.vote());
        match (counted.vote(), same, doubt_ms, check.retry) {
            (_, Some(before), ..) => counted.since_ms = before.since_ms,
            (Some(false), _, Some(doubt_ms), _) => counted.since_ms = doubt_ms,
            (Some(false), _, None, Some(retry)) => {
                // The other half is for the way to the notification.
                slot.due_ms = slot.due_ms.min(read_ms + milliseconds(retry) / 2);
                slot.doubt_ms = Some(read_ms);
                return self.settle(now_ms);
            }
            _ => {}
        }
        if counted.vote() == Some(true) {
            self.passed_ms = self.passed_ms.max(Some(read_ms));
        }
        slot.counted = Some(Arc::new(counted));
        self.settle(now_ms);
    }

    /// Each check with the result that readers get.
    pub(crate) fn shown(&self) -> impl Iterator<Item = (&Check, Option<&Counted>)> {
        self.slots.iter().map(|slot| (&*slot.check, slot.shown.as_deref()))
    }

    /// Whether a check came, went or got another state since the last call.
    pub(crate) fn take_news(&mut self) -> bool {
        std::mem::take(&mut self.has_news)
    }

    /// Shows the results that are decided, and runs checks early that can decide the others.
    fn settle(&mut self, now_ms: u64) {
        if self.waits_for_recoveries(now_ms) {
            return;
        }
        let passed_ms = self.passed_ms;
        let is_open = |slot: &Slot| slot.new_failure_ms().is_some_and(|ms| passed_ms < Some(ms));
        let all_fail = !self.slots.iter().any(Slot::may_pass);
        let mut open = Vec::new();
        for (at, slot) in self.slots.iter_mut().enumerate() {
            if !all_fail && is_open(slot) {
                open.push(at);
            } else if slot.shown.as_ref().map(Arc::as_ptr) != slot.counted.as_ref().map(Arc::as_ptr)
            {
                self.has_news |= slot.show();
            }
        }
        if open.is_empty() {
            self.slots.iter_mut().for_each(|slot| slot.early_ms = None);
        } else {
            self.call_witnesses(&open, now_ms);
        }
    }

    /// Whether all checks are shown as failed, one passes again, and others were not tried since.
    fn waits_for_recoveries(&mut self, now_ms: u64) -> bool {
        if self.slots.iter().any(|slot| vote(slot.shown.as_ref()) == Some(true)) {
            return false;
        }
        let counted = self.slots.iter().filter_map(|slot| slot.counted.as_ref());
        let passing = counted.filter(|it| it.vote() == Some(true));
        let Some(back_ms) = passing.map(|it| it.since_ms).min() else { return false };
        let is_outdated = |slot: &&mut Slot| {
            vote(slot.shown.as_ref()) == Some(false)
                && slot.counted.as_ref().is_some_and(|it| it.read_ms < back_ms)
        };
        let outdated: Vec<&mut Slot> = self.slots.iter_mut().filter(is_outdated).collect();
        let waits = !outdated.is_empty();
        run_early(outdated, now_ms);
        waits
    }

    /// Runs checks early whose success would decide the failures of the slots `open`.
    fn call_witnesses(&mut self, open: &[usize], now_ms: u64) {
        let since_ms = open.iter().filter_map(|at| self.slots[*at].new_failure_ms()).max();
        let failing = Arc::clone(&self.slots[open[0]].check);
        let can_tell = |slot: &&mut Slot| slot.may_pass() && slot.doubt_ms.is_none();
        let mut witnesses: Vec<&mut Slot> = self.slots.iter_mut().filter(can_tell).collect();
        if open.len() <= WITNESSES {
            witnesses.sort_by_key(|slot| {
                let is_called = slot.early_ms.is_some() || slot.running_ms >= since_ms;
                let is_beside =
                    host_of_target(&slot.check.target) == host_of_target(&failing.target);
                (!is_called, slot.running_ms.is_some(), is_beside, slot.check.every)
            });
            witnesses.truncate(WITNESSES);
        }
        witnesses.retain(|slot| slot.running_ms < since_ms);
        run_early(witnesses, now_ms);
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
