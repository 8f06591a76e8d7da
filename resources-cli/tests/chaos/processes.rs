//! Starts, kills and restarts the programs under test.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant};

use resources_core::test_support::eventually;
use tokio::process::{Child, Command};
use tokio::time::timeout;

/// How long a program may take to end when asked.
const EXIT_TIMEOUT: Duration = Duration::from_secs(12 * 60);

/// A program that can be killed and restarted. Dropping it kills it.
#[derive(Debug)]
pub(crate) struct Program {
    pub(crate) name: String,
    path: PathBuf,
    arguments: Vec<String>,
    log: PathBuf,
    child: Child,
    started: Instant,
    /// Its resident memory in bytes, each with its run time so far. It is measured after the start,
    /// before each kill, and at the end.
    resident: Vec<(u64, Duration)>,
}

impl Program {
    /// Starts `program` with `arguments`. Its output goes to the file `name`.log in `dir`.
    pub(crate) fn start(dir: &Path, name: &str, program: &str, arguments: &[&str]) -> Self {
        let (path, log) = (beside_this_test(program), dir.join(format!("{name}.log")));
        let arguments: Vec<String> = arguments.iter().map(|&text| text.to_owned()).collect();
        let child = spawn(&path, &arguments, &log);
        let (started, resident) = (Instant::now(), Vec::new());
        Self { name: name.to_owned(), path, arguments, log, child, started, resident }
    }

    /// Waits until its log has a line with both texts.
    pub(crate) async fn must_log(&self, first: &str, second: &str) {
        let is_logged = async || {
            let log = std::fs::read_to_string(&self.log).expect("its log");
            log.lines().any(|line| line.contains(first) && line.contains(second))
        };
        eventually(&format!("{} logs {first:?} and {second:?}", self.name), is_logged).await;
    }

    /// Kills the program, as the system does when memory is low.
    pub(crate) async fn kill(&mut self) {
        self.record_resident();
        self.child.kill().await.expect("a running program can be killed");
    }

    /// Starts it after a kill.
    pub(crate) fn restart(&mut self) {
        self.child = spawn(&self.path, &self.arguments, &self.log);
        self.started = Instant::now();
    }

    pub(crate) async fn signal(&mut self, name: &str) {
        self.must_run();
        let id = self.child.id().expect("it runs").to_string();
        let sent = Command::new("kill").args(["-s", name, &id]).status().await.expect("kill runs");
        assert!(sent.success(), "kill -s {name} {id}");
    }

    /// Asks it to stop and waits for its end; panics unless it succeeds.
    pub(crate) async fn end(&mut self) {
        self.signal("TERM").await;
        let status = timeout(EXIT_TIMEOUT, self.child.wait()).await;
        let status = status.expect("it ends when asked").expect("it can be waited for");
        assert!(status.success(), "{} ended with {status}: see {}", self.name, self.log.display());
    }

    pub(crate) fn record_resident(&mut self) {
        self.must_run();
        let id = self.child.id().expect("it runs");
        let status = std::fs::read_to_string(format!("/proc/{id}/status")).expect("it runs");
        let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")).expect("its memory");
        let kibibytes = line.split_whitespace().next().expect("a number");
        let bytes = kibibytes.parse::<u64>().expect("a number") << 10;
        self.resident.push((bytes, self.started.elapsed()));
    }

    /// Describes its resident memory over time.
    pub(crate) fn resident(&self) -> String {
        let noted = |(bytes, life): &(u64, Duration)| {
            format!("{} MiB after {} s", bytes >> 20, life.as_secs())
        };
        let noted: Vec<_> = self.resident.iter().map(noted).collect();
        format!("{}: resident {}", self.name, noted.join(", "))
    }

    /// Panics if the program has exited by itself. No fault may bring down another program.
    pub(crate) fn must_run(&mut self) {
        let ended = self.child.try_wait().expect("it can be asked");
        assert!(ended.is_none(), "{} ended by itself: see {}", self.name, self.log.display());
    }
}

fn spawn(path: &Path, arguments: &[String], log: &Path) -> Child {
    let log = File::options().append(true).create(true).open(log).expect("a log file");
    Command::new(path)
        .args(arguments)
        .env_clear()
        .stdin(Stdio::null())
        .stdout(log.try_clone().expect("a second handle"))
        .stderr(log)
        .kill_on_drop(true)
        .spawn()
        .expect("the program starts")
}

/// The program that was built together with this test.
pub(crate) fn beside_this_test(program: &str) -> PathBuf {
    let path = Path::new(env!("CARGO_BIN_EXE_resources")).with_file_name(program);
    assert!(
        path.exists(),
        "no {}: build all programs first (`cargo build --workspace`, with the same profile)",
        path.display()
    );
    path
}
