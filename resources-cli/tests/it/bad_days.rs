//! Tests a hub with a full disk or with damaged databases.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use resources_accounts::{HashedPassword, Role, Users};
use resources_core::test_support::eventually;

use crate::support::{Running, body, errors, get, run};

/// Starts `resources up` with all its files in `dir`. Returns it with its address.
async fn up(dir: &Path) -> (Running, String) {
    let [history, state] =
        ["history.sqlite", "alerts.sqlite"].map(|name| dir.join(name).display().to_string());
    let files = ["--history", &history, "--state", &state];
    let arguments = ["up", "--host", "hub", "--listen", "127.0.0.1:0", "--log", "off"];
    let mut up = Running::start(&[&arguments[..], &files].concat());
    let line = up.line().await;
    (up, line.trim_start_matches("Open http://").trim_end_matches('/').to_owned())
}

async fn shows(address: &str, path: &str, words: &str) {
    let has_words = async || get(address, path).await.is_some_and(|(_, body)| body.contains(words));
    eventually(&format!("{path} has {words}"), has_words).await;
}

fn damage(file: &Path) {
    let mut bytes = fs::read(file).expect("a database");
    let middle = bytes.len() / 2;
    bytes[middle..].fill(0xa5);
    fs::write(file, bytes).expect("written");
}

async fn repair(file: &Path, more: &[&str]) -> (Option<i32>, String) {
    let output = run(&[&["repair", file.to_str().expect("UTF-8")], more].concat()).await;
    (
        output.status.code(),
        format!("{}{}", String::from_utf8_lossy(&output.stdout), errors(&output)),
    )
}

#[tokio::test]
async fn damaged_databases_are_named_with_the_command_that_repairs_them() {
    let dir = tempfile::tempdir().expect("a folder");
    let [history, alerts, reactions, users] =
        ["history.sqlite", "alerts.sqlite", "alerts.sqlite.reactions", "users.sqlite"]
            .map(|name| dir.path().join(name));
    let (hub, address) = up(dir.path()).await;
    shows(&address, "/api/v1/history", r#""hosts":1"#).await;
    shows(&address, "/api/v1/alerting", r#""state":"on""#).await;
    hub.terminate().await;

    [&history, &alerts, &reactions].into_iter().for_each(|file| damage(file));
    let (hub, address) = up(dir.path()).await;
    shows(&address, "/api/v1/history", &format!("resources repair {}", history.display())).await;
    shows(&address, "/api/v1/alerts", &format!("resources repair {}", alerts.display())).await;
    shows(&address, "/api/v1/hosts", r#""hub""#).await;
    for file in [&history, &alerts, &reactions] {
        assert_eq!(repair(file, &["--check"]).await.0, Some(1));
        let (code, said) = repair(file, &[]).await;
        assert!(code == Some(0) && said.contains("lost ") && said.contains(".damaged-"), "{said}");
        assert_eq!(repair(file, &["--check"]).await.0, Some(0));
    }
    shows(&address, "/api/v1/history", r#""state":"on""#).await;
    hub.terminate().await;

    let password = HashedPassword::new("correct horse").expect("a password");
    Users::open(&users).expect("users").add_user("ada", Role::Admin, &password, 1).expect("added");
    damage(&users);
    let (hub, address) = up(dir.path()).await;
    shows(&address, "/api/v1/session", "resources repair").await;
    assert_eq!(body(&address, "/api/v1/hosts").await, None);
    let (code, said) = repair(&users, &[]).await;
    assert!(code == Some(0) && said.contains("tokens: ada"), "{said}");
    shows(&address, "/api/v1/session", r#""state":"needed""#).await;
    hub.terminate().await;
}

/// A file system of 20 MB that disappears however the test ends.
struct SmallDisk {
    holder: Child,
    path: PathBuf,
}

impl SmallDisk {
    /// Returns `None` if this user may not mount.
    fn mount(dir: &Path) -> Option<Self> {
        let script = r#"mount -t tmpfs -o size=20m none "$0" && cd "$0" && echo && exec cat"#;
        let mut command = Command::new("unshare");
        command.args(["--mount", "sh", "-c", script]).arg(dir);
        let mut holder = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().ok()?;
        let is_mounted = std::io::Read::read_exact(holder.stdout.as_mut()?, &mut [0]).is_ok();
        is_mounted.then_some(Self { holder, path: dir.to_owned() })
    }

    /// The path by which processes outside of its namespace reach the directory.
    fn outside(&self) -> PathBuf {
        format!("/proc/{}/cwd", self.holder.id()).into()
    }
}

#[tokio::test]
async fn a_hub_starts_on_a_full_disk_says_so_and_recovers() {
    let dir = tempfile::tempdir().expect("a folder");
    let Some(disk) = SmallDisk::mount(dir.path()) else {
        return resources_core::test_support::skip("only root may mount a small disk");
    };
    let filler = disk.outside().join("filler");
    let [history, state] = ["history.sqlite", "alerts.sqlite"].map(|name| disk.path.join(name));
    // The first round starts without any files, and the second with those of the first.
    for _ in 0..2 {
        fs::remove_file(disk.outside().join("history.sqlite.reserve")).ok();
        fs::write(&filler, vec![1; 21 << 20]).expect_err("the disk is full");
        let mut command = tokio::process::Command::new("nsenter");
        command.args(["--mount", "--target", &disk.holder.id().to_string()]);
        command.arg(env!("CARGO_BIN_EXE_resources"));
        command.args(["up", "--host", "hub", "--listen", "127.0.0.1:0", "--log", "off"]);
        command.arg("--history").arg(&history).arg("--state").arg(&state);
        command.env_clear().envs([crate::support::NO_COLLECTORS]).env("PATH", "/usr/bin:/bin");
        let mut hub = Running::spawn(
            command.stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true),
        );
        let line = hub.line().await;
        let address = line.trim_start_matches("Open http://").trim_end_matches('/');
        shows(address, "/api/v1/history", "disk_full").await;
        shows(address, "/api/v1/hosts", r#""hub""#).await;
        shows(address, "/api/v1/alerts", "hub-disk").await;

        fs::remove_file(&filler).expect("room");
        shows(address, "/api/v1/history", r#""hosts":1"#).await;
        let has_ended = async || {
            body(address, "/api/v1/alerts").await.is_some_and(|alerts| !alerts.contains("hub-disk"))
        };
        eventually("the alert ends", has_ended).await;
        assert!(hub.terminate().await.0.success());
    }
}
