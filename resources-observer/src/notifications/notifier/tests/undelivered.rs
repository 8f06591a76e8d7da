//! Tests what is sent again after a notification could not be delivered.

use AlertState::{Cleared, Raised};

use super::*;
use crate::notifications::delivery::ResendPolicy;

const MINUTE_MS: u64 = 60_000;

/// A notifier with one channel. It is restarted before each notification is taken.
struct Stage {
    dir: tempfile::TempDir,
    rules: String,
    notifier: Notifier,
    delivery: Delivery,
    now_ms: u64,
}

impl Stage {
    async fn new(keys: &str) -> Self {
        let rules = format!("[reaction.one]\n{keys}\n[[route]]\nto = [\"one\"]\ngroup = \"0s\"");
        let dir = tempfile::tempdir().unwrap();
        let notifier = open(&dir.path().join("state"), &rules);
        Self { dir, rules, notifier, delivery: stream(1).await.remove(0), now_ms: 1 }
    }

    fn publish(&mut self, topic: &str, body: &impl serde::Serialize) {
        let body = serde_json::to_vec(body).unwrap().into();
        let delivery = Delivery { topic: topic.into(), body, ..self.delivery.clone() };
        self.notifier.receive(&delivery, self.now_ms);
    }

    /// Receives the alert `id` of the host with the same name.
    fn receive(&mut self, id: &str, state: AlertState) {
        let alert =
            Notification::example("x", self.now_ms, None, false).alerts.remove(0).alert.alert;
        let alert = Alert { id: id.into(), host: id.parse().unwrap(), state, ..alert };
        self.publish(&format!("{id}.alert"), &alert);
    }

    /// The notification in flight a minute later, after a restart.
    fn next(&mut self) -> Option<Notification> {
        self.notifier.tick(self.now_ms);
        self.now_ms += MINUTE_MS;
        self.notifier.tick(self.now_ms);
        self.notifier.store().unwrap();
        self.notifier = Notifier::open(config(&self.rules), &Location::Memory, 0).unwrap();
        self.notifier = open(&self.dir.path().join("state"), &self.rules);
        self.notifier.take_notifications().pop().map(|(_, outgoing)| outgoing.notification)
    }

    fn fail(&mut self, notification: &Notification, resend_policy: ResendPolicy) {
        let listed = (0..notification.alerts.len()).collect();
        let undelivered =
            Undelivered { listed, not_listed: true, resend_policy, cause: "no".into() };
        self.notifier.record_settled(0, &notification.id, Some(&undelivered), self.now_ms);
    }

    /// Delivers everything, and returns the alerts that were listed and how many were not.
    fn deliver(&mut self) -> (Vec<(String, AlertState)>, u64) {
        let (mut listed, mut counted) = (Vec::new(), 0);
        while let Some(notification) = self.next() {
            let alerts = notification.alerts.iter().map(|one| &one.alert);
            listed.extend(alerts.map(|alert| (alert.id.to_string(), alert.state)));
            counted += notification.truncated.unwrap_or(0);
            self.notifier.record_settled(0, &notification.id, None, self.now_ms);
        }
        (listed, counted)
    }
}

fn of(id: &str, state: AlertState) -> (String, AlertState) {
    (id.to_owned(), state)
}

#[tokio::test]
async fn after_an_outage_active_alerts_are_sent_and_ends_without_a_beginning_are_not() {
    let mut stage = Stage::new("type = 'log'").await;
    stage.receive("known", Raised);
    assert_eq!(stage.deliver().0, [of("known", Raised)]);
    for (id, state) in [
        ("known", Cleared),
        ("stays", Raised),
        ("brief", Raised),
        ("brief", Cleared),
        ("over", Raised),
    ] {
        stage.receive(id, state);
    }
    let first = stage.next().unwrap();
    stage.receive("over", Cleared);
    stage.fail(&first, ResendPolicy::Soon);
    let second = stage.next().unwrap();
    stage.fail(&second, ResendPolicy::Soon);
    assert_eq!(stage.deliver(), (vec![of("known", Cleared), of("stays", Raised)], 0));
    stage.receive("stays", Cleared);
    assert_eq!(stage.deliver().0, [of("stays", Cleared)]);
}

#[tokio::test]
async fn a_reminder_is_left_out_with_the_end_of_its_alert() {
    let mut stage = Stage::new("type = 'log'\nper_alert = true").await;
    stage.receive("a", Raised);
    let first = stage.next().unwrap();
    let alert = first.alerts[0].alert.alert.clone();
    stage.publish("a.alert", &Alert { repeat: Some(1), timestamp_ms: stage.now_ms, ..alert });
    stage.receive("a", Cleared);
    assert_eq!(stage.notifier.receivers[0].outbox.alert_count(), 3);
    stage.fail(&first, ResendPolicy::Soon);
    assert_eq!(stage.deliver(), (vec![], 0));
}

#[tokio::test]
async fn a_resent_end_is_listed_before_a_new_alert_about_the_same_resource() {
    let mut stage = Stage::new("type = 'log'").await;
    stage.receive("a", Raised);
    stage.deliver();
    stage.receive("a", Cleared);
    let end = stage.next().unwrap();
    let (alert, timestamp_ms) = (end.alerts[0].alert.alert.clone(), stage.now_ms);
    stage.publish("a.alert", &Alert { id: "new".into(), state: Raised, timestamp_ms, ..alert });
    stage.fail(&end, ResendPolicy::Soon);
    assert_eq!(stage.deliver().0, [of("a", Cleared), of("new", Raised)]);
}

