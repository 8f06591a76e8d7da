use std::cell::RefCell;
use std::ops::Range;

use resources_core::bus::Message;
use resources_core::service::now_ms;
use resources_core::test_support::{Nats, bus_config};
use resources_model::contract::{Topic, TraceParent};
use tokio::time::Instant;

use super::*;

/// A broker whose times are in seconds since the start of the test.
struct Scripted {
    started: Instant,
    full: &'static [(u64, u64)],
    stuck: Range<u64>,
    is_dedicated: bool,
}

impl Scripted {
    fn stuck_after(full: &'static [(u64, u64)]) -> Self {
        Self { started: Instant::now(), full, stuck: 100..u64::MAX, is_dedicated: true }
    }

    fn now(&self) -> u64 {
        self.started.elapsed().as_secs()
    }

    /// The times at which the watchdog restarts it within an hour.
    async fn restarts(self) -> Vec<u64> {
        let times = RefCell::new(Vec::new());
        let restart = async || {
            times.borrow_mut().push(self.now());
            Ok(())
        };
        timeout(Duration::from_hours(1), watch(&self, restart)).await.unwrap_err();
        times.take()
    }
}

impl Watched for Scripted {
    fn has_space(&self) -> bool {
        !self.full.iter().any(|(from, until)| (*from..*until).contains(&self.now()))
    }

    async fn stores_within(&self, time: Duration) -> bool {
        sleep(time).await;
        !self.stuck.contains(&self.now())
    }

    async fn is_dedicated(&self) -> Option<bool> {
        (!self.stuck.contains(&self.now())).then_some(self.is_dedicated)
    }

    fn advice(&self) -> String {
        String::new()
    }
}

#[tokio::test(start_paused = true)]
async fn a_stuck_broker_is_restarted_once_for_each_full_disk() {
    let broker = Scripted::stuck_after(&[(100, 106), (200, 201), (1_000, 2_000)]);
    assert_eq!(broker.restarts().await, [146, 241, 2_040]);
}

#[tokio::test(start_paused = true)]
async fn a_disk_that_fills_again_postpones_the_restart() {
    assert_eq!(Scripted::stuck_after(&[(100, 106), (120, 500)]).restarts().await, [540]);
}

#[tokio::test(start_paused = true)]
async fn a_broker_that_recovers_is_not_restarted() {
    let broker = Scripted { stuck: 100..130, ..Scripted::stuck_after(&[(100, 106)]) };
    assert!(broker.restarts().await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn missing_samples_without_a_full_disk_cause_no_restart() {
    assert!(Scripted::stuck_after(&[]).restarts().await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_broker_that_others_use_is_left_alone() {
    let stuck = || Scripted::stuck_after(&[(100, 106)]);
    assert!(Scripted { is_dedicated: false, ..stuck() }.restarts().await.is_empty());
    let early = Scripted { is_dedicated: false, full: &[(5, 9)], stuck: 5..u64::MAX, ..stuck() };
    assert!(early.restarts().await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_broker_that_started_on_a_full_disk_is_restarted() {
    let broker = Scripted { stuck: 0..u64::MAX, ..Scripted::stuck_after(&[(0, 10)]) };
    assert_eq!(broker.restarts().await, [50]);
}

/// A stuck queue of measures still delivers its backlog, while the other streams work.
#[tokio::test]
async fn real_broker_stores_only_if_analyses_outlast_a_backlog() {
    let stores = async |analyses_last: Duration| {
        let server = Nats::start();
        let broker = OwnBroker::new(bus_config(&server.url(), "resources"));
        let publish = async |topic: &str| {
            let (topic, trace) = (Topic::new(topic).unwrap(), TraceParent::begin());
            let message = Message { topic, body: "{}".into(), timestamp_ms: now_ms(), trace };
            let publisher = broker.bus.publisher();
            loop {
                publisher.publish_until_confirmed(&message).await.unwrap();
                sleep(POLL_INTERVAL).await;
            }
        };
        let analyzing = timeout(analyses_last, publish("web.analysis"));
        tokio::select! {
            stores = broker.stores_within(DRAIN_TIME * 3) => stores,
            _ = async { tokio::join!(analyzing, publish("web.alert")) } => unreachable!(),
        }
    };
    let outcomes = tokio::join!(stores(DRAIN_TIME / 2), stores(Duration::from_hours(1)));
    assert_eq!(outcomes, (false, true));
}
