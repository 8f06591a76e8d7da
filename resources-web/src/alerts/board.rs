//! The active alerts with their acknowledgements and silences, as pages show them. Pure: events and
//! the time in, state out.

mod filter;
mod overview;
mod silences;

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};

use resources_core::alerts::{ActiveAlert, ActiveAlerts, AlertKey, Cleared, Raised};
use resources_core::contract::{
    Acknowledgement, AlertKind, AlertMessage, AlertState, EndReason, HostName, Report, Silence,
};

use super::Event;
use crate::protocol::{Acknowledged, AlertEntry, Alerting, Alerts, AlertsStatus, MAX_ACTIVE};
pub(crate) use filter::Filter;
use overview::Overview;
use silences::Silences;

/// Old silences are forgotten by this machine's clock, unless it is further ahead of the newest
/// event than this, in milliseconds: then the clock may be wrong.
pub(super) const MAX_AHEAD_MS: u64 = 24 * 60 * 60 * 1_000;

/// All active alerts.
#[derive(Debug, Default)]
pub(crate) struct Board {
    now_ms: u64,
    /// When the newest event was published.
    newest_ms: u64,
    /// That of the last report.
    known_since_ms: u64,
    active: ActiveAlerts<ActiveEntry>,
    overview: Overview,
    silences: Silences,
    /// Counts the changes of entries.
    revision: u64,
    /// The revision of each alert that pages have.
    sent: HashMap<Box<str>, u64>,
    /// Why those of `sent` ended that are no longer active.
    unsent_reasons: BTreeMap<Box<str>, EndReason>,
    status: AlertsStatus,
    alerting: Alerting,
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

/// Changes that are not in the database yet.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Unwritten {
    /// Alerts, as they are now.
    pub(super) entries: BTreeMap<Box<str>, AlertEntry>,
    /// Acknowledgements of alerts that ended before.
    pub(super) acknowledged: BTreeMap<Box<str>, (HostName, Acknowledged)>,
    pub(super) silences: BTreeMap<Box<str>, Silence>,
    pub(super) reports: Vec<Report>,
}

impl Board {
    /// Takes what the database has: active alerts, the ids of those that ended last, oldest first,
    /// and silences.
    pub(super) fn restore(
        &mut self,
        active: Vec<AlertEntry>,
        ended: Vec<Box<str>>,
        silences: Vec<Silence>,
        now_ms: u64,
    ) {
        self.now_ms = now_ms;
        for silence in silences {
            self.newest_ms = self.newest_ms.max(silence.timestamp_ms);
            self.silences.add(silence, now_ms);
        }
        ended.iter().for_each(|id| self.active.insert_ended(id));
        for entry in active {
            self.newest_ms = self.newest_ms.max(entry.timestamp_ms);
            self.put(entry);
        }
        self.has_update = true;
    }

    /// Events are of the past until [`has_caught_up`](Self::has_caught_up): pages do not see what
    /// follows from them.
    pub(super) const fn catch_up(&mut self) {
        self.is_catching_up = true;
    }

    pub(super) fn has_caught_up(&mut self) {
        self.is_catching_up = false;
        self.overview.changed_hosts = self.active.hosts().cloned().collect();
        self.has_update = true;
    }

