//! Iterates over all metrics of a sample: the built-in ones, which are grouped into *families*, and
//! those of its *lists*, in which collectors report containers, drives and the like.

use super::families::{Family, Read, Reading};
use super::name::MetricName;
use super::sample::Sample;
use crate::contract::{Column, Item, ItemState, List};

/// One number of a sample.
#[derive(Debug, Clone, Copy)]
#[non_exhaustive]
pub struct Metric<'a> {
    /// The name in history, rules, the API and the dashboard.
    pub name: MetricName<'a>,
    /// The value. It is never NaN, because unknown values are skipped.
    pub value: f64,
    /// Such as `%`, `B` or `B/s`; empty for a plain number.
    pub unit: &'a str,
    /// The built-in family; `None` for a metric of a list, and for a resource from a third-party
    /// analyzer.
    pub family: Option<&'static Family>,
    /// Whether another metric of the family counts the same thing, as a bridge counts the traffic
    /// of its ports.
    pub is_duplicate: bool,
}

impl<'a> Metric<'a> {
    const fn new(name: MetricName<'a>, value: f64, unit: &'a str) -> Self {
        Self { name, value, unit, family: None, is_duplicate: false }
    }

    /// Whether history stores this metric.
    #[must_use]
    pub fn has_history(&self) -> bool {
        self.family.is_none_or(|family| family.has_history)
    }
}

impl<'a> Sample<'a> {
    /// Calls `each` with every metric: those of [`Family::ALL`] in that order, then those of the
    /// lists.
    pub fn each_metric(&self, mut each: impl FnMut(Metric<'a>)) {
        for family in Family::ALL {
            self.each_of(family, &mut each);
        }
        // A third-party analyzer may give levels to resources that belong to none of our families.
        for resource in self.resources {
            let (kind, item) = resource
                .name
                .split_once(':')
                .map_or((&*resource.name, None), |(a, b)| (a, Some(b)));
            let is_ours =
                |family: &Family| family.kind == kind && family.item.is_some() == item.is_some();
            if !Family::ALL.iter().any(is_ours) {
                each(Metric::new(MetricName::new(kind, item, None), resource.percentage, "%"));
            }
        }
        for list in self.lists {
            list.items.iter().for_each(|item| list.each_metric_of(item, &mut each));
        }
    }

    /// Calls `each` with the metrics of one family. This is faster for readers that need only a
    /// few.
    pub fn each_of(&self, family: &'static Family, mut each: impl FnMut(Metric<'a>)) {
        let mut found = |Reading { item, value, unit, is_duplicate }| {
            if !value.is_nan() {
                let name = MetricName::new(family.kind, item, family.column);
                let unit = unit.unwrap_or(family.unit);
                each(Metric { name, value, unit, family: Some(family), is_duplicate });
            }
        };
        match family.read {
            Read::One(read) => found(Reading::one(read(self))),
            Read::Many(read) => read(self, &mut found),
        }
    }
}

impl List {
    /// Calls `each` with the metrics of one of its items: the state as an availability, then the
    /// values.
    pub fn each_metric_of<'a>(&'a self, item: &'a Item, mut each: impl FnMut(Metric<'a>)) {
        let name = |column| MetricName::new(&self.kind, Some(&item.name), Some(column));
        if let Some(availability) = item.state.and_then(ItemState::availability) {
            each(Metric::new(name(Column::STATE), availability, "%"));
        }
        for (column, value) in self.columns.iter().zip(&item.values) {
            let unit = column.unit.as_deref().or(item.unit.as_deref()).unwrap_or_default();
            if let Some(value) = value {
                each(Metric::new(name(&column.name), *value, unit));
            }
        }
    }
}
