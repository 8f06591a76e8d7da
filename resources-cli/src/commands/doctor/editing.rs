//! Checks whether the page can change each part of the settings.

use resources_core::editing::Part;
use resources_core::service::Unit;
use resources_web::protocol::{Editing, PartSettings, SettingsOverview};

use super::finding::{Findings, Status};
use crate::http::ApiClient;

const CHECK: &str = "editing";

const VARIABLE: &str = "RESOURCES_SETTINGS_DIR";

const REPAIR: &str = "with the package, run `systemd-tmpfiles --create resources.conf` and restart the \
                      services; see docs/reference/settings.md";

/// Checks whether the dashboard can change each part of the settings. Call it after the checks of
/// the services, which report configuration errors with their cause.
///
/// `web` is the web server's systemd unit, which is known only to root on a hub.
pub(super) async fn check(client: &ApiClient, web: Option<&Unit>, findings: &mut Findings) {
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
                judge(part, &found, runs.map(|unit| unit.running().is_some()), findings);
            }
            Err(error) => findings.wrong(CHECK, error.to_string(), REPAIR),
        }
    }
    #[cfg(unix)]
    if let Some(folder) = web.and_then(|unit| unit.running()?.path(VARIABLE)) {
        let names = Part::ALL.map(Part::name).into_iter();
        for name in names.chain([resources_web::protocol::MachineRequest::FOLDER]) {
            judge_folder(&folder.join(name), findings);
        }
    }
    if !findings.has(|finding| finding.check == CHECK) && !overview.present.is_empty() {
        let parts: Vec<_> = overview.present.iter().map(|part| part.name()).collect();
        let text = match overview.editing {
            Editing::Locked => "editing is off, so the dashboard changes no settings".to_owned(),
            _ => format!("the dashboard can change {}", parts.join(", ")),
        };
        findings.ok(CHECK, text);
    }
}

/// Checks one part of the settings. `runs` is whether its service is running on this hub, if that
/// is known.
fn judge(part: Part, found: &PartSettings, runs: Option<bool>, findings: &mut Findings) {
    let (name, service) = (part.name(), part.service());
    if !found.is_present {
        let cannot = format!("the dashboard cannot change the {name}");
        match runs {
            // Other checks report a service that should run.
            Some(false) => {}
            Some(true) => findings.wrong(
                CHECK,
                format!("{cannot}: {service} runs, but shares no directory with the web server"),
                &format!("both need the same {VARIABLE}, and permission to write there; {REPAIR}"),
            ),
            None => findings.warning(
                CHECK,
                format!(
                    "{cannot}: {service} is stopped, or shares no directory with the web server"
                ),
                "see its log; ignore this if it runs on another host",
            ),
        }
        return;
    }
    let own_check = match part {
        Part::Rules => "rules",
        Part::Checks => "checker",
        Part::Levels => "thresholds",
        Part::Hosts => "labels",
        Part::Status => "status page",
    };
    let is_reported = findings.has(|it| it.check == own_check && it.status == Status::Wrong);
    if let Some(mistake) = found.mistake.as_ref().filter(|_| !is_reported) {
        let advice = format!("correct it; the log of {service} has the cause, too");
        findings.wrong(CHECK, format!("{name}: {mistake}"), &advice);
    }
}

/// Checks a shared directory's permissions. A service that started while they were correct still
/// appears to be present.
#[cfg(unix)]
fn judge_folder(folder: &std::path::Path, findings: &mut Findings) {
    use std::os::unix::fs::MetadataExt as _;

    /// The mode bits that give the group full access, and make it own new files (setgid).
    const SHARED: u32 = 0o2070;
    const OTHERS: u32 = 0o007;

    let problem = match folder.metadata() {
        Err(error) => format!("cannot be used: {error}"),
        Ok(found) if found.mode() & OTHERS != 0 => "is open to all users of this host".to_owned(),
        // None of the services that share the directory runs as root.
        Ok(found) if found.uid() == 0 && (found.mode() & SHARED != SHARED || found.gid() == 0) => {
            "is closed to the services; it needs their group and the mode 2770".to_owned()
        }
        Ok(_) => return,
    };
    findings.wrong(CHECK, format!("{} {problem}", folder.display()), REPAIR);
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn rules(is_present: bool, mistake: Option<&str>) -> PartSettings {
        let found = json!({
            "editing": "on", "service": "resources-observer", "is_present": is_present,
            "revision": 0, "own": {}, "page": {}, "mistake": mistake,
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
            judge(Part::Rules, &rules(is_present, None), runs, &mut findings);
            assert_eq!(findings.all().first().map(|it| it.status), expected, "{runs:?}");
        }
    }

    #[test]
    fn a_mistake_is_wrong_unless_its_service_has_reported_it() {
        let (found, mut findings) = (rules(true, Some("line 3")), Findings::default());
        judge(Part::Rules, &found, None, &mut findings);
        assert!(findings.count_wrong() == 1 && findings.lines().contains("rules: line 3"));

        let mut findings = Findings::default();
        findings.wrong("rules", "line 3", "correct it");
        judge(Part::Rules, &found, None, &mut findings);
        assert_eq!(findings.count_wrong(), 1);
    }

    #[cfg(unix)]
    #[test]
    fn a_folder_that_is_missing_or_open_to_all_is_wrong() {
        use std::os::unix::fs::PermissionsExt as _;

        let folder = tempfile::tempdir().unwrap();
        std::fs::set_permissions(&folder, std::fs::Permissions::from_mode(0o2775)).unwrap();
        let mut findings = Findings::default();
        judge_folder(folder.path(), &mut findings);
        judge_folder(&folder.path().join("rules"), &mut findings);
        let lines = findings.lines();
        assert!(lines.contains("open to all") && lines.contains("rules cannot be used"), "{lines}");
    }
}
