use std::path::Path;

use resources_core::bus::{Bus, BusConfig, Delivery, Source, Start};
use resources_model::contract::{Alert, AlertKind, AlertState};
use resources_rules::Rules;
use rusqlite::Connection;

use super::*;
use crate::alerts::persistent_engine::PersistentEngine;

const RULES: &str = "default.cpu = { raise = 90, clear = 50, hold = \"0s\", clear_hold = \"0s\" }\n\
     default.flapping.enabled = false";

fn open(path: &Path) -> PersistentEngine {
    let rules = Rules::parse("r.toml", RULES).unwrap();
    PersistentEngine::open(rules, &Location::File(path.to_owned())).unwrap()
}

fn refused(path: &Path) -> String {
    PersistentEngine::open(Rules::default(), &Location::File(path.to_owned()))
        .unwrap_err()
        .to_string()
}

/// Analyses of one host whose CPU crosses its threshold with every third sample.
async fn stream(samples: u64) -> Vec<Delivery> {
    let bus = Bus::open(BusConfig::in_memory("test"));
    let mut analyses = bus.subscribe(Source::Analyses(Start::First), 10_000.try_into().unwrap());
    for sequence in 0..samples {
        let cpu = if sequence % 6 < 3 { 99 } else { 1 };
        let timestamp_ms = 1_000 + sequence * 1_000;
        let body = format!(
            r#"{{"host":"web","run":"r","sequence":{sequence},"timestamp_ms":{timestamp_ms},"interval_ms":1000,"cpu_result":"LOW","level":"LOW","cpu_percentage":{cpu},"resources":[{{"name":"cpu","percentage":{cpu},"level":"LOW"}}]}}"#
        );
        let message = Message {
            topic: Topic::new("web.analysis").unwrap(),
            body: body.into_bytes().into(),
            timestamp_ms,
            trace: TraceParent::begin(),
        };
        bus.publisher().publish(&message).await.unwrap();
    }
    let mut deliveries = Vec::new();
    while deliveries.len() < usize::try_from(samples).unwrap() {
        deliveries.push(analyses.next().await.unwrap());
    }
    deliveries
}

/// The moment at which a process is killed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kill {
    BeforeStoring,
    BeforePublishing,
    /// Between publishing and the confirm.
    BeforeTheConfirm,
    BeforeDeleting,
    AfterDeleting,
}

#[tokio::test]
async fn a_kill_at_any_moment_loses_no_alert_and_raises_none_twice() {
    let deliveries = stream(60).await;
    for kill in [
        Kill::BeforeStoring,
        Kill::BeforePublishing,
        Kill::BeforeTheConfirm,
        Kill::BeforeDeleting,
        Kill::AfterDeleting,
    ] {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("state.sqlite");
        let mut published: Vec<Vec<u8>> = Vec::new();
        let (mut persistent, mut next, mut round) = (open(&path), 0, 0_usize);
        while next < deliveries.len() {
            let end = (next + 5).min(deliveries.len());
            for delivery in &deliveries[next..end] {
                persistent.evaluate(delivery, 2_000 + delivery.offset.unwrap() * 1_000);
            }
            round += 1;
            // Every second process is killed.
            let dies = |at: Kill| round.is_multiple_of(2) && kill == at;
            let survived = 'round: {
                if dies(Kill::BeforeStoring) {
                    break 'round false;
                }
                persistent.store().unwrap();
                if dies(Kill::BeforePublishing) {
                    break 'round false;
                }
                let batch = persistent.checkpoint.alerts(0, 100).unwrap();
                published.extend(batch.iter().map(|alert| alert.body.clone()));
                if dies(Kill::BeforeTheConfirm) {
                    break 'round false;
                }
                batch.iter().for_each(|alert| persistent.confirm(alert.number));
                if dies(Kill::BeforeDeleting) {
                    break 'round false;
                }
                persistent.store().unwrap();
                !dies(Kill::AfterDeleting)
            };
            if !survived {
                drop(persistent);
                persistent = open(&path);
            }
            next = match persistent.start(2_000) {
                Start::After(position) => usize::try_from(position.offset).unwrap() + 1,
                _ => 0,
            };
        }
        let batch = persistent.checkpoint.alerts(0, 100).unwrap();
        published.extend(batch.into_iter().map(|alert| alert.body));
        // A duplicate is identical byte for byte, so that a reader can drop it.
        published.dedup();
        let alerts: Vec<Alert> =
            published.iter().map(|body| Alert::decode("web.alert", body).unwrap()).collect();
        let mut seen = std::collections::HashSet::new();
        let once: Vec<&Alert> = alerts
            .iter()
            .filter(|alert| seen.insert((alert.id.clone(), alert.state == AlertState::Raised)))
            .collect();
        let states: Vec<bool> =
            once.iter().map(|alert| alert.state == AlertState::Raised).collect();
        let expected: Vec<bool> = (0..20).map(|episode| episode % 2 == 0).collect();
        assert_eq!(states, expected, "{kill:?}");
        let since: Vec<u64> =
            once.iter().step_by(2).map(|alert| (alert.since_ms - 1_000) / 1_000).collect();
        assert_eq!(since, (0..10).map(|episode| episode * 6).collect::<Vec<u64>>(), "{kill:?}");
    }
}

