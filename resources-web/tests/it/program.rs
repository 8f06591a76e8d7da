//! Tests the errors, logs and exit codes of the program itself.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::SocketAddr;
use std::path::Path;
use std::process::{Child, Command, Output, Stdio};

use resources_core::test_support::{eventually, free_port};
use resources_history::{Limits, Location, Recorder};

use crate::dashboard::{Dashboard, send_to};

/// A running program, killed when it is dropped.
pub(crate) struct Program(Child);

impl Program {
    /// Starts the program with the broker at `url` and history in `file`.
    pub(crate) fn start(url: &str, exchange: &str, file: &Path) -> Self {
        let child = Command::new(env!("CARGO_BIN_EXE_resources-web"))
            .args(["--listen", "127.0.0.1:0", "--log", "warn", "--broker-url", url])
            .args(["--exchange", exchange, "--history"])
            .arg(file)
            .spawn();
        Self(child.unwrap())
    }

    /// Starts the program without a broker and without history.
    pub(crate) fn alone(args: &[&str], log: Stdio) -> Self {
        let mut command = Command::new(env!("CARGO_BIN_EXE_resources-web"));
        command.args(["--broker-url", "memory:", "--history", "off", "--log", "warn"]);
        Self(command.args(args).stderr(log).spawn().unwrap())
    }
}

impl Drop for Program {
    fn drop(&mut self) {
        self.0.kill().unwrap();
        self.0.wait().unwrap();
    }
}

fn run(args: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_resources-web"))
        .args(["--broker-url", "memory:"])
        .env("RESOURCES_HISTORY", "off")
        .args(args)
        .output()
        .unwrap()
}

fn ends(output: &Output, code: i32, word: &str) {
    let errors = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(code), "{errors}");
    let last = errors.lines().last().unwrap_or_default();
    assert!(last.starts_with("resources-web: ") && last.contains(word), "{errors}");
}

#[test]
fn an_invalid_setting_is_exit_code_2_and_one_line() {
    for (args, word) in [
        (&["--listen", "0.0.0.0:8888"][..], "--allow-remote"),
        (&["--listen", "localhost"], "127.0.0.1:8888"),
        (&["--push-interval", "6s"], "--push-interval"),
        (&["--forget-after", "1s"], "--forget-after"),
        (&["--max-connections", "0"], "--max-connections"),
        (&["--max-hosts", "x"], "--max-hosts"),
        (&["--page-dir", "/nonexistent"], "/nonexistent"),
        (&["--history-keep-10s", "59m"], "--history-keep-10s"),
        (&["--history-max-size", "1MB"], "--history-max-size"),
        (&["--history-keep-1h", "101y"], "--history-keep-1h"),
        (&["--allowed-origin", "example.com"], "https://"),
        (&["--allowed-host", "http://example.com"], "--allowed-host"),
        (&["--broker-url", "http://me:hunter2@x/"], "broker URL"),
        (&["--health-check", "--listen", "127.0.0.1:0"], "port 0"),
    ] {
        let args = if args[0] == "--broker-url" {
            Command::new(env!("CARGO_BIN_EXE_resources-web")).args(args).output().unwrap()
        } else {
            run(args)
        };
        ends(&args, 2, word);
        assert_eq!(String::from_utf8_lossy(&args.stderr).lines().count(), 1);
        assert!(!String::from_utf8_lossy(&args.stderr).contains("hunter2"));
    }
}

#[test]
fn a_port_in_use_is_exit_code_1() {
    let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = taken.local_addr().unwrap().to_string();
    ends(&run(&["--listen", &address]), 1, "in use");
}

