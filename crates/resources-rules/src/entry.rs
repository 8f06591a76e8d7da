//! One entry of the rules: a selector, and the keys that it sets for all that it matches.

use resources_model::limit::{Conversion, Unit};
use resources_model::metric::{Family, MetricName};

use super::selector::Selector;
use super::threshold::{Keys, Threshold, ThresholdRule};

/// An absent key is as in an earlier entry.
#[derive(Debug, Clone, Default)]
pub(super) struct Entry {
    /// Its key in the rules file, such as `networks.eth0`; empty for a built-in one.
    pub(super) key: Box<str>,
    /// The same as the keys that lead to it, for an entry of metrics.
    pub(super) path: Vec<String>,
    /// `None` matches everything.
    pub(super) selector: Option<Selector>,
    /// The families of the metrics that it can match.
    pub(super) families: Vec<&'static Family>,
    /// Whether it only gives its keys to the rules of other entries, and is no rule by itself.
    pub(super) is_inherited: bool,
    /// Whether the report of a host says what it matches there.
    pub(super) is_surveyed: bool,
    pub(super) threshold: Option<Threshold>,
    /// That of `limit`. Without one the limit is in the unit of each metric.
    pub(super) unit: Option<Unit>,
    pub(super) keys: Keys,
}

impl Entry {
    /// An entry without keys.
    pub(super) fn new(selector: Selector) -> Self {
        Self { families: selector.families(), selector: Some(selector), ..Self::default() }
    }

    /// An entry without keys that every later or earlier rule inherits.
    pub(super) fn for_all() -> Self {
        Self { is_inherited: true, ..Self::default() }
    }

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

    pub(super) fn covers(&self, family: &Family) -> bool {
        // `Family::ALL` is a constant, so its entries have no single address.
        let name = |family: &Family| (family.kind, family.item, family.column);
        self.families.iter().any(|covered| name(covered) == name(family))
    }

    /// The unit of all metrics that it can match, if they have the same.
    pub(super) fn unit_of_metrics(&self) -> Option<&'static str> {
        let unit = self.families.first()?.unit;
        let is_same = |family: &&Family| family.unit == unit && family.kind != "figure";
        let is_open = self.selector.as_ref().is_none_or(Selector::can_match_columns);
        (!is_open && self.families.iter().all(is_same)).then_some(unit)
    }

    /// Whether all metrics that it can match have a level.
    pub(super) fn has_only_levels(&self) -> bool {
        let covered = Family::WITH_LEVEL.iter().filter(|family| self.covers(family));
        self.unit_of_metrics().is_some() && covered.count() == self.families.len()
    }

    /// Its limit for a metric in `unit`; `None` also when the units do not fit.
    pub(super) fn threshold_in(&self, unit: &str) -> Option<Threshold> {
        let threshold = self.threshold?;
        let by =
            self.unit.as_ref().map_or(Some(Conversion::NONE), |written| written.to_metric(unit));
        Some(threshold.converted(by?))
    }

    /// The same for each sensor, to be inherited, if it is the entry of the hottest sensor.
    pub(super) fn for_sensors(&self) -> Option<Self> {
        self.matches(MetricName::new("temperature", None, None)).then(|| {
            let Self { selector, families, .. } = Self::new(Selector::built_in("temperature:*"));
            Self { selector, families, is_inherited: true, is_surveyed: false, ..self.clone() }
        })
    }

    /// Sets its keys in the `rule` of a metric in `unit`. Without a unit its limit is taken as written.
    pub(super) fn apply(&self, rule: &mut ThresholdRule, unit: Option<&str>) {
        *rule = self.keys.applied_to(rule);
        rule.threshold =
            unit.map_or(self.threshold, |unit| self.threshold_in(unit)).or(rule.threshold);
    }
}

/// The key of `name` in `table`, as TOML needs it written.
pub(super) fn key_of(table: &str, name: &str) -> String {
    let is_bare = |c: char| c.is_ascii_alphanumeric() || "_-".contains(c);
    if !name.is_empty() && name.chars().all(is_bare) {
        format!("{table}.{name}")
    } else {
        format!("{table}.{name:?}")
    }
}
