//! Names the subject of an alert for people, such as `disk /var` or `the hub's certificate`.

use crate::alert_subject::AlertSubject as Subject;
use crate::contract::{AlertMessage, List};
use crate::metric::MetricName;

/// The display name of the host or check that `alert` belongs to, or else its name.
pub fn owner_name(alert: &AlertMessage) -> &str {
    let subject = Subject::of(alert);
    match &alert.display_name {
        // An alert about a shared host name must show that name, not the display name.
        Some(name) if subject != Subject::SharedName => name.as_str(),
        _ => subject.check().map_or(alert.host.as_str(), |name| {
            name.strip_prefix(crate::jobs::PREFIX).unwrap_or(name)
        }),
    }
}

/// The name of the alert's subject: `CPU`, `disk /var`, `nginx.service`, `memory of container db`.
pub(super) fn name_of(alert: &AlertMessage, sensor: Option<&str>) -> String {
    match Subject::of(alert) {
        Subject::Host | Subject::Pipeline | Subject::SharedName => "the host".to_owned(),
        Subject::Metric(resource) => metric_name(resource, sensor),
        Subject::Service(name) => name.to_owned(),
        Subject::Check(_) => owner_name(alert).to_owned(),
        Subject::Item(kind, name) => item_name(kind, name),
        Subject::List(List::CHECKS) => "the checker".to_owned(),
        Subject::List(kind) => format!("{} monitoring", spelled(kind)),
        Subject::CutOff => "its list of checks".to_owned(),
        Subject::Certificate(_) => format!("the certificate for {}", owner_name(alert)),
        Subject::Domain(_) => format!("the domain {}", owner_name(alert)),
        Subject::Channel(name) => format!("notifications to {name}"),
        Subject::HubDisk => "the hub's disk".to_owned(),
        Subject::HubDatabase => "one of the hub's databases".to_owned(),
        Subject::HubCertificate => "the hub's certificate".to_owned(),
        Subject::HubObservers => "the hub's observer".to_owned(),
        Subject::HubHeartbeat => "the hub's heartbeat".to_owned(),
        Subject::HubPings => "the hub's web server".to_owned(),
    }
}

/// The name of a container, drive or other item, such as `UPS rack`. It is used if the item's list
/// does not provide an `item_title`.
pub fn item_name(kind: &str, name: &str) -> String {
    format!("{} {name}", spelled(kind))
}

fn metric_name(resource: &str, sensor: Option<&str>) -> String {
    let MetricName { kind, item, column } = MetricName::of_resource(resource);
    let quantity = quantity_name(kind, column).map(str::to_owned);
    match (kind, item, column) {
        ("pressure", Some("io"), Some(column)) => format!("I/O pressure ({column})"),
        ("pressure", Some(item), Some(column)) => format!("{} pressure ({column})", spelled(item)),
        ("traffic", _, Some(column)) => format!("this month's traffic ({})", spelled(column)),
        ("oom", _, Some("recent")) => "the number of recent OOM kills".to_owned(),
        ("figure" | "service" | "event", Some(_), _) => resource[kind.len() + 1..].to_owned(),
        (_, Some(item), Some(column)) => {
            let item = match kind {
                "network" => item.to_owned(),
                "smart" => format!("drive {item}"),
                "zpool" => format!("ZFS pool {item}"),
                _ => item_name(kind, item),
            };
            // Leave out the word "used", as in "disk /var at 93%". The value already shows that it
            // is a usage.
            match column.strip_suffix("_used").unwrap_or(column) {
                "used" | "value" => item,
                column => format!("{} of {item}", quantity.unwrap_or_else(|| spelled(column))),
            }
        }
        _ => match (quantity, item.or(sensor.filter(|_| kind == "temperature"))) {
            (Some(quantity), Some(item)) => format!("{quantity} of {item}"),
            (None, Some(item)) => item_name(kind, item),
            (quantity, None) => quantity.unwrap_or_else(|| spelled(kind)),
        },
    }
}

