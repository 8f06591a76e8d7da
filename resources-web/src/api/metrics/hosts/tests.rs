use std::time::Duration;

use serde_json::{Value, json};

use super::*;
use crate::live::tests::{containers, live};

fn full() -> Value {
    json!({"cpu_percentage": 12.625, "cores_percentage": [25, 0], "load_average": [1, 2, 3],
        "resources": [{"name": "cpu", "percentage": 12.63, "level": "LOW"},
            {"name": "gpu", "percentage": 50, "level": "LOW"}],
        "cpu_modes_percentage": {"user": 10, "system": 2.5, "iowait": 25, "steal": 0},
        "memory": {"total_bytes": 1000, "used_bytes": 250, "cached_bytes": 600, "free_bytes": 100},
        "swap": {"total_bytes": 8, "used_bytes": 2}, "uptime_seconds": 60,
        "disks": [{"mount_point": "/a \"b\\", "total_bytes": 7, "used_bytes": 3,
            "inodes": {"total": 9, "used": 4}}],
        "block_devices": [{"name": "sda", "reads_per_second": 1.5, "writes_per_second": 2,
            "read_bytes_per_second": 3, "written_bytes_per_second": 4, "busy_percentage": 50}],
        "networks": [{"interface": "e0", "received_bytes_per_second": 1.5,
            "transmitted_bytes_per_second": 0}],
        "temperatures": [{"label": "a", "celsius": 40}, {"label": "a", "celsius": 41}],
        "processes": [{"pid": 1, "name": "sh", "cpu_percentage": 1, "memory_bytes": 5}],
        "failed_services": [{"name": "a.service"}],
        "figures": [{"name": "queue", "value": 3, "unit": "%"}],
        "lists": [containers(&[("db", "warning", 5)]), {"kind": "fan", "every_ms": 9999, "error": "no"}]})
}

/// The lines of a scrape, without comments, the prefix `resources_host_` and the label `host`.
async fn lines(live: &Live) -> Vec<String> {
    let text: String = pages(read(live).await).collect();
    let lines = text.lines().filter_map(|line| line.strip_prefix("resources_host_"));
    lines.map(|line| line.replace("{host=\"a\"}", "").replace("host=\"a\",", "")).collect()
}

async fn assert_has(expected: &str) {
    let live = live(Duration::ZERO);
    live.receive_now("a", 1, full());
    let lines = lines(&live).await;
    for line in expected.lines().map(str::trim) {
        assert!(lines.iter().any(|found| found == line), "{line} is not in {lines:#?}");
    }
}

#[tokio::test]
async fn released_names_labels_and_values_stay() {
    assert_has(
        r#"cpu_ratio 0.12625
        cpu_mode_ratio{mode="user"} 0.1
        cpu_mode_ratio{mode="system"} 0.025
        cpu_mode_ratio{mode="iowait"} 0.25
        cpu_mode_ratio{mode="steal"} 0
        memory_used_bytes 250
        memory_total_bytes 1000
        memory_cached_bytes 600
        memory_free_bytes 100
        swap_used_bytes 2
        swap_total_bytes 8
        disk_used_bytes{mount_point="/a \"b\\"} 3
        disk_total_bytes{mount_point="/a \"b\\"} 7
        disk_used_inodes{mount_point="/a \"b\\"} 4
        disk_total_inodes{mount_point="/a \"b\\"} 9
        device_reads_per_second{device="sda"} 1.5
        device_writes_per_second{device="sda"} 2
        device_read_bytes_per_second{device="sda"} 3
        device_written_bytes_per_second{device="sda"} 4
        device_busy_ratio{device="sda"} 0.5
        network_receive_bytes_per_second{interface="e0"} 1.5
        network_transmit_bytes_per_second{interface="e0"} 0
        level 0
        silent 0"#,
    )
    .await;
}

#[tokio::test]
async fn other_metrics_and_lists_get_derived_names() {
    assert_has(
        r#"load_5m 2
        load_per_core 0.5
        core_ratio{core="0"} 0.25
        temperature_celsius{sensor="a"} 40
        temperature_max_celsius 41
        uptime_seconds 60
        process_memory_bytes{process="sh"} 5
        figure{name="queue",unit="%"} 3
        resource_ratio{resource="gpu"} 0.5
        item_value{kind="container",item="db",column="memory",unit="B"} 5
        item_value{kind="container",item="db",column="state",unit="%"} 100
        item_state{kind="container",item="db",state="warning"} 1
        item_state{kind="service",item="a.service",state="failed"} 1
        list_unknown{kind="container"} 0
        list_unknown{kind="fan"} 1"#,
    )
    .await;
}

#[tokio::test]
async fn every_gauge_has_lines_and_no_series_comes_twice() {
    let live = live(Duration::ZERO);
    live.receive_now("a", 1, full());
    let lines = lines(&live).await;
    let series: HashSet<_> = lines.iter().map(|line| line.rsplit_once(' ').unwrap().0).collect();
    assert_eq!(series.len(), lines.len());
    let mut names: Vec<_> =
        lines.iter().map(|line| line.split(['{', ' ']).next().unwrap()).collect();
    names.dedup();
    let mut gauges: Vec<_> = host_metrics().into_iter().map(|one| (one.name, one.labels)).collect();
    gauges.dedup();
    let gauges = gauges.iter().map(|(name, _)| name.trim_start_matches("resources_host_"));
    assert_eq!(names, gauges.collect::<Vec<_>>());
    assert_eq!(names.iter().collect::<HashSet<_>>().len(), names.len(), "a name is used twice");
}

#[tokio::test]
async fn an_offline_host_has_unknown_lists_and_no_values() {
    let live = live(Duration::ZERO);
    live.receive_now("a", 1, json!({"lists": [containers(&[("db", "ok", 5)])]}));
    live.silence("a");
    let lines = lines(&live).await;
    assert_eq!(
        lines[..lines.len() - 1],
        [r#"list_unknown{kind="container"} 1"#, r#"info{display_name="a"} 1"#, "silent 1"]
    );
}

#[tokio::test]
async fn the_info_of_a_host_has_its_labels_and_a_tag_gets_a_value() {
    let live = live(Duration::ZERO);
    live.receive_now("a", 1, json!({"system": {}, "labels": {"k8s.io/role": "d\"b", "prod": ""}}));
    let info = r#"info{display_name="a",label_k8s_io_role="d\"b",label_prod="true"} 1"#;
    assert!(lines(&live).await.iter().any(|line| line == info));
}

#[tokio::test]
async fn a_long_gauge_is_one_group_over_several_pages() {
    let live = live(Duration::ZERO);
    let names: Vec<String> = (0..200).map(|at| at.to_string()).collect();
    let items: Vec<_> = names.iter().map(|name| (&**name, "ok", 1)).collect();
    for host in 0..10 {
        live.receive_now(&format!("h{host}"), 1, json!({"lists": [containers(&items)]}));
    }
    let pages: Vec<String> = pages(read(&live).await).collect();
    assert!(pages.iter().all(|page| page.len() < 2 * PAGE_BYTES));
    let text = pages.concat();
    assert_eq!(text.matches("# TYPE resources_host_item_value gauge\n").count(), 1);
    assert_eq!(text.matches("\nresources_host_item_value{").count(), 10 * 200 * 2);
    assert_eq!(text.matches("# TYPE resources_host_cpu_mode_ratio gauge\n").count(), 1);
}

#[test]
fn a_fleet_without_hosts_has_no_lines() {
    assert_eq!(pages(Vec::new()).count(), 0);
}
