mod recurring;

use std::collections::BTreeMap;

use proptest::prelude::*;
use resources_history::alerts::REMEMBERED_MS;
use resources_model::contract::{Alert, AlertKind, Level, RuleText, Silence};

use super::*;
use crate::client::View;

fn host(name: &str) -> HostName {
    HostName::new(name).unwrap()
}

fn raised(id: &str, on: &str, since_ms: u64) -> Alert {
    Alert {
        id: id.into(),
        host: host(on),
        resource: Some("cpu".into()),
        state: AlertState::Raised,
        kind: AlertKind::Level,
        level: Some(Level::High),
        percentage: Some(90.0),
        details: None,
        repeat: None,
        since_ms,
        timestamp_ms: since_ms,
    }
}

fn cleared(alert: &Alert, timestamp_ms: u64) -> Alert {
    Alert { state: AlertState::Cleared, timestamp_ms, ..alert.clone() }
}

fn event(alert: Alert) -> Event {
    Event::Alert(alert.into())
}

fn acknowledged(id: &str, on: &str, by: &str, timestamp_ms: u64) -> Event {
    Event::Acknowledgement(Acknowledgement {
        id: id.into(),
        host: host(on),
        by: by.into(),
        note: None,
        timestamp_ms,
    })
}

fn silence(id: &str, on: &str, from_ms: u64, until_ms: u64) -> Silence {
    Silence {
        id: id.into(),
        host: host(on),
        resource: None,
        kind: None,
        from_ms,
        until_ms,
        by: "Ada".into(),
        reason: None,
        timestamp_ms: from_ms,
    }
}

fn ids(board: &Board) -> Vec<&str> {
    board.active.order.iter().map(|(_, id)| &*id.0).collect()
}

#[test]
fn a_cleared_alert_is_not_raised_again_by_a_duplicate() {
    let mut board = Board::default();
    let alert = raised("a", "web", 5);
    board.apply(event(alert.clone()), 10);
    assert_eq!(ids(&board), ["a"]);
    assert_eq!((board.snapshot(0).count, board.snapshot(0).total), (1, 1));
    board.apply(event(cleared(&alert, 20)), 20);
    board.apply(event(alert.clone()), 30);
    board.apply(event(cleared(&alert, 40)), 40);
    assert_eq!((board.snapshot(0).count, board.snapshot(0).total), (0, 0));
    let ended: Vec<_> = board.pending_cleared().collect();
    assert_eq!(
        (ended.len(), ended[0].cleared_ms, ended[0].level),
        (1, Some(20), Some(Level::High))
    );
}

#[test]
fn a_reminder_changes_the_entry_once() {
    let mut board = Board::default();
    board.apply(event(raised("a", "web", 5)), 10);
    board.take_update(1, 10);
    let again = Alert { repeat: Some(1), timestamp_ms: 50, ..raised("a", "web", 5) };
    board.apply(event(again.clone()), 50);
    assert_eq!(board.take_update(2, 50).changed[0].repeat, Some(1));
    board.apply(event(again), 60);
    board.apply(event(raised("a", "web", 5)), 60);
    assert!(!board.has_update());
}

#[test]
fn an_alert_may_lack_its_raised_or_its_cleared_message() {
    let mut board = Board::default();
    board.apply(event(cleared(&raised("a", "web", 5), 9)), 10);
    assert_eq!(board.pending_cleared().next().unwrap().cleared_ms, Some(9));
    board.apply(event(raised("b", "web", 20)), 20);
    board.apply(event(raised("c", "web", 30)), 30);
    assert_eq!(ids(&board), ["c"]);
    assert_eq!(board.entry("b").unwrap().cleared_ms, Some(30));
    // An alert about the whole host is a separate condition.
    board.apply(event(Alert { resource: None, ..raised("d", "web", 40) }), 40);
    assert_eq!(ids(&board), ["d", "c"]);
}

