//! Resolves which rule applies to a metric, to an *item* (a container, service or drive), or to a
//! *list* (all items of one collector).
//!
//! An *entry* is one table of the rules file, such as `disks."/var"`, or a built-in default. Every
//! entry that matches a name sets its keys, and overrides the entries before it.
//!
//! Each metric *family*, such as the usage of all disks, has a precomputed *safe range* of values
//! for which no entry raises an alert. Most values are in that range, and so need not be matched
//! against the entries at all.

use std::ops::Range;
use std::sync::{Arc, LazyLock};

use resources_model::contract::{ItemState, List, ResourceLevel};
use resources_model::metric::{Family, Metric, MetricName};
use resources_model::threshold::{Bound, Unit};

use super::entry::Entry;
use super::selector::Selector;
use super::threshold::{Keys, Threshold, ThresholdRule};
use crate::defaults::{self, ColumnDefault, MetricDefault, StateDefault};

/// Entries in the order in which they apply.
#[derive(Debug, Clone, Default)]
pub struct Entries(pub(super) Vec<Arc<Entry>>);

impl Entries {
    /// The built-in entries for metrics.
    pub(super) fn built_in_metrics() -> Self {
        static ALL: LazyLock<Entries> = LazyLock::new(|| {
            let upper = |[raise, clear]: [f64; 2]| Threshold::Values {
                upper: Some(Bound { raise, clear }),
                lower: None,
            };
            let column_entry = |column: &ColumnDefault| Entry {
                threshold: Some(upper(column.threshold)),
                unit: Some(Unit::new(column.unit)),
                keys: Keys::hold(column.hold_ms),
                ..Entry::new(Selector::built_in(&column.pattern()))
            };
            let entry = |MetricDefault { pattern, threshold, hold_ms }: &MetricDefault| Entry {
                threshold: threshold.map(upper),
                keys: Keys {
                    memory_above: (*pattern == "swap").then_some(defaults::SWAP_MEMORY_ABOVE),
                    ..Keys::hold(*hold_ms)
                },
                ..Entry::new(Selector::built_in(pattern))
            };
            let custom_metrics = Entry {
                keys: Keys {
                    clear_hold_ms: Some(defaults::CUSTOM_METRIC_HOLD_MS),
                    ..Keys::hold(defaults::CUSTOM_METRIC_HOLD_MS)
                },
                ..Entry::new(Selector::built_in("figure:*"))
            };
            let columns = defaults::COLUMNS.iter().map(column_entry);
            let entries =
                defaults::METRICS.iter().map(entry).chain(columns).chain([custom_metrics]);
            Entries::sorted(entries.collect(), true)
        });
        ALL.clone()
    }

    /// The built-in entries for states: every failed item raises an alert.
    pub(super) fn built_in_states() -> Self {
        let threshold = Some(Threshold::State(ItemState::Failed));
        let kind_entries = defaults::STATES.iter().map(|state: &StateDefault| Entry {
            keys: Keys::hold(state.hold_ms),
            ..Entry::new(Selector::built_in(&state.pattern()))
        });
        let all = Entry { threshold, ..Entry::default() };
        Self(std::iter::once(all).chain(kind_entries).map(Arc::new).collect())
    }

    /// The built-in entries for lists that cannot be read. By default such a list raises no alert,
    /// as the tracker may just lack a permission. The exception is the list of check results:
    /// without it, nobody would notice that a check's target is down.
    pub(super) fn built_in_lists() -> Self {
        let threshold = Some(Threshold::State(ItemState::Unknown));
        let checks_entry = Entry::new(Selector::name(List::CHECKS));
        Self([Entry { threshold, ..Entry::for_all() }, checks_entry].map(Arc::new).into())
    }

    /// Sorts the entries of one table from the least to the most specific.
    pub(super) fn sorted(mut entries: Vec<Entry>, are_metrics: bool) -> Self {
        let rank = |entry: &Entry| entry.selector.as_ref().map(Selector::rank);
        entries.sort_by_key(rank);
        let sensor_entries = entries.iter().filter(|_| are_metrics).filter_map(Entry::for_sensors);
        let sensor_entries: Vec<Entry> = sensor_entries.collect();
        Self(sensor_entries.into_iter().chain(entries).map(Arc::new).collect())
    }

    pub(super) fn entries(&self) -> impl Iterator<Item = &Entry> + Clone {
        self.0.iter().map(|entry| &**entry)
    }

    pub(super) fn push(&mut self, entry: Entry) {
        self.0.push(Arc::new(entry));
    }

    pub(super) fn extend(&mut self, later: &Self) {
        self.0.extend_from_slice(&later.0);
    }

