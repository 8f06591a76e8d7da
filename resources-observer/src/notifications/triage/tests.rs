use std::collections::HashMap;

use proptest::prelude::*;
use resources_model::contract::{Alert, Silence, SilenceMessage};
use resources_model::silences::MAX_SILENCES;

use super::AlertState::{Cleared, Raised};
use super::*;
use crate::notifications::notification::Notification;

fn alert(id: &str, host: &str, state: AlertState, at_ms: u64) -> Alert {
    let alert = Notification::example("x", 0, None, false).alerts.remove(0).alert.alert;
    let host = HostName::new(host).unwrap();
    // Alerts of the same resource would supersede each other.
    let resource = Some(id.into());
    Alert { id: id.into(), host, resource, state, since_ms: at_ms, timestamp_ms: at_ms, ..alert }
}

fn raised(id: &str, at_ms: u64) -> Alert {
    alert(id, "web", Raised, at_ms)
}

fn cleared(id: &str, at_ms: u64) -> Alert {
    alert(id, "web", Cleared, at_ms)
}

fn reminder(id: &str, repeat: u64, at_ms: u64) -> Alert {
    Alert { repeat: Some(repeat), ..raised(id, at_ms) }
}

fn silence(id: &str, from_ms: u64, until_ms: u64) -> Silence {
    Silence {
        id: id.into(),
        host: HostName::new("web").unwrap(),
        resource: None,
        kind: None,
        from_ms,
        until_ms,
        by: "ada".into(),
        reason: None,
        timestamp_ms: from_ms,
    }
}

fn acknowledge(id: &str) -> Acknowledgement {
    Acknowledgement {
        id: id.into(),
        host: HostName::new("web").unwrap(),
        by: "ada".into(),
        note: None,
        timestamp_ms: 0,
    }
}

/// The notifications that follow from one alert: id, state and repeat.
fn notified(triage: &mut Triage, alert: Alert) -> Vec<(String, AlertState, Option<u64>)> {
    let now_ms = alert.timestamp_ms;
    notified_at(triage, alert, now_ms)
}

fn notified_at(
    triage: &mut Triage,
    alert: Alert,
    now_ms: u64,
) -> Vec<(String, AlertState, Option<u64>)> {
    shown(triage.receive_alert(alert.into(), None, now_ms))
}

fn ticked(triage: &mut Triage, now_ms: u64) -> Vec<(String, AlertState, Option<u64>)> {
    shown(triage.end_silences(now_ms))
}

fn shown(notified: Vec<NotifiedAlert>) -> Vec<(String, AlertState, Option<u64>)> {
    notified
        .into_iter()
        .map(|NotifiedAlert { alert, .. }| (alert.id.to_string(), alert.state, alert.repeat))
        .collect()
}

#[test]
fn a_message_that_comes_twice_notifies_once() {
    let mut triage = Triage::new(0);
    assert_eq!(notified(&mut triage, raised("a", 1)), [("a".to_owned(), Raised, None)]);
    assert_eq!(notified(&mut triage, raised("a", 1)), []);
    assert_eq!(notified(&mut triage, reminder("a", 1, 2)), [("a".to_owned(), Raised, Some(1))]);
    assert_eq!(notified(&mut triage, reminder("a", 1, 2)), []);
    assert_eq!(notified(&mut triage, cleared("a", 3)), [("a".to_owned(), Cleared, None)]);
    for again in [raised("a", 1), reminder("a", 1, 2), cleared("a", 3)] {
        assert_eq!(notified(&mut triage, again), []);
    }
}

#[test]
fn alerts_raised_before_the_first_start_do_not_notify() {
    let mut triage = Triage::new(100);
    assert_eq!(notified_at(&mut triage, raised("a", 50), 100), []);
    assert_eq!(notified(&mut triage, cleared("a", 150)), []);
    assert_eq!(notified_at(&mut triage, raised("b", 50), 150), []);
    assert_eq!(notified(&mut triage, reminder("b", 1, 150)).len(), 1, "a repeat notifies");
    assert_eq!(notified(&mut triage, cleared("b", 160)).len(), 1);
    let unknown = Alert { since_ms: 50, ..cleared("c", 150) };
    assert_eq!(notified(&mut triage, unknown), []);
}

#[test]
fn an_acknowledged_alert_notifies_of_its_end_and_of_no_repeat() {
    let mut triage = Triage::new(0);
    notified(&mut triage, raised("a", 1));
    triage.acknowledge(&acknowledge("a"));
    triage.acknowledge(&acknowledge("none"));
    assert_eq!(notified(&mut triage, reminder("a", 1, 2)), []);
    assert_eq!(notified(&mut triage, cleared("a", 3)).len(), 1);
}