#[tokio::test]
async fn a_removed_host_is_ignored_after_a_restart_too() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("state.sqlite");
    let deliveries = stream(2).await;
    let removal = Delivery {
        topic: "web.removal".into(),
        body: r#"{"host":"web","timestamp_ms":2000}"#.into(),
        ..deliveries[0].clone()
    };
    let mut persistent = open(&path);
    persistent.evaluate(&deliveries[0], 2_000);
    persistent.evaluate(&removal, 2_500);
    persistent.store().unwrap();
    let mut stored = persistent.checkpoint.alerts(0, 10).unwrap();
    assert_eq!(&*stored.remove(1).host, StoredAlert::REMOVAL, "before the ends that it causes");
    let states: Vec<AlertState> =
        stored.iter().map(|alert| Alert::decode("web.alert", &alert.body).unwrap().state).collect();
    assert_eq!(states, [AlertState::Raised, AlertState::Cleared]);
    assert!(stored[1].body.ends_with(br#""reason":"host_removed"}"#));
    drop(persistent);

    let mut persistent = open(&path);
    persistent.evaluate(&deliveries[1], 3_000);
    assert_eq!(persistent.engine.host_count(), 0);
}

#[test]
fn a_database_belongs_to_one_observer() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("new/state.sqlite");
    let first = open(&path);
    assert!(refused(&path).contains("another observer"));
    drop(first);
    open(&path);
}

#[test]
fn a_foreign_or_newer_file_is_refused() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("state.sqlite");
    std::fs::write(&path, "some text, longer than any header would have to be").unwrap();
    assert!(refused(&path).contains("not a database"));
    assert!(refused(dir.path()).contains("not a file"));
    let other = dir.path().join("other.sqlite");
    Connection::open(&other).unwrap().execute_batch("CREATE TABLE a (b)").unwrap();
    assert!(refused(&other).contains("another program"));
    let newer = dir.path().join("newer.sqlite");
    drop(open(&newer));
    Connection::open(&newer).unwrap().pragma_update(None, "user_version", 9).unwrap();
    assert!(refused(&newer).contains("newer version"));
}

#[test]
fn of_unconfirmed_reminders_only_the_last_one_is_stored() {
    let mut engine = Engine::new(Rules::default());
    let mut checkpoint = Checkpoint::open(&Location::Memory, &mut engine).unwrap();
    let alert = |id: &str, repeat| {
        let raised = Alert {
            id: id.into(),
            host: HostName::new("web").unwrap(),
            resource: None,
            state: AlertState::Raised,
            kind: AlertKind::Silent,
            level: None,
            percentage: None,
            details: None,
            repeat,
            since_ms: 1,
            timestamp_ms: 2,
        };
        (raised.into(), None)
    };
    for repeat in [None, Some(1), Some(2), Some(3)] {
        let alerts = [alert("one", repeat), alert("other", repeat)];
        checkpoint.store(&mut engine, None, (&alerts, &[]), &[]).unwrap();
    }
    assert_eq!(checkpoint.unconfirmed, 4);
    let stored: Vec<Alert> = checkpoint
        .alerts(0, 100)
        .unwrap()
        .iter()
        .map(|alert| Alert::decode("web.alert", &alert.body).unwrap())
        .collect();
    let stored: Vec<_> = stored.iter().map(|alert| (&*alert.id, alert.repeat)).collect();
    assert_eq!(stored, [("one", None), ("other", None), ("one", Some(3)), ("other", Some(3))]);

    // A further reminder replaces one that is being published; then all are confirmed.
    let numbers = |checkpoint: &Checkpoint| -> Vec<i64> {
        checkpoint.alerts(0, 100).unwrap().iter().map(|alert| alert.number).collect()
    };
    let publishing = numbers(&checkpoint);
    checkpoint.store(&mut engine, None, (&[alert("one", Some(4))], &[]), &publishing[..1]).unwrap();
    assert_eq!(checkpoint.unconfirmed, 3);
    checkpoint.store(&mut engine, None, (&[], &[]), &publishing).unwrap();
    assert_eq!(checkpoint.unconfirmed, 1);
    let last = numbers(&checkpoint);
    checkpoint.store(&mut engine, None, (&[], &[]), &last).unwrap();
    assert_eq!(checkpoint.unconfirmed, 0);

    // This is the situation after the state has moved into memory from an unreadable file.
    checkpoint.state.connection().execute_batch("DELETE FROM sqlite_sequence").unwrap();
    checkpoint.store(&mut engine, None, (&[alert("third", None)], &[]), &[]).unwrap();
    assert_eq!(checkpoint.alerts(last[0], 100).unwrap().len(), 1);
}

