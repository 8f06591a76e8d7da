//! The active alerts with their acknowledgements and silences, as pages show them. Pure: events and
//! the time in, state out.
//!
//! This file applies events. `updates` makes the messages to pages, `unwritten` has the changes for
//! the database, and `lookup` answers requests.

mod check_rules;
mod jobs;
mod lookup;
mod orphans;
mod overview;
mod paused;
mod silences;
mod unwritten;
mod updates;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use resources_core::alerts::{ActiveAlert, ActiveAlerts, AlertKey, Cleared, Raised};
use resources_core::bus::Position;
use resources_core::checks::Quorums;
use resources_core::contract::{
    Acknowledgement, AlertMessage, AlertState, CheckRule, DisplayName, EndReason, HostName,
    Removal, Report, SilenceMessage,
};
use resources_history::alerts::MAX_AHEAD_MS;
use resources_store::is_new_stream;

use super::Event;
use crate::protocol::{Acknowledged, AlertEntry, Alerting, AlertsStatus, StorageProblem};
pub(crate) use jobs::Jobs;
use overview::Overview;
pub(crate) use resources_history::alerts::Filter;
pub(crate) use resources_history::alerts::Unwritten;
use silences::Silences;

/// All active alerts.
#[derive(Debug, Default)]
pub(crate) struct Board {
    now_ms: u64,
    /// The last message of the stream that was applied.
    position: Option<Position>,
    /// Whether the broker has lost the stream, and what people did is still to be published again.
    has_lost_stream: bool,
    /// When the newest event was published.
    newest_ms: u64,
    /// That of the last report.
    known_since_ms: u64,
    active: ActiveAlerts<ActiveEntry>,
    overview: Overview,
    silences: Silences,
    removals: orphans::Removals,
    paused: paused::Paused,
    /// The dismissed items of the hosts that were reported last, until the fleet takes them.
    pub(crate) dismissed: Vec<(HostName, Vec<Box<str>>)>,
    /// Their display names, likewise.
    pub(crate) display_names: Vec<(HostName, Option<DisplayName>)>,
    /// Counts the changes of entries.
    revision: u64,
    /// The revision of each alert that pages have.
    sent: HashMap<Box<str>, u64>,
    /// Why those of `sent` ended that are no longer active.
    unsent_reasons: BTreeMap<Box<str>, EndReason>,
    /// Hosts whose silences changed since the last update of pages.
    unsent_silences: BTreeSet<HostName>,
    status: AlertsStatus,
    alerting: Alerting,
    storage: Vec<StorageProblem>,
    check_rules: Vec<CheckRule>,
    quorums: Arc<Quorums>,
    jobs: Arc<Jobs>,
    has_update: bool,
    /// Whether it still reads events of the past, which pages do not see.
    is_catching_up: bool,
    unwritten: Unwritten,
    /// Alerts that found no room.
    dropped: u64,
}

#[derive(Debug)]
struct ActiveEntry {
    entry: AlertEntry,
    revision: u64,
}

impl ActiveAlert for ActiveEntry {
    fn key(&self) -> AlertKey<'_> {
        let AlertEntry { id, host, resource, kind, .. } = &self.entry;
        AlertKey { id, host, resource: resource.as_deref(), kind: *kind }
    }
}

impl Board {
    /// Takes what the database has: active alerts, the ids of those that ended last, oldest first,
    /// and silences.
    pub(crate) fn restore(
        &mut self,
        active: Vec<AlertEntry>,
        ended: Vec<Box<str>>,
        silences: Vec<SilenceMessage>,
        now_ms: u64,
    ) {
        self.now_ms = now_ms;
        for silence in silences {
            self.newest_ms = self.newest_ms.max(silence.timestamp_ms);
            self.silences.add(silence, now_ms);
        }
        self.unsent_silences.extend(self.silences.hosts());
        ended.iter().for_each(|id| self.active.insert_ended(id));
        for entry in active {
            self.newest_ms = self.newest_ms.max(entry.timestamp_ms);
            self.put(entry);
        }
        self.has_update = true;
    }

    /// Events are of the past until [`has_caught_up`](Self::has_caught_up): pages do not see what
    /// follows from them.
    pub(crate) const fn catch_up(&mut self) {
        self.is_catching_up = true;
    }

    pub(crate) fn has_caught_up(&mut self) {
        self.is_catching_up = false;
        self.overview.changed_hosts = self.active.hosts().cloned().collect();
        self.unsent_silences.extend(self.silences.hosts());
        self.has_update = true;
    }

    /// Notes whether alerts can be written to the database.
    pub(crate) fn set_status(&mut self, status: AlertsStatus) {
        if self.status != status {
            self.status = status;
            self.has_update = true;
        }
    }

    /// Notes whether the observer runs.
    pub(crate) fn set_alerting(&mut self, alerting: Alerting) {
        if self.alerting != alerting {
            self.alerting = alerting;
            self.has_update = true;
        }
    }

    pub(crate) const fn alerting(&self) -> &Alerting {
        &self.alerting
    }

