//! Tests the uninstaller on a host that is simulated in a directory. The system's programs are
//! fakes that only record their calls.

use std::fs;
use std::process::Command;

use tempfile::TempDir;

const FILES: [&str; 4] = [
    "etc/resources/tracker-broker-url",
    "etc/resources/hub-ca.pem",
    "etc/resources/tracker.env",
    "etc/resources/uninstall-tracker",
];

/// Runs the uninstaller on a host that has `files`, and `programs` with these exit codes. Returns
/// the host's directory, whether the script succeeded, and the recorded calls.
fn uninstall(files: &[&str], programs: &[(&str, u8)]) -> (TempDir, bool, String) {
    let host = TempDir::new().unwrap();
    let root = host.path().to_str().unwrap();
    for file in FILES.iter().chain(files).map(|file| host.path().join(file)) {
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, "[check.shop]").unwrap();
    }
    let mut script = String::from("id() { echo 0; }\n");
    fs::create_dir(host.path().join("bin")).unwrap();
    for name in ["chmod", "grep", "rm", "rmdir"] {
        std::os::unix::fs::symlink(format!("/bin/{name}"), format!("{root}/bin/{name}")).unwrap();
    }
    for (name, code) in programs {
        script += &format!("{name}() {{ echo {name} \"$@\" >>{root}/calls; return {code}; }}\n");
    }
    let below_root = |text: String, top| text.replace(top, &format!("${{root}}{top}"));
    let own = include_str!("uninstall.sh").to_owned();
    script += &["/Library/", "/etc/", "/run/", "/usr/", "/var/"].into_iter().fold(own, below_root);
    // This `PATH` hides the programs of the real host.
    let variables = [("PATH", format!("{root}/bin")), ("root", root.to_owned())];
    let output = Command::new("/bin/sh").args(["-c", &script]).envs(variables).output().unwrap();
    let calls = fs::read_to_string(host.path().join("calls")).unwrap_or_default();
    (host, output.status.success(), calls)
}

#[test]
fn a_service_is_removed_with_its_credential_samples_and_user() {
    let files = [
        "usr/local/bin/resources-tracker",
        "etc/systemd/system/resources-tracker.service",
        "etc/systemd/system/resources-tracker.service.d/hub.conf",
        "var/lib/resources-tracker/lock",
        "usr/local/bin/resources-inspector",
        "etc/systemd/system/resources-inspector.service",
        "var/lib/resources-inspector/smart.json",
        "var/lib/resources-textfile/inspector/smart.json",
        "usr/local/bin/resources-checker",
        "etc/systemd/system/resources-checker.service",
        "etc/resources/checker.env",
        "run/resources-checker/check.json",
    ];
    let (host, worked, calls) = uninstall(&files, &[("systemctl", 0), ("userdel", 0)]);
    assert!(worked);
    assert_eq!(
        calls,
        "systemctl disable --now resources-checker.service\n\
         systemctl disable --now resources-inspector.service\n\
         systemctl disable --now resources-tracker.service\n\
         userdel resources-checker\nuserdel resources-tracker\n"
    );
    for file in files.iter().chain(&["etc/resources"]) {
        assert!(!host.path().join(file).exists(), "{file}");
    }
}

#[test]
fn a_container_is_removed_and_other_files_stay() {
    let files =
        ["var/lib/resources/tracker/lock", "etc/resources/backup-url", "etc/resources/checks.toml"];
    let (host, worked, calls) = uninstall(&files, &[("docker", 0)]);
    assert!(worked);
    assert!(
        calls.ends_with("rm --force resources-tracker\ndocker rmi resources-tracker\n"),
        "{calls}"
    );
    assert!(calls.contains("docker rm --force resources-inspector\n"), "{calls}");
    assert!(calls.contains("docker rm --force resources-checker\n"), "{calls}");
    assert_eq!(files.map(|file| host.path().join(file).exists()), [false, true, true]);
}

#[test]
fn nothing_is_removed_while_docker_is_stopped() {
    let (host, worked, _) = uninstall(&["var/lib/resources/tracker/lock"], &[("docker", 1)]);
    assert!(!worked);
    assert!(FILES.iter().all(|file| host.path().join(file).exists()));
}
