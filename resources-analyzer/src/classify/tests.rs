use proptest::prelude::*;
use resources_model::contract::{
    Analysis, Disk, HostName, Inodes, Memory, ReceivedMeasure, Rejection, System, Thresholds, Usage,
};
use resources_rules::levels::LevelTable;

use super::*;

const NOW_MS: u64 = 1_767_225_600_000;

fn measure(cpu_percentage: f64) -> Measure {
    Measure::new(HostName::new("web").unwrap(), 1_000, cpu_percentage)
}

fn memory(total_bytes: u64, used_bytes: u64) -> Memory {
    Memory { total_bytes, used_bytes, cached_bytes: None, free_bytes: None }
}

fn disk(mount_point: &str, total_bytes: u64, used_bytes: u64) -> Disk {
    Disk { mount_point: mount_point.into(), total_bytes, used_bytes, inodes: None }
}

/// The body of the analysis for a measure that was received on `key`.
fn analysed(key: &str, body: &str, rules: &LevelRules) -> Result<String, Rejection> {
    let received = ReceivedMeasure::decode(key, body.as_bytes(), NOW_MS)?;
    let analysis = received.analysis(&classify(received.measure(), rules))?;
    Ok(String::from_utf8(analysis).unwrap())
}

#[test]
fn the_smallest_measure_has_one_resource() {
    let levels = classify(&measure(80.0), &LevelRules::default());
    assert_eq!((levels.cpu_result, levels.level), (Level::High, Level::High));
    let names: Vec<_> = levels.resources.iter().map(|r| &*r.name).collect();
    assert_eq!(names, ["cpu"]);
}

#[test]
fn a_cpu_with_unknown_usage_is_low_and_not_listed() {
    let measure = Measure { memory: Some(memory(100, 95)), ..measure(f64::NAN) };
    let levels = classify(&measure, &LevelRules::default());
    assert_eq!((levels.cpu_result, levels.level), (Level::Low, Level::High));
    let body = serde_json::to_string(&measure).unwrap();
    let analysis = analysed("web.measure", &body, &LevelRules::default()).unwrap();
    let analysis = Analysis::decode("web.analysis", analysis.as_bytes()).unwrap();
    assert!(analysis.cpu_percentage.is_nan());
    assert_eq!(analysis.resources.len(), 1);
}

#[test]
fn a_resource_of_size_0_has_no_level() {
    let measure = Measure {
        memory: Some(memory(0, 0)),
        swap: Some(Usage { total_bytes: 0, used_bytes: 0 }),
        disks: vec![disk("/nfs", 0, 0)],
        ..measure(f64::NAN)
    };
    let body = serde_json::to_string(&measure).unwrap();
    let analysis = analysed("web.measure", &body, &LevelRules::default()).unwrap();
    assert_eq!(Analysis::decode("web.analysis", analysis.as_bytes()).unwrap().resources, []);
}

#[test]
fn every_resource_has_its_level_and_the_host_the_highest() {
    let levels = classify(
        &Measure {
            memory: Some(memory(6, 5)),
            swap: Some(Usage { total_bytes: 8, used_bytes: 0 }),
            disks: vec![disk("/", 100, 90)],
            ..measure(12.345_6)
        },
        &LevelRules::default(),
    );
    let seen: Vec<_> = levels.resources.iter().map(|r| (&*r.name, r.percentage, r.level)).collect();
    let wanted = [
        ("cpu", 12.35, Level::Low),
        ("memory", 83.33, Level::Medium),
        ("swap", 0.0, Level::Low),
        ("disk:/", 90.0, Level::High),
    ];
    assert_eq!(seen, wanted);
    assert_eq!((levels.cpu_result, levels.level), (Level::Low, Level::High));
}

#[test]
fn a_disk_has_the_level_of_its_inodes_when_they_are_scarcer_than_its_space() {
    let inodes = Some(Inodes { total: 1_000, used: 950 });
    let mail = Measure { disks: vec![Disk { inodes, ..disk("/mail", 100, 20) }], ..measure(5.0) };
    let levels = classify(&mail, &LevelRules::default());
    let mail = &levels.resources[1];
    assert_eq!((&*mail.name, mail.percentage, mail.level), ("disk:/mail", 95.0, Level::High));
}

