//! Tests the alerts that browsers are sent.

use proptest::prelude::*;
use resources_model::contract::{Alert, AlertKind, AlertState};

use super::*;
use crate::alerts::Event;
use crate::client::View;

/// An event of the alert with this number; each alert has a host of its own.
fn alert(number: u64, state: AlertState) -> Event {
    let alert = Alert {
        id: number.to_string().into(),
        host: HostName::new(&format!("web-{number}")).unwrap(),
        resource: None,
        state,
        kind: AlertKind::Silent,
        level: None,
        percentage: None,
        details: None,
        repeat: None,
        since_ms: number,
        timestamp_ms: number,
    };
    Event::Alert(alert.into())
}

/// A dashboard that reads a snapshot, and then the journal.
struct Dashboard {
    view: View,
    cursor: u64,
}

impl Dashboard {
    fn join(live: &Live) -> Self {
        // Drop the cached snapshot, which would have fewer alerts.
        live.state().snapshot = None;
        let opening = live.snapshot();
        let mut view = View::default();
        view.read(&opening.text).unwrap();
        view.read(&opening.alerts.unwrap().text_for(Audience::Admin)).unwrap();
        Self { view, cursor: opening.cursor }
    }

    fn read_on(&mut self, live: &Live) {
        while let Next::Message(message) = live.next(self.cursor, None) {
            self.view.read(&message.text_for(Audience::Admin)).unwrap();
            self.cursor += 1;
        }
    }
}

#[derive(Debug, Clone)]
enum Step {
    Raise(u64),
    Clear(u64),
    Push,
    Join,
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        3 => (0..6_u64).prop_map(Step::Raise),
        2 => (0..6_u64).prop_map(Step::Clear),
        1 => Just(Step::Push),
        1 => Just(Step::Join),
    ];
    prop::collection::vec(step, 0..40)
}

proptest! {
    /// This holds whenever a dashboard connects, between any changes and messages.
    #[test]
    fn every_dashboard_ends_with_all_active_alerts(steps in steps()) {
        let live = live(Duration::ZERO);
        let mut dashboards = Vec::new();
        for step in steps.into_iter().chain([Step::Join, Step::Push]) {
            match step {
                Step::Raise(number) => {
                    live.change_alerts(|board| board.apply(alert(number, AlertState::Raised), 1));
                }
                Step::Clear(number) => {
                    live.change_alerts(|board| board.apply(alert(number, AlertState::Cleared), 1));
                }
                Step::Push => live.push_alerts(1),
                Step::Join => dashboards.push(Dashboard::join(&live)),
            }
        }
        let all = live.alerts(|board| board.snapshot(1));
        for dashboard in &mut dashboards {
            dashboard.read_on(&live);
            let shown = dashboard.view.alerts();
            prop_assert_eq!(&shown.active, &all.active);
            prop_assert_eq!((shown.count, shown.total), (all.count, all.total));
            prop_assert_eq!(&shown.hosts, &all.hosts);
        }
    }
}

#[test]
fn a_host_is_not_forgotten_until_its_alert_is_cleared() {
    let live = live(Duration::ZERO);
    for host in ["web-1", "web-2"] {
        live.receive_body(host, r#"{"cpu_result":"LOW"}"#, 5);
    }
    let known_after = |state| {
        live.change_alerts(|board| board.apply(alert(1, state), 6));
        live.forget_unseen_since(u64::MAX);
        live.fleet(|fleet| [fleet.has("web-1"), fleet.has("web-2")])
    };
    assert_eq!(known_after(AlertState::Raised), [true, false]);
    assert_eq!(known_after(AlertState::Cleared), [false, false]);
}

fn report(host: &str, expected_offline: bool) -> Event {
    let report = json!({
        "hosts": [host], "rules": [], "notifications": [], "known_since_ms": 0, "timestamp_ms": 1,
    });
    let settings = serde_json::from_value(json!({"expected_offline": expected_offline})).unwrap();
    Event::Report(serde_json::from_value(report).unwrap(), Some(settings))
}

#[tokio::test]
async fn a_host_that_is_often_switched_off_is_kept_and_is_off_while_samples_can_arrive() {
    let (live, _, _, pipeline) = live_with_states(Duration::ZERO);
    for (host, received_ms) in [("attic", 5), ("laptop", 5), ("running", now_ms() + 3_600_000)] {
        live.receive_body(host, r#"{"cpu_result":"LOW"}"#, received_ms);
        live.change_alerts(|board| board.apply(report(host, host != "attic"), 6));
    }
    let listed = || {
        live.forget_unseen_since(10);
        let body: Value = serde_json::from_slice(&live.hosts_json().unwrap()).unwrap();
        let hosts = body["hosts"].as_array().unwrap().iter();
        hosts.map(|host| json!([host["host"], host["off"]])).collect::<Value>()
    };
    assert_eq!(listed(), json!([["laptop", true], ["running", null]]));
    let mut has_metrics = Vec::new();
    live.each_host(|host| has_metrics.push(host.fields().is_some())).await;
    assert!(!has_metrics[0], "its last values are not exported as current");

    pipeline.send_replace(Pipeline::new(PipelineState::NoAnalyzer, 1));
    assert_eq!(listed()[0], json!(["laptop", null]));
    live.change_alerts(|board| board.apply(report("laptop", false), 7));
    assert_eq!(listed(), json!([["running", null]]));
}

#[tokio::test]
async fn a_host_that_is_often_switched_off_is_looked_up_in_history() {
    let live = live(Duration::ZERO);
    live.change_alerts(|board| board.apply(report("laptop", true), 6));
    assert_eq!(live.missing_hosts(), ["laptop".parse().unwrap()]);
    resources_core::test_support::in_time("the search begins", live.until_host_is_missing()).await;
}
