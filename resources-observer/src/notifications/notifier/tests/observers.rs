//! Tests the alert about a second observer.

use resources_model::alert_subject::hub_host;
use serde_json::json;

use super::resend::{Stage, hook};
use super::*;

/// Reads heartbeats at half their period: our own for `o`, and another observer's for `x`. A `-` is
/// a minute without any. Returns whether the alert is raised afterwards.
fn read(stage: &mut Stage, senders: &str) -> bool {
    for sender in senders.chars() {
        stage.now_ms += if sender == '-' { 60_000 } else { Heartbeat::EVERY_MS / 2 };
        let heartbeat = match sender {
            'o' => stage.notifier.take_heartbeat(),
            'x' => Heartbeat::new(Heartbeat::EVERY_MS, Vec::new()),
            _ => continue,
        };
        stage.notifier.evaluate_observers(&heartbeat, stage.now_ms);
    }
    stage.notifier.triage.episodes.raised_of(&hub_host()).next().is_some()
}

#[test]
fn a_second_observer_is_reported_once_until_it_stops() {
    let mut stage = Stage::new(&hook("one"));
    assert!(read(&mut stage, "oxox"));
    assert!(read(&mut stage, "oxox---o"), "an outage of the broker says nothing");
    assert_eq!(stage.calls().len(), 1);
    assert!(!read(&mut stage, "ooooo"));
    assert_eq!(stage.calls().len(), 1);
}

#[test]
fn a_predecessor_is_no_second_observer() {
    let mut stage = Stage::new(&hook("one"));
    read(&mut stage, "xxxxxoxooooooooxo");
    assert!(stage.calls().is_empty());
}

#[test]
fn the_observer_that_stays_clears_the_alert_of_the_other() {
    let mut stage = Stage::new(&hook("one"));
    let fields = json!({"host": Alert::PIPELINE, "resource": "hub-observers", "kind": "failed"});
    stage.notifier.receive_direct((resend::alert("theirs", 1, fields), None), 1);
    assert!(read(&mut stage, "oxoxox"));
    assert!(stage.notifier.hub.alerts.raised().is_empty());
    assert!(!read(&mut stage, "ooooooo"));
}
