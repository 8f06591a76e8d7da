//! Finds out what the patterns in the rules match on a host, so that the dashboard can point out a
//! rule that matches nothing. The result goes into the host's *report*, the message that describes
//! the host's rules. This search, the *survey*, takes a pass over all of the host's metrics, so it
//! is done once a minute, and only if its rules have patterns.

use std::collections::BTreeMap;

use resources_model::contract::{Analysis, List};
use resources_rules::{Findings, HostRules, SERVICE};

use super::fields::sample_of;
use super::lists::Lists;
use crate::defaults::{HOUR_MS, MINUTE_MS};

const EVERY_MS: u64 = MINUTE_MS;

/// How long the report keeps saying that the host has too many problems or lists.
const OVER_CAPACITY_FOR_MS: u64 = HOUR_MS;

/// The findings for one host's report, and when they were collected. This is not stored. Times are
/// by the observer's clock.
#[derive(Debug, Clone)]
pub(super) struct Survey {
    pub(super) findings: Findings,
    /// When [`settle`](Self::settle) last drew its conclusions.
    settled_ms: u64,
    /// When a sample's metrics were last surveyed. Only some samples list processes, so there are
    /// two times: for a sample without processes, and for a sample with them.
    walked_ms: [u64; 2],
    /// When each kind of list was last surveyed.
    lists: BTreeMap<Box<str>, u64>,
    /// When the host last had too many problems or lists.
    over_capacity_ms: u64,
}

/// Whether a minute has passed since `done_ms`. If so, sets it to `now_ms`.
fn is_due(done_ms: &mut u64, now_ms: u64) -> bool {
    let is_due = now_ms.abs_diff(*done_ms) >= EVERY_MS;
    if is_due {
        *done_ms = now_ms;
    }
    is_due
}

impl Survey {
    pub(super) fn new(now_ms: u64) -> Self {
        Self {
            findings: Findings::default(),
            settled_ms: now_ms,
            walked_ms: [0; 2],
            lists: BTreeMap::new(),
            over_capacity_ms: 0,
        }
    }

    pub(super) const fn mark_over_capacity(&mut self, now_ms: u64) {
        self.over_capacity_ms = now_ms;
        self.findings.has_changed |= !std::mem::replace(&mut self.findings.is_over_capacity, true);
    }

    pub(super) fn add_fields(
        &mut self,
        analysis: &Analysis,
        cores: u16,
        rules: &HostRules,
        now_ms: u64,
    ) {
        let walked_ms = &mut self.walked_ms[usize::from(!analysis.processes.is_empty())];
        // Every script's sample is surveyed, as each script has different metrics.
        if rules.needs_survey && (analysis.has_only_custom_metrics() || is_due(walked_ms, now_ms)) {
            let findings = &mut self.findings;
            sample_of(analysis, cores)
                .each_metric(|metric| findings.add_metric(rules, &metric, now_ms));
            for unit in &analysis.failed_services {
                findings.add_item(rules, SERVICE, &unit.name, now_ms);
            }
        }
    }

    pub(super) fn add_list(&mut self, list: &List, rules: &HostRules, now_ms: u64) {
        if !rules.needs_survey || list.error.is_some() {
            return;
        }
        if is_due(self.lists.entry(list.kind.clone()).or_default(), now_ms) || list.ended {
            for item in &list.items {
                if item.state.is_some() {
                    self.findings.add_item(rules, &list.kind, &item.name, now_ms);
                }
                list.each_metric_of(item, |metric| {
                    self.findings.add_metric(rules, &metric, now_ms);
                });
            }
            self.findings.drop_missing_metrics(&list.kind, now_ms);
        }
    }

    /// Once a minute, concludes which rules match nothing. `lists` are the host's lists.
    pub(super) fn settle(&mut self, lists: &Lists, rules: &HostRules, now_ms: u64) {
        if !is_due(&mut self.settled_ms, now_ms) {
            return;
        }
        self.lists.retain(|kind, _| lists.kinds().any(|other| *other == **kind));
        lists.kinds().for_each(|kind| self.findings.add_list(rules, kind, now_ms));
        let awaited =
            lists.kinds().filter(|kind| rules.needs_survey && !self.lists.contains_key(*kind));
        self.findings.settle(awaited.map(Into::into).collect(), now_ms);
        if now_ms.abs_diff(self.over_capacity_ms) >= OVER_CAPACITY_FOR_MS {
            self.findings.has_changed |= std::mem::take(&mut self.findings.is_over_capacity);
        }
    }
}
