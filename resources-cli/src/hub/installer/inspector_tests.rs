//! Tests how the assembled installer enables and declines the inspector.

use std::fs;

use super::Runner;
use super::test_machine::Machine;

const UNIT: &str = "resources-inspector.service";
const CONTAINER: &str = "resources-inspector";
const LISTS: &str = "var/lib/resources-textfile/inspector";

#[test]
fn the_inspector_is_enabled_once_there_is_something_to_inspect() {
    let machine = Machine::new();
    assert!(machine.install(Runner::Linux).contains("nothing to inspect"));
    assert!(!machine.has(UNIT) && machine.has("usr/local/bin/resources-inspector"));

    fs::write(machine.path("things"), "2 disks").unwrap();
    let said = machine.install(Runner::Linux);
    assert!(said.contains("found: 2 disks") && said.contains("systemctl disable"), "{said}");
    fs::remove_file(machine.path("things")).unwrap();
    machine.install(Runner::Linux);
    assert!(machine.has(UNIT), "an upgrade keeps it");
}

#[test]
fn a_refusal_deletes_the_lists_and_outlasts_upgrades() {
    for (runner, sign) in [(Runner::Linux, UNIT), (Runner::Docker, CONTAINER)] {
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
    machine.install(Runner::Linux);
    fs::remove_file(machine.path(UNIT)).unwrap();
    machine.install(Runner::Linux);
    assert!(!machine.has(UNIT));
}

#[test]
fn a_mistyped_refusal_enables_nothing() {
    let machine = Machine::with_disks();
    let said = machine.install_with(Runner::Linux, false, "RESOURCES_INSPECTOR=of");
    assert!(said.contains("neither on nor off") && !machine.has(UNIT), "{said}");
}

#[test]
fn only_one_inspector_runs_after_a_change_between_systemd_and_docker() {
    let machine = Machine::with_disks();
    machine.install(Runner::Linux);
    machine.install(Runner::Docker);
    let options = |name| fs::read_to_string(machine.path(name)).unwrap();
    assert!(options(CONTAINER).contains("--network none") && !machine.has(UNIT));
    assert!(!options("resources-tracker").contains("docker.sock"));
    machine.install(Runner::Linux);
    assert!(machine.has(UNIT) && !machine.has(CONTAINER));
}

#[test]
fn log_lines_are_sent_only_on_request_which_outlasts_upgrades() {
    for (runner, sign) in [(Runner::Linux, UNIT), (Runner::Docker, CONTAINER)] {
        let machine = Machine::new();
        let settings = machine.path("etc/resources/inspector.env");
        machine.install(runner);
        assert!(!settings.exists());
        fs::write(&settings, "RESOURCES_FAILURE_LOGS=false\nOWN=1").unwrap();
        machine.install_with_logs(runner);
        machine.install(runner);
        assert_eq!(fs::read_to_string(settings).unwrap(), "OWN=1\nRESOURCES_FAILURE_LOGS=true\n");
        assert!(machine.has(sign));
    }
}
