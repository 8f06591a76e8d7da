//! Holds the silences of all hosts, and tracks when their occurrences begin and end.

use std::collections::{BTreeSet, HashMap};
use std::ops::Range;

use resources_core::contract::{HostName, SilenceMessage};
use resources_history::alerts::REMEMBERED_MS;
use resources_model::zone::Zone;

use crate::defaults::MAX_SILENCES;
use crate::protocol::{self, AlertEntry};

/// Silences as the dashboard gets them, grouped by host.
type ByHost = Vec<(HostName, Vec<protocol::Silence>)>;

/// The silences of each host. If several messages have the same id, the earliest end wins.
#[derive(Debug, Default)]
pub(super) struct Silences {
    of_host: HashMap<HostName, Vec<Known>>,
    len: usize,
    dropped: u64,
}

/// A silence that the board knows, with its current occurrence.
#[derive(Debug)]
pub(super) struct Known {
    pub(super) message: SilenceMessage,
    /// The running or next occurrence, as of the board's time; `None` when it is over.
    next: Option<Range<u64>>,
}

impl Known {
    fn find_next(&mut self, now_ms: u64) {
        self.next = self.message.occurrences::<Zone>(now_ms).next();
    }

    fn runs_at(&self, now_ms: u64) -> bool {
        self.next.as_ref().is_some_and(|next| next.contains(&now_ms))
    }

    fn shown(&self, now_ms: u64) -> protocol::Silence {
        protocol::Silence::new(self.message.clone(), self.next.clone(), now_ms)
    }

    fn has_ended_before(&self, time_ms: u64) -> bool {
        self.next.is_none() && self.message.end_ms().is_some_and(|end_ms| end_ms < time_ms)
    }
}

impl Silences {
    /// Adds a silence, or ends a known one earlier. Returns the silence if anything changed.
    pub(super) fn add(&mut self, message: SilenceMessage, now_ms: u64) -> Option<SilenceMessage> {
        let mut known = self.of_host.get_mut(&message.host).into_iter().flatten();
        if let Some(known) = known.find(|known| known.message.id == message.id) {
            let has_changed = known.message.merge(&message);
            known.find_next(now_ms);
            return has_changed.then(|| known.message.clone());
        }
        if self.len >= MAX_SILENCES {
            self.forget_ended_before(u64::MAX);
        }
        if self.len >= MAX_SILENCES {
            self.dropped += 1;
            return None;
        }
        let mut known = Known { message: message.clone(), next: None };
        known.find_next(now_ms);
        self.len += 1;
        self.of_host.entry(message.host.clone()).or_default().push(known);
        Some(message)
    }

    /// All silences, including those that ended recently.
    pub(super) fn messages(&self) -> Vec<SilenceMessage> {
        self.of_host.values().flatten().map(|known| known.message.clone()).collect()
    }

    /// How many more silences can be added. Ended ones do not count, as they are evicted.
    pub(super) fn remaining_capacity(&self) -> usize {
        MAX_SILENCES.saturating_sub(self.open().count())
    }

    /// Until when this alert is silenced; `None` when it is not.
    pub(super) fn covering_until_ms(&self, entry: &AlertEntry, now_ms: u64) -> Option<u64> {
        self.open_of(&entry.host)
            .filter(|one| one.runs_at(now_ms))
            .filter(|one| one.message.covers(&entry.host, entry.resource.as_deref(), entry.kind))
            .filter_map(|one| one.next.as_ref().map(|running| running.end))
            .max()
    }

    /// The silences that run or will run.
    pub(super) fn open(&self) -> impl Iterator<Item = &Known> {
        self.of_host.values().flatten().filter(|one| one.next.is_some())
    }

    /// The silences of `host` that run or will run.
    pub(super) fn open_of(&self, host: &HostName) -> impl Iterator<Item = &Known> + use<'_> {
        self.of_host.get(host).into_iter().flatten().filter(|one| one.next.is_some())
    }

    /// The hosts with a silence that runs or will run.
    pub(super) fn hosts(&self) -> BTreeSet<HostName> {
        self.open().map(|one| one.message.host.clone()).collect()
    }

    /// The silences that are running at `now_ms`, the one that ends first at the front.
    pub(super) fn running(&self, now_ms: u64) -> Vec<protocol::Silence> {
        let mut running = shown(self.open().filter(|known| known.runs_at(now_ms)), now_ms);
        running.sort_by_key(|silence| silence.until_ms);
        running
    }

    /// The silences that wait for an occurrence, the one that begins first at the front.
    pub(super) fn planned(&self, now_ms: u64) -> Vec<protocol::Silence> {
        let mut planned = shown(self.open().filter(|known| !known.runs_at(now_ms)), now_ms);
        planned.sort_by_key(|silence| silence.next_from_ms);
        planned
    }

    /// The running silences of each of `hosts`, and the planned silences of those that have any.
    pub(super) fn by_host(&self, hosts: BTreeSet<HostName>, now_ms: u64) -> (ByHost, ByHost) {
        let select = |host: &HostName, are_running: bool| {
            let found = self.open_of(host).filter(|known| known.runs_at(now_ms) == are_running);
            (host.clone(), shown(found, now_ms))
        };
        let (running, mut planned): (ByHost, ByHost) =
            hosts.into_iter().map(|host| (select(&host, true), select(&host, false))).unzip();
        planned.retain(|(_, planned)| !planned.is_empty());
        (running, planned)
    }

    /// Moves from one time to another, also backwards. Returns the hosts with an occurrence that
    /// began or ended.
    pub(super) fn advance(&mut self, before_ms: u64, now_ms: u64) -> BTreeSet<HostName> {
        let mut hosts = BTreeSet::new();
        for one in self.of_host.values_mut().flatten() {
            let before = (one.next.clone(), one.runs_at(before_ms));
            if now_ms < before_ms || one.next.as_ref().is_some_and(|next| next.end <= now_ms) {
                one.find_next(now_ms);
            }
            if before != (one.next.clone(), one.runs_at(now_ms)) {
                hosts.insert(one.message.host.clone());
            }
        }
        hosts
    }

    /// When the next occurrence begins or ends.
    pub(super) fn next_change_ms(&self, now_ms: u64) -> Option<u64> {
        self.open()
            .filter_map(|one| one.next.as_ref())
            .map(|next| if next.start > now_ms { next.start } else { next.end })
            .min()
    }

    pub(super) fn forget_old(&mut self, now_ms: u64) {
        self.forget_ended_before(now_ms.saturating_sub(REMEMBERED_MS));
    }

    fn forget_ended_before(&mut self, oldest_ms: u64) {
        if !self.of_host.values().flatten().any(|one| one.has_ended_before(oldest_ms)) {
            return;
        }
        self.of_host.retain(|_, silences| {
            silences.retain(|one| !one.has_ended_before(oldest_ms));
            !silences.is_empty()
        });
        self.len = self.of_host.values().map(Vec::len).sum();
    }

    pub(super) fn take_dropped(&mut self) -> u64 {
        std::mem::take(&mut self.dropped)
    }
}

/// The silences as the dashboard gets them, sorted by id.
fn shown<'a>(silences: impl Iterator<Item = &'a Known>, now_ms: u64) -> Vec<protocol::Silence> {
    let mut shown: Vec<_> = silences.map(|known| known.shown(now_ms)).collect();
    shown.sort_by(|a, b| a.id.cmp(&b.id));
    shown
}
