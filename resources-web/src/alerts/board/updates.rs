//! The board as messages to pages: a snapshot, then the changes.

use std::collections::BTreeSet;

use resources_core::contract::HostName;

use super::{ActiveEntry, Board, Filter};
use crate::protocol::{Alerts, MAX_ACTIVE, Silence};

type ByHost = Vec<(HostName, Vec<Silence>)>;

impl Board {
    /// The hosts whose alerts changed since the last update of pages.
    pub(crate) fn changed_hosts(&self) -> impl Iterator<Item = &HostName> {
        self.overview.changed_hosts.iter()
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
        let unsent = std::mem::take(&mut self.unsent_silences);
        let (silences, planned) = self.silences_of(unsent);
        let (number, paused) = (Some(number), self.paused.take_update());
        let figures = Alerts { paused, ..self.figures(server_time_ms) };
        Alerts { number, changed, cleared, reasons, hosts, silent, silences, planned, ..figures }
    }

    /// Everything, for a page that has nothing yet.
    pub(crate) fn snapshot(&self, server_time_ms: u64) -> Alerts {
        let active = Some(self.active_after(None, &Filter::default(), MAX_ACTIVE));
        if self.is_catching_up {
            return Alerts { active, ..self.figures(server_time_ms) };
        }
        let hosts = self.counts_of(self.active.hosts().cloned());
        let silent = self.silent_among(&hosts);
        let (mut silences, planned) = self.silences_of(self.silences.hosts());
        silences.retain(|(_, running)| !running.is_empty());
        let paused = self.paused.all();
        Alerts { active, hosts, silent, paused, silences, planned, ..self.figures(server_time_ms) }
    }

    /// The running silences of each of `hosts`, and the planned ones of those that have any; sorted
    /// by id.
    fn silences_of(&self, hosts: BTreeSet<HostName>) -> (ByHost, ByHost) {
        let shown = |host: &HostName, are_running: bool| {
            let open = self.silences.open_of(host);
            let found = open.filter(|one| one.runs_at(self.now_ms) == are_running);
            let mut found: Vec<Silence> = found.map(|one| one.shown(self.now_ms)).collect();
            found.sort_unstable_by(|a, b| a.id.cmp(&b.id));
            (host.clone(), found)
        };
        let (running, mut planned): (ByHost, ByHost) =
            hosts.into_iter().map(|host| (shown(&host, true), shown(&host, false))).unzip();
        planned.retain(|(_, planned)| !planned.is_empty());
        (running, planned)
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
        let storage = self.storage.clone();
        let figures = Alerts { server_time_ms, status, alerting, storage, ..Alerts::default() };
        if self.is_catching_up {
            return figures;
        }
        let (count, total) = (self.overview.open, self.active.len() as u64);
        Alerts { count, total, ..figures }
    }
}