#[test]
fn a_newer_alert_ends_the_one_it_supersedes() {
    for (kind, other, resource) in [
        (AlertKind::Level, AlertKind::Flapping, Some("cpu")),
        (AlertKind::Flapping, AlertKind::Level, Some("cpu")),
        (AlertKind::Silent, AlertKind::Stopped, None),
        (AlertKind::Stopped, AlertKind::Silent, None),
        (AlertKind::Silent, AlertKind::Silent, None),
    ] {
        let mut board = Board::default();
        let of = |id: &str, kind, since_ms| {
            let resource = resource.map(Into::into);
            Alert { kind, resource, ..raised(id, "web", since_ms) }
        };
        // Alerts with another resource, host or kind are not affected.
        board.apply(event(Alert { resource: Some("swap".into()), ..of("x", kind, 1) }), 1);
        board.apply(event(Alert { host: host("db"), ..of("y", kind, 2) }), 2);
        board.apply(event(of("z", AlertKind::Clock, 3)), 3);
        board.apply(event(of("a", kind, 10)), 10);
        board.take_update(1, 10);
        board.apply(event(of("b", other, 20)), 20);
        assert_eq!(ids(&board), ["b", "z", "y", "x"], "{kind:?} {other:?}");
        let update = board.take_update(2, 20);
        assert_eq!((update.changed.len(), update.cleared), (1, vec!["a".into()]));
        let ended: Vec<_> = board.pending_cleared().map(|entry| &*entry.id).collect();
        assert_eq!(ended, ["a"]);
        // A reminder from the old observer does not raise the superseded alert again.
        let reminder = Alert { repeat: Some(1), ..of("a", kind, 10) };
        board.apply(event(reminder), 30);
        assert_eq!(ids(&board), ["b", "z", "y", "x"]);
    }
}

#[test]
fn the_latest_acknowledgement_counts_whatever_their_order() {
    for order in [["Ada", "Grace"], ["Grace", "Ada"]] {
        let mut board = Board::default();
        board.apply(event(raised("a", "web", 5)), 10);
        for by in order {
            let at_ms = if by == "Ada" { 11 } else { 12 };
            board.apply(acknowledged("a", "web", by, at_ms), 20);
        }
        // An acknowledgement that names another host is ignored.
        board.apply(acknowledged("a", "db", "Eve", 30), 30);
        let entry = board.entry("a").unwrap();
        assert_eq!(&*entry.acknowledged.as_ref().unwrap().by, "Grace");
        assert_eq!((board.snapshot(0).count, board.snapshot(0).total), (0, 1));
    }
}

#[test]
fn a_silence_applies_during_its_time_and_may_be_ended_early() {
    let mut board = Board::default();
    board.apply(event(raised("a", "web", 5)), 10);
    board.apply(Event::Silence(silence("s", "web", 20, 100).into()), 10);
    assert_eq!(board.next_change_ms(), Some(20));
    assert_eq!(board.snapshot(0).count, 1);
    board.tick(20);
    assert_eq!((board.snapshot(0).count, board.next_change_ms()), (0, Some(100)));
    assert_eq!(board.entry("a").unwrap().silenced_until_ms, Some(100));
    // An alert that is raised meanwhile is silenced too, unless it is about another host.
    board.apply(event(Alert { resource: None, ..raised("b", "web", 30) }), 30);
    board.apply(event(raised("c", "db", 30)), 30);
    assert_eq!((board.snapshot(0).count, board.snapshot(0).total), (1, 3));
    board.apply(Event::Silence(silence("s", "web", 20, 50).into()), 40);
    // A duplicate of the first message does not extend the silence.
    board.apply(Event::Silence(silence("s", "web", 20, 100).into()), 41);
    assert_eq!(board.running_silences()[0].until_ms, 50);
    board.take_update(1, 41);
    board.tick(50);
    assert_eq!((board.snapshot(0).count, board.running_silences().len()), (3, 0));
    assert_eq!(board.take_update(2, 50).changed.len(), 2);
    assert_eq!(board.next_change_ms(), None);
}

