//! Holds the newest list of each kind and host, such as its containers, services or checks.
//!
//! Lists are stored by host name, apart from the host's entry, because after startup or a rename
//! they may be known before the host is.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use resources_history::defaults::LIST_DELAY_MS;
use resources_model::contract::{
    Column, FailedService, HostName, Item, ItemState, List, LogLines, has_all_running,
};

use super::cached_list::{CachedList, unknown};
use crate::defaults::{
    MAX_FLEET_LIST_BYTES, MAX_HOST_LIST_BYTES, MIN_LIST_BYTES, UNKNOWN_LIST_KEPT_MS,
};
use crate::protocol::ItemCounts;

/// The kind of the list that is derived from a sample's `failed_services`, for hosts that send no
/// list of services.
const SERVICE: &str = "service";

/// How often the list that is derived from `failed_services` is refreshed. Every sample has that
/// field, but dashboards need not get the list so often.
const DERIVED_EVERY_MS: u64 = 10_000;

/// Expiry times are rounded up to whole seconds, so that `expire` searches the lists of all hosts
/// at most once a second.
const EXPIRY_STEP_MS: u64 = 1_000;

/// The lists of all hosts.
#[derive(Debug, Default)]
pub(super) struct Lists {
    /// Each host's lists, sorted by kind. A list that is marked as `ended`, because its collector
    /// was removed, stays here hidden, so that a late sample does not bring its kind back.
    by_host: BTreeMap<HostName, Vec<CachedList>>,
    /// The hosts that the observer reports as offline.
    offline: BTreeSet<HostName>,
    /// The `<kind>:<item>` of each item that a user dismissed, because it was removed on purpose.
    dismissed: BTreeMap<HostName, Vec<Box<str>>>,
    /// The hosts that have a list of checks. A host that lost its list stays here until the next
    /// expiry.
    locations: BTreeSet<HostName>,
    /// The approximate size of all lists in memory.
    pub(super) bytes: usize,
    /// The server's time at the last call of `expire`.
    now_ms: u64,
    /// No list becomes stale or is forgotten before this time.
    next_expiry_ms: Option<u64>,
    /// Whether an item appeared, disappeared, or changed its state or text since the last message
    /// to dashboards.
    pub(super) have_items_changed: bool,
}

/// Describes the sample that a list came with.
#[derive(Debug, Clone, Copy)]
pub(super) struct Arrival {
    /// When the sample was taken, by the host's clock.
    pub(super) timestamp_ms: u64,
    /// When the sample was taken, by the server's clock.
    pub(super) taken_ms: u64,
    /// The host's time between samples. A list is sent with a sample, so it may be delayed by this
    /// much.
    pub(super) interval_ms: u64,
    /// When the server read the sample, if it has just arrived and is the newest of its host;
    /// otherwise `None`. The lists of such a sample replace the stored ones even if those have
    /// later timestamps, because the host's clock may have been set back.
    pub(super) live_ms: Option<u64>,
    /// The fleet's revision after this change.
    pub(super) revision: u64,
}

impl Lists {
    /// The lists of `host`, sorted by kind.
    pub(super) fn of(&self, host: &str) -> impl Iterator<Item = &CachedList> {
        self.by_host.get(host).into_iter().flatten().filter(|cached| !cached.list.ended)
    }

    /// The lists of checks, sorted by host.
    pub(super) fn of_checks(&self) -> impl Iterator<Item = (&HostName, &CachedList)> {
        let lists =
            self.locations.iter().filter_map(|host| Some((host, self.find(host, List::CHECKS)?)));
        lists.filter(|(_, cached)| !cached.list.ended)
    }

    /// Counts the items and lists of `host` that need attention.
    pub(super) fn counts(&self, host: &str) -> ItemCounts {
        let mut counts = ItemCounts::default();
        for cached in self.of(host) {
            counts.unknown_lists += u32::from(cached.unknown().is_some());
            // A failing target is not a problem of the host that checks it.
            if &*cached.list.kind == List::CHECKS {
                continue;
            }
            for state in cached.list.items.iter().filter_map(|item| cached.state_of(item)) {
                match state {
                    ItemState::Ok => {}
                    ItemState::Failed => counts.failed += 1,
                    ItemState::Warning => counts.warning += 1,
                    _ => counts.unknown += 1,
                }
            }
        }
        counts
    }

    /// Stores `list` unless a newer one of its kind is known. Returns whether it did.
    pub(super) fn put(&mut self, host: &HostName, list: List, arrival: Arrival) -> bool {
        let is_newer = self.find(host, &list.kind).is_none_or(|cached| {
            arrival.live_ms.is_some()
                || arrival.timestamp_ms > cached.timestamp_ms
                || (cached.is_derived && has_failures_of(&list, &cached.list))
        });
        if is_newer {
            self.store(host, list, arrival, false);
        }
        is_newer
    }

