//! Holds the current state of every host. It reads no clock and does no I/O: times are arguments.
//!
//! The fleet also tracks what browsers were sent. [`Fleet::take_changes`] returns the changes since
//! its last call, and [`Fleet::snapshot`] returns everything that was sent until then.
//!
//! The `table` has one `entry` for each host. `lists` holds the hosts' containers, services and
//! checks, and `current` is a copy of one host for readers outside the lock.

mod between;
mod clock;
mod current;
mod display_names;
mod entry;
mod facts;
mod figures;
mod held;
mod host;
mod late;
mod levels;
mod listing;
mod lists;
mod places;
mod points;
mod recent;
mod removed;
mod short_time;

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::Arc;

use bytes::Bytes;
use resources_core::contract::{AnalysedSample, Analysis, DisplayName, HostName};

use crate::protocol::{Changes, Detail, Info, LatestFigure, RawAnalysis, Row, Series, Tracker};
pub(crate) use current::{Current, Fields};
use entry::Entry;
pub(crate) use held::Held;
pub(crate) use host::{Host, Hosts, Judged};
use lists::Lists;
pub(crate) use places::{Heard, Place};
pub(crate) use recent::{RECENT_MS, Sample, is_kept};
use removed::Removed;

/// The state of all hosts, up to a maximum number.
#[derive(Debug)]
pub(crate) struct Fleet {
    /// The index of every host. The map is ordered, because every list of hosts is sorted by name.
    indices: BTreeMap<HostName, u32>,
    /// Every host at its index.
    entries: Vec<Option<Box<Entry>>>,
    /// The hosts with unsent changes, in the order of their first change.
    changed: Vec<u32>,
    /// The indices of forgotten hosts, which browsers still associate with those hosts.
    gone: Vec<u32>,
    /// Indices that may be given to other hosts.
    free: Vec<u32>,
    removed: Removed,
    lists: Lists,
    /// Kept apart from the entries, as a host may be reported before its first sample arrives.
    display_names: BTreeMap<HostName, DisplayName>,
    max_hosts: usize,
    /// Increases with every change to a host.
    revision: u64,
}

/// The result of applying an analysis.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Applied {
    /// The analysis is the newest of its host.
    Newest,
    /// The fleet has a newer analysis of this host.
    Late {
        /// Whether browsers need an update now. Otherwise the host's next change includes it.
        has_changes: bool,
    },
    /// The fleet already has this analysis.
    Duplicate,
    /// Two hosts share the name, and the fleet shows the other one.
    OtherMachine,
    /// The host was removed after it took this sample.
    Removed,
    /// The host is new, and the fleet is full.
    NoRoom,
}

/// When an analysis was received, in milliseconds since the epoch by the server's clock.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ReceiveTime {
    /// When it was received, by this process or by one before it.
    pub(crate) received_ms: u64,
    /// When this process read it; `None` if it is replayed, long after it was published.
    pub(crate) read_ms: Option<u64>,
}

/// The result of inserting a late sample into a list that is sorted by time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Insertion {
    Inserted,
    /// The list already has a sample with that time.
    Duplicate,
    /// The sample is older than the list reaches, or too close to other samples.
    NotKept,
    /// The sample has a later time than the newest one: the host's clock was set back.
    Ahead,
}

/// Samples of one host at full resolution.
#[derive(Debug)]
pub(crate) struct RecentSamples {
    /// The time between samples that the tracker states; above 0.
    pub(crate) interval_ms: Option<u64>,
    /// Oldest first.
    pub(crate) samples: Vec<Sample>,
}

impl ReceiveTime {
    /// Received and read at once.
    #[cfg(test)]
    pub(crate) const fn at(received_ms: u64) -> Self {
        Self { received_ms, read_ms: Some(received_ms) }
    }

    const fn is_replay(self) -> bool {
        self.read_ms.is_none()
    }
}

impl Fleet {
    /// An empty fleet that holds up to `max_hosts`.
    pub(crate) fn new(max_hosts: usize) -> Self {
        Self {
            indices: BTreeMap::new(),
            entries: Vec::new(),
            changed: Vec::new(),
            gone: Vec::new(),
            free: Vec::new(),
            removed: Removed::new(),
            lists: Lists::default(),
            display_names: BTreeMap::new(),
            max_hosts,
            revision: 0,
        }
    }

