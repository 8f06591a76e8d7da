//! What the fleet does with lists: takes them from samples and from history, and notes their changes
//! in the entries of their hosts.

use resources_core::contract::{AnalysedSample, Analysis, HostName, List};

use super::held::Held;
use super::lists::Arrival;
use super::{Applied, Fleet, ReceiveTime};

impl Fleet {
    /// Takes the lists of a sample, after the sample was `applied` to the host at `index`.
    pub(super) fn apply_lists(
        &mut self,
        index: u32,
        AnalysedSample { analysis, lists, .. }: &AnalysedSample,
        applied: Applied,
        time: ReceiveTime,
    ) {
        let Analysis { timestamp_ms, ref failed_services, .. } = *analysis;
        let revision = self.revision + 1;
        let Some(entry) = self.entry_mut(index) else { return };
        let (is_newest, has_failed) = (applied == Applied::Newest, !failed_services.is_empty());
        // While systemd cannot be read, failed services must become stale, not healthy.
        let follows_services = is_newest
            && (has_failed || entry.latest().can_read_services())
            && (std::mem::replace(&mut entry.has_failed_services, has_failed) || has_failed);
        if lists.is_empty() && !follows_services {
            return;
        }
        let latest = entry.latest();
        let host = latest.host.clone();
        // Convert to the server's clock: a late sample is as much older than the newest one as
        // their timestamps say.
        let taken_ms = match latest.timestamp_ms.checked_sub(timestamp_ms) {
            Some(behind_ms) => latest.received_ms.saturating_sub(behind_ms),
            // The sample was taken before the host's clock was set back, so it is older than it
            // looks.
            None if applied == Applied::Duplicate => return,
            None => time.received_ms,
        };
        let interval_ms = latest.interval_ms.unwrap_or_default();
        let live_ms = time.read_ms.filter(|_| is_newest);
        let arrival = Arrival { timestamp_ms, taken_ms, interval_ms, live_ms, revision };
        let mut has_changed = false;
        for list in lists {
            has_changed |= self.lists.put(&host, list.clone(), arrival);
        }
        if follows_services {
            has_changed |= self.lists.follow_services(&host, failed_services, arrival);
        }
        if has_changed {
            self.note_lists(&host, revision);
        }
    }

    /// Takes a list from history, unless a newer one is known. Its host may be added later.
    pub(crate) fn restore_list(
        &mut self,
        host: &HostName,
        list: List,
        timestamp_ms: u64,
        now_ms: u64,
    ) {
        self.expire_lists(now_ms);
        let (taken_ms, revision) = (timestamp_ms.min(now_ms), self.revision + 1);
        let arrival = Arrival { timestamp_ms, taken_ms, interval_ms: 0, live_ms: None, revision };
        if !self.removed.ignores(host, timestamp_ms) && self.lists.put(host, list, arrival) {
            self.note_lists(host, revision);
        }
    }

    /// Moves the lists that `host` sampled until `until_ms` to its new name, as history does.
    pub(crate) fn hand_over_lists(&mut self, host: &HostName, successor: &HostName, until_ms: u64) {
        let (lists, revision) = (self.lists.forget(host, until_ms), self.revision + 1);
        if !lists.is_empty() {
            self.lists.inherit(successor, lists, revision);
            self.note_lists(host, revision);
            self.note_lists(successor, revision);
        }
    }

    /// Sets whether the observer reports `host` as offline. Its metrics and items are then unknown.
    pub(crate) fn set_silent(&mut self, host: &HostName, is_silent: bool) {
        let revision = self.revision + 1;
        if self.lists.set_silent(host, is_silent, revision) {
            self.note_lists(host, revision);
        }
    }

    /// Hides these `items` of `host` while they are missing.
    pub(crate) fn dismiss(&mut self, host: &HostName, items: Vec<Box<str>>) {
        let revision = self.revision + 1;
        if self.lists.dismiss(host, items, revision) {
            self.note_lists(host, revision);
        }
    }

    /// When [`expire_lists`](Self::expire_lists) is due.
    pub(crate) const fn next_list_expiry_ms(&self) -> Option<u64> {
        self.lists.next_expiry_ms()
    }

    /// Marks the lists that are stale at `now_ms` as unknown.
    pub(crate) fn expire_lists(&mut self, now_ms: u64) {
        let revision = self.revision + 1;
        for host in self.lists.expire(now_ms, revision) {
            self.note_lists(&host, revision);
        }
    }

    /// The lists of all hosts, sorted by host and kind.
    pub(crate) fn all_lists(&self) -> Vec<(HostName, Held)> {
        let lists = self.indices.keys().flat_map(|host| {
            self.lists.of(host.as_str()).map(move |held| (host.clone(), held.clone()))
        });
        lists.collect()
    }

    /// Records that the lists of `host` changed with `revision`.
    pub(super) fn note_lists(&mut self, host: &HostName, revision: u64) {
        self.revision = revision;
        let Some(index) = self.indices.get(host).copied() else { return };
        let counts = self.lists.counts(host.as_str());
        if let Some(entry) = self.entry_mut(index) {
            entry.set_items(counts, revision);
        }
        if self.lists.have_items_changed || self.lists.of(host.as_str()).next().is_some() {
            self.note_change(index);
        }
    }

    /// Gives a new host the lists that were known before its first sample.
    pub(super) fn adopt_lists(&mut self, host: &HostName) {
        if self.lists.of(host.as_str()).next().is_some() {
            self.lists.have_items_changed = true;
            self.note_lists(host, self.revision + 1);
        }
    }
}
