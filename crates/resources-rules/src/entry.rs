//! Defines an *entry*, which is one table of the rules file, such as `disks."/var"`. An entry has a
//! *selector*, the name or pattern that it applies to, and the keys that it sets, such as `hold`. A
//! selector can match metrics, *items* (containers, services or drives) or *lists* (all items of
//! one collector).

use resources_model::metric::{Family, MetricName};
use resources_model::threshold::{Conversion, Unit};

use super::selector::Selector;
use super::threshold::{Keys, Threshold, ThresholdRule};

/// One entry. Any key that it does not set is inherited from earlier entries.
#[derive(Debug, Clone, Default)]
pub(super) struct Entry {
    /// Its key in the rules file, such as `networks.eth0`. Empty for a built-in entry.
    pub(super) key: Box<str>,
    /// The same key, split into its parts. Only entries for metrics have it.
    pub(super) path: Vec<String>,
    /// The name or pattern that it applies to. `None` matches everything.
    pub(super) selector: Option<Selector>,
    /// The families of the built-in metrics that it can match. A family is, for example, the usage
    /// of each disk.
    pub(super) families: Vec<&'static Family>,
    /// Whether the entry only supplies keys for other entries to inherit. A name that matches only
    /// such entries has no rule.
    pub(super) is_inherited: bool,
    /// Whether the observer records what this entry matches on each host, so that the dashboard can
    /// point out an entry that matches nothing.
    pub(super) is_surveyed: bool,
    pub(super) threshold: Option<Threshold>,
    /// The unit of `threshold`. Without one, the threshold is in the unit of each metric.
    pub(super) unit: Option<Unit>,
    pub(super) keys: Keys,
}

impl Entry {
    /// An entry that sets no keys yet.
    pub(super) fn new(selector: Selector) -> Self {
        Self { families: selector.families(), selector: Some(selector), ..Self::default() }
    }

    /// An entry that matches everything, so that every rule inherits the keys that are added to it.
    pub(super) fn for_all() -> Self {
        Self { is_inherited: true, ..Self::default() }
    }

    /// The name or pattern that it selects.
    pub(super) fn text(&self) -> &str {
        self.selector.as_ref().map_or("", |selector| &selector.text)
    }

    pub(super) fn is_for_one_name(&self) -> bool {
        self.selector.as_ref().is_some_and(Selector::is_name)
    }

    pub(super) fn matches(&self, name: MetricName<'_>) -> bool {
        self.selector.as_ref().is_none_or(|selector| selector.matches(name))
    }

    pub(super) fn matches_kind(&self, kind: &str) -> bool {
        self.selector.as_ref().is_none_or(|selector| selector.matches_kind(kind))
    }

    /// Whether it can match a metric of `family`.
    pub(super) fn covers(&self, family: &Family) -> bool {
        // Families are compared by name, as `Family::ALL` is a constant and so has no fixed
        // address.
        let name = |family: &Family| (family.kind, family.item, family.column);
        self.families.iter().any(|covered| name(covered) == name(family))
    }

    /// The unit of the metrics that it can match, if they all have the same one.
    pub(super) fn unit_of_metrics(&self) -> Option<&'static str> {
        let unit = self.families.first()?.unit;
        let is_same = |family: &&Family| family.unit == unit && family.kind != "figure";
        let is_open = self.selector.as_ref().is_none_or(Selector::can_match_columns);
        (!is_open && self.families.iter().all(is_same)).then_some(unit)
    }

    /// Whether the analyzer gives a level (LOW, MEDIUM or HIGH) to every metric that it can match.
    pub(super) fn has_only_levels(&self) -> bool {
        let covered = Family::WITH_LEVEL.iter().filter(|family| self.covers(family));
        self.unit_of_metrics().is_some() && covered.count() == self.families.len()
    }

    /// Its threshold, converted to `unit`. `None` if it has none, or if the units are incompatible.
    pub(super) fn threshold_in(&self, unit: &str) -> Option<Threshold> {
        let threshold = self.threshold?;
        let by =
            self.unit.as_ref().map_or(Some(Conversion::NONE), |written| written.to_metric(unit));
        Some(threshold.converted(by?))
    }

    /// The metric `temperature` is the value of the hottest sensor. If this entry matches that
    /// metric, returns a copy for `temperature:*`, from which the rules of single sensors inherit
    /// their keys.
    pub(super) fn for_sensors(&self) -> Option<Self> {
        self.matches(MetricName::new("temperature", None, None)).then(|| {
            let Self { selector, families, .. } = Self::new(Selector::built_in("temperature:*"));
            Self { selector, families, is_inherited: true, is_surveyed: false, ..self.clone() }
        })
    }

    /// Applies its keys to the `rule` of a metric in `unit`. Without a unit, the threshold is used
    /// as written.
    pub(super) fn apply(&self, rule: &mut ThresholdRule, unit: Option<&str>) {
        *rule = self.keys.applied_to(rule);
        rule.threshold =
            unit.map_or(self.threshold, |unit| self.threshold_in(unit)).or(rule.threshold);
    }
}

/// The dotted TOML key of `name` in `table`, quoted if necessary.
pub(super) fn key_of(table: &str, name: &str) -> String {
    let is_bare = |c: char| c.is_ascii_alphanumeric() || "_-".contains(c);
    if !name.is_empty() && name.chars().all(is_bare) {
        format!("{table}.{name}")
    } else {
        format!("{table}.{name:?}")
    }
}
