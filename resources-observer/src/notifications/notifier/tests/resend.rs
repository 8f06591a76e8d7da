//! Tests receivers that refuse alerts, are new or need alerts again, and the alerts about the hub.

use resources_model::contract::{AlertKind, EndReason};
use serde_json::json;

use super::*;
use crate::notifications::delivery::ResendPolicy;
use crate::notifications::notification::ListedAlert;

pub(super) const MINUTE_MS: u64 = 60_000;

/// The TOML of a channel with a route of its own.
pub(super) fn channel(name: &str, kind: &str, filter: &str) -> String {
    let keys = match kind {
        "exec" => "command = ['true']",
        "pagerduty" => "key = '0123456789abcdef0123456789abcdef'",
        _ => "url = 'http://127.0.0.1:1/'",
    };
    let filter = if filter.is_empty() { String::new() } else { format!("where = '{filter}'") };
    format!(
        "[reaction.{name}]\ntype = '{kind}'\n{keys}\n[[route]]\n{filter}\nto = ['{name}']\n\
         group = '0s'\n"
    )
}

pub(super) fn hook(name: &str) -> String {
    channel(name, "webhook", "")
}

/// An alert of the host `db` about the resource `id`, unless `fields` say otherwise.
pub(super) fn alert(id: &str, at_ms: u64, fields: serde_json::Value) -> AlertMessage {
    let mut alert = json!({
        "id": id, "host": "db", "resource": id, "kind": "level", "state": "raised",
        "since_ms": at_ms, "timestamp_ms": at_ms,
    });
    alert.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    serde_json::from_value(alert).unwrap()
}

/// A message of the stream of alerts.
pub(super) fn delivery(topic: &str, body: &impl serde::Serialize) -> Delivery {
    (&Message::json(Topic::new(topic).unwrap(), body, 1, TraceParent::begin()).unwrap()).into()
}

/// A notifier whose receivers respond at once.
pub(super) struct Stage {
    dir: tempfile::TempDir,
    pub(super) notifier: Notifier,
    pub(super) now_ms: u64,
    /// The names of the channels that refuse everything, and the ids of alerts that all refuse.
    pub(super) refused: Vec<&'static str>,
    pub(super) resend_policy: ResendPolicy,
}

impl Stage {
    pub(super) fn new(rules: &str) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let notifier = open(&dir.path().join("state"), rules);
        Self {
            dir,
            notifier,
            now_ms: 1,
            refused: Vec::new(),
            resend_policy: ResendPolicy::AfterPause,
        }
    }

    /// Runs `sql` on the state while no notifier has it open.
    fn restart_after(&mut self, sql: &str, rules: &str) {
        self.notifier.store().unwrap();
        self.notifier = Notifier::open(config(""), &Location::Memory, 0).unwrap();
        let path = self.dir.path().join("state");
        rusqlite::Connection::open(&path).unwrap().execute_batch(sql).unwrap();
        self.notifier = Notifier::open(config(rules), &Location::File(path), self.now_ms).unwrap();
    }

    pub(super) fn restart(&mut self, rules: &str) {
        self.restart_after("", rules);
    }

    pub(super) fn receive(&mut self, id: &str, fields: serde_json::Value) {
        self.notifier.receive_direct((alert(id, self.now_ms, fields), None), self.now_ms);
    }

    pub(super) fn raise(&mut self, id: &str) {
        self.receive(id, json!({}));
    }

    /// Waits, and returns every attempt until nothing is left to send, in the form `channel alert
    /// [reason] [note] [refused]`.
    pub(super) fn calls_after(&mut self, wait_ms: u64) -> Vec<String> {
        self.now_ms += wait_ms;
        let mut calls = Vec::new();
        loop {
            self.notifier.tick(self.now_ms);
            let outgoing = self.notifier.take_notifications();
            if outgoing.is_empty() {
                return calls;
            }
            for (receiver, InFlight { notification, .. }) in outgoing {
                let mut undelivered = Undelivered {
                    resend_policy: self.resend_policy,
                    cause: "400".into(),
                    ..Default::default()
                };
                for (at, ListedAlert { alert, .. }) in notification.alerts.iter().enumerate() {
                    let is_own = alert.id.starts_with("reactions-");
                    let own = alert.resource.as_deref().unwrap_or("pipeline");
                    let name = if is_own { own } else { &alert.id };
                    let mut call = format!("{} {name}", notification.channel);
                    call.extend(alert.end_reason().map(|reason| format!(" {reason:?}")));
                    call.extend(alert.note.as_ref().map(|note| format!(" ({note})")));
                    if self.refused.iter().any(|it| [name, &notification.channel].contains(it)) {
                        undelivered.listed.insert(at);
                        call += " refused";
                    }
                    calls.push(call);
                }
                let undelivered = (!undelivered.listed.is_empty()).then_some(&undelivered);
                self.notifier.record_settled(receiver, &notification.id, undelivered, self.now_ms);
            }
            assert!(calls.len() < 100, "a loop: {calls:?}");
        }
    }

    pub(super) fn calls(&mut self) -> Vec<String> {
        self.calls_after(0)
    }
}

