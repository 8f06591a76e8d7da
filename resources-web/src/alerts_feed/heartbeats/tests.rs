use resources_core::bus::{BusConfig, Message};
use resources_model::contract::{ChannelStatus, Topic, TraceParent};
use serde_json::json;
use tokio::time::sleep;

use super::AlertingState::{Off, On, Unknown};
use super::*;

const SECOND: Duration = Duration::from_secs(1);

fn heartbeat() -> Heartbeat {
    Heartbeat::new(Heartbeat::EVERY_MS, vec![ChannelStatus::new("phone", "ntfy")])
}

async fn publish_heartbeat(bus: &Bus, timestamp_ms: u64) {
    let body = json!({
        "hosts": [], "rules": [], "notifications": [], "known_since_ms": 0,
        "timestamp_ms": timestamp_ms, "sign_of_life": heartbeat(),
    });
    let topic = Topic::new(Report::KEY).unwrap();
    let message = Message::json(topic, &body, timestamp_ms, TraceParent::begin()).unwrap();
    bus.publisher().publish_until_confirmed(&message).await.unwrap();
}

fn linked(now: Instant) -> Heartbeats {
    let mut heartbeats = Heartbeats::default();
    heartbeats.set_link(true, now);
    heartbeats
}

#[test]
fn the_configuration_error_of_an_analyzer_is_shown_and_is_no_heartbeat() {
    let now = Instant::now();
    let mut heartbeats = linked(now);
    let mistakes = vec![ConfigError::new("thresholds", "line 3", "The old ones stay")];
    heartbeats.receive_analyzer_errors(mistakes.clone(), now);
    assert_eq!(
        (heartbeats.alerting().state, heartbeats.alerting().mistakes),
        (Unknown, Some(mistakes))
    );
    heartbeats.receive_analyzer_errors(Vec::new(), now);
    assert_eq!(heartbeats.alerting().mistakes, None);
}

#[test]
fn the_state_off_has_the_arrival_time_of_the_last_heartbeat_and_keeps_its_targets() {
    let now = Instant::now();
    let mut heartbeats = linked(now);
    heartbeats.receive(heartbeat(), now, 7);
    assert_eq!(
        heartbeats.alerting(),
        Alerting { state: On, targets: heartbeat().targets, ..Alerting::default() }
    );
    heartbeats.expire(now + 45 * SECOND);
    let off = Alerting {
        state: Off,
        last_sign_ms: Some(7),
        targets: heartbeat().targets,
        ..Alerting::default()
    };
    assert_eq!(heartbeats.alerting(), off);
}

#[test]
fn without_the_broker_alerting_is_unknown_until_a_new_heartbeat_or_the_wait_for_it() {
    let now = Instant::now();
    let mut heartbeats = linked(now);
    heartbeats.receive(heartbeat(), now, 7);
    heartbeats.set_link(false, now + SECOND);
    assert_eq!((heartbeats.alerting().state, heartbeats.due), (Unknown, None));
    heartbeats.set_link(true, now + 100 * SECOND);
    assert_eq!((heartbeats.alerting().state, heartbeats.due), (Unknown, Some(now + 145 * SECOND)));
}

#[test]
fn alerting_stays_off_after_an_outage_of_the_link() {
    let now = Instant::now();
    let mut heartbeats = linked(now);
    heartbeats.expire(now + FIRST_HEARTBEAT_TIMEOUT);
    heartbeats.set_link(false, now + 50 * SECOND);
    assert_eq!(heartbeats.alerting().state, Unknown);
    heartbeats.set_link(true, now + 51 * SECOND);
    assert_eq!(heartbeats.alerting().state, Off);
}

#[test]
fn a_heartbeat_that_arrives_just_before_the_link_is_up_counts() {
    let (now, mut heartbeats) = (Instant::now(), Heartbeats::default());
    heartbeats.receive(heartbeat(), now, 7);
    heartbeats.set_link(true, now);
    assert_eq!(heartbeats.alerting().state, On);
}

#[test]
fn a_server_that_was_frozen_does_not_blame_the_observer() {
    let now = Instant::now();
    let mut heartbeats = linked(now);
    heartbeats.receive(heartbeat(), now, 7);
    heartbeats.expire(now + 600 * SECOND);
    assert_eq!((heartbeats.alerting().state, heartbeats.due), (Unknown, Some(now + 645 * SECOND)));
}

#[tokio::test(start_paused = true)]
async fn alerting_is_off_within_a_minute_without_a_heartbeat_whatever_the_clock_of_the_observer() {
    let (bus, stop) = (Bus::open(BusConfig::in_memory("test")), CancellationToken::new());
    let live = Arc::new(crate::live::tests::live(Duration::ZERO));
    let watching = tokio::spawn(watch_heartbeats(bus.clone(), Arc::clone(&live), stop.clone()));
    let after = async |seconds| {
        sleep(seconds * SECOND).await;
        live.alerts(|board| board.alerting().state)
    };
    assert_eq!([after(44).await, after(2).await], [Unknown, Off], "it never started");
    for timestamp_ms in [now_ms() - 3_600_000, now_ms() + 3_600_000] {
        publish_heartbeat(&bus, timestamp_ms).await;
        assert_eq!([after(1).await, after(43).await, after(2).await], [On, On, Off]);
    }
    stop.cancel();
    watching.await.unwrap().unwrap();
}

#[tokio::test(start_paused = true)]
async fn an_old_heartbeat_in_the_stream_does_not_count_although_its_time_is_new() {
    let (bus, stop) = (Bus::open(BusConfig::in_memory("test")), CancellationToken::new());
    let live = Arc::new(crate::live::tests::live(Duration::ZERO));
    publish_heartbeat(&bus, now_ms() + 2_000).await;
    // The age of a message in the stream follows the real clock.
    std::thread::sleep(SECOND + SECOND / 20);
    let watching = tokio::spawn(watch(bus, Arc::clone(&live), SECOND, stop.clone()));
    sleep(SECOND).await;
    assert_eq!(live.alerts(|board| board.alerting().state), Unknown);
    stop.cancel();
    watching.await.unwrap().unwrap();
}
