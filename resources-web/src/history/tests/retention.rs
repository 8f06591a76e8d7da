//! Old rows are deleted, a few at a time.

use super::*;

const DAY_MS: u64 = 24 * 3_600_000;

/// Adds a sample of now, of another host: before that the clock may be wrong.
fn add_present(recorder: &mut Recorder, now_ms: u64) {
    recorder.run_until(now_ms);
    let sample = Sample { run: None, ..Sample::of("present", 0, now_ms) };
    recorder.receive(&sample.topic(), &sample.body(), None, now_ms).unwrap();
    recorder.commit(now_ms).unwrap();
}

/// Enough steps for a walk through all tables.
fn sweep_all(recorder: &mut Recorder, now_ms: u64) {
    add_present(recorder, now_ms);
    for _ in 0..200 {
        recorder.sweep(now_ms).unwrap();
    }
}

/// Writes a sample of each of the last hundred minutes.
fn add_a_hundred_minutes(recorder: &mut Recorder, now_ms: u64) {
    for sequence in 0..100 {
        recorder.receive_sample(&Sample::of("a", sequence, now_ms - sequence * 60_000), sequence);
    }
    recorder.commit(now_ms).unwrap();
}

#[test]
fn each_tier_loses_rows_older_than_its_retention() {
    let folder = Folder::new();
    let mut recorder = folder.recorder();
    let now = now_ms();
    add_a_hundred_minutes(&mut recorder, now);
    let connection = folder.connect();
    for (days, left) in [
        (0, [true, true, true]),
        (3, [false, true, true]),
        (20, [false, false, true]),
        (800, [false, false, false]),
    ] {
        sweep_all(&mut recorder, now + days * DAY_MS);
        assert_eq!(counted(&connection, "a").map(|count| count > 0), left, "{days} days");
    }
    for (table, left) in [("host", 1), ("resource", 1), ("run", 0), ("taken", 0), ("latest", 1)] {
        assert_eq!(number(&connection, &format!("SELECT count(*) FROM {table}")), left, "{table}");
    }
}

#[test]
fn a_deleted_host_can_return() {
    let folder = Folder::new();
    let mut recorder = folder.recorder();
    let now = now_ms();
    recorder.receive_sample(&Sample::of("a", 0, now), 0);
    recorder.commit(now).unwrap();
    let later = now + 800 * DAY_MS;
    sweep_all(&mut recorder, later);
    let sample = Sample::of("a", 0, later);
    recorder.receive(&sample.topic(), &sample.body(), Some(1), later).unwrap();
    recorder.commit(later).unwrap();
    assert_eq!(counted(&folder.connect(), "a"), [1; 3]);
}

#[test]
fn a_step_deletes_a_bounded_number_of_rows() {
    let folder = Folder::new();
    let mut recorder = folder.recorder();
    let now = now_ms();
    for sequence in 0..8_000 {
        recorder.receive_sample(&Sample::of("a", sequence, now - sequence * 10_000), sequence);
    }
    recorder.commit(now).unwrap();
    let connection = folder.connect();
    let later = now + 800 * DAY_MS;
    add_present(&mut recorder, later);
    let all = "SELECT (SELECT count(*) FROM rollup_10s) + (SELECT count(*) FROM rollup_1m)
               + (SELECT count(*) FROM rollup_1h)";
    let mut before = number(&connection, all);
    assert!(before > 8_000);
    while before > 3 {
        recorder.sweep(later).unwrap();
        let after = number(&connection, all);
        assert!(before - after <= 2_000, "{before} {after}");
        before = after;
    }
}

#[test]
fn a_clock_years_ahead_deletes_and_skips_nothing() {
    let folder = Folder::new();
    let mut recorder = folder.recorder();
    let now = now_ms();
    recorder.receive_sample(&Sample::of("a", 0, now), 0);
    recorder.commit(now).unwrap();
    let wrong = now + 1_100 * DAY_MS;
    let sample = Sample::of("a", 1, now);
    for _ in 0..2 {
        recorder.receive(&sample.topic(), &sample.body(), Some(1), wrong).unwrap();
        recorder.commit(wrong).unwrap();
        (0..200).for_each(|_| recorder.sweep(wrong).unwrap());
        assert_eq!(counted(&folder.connect(), "a"), [2; 3]);
        // And after a restart.
        drop(recorder);
        recorder = folder.recorder();
        (0..200).for_each(|_| recorder.sweep(wrong).unwrap());
        assert_eq!(counted(&folder.connect(), "a"), [2; 3]);
    }
}

