//! Tests that expired rows are deleted, a few at a time.

use super::*;

/// Writes a sample of each of the last hundred minutes.
fn add_a_hundred_minutes(recorder: &mut Recorder, now_ms: u64) {
    for sequence in 0..100 {
        recorder.receive_sample(&Sample::of("a", sequence, now_ms - sequence * 60_000), sequence);
    }
    recorder.commit(now_ms).unwrap();
    recorder.pack_all();
}

#[test]
fn each_tier_loses_rows_older_than_its_retention() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let now = now_ms();
    add_a_hundred_minutes(&mut recorder, now);
    let connection = dir.connect();
    for (days, left) in [
        (0, [true; 4]),
        (2, [true, false, true, true]),
        (4, [false, false, true, true]),
        (20, [false, false, false, true]),
        (800, [false; 4]),
    ] {
        recorder.sweep_all(now + days * DAY_MS);
        assert_eq!(counted(&connection, "a").map(|count| count > 0), left, "{days} days");
    }
    for (table, left) in
        [("host", 1), ("host_series", 1), ("resource", 1), ("run", 0), ("taken", 0), ("latest", 1)]
    {
        assert_eq!(number(&connection, &format!("SELECT count(*) FROM {table}")), left, "{table}");
    }
}

#[test]
fn a_deleted_host_can_return() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let now = now_ms();
    recorder.receive_sample(&Sample::of("a", 0, now), 0);
    recorder.commit(now).unwrap();
    let later = now + 800 * DAY_MS;
    recorder.sweep_all(later);
    let sample = Sample::of("a", 0, later);
    recorder.receive(&sample.topic(), &sample.body(), Some(1), later).unwrap();
    recorder.commit(later).unwrap();
    assert_eq!(counted(&dir.connect(), "a"), [1; 4]);
}

#[test]
fn a_clock_years_ahead_deletes_and_skips_nothing() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let now = now_ms();
    recorder.receive_sample(&Sample::of("a", 0, now), 0);
    recorder.commit(now).unwrap();
    recorder.pack_all();
    let wrong = now + 1_100 * DAY_MS;
    let sample = Sample::of("a", 1, now);
    for _ in 0..2 {
        recorder.receive(&sample.topic(), &sample.body(), Some(1), wrong).unwrap();
        recorder.commit(wrong).unwrap();
        (0..200).for_each(|_| recorder.sweep(wrong).unwrap());
        assert_eq!(counted(&dir.connect(), "a"), [2; 4]);
        // And after a restart.
        drop(recorder);
        recorder = dir.recorder();
        (0..200).for_each(|_| recorder.sweep(wrong).unwrap());
        assert_eq!(counted(&dir.connect(), "a"), [2; 4]);
    }
}

#[test]
fn a_clock_years_ahead_deletes_nothing_although_the_hubs_own_samples_agree() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let now = now_ms();
    add_a_hundred_minutes(&mut recorder, now);
    for start in 0..3 {
        let wrong = now + 3_650 * DAY_MS + start * 1_000;
        let own = Sample::of("hub", start, wrong);
        recorder.receive(&own.topic(), &own.body(), None, wrong).unwrap();
        recorder.commit(wrong).unwrap();
        (0..200).for_each(|_| recorder.sweep(wrong).unwrap());
        assert_eq!(counted(&dir.connect(), "a"), [100; 4], "start {start}");
        drop(recorder);
        recorder = dir.recorder();
    }
}

#[test]
fn a_sample_skipped_by_a_slow_clock_counts_when_it_arrives_again() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let now = now_ms();
    let sample = Sample::of("a", 0, now);
    recorder.receive(&sample.topic(), &sample.body(), Some(0), now - 10 * DAY_MS).unwrap();
    recorder.commit(now).unwrap();
    assert_eq!(recorder.take_counts().impossible_times, 1);
    recorder.receive_sample(&sample, 1);
    recorder.commit(now).unwrap();
    assert_eq!(counted(&dir.connect(), "a"), [1; 4]);
}

#[test]
fn freeing_space_keeps_the_open_batch_and_its_host() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let now = now_ms();
    add_a_hundred_minutes(&mut recorder, now);
    let later = now + 800 * DAY_MS;
    recorder.run_until(later);
    let sample = Sample::of("a", 100, later);
    recorder.receive(&sample.topic(), &sample.body(), Some(100), later).unwrap();
    recorder.free_space(later).unwrap();
    let connection = dir.connect();
    assert_eq!(counted(&connection, "a"), [0; 4]);
    recorder.commit(later).unwrap();
    assert_eq!(counted(&connection, "a"), [1; 4]);
    assert_eq!(ranges(&connection, "a"), [("run-1".into(), 0, 100)]);
}

#[test]
fn deleting_waits_for_another_writer() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let now = now_ms();
    add_a_hundred_minutes(&mut recorder, now);
    let later = now + 4 * DAY_MS;
    recorder.add_present(later);
    let connection = dir.connect();
    // On a busy host the other thread may wake up later than a writer usually waits.
    let waits_ms = number(recorder.connection(), "PRAGMA busy_timeout");
    assert!(waits_ms > 100, "{waits_ms}");
    recorder.connection().busy_timeout(std::time::Duration::from_secs(60)).unwrap();
    connection.execute_batch("BEGIN IMMEDIATE").unwrap();
    let other = std::thread::spawn(move || {
        // Commit within the time for which a writer waits.
        std::thread::sleep(std::time::Duration::from_millis(100));
        connection.execute_batch("COMMIT").unwrap();
    });
    recorder.sweep(later).unwrap();
    other.join().unwrap();
    (0..200).for_each(|_| recorder.sweep(later).unwrap());
    assert_eq!(counted(&dir.connect(), "a")[0], 0);
}

#[test]
fn a_step_deletes_a_bounded_number_of_blocks() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let (connection, now) = (dir.connect(), now_ms());
    connection
        .execute_batch(
            "WITH RECURSIVE ids (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids WHERE id < 5000)
             INSERT INTO block SELECT 60, 0, 900, id, x'' FROM ids",
        )
        .unwrap();
    recorder.add_present(now);
    let mut left = vec![];
    while !recorder.is_swept(now) {
        recorder.sweep(now).unwrap();
        left.push(number(&connection, "SELECT count(*) FROM block"));
    }
    left.dedup();
    assert_eq!(left, [5_000, 3_000, 1_000, 0]);
}

#[test]
fn a_series_is_kept_while_it_has_samples_that_are_not_packed() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let now = now_ms();
    let more = r#","load_average":[1,1,1]"#.to_owned();
    recorder.receive_sample(&Sample { more, run: None, ..Sample::of("a", 0, now) }, 0);
    let later = now + 800 * DAY_MS;
    recorder.commit(now).unwrap();
    recorder.add_present(later);
    while !recorder.is_swept(later) {
        recorder.sweep(later).unwrap();
    }
    assert_eq!(rows(&dir.connect(), Tier::Raw, "a", "load_1m").len(), 1);
}
