//! Freezes the bytes of the messages. It tests the golden files that every version must read and
//! write, the exact reasons for rejecting bad messages, and properties that hold for any input.

use std::collections::BTreeMap;

use bytes::Bytes;
use proptest::prelude::*;
use resources_core::contract::{
    Acknowledgement, Alert, AlertMessage, Analysis, BlockDevice, CpuModes, CustomMetric, Disk,
    EndReason, FailedService, HostName, Inodes, Labels, Level, Levels, MAX_BODY_BYTES, MAX_TIME_MS,
    Measure, Memory, Network, NoLevels, Process, ReceivedMeasure, Rejection, Removal, Report,
    ReportMessage, Silence, System, Temperature, Usage, is_in_seconds,
};
use serde::Serialize;

/// Reads a golden file without the line end that closes it.
macro_rules! golden {
    ($name:literal) => {
        include_str!(concat!("../golden/", $name, ".json")).trim_end_matches('\n')
    };
}

fn encoded(message: &impl Serialize) -> String {
    serde_json::to_string(message).expect("messages hold nothing JSON cannot")
}

#[test]
fn measures_are_read_and_written_byte_for_byte() {
    for (key, golden) in [
        ("web-1.eu.example.com.measure", golden!("measure_full")),
        // A full measure from the first release.
        ("web-1.eu.example.com.measure", golden!("measure_released")),
        ("web.measure", golden!("measure_plain")),
        ("web.measure", golden!("measure_last")),
    ] {
        let measure = Measure::decode(key, golden.as_bytes(), 0).unwrap();
        assert_eq!(encoded(&measure), golden);
    }
}

#[test]
fn the_smallest_measure_takes_its_host_from_the_key_and_its_time_from_the_receipt() {
    let golden = golden!("measure_smallest");
    let measure = Measure::decode("web.measure", golden.as_bytes(), 1_767_225_600_000).unwrap();
    assert_eq!(encoded(&measure), golden!("measure_plain"));
}

#[test]
fn analyses_are_read_and_written_byte_for_byte() {
    for (key, golden) in [
        ("web-1.eu.example.com.analysis", golden!("analysis_full")),
        ("web-1.eu.example.com.analysis", golden!("analysis_released")),
        ("web.analysis", golden!("analysis_smallest")),
    ] {
        let analysis = Analysis::decode(key, golden.as_bytes()).unwrap();
        assert_eq!(encoded(&analysis), golden);
    }
}

