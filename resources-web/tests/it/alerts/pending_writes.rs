//! Tests that dashboards and `/readyz` show when alerts cannot be written to the database.

use resources_web::protocol::{Alerts, AlertsStatus};
use rusqlite::Connection;

use super::raise;
use crate::dashboard::Dashboard;

/// More alerts than may wait to be written.
const MANY: usize = 10_300;

fn is_halted(alerts: &Alerts) -> bool {
    matches!(alerts.status, AlertsStatus::Halted { .. })
}

#[tokio::test(flavor = "multi_thread")]
async fn dashboards_see_that_alerts_cannot_be_written_and_which_are_missing() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.db");
    let dashboard = Dashboard::start(&["--history", file.to_str().unwrap()]).await;
    let state = async || dashboard.get("/readyz").await.json()["alerts"].clone();
    let mut browser = dashboard.connect().await;
    raise(&dashboard.bus, "a", "web").await;
    browser.until_alerts(|alerts| alerts.total == 1).await;
    assert_eq!(browser.view.alerts().status, AlertsStatus::On);
    assert_eq!(state().await["state"], "on");

    let other = Connection::open(&file).unwrap();
    let refuse =
        "CREATE TRIGGER refuse BEFORE INSERT ON alert BEGIN SELECT RAISE(ABORT, 'no room'); END";
    other.execute_batch(refuse).unwrap();
    raise(&dashboard.bus, "b", "db").await;
    let lags = |alerts: &Alerts| matches!(&alerts.status, AlertsStatus::Lagging { reason } if reason.contains("no room"));
    browser.until_alerts(|alerts| lags(alerts) && alerts.total == 2).await;
    assert_eq!(state().await["state"], "lagging");

    let mut last = serde_json::Value::Null;
    for number in 0..MANY {
        last = raise(&dashboard.bus, &format!("{number}"), &format!("host-{number}")).await;
    }
    browser.until_alerts(is_halted).await;
    let AlertsStatus::Halted { after_ms, .. } = browser.view.alerts().status else {
        unreachable!()
    };
    assert!(after_ms <= last["timestamp_ms"].as_u64().unwrap());
    assert!(browser.view.alerts().total < MANY as u64);
    assert_eq!(state().await["state"], "halted");
    // A dashboard that connects now sees it too.
    dashboard.connect().await.until_alerts(is_halted).await;

    other.execute_batch("DROP TRIGGER refuse").unwrap();
    let all = 2 + MANY as u64;
    browser.until_alerts(|alerts| alerts.status == AlertsStatus::On && alerts.total == all).await;
    assert_eq!(state().await["state"], "on");
    dashboard.stop().await;
}
