//! Tests the upgrade script on a host that runs the programs as services.

use std::fs;

use super::test_host::TestHost;
use super::{Programs, Runner, Task};

const NAMES: [&str; 3] = ["resources-tracker", "resources-inspector", "resources-checker"];
const HUB_CONSENTS: &str = "report() { :; }";

fn installed() -> TestHost {
    let host = TestHost::with_disks();
    host.install_with_checker(Runner::Linux);
    host
}

fn upgrade(host: &TestHost, programs: &Programs, hub: &str) -> Result<String, String> {
    host.run(Task::Upgrade, Runner::Linux, programs, hub)
}

/// The versions with which a service was started, in order.
fn starts(host: &TestHost, name: &str) -> String {
    let starts = fs::read_to_string(host.path(&format!("{name}.service.starts"))).unwrap();
    starts.replace("x ", "").replace('\n', " ")
}

/// The files of these directories, with their contents.
fn files(host: &TestHost, dirs: &[&str]) -> Vec<(String, Vec<u8>)> {
    let entries = dirs.iter().flat_map(|dir| host.path(dir).read_dir().unwrap());
    let file = |entry: fs::DirEntry| {
        Some((entry.file_name().into_string().ok()?, fs::read(entry.path()).ok()?))
    };
    let mut files: Vec<_> = entries.filter_map(|entry| file(entry.unwrap())).collect();
    files.sort();
    files
}

#[test]
fn all_programs_are_replaced_and_one_that_is_off_stays_off() {
    let host = installed();
    fs::remove_file(host.path("resources-inspector.service")).unwrap();
    let settings = files(&host, &["etc/resources"]);
    let said = upgrade(&host, &host.programs("2", ""), HUB_CONSENTS).unwrap();
    assert_eq!(said, "resources: upgraded web-01 from 1 to 2\n");
    assert_eq!(NAMES.map(|name| starts(&host, name)), ["1 2 ", "1 ", "1 2 "]);
    let programs = files(&host, &["usr/local/bin"]);
    assert!(programs.len() == 3 && programs.iter().all(|(_, text)| text.ends_with(b"x 2\n")));
    assert_eq!(files(&host, &["etc/resources"]), settings);
}

#[test]
fn all_is_rolled_back_when_a_program_crashes_or_the_hub_gets_nothing() {
    for (is_checker_broken, hub, reason) in [
        (true, HUB_CONSENTS, "the new resources-checker does not keep running"),
        (false, "patience=0; report() { [ $1 = ready ]; }", "the hub got no sample"),
    ] {
        let host = installed();
        fs::write(host.path("etc/systemd/system/resources-tracker.service"), "old").unwrap();
        let state = || files(&host, &["usr/local/bin", "etc/resources", "etc/systemd/system"]);
        let (before, mut programs) = (state(), host.programs("2", ""));
        if is_checker_broken {
            programs.checker = host.programs("2", "# crash").checker;
        }
        let said = upgrade(&host, &programs, hub).unwrap_err();
        assert!(said.contains(reason) && said.ends_with("rolled back to 1\n"), "{said}");
        assert_eq!(NAMES.map(|name| starts(&host, name)), ["1 2 1 "; 3]);
        assert_eq!(state(), before);
    }
}

#[test]
fn a_refusal_restarts_nothing() {
    for (version, first, more, reason) in [
        ("2", "exit 1", HUB_CONSENTS, "does not run here"),
        ("2", "[ $1 = --once ] && exit 1", HUB_CONSENTS, "cannot sample this host"),
        ("0.9.0", "", HUB_CONSENTS, "upgrade the hub first"),
        ("2", "", "report() { false; }", "the hub does not respond"),
        ("2", "", "authority() { echo other; }", "belongs to another hub"),
        ("2", "", "has_package() { :; }", "install the new package"),
    ] {
        let host = installed();
        let before = files(&host, &["usr/local/bin"]);
        let said = upgrade(&host, &host.programs(version, first), more).unwrap_err();
        assert!(said.contains(reason), "{said}");
        assert_eq!(starts(&host, NAMES[0]), "1 ");
        assert_eq!(files(&host, &["usr/local/bin"]), before);
    }
    let empty = TestHost::new();
    let said = upgrade(&empty, &empty.programs("2", ""), HUB_CONSENTS).unwrap_err();
    assert!(said.contains("add the host"), "{said}");
}