#[test]
fn a_silence_holds_notifications_back_until_it_ends() {
    let mut triage = Triage::new(0);
    notified(&mut triage, raised("before", 1));
    notified(&mut triage, raised("stays", 1));
    triage.silences.receive(silence("s", 10, 1_000), 10);
    assert_eq!(notified(&mut triage, raised("within", 20)), []);
    assert_eq!(notified(&mut triage, raised("short", 20)), []);
    assert_eq!(notified(&mut triage, cleared("short", 30)), []);
    assert_eq!(notified(&mut triage, cleared("before", 30)), []);
    assert_eq!(notified(&mut triage, reminder("stays", 1, 30)), []);
    let other = alert("other", "db", Raised, 20);
    assert_eq!(notified(&mut triage, other).len(), 1, "another host");
    assert_eq!(triage.silences.due_ms(), Some(1_000));
    assert_eq!(ticked(&mut triage, 999), []);
    assert_eq!(
        ticked(&mut triage, 1_000),
        [("before".to_owned(), Cleared, None), ("within".to_owned(), Raised, None)]
    );
    assert_eq!(ticked(&mut triage, 1_001), []);
    assert_eq!(notified(&mut triage, cleared("within", 1_100)).len(), 1);
}

#[test]
fn the_silence_of_a_group_covers_a_member_until_its_copy_takes_over() {
    let of_checks = |id: &str, resource: &str, until_ms| {
        let (host, resource) = (HostName::new(Alert::CHECKS).unwrap(), Some(resource.into()));
        SilenceMessage::from(Silence { host, resource, ..silence(id, 10, until_ms) })
    };
    let mut triage = Triage::new(0);
    triage.silences.receive(of_checks("s", "group:Media", 1_000), 10);
    for (id, group, sent) in
        [("check:a", "Media", 0), ("check:b", "Media", 0), ("check:c", "Web", 1)]
    {
        let mut failure = AlertMessage::from(alert(id, Alert::CHECKS, Raised, 20));
        failure.labels = Some(resources_model::checks::group_labels(Some(group)).into());
        assert_eq!(triage.receive_alert(failure, None, 20).len(), sent, "{id}");
    }
    // This copy ends early, as when its check leaves the group.
    let mut copy = of_checks("copy", "check:a", 1_000);
    copy.copy_of = Some("s".into());
    triage.silences.receive(copy.clone(), 30);
    copy.end_at(500);
    triage.silences.receive(copy, 500);
    assert_eq!(ticked(&mut triage, 500), [("check:a".to_owned(), Raised, None)]);
    assert_eq!(ticked(&mut triage, 1_000), [("check:b".to_owned(), Raised, None)]);
}

#[test]
fn a_silence_ended_early_does_not_begin_again() {
    let mut triage = Triage::new(0);
    let whole = silence("s", 10, 1_000);
    triage.silences.receive(whole.clone(), 10);
    assert_eq!(notified(&mut triage, raised("a", 20)), []);
    triage.silences.receive(Silence { until_ms: 30, ..whole.clone() }, 30);
    assert_eq!(ticked(&mut triage, 30).len(), 1);
    triage.silences.receive(whole, 40);
    assert_eq!(notified(&mut triage, raised("b", 50)).len(), 1);
    assert_eq!(triage.silences.due_ms(), Some(1_000));
    ticked(&mut triage, 1_000);
    assert_eq!(triage.silences.due_ms(), None, "it is forgotten");
}

const DAY_MS: u64 = 86_400_000;

/// A silence from 1 s to 2 s after each midnight.
fn daily() -> SilenceMessage {
    let mut message = SilenceMessage::from(silence("s", 1_000, 2_000));
    let repeat = r#"{"days":["mon","tue","wed","thu","fri","sat","sun"],"zone":"UTC"}"#;
    message.repeat = serde_json::from_str(repeat).unwrap();
    message
}