    /// Notes what is wrong with the server's disk and files.
    pub(crate) fn set_storage(&mut self, storage: Vec<StorageProblem>) {
        self.has_update |= self.storage != storage;
        self.storage = storage;
    }

    pub(crate) fn storage(&self) -> &[StorageProblem] {
        &self.storage
    }

    /// Whether pages see all alerts.
    pub(crate) fn status(&self) -> AlertsStatus {
        if self.is_catching_up { AlertsStatus::Reading } else { self.status.clone() }
    }

    /// When its newest event was published.
    pub(crate) const fn newest_ms(&self) -> u64 {
        self.newest_ms
    }

    /// Receives an event.
    pub(crate) fn apply(&mut self, event: Event, now_ms: u64) {
        self.newest_ms = self.newest_ms.max(event.timestamp_ms());
        self.tick(now_ms);
        match event {
            // An update of an alert that has ended, or whose start the stream has lost, changes nothing.
            Event::Alert(alert) if alert.is_update => self.revise(alert),
            Event::Alert(alert) => match alert.state {
                AlertState::Raised => self.raise(alert),
                AlertState::Cleared => self.clear(alert),
            },
            Event::Acknowledgement(acknowledgement) => self.acknowledge(acknowledgement),
            Event::Silence(silence) => self.silence(silence),
            Event::Report(report) => self.report(report),
            Event::Removal(Removal { host, successor: Some(successor), .. }, _) => {
                self.rename(&host, &successor);
            }
            // The observer ends each of its alerts.
            Event::Removal(..) => {}
            Event::Jobs(message) => self.report_jobs(message),
            Event::Sign(report, sign) => {
                self.report(report);
                self.set_check_rules(sign.check_rules);
                self.unwritten.deliveries.extend(sign.deliveries);
            }
        }
    }

    /// Begins and ends silences. Time goes backwards when a wrong clock is set right.
    pub(crate) fn tick(&mut self, now_ms: u64) {
        if now_ms != self.now_ms {
            let hosts = self.silences.advance(self.now_ms, now_ms);
            self.now_ms = now_ms;
            self.silences.forget_old(now_ms.min(self.newest_ms.saturating_add(MAX_AHEAD_MS)));
            hosts.iter().for_each(|host| self.update_silenced(host));
        }
    }

    /// Notes the position of the message that is applied next.
    pub(crate) fn advance_to(&mut self, position: Option<Position>) {
        self.has_lost_stream |= is_new_stream(self.position, position.map(|it| it.offset));
        self.position = position.or(self.position);
    }

    pub(crate) const fn position(&self) -> Option<Position> {
        self.position
    }

    /// When the next silence begins or ends.
    pub(crate) fn next_change_ms(&self) -> Option<u64> {
        self.silences.next_change_ms(self.now_ms)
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

    /// Applies a reminder or an update, unless a later message is known.
    fn revise(&mut self, alert: AlertMessage) {
        let Some(ActiveEntry { entry: known, .. }) = self.active.get(&alert.id) else { return };
        let (before, progress) = (known.progress.unwrap_or_default(), alert.progress());
        if known.host != alert.host
            || (alert.repeat <= known.repeat && progress.revision <= before.revision)
        {
            return;
        }
        // Between two episodes it keeps the text and the values of the last one.
        let mut entry = match progress.is_dormant() {
            true => AlertEntry {
                progress: Some(progress),
                timestamp_ms: alert.timestamp_ms,
                ..known.clone()
            },
            false => AlertEntry { repeat: alert.repeat.max(known.repeat), ..entry_of(alert) },
        };
        entry.acknowledged =
            known.acknowledged.clone().filter(|_| progress.worse_revision <= before.worse_revision);
        if entry.log_lines.is_empty() {
            entry.log_lines.clone_from(&known.log_lines);
        }
        self.unwritten.episodes.extend(entry.is_dormant().then(|| entry.clone()));
        self.put_and_write(entry);
    }

    /// Gives the alerts of `host` to its `successor`.
    fn rename(&mut self, host: &HostName, successor: &HostName) {
        for ActiveEntry { entry, .. } in self.active.take_of_host(host) {
            self.overview.remove(&entry);
            self.put_and_write(AlertEntry { host: successor.clone(), ..entry }.worded());
        }
    }

    fn clear(&mut self, alert: AlertMessage) {
        let Some(reason) = alert.end_reason() else { return };
        let cleared_ms = alert.ended_ms.unwrap_or(alert.timestamp_ms);
        match self.active.clear(&alert.id) {
            Cleared::Active(mut ended) => {
                ended.entry.note = ended.entry.note.or_else(|| alert.note.clone());
                if alert.progress().paused {
                    ended.entry.progress.get_or_insert_default().paused = true;
                }
                self.end(ended, reason, cleared_ms, alert.timestamp_ms.max(alert.since_ms));
            }
            // The message that raised it was deleted before it could be read. Level and usage of its
            // end say nothing about the alert.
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
                self.unwritten.entries.insert(entry.id.clone(), entry);
            }
            Cleared::Ended => {}
        }
    }