#[tokio::test]
async fn a_database_of_version_1_is_emptied() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("state.sqlite");
    let mut persistent = open(&path);
    assert!(persistent.checkpoint.is_new);
    persistent.evaluate(&stream(1).await[0], 2_000);
    persistent.store().unwrap();
    drop(persistent);
    assert!(!open(&path).checkpoint.is_new);
    let version_1 = "DROP TABLE hours; DROP TABLE jobs; PRAGMA user_version = 1";
    Connection::open(&path).unwrap().execute_batch(version_1).unwrap();
    let persistent = open(&path);
    assert!(persistent.checkpoint.is_new);
    assert_eq!(persistent.checkpoint.alerts(0, 10).unwrap(), []);
}

#[test]
fn an_unreadable_state_is_reported_as_damaged() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("state.sqlite");
    drop(open(&path));
    Connection::open(&path)
        .unwrap()
        .execute_batch("REPLACE INTO fleet (id, state) VALUES (1, x'6e6f')")
        .unwrap();
    let persistent = open(&path);
    assert!(matches!(persistent.checkpoint.displaced(), Some(FallbackReason::Damaged(_))));
    drop(persistent);
    assert!(REPAIR.examine(&path).unwrap().is_some());
    REPAIR.repair(&path, "now").unwrap();
    assert_eq!(open(&path).checkpoint.displaced(), None);
}

#[tokio::test]
async fn alerts_are_raised_while_the_disk_is_full() {
    let dir = tempfile::tempdir().unwrap();
    let mut persistent = open(&dir.path().join("state.sqlite"));
    persistent.checkpoint.state.connection().execute_batch("PRAGMA max_page_count = 1").unwrap();
    stream(300).await.iter().for_each(|delivery| persistent.evaluate(delivery, 2_000));
    persistent.store().unwrap();
    assert_eq!(persistent.checkpoint.displaced(), Some(&FallbackReason::DiskFull));
    assert_eq!(persistent.checkpoint.alerts(0, 1_000).unwrap().len(), 100);
}

#[tokio::test]
async fn a_clock_years_ahead_forgets_no_host_also_after_a_restart() {
    const YEAR_MS: u64 = 365 * 24 * 3_600_000;
    let dir = tempfile::tempdir().unwrap();
    let location = Location::File(dir.path().join("state.sqlite"));
    let rules = || Rules::parse("r.toml", "default.expected_offline = true").unwrap();
    let mut persistent = PersistentEngine::open(rules(), &location).unwrap();
    persistent.evaluate(&stream(4).await[3], 5_000);
    persistent.tick(5_000);
    for year in [10, 20] {
        (0..60).for_each(|second| persistent.tick(year * YEAR_MS + second * 1_000));
        assert_eq!(persistent.engine.host_count(), 1);
        persistent.store().unwrap();
        drop(persistent);
        persistent = PersistentEngine::open(rules(), &location).unwrap();
    }
}

#[test]
fn a_new_state_starts_before_the_last_heartbeat_of_its_predecessor() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("state.sqlite");
    let (now_ms, ago) = (1_000_000_000, |s| Start::Ago(std::time::Duration::from_secs(s)));
    let mut persistent = open(&path);
    assert_eq!(persistent.start(now_ms), ago(60));
    persistent.engine.take_over(now_ms - 20_000, now_ms - 60_000);
    assert_eq!(persistent.start(now_ms), ago(320));
    persistent.store().unwrap();
    drop(persistent);
    // That also holds if no message was evaluated before the restart.
    assert_eq!(open(&path).start(now_ms + 10_000), ago(330));
}
