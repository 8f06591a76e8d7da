//! The board holds the active alerts with their acknowledgements and silences, as the dashboard
//! shows them. It does no I/O and reads no clock: events and the time go in, and state comes out.
//!
//! Applying an event changes the `active` alerts, the `silences` or the `reported` state. The board
//! then has three outputs, which its callers collect: an update for dashboards, pending writes for
//! the database, and `outgoing` messages for the stream.

mod active;
mod outgoing;
mod reported;
mod silences;
mod updates;

use std::collections::BTreeSet;
use std::sync::Arc;

use resources_core::bus::{Message, Position};
use resources_history::alerts::{
    Filter, MAX_AHEAD_MS, PendingWrites, RestoredAlerts, SharedThresholds, host_settings,
    shared_thresholds,
};
use resources_model::alert_subject::{AlertSubject, checks_host, silenced_group};
use resources_model::alerts::{Cleared, Raised};
use resources_model::checks::Quorums;
use resources_model::contract::{
    Acknowledgement, AlertMessage, AlertProgress, AlertState, EndReason, HostName, HostSettings,
    Removal, Report, SilenceMessage,
};
use resources_model::jobs::MaintenanceEnds;
use resources_model::silences::KnownSilence;
use resources_store::{ClockSteps, is_new_stream};

use super::Event;
use crate::protocol::{
    Acknowledged, AlertEntry, Alerting, AlertingState, Alerts, AlertsByState, AlertsStatus,
    HostFacts, HostStatus, MAX_ACTIVE, Silence, StorageProblem,
};
use active::Active;
use outgoing::Outgoing;
pub(crate) use reported::Jobs;
use reported::Reported;
use silences::{Silences, has_run_out};
use updates::SentAlerts;

/// The state that follows from the stream of alerts.
#[derive(Debug, Default)]
pub(crate) struct Board {
    now_ms: u64,
    clock: ClockSteps,
    /// The first reading of the clock since it was last set.
    steady_since_ms: Option<u64>,
    /// The last message of the stream that was applied.
    position: Option<Position>,
    /// When the newest event was published.
    newest_ms: u64,
    /// The `known_since_ms` of the observer's last report. If the last message about an alert is
    /// older than this time, the observer has forgotten that alert.
    known_since_ms: u64,
    /// Whether the board is still reading past events, during which dashboards get no alerts.
    is_catching_up: bool,

    active: Active,
    silences: Silences,
    reported: Reported,
    status: AlertsStatus,
    alerting: Alerting,
    storage: Vec<StorageProblem>,

    /// Whether an update is waiting to be sent to dashboards.
    has_update: bool,
    sent: SentAlerts,
    /// The hosts whose silences changed since the last update.
    unsent_silences: BTreeSet<HostName>,
    pending: PendingWrites,
    outgoing: Outgoing,
    /// The settings of recently reported hosts, until `live` passes them on to the fleet.
    pub(crate) host_settings: Vec<(HostName, HostSettings)>,
    /// The same for their thresholds.
    pub(crate) thresholds: Vec<(HostName, SharedThresholds)>,
}

impl Board {
    // Reading the stream

    /// Takes the state from the database. Without a stored stream position, the stream is read from
    /// its start, and the board is catching up until it reaches the present.
    pub(crate) fn restore(&mut self, stored: RestoredAlerts, now_ms: u64) {
        self.now_ms = now_ms;
        for silence in stored.silences {
            self.newest_ms = self.newest_ms.max(silence.timestamp_ms);
            self.silences.add(silence, now_ms);
        }
        self.silences.close(|known| stored.ended_silences.contains(&known.message().id));
        self.unsent_silences.extend(self.silences.hosts());
        stored.ended.iter().for_each(|id| self.active.insert_ended(id));
        for entry in stored.active {
            self.newest_ms = self.newest_ms.max(entry.timestamp_ms);
            self.put(entry);
        }
        self.reported.restore(stored.check_rules.as_deref(), stored.jobs);
        self.thresholds = stored.thresholds;
        for (host, settings) in stored.host_settings {
            self.set_host_settings(host, settings);
        }
        (self.position, self.is_catching_up) = (stored.position, stored.position.is_none());
        self.has_update = true;
    }

