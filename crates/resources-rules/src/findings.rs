//! Records what the patterns in the rules match on one host. The observer publishes this in the
//! host's *report*, which describes the host's rules for the dashboard, so that people notice a
//! rule that matches nothing or has the wrong unit.
//!
//! An *entry* is one table of the rules file, such as `metrics."disk:*"`. A *list* is what one
//! collector reports, such as all containers, and its *items* are the single containers.

use std::collections::BTreeMap;

use resources_model::contract::{List, RuleText};
use resources_model::metric::{Metric, MetricName};

use super::entry::Entry;
use super::host_rules::HostRules;
use crate::defaults::{FORGET_AFTER_MS, MAX_PROBLEMS, MAX_REPORTED_METRICS};

/// Longer metric names are not reported, so that a report fits into a message.
const MAX_NAME_BYTES: usize = 200;

/// The matches of the rules' patterns on one host. Each time is when a match was last seen.
#[derive(Debug, Clone, Default)]
pub struct Findings {
    /// The key of each entry that matched, with the time of its last match.
    pub(super) matched: BTreeMap<Box<str>, u64>,
    /// The unit of each matched metric and the time of its last match, by its resource name.
    pub(super) metrics: BTreeMap<Box<str>, (Box<str>, u64)>,
    /// The entries whose threshold is in the wrong unit, by key. Each has the name and the unit of
    /// a metric that it matches and does not fit.
    pub(super) unit_mismatches: BTreeMap<Box<str>, (Box<str>, Box<str>)>,
    /// The kinds of the host's lists, such as `container`, whose items are not known yet. `None`
    /// until the host has had time to send its lists.
    pub(super) awaited: Option<Vec<Box<str>>>,
    /// Whether the host has more problems or lists than the observer keeps.
    pub is_over_capacity: bool,
    /// Whether the report has to be published again.
    pub has_changed: bool,
}

impl Findings {
    /// Whether there are no findings, so that the host's report equals the reports of other hosts
    /// with the same rules.
    pub fn is_empty(&self) -> bool {
        self.matched.is_empty() && self.awaited.is_none() && !self.is_over_capacity
    }

    pub fn add_metric(&mut self, rules: &HostRules, metric: &Metric<'_>, now_ms: u64) {
        let mut is_matched = false;
        for entry in rules.metrics.rules.entries().filter(|entry| is_for(entry, metric.name)) {
            is_matched = true;
            self.add_match(entry, now_ms);
            let known = self.unit_mismatches.get(&entry.key);
            if entry.threshold.is_none() || entry.threshold_in(metric.unit).is_some() {
                if known.is_some_and(|(name, _)| metric.name.is(name)) {
                    self.has_changed |= self.unit_mismatches.remove(&entry.key).is_some();
                }
            } else if known.is_none() {
                let unit_mismatch = (metric.name.to_string().into(), metric.unit.into());
                self.has_changed |=
                    self.unit_mismatches.insert(entry.key.clone(), unit_mismatch).is_none();
            }
        }
        // Processes and single cores are not recorded: no chart shows them, and processes come and
        // go.
        if is_matched && !metric.is_duplicate && !["process", "core"].contains(&metric.name.kind) {
            let resource = metric.name.resource();
            let has_space =
                self.metrics.len() < MAX_REPORTED_METRICS && resource.len() <= MAX_NAME_BYTES;
            if has_space || self.metrics.contains_key(&*resource) {
                let before = self.metrics.insert(resource.into(), (metric.unit.into(), now_ms));
                self.has_changed |= before.is_none_or(|(unit, _)| *unit != *metric.unit);
            }
        }
    }

    /// Adds an item that has a state.
    pub fn add_item(&mut self, rules: &HostRules, kind: &str, item: &str, now_ms: u64) {
        let name = MetricName::new(kind, Some(item), None);
        for entry in rules.states.entries().filter(|entry| is_for(entry, name)) {
            self.add_match(entry, now_ms);
        }
    }

    pub fn add_list(&mut self, rules: &HostRules, kind: &str, now_ms: u64) {
        let name = MetricName::new(kind, None, None);
        for entry in rules.lists.entries().filter(|entry| is_for(entry, name)) {
            self.add_match(entry, now_ms);
        }
    }

    fn add_match(&mut self, entry: &Entry, now_ms: u64) {
        match self.matched.get_mut(&entry.key) {
            Some(seen_ms) => *seen_ms = now_ms,
            None => self.has_changed |= self.matched.insert(entry.key.clone(), now_ms).is_none(),
        }
    }

    /// Drops the metrics that the newest list of `kind` no longer has. Call this after adding all
    /// metrics of that list with the same `now_ms`.
    pub fn drop_missing_metrics(&mut self, kind: &str, now_ms: u64) {
        let is_in_list = |name: MetricName<'_>| name.kind == kind && name.column.is_some();
        self.drop_metrics(|name, seen_ms| {
            seen_ms != now_ms && is_in_list(MetricName::of_resource(name))
        });
    }

    fn drop_metrics(&mut self, is_gone: impl Fn(&str, u64) -> bool) {
        for (name, _) in self.metrics.extract_if(.., |name, (_, seen_ms)| is_gone(name, *seen_ms)) {
            self.unit_mismatches.retain(|_, (unit_mismatch, _)| *unit_mismatch != name);
            self.has_changed = true;
        }
    }

    /// Forgets old matches. The first call also lets the report point out entries that match
    /// nothing; before it, the host may not have sent everything yet. An entry is still not pointed
    /// out if it may match one of the `awaited` kinds of list, whose items are not known yet.
    pub fn settle(&mut self, awaited: Vec<Box<str>>, now_ms: u64) {
        let is_old = |seen_ms: u64| now_ms.saturating_sub(seen_ms) >= FORGET_AFTER_MS;
        self.drop_metrics(|_, seen_ms| is_old(seen_ms));
        let forgotten = self.matched.extract_if(.., |_, seen_ms| is_old(*seen_ms)).count();
        self.has_changed |= forgotten > 0 || self.awaited.as_ref() != Some(&awaited);
        self.awaited = Some(awaited);
    }

    /// Whether `entry` is known to match nothing.
    pub(super) fn lacks(&self, entry: &Entry) -> bool {
        let may_come = |kind: &str| entry.matches_kind(kind);
        entry.is_surveyed
            && !self.matched.contains_key(&entry.key)
            && self.awaited.as_ref().is_some_and(|kinds| !kinds.iter().any(|kind| may_come(kind)))
    }

    /// The warning for a host that has more problems or lists than the observer keeps.
    pub fn over_capacity_message() -> String {
        format!(
            "only {MAX_PROBLEMS} problems and {} lists of a host are followed, and further ones raise no \
             alert; turn off the rules or lists that are not needed",
            List::MAX_LISTS
        )
    }

    /// A report line for each of the observer's limits that the host has reached.
    pub(super) fn lines(&self) -> impl Iterator<Item = RuleText> {
        let crowded =
            self.is_over_capacity.then(|| RuleText::new("too many", Self::over_capacity_message()));
        let undrawn = (self.metrics.len() >= MAX_REPORTED_METRICS).then(|| {
            let text = format!(
                "only {MAX_REPORTED_METRICS} metrics that match a pattern are listed and have \
                 their threshold drawn; all are evaluated"
            );
            RuleText::new("patterns", text)
        });
        crowded.into_iter().chain(undrawn)
    }
}

fn is_for(entry: &Entry, name: MetricName<'_>) -> bool {
    entry.is_surveyed && entry.matches(name)
}
