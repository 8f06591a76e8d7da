use resources_core::bus::{BusConfig, Message};
use resources_core::contract::{TargetStatus, Topic, TraceParent};
use serde_json::json;
use tokio::time::sleep;

use super::AlertingState::{Off, On, Unknown};
use super::*;

const SECOND: Duration = Duration::from_secs(1);

fn sign() -> SignOfLife {
    SignOfLife::new(SignOfLife::EVERY_MS, vec![TargetStatus::new("phone", "ntfy")])
}

async fn publish_sign(bus: &Bus, timestamp_ms: u64) {
    let body = json!({
        "hosts": [], "rules": [], "notifications": [], "known_since_ms": 0,
        "timestamp_ms": timestamp_ms, "sign_of_life": sign(),
    });
    let topic = Topic::new(Report::KEY).unwrap();
    let message = Message::json(topic, &body, timestamp_ms, TraceParent::begin()).unwrap();
    bus.publisher().publish_until_confirmed(&message).await.unwrap();
}

fn linked(now: Instant) -> Signs {
    let mut signs = Signs::default();
    signs.set_link(true, now);
    signs
}

#[test]
fn the_mistake_of_an_analyzer_is_shown_and_is_no_sign_of_life() {
    let now = Instant::now();
    let mut signs = linked(now);
    let mistakes = vec![FileMistake::new("thresholds", "line 3", "The old ones stay")];
    signs.receive_of_analyzer(mistakes.clone(), now);
    assert_eq!((signs.alerting().state, signs.alerting().mistakes), (Unknown, Some(mistakes)));
    signs.receive_of_analyzer(Vec::new(), now);
    assert_eq!(signs.alerting().mistakes, None);
}

#[test]
fn off_names_the_arrival_of_the_last_sign_and_keeps_its_targets() {
    let now = Instant::now();
    let mut signs = linked(now);
    signs.receive(sign(), now, 7);
    assert_eq!(
        signs.alerting(),
        Alerting { state: On, last_sign_ms: None, targets: sign().targets, mistakes: None }
    );
    signs.expire(now + 45 * SECOND);
    let off =
        Alerting { state: Off, last_sign_ms: Some(7), targets: sign().targets, mistakes: None };
    assert_eq!(signs.alerting(), off);
}

#[test]
fn without_the_broker_alerting_is_unknown_until_a_new_sign_or_the_wait_for_it() {
    let now = Instant::now();
    let mut signs = linked(now);
    signs.receive(sign(), now, 7);
    signs.set_link(false, now + SECOND);
    assert_eq!((signs.alerting().state, signs.due), (Unknown, None));
    signs.set_link(true, now + 100 * SECOND);
    assert_eq!((signs.alerting().state, signs.due), (Unknown, Some(now + 145 * SECOND)));
}

#[test]
fn a_break_of_the_link_does_not_end_off() {
    let now = Instant::now();
    let mut signs = linked(now);
    signs.expire(now + FIRST_SIGN);
    signs.set_link(false, now + 50 * SECOND);
    assert_eq!(signs.alerting().state, Unknown);
    signs.set_link(true, now + 51 * SECOND);
    assert_eq!(signs.alerting().state, Off);
}

#[test]
fn a_sign_that_arrives_just_before_the_link_is_up_counts() {
    let (now, mut signs) = (Instant::now(), Signs::default());
    signs.receive(sign(), now, 7);
    signs.set_link(true, now);
    assert_eq!(signs.alerting().state, On);
}

#[test]
fn a_server_that_was_frozen_does_not_blame_the_observer() {
    let now = Instant::now();
    let mut signs = linked(now);
    signs.receive(sign(), now, 7);
    signs.expire(now + 600 * SECOND);
    assert_eq!((signs.alerting().state, signs.due), (Unknown, Some(now + 645 * SECOND)));
}

#[tokio::test(start_paused = true)]
async fn alerting_is_off_within_a_minute_without_a_sign_whatever_the_clock_of_the_observer() {
    let (bus, stop) = (Bus::open(BusConfig::in_memory("test")), CancellationToken::new());
    let live = Arc::new(crate::live::tests::live(Duration::ZERO));
    let watching = tokio::spawn(watch_signs(bus.clone(), Arc::clone(&live), stop.clone()));
    let after = async |seconds| {
        sleep(seconds * SECOND).await;
        live.alerts(|board| board.alerting().state)
    };
    assert_eq!([after(44).await, after(2).await], [Unknown, Off], "it never started");
    for timestamp_ms in [now_ms() - 3_600_000, now_ms() + 3_600_000] {
        publish_sign(&bus, timestamp_ms).await;
        assert_eq!([after(1).await, after(43).await, after(2).await], [On, On, Off]);
    }
    stop.cancel();
    watching.await.unwrap().unwrap();
}

#[tokio::test(start_paused = true)]
async fn an_old_sign_in_the_stream_does_not_count_although_its_time_is_new() {
    let (bus, stop) = (Bus::open(BusConfig::in_memory("test")), CancellationToken::new());
    let live = Arc::new(crate::live::tests::live(Duration::ZERO));
    publish_sign(&bus, now_ms() + 2_000).await;
    // The age of a message in the stream follows the real clock.
    std::thread::sleep(SECOND + SECOND / 20);
    let watching = tokio::spawn(watch(bus, Arc::clone(&live), SECOND, stop.clone()));
    sleep(SECOND).await;
    assert_eq!(live.alerts(|board| board.alerting().state), Unknown);
    stop.cancel();
    watching.await.unwrap().unwrap();
}
