//! A machine that is a folder, for tests of a whole installer.

use std::fs;
use std::process::Command;

use tempfile::TempDir;

use super::*;

/// A unit that is enabled and a container that exists are files of their names.
const PROGRAMS: &str = r#"
id() { echo 0; }
chown() { :; }
chgrp() { :; }
add_checker_user() { :; }
add_user() { :; }
check() { :; }
systemctl() {
  for unit; do :; done
  case $* in
  --version) echo 'systemd 257' ;;
  *is-enabled* | *is-active*) [ -e "$unit" ] ;;
  *disable*) rm -f "$unit" ;;
  *enable*) : >"$unit" ;;
  esac
}
docker() {
  case $1 in
  import) cat >/dev/null ;;
  run) echo "$*" >"$4" ;;
  container) [ -e "$3" ] ;;
  rename) mv "$2" "$3" ;;
  rm) for name; do :; done; rm "$name" ;;
  esac
}
"#;

pub(super) struct Machine(TempDir);

impl Machine {
    pub(super) fn new() -> Self {
        let machine = Self(TempDir::new().unwrap());
        for folder in ["usr/local/bin", "etc/systemd/system", "run/systemd/system"] {
            fs::create_dir_all(machine.path(folder)).unwrap();
        }
        machine
    }

    pub(super) fn with_disks() -> Self {
        let machine = Self::new();
        fs::write(machine.path("things"), "2 disks").unwrap();
        machine
    }

    pub(super) fn path(&self, path: &str) -> PathBuf {
        self.0.path().join(path)
    }

    pub(super) fn has(&self, path: &str) -> bool {
        self.path(path).exists()
    }

    /// Runs an installer with these `variables`, and returns what it prints.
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
        let own = self.path("program");
        fs::write(&own, "#!/bin/sh\n[ $1 = --detect ] && exec cat things\necho 1\n").unwrap();
        let archive = compressed(&own).unwrap();
        let (inspector_path, inspector_archive) = (Some(own.clone()), archive.clone());
        let checker_path = has_checker.then(|| own.clone());
        let checker_archive = if has_checker { archive.clone() } else { Vec::new() };
        let script = Installer {
            host: &HostName::new("web-01").unwrap(),
            broker_url: "tls://hub",
            authority: "",
            program: &Program {
                path: own,
                inspector_path,
                checker_path,
                runner,
                archive,
                inspector_archive,
                checker_archive,
            },
            declines_inspector,
            sends_logs,
            relay: None,
            reports: None,
        }
        .script();
        let marker = "# The exchange with";
        assert!(script.contains(marker));
        let script = script.replace(marker, &format!("{PROGRAMS}{marker}"));
        let root = self.0.path().display();
        let below_root = |text: String, top| text.replace(top, &format!("{root}{top}"));
        let tops =
            ["/etc/resources", "/etc/systemd", "/run/systemd", "/usr/l", "/var/lib/resources"];
        let script = tops.into_iter().fold(format!("{variables}\n{script}"), below_root);
        fs::write(self.path("installer"), script).unwrap();
        let output = Command::new("sh").arg("installer").current_dir(&self.0).output().unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    }

    pub(super) fn install(&self, runner: Runner) -> String {
        self.install_with(runner, false, "")
    }
}