    /// Derives a list from the `failed` services of the newest sample, unless the host sends a list
    /// of services itself. Returns whether a list changed.
    pub(super) fn derive_services(
        &mut self,
        host: &HostName,
        failed: &[FailedService],
        arrival: Arrival,
    ) -> bool {
        let cached = self.find(host, SERVICE);
        let is_sent =
            |cached: &CachedList| !cached.is_derived && !cached.is_stale && !cached.list.ended;
        if cached.is_some_and(is_sent) {
            return false;
        }
        if failed.is_empty() {
            return cached.is_some_and(|cached| cached.is_derived) && self.drop_kind(host, SERVICE);
        }
        let is_current = cached.is_some_and(|cached| {
            let names = cached.list.items.iter().map(|item| &item.name);
            cached.is_derived
                && !cached.is_stale
                && cached.timestamp_ms.abs_diff(arrival.timestamp_ms) < DERIVED_EVERY_MS
                && names.eq(failed.iter().map(|unit| &unit.name))
        });
        if !is_current {
            self.store(host, services(failed, arrival.interval_ms), arrival, true);
        }
        !is_current
    }

    fn find(&self, host: &HostName, kind: &str) -> Option<&CachedList> {
        self.by_host.get(host)?.iter().find(|cached| &*cached.list.kind == kind)
    }

    /// Removes and returns the list of `kind`.
    fn take(&mut self, host: &HostName, kind: &str) -> Option<CachedList> {
        let all = self.by_host.get_mut(host)?;
        let cached = all.remove(all.iter().position(|cached| &*cached.list.kind == kind)?);
        if all.is_empty() {
            self.by_host.remove(host);
        }
        self.bytes -= cached.bytes;
        Some(cached)
    }

    fn drop_kind(&mut self, host: &HostName, kind: &str) -> bool {
        let is_dropped = self.take(host, kind).is_some();
        self.have_items_changed |= is_dropped;
        is_dropped
    }

    /// Replaces the list of its kind, within the limits on kinds and memory.
    fn store(&mut self, host: &HostName, mut list: List, arrival: Arrival, is_derived: bool) {
        if !is_derived && self.find(host, &list.kind).is_none() && !self.admit_kind(host) {
            if list.ended || arrival.live_ms.is_none() {
                return;
            }
            let reason = format!(
                "the host has more than {} lists; {} is left out",
                List::MAX_LISTS,
                list.kind
            );
            list = List::new(List::INVALID, list.every_ms).with_error(&reason);
        }
        // Remove the items' log lines. They may contain secrets, and lists are sent to every
        // viewer. Operators get the log lines with the alert instead.
        list.items.iter_mut().for_each(|item| item.log_lines = LogLines::default());
        drop_dismissed(&mut list, self.dismissed.get(host).map_or(&[], Vec::as_slice));
        let before = self.take(host, &list.kind);
        if list.ended {
            list.items = Vec::new();
        } else if let Some(before) = &before {
            keep_unlisted(&mut list, &before.list);
        }
        let remaining = self.bytes_left(host);
        while bytes_of(&list) > remaining && List::shorten_longest(std::slice::from_mut(&mut list))
        {
        }
        list.items.shrink_to_fit();
        let patience_ms = list.stale_after_ms().saturating_add(arrival.interval_ms);
        let stale_at_ms =
            arrival.taken_ms.saturating_add(patience_ms).saturating_add(LIST_DELAY_MS);
        let cached = CachedList {
            bytes: bytes_of(&list),
            list: Arc::new(list),
            timestamp_ms: arrival.timestamp_ms,
            stale_at_ms,
            is_stale: stale_at_ms <= arrival.live_ms.unwrap_or(self.now_ms),
            is_offline: self.offline.contains(host),
            is_derived,
            revision: arrival.revision,
        };
        self.have_items_changed |= before.is_none_or(|before| !has_same_items(&before, &cached));
        self.bytes += cached.bytes;
        self.next_expiry_ms = self.next_expiry_ms.into_iter().chain([expiry_ms(&cached)]).min();
        if &*cached.list.kind == List::CHECKS {
            self.locations.insert(host.clone());
        }
        let all = self.by_host.entry(host.clone()).or_default();
        all.reserve_exact(1);
        all.insert(all.partition_point(|other| other.list.kind < cached.list.kind), cached);
    }

