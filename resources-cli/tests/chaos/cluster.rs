//! Tests a RabbitMQ cluster that loses nodes: first each in turn, starting with the leader of the
//! measures queue, and then two together.

use std::time::Duration;

use resources_core::service::now_ms;
use tokio::time::Instant;

use super::ALONE;
use super::faults::{Span, say};
use super::present::{OpenDashboard, SLACK_MS};
use super::settings::Settings;
use super::stage::Stage;

/// Nodes of the cluster.
const NODES: usize = 3;

/// How long a node is down. It is much longer than anything may wait for a node to return.
const DOWNTIME: Duration = Duration::from_secs(20);

/// The highest allowed age of a host's newest sample in the dashboard while one node is down.
const OLDEST_MS: u64 = 5_000;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "starts three brokers; `make chaos CHAOS_CLUSTER=1` runs it"]
async fn a_cluster_that_loses_nodes_loses_no_sample() {
    let _alone = ALONE.lock().await;
    let settings = Settings { nodes: NODES, ..Settings::from_environment() };
    let mut stage = Stage::start(&settings).await;
    let end = Instant::now() + settings.duration;
    let mut outages = 0;
    while Instant::now() < end {
        lose_each(&mut stage).await;
        lose_two(&mut stage).await;
        outages += 1;
    }
    let pipeline = stage.finish().await.pipeline;
    assert!(pipeline >= outages, "{pipeline} alerts for all hosts in {outages} outages");
}

/// Kills one node after another, preferring the leader of the measures queue unless it was killed
/// before.
async fn lose_each(stage: &mut Stage) {
    let mut lost = Vec::new();
    while lost.len() < NODES {
        let numbers = stage.broker.rabbitmq().leader_first().await;
        let next = numbers.into_iter().find(|number| !lost.contains(number));
        let number = next.expect("one is left");
        lose_one(stage, number).await;
        lost.push(number);
    }
}

/// Losing one node must go unnoticed: no alert is raised, and the dashboard stays up to date.
async fn lose_one(stage: &mut Stage, number: usize) {
    let mut dashboard = OpenDashboard::up_to_date(stage).await;
    let lose = async {
        stage.broker.rabbitmq().lose(&[number], DOWNTIME).await;
        stage.broker.rabbitmq().be_whole().await;
    };
    let (oldest_ms, host) = dashboard.oldest_during(lose).await;
    say(&format_args!(
        "node {number} was killed for {DOWNTIME:?}: the newest sample of {host} was {oldest_ms} ms old"
    ));
    assert!(oldest_ms <= OLDEST_MS + SLACK_MS, "{host} was {oldest_ms} ms behind");
}

/// Without a majority the cluster accepts nothing until a node is back.
async fn lose_two(stage: &mut Stage) {
    let from_ms = now_ms();
    let numbers = stage.broker.rabbitmq().leader_first().await;
    stage.broker.rabbitmq().lose(&numbers[..2], DOWNTIME).await;
    stage.broker.rabbitmq().be_whole().await;
    stage.faults.push(Span::since(from_ms));
    say(&format_args!("two nodes were killed for {DOWNTIME:?}"));
}