    /// Applies a sample. `body` is the JSON of the newest sample in the same message. An older
    /// sample never replaces a newer one, in whatever order they arrive.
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
        let Some(index) = self.indices.get(&analysis.host).copied() else {
            let is_full = self.indices.len() >= self.max_hosts;
            let Some(index) = (!is_full).then(|| self.free_index()).flatten() else {
                return Applied::NoRoom;
            };
            self.revision = revision;
            let host = analysis.host.clone();
            self.indices.insert(host.clone(), index);
            let entry = Entry::new(sample, body, time, revision);
            self.entries[index as usize] = Some(Box::new(entry));
            self.note_change(index);
            self.apply_lists(index, sample, Applied::Newest, time);
            self.adopt_lists(&host);
            return Applied::Newest;
        };
        let Some(entry) = self.entry_mut(index) else { return Applied::Duplicate };
        let applied = entry.apply(sample, body, time, revision);
        let reached = entry.revision();
        self.revision = self.revision.max(reached);
        if applied.has_changes() {
            self.note_change(index);
        }
        self.apply_lists(index, sample, applied, time);
        applied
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
        let index = self.indices.get(&analysis.host).copied().filter(|_| !time.is_replay());
        let is_removed = self.removed.ignores(&analysis.host, analysis.timestamp_ms);
        let revision = self.revision + 1;
        let shown =
            index.filter(|_| !is_removed).and_then(|index| Some((index, self.entry_mut(index)?)));
        let Some((index, entry)) = shown.filter(|(_, entry)| entry.is_of_other_run(analysis))
        else {
            return self.apply(sample, body, time);
        };
        if !entry.latest().yields_to(analysis, time.received_ms) {
            return Applied::OtherMachine;
        }
        entry.apply_newest(sample, body, time, revision);
        self.revision = revision;
        self.note_change(index);
        self.apply_lists(index, sample, Applied::Newest, time);
        Applied::Newest
    }

    /// Applies an analysis from history, unless a newer one of its host is known. Returns whether
    /// it was applied.
    pub(crate) fn restore(
        &mut self,
        sample: &AnalysedSample,
        body: &Bytes,
        received_ms: u64,
    ) -> bool {
        let analysis = &sample.analysis;
        if let Some(index) = self.indices.get(&analysis.host).copied()
            && let Some(entry) = self.entry_mut(index)
        {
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
        self.entry(*self.indices.get(host)?)?.tracker()
    }

    /// Takes the last value of a custom metric from history, if its host is known.
    pub(crate) fn restore_figure(&mut self, host: &str, figure: LatestFigure) {
        let revision = self.revision + 1;
        if let Some(entry) = self.indices.get(host).copied().and_then(|index| self.entry_mut(index))
        {
            entry.restore_figure(figure, revision);
            self.revision = revision;
        }
    }

    fn note_change(&mut self, index: u32) {
        if self.entry_mut(index).is_some_and(Entry::is_newly_changed) {
            self.changed.push(index);
        }
    }

    /// An unused index with an empty slot; `None` when every number is taken.
    fn free_index(&mut self) -> Option<u32> {
        let free = self.free.pop().or_else(|| u32::try_from(self.entries.len()).ok())?;
        if free as usize == self.entries.len() {
            self.entries.push(None);
        }
        Some(free)
    }

    fn entry(&self, index: u32) -> Option<&Entry> {
        self.entries.get(index as usize)?.as_deref()
    }

    fn entry_mut(&mut self, index: u32) -> Option<&mut Entry> {
        self.entries.get_mut(index as usize)?.as_deref_mut()
    }

    fn named(&self, host: &str) -> Option<&Entry> {
        self.entry(*self.indices.get(host)?)
    }

    /// Whether anything was received from `host` at `since_ms` or later.
    pub(crate) fn has_received_since(&self, host: &str, since_ms: u64) -> bool {
        self.named(host).is_some_and(|entry| entry.latest().received_ms >= since_ms)
    }

    /// Every host with its index, sorted by name.
    fn by_name(&self) -> impl Iterator<Item = (u32, &Entry)> {
        self.indices.values().filter_map(|index| Some((*index, self.entry(*index)?)))
    }

    /// The latest analysis of every host, sorted by name.
    pub(crate) fn hosts(&self) -> impl Iterator<Item = &Host> {
        self.by_name().map(|(_, entry)| entry.latest())
    }

    /// A copy of the current state of each host after `after`, sorted by name.
    pub(crate) fn current_after(&self, after: Option<&HostName>) -> impl Iterator<Item = Current> {
        let from = after.map_or(Bound::Unbounded, Bound::Excluded);
        let indices = self.indices.range::<HostName, _>((from, Bound::Unbounded));
        indices.filter_map(|(_, index)| Some(self.entry(*index)?.current(&self.lists)))
    }

    /// A copy of the current state of `host`.
    pub(crate) fn current(&self, host: &str) -> Option<Current> {
        Some(self.named(host)?.current(&self.lists))
    }

    /// Records that a dashboard shows `host` in detail.
    pub(crate) fn note_shown(&mut self, host: &str, now_ms: u64) {
        if let Some(entry) = self.indices.get(host).copied().and_then(|index| self.entry_mut(index))
        {
            entry.between.note_shown(now_ms);
        }
    }

    /// The samples of a shown host between the revision `known` and its latest one.
    pub(crate) fn samples_after(&self, host: &str, known: u64) -> Vec<Arc<Analysis>> {
        self.named(host).map(|entry| entry.between.after(known)).unwrap_or_default()
    }

    /// A number that changes whenever anything about `host` does.
    pub(crate) fn revision_of(&self, host: &str) -> Option<u64> {
        self.named(host).map(Entry::revision)
    }

    /// Forgets every host from which nothing was received since `before_ms`, unless it `is_kept`.
    /// Returns how many it forgot.
    pub(crate) fn forget_unseen_since(
        &mut self,
        before_ms: u64,
        is_kept: impl Fn(&HostName) -> bool,
    ) -> usize {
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
        let entry = self.named(host.as_str());
        let is_removed = entry.is_some_and(|entry| !entry.is_newer_than(until_ms));
        if entry.is_none() {
            self.lists.forget(host, until_ms);
        }
        if is_removed {
            self.display_names.remove(host);
            self.forget(std::slice::from_ref(host));
        }
        is_removed
    }

    fn forget(&mut self, hosts: &[HostName]) {
        for host in hosts {
            let Some(index) = self.indices.remove(host) else { continue };
            self.lists.forget(host, u64::MAX);
            let entry = self.entries.get_mut(index as usize).and_then(Option::take);
            // If browsers know the index, they must learn that its host is gone before it is
            // reused.
            let was_sent = entry.is_some_and(|entry| entry.was_sent());
            if was_sent { &mut self.gone } else { &mut self.free }.push(index);
        }
        let entries = &self.entries;
        self.changed.retain(|index| entries[*index as usize].is_some());
    }

    /// The recent samples of a host in `from_ms..to_ms`; `None` for an unknown host.
    pub(crate) fn recent(&self, host: &str, from_ms: u64, to_ms: u64) -> Option<RecentSamples> {
        Some(self.named(host)?.recent(from_ms, to_ms))
    }

    /// The hosts with this label, sorted by name.
    pub(crate) fn labelled(&self, name: &str, value: &str) -> Vec<HostName> {
        let entries = self.by_name().map(|(_, entry)| entry);
        let labelled = entries.filter(|entry| entry.label(name) == Some(value));
        labelled.map(|entry| entry.latest().host.clone()).collect()
    }

    pub(crate) fn labels(&self) -> resources_rules::scope::Hosts {
        self.by_name().map(|(_, entry)| (entry.latest().host.clone(), entry.labels())).collect()
    }

    pub(crate) fn has(&self, host: &str) -> bool {
        self.named(host).is_some()
    }

    /// The host whose name equals `host`, ignoring case.
    pub(crate) fn in_any_case(&self, host: &str) -> Option<HostName> {
        let mut names = self.hosts().map(|known| &known.host);
        names.find(|name| name.as_str().eq_ignore_ascii_case(host)).cloned()
    }

    /// The number of hosts.
    pub(crate) fn len(&self) -> usize {
        self.indices.len()
    }

    /// Whether [`take_changes`](Self::take_changes) would return any changes.
    pub(crate) const fn has_changes(&self) -> bool {
        !self.changed.is_empty() || !self.gone.is_empty() || self.lists.have_items_changed
    }

    /// The changes since the last call, to be sent as message `number`.
    pub(crate) fn take_changes(&mut self, number: u64, server_time_ms: u64) -> Changes {
        let mut changes = Changes { number, server_time_ms, ..Changes::default() };
        for index in std::mem::take(&mut self.changed) {
            if let Some(entry) = self.entry_mut(index) {
                entry.take_changes(index, &mut changes);
            }
        }
        self.add_display_names(&mut changes.hosts);
        changes.items_changed = std::mem::take(&mut self.lists.have_items_changed);
        self.free.extend(&self.gone);
        changes.gone = std::mem::take(&mut self.gone);
        changes
    }

    /// Every host as of the last [`take_changes`](Self::take_changes), which is the state that the
    /// next changes build on.
    pub(crate) fn snapshot(&self, server_time_ms: u64) -> (Vec<(u32, Info)>, Vec<Row>) {
        let sent = |(index, entry): (u32, &Entry)| {
            Some(((index, entry.info()), entry.sent_row(index, server_time_ms)?))
        };
        let (mut hosts, rows): (Vec<_>, _) = self.by_name().filter_map(sent).unzip();
        self.add_display_names(&mut hosts);
        (hosts, rows)
    }

    /// Returns the chart points of those hosts in `indices` that a dashboard knows when it has all
    /// messages up to `number`.
    ///
    /// These indices are removed from `indices`, as are those without a host. The others stay until
    /// the dashboard has the message that introduces them.
    pub(crate) fn take_series(&self, indices: &mut Vec<u32>, number: u64) -> Vec<(u32, Series)> {
        let mut series = Vec::new();
        indices.retain(|index| match self.entry(*index) {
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
        let entry = self.named(host)?;
        Some((entry.revision(), entry.detail(server_time_ms)))
    }
}

impl Applied {
    /// Whether browsers need an update.
    pub(crate) const fn has_changes(self) -> bool {
        matches!(self, Self::Newest | Self::Late { has_changes: true })
    }
}

#[cfg(test)]
mod tests;
