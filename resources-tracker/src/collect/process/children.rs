//! The CPU of children that have ended.
//!
//! The kernel adds all that a child ever used to its parent when the child ends. Only the part that
//! no reading has seen is new: all of it for a child that lived between two readings.

use std::collections::HashMap;

/// What a process had used when it was read last.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct LastReading {
    pub(super) parent: u32,
    pub(super) started: u64,
    pub(super) ticks: u64,
    /// Ticks of all cores at that time.
    pub(super) total_ticks: u64,
    /// Of its ended children, when all processes were read: only then are its other children known.
    pub(super) children_ticks: u64,
    /// The same at the last reading.
    pub(super) last_children_ticks: u64,
}

/// Takes from `gained`, the ticks that parents got from their children since `before`, those that
/// were known then. `has_ended` says whether a process of `before` is gone.
pub(super) fn keep_unseen(
    gained: &mut HashMap<u32, u64>,
    before: &HashMap<u32, LastReading>,
    has_ended: impl Fn(u32, &LastReading) -> bool,
) {
    if gained.is_empty() {
        return;
    }
    for (pid, child) in before {
        // An ancestor gets the ticks when the parent has ended, too.
        let ancestors = || {
            let parent_of = |pid: &u32| before.get(pid).map(|process| process.parent);
            std::iter::successors(Some(child.parent), parent_of).take(MOST_ANCESTORS)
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

/// Ends the search for ancestors where a process id that was used again makes a circle.
const MOST_ANCESTORS: usize = 64;

#[cfg(test)]
mod tests {
    use super::*;

    /// What is left of `gained` when these processes ended. 1 started 2, which started 3 and 4.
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
    fn children_that_no_reading_saw_count_whole() {
        assert_eq!(unseen(&[(2, 300)], &[]), [300]);
    }

    #[test]
    fn a_child_that_ran_for_long_counts_only_since_its_last_reading() {
        assert_eq!(unseen(&[(1, 40), (2, 9_050)], &[3]), [40, 50]);
        assert_eq!(unseen(&[(1, 9_735)], &[2, 3, 4]), [5], "with its parent");
        assert_eq!(unseen(&[(1, 9_007), (2, 0)], &[3]), [7, 0], "adopted by an ancestor");
    }
}