#[test]
fn an_analysis_of_another_client_may_be_the_level_of_its_cpu_alone() {
    const AT_MS: u64 = 1_767_225_600_000;
    let decode = |body: &'static str| {
        Analysis::decode_received("web.analysis", &Bytes::from_static(body.as_bytes()), AT_MS)
    };
    let (analysis, body) = decode(golden!("analysis_level")).unwrap();
    assert_eq!((analysis.host.as_str(), analysis.timestamp_ms), ("web", AT_MS));
    assert_eq!((analysis.cpu_result, analysis.level), (Level::High, Level::High));
    assert!(analysis.cpu_percentage.is_nan(), "it is unknown, not 0");
    let fields: serde_json::Value = serde_json::from_slice(&body).unwrap();
    let mut expected = serde_json::json!({
        "host": "web", "timestamp_ms": AT_MS, "level": "HIGH", "cpu_result": "HIGH",
    });
    assert_eq!(fields, expected);
    let read_again: Analysis = serde_json::from_slice(&body).unwrap();
    expected["resources"] = serde_json::json!([]);
    assert_eq!(serde_json::to_value(read_again).unwrap(), expected);
    let incomplete = Analysis::decode("web.analysis", &body).unwrap_err().to_string();
    assert!(incomplete.contains("missing field `cpu_percentage`"), "{incomplete}");

    let (analysis, _) =
        decode(r#"{"cpu_result":"LOW","level":"MEDIUM","cpu_percentage":3,"timestamp_ms":7}"#)
            .unwrap();
    assert_eq!((analysis.timestamp_ms, analysis.level), (7, Level::Medium));
    assert_eq!(analysis.cpu_percentage.to_string(), "3");

    let complete = golden!("analysis_smallest");
    let (analysis, body) = decode(complete).unwrap();
    assert_eq!((encoded(&analysis), &body[..]), (complete.to_owned(), complete.as_bytes()));

    for (body, reason) in [
        ("{}", "missing field `cpu_result`"),
        (r#"{"cpu_result":"high"}"#, "unknown variant `high`"),
        (r#"{"cpu_result":"HIGH","host":"db"}"#, "speaks for host db"),
        (r#"{"cpu_result":"HIGH","cpu_percentage":null}"#, "null"),
        (r#"{"cpu_result":"HIGH","cpu_percentage":101}"#, "cpu_percentage: 101"),
    ] {
        let rejection = decode(body).unwrap_err().to_string();
        assert!(rejection.contains(reason), "{body}: {rejection}");
    }
}

#[test]
fn alerts_are_read_and_written_byte_for_byte() {
    for (key, golden) in [
        ("web-1.eu.example.com.alert", golden!("alert_raised")),
        ("web-1.eu.example.com.alert", golden!("alert_cleared")),
        ("web.alert", golden!("alert_silent")),
        ("web.alert", golden!("alert_repeated")),
        ("resources.pipeline.alert", golden!("alert_pipeline")),
    ] {
        let alert = Alert::decode(key, golden.as_bytes()).unwrap();
        assert_eq!(encoded(&alert), golden);
    }
}

#[test]
fn reasons_and_notes_are_read_and_written_byte_for_byte() {
    for (key, golden, reason) in [
        ("web-1.eu.example.com.alert", golden!("alert_cleared"), Some(EndReason::Recovered)),
        ("web-1.eu.example.com.alert", golden!("alert_gone"), Some(EndReason::Gone)),
        ("web.alert", golden!("alert_shared_name"), None),
        ("resources.pipeline.alert", golden!("alert_failing_reaction"), None),
    ] {
        let message = AlertMessage::decode(key, golden.as_bytes()).unwrap();
        assert_eq!((&*encoded(&message), message.end_reason()), (golden, reason));
        assert_eq!(Alert::decode(key, golden.as_bytes()), Ok(message.alert));
    }
}

#[test]
fn a_reason_of_a_newer_publisher_is_no_recovery() {
    let newer = golden!("alert_gone").replace("gone", "invented_later");
    let message = AlertMessage::decode("web-1.eu.example.com.alert", newer.as_bytes()).unwrap();
    assert_eq!(message.end_reason(), Some(EndReason::Unknown));
}

#[test]
fn a_heartbeat_is_read_and_written_byte_for_byte() {
    let golden = golden!("report_sign_of_life");
    let message = ReportMessage::decode(golden.as_bytes()).unwrap();
    assert_eq!(encoded(&message), golden);
    assert_eq!(Report::decode(golden.as_bytes()), Ok(message.report));
    let in_seconds = golden.replace("1767222000000", "1767222000");
    let rejection = ReportMessage::decode(in_seconds.as_bytes()).unwrap_err().to_string();
    assert!(rejection.starts_with("sign_of_life.targets[0].last_success_ms"), "{rejection}");
}

#[test]
fn a_clock_that_started_at_1970_on_boot_is_not_taken_for_seconds() {
    let body = br#"{"cpu_percentage":1,"timestamp_ms":1767225600,"uptime_seconds":1767220,
        "failed_services":[{"name":"a","since_ms":1500000000}]}"#;
    assert_eq!(Measure::decode("web.measure", body, 0).unwrap().timestamp_ms, 1_767_225_600);
}

#[test]
fn acknowledgements_are_read_and_written_byte_for_byte() {
    for (key, golden) in [
        ("web-1.eu.example.com.acknowledgement", golden!("acknowledgement_full")),
        ("web.acknowledgement", golden!("acknowledgement_smallest")),
    ] {
        let acknowledgement = Acknowledgement::decode(key, golden.as_bytes()).unwrap();
        assert_eq!(encoded(&acknowledgement), golden);
    }
}

#[test]
fn silences_are_read_and_written_byte_for_byte() {
    for (key, golden) in [
        ("web-1.eu.example.com.silence", golden!("silence_full")),
        ("web.silence", golden!("silence_smallest")),
        ("web.silence", golden!("silence_ended")),
    ] {
        let silence = Silence::decode(key, golden.as_bytes()).unwrap();
        assert_eq!(encoded(&silence), golden);
    }
}

#[test]
fn removals_are_read_and_written_byte_for_byte() {
    for (key, golden) in [
        ("shop-01.removal", golden!("removal_renamed")),
        ("mail-01.removal", golden!("removal_smallest")),
    ] {
        let removal = Removal::decode(key, golden.as_bytes()).unwrap();
        assert_eq!(encoded(&removal), golden);
    }
}

#[test]
fn the_document_shows_exactly_these_examples() {
    let document = include_str!("../../../docs/reference/messages.md");
    for golden in [
        golden!("measure_full"),
        golden!("measure_smallest"),
        golden!("measure_last"),
        golden!("analysis_full"),
        golden!("analysis_smallest"),
        golden!("analysis_level"),
        golden!("alert_raised"),
        golden!("alert_cleared"),
        golden!("alert_silent"),
        golden!("alert_repeated"),
        golden!("alert_pipeline"),
        golden!("alert_gone"),
        golden!("alert_shared_name"),
        golden!("alert_failing_reaction"),
        golden!("report_sign_of_life"),
        golden!("acknowledgement_full"),
        golden!("acknowledgement_smallest"),
        golden!("silence_full"),
        golden!("silence_smallest"),
        golden!("silence_ended"),
        golden!("silence_series"),
        golden!("removal_renamed"),
        golden!("removal_smallest"),
    ] {
        assert!(
            document.lines().any(|line| line == golden),
            "docs/reference/messages.md lacks {golden}"
        );
    }
}

/// A reader of the first release finds every field it knows, and each with the same type.
#[test]
fn a_full_measure_has_every_field_of_the_first_release() {
    fn contains(newer: &serde_json::Value, older: &serde_json::Value) -> bool {
        match (newer, older) {
            (serde_json::Value::Object(newer), serde_json::Value::Object(older)) => older
                .iter()
                .all(|(name, old)| newer.get(name).is_some_and(|new| contains(new, old))),
            (serde_json::Value::Array(newer), serde_json::Value::Array(older)) => {
                newer.len() >= older.len() && newer.iter().zip(older).all(|(n, o)| contains(n, o))
            }
            (newer, older) => newer == older,
        }
    }
    for (newer, older) in [
        (golden!("measure_full"), golden!("measure_released")),
        (golden!("analysis_full"), golden!("analysis_released")),
    ] {
        let parsed = |text| serde_json::from_str(text).unwrap();
        assert!(contains(&parsed(newer), &parsed(older)), "{newer}");
    }
}

#[test]
fn a_disk_without_a_free_inode_is_full() {
    let disk = |inodes| Disk { mount_point: "/".into(), total_bytes: 100, used_bytes: 40, inodes };
    assert_eq!(disk(None).percentage(), 40.0);
    assert_eq!(disk(Some(Inodes { total: 10, used: 3 })).percentage(), 40.0);
    assert_eq!(disk(Some(Inodes { total: 10, used: 10 })).percentage(), 100.0);
}

#[test]
fn unknown_fields_of_a_newer_sender_are_ignored() {
    let newer = golden!("measure_full").replacen('{', r#"{"invented_later":[{"a":1}],"#, 1);
    let measure = Measure::decode("web-1.eu.example.com.measure", newer.as_bytes(), 0).unwrap();
    assert_eq!(encoded(&measure), golden!("measure_full"));
}

/// Each case in `tests/golden/rejections.txt` has three lines: key, body and reason.
#[test]
fn bad_messages_are_rejected_with_exactly_these_reasons() {
    let lines: Vec<&str> = include_str!("../golden/rejections.txt").lines().collect();
    assert!(lines.len() > 60 && lines.len().is_multiple_of(3), "{} lines", lines.len());
    for case in lines.chunks(3) {
        let [key, body, reason] = case else { unreachable!("chunks of three") };
        let rejection = match key.rsplit('.').next() {
            Some("analysis") => Analysis::decode(key, body.as_bytes()).map(|_| ()),
            Some("alert") => Alert::decode(key, body.as_bytes()).map(|_| ()),
            Some("acknowledgement") => Acknowledgement::decode(key, body.as_bytes()).map(|_| ()),
            Some("silence") => Silence::decode(key, body.as_bytes()).map(|_| ()),
            Some("removal") => Removal::decode(key, body.as_bytes()).map(|_| ()),
            _ => Measure::decode(key, body.as_bytes(), 0).map(|_| ()),
        };
        let rejection = rejection.expect_err(body).to_string();
        assert_eq!(rejection, *reason, "{key} {body}");
    }
}

#[test]
fn another_kind_and_a_body_over_the_limit_are_rejected() {
    let full = golden!("measure_full").as_bytes();
    let wrong = Measure::decode("web.alert", full, 0).unwrap_err();
    assert_eq!(wrong.to_string(), "expected a message of kind measure, the routing key says alert");
    let mut large = full.to_vec();
    large.resize(MAX_BODY_BYTES, b' ');
    let key = "web-1.eu.example.com.measure";
    assert!(Measure::decode(key, &large, 0).is_ok(), "white space up to the limit is harmless");
    large.push(b' ');
    let rejection = Measure::decode(key, &large, 0).unwrap_err();
    assert_eq!(rejection, Rejection::TooLarge { bytes: MAX_BODY_BYTES + 1 });
}

#[test]
fn a_body_cut_anywhere_is_malformed() {
    let full = golden!("measure_full");
    for end in 0..full.len() {
        let cut = &full.as_bytes()[..end];
        let rejection = Measure::decode("web-1.eu.example.com.measure", cut, 0).unwrap_err();
        assert!(matches!(rejection, Rejection::Malformed(_)), "{end}: {rejection}");
    }
}

const LEVELS: Levels = Levels {
    cpu_result: Level::Low,
    level: Level::High,
    resources: Vec::new(),
    thresholds: Vec::new(),
};

/// Decodes a measure, and checks that a valid one yields an analysis that every reader can decode.
fn decode_and_pass_on(body: &[u8]) -> Result<(), Rejection> {
    let received = ReceivedMeasure::decode("web.measure", body, 7)?;
    let analysis = received.analysis(&LEVELS)?;
    let passed_on = Analysis::decode("web.analysis", &analysis).expect("it can be read");
    assert_eq!(passed_on.cpu_percentage, received.measure().cpu_percentage);
    assert_eq!(passed_on.timestamp_ms, received.measure().timestamp_ms);
    assert_eq!((passed_on.cpu_result, passed_on.level), (Level::Low, Level::High));
    Ok(())
}

#[test]
fn a_complete_measure_may_lack_the_cpu_if_it_has_other_usage() {
    let body = |more: &str| format!(r#"{{"host":"web","timestamp_ms":1{more}}}"#);
    for usage in [
        r#","memory":{"total_bytes":2,"used_bytes":1}"#,
        r#","disks":[{"mount_point":"/","total_bytes":2,"used_bytes":1}]"#,
    ] {
        let measure = Measure::decode("web.measure", body(usage).as_bytes(), 0).unwrap();
        assert!(measure.cpu_percentage.is_nan(), "it is unknown, not 0");
        assert_eq!(encoded(&measure), body(usage));
    }
    for other in ["", r#","load_average":[1,2,3]"#, r#","cpu_percent":80"#] {
        let rejection = Measure::decode("web.measure", body(other).as_bytes(), 0).unwrap_err();
        assert!(rejection.to_string().contains("missing field `cpu_percentage`"), "{rejection}");
    }
}

#[test]
fn removing_an_invalid_value_keeps_the_others() {
    let full =
        Measure::decode("web-1.eu.example.com.measure", golden!("measure_full").as_bytes(), 0);
    let mut measure = full.unwrap();
    let valid = measure.clone();
    assert!(measure.remove_invalid().is_empty());
    assert_eq!(measure, valid);

    measure.cpu_percentage = 101.0;
    measure.load_average = Some([1.0, f64::INFINITY, 1.0]);
    measure.memory.as_mut().unwrap().used_bytes = u64::MAX;
    measure.disks[0].mount_point = "x".repeat(4_226).into();
    measure.networks[0].received_bytes_per_second = f64::NAN;
    measure.uptime_seconds = Some(u64::MAX);
    let reasons = measure.remove_invalid();
    let fields = ["cpu", "load", "memory", "disks.mount_point", "networks.received", "uptime"];
    assert_eq!(reasons.len(), fields.len(), "{reasons:?}");
    for (reason, field) in reasons.iter().zip(fields) {
        assert!(reason.to_string().starts_with(field), "{reason}");
    }
    assert_eq!(measure.validate(), Ok(()));
    assert_eq!(measure.disks, valid.disks[1..]);
    assert_eq!((measure.swap, &measure.processes), (valid.swap, &valid.processes));
}

#[test]
fn a_body_that_cannot_be_passed_on_is_rejected() {
    for body in [
        &br#"{"host":null,"cpu_percentage":5}"#[..],
        br#"{"timestamp_ms":null,"cpu_percentage":5}"#,
        b"{\"cpu_percentage\":5,\"unknown\":\"\xff\"}",
    ] {
        assert!(matches!(decode_and_pass_on(body), Err(Rejection::Malformed(_))), "{body:?}");
    }
    for body in [
        &br#"{"cpu_percentage":5,"unknown":null,"memory":null}"#[..],
        br#"{"level":null,"host":"web","cpu_percentage":5}"#,
        br#" { "cpu_percentage" : 5 , "run" : null } "#,
    ] {
        decode_and_pass_on(body).unwrap();
    }
}

/// Values that a rounding error takes past 100 or below 0, in double and in single precision.
const ROUNDED: [(&str, f64); 4] = [
    ("100.00000000000001", 100.0),
    ("-1.4210854715202004e-14", 0.0),
    ("100.00004577636719", 100.0),
    ("-0.0000152587890625", 0.0),
];

#[test]
fn a_measure_off_by_a_rounding_error_counts_as_the_bound_for_every_reader() {
    for (sent, bound) in ROUNDED {
        let body = format!(
            r#"{{"cpu_percentage":{sent},"cores_percentage":[{sent},7.5],"newer":[1,{{"a":"b"}}],
               "cpu_modes_percentage":{{"user":{sent},"system":0,"iowait":0,"steal":0}},
               "processes":[{{"pid":1,"name":"a","cpu_percentage":{sent},"memory_bytes":1,"nice":5}}]}}"#
        );
        let received = ReceivedMeasure::decode("web.measure", body.as_bytes(), 7).unwrap();
        let analysis = received.analysis(&LEVELS).unwrap();
        let decoded = Analysis::decode("web.analysis", &analysis).unwrap();
        for (cpu, cores, processes) in [
            {
                let measure = received.measure();
                (measure.cpu_percentage, &measure.cores_percentage, &measure.processes)
            },
            (decoded.cpu_percentage, &decoded.cores_percentage, &decoded.processes),
        ] {
            assert_eq!(
                (cpu, &cores[..], processes[0].cpu_percentage),
                (bound, &[bound, 7.5][..], bound)
            );
        }
        // Readers that use the raw bytes, such as the dashboard, get the corrected value too.
        let raw: serde_json::Value = serde_json::from_slice(&analysis).unwrap();
        assert_eq!(raw["cpu_percentage"], bound);
        assert_eq!(raw["cores_percentage"], serde_json::json!([bound, 7.5]));
        assert_eq!(raw["cpu_modes_percentage"]["user"], bound);
        assert_eq!(raw["newer"], serde_json::json!([1, {"a": "b"}]), "unknown fields stay");
        assert_eq!(raw["processes"][0]["cpu_percentage"], bound);
        assert_eq!(raw["processes"][0]["nice"], 5);
    }
}

#[test]
fn rates_just_below_zero_are_zero() {
    let body = br#"{"cpu_percentage":1,"load_average":[-1e-17,0.5,1],"networks":[
        {"interface":"a","received_bytes_per_second":-1e-9,"transmitted_bytes_per_second":2}]}"#;
    let measure = Measure::decode("web.measure", body, 0).unwrap();
    assert_eq!(measure.load_average, Some([0.0, 0.5, 1.0]));
    assert_eq!(measure.networks[0].received_bytes_per_second, 0.0);
}

#[test]
fn analyses_and_alerts_off_by_a_rounding_error_count_as_the_bound() {
    for (sent, bound) in ROUNDED {
        let analysis = format!(
            r#"{{"cpu_result":"LOW","level":"LOW","host":"web","timestamp_ms":1,"cpu_percentage":{sent},
                "resources":[{{"name":"cpu","percentage":{sent},"level":"LOW"}}],
                "thresholds":[{{"resource":"cpu","medium":0,"high":{sent}}}]}}"#
        );
        let analysis = Analysis::decode("web.analysis", analysis.as_bytes()).unwrap();
        let (resource, thresholds) = (&analysis.resources[0], &analysis.thresholds[0]);
        assert_eq!([analysis.cpu_percentage, resource.percentage, thresholds.high], [bound; 3]);
        let alert = format!(
            r#"{{"id":"a","host":"web","state":"raised","kind":"level","percentage":{sent},"since_ms":1,"timestamp_ms":1}}"#
        );
        let alert = Alert::decode("web.alert", alert.as_bytes()).unwrap();
        assert_eq!(alert.percentage, Some(bound));
    }
}

