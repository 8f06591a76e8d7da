//! Decides which metrics of a sample history stores, and which have priority when there are too
//! many. It does no I/O.
//!
//! The limits, which are in `defaults.rs`, apply to each sample, so metrics that a host no longer
//! sends do not count towards them. The host's built-in metrics, the custom metrics and each list
//! (a collector's report of items such as containers) have separate limits.

use std::fmt::Write as _;

use resources_model::contract::{Analysis, Column, CustomMetric, List, Network};
use resources_model::metric::{Family, Metric, Sample};

use crate::defaults::{MAX_CHECK_SERIES, MAX_LIST_SERIES, MAX_SERIES, MAX_SERIES_NAME_BYTES};

/// The metric family of custom metrics, which bring their own units.
const CUSTOM_METRIC: &str = "figure";

/// The metric family of failed services. They come and go like the items of a list, so they get the
/// same limit as a list.
const FAILED: &str = "failed";

/// The first character of the names of internal series. No metric begins with it, and no query
/// lists such series.
pub(super) const INTERNAL: char = '#';

/// The name of the internal series that records the period of every list of `kind`, even of an
/// empty list. Stacked charts use it to count how many lists were sent.
pub(super) fn periods_of(kind: &str) -> String {
    format!("{INTERNAL}{kind}")
}

/// One value of one series.
#[derive(Debug, Clone, Copy)]
pub(super) struct SeriesValue<'a> {
    /// The name in the table `resource`.
    pub(super) name: &'a str,
    pub(super) value: f64,
    /// `None` for a built-in metric, whose unit is fixed.
    pub(super) unit: Option<&'a str>,
    /// The period of the list that the value belongs to.
    pub(super) every_ms: Option<u64>,
    /// Whether the value is within the limits. Otherwise it is left out.
    pub(super) fits: bool,
}

/// Calls `each` with every value for history, the most important first. `name` is a reused buffer.
pub(super) fn each_value(
    analysis: &Analysis,
    lists: &[List],
    name: &mut String,
    mut each: impl FnMut(SeriesValue<'_>),
) {
    let mut store = |metric: Metric<'_>, every_ms: Option<u64>, remaining: &mut usize| {
        let name = if metric.name.item.is_none() {
            metric.name.kind
        } else {
            name.clear();
            // Writing to a string does not fail.
            let Ok(()) = write!(name, "{}", metric.name) else { return };
            name.as_str()
        };
        let family = metric.family.map(|family| family.kind);
        let unit = family.is_none_or(|kind| kind == CUSTOM_METRIC).then_some(metric.unit);
        let fits = *remaining > 0 && name.len() <= MAX_SERIES_NAME_BYTES;
        *remaining -= usize::from(fits);
        each(SeriesValue { name, value: metric.value, unit, every_ms, fits });
    };
    let (mut built_in, mut custom, mut failed) =
        (MAX_SERIES, CustomMetric::MAX_COUNT, MAX_LIST_SERIES);
    // Network interfaces come last, as there may be hundreds.
    let mut traffic = Vec::new();
    Sample::from(analysis).each_metric(|metric| match metric.family.map(|family| family.kind) {
        _ if !metric.has_history() => {}
        Some("network") => traffic.push((traffic.len(), metric)),
        Some(CUSTOM_METRIC) => store(metric, None, &mut custom),
        Some(FAILED) => store(metric, None, &mut failed),
        _ => store(metric, None, &mut built_in),
    });
    busiest_first(&mut traffic, &analysis.networks);
    traffic.into_iter().for_each(|(_, metric)| store(metric, None, &mut built_in));
    for list in lists {
        let mut remaining =
            if &*list.kind == List::CHECKS { MAX_CHECK_SERIES } else { MAX_LIST_SERIES };
        // Store the states of all items before their other values, so that every item of a list
        // that exceeds the limit still has its availability.
        for wants_states in [true, false] {
            for item in &list.items {
                list.each_metric_of(item, |metric| {
                    if (metric.name.column == Some(Column::STATE)) == wants_states {
                        store(metric, Some(list.every_ms), &mut remaining);
                    }
                });
            }
        }
    }
    let is_stacked =
        |list: &&List| !list.ended && list.columns.iter().any(|it| it.part_of.is_some());
    for list in lists.iter().filter(is_stacked) {
        let (name, value) = (&periods_of(&list.kind), list.every_ms as f64);
        each(SeriesValue { name, value, unit: None, every_ms: None, fits: true });
    }
}

/// Sorts the metrics of `networks` by importance. The interfaces with most traffic come first. With
/// equal traffic, short names such as `eth0` come first, as long names are usually generated for
/// virtual interfaces.
///
/// Each metric comes with its position in the output of `each_metric`, which yields one direction
/// of all interfaces and then the other direction. So the position modulo the number of interfaces
/// is the index of the metric's interface.
fn busiest_first(metrics: &mut [(usize, Metric<'_>)], networks: &[Network]) {
    let traffic = |one: &Network| one.received_bytes_per_second + one.transmitted_bytes_per_second;
    metrics.sort_by(|(a, _), (b, _)| {
        let (a, b) = (a % networks.len(), b % networks.len());
        let by_traffic = traffic(&networks[b]).total_cmp(&traffic(&networks[a]));
        by_traffic.then((networks[a].interface.len(), a).cmp(&(networks[b].interface.len(), b)))
    });
}

/// The unit of the series `name`, if it is the same on every host.
pub(super) fn unit_of_family(name: &str) -> Option<&'static str> {
    Family::of(name)
        .filter(|(family, _)| family.kind != CUSTOM_METRIC)
        .map(|(family, _)| family.unit)
}

#[cfg(test)]
mod tests;
