//! Tests eviction on a full disk and above the size limit.

use super::*;
use crate::eviction::EvictionReason;
use crate::size::{growth_bytes_per_day, used_bytes};

/// Packs a sample of every hour of the last two days, and of each noon of 200 days before.
fn fill(recorder: &mut Recorder, now_ms: u64) {
    for hour in (0..48).chain((2..200).map(|day| day * 24)) {
        let sample = Sample::of("a", hour, now_ms - hour * HOUR_MS);
        recorder.receive(&sample.topic(), &sample.body(), None, now_ms).unwrap();
    }
    recorder.commit(now_ms).unwrap();
    recorder.sweep_all(now_ms);
}

#[test]
fn eviction_takes_the_finest_and_oldest_blocks_down_to_a_floor() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let now = this_hour_ms();
    fill(&mut recorder, now);
    let connection = dir.connect();
    let [raw, ten_seconds, minutes, hours] = counted(&connection, "a");
    assert!(recorder.shrink(EvictionReason::DiskLow, now).unwrap());
    assert_eq!(counted(&connection, "a"), [raw - 1, ten_seconds, minutes, hours]);
    while recorder.shrink(EvictionReason::DiskLow, now).unwrap() {}
    let left = counted(&connection, "a");
    assert!(matches!(left, [2, 2..=4, 25..=36, 246]), "{left:?}");
    while recorder.shrink(EvictionReason::DiskFull, now).unwrap() {}
    let left = counted(&connection, "a")[3];
    assert!((48 + 89..48 + 96).contains(&left), "about 90 days stay: {left}");

    drop(recorder);
    let cutoffs = dir.recorder().cutoffs();
    assert!(cutoffs.describe(LIMITS.retention, now).unwrap().contains("hourly values before 2"));
    let minutes = cutoffs.shorten(LIMITS.retention, now).of(Tier::Minute);
    assert!(minutes.as_secs() < 3 * 24 * 3_600, "charts read hours");
}

#[test]
fn history_above_its_limit_loses_only_as_much_as_it_has_to() {
    let dir = TestDirectory::new();
    let now = this_hour_ms();
    let mut recorder = dir.recorder();
    fill(&mut recorder, now);
    let connection = dir.connect();
    // As large as a real hour of single samples.
    let pad = "INSERT INTO block SELECT 0, start_s, 900, 1, zeroblob(100000) FROM block
               WHERE width_s = 0 AND host_id = 1";
    connection.execute(pad, []).unwrap();
    let (before, limit) = (counted(&connection, "a"), used_bytes(&connection).unwrap() - 2_950_000);
    drop(recorder);

    let limits = Limits { max_bytes: Some(limit), ..LIMITS };
    let mut recorder = Recorder::open(&dir.location(), limits).unwrap();
    while recorder.is_too_large() {
        assert!(recorder.shrink(EvictionReason::SizeLimit, now).unwrap());
    }
    assert_eq!(counted(&connection, "a"), [before[0] - 30, before[1], before[2], before[3]]);
    let file_bytes = read::Overview::read(&connection).unwrap().database_bytes;
    assert!(file_bytes <= limit + (1 << 20), "the pages are returned: {file_bytes} for {limit}");
}

#[test]
fn finished_hours_are_packed_before_anything_is_deleted() {
    let dir = TestDirectory::new();
    let now = this_hour_ms();
    let mut recorder = dir.recorder();
    fill(&mut recorder, now);
    recorder.receive_sample(&Sample::of("late", 0, now - 5 * HOUR_MS), 0);
    recorder.commit(now).unwrap();
    let connection = dir.connect();
    let before = counted(&connection, "a");
    assert!(recorder.shrink(EvictionReason::SizeLimit, now).unwrap());
    assert_eq!(
        (counted(&connection, "a"), number(&connection, "SELECT count(*) FROM fresh")),
        (before, 0)
    );
}

#[test]
fn growth_is_known_once_two_sizes_are_recorded() {
    let dir = TestDirectory::new();
    let (mut recorder, connection) = (dir.recorder(), dir.connect());
    let half_ms = this_hour_ms() + HOUR_MS / 2;
    let before = used_bytes(&connection).unwrap();
    recorder.pack(half_ms).unwrap();
    connection.execute("INSERT INTO block VALUES (0, 0, 1, 1, zeroblob(50000))", []).unwrap();
    recorder.pack(half_ms + HOUR_MS / 2).unwrap();
    assert_eq!(growth_bytes_per_day(&connection), Ok(None));
    let grown = used_bytes(&connection).unwrap() - before;
    recorder.pack(half_ms + 2 * HOUR_MS).unwrap();
    assert_eq!(growth_bytes_per_day(&connection), Ok(Some(12 * grown.cast_signed())));
}
