//! The silences of all hosts.

use std::collections::{BTreeSet, HashMap};

use resources_core::contract::{HostName, Silence};

use crate::defaults::MAX_SILENCES;
use crate::protocol::AlertEntry;

/// How long an ended silence stays known, so that its first message does not begin it again when it
/// comes twice.
pub(super) const REMEMBERED_MS: u64 = 24 * 60 * 60 * 1_000;

/// Silences by host, each with the earliest end that a message named.
#[derive(Debug, Default)]
pub(super) struct Silences {
    of_host: HashMap<HostName, Vec<Silence>>,
    len: usize,
    dropped: u64,
}

impl Silences {
    /// Adds a silence, or ends it earlier; gives it as it is now if that changed anything.
    pub(super) fn add(&mut self, silence: Silence, now_ms: u64) -> Option<Silence> {
        if self.len >= MAX_SILENCES {
            self.forget_ended_before(now_ms.saturating_add(1));
        }
        let is_full = self.len >= MAX_SILENCES;
        let known = self.of_host.get_mut(&silence.host).into_iter().flatten();
        match known.into_iter().find(|known| known.id == silence.id) {
            Some(known) if silence.until_ms < known.until_ms => {
                known.until_ms = silence.until_ms;
                Some(known.clone())
            }
            Some(_) => None,
            None if is_full => {
                self.dropped += 1;
                None
            }
            None => {
                self.len += 1;
                self.of_host.entry(silence.host.clone()).or_default().push(silence.clone());
                Some(silence)
            }
        }
    }

    /// How many more can be known: those that have ended make room.
    pub(super) fn room(&self, now_ms: u64) -> usize {
        MAX_SILENCES.saturating_sub(self.all().filter(|one| one.until_ms > now_ms).count())
    }

    /// Until when this alert is silenced; `None` when it is not.
    pub(super) fn covering_until_ms(&self, entry: &AlertEntry, now_ms: u64) -> Option<u64> {
        self.running_of(&entry.host, now_ms)
            .filter(|silence| silence.covers(&entry.host, entry.resource.as_deref(), entry.kind))
            .map(|silence| silence.until_ms)
            .max()
    }

    /// The silences of `host` that hold now.
    pub(super) fn running_of(
        &self,
        host: &HostName,
        now_ms: u64,
    ) -> impl Iterator<Item = &Silence> + use<'_> {
        self.of_host.get(host).into_iter().flatten().filter(move |one| one.runs_at(now_ms))
    }

    /// Hosts with a silence that holds now.
    pub(super) fn hosts(&self, now_ms: u64) -> BTreeSet<HostName> {
        self.all().filter(|one| one.runs_at(now_ms)).map(|one| one.host.clone()).collect()
    }

    /// Hosts with a silence that begins or ends between the two times.
    pub(super) fn hosts_that_change(&self, before_ms: u64, now_ms: u64) -> BTreeSet<HostName> {
        let changes = |silence: &&Silence| silence.runs_at(before_ms) != silence.runs_at(now_ms);
        self.all().filter(changes).map(|silence| silence.host.clone()).collect()
    }

    /// When the next silence begins or ends.
    pub(super) fn next_change_ms(&self, now_ms: u64) -> Option<u64> {
        self.all()
            .flat_map(|silence| [silence.from_ms, silence.until_ms])
            .filter(|at_ms| *at_ms > now_ms)
            .min()
    }

    /// The silences that hold now, the one that ends first at the front.
    pub(super) fn running(&self, now_ms: u64) -> Vec<Silence> {
        let mut running: Vec<Silence> =
            self.all().filter(|silence| silence.runs_at(now_ms)).cloned().collect();
        running.sort_by(|a, b| (a.until_ms, &a.id).cmp(&(b.until_ms, &b.id)));
        running
    }

    pub(super) fn forget_old(&mut self, now_ms: u64) {
        self.forget_ended_before(now_ms.saturating_sub(REMEMBERED_MS));
    }

    fn forget_ended_before(&mut self, oldest_ms: u64) {
        if !self.all().any(|silence| silence.until_ms < oldest_ms) {
            return;
        }
        self.of_host.retain(|_, silences| {
            silences.retain(|silence| silence.until_ms >= oldest_ms);
            !silences.is_empty()
        });
        self.len = self.of_host.values().map(Vec::len).sum();
    }

    pub(super) fn take_dropped(&mut self) -> u64 {
        std::mem::take(&mut self.dropped)
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &Silence> {
        self.of_host.values().flatten()
    }
}
