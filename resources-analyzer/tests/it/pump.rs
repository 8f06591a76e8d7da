//! Tests the analyzer's loop over the in-process bus and over RabbitMQ.

#![expect(clippy::unwrap_used, reason = "a test ends where what it needs is missing")]

use std::collections::BTreeSet;
use std::time::Duration;

use resources_analyzer::{Hosts, LevelRules, Settings};
use resources_core::bus::{Bus, Message, Source};
use resources_model::contract::{HostName, Kind, Level, MAX_BODY_BYTES, Measure, RoutingKey};
use resources_model::contract::{Topic, TraceParent};

use crate::support::{
    Analyzer, analyses, in_memory, listen, next, next_analysis, over_rabbitmq, publish,
    publish_sample, rejected,
};

/// Runs each test over the in-process bus and over RabbitMQ.
macro_rules! over_both {
    ($($name:ident),+ $(,)?) => {
        mod memory {
            $(#[tokio::test]
            async fn $name() {
                super::$name(super::in_memory()).await;
            })+
        }
        mod rabbitmq {
            $(#[tokio::test]
            async fn $name() {
                super::$name(super::over_rabbitmq()).await;
            })+
        }
    };
}

over_both!(
    the_smallest_measure_gets_its_analysis,
    a_host_may_have_dots,
    fields_time_and_trace_are_passed_on,
    bad_messages_are_rejected_with_their_reason_and_others_are_analysed,
    the_measures_of_a_killed_analyzer_are_delivered_again,
    analyzers_share_a_burst_and_take_over_from_each_other,
    a_stop_leaves_no_analysis_without_its_acknowledgement,
);

#[tokio::test(start_paused = true)]
async fn analyses_wait_for_their_batch_and_a_stop_publishes_them_in_order() {
    let bus = in_memory();
    let mut results = analyses(&bus).await;
    let analyzer = Analyzer::with_batch_interval(&bus, Duration::from_hours(1));
    publish_sample(&bus, "web", 0).await;
    assert_eq!(next_analysis(&mut results).await.sequence, Some(0));
    for sequence in 1..=3 {
        publish_sample(&bus, "web", sequence).await;
    }
    assert!(tokio::time::timeout(Duration::from_secs(1), results.next()).await.is_err());
    analyzer.stop().await;
    for sequence in 1..=3 {
        assert_eq!(next_analysis(&mut results).await.sequence, Some(sequence));
    }
}

#[tokio::test]
async fn labels_of_the_hub_that_make_a_sample_too_large_are_left_out() {
    let bus = in_memory();
    let mut results = analyses(&bus).await;
    let labels: Vec<_> = (0..16).map(|i| format!("l{i} = '{}'", "v".repeat(128))).collect();
    let hosts = Hosts::parse("hosts.toml", &format!("[host.web.labels]\n{}", labels.join("\n")));
    let mut settings = Settings::new(LevelRules::default());
    settings.hosts = Some(tokio::sync::watch::channel(hosts.unwrap()).1);
    let analyzer = Analyzer::with_settings(&bus, settings, Duration::ZERO);
    for (bytes, count) in [(0, 16), (MAX_BODY_BYTES - 1_000, 0)] {
        let body =
            serde_json::json!({"cpu_percentage": 1, "system": {}, "more": "x".repeat(bytes)});
        publish(&bus, "web.measure", body.to_string()).await;
        assert_eq!(next_analysis(&mut results).await.labels.iter().count(), count);
    }
    analyzer.stop().await;
}

