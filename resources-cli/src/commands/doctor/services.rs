//! Checks that this host's services are running, by their health files, their systemd units, or the
//! supervisor of the all-in-one image.

use std::path::{Path, PathBuf};

use resources_core::service::{Unit, check_health, read_config_errors};
use resources_model::checks;
use resources_model::contract::List;
use tokio::process::Command;

use super::findings::Findings;
use super::settings;
#[cfg(unix)]
use crate::http::ApiClient;
#[cfg(unix)]
use crate::hub::all_in_one::{self, PARTS};
#[cfg(unix)]
use crate::hub::layout::is_all_in_one;
#[cfg(unix)]
use crate::hub::paths::CHECKER_SERVICE;

/// The services whose units set a health file.
const SERVICES: [&str; 3] = ["analyzer", "observer", "tracker"];

/// Checks the services that write the health `files`, and those that systemd has started on this
/// host.
pub(super) fn check_health_files(files: &[PathBuf], findings: &mut Findings) {
    for file in files.iter().chain(&started(Path::new("/run"))) {
        let name = file.display();
        if !file.exists() {
            findings.wrong(
                "service",
                format!("{name} does not exist, so its service is stopped"),
                "start it; if it is running, it uses a different --health-file",
            );
        } else if let Err(error) = check_health(file) {
            let advice = "remove the cause, or see the log of this service";
            findings.wrong("service", format!("{name}: {error}"), advice);
        } else {
            findings.ok("service", format!("{name}: is running and connected to the broker"));
        }
        settings::report_errors(&read_config_errors(file), findings);
    }
}

/// The health files of the services that systemd has started since boot. Each such service has a
/// directory in `run`, normally `/run`, which remains when the service stops. Only root can see
/// these directories.
fn started(run: &Path) -> Vec<PathBuf> {
    let dirs = SERVICES.map(|service| run.join(format!("resources-{service}")));
    let dirs = dirs.into_iter().filter(|dir| dir.exists());
    dirs.map(|dir| dir.join("health")).collect()
}

/// Checks the inspector, the checker and `resources hub serve` under systemd. Nothing else would
/// reveal that one of them has never started, as that raises no alert.
pub(super) async fn check_units(findings: &mut Findings) {
    if !Path::new("/run/systemd/system").exists() {
        return;
    }
    for service in ["inspector", "checker", "hub"] {
        let mut systemctl = Command::new("systemctl");
        systemctl.args([
            "show",
            "--property=UnitFileState,SubState",
            &format!("resources-{service}"),
        ]);
        if let Ok(output) = systemctl.output().await {
            check_unit(service, &String::from_utf8_lossy(&output.stdout), findings);
        }
    }
    // Only root can read the unit's settings.
    let unit = Unit::read("resources-checker").ok().flatten();
    let dir = unit.and_then(|unit| unit.running()?.path("RESOURCES_CHECKER_DIR"));
    if let Ok(list) = std::fs::read(dir.unwrap_or(checks::DEFAULT_DIR.into()).join(checks::FILE)) {
        check_checker_list(&list, findings);
    }
}

/// Checks a unit by its `systemctl show` properties. A unit that is neither running nor enabled is
/// not reported, because the operator has turned it off or the host does not need it.
fn check_unit(service: &'static str, properties: &str, findings: &mut Findings) {
    let unit = format!("resources-{service}");
    let value = |name| properties.lines().find_map(|line| line.strip_prefix(name));
    match (value("UnitFileState="), value("SubState=")) {
        (_, Some("running")) => findings.ok(service, format!("{unit} is running")),
        (Some("enabled"), Some(state)) => findings.wrong(
            service,
            format!("{unit} is enabled, but is not running ({state})"),
            &format!("see `journalctl -u {unit}`, then run `systemctl start {unit}`"),
        ),
        _ => {}
    }
}

/// Reports the configuration error that the checker has written into `list`, its file of results.
/// This also detects a checks file that root can read but the checker cannot.
fn check_checker_list(list: &[u8], findings: &mut Findings) {
    let list = serde_json::from_slice::<List>(list).ok();
    if let Some(error) = list.and_then(|list| list.error.or(list.hint)) {
        findings.wrong("checker", error, "fix it; the checker then reloads the file automatically");
    }
}

/// Checks the processes of the all-in-one container, which has no systemd to ask, and returns a
/// client for its web server. Does nothing on other hosts.
#[cfg(unix)]
pub(super) async fn check_all_in_one(findings: &mut Findings) -> Option<ApiClient> {
    if !is_all_in_one() {
        return None;
    }
    for part in PARTS {
        match all_in_one::check(part).await {
            Ok(()) => findings.ok("service", format!("{} is running", part.name)),
            Err(why) => {
                findings.wrong(
                    "service",
                    format!("{}: {why}", part.name),
                    "see the container's log",
                );
            }
        }
        if let Some(file) = part.health_file() {
            settings::report_errors(&read_config_errors(&file), findings);
        }
        if part.name == CHECKER_SERVICE
            && let Ok(list) = std::fs::read(part.runtime_directory().join(checks::FILE))
        {
            check_checker_list(&list, findings);
        }
    }
    all_in_one::web_client(&super::web::container_base_path())
}

#[cfg(test)]
mod tests;
