//! Derives the names, labels and help texts of the host gauges in `/metrics`.
//!
//! Most gauges come from a metric *family*: one metric of a host, or the same metric of each of its
//! disks, interfaces or sensors.

use resources_model::metric::Family;

/// The names that cannot be derived from their family, without the prefix `resources_host_`.
const SPECIAL_NAMES: &[(&str, &str)] = &[
    ("busy:<device>", "device_busy_ratio"),
    ("inodes_total:<mount_point>", "disk_total_inodes"),
    ("inodes_used:<mount_point>", "disk_used_inodes"),
    ("network:<interface>:received", "network_receive_bytes_per_second"),
    ("network:<interface>:transmitted", "network_transmit_bytes_per_second"),
    // The hottest sensor. Its derived name would be `temperature_celsius`, which is already the
    // name of the gauge for the individual sensors.
    ("temperature", "temperature_max_celsius"),
];

/// The families `cpu_<mode>` share one gauge, which has the mode as a label.
const CPU_MODES: &[&str] = &["user", "system", "iowait", "steal"];

/// One gauge that `/metrics` exports for each host.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct HostMetric {
    /// The gauge's name, such as `resources_host_disk_used_bytes`.
    pub name: String,
    /// The gauge's labels in addition to `host`.
    pub labels: Vec<&'static str>,
    /// The gauge's help text.
    pub help: String,
    /// The metric family that provides the values. The four CPU modes are four entries with one
    /// name.
    pub family: Option<&'static Family>,
    pub(super) source: Source,
}

/// Where the values of a gauge come from.
#[derive(Debug, Clone, Copy)]
pub(super) enum Source {
    /// A family, and the value of its label `mode`.
    Family(&'static Family, Option<&'static str>),
    OtherResources,
    ItemValues,
    ItemStates,
    UnknownLists,
    OmittedItems,
    Info,
    Level,
    Offline,
    LastSeen,
}

/// Every gauge that `--host-metrics` adds to `/metrics`, in the order of a scrape.
pub fn host_metrics() -> Vec<HostMetric> {
    let other = |name, labels: &[_], help: &str, source| HostMetric {
        name: format!("resources_host_{name}"),
        labels: labels.to_vec(),
        help: help.to_owned(),
        family: None,
        source,
    };
    let others = [
        other(
            "resource_ratio",
            &["resource"],
            "Usage of a resource that another analyzer added, 0-1",
            Source::OtherResources,
        ),
        other(
            "item_value",
            &["kind", "item", "column", "unit"],
            "A metric of a container, drive or other item, in its unit; the column state is its \
             availability",
            Source::ItemValues,
        ),
        other(
            "item_state",
            &["kind", "item", "state"],
            "1 for the current state of a container, drive or other item: ok, warning, failed or \
             unknown",
            Source::ItemStates,
        ),
        other(
            "list_unknown",
            &["kind"],
            "1 while a collector has an error or is stale, or its host is offline, else 0",
            Source::UnknownLists,
        ),
        other(
            "list_omitted_items",
            &["kind"],
            "Items that a collector omitted because of a size limit",
            Source::OmittedItems,
        ),
        other(
            "info",
            &["display_name"],
            "Always 1; each label NAME of the host is in label_NAME, where a tag has the value true",
            Source::Info,
        ),
        other(
            "level",
            &[],
            "Highest level of the host's resources: 0 LOW, 1 MEDIUM, 2 HIGH",
            Source::Level,
        ),
        other(
            "silent",
            &[],
            "1 while the observer considers the host offline or stopped, else 0",
            Source::Offline,
        ),
        other(
            "last_seen_timestamp_seconds",
            &[],
            "When the last sample of the host arrived, in seconds since the Unix epoch",
            Source::LastSeen,
        ),
    ];
    Family::ALL.iter().map(family_gauge).chain(others).collect()
}

fn family_gauge(family: &'static Family) -> HostMetric {
    let mode = family.kind.strip_prefix("cpu_").filter(|mode| CPU_MODES.contains(mode));
    let (name, help) = match mode {
        Some(_) => ("cpu_mode_ratio".to_owned(), "CPU time by mode"),
        None => (name_of(family), family.help),
    };
    // Only custom metrics have a unit that varies, so only they get it as a label.
    let unit = (family.kind == "figure").then_some("unit");
    HostMetric {
        name: format!("resources_host_{name}"),
        labels: [family.item, mode.and(Some("mode")), unit].into_iter().flatten().collect(),
        help: format!("{help}{}", if family.unit == "%" { ", 0-1" } else { "" }),
        family: Some(family),
        source: Source::Family(family, mode),
    }
}

/// Joins the family's kind, its column and the Prometheus name of its unit.
fn name_of(family: &Family) -> String {
    let example = family.example();
    if let Some((_, name)) = SPECIAL_NAMES.iter().find(|(known, _)| *known == example) {
        return (*name).to_owned();
    }
    let column = family.column.map(|column| format!("_{column}")).unwrap_or_default();
    let name = format!("{}{column}", family.kind);
    let unit = match family.unit {
        "" => return name,
        "%" => "ratio",
        "B" => "bytes",
        "B/s" => "bytes_per_second",
        "/s" => "per_second",
        "s" => "seconds",
        "°C" => "celsius",
        other => other,
    };
    let unit = unit.to_ascii_lowercase().replace(|c: char| !c.is_ascii_alphanumeric(), "_");
    format!("{}_{unit}", name.strip_suffix("_bytes").unwrap_or(&name))
}
