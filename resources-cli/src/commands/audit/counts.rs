//! Compares one host's samples in the ledgers with its samples in history. A ledger is a file in
//! which `resources simulate` lists every sample that it took.
//!
//! A *run* lasts from one start of a tracker, or of the simulation, to its end. It has a random id,
//! and its samples have consecutive sequence numbers.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::ledger::Sequences;

/// The fields that the audit uses from `GET /api/v1/hosts/{host}/runs`.
#[derive(Debug, Default, Deserialize)]
pub(super) struct HostHistory {
    /// How many samples the host's hourly values are computed from, over all runs.
    counted: u64,
    runs: Vec<RunHistory>,
    /// Whether history has more runs or gaps than the server sent.
    #[serde(default)]
    pub(super) truncated: bool,
}

/// The sequence numbers that history has recorded for one run.
#[derive(Debug, Deserialize)]
struct RunHistory {
    run: String,
    sequences: Sequences,
}

/// The sample counts of one host, or the sum over several hosts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub(super) struct SampleCounts {
    /// Samples in the ledger.
    pub(super) expected: u64,
    /// Expected samples that are in history.
    pub(super) found: u64,
    /// Expected samples that are not in history.
    pub(super) missing: u64,
    /// Samples that history counted more than once. This is 0 if the server sent only some of the
    /// runs.
    pub(super) duplicated: u64,
}

impl SampleCounts {
    /// Compares `ledger`, which has the sequence numbers of each run, with `history`.
    pub(super) fn new(ledger: &BTreeMap<String, Sequences>, history: &HostHistory) -> Self {
        let expected: u64 = ledger.values().map(Sequences::len).sum();
        let recorded = history.runs.iter().filter_map(|RunHistory { run, sequences }| {
            ledger.get(run).map(|expected| expected.count_common(sequences))
        });
        let all_recorded: u64 = history.runs.iter().map(|run| run.sequences.len()).sum();
        // History records which sequence numbers it has seen, and separately how many samples went
        // into its values (`counted`). Both totals should be equal. If fewer were counted, the
        // values of some samples are lost, and those samples do not count as found. If more were
        // counted, some samples were counted twice.
        let found =
            recorded.sum::<u64>().saturating_sub(all_recorded.saturating_sub(history.counted));
        let duplicated =
            if history.truncated { 0 } else { history.counted.saturating_sub(all_recorded) };
        Self { expected, found, missing: expected - found, duplicated }
    }

    /// Whether history has every sample exactly once.
    pub(super) const fn is_exact(&self) -> bool {
        self.missing == 0 && self.duplicated == 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn runs<const N: usize>(runs: [(&str, &[(u64, u64)]); N]) -> BTreeMap<String, Sequences> {
        runs.into_iter().map(|(run, ranges)| (run.to_owned(), ranges.to_vec().into())).collect()
    }

    fn history(counted: u64, runs: BTreeMap<String, Sequences>, truncated: bool) -> HostHistory {
        let run = |(run, sequences)| RunHistory { run, sequences };
        HostHistory { counted, runs: runs.into_iter().map(run).collect(), truncated }
    }

    fn counts(
        ledger: BTreeMap<String, Sequences>,
        counted: u64,
        recorded: BTreeMap<String, Sequences>,
    ) -> (u64, u64, u64, u64) {
        let counts = SampleCounts::new(&ledger, &history(counted, recorded, false));
        (counts.expected, counts.found, counts.missing, counts.duplicated)
    }

    #[test]
    fn the_counts_are_exact_when_every_sample_counts_once() {
        let ledger = || runs([("a", &[(0, 99)]), ("b", &[(0, 9)])]);
        assert_eq!(counts(ledger(), 110, ledger()), (110, 110, 0, 0));
        let with_an_older_run = runs([("a", &[(0, 99)]), ("b", &[(0, 9)]), ("old", &[(0, 4)])]);
        assert_eq!(counts(ledger(), 115, with_an_older_run), (110, 110, 0, 0));
    }

    #[test]
    fn samples_in_gaps_and_of_unknown_runs_are_missing() {
        let ledger = || runs([("a", &[(0, 99)]), ("b", &[(0, 9)])]);
        assert_eq!(counts(ledger(), 100, runs([("a", &[(0, 49), (52, 101)])])), (110, 98, 12, 0));
        assert_eq!(counts(ledger(), 0, BTreeMap::new()), (110, 0, 110, 0));
    }

    #[test]
    fn counts_above_the_recorded_sequences_are_duplicates_and_below_them_losses() {
        let ledger = || runs([("a", &[(0, 99)])]);
        assert_eq!(counts(ledger(), 103, ledger()), (100, 100, 0, 3));
        assert_eq!(counts(ledger(), 98, ledger()), (100, 98, 2, 0));
    }

    #[test]
    fn runs_that_the_server_did_not_send_are_missing_and_not_duplicated() {
        let runs_sent = runs([("a", &[(0, 79)])]);
        let history = history(100, runs_sent, true);
        let counts = SampleCounts::new(&runs([("a", &[(0, 99)])]), &history);
        assert_eq!((counts.missing, counts.duplicated), (20, 0));
    }
}
