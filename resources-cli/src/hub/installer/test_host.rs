//! Simulates a host in a temporary directory, on which tests run the assembled installer.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use tempfile::TempDir;

use super::*;

/// Shell functions that replace system commands. An enabled unit or an existing container is a file
/// with its name. A service counts as running unless its program contains the word `crash`.
const STAND_INS: &str = r#"
id() { echo 0; }
chown() { :; }
chgrp() { :; }
add_user() { :; }
check() { :; }
sleep() { :; }
journalctl() { :; }
has_units=yes
has_users() { :; }
systemctl() {
  for unit; do :; done
  case $* in
  *is-enabled* | *is-active*) [ -e "$unit" ] ;;
  *disable*) rm -f "$unit" ;;
  *enable*) : >"$unit" ;;
  restart*) "$bin/${unit%.service}" --version >>"$unit.starts" ;;
  show*) [ ! -e "$unit" ] || grep -q crash "$bin/${unit%.service}" || echo MainPID=7 ;;
  esac
}
docker() {
  case $1 in
  import) cat >/dev/null ;;
  run) if [ "$2" = --rm ]; then echo 1; else echo "$*" >"$4"; fi ;;
  container) [ -e "$3" ] ;;
  rename) mv "$2" "$3" ;;
  rm) for name; do :; done; rm "$name" ;;
  esac
}
"#;

pub(super) struct TestHost(TempDir);

impl TestHost {
    pub(super) fn new() -> Self {
        let host = Self(TempDir::new().unwrap());
        for dir in ["usr/local/bin", "etc/systemd/system", "run/systemd/system"] {
            fs::create_dir_all(host.path(dir)).unwrap();
        }
        host
    }

    pub(super) fn with_disks() -> Self {
        let host = Self::new();
        fs::write(host.path("things"), "2 disks").unwrap();
        host
    }

    pub(super) fn path(&self, path: &str) -> PathBuf {
        self.0.path().join(path)
    }

    pub(super) fn has(&self, path: &str) -> bool {
        self.path(path).exists()
    }

    /// Runs an installer with these shell `variables`, and returns its output.
    pub(super) fn install_with(
        &self,
        runner: Runner,
        declines_inspector: bool,
        variables: &str,
    ) -> String {
        self.run_installer(runner, declines_inspector, [false; 2], variables)
    }

    pub(super) fn install_with_checker(&self, runner: Runner) -> String {
        self.run_installer(runner, false, [true, false], "")
    }

    pub(super) fn install_with_logs(&self, runner: Runner) -> String {
        self.run_installer(runner, false, [false, true], "")
    }

    fn run_installer(
        &self,
        runner: Runner,
        declines_inspector: bool,
        [has_checker, sends_logs]: [bool; 2],
        variables: &str,
    ) -> String {
        let mut programs = self.programs("1", "");
        if !has_checker {
            programs.checker.clear();
        }
        let host = &HostName::new("web-01").unwrap();
        let task = Task::Install { host, broker_url: "tls://hub", declines_inspector, sends_logs };
        self.run(task, runner, &programs, variables).unwrap()
    }

    /// Fake programs: scripts that run the command `first` and then print `version`.
    pub(super) fn programs(&self, version: &str, first: &str) -> Programs {
        let own = self.path("program");
        let script =
            format!("#!/bin/sh\n[ $1 = --detect ] && exec cat things\n{first}\necho x {version}\n");
        fs::write(&own, script).unwrap();
        let [tracker, inspector, checker] = [(); 3].map(|()| programs::packed(&own).unwrap());
        Programs { tracker, inspector, checker, ..Programs::default() }
    }

    /// Runs a script with the code `more` inserted before it starts. Returns its output, as `Err`
    /// if it fails.
    pub(super) fn run(
        &self,
        task: Task<'_>,
        runner: Runner,
        programs: &Programs,
        more: &str,
    ) -> Result<String, String> {
        let authority = "-----END CERTIFICATE-----";
        let script =
            Installer { task, runner, authority, programs, relay: None, reports: None }.script();
        let marker = "\ncheck_machine\n";
        assert!(script.contains(marker));
        let script = script.replace(marker, &format!("{STAND_INS}{more}{marker}"));
        let root = self.0.path().display();
        let below_root = |text: String, top| text.replace(top, &format!("{root}{top}"));
        let tops =
            ["/etc/resources", "/etc/systemd", "/run/systemd", "/usr/l", "/var/lib/resources"];
        let script = format!("systemctl() {{ :; }}\n{}", tops.into_iter().fold(script, below_root));
        fs::write(self.path("installer"), script).unwrap();
        let output = Command::new("sh").arg("installer").current_dir(&self.0).output().unwrap();
        let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        if output.status.success() { Ok(said) } else { Err(said) }
    }

    pub(super) fn install(&self, runner: Runner) -> String {
        self.install_with(runner, false, "")
    }
}
