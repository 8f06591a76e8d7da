//! What a whole installer does about the inspector, on a machine that is a folder.

use std::fs;
use std::process::Command;

use tempfile::TempDir;

use super::*;

/// A unit that is enabled and a container that exists are files of their names.
const PROGRAMS: &str = r#"
id() { echo 0; }
chown() { :; }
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

const UNIT: &str = "resources-inspector.service";
const CONTAINER: &str = "resources-inspector";
const LISTS: &str = "var/lib/resources-textfile/inspector";

struct Machine(TempDir);

impl Machine {
    fn new() -> Self {
        let machine = Self(TempDir::new().unwrap());
        for folder in ["usr/local/bin", "etc/systemd/system", "run/systemd/system"] {
            fs::create_dir_all(machine.path(folder)).unwrap();
        }
        machine
    }

    fn with_disks() -> Self {
        let machine = Self::new();
        fs::write(machine.path("things"), "2 disks").unwrap();
        machine
    }

    fn path(&self, path: &str) -> PathBuf {
        self.0.path().join(path)
    }

    fn has(&self, path: &str) -> bool {
        self.path(path).exists()
    }

    /// Runs an installer with these `variables`, and returns what it prints.
    fn install_with(&self, runner: Runner, declines_inspector: bool, variables: &str) -> String {
        let own = self.path("program");
        fs::write(&own, "#!/bin/sh\n[ $1 = --detect ] && exec cat things\necho 1\n").unwrap();
        let archive = compressed(&own).unwrap();
        let (inspector_path, inspector_archive) = (Some(own.clone()), archive.clone());
        let script = Installer {
            host: &HostName::new("web-01").unwrap(),
            broker_url: "tls://hub",
            authority: "",
            program: &Program { path: own, inspector_path, runner, archive, inspector_archive },
            declines_inspector,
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

    fn install(&self, runner: Runner) -> String {
        self.install_with(runner, false, "")
    }
}

#[test]
fn the_inspector_is_enabled_once_there_is_something_to_inspect() {
    let machine = Machine::new();
    assert!(machine.install(Runner::Systemd).contains("nothing to inspect"));
    assert!(!machine.has(UNIT) && machine.has("usr/local/bin/resources-inspector"));

    fs::write(machine.path("things"), "2 disks").unwrap();
    let said = machine.install(Runner::Systemd);
    assert!(said.contains("found: 2 disks") && said.contains("systemctl disable"), "{said}");
    fs::remove_file(machine.path("things")).unwrap();
    machine.install(Runner::Systemd);
    assert!(machine.has(UNIT), "an upgrade keeps it");
}

#[test]
fn a_refusal_deletes_the_lists_and_outlasts_upgrades() {
    for (runner, sign) in [(Runner::Systemd, UNIT), (Runner::Docker, CONTAINER)] {
        let machine = Machine::with_disks();
        machine.install(runner);
        assert!(machine.has(sign));
        fs::create_dir_all(machine.path(LISTS)).unwrap();
        assert!(machine.install_with(runner, true, "").contains("is declined"));
        assert!(!machine.has(sign) && !machine.has(LISTS));
        assert!(machine.install(runner).contains("was declined") && !machine.has(sign));
        machine.install_with(runner, false, "RESOURCES_INSPECTOR=on");
        assert!(machine.has(sign));
    }
}

#[test]
fn a_unit_that_was_disabled_stays_so() {
    let machine = Machine::with_disks();
    machine.install(Runner::Systemd);
    fs::remove_file(machine.path(UNIT)).unwrap();
    machine.install(Runner::Systemd);
    assert!(!machine.has(UNIT));
}

#[test]
fn a_mistyped_refusal_enables_nothing() {
    let machine = Machine::with_disks();
    let said = machine.install_with(Runner::Systemd, false, "RESOURCES_INSPECTOR=of");
    assert!(said.contains("neither on nor off") && !machine.has(UNIT), "{said}");
}

#[test]
fn only_one_inspector_runs_after_a_change_between_systemd_and_docker() {
    let machine = Machine::with_disks();
    machine.install(Runner::Systemd);
    machine.install(Runner::Docker);
    let options = |name| fs::read_to_string(machine.path(name)).unwrap();
    assert!(options(CONTAINER).contains("--network none") && !machine.has(UNIT));
    assert!(!options("resources-tracker").contains("docker.sock"));
    machine.install(Runner::Systemd);
    assert!(machine.has(UNIT) && !machine.has(CONTAINER));
}
