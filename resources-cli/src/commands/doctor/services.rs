//! Checks services of this machine by their health files.

use std::path::{Path, PathBuf};

use resources_core::service::{check_health, read_mistakes};

use super::finding::Findings;
use super::settings_files;

/// The services whose units set a health file.
const SERVICES: [&str; 3] = ["analyzer", "observer", "tracker"];

/// Checks the services that write the health `files`, and those that systemd has started on this
/// host.
pub(super) fn check(files: &[PathBuf], findings: &mut Findings) {
    for file in files.iter().chain(&started(Path::new("/run"))) {
        let name = file.display();
        if !file.exists() {
            findings.wrong(
                "service",
                format!("{name} does not exist, so its service is stopped"),
                "start it; if it runs, it has another --health-file",
            );
        } else if let Err(error) = check_health(file) {
            let advice = "remove the cause, or see the log of this service";
            findings.wrong("service", format!("{name}: {error}"), advice);
        } else {
            findings.ok("service", format!("{name}: is working, and connected to the broker"));
        }
        settings_files::report(&read_mistakes(file), findings);
    }
}

/// The health files of the services that systemd has started since boot. A stopped service keeps
/// its directory in `run`, which only root can see.
fn started(run: &Path) -> Vec<PathBuf> {
    let folders = SERVICES.map(|service| run.join(format!("resources-{service}")));
    let folders = folders.into_iter().filter(|folder| folder.exists());
    folders.map(|folder| folder.join("health")).collect()
}

#[cfg(test)]
mod tests {
    use resources_core::service::now_ms;

    use super::super::finding::Status;
    use super::*;

    #[test]
    fn a_stopped_service_and_a_full_disk_are_wrong() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("health");
        let found = || {
            let mut findings = Findings::default();
            check(std::slice::from_ref(&file), &mut findings);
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
    fn services_that_systemd_started_are_found_by_the_folders_of_their_units() {
        let run = tempfile::tempdir().unwrap();
        assert!(started(run.path()).is_empty());
        for service in SERVICES {
            let folder = format!("resources-{service}");
            std::fs::create_dir(run.path().join(&folder)).unwrap();
            let unit = format!("{}/../deploy/{folder}.service", env!("CARGO_MANIFEST_DIR"));
            let unit = std::fs::read_to_string(unit).unwrap();
            for setting in [
                format!("RuntimeDirectory={folder}\nRuntimeDirectoryPreserve=yes\n"),
                format!("Environment=RESOURCES_HEALTH_FILE=/run/{folder}/health\n"),
            ] {
                assert!(unit.contains(&setting), "{setting}");
            }
            assert!(started(run.path()).contains(&run.path().join(folder).join("health")));
        }
    }
}