#[test]
fn the_thresholds_of_each_resource_come_with_system() {
    let rules = LevelRules::uniform(LevelTable {
        memory: Some(Thresholds::new(60.0, 90.0).unwrap()),
        disks: [("/".into(), Thresholds::new(1.0, 2.0).unwrap())].into(),
        ..LevelTable::default()
    });
    let without =
        Measure { memory: Some(memory(3, 1)), disks: vec![disk("/", 100, 75)], ..measure(5.0) };
    assert_eq!(classify(&without, &rules).thresholds, []);
    let with = Measure { system: Some(System::default()), ..without };
    let levels = classify(&with, &rules);
    let thresholds: Vec<_> =
        levels.thresholds.iter().map(|t| (&*t.resource, t.medium, t.high)).collect();
    assert_eq!(thresholds, [("cpu", 25.0, 75.0), ("memory", 60.0, 90.0), ("disk:/", 1.0, 2.0)]);
}

#[test]
fn the_golden_measure_gives_the_golden_analysis() {
    let thresholds = Some(Thresholds::new(25.0, 75.0).unwrap());
    let rules = LevelRules::uniform(LevelTable {
        memory: thresholds,
        swap: thresholds,
        disk: thresholds,
        ..LevelTable::default()
    });
    for (key, measure, analysis) in [
        (
            "web-1.eu.example.com.measure",
            include_str!("../../../resources-core/tests/golden/measure_full.json"),
            include_str!("../../../resources-core/tests/golden/analysis_full.json"),
        ),
        (
            "web.measure",
            include_str!("../../../resources-core/tests/golden/measure_smallest.json"),
            include_str!("../../../resources-core/tests/golden/analysis_smallest.json"),
        ),
    ] {
        let given = analysed(key, measure, &rules).unwrap();
        assert_eq!(given.trim_end(), analysis.trim_end());
    }
}