#[test]
fn dashboards_are_sent_the_silences_of_hosts_without_alerts() {
    let listed = |alerts: Alerts| {
        let hosts = alerts.silences.iter();
        hosts.map(|(host, silences)| format!("{host} {}", silences.len())).collect::<Vec<_>>()
    };
    let mut board = Board::default();
    let silences = vec![silence("stored", "db", 0, 200).into()];
    board.restore(RestoredAlerts { silences, ..RestoredAlerts::default() }, 10);
    assert!(board.snapshot(10).silences.is_empty());
    board.finish_catch_up();
    assert_eq!(listed(board.take_update(1, 10)), ["db 1"]);
    board.apply(Event::Silence(silence("s", "web", 10, 100).into()), 10);
    board.apply(Event::Silence(silence("t", "web", 10, 100).into()), 10);
    assert!(board.has_update());
    assert_eq!(listed(board.take_update(2, 10)), ["web 2"]);
    assert_eq!(listed(board.snapshot(10)), ["db 1", "web 2"]);
    board.apply(Event::Silence(silence("s", "web", 10, 20).into()), 20);
    assert_eq!(listed(board.take_update(3, 20)), ["web 1"]);
    board.tick(100);
    assert!(board.has_update());
    assert_eq!(listed(board.take_update(4, 100)), ["web 0"]);
    assert_eq!(listed(board.snapshot(100)), ["db 1"]);
}

#[test]
fn a_series_silences_only_during_its_occurrences() {
    use resources_model::test_support::silences::{daily, ms, series};
    let mut board = Board::default();
    let first_ms = ms("2027-01-01T10:00Z");
    board.apply(Event::Alert(raised("a", "web", 1).into()), first_ms - 1);
    board.apply(Event::Silence(series("2027-01-01T10:00Z", &daily("UTC"))), first_ms - 1);
    for day in ["2027-01-01", "2027-01-02", "2028-06-01", "2027-01-05"] {
        let [from_ms, until_ms] = ["10", "11"].map(|hour| ms(&format!("{day}T{hour}:00Z")));
        board.tick(from_ms - 1);
        let waiting = board.snapshot(0);
        assert_eq!((waiting.count, waiting.silences.len()), (1, 0));
        assert_eq!(waiting.planned[0].1[0].next_from_ms, Some(from_ms));
        assert_eq!(board.next_change_ms(), Some(from_ms));
        board.tick(from_ms);
        assert_eq!(board.entry("a").unwrap().silenced_until_ms, Some(until_ms));
        assert_eq!(
            (board.running_silences()[0].until_ms, board.planned_silences()),
            (until_ms, vec![])
        );
    }
}

#[test]
fn a_silence_with_the_id_of_another_hosts_silence_is_ignored() {
    let mut board = Board::default();
    board.apply(event(raised("a", "db", 5)), 10);
    board.apply(Event::Silence(silence("s", "web", 10, 100).into()), 10);
    board.apply(Event::Silence(silence("s", "db", 10, 50).into()), 10);
    assert_eq!(board.entry("a").unwrap().silenced_until_ms, None);
    let running = board.running_silences();
    assert_eq!((running.len(), running[0].until_ms), (1, 100));
}

#[test]
fn an_ended_silence_is_forgotten_after_a_day() {
    let mut board = Board::default();
    board.apply(Event::Silence(silence("s", "web", 20, 100).into()), 10);
    let at = |board: &mut Board, now_ms| {
        board.apply(event(raised("a", "web", now_ms)), now_ms);
    };
    at(&mut board, 100 + REMEMBERED_MS);
    assert!(board.silences.add(silence("s", "web", 20, 100).into(), 0).is_none());
    at(&mut board, 101 + REMEMBERED_MS);
    assert!(board.silences.add(silence("s", "web", 20, 100).into(), 0).is_some());
}

#[test]
fn a_clock_years_ahead_does_no_lasting_harm() {
    let wrong_ms = 1_000 * REMEMBERED_MS;
    let mut board = Board::default();
    board.apply(event(raised("a", "web", 5)), 10);
    board.apply(Event::Silence(silence("s", "web", 10, 100).into()), 10);
    assert_eq!((board.snapshot(0).count, board.snapshot(0).total), (0, 1));
    board.tick(wrong_ms);
    assert_eq!(board.snapshot(0).count, 1);
    board.tick(20);
    assert_eq!((board.snapshot(0).count, board.running_silences().len()), (0, 1));
    assert_eq!(board.next_change_ms(), Some(100));
    // A new silence takes effect at once.
    board.tick(wrong_ms);
    board.apply(event(raised("b", "db", 30)), 30);
    board.apply(Event::Silence(silence("t", "db", 30, 100).into()), 30);
    assert_eq!((board.snapshot(0).count, board.snapshot(0).total), (0, 2));
}

