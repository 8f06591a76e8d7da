//! Tests that a measure is acknowledged only after its analysis was confirmed.

use std::collections::BTreeSet;
use std::time::Duration;

use resources_core::bus::{Bus, Subscription};
use resources_core::test_support::{ExclusiveNode, RabbitMq, eventually, open_bus};
use tokio::time::timeout;

use crate::support::{Analyzer, analyses, next_analysis, publish_sample};

const COUNT: u64 = 300;

/// The time after which container engines kill a process that was asked to stop.
const KILLED_AFTER: Duration = Duration::from_secs(10);

/// An allowance for a busy test host. A wait for the missing confirms would never end.
const SLACK: Duration = Duration::from_secs(20);

/// An analyzer with unacknowledged measures, while the broker accepts no message.
struct Stuck {
    bus: Bus,
    results: Subscription,
    analyzer: Analyzer,
    analyzer_bus: Bus,
}

impl Stuck {
    async fn new(broker: &RabbitMq, exchange: &str) -> Self {
        let bus = open_bus(&broker.url(), exchange);
        let results = analyses(&bus).await;
        for sequence in 0..COUNT {
            publish_sample(&bus, "web", sequence).await;
        }
        // Under a memory alarm the broker delivers messages, but accepts none.
        broker.set_memory_alarm(true);
        let analyzer_bus = open_bus(&broker.url(), exchange);
        let analyzer = Analyzer::start(&analyzer_bus);
        let queue = format!("{exchange}.measures");
        eventually("the analyzer holds every measure", async || {
            broker.count(&queue, "messages_unacknowledged") == Some(COUNT)
        })
        .await;
        Self { bus, results, analyzer, analyzer_bus }
    }
}

/// Ends the alarm, and checks that another analyzer processes all measures of the first one.
async fn another_analyzer_takes_over(broker: &RabbitMq, bus: Bus, mut results: Subscription) {
    broker.set_memory_alarm(false);
    let other = Analyzer::start(&bus);
    let mut analysed = BTreeSet::new();
    while analysed.len() < COUNT as usize {
        analysed.insert(next_analysis(&mut results).await.sequence);
    }
    other.stop().await;
    bus.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_measure_is_lost_while_the_broker_confirms_nothing() {
    let broker = ExclusiveNode::acquire();
    no_measure_is_acknowledged_without_a_confirm(&broker).await;
    a_stop_still_ends_in_time(&broker).await;
}

async fn no_measure_is_acknowledged_without_a_confirm(broker: &RabbitMq) {
    let Stuck { bus, results, analyzer, analyzer_bus } = Stuck::new(broker, "killed").await;
    analyzer.kill().await;
    eventually("every measure is back in the queue", async || {
        broker.count("killed.measures", "messages_ready") == Some(COUNT)
    })
    .await;
    another_analyzer_takes_over(broker, bus, results).await;
    analyzer_bus.close().await;
}

async fn a_stop_still_ends_in_time(broker: &RabbitMq) {
    let Stuck { bus, results, analyzer, analyzer_bus } = Stuck::new(broker, "stopped").await;
    let ended = async {
        analyzer.stop().await;
        analyzer_bus.close().await;
    };
    let limit = KILLED_AFTER + SLACK;
    timeout(limit, ended).await.expect("it ends before an engine would kill it");
    another_analyzer_takes_over(broker, bus, results).await;
}