    /// Whether `host` may have one more kind of list. At the limit, an ended or stale list is
    /// evicted.
    fn admit_kind(&mut self, host: &HostName) -> bool {
        let all = self.by_host.get(host).into_iter().flatten();
        let counted =
            all.filter(|cached| !cached.is_derived && &*cached.list.kind != List::INVALID);
        if counted.clone().count() < List::MAX_LISTS {
            return true;
        }
        let unused = counted.filter(|cached| cached.list.ended || cached.is_stale);
        let oldest = unused.min_by_key(|cached| (!cached.list.ended, cached.stale_at_ms));
        oldest
            .map(|cached| cached.list.kind.clone())
            .is_some_and(|kind| self.drop_kind(host, &kind))
    }

    /// The bytes that one more list of `host` may take.
    fn bytes_left(&self, host: &HostName) -> usize {
        let host_bytes =
            self.by_host.get(host).into_iter().flatten().map(|cached| cached.bytes).sum();
        let left = MAX_FLEET_LIST_BYTES.saturating_sub(self.bytes);
        left.min(MAX_HOST_LIST_BYTES.saturating_sub(host_bytes)).max(MIN_LIST_BYTES)
    }

    /// Removes and returns the lists that `host` sampled until `until_ms`.
    pub(super) fn forget(&mut self, host: &HostName, until_ms: u64) -> Vec<CachedList> {
        let Some(all) = self.by_host.get_mut(host) else { return Vec::new() };
        let old: Vec<CachedList> =
            all.extract_if(.., |cached| cached.timestamp_ms <= until_ms).collect();
        if all.is_empty() {
            self.by_host.remove(host);
        }
        self.bytes -= old.iter().map(|cached| cached.bytes).sum::<usize>();
        self.have_items_changed |= !old.is_empty();
        old
    }

    /// Gives the `lists` of a renamed host to its new name, `successor`, unless that name already
    /// has a newer list of the same kind.
    pub(super) fn inherit(&mut self, successor: &HostName, lists: Vec<CachedList>, revision: u64) {
        for cached in lists.into_iter().filter(|cached| !cached.is_derived) {
            let patience_ms = cached.list.stale_after_ms().saturating_add(LIST_DELAY_MS);
            let arrival = Arrival {
                timestamp_ms: cached.timestamp_ms,
                taken_ms: cached.stale_at_ms.saturating_sub(patience_ms),
                interval_ms: 0,
                live_ms: None,
                revision,
            };
            self.put(successor, Arc::unwrap_or_clone(cached.list), arrival);
        }
    }

    /// Sets the dismissed `items` of `host`. Returns whether its lists may have changed.
    pub(super) fn dismiss(&mut self, host: &HostName, items: Vec<Box<str>>, revision: u64) -> bool {
        if items.is_empty() {
            self.dismissed.remove(host);
            return false;
        }
        for cached in self.by_host.get_mut(host).into_iter().flatten() {
            drop_dismissed(Arc::make_mut(&mut cached.list), &items);
            (cached.revision, self.have_items_changed) = (revision, true);
        }
        self.dismissed.insert(host.clone(), items);
        true
    }

    pub(super) fn is_offline(&self, host: &str) -> bool {
        self.offline.contains(host)
    }

    /// Sets whether the observer reports `host` as offline. Returns whether that changed.
    pub(super) fn set_offline(&mut self, host: &HostName, is_offline: bool, revision: u64) -> bool {
        let has_changed =
            if is_offline { self.offline.insert(host.clone()) } else { self.offline.remove(host) };
        for cached in self.by_host.get_mut(host).filter(|_| has_changed).into_iter().flatten() {
            (cached.is_offline, cached.revision) = (is_offline, revision);
            self.have_items_changed = true;
        }
        has_changed
    }

    /// When [`expire`](Self::expire) may next have something to do.
    pub(super) const fn next_expiry_ms(&self) -> Option<u64> {
        self.next_expiry_ms
    }

    /// Marks the lists that are stale at `now_ms`, and forgets those that have long been stale.
    /// Returns the affected hosts.
    pub(super) fn expire(&mut self, now_ms: u64, revision: u64) -> Vec<HostName> {
        self.now_ms = now_ms;
        let mut changed = Vec::new();
        if self.next_expiry_ms.is_none_or(|next_ms| now_ms < next_ms) {
            return changed;
        }
        self.by_host.retain(|host, all| {
            if all.iter().any(|cached| expiry_ms(cached) <= now_ms) {
                changed.push(host.clone());
            }
            for cached in
                all.iter_mut().filter(|cached| !cached.is_stale && expiry_ms(cached) <= now_ms)
            {
                (cached.is_stale, cached.revision) = (true, revision);
            }
            let forgotten = all.extract_if(.., |cached| expiry_ms(cached) <= now_ms);
            self.bytes -= forgotten.map(|cached| cached.bytes).sum::<usize>();
            !all.is_empty()
        });
        let has_checks =
            |all: &Vec<CachedList>| all.iter().any(|cached| &*cached.list.kind == List::CHECKS);
        self.locations.retain(|host| self.by_host.get(host).is_some_and(has_checks));
        self.next_expiry_ms = self.by_host.values().flatten().map(expiry_ms).min();
        self.have_items_changed |= !changed.is_empty();
        changed
    }
}