    /// Notes whether alerts can be written to the database.
    pub(super) fn set_status(&mut self, status: AlertsStatus) {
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

    /// The hosts with active alerts, in no order.
    pub(crate) fn hosts(&self) -> impl Iterator<Item = &HostName> {
        self.active.hosts()
    }

    /// The hosts whose alerts changed since the last update of pages.
    pub(crate) fn changed_hosts(&self) -> impl Iterator<Item = &HostName> {
        self.overview.changed_hosts.iter()
    }

    pub(crate) fn has_alert(&self, host: &HostName) -> bool {
        self.active.of_host(host).next().is_some()
    }

    /// Whether the observer calls `host` silent. The server has no rule of its own for that.
    pub(crate) fn is_silent(&self, host: &HostName) -> bool {
        self.active.of_host(host).any(|active| active.entry.kind.slot() == AlertKind::Silent)
    }

    /// Whether the observer found two machines under the name `host`.
    pub(crate) fn is_name_shared(&self, host: &HostName) -> bool {
        self.active.of_host(host).any(|ActiveEntry { entry, .. }| {
            entry.kind == AlertKind::Failed
                && entry.resource.as_deref() == Some(AlertMessage::SHARED_NAME)
        })
    }

    /// Whether pages see all alerts.
    pub(crate) fn status(&self) -> AlertsStatus {
        if self.is_catching_up { AlertsStatus::Reading } else { self.status.clone() }
    }

    /// When its newest event was published.
    pub(super) const fn newest_ms(&self) -> u64 {
        self.newest_ms
    }

    /// Receives an event.
    pub(crate) fn apply(&mut self, event: Event, now_ms: u64) {
        self.newest_ms = self.newest_ms.max(event.timestamp_ms());
        self.tick(now_ms);
        match event {
            Event::Alert(alert) => match alert.state {
                AlertState::Raised => self.raise(alert),
                AlertState::Cleared => self.clear(alert),
            },
            Event::Acknowledgement(acknowledgement) => self.acknowledge(acknowledgement),
            Event::Silence(silence) => self.silence(silence),
            Event::Report(report) => self.report(report),
        }
    }

    /// Begins and ends silences. Time goes backwards when a wrong clock is set right.
    pub(crate) fn tick(&mut self, now_ms: u64) {
        if now_ms != self.now_ms {
            let hosts = self.silences.hosts_that_change(self.now_ms, now_ms);
            self.now_ms = now_ms;
            self.silences.forget_old(now_ms.min(self.newest_ms.saturating_add(MAX_AHEAD_MS)));
            hosts.iter().for_each(|host| self.update_silenced(host));
        }
    }

    /// When the next silence begins or ends.
    pub(crate) fn next_change_ms(&self) -> Option<u64> {
        self.silences.next_change_ms(self.now_ms)
    }

    fn raise(&mut self, alert: AlertMessage) {
        let acknowledged = match self.active.raise(&alert) {
            Raised::Ended => return,
            Raised::Active => {
                let known = self.active.get(&alert.id).map(|active| &active.entry);
                let Some(known) = known.filter(|known| known.repeat < alert.repeat) else { return };
                known.acknowledged.clone()
            }
            Raised::New { superseded } => {
                if let Some(older) = superseded {
                    self.end(older, EndReason::Replaced, alert.since_ms, alert.since_ms);
                }
                None
            }
        };
        self.put_and_write(AlertEntry { acknowledged, ..entry_of(alert) });
    }

    fn clear(&mut self, alert: AlertMessage) {
        let Some(reason) = alert.end_reason() else { return };
        match self.active.clear(&alert.id) {
            Cleared::Active(mut ended) => {
                ended.entry.note = ended.entry.note.or_else(|| alert.note.clone());
                self.end(ended, reason, alert.timestamp_ms, alert.since_ms);
            }
            // The message that raised it was deleted before it could be read. Level and usage of its
            // end say nothing about the alert.
            Cleared::Unknown => {
                let cleared_ms = Some(alert.timestamp_ms);
                let entry = AlertEntry {
                    level: None,
                    percentage: None,
                    details: None,
                    repeat: None,
                    cleared_ms,
                    reason: Some(reason),
                    ..entry_of(alert)
                };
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

    fn silence(&mut self, silence: Silence) {
        let (id, host) = (silence.id.clone(), silence.host.clone());
        if let Some(changed) = self.silences.add(silence, self.now_ms) {
            self.unwritten.silences.insert(id, changed);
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
            self.unwritten.reports.push(report);
        }
    }

    /// Finds out which alerts of `host` are silenced.
    fn update_silenced(&mut self, host: &HostName) {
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

    /// Whether pages lack something.
    pub(crate) const fn has_update(&self) -> bool {
        self.has_update && !self.is_catching_up
    }

    /// What changed since the last update, for pages that have all before it.
    pub(crate) fn take_update(&mut self, number: u64, server_time_ms: u64) -> Alerts {
        self.has_update = false;
        let newest = self.overview.newest_after(None).take(MAX_ACTIVE);
        let newest: Vec<&ActiveEntry> = newest.filter_map(|id| self.active.get(id)).collect();
        let is_changed =
            |active: &&&ActiveEntry| self.sent.get(&active.entry.id) != Some(&active.revision);
        let changed = newest.iter().filter(is_changed).map(|active| active.entry.clone()).collect();
        let sent = newest.iter().map(|active| (active.entry.id.clone(), active.revision));
        let before = std::mem::replace(&mut self.sent, sent.collect());
        let mut cleared: Vec<Box<str>> = before.into_keys().collect();
        cleared.retain(|id| self.active.get(id).is_none());
        cleared.sort_unstable();
        let hosts = std::mem::take(&mut self.overview.changed_hosts);
        let hosts = self.counts_of(hosts);
        let silent = self.silent_among(&hosts);
        let reasons = std::mem::take(&mut self.unsent_reasons).into_iter().collect();
        let figures = self.figures(server_time_ms);
        Alerts { number: Some(number), changed, cleared, reasons, hosts, silent, ..figures }
    }

    /// Everything, for a page that has nothing yet.
    pub(crate) fn snapshot(&self, server_time_ms: u64) -> Alerts {
        let active = Some(self.active_after(None, &Filter::default(), MAX_ACTIVE));
        let hosts = if self.is_catching_up {
            Vec::new()
        } else {
            self.counts_of(self.active.hosts().cloned())
        };
        let silent = self.silent_among(&hosts);
        Alerts { active, hosts, silent, ..self.figures(server_time_ms) }
    }

    fn silent_among(&self, hosts: &[(HostName, u32)]) -> Vec<HostName> {
        hosts.iter().map(|(host, _)| host).filter(|host| self.is_silent(host)).cloned().collect()
    }

    /// How many active alerts each of `hosts` has, sorted by name.
    fn counts_of(&self, hosts: impl IntoIterator<Item = HostName>) -> Vec<(HostName, u32)> {
        let count = |host: HostName| {
            let count = self.active.of_host(&host).count();
            (host, u32::try_from(count).unwrap_or(u32::MAX))
        };
        let mut counts: Vec<_> = hosts.into_iter().map(count).collect();
        counts.sort_unstable();
        counts
    }

    fn figures(&self, server_time_ms: u64) -> Alerts {
        let (status, alerting) = (self.status(), self.alerting.clone());
        let figures = Alerts { server_time_ms, status, alerting, ..Alerts::default() };
        if self.is_catching_up {
            return figures;
        }
        let (count, total) = (self.overview.open, self.active.len() as u64);
        Alerts { count, total, ..figures }
    }

    /// At most `limit` of the active alerts that match `filter`, newest first, behind the one that
    /// began at a time and has an id.
    pub(crate) fn active_after(
        &self,
        after: Option<(u64, &str)>,
        filter: &Filter,
        limit: usize,
    ) -> Vec<AlertEntry> {
        if self.is_catching_up {
            return Vec::new();
        }
        let matches = |entry: &&AlertEntry| filter.matches(entry);
        if let Some(host) = &filter.host {
            // Those of one host are few among all.
            let entries = self.active.of_host(host).map(|active| &active.entry);
            let is_behind = |entry: &&AlertEntry| {
                after.is_none_or(|after| (entry.since_ms, &*entry.id) < after)
            };
            let mut found: Vec<&AlertEntry> = entries.filter(matches).filter(is_behind).collect();
            found.sort_unstable_by_key(|entry| Reverse((entry.since_ms, &*entry.id)));
            return found.into_iter().take(limit).cloned().collect();
        }
        let ids = self.overview.newest_after(after);
        let entries = ids.filter_map(|id| self.active.get(id)).map(|active| &active.entry);
        entries.filter(matches).take(limit).cloned().collect()
    }

    /// How many alerts, silences and rules of hosts are not in the database yet.
    pub(crate) fn unwritten_count(&self) -> usize {
        let Unwritten { entries, acknowledged, silences, reports } = &self.unwritten;
        let hosts: usize = reports.iter().map(|report| report.hosts.len()).sum();
        entries.len() + acknowledged.len() + silences.len() + hosts
    }

    /// Ended alerts that are not in the database yet.
    pub(crate) fn unwritten_cleared(&self) -> impl Iterator<Item = &AlertEntry> {
        self.unwritten.entries.values().filter(|entry| entry.cleared_ms.is_some())
    }

    /// An alert that is active, or not in the database yet.
    pub(crate) fn entry(&self, id: &str) -> Option<&AlertEntry> {
        let active = self.active.get(id).map(|active| &active.entry);
        active.or_else(|| self.unwritten.entries.get(id))
    }

    /// The silences that hold now, the one that ends first at the front.
    pub(crate) fn running_silences(&self) -> Vec<Silence> {
        self.silences.running(self.now_ms)
    }

    pub(crate) fn running_silence(&self, id: &str) -> Option<Silence> {
        self.silences.all().find(|one| *one.id == *id && one.runs_at(self.now_ms)).cloned()
    }

    /// For how many more silences there is room.
    pub(crate) fn room_for_silences(&self) -> usize {
        self.silences.room(self.now_ms)
    }

    pub(super) const fn unwritten(&self) -> &Unwritten {
        &self.unwritten
    }

    /// All changes are in the database.
    pub(super) fn written(&mut self) {
        self.unwritten = Unwritten::default();
    }

    /// Alerts and silences that found no room since the last call.
    pub(super) fn take_dropped(&mut self) -> u64 {
        std::mem::take(&mut self.dropped) + self.silences.take_dropped()
    }
}

/// An alert as its message shows it.
fn entry_of(AlertMessage { alert, note, .. }: AlertMessage) -> AlertEntry {
    AlertEntry {
        id: alert.id,
        host: alert.host,
        resource: alert.resource,
        kind: alert.kind,
        level: alert.level,
        percentage: alert.percentage,
        details: alert.details,
        note,
        since_ms: alert.since_ms,
        timestamp_ms: alert.timestamp_ms,
        cleared_ms: None,
        reason: None,
        repeat: alert.repeat,
        acknowledged: None,
        silenced_until_ms: None,
    }
}

#[cfg(test)]
mod tests;
