//! Decides which metrics of a sample history stores, and which go first when there are too many. It
//! does no I/O.
//!
//! The limits apply to each sample, so names that are no longer sent do not count. The host's
//! built-in metrics, the custom metrics and each list have separate limits.

use std::fmt::Write as _;

use resources_core::contract::{Analysis, Column, Figure, List, Network};
use resources_core::metric::{Family, Metric, Sample};

use crate::defaults::{MAX_CHECK_SERIES, MAX_LIST_SERIES, MAX_SERIES, MAX_SERIES_NAME_BYTES};

/// The metric family of custom metrics, which bring their own units.
const FIGURE: &str = "figure";

/// The metric family of failed services. They come and go like items, so they have the limit of a
/// list.
const FAILED: &str = "failed";

/// The first character of the names of internal series. No metric begins with it, and no query
/// lists such series.
pub(super) const INTERNAL: char = '#';

/// The name of the internal series that records the period of each list of a stacked `kind`, even
/// of an empty list.
pub(super) fn periods_of(kind: &str) -> String {
    format!("{INTERNAL}{kind}")
}

/// One value of one series.
#[derive(Debug, Clone, Copy)]
pub(super) struct Value<'a> {
    /// The name in the table `resource`.
    pub(super) name: &'a str,
    pub(super) value: f64,
    /// `None` when the metric's family defines its unit.
    pub(super) unit: Option<&'a str>,
    /// The period of the list that the value belongs to.
    pub(super) every_ms: Option<u64>,
    /// Whether the value is within the limits. Otherwise it is left out.
    pub(super) has_room: bool,
}

/// Calls `each` with every value for history, the most important first. `name` is a reused buffer.
pub(super) fn each_value(
    analysis: &Analysis,
    lists: &[List],
    name: &mut String,
    mut each: impl FnMut(Value<'_>),
) {
    let mut store = |metric: Metric<'_>, every_ms: Option<u64>, room: &mut usize| {
        let name = if metric.name.item.is_none() {
            metric.name.kind
        } else {
            name.clear();
            // Writing to a string does not fail.
            let Ok(()) = write!(name, "{}", metric.name) else { return };
            name.as_str()
        };
        let family = metric.family.map(|family| family.kind);
        let unit = family.is_none_or(|kind| kind == FIGURE).then_some(metric.unit);
        let has_room = *room > 0 && name.len() <= MAX_SERIES_NAME_BYTES;
        *room -= usize::from(has_room);
        each(Value { name, value: metric.value, unit, every_ms, has_room });
    };
    let (mut own, mut figures, mut failed) = (MAX_SERIES, Figure::MOST, MAX_LIST_SERIES);
    // Network interfaces come last, as there may be hundreds.
    let mut traffic = Vec::new();
    Sample::from(analysis).each_metric(|metric| match metric.family.map(|family| family.kind) {
        _ if !metric.has_history() => {}
        Some("network") => traffic.push((traffic.len(), metric)),
        Some(FIGURE) => store(metric, None, &mut figures),
        Some(FAILED) => store(metric, None, &mut failed),
        _ => store(metric, None, &mut own),
    });
    busiest_first(&mut traffic, &analysis.networks);
    traffic.into_iter().for_each(|(_, metric)| store(metric, None, &mut own));
    for list in lists {
        let mut room = if &*list.kind == List::CHECKS { MAX_CHECK_SERIES } else { MAX_LIST_SERIES };
        // States first, so that every item of a long list has its availability.
        for wants_states in [true, false] {
            for item in &list.items {
                list.each_metric_of(item, |metric| {
                    if (metric.name.column == Some(Column::STATE)) == wants_states {
                        store(metric, Some(list.every_ms), &mut room);
                    }
                });
            }
        }
    }
    let is_stacked =
        |list: &&List| !list.ended && list.columns.iter().any(|it| it.part_of.is_some());
    for list in lists.iter().filter(is_stacked) {
        let (name, value) = (&periods_of(&list.kind), list.every_ms as f64);
        each(Value { name, value, unit: None, every_ms: None, has_room: true });
    }
}

