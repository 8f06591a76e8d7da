//! Tests the CSV form of the routes that return lists.

use resources_core::bus::Message;
use resources_core::service::now_ms;
use resources_core::test_support::eventually;
use resources_model::contract::{Topic, TraceParent};
use serde_json::json;

use crate::alerts::raise;
use crate::dashboard::Dashboard;

/// The text `=1+1` as a cell that a spreadsheet does not compute.
const NO_FORMULA: &str = "\"=\"\"=1+1\"\"\"";

async fn publish(dashboard: &Dashboard, host: &str, timestamp_ms: u64) {
    let body = json!({
        "host": host, "timestamp_ms": timestamp_ms, "interval_ms": 60_000, "cpu_percentage": 12.5,
        "cpu_result": "LOW", "level": "LOW", "load_average": [1, 2.5, 3], "labels": {"role": "=1+1"},
        "processes": [{"pid": 7, "name": "=1+1", "cpu_percentage": 3.5, "memory_bytes": 9}],
        "system": {},
        "lists": [
            {
                "kind": "backup", "every_ms": 3_600_000, "columns": [{"name": "size", "unit": "B"}],
                "items": [{"name": "=1+1", "state": "ok", "values": [7], "facts": {"by": "=1+1"}}],
            },
            {
                "kind": "check", "every_ms": 3_600_000,
                "items": [{"name": "shop", "state": "failed", "text": "=1+1"}],
            },
        ],
    });
    let topic = Topic::new(&format!("{host}.analysis")).unwrap();
    let message = Message::json(topic, &body, timestamp_ms, TraceParent::begin()).unwrap();
    dashboard.bus.publisher().publish_until_confirmed(&message).await.unwrap();
}

async fn lines(dashboard: &Dashboard, path: &str) -> Vec<String> {
    let response = dashboard.get(&format!("/api/v1/{path}format=csv")).await;
    assert_eq!(response.header("content-type"), Some("text/csv; charset=utf-8; header=present"));
    let text = String::from_utf8(response.whole()).unwrap();
    text.strip_prefix('\u{feff}').unwrap().lines().map(String::from).collect()
}

#[tokio::test]
async fn every_list_is_a_spreadsheet_without_formulas() {
    let dashboard = Dashboard::start(&["--history", "off"]).await;
    publish(&dashboard, "db", now_ms()).await;
    raise(&dashboard.bus, "c1d8a04e92b7", "db").await;
    eventually("the host is there", async || lines(&dashboard, "hosts?").await.len() == 2).await;
    eventually("the alert is there", async || lines(&dashboard, "alerts?").await.len() == 2).await;

    let hosts = lines(&dashboard, "hosts?metric=load_5m&").await;
    assert!(hosts[0].starts_with("host,state,usage_level,"), "{hosts:?}");
    assert_eq!(lines(&dashboard, "hosts?_=123&metric=load_5m&").await[0], hosts[0]);
    assert_eq!(dashboard.get("/api/v1/hosts?_=123&_=4").await.status, 200);
    assert!(hosts[0].ends_with(",last_sample_utc,display_name,label:role,load_5m"), "{hosts:?}");
    assert!(hosts[1].starts_with("db,fresh,LOW,12.5,,,,1,"), "{hosts:?}");
    assert!(hosts[1].ends_with(&format!(",{NO_FORMULA},2.5")), "{hosts:?}");
    assert_eq!(
        lines(&dashboard, "items?kind=backup&").await,
        [
            "host,kind,name,state,text,since_utc,unknown,fact:by,size (B)".to_owned(),
            format!("db,backup,{NO_FORMULA},ok,,,,{NO_FORMULA},7"),
        ]
    );
    let metrics = lines(&dashboard, "hosts/db?_=123&").await;
    assert_eq!(metrics[0], "metric,value,unit,time_utc");
    assert!(metrics.iter().any(|line| line.starts_with("cpu,12.5,%,2")), "{metrics:?}");
    let checks = lines(&dashboard, "checks?").await;
    assert!(checks[1].starts_with("shop,down,"), "{checks:?}");
    assert!(checks[1].ends_with(&format!(",db,down,,{NO_FORMULA},,,,,")), "{checks:?}");
    assert_eq!(lines(&dashboard, "checks/shop?").await, checks);
    let processes = lines(&dashboard, "hosts/db/processes?when=now&").await;
    assert!(processes[1].ends_with(&format!(",db,7,{NO_FORMULA},3.5,9")), "{processes:?}");
    assert!(lines(&dashboard, "alerts?").await[1].starts_with("c1d8a04e92b7,db,"));

    for (path, remedy) in [
        ("hosts?format=xlsx", "json or csv"),
        ("hosts?metric=cpu", "add format=csv"),
        ("hosts/db/processes?when=now&from=1", "without from and to"),
    ] {
        let response = dashboard.get(&format!("/api/v1/{path}")).await;
        assert_eq!(response.status, 400, "{path}");
        assert!(response.text().contains(remedy), "{path}: {}", response.text());
    }
    dashboard.stop().await;
}
