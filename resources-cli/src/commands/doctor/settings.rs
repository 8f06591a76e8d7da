//! Checks that the settings files are valid, and that the dashboard can change each part of the
//! settings: rules, checks, levels, hosts and the status page.

use resources_core::service::Unit;
use resources_model::contract::ConfigError;
use resources_service::editing::Part;
use resources_web::protocol::{Editing, PartSettings, SettingsOverview};
use tokio::process::Command;

use super::findings::{Findings, Status};
use super::installation::Installation;
use crate::http::ApiClient;

const CORRECT: &str = "fix it; the service then reloads it automatically";

const EDITING_CHECK: &str = "editing";

const SETTINGS_DIR_VARIABLE: &str = "RESOURCES_SETTINGS_DIR";

const REPAIR: &str = "with the package, run `systemd-tmpfiles --create resources.conf` and restart the \
                      services; see docs/reference/settings.md";

/// Reports the configuration errors that running services have found. The same error can arrive in
/// several ways, and is reported once.
pub(super) fn report_errors(errors: &[ConfigError], findings: &mut Findings) {
    for ConfigError { settings, cause, effect, .. } in errors {
        let part = Part::ALL.into_iter().find(|part| part.id_in_errors() == &**settings);
        let check = check_name(part.unwrap_or(Part::Rules));
        let text = format!("{}. {effect}", cause.as_deref().unwrap_or("the file has an error"));
        if !findings.has(|finding| finding.text == text) {
            findings.wrong(check, text, CORRECT);
        }
    }
}

/// The name of the check that reports the configuration errors of `part`.
const fn check_name(part: Part) -> &'static str {
    match part {
        Part::Rules => "rules",
        Part::Checks => "checker",
        Part::Levels => "thresholds",
        Part::Hosts => "labels",
        Part::Status => "status page",
    }
}

/// Runs each service with `--check` to validate its settings, unless it has already reported an
/// error. This also finds the reason why a service does not start.
pub(super) async fn check_files(installation: &Installation, findings: &mut Findings) {
    for (check, service) in [("rules", "resources-observer"), ("thresholds", "resources-analyzer")]
    {
        let is_reported = findings.has(|it| it.check == check && it.status == Status::Wrong);
        if let Some(unit) = installation.unit(service).filter(|_| !is_reported) {
            match run_check(unit).await {
                Ok(line) => findings.ok(check, line),
                Err(line) if unit.running().is_some() => findings.wrong(check, line, "correct it"),
                Err(line) => {
                    let advice = format!("correct it, then run `systemctl restart {service}`");
                    findings.wrong(check, line, &advice);
                }
            }
        }
    }
}

/// Runs the unit's program with `--check`. Returns the first line of its output, or the last line
/// of its error.
async fn run_check(unit: &Unit) -> Result<String, String> {
    let mut command = Command::new(unit.program());
    command.arg("--check").env_clear().envs(std::env::var_os("PATH").map(|path| ("PATH", path)));
    let output = command.kill_on_drop(true).output().await;
    let output = output.map_err(|error| format!("{}: {error}", unit.program().display()))?;
    if output.status.success() {
        let line = String::from_utf8_lossy(&output.stdout);
        return Ok(line.lines().next().unwrap_or_default().trim_end_matches('.').to_owned());
    }
    Err(String::from_utf8_lossy(&output.stderr).lines().last().unwrap_or_default().to_owned())
}

/// Checks whether the dashboard can change each part of the settings. Call it after the checks of
/// the services, which report configuration errors with their cause.
///
/// `web` is the web server's systemd unit, which is known only to root on a hub.
pub(super) async fn check_editing(client: &ApiClient, web: Option<&Unit>, findings: &mut Findings) {
    let overview = client.get::<SettingsOverview>(&["api", "v1", "settings"]).await;
    // An older server has no such route. Other checks report a server that is down or denies
    // access.
    let Some(overview) = overview.ok().filter(|found| found.editing != Editing::Off) else {
        return;
    };
    for part in Part::ALL {
        match client.get::<PartSettings>(&["api", "v1", "settings", part.name()]).await {
            Ok(found) => {
                let runs = web.and_then(|_| Unit::read(part.service()).ok()?);
                check_part(part, &found, runs.map(|unit| unit.running().is_some()), findings);
            }
            Err(error) => findings.wrong(EDITING_CHECK, error.to_string(), REPAIR),
        }
    }
    #[cfg(unix)]
    if let Some(dir) = web.and_then(|unit| unit.running()?.path(SETTINGS_DIR_VARIABLE)) {
        let names = Part::ALL.map(Part::name).into_iter();
        for name in names.chain([resources_web::protocol::HostRequest::DIR]) {
            check_shared_dir(&dir.join(name), findings);
        }
    }
    if !findings.has(|finding| finding.check == EDITING_CHECK) && !overview.present.is_empty() {
        let parts: Vec<_> = overview.present.iter().map(|part| part.name()).collect();
        let text = match overview.editing {
            Editing::Locked => "editing is off, so the dashboard changes no settings".to_owned(),
            _ => format!("the dashboard can change {}", parts.join(", ")),
        };
        findings.ok(EDITING_CHECK, text);
    }
}

/// Checks one part of the settings. `runs` is whether its service is running on this hub, if that
/// is known.
fn check_part(part: Part, found: &PartSettings, runs: Option<bool>, findings: &mut Findings) {
    let (name, service) = (part.name(), part.service());
    if !found.is_present {
        let cannot = format!("the dashboard cannot change the {name}");
        match runs {
            // The service is stopped. If it should be running, other checks report that.
            Some(false) => {}
            Some(true) => findings.wrong(
                EDITING_CHECK,
                format!("{cannot}: {service} is running, but shares no directory with the web \
                         server"),
                &format!("both need the same {SETTINGS_DIR_VARIABLE}, and permission to write there; {REPAIR}"),
            ),
            None => findings.warning(
                EDITING_CHECK,
                format!(
                    "{cannot}: {service} is stopped, or shares no directory with the web server"
                ),
                "see its log; ignore this if it runs on another host",
            ),
        }
        return;
    }
    let service_check = check_name(part);
    let is_reported = findings.has(|it| it.check == service_check && it.status == Status::Wrong);
    if let Some(error) = found.mistake.as_ref().filter(|_| !is_reported) {
        let advice = format!("correct it; the log of {service} has the cause, too");
        findings.wrong(EDITING_CHECK, format!("{name}: {error}"), &advice);
    }
}

/// Checks the permissions of a settings directory that the web server shares with a service. The
/// API cannot be asked instead: if the permissions were still correct when the service started, the
/// API goes on reporting that service as present.
#[cfg(unix)]
fn check_shared_dir(dir: &std::path::Path, findings: &mut Findings) {
    use std::os::unix::fs::MetadataExt as _;

    /// The mode bits that give the group full access, and make it own new files (setgid).
    const SHARED: u32 = 0o2070;
    const OTHERS: u32 = 0o007;

    let problem = match dir.metadata() {
        Err(error) => format!("cannot be used: {error}"),
        Ok(found) if found.mode() & OTHERS != 0 => "is open to all users of this host".to_owned(),
        // None of the services that share the directory runs as root.
        Ok(found) if found.uid() == 0 && (found.mode() & SHARED != SHARED || found.gid() == 0) => {
            "is closed to the services; it needs their group and the mode 2770".to_owned()
        }
        Ok(_) => return,
    };
    findings.wrong(EDITING_CHECK, format!("{} {problem}", dir.display()), REPAIR);
}

#[cfg(test)]
mod tests;