fn drop_dismissed(list: &mut List, dismissed: &[Box<str>]) {
    let is_dismissed =
        |name: &str| dismissed.iter().any(|it| it.split_once(':') == Some((&list.kind, name)));
    list.items.retain(|item| !(item.missing && is_dismissed(&item.name)));
}

/// When `cached` becomes stale or, if it already is, when it is forgotten.
fn expiry_ms(cached: &CachedList) -> u64 {
    let kept_ms = if cached.is_stale { UNKNOWN_LIST_KEPT_MS } else { 0 };
    let at_ms = cached.stale_at_ms.saturating_add(kept_ms);
    at_ms.checked_next_multiple_of(EXPIRY_STEP_MS).unwrap_or(u64::MAX)
}

/// The list of services that `failed_services` implies.
fn services(failed: &[FailedService], interval_ms: u64) -> List {
    let mut list = List::new(SERVICE, interval_ms.clamp(DERIVED_EVERY_MS, List::MAX_PERIOD_MS));
    list.title = Some("Services".into());
    let mut names = BTreeSet::new();
    for unit in failed.iter().filter(|unit| names.insert(&unit.name)) {
        let mut item = Item::new(&unit.name).with_state(ItemState::Failed);
        item.since_ms = unit.since_ms;
        list.items.push(item);
    }
    list.keep_items(list.max_items());
    list
}

/// Whether every unit of the `derived` list is also failed in `list`. Only then may `list` replace
/// the derived list despite an older timestamp, because no failure is lost.
fn has_failures_of(list: &List, derived: &List) -> bool {
    let failed = list.items.iter().filter(|item| item.state == Some(ItemState::Failed));
    let failed: BTreeSet<&str> = failed.map(|item| &*item.name).collect();
    derived.items.iter().all(|unit| failed.contains(&*unit.name))
}

/// If `list` is incomplete, because it has an error or was shortened, adds the items that only the
/// previous list `before` has, in the state unknown.
fn keep_unlisted(list: &mut List, before: &List) {
    if has_all_running(list) {
        return;
    }
    let mut remaining = list.max_items().saturating_sub(list.items.len());
    if list.error.is_none() {
        remaining = remaining.min(list.omitted as usize);
    } else if list.title.is_none() && list.columns.is_empty() {
        // A list that could not be parsed has no description, so keep the previous one.
        list.title.clone_from(&before.title);
        list.columns.clone_from(&before.columns);
        list.group_by.clone_from(&before.group_by);
    }
    let listed: BTreeSet<&str> = list.items.iter().map(|item| &*item.name).collect();
    let unlisted = before.items.iter().filter(|item| !listed.contains(&*item.name));
    let unlisted: Vec<Item> = unlisted.take(remaining).map(unknown).collect();
    list.items.extend(unlisted);
}

/// Whether two lists differ only in values and facts.
fn has_same_items(a: &CachedList, b: &CachedList) -> bool {
    fn outline(item: &Item) -> (&str, Option<ItemState>, Option<&str>) {
        (&item.name, item.state, item.text.as_deref())
    }
    let head = |cached: &CachedList| (cached.unknown(), cached.list.omitted, cached.list.ended);
    head(a) == head(b)
        && a.list.error == b.list.error
        && a.list.items.iter().map(outline).eq(b.list.items.iter().map(outline))
}

/// The approximate size of `list` in memory.
fn bytes_of(list: &List) -> usize {
    /// The allocator's overhead for one string.
    const PER_TEXT: usize = 16;
    /// One node of a `BTreeMap`, which holds all facts of an item.
    const FACTS: usize = 384;
    let text = |text: Option<&str>| text.map_or(0, |text| text.len() + PER_TEXT);
    let item = |item: &Item| {
        let facts = item.facts.iter().map(|(name, fact)| text(Some(name)) + text(Some(fact)));
        size_of::<Item>()
            + size_of_val(&*item.values)
            + [
                Some(&*item.name),
                item.text.as_deref(),
                item.unit.as_deref(),
                item.problem.as_deref(),
                item.investigate.as_deref(),
            ]
            .map(text)
            .iter()
            .sum::<usize>()
            + facts.reduce(|sum, one| sum + one).map_or(0, |sum| sum + FACTS)
    };
    let column = |column: &Column| {
        size_of::<Column>() + text(Some(&column.name)) + text(column.unit.as_deref())
    };
    size_of::<(CachedList, List)>()
        + text(list.error.as_deref())
        + text(list.hint.as_deref())
        + list.columns.iter().map(column).sum::<usize>()
        + list.items.iter().map(item).sum::<usize>()
}
