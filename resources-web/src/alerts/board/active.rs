//! Holds the active alerts, with the order and the counts that lists and badges need.

use std::cmp::Reverse;
use std::collections::{BTreeSet, HashSet};
use std::ops::Bound::{Excluded, Unbounded};

use resources_history::alerts::Filter;
use resources_model::alerts::{ActiveAlert, ActiveAlerts, AlertKey, Cleared, Raised};
use resources_model::contract::{Alert, HostName};

use crate::protocol::{AlertEntry, HostStatus};

/// The active alerts, and the ids of those that ended recently.
#[derive(Debug, Default)]
pub(super) struct Active {
    alerts: ActiveAlerts<ActiveEntry>,
    /// The start and the id of each alert, the newest first.
    pub(super) order: BTreeSet<(Reverse<u64>, Reverse<Box<str>>)>,
    /// How many alerts are neither acknowledged nor silenced.
    pub(super) unhandled: u64,
    /// The hosts whose alerts may have changed since the last update to dashboards.
    pub(super) changed_hosts: HashSet<HostName>,
    /// Increases with each change of an alert.
    revision: u64,
    /// How many new alerts were dropped because the set was full.
    pub(super) dropped: u64,
}

#[derive(Debug)]
pub(super) struct ActiveEntry {
    pub(super) entry: AlertEntry,
    /// The set's revision when this alert last changed.
    pub(super) revision: u64,
}

impl ActiveAlert for ActiveEntry {
    fn key(&self) -> AlertKey<'_> {
        let AlertEntry { id, host, resource, kind, .. } = &self.entry;
        AlertKey { id, host, resource: resource.as_deref(), kind: *kind }
    }
}

impl Active {
    /// Adds an alert, or replaces the one with its id. Returns `false` when the set is full.
    pub(super) fn put(&mut self, entry: AlertEntry) -> bool {
        match self.alerts.get(&entry.id) {
            Some(before) => {
                self.order.remove(&order_key(&before.entry));
                self.unhandled -= u64::from(is_unhandled(&before.entry));
                self.changed_hosts.insert(before.entry.host.clone());
            }
            None if self.alerts.is_full() => {
                self.dropped += 1;
                return false;
            }
            None => {}
        }
        self.order.insert(order_key(&entry));
        self.unhandled += u64::from(is_unhandled(&entry));
        self.changed_hosts.insert(entry.host.clone());
        self.revision += 1;
        self.alerts.insert(ActiveEntry { entry, revision: self.revision })
    }

    /// Classifies a message that raises `alert`, and removes the alert that it supersedes, if any.
    /// The caller then adds a new alert with [`put`](Self::put).
    pub(super) fn raise(&mut self, alert: &Alert) -> Raised<AlertEntry> {
        match self.alerts.raise(alert) {
            Raised::Ended => Raised::Ended,
            Raised::Active => Raised::Active,
            Raised::New { superseded } => {
                Raised::New { superseded: superseded.map(|older| self.unlist(older)) }
            }
        }
    }

    /// Removes the alert `id`, and remembers that it has ended.
    pub(super) fn clear(&mut self, id: &str) -> Cleared<AlertEntry> {
        match self.alerts.clear(id) {
            Cleared::Active(ended) => Cleared::Active(self.unlist(ended)),
            Cleared::Unknown => Cleared::Unknown,
            Cleared::Ended => Cleared::Ended,
        }
    }

    /// Remembers that the alert `id` has ended, so that a duplicate does not raise it again.
    pub(super) fn insert_ended(&mut self, id: &str) {
        self.alerts.insert_ended(id);
    }

    /// Removes and returns the alerts of `host`, without ending them.
    pub(super) fn take_of_host(&mut self, host: &HostName) -> Vec<AlertEntry> {
        self.alerts.take_of_host(host).into_iter().map(|taken| self.unlist(taken)).collect()
    }

    /// Updates the order and the counts after an alert was removed from the set.
    fn unlist(&mut self, ActiveEntry { entry, .. }: ActiveEntry) -> AlertEntry {
        self.order.remove(&order_key(&entry));
        self.unhandled -= u64::from(is_unhandled(&entry));
        self.changed_hosts.insert(entry.host.clone());
        entry
    }

    pub(super) fn get(&self, id: &str) -> Option<&AlertEntry> {
        self.alerts.get(id).map(|active| &active.entry)
    }

    pub(super) fn len(&self) -> usize {
        self.alerts.len()
    }

    /// All alerts, in no order.
    pub(super) fn entries(&self) -> impl Iterator<Item = &AlertEntry> {
        self.alerts.values().map(|active| &active.entry)
    }

    pub(super) fn of_host(&self, host: &HostName) -> impl Iterator<Item = &AlertEntry> + use<'_> {
        self.alerts.of_host(host).map(|active| &active.entry)
    }

    /// The hosts with alerts, in no order.
    pub(super) fn hosts(&self) -> impl Iterator<Item = &HostName> {
        self.alerts.hosts()
    }

    /// The worst status that an alert gives `host`.
    pub(super) fn status(&self, host: &HostName) -> Option<HostStatus> {
        self.of_host(host).filter_map(HostStatus::of).max()
    }

    /// How many alerts each of `hosts` has, sorted by name.
    pub(super) fn counts(&self, hosts: impl IntoIterator<Item = HostName>) -> Vec<(HostName, u32)> {
        let count = |host: HostName| {
            let count = self.of_host(&host).count();
            (host, u32::try_from(count).unwrap_or(u32::MAX))
        };
        let mut counts: Vec<_> = hosts.into_iter().map(count).collect();
        counts.sort_unstable();
        counts
    }

    /// The alerts, newest first, starting after the `cursor`: the start and the id of an alert.
    pub(super) fn newest(&self, cursor: Option<(u64, &str)>) -> impl Iterator<Item = &ActiveEntry> {
        let cursor = cursor.map(|(since_ms, id)| (Reverse(since_ms), Reverse(Box::from(id))));
        let rest = self.order.range((cursor.map_or(Unbounded, Excluded), Unbounded));
        rest.filter_map(|(_, id)| self.alerts.get(&id.0))
    }

    /// Like [`newest`](Self::newest), but at most `limit` alerts that match `filter`.
    pub(super) fn page(
        &self,
        cursor: Option<(u64, &str)>,
        filter: &Filter,
        limit: usize,
    ) -> Vec<AlertEntry> {
        let matches = |entry: &&AlertEntry| filter.matches(entry);
        let Some(host) = &filter.host else {
            let entries = self.newest(cursor).map(|active| &active.entry);
            return entries.filter(matches).take(limit).cloned().collect();
        };
        // One host has few alerts, so sorting them is cheaper than searching the order of all.
        let is_after_cursor =
            |entry: &&AlertEntry| cursor.is_none_or(|cursor| (entry.since_ms, &*entry.id) < cursor);
        let mut found: Vec<_> =
            self.of_host(host).filter(matches).filter(is_after_cursor).collect();
        found.sort_unstable_by_key(|entry| Reverse((entry.since_ms, &*entry.id)));
        found.into_iter().take(limit).cloned().collect()
    }
}

fn order_key(entry: &AlertEntry) -> (Reverse<u64>, Reverse<Box<str>>) {
    (Reverse(entry.since_ms), Reverse(entry.id.clone()))
}

pub(super) const fn is_unhandled(entry: &AlertEntry) -> bool {
    entry.acknowledged.is_none() && entry.silenced_until_ms.is_none()
}