pub(super) const NONE: [&str; 0] = [];

#[test]
fn a_refused_alert_is_sent_again_after_growing_pauses_until_it_is_taken() {
    let mut stage = Stage::new(&hook("one"));
    stage.refused = vec!["one"];
    stage.raise("a");
    assert_eq!(stage.calls(), ["one a refused"]);
    assert_eq!(stage.calls_after(29_000), NONE);
    assert_eq!(stage.calls_after(1_000), ["one a refused"]);
    stage.refused.clear();
    assert_eq!(stage.calls_after(59_000), NONE);
    assert_eq!(stage.calls_after(1_000), ["one a"]);
    assert_eq!(stage.calls_after(600 * MINUTE_MS), NONE);
}

#[test]
fn a_service_that_wants_no_retry_gets_the_alert_after_a_start_a_success_or_an_hour() {
    for way in ["start", "success", "hour"] {
        let mut stage = Stage::new(&hook("one"));
        (stage.refused, stage.resend_policy) = (vec!["one"], ResendPolicy::Seldom);
        stage.raise("a");
        stage.calls();
        stage.refused.clear();
        assert_eq!(stage.calls_after(59 * MINUTE_MS), NONE);
        match way {
            "start" => stage.restart(&hook("one")),
            "success" => stage.raise("b"),
            _ => stage.now_ms += MINUTE_MS,
        }
        assert_eq!(stage.calls().last().unwrap(), "one a", "{way}");
    }
}

#[test]
fn a_channel_that_is_added_gets_the_raised_alerts_and_their_ends() {
    let mut stage = Stage::new(&hook("one"));
    stage.raise("a");
    assert_eq!(stage.calls(), ["one a"]);
    let rules = hook("one") + &hook("two") + &channel("other", "webhook", "host=web");
    stage.restart(&rules);
    assert_eq!(stage.calls(), ["two a"]);
    stage.restart(&rules);
    assert_eq!(stage.calls(), NONE);
    stage.receive("a", json!({"state": "cleared"}));
    assert_eq!(stage.calls(), ["one a Recovered", "two a Recovered"]);
}

#[test]
fn an_upgrade_sends_an_alert_only_to_channels_that_lack_it() {
    let rules = hook("one") + &channel("once", "webhook", "state=raised");
    let edit = |table: &str, path: &str| {
        format!(
            "UPDATE {table} SET state = CAST(json_remove(CAST(state AS TEXT), '{path}') AS BLOB);"
        )
    };
    let format_2 = edit("outboxes", "$.status") + "DROP TABLE incidents; DROP TABLE own_alerts;";
    let format_1 = format_2.clone() + &edit("episodes", "$.beginnings");
    for sql in [format_1 + "PRAGMA user_version = 1", format_2 + "PRAGMA user_version = 2"] {
        let mut stage = Stage::new(&rules);
        stage.raise("a");
        assert_eq!(stage.calls(), ["once a", "one a"]);
        let more = rules.clone() + &hook("two");
        stage.restart_after(&sql, &more);
        assert_eq!(stage.calls(), ["two a"], "{sql}");
        stage.restart(&more);
        assert_eq!(stage.calls(), NONE, "{sql}");
    }
}

