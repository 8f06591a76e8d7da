//! Holds the current state of every host. It reads no clock and does no I/O: times are arguments.
//!
//! The fleet also tracks what browsers were sent. [`Fleet::take_changes`] returns the changes since
//! its last call, and [`Fleet::snapshot`] returns the whole state as of that call.
//!
//! The `table` has one `entry` for each host. `lists` holds the hosts' *lists*, which are their
//! containers, services, checks and other items, one list for each kind. `current` makes a copy of
//! one host, which can be read without holding the lock under which `live` keeps the fleet. `host`
//! decides which sample of a host is the latest.

mod arrival;
mod cached_list;
mod clock;
mod current;
mod entry;
mod facts;
mod host;
mod intermediate;
mod late;
mod levels;
mod lists;
mod points;
mod recent;
mod removed;
mod row_metrics;
mod short_time;
mod table;
mod thresholds;

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use resources_history::alerts::SharedThresholds;
use resources_history::lateness::lateness_allowance_ms;
use resources_history::read::DiskUsage;
use resources_model::contract::{
    AnalysedSample, Analysis, DisplayName, HostName, HostSettings, List, ResourceLevel,
};

use crate::protocol::{
    Changes, Detail, HostFacts, Info, LatestCustomMetric, RawAnalysis, Row, Series, Tracker,
};
pub(crate) use arrival::{Applied, ReceiveTime};
pub(crate) use cached_list::CachedList;
pub(crate) use current::{HostSnapshot, ParsedSample};
use entry::Entry;
pub(crate) use host::{Host, HostWithStatus, Hosts, LastSample};
use lists::{Arrival, Lists};
pub(crate) use recent::{RECENT_MS, RecentSamples, is_kept};
use removed::Removed;
use table::HostTable;

/// The state of all hosts, up to a maximum number.
#[derive(Debug)]
pub(crate) struct Fleet {
    table: HostTable,
    removed: Removed,
    lists: Lists,
    /// Kept apart from the entries, because the observer may report a host's settings before
    /// its first sample arrives.
    settings: BTreeMap<HostName, HostSettings>,
    thresholds: BTreeMap<HostName, SharedThresholds>,
    max_hosts: usize,
    /// Increases with every change to a host.
    revision: u64,
}

/// A host that runs checks, with its list of results.
#[derive(Debug, Clone)]
pub(crate) struct LocationState {
    pub(crate) host: HostName,
    pub(crate) cached: CachedList,
    pub(crate) last_sample: Option<LastSample>,
}

impl Fleet {
    /// An empty fleet that holds up to `max_hosts`.
    pub(crate) fn new(max_hosts: usize) -> Self {
        Self {
            table: HostTable::default(),
            removed: Removed::new(),
            lists: Lists::default(),
            settings: BTreeMap::new(),
            thresholds: BTreeMap::new(),
            max_hosts,
            revision: 0,
        }
    }

    /// Applies a sample. One message can carry several samples of a host, and `body` is the JSON of
    /// the newest of them. An older sample never replaces a newer one, in whatever order they
    /// arrive.
    pub(crate) fn apply(
        &mut self,
        sample: &AnalysedSample,
        body: &Bytes,
        time: ReceiveTime,
    ) -> Applied {
        let analysis = &sample.analysis;
        if self.removed.ignores(&analysis.host, analysis.timestamp_ms) {
            return Applied::Removed;
        }
        let revision = self.revision + 1;
        let Some((index, entry)) = self.table.find_mut(analysis.host.as_str()) else {
            return self.add_host(sample, body, time);
        };
        let applied = entry.apply(sample, body, time, revision);
        let reached = entry.revision();
        self.revision = self.revision.max(reached);
        if applied.has_changes() {
            self.table.mark_changed(index);
        }
        self.apply_lists(index, sample, applied, time);
        applied
    }

    /// Applies the first sample of a host.
    fn add_host(&mut self, sample: &AnalysedSample, body: &Bytes, time: ReceiveTime) -> Applied {
        if self.table.len() >= self.max_hosts {
            return Applied::FleetFull;
        }
        let Some(index) = self.table.insert(Entry::new(sample, body, time, self.revision + 1))
        else {
            return Applied::FleetFull;
        };
        self.revision += 1;
        self.table.mark_changed(index);
        self.apply_lists(index, sample, Applied::Newest, time);
        self.adopt_lists(&sample.analysis.host);
        Applied::Newest
    }

