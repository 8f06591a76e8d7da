//! Finds alerts and silences on the board, for the API and the fleet.

use std::cmp::Reverse;

use resources_core::contract::{AlertKind, HostName, SilenceMessage};
use resources_model::alert_subject::AlertSubject;

use super::{ActiveEntry, Board, Filter};
use crate::protocol::{AlertEntry, Silence};

impl Board {
    /// The hosts with active alerts, in no order.
    pub(crate) fn hosts(&self) -> impl Iterator<Item = &HostName> {
        self.active.hosts()
    }

    pub(crate) fn has_alert(&self, host: &HostName) -> bool {
        self.active.of_host(host).next().is_some()
    }

    /// Whether the observer calls `host` silent. The server has no rule of its own for that.
    pub(crate) fn is_silent(&self, host: &HostName) -> bool {
        self.active.of_host(host).any(|active| {
            active.entry.kind.slot() == AlertKind::Silent && !active.entry.is_dormant()
        })
    }

    /// Whether the observer found two machines under the name `host`.
    pub(crate) fn is_name_shared(&self, host: &HostName) -> bool {
        self.active
            .of_host(host)
            .any(|ActiveEntry { entry, .. }| entry.subject() == AlertSubject::SharedName)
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

    /// An alert that is active, or not in the database yet.
    pub(crate) fn entry(&self, id: &str) -> Option<&AlertEntry> {
        let active = self.active.get(id).map(|active| &active.entry);
        active.or_else(|| self.unwritten.entries.get(id))
    }

    /// The silences that hold now, the one that ends first at the front.
    pub(crate) fn running_silences(&self) -> Vec<Silence> {
        let mut running = self.shown_silences(true);
        running.sort_by(|a, b| (a.until_ms, &a.id).cmp(&(b.until_ms, &b.id)));
        running
    }

    /// The silences that wait for an occurrence, the one that begins first at the front.
    pub(crate) fn planned_silences(&self) -> Vec<Silence> {
        let mut planned = self.shown_silences(false);
        planned.sort_by(|a, b| (a.next_from_ms, &a.id).cmp(&(b.next_from_ms, &b.id)));
        planned
    }

    fn shown_silences(&self, are_running: bool) -> Vec<Silence> {
        let found = self.silences.open().filter(|one| one.runs_at(self.now_ms) == are_running);
        found.map(|one| one.shown(self.now_ms)).collect()
    }

    /// The silences that run or will run.
    pub(crate) fn open_silences(&self) -> impl Iterator<Item = &SilenceMessage> {
        self.silences.open().map(|one| &one.message)
    }

    /// For how many more silences there is room.
    pub(crate) fn room_for_silences(&self) -> usize {
        self.silences.room()
    }
}