#[test]
fn a_channel_that_keeps_failing_is_an_alert_through_the_others_until_it_works() {
    let others = channel("chat", "webhook", "host=web") + &channel("fix", "exec", "host=web");
    let rules = hook("phone") + &others;
    let mut stage = Stage::new(&rules);
    let passing = FailedAttempt { cause: "503".into(), is_lasting: false };
    stage.notifier.record_failure(2, &passing, 1);
    assert_eq!(stage.calls_after(5), NONE, "a passing failure is no alert");
    stage.refused = vec!["phone"];
    stage.raise("a");
    assert_eq!(stage.calls(), ["phone a refused", "chat notification:phone (400)"]);
    let published = stage.notifier.unpublished().unwrap().clone();
    AlertMessage::decode("resources.pipeline.alert", &serde_json::to_vec(&published).unwrap())
        .unwrap();
    stage.notifier.confirm(&published);
    stage.notifier.receive_direct((published, None), stage.now_ms);
    stage.restart(&rules);
    assert_eq!(stage.calls(), ["phone a refused"], "neither its copy nor a start repeats it");
    let status = stage.notifier.receivers.statuses().pop().unwrap();
    assert_eq!((&*status.name, &*status.kind), ("phone", "webhook"));
    assert_eq!((status.failing_since_ms, status.last_failure.as_deref()), (Some(1), Some("400")));
    stage.refused.clear();
    assert_eq!(stage.calls_after(MINUTE_MS), ["phone a", "chat notification:phone Recovered"]);
    let status = stage.notifier.receivers.statuses().pop().unwrap();
    assert_eq!((status.failing_since_ms, status.last_success_ms), (None, Some(stage.now_ms)));
    assert_eq!(stage.notifier.unpublished().unwrap().reason, Some(EndReason::Recovered));
}

#[test]
fn a_route_of_the_dashboard_does_not_take_the_alert_about_a_failure_from_the_operator() {
    let from_dashboard = hook("page").replace("[[route]]", "of_page = true\n[[route]]");
    let mut stage =
        Stage::new(&(from_dashboard + &hook("phone") + &channel("ops", "webhook", "host=web")));
    stage.refused = vec!["phone"];
    stage.raise("a");
    let calls = stage.calls();
    for expected in ["page notification:phone (400)", "ops notification:phone (400)"] {
        assert!(calls.iter().any(|call| call == expected), "{calls:?}");
    }
}

#[test]
fn deleting_a_failing_channel_clears_its_alert() {
    let mut stage = Stage::new(&(hook("chat") + &hook("phone")));
    stage.refused = vec!["phone"];
    stage.raise("a");
    stage.calls();
    stage.restart(&hook("chat"));
    assert_eq!(stage.calls(), ["chat notification:phone RuleRemoved"]);
}

#[test]
fn two_failing_channels_reach_a_third_and_cause_no_loop() {
    let mut stage = Stage::new(&(hook("a") + &hook("b") + &channel("c", "webhook", "host=web")));
    stage.refused = vec!["a", "b"];
    stage.receive("x", json!({}));
    let calls = stage.calls();
    for expected in ["c notification:a (400)", "c notification:b (400)"] {
        assert_eq!(calls.iter().filter(|call| *call == expected).count(), 1, "{calls:?}");
    }
    assert!(!calls.iter().any(|call| call.starts_with("a notification:a")), "{calls:?}");
}

#[test]
fn an_alert_that_is_refused_for_its_content_causes_no_loop() {
    let mut stage = Stage::new(&(hook("a") + &hook("b")));
    stage.refused = vec!["poison"];
    stage.raise("poison");
    stage.calls();
    assert!(stage.notifier.receivers.statuses().iter().all(|it| it.failing_since_ms.is_none()));
    assert_eq!(stage.calls_after(MINUTE_MS), ["a poison refused", "b poison refused"]);
}

#[test]
fn one_failing_address_makes_an_email_channel_fail() {
    let rules = "[reaction.mail]\ntype = 'email'\nserver = 'a.example'\nfrom = 'a@b.c'\n\
                 to = ['b@b.c', 'c@b.c']\n[[route]]\nto = ['mail']";
    let mut notifier = Stage::new(rules).notifier;
    notifier.record_failure(1, &FailedAttempt { cause: "full".into(), is_lasting: true }, 5);
    notifier.record_failure(0, &FailedAttempt { cause: "busy".into(), is_lasting: false }, 6);
    notifier.receivers[0].status.record_success(7);
    assert!(notifier.take_status_change() && !notifier.take_status_change());
    let [status] = &*notifier.receivers.statuses() else { panic!("one status for each reaction") };
    assert_eq!((status.last_success_ms, status.failing_since_ms), (Some(7), Some(5)));
    assert_eq!(status.last_failure.as_deref(), Some("c@b.c: full"));
}