#[test]
fn dashboards_see_no_alert_while_the_board_catches_up() {
    let mut board = Board::default();
    board.restore(RestoredAlerts::default(), 0);
    let over = raised("a", "web", 5);
    board.apply(event(over.clone()), 10);
    let nothing = (Some(Vec::new()), 0, 0, AlertsStatus::Reading);
    let page = |board: &Board| {
        let all = board.snapshot(0);
        assert_eq!(all.hosts, []);
        (all.active, all.count, all.total, all.status)
    };
    assert_eq!((page(&board), board.has_update()), (nothing, false));
    board.apply(event(raised("b", "db", 6)), 10);
    board.apply(event(cleared(&over, 7)), 10);
    board.finish_catch_up();
    assert!(board.has_update());
    let update = board.take_update(1, 10);
    assert_eq!((update.changed.len(), update.cleared.len(), update.total), (1, 0, 1));
    assert_eq!((update.hosts, update.status), (vec![(host("db"), 1)], AlertsStatus::On));
}

#[test]
fn an_alert_is_sent_when_it_is_among_the_newest_again() {
    let mut board = Board::default();
    let alerts: Vec<Alert> = (0..=MAX_ACTIVE as u64)
        .map(|number| raised(&format!("{number:04}"), &format!("web-{number}"), number))
        .collect();
    for alert in &alerts {
        board.apply(event(alert.clone()), 10_000);
    }
    let update = board.take_update(1, 0);
    assert_eq!((update.changed.len(), update.total), (MAX_ACTIVE, 1_001));
    board.apply(event(cleared(&alerts[500], 10_000)), 10_000);
    let update = board.take_update(2, 0);
    assert_eq!(update.cleared, ["0500".into()]);
    assert_eq!(update.changed.iter().map(|entry| &*entry.id).collect::<Vec<_>>(), ["0000"]);
    // The counts of hosts include alerts that are not listed.
    assert_eq!(update.hosts, [(host("web-500"), 0)]);
    assert_eq!(board.snapshot(0).hosts.len(), MAX_ACTIVE);
}

#[test]
fn alerts_of_one_host_are_paged_without_reading_those_of_others() {
    let mut board = Board::default();
    for number in 0..20_u64 {
        let on = if number.is_multiple_of(2) { "web" } else { "db" };
        // Two alerts of each host begin at the same time.
        let alert = raised(&format!("{number:02}"), on, number / 4);
        let resource = Some(format!("disk:/{number}").into());
        board.apply(event(Alert { resource, ..alert }), 100);
    }
    let filter = Filter { host: Some(host("web")), to_ms: Some(4), ..Filter::default() };
    let everything = board.active_after(None, &Filter::default(), usize::MAX);
    let expected: Vec<_> = everything.into_iter().filter(|entry| filter.matches(entry)).collect();
    assert_eq!(expected.len(), 8);
    let (mut found, mut after) = (Vec::<AlertEntry>::new(), None::<(u64, Box<str>)>);
    loop {
        let cursor = after.as_ref().map(|(since_ms, id)| (*since_ms, &**id));
        let page = board.active_after(cursor, &filter, 3);
        let Some(last) = page.last() else { break };
        after = Some((last.since_ms, last.id.clone()));
        found.extend(page);
    }
    assert_eq!(found, expected);
    // The query does not use the index of all alerts.
    board.active.order.clear();
    assert_eq!(board.active_after(None, &filter, usize::MAX), expected);
}

