//! Remembers since when each check has had its verdict according to history, so that few requests
//! need to read that. It does no I/O.

use std::collections::HashMap;

use resources_model::checks::Verdict;

use crate::protocol::Check;

/// How long a time from history is used again. It is less for a new verdict, as history may not have
/// written the results before it yet.
const MAX_REUSE_MS: u64 = 600_000;

#[derive(Debug, Default)]
pub(crate) struct VerdictStarts(HashMap<Box<str>, Start>);

#[derive(Debug)]
pub(crate) struct Start {
    /// The verdict and its start according to the locations. When either changes, history is read
    /// again.
    reported: (Verdict, Option<u64>),
    /// `None` if history does not have this verdict.
    pub(crate) since_ms: Option<u64>,
    expires_ms: u64,
}

impl VerdictStarts {
    pub(crate) fn expire(&mut self, now_ms: u64) {
        self.0.retain(|_, it| (now_ms..=now_ms + MAX_REUSE_MS).contains(&it.expires_ms));
    }

    pub(crate) fn get(&self, check: &Check) -> Option<&Start> {
        self.0.get(&check.name).filter(|it| it.reported == (check.verdict, check.since_ms))
    }

    /// Remembers the verdict and its start that were `found` in history for `check`.
    pub(crate) fn insert(&mut self, check: &Check, found: Option<(Verdict, u64)>, now_ms: u64) {
        let age_ms = now_ms.saturating_sub(check.since_ms.unwrap_or(now_ms));
        let start = Start {
            reported: (check.verdict, check.since_ms),
            since_ms: found.filter(|(verdict, _)| *verdict == check.verdict).map(|(_, ms)| ms),
            expires_ms: now_ms + (age_ms / 4).min(MAX_REUSE_MS),
        };
        self.0.insert(check.name.clone(), start);
    }
}
