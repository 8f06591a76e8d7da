//! Brings a stored state up to date that is older than the alerts in the stream: that of a backup, or
//! that which was left on a full or failing disk.
//!
//! The process that lost its later state has reported what happened meanwhile. So the engine takes its
//! alerts and jobs over, and only skims the samples that it had evaluated.

use std::collections::{BTreeMap, HashSet};
use std::ops::Range;

use resources_core::contract::{AlertMessage, Analysis, Removal};
use resources_model::jobs::{JobStatus, RunOutcome};

use super::{Engine, mark_changed};
use crate::defaults::{DAY_MS, HOUR_MS, MINUTE_MS};

/// A state that was not stored for longer than this has lost more than a kill loses.
const ROUTINE_LOSS_MS: u64 = MINUTE_MS;

/// How many starts without a broker are remembered. The oldest is dropped.
const MAX_UNCONNECTED: usize = 64;

/// What an observer has published after a state was stored.
#[derive(Debug, Default)]
pub(in crate::alerts) struct LaterMessages {
    /// The ids of all alerts that were raised, changed or cleared.
    pub(in crate::alerts) ids: HashSet<Box<str>>,
    /// When the last message about any of them was made, and when the last message of all.
    pub(in crate::alerts) last_alert_ms: u64,
    pub(in crate::alerts) last_ms: u64,
    pub(in crate::alerts) removals: Vec<Removal>,
    /// The last status of each job, with the outcome of its last run.
    pub(in crate::alerts) jobs: BTreeMap<Box<str>, (JobStatus, Option<RunOutcome>)>,
}

impl Engine {
    /// When its state was stored.
    pub(in crate::alerts) fn stored_ms(&self) -> u64 {
        // An earlier version did not note that.
        if self.fleet.stored_ms == 0 { self.fleet.ticked_ms } else { self.fleet.stored_ms }
    }

    /// The periods after [`stored_ms`](Self::stored_ms) whose alerts the state has.
    pub(in crate::alerts) fn unconnected(&self) -> &[Range<u64>] {
        &self.fleet.unconnected
    }

    /// Records that a process stores alerts at `now_ms`, and has not caught up since `started_ms`.
    pub(in crate::alerts) fn add_unconnected(&mut self, started_ms: u64, now_ms: u64) {
        let periods = &mut self.fleet.unconnected;
        periods.retain(|period| period.start != started_ms);
        periods.truncate(MAX_UNCONNECTED - 1);
        periods.insert(0, started_ms..now_ms + 1);
    }

    /// After our clock was set back, the earlier time stays: the alerts until then are no later messages.
    pub(in crate::alerts) fn set_stored_ms(&mut self, stored_ms: u64) {
        self.fleet.unconnected.clear();
        if stored_ms > self.fleet.stored_ms || self.fleet.stored_ms - stored_ms > DAY_MS {
            self.fleet.stored_ms = stored_ms;
        }
    }

    /// Whether the process with the later state has evaluated this sample.
    pub(super) fn was_evaluated(&self, sample: &Analysis) -> bool {
        let offset_ms = self.fleet.clock_offsets_ms.get(&sample.host).copied().unwrap_or(0);
        self.fleet.evaluated.contains(&sample.timestamp_ms.saturating_add_signed(offset_ms))
    }

    /// Applies the `later` messages. `active` are those of their alerts that are still open.
    pub(in crate::alerts) fn catch_up(
        &mut self,
        later: &LaterMessages,
        active: &[AlertMessage],
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) {
        let stored_ms = self.stored_ms();
        if !later.ids.is_empty() {
            let has_changed = &|id: &str| later.ids.contains(id);
            // The position in the stream is older than the state where it had a backlog.
            let known_ms =
                Some(self.fleet.known_until_ms).filter(|ms| *ms > 0).unwrap_or(stored_ms);
            self.fleet.evaluated =
                known_ms.min(stored_ms).saturating_sub(HOUR_MS)..later.last_alert_ms + 1;
            self.fleet.pipeline.forget_outdated(has_changed);
            self.fleet.pings.forget_outdated(has_changed);
            self.checks.forget_outdated(has_changed);
            self.jobs.forget_outdated(has_changed);
            let offsets = self
                .hosts
                .iter()
                .filter_map(|(name, host)| Some((name.clone(), host.clock_offset_ms()?)));
            self.fleet.clock_offsets_ms = offsets.collect();
            for (name, host) in &mut self.hosts {
                host.forget_outdated(has_changed);
                mark_changed(&mut self.changed, name, host);
            }
        }
        // First, as a host may have returned since, with new alerts.
        for removal in &later.removals {
            self.judge_removal(removal, now_ms, alerts);
        }
        active.iter().for_each(|alert| self.adopt(alert, now_ms));
        later.jobs.values().for_each(|(status, outcome)| self.jobs.resume(status, *outcome));
        if later.last_ms > stored_ms + ROUTINE_LOSS_MS {
            for (name, host) in &mut self.hosts {
                host.events.skip_until(later.last_ms, &host.rules);
                mark_changed(&mut self.changed, name, host);
            }
        }
    }
}
