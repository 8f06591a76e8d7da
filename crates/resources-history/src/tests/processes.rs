//! Tests the stored lists of the busiest processes.

use super::*;

/// A sample with this CPU usage and one process.
fn busy(host: &'static str, sequence: u64, at_ms: u64, cpu: f64, name: &str) -> Sample {
    Sample { cpu, more: processes(name), ..Sample::of(host, sequence, at_ms) }
}

/// Writes each sample in a batch of its own.
fn record(recorder: &mut Recorder, samples: &[Sample]) {
    for (sample, offset) in samples.iter().zip(0..) {
        recorder.receive_sample(sample, offset);
        recorder.commit(now_ms()).unwrap();
    }
}

#[test]
fn every_five_minutes_keep_the_processes_of_their_busiest_sample() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let hour_ms = this_hour_ms() - 3_600_000;
    let samples = [
        busy("a", 0, hour_ms, 10.0, "first"),
        busy("a", 1, hour_ms + 10_000, 90.0, "peak"),
        busy("a", 2, hour_ms + 20_000, 50.0, "later"),
        busy("a", 3, hour_ms + 300_000, 1.0, "next"),
        Sample { cpu: 99.0, ..Sample::of("a", 4, hour_ms + 600_000) },
    ];
    record(&mut recorder, &samples);
    assert_eq!(busiest(&dir.connect(), "a"), ["peak".into(), "next".into()]);
    // A late sample that is busier than the stored one replaces it.
    record(&mut recorder, &[busy("a", 9, hour_ms + 301_000, 70.0, "late")]);
    assert_eq!(busiest(&dir.connect(), "a"), ["peak".into(), "late".into()]);
}

#[test]
fn lists_of_processes_are_kept_as_long_as_buckets_of_a_minute() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let now = now_ms();
    let samples = [busy("a", 1, now, 1.0, "new"), busy("a", 0, now - 20 * DAY_MS, 1.0, "old")];
    record(&mut recorder, &samples);
    assert_eq!(busiest(&dir.connect(), "a"), ["new".into()], "the other came too late");
    let later = now + 20 * DAY_MS;
    recorder.run_until(later);
    let present = Sample { run: None, ..Sample::of("present", 0, later) };
    recorder.receive(&present.topic(), &present.body(), None, later).unwrap();
    recorder.commit(later).unwrap();
    for _ in 0..200 {
        recorder.sweep(later).unwrap();
    }
    assert!(busiest(&dir.connect(), "a").is_empty());
    assert!(counted(&dir.connect(), "a")[3] > 0, "the host is still there");
}

#[test]
fn a_full_database_also_loses_its_old_lists() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let now = now_ms();
    record(&mut recorder, &[busy("a", 0, now, 1.0, "old")]);
    let later = now + 20 * DAY_MS;
    recorder.run_until(later);
    let sample = Sample::of("a", 1, later);
    recorder.receive(&sample.topic(), &sample.body(), Some(1), later).unwrap();
    recorder.free_space(later).unwrap();
    assert!(busiest(&dir.connect(), "a").is_empty());
}

#[test]
fn a_renamed_host_keeps_its_processes_and_a_removed_one_does_not() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let hour_ms = this_hour_ms() - 3_600_000;
    let samples = [
        busy("old", 0, hour_ms, 1.0, "early"),
        busy("old", 1, hour_ms + 300_000, 1.0, "hidden"),
        busy("new", 0, hour_ms + 300_000, 1.0, "shown"),
    ];
    record(&mut recorder, &samples);
    let mut remove = |host: &str, successor: &str| {
        let body = format!(r#"{{"host":"{host}",{successor}"timestamp_ms":{}}}"#, now_ms());
        recorder.receive(&format!("{host}.removal"), &body.into(), Some(9), now_ms()).unwrap();
        recorder.commit(now_ms()).unwrap();
    };
    remove("old", r#""successor":"new","#);
    assert_eq!(busiest(&dir.connect(), "new"), ["early".into(), "shown".into()]);
    remove("new", "");
    assert_eq!(number(&dir.connect(), "SELECT count(*) FROM processes"), 0);
}