    /// Ends catching up: from now on dashboards see the alerts.
    pub(crate) fn finish_catch_up(&mut self) {
        if std::mem::take(&mut self.is_catching_up) {
            self.active.changed_hosts = self.active.hosts().cloned().collect();
            self.unsent_silences.extend(self.silences.hosts());
            self.has_update = true;
        }
    }

    /// Sets the position of the message that is applied next.
    pub(crate) fn advance_to(&mut self, position: Option<Position>) {
        self.outgoing.has_lost_stream |= is_new_stream(self.position, position.map(|it| it.offset));
        self.position = position.or(self.position);
    }

    /// Applies an event from the stream.
    pub(crate) fn apply(&mut self, event: Event, now_ms: u64) {
        self.newest_ms = self.newest_ms.max(event.timestamp_ms());
        self.tick(now_ms);
        match event {
            // An update changes nothing if its alert has ended, or if the message that raised the
            // alert is no longer in the stream.
            Event::Alert(alert) if alert.is_update => self.revise(alert),
            Event::Alert(alert) => match alert.state {
                AlertState::Raised => self.raise(alert),
                AlertState::Cleared => self.clear(alert),
            },
            Event::Acknowledgement(acknowledgement) => self.acknowledge(acknowledgement),
            Event::Withdrawal(withdrawal) => self.unacknowledge(&withdrawal),
            Event::Silence(silence) => self.silence(silence),
            Event::Report(report, settings) => self.report(report, settings),
            Event::Removal(Removal { host, successor: Some(successor), .. }, _) => {
                self.rename(&host, &successor);
            }
            // The observer clears each alert of a removed host itself.
            Event::Removal(..) => {}
            Event::Jobs(message) => {
                if self.reported.update_jobs(&message.jobs) {
                    self.pending.jobs.push(message);
                    self.has_update = true;
                }
            }
            Event::Heartbeat(report, heartbeat) => {
                if self.reported.set_check_rules(&heartbeat.check_rules) {
                    self.pending.check_rules.push((report.timestamp_ms, heartbeat.check_rules));
                    self.has_update = true;
                }
                if let Some(zone) = heartbeat.time_zone
                    && self.reported.time_zone.replace(zone.clone()).as_ref() != Some(&zone)
                {
                    self.pending.time_zones.push((report.timestamp_ms, zone));
                }
                self.report(report, None);
                self.pending.deliveries.extend(heartbeat.deliveries);
            }
        }
    }

    /// Begins and ends silences. The time may go backwards, when a wrong clock is corrected.
    pub(crate) fn tick(&mut self, now_ms: u64) {
        if now_ms != self.now_ms {
            let hosts = self.silences.advance(self.now_ms, now_ms);
            self.now_ms = now_ms;
            // Cap the time, so that a clock that is wrongly far ahead does not make the board
            // forget silences that ended only recently.
            self.silences.forget_old(now_ms.min(self.newest_ms.saturating_add(MAX_AHEAD_MS)));
            hosts.iter().for_each(|host| self.update_silenced(host));
        }
    }

    /// Like [`tick`](Self::tick), but first moves the running silences if the clock has been set
    /// since the last call. `instant` is the same moment by the monotonic clock.
    ///
    /// A silence that has run out never runs again. That leaves out one whose end the clock has
    /// jumped over, as the jump may be wrong.
    pub(crate) fn read_clock(&mut self, now_ms: u64, instant: std::time::Instant) {
        if let Some(step) = self.clock.read(now_ms, instant) {
            self.steady_since_ms = None;
            let moved = self.silences.shift(step.by_ms, &step.before, now_ms);
            self.tick(now_ms);
            for silence in moved {
                self.update_silenced(&silence.host);
                self.pending.silences.insert(silence.id.clone(), silence);
            }
        }
        self.tick(now_ms);
        let since_ms = *self.steady_since_ms.get_or_insert(now_ms);
        let ended = self.silences.close(|known| has_run_out(known, &(since_ms..=now_ms)));
        self.pending.ended_silences.extend(ended);
    }