#[test]
fn a_foreign_history_file_is_exit_code_2_and_one_in_use_is_1() {
    let dir = tempfile::tempdir().unwrap();
    let notes = dir.path().join("notes.txt");
    std::fs::write(&notes, "notes to myself").unwrap();
    let listen = ["--log", "error", "--listen", "127.0.0.1:0", "--history"];
    let with_history = |file: &Path| run(&[&listen[..], &[file.to_str().unwrap()]].concat());
    ends(&with_history(&notes), 2, "notes.txt: it is not a database");
    assert_eq!(std::fs::read_to_string(&notes).unwrap(), "notes to myself");

    ends(&with_history(Path::new("/dev/null/history.sqlite")), 2, "--history /dev/null");

    let file = dir.path().join("history.sqlite");
    let limits = Limits { max_hosts: 1, ..Limits::default() };
    let _other = Recorder::open(&Location::File(file.clone()), limits).unwrap();
    ends(&with_history(&file), 1, "another server");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_health_check_asks_a_running_dashboard() {
    let dashboard = Dashboard::start(&[]).await;
    let address = dashboard.address.to_string();
    let check = move || run(&["--health-check", "--listen", &address]);
    let healthy = tokio::task::spawn_blocking(check.clone()).await.unwrap();
    assert_eq!(healthy.status.code(), Some(0), "{healthy:?}");
    dashboard.stop().await;
    ends(&tokio::task::spawn_blocking(check).await.unwrap(), 1, "/readyz");
}

#[test]
fn the_log_names_the_users_file() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("users.sqlite");
    let mut child = Command::new(env!("CARGO_BIN_EXE_resources-web"))
        .args(["--broker-url", "memory:", "--history", "off", "--listen", "127.0.0.1:0"])
        .args(["--log", "info", "--users"])
        .arg(&file)
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let mut log = BufReader::new(child.stderr.take().unwrap()).lines().map(Result::unwrap);
    let _program = Program(child);
    let start = log.by_ref().take_while(|line| !line.contains("serving the dashboard"));
    let start: Vec<String> = start.collect();
    assert!(start.iter().any(|line| line.contains(file.to_str().unwrap())), "{start:?}");
}

#[test]
fn the_log_warns_of_a_proxy_that_drops_websockets() {
    let mut child = Command::new(env!("CARGO_BIN_EXE_resources-web"))
        .args(["--broker-url", "memory:", "--history", "off", "--listen", "127.0.0.1:0"])
        .args(["--log", "info", "--allowed-host", "dashboard.example.com"])
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let mut log = BufReader::new(child.stderr.take().unwrap()).lines().map(Result::unwrap);
    let program = Program(child);
    let mut lines = Vec::new();
    let address = log.find_map(|line| {
        lines.push(line.clone());
        Some(line.split_once("dashboard on http://")?.1.split_once('/')?.0.to_owned())
    });
    let mut stream = std::net::TcpStream::connect(address.unwrap()).unwrap();
    // This is the request as nginx forwards it by default.
    stream
        .write_all(b"GET /ws HTTP/1.0\r\nhost: localhost\r\nsec-websocket-key: a\r\n\r\n")
        .unwrap();
    BufReader::new(stream).read_line(&mut String::new()).unwrap();
    drop(program);
    lines.extend(log);
    let is_warning = |line: &String| line.contains("WARN") && line.contains("pass WebSockets on");
    assert!(lines.iter().any(is_warning), "{lines:?}");
}

#[tokio::test]
async fn a_local_visitor_of_a_service_may_only_look() {
    for (variables, role) in
        [(&["STATE_DIRECTORY"][..], "viewer"), (&["STATE_DIRECTORY", "MANAGERPID"], "operator")]
    {
        let dir = tempfile::tempdir().unwrap();
        let address = SocketAddr::from(([127, 0, 0, 1], free_port()));
        let mut command = Command::new(env!("CARGO_BIN_EXE_resources-web"));
        command.env_remove("MANAGERPID").envs(variables.iter().map(|name| (name, dir.path())));
        command.args(["--broker-url", "memory:", "--history", "off", "--log", "error", "--listen"]);
        let _program = Program(command.arg(address.to_string()).spawn().unwrap());
        eventually("it serves", async || tokio::net::TcpStream::connect(address).await.is_ok())
            .await;
        let session = send_to(address, "GET", "/api/v1/session", &[], "").await;
        assert_eq!(session.json()["role"], role, "{variables:?}");
    }
}

#[cfg(unix)]
#[tokio::test]
async fn a_signal_is_exit_code_0() {
    let address = format!("127.0.0.1:{}", free_port());
    let mut child = Command::new(env!("CARGO_BIN_EXE_resources-web"))
        .args(["--broker-url", "memory:", "--history", "off"])
        .args(["--log", "warn", "--listen", &address])
        .spawn()
        .unwrap();
    eventually("it serves", async || tokio::net::TcpStream::connect(&address).await.is_ok()).await;
    let id = child.id().to_string();
    assert!(Command::new("kill").args(["-TERM", &id]).status().unwrap().success());
    assert_eq!(child.wait().unwrap().code(), Some(0));
}