    fn end(&mut self, ended: ActiveEntry, reason: EndReason, cleared_ms: u64, timestamp_ms: u64) {
        let mut entry = ended.entry;
        self.overview.remove(&entry);
        entry.cleared_ms = Some(cleared_ms.max(entry.since_ms));
        entry.timestamp_ms = entry.timestamp_ms.max(timestamp_ms).max(cleared_ms);
        entry.silenced_until_ms = None;
        entry.reason = Some(reason);
        if self.sent.contains_key(&entry.id) {
            self.unsent_reasons.insert(entry.id.clone(), reason);
        }
        self.unwritten.entries.insert(entry.id.clone(), entry);
        self.has_update = true;
    }

    fn acknowledge(&mut self, acknowledgement: Acknowledgement) {
        let Acknowledgement { id, host, by, note, timestamp_ms } = acknowledgement;
        let acknowledged = Acknowledged { by, at_ms: timestamp_ms, note };
        // The latest one counts, and one that names another host is a mistake.
        let counts = |entry: &AlertEntry| {
            let known = entry.acknowledged.as_ref();
            entry.host == host && known.is_none_or(|known| known.at_ms < timestamp_ms)
        };
        if let Some(ActiveEntry { entry, .. }) = self.active.get(&id) {
            if counts(entry) {
                let entry = AlertEntry { acknowledged: Some(acknowledged), ..entry.clone() };
                self.put_and_write(entry);
            }
        } else if let Some(entry) = self.unwritten.entries.get_mut(&id) {
            if counts(entry) {
                entry.acknowledged = Some(acknowledged);
            }
        } else {
            let known = self.unwritten.acknowledged.get(&id);
            if known.is_none_or(|(_, known)| known.at_ms < timestamp_ms) {
                self.unwritten.acknowledged.insert(id, (host, acknowledged));
            }
        }
    }

    fn silence(&mut self, silence: SilenceMessage) {
        let (id, host) = (silence.id.clone(), silence.host.clone());
        if let Some(changed) = self.silences.add(silence, self.now_ms) {
            self.unwritten.silences.insert(id, changed);
            self.removals.silences_changed(&host);
            self.update_silenced(&host);
        }
    }

    /// Ends the alerts that the observer has forgotten, as nobody else will.
    fn report(&mut self, report: Report) {
        if std::mem::replace(&mut self.known_since_ms, report.known_since_ms)
            != report.known_since_ms
        {
            let entries = self.active.values().map(|active| &active.entry);
            let forgotten =
                entries.filter(|entry| report.has_forgotten(&entry.id, entry.timestamp_ms));
            for id in forgotten.map(|entry| entry.id.clone()).collect::<Vec<_>>() {
                if let Cleared::Active(ended) = self.active.clear(&id) {
                    self.end(ended, EndReason::Forgotten, report.timestamp_ms, report.timestamp_ms);
                }
            }
        }
        if !report.hosts.is_empty() {
            self.note_paused(&report);
            let dismissed = resources_history::alerts::dismissed_items(&report.rules);
            self.dismissed
                .extend(report.hosts.iter().map(|host| (host.clone(), dismissed.clone())));
            let name = resources_history::alerts::display_name(&report.rules);
            self.display_names.extend(report.hosts.iter().map(|host| (host.clone(), name.clone())));
            self.unwritten.reports.push(report);
        }
    }

    /// Notes that the silences of `host` changed, and finds out which of its alerts are silenced.
    fn update_silenced(&mut self, host: &HostName) {
        self.unsent_silences.insert(host.clone());
        self.has_update = true;
        let is_changed = |entry: &&AlertEntry| {
            self.silences.covering_until_ms(entry, self.now_ms) != entry.silenced_until_ms
        };
        let entries = self.active.of_host(host).map(|active| &active.entry);
        let changed: Vec<AlertEntry> = entries.filter(is_changed).cloned().collect();
        // Not to be written: it follows from the silences.
        for entry in changed {
            self.put(entry);
        }
    }

    fn put_and_write(&mut self, entry: AlertEntry) {
        if self.put(entry.clone()) {
            self.unwritten.entries.insert(entry.id.clone(), entry);
        }
    }

    /// Adds an active alert, or replaces it; `false` when there is no room.
    fn put(&mut self, mut entry: AlertEntry) -> bool {
        match self.active.get(&entry.id) {
            Some(before) => self.overview.remove(&before.entry),
            None if self.active.is_full() => {
                self.dropped += 1;
                return false;
            }
            None => {}
        }
        entry.silenced_until_ms = self.silences.covering_until_ms(&entry, self.now_ms);
        self.overview.add(&entry);
        self.revision += 1;
        self.has_update = true;
        self.active.insert(ActiveEntry { entry, revision: self.revision })
    }

    /// Alerts and silences that found no room since the last call.
    pub(crate) fn take_dropped(&mut self) -> u64 {
        std::mem::take(&mut self.dropped) + self.silences.take_dropped()
    }
}

/// An alert as its message shows it.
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