/// One step of a random scenario. There are few hosts, ids and times, so that steps interact.
#[derive(Debug, Clone)]
#[expect(clippy::large_enum_variant, reason = "few steps exist at a time")]
enum Step {
    Take(Event),
    Tick(u64),
    Publish,
    Write,
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    // Each alert id always has the same host.
    let host_of = |number: u64| if number.is_multiple_of(2) { "web" } else { "db" };
    let alert = (0..6_u64, any::<bool>(), prop::option::of(1..3_u64), 0..50_u64).prop_map(
        move |(number, is_raised, repeat, time)| {
            let alert = raised(&number.to_string(), host_of(number), number);
            let resource = Some(format!("disk:/{number}").into());
            let alert = Alert { resource, ..alert };
            let alert = if is_raised { Alert { repeat, ..alert } } else { cleared(&alert, time) };
            Step::Take(event(alert))
        },
    );
    let acknowledgement = (0..6_u64, 0..4_u64).prop_map(move |(number, at_ms)| {
        Step::Take(acknowledged(&number.to_string(), host_of(number), &at_ms.to_string(), at_ms))
    });
    let silenced = (0..4_u64, 0..40_u64, prop::option::of(0..6_u64)).prop_map(
        move |(number, length_ms, resource)| {
            let (id, from_ms) = (format!("s{number}"), number * 10);
            let silence = silence(&id, host_of(number), from_ms, from_ms + length_ms);
            let resource = resource.map(|resource| format!("disk:/{resource}").into());
            Step::Take(Event::Silence(Silence { resource, ..silence }.into()))
        },
    );
    let step = prop_oneof![
        4 => alert,
        2 => acknowledgement,
        2 => silenced,
        2 => (0..20_u64).prop_map(Step::Tick),
        1 => Just(Step::Publish),
        1 => Just(Step::Write),
    ];
    prop::collection::vec(step, 0..60)
}

/// For each active alert, who acknowledged it and until when it is silenced.
type Entries = BTreeMap<Box<str>, (Option<Box<str>>, Option<u64>)>;

/// Computes the expected state from all events and the time, in the simplest way.
fn model(events: &[Event], now_ms: u64) -> Entries {
    let mut active: BTreeMap<Box<str>, Alert> = BTreeMap::new();
    let mut over: Vec<Box<str>> = Vec::new();
    let mut by: BTreeMap<Box<str>, (u64, Box<str>)> = BTreeMap::new();
    let mut silences: BTreeMap<Box<str>, Silence> = BTreeMap::new();
    for event in events {
        match event {
            Event::Alert(alert) if alert.state == AlertState::Cleared => {
                active.remove(&alert.id);
                over.push(alert.id.clone());
            }
            Event::Alert(alert) if !over.contains(&alert.id) => {
                active.entry(alert.id.clone()).or_insert_with(|| alert.alert.clone());
            }
            Event::Alert(_)
            | Event::Report(..)
            | Event::Heartbeat(..)
            | Event::Jobs(_)
            | Event::Removal(..) => {}
            Event::Acknowledgement(event) if active.contains_key(&event.id) => {
                let known = by.get(&event.id).map(|(at_ms, _)| *at_ms);
                if known.is_none_or(|known| known < event.timestamp_ms) {
                    by.insert(event.id.clone(), (event.timestamp_ms, event.by.clone()));
                }
            }
            Event::Acknowledgement(_) | Event::Withdrawal(_) => {}
            Event::Silence(event) => {
                let known =
                    silences.entry(event.id.clone()).or_insert_with(|| event.silence.clone());
                known.until_ms = known.until_ms.min(event.until_ms);
            }
        }
    }
    let entry = |(id, alert): (Box<str>, Alert)| {
        let covers = |silence: &&Silence| {
            silence.runs_at(now_ms)
                && silence.covers(&alert.host, alert.resource.as_deref(), alert.kind)
        };
        let until_ms = silences.values().filter(covers).map(|silence| silence.until_ms).max();
        let by = by.get(&id).map(|(_, by)| by.clone());
        (id, (by, until_ms))
    };
    active.into_iter().map(entry).collect()
}

fn known(entries: &[AlertEntry]) -> Entries {
    let entry = |entry: &AlertEntry| {
        let by = entry.acknowledged.as_ref().map(|acknowledged| acknowledged.by.clone());
        (entry.id.clone(), (by, entry.silenced_until_ms))
    };
    entries.iter().map(entry).collect()
}