    /// See [`Silences::maintenance`].
    pub(crate) fn maintenance(&self, now_ms: u64) -> MaintenanceEnds {
        self.silences.maintenance(now_ms)
    }

    fn raise(&mut self, alert: AlertMessage) {
        match self.active.raise(&alert) {
            Raised::Ended => {}
            Raised::Active => self.revise(alert),
            Raised::New { superseded } => {
                if let Some(older) = superseded {
                    self.end(older, EndReason::Replaced, alert.since_ms, alert.since_ms);
                }
                self.put_and_write(entry_of(alert));
            }
        }
    }

    /// Applies a reminder or an update to an active alert, unless a later message was already
    /// applied.
    fn revise(&mut self, alert: AlertMessage) {
        let Some(known) = self.active.get(&alert.id) else { return };
        let (before, progress) = (known.progress.unwrap_or_default(), alert.progress());
        if known.host != alert.host
            || (alert.repeat <= known.repeat && progress.revision <= before.revision)
        {
            return;
        }
        let is_routine = alert.is_routine_update(before.recurrence);
        // An alert is dormant while its problem is absent but expected to return. It then keeps the
        // text and the values of the last episode.
        let mut entry = match progress.is_dormant() {
            true => AlertEntry {
                progress: Some(progress),
                timestamp_ms: alert.timestamp_ms,
                ..known.clone()
            },
            false => AlertEntry { repeat: alert.repeat.max(known.repeat), ..entry_of(alert) },
        };
        entry.acknowledged =
            // An acknowledgement no longer applies once the problem has become worse.
            known.acknowledged.clone().filter(|_| progress.worse_revision <= before.worse_revision);
        if entry.log_lines.is_empty() {
            entry.log_lines.clone_from(&known.log_lines);
        }
        self.pending.episodes.extend(entry.is_dormant().then(|| entry.clone()));
        if !is_routine || self.pending.entries.contains_key(&entry.id) {
            self.put_and_write(entry);
        } else if self.put(entry.clone()) {
            self.pending.revised.insert(entry.id.clone(), entry);
        }
    }

    fn clear(&mut self, alert: AlertMessage) {
        let Some(reason) = alert.end_reason() else { return };
        let cleared_ms = alert.ended_ms.unwrap_or(alert.timestamp_ms);
        match self.active.clear(&alert.id) {
            Cleared::Active(mut ended) => {
                ended.note = ended.note.or_else(|| alert.note.clone());
                let AlertProgress { paused, expected_offline, edit, .. } = alert.progress();
                if paused || expected_offline || edit.is_some() {
                    let progress = ended.progress.get_or_insert_default();
                    (progress.paused, progress.expected_offline) = (paused, expected_offline);
                    progress.edit = edit;
                }
                self.end(ended, reason, cleared_ms, alert.timestamp_ms.max(alert.since_ms));
            }
            // The board never saw this alert, because the stream dropped the message that raised
            // it. Store it as an ended alert, but without the level and values of the clearing
            // message: those describe the recovery, not the problem.
            Cleared::Unknown => {
                let entry = AlertEntry {
                    level: None,
                    percentage: None,
                    details: None,
                    repeat: None,
                    cleared_ms: Some(cleared_ms),
                    reason: Some(reason),
                    ..entry_of(alert)
                }
                .worded();
                self.pending.entries.insert(entry.id.clone(), entry);
            }
            Cleared::Ended => {}
        }
    }

    /// Records the end of an alert that was removed from the active alerts. `cleared_ms` is when
    /// the problem ended, and `timestamp_ms` is the time of the message that says so.
    fn end(
        &mut self,
        mut entry: AlertEntry,
        reason: EndReason,
        cleared_ms: u64,
        timestamp_ms: u64,
    ) {
        entry.cleared_ms = Some(cleared_ms.max(entry.since_ms));
        entry.timestamp_ms = entry.timestamp_ms.max(timestamp_ms).max(cleared_ms);
        entry.silenced_until_ms = None;
        entry.reason = Some(reason);
        self.sent.record_end(&entry.id, reason);
        self.pending.entries.insert(entry.id.clone(), entry.worded());
        self.has_update = true;
    }

