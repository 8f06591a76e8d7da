//! Tests which samples count, and in which buckets.

use super::*;
use crate::LeftOutReason;

#[test]
fn samples_are_rolled_up_in_every_tier() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let hour_ms = this_hour_ms() - 3_600_000;
    for (sequence, (after_s, cpu)) in
        [(0, 10.0), (1, 30.0), (11, 20.5), (70, 0.0)].into_iter().enumerate()
    {
        let sequence = u64::try_from(sequence).unwrap();
        let sample = Sample { cpu, ..Sample::of("a", sequence, hour_ms + after_s * 1_000) };
        recorder.receive_sample(&sample, sequence);
    }
    recorder.commit(now_ms()).unwrap();

    let connection = dir.connect();
    let hour_s = hour_ms / 1_000;
    assert_eq!(
        rows(&connection, Tier::TenSeconds, "a", "cpu"),
        [
            (hour_s, 1_000, 3_000, 4_000, 2),
            (hour_s + 10, 2_050, 2_050, 2_050, 1),
            (hour_s + 70, 0, 0, 0, 1),
        ]
    );
    assert_eq!(
        rows(&connection, Tier::Minute, "a", "cpu"),
        [(hour_s, 1_000, 3_000, 6_050, 3), (hour_s + 60, 0, 0, 0, 1)]
    );
    assert_eq!(rows(&connection, Tier::Hour, "a", "cpu"), [(hour_s, 0, 3_000, 6_050, 4)]);
}

#[test]
fn later_batches_and_late_samples_merge_into_their_buckets() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let hour_ms = this_hour_ms() - 3_600_000;
    for (offset, (sequence, after_s, cpu)) in
        [(0, 0, 50.0), (9, 90, 1.0), (1, 1, 70.0), (2, 2, 10.0)].into_iter().enumerate()
    {
        let sample = Sample { cpu, ..Sample::of("a", sequence, hour_ms + after_s * 1_000) };
        recorder.receive_sample(&sample, u64::try_from(offset).unwrap());
        recorder.commit(now_ms()).unwrap();
    }
    let connection = dir.connect();
    let hour_s = hour_ms / 1_000;
    assert_eq!(
        rows(&connection, Tier::TenSeconds, "a", "cpu"),
        [(hour_s, 1_000, 7_000, 13_000, 3), (hour_s + 90, 100, 100, 100, 1)]
    );
    assert_eq!(rows(&connection, Tier::Hour, "a", "cpu"), [(hour_s, 100, 7_000, 13_100, 4)]);
    assert_eq!(ranges(&connection, "a"), [("run-1".into(), 0, 2), ("run-1".into(), 9, 9)]);
}

#[test]
fn a_repeated_sample_counts_once_across_batches_and_restarts() {
    let dir = TestDirectory::new();
    let sample = |sequence| Sample::of("a", sequence, now_ms());
    let mut recorder = dir.recorder();
    for (offset, sequence) in [5, 5, 6].into_iter().enumerate() {
        recorder.receive_sample(&sample(sequence), u64::try_from(offset).unwrap());
    }
    recorder.commit(now_ms()).unwrap();
    recorder.receive_sample(&sample(6), 3);
    recorder.commit(now_ms()).unwrap();
    assert_eq!(recorder.take_counts().duplicates, 2);
    drop(recorder);

    let mut recorder = dir.recorder();
    assert_eq!(recorder.position().map(|position| position.offset), Some(3));
    for (offset, sequence) in [(4, 5), (5, 7)] {
        recorder.receive_sample(&sample(sequence), offset);
    }
    let other_run = Sample { run: Some(("run-2", 5)), ..sample(5) };
    recorder.receive_sample(&other_run, 6);
    recorder.commit(now_ms()).unwrap();
    let connection = dir.connect();
    assert_eq!(counted(&connection, "a"), [4; 4]);
    let expected = [("run-1".into(), 5, 7), ("run-2".into(), 5, 5)];
    assert_eq!(ranges(&connection, "a"), expected);
}

#[test]
fn samples_without_a_run_all_count() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let sample = Sample { run: None, ..Sample::of("a", 0, now_ms()) };
    recorder.receive_sample(&sample, 0);
    recorder.receive_sample(&sample, 1);
    recorder.commit(now_ms()).unwrap();
    assert_eq!(counted(&dir.connect(), "a"), [2; 4]);
}