#[test]
fn unknown_fields_of_a_newer_tracker_are_passed_on_byte_for_byte() {
    let body = r#" { "invented_later" : [1.10, {"a": null}],"cpu_percentage":1e1 } "#;
    let given = analysed("web.measure", body, &LevelRules::default()).unwrap();
    assert!(given.contains(r#""invented_later" : [1.10, {"a": null}],"#), "{given}");
    assert_eq!(Analysis::decode("web.analysis", given.as_bytes()).unwrap().cpu_percentage, 10.0);
}

#[test]
fn a_measure_cannot_bring_levels_of_its_own() {
    for claimed in [
        r#""level":"LOW""#,
        r#""cpu_result":null"#,
        r#""resources":[{"name":"cpu"}],"level":{"a":[1]}"#,
        r#""l\u0065vel":"LOW""#,
        r#""thresholds":[{"resource":"cpu","medium":99,"high":100}]"#,
    ] {
        let body = format!(r#"{{{claimed},"cpu_percentage":80,"kept":true}}"#);
        let given = analysed("web.measure", &body, &LevelRules::default()).unwrap();
        let analysis = Analysis::decode("web.analysis", given.as_bytes()).unwrap();
        assert_eq!((analysis.level, analysis.resources.len()), (Level::High, 1), "{given}");
        assert_eq!(given.matches("level").count(), 2, "{given}");
        assert!(given.contains("kept") && !given.contains("thresholds"), "{given}");
    }
}

#[test]
fn an_analysis_over_the_limit_is_rejected() {
    let limit = resources_model::contract::MAX_BODY_BYTES;
    let body = |bytes: usize| {
        let start = r#"{"cpu_percentage":1,"more":""#;
        format!("{start}{}\"}}", "x".repeat(bytes - start.len() - 2))
    };
    let rules = LevelRules::default();
    assert!(analysed("web.measure", &body(limit - 512), &rules).is_ok());
    let rejection = analysed("web.measure", &body(limit), &rules).unwrap_err();
    assert!(matches!(rejection, Rejection::TooLarge { bytes } if bytes > limit), "{rejection}");
}

#[test]
fn rounding_never_lifts_a_level() {
    let levels = classify(&measure(74.999), &LevelRules::default());
    assert_eq!(levels.resources[0].percentage, 75.0);
    assert_eq!(levels.cpu_result, Level::Medium);
}

proptest! {
    #[test]
    fn any_valid_measure_gives_a_valid_analysis_with_the_same_values(
        cpu in 0.0..=100.0f64,
        memory_bytes in proptest::option::of((0..1u64 << 53, 0..1u64 << 53)),
        disks in proptest::collection::vec((".{0,12}", 0..1u64 << 53, 0..1u64 << 53), 0..5),
        (a, b) in (0.0..=100.0f64, 0.0..=100.0f64),
    ) {
        let rules = LevelRules::uniform(LevelTable {
            cpu: Some(Thresholds::new(a.min(b), a.max(b)).unwrap()),
            ..LevelTable::default()
        });
        let measure = Measure {
            memory: memory_bytes.map(|(x, y)| memory(x.max(y), x.min(y))),
            disks: disks.into_iter().map(|(name, x, y)| disk(&name, x.max(y), x.min(y))).collect(),
            ..measure(cpu)
        };
        let body = serde_json::to_string(&measure).unwrap();
        let analysis = analysed("web.measure", &body, &rules).unwrap();
        let analysis = Analysis::decode("web.analysis", analysis.as_bytes()).unwrap();
        prop_assert_eq!(analysis.resources.iter().map(|r| r.level).max(), Some(analysis.level));
        prop_assert_eq!(analysis.cpu_result, analysis.resources[0].level);
        let listed = 1 + usize::from(measure.memory.is_some()) + measure.disks.len();
        prop_assert_eq!(analysis.resources.len(), listed);
        // An analysis has every field of its measure.
        let sent = serde_json::to_value(&measure).unwrap();
        let passed_on = serde_json::to_value(&analysis).unwrap();
        for (name, value) in sent.as_object().unwrap() {
            prop_assert_eq!(passed_on.get(name), Some(value), "{}", name);
        }
    }
}

#[test]
fn an_earlier_sample_gets_the_levels_that_it_would_get_alone() {
    use resources_model::contract::{Analysis, AnalysisMessage, Earlier};

    let text = "[default]\ncpu = { medium = 5, high = 30 }\ndisk = { medium = 1, high = 85 }";
    let rules = LevelRules::parse("t.toml", text).unwrap();
    let full = include_str!("../../../resources-core/tests/golden/measure_full.json");
    let full: Measure = serde_json::from_str(full).unwrap();
    let plain = Measure { system: None, ..full.clone() };
    let mut empty = Measure { cpu_percentage: f64::NAN, ..plain.clone() };
    empty.disks[0] = Disk { total_bytes: 0, used_bytes: 0, ..empty.disks[0].clone() };
    empty.swap.iter_mut().for_each(|swap| swap.total_bytes = 0);
    let newest = Measure { cpu_percentage: 1.0, ..plain.clone() };
    let samples = [full, plain, empty, newest].map(|sample| serde_json::to_vec(&sample).unwrap());
    let analysis = |body: &[u8]| {
        let received = ReceivedMeasure::decode("web-1.eu.example.com.measure", body, 0).unwrap();
        received
            .analysis(&classify_message(&received, &rules.for_host(&received.measure().host)))
            .unwrap()
    };
    let key = "web-1.eu.example.com.analysis";
    let message = AnalysisMessage::decode(key, &analysis(&Earlier::join(&samples))).unwrap();
    assert_eq!(message.earlier.len(), 3);
    for (earlier, sample) in message.earlier.iter().zip(&samples) {
        let alone = Analysis::decode(key, &analysis(sample)).unwrap();
        // Compare as text, because an unknown percentage is NaN and does not equal itself.
        assert_eq!(format!("{:?}", earlier.analysis), format!("{alone:?}"));
    }
}