    /// Moves the alerts of a renamed `host` to its new name, `successor`.
    fn rename(&mut self, host: &HostName, successor: &HostName) {
        for entry in self.active.take_of_host(host) {
            self.put_and_write(AlertEntry { host: successor.clone(), ..entry }.worded());
        }
    }

    fn acknowledge(&mut self, acknowledgement: Acknowledgement) {
        let Acknowledgement { id, host, by, note, timestamp_ms } = acknowledgement;
        let acknowledged = Acknowledged { by, at_ms: timestamp_ms, note };
        // The latest acknowledgement wins, and one that names another host is ignored.
        let counts = |entry: &AlertEntry| {
            let known = entry.acknowledged.as_ref();
            entry.host == host && known.is_none_or(|known| known.at_ms < timestamp_ms)
        };
        // The alert is active, or has ended and waits to be written, or is no longer in memory. In
        // the last case the acknowledgement is applied to the stored alert with the next write.
        if let Some(entry) = self.active.get(&id) {
            if counts(entry) {
                let entry = AlertEntry { acknowledged: Some(acknowledged), ..entry.clone() };
                self.put_and_write(entry);
            }
        } else if let Some(entry) = self.pending.entries.get_mut(&id) {
            if counts(entry) {
                entry.acknowledged = Some(acknowledged);
            }
        } else {
            let known = self.pending.acknowledged.get(&id);
            if known.is_none_or(|(_, known)| known.at_ms < timestamp_ms) {
                self.pending.acknowledged.insert(id, (host, acknowledged));
            }
        }
    }

    fn unacknowledge(&mut self, withdrawal: &Acknowledgement) {
        if let Some(entry) = self.active.get(&withdrawal.id)
            && entry.host == withdrawal.host
            && entry.acknowledged.as_ref().is_some_and(|it| it.at_ms <= withdrawal.timestamp_ms)
        {
            self.put_and_write(AlertEntry { acknowledged: None, ..entry.clone() });
        }
    }

    fn silence(&mut self, silence: SilenceMessage) {
        let (id, host) = (silence.id.clone(), silence.host.clone());
        if let Some(changed) = self.silences.add(silence, self.now_ms) {
            self.pending.silences.insert(id, changed);
            self.outgoing.silences_changed(&host);
            self.update_silenced(&host);
        }
    }

    fn report(&mut self, report: Report, settings: Option<HostSettings>) {
        if self.known_since_ms != report.known_since_ms {
            self.known_since_ms = report.known_since_ms;
            self.end_forgotten(&report);
        }
        if !report.hosts.is_empty() {
            let settings = host_settings(settings, &report.rules);
            let thresholds = shared_thresholds(&report.rules);
            for host in &report.hosts {
                self.thresholds.push((host.clone(), Arc::clone(&thresholds)));
                self.set_host_settings(host.clone(), settings.clone());
            }
            self.pending.reports.push((report, settings));
        }
    }

    fn set_host_settings(&mut self, host: HostName, settings: HostSettings) {
        self.has_update |= self.reported.set_paused(&host, settings.paused);
        self.host_settings.push((host, settings));
    }

    /// Ends the alerts that the observer has forgotten, because it will never clear them.
    fn end_forgotten(&mut self, report: &Report) {
        let entries = self.active.entries();
        let forgotten = entries.filter(|entry| report.has_forgotten(&entry.id, entry.timestamp_ms));
        for id in forgotten.map(|entry| entry.id.clone()).collect::<Vec<_>>() {
            if let Cleared::Active(ended) = self.active.clear(&id) {
                self.end(ended, EndReason::Forgotten, report.timestamp_ms, report.timestamp_ms);
            }
        }
    }

