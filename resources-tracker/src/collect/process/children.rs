//! Attributes the CPU time of exited child processes to their parents, without counting it twice.
//!
//! When a child exits, the kernel adds all its CPU time to its parent. The time that earlier
//! readings reported for the child itself must be subtracted again. Nothing is subtracted for a
//! child that started and exited between two readings.

use std::collections::HashMap;

/// The counters of a process when it was last read.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct LastReading {
    pub(super) parent: u32,
    /// The start time in ticks, which distinguishes the process from a later one with the same id.
    pub(super) started: u64,
    /// The CPU time that the process itself has used, in clock ticks.
    pub(super) ticks: u64,
    /// The elapsed ticks of all cores at that time.
    pub(super) total_ticks: u64,
    /// The ticks of its exited children at the last full scan, which is a reading of all processes.
    /// Readings of only the top processes do not update this value, because they do not see the
    /// children that are still running.
    pub(super) children_ticks: u64,
    /// The ticks of its exited children at the last reading of any kind.
    pub(super) last_children_ticks: u64,
}

/// Reduces `gained` to the ticks that no reading has reported yet. `gained` has the ticks that each
/// parent has inherited from exited children since the readings in `before`. `has_ended` tells
/// whether a process in `before` has exited.
pub(super) fn keep_unseen(
    gained: &mut HashMap<u32, u64>,
    before: &HashMap<u32, LastReading>,
    has_ended: impl Fn(u32, &LastReading) -> bool,
) {
    if gained.is_empty() {
        return;
    }
    for (pid, child) in before {
        // If the parent has exited too, a more distant ancestor inherits the ticks.
        let ancestors = || {
            let parent_of = |pid: &u32| before.get(pid).map(|process| process.parent);
            std::iter::successors(Some(child.parent), parent_of).take(MAX_ANCESTORS)
        };
        if !ancestors().any(|pid| gained.contains_key(&pid)) || !has_ended(*pid, child) {
            continue;
        }
        let mut seen = child.ticks.saturating_add(child.children_ticks);
        for pid in ancestors() {
            if let Some(ticks) = gained.get_mut(&pid) {
                (*ticks, seen) = (ticks.saturating_sub(seen), seen.saturating_sub(*ticks));
            }
        }
    }
}

/// Bounds the walk through the ancestors, because a reused process id can create a cycle.
const MAX_ANCESTORS: usize = 64;

#[cfg(test)]
mod tests {
    use super::*;

    /// What remains of `gained` after the processes in `ended` have exited. Process 1 started 2,
    /// which started 3 and 4.
    fn unseen(gained: &[(u32, u64)], ended: &[u32]) -> Vec<u64> {
        let process = |parent, ticks, children_ticks| LastReading {
            parent,
            ticks,
            children_ticks,
            ..LastReading::default()
        };
        let before = HashMap::from([
            (1, process(0, 5, 0)),
            (2, process(1, 10, 20)),
            (3, process(2, 9_000, 0)),
            (4, process(2, 700, 0)),
        ]);
        let mut left = gained.iter().copied().collect();
        keep_unseen(&mut left, &before, |pid, _| ended.contains(&pid));
        gained.iter().map(|(pid, _)| left[pid]).collect()
    }

    #[test]
    fn children_that_no_reading_saw_count_in_full() {
        assert_eq!(unseen(&[(2, 300)], &[]), [300]);
    }

    #[test]
    fn a_child_that_ran_for_long_counts_only_since_its_last_reading() {
        assert_eq!(unseen(&[(1, 40), (2, 9_050)], &[3]), [40, 50]);
        assert_eq!(unseen(&[(1, 9_735)], &[2, 3, 4]), [5], "with its parent");
        assert_eq!(unseen(&[(1, 9_007), (2, 0)], &[3]), [7, 0], "adopted by an ancestor");
    }
}