#[test]
fn a_recorder_killed_between_batches_continues_without_gap_or_duplicate() {
    let dir = TestDirectory::new();
    let stream: Vec<Sample> = (0..50).map(|sequence| Sample::of("a", sequence, now_ms())).collect();
    let mut reads = 0;
    loop {
        let mut recorder = dir.recorder();
        let from = recorder.position().map_or(0, |position| position.offset + 1);
        let rest = stream.iter().zip(0_u64..).skip(usize::try_from(from).unwrap());
        let mut received = 0;
        for (sample, offset) in rest {
            recorder.receive_sample(sample, offset);
            reads += 1;
            received += 1;
            if received == 7 {
                recorder.commit(now_ms()).unwrap();
            }
            if received == 12 {
                break;
            }
        }
        if received < 12 {
            recorder.commit(now_ms()).unwrap();
            break;
        }
        // The recorder is dropped with a batch of five samples that was never written.
    }
    assert!(reads > 50, "what was not written is read again");
    let connection = dir.connect();
    assert_eq!(counted(&connection, "a"), [50; 4]);
    assert_eq!(ranges(&connection, "a"), [("run-1".into(), 0, 49)]);
}

#[test]
fn the_position_is_that_of_the_last_message_even_if_invalid() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    recorder.receive_sample(&Sample::of("a", 0, now_ms()), 0);
    recorder.receive("a.analysis", &Bytes::from_static(b"nonsense"), Some(1), now_ms()).unwrap();
    recorder.commit(now_ms()).unwrap();
    let expected = resources_core::bus::Position::of(1, b"nonsense");
    assert_eq!(recorder.position(), Some(expected));
    drop(recorder);
    assert_eq!(dir.recorder().position(), Some(expected));
}

#[test]
fn samples_with_impossible_times_are_skipped() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let day_ms = 24 * 3_600_000;
    let now = now_ms();
    for (sequence, timestamp_ms) in
        [now, now + 2 * day_ms, now - 731 * day_ms, 1_000].into_iter().enumerate()
    {
        let sequence = u64::try_from(sequence).unwrap();
        recorder.receive_sample(&Sample::of("a", sequence, timestamp_ms), sequence);
    }
    recorder.commit(now_ms()).unwrap();
    assert_eq!(recorder.take_counts().impossible_times, 3);
    let connection = dir.connect();
    assert_eq!(counted(&connection, "a"), [1; 4]);
    assert_eq!(ranges(&connection, "a"), [("run-1".into(), 0, 0)]);
}

#[test]
fn a_host_has_at_most_256_series() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let resources: Vec<String> = (0..300)
        .map(|disk| format!(r#"{{"name":"disk:/{disk}","percentage":1.0,"level":"LOW"}}"#))
        .collect();
    let more = format!(r#","resources":[{}]"#, resources.join(","));
    for sequence in 0..2 {
        let sample = Sample { more: more.clone(), ..Sample::of("a", sequence, now_ms()) };
        recorder.receive_sample(&sample, sequence);
        recorder.commit(now_ms()).unwrap();
        drop(recorder);
        recorder = dir.recorder();
    }
    let connection = dir.connect();
    assert_eq!(number(&connection, "SELECT count(*) FROM host_series"), 256);
}

#[test]
fn a_series_named_twice_in_a_sample_counts_once() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let cpu = r#"{"name":"cpu","percentage":7.0,"level":"LOW"}"#;
    let more = format!(r#","resources":[{cpu},{cpu}]"#);
    recorder.receive_sample(&Sample { more, ..Sample::of("a", 0, now_ms()) }, 0);
    recorder.commit(now_ms()).unwrap();
    assert_eq!(counted(&dir.connect(), "a"), [1; 4]);
}

#[test]
fn a_host_above_the_limit_is_named_and_replaces_one_that_is_gone() {
    let dir = TestDirectory::new();
    let mut recorder = Recorder::open(&dir.location(), Limits { max_hosts: 1, ..LIMITS }).unwrap();
    let begin_ms = now_ms() - HOUR_MS;
    // In one batch, as when a backlog is read.
    for (host, after_s) in [("a", 0), ("b", 1), ("a", 30), ("b", 89), ("b", 90), ("c", 91)] {
        recorder.receive_sample(&Sample::of(host, after_s, begin_ms + after_s * 1_000), 0);
    }
    recorder.commit(now_ms()).unwrap();
    let connection = dir.connect();
    assert_eq!(["a", "b", "c"].map(|host| counted(&connection, host)[0]), [2, 1, 0]);
    let named = recorder.left_out().all(now_ms()).into_iter();
    let named: Vec<_> = named.map(|one| (one.host, one.reason, one.count)).collect();
    let too_many = LeftOutReason::TooManyHosts;
    assert_eq!(named, [("b".into(), too_many, 2), ("c".into(), too_many, 1)]);
    assert_eq!(recorder.left_out().all(now_ms() + 2 * HOUR_MS), []);
}

#[test]
fn hosts_that_are_gone_do_not_count_after_a_restart() {
    let dir = TestDirectory::new();
    for host in ["a", "b"] {
        let limits = Limits { max_hosts: 1, ..LIMITS };
        let mut recorder = Recorder::open(&dir.location(), limits).unwrap();
        recorder.receive_sample(&Sample::of(host, 0, now_ms()), 0);
        recorder.commit(now_ms()).unwrap();
        assert_eq!(counted(&dir.connect(), host), [1; 4]);
    }
}