proptest! {
    /// The board matches the model. So do a dashboard that received its updates, a dashboard that
    /// connects late, and a board that is restored from the written rows.
    #[test]
    fn board_dashboards_and_database_agree_whatever_is_received(steps in steps()) {
        let mut board = Board::default();
        let (mut early, mut number) = (View::default(), 0);
        let mut events = Vec::new();
        let mut now_ms = 0;
        let mut written: BTreeMap<Box<str>, AlertEntry> = BTreeMap::new();
        let mut silences: BTreeMap<Box<str>, SilenceMessage> = BTreeMap::new();
        for step in steps.into_iter().chain([Step::Publish, Step::Write]) {
            match step {
                Step::Take(event) => {
                    events.push(event.clone());
                    board.apply(event, now_ms);
                }
                Step::Tick(passed_ms) => {
                    now_ms += passed_ms;
                    board.tick(now_ms);
                }
                Step::Publish => {
                    number += 1;
                    let update = crate::protocol::Message::<()>::Alerts(board.take_update(number, 0));
                    early.read(&serde_json::to_string(&update).unwrap()).unwrap();
                }
                Step::Write => {
                    let PendingWrites { entries, silences: more, .. } = board.pending().clone();
                    written.extend(entries);
                    silences.extend(more);
                    board.mark_written();
                }
            }
            let expected = model(&events, now_ms);
            let all = board.snapshot(0);
            prop_assert_eq!(&known(all.active.as_ref().unwrap()), &expected);
            let loud = expected.values().filter(|entry| **entry == (None, None)).count();
            prop_assert_eq!((all.count, all.total), (loud as u64, expected.len() as u64));
        }
        let all = board.snapshot(0);
        let of_early = early.alerts();
        prop_assert_eq!((of_early.count, of_early.total), (all.count, all.total));
        prop_assert_eq!(&of_early.active, &all.active);
        prop_assert_eq!(&of_early.silences, &all.silences);
        prop_assert_eq!(&of_early.planned, &all.planned);
        let (ended, active): (Vec<_>, Vec<_>) =
            written.into_values().partition(|entry| entry.cleared_ms.is_some());
        let ended = ended.into_iter().map(|entry| entry.id).collect();
        let mut next = Board::default();
        let (silences, position) = (silences.into_values().collect(), Some(Position::of(0, b"")));
        next.restore(RestoredAlerts { active, ended, silences, position, ..RestoredAlerts::default() }, now_ms);
        prop_assert_eq!(next.snapshot(0), all);
    }
}

#[test]
fn silences_that_have_ended_are_evicted_for_new_ones() {
    let mut board = Board::default();
    for number in 0..board.remaining_silence_capacity() {
        let on = format!("web-{number}");
        board.apply(Event::Silence(silence(&on, &on, 0, 100).into()), 0);
    }
    assert_eq!(board.remaining_silence_capacity(), 0);
    board.tick(100);
    assert_eq!(board.remaining_silence_capacity(), 10_000);
    board.apply(Event::Silence(silence("new", "web", 100, 200).into()), 100);
    assert_eq!(board.running_silences().len(), 1);
}

#[test]
fn every_end_has_its_reason_for_dashboards_and_history() {
    let mut board = Board::default();
    let observed = raised("00000000000000aa", "e", 5);
    for alert in ["a", "b", "c"].map(|name| raised(name, name, 5)).into_iter().chain([observed]) {
        board.apply(event(alert), 10);
    }
    board.take_update(1, 10);
    board.apply(event(cleared(&raised("a", "a", 5), 20)), 20);
    board.apply(Event::Alert(AlertMessage::cleared(raised("b", "b", 5), EndReason::Gone)), 20);
    board.apply(event(raised("newer", "c", 20)), 20);
    let unseen = AlertMessage::cleared(raised("unseen", "d", 5), EndReason::RuleRemoved);
    board.apply(Event::Alert(unseen), 20);
    let report = Report {
        hosts: vec![],
        rules: vec![],
        notifications: vec![],
        known_since_ms: 6,
        timestamp_ms: 20,
    };
    board.apply(Event::Report(report, None), 20);
    let expected = [
        ("00000000000000aa".into(), EndReason::Forgotten),
        ("a".into(), EndReason::Recovered),
        ("b".into(), EndReason::Gone),
        ("c".into(), EndReason::Replaced),
    ];
    assert_eq!(board.take_update(2, 20).reasons, expected);
    for (id, reason) in expected.into_iter().chain([("unseen".into(), EndReason::RuleRemoved)]) {
        assert_eq!(board.entry(&id).unwrap().reason, Some(reason), "{id}");
    }
    assert_eq!(board.entry("newer").unwrap().reason, None);
}

