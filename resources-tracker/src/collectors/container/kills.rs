//! The kills for lack of memory in one container. No I/O, no clock.
//!
//! No source is enough alone. The counter of a cgroup vanishes with a container whose main process was
//! killed, Podman may not report such a kill, and the kernel's total does not say whom it hit.

use std::collections::VecDeque;

/// How long a kill counts.
pub(super) const RECENT_MS: u64 = 10 * 60_000;

/// Reports that are this near are about the same kill.
const SAME_KILL_MS: u64 = 15_000;

#[derive(Debug, Default)]
pub(super) struct Kills {
    /// When, and how many: at most one entry for each reading within [`RECENT_MS`].
    recent: VecDeque<(u64, u64)>,
    /// The container that its engine still had after the last kill.
    survivor: Option<Box<str>>,
    /// How many were added since [`take_new`](Self::take_new).
    new: u64,
}

/// Whether reports with these times are about the same kill.
pub(super) const fn is_same(one_ms: u64, other_ms: u64) -> bool {
    one_ms.abs_diff(other_ms) <= SAME_KILL_MS
}

impl Kills {
    /// The counter of its cgroup rose by `count`.
    pub(super) fn counted(&mut self, count: u64, at_ms: u64) {
        if count > 0 {
            self.recent.push_back((at_ms, count));
            (self.survivor, self.new) = (None, self.new + count);
        }
    }

    /// Its engine reports a kill at `at_ms`, which the counter may have shown already.
    pub(super) fn reported(&mut self, at_ms: u64) {
        if self.last_ms().is_none_or(|last_ms| at_ms > last_ms + SAME_KILL_MS) {
            self.counted(1, at_ms);
        }
    }

    /// It ended at `at_ms` as if it was killed. That counts if the kernel killed a process at about that
    /// time, `unexplained_ms`, which no cgroup accounts for.
    pub(super) fn suspected(&mut self, at_ms: u64, unexplained_ms: Option<u64>) {
        if unexplained_ms.is_some_and(|ms| is_same(ms, at_ms)) {
            self.reported(at_ms);
        }
    }

    /// Forgets old kills, and those of a container that a person has since removed or replaced. `id` is the
    /// container of this name that the engine has now.
    pub(super) fn follow(&mut self, id: Option<&str>, now_ms: u64) {
        if self.survivor.is_some() && self.survivor.as_deref() != id {
            *self = Self::default();
        }
        self.recent.retain(|(at_ms, _)| now_ms.abs_diff(*at_ms) < RECENT_MS);
        if self.last_ms().is_some_and(|last_ms| now_ms > last_ms + SAME_KILL_MS) {
            self.survivor = id.map(Into::into);
        }
    }

    /// How many of the recent kills were added since the last call.
    pub(super) fn take_new(&mut self) -> u32 {
        std::mem::take(&mut self.new).min(self.count()).try_into().unwrap_or(u32::MAX)
    }

    pub(super) fn count(&self) -> u64 {
        self.recent.iter().map(|(_, count)| count).sum()
    }

    pub(super) fn first_ms(&self) -> Option<u64> {
        self.recent.front().map(|(at_ms, _)| *at_ms)
    }

    fn last_ms(&self) -> Option<u64> {
        self.recent.back().map(|(at_ms, _)| *at_ms)
    }
}
