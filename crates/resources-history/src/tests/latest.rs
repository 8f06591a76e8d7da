//! Tests the stored last analysis of each host, which a server reads at startup.

use std::ops::Range;

use super::*;
use crate::read;

/// The bodies of the last analyses sampled in a range.
fn latest(dir: &TestDirectory, sampled_ms: Range<u64>) -> Vec<(Box<str>, Bytes)> {
    let found = read::latest(&dir.connect(), 0, &sampled_ms, 10).unwrap();
    found.into_iter().map(|latest| (latest.host, latest.body)).collect()
}

#[test]
fn the_newest_analysis_of_each_host_is_kept() {
    let dir = TestDirectory::new();
    let now = now_ms();
    let sample = |host, sequence, ago_ms| Sample::of(host, sequence, now - ago_ms);
    let (newest, other) = (sample("a", 3, 1_000), sample("b", 0, 9_000));
    for batch in [
        vec![sample("a", 0, 5_000), newest.clone(), sample("a", 1, 3_000)],
        vec![sample("a", 2, 2_000), other.clone()],
    ] {
        let mut recorder = dir.recorder();
        for one in &batch {
            recorder.receive_sample(one, 0);
        }
        recorder.commit(now).unwrap();
    }
    let both: [(Box<str>, Bytes); 2] = [("a".into(), newest.body()), ("b".into(), other.body())];
    assert_eq!(latest(&dir, 0..u64::MAX >> 1), both);
    assert_eq!(latest(&dir, 0..now - 5_000), both[1..]);
}

#[test]
fn an_analysis_from_the_future_is_replaced_once_the_clock_is_right() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let now = now_ms();
    let right = Sample::of("a", 1, now);
    for sample in [&Sample::of("a", 0, now + 3_600_000), &right] {
        recorder.receive_sample(sample, 0);
        recorder.commit(now).unwrap();
    }
    let kept: Vec<Bytes> =
        latest(&dir, 0..u64::MAX >> 1).into_iter().map(|(_, body)| body).collect();
    assert_eq!(kept, [right.body()]);
}