#[test]
fn a_host_is_offline_while_it_has_an_alert_of_kind_silent_or_stopped() {
    let mut board = Board::default();
    let of = |name, kind| Alert { kind, resource: None, ..raised(name, name, 5) };
    for (name, kind) in
        [("a", AlertKind::Silent), ("b", AlertKind::Stopped), ("c", AlertKind::Clock)]
    {
        board.apply(event(of(name, kind)), 10);
    }
    board.apply(acknowledged("a", "a", "Ada", 11), 11);
    assert_eq!(board.take_update(1, 11).silent, [host("a"), host("b")]);
    board.apply(event(cleared(&of("a", AlertKind::Silent), 20)), 20);
    let update = board.take_update(2, 20);
    assert_eq!((update.hosts, update.silent), (vec![(host("a"), 0)], vec![]));
    assert_eq!(board.snapshot(20).silent, [host("b")]);
}

#[test]
fn a_host_has_the_status_of_its_worst_alert() {
    let mut board = Board::default();
    let warning = Alert { level: Some(Level::Medium), ..raised("w", "a", 5) };
    let critical = Alert { resource: Some("memory".into()), ..raised("c", "a", 5) };
    board.apply(event(warning), 10);
    board.apply(event(critical.clone()), 10);
    assert_eq!(board.take_update(1, 10).statuses, [(host("a"), HostStatus::Critical)]);
    board.apply(event(cleared(&critical, 20)), 20);
    assert_eq!(board.take_update(2, 20).statuses, [(host("a"), HostStatus::Warning)]);
}

#[test]
fn dashboards_get_the_paused_hosts_in_a_snapshot_and_when_they_change() {
    let (mut board, hosts) = (Board::default(), vec![HostName::new("web-1").unwrap()]);
    let report = |rule| {
        Event::Report(
            Report {
                hosts: hosts.clone(),
                rules: vec![RuleText::new(rule, "")],
                notifications: Vec::new(),
                known_since_ms: 0,
                timestamp_ms: 1,
            },
            None,
        )
    };
    board.apply(report("paused"), 1);
    assert!(board.has_update());
    assert_eq!(board.take_update(1, 1).paused.as_ref(), Some(&hosts));
    assert_eq!(board.take_update(2, 1).paused, None);
    assert_eq!(board.snapshot(1).paused.as_ref(), Some(&hosts));
    board.apply(report("cpu"), 1);
    assert_eq!(board.take_update(3, 1).paused, Some(Vec::new()));
    assert_eq!(board.snapshot(1).paused, None);
}

#[test]
fn the_copy_of_a_silence_has_the_same_id_in_every_release() {
    let mut board = Board::default();
    board.apply(Event::Silence(silence("s", "web", 10, 5_000).into()), 10);
    board.record_removal(host("web"), Some(host("shop")), 1_000);
    let copy: serde_json::Value = serde_json::from_slice(&board.take_messages()[0].body).unwrap();
    assert_eq!(copy["host"], "shop");
    assert_eq!(copy["id"], "15474fe411249249");
}

#[test]
fn a_silence_keeps_its_length_when_the_clock_is_corrected() {
    let (mut board, instant) = (Board::default(), std::time::Instant::now());
    board.read_clock(10, instant);
    board.apply(event(raised("a", "web", 5)), 10);
    board.apply(Event::Silence(silence("s", "web", 10, 100).into()), 10);
    board.mark_written();
    board.read_clock(3_600_010, instant);
    assert_eq!(board.entry("a").unwrap().silenced_until_ms, Some(3_600_100));
    assert_eq!(board.pending().silences["s"].from_ms, 3_600_010);
}