    /// Recomputes which alerts of `host` are silenced, after its silences have changed.
    fn update_silenced(&mut self, host: &HostName) {
        self.unsent_silences.insert(host.clone());
        self.has_update = true;
        let is_changed = |entry: &&AlertEntry| {
            self.silences.covering_until_ms(entry, self.now_ms) != entry.silenced_until_ms
        };
        let changed: Vec<_> = self.active.of_host(host).filter(is_changed).cloned().collect();
        // These changes are not written to the database, because `restore` computes them again from
        // the stored silences.
        for entry in changed {
            self.put(entry);
        }
    }

    /// Adds or replaces an active alert, and queues it to be written to the database.
    fn put_and_write(&mut self, entry: AlertEntry) {
        if self.put(entry.clone()) {
            self.pending.entries.insert(entry.id.clone(), entry);
        }
    }

    /// Adds or replaces an active alert. Returns `false` when there are too many.
    fn put(&mut self, mut entry: AlertEntry) -> bool {
        entry.silenced_until_ms = self.silences.covering_until_ms(&entry, self.now_ms);
        let is_stored = self.active.put(entry);
        self.has_update |= is_stored;
        is_stored
    }

    /// When the next silence begins or ends.
    pub(crate) fn next_change_ms(&self) -> Option<u64> {
        self.silences.next_change_ms(self.now_ms)
    }

    /// When the newest event was published.
    pub(crate) const fn newest_ms(&self) -> u64 {
        self.newest_ms
    }

    /// How many alerts and silences were dropped since the last call, because there were too many.
    pub(crate) fn take_dropped(&mut self) -> u64 {
        std::mem::take(&mut self.active.dropped) + self.silences.take_dropped()
    }

    // The health of alerting

    /// Sets whether alerts can be written to the database.
    pub(crate) fn set_status(&mut self, status: AlertsStatus) {
        self.has_update |= self.status != status;
        self.status = status;
    }

    /// Whether the board has caught up with the stream, and whether alerts can be written.
    pub(crate) fn status(&self) -> AlertsStatus {
        if self.is_catching_up { AlertsStatus::Reading } else { self.status.clone() }
    }

    /// Sets whether the observer is running.
    pub(crate) fn set_alerting(&mut self, alerting: Alerting) {
        self.has_update |= self.alerting != alerting;
        self.alerting = alerting;
    }

    pub(crate) const fn alerting(&self) -> &Alerting {
        &self.alerting
    }

    /// Sets the problems with the server's disk and files.
    pub(crate) fn set_storage(&mut self, storage: Vec<StorageProblem>) {
        self.has_update |= self.storage != storage;
        self.storage = storage;
    }

    pub(crate) fn storage(&self) -> &[StorageProblem] {
        &self.storage
    }

    // Queries

    /// The hosts with active alerts, in no order.
    pub(crate) fn hosts(&self) -> impl Iterator<Item = &HostName> {
        self.active.hosts()
    }

    pub(crate) fn has_alert(&self, host: &HostName) -> bool {
        self.active.of_host(host).next().is_some()
    }

    /// Whether the observer reports `host` as offline. The server has no rule of its own for that.
    pub(crate) fn is_offline(&self, host: &HostName) -> bool {
        self.active.status(host) == Some(HostStatus::Offline)
    }

    /// `facts` with what the alerts say about `host`.
    pub(crate) fn add_facts(&self, host: &HostName, facts: HostFacts) -> HostFacts {
        HostFacts {
            alerted: self.active.status(host).filter(|_| !self.is_catching_up),
            is_blocked: facts.is_blocked || self.is_catching_up,
            is_unwatched: self.alerting.state != AlertingState::On,
            ..facts
        }
    }

    /// How many active alerts are in each state.
    pub(crate) fn counts(&self) -> AlertsByState {
        let mut counts = AlertsByState::default();
        for entry in self.active.entries().filter(|_| !self.is_catching_up) {
            counts.total += 1;
            *match HostStatus::of(entry) {
                None => &mut counts.dormant,
                _ if !active::is_unhandled(entry) => &mut counts.handled,
                Some(HostStatus::Warning) => &mut counts.warning,
                Some(HostStatus::Critical | HostStatus::Offline) => &mut counts.critical,
            } += 1;
        }
        counts
    }

