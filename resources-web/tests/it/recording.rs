//! Tests that analyses are stored in history while the live view shows them.

use std::path::Path;

use resources_core::bus::Bus;
use resources_core::service::now_ms;
use resources_core::test_support::{eventually, in_time, open_bus, shared_broker, unique_exchange};
use resources_history::HistoryState;
use resources_model::contract::Analysis;
use rusqlite::Connection;

use crate::dashboard::{Dashboard, analysis, publish};
use crate::program::Program;

fn analysis_now(host: &str, sequence: u64) -> Analysis {
    Analysis { timestamp_ms: now_ms(), ..analysis(host, sequence, 1.0) }
}

/// How many samples of a host are in history; none before there are tables.
pub(crate) fn counted(file: &Path, host: &str) -> i64 {
    let count = resources_history::stored_samples(file, host).unwrap_or(0);
    count.cast_signed()
}

#[tokio::test]
async fn a_restarted_dashboard_continues_its_history() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let history = ["--history", file.to_str().unwrap()];
    let first = Dashboard::start(&history).await;
    let mut last_ms = 0;
    for sequence in 0..5 {
        let sample = analysis_now("a", sequence);
        last_ms = sample.timestamp_ms;
        first.publish(&sample).await;
    }
    first.connect().await.until("a", last_ms).await;
    let bus = first.stop().await;
    // Published while no dashboard runs. The first one is a duplicate.
    for sequence in 4..10 {
        publish(&bus, &analysis_now("a", sequence)).await;
    }
    let second = Dashboard::start_over(bus, &history).await;
    second.publish(&analysis_now("a", 10)).await;
    eventually("all is in history", async || counted(&file, "a") == 11).await;
    second.stop().await;
}

#[tokio::test]
async fn a_restarted_dashboard_shows_hosts_that_were_offline_before() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let history = ["--history", file.to_str().unwrap()];
    let first = Dashboard::start(&history).await;
    let hour_ms = 3_600_000;
    let sampled_ago =
        |host, ago_ms| Analysis { timestamp_ms: now_ms() - ago_ms, ..analysis(host, 0, 41.5) };
    let died = sampled_ago("died", 20 * hour_ms);
    first.publish(&died).await;
    first.publish(&sampled_ago("forgotten", 25 * hour_ms)).await;
    eventually("both are in history", async || {
        counted(&file, "died") == 1 && counted(&file, "forgotten") == 1
    })
    .await;
    first.stop().await;

    // Use another bus, whose stream lacks these hosts, as it would after a day.
    let second = Dashboard::start(&history).await;
    let hosts = async || second.get("/api/v1/hosts").await.json()["hosts"].take();
    eventually("it is shown", async || hosts().await[0].is_object()).await;
    let hosts = hosts().await;
    assert_eq!(hosts.as_array().unwrap().len(), 1, "{hosts}");
    assert_eq!((&hosts[0]["host"], &hosts[0]["cpu_percentage"]), (&"died".into(), &41.5.into()));
    assert_eq!(hosts[0]["received_ms"], died.timestamp_ms, "it does not look alive");
    second.stop().await;
}

#[tokio::test]
async fn the_live_view_continues_while_history_cannot_be_written() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let dashboard = Dashboard::start(&["--history", file.to_str().unwrap()]).await;
    let other = Connection::open(&file).unwrap();
    other.execute_batch("BEGIN IMMEDIATE").unwrap();
    let mut browser = dashboard.connect().await;
    let sample = analysis_now("a", 0);
    dashboard.publish(&sample).await;
    browser.until("a", sample.timestamp_ms).await;
    let state = dashboard.history.state();
    let mut lagging = state.clone();
    lagging.wait_for(|state| matches!(state, HistoryState::Lagging { .. })).await.unwrap();
    let sample = analysis_now("a", 1);
    dashboard.publish(&sample).await;
    browser.until("a", sample.timestamp_ms).await;
    assert_eq!(counted(&file, "a"), 0);

    other.execute_batch("COMMIT").unwrap();
    eventually("it caught up", async || counted(&file, "a") == 2).await;
    eventually("it says so", async || *state.borrow() == HistoryState::On).await;
    dashboard.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_program_killed_repeatedly_counts_every_sample_once() {
    const SAMPLES: u64 = 3_000;
    const KILLS: u64 = 4;
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let url = tokio::task::spawn_blocking(shared_broker).await.unwrap();
    let exchange = unique_exchange();
    let bus = open_bus(url, &exchange);
    let start = || Program::start(url, &exchange, &file);

    let mut program = start();
    for part in 0..KILLS {
        let sequences = part * SAMPLES / KILLS..(part + 1) * SAMPLES / KILLS;
        let half = sequences.start + SAMPLES / KILLS / 2;
        publish_with_duplicates(&bus, sequences.start..half).await;
        eventually("something is written", async || counted(&file, "a") > 0).await;
        let before = counted(&file, "a");
        let more = tokio::spawn({
            let bus = bus.clone();
            async move { publish_with_duplicates(&bus, half..sequences.end).await }
        });
        eventually("more is written", async || counted(&file, "a") > before).await;
        // Killed in the middle of a batch, while more is published.
        drop(program);
        program = start();
        in_time("all is published", more).await.unwrap();
    }
    let all = i64::try_from(SAMPLES).unwrap();
    eventually("all is in history", async || counted(&file, "a") >= all).await;
    publish(&bus, &analysis_now("last", 0)).await;
    eventually("the last is in history", async || counted(&file, "last") == 1).await;
    assert_eq!(counted(&file, "a"), all);
    drop(program);
    in_time("the bus closes", bus.close()).await;
}

/// Publishes the samples, every tenth of them twice, and repeats some much older ones.
async fn publish_with_duplicates(bus: &Bus, sequences: std::ops::Range<u64>) {
    for sequence in sequences {
        publish(bus, &analysis_now("a", sequence)).await;
        if sequence % 10 == 0 {
            publish(bus, &analysis_now("a", sequence)).await;
            publish(bus, &analysis_now("a", sequence / 2)).await;
        }
    }
}
