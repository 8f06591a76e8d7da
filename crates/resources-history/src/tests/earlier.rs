//! Tests messages that carry several samples.

use resources_model::contract::{Analysis, Earlier};

use super::*;

/// One message of host `a`; the last of `samples` is its newest.
fn message(samples: &[Sample]) -> Bytes {
    let text = |sample: &Sample| String::from_utf8(sample.body().into()).unwrap();
    let mut bodies: Vec<String> = samples.iter().map(text).collect();
    for measure in bodies.iter_mut().rev().skip(1) {
        *measure = measure.replace(r#""cpu_result":"LOW","level":"LOW""#, r#""uptime_seconds":1"#);
    }
    Earlier::join(&bodies).into()
}

#[test]
fn every_sample_counts_once_and_the_stored_analyses_have_one_sample_each() {
    let (dir, now) = (TestDirectory::new(), now_ms());
    let mut recorder = dir.recorder();
    let mut samples = [0, 1, 2, 3].map(|at| Sample::of("a", at, now - 9_000 + at * 1_000));
    samples[1].more = r#","system":{"os":"Debian"},"labels":{"role":"db"}"#.into();
    for (offset, part) in [(0, &samples[..3]), (1, &samples[1..])] {
        recorder.receive("a.analysis", &message(part), Some(offset), now).unwrap();
    }
    recorder.commit(now).unwrap();
    let connection = dir.connect();
    assert_eq!(counted(&connection, "a"), [4; 4]);
    let latest = read::latest(&connection, 0, &(0..now), 10).unwrap().remove(0);
    assert_eq!(latest.body, samples[3].body());
    let facts = Analysis::decode("a.analysis", &latest.facts.unwrap()).unwrap();
    assert_eq!((facts.sequence, facts.labels.get("role")), (Some(1), Some("db")));
}

#[test]
fn a_retry_continues_at_the_sample_that_failed() {
    let (dir, now) = (TestDirectory::new(), now_ms());
    let mut recorder = dir.recorder();
    let unnumbered = |ago_ms| Sample { run: None, ..Sample::of("a", 0, now - ago_ms) };
    recorder.receive_sample(&unnumbered(5_000), 0);
    recorder.commit(now).unwrap();
    // Only the second sample has a run to look up.
    let body = message(&[unnumbered(4_000), Sample::of("a", 0, now - 3_000), unnumbered(2_000)]);
    recorder.connection().execute_batch("ALTER TABLE run RENAME TO hidden").unwrap();
    recorder.receive("a.analysis", &body, Some(1), now).unwrap_err();
    recorder.connection().execute_batch("ALTER TABLE hidden RENAME TO run").unwrap();
    recorder.receive("a.analysis", &body, Some(1), now).unwrap();
    let next = message(&[unnumbered(1_000), unnumbered(0)]);
    recorder.receive("a.analysis", &next, Some(2), now).unwrap();
    recorder.commit(now).unwrap();
    assert_eq!(counted(&dir.connect(), "a"), [6; 4]);
}