#[test]
fn a_series_holds_back_and_releases_at_each_occurrence_also_after_a_restart() {
    let mut triage = Triage::new(0);
    triage.silences.receive(daily(), 0);
    for day_ms in [0, DAY_MS, 100 * DAY_MS, 2 * DAY_MS] {
        let stored = serde_json::to_string(triage.silences.get("s").unwrap()).unwrap();
        triage = Triage::new(0);
        triage.silences.restore(serde_json::from_str(&stored).unwrap());
        ticked(&mut triage, day_ms);
        assert_eq!(notified(&mut triage, raised("before", day_ms + 999)).len(), 1);
        assert_eq!(notified(&mut triage, raised("within", day_ms + 1_000)), []);
        assert_eq!(triage.silences.due_ms(), Some(day_ms + 2_000));
        assert_eq!(ticked(&mut triage, day_ms + 1_999), []);
        assert_eq!(ticked(&mut triage, day_ms + 2_000), [("within".to_owned(), Raised, None)]);
    }
}

#[test]
fn an_ended_series_does_not_begin_again_in_any_order() {
    let mut ended = daily();
    ended.end_at(DAY_MS + 1_500);
    let mut triage = Triage::new(0);
    triage.silences.receive(daily(), DAY_MS);
    assert_eq!(notified(&mut triage, raised("held", DAY_MS + 1_200)), []);
    triage.silences.receive(ended.clone(), DAY_MS + 1_500);
    assert_eq!(ticked(&mut triage, DAY_MS + 1_500).len(), 1);
    let mut end_first = Triage::new(0);
    end_first.silences.receive(ended, DAY_MS + 1_600);
    for mut triage in [triage, end_first] {
        ticked(&mut triage, 2 * DAY_MS);
        triage.silences.receive(daily(), 2 * DAY_MS);
        assert_eq!(notified(&mut triage, raised("later", 2 * DAY_MS + 1_200)).len(), 1);
        ticked(&mut triage, 32 * DAY_MS);
        assert_eq!(triage.silences.due_ms(), None, "it is forgotten");
    }
}

#[test]
fn a_stored_silence_of_a_released_observer_still_holds() {
    let stored = r#"{"silence":{"id":"s","host":"web","from_ms":10,"until_ms":1000,"by":"ada",
        "timestamp_ms":10},"forget_ms":1000,"over":false}"#;
    let mut triage = Triage::new(0);
    triage.silences.restore(serde_json::from_str(stored).unwrap());
    assert_eq!(notified(&mut triage, raised("a", 20)), []);
    assert_eq!((ticked(&mut triage, 999).len(), ticked(&mut triage, 1_000).len()), (0, 1));
}

#[test]
fn a_silence_is_stored_with_the_released_field_names() {
    let mut triage = Triage::new(0);
    triage.silences.receive(silence("s", 10, 1_000), 20);
    triage.rename_host(&HostName::new("web").unwrap(), &HostName::new("shop").unwrap());
    let expected = serde_json::json!({
        "silence": silence("s", 10, 1_000), "forget_ms": 1_000, "over": false, "released_ms": 20,
        "successor": "shop", "has_begun": true,
    });
    assert_eq!(serde_json::to_value(triage.silences.get("s")).unwrap(), expected);
}

#[test]
fn a_message_about_another_host_changes_no_silence() {
    let db = || HostName::new("db").unwrap();
    let mut triage = Triage::new(0);
    notified(&mut triage, raised("a", 1));
    triage.acknowledge(&Acknowledgement { host: db(), ..acknowledge("a") });
    assert_eq!(notified(&mut triage, reminder("a", 1, 2)).len(), 1);
    triage.silences.receive(silence("s", 10, 1_000), 10);
    // A message about another host neither ends the silence nor moves it.
    triage.silences.receive(Silence { host: db(), until_ms: 20, ..silence("s", 10, 1_000) }, 10);
    assert_eq!(notified(&mut triage, raised("b", 30)), []);
    assert_eq!(notified(&mut triage, alert("c", "db", Raised, 30)).len(), 1);
    // A message that shortens a silence does not widen it.
    let narrow = Silence { resource: Some("memory".into()), ..silence("t", 0, 1_000) };
    let mut triage = Triage::new(0);
    triage.silences.receive(narrow, 0);
    triage.silences.receive(silence("t", 0, 900), 10);
    assert_eq!(notified(&mut triage, raised("cpu", 20)).len(), 1);
    assert_eq!(triage.silences.due_ms(), Some(900));
}

#[test]
fn silences_beyond_the_bound_are_counted() {
    let mut triage = Triage::new(0);
    for number in 0..MAX_SILENCES + 3 {
        triage.silences.receive(silence(&format!("s{number}"), 0, 1_000), 0);
    }
    assert_eq!(triage.silences.take_dropped(), 3);
    assert_eq!(triage.silences.take_dropped(), 0);

    triage.silences.receive(silence("s0", 0, 10), 10);
    triage.end_silences(10);
    triage.silences.receive(silence("new", 10, 1_000), 10);
    assert!(triage.silences.get("new").is_some(), "one that was ended makes room");
}

