use proptest::prelude::*;
use serde_json::{Value, json};

use super::*;
use crate::contract::{Earlier, MAX_BODY_BYTES, ReceivedMeasure, ResourceThresholds};

const KEY: &str = "web.analysis";
const LEVELS: &str = r#""host":"web","timestamp_ms":9,"cpu_result":"LOW","level":"LOW""#;

fn sample(timestamp_ms: u64) -> String {
    json!({"host": "web", "timestamp_ms": timestamp_ms, "cpu_percentage": 1}).to_string()
}

fn with_earlier(earlier: &str) -> AnalysisMessage {
    let body = format!(r#"{{{LEVELS},"cpu_percentage":1,"earlier":{earlier}}}"#);
    AnalysisMessage::decode(KEY, body.as_bytes()).unwrap()
}

fn times(message: &AnalysisMessage) -> Vec<u64> {
    message.samples().map(|sample| sample.analysis.timestamp_ms).collect()
}

#[test]
fn the_golden_measure_is_joined_from_its_samples_and_read_into_them() {
    let golden =
        include_str!("../../../../../resources-core/tests/golden/measure_several.json").trim_end();
    assert!(
        include_str!("../../../../../docs/reference/messages.md")
            .lines()
            .any(|line| line == golden)
    );
    let samples = [(40, 0, 11.5), (41, 1, 12.0), (42, 2, 80.5)].map(|(sequence, second, cpu)| {
        format!(
            r#"{{"host":"web","run":"3f9a1c5e7b2d4086","sequence":{sequence},"timestamp_ms":176722560{second}000,"interval_ms":5000,"cpu_percentage":{cpu:?},"sample_interval_ms":1000}}"#
        )
    });
    assert_eq!(String::from_utf8(Earlier::join(&samples)).unwrap(), golden);
    assert_eq!(Earlier::join(&samples[..1]), samples[0].as_bytes());

    let received = ReceivedMeasure::decode("web.measure", golden.as_bytes(), 0).unwrap();
    assert!(received.has_earlier());
    assert_eq!(received.measure().sequence, Some(42));
    let levels = Levels {
        cpu_result: Level::High,
        level: Level::High,
        resources: vec![],
        thresholds: vec![],
    };
    let message = AnalysisMessage::decode(KEY, &received.analysis(&levels).unwrap()).unwrap();
    let read = message.samples().map(|AnalysedSample { analysis, sample_interval_ms, .. }| {
        assert_eq!((analysis.interval_ms, *sample_interval_ms), (Some(5_000), Some(1_000)));
        (analysis.sequence.unwrap(), analysis.level)
    });
    assert_eq!(read.collect::<Vec<_>>(), [(40, Level::Low), (41, Level::Low), (42, Level::High)]);
}

#[test]
fn an_invalid_earlier_sample_is_reported_and_the_others_are_kept() {
    for (wrong, expected_text) in [
        ("7", "earlier[1]: it is not a JSON object"),
        ("[]", "earlier[1]: it is not a JSON object"),
        (r#"{"cpu_percentage":1}"#, "missing field `timestamp_ms`"),
        (r#"{"timestamp_ms":2}"#, "missing field `cpu_percentage`"),
        (r#"{"timestamp_ms":2,"cpu_percentage":101}"#, "earlier[1].cpu_percentage: 101"),
        (r#"{"timestamp_ms":2,"cpu_percentage":1e999}"#, "earlier[1]: cpu_percentage"),
        (r#"{"timestamp_ms":2,"cpu_percentage":1,"host":"db"}"#, "speaks for host db"),
        (r#"{"timestamp_ms":2,"cpu_percentage":1,"level":"LOW"}"#, "has no levels"),
        (r#"{"timestamp_ms":2,"cpu_percentage":1,"earlier":[]}"#, "only the newest"),
    ] {
        let message = with_earlier(&format!("[ {} , {wrong},{} ]", sample(1), sample(3)));
        assert_eq!(times(&message), [1, 3, 9], "{wrong}");
        let Skipped { count, reason } = message.skipped.unwrap();
        assert!(count == 1 && reason.to_string().contains(expected_text), "{wrong}: {reason}");
    }
    for wrong in ["{}", r#"[],"earlier":[]"#] {
        assert!(with_earlier(wrong).skipped.unwrap().reason.to_string().contains("not one array"));
    }
    assert_eq!((with_earlier("null").skipped, with_earlier("[ ]").skipped), (None, None));
}

#[test]
fn samples_beyond_the_limit_are_counted() {
    let message = with_earlier(&format!("[{}]", vec![sample(1); 300].join(",")));
    assert_eq!((message.earlier.len(), message.skipped.unwrap().count), (Earlier::MAX_SAMPLES, 45));
}

#[test]
fn each_sample_has_its_own_lists_coverage_and_interval() {
    let message = with_earlier(
        r#"[{"timestamp_ms":1,"cpu_percentage":100.0005,"interval_ms":5,"sample_interval_ms":6,
        "coverage":{"shared_load":true},"lists":[{"kind":"fan","every_ms":1},7]}]"#,
    );
    let [sample] = &message.earlier[..] else { panic!("{message:?}") };
    assert_eq!((sample.analysis.host.as_str(), sample.analysis.cpu_percentage), ("web", 100.0));
    assert_eq!(sample.lists.iter().map(|list| &*list.kind).collect::<Vec<_>>(), ["fan", "invalid"]);
    assert_eq!((sample.coverage.shared_load, sample.sample_interval_ms), (true, Some(5)));
    assert_eq!(message.newest, AnalysedSample::from(message.newest.analysis.clone()));
}

#[test]
fn levels_follow_stated_thresholds_or_else_the_newest_level() {
    let levels = |newest: Value| {
        let earlier = [10, 50, 80, 97].map(|cpu| json!({"timestamp_ms": 1, "cpu_percentage": cpu}));
        let mut body = json!({"cpu_result": "LOW", "earlier": earlier});
        body.as_object_mut().unwrap().extend(newest.as_object().unwrap().clone());
        let body = Bytes::from(body.to_string());
        let (message, _) = AnalysisMessage::decode_received(KEY, &body, 9).unwrap();
        message.earlier.iter().map(|sample| sample.analysis.level).collect::<Vec<_>>()
    };
    let (low, medium, high) = (Level::Low, Level::Medium, Level::High);
    let stated = json!({"thresholds": [{"resource": "cpu", "medium": 60, "high": 95}]});
    assert_eq!(levels(stated), [low, low, medium, high]);
    assert_eq!(levels(json!({})), [low, medium, high, high]);
    let newest = json!({"resources": [{"name": "cpu", "percentage": 55, "level": "LOW"}]});
    assert_eq!(levels(newest), [low, low, high, high]);
}

#[test]
fn the_newest_body_lacks_only_the_earlier_samples() {
    let (rest, earlier) = (format!(r#"{LEVELS},"cpu_percentage":1"#), sample(1));
    for body in [
        format!("{{{rest}}}"),
        format!(r#"{{{rest}, "earlier" : [{earlier}] }}"#),
        format!(r#" {{ "e\u0061rlier":[{earlier}] , {rest}}}"#),
    ] {
        let body = Bytes::from(body);
        let newest = AnalysisMessage::decode(KEY, &body).unwrap().newest_body(&body);
        let expected: Value = serde_json::from_str(&format!("{{{rest}}}")).unwrap();
        assert_eq!(serde_json::from_slice::<Value>(&newest).unwrap(), expected);
    }
}

#[test]
fn levels_and_thresholds_fit_beside_samples_of_the_maximum_size() {
    let disk = json!({"mount_point": "/", "total_bytes": 3, "used_bytes": 1});
    let count = Earlier::MAX_BYTES / (disk.to_string().len() + 1) - 3;
    let newest = json!({"host": "web", "timestamp_ms": 2, "disks": vec![disk; count]});
    let samples = [sample(1), newest.to_string()];
    assert!(Earlier::fits(2, samples.iter().map(String::len).sum()));
    let body = Earlier::join(&samples);
    let thresholds = Thresholds::new(100.0 / 3.0, 200.0 / 3.0).unwrap();
    let levels = Levels {
        cpu_result: Level::Medium,
        level: Level::Medium,
        resources: vec![ResourceLevel::new("disk:/".into(), 33.33, Level::Medium); count],
        thresholds: vec![ResourceThresholds::new("disk:/".into(), thresholds); count],
    };
    let analysis = ReceivedMeasure::decode("web.measure", &body, 0).unwrap().analysis(&levels);
    assert!(analysis.unwrap().len() <= MAX_BODY_BYTES);
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: proptest::test_runner::RngSeed::Fixed(27),
        ..ProptestConfig::with_cases(500)
    })]

    #[test]
    fn every_entry_is_a_sample_or_counted(entries in prop::collection::vec(
        prop_oneof![
            (1..9u64).prop_map(sample),
            r#" ?(-?[1-9]\.5|null|true|"[a-z,\]{]{0,3}"|\[\{\}\]|\{"(lists|host)":\[1\]\})\n?"#,
        ],
        0..8,
    )) {
        let message = with_earlier(&format!("[{}]", entries.join(",")));
        let good = entries.iter().filter(|entry| entry.contains("cpu_percentage")).count();
        prop_assert_eq!(message.earlier.len(), good);
        prop_assert_eq!(message.skipped.map_or(0, |skipped| skipped.count), entries.len() - good);
    }
}
