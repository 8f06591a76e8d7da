use resources_core::service::now_ms;

use super::super::findings::Status;
use super::*;

#[test]
fn a_stopped_service_and_a_full_disk_are_wrong() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("health");
    let found = || {
        let mut findings = Findings::default();
        check_health_files(std::slice::from_ref(&file), &mut findings);
        (findings.all()[0].status, findings.all()[0].text.clone())
    };
    let (status, text) = found();
    assert!(status == Status::Wrong && text.contains("is stopped"), "{text}");
    let health = |problems: &str| {
        let now_ms = now_ms();
        format!(r#"{{"written_ms":{now_ms},"link":{{"state":"up"}},"troubles":[{problems}]}}"#)
    };
    std::fs::write(&file, health(r#""alerts: the disk is full""#)).unwrap();
    let (status, text) = found();
    assert!(status == Status::Wrong && text.contains("the disk is full"), "{text}");
    std::fs::write(&file, health("")).unwrap();
    assert_eq!(found().0, Status::Ok);
}

#[test]
fn services_that_systemd_started_are_found_by_the_directories_of_their_units() {
    let run = tempfile::tempdir().unwrap();
    assert!(started(run.path()).is_empty());
    for service in SERVICES {
        let dir = format!("resources-{service}");
        std::fs::create_dir(run.path().join(&dir)).unwrap();
        let unit = format!("{}/../deploy/{dir}.service", env!("CARGO_MANIFEST_DIR"));
        let unit = std::fs::read_to_string(unit).unwrap();
        for setting in [
            format!("RuntimeDirectory={dir}\nRuntimeDirectoryPreserve=yes\n"),
            format!("Environment=RESOURCES_HEALTH_FILE=/run/{dir}/health\n"),
        ] {
            assert!(unit.contains(&setting), "{setting}");
        }
        assert!(started(run.path()).contains(&run.path().join(dir).join("health")));
    }
}

#[test]
fn only_an_enabled_service_must_run() {
    for (file, state, expected) in [
        ("enabled", "running", Some(Status::Ok)),
        ("enabled", "dead", Some(Status::Wrong)),
        ("enabled", "auto-restart", Some(Status::Wrong)),
        ("disabled", "dead", None),
        ("", "dead", None),
    ] {
        let mut findings = Findings::default();
        check_unit("checker", &format!("SubState={state}\nUnitFileState={file}\n"), &mut findings);
        assert_eq!(findings.all().first().map(|it| it.status), expected, "{file} {state}");
    }
}

#[test]
fn an_error_in_the_checks_file_is_wrong() {
    let good = checks::outline(1_000);
    let mut bridged = good.clone();
    bridged.hint = Some("line 3".into());
    for (list, count) in [(good.clone().with_error("line 3"), 1), (bridged, 1), (good, 0)] {
        let mut findings = Findings::default();
        check_checker_list(&serde_json::to_vec(&list).unwrap(), &mut findings);
        assert_eq!(findings.count_wrong(), count);
        assert_eq!(findings.lines().contains("line 3"), count == 1);
    }
}