    /// Applies a sample under a name that two hosts share. The fleet shows the host with the higher
    /// level, so that a healthy one hides no problem. With equal levels it keeps showing the same
    /// host.
    pub(crate) fn apply_of_shared_name(
        &mut self,
        sample: &AnalysedSample,
        body: &Bytes,
        time: ReceiveTime,
    ) -> Applied {
        let analysis = &sample.analysis;

        let is_removed = self.removed.ignores(&analysis.host, analysis.timestamp_ms);
        let revision = self.revision + 1;
        let shown = self
            .table
            .find_mut(analysis.host.as_str())
            .filter(|_| !time.is_replay() && !is_removed);
        let Some((index, entry)) = shown.filter(|(_, entry)| entry.is_of_other_run(analysis))
        else {
            return self.apply(sample, body, time);
        };
        if !entry.latest().yields_to(analysis, time.received_ms) {
            return Applied::OtherHost;
        }
        entry.apply_newest(sample, body, time, revision);
        self.revision = revision;
        self.table.mark_changed(index);
        self.apply_lists(index, sample, Applied::Newest, time);
        Applied::Newest
    }

    /// Applies an analysis (a sample with levels) from history, unless a newer one of its host is
    /// known. Returns whether it was applied.
    pub(crate) fn restore(
        &mut self,
        sample: &AnalysedSample,
        body: &Bytes,
        received_ms: u64,
    ) -> bool {
        let analysis = &sample.analysis;
        if let Some((_, entry)) = self.table.find_mut(analysis.host.as_str()) {
            if entry.latest().timestamp_ms >= analysis.timestamp_ms {
                return false;
            }
            entry.forget_recent();
        }
        let time = ReceiveTime { received_ms, read_ms: None };
        self.apply(sample, body, time).has_changes()
    }

    /// `None` while the version of the host's tracker is unknown.
    pub(crate) fn tracker(&self, host: &HostName) -> Option<Tracker> {
        self.table.get(host.as_str())?.tracker()
    }

    /// Restores the last value of a custom metric from history, if its host is known.
    pub(crate) fn restore_custom_metric(&mut self, host: &str, metric: LatestCustomMetric) {
        let revision = self.revision + 1;
        if let Some((_, entry)) = self.table.find_mut(host) {
            entry.restore_custom_metric(metric, revision);
            self.revision = revision;
        }
    }

    /// Whether anything was received from `host` at `since_ms` or later.
    pub(crate) fn has_received_since(&self, host: &str, since_ms: u64) -> bool {
        self.table.get(host).is_some_and(|entry| entry.latest().received_ms >= since_ms)
    }

    /// The mount point and the usage of each disk of `host`, or else of all hosts.
    pub(crate) fn disks(&self, host: Option<&str>) -> Vec<(HostName, Vec<DiskUsage>)> {
        let disk =
            |it: &ResourceLevel| Some((it.name.strip_prefix("disk:")?.into(), it.percentage));
        let wanted = self.hosts().filter(|it| host.is_none_or(|host| it.host.as_str() == host));
        wanted.map(|it| (it.host.clone(), it.resources.iter().filter_map(disk).collect())).collect()
    }

    /// The latest analysis of every host, sorted by name.
    pub(crate) fn hosts(&self) -> impl Iterator<Item = &Host> {
        self.table.by_name().map(|(_, entry)| entry.latest())
    }

    /// A copy of the current state of each host after `after`, sorted by name.
    pub(crate) fn current_after(
        &self,
        after: Option<&HostName>,
    ) -> impl Iterator<Item = HostSnapshot> {
        self.table.after(after).map(|entry| entry.current(&self.lists))
    }

    /// A copy of the current state of `host`.
    pub(crate) fn current(&self, host: &str) -> Option<HostSnapshot> {
        Some(self.table.get(host)?.current(&self.lists))
    }

    /// Records that a dashboard shows `host` in detail.
    pub(crate) fn mark_shown(&mut self, host: &str, now_ms: u64) {
        if let Some((_, entry)) = self.table.find_mut(host) {
            entry.intermediate.mark_shown(now_ms);
        }
    }

    /// For a host that a dashboard shows in detail: its samples after the revision `known`, except
    /// the latest sample.
    pub(crate) fn samples_after(&self, host: &str, known: u64) -> Vec<Arc<Analysis>> {
        self.table.get(host).map(|entry| entry.intermediate.after(known)).unwrap_or_default()
    }

    /// A number that changes whenever anything about `host` does.
    pub(crate) fn revision_of(&self, host: &str) -> Option<u64> {
        self.table.get(host).map(Entry::revision)
    }