/// Sorts the numbered metrics of `networks`, which `each_metric` yields one direction after the
/// other. The interfaces with most traffic come first, and then those with short names, as
/// generated names are long.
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
    Family::of(name).filter(|(family, _)| family.kind != FIGURE).map(|(family, _)| family.unit)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn series(body: &str) -> Vec<(String, f64)> {
        let analysis = Analysis::decode("a.analysis", body.as_bytes()).unwrap();
        let mut all = Vec::new();
        let lists = List::all_of_body(body.as_bytes());
        each_value(&analysis, &lists, &mut String::new(), |Value { name, value, .. }| {
            all.push((name.to_owned(), value));
        });
        all
    }

    #[test]
    fn each_series_has_its_name() {
        let found = series(
            r#"{"host":"a","timestamp_ms":1,"cpu_percentage":40.0,"cpu_result":"LOW","level":"LOW",
            "resources":[{"name":"cpu","percentage":40.0,"level":"LOW"},
                {"name":"disk:/var","percentage":80.5,"level":"HIGH"}],
            "load_average":[1.5,2.0,3.0],
            "cpu_modes_percentage":{"user":30.0,"system":9.0,"iowait":2.0,"steal":1.0},
            "memory":{"total_bytes":1000,"used_bytes":500,"cached_bytes":400,"free_bytes":50},
            "disks":[{"mount_point":"/var","total_bytes":9,"used_bytes":1,
                "inodes":{"total":8,"used":2}},
                {"mount_point":"/boot","total_bytes":9,"used_bytes":1}],
            "block_devices":[{"name":"sda","reads_per_second":1.5,"writes_per_second":2.0,
                "read_bytes_per_second":4096.0,"written_bytes_per_second":512.0,
                "busy_percentage":12.5},
                {"name":"sdb","reads_per_second":1.0,"writes_per_second":0.0,
                "read_bytes_per_second":1.0,"written_bytes_per_second":0.0,
                "busy_percentage":0.5}],
            "networks":[{"interface":"eth0","received_bytes_per_second":10.25,
                "transmitted_bytes_per_second":20.0}],
            "temperatures":[{"label":"Core 0","celsius":-3.5}]}"#,
        );
        let expected = [
            ("cpu", 40.0),
            ("memory", 50.0),
            ("disk:/var", 80.5),
            ("load_1m", 1.5),
            ("cpu_user", 30.0),
            ("cpu_system", 9.0),
            ("cpu_iowait", 2.0),
            ("cpu_steal", 1.0),
            ("memory_cached", 40.0),
            ("memory_free", 5.0),
            ("disk_reads", 2.5),
            ("disk_writes", 2.0),
            ("disk_read_bytes", 4_097.0),
            ("disk_written_bytes", 512.0),
            ("inodes:/var", 25.0),
            ("busy:sda", 12.5),
            ("busy:sdb", 0.5),
            ("temperature:Core 0", -3.5),
            ("network:eth0:received", 10.25),
            ("network:eth0:transmitted", 20.0),
        ];
        assert_eq!(found, expected.map(|(name, value)| (name.to_owned(), value)));
    }

    #[test]
    fn the_smallest_analysis_has_a_cpu_series() {
        let found = series(
            r#"{"host":"a","timestamp_ms":1,"cpu_percentage":7.0,"cpu_result":"LOW","level":"LOW"}"#,
        );
        assert_eq!(found, [("cpu".to_owned(), 7.0)]);
    }

    #[test]
    fn the_interfaces_that_matter_come_before_hundreds_of_others() {
        let network = |interface: &str, rate: f64| Network {
            interface: interface.into(),
            received_bytes_per_second: rate,
            transmitted_bytes_per_second: 1.0,
            duplicate: false,
        };
        let networks = [network("cali1a2b3c", 0.0), network("eth1", 0.0), network("wlan0", 9.0)];
        let body = serde_json::json!({
            "host": "a", "timestamp_ms": 1, "cpu_result": "LOW", "level": "LOW", "networks": networks,
            "resources": [{"name": "gpu", "percentage": 1, "level": "LOW"}],
        });
        let names: Vec<_> = series(&body.to_string()).into_iter().map(|(name, _)| name).collect();
        assert_eq!(
            names.join(" ").replace("network:", ""),
            "gpu wlan0:received wlan0:transmitted eth1:received eth1:transmitted \
             cali1a2b3c:received cali1a2b3c:transmitted"
        );
    }

    #[test]
    fn an_unknown_usage_of_the_cpu_has_no_series() {
        let found = series(
            r#"{"host":"a","timestamp_ms":1,"cpu_result":"LOW","level":"LOW",
            "resources":[{"name":"memory","percentage":40.0,"level":"LOW"}]}"#,
        );
        assert_eq!(found, [("memory".to_owned(), 40.0)]);
    }
}