    /// The entries that can match a metric in a list of this kind. Empty if none of them has a
    /// threshold.
    pub fn for_list(&self, kind: &str) -> Self {
        let entries = self.0.iter().filter(|entry| entry.matches_kind(kind));
        let has_threshold = entries.clone().any(|entry| entry.threshold.is_some());
        Self(entries.filter(|_| has_threshold).cloned().collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The rule of `metric`, if it can raise an alert.
    pub fn metric_rule(&self, metric: &Metric<'_>) -> Option<ThresholdRule> {
        // A *duplicate* network interface, such as a bridge, repeats the traffic of another
        // interface. So it raises an alert only if a rule has its exact name.
        let is_named = |entry: &Entry| entry.is_for_one_name() && entry.matches(metric.name);
        let counts = !metric.is_duplicate || self.entries().any(is_named);
        self.enabled_rule(metric.name, Some(metric.unit)).filter(|_| counts)
    }

    /// The rule of `name`, if it can raise an alert. The thresholds are converted to `unit`, or
    /// left as written if that is `None`.
    pub fn enabled_rule(&self, name: MetricName<'_>, unit: Option<&str>) -> Option<ThresholdRule> {
        self.resolve(name, unit).filter(ThresholdRule::is_on)
    }

    /// The rule of `name`, even if it is disabled. `None` if no entry matches.
    pub fn resolve(&self, name: MetricName<'_>, unit: Option<&str>) -> Option<ThresholdRule> {
        let (mut rule, mut has_rule) = (ThresholdRule::BASE, false);
        for entry in self.entries().filter(|entry| entry.matches(name)) {
            entry.apply(&mut rule, unit);
            has_rule |= !entry.is_inherited;
        }
        has_rule.then_some(rule)
    }

    /// The range in which a metric of `family` raises no alert, whichever entries match it. `None`
    /// if no value raises one.
    fn safe_range(&self, family: &'static Family) -> Option<Range<f64>> {
        let entries = self.entries().filter(|entry| entry.covers(family));
        let is_off = match family.item {
            None => self
                .enabled_rule(MetricName::new(family.kind, None, None), Some(family.unit))
                .is_none(),
            Some(_) => entries.clone().all(|entry| entry.is_inherited),
        };
        let ranges = entries.filter(|entry| entry.threshold.is_some() && !is_off).map(|entry| {
            match entry.threshold_in(family.unit) {
                Some(Threshold::Values { upper, lower }) => {
                    lower.map_or(f64::MIN, |it| it.raise)..upper.map_or(f64::MAX, |it| it.raise)
                }
                // No value is known to be safe if the threshold is a level, or if its unit cannot
                // be converted, as for a custom metric.
                _ => 0.0..0.0,
            }
        });
        ranges.reduce(|all, one| all.start.max(one.start)..all.end.min(one.end))
    }
}

/// The rules for the metrics of one host, with the safe range of each metric family.
#[derive(Debug, Clone)]
pub struct MetricRules {
    pub rules: Entries,
    /// The families that have a threshold and to which the analyzer gives no level, each with its
    /// safe range.
    pub families: Vec<(&'static Family, Range<f64>)>,
    /// The safe range for each of [`Family::WITH_LEVEL`].
    usage: Vec<Range<f64>>,
}

impl MetricRules {
    pub(super) fn new(rules: Entries) -> Self {
        let (with_level, others) = Family::ALL.split_at(Family::WITH_LEVEL.len());
        let usage = with_level.iter().map(|it| rules.safe_range(it).unwrap_or(f64::MIN..f64::MAX));
        let families = others.iter().filter_map(|family| Some((family, rules.safe_range(family)?)));
        Self { usage: usage.collect(), families: families.collect(), rules }
    }

    /// Whether `usage` is known to raise no alert.
    pub fn is_in_safe_range(&self, usage: &ResourceLevel) -> bool {
        let is_its = |family: &Family| match usage.name.strip_prefix(family.kind) {
            Some(rest) if family.item.is_some() => rest.starts_with(':'),
            rest => rest == Some(""),
        };
        let at = Family::WITH_LEVEL.iter().position(is_its);
        at.is_some_and(|at| self.usage[at].contains(&usage.percentage))
    }

    /// The rule for the usage of a resource such as `cpu` or `disk:/var`, if it can raise an alert.
    pub fn usage_rule(&self, resource: &str) -> Option<ThresholdRule> {
        self.rules.enabled_rule(usage_metric(resource)?, Some("%"))
    }
}

/// Converts the name of a resource in an analysis, such as `cpu` or `disk:/var`, to the name of its
/// metric. Returns `None` for a metric to which the analyzer gives no level.
pub fn usage_metric(resource: &str) -> Option<MetricName<'_>> {
    if let Some(mount_point) = resource.strip_prefix("disk:") {
        return Some(MetricName::new("disk", Some(mount_point), None));
    }
    let name = MetricName::of_resource(resource);
    let has_level =
        |known: &Family| Family::WITH_LEVEL.iter().any(|family| family.kind == known.kind);
    name.family().map_or(name.column.is_none(), has_level).then_some(name)
}
