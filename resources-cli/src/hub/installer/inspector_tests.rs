//! Tests how the assembled installer enables and declines the inspector.

use std::fs;

use super::Runner;
use super::test_host::TestHost;

const UNIT: &str = "resources-inspector.service";
const CONTAINER: &str = "resources-inspector";
const LISTS: &str = "var/lib/resources-textfile/inspector";

#[test]
fn the_inspector_is_enabled_once_there_is_something_to_inspect() {
    let host = TestHost::new();
    assert!(host.install(Runner::Linux).contains("nothing to inspect"));
    assert!(!host.has(UNIT) && host.has("usr/local/bin/resources-inspector"));

    fs::write(host.path("things"), "2 disks").unwrap();
    let said = host.install(Runner::Linux);
    assert!(said.contains("found: 2 disks") && said.contains("systemctl disable"), "{said}");
    fs::remove_file(host.path("things")).unwrap();
    host.install(Runner::Linux);
    assert!(host.has(UNIT), "an upgrade keeps it");
}

#[test]
fn declining_deletes_the_lists_and_outlasts_upgrades() {
    for (runner, sign) in [(Runner::Linux, UNIT), (Runner::Docker, CONTAINER)] {
        let host = TestHost::with_disks();
        host.install(runner);
        assert!(host.has(sign));
        fs::create_dir_all(host.path(LISTS)).unwrap();
        assert!(host.install_with(runner, true, "").contains("is declined"));
        assert!(!host.has(sign) && !host.has(LISTS));
        assert!(host.install(runner).contains("was declined") && !host.has(sign));
        host.install_with(runner, false, "RESOURCES_INSPECTOR=on");
        assert!(host.has(sign));
    }
}

#[test]
fn a_unit_that_was_disabled_stays_so() {
    let host = TestHost::with_disks();
    host.install(Runner::Linux);
    fs::remove_file(host.path(UNIT)).unwrap();
    host.install(Runner::Linux);
    assert!(!host.has(UNIT));
}

#[test]
fn a_mistyped_switch_enables_nothing() {
    let host = TestHost::with_disks();
    let said = host.install_with(Runner::Linux, false, "RESOURCES_INSPECTOR=of");
    assert!(said.contains("neither on nor off") && !host.has(UNIT), "{said}");
}

#[test]
fn only_one_inspector_runs_after_a_change_between_systemd_and_docker() {
    let host = TestHost::with_disks();
    host.install(Runner::Linux);
    host.install(Runner::Docker);
    let options = |name| fs::read_to_string(host.path(name)).unwrap();
    assert!(options(CONTAINER).contains("--network none") && !host.has(UNIT));
    assert!(!options("resources-tracker").contains("docker.sock"));
    host.install(Runner::Linux);
    assert!(host.has(UNIT) && !host.has(CONTAINER));
}

#[test]
fn log_lines_are_sent_only_on_request_which_outlasts_upgrades() {
    for (runner, sign) in [(Runner::Linux, UNIT), (Runner::Docker, CONTAINER)] {
        let host = TestHost::new();
        let settings = host.path("etc/resources/inspector.env");
        host.install(runner);
        assert!(!settings.exists());
        fs::write(&settings, "RESOURCES_FAILURE_LOGS=false\nOWN=1").unwrap();
        host.install_with_logs(runner);
        host.install(runner);
        assert_eq!(fs::read_to_string(settings).unwrap(), "OWN=1\nRESOURCES_FAILURE_LOGS=true\n");
        assert!(host.has(sign));
    }
}