#[test]
fn a_failure_names_the_email_address_whatever_the_receivers_key_says() {
    let rules = "[reaction.mail]\ntype = 'email'\nserver = 'a.example'\nfrom = 'a@b.c'\n\
                 to = ['b@b.c']\n[[route]]\nto = ['mail']";
    for key in ["b@b.c by mail", "mail to somebody else"] {
        let mut reworded = Arc::into_inner(config(rules)).unwrap();
        reworded.receivers[0].key = key.into();
        let mut notifier = Notifier::open(Arc::new(reworded), &Location::Memory, 0).unwrap();
        notifier.record_failure(0, &FailedAttempt { cause: "full".into(), is_lasting: true }, 5);
        let statuses = notifier.receivers.statuses();
        assert_eq!(statuses[0].last_failure.as_deref(), Some("b@b.c: full"), "{key}");
    }
}

#[test]
fn a_channel_alert_from_a_lost_state_is_cleared() {
    let mut notifier = Notifier::open(config(""), &Location::Memory, 100).unwrap();
    for (id, at_ms) in [("reactions-lost", 50), ("reactions-of-another-observer", 150)] {
        let alert = json!({
            "id": id, "host": Alert::PIPELINE, "resource": format!("notification:{id}"),
            "kind": "failed", "state": "raised", "since_ms": at_ms, "timestamp_ms": at_ms,
        });
        notifier.receive_direct((serde_json::from_value(alert).unwrap(), None), 200);
    }
    notifier.clear_orphans(200);
    let end = notifier.unpublished().unwrap().clone();
    assert_eq!((&*end.id, end.reason), ("reactions-lost", Some(EndReason::Forgotten)));
    notifier.confirm(&end);
    assert_eq!(notifier.unpublished(), None);
}

#[test]
fn a_broker_that_is_down_is_one_alert_with_its_cause() {
    let away = |stage: &mut Stage, wait_ms| {
        stage.now_ms += wait_ms;
        stage.notifier.evaluate_broker(BrokerState::Problem("away".into()), Some(40), stage.now_ms);
    };
    let mut stage = Stage::new(&hook("one"));
    away(&mut stage, 0);
    let kind = AlertKind::Pipeline;
    stage.receive("engine", json!({"host": Alert::PIPELINE, "resource": null, "kind": kind}));
    away(&mut stage, 100);
    assert_eq!(stage.calls(), ["one engine (away)"]);
    let end = json!({"host": Alert::PIPELINE, "resource": null, "kind": kind, "state": "cleared"});
    stage.receive("engine", end);
    away(&mut stage, 1);
    assert_eq!(stage.calls(), ["one engine Recovered"], "one link may return later");

    // An engine without hosts raises no alert, so the notifier does.
    let mut stage = Stage::new(&hook("one"));
    away(&mut stage, 0);
    away(&mut stage, 39);
    assert_eq!(stage.calls(), NONE);
    away(&mut stage, 1);
    assert_eq!(stage.calls(), ["one pipeline (away)"]);
    stage.restart(&hook("one"));
    away(&mut stage, 0);
    away(&mut stage, 100);
    stage.notifier.evaluate_broker(BrokerState::Unknown, Some(40), stage.now_ms);
    assert_eq!(stage.calls(), NONE);
    stage.notifier.evaluate_broker(BrokerState::Works, Some(40), stage.now_ms);
    assert_eq!(stage.calls(), ["one pipeline Recovered (the broker is working again)"]);
}

#[test]
fn alertmanager_gets_raised_alerts_every_minute_also_acknowledged_ones() {
    let mut stage = Stage::new(&(hook("chat") + &channel("manager", "alertmanager", "")));
    stage.calls();
    stage.raise("a");
    assert_eq!(stage.calls(), ["chat a", "manager a"]);
    let known = json!({"id": "a", "host": "db", "by": "ada", "timestamp_ms": 1});
    stage.notifier.triage.acknowledge(&serde_json::from_value(known).unwrap());
    assert_eq!(stage.calls_after(MINUTE_MS - 1), NONE);
    assert_eq!(stage.calls_after(1), ["manager a"]);
    stage.refused = vec!["a"];
    assert_eq!(stage.calls_after(MINUTE_MS)[0], "manager a refused");
    stage.refused.clear();
    stage.receive("a", json!({"state": "cleared"}));
    assert!(stage.calls().contains(&"manager a Recovered".to_owned()));
    assert_eq!(stage.calls_after(MINUTE_MS), NONE);
}