#[test]
fn the_ends_of_a_whole_fleet_notify_once_when_they_come_twice() {
    let mut triage = Triage::new(0);
    let mut count = 0;
    for at_ms in [1, 2] {
        for number in 0..40_000 {
            let end = Alert { since_ms: 1, ..cleared(&format!("{number:016x}"), at_ms) };
            count += triage.receive_alert(end.into(), None, at_ms).len();
        }
    }
    assert_eq!(count, 40_000);
}

#[test]
fn a_silence_may_be_of_one_resource_or_one_kind() {
    let mut triage = Triage::new(0);
    triage
        .silences
        .receive(Silence { resource: Some("memory".into()), ..silence("s", 0, 1_000) }, 0);
    triage.silences.receive(Silence { kind: Some(AlertKind::Silent), ..silence("t", 0, 1_000) }, 0);
    assert_eq!(notified(&mut triage, raised("cpu", 1)).len(), 1);
    let memory = Alert { resource: Some("memory".into()), ..raised("memory", 1) };
    assert_eq!(notified(&mut triage, memory), []);
    let silent = Alert { resource: None, kind: AlertKind::Silent, ..raised("silent", 1) };
    assert_eq!(notified(&mut triage, silent), []);
}

#[test]
fn notifications_wait_until_all_their_silences_end() {
    let mut triage = Triage::new(0);
    triage.silences.receive(silence("s", 0, 100), 0);
    triage.silences.receive(silence("t", 0, 200), 0);
    assert_eq!(notified(&mut triage, raised("a", 1)), []);
    assert_eq!(ticked(&mut triage, 100), []);
    assert_eq!(ticked(&mut triage, 200).len(), 1);
}

#[test]
fn setting_the_clock_back_holds_no_notification_back() {
    let mut triage = Triage::new(1_000_000_000);
    // The change is noticed with an alert that was already in flight.
    assert_eq!(notified_at(&mut triage, raised("a", 500_000_000), 500_000_100).len(), 1);
    assert_eq!(notified(&mut triage, raised("b", 500_000_200)).len(), 1);
    let mut triage = Triage::new(1_000_000_000);
    ticked(&mut triage, 500_000_000);
    assert_eq!(notified(&mut triage, raised("a", 500_000_100)).len(), 1);
    assert_eq!(
        notified_at(&mut triage, raised("old", 400_000_000), 500_000_200),
        [],
        "that is from before"
    );
}

#[test]
fn an_ended_silence_stays_ended_when_the_clock_is_set_back() {
    let mut triage = Triage::new(0);
    triage.silences.receive(silence("s", 10, 1_000), 10);
    // The message with its original end may still arrive late, so the silence is remembered.
    triage.silences.receive(Silence { until_ms: 500, ..silence("s", 10, 1_000) }, 20);
    ticked(&mut triage, 600);
    assert_eq!(notified(&mut triage, raised("a", 400)).len(), 1);
}

#[test]
fn a_newer_alert_supersedes_one_that_is_never_cleared() {
    let at = |id: &str, resource: &str, kind, at_ms| Alert {
        resource: Some(resource.into()),
        kind,
        ..raised(id, at_ms)
    };
    let mut triage = Triage::new(0);
    notified(&mut triage, at("x", "cpu", AlertKind::Level, 1));
    notified(&mut triage, at("other", "memory", AlertKind::Level, 2));
    // The engine has lost its state, and raises the alert under a new id.
    assert_eq!(
        notified(&mut triage, at("y", "cpu", AlertKind::Flapping, 5)),
        [("x".to_owned(), Cleared, None), ("y".to_owned(), Raised, None)]
    );
    assert!(triage.episodes.get("x").is_none() && triage.episodes.get("other").is_some());
    assert_eq!(notified(&mut triage, at("x", "cpu", AlertKind::Level, 1)), [], "it comes late");
    assert_eq!(notified(&mut triage, cleared("y", 9)), [("y".to_owned(), Cleared, None)]);
    let away = |id: &str, kind, at_ms| Alert { resource: None, kind, ..raised(id, at_ms) };
    notified(&mut triage, away("silent", AlertKind::Silent, 10));
    assert_eq!(notified(&mut triage, away("restarted", AlertKind::Restarted, 11)).len(), 1);
    assert_eq!(notified(&mut triage, away("stopped", AlertKind::Stopped, 12)).len(), 2);
    // Restored alerts are superseded, too.
    let mut next = Triage::new(0);
    next.episodes.restore(triage.episodes.get("stopped").unwrap().clone());
    assert_eq!(notified(&mut next, away("again", AlertKind::Stopped, 13)).len(), 2);
    assert_eq!(notified(&mut next, away("later", AlertKind::Silent, 14)).len(), 2);
}