    /// Forgets every host from which nothing was received since `before_ms`, unless it `is_kept`.
    /// Returns how many it forgot.
    pub(crate) fn forget_unseen_since(
        &mut self,
        before_ms: u64,
        is_kept: impl Fn(&HostName) -> bool,
    ) -> usize {
        let is_kept = |host| is_kept(host) || self.is_expected_offline(host);
        let unseen =
            self.hosts().filter(|host| host.received_ms < before_ms && !is_kept(&host.host));
        let unseen: Vec<HostName> = unseen.map(|host| host.host.clone()).collect();
        self.forget(&unseen);
        unseen.len()
    }

    /// Forgets a removed host. From now on its samples taken until `until_ms` are ignored, in
    /// whatever order they arrive. A host with a newer sample was added again, and stays. Returns
    /// whether the host was forgotten.
    pub(crate) fn remove(&mut self, host: &HostName, until_ms: u64) -> bool {
        self.removed.insert(host, until_ms);
        let entry = self.table.get(host.as_str());
        let is_removed = entry.is_some_and(|entry| !entry.is_newer_than(until_ms));
        if entry.is_none() {
            self.lists.forget(host, until_ms);
        }
        if is_removed {
            self.settings.remove(host);
            self.thresholds.remove(host);
            self.forget(std::slice::from_ref(host));
        }
        is_removed
    }

    fn forget(&mut self, hosts: &[HostName]) {
        self.table.remove(hosts);
        for host in hosts {
            self.lists.forget(host, u64::MAX);
        }
    }

    /// The recent samples of a host in `from_ms..to_ms`; `None` for an unknown host.
    pub(crate) fn recent(&self, host: &str, from_ms: u64, to_ms: u64) -> Option<RecentSamples> {
        Some(self.table.get(host)?.recent(from_ms, to_ms))
    }

    /// The hosts with this label, sorted by name.
    pub(crate) fn labelled(&self, name: &str, value: &str) -> Vec<HostName> {
        let entries = self.table.by_name().map(|(_, entry)| entry);
        let labelled = entries.filter(|entry| entry.label(name) == Some(value));
        labelled.map(|entry| entry.latest().host.clone()).collect()
    }

    pub(crate) fn labels(&self) -> resources_rules::scope::Hosts {
        self.table
            .by_name()
            .map(|(_, entry)| (entry.latest().host.clone(), entry.labels()))
            .collect()
    }

    pub(crate) fn has(&self, host: &str) -> bool {
        self.table.get(host).is_some()
    }

    /// The host whose name equals `host`, ignoring case.
    pub(crate) fn in_any_case(&self, host: &str) -> Option<HostName> {
        let mut names = self.hosts().map(|known| &known.host);
        names.find(|name| name.as_str().eq_ignore_ascii_case(host)).cloned()
    }

    /// The number of hosts.
    pub(crate) fn len(&self) -> usize {
        self.table.len()
    }

    /// Whether [`take_changes`](Self::take_changes) would return any changes.
    pub(crate) const fn has_changes(&self) -> bool {
        self.table.has_changes() || self.lists.have_items_changed
    }

    /// The changes since the last call, to be sent as message `number`.
    pub(crate) fn take_changes(&mut self, number: u64, server_time_ms: u64) -> Changes {
        let mut changes = Changes { number, server_time_ms, ..Changes::default() };
        self.table.take_changes(&mut changes);
        self.add_settings(&mut changes.hosts);
        changes.items_changed = std::mem::take(&mut self.lists.have_items_changed);
        changes
    }

    /// Every host as of the last [`take_changes`](Self::take_changes), which is the state that the
    /// next changes build on.
    pub(crate) fn snapshot(&self, server_time_ms: u64) -> (Vec<(u32, Info)>, Vec<Row>) {
        let sent = |(index, entry): (u32, &Entry)| {
            Some(((index, entry.info()), entry.sent_row(index, server_time_ms)?))
        };
        let (mut hosts, rows): (Vec<_>, _) = self.table.by_name().filter_map(sent).unzip();
        self.add_settings(&mut hosts);
        (hosts, rows)
    }

    /// Returns the sparkline points of the hosts in `indices`, for a dashboard that has received
    /// all messages up to `number`.
    ///
    /// The returned indices are removed from `indices`, and so are indices that belong to no host.
    /// An index whose host the dashboard does not know yet stays in `indices` for a later call.
    pub(crate) fn take_series(&self, indices: &mut Vec<u32>, number: u64) -> Vec<(u32, Series)> {
        let mut series = Vec::new();
        indices.retain(|index| match self.table.at(*index) {
            Some(entry) if entry.was_sent_by(number) => {
                series.push((*index, entry.series()));
                false
            }
            Some(_) => true,
            None => false,
        });
        series
    }

