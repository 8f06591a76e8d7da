use serde_json::json;

use super::*;

#[test]
fn a_configuration_error_is_wrong_and_is_shown_once() {
    let errors = [ConfigError::new("thresholds", "t.toml, line 3: no", "The old ones stay")];
    let mut findings = Findings::default();
    report_errors(&errors, &mut findings);
    report_errors(&errors, &mut findings);
    let expected =
        format!("wrong    thresholds   t.toml, line 3: no. The old ones stay; {CORRECT}\n");
    assert_eq!(findings.lines(), expected);
}

#[test]
fn each_released_id_of_settings_has_its_check() {
    for (id, check) in [
        ("rules", "rules"),
        ("thresholds", "thresholds"),
        ("labels and notes", "labels"),
        ("checks", "checker"),
        ("status page settings", "status page"),
        ("settings of a newer version", "rules"),
    ] {
        let mut findings = Findings::default();
        report_errors(&[ConfigError::new(id, "line 3", "The old ones stay")], &mut findings);
        assert_eq!(findings.all()[0].check, check, "{id}");
    }
}

fn rules(is_present: bool, error: Option<&str>) -> PartSettings {
    let found = json!({
        "editing": "on", "service": "resources-observer", "is_present": is_present,
        "revision": 0, "own": {}, "page": {}, "mistake": error,
    });
    serde_json::from_value(found).unwrap()
}

#[test]
fn an_absent_part_is_wrong_only_when_its_service_runs_here() {
    for (is_present, runs, expected) in [
        (false, Some(true), Some(Status::Wrong)),
        (false, None, Some(Status::Warning)),
        (false, Some(false), None),
        (true, Some(true), None),
    ] {
        let mut findings = Findings::default();
        check_part(Part::Rules, &rules(is_present, None), runs, &mut findings);
        assert_eq!(findings.all().first().map(|it| it.status), expected, "{runs:?}");
    }
}

#[test]
fn a_configuration_error_is_wrong_unless_its_service_has_reported_it() {
    let (found, mut findings) = (rules(true, Some("line 3")), Findings::default());
    check_part(Part::Rules, &found, None, &mut findings);
    assert!(findings.count_wrong() == 1 && findings.lines().contains("rules: line 3"));

    let mut findings = Findings::default();
    findings.wrong("rules", "line 3", "correct it");
    check_part(Part::Rules, &found, None, &mut findings);
    assert_eq!(findings.count_wrong(), 1);
}

#[cfg(unix)]
#[test]
fn a_directory_that_is_missing_or_open_to_all_is_wrong() {
    use std::os::unix::fs::PermissionsExt as _;

    let dir = tempfile::tempdir().unwrap();
    std::fs::set_permissions(&dir, std::fs::Permissions::from_mode(0o2775)).unwrap();
    let mut findings = Findings::default();
    check_shared_dir(dir.path(), &mut findings);
    check_shared_dir(&dir.path().join("rules"), &mut findings);
    let lines = findings.lines();
    assert!(lines.contains("open to all") && lines.contains("rules cannot be used"), "{lines}");
}
