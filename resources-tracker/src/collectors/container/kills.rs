//! Determines the OOM kills in one container. This module does no I/O and reads no clock.
//!
//! It combines three sources, as none is enough alone:
//!
//! - The cgroup's counter, which vanishes with the container if its main process was killed.
//! - The container engine, although Podman may not report such a kill.
//! - The kernel's total for the host, which does not name the victim.

use std::collections::VecDeque;

/// How long a kill is included in the count.
pub(super) const RECENT_MS: u64 = 10 * 60_000;

/// Two reports within this time are about the same kill.
const SAME_KILL_MS: u64 = 15_000;

/// The latest kills in the kernel's total that no cgroup's counter accounts for.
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

    /// Discards the kills near `at_ms`, for which an engine has reported a victim. Such an engine
    /// reports all its kills, so no other container is suspected.
    pub(super) fn explain(&mut self, at_ms: u64) {
        self.count -= self.near(at_ms);
    }

    const fn near(&self, at_ms: u64) -> u64 {
        if self.at_ms.abs_diff(at_ms) <= SAME_KILL_MS { self.count } else { 0 }
    }
}

/// The recent OOM kills under one container name.
#[derive(Debug, Default)]
pub(super) struct Kills {
    /// The time and the number of kills, with at most one entry per reading within [`RECENT_MS`].
    recent: VecDeque<(u64, u64)>,
    /// The id of the container that had this name in the engine shortly after the last kill. If the
    /// name later has another id or none, somebody has removed or replaced the container, and its
    /// kills are forgotten.
    survivor: Option<Box<str>>,
    /// The number of kills since the last call of [`take_new`](Self::take_new).
    new: u64,
    /// Whether the last kill is too old to be a failure.
    has_passed: bool,
}

impl Kills {
    /// Records that the cgroup's counter rose by `count`.
    pub(super) fn counted(&mut self, count: u64, at_ms: u64) {
        if count > 0 {
            self.recent.push_back((at_ms, count));
            self.has_passed = false;
            (self.survivor, self.new) = (None, self.new + count);
        }
    }

    /// Records a kill that the engine reports, unless the cgroup's counter has already shown it.
    pub(super) fn reported(&mut self, at_ms: u64) {
        if self.is_new(at_ms) {
            self.counted(1, at_ms);
        }
    }

    /// Records that the container ended at `at_ms` as if it had been killed. That counts as a kill
    /// if there is an unexplained kill near that time.
    pub(super) fn suspected(&mut self, at_ms: u64, unexplained: &mut Unexplained) {
        if self.is_new(at_ms) && unexplained.near(at_ms) > 0 {
            unexplained.count -= 1;
            self.counted(1, at_ms);
        }
    }

    fn is_new(&self, at_ms: u64) -> bool {
        self.last_ms().is_none_or(|last_ms| at_ms > last_ms + SAME_KILL_MS)
    }

    /// Forgets old kills, and the kills of a container that somebody has since removed or replaced.
    /// `id` is the container that now has this name in the engine.
    pub(super) fn expire(&mut self, id: Option<&str>, now_ms: u64) {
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

    /// Since when the container has been failed because of kills; `None` if it is not.
    pub(super) fn first_ms(&self) -> Option<u64> {
        self.recent.front().filter(|_| !self.has_passed).map(|(at_ms, _)| *at_ms)
    }

    fn last_ms(&self) -> Option<u64> {
        self.recent.back().map(|(at_ms, _)| *at_ms)
    }
}