    /// Whether the observer found two hosts that send under the name `host`.
    pub(crate) fn is_name_shared(&self, host: &HostName) -> bool {
        self.active.of_host(host).any(|entry| entry.subject() == AlertSubject::SharedName)
    }

    /// At most `limit` active alerts that match `filter`, newest first. They start after the
    /// `cursor`, which is the start and the id of the last alert on the previous page.
    pub(crate) fn active_after(
        &self,
        cursor: Option<(u64, &str)>,
        filter: &Filter,
        limit: usize,
    ) -> Vec<AlertEntry> {
        if self.is_catching_up { Vec::new() } else { self.active.page(cursor, filter, limit) }
    }

    /// An alert that is active, or not in the database yet.
    pub(crate) fn entry(&self, id: &str) -> Option<&AlertEntry> {
        self.active.get(id).or_else(|| self.pending.entries.get(id))
    }

    pub(crate) fn running_silences(&self) -> Vec<Silence> {
        self.silences.running(self.now_ms)
    }

    pub(crate) fn planned_silences(&self) -> Vec<Silence> {
        self.silences.planned(self.now_ms)
    }

    /// The silences that run or will run.
    pub(crate) fn open_silences(&self) -> impl Iterator<Item = &SilenceMessage> {
        self.silences.open().map(KnownSilence::message)
    }

    /// The open silences of groups of checks, and their copies; none while that is not known yet.
    pub(crate) fn silences_of_groups(&self) -> Vec<SilenceMessage> {
        let is_wanted = |it: &&SilenceMessage| {
            let group = silenced_group(&it.host, it.resource.as_deref());
            !self.is_catching_up && (group.is_some() || it.copy_of.is_some())
        };
        let open = self.silences.open_of(&checks_host()).map(KnownSilence::message);
        open.filter(is_wanted).cloned().collect()
    }

    /// How many more silences can be added.
    pub(crate) fn remaining_silence_capacity(&self) -> usize {
        self.silences.remaining_capacity()
    }

    /// The rules of checks, such as how many locations must agree. Any change creates a new `Arc`,
    /// so callers can detect changes by comparing pointers.
    pub(crate) fn quorums(&self) -> Arc<Quorums> {
        Arc::clone(&self.reported.quorums)
    }

    /// All jobs. As long as the caller holds the result, any change creates a new `Arc`, so the
    /// caller can detect changes by comparing pointers.
    pub(crate) fn jobs(&self) -> Arc<Jobs> {
        Arc::clone(&self.reported.jobs)
    }

    // Messages to dashboards

    /// Whether an update is waiting to be sent.
    pub(crate) const fn has_update(&self) -> bool {
        self.has_update && !self.is_catching_up
    }

    /// The hosts whose alerts changed since the last update.
    pub(crate) fn changed_hosts(&self) -> impl Iterator<Item = &HostName> {
        self.active.changed_hosts.iter()
    }

    /// The changes since the last update, to be sent as message `number`.
    pub(crate) fn take_update(&mut self, number: u64, server_time_ms: u64) -> Alerts {
        let mut update = Alerts { number: Some(number), ..self.summary(server_time_ms) };
        self.has_update = false;
        self.sent.fill_update(&self.active, &mut update);
        update.paused = self.reported.take_paused_update();
        let changed = std::mem::take(&mut self.active.changed_hosts);
        self.fill_hosts(changed, &mut update);
        let changed = std::mem::take(&mut self.unsent_silences);
        (update.silences, update.planned) = self.silences.by_host(changed, self.now_ms);
        update
    }

    /// The whole state, for a dashboard that has just connected.
    pub(crate) fn snapshot(&self, server_time_ms: u64) -> Alerts {
        let active = Some(self.active_after(None, &Filter::default(), MAX_ACTIVE));
        let mut all = Alerts { active, ..self.summary(server_time_ms) };
        if !self.is_catching_up {
            all.paused = self.reported.paused();
            self.fill_hosts(self.active.hosts().cloned(), &mut all);
            (all.silences, all.planned) = self.silences.by_host(self.silences.hosts(), self.now_ms);
            all.silences.retain(|(_, running)| !running.is_empty());
        }
        all
    }

