use resources_model::calendar::DAY_MS;
use resources_model::contract::Removal;
use resources_model::test_support::silences::{daily, ms, series};
use resources_store::Location;
use serde_json::json;

use super::*;
use crate::{Limits, Recorder};

fn open() -> (tempfile::TempDir, Recorder, Connection) {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let recorder = Recorder::open(&Location::File(file.clone()), Limits::default()).unwrap();
    (dir, recorder, Connection::open(file).unwrap())
}

fn store(connection: &mut Connection, message: &SilenceMessage, now_ms: u64) {
    let transaction = connection.transaction().unwrap();
    write(&transaction, message).unwrap();
    delete_old(&transaction, now_ms).unwrap();
    transaction.commit().unwrap();
}

#[test]
fn an_ended_series_keeps_its_past_for_more_than_a_year() {
    let (_dir, _recorder, mut connection) = open();
    let whole = series("2026-01-01T10:00Z", &daily("UTC"));
    let mut muted = whole.clone();
    (muted.silence.id, muted.maintenance, muted.notice) = ("muted".into(), false, None);
    let end_ms = ms("2026-01-03T10:20Z");
    let mut ended = whole.clone();
    ended.end_at(end_ms);
    for message in [&ended, &whole, &muted] {
        store(&mut connection, message, end_ms + 428 * DAY_MS);
    }
    let found = maintenance(&connection, ms("2026-01-02T10:30Z")..u64::MAX, |_| true).unwrap();
    let times: Vec<_> = found.iter().map(|one| (one.from_ms, one.until_ms)).collect();
    let second = (ms("2026-01-02T10:00Z"), ms("2026-01-02T11:00Z"));
    assert_eq!(times, [second, (ms("2026-01-03T10:00Z"), end_ms)]);
    assert_eq!(found[0].notice.as_deref(), Some("Upgrade"));

    store(&mut connection, &muted, end_ms + 435 * DAY_MS);
    assert_eq!(maintenance(&connection, 0..u64::MAX, |_| true).unwrap(), []);
    let kept = read_recent(&connection, end_ms + 435 * DAY_MS).unwrap();
    assert_eq!(kept, [muted], "a series without an end is never deleted");
}

#[test]
fn maintenance_follows_its_host_to_a_new_name_and_to_an_alias() {
    let (_dir, mut recorder, mut connection) = open();
    let now_ms = resources_core::service::now_ms();
    let mut remove = |host: &str, successor: Option<&str>, at| {
        let successor = successor.map(|name| HostName::new(name).unwrap());
        let removal =
            Removal { host: HostName::new(host).unwrap(), successor, timestamp_ms: ms(at) };
        let body = serde_json::to_vec(&removal).unwrap();
        recorder.receive(&format!("{host}.removal"), &body.into(), None, now_ms).unwrap();
        recorder.commit(now_ms).unwrap();
    };
    let once = |id: &str, at| {
        let mut message = series(at, &json!(null));
        message.silence.id = id.into();
        message
    };
    let hosts = |connection: &Connection| -> Vec<String> {
        let found = maintenance(connection, 0..u64::MAX, |_| true).unwrap();
        found.iter().map(|one| one.host.to_string()).collect()
    };
    store(&mut connection, &once("before", "2025-01-01T10:00Z"), 0);
    store(&mut connection, &once("of another machine", "2025-03-01T10:00Z"), 0);
    remove("web", Some("shop"), "2025-02-01T00:00Z");
    store(&mut connection, &once("read late", "2025-01-02T10:00Z"), 0);
    let mut copy = once("copy", "2025-01-02T10:00Z");
    copy.silence.host = HostName::new("shop").unwrap();
    store(&mut connection, &copy, 0);
    assert_eq!(hosts(&connection), ["shop", "shop", "web"]);
    remove("shop", None, "2025-04-01T00:00Z");
    let alias = follow_host(&connection, "shop", 0).unwrap().unwrap().name;
    assert_eq!(hosts(&connection), [&alias, &alias, "web"]);
}

#[test]
fn a_silence_that_was_moved_with_the_clock_replaces_its_row() {
    let (_dir, _recorder, mut connection) = open();
    let mut message = series("2026-01-01T10:00Z", &daily("UTC"));
    (message.repeat, message.batch, message.copy_of) = (None, Some("b".into()), Some("c".into()));
    for _ in 0..2 {
        let times = &mut message.silence;
        for time_ms in [&mut times.from_ms, &mut times.until_ms, &mut times.timestamp_ms] {
            *time_ms += DAY_MS;
        }
        store(&mut connection, &message, 0);
    }
    let stored = connection.query_row(&format!("SELECT {COLUMNS} FROM silence"), [], silence);
    assert_eq!(stored.unwrap(), message);
}

#[test]
fn maintenance_that_is_over_stays_so_and_is_not_merged_with_open_maintenance() {
    let (_dir, _recorder, mut connection) = open();
    let mut message = series("2026-01-01T10:00Z", &json!(null));
    for (id, has_ended, is_over) in
        [("a", true, &[true][..]), ("b", false, &[false, true]), ("b", true, &[true])]
    {
        message.silence.id = id.into();
        store(&mut connection, &message, 0);
        if has_ended {
            let transaction = connection.transaction().unwrap();
            write_end(&transaction, id).unwrap();
            write(&transaction, &message).unwrap();
            transaction.commit().unwrap();
        }
        let found = maintenance(&connection, 0..u64::MAX, |_| true).unwrap();
        assert_eq!(found.iter().map(|one| one.is_over).collect::<Vec<_>>(), is_over);
    }
}
