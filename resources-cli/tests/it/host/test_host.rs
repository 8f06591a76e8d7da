//! Simulates a host in a directory, on which the real installer runs with stand-ins for systemd and
//! Docker.

use std::fs;
use std::path::PathBuf;
use std::process::Stdio;

use resources_core::bus::{Bus, TlsFiles};
use resources_core::test_support::{bus_config, eventually};
use tempfile::TempDir;
use tokio::process::{Child, Command};

/// Every directory that an installer uses. Each is redirected into the simulated host's directory.
const DIRECTORIES: [&str; 6] = [
    "/etc/resources",
    "/etc/systemd/system",
    "/usr/local/bin",
    "/usr/lib/systemd",
    "/run/systemd/system",
    "/var/lib/resources",
];

const SYSTEMCTL: &str = r#"case $* in
--version) echo 'systemd 257' ;;
*is-enabled* | *is-active*) [ -e enabled ] ;;
*disable*) rm -f enabled ;;
*enable*) : >enabled ;;
show*) echo MainPID=7 ;;
restart*) [ ! -e broken ] || { rm broken; exit 1; }; : >restarted ;;
esac"#;

pub(super) struct TestHost(TempDir);

impl TestHost {
    pub(super) fn new() -> Self {
        let this = Self(tempfile::tempdir().expect("a folder"));
        for dir in DIRECTORIES.into_iter().chain(["bin"]) {
            fs::create_dir_all(this.path(dir)).expect("a folder");
        }
        for (name, body) in [("systemctl", SYSTEMCTL), ("id", "echo 0"), ("docker", "exit 1")] {
            this.set_program(name, body);
        }
        for name in ["systemd-sysusers", "journalctl", "chown", "sleep"] {
            this.set_program(name, "");
        }
        this
    }

    pub(super) fn path(&self, path: &str) -> PathBuf {
        self.0.path().join(path.trim_start_matches('/'))
    }

    /// Reads a file in the host's `/etc/resources`.
    pub(super) fn setting(&self, name: &str) -> String {
        fs::read_to_string(self.path("etc/resources").join(name)).expect("a file")
    }

    pub(super) fn set_program(&self, name: &str, body: &str) {
        // Write it from another process. Another test's child could inherit the open file, which
        // could then not be executed.
        let write = r#"printf '#!/bin/sh\n%s\n' "$0" >"$1" && chmod 755 "$1""#;
        let mut shell = std::process::Command::new("sh");
        shell.args(["-c", write, body]).arg(self.path("bin").join(name));
        assert!(shell.status().expect("sh runs").success());
    }

    /// Starts `script` without the caller's environment, as `sudo` does.
    pub(super) fn run(&self, script: &str) -> Child {
        let moved = |text: String, dir| text.replace(dir, &self.path(dir).to_string_lossy());
        fs::write(self.path("installer"), DIRECTORIES.into_iter().fold(script.to_owned(), moved))
            .expect("written");
        fs::remove_file(self.path("restarted")).ok();
        let path = std::env::var("PATH").expect("a path");
        Command::new("sh")
            .current_dir(self.0.path())
            .env_clear()
            .env("PATH", format!("{}:{path}", self.path("bin").display()))
            .stdin(fs::File::open(self.path("installer")).expect("a file"))
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .kill_on_drop(true)
            .spawn()
            .expect("sh starts")
    }

    /// Runs `script` until it has started the tracker, or fails with its errors.
    pub(super) async fn install(&self, script: &str) -> Child {
        let mut installer = self.run(script);
        let is_started = || self.path("restarted").exists();
        eventually("the installer starts the tracker", || {
            std::future::ready(installer.try_wait().expect("a child").is_some() || is_started())
        })
        .await;
        if !is_started() {
            panic!("{:?}", installer.wait_with_output().await);
        }
        installer
    }

    /// Connects with the settings of the host's tracker.
    pub(super) fn tracker(&self) -> Bus {
        let mut config = bus_config(&self.setting("tracker-broker-url"), "resources");
        config.tls = TlsFiles { authorities: Some(self.setting("hub-ca.pem")), identity: None };
        Bus::open(config)
    }
}
