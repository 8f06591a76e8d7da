//! Checks the inspector, the checker and `resources hub serve` of this machine. No alert reports
//! one that never started.

use std::path::Path;

use resources_core::checks;
use resources_core::contract::List;
use resources_core::service::Unit;
use tokio::process::Command;

use super::finding::Findings;

pub(super) async fn check(findings: &mut Findings) {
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
            judge(service, &String::from_utf8_lossy(&output.stdout), findings);
        }
    }
    // Only root can read the unit's settings.
    let unit = Unit::read("resources-checker").ok().flatten();
    let folder = unit.and_then(|unit| unit.running()?.path("RESOURCES_CHECKER_DIR"));
    if let Ok(list) =
        std::fs::read(folder.unwrap_or(checks::DEFAULT_FOLDER.into()).join(checks::FILE))
    {
        judge_checks(&list, findings);
    }
}

/// Checks a unit by its `systemctl show` properties. A unit that is not enabled was declined or is
/// not needed, so it is not reported.
fn judge(service: &'static str, properties: &str, findings: &mut Findings) {
    let unit = format!("resources-{service}");
    let value = |name| properties.lines().find_map(|line| line.strip_prefix(name));
    match (value("UnitFileState="), value("SubState=")) {
        (_, Some("running")) => findings.ok(service, format!("{unit} runs")),
        (Some("enabled"), Some(state)) => findings.wrong(
            service,
            format!("{unit} is enabled, but does not run ({state})"),
            &format!("see `journalctl -u {unit}`, then run `systemctl start {unit}`"),
        ),
        _ => {}
    }
}

/// Reports the configuration error that the checker has written into its `list`. This also detects
/// a checks file that root can read but the checker cannot.
pub(super) fn judge_checks(list: &[u8], findings: &mut Findings) {
    let list = serde_json::from_slice::<List>(list).ok();
    if let Some(mistake) = list.and_then(|list| list.error.or(list.hint)) {
        findings.wrong(
            "checker",
            mistake,
            "fix it; the checker then reloads the file automatically",
        );
    }
}

#[cfg(test)]
mod tests {
    use super::super::finding::Status;
    use super::*;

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
            judge("checker", &format!("SubState={state}\nUnitFileState={file}\n"), &mut findings);
            assert_eq!(findings.all().first().map(|it| it.status), expected, "{file} {state}");
        }
    }

    #[test]
    fn a_mistake_in_the_file_of_checks_is_wrong() {
        let good = checks::outline(1_000);
        let mut bridged = good.clone();
        bridged.hint = Some("line 3".into());
        for (list, count) in [(good.clone().with_error("line 3"), 1), (bridged, 1), (good, 0)] {
            let mut findings = Findings::default();
            judge_checks(&serde_json::to_vec(&list).unwrap(), &mut findings);
            assert_eq!(findings.count_wrong(), count);
            assert_eq!(findings.lines().contains("line 3"), count == 1);
        }
    }
}
