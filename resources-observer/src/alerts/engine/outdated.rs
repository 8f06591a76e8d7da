//! Updates a stored state that is older than the stream of alerts, such as one from a backup, or
//! one that was left on a full or failing disk.
//!
//! Another observer process, the *later process*, has run since this state was stored. Its own
//! state is lost, but what it published is still in the broker's stream. So the engine takes over
//! that process's alerts, jobs and maintenance, and raises no alerts for the samples that it had
//! evaluated.

use std::collections::{BTreeMap, HashSet};

use resources_model::contract::{AlertMessage, Removal};
use resources_model::jobs::{JobUpdate, RunOutcome};

use super::Engine;
use super::jobs::LaterJob;
use super::maintenance::Maintenance;
use crate::defaults::{HOUR_MS, MINUTE_MS};

/// After an ordinary crash, the stored state is at most this much older than the last message in
/// the stream. If it is older still, a later process has run, and may have received events that
/// rules wait for, such as the end of a backup. The broker does not deliver those events again, so
/// the engine skips that time instead of reporting them as missing.
const ROUTINE_LOSS_MS: u64 = MINUTE_MS;

/// The messages that an observer published after the state was stored.
#[derive(Debug, Default)]
pub(in crate::alerts) struct LaterMessages {
    /// The ids of all alerts that were raised, changed or cleared.
    pub(in crate::alerts) ids: HashSet<Box<str>>,
    /// The time of the last message about any of those alerts.
    pub(in crate::alerts) last_alert_ms: u64,
    /// The time of the last message of any kind.
    pub(in crate::alerts) last_ms: u64,
    /// The time up to which the heartbeats say that the samples were evaluated.
    pub(in crate::alerts) evaluated_ms: u64,
    /// The latest `known_since_ms` of any report.
    pub(in crate::alerts) known_since_ms: u64,
    /// Whether another state had used the stream before this one was stored.
    pub(in crate::alerts) has_foreign_past: bool,
    /// The hosts that were removed or renamed.
    pub(in crate::alerts) removals: Vec<Removal>,
    pub(super) jobs: BTreeMap<Box<str>, LaterJob>,
    /// The maintenance of checks and jobs. The web server no longer names a window that has ended.
    pub(super) maintenance: Maintenance,
}

impl LaterMessages {
    pub(in crate::alerts) fn receive_jobs(&mut self, update: JobUpdate) {
        match update {
            JobUpdate::Job { status, runs, planned_ms, was_postponed } => {
                let outcome = (runs.iter().map(|run| run.outcome))
                    .rfind(|it| !matches!(it, RunOutcome::Running | RunOutcome::Log))
                    .or_else(|| self.jobs.get(&status.name)?.outcome);
                let name = status.name.clone();
                let job = LaterJob { status: *status, outcome, planned_ms, was_postponed };
                self.jobs.insert(name, job);
            }
            JobUpdate::Maintenance(changes) => self.maintenance.resume(&changes),
            JobUpdate::Names(_) => {}
        }
    }

    /// Brings `engine` up to date. `active` are the alerts among these messages that are still
    /// open.
    pub(in crate::alerts) fn apply_to(
        &self,
        engine: &mut Engine,
        active: &[AlertMessage],
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) {
        let stored_ms = engine.stored_ms();
        let is_outdated = self.last_ms > stored_ms + ROUTINE_LOSS_MS;
        // The later process may have had other rules, as for a host that was paused then. After an
        // ordinary crash the last samples are evaluated again, which keeps the running hold times.
        // A process that began with an empty state has skipped the samples before its start.
        let has_same_past = stored_ms > 0 && self.known_since_ms <= engine.known_since_ms();
        let is_ahead = is_outdated && has_same_past && self.evaluated_ms > engine.known_until_ms();
        let skips_samples = is_ahead || !self.ids.is_empty();
        if skips_samples {
            let evaluated_ms = if is_ahead { self.evaluated_ms } else { 0 };
            mark_evaluated_samples(engine, evaluated_ms.max(self.last_alert_ms));
        }
        if self.has_foreign_past {
            engine.fleet.evaluated = 0..stored_ms.max(self.last_alert_ms) + 1;
        }
        // A process with a newer state has made the stream's readers end all older alerts, as when
        // a backup is restored on a hub that has already run. Those must be raised again.
        // The readers date an alert by its last update, so tell them to end all stored ones.
        // That also ends the alerts of a foreign past, which this state would never clear.
        if self.has_foreign_past || self.known_since_ms > engine.known_since_ms() {
            let ended_ms = self.known_since_ms.max(stored_ms + 1);
            engine.set_known_since_ms(ended_ms);
            self.forget_changed_alerts(engine, ended_ms);
        } else if skips_samples {
            self.forget_changed_alerts(engine, 0);
        }
        // Apply the removals before adopting alerts. A removed host may have been added again
        // since, and its new alerts must not be cleared by the removal.
        for removal in &self.removals {
            engine.evaluate_removal(removal, now_ms, alerts);
        }
        active.iter().for_each(|alert| engine.adopt(alert, now_ms));
        self.jobs.values().for_each(|job| engine.jobs.resume(job));
        engine.fleet.maintenance.resume(self.maintenance.ends());
        if is_outdated {
            engine.hosts.update_all(|host| host.skip_events_until(self.last_ms));
        }
    }

    /// Drops the stored alerts that the later process has changed or cleared, and those whose last
    /// message is older than `ended_ms`.
    fn forget_changed_alerts(&self, engine: &mut Engine, ended_ms: u64) {
        let has_changed = &|id: &str, message_ms| self.ids.contains(id) || message_ms < ended_ms;
        engine.fleet.pipeline.forget_outdated(has_changed);
        engine.fleet.pings.forget_outdated(has_changed);
        engine.checks.forget_outdated(has_changed);
        engine.jobs.forget_outdated(has_changed);
        engine.hosts.update_all(|host| host.forget_outdated(has_changed));
    }
}

/// Records that the later process has evaluated the samples up to `until_ms`, so that they raise no
/// alert again.
fn mark_evaluated_samples(Engine { fleet, hosts, .. }: &mut Engine, until_ms: u64) {
    let stored_ms = fleet.last_stored_ms();
    // Reading resumes after the last sample that this state has seen. If the observer had a backlog,
    // that sample (`known_until_ms`) was taken long before the state was stored (`stored_ms`). So the
    // range begins at the earlier of the two times, with an hour's margin.
    let known_ms = Some(fleet.known_until_ms).filter(|ms| *ms > 0).unwrap_or(stored_ms);
    fleet.evaluated = known_ms.min(stored_ms).saturating_sub(HOUR_MS)..until_ms + 1;
    let offsets =
        hosts.iter().filter_map(|(name, host)| Some((name.clone(), host.clock_offset_ms()?)));
    fleet.clock_offsets_ms = offsets.collect();
}
