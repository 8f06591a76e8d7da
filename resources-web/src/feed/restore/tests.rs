use resources_core::bus::{Bus, BusConfig, Link, LinkState, Message};
use resources_core::test_support::{eventually, in_time};
use resources_history::{Limits, Location, Recording};
use resources_model::contract::{Topic, TraceParent};
use serde_json::{Value, json};
use tokio::sync::watch;

use super::*;
use crate::alerts::Board;
use crate::fleet::Fleet;
use crate::live::States;
use crate::protocol::{Pipeline, PipelineState};

async fn publish(bus: &Bus, topic: &str, body: Value) {
    let topic = Topic::new(topic).unwrap();
    let message = Message::json(topic, &body, now_ms(), TraceParent::begin()).unwrap();
    bus.publisher().publish_until_confirmed(&message).await.unwrap();
}

#[tokio::test]
async fn offline_hosts_are_shown_until_history_finds_that_they_were_removed() {
    let dir = tempfile::tempdir().unwrap();
    let location = Location::File(dir.path().join("history.sqlite"));
    let limits = Limits { max_hosts: 10, ..Limits::default() };
    let (recording, history) = Recording::open(&location, limits).unwrap();
    let (bus, stop) = (Bus::open(BusConfig::in_memory("test")), CancellationToken::new());
    let recording = tokio::spawn(recording.run(bus.clone(), Arc::default(), stop.clone()));
    let states = States {
        link: watch::channel(Link { state: LinkState::Up, since_ms: 1 }).1,
        history: history.state(),
        pipeline: watch::channel(Pipeline::new(PipelineState::Flowing, 1)).1,
    };
    // There is no feed, as if the removal were too old for the replay.
    let live = Live::new(10, Duration::ZERO, "", Board::default(), states);
    let reader = history.reader().unwrap();
    let count = async |is_last| {
        restore(reader, &live, Duration::from_secs(24 * 3_600), is_last).await.unwrap();
        live.fleet(Fleet::len)
    };

    let hour_ago_ms = now_ms() - 3_600_000;
    let mut analysis = json!({
        "host": "a", "timestamp_ms": hour_ago_ms, "cpu_percentage": 1, "cpu_result": "LOW",
        "level": "LOW", "system": {"os": "Debian"}, "labels": {"role": "db"},
    });
    publish(&bus, "a.analysis", analysis.clone()).await;
    // Like most samples, the last one has no labels.
    analysis["timestamp_ms"] = (hour_ago_ms + 1).into();
    for name in ["system", "labels"] {
        analysis.as_object_mut().unwrap().remove(name);
    }
    publish(&bus, "a.analysis", analysis).await;
    let detail = |host: &str| live.fleet(|fleet| fleet.detail(host, 0)).map(|(_, detail)| detail);
    eventually("its last sample is shown with its labels", async || {
        count(false).await == 1
            && detail("a").is_some_and(|detail| {
                detail.received_ms == Some(hour_ago_ms + 1) && detail.labels.is_some()
            })
    })
    .await;
    publish(&bus, "a.removal", json!({"host": "a", "timestamp_ms": hour_ago_ms + 1})).await;
    eventually("it is gone", async || count(false).await == 0).await;

    let ahead = json!({
        "host": "b", "timestamp_ms": now_ms() + 120_000, "cpu_percentage": 1,
        "cpu_result": "LOW", "level": "LOW",
    });
    publish(&bus, "b.analysis", ahead).await;
    eventually("one whose clock was ahead is shown", async || count(true).await == 1).await;
    assert!(detail("b").unwrap().received_ms <= Some(now_ms() - RECENT_MS), "it is not alive");
    stop.cancel();
    in_time("history ends", recording).await.unwrap().unwrap();
}
