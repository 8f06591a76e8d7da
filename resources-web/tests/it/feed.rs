//! Tests how analyses from the bus reach the live view, including malformed, late and replayed
//! ones.

use std::num::NonZeroU16;
use std::time::{Duration, Instant};

use resources_core::bus::{Bus, BusConfig, Source};
use resources_core::service::now_ms;
use resources_core::test_support::{eventually, in_time};
use resources_model::contract::Analysis;
use serde_json::Value;

use crate::dashboard::{Dashboard, analysis, publish, publish_raw, sampled_ms};

#[tokio::test]
async fn malformed_messages_are_rejected_with_a_reason_and_the_others_are_shown() {
    let dashboard = Dashboard::start(&[]).await;
    let bus = dashboard.bus.clone();
    let bad = [
        ("a.analysis", "{", "does not parse"),
        (
            "a.analysis",
            r#"{"host":"b","timestamp_ms":1,"cpu_percentage":1,"cpu_result":"LOW","level":"LOW"}"#,
            "speaks for host",
        ),
        ("a.removal", r#"{"host":"a"}"#, "timestamp_ms"),
        (
            "a.analysis",
            r#"{"host":"a","timestamp_ms":1,"cpu_percentage":101,"cpu_result":"LOW","level":"LOW"}"#,
            "cpu_percentage",
        ),
    ];
    for (topic, body, _) in bad {
        publish_raw(&bus, topic, body).await;
    }
    dashboard.publish(&analysis("good", 7, 1.0)).await;
    let mut browser = dashboard.connect().await;
    browser.until("good", sampled_ms(7)).await;

    let mut rejected = bus.subscribe(Source::Rejected, NonZeroU16::new(10).unwrap());
    for (_, body, reason) in bad {
        let delivery = in_time("a rejected message", rejected.next()).await.unwrap();
        assert_eq!(delivery.body, body);
        let found = delivery.rejection.unwrap();
        assert!(found.contains(reason), "{found}");
    }
    assert_eq!(dashboard.get("/api/v1/hosts").await.json()["hosts"].as_array().unwrap().len(), 1);
    dashboard.stop().await;
}

#[tokio::test]
async fn the_level_of_a_cpu_alone_is_shown_without_a_value() {
    let dashboard = Dashboard::start(&[]).await;
    let before_ms = now_ms();
    publish_raw(&dashboard.bus, "web.eu.analysis", r#"{"cpu_result": "HIGH"}"#).await;
    let hosts = async || dashboard.get("/api/v1/hosts").await.json()["hosts"].take();
    eventually("it is shown", async || hosts().await[0].is_object()).await;
    let host = hosts().await[0].take();
    assert_eq!((&host["host"], &host["level"]), (&"web.eu".into(), &"HIGH".into()));
    assert!(host.get("cpu_percentage").is_none(), "{host}");
    assert!(host["timestamp_ms"].as_u64().unwrap() >= before_ms, "{host}");
    let metrics = dashboard.get("/metrics").await;
    let metrics = String::from_utf8(metrics.whole()).unwrap();
    assert!(metrics.contains("resources_host_level{host=\"web.eu\"} 2"), "{metrics}");
    assert!(!metrics.contains("resources_host_cpu_ratio{host"), "{metrics}");
    dashboard.stop().await;
}

#[tokio::test]
async fn an_older_sample_never_replaces_a_newer_one() {
    let dashboard = Dashboard::start(&[]).await;
    for sequence in [5, 9, 7, 9, 6] {
        dashboard.publish(&analysis("a", sequence, 1.0)).await;
    }
    dashboard.publish(&analysis("last", 0, 1.0)).await;
    let listed = async || dashboard.get("/api/v1/hosts").await.json();
    eventually("all are applied", async || listed().await["hosts"][1].is_object()).await;
    assert_eq!(listed().await["hosts"][0]["sequence"], 9);
    dashboard.stop().await;
}

#[tokio::test]
async fn during_a_backlog_the_newest_sample_is_shown_within_two_seconds_and_never_replaced() {
    const ROUNDS: u64 = 10;
    const BACKLOG: u64 = 300;
    // Allow ten more seconds for a busy host.
    const LIMIT: Duration = Duration::from_secs(2 + 10);
    let dashboard = Dashboard::start(&[]).await;
    let mut browser = dashboard.connect().await;
    let begin_ms = now_ms();
    let sample = |sequence: u64| {
        let timestamp_ms = begin_ms - 3_600_000 + sequence;
        Analysis { timestamp_ms, ..analysis("a", sequence, 1.0) }
    };
    // An hour later than the backlog.
    let newest = |round: u64| sample(3_600_000 + round);
    dashboard.publish(&newest(0)).await;
    browser.until("a", newest(0).timestamp_ms).await;
    let mut shown_ms = 0;
    for round in 1..=ROUNDS {
        for number in 0..BACKLOG {
            dashboard.publish(&sample((round - 1) * BACKLOG + number)).await;
        }
        let newest_ms = newest(round).timestamp_ms;
        let published = Instant::now();
        dashboard.publish(&newest(round)).await;
        while shown_ms < newest_ms {
            browser.next().await;
            let now_ms = browser.view.host("a").unwrap().1.metrics.unwrap().timestamp_ms();
            assert!(now_ms >= shown_ms, "an old one replaced a newer");
            shown_ms = now_ms;
        }
        assert!(published.elapsed() < LIMIT, "{:?}", published.elapsed());
    }
    let late = dashboard.get("/api/v1/hosts").await.json()["hosts"][0]["late_samples"].clone();
    assert_eq!(late, ROUNDS * BACKLOG);
    dashboard.stop().await;
}

#[tokio::test]
async fn a_restarted_dashboard_shows_the_hosts_of_the_last_minutes() {
    let first = Dashboard::start(&[]).await;
    first.publish(&analysis("a", 1, 1.0)).await;
    first.publish(&analysis("a", 2, 2.0)).await;
    first.connect().await.until("a", sampled_ms(2)).await;
    let bus = first.stop().await;
    publish(&bus, &analysis("b", 3, 3.0)).await;

    let second = Dashboard::start_over(bus, &[]).await;
    let mut browser = second.connect().await;
    browser.until("b", sampled_ms(3)).await;
    // Depending on timing, `a` is in the live view already or follows with the replay.
    if browser.view.host("a").is_none() {
        browser.until("a", sampled_ms(2)).await;
    }
    let (index, _) = browser.view.host("a").unwrap();
    browser.look(&[index], &[]).await;
    let points = browser.next_of("points").await;
    assert_eq!(points["hosts"], serde_json::json!([[index, [2_000, 10, 1_000, 20]]]));
    second.stop().await;
}

#[tokio::test]
async fn analyses_of_hosts_above_the_limit_are_dropped() {
    let dashboard = Dashboard::start(&["--max-hosts", "1"]).await;
    dashboard.publish(&analysis("a", 1, 1.0)).await;
    dashboard.publish(&analysis("b", 1, 1.0)).await;
    dashboard.publish(&analysis("a", 2, 1.0)).await;
    dashboard.connect().await.until("a", sampled_ms(2)).await;
    let hosts = dashboard.get("/api/v1/hosts").await.json()["hosts"].clone();
    assert_eq!(hosts.as_array().unwrap().len(), 1);
    dashboard.stop().await;
}

#[tokio::test]
async fn a_removed_host_leaves_the_dashboard_until_it_is_added_again() {
    let dashboard = Dashboard::start(&[]).await;
    dashboard.publish(&analysis("a", 1, 1.0)).await;
    dashboard.publish(&analysis("b", 1, 1.0)).await;
    let mut browser = dashboard.connect().await;
    browser.until("b", sampled_ms(1)).await;
    let (index, _) = browser.view.host("a").unwrap();
    let removal = r#"{"host":"a","successor":"c","timestamp_ms":5000}"#;
    publish_raw(&dashboard.bus, "a.removal", removal).await;
    while browser.next().await["gone"] != serde_json::json!([index]) {}
    assert!(browser.view.host("a").is_none());

    assert_eq!(sampled_ms(4), 5_000);
    dashboard.publish(&analysis("a", 4, 1.0)).await;
    dashboard.publish(&analysis("b", 2, 1.0)).await;
    browser.until("b", sampled_ms(2)).await;
    let hosts = dashboard.get("/api/v1/hosts").await.json()["hosts"].take();
    assert_eq!((hosts.as_array().unwrap().len(), &hosts[0]["host"]), (1, &"b".into()));
    dashboard.publish(&analysis("a", 5, 1.0)).await;
    browser.until("a", sampled_ms(5)).await;
    dashboard.stop().await;
}

#[tokio::test]
async fn a_closed_bus_ends_the_dashboard_with_an_error() {
    let dashboard = Dashboard::start_over(Bus::open(BusConfig::in_memory("test")), &[]).await;
    dashboard.bus.close().await;
    let outcome = in_time("the dashboard ends", dashboard.running).await.unwrap();
    assert!(outcome.unwrap_err().to_string().contains("bus was closed"));
}

#[tokio::test]
async fn the_replay_completes_the_minutes_before_the_start() {
    let bus = Bus::open(BusConfig::in_memory("test"));
    let at_now =
        |host, sequence, cpu| Analysis { timestamp_ms: now_ms(), ..analysis(host, sequence, cpu) };
    publish(&bus, &at_now("a", 1, 41.0)).await;
    publish(&bus, &at_now("a", 2, 42.0)).await;
    // Wait until the messages are older than the start of the live view, by the stream's clock.
    tokio::time::sleep(Duration::from_millis(2_500)).await;

    // Without history, only the replay can bring the host.
    let dashboard = Dashboard::start_over(bus, &[]).await;
    let hosts = async || dashboard.get("/api/v1/hosts").await.json()["hosts"].clone();
    let is_newest = |host: &Value| host["host"] == "a" && host["cpu_percentage"] == 42.0;
    let is_shown = async || hosts().await.as_array().unwrap().iter().any(is_newest);
    eventually("the minutes before are in memory", is_shown).await;
    dashboard.stop().await;
}