#[tokio::test]
async fn alerts_that_were_only_counted_are_sent_after_an_outage_too() {
    let mut stage = Stage::new("type = 'log'\nlist = 1").await;
    for id in ["a", "b", "c", "d", "e"] {
        stage.receive(id, Raised);
    }
    let first = stage.next().unwrap();
    for id in ["a", "b"] {
        stage.receive(id, Cleared);
    }
    stage.fail(&first, ResendPolicy::Soon);
    assert_eq!(stage.deliver(), (vec![of("c", Raised)], 2));
}

#[tokio::test]
async fn a_refused_alert_that_ends_is_not_sent_again_and_has_no_end() {
    let mut stage = Stage::new("type = 'log'").await;
    stage.receive("a", Raised);
    let first = stage.next().unwrap();
    stage.fail(&first, ResendPolicy::AfterPause);
    stage.receive("a", Cleared);
    assert_eq!(stage.deliver(), (vec![], 0));
}

#[tokio::test]
async fn each_alert_of_a_large_outage_has_a_notification_of_its_own() {
    let mut stage = Stage::new("type = 'log'\nper_alert = true").await;
    (0..300).for_each(|host| stage.receive(&format!("host-{host:03}"), Raised));
    assert!(stage.notifier.receivers[0].outbox.alert_count() < 300, "the outbox is bounded");
    let mut ids = Vec::new();
    loop {
        stage.notifier.tick(stage.now_ms);
        let Some((_, outgoing)) = stage.notifier.take_notifications().pop() else { break };
        assert_eq!(outgoing.notification.group.count, 1);
        ids.push(outgoing.notification.alerts[0].alert.id.to_string());
        stage.notifier.record_settled(0, &outgoing.notification.id, None, stage.now_ms);
    }
    assert!(ids.into_iter().eq((0..300).map(|host| format!("host-{host:03}"))));
}

#[tokio::test]
async fn an_alert_that_the_observer_has_forgotten_is_ended() {
    let mut stage = Stage::new("type = 'log'").await;
    let own = "00000000000000aa";
    stage.receive(own, Raised);
    stage.receive("of-a-script", Raised);
    stage.deliver();
    let (hosts, rules, notifications) = Default::default();
    let (known_since_ms, timestamp_ms) = (stage.now_ms, stage.now_ms);
    stage.publish(
        Report::KEY,
        &Report { hosts, rules, notifications, known_since_ms, timestamp_ms },
    );
    assert_eq!(stage.deliver().0, [of(own, Cleared)]);
}

#[tokio::test]
async fn a_forgotten_alert_is_dated_by_its_last_reminder_or_update() {
    use serde_json::json;
    for (is_update, is_forgotten) in [(false, false), (false, true), (true, false), (true, true)] {
        let mut stage = Stage::new("type = 'log'").await;
        let (id, now_ms) = ("00000000000000aa", stage.now_ms);
        let mut alert = json!({
            "id": id, "host": "nas", "kind": "silent", "state": "raised", "since_ms": now_ms,
            "timestamp_ms": now_ms,
        });
        let mut report = json!({
            "hosts": [], "rules": [], "notifications": [], "known_since_ms": 0,
            "timestamp_ms": now_ms + 9,
        });
        stage.publish("nas.alert", &alert);
        alert["timestamp_ms"] = json!(now_ms + 5);
        if is_update {
            alert["progress"] = json!({"revision": 1});
            report["alert_update"] = alert;
            stage.publish(Report::KEY, &report);
            report["alert_update"].take();
        } else {
            alert["repeat"] = json!(1);
            stage.publish("nas.alert", &alert);
        }
        stage.deliver();
        report["known_since_ms"] = json!(now_ms + 5 + u64::from(is_forgotten));
        stage.publish(Report::KEY, &report);
        assert_eq!(stage.deliver().0.contains(&of(id, Cleared)), is_forgotten, "{is_update}");
    }
}

#[test]
fn each_address_gets_the_outbox_that_format_1_had_for_all() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("state");
    drop(open(&path, ""));
    let notification = Notification::example("mail", 5, None, false);
    let outbox = serde_json::json!({
        "group": null, "under_way": [{"notification": notification}], "formed_ms": [],
    });
    let stored = rusqlite::Connection::open(&path).unwrap();
    stored
        .execute("INSERT INTO outboxes VALUES ('mail', ?1)", [resources_store::Json(outbox)])
        .unwrap();
    stored.execute_batch("DROP TABLE incidents; DROP TABLE own_alerts").unwrap();
    stored.pragma_update(None, "user_version", 1).unwrap();
    drop(stored);
    let rules = "[reaction.mail]\ntype = 'email'\nserver = 'a.example'\nfrom = 'a@b.c'\n\
                 to = ['b@b.c', 'c@b.c']";
    let mut notifier = open(&path, rules);
    let receivers = |notifier: &mut Notifier| -> Vec<usize> {
        notifier.take_notifications().into_iter().map(|(receiver, _)| receiver).collect()
    };
    assert_eq!(receivers(&mut notifier), [0, 1]);
    notifier.record_settled(0, &notification.id, None, 5);
    notifier.store().unwrap();
    drop(notifier);
    assert_eq!(receivers(&mut open(&path, rules)), [1]);
}