    /// Everything about a host for its detail view, with a revision that changes with every newer
    /// analysis; `None` for an unknown host.
    pub(crate) fn detail(
        &self,
        host: &str,
        server_time_ms: u64,
    ) -> Option<(u64, Detail<RawAnalysis>)> {
        let entry = self.table.get(host)?;
        Some((entry.revision(), entry.detail(server_time_ms)))
    }

    // Lists

    /// Stores the lists of a sample. The sample itself was already applied to the host at `index`,
    /// with the result `applied`.
    fn apply_lists(
        &mut self,
        index: u32,
        AnalysedSample { analysis, lists, .. }: &AnalysedSample,
        applied: Applied,
        time: ReceiveTime,
    ) {
        let Analysis { timestamp_ms, ref failed_services, .. } = *analysis;
        let revision = self.revision + 1;
        let Some(entry) = self.table.at_mut(index) else { return };
        let (is_newest, has_failed) = (applied == Applied::Newest, !failed_services.is_empty());
        // For a host that sends no list of services, the server derives one from the field
        // `failed_services` of its samples. Update that list if this sample or the previous one has
        // failed services. But if the tracker cannot read systemd, an empty field proves nothing.
        // Then leave the list alone, so that it becomes stale instead of showing a recovery.
        let derives_services = is_newest
            && (has_failed || entry.latest().can_read_services())
            && (std::mem::replace(&mut entry.has_failed_services, has_failed) || has_failed);
        if lists.is_empty() && !derives_services {
            return;
        }
        let latest = entry.latest();
        let host = latest.host.clone();
        // Estimate when the sample was taken, by the server's clock. Start from when the host's
        // newest sample was received, and subtract how much older this sample's timestamp is.
        let taken_ms = match latest.timestamp_ms.checked_sub(timestamp_ms) {
            Some(behind_ms) => latest.received_ms.saturating_sub(behind_ms),
            // The timestamp is later than the newest sample's, yet the sample was not accepted as
            // newer. So it was taken before the host's clock was set back, and its lists are
            // outdated.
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
        if derives_services {
            has_changed |= self.lists.derive_services(&host, failed_services, arrival);
        }
        if has_changed {
            self.lists_changed(&host, revision);
        }
    }

    /// Restores a list from history, unless a newer one is known. Its host may be added later.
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
            self.lists_changed(host, revision);
        }
    }

    /// Moves the lists that `host` sampled until `until_ms` to its new name, as history does.
    pub(crate) fn hand_over_lists(&mut self, host: &HostName, successor: &HostName, until_ms: u64) {
        let (lists, revision) = (self.lists.forget(host, until_ms), self.revision + 1);
        if !lists.is_empty() {
            self.lists.inherit(successor, lists, revision);
            self.lists_changed(host, revision);
            self.lists_changed(successor, revision);
        }
    }

    /// Sets whether the observer reports `host` as offline. Its metrics and items are then unknown.
    pub(crate) fn set_offline(&mut self, host: &HostName, is_offline: bool) {
        let revision = self.revision + 1;
        if self.lists.set_offline(host, is_offline, revision) {
            self.lists_changed(host, revision);
        }
    }

    /// Hides these `items` of `host` while the host reports them as missing, as it does for a
    /// container that has disappeared. A user has said that they were removed on purpose.
    pub(crate) fn dismiss(&mut self, host: &HostName, items: Vec<Box<str>>) {
        let revision = self.revision + 1;
        if self.lists.dismiss(host, items, revision) {
            self.lists_changed(host, revision);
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
            self.lists_changed(&host, revision);
        }
    }

    /// The lists of all hosts, sorted by host and kind.
    pub(crate) fn all_lists(&self) -> Vec<(HostName, CachedList)> {
        let lists = self.hosts().map(Host::name).flat_map(|host| {
            self.lists.of(host.as_str()).map(move |cached| (host.clone(), cached.clone()))
        });
        lists.collect()
    }

    /// Records that the lists of `host` changed with `revision`.
    fn lists_changed(&mut self, host: &HostName, revision: u64) {
        self.revision = revision;
        let Some((index, entry)) = self.table.find_mut(host.as_str()) else { return };
        entry.set_items(self.lists.counts(host.as_str()), revision);
        if self.lists.have_items_changed || self.lists.of(host.as_str()).next().is_some() {
            self.table.mark_changed(index);
        }
    }

    /// Gives a new host the lists that were known before its first sample.
    fn adopt_lists(&mut self, host: &HostName) {
        if self.lists.of(host.as_str()).next().is_some() {
            self.lists.have_items_changed = true;
            self.lists_changed(host, self.revision + 1);
        }
    }

    /// The last sample of the host's tracker; `None` for an unknown host, and for one that only
    /// scripts report.
    pub(crate) fn last_sample(&self, host: &str) -> Option<LastSample> {
        Some(
            self.table
                .get(host)
                .filter(|entry| !entry.has_only_custom_metrics())?
                .latest()
                .last_sample(),
        )
    }

    /// The hosts that run checks, sorted by name. This does not visit other hosts.
    pub(crate) fn locations(&self) -> Vec<LocationState> {
        let location = |(host, cached): (&HostName, &CachedList)| LocationState {
            host: host.clone(),
            cached: cached.clone(),
            last_sample: self.last_sample(host.as_str()),
        };
        self.lists.of_checks().map(location).collect()
    }

    // Settings that the observer reports

    pub(crate) fn display_name(&self, host: &HostName) -> Option<&str> {
        self.settings.get(host)?.display_name.as_ref().map(DisplayName::as_str)
    }

    pub(crate) fn display_names(&self) -> BTreeMap<HostName, DisplayName> {
        let all = self.settings.iter();
        all.filter_map(|(host, it)| Some((host.clone(), it.display_name.clone()?))).collect()
    }

    /// Applies the settings that the observer reported. Once `max_hosts` hosts have settings,
    /// further ones are accepted only for a host that is in the fleet.
    pub(crate) fn set_settings(&mut self, host: HostName, mut settings: HostSettings) {
        self.dismiss(&host, std::mem::take(&mut settings.dismissed));
        let known = self.table.find_mut(host.as_str());
        let has_capacity = known.is_some() || self.settings.len() < self.max_hosts;
        let before = match has_capacity && settings != HostSettings::default() {
            true => self.settings.insert(host, settings.clone()),
            false => self.settings.remove(&host),
        };
        if let Some((index, entry)) = known.filter(|_| before.unwrap_or_default() != settings) {
            entry.resend_info();
            self.table.mark_changed(index);
        }
    }

    /// Like [`set_settings`](Self::set_settings), for the thresholds of the host's alerts.
    pub(crate) fn set_thresholds(&mut self, host: HostName, rules: SharedThresholds) {
        if let Some((index, entry)) = self.table.find_mut(host.as_str()) {
            if self.thresholds.get(&host) != Some(&rules) {
                entry.resend_info();
                self.table.mark_changed(index);
            }
        } else if self.thresholds.len() >= self.max_hosts {
            return;
        }
        self.thresholds.insert(host, rules);
    }

    /// The hosts for which the observer has reported settings.
    pub(crate) fn configured(&self) -> impl Iterator<Item = &HostName> {
        self.settings.keys()
    }

    /// Whether `host` is often switched off, or is paused. Such a host is never forgotten.
    pub(crate) fn is_expected_offline(&self, host: &HostName) -> bool {
        self.settings.get(host).is_some_and(|settings| settings.expected_offline)
    }

    /// Whether `host` is often switched off, and is late at `now_ms`. A paused host is only paused.
    pub(crate) fn is_off(&self, host: &HostName, now_ms: u64) -> bool {
        let marked = self.settings.get(host).filter(|it| it.expected_offline && !it.paused);
        let entry = marked.and_then(|_| self.table.get(host.as_str()));
        entry.map(Entry::latest).is_some_and(|latest| {
            now_ms.saturating_sub(latest.received_ms) > lateness_allowance_ms(latest.interval_ms)
        })
    }

    /// What the samples and the settings say about each host.
    pub(crate) fn facts(&self, now_ms: u64) -> impl Iterator<Item = (&HostName, HostFacts)> {
        self.hosts().map(move |latest| {
            let (settings, items) =
                (self.settings.get(&latest.host), self.lists.counts(latest.host.as_str()));
            let facts = HostFacts {
                level: latest.level,
                is_paused: settings.is_some_and(|it| it.paused),
                is_late: latest.last_sample().late_ms < now_ms,
                is_often_off: settings.is_some_and(|it| it.expected_offline),
                has_item_problem: items.failed + items.warning > 0,
                ..HostFacts::default()
            };
            (&latest.host, facts)
        })
    }

    fn add_settings(&self, hosts: &mut [(u32, Info)]) {
        for (_, info) in hosts {
            info.display_name = self.display_name(&info.host).map(Into::into);
            info.expected_offline = self.is_expected_offline(&info.host);
            let known = self.table.get(info.host.as_str()).zip(self.thresholds.get(&info.host));
            info.thresholds = known.map(|(entry, rules)| entry.alert_thresholds(rules));
        }
    }
}

#[cfg(test)]
mod tests;
