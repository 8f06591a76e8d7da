//! Counts the samples that history did not store, and names their hosts for the dashboard and
//! `doctor`.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::defaults::{LEFT_OUT_NAMED_MS, MAX_LEFT_OUT};
use crate::{LeftOut, LeftOutReason};

/// Samples and values that were not stored.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub struct Counts {
    /// Duplicates of samples that are already stored.
    pub duplicates: u64,
    /// Samples more than a day ahead of our clock, or older than the retention of every tier.
    pub impossible_times: u64,
    /// Samples that were skipped because `--max-hosts` other hosts were sending.
    pub skipped_hosts: u64,
    /// The number of missing samples that history has stopped waiting for, not a number of gaps.
    ///
    /// To recognise duplicates, history remembers which sequence numbers it has received from each
    /// tracker, and so also the gaps between them. When there are too many gaps, it *closes* the
    /// oldest one by treating its numbers as received. If those samples still arrive, they are
    /// skipped as duplicates. See `sequences.rs`.
    pub closed_gaps: u64,
    /// Single values that were skipped because their sample has too many values, or because their
    /// names are too long.
    pub skipped_series: u64,
}

/// The first few hosts that had whole samples left out. Each is listed for a while after its last
/// such sample.
#[derive(Debug, Default)]
pub(crate) struct LeftOutHosts(Mutex<BTreeMap<Box<str>, LeftOut>>);

impl LeftOutHosts {
    pub(super) fn record(&self, host: &str, reason: LeftOutReason, now_ms: u64) {
        let mut hosts = self.recent(now_ms);
        if let Some(known) = hosts.get_mut(host) {
            (known.reason, known.timestamp_ms) = (reason, now_ms);
            known.count = known.count.saturating_add(1);
        } else if hosts.len() < MAX_LEFT_OUT {
            let new = LeftOut {
                host: host.into(),
                reason,
                resource: None,
                count: 1,
                timestamp_ms: now_ms,
            };
            hosts.insert(host.into(), new);
        }
    }

    /// The listed hosts, sorted by name.
    pub(crate) fn all(&self, now_ms: u64) -> Vec<LeftOut> {
        self.recent(now_ms).values().cloned().collect()
    }

    fn recent(&self, now_ms: u64) -> MutexGuard<'_, BTreeMap<Box<str>, LeftOut>> {
        let mut hosts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        hosts.retain(|_, known| known.timestamp_ms.abs_diff(now_ms) <= LEFT_OUT_NAMED_MS);
        hosts
    }
}
