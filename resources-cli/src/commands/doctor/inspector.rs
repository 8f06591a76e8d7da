//! Checks the inspector of this machine. One that never started has no lists, so no alert reports it.

use std::path::Path;

use tokio::process::Command;

use super::finding::Findings;

const UNIT: &str = "resources-inspector";

pub(super) async fn check(findings: &mut Findings) {
    if !Path::new("/run/systemd/system").exists() {
        return;
    }
    let mut systemctl = Command::new("systemctl");
    systemctl.args(["show", "--property=UnitFileState,SubState", UNIT]);
    if let Ok(output) = systemctl.output().await {
        judge(&String::from_utf8_lossy(&output.stdout), findings);
    }
}

/// Judges the `properties` of the unit. One that is not enabled was declined, or is not needed.
fn judge(properties: &str, findings: &mut Findings) {
    let value = |name| properties.lines().find_map(|line| line.strip_prefix(name));
    match (value("UnitFileState="), value("SubState=")) {
        (_, Some("running")) => findings.ok("inspector", format!("{UNIT} runs")),
        (Some("enabled"), Some(state)) => findings.wrong(
            "inspector",
            format!("{UNIT} is enabled, but does not run ({state})"),
            &format!("see `journalctl -u {UNIT}`, then run `systemctl start {UNIT}`"),
        ),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::super::finding::Status;
    use super::*;

    #[test]
    fn only_an_enabled_inspector_must_run() {
        for (file, state, expected) in [
            ("enabled", "running", Some(Status::Ok)),
            ("enabled", "dead", Some(Status::Wrong)),
            ("enabled", "auto-restart", Some(Status::Wrong)),
            ("disabled", "dead", None),
            ("", "dead", None),
        ] {
            let mut findings = Findings::default();
            judge(&format!("SubState={state}\nUnitFileState={file}\n"), &mut findings);
            assert_eq!(findings.all().first().map(|it| it.status), expected, "{file} {state}");
        }
    }
}
