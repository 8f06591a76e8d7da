//! Tests the calculation of how often a threshold would have raised an alert.

use resources_core::bus::Message;
use resources_core::service::now_ms;
use resources_core::test_support::eventually;
use resources_model::contract::{Topic, TraceParent};
use serde_json::{Value, json};

use crate::archive::{Archive, past_hour_s};
use crate::dashboard::Dashboard;

/// Gives the series `resource` of the host with this id one value for each minute of a past hour.
fn fill(archive: &Archive, host: u8, resource: &str, values: &[u32]) {
    let id = format!("(SELECT id FROM resource WHERE name = '{resource}')");
    let mut sql = format!("INSERT OR IGNORE INTO resource (name) VALUES ('{resource}');");
    for (minute, value) in (0..).zip(values) {
        let (time_s, value) = (past_hour_s() + 60 * minute, value * 100);
        sql += &format!(
            "INSERT INTO rollup_1m VALUES ({host}, {id}, {time_s}, {value}, {value}, {value}, 1);"
        );
    }
    archive.execute(&sql);
}

/// Makes `hosts` known, each with four cores, a disk of 1000 bytes and a role that is its name.
async fn add(dashboard: &Dashboard, hosts: &[String]) {
    for host in hosts {
        let body = json!({
            "host": host, "timestamp_ms": now_ms(), "cpu_percentage": 1, "cpu_result": "LOW",
            "level": "LOW", "cores_percentage": [1, 1, 1, 1], "load_average": [0, 0, 0],
            "disks": [{"mount_point": "/var", "total_bytes": 1000, "used_bytes": 10}],
            "system": {}, "labels": {"role": host},
        });
        let topic = Topic::new(&format!("{host}.analysis")).unwrap();
        let message = Message::json(topic, &body, now_ms(), TraceParent::begin()).unwrap();
        dashboard.bus.publisher().publish_until_confirmed(&message).await.unwrap();
    }
    let last =
        async || dashboard.get("/api/v1/hosts").await.json()["hosts"][hosts.len() - 1].clone();
    eventually("all are known", async || last().await.is_object()).await;
}

async fn replay(dashboard: &Dashboard, query: &str) -> Value {
    let response = dashboard.get(&format!("/api/v1/limit-replay?{query}")).await;
    assert_eq!(response.status, 200, "{query}: {}", response.text());
    response.json()
}

#[tokio::test]
async fn a_threshold_is_replayed_for_a_host_a_label_or_all() {
    let archive = Archive::new();
    fill(&archive, 1, "cpu", &[10, 95, 95, 10, 10, 70, 70, 10, 95, 10]);
    fill(&archive, 2, "cpu", &[95, 95, 95, 10]);
    fill(&archive, 1, "load_1m", &[1, 9, 1, 7, 1]);
    fill(&archive, 1, "disk:/var", &[10, 95, 10, 85, 10]);
    fill(&archive, 1, "container:db:memory", &[1, 50, 1]);
    fill(&archive, 1, "container:db:state", &[100, 100, 100]);
    let dashboard = Dashboard::start(&["--history", &archive.path()]).await;
    add(&dashboard, &["web-1".into(), "web-2".into()]).await;

    let query = "host=web-1&raise=90&hold=1m&clear_hold=0s";
    // A host is known before history has its sample, which has the lowest value.
    eventually("it is recorded", async || replay(&dashboard, query).await["lowest"] == 1.0).await;
    let one = replay(&dashboard, query).await;
    assert_eq!([&one["alerts"], &one["brief_peaks"], &one["hosts_with_data"]], [1, 1, 1]);
    assert_eq!((&one["highest"], &one["unit"]), (&json!(95.0), &json!("%")));
    assert_eq!(one["most"][0]["last_ms"], (past_hour_s() + 120) * 1_000);
    assert!((600_000..800_000).contains(&one["covered_ms"].as_u64().unwrap()), "{one}");
    for (query, alerts) in [
        ("raise=90&hold=1m&clear_hold=0s", 2),
        // The sixth change adds no alert for flapping, as it is to a healthy value.
        ("raise=60&hold=1m&clear_hold=0s", 3),
        ("raise=60&hold=1m&clear_hold=0s&label=role%3Dweb-2", 1),
        ("raise=60&hold=1m&clear_hold=0s&except=web-2", 2),
        ("resource=load&raise=2&hold=0s&clear_hold=0s", 1),
        ("resource=disk:*&raise=80%25&hold=0s&clear_hold=0s", 2),
        ("resource=disk_free:/var&raise_below=0.1kB&hold=0s", 1),
        ("resource=container:*:*&raise=40&hold=0s", 1),
    ] {
        assert_eq!(replay(&dashboard, query).await["alerts"], alerts, "{query}");
    }
    assert_eq!(replay(&dashboard, "resource=load").await["is_estimated"], true);
    assert_eq!(replay(&dashboard, "resource=load_5m&raise=1").await["lacks_history"], true);
    let misfit = replay(&dashboard, "resource=container:db:memory&raise=2s").await;
    assert_eq!([&misfit["misfits"], &misfit["hosts_with_data"]], [1, 0]);

    for (query, remedy) in [
        ("raise=much", "a percentage"),
        ("raise=2GiB", "a percentage"),
        ("raise=80&clear=90", "must not be above"),
        ("clear=80", "goes with raise"),
        ("raise=80&hold=soon", "soon"),
        ("resource=cpus", "such as cpu"),
        ("label=", "role=web"),
    ] {
        let response = dashboard.get(&format!("/api/v1/limit-replay?{query}")).await;
        assert!(response.status == 400 && response.text().contains(remedy), "{}", response.text());
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn a_large_fleet_is_replayed_by_a_sample_of_its_hosts() {
    let dashboard = Dashboard::start(&["--history", "memory"]).await;
    add(&dashboard, &(0..60).map(|number| format!("host-{number}")).collect::<Vec<_>>()).await;
    let response = replay(&dashboard, "resource=load_5m&raise=1").await;
    assert_eq!([&response["hosts"], &response["hosts_read"]], [60, 50]);
    dashboard.stop().await;
}
