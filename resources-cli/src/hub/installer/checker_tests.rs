//! Tests how the assembled installer installs and keeps the checker.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use resources_checker::ChecksFile;
use resources_core::service::reload::Format as _;

use super::test_host::TestHost;
use super::*;

const UNIT: &str = "resources-checker.service";
const CONTAINER: &str = "resources-checker";
const FILE: &str = "etc/resources/checks.toml";

#[test]
fn the_checker_comes_with_its_flag_and_an_upgrade_keeps_the_checks() {
    for (runner, sign) in [(Runner::Linux, UNIT), (Runner::Docker, CONTAINER)] {
        let host = TestHost::new();
        assert!(!host.install(runner).contains("checker"));
        assert!(!host.has(sign) && !host.has(FILE));

        assert!(host.install_with_checker(runner).contains("started the checker"));
        assert!(host.has(sign));
        assert_eq!(host.path(FILE).metadata().unwrap().permissions().mode() & 0o777, 0o640);

        fs::write(host.path(FILE), "mine").unwrap();
        assert!(host.install(runner).contains("resources host upgrade") && host.has(sign));
        host.install_with_checker(runner);
        assert_eq!(fs::read_to_string(host.path(FILE)).unwrap(), "mine");
    }
}

#[test]
fn the_tracker_finds_the_one_checker_after_a_change_between_systemd_and_docker() {
    let host = TestHost::new();
    let names_container = |file| {
        let text = fs::read_to_string(host.path(file)).unwrap();
        text.contains("/var/lib/resources/checker/results")
    };
    host.install_with_checker(Runner::Linux);
    host.install(Runner::Docker);
    assert!(host.has(UNIT) && !names_container("resources-tracker"));
    host.install_with_checker(Runner::Docker);
    assert!(!host.has(UNIT) && names_container(CONTAINER) && names_container("resources-tracker"));
    host.install(Runner::Linux);
    assert!(host.has(CONTAINER) && names_container("etc/resources/hub.env"));
    host.install_with_checker(Runner::Linux);
    assert!(host.has(UNIT) && !host.has(CONTAINER) && !names_container("etc/resources/hub.env"));
}

#[test]
fn a_missing_checker_is_an_error() {
    let host = TestHost::new();
    fs::write(host.path("resources-tracker"), "").unwrap();
    let error = Programs::check(&host.path("resources-tracker"), true).unwrap_err();
    assert!(error.contains("resources-checker, which is missing"), "{error}");
}

#[test]
fn the_example_files_have_no_target_and_their_examples_work() {
    for file in [CHECKS, include_str!("../../../../deploy/checks.toml")] {
        assert!(ChecksFile.parse("checks.toml", file).unwrap().is_empty());
        let lines = file.lines().filter_map(|line| line.strip_prefix("# "));
        let is_setting = |line: &&str| line.starts_with('[') || line.split(' ').nth(1) == Some("=");
        let text = lines.filter(is_setting).collect::<Vec<_>>().join("\n");
        let text = text.replace("API_AUTHORIZATION", "PATH");
        assert_eq!(ChecksFile.parse("checks.toml", &text).unwrap().len(), 6);
    }
}