#[test]
fn the_incident_of_a_replaced_alert_is_resolved_when_its_successor_recovers() {
    let rules = hook("chat") + &channel("duty", "pagerduty", "");
    let alert = |kind: &str, reason: Option<&str>| {
        let state = if reason.is_some() { "cleared" } else { "raised" };
        json!({"resource": "disk:/", "kind": kind, "state": state, "reason": reason})
    };
    for reason in ["recovered", "gone"] {
        let mut stage = Stage::new(&rules);
        stage.receive("first", alert("filling", None));
        stage.receive("first", alert("filling", Some("replaced")));
        stage.receive("second", alert("level", None));
        stage.raise("cpu");
        stage.receive("cpu", json!({"state": "cleared"}));
        assert!(!stage.calls().contains(&"duty first Recovered".to_owned()));
        stage.restart(&rules);
        stage.receive("second", alert("level", Some(reason)));
        let calls = stage.calls();
        if reason == "gone" {
            assert_eq!(calls, ["chat second Gone", "duty second Gone"]);
        } else {
            let ends = ["chat second Recovered", "duty first Recovered", "duty second Recovered"];
            assert_eq!(calls, ends);
            stage.restart(&rules);
            assert!(stage.notifier.triage.incidents.open.is_empty());
        }
    }
}

#[test]
fn the_incident_of_the_pipeline_is_resolved_with_the_offline_host_that_replaced_it() {
    let mut stage = Stage::new(&channel("duty", "pagerduty", ""));
    for (id, host, kind, reason) in
        [("all", Alert::PIPELINE, "pipeline", "replaced"), ("one", "db", "silent", "recovered")]
    {
        let mut alert = json!({"host": host, "resource": null, "kind": kind});
        stage.receive(id, alert.clone());
        (alert["state"], alert["reason"]) = ("cleared".into(), reason.into());
        stage.receive(id, alert);
    }
    assert!(stage.calls().contains(&"duty all Recovered".to_owned()));
}

#[test]
fn the_incident_of_the_pipeline_is_resolved_when_its_offline_host_returns_by_a_reboot() {
    let mut stage = Stage::new(&channel("duty", "pagerduty", ""));
    for (id, host, kind, reason) in [
        ("all", Alert::PIPELINE, "pipeline", None),
        ("all", Alert::PIPELINE, "pipeline", Some("replaced")),
        ("one", "db", "silent", None),
        ("boot", "db", "restarted", None),
        ("one", "db", "silent", Some("recovered")),
    ] {
        let state = if reason.is_some() { "cleared" } else { "raised" };
        stage.receive(
            id,
            json!({"host": host, "resource": null, "kind": kind, "state": state, "reason": reason}),
        );
    }
    assert!(stage.calls().contains(&"duty all Recovered".to_owned()));
}

#[test]
fn an_end_for_which_pagerduty_is_not_called_does_not_show_that_it_works() {
    let mut stage = Stage::new(&channel("duty", "pagerduty", ""));
    stage.raise("a");
    stage.calls();
    stage.refused = vec!["b"];
    stage.raise("b");
    stage.receive("a", json!({"state": "cleared", "reason": "gone"}));
    assert_eq!(stage.calls(), ["duty b refused", "duty a Gone"]);
    assert!(stage.notifier.receivers.statuses()[0].failing_since_ms.is_some());
}

#[test]
fn the_first_channel_gets_the_open_alerts_even_if_it_takes_no_ends() {
    let mut stage = Stage::new("");
    stage.raise("a");
    stage.restart(&channel("once", "webhook", "state=raised"));
    assert_eq!(stage.calls(), ["once a"]);
}

#[test]
fn an_alert_from_a_lost_state_is_cleared_while_the_hub_has_another_problem() {
    let mut notifier = Notifier::open(config(""), &Location::Memory, 100).unwrap();
    let disk =
        json!({"host": Alert::PIPELINE, "resource": AlertMessage::HUB_DISK, "kind": "failed"});
    notifier.receive_direct((alert("reactions-lost", 50, disk), None), 200);
    notifier.evaluate_storage(None, &[FallbackReason::Damaged("damaged".into())], 200);
    notifier.clear_orphans(200);
    let active = notifier.triage.episodes.all_current();
    let resources = Vec::from_iter(active.iter().map(|alert| alert.resource.as_deref()));
    assert_eq!(resources, [Some(AlertMessage::HUB_DATABASE)]);
}
