//! Runs ShellCheck on the assembled scripts. The parts cannot be checked separately, because they
//! share variables and functions.

use std::process::Command;

use resources_service::test_support::installed;

use super::*;

#[test]
fn shellcheck_accepts_each_assembled_script() {
    let Some(shellcheck) = installed("shellcheck") else { return };
    let host = &HostName::new("web-01").unwrap();
    let broker_url = &format!("tls://web-01:{DERIVED_PASSWORD}@hub");
    let install =
        || Task::Install { host, broker_url, declines_inspector: false, sends_logs: true };
    let directory = tempfile::tempdir().unwrap();
    for (name, task, runner) in [
        ("native", install(), Runner::Linux),
        ("docker", install(), Runner::Docker),
        ("upgrade", Task::Upgrade, Runner::Linux),
    ] {
        let reports = Some(Reports { url: "https://hub", nonce: "1", direct: Some(("pin", "2")) });
        let programs = &Programs::default();
        let installer = Installer { task, runner, authority: "", programs, relay: None, reports };
        let file = directory.path().join(name);
        std::fs::write(&file, installer.script()).unwrap();
        // Messages quote commands in backticks, which SC2016 mistakes for command substitution.
        let output = Command::new(&shellcheck).arg("--exclude=SC2016").arg(file).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stdout));
    }
}