    /// The fields that every message has.
    fn summary(&self, server_time_ms: u64) -> Alerts {
        let (status, alerting, storage) =
            (self.status(), self.alerting.clone(), self.storage.clone());
        let mut summary = Alerts { server_time_ms, status, alerting, storage, ..Alerts::default() };
        if !self.is_catching_up {
            (summary.count, summary.total) = (self.active.unhandled, self.active.len() as u64);
        }
        summary
    }

    /// Fills in how many alerts each of `hosts` has, and its status.
    fn fill_hosts(&self, hosts: impl IntoIterator<Item = HostName>, message: &mut Alerts) {
        message.hosts = self.active.counts(hosts);
        let names = message.hosts.iter().map(|(host, _)| host);
        message.silent = names.clone().filter(|host| self.is_offline(host)).cloned().collect();
        message.statuses =
            names.filter_map(|host| Some((host.clone(), self.active.status(host)?))).collect();
    }

    // Writes to the database

    pub(crate) const fn pending(&self) -> &PendingWrites {
        &self.pending
    }

    /// The position to store with the pending writes.
    pub(crate) const fn position(&self) -> Option<Position> {
        self.position
    }

    /// About how many rows are waiting to be written.
    pub(crate) fn pending_count(&self) -> usize {
        self.pending.row_count()
    }

    /// The ended alerts that are not in the database yet.
    pub(crate) fn pending_cleared(&self) -> impl Iterator<Item = &AlertEntry> {
        self.pending.entries.values().filter(|entry| entry.cleared_ms.is_some())
    }

    /// Whether the ping that the job `name` sent at `at_ms` is stored in the database.
    pub(crate) fn has_stored_ping(&self, name: &str, at_ms: u64) -> bool {
        let is_known = self.reported.jobs.get(name).is_some_and(|job| job.pinged_ms >= Some(at_ms));
        is_known && self.pending.jobs.is_empty()
    }

    /// Drops the pending writes, which are now in the database.
    pub(crate) fn mark_written(&mut self) {
        self.pending = PendingWrites::default();
    }

    // Messages to the stream

    /// Records that `host` was removed at `until_ms`, or was renamed to `successor`.
    pub(crate) fn record_removal(
        &mut self,
        host: HostName,
        successor: Option<HostName>,
        until_ms: u64,
    ) {
        self.outgoing.record_removal(host, successor, until_ms);
    }

    /// The name of `host` after all renames; `None` if it was removed.
    pub(crate) fn successor_of<'a>(&'a self, host: &'a HostName) -> Option<&'a HostName> {
        self.outgoing.successor_of(host)
    }

    /// Whether [`take_messages`](Self::take_messages) may return messages. This is `false` while
    /// the board is catching up, because the messages would be based on an outdated state: a later
    /// event in the stream may end a silence that still seems to run.
    pub(crate) fn may_have_messages(&self) -> bool {
        !self.is_catching_up && self.outgoing.may_have_messages()
    }

    /// The messages to publish, in order.
    pub(crate) fn take_messages(&mut self) -> Vec<Message> {
        self.outgoing.take_messages(&self.active, &self.silences)
    }
}

/// The active alert that a message describes.
fn entry_of(
    AlertMessage { alert, note, item, progress, log_lines, .. }: AlertMessage,
) -> AlertEntry {
    AlertEntry {
        id: alert.id,
        host: alert.host,
        resource: alert.resource,
        kind: alert.kind,
        level: alert.level,
        percentage: alert.percentage,
        details: alert.details,
        note,
        item,
        progress: progress.map(|progress| *progress),
        log_lines,
        since_ms: alert.since_ms,
        timestamp_ms: alert.timestamp_ms,
        cleared_ms: None,
        reason: None,
        repeat: alert.repeat,
        acknowledged: None,
        silenced_until_ms: None,
        text: None,
    }
    .worded()
}

#[cfg(test)]
mod tests;
