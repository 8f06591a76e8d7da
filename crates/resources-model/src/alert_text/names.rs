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
        Subject::Certificate(_) => format!("the certificate of {}", owner_name(alert)),
        Subject::Channel(name) => format!("notifications to {name}"),
        Subject::HubDisk => "the hub's disk".to_owned(),
        Subject::HubDatabase => "a database of the hub".to_owned(),
        Subject::HubCertificate => "the hub's certificate".to_owned(),
        Subject::HubPings => "pings of jobs".to_owned(),
    }
}

/// The name of a container, drive or other item, such as `UPS rack`. It is used if the item's list
/// does not provide an `item_title`.
pub fn item_name(kind: &str, name: &str) -> String {
    format!("{} {name}", spelled(kind))
}

fn metric_name(resource: &str, sensor: Option<&str>) -> String {
    let name = MetricName::of_resource(resource);
    if let Some((item, column)) = name.item.zip(name.column) {
        // Leave out the word "used", as in "disk /var at 93%". The value already shows that it is a
        // usage.
        return match column.strip_suffix("_used").unwrap_or(column) {
            "used" | "value" => item_name(name.kind, item),
            column => format!("{} of {}", spelled(column), item_name(name.kind, item)),
        };
    }
    match (resource.split_once(':').unwrap_or((resource, "")), sensor) {
        (("iowait", ""), _) => "I/O wait".to_owned(),
        (("temperature", ""), Some(label)) => format!("temperature of {label}"),
        ((name, ""), _) => spelled(name),
        (("figure" | "service" | "event", name), _) => name.to_owned(),
        (("disk_free", mount_point), _) => format!("free space of {mount_point}"),
        (("network", interface), _) => format!("traffic of {interface}"),
        ((kind @ ("inodes" | "temperature"), part), _) => format!("{kind} of {part}"),
        ((kind, part), _) => item_name(kind, part),
    }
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
