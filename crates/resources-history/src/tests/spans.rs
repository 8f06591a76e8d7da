//! Tests what the spans of uptime cost to write, and how they expire.

use std::time::Duration;

use super::*;
use crate::REPAIR;
use crate::database::{FORMAT, host_id};
use crate::defaults::{MAX_CHECK_SERIES, MAX_SPANS};
use crate::spans::{check_names, host_spans};

fn sample(sequence: u64, timestamp_ms: u64) -> Sample {
    Sample { more: r#","interval_ms":1000"#.into(), ..Sample::of("a", sequence, timestamp_ms) }
}

fn listing(sequence: u64, timestamp_ms: u64, state: &str) -> Sample {
    let mut sample = sample(sequence, timestamp_ms);
    sample.more += &format!(
        r#","lists":[{{"kind":"check","every_ms":1000,
        "items":[{{"name":"shop","state":"{state}","since_ms":{timestamp_ms}}}]}}]"#
    );
    sample
}

fn spans(dir: &TestDirectory) -> Vec<(u64, u64)> {
    let connection = dir.connect();
    let id = host_id(&connection, "a").unwrap().unwrap();
    host_spans(&connection, id, 0).unwrap().iter().map(|it| (it.from_ms, it.until_ms)).collect()
}

#[test]
fn a_host_that_keeps_sending_has_its_span_written_once_an_hour() {
    let dir = TestDirectory::new();
    let (mut recorder, start_ms) = (dir.recorder(), now_ms() - DAY_MS);
    let stored_until_ms = || number(&dir.connect(), "SELECT until_ms FROM host_span");
    for step in 0..=900 {
        recorder.receive_sample(&sample(step, start_ms + step * 4_000), step);
        if step % 100 == 0 {
            recorder.commit(now_ms()).unwrap();
            assert_eq!(spans(&dir), [(start_ms, start_ms + step * 4_000)]);
            assert_eq!(stored_until_ms().cast_unsigned(), start_ms + step / 900 * HOUR_MS);
        }
    }
}

#[test]
fn a_clock_that_is_set_back_does_not_stretch_a_span() {
    let dir = TestDirectory::new();
    let (mut recorder, now) = (dir.recorder(), now_ms());
    let times_ms = [now + HOUR_MS, now + HOUR_MS + 1_000, now - 9_000, now - 8_000];
    for (sequence, timestamp_ms) in (0..).zip(times_ms) {
        recorder.receive_sample(&sample(sequence, timestamp_ms), sequence);
        recorder.commit(now).unwrap();
    }
    assert_eq!(spans(&dir), [(times_ms[2], times_ms[3]), (times_ms[0], times_ms[1])]);
}

#[test]
fn spans_outlast_the_tiers_and_are_deleted_after_370_days() {
    let dir = TestDirectory::new();
    let limits = Limits { retention: Retention([Duration::from_hours(1); 4]), ..LIMITS };
    let (mut recorder, now) = (Recorder::open(&dir.location(), limits).unwrap(), now_ms());
    recorder.receive_sample(&listing(0, now, "ok"), 0);
    recorder.commit(now).unwrap();
    recorder.sweep_all(now + 369 * DAY_MS);
    assert_eq!(counted(&dir.connect(), "a"), [0; 4]);
    assert_eq!(spans(&dir), [(now, now)]);
    assert_eq!(check_names(&dir.connect()).unwrap(), ["shop".into()]);
    recorder.sweep_all(now + 435 * DAY_MS);
    assert_eq!(number(&dir.connect(), "SELECT count(*) FROM check_span"), 0);
    assert_eq!(host_id(&dir.connect(), "a").unwrap(), None);
}

#[test]
fn a_flapping_check_and_host_keep_their_newest_spans() {
    let dir = TestDirectory::new();
    let (mut recorder, now) = (dir.recorder(), now_ms());
    for ago in (0..MAX_SPANS as u64 + 10).rev() {
        let state = if ago % 2 == 0 { "ok" } else { "failed" };
        recorder.receive_sample(&listing(ago, now - ago * 6_000, state), 0);
    }
    recorder.commit(now).unwrap();
    recorder.free_space(now).unwrap();
    for table in ["host_span", "check_span"] {
        let sql = format!("SELECT count(*), min(from_ms) FROM {table}");
        let found = dir.connect().query_row(&sql, [], |row| <(usize, u64)>::try_from(row));
        assert_eq!(found.unwrap(), (MAX_SPANS, now - (MAX_SPANS as u64 - 1) * 6_000), "{table}");
    }
}

#[test]
fn a_file_of_format_8_begins_its_spans_at_the_last_sample() {
    let dir = TestDirectory::new();
    let (connection, now) = (dir.connect(), now_ms());
    connection.pragma_update(None, "application_id", FORMAT.application_id).unwrap();
    connection.execute_batch(&FORMAT.versions[..8].concat()).unwrap();
    let before = format!(
        "INSERT INTO host VALUES (7, 'a'); INSERT INTO latest VALUES (7, {now}, x'');
         PRAGMA user_version = 8"
    );
    connection.execute_batch(&before).unwrap();
    let mut recorder = dir.recorder();
    recorder.receive_sample(&listing(0, now + 1_000, "ok"), 0);
    recorder.commit(now).unwrap();
    assert_eq!(spans(&dir), [(now, now + 1_000)]);
    assert_eq!(check_names(&connection).unwrap(), ["shop".into()]);
}

#[test]
fn a_repair_keeps_the_spans() {
    let dir = TestDirectory::new();
    let (mut recorder, now) = (dir.recorder(), now_ms());
    for sequence in 0..2 {
        recorder.receive_sample(&listing(sequence, now + sequence * 1_000, "ok"), sequence);
        recorder.commit(now).unwrap();
    }
    drop(recorder);
    dir.connect().execute_batch("ALTER TABLE run RENAME COLUMN name TO title").unwrap();
    REPAIR.repair(&dir.file(), "now").unwrap();
    assert_eq!(spans(&dir), [(now, now + 1_000)]);
    assert_eq!(number(&dir.connect(), "SELECT count(*) FROM check_span"), 2);
}

#[test]
fn every_value_of_a_thousand_checks_is_stored() {
    use resources_model::checks::{Number, outline};
    use resources_model::contract::{Item, ItemState, List};
    let mut list = outline(10_000);
    list.items.extend((0..List::MAX_CHECKS).map(|number| {
        let item = Item::new(&format!("c{number}")).with_state(ItemState::Ok);
        Number::ALL.iter().fold(item, |item, _| item.with_value(1.0))
    }));
    let more = format!(r#","lists":[{}]"#, serde_json::to_string(&list).unwrap());
    let mut recorder = Recorder::open(&Location::Memory, LIMITS).unwrap();
    recorder.receive_sample(&Sample { more, ..sample(0, now_ms()) }, 0);
    recorder.commit(now_ms()).unwrap();
    assert_eq!(recorder.take_counts().skipped_series, 0);
    let series = number(recorder.connection(), "SELECT count(*) FROM host_series");
    assert_eq!(usize::try_from(series), Ok(MAX_CHECK_SERIES + 1));
}