#[test]
fn maintenance_that_has_ended_stays_ended_when_the_clock_is_set_back() {
    const HOUR_MS: u64 = 3_600_000;
    let dir = tempfile::tempdir().unwrap();
    let location = resources_store::Location::File(dir.path().join("history.sqlite"));
    let (_recording, history) =
        resources_history::Recording::open(&location, resources_history::Limits::default())
            .unwrap();
    let (mut store, _) = resources_history::alerts::AlertStore::open(&history).unwrap();
    let (mut board, start) = (Board::default(), std::time::Instant::now());
    let after = |ms| start + std::time::Duration::from_millis(ms);
    board.read_clock(2 * HOUR_MS, start);
    for (id, from_ms) in [("ended", 2 * HOUR_MS), ("planned", 3 * HOUR_MS)] {
        let silence = silence(id, checks_host().as_str(), from_ms, from_ms + 1_000);
        let mut window = SilenceMessage::from(Silence { timestamp_ms: 2 * HOUR_MS, ..silence });
        window.maintenance = true;
        board.apply(Event::Silence(window), 2 * HOUR_MS);
    }
    board.read_clock(2 * HOUR_MS + 1_000, after(1_000));
    board.read_clock(HOUR_MS, after(2_000));
    board.read_clock(HOUR_MS / 2, after(3_000));
    store.write(board.pending(), None).unwrap();
    let mut restarted = Board::default();
    restarted.restore(store.restore(HOUR_MS).unwrap(), HOUR_MS);

    for mut board in [board, restarted] {
        let open: Vec<_> = board.open_silences().map(|it| &*it.id).collect();
        assert_eq!(open, ["planned"]);
        board.finish_catch_up();
        board.outgoing.has_lost_stream = true;
        assert_eq!(board.take_messages().len(), 1, "only the planned one is published again");
        for (now_ms, windows) in [(2 * HOUR_MS, 0), (3 * HOUR_MS, 1)] {
            board.tick(now_ms);
            assert_eq!(board.maintenance(now_ms).len(), windows);
            assert_eq!(board.running_silences().len(), windows);
        }
    }
}

#[test]
fn a_jump_of_the_clock_ends_no_silence_for_good() {
    let (mut board, instant) = (Board::default(), std::time::Instant::now());
    let planned = Silence { timestamp_ms: 10, ..silence("s", "web", 100_000, 200_000) };
    board.read_clock(10, instant);
    board.apply(Event::Silence(planned.into()), 10);
    board.read_clock(3_600_000, instant);
    board.apply(event(raised("a", "web", 3_600_000)), 3_600_000);
    board.read_clock(3_600_000, instant);
    assert_eq!(board.open_silences().count(), 0);
    board.read_clock(10, instant);
    assert_eq!(board.planned_silences().len(), 1);
}

#[test]
fn a_jump_over_the_last_occurrence_ends_no_series_for_good() {
    use resources_model::test_support::silences::{daily, ms, series};
    let mut last_day = series("2027-01-01T10:00Z", &daily("UTC"));
    last_day.repeat.as_mut().unwrap().until_ms = Some(ms("2027-01-01T23:59Z"));
    let (mut board, instant) = (Board::default(), std::time::Instant::now());
    board.apply(Event::Silence(last_day), ms("2027-01-01T09:00Z"));
    for (time, planned) in [("09:00", 1), ("12:00", 0), ("09:00", 1)] {
        board.read_clock(ms(&format!("2027-01-01T{time}Z")), instant);
        assert_eq!(board.planned_silences().len(), planned, "{time}");
    }
}

#[test]
fn a_series_is_over_with_its_last_occurrence_and_a_window_only_once_its_end_was_seen() {
    use resources_model::test_support::silences::{daily, ms, series};
    let mut last_day = series("2027-01-01T10:00Z", &daily("UTC"));
    last_day.repeat.as_mut().unwrap().until_ms = Some(ms("2027-01-01T23:59Z"));
    let mut planned = series("2027-01-01T10:00Z", &serde_json::Value::Null);
    planned.silence.timestamp_ms = 0;
    for (silence, is_end_seen) in [(last_day, true), (planned, false)] {
        let (mut board, start) = (Board::default(), std::time::Instant::now());
        let (half_ms, later) =
            (ms("2027-01-01T10:30Z"), start + std::time::Duration::from_hours(1));
        board.read_clock(half_ms, start);
        board.apply(Event::Silence(silence), half_ms);
        if is_end_seen {
            board.read_clock(ms("2027-01-01T11:30Z"), later);
        }
        board.read_clock(half_ms, later);
        assert_eq!(board.running_silences().is_empty(), is_end_seen);
    }
}
