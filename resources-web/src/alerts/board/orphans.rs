//! Finds the silences whose host was removed or renamed.
//!
//! Removals and silences travel in two streams, so either may be read first.

use std::collections::{BTreeSet, HashMap};

use resources_core::contract::{HostName, SilenceMessage};

use super::Board;

/// Most removals that are known; the oldest makes room.
const MAX_REMOVALS: usize = 10_000;

#[derive(Debug, Default)]
pub(super) struct Removals {
    /// The successor of each host, and the time of its last removal.
    of_host: HashMap<HostName, (Option<HostName>, u64)>,
    /// Removed hosts whose silences have not been looked at.
    unchecked: BTreeSet<HostName>,
}

impl Removals {
    pub(super) fn silences_changed(&mut self, host: &HostName) {
        if self.of_host.contains_key(host) {
            self.unchecked.insert(host.clone());
        }
    }
}

impl Board {
    /// Notes that `host` was removed at `until_ms`, or renamed.
    pub(crate) fn note_removal(
        &mut self,
        host: HostName,
        successor: Option<HostName>,
        until_ms: u64,
    ) {
        let Removals { of_host, unchecked } = &mut self.removals;
        if of_host.get(&host).is_some_and(|(_, known_ms)| *known_ms >= until_ms) {
            return;
        }
        unchecked.insert(host.clone());
        of_host.insert(host, (successor, until_ms));
        if of_host.len() > MAX_REMOVALS {
            let oldest = of_host.iter().min_by_key(|(_, (_, until_ms))| *until_ms);
            oldest.map(|(host, _)| host.clone()).and_then(|host| of_host.remove(&host));
        }
    }

    /// The name of `host` after all renames; `None` if it was removed.
    pub(crate) fn successor_of<'a>(&'a self, mut host: &'a HostName) -> Option<&'a HostName> {
        let mut since_ms = 0;
        while let Some((next, at_ms)) =
            self.removals.of_host.get(host).filter(|(_, at_ms)| *at_ms > since_ms)
        {
            (host, since_ms) = (next.as_ref()?, *at_ms);
        }
        Some(host)
    }

    /// Whether [`take_orphans`](Self::take_orphans) may find any. While the past is read, the end of
    /// a silence may be yet to come.
    pub(crate) fn may_have_orphans(&self) -> bool {
        !self.is_catching_up && !self.removals.unchecked.is_empty()
    }

    /// The silences from before the removal of their host, each with the successor and the time of
    /// the removal.
    pub(crate) fn take_orphans(&mut self) -> Vec<(SilenceMessage, Option<HostName>, u64)> {
        let mut orphans = Vec::new();
        for host in std::mem::take(&mut self.removals.unchecked) {
            let Some((successor, until_ms)) = self.removals.of_host.get(&host) else { continue };
            let is_orphan = |one: &&SilenceMessage| {
                one.timestamp_ms < *until_ms && one.end_ms().is_none_or(|end_ms| end_ms > *until_ms)
            };
            let found = self.silences.open_of(&host).map(|one| &one.message).filter(is_orphan);
            orphans.extend(found.map(|one| (one.clone(), successor.clone(), *until_ms)));
        }
        orphans
    }
}