#[test]
fn a_percentage_out_of_range_is_rejected_with_its_value() {
    for sent in ["101", "-1", "100.01", "-0.01"] {
        let body = format!(r#"{{"cpu_percentage":{sent}}}"#);
        let rejection = Measure::decode("web.measure", body.as_bytes(), 0).unwrap_err();
        assert_eq!(
            rejection.to_string(),
            format!("cpu_percentage: {sent} is not a percentage, 0–100")
        );
    }
}

/// Decodes `body` as every kind of message. A rejection's reason goes into a header, so it must be
/// short.
fn decode_as_all(body: &[u8]) {
    let reasons = [
        decode_and_pass_on(body).err(),
        Analysis::decode("web.analysis", body).err(),
        Alert::decode("web.alert", body).err(),
        Acknowledgement::decode("web.acknowledgement", body).err(),
        Silence::decode("web.silence", body).err(),
        Removal::decode("web.removal", body).err(),
    ];
    for reason in reasons.into_iter().flatten() {
        assert!(reason.to_string().len() <= 1_000, "{reason}");
    }
}

#[test]
fn a_reason_stays_short_whatever_it_quotes() {
    let long = "ä".repeat(50_000);
    for body in [
        format!(r#"{{"cpu_percentage":"{long}"}}"#),
        format!(r#"{{"cpu_percentage":1,"host":"{long}"}}"#),
        format!(r#"{{"cpu_percentage":1,"run":"{long}"}}"#),
        format!(r#"{{"cpu_percentage":1,"host":"web","cpu_result":"{long}"}}"#),
        format!(r#""{long}""#),
    ] {
        decode_as_all(body.as_bytes());
    }
}

/// Any JSON value, with field names of the contract among its keys.
fn any_json() -> impl Strategy<Value = serde_json::Value> {
    let leaf = prop_oneof![
        Just(serde_json::Value::Null),
        any::<bool>().prop_map(Into::into),
        any::<i64>().prop_map(Into::into),
        any::<f64>().prop_map(Into::into),
        ".{0,12}".prop_map(Into::into),
        "web|LOW|HIGH|raised|level".prop_map(Into::into),
    ];
    let name = "host|cpu_percentage|memory|disks|total_bytes|timestamp_ms|level|resources|system|\
                labels|thresholds|id|by|note|reason|from_ms|until_ms|successor|.{0,4}";
    leaf.prop_recursive(4, 64, 8, move |inner| {
        prop_oneof![
            prop::collection::vec(inner.clone(), 0..8).prop_map(Into::into),
            prop::collection::btree_map(name, inner, 0..8)
                .prop_map(|object| object.into_iter().collect::<serde_json::Map<_, _>>().into()),
        ]
    })
}

fn integer() -> impl Strategy<Value = u64> {
    0..1u64 << 53
}

fn time() -> impl Strategy<Value = u64> {
    (0..=MAX_TIME_MS).prop_filter("in milliseconds", |time_ms| !is_in_seconds(*time_ms))
}

fn percentage() -> impl Strategy<Value = f64> {
    0.0..=100.0f64
}

fn usage() -> impl Strategy<Value = Usage> {
    (integer(), integer()).prop_map(|(a, b)| Usage { total_bytes: a.max(b), used_bytes: a.min(b) })
}

fn few<S: Strategy>(element: S) -> impl Strategy<Value = Vec<S::Value>> {
    prop::collection::vec(element, 0..4)
}

fn text() -> impl Strategy<Value = Box<str>> {
    any::<String>().prop_map(Into::into)
}

fn maybe<S: Strategy>(value: S) -> impl Strategy<Value = Option<S::Value>> {
    prop::option::of(value)
}

fn any_measure() -> impl Strategy<Value = Measure> {
    let host = "[a-z0-9_-]{1,20}(\\.[a-z0-9_-]{1,20}){0,3}";
    let tracker = (maybe(integer()), maybe(integer()), any::<bool>());
    let identity = (host, maybe("[ -~]{0,64}"), maybe(integer()), time(), tracker);
    let rate = || 0.0..1e15f64;
    let modes = [percentage(), percentage(), percentage(), percentage()]
        .prop_map(|[user, system, iowait, steal]| CpuModes { user, system, iowait, steal });
    let memory =
        (usage(), any::<bool>(), any::<bool>()).prop_map(|(usage, has_cache, has_free)| {
            let Usage { total_bytes, used_bytes } = usage;
            Memory {
                total_bytes,
                used_bytes,
                cached_bytes: has_cache.then_some(total_bytes / 3),
                free_bytes: has_free.then_some(total_bytes - used_bytes),
            }
        });
    let inodes =
        usage().prop_map(|usage| Inodes { total: usage.total_bytes, used: usage.used_bytes });
    let disk = (text(), usage(), maybe(inodes)).prop_map(|(mount_point, usage, inodes)| {
        let Usage { total_bytes, used_bytes } = usage;
        Disk { mount_point, total_bytes, used_bytes, inodes }
    });
    let device = (text(), [rate(), rate(), rate(), rate()], percentage()).prop_map(
        |(name, [reads, writes, read_bytes, written_bytes], busy_percentage)| BlockDevice {
            name,
            reads_per_second: reads,
            writes_per_second: writes,
            read_bytes_per_second: read_bytes,
            written_bytes_per_second: written_bytes,
            busy_percentage,
        },
    );
    let network = (text(), rate(), rate(), any::<bool>()).prop_map(
        |(interface, received, transmitted, duplicate)| Network {
            interface,
            received_bytes_per_second: received,
            transmitted_bytes_per_second: transmitted,
            duplicate,
        },
    );
    let temperature =
        (text(), -273.15..10_000.0f64).prop_map(|(label, celsius)| Temperature { label, celsius });
    let process = (integer(), text(), percentage(), integer()).prop_map(
        |(pid, name, cpu_percentage, memory_bytes)| Process {
            pid,
            name,
            cpu_percentage,
            memory_bytes,
        },
    );
    let system = (maybe(text()), maybe(text()), maybe(text()), maybe(integer()), maybe(text()))
        .prop_map(|(os, kernel, cpu_model, cores, tracker_version)| System {
            os,
            kernel,
            cpu_model,
            cores,
            tracker_version,
        });
    let cpu = (percentage(), few(percentage()), maybe(modes), maybe([rate(), rate(), rate()]));
    let room = (maybe(memory), maybe(usage()), few(disk), few(device), few(network));
    let labels = prop::collection::btree_map("[a-zA-Z0-9_./-]{1,63}", "[ -~äß🦀]{0,128}", 0..17)
        .prop_map(|labels| {
            let boxed = labels.into_iter().map(|(name, value)| (name.into(), value.into()));
            Labels::try_from(boxed.collect::<BTreeMap<_, _>>()).expect("within the bounds")
        });
    let rest = (few(temperature), maybe(integer()), few(process), maybe(system), labels);
    let figure = ("[a-z0-9_.-]{1,64}", -1_000_000..1_000_000, maybe("[ -~äß]{0,16}")).prop_map(
        |(name, value, unit)| CustomMetric {
            name: name.into(),
            value: f64::from(value) / 8.0,
            unit: unit.map(Into::into),
        },
    );
    let failed = ("[ -~]{0,256}", maybe(time()))
        .prop_map(|(name, since_ms)| FailedService { name: name.into(), since_ms });
    let own = (prop::collection::vec(figure, 0..2), few(failed));
    (identity, cpu, room, rest, own).prop_map(|(identity, cpu, room, rest, own)| {
        let (figures, failed_services) = own;
        let (host, run, sequence, timestamp_ms, (interval_ms, dropped, stopping)) = identity;
        let (cpu_percentage, cores_percentage, cpu_modes_percentage, load_average) = cpu;
        let (memory, swap, disks, block_devices, networks) = room;
        let (temperatures, uptime_seconds, processes, system, labels) = rest;
        Measure {
            levels: NoLevels,
            host: HostName::new(&host).expect("the pattern makes host names"),
            run: run.map(Into::into),
            sequence,
            timestamp_ms,
            interval_ms,
            dropped,
            stopping,
            cpu_percentage,
            cores_percentage,
            cpu_modes_percentage,
            load_average,
            memory,
            swap,
            disks,
            block_devices,
            networks,
            temperatures,
            uptime_seconds,
            processes,
            system,
            labels,
            figures,
            failed_services,
        }
    })
}

proptest! {
    #[test]
    fn any_bytes_are_decoded_or_rejected_without_panic(body in any::<Vec<u8>>()) {
        decode_as_all(&body);
    }

    #[test]
    fn any_json_is_decoded_or_rejected_without_panic(body in any_json()) {
        decode_as_all(body.to_string().as_bytes());
    }

    #[test]
    fn any_decoded_measure_makes_a_readable_analysis(body in any_json(), cpu in percentage()) {
        if let serde_json::Value::Object(mut fields) = body {
            fields.insert("cpu_percentage".to_owned(), cpu.into());
            drop(decode_and_pass_on(serde_json::Value::Object(fields).to_string().as_bytes()));
        }
    }

    #[test]
    fn any_routing_key_is_read_or_rejected_without_panic(key in any::<String>()) {
        let key = format!("{key}.measure");
        if let Ok(measure) = Measure::decode(&key, br#"{"cpu_percentage":1}"#, 0) {
            prop_assert_eq!(key, format!("{}.measure", measure.host));
        }
    }

    #[test]
    fn any_valid_measure_reads_back_unchanged(measure in any_measure()) {
        prop_assert_eq!(measure.validate(), Ok(()));
        let key = format!("{}.measure", measure.host);
        let received = Measure::decode(&key, encoded(&measure).as_bytes(), 0);
        prop_assert_eq!(received, Ok(measure));
    }
}
