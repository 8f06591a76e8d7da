use serde_json::{Value, json};

use super::*;
use crate::contract::{AlertResource, Analysis, List};

fn full() -> Value {
    json!({"host": "a", "timestamp_ms": 1, "cpu_percentage": 40.001, "cpu_result": "LOW", "level": "LOW",
        "resources": [{"name": "cpu", "percentage": 40, "level": "LOW"},
            {"name": "disk:/var", "percentage": 10, "level": "LOW"},
            {"name": "gpu", "percentage": 7, "level": "LOW"}],
        "cores_percentage": [30, 50], "load_average": [1.5, 2, 3], "uptime_seconds": 60,
        "cpu_modes_percentage": {"user": 30, "system": 9, "iowait": 2, "steal": 1},
        "memory": {"total_bytes": 1000, "used_bytes": 500, "cached_bytes": 400, "free_bytes": 50},
        "swap": {"total_bytes": 8, "used_bytes": 2},
        "disks": [{"mount_point": "/var", "total_bytes": 10, "used_bytes": 1,
            "inodes": {"total": 8, "used": 2}}],
        "block_devices": [{"name": "sda", "reads_per_second": 1.5, "writes_per_second": 2,
            "read_bytes_per_second": 4096, "written_bytes_per_second": 512, "busy_percentage": 12.5}],
        "networks": [{"interface": "eth0", "received_bytes_per_second": 10,
            "transmitted_bytes_per_second": 20}],
        "temperatures": [{"label": "Core 0", "celsius": -3.5}, {"label": "b", "celsius": 4}],
        "processes": [{"pid": 1, "name": "sh", "cpu_percentage": 1, "memory_bytes": 5},
            {"pid": 2, "name": "sh", "cpu_percentage": 2, "memory_bytes": 6}],
        "failed_services": [{"name": "a.service"}],
        "figures": [{"name": "queue", "value": 3, "unit": "jobs"}],
        "lists": [{"kind": "container", "every_ms": 1,
            "columns": [{"name": "cpu", "unit": "%"}, {"name": "size"}],
            "items": [{"name": "db", "state": "warning", "values": [null, 9], "unit": "B"},
                {"name": "mail", "state": "failed"}, {"name": "new", "state": "unknown", "values": [2]}]}]})
}

fn walk(body: &Value, each: impl FnMut(Metric<'_>)) {
    let body = body.to_string();
    let analysis = Analysis::decode("a.analysis", body.as_bytes()).unwrap();
    Sample::from(&analysis).with_lists(&List::all_of_body(body.as_bytes())).each_metric(each);
}

fn lines(body: &Value) -> String {
    let mut lines = Vec::new();
    walk(body, |Metric { name, value, unit, .. }| lines.push(format!("{name} {value}{unit}")));
    lines.join(", ")
}

#[test]
fn every_metric_has_its_name_value_and_unit() {
    assert_eq!(
        lines(&full()),
        "cpu 40%, memory 50%, swap 25%, disk:/var 10%, load_1m 1.5, load_5m 2, load_15m 3, \
         load 0.75per core, cpu_user 30%, cpu_system 9%, cpu_iowait 2%, cpu_steal 1%, core:0 30%, \
         core:1 50%, memory_cached 40%, memory_free 5%, memory_used_bytes 500B, \
         memory_total_bytes 1000B, memory_cached_bytes 400B, memory_free_bytes 50B, \
         swap_used_bytes 2B, swap_total_bytes 8B, disk_reads 1.5/s, disk_writes 2/s, \
         disk_read_bytes 4096B/s, disk_written_bytes 512B/s, disk_used:/var 1B, disk_free:/var 9B, \
         disk_total:/var 10B, inodes:/var 25%, inodes_used:/var 2, inodes_total:/var 8, \
         busy:sda 12.5%, device:sda:reads 1.5/s, device:sda:writes 2/s, \
         device:sda:read_bytes 4096B/s, device:sda:written_bytes 512B/s, temperature 4°C, \
         temperature:Core 0 -3.5°C, temperature:b 4°C, uptime 60s, process:sh:cpu 3%, \
         process:sh:memory 11B, figure:queue 3jobs, failed:a.service 1, network:eth0 20B/s, \
         network:eth0:received 10B/s, network:eth0:transmitted 20B/s, gpu 7%, \
         container:db:state 100%, container:db:size 9B, container:mail:state 0%, container:new:cpu 2%"
    );
}

#[test]
fn an_unknown_value_is_no_metric() {
    let body = json!({"host": "a", "timestamp_ms": 1, "cpu_result": "LOW", "level": "LOW",
        "swap": {"total_bytes": 0, "used_bytes": 0},
        "disks": [{"mount_point": "/", "total_bytes": 0, "used_bytes": 0}]});
    assert_eq!(
        lines(&body),
        "swap_used_bytes 0B, swap_total_bytes 0B, disk_used:/ 0B, disk_total:/ 0B"
    );
}

#[test]
fn a_written_name_leads_back_to_its_family() {
    walk(&full(), |metric| {
        let text = metric.name.to_string();
        assert!(metric.name.is(&text) && !metric.name.is(&format!("{text}:")));
        let found = Family::of(&text).map(|(family, item)| (family.example(), item));
        assert_eq!(found, metric.family.map(|family| (family.example(), metric.name.item)));
    });
}

#[test]
fn no_list_can_take_the_names_of_other_metrics_and_alerts() {
    let families = Family::ALL.iter().filter(|family| family.item.is_some());
    // The host of alerts about checks has no lists.
    let scope = crate::contract::ResourceScope::Checks;
    let alerts = AlertResource::ALL.iter().filter(|form| form.scope != scope);
    let alerts = alerts.filter_map(|form| form.prefix.strip_suffix(':'));
    // The list `service` is the exception: its items raise the released `service:` alerts.
    for kind in families.map(|family| family.kind).chain(alerts).filter(|kind| *kind != "service") {
        assert!(List::validate_kind(kind).is_err(), "{kind}");
    }
}

#[test]
fn each_part_of_a_pattern_matches_one_part_of_a_name() {
    for (pattern, expected) in [
        ("cpu", "cpu"),
        ("load_*", "load_1m load_5m load_15m"),
        ("disk:*", "disk:/var"),
        ("network:*", "network:eth0"),
        ("network:eth?:{received,sent}", "network:eth0:received"),
        ("*:*:cpu", "process:sh:cpu container:new:cpu"),
        ("container:*", ""),
    ] {
        let (pattern, mut names) = (MetricPattern::new(pattern).unwrap(), Vec::new());
        walk(&full(), |metric| {
            names.extend(pattern.matches(metric.name).then(|| metric.name.to_string()));
        });
        assert_eq!(names.join(" "), expected);
    }
}

#[test]
fn a_name_with_brackets_matches_itself() {
    let name = MetricName::new("node", Some("errors{device=\"a:b\"}[0]"), Some("value"));
    assert!(MetricPattern::new(&name.to_string()).unwrap().matches(name));
}

#[test]
fn the_resource_of_an_alert_leads_back_to_its_metric() {
    walk(&full(), |metric| {
        let resource = metric.name.resource();
        assert!(metric.name.has_resource(&resource), "{resource}");
        assert_eq!(MetricName::of_resource(&resource), metric.name);
        assert_eq!(metric.name.family().map(Family::example), metric.family.map(Family::example));
    });
    assert_eq!(MetricName::of_resource("cpu_iowait").resource(), "iowait");
}