#[test]
fn an_end_that_the_triage_makes_is_no_recovery() {
    let cpu_alert = |id, at_ms| Alert { resource: Some("cpu".into()), ..raised(id, at_ms) };
    let (mut triage, mut all) = (Triage::new(0), Vec::new());
    all.extend(triage.receive_alert(cpu_alert("older", 1).into(), None, 1));
    all.extend(triage.receive_alert(cpu_alert("00000000000000aa", 2).into(), None, 2));
    let (hosts, rules, notifications) = Default::default();
    let report = Report { hosts, rules, notifications, known_since_ms: 3, timestamp_ms: 3 };
    all.extend(triage.receive_report(&report, 3));
    let reasons: Vec<_> = all.iter().map(|one| one.alert.end_reason()).collect();
    assert_eq!(reasons, [None, Some(EndReason::Replaced), None, Some(EndReason::Forgotten)]);
}

#[test]
fn an_alert_from_before_the_first_start_supersedes_no_later_one() {
    let cpu_alert = |alert| Alert { resource: Some("cpu".into()), ..alert };
    let mut triage = Triage::new(100);
    assert_eq!(notified(&mut triage, cpu_alert(raised("new", 150))).len(), 1);
    for old in [raised("old", 50), cleared("old", 60)] {
        assert_eq!(notified_at(&mut triage, cpu_alert(old), 200), []);
    }
    assert_eq!(notified(&mut triage, cpu_alert(cleared("new", 210))).len(), 1);
}

#[test]
fn episodes_stored_by_version_0_1_are_read() {
    let raised = serde_json::to_value(raised("a", 1)).unwrap();
    let cleared = serde_json::to_value(cleared("a", 2)).unwrap();
    let stored = |id: &str, told: &str| {
        let mut episode = serde_json::json!({
            "raised": raised.clone(), "told": told, "acknowledged": false, "repeat": 0,
        });
        episode["raised"]["id"] = id.into();
        episode["raised"]["resource"] = id.into();
        episode
    };
    let mut ended = stored("ended", "told");
    ended["listeners"] = serde_json::json!({"page": 0});
    ended["cleared"] = cleared;
    ended["cleared"]["id"] = "ended".into();
    let mut triage = Triage::new(0);
    for episode in [stored("before", "before"), stored("held", "held"), ended] {
        let read: Episode = serde_json::from_value(episode.clone()).unwrap();
        assert_eq!(serde_json::to_value(&read).unwrap(), episode);
        triage.episodes.restore(read);
    }
    triage.silences.receive(silence("s", 0, 10), 5);
    assert_eq!(
        ticked(&mut triage, 10),
        [("ended".to_owned(), Cleared, None), ("held".to_owned(), Raised, None)]
    );
}

proptest! {
    /// Whatever is received, and however often: an alert is notified as raised and then as cleared,
    /// at most once each, and the last notification matches its state.
    #[test]
    fn notifications_alternate_and_end_with_the_state_of_the_alert(
        steps in prop::collection::vec((0usize..4, 0usize..6, 1u64..50), 1..120),
    ) {
        let mut triage = Triage::new(0);
        let (mut now_ms, mut silences) = (0, 0);
        let mut all: HashMap<String, Vec<AlertState>> = HashMap::new();
        let mut states: HashMap<String, (AlertState, u64)> = HashMap::new();
        let mut note = |events: Vec<(String, AlertState, Option<u64>)>| {
            for (id, state, repeat) in events {
                if repeat.is_none() {
                    all.entry(id).or_default().push(state);
                }
            }
        };
        let end = [(0, 9, 1_000_000)];
        for (episode, what, wait_ms) in steps.into_iter().chain(end) {
            now_ms += wait_ms;
            let id = format!("e{episode}");
            match what {
                0 if !states.contains_key(&id) => {
                    states.insert(id.clone(), (Raised, now_ms));
                    note(notified(&mut triage, raised(&id, now_ms)));
                }
                1 | 2 => if let Some((state, since_ms)) = states.get_mut(&id) {
                    *state = Cleared;
                    let alert = Alert { since_ms: *since_ms, ..cleared(&id, now_ms) };
                    note(notified(&mut triage, alert));
                },
                3 => {
                    silences += 1;
                    triage.silences.receive(silence(&format!("s{silences}"), now_ms, now_ms + 100), now_ms);
                }
                4 => if let Some((_, since_ms)) = states.get(&id) {
                    // The broker delivers the message a second time.
                    let alert = Alert { timestamp_ms: now_ms, ..raised(&id, *since_ms) };
                    note(notified(&mut triage, alert));
                },
                _ => {}
            }
            note(ticked(&mut triage, now_ms));
        }
        for (id, (state, _)) in states {
            let notified = all.remove(&id).unwrap_or_default();
            let expected = [Raised, Cleared];
            prop_assert!(notified.len() <= 2 && notified[..] == expected[..notified.len()], "{:?}", notified);
            let last = notified.last().copied().unwrap_or(Cleared);
            prop_assert_eq!(last, state);
        }
    }
}