async fn the_smallest_measure_gets_its_analysis(bus: Bus) {
    let mut results = analyses(&bus).await;
    let analyzer = Analyzer::start(&bus);
    publish(&bus, "web.measure", r#"{"cpu_percentage": 80}"#).await;
    let delivery = next(&mut results).await;
    assert_eq!(&*delivery.topic, "web.analysis");
    let body: serde_json::Value = serde_json::from_slice(&delivery.body).unwrap();
    assert_eq!(body["cpu_result"], "HIGH");
    assert_eq!(body["host"], "web");
    assert!(body["timestamp_ms"].is_u64(), "{body}");
    analyzer.stop().await;
    bus.close().await;
}

async fn a_host_may_have_dots(bus: Bus) {
    let mut results = analyses(&bus).await;
    let analyzer = Analyzer::start(&bus);
    publish(&bus, "web-1.eu.example.com.measure", r#"{"cpu_percentage": 30}"#).await;
    let delivery = next(&mut results).await;
    assert_eq!(&*delivery.topic, "web-1.eu.example.com.analysis");
    let body: serde_json::Value = serde_json::from_slice(&delivery.body).unwrap();
    assert_eq!(
        (body["host"].as_str(), body["cpu_result"].as_str()),
        (Some("web-1.eu.example.com"), Some("MEDIUM"))
    );
    analyzer.stop().await;
    bus.close().await;
}

async fn fields_time_and_trace_are_passed_on(bus: Bus) {
    let mut results = analyses(&bus).await;
    let analyzer = Analyzer::start(&bus);
    let measure = Measure {
        run: Some("run-1".into()),
        sequence: Some(7),
        ..Measure::new(HostName::new("web").unwrap(), 1_700_000_000_000, 10.0)
    };
    let trace = TraceParent::begin();
    let topic = Topic::from(RoutingKey::new(measure.host.clone(), Kind::Measure));
    let message = Message::json(topic, &measure, measure.timestamp_ms, trace).unwrap();
    bus.publisher().publish_until_confirmed(&message).await.unwrap();

    let delivery = next(&mut results).await;
    assert_eq!(delivery.timestamp_ms, Some(1_700_000_000_000));
    let next_trace = delivery.trace.expect("the trace goes on");
    assert_eq!(next_trace.trace_id(), trace.trace_id());
    assert_ne!(next_trace, trace);
    let body: serde_json::Value = serde_json::from_slice(&delivery.body).unwrap();
    assert_eq!((body["run"].as_str(), body["sequence"].as_u64()), (Some("run-1"), Some(7)));
    assert_eq!(body["timestamp_ms"], 1_700_000_000_000_u64);
    analyzer.stop().await;
    bus.close().await;
}

async fn bad_messages_are_rejected_with_their_reason_and_others_are_analysed(bus: Bus) {
    let mut results = analyses(&bus).await;
    let mut rejections = rejected(&bus).await;
    let analyzer = Analyzer::start(&bus);
    let disks: Vec<_> = (0..2_000)
        .map(|i| format!(r#"{{"mount_point":"/{i:040}","total_bytes":1,"used_bytes":1}}"#))
        .collect();
    // This measure is within the size limit, but its analysis, with a level for each disk, is not.
    let grows = format!(r#"{{"cpu_percentage":1,"disks":[{}]}}"#, disks.join(","));
    assert!(grows.len() < MAX_BODY_BYTES);
    let bad: Vec<(&str, Vec<u8>, &str)> = vec![
        ("web.measure", b"not json".to_vec(), "does not parse"),
        ("web.measure", b"".to_vec(), "does not parse"),
        ("web.measure", b"{\"cpu_percentage\": \xff}".to_vec(), "does not parse"),
        ("web.measure", b"{}".to_vec(), "missing field `cpu_percentage`"),
        ("web.measure", br#"{"cpu_percentage": "80"}"#.to_vec(), "invalid type"),
        (
            "web.measure",
            format!(r#"{{"cpu_percentage": "{}"}}"#, "x".repeat(200_000)).into_bytes(),
            "invalid type",
        ),
        ("web.measure", br#"{"cpu_percentage": NaN}"#.to_vec(), "does not parse"),
        ("web.measure", br#"{"cpu_percentage": 1e999}"#.to_vec(), "out of range"),
        ("web.measure", br#"{"cpu_percentage": 100.1}"#.to_vec(), "cpu_percentage: 100.1"),
        ("web.measure", br#"{"cpu_percentage": 1, "host": "db"}"#.to_vec(), "speaks for host db"),
        ("web.measure", vec![b' '; MAX_BODY_BYTES + 1], "262145 bytes"),
        ("web.measure", grows.into_bytes(), "more than the 262144 allowed"),
        ("w%b.measure", br#"{"cpu_percentage": 1}"#.to_vec(), "'%'"),
        ("measure", br#"{"cpu_percentage": 1}"#.to_vec(), "does not end in .measure"),
    ];
    for (i, (key, body, _)) in bad.iter().enumerate() {
        publish(&bus, key, body.clone()).await;
        publish(&bus, "web.measure", format!(r#"{{"cpu_percentage": 1, "sequence": {i}}}"#)).await;
    }
    for i in 0..bad.len() as u64 {
        assert_eq!(next_analysis(&mut results).await.sequence, Some(i));
    }
    for (key, body, reason) in &bad {
        let delivery = next(&mut rejections).await;
        assert_eq!((&*delivery.topic, &*delivery.body), (*key, &body[..]), "unchanged");
        let rejection = delivery.rejection.expect("a reason");
        assert!(rejection.contains(reason), "{key}: {rejection}, wanted {reason}");
    }
    analyzer.stop().await;
    // Every measure was acknowledged, so none is delivered again.
    let mut measures = listen(&bus, Source::Measures).await;
    publish(&bus, "last.measure", "{}").await;
    assert_eq!(&*next(&mut measures).await.topic, "last.measure");
    bus.close().await;
}

async fn the_measures_of_a_killed_analyzer_are_delivered_again(bus: Bus) {
    const COUNT: u64 = 500;
    let mut results = analyses(&bus).await;
    for sequence in 0..COUNT {
        publish_sample(&bus, "web", sequence).await;
    }
    let first = Analyzer::start(&bus);
    let mut analysed = BTreeSet::from([next_analysis(&mut results).await.sequence]);
    first.kill().await;
    let second = Analyzer::start(&bus);
    while analysed.len() < COUNT as usize {
        analysed.insert(next_analysis(&mut results).await.sequence);
    }
    second.stop().await;
    bus.close().await;
}

async fn analyzers_share_a_burst_and_take_over_from_each_other(bus: Bus) {
    const HOSTS: u64 = 50;
    const SAMPLES: u64 = 100;
    let mut results = analyses(&bus).await;
    let (first, second) = (Analyzer::start(&bus), Analyzer::start(&bus));
    let burst = async {
        for sequence in 0..SAMPLES {
            let hosts = (0..HOSTS).map(|host| format!("host-{host}"));
            let published = hosts.map(|host| {
                let bus = bus.clone();
                async move { publish_sample(&bus, &host, sequence).await }
            });
            futures_util::future::join_all(published).await;
        }
    };
    let seen = async {
        let mut first = Some(first);
        let mut analysed = BTreeSet::new();
        while analysed.len() < (HOSTS * SAMPLES) as usize {
            let analysis = next_analysis(&mut results).await;
            assert_eq!(analysis.cpu_result, Level::High);
            analysed.insert((analysis.host, analysis.sequence));
            if analysed.len() > 1_000
                && let Some(first) = first.take()
            {
                first.kill().await;
            }
        }
        assert!(first.is_none(), "one of them was killed on the way");
    };
    tokio::join!(burst, seen);
    second.stop().await;
    bus.close().await;
}

async fn a_stop_leaves_no_analysis_without_its_acknowledgement(bus: Bus) {
    const COUNT: u64 = 300;
    let mut results = analyses(&bus).await;
    for sequence in 0..COUNT {
        publish_sample(&bus, "web", sequence).await;
    }
    let analyzer = Analyzer::start(&bus);
    let mut analysed = vec![next_analysis(&mut results).await.sequence];
    analyzer.stop().await;
    // The first analyzer acknowledged all that it published, so each analysis comes once, in order.
    let second = Analyzer::start(&bus);
    while analysed.len() < COUNT as usize {
        analysed.push(next_analysis(&mut results).await.sequence);
    }
    second.stop().await;
    assert_eq!(analysed, (0..COUNT).map(Some).collect::<Vec<_>>());
    bus.close().await;
}
