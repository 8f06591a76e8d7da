//! Tests silences that are planned ahead or repeat.

use resources_core::bus::Source;
use resources_core::service::now_ms;
use resources_core::test_support::{eventually, in_time};
use resources_model::jobs::{EVERY_CHECK, PingMessage, WEB_HEARTBEAT_KEY};
use serde_json::{Value, json};

use super::{publish, raise};
use crate::dashboard::{Dashboard, publish_raw};

const HOUR_MS: u64 = 3_600_000;

fn asked(more: Value) -> Value {
    let mut asked = json!({"host": "web", "for_ms": HOUR_MS, "by": "Ada"});
    let Value::Object(more) = more else { unreachable!() };
    asked.as_object_mut().unwrap().extend(more);
    asked
}

fn daily() -> Value {
    json!({"days": ["mon", "tue", "wed", "thu", "fri", "sat", "sun"], "zone": "UTC"})
}

async fn listed(dashboard: &Dashboard) -> Value {
    dashboard.get("/api/v1/silences").await.json()
}

#[tokio::test]
async fn a_planned_silence_is_listed_apart_and_can_be_cancelled() {
    let dashboard = Dashboard::start(&[]).await;
    let from_ms = now_ms() + HOUR_MS;
    let more = json!({"from_ms": from_ms, "maintenance": true, "notice": "Upgrade"});
    let mut planned = dashboard.post("silences", &asked(more)).await.json();
    // This hub has no status page for the notice, which only the response says.
    assert!(planned.as_object_mut().unwrap().remove("warning").is_some(), "{planned}");
    assert_eq!(
        (&planned["next_from_ms"], &planned["notice"]),
        (&json!(from_ms), &json!("Upgrade"))
    );
    let expected = json!({"silences": [], "planned": [planned]});
    eventually("it is planned", async || listed(&dashboard).await == expected).await;
    let path = format!("/api/v1/silences/{}", planned["id"].as_str().unwrap());
    assert_eq!(dashboard.request("DELETE", &path, &[]).await.json()["until_ms"], from_ms);
    eventually("it is gone", async || listed(&dashboard).await == json!({"silences": []})).await;
    dashboard.stop().await;
}

#[tokio::test]
async fn a_silence_never_begins_in_the_past() {
    let dashboard = Dashboard::start(&[]).await;
    let before_ms = now_ms();
    let more = json!({"from_ms": before_ms - 60_000, "repeat": daily()});
    let begun = dashboard.post("silences", &asked(more)).await.json();
    assert!(begun["from_ms"].as_u64().unwrap() >= before_ms, "{begun}");
    assert_eq!(begun["repeat"]["time_of_day_ms"], (before_ms - 60_000) % (24 * HOUR_MS));
    let until = |name: &str| json!({"repeat": {"days": ["mon"], "zone": "UTC", name: before_ms}});
    for (more, words) in [
        (json!({"from_ms": before_ms - HOUR_MS}), "in the past"),
        (json!({"from_ms": before_ms / 1_000}), "seconds"),
        (json!({"from_ms": u64::MAX}), "two years"),
        (json!({"repeat": daily(), "for_ms": 24 * HOUR_MS}), "one occurrence to the next"),
        (until("until_ms"), "before its first occurrence"),
        (until("until"), "until_ms"),
        (json!({"notice": "Upgrade"}), "set maintenance"),
        (json!({"maintenance": true, "resource": "cpu"}), "only hosts and checks"),
    ] {
        let response = dashboard.post("silences", &asked(more)).await;
        assert!(response.status == 400 && response.text().contains(words), "{}", response.text());
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn a_series_follows_a_renamed_host_and_ends_with_a_removed_one() {
    let dashboard = Dashboard::start(&[]).await;
    let more = json!({"from_ms": now_ms() + HOUR_MS, "repeat": daily()});
    let first = dashboard.post("silences", &asked(more)).await.json();
    let mut last_ms = now_ms();
    for (host, successor) in [("web", json!("shop")), ("shop", Value::Null)] {
        eventually("time has passed", async || now_ms() > last_ms).await;
        last_ms = now_ms();
        let removal = json!({"host": host, "successor": successor, "timestamp_ms": last_ms});
        publish_raw(&dashboard.bus, &format!("{host}.removal"), removal.to_string().leak()).await;
        let has_followed = async || {
            let planned = listed(&dashboard).await["planned"].take();
            planned[0]["host"] == successor
                && planned[1].is_null()
                && (successor.is_null() || planned[0]["next_from_ms"] == first["next_from_ms"])
        };
        eventually("the series follows", has_followed).await;
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn the_first_heartbeat_after_a_restore_names_the_maintenance_that_began_since() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let arguments = ["--history", file.to_str().unwrap()];
    let dashboard = Dashboard::start(&arguments).await;
    let mut old = raise(&dashboard.bus, "a", "web").await;
    eventually("it is read", async || dashboard.alerts("").await.alerts.len() == 1).await;
    let bus = dashboard.stop().await;

    // The file lacks more messages than are read at once, and the window is the last of them.
    (old["since_ms"], old["timestamp_ms"]) = (1.into(), 1.into());
    for _ in 0..2_000 {
        publish(&bus, &old).await;
    }
    let later = Dashboard::start_over(bus, &[]).await;
    let window = asked(json!({"host": "resources.checks", "maintenance": true}));
    let until_ms = later.post("silences", &window).await.json()["until_ms"].as_u64().unwrap();
    let bus = later.stop().await;

    let source = Source::Patterns(vec![WEB_HEARTBEAT_KEY.parse().unwrap()]);
    let mut heartbeats = bus.subscribe(source, 10.try_into().unwrap());
    let restored = Dashboard::start_over(bus, &arguments).await;
    let first = in_time("a heartbeat", heartbeats.next()).await.unwrap();
    let first: PingMessage = serde_json::from_slice(&first.body).unwrap();
    assert_eq!(first.maintenance, [(EVERY_CHECK.into(), until_ms)].into());
    restored.stop().await;
}