#[test]
fn a_clock_years_ahead_deletes_nothing_although_the_hubs_own_samples_agree() {
    let folder = Folder::new();
    let mut recorder = folder.recorder();
    let now = now_ms();
    add_a_hundred_minutes(&mut recorder, now);
    for start in 0..3 {
        let wrong = now + 3_650 * DAY_MS + start * 1_000;
        let own = Sample::of("hub", start, wrong);
        recorder.receive(&own.topic(), &own.body(), None, wrong).unwrap();
        recorder.commit(wrong).unwrap();
        (0..200).for_each(|_| recorder.sweep(wrong).unwrap());
        assert_eq!(counted(&folder.connect(), "a"), [100; 3], "start {start}");
        drop(recorder);
        recorder = folder.recorder();
    }
}

#[test]
fn room_is_made_from_the_finest_and_oldest_rows_down_to_a_floor() {
    use crate::history::room::Need;

    let folder = Folder::new();
    let mut recorder = folder.recorder();
    let now = this_hour_ms();
    for hour in 0..200 * 24 {
        let sample = Sample::of("a", hour, now - hour * 3_600_000);
        recorder.receive(&sample.topic(), &sample.body(), None, now).unwrap();
    }
    recorder.commit(now).unwrap();
    let connection = folder.connect();
    assert!(recorder.shrink(Need::Scarce, now).unwrap());
    assert_eq!(counted(&connection, "a"), [19, 337, 4_800], "the oldest quarter of the finest");
    while recorder.shrink(Need::Scarce, now).unwrap() {}
    assert!(
        matches!(counted(&connection, "a"), [2, 25..=27, 4_800]),
        "{:?}",
        counted(&connection, "a")
    );
    while recorder.shrink(Need::Full, now).unwrap() {}
    assert!((2_161..=2_400).contains(&counted(&connection, "a")[2]), "about 90 days stay");

    drop(recorder);
    let cuts = folder.recorder().room().cuts;
    assert!(cuts.describe(DEFAULT_RETENTION, now).unwrap().contains("hourly values before 2"));
    assert!(
        cuts.limit(DEFAULT_RETENTION, now).minute.as_secs() < 2 * 24 * 3_600,
        "charts read hours"
    );
}

#[test]
fn a_sample_skipped_by_a_slow_clock_counts_when_it_arrives_again() {
    let folder = Folder::new();
    let mut recorder = folder.recorder();
    let now = now_ms();
    let sample = Sample::of("a", 0, now);
    recorder.receive(&sample.topic(), &sample.body(), Some(0), now - 10 * DAY_MS).unwrap();
    recorder.commit(now).unwrap();
    assert_eq!(recorder.take_counts().impossible_times, 1);
    recorder.receive_sample(&sample, 1);
    recorder.commit(now).unwrap();
    assert_eq!(counted(&folder.connect(), "a"), [1; 3]);
}

#[test]
fn making_room_keeps_the_open_batch_and_its_host() {
    let folder = Folder::new();
    let mut recorder = folder.recorder();
    let now = now_ms();
    add_a_hundred_minutes(&mut recorder, now);
    let later = now + 800 * DAY_MS;
    recorder.run_until(later);
    let sample = Sample::of("a", 100, later);
    recorder.receive(&sample.topic(), &sample.body(), Some(100), later).unwrap();
    recorder.make_room(later).unwrap();
    let connection = folder.connect();
    assert_eq!(counted(&connection, "a"), [0; 3]);
    recorder.commit(later).unwrap();
    assert_eq!(counted(&connection, "a"), [1; 3]);
    assert_eq!(ranges(&connection, "a"), [("run-1".into(), 0, 100)]);
}

#[test]
fn deleting_waits_for_another_writer() {
    let folder = Folder::new();
    let mut recorder = folder.recorder();
    let now = now_ms();
    add_a_hundred_minutes(&mut recorder, now);
    let later = now + 3 * DAY_MS;
    add_present(&mut recorder, later);
    let connection = folder.connect();
    // On a busy machine the other thread may wake up later than a writer usually waits.
    let waits_ms = number(recorder.connection(), "PRAGMA busy_timeout");
    assert!(waits_ms > 100, "{waits_ms}");
    recorder.connection().busy_timeout(std::time::Duration::from_secs(60)).unwrap();
    connection.execute_batch("BEGIN IMMEDIATE").unwrap();
    let other = std::thread::spawn(move || {
        // Within the time that one waits for another.
        std::thread::sleep(std::time::Duration::from_millis(100));
        connection.execute_batch("COMMIT").unwrap();
    });
    recorder.sweep(later).unwrap();
    other.join().unwrap();
    (0..200).for_each(|_| recorder.sweep(later).unwrap());
    assert_eq!(counted(&folder.connect(), "a")[0], 0);
}