/// A singular noun for what a built-in metric measures, where the metric's own name is not one. A
/// row has the kind and the column, of which an empty one stands for any. The first match counts.
pub const QUANTITY_NAMES: &[[&str; 3]] = &[
    ["cpu_iowait", "", "I/O wait"],
    ["load_1m", "", "load average"],
    ["temperature", "", "temperature"],
    ["memory_free", "", "free memory"],
    ["memory_cached", "", "file cache"],
    ["memory_used_bytes", "", "memory usage"],
    ["swap_used_bytes", "", "swap usage"],
    ["disk_free", "", "free space"],
    ["zpool", "free", "free space"],
    ["disk_used", "", "used space"],
    ["inodes", "", "inode usage"],
    ["busy", "", "busy time"],
    ["disk_reads", "", "read rate"],
    ["device", "reads", "read rate"],
    ["disk_writes", "", "write rate"],
    ["device", "writes", "write rate"],
    ["disk_read_bytes", "", "read throughput"],
    ["", "read_bytes", "read throughput"],
    ["disk_written_bytes", "", "write throughput"],
    ["", "written_bytes", "write throughput"],
    ["network", "received", "incoming traffic"],
    ["container", "received", "incoming traffic"],
    ["network", "transmitted", "outgoing traffic"],
    ["container", "transmitted", "outgoing traffic"],
    ["network", "", "traffic"],
    ["container", "throttled", "CPU throttling"],
    ["", "restarts", "restart count"],
    ["", "oom_kills", "OOM kill count"],
    ["", "errors", "error count"],
    ["smart", "reallocated", "reallocated sector count"],
    ["smart", "pending", "pending sector count"],
    ["check", "duration", "response time"],
    ["check", "loss", "packet loss"],
];

fn quantity_name(kind: &str, column: Option<&str>) -> Option<&'static str> {
    // In a sentence these share a noun. A list of metrics must tell them apart, so they have no row.
    let (kind, column) = match (kind, column.unwrap_or_default()) {
        ("load_5m" | "load_15m", column) => ("load_1m", column),
        ("memory_free_bytes" | "memory_cached_bytes", it) => (kind.trim_end_matches("_bytes"), it),
        ("inodes_used", column) => ("inodes", column),
        (_, "device_errors" | "data_errors" | "media_errors") => (kind, "errors"),
        other => other,
    };
    let fits = |wanted: &str, given| wanted.is_empty() || wanted == given;
    let row = QUANTITY_NAMES.iter().find(|row| fits(row[0], kind) && fits(row[1], column));
    row.map(|row| row[2])
}

/// Spells an identifier for people: `oom_kills` becomes `OOM kills`.
fn spelled(name: &str) -> String {
    const ACRONYMS: [&str; 8] = ["cpu", "crc", "gpu", "oom", "raid", "smart", "tls", "ups"];
    let spell =
        |word: &str| if ACRONYMS.contains(&word) { word.to_uppercase() } else { word.to_owned() };
    name.split('_').map(spell).collect::<Vec<_>>().join(" ")
}

/// Capitalizes the first letter of `text`, unless it begins with a name that a user chose.
pub(super) fn capitalized(mut text: String, alert: &AlertMessage) -> String {
    let user_named = alert.resource.as_deref().and_then(|it| it.split_once(':'));
    let user_named =
        user_named.filter(|(kind, _)| matches!(*kind, "service" | "check" | "figure" | "event"));
    let mut names = user_named
        .map(|(_, name)| name.trim_end_matches(".service"))
        .into_iter()
        .chain([owner_name(alert)]);
    let is_name = names.any(|name| {
        text.strip_prefix(name).is_some_and(|rest| !rest.starts_with(char::is_alphabetic))
    });
    if let Some(first) = text.get_mut(..1).filter(|_| !is_name) {
        first.make_ascii_uppercase();
    }
    text
}
