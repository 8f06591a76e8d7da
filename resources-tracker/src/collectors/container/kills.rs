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
    /// Whether the last kill is too old to be a failure.
    has_passed: bool,
}

/// The last kills that the kernel counted and that no cgroup accounts for.
#[derive(Debug, Default)]
pub(super) struct Unexplained {
    at_ms: u64,
    count: u64,
}

impl Unexplained {
    pub(super) fn add(&mut self, count: u64, at_ms: u64) {
        if count > 0 {
            *self = Self { at_ms, count: count + self.near(at_ms) };
        }
    }

    /// An engine reports a kill at `at_ms`. Such an engine reports all, so no other is suspected.
    pub(super) fn explain(&mut self, at_ms: u64) {
        self.count -= self.near(at_ms);
    }

    const fn near(&self, at_ms: u64) -> u64 {
        if self.at_ms.abs_diff(at_ms) <= SAME_KILL_MS { self.count } else { 0 }
    }
}

impl Kills {
    /// The counter of its cgroup rose by `count`.
    pub(super) fn counted(&mut self, count: u64, at_ms: u64) {
        if count > 0 {
            self.recent.push_back((at_ms, count));
            self.has_passed = false;
            (self.survivor, self.new) = (None, self.new + count);
        }
    }

    /// Its engine reports a kill at `at_ms`, which the counter may have shown already.
    pub(super) fn reported(&mut self, at_ms: u64) {
        if self.is_new(at_ms) {
            self.counted(1, at_ms);
        }
    }

    /// It ended at `at_ms` as if it was killed. That counts if it can take an unexplained kill of that time.
    pub(super) fn suspected(&mut self, at_ms: u64, unexplained: &mut Unexplained) {
        if self.is_new(at_ms) && unexplained.near(at_ms) > 0 {
            unexplained.count -= 1;
            self.counted(1, at_ms);
        }
    }

    fn is_new(&self, at_ms: u64) -> bool {
        self.last_ms().is_none_or(|last_ms| at_ms > last_ms + SAME_KILL_MS)
    }

    /// Forgets old kills, and those of a container that a person has since removed or replaced. `id` is the
    /// container of this name that the engine has now.
    pub(super) fn follow(&mut self, id: Option<&str>, now_ms: u64) {
        if self.survivor.is_some() && self.survivor.as_deref() != id {
            *self = Self::default();
        }
        self.recent.retain(|(at_ms, _)| now_ms.abs_diff(*at_ms) < RECENT_MS);
        self.has_passed = self
            .last_ms()
            .is_some_and(|ms| now_ms.abs_diff(ms) >= crate::collectors::oom::FAILED_MS);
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

    /// Since when the container is failed because of its kills.
    pub(super) fn first_ms(&self) -> Option<u64> {
        self.recent.front().filter(|_| !self.has_passed).map(|(at_ms, _)| *at_ms)
    }

    fn last_ms(&self) -> Option<u64> {
        self.recent.back().map(|(at_ms, _)| *at_ms)
    }
}
