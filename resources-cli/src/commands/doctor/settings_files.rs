//! Checks the rules and the thresholds.

use resources_core::contract::FileMistake;
use resources_core::service::Unit;
use tokio::process::Command;

use super::finding::{Findings, Status};
use super::installation::Installation;

const CORRECT: &str = "fix it; the service then reloads it automatically";

/// Reports the configuration errors that running services have found. The same error can arrive by
/// several routes, and is reported once.
pub(super) fn report(mistakes: &[FileMistake], findings: &mut Findings) {
    for FileMistake { settings, cause, effect, .. } in mistakes {
        let check = match &**settings {
            "thresholds" => "thresholds",
            "labels and notes" => "labels",
            "checks" => "checker",
            "status page settings" => "status page",
            _ => "rules",
        };
        let text = format!("{}. {effect}", cause.as_deref().unwrap_or("the file has an error"));
        if !findings.has(|finding| finding.text == text) {
            findings.wrong(check, text, CORRECT);
        }
    }
}

/// Runs each service with `--check` to validate its settings, unless it has already reported an
/// error. This also finds the reason why a service does not start.
pub(super) async fn check(installation: &Installation, findings: &mut Findings) {
    for (check, service) in [("rules", "resources-observer"), ("thresholds", "resources-analyzer")]
    {
        let is_reported = findings.has(|it| it.check == check && it.status == Status::Wrong);
        if let Some(unit) = installation.unit(service).filter(|_| !is_reported) {
            match checked(unit).await {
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
async fn checked(unit: &Unit) -> Result<String, String> {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_is_wrong_and_is_shown_once() {
        let mistakes = [FileMistake::new("thresholds", "t.toml, line 3: no", "The old ones stay")];
        let mut findings = Findings::default();
        report(&mistakes, &mut findings);
        report(&mistakes, &mut findings);
        let expected =
            format!("wrong    thresholds   t.toml, line 3: no. The old ones stay; {CORRECT}\n");
        assert_eq!(findings.lines(), expected);
    }
}