#[test]
fn the_first_start_is_the_first_time_at_which_alerts_and_reminders_notify() {
    for (at_ms, count) in [(99, 0), (100, 1)] {
        let mut triage = Triage::new(100);
        notified(&mut triage, raised("other", 100));
        assert_eq!(notified_at(&mut triage, raised("a", at_ms), 100).len(), count);
        assert!(triage.episodes.current("a").is_some());
        assert_eq!(notified_at(&mut triage, reminder("a", 1, at_ms), 100).len(), count);
    }
}

#[test]
fn a_reminder_and_an_end_carry_the_message_that_raised_their_alert() {
    let mut triage = Triage::new(0);
    notified(&mut triage, raised("a", 1));
    for later in [reminder("a", 1, 2), cleared("a", 3)] {
        let [notified] = &*triage.receive_alert(later.into(), None, 3) else { panic!() };
        assert_eq!(notified.raised, Some(raised("a", 1).into()));
    }
}

#[test]
fn the_end_of_a_superseded_alert_has_the_time_of_its_successor_and_no_values() {
    let mut triage = Triage::new(0);
    let details = Some(Box::default());
    notified(&mut triage, Alert { percentage: Some(99.0), details, ..reminder("a", 2, 1) });
    let successor = Alert { id: "b".into(), ..raised("a", 7) };
    let end = triage.receive_alert(successor.into(), None, 9).remove(0).alert.alert;
    assert_eq!((end.timestamp_ms, end.percentage, end.details, end.repeat), (7, None, None, None));
}

#[test]
fn an_alert_that_got_worse_in_a_silence_is_a_reminder_only_if_it_was_sent_before() {
    for (raised_ms, repeat) in [(1, Some(1)), (20, None)] {
        let (mut triage, trace) = (Triage::new(0), Some(TraceParent::begin()));
        triage.silences.receive(silence("s", 10, 100), 0);
        triage.receive_alert(raised("a", raised_ms).into(), trace, raised_ms);
        let mut worse = AlertMessage::from(reminder("a", 1, 30));
        let progress = worse.progress.get_or_insert_default();
        (progress.revision, progress.worse_revision) = (5, Some(5));
        assert_eq!(triage.receive_alert(worse, None, 30), []);
        assert_eq!(ticked(&mut triage, 99), []);
        let released = triage.end_silences(100).remove(0);
        assert_eq!((released.alert.repeat, released.trace), (repeat, trace));
    }
}

#[test]
fn a_summary_does_not_count_the_alerts_of_a_removed_host() {
    for (reason, count) in [(EndReason::Gone, 1), (EndReason::HostRemoved, 0)] {
        let mut triage = Triage::new(0);
        notified(&mut triage, raised("a", 1));
        triage.receive_alert(AlertMessage::cleared(raised("a", 2), reason), None, 2);
        assert_eq!(triage.finished.len(), count);
    }
}

#[test]
fn a_silence_that_was_copied_for_a_rename_covers_only_older_alerts_of_the_former_name() {
    let mut copy =
        SilenceMessage::from(Silence { host: "shop".parse().unwrap(), ..silence("s", 10, 100) });
    copy.former_host = "web".parse().ok();
    let mut triage = Triage::new(0);
    triage.silences.receive(copy, 10);
    assert_eq!(notified_at(&mut triage, raised("a", 10), 20), []);
    assert_eq!(notified_at(&mut triage, raised("b", 11), 20).len(), 1);
}
