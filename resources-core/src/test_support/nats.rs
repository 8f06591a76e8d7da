//! Runs a NATS server for tests, on a free port and in a temporary directory. It ends with the
//! process that started it.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use resources_service::test_support::EVENTUALLY;

use super::ports::free_port;
use super::server::Server;

/// The environment variable that names another `nats-server` than the installed one.
const OTHER_PROGRAM: &str = "RESOURCES_TEST_NATS";

/// The JetStream settings. `max_file_store` is high enough for all streams, and works on any disk,
/// because only written data takes space.
const JETSTREAM: &str = "jetstream { store_dir: data, max_file_store: 100G, sync_interval: 1s }";

/// A running server. Dropping it ends the server and removes its data. Tests cannot share one,
/// because the subjects of custom events do not contain the exchange's name.
#[derive(Debug)]
pub struct Nats {
    dir: PathBuf,
    port: u16,
    /// The configuration lines that [`configure`](Self::configure) does not replace.
    base_config: String,
    server: Server,
}

impl Nats {
    /// Starts a server with JetStream and without authentication, and waits until it is ready.
    ///
    /// # Panics
    /// When nats-server is not installed or does not come up; says what to install.
    #[must_use]
    pub fn start() -> Self {
        Self::start_with("")
    }

    /// Like [`start`](Self::start), with more lines of configuration. Paths are relative to its
    /// directory.
    ///
    /// # Panics
    /// As [`start`](Self::start).
    #[must_use]
    pub fn start_with(more_config: &str) -> Self {
        Self::start_from(JETSTREAM, more_config)
    }

    /// Starts a server with only its port and `config`.
    ///
    /// # Panics
    /// As [`start`](Self::start).
    #[must_use]
    pub fn start_plain(config: &str) -> Self {
        Self::start_from("", config)
    }

    fn start_from(jetstream: &str, more_config: &str) -> Self {
        let dir = tempfile::Builder::new()
            .prefix("resources-nats-")
            .tempdir()
            .expect("a directory")
            .keep();
        let port = free_port();
        let base_config = format!("listen: 127.0.0.1:{port}\n{jetstream}\n");
        let mut this = Self { server: Server::new(&dir), dir, port, base_config };
        this.configure(more_config);
        this.start_again();
        this
    }

    /// Replaces the extra configuration lines, for the next start.
    ///
    /// # Panics
    /// When the file cannot be written.
    pub fn configure(&self, more_config: &str) {
        let config = format!("{}{more_config}\n", self.base_config);
        std::fs::write(self.dir.join("nats.conf"), config).expect("the configuration");
    }

    /// Restarts a server that has ended, on the same data, and waits until it is ready.
    ///
    /// # Panics
    /// When it does not come up.
    pub fn start_again(&mut self) {
        const READY: &str = "Server is ready";
        let before = self.log().matches(READY).count();
        let mut command = self.server.command(&program());
        command.arg("--config").arg(self.dir.join("nats.conf"));
        self.server.start(command);
        self.wait_until("starts", || self.log().matches(READY).count() > before);
    }

    /// Replaces the extra configuration lines, and waits until the server has reloaded them.
    ///
    /// # Panics
    /// When it does not accept them.
    pub fn reload(&self, more_config: &str) {
        const RELOADED: &str = "Reloaded server configuration";
        let before = self.log().matches(RELOADED).count();
        self.configure(more_config);
        self.server.signal("HUP");
        self.wait_until("reloads", || self.log().matches(RELOADED).count() > before);
    }

    /// Ends it at once; its data stays.
    pub fn kill(&mut self) {
        self.end_by("KILL");
    }

    /// Ends it cleanly; its data stays.
    pub fn stop(&mut self) {
        self.end_by("TERM");
    }

    fn end_by(&mut self, signal: &str) {
        self.server.end_by(signal);
        // An ended process has no open files, even while it is a zombie.
        let files = format!("/proc/{}/fd", self.process_id());
        self.wait_until("ends", || std::fs::read_dir(&files).map_or(0, Iterator::count) == 0);
        let is_free = || std::net::TcpListener::bind(("127.0.0.1", self.port)).is_ok();
        self.wait_until("frees its port", is_free);
    }

    /// Suspends the server without ending it. Its connections stay open, but nothing responds.
    pub fn freeze(&self) {
        self.server.signal("STOP");
    }

    /// Lets a frozen server go on.
    pub fn thaw(&self) {
        self.server.signal("CONT");
    }

    /// Its URL, without credentials.
    pub fn url(&self) -> String {
        format!("nats://127.0.0.1:{}", self.port)
    }

    /// Its URL for a user.
    pub fn url_of(&self, user: &str, password: &str) -> String {
        format!("nats://{user}:{password}@127.0.0.1:{}", self.port)
    }

    /// The port it listens on.
    pub const fn port(&self) -> u16 {
        self.port
    }

    /// The directory with its data and its configuration, `nats.conf`.
    pub fn dir(&self) -> &Path {
        &self.dir
    }

    /// The id of its process.
    pub fn process_id(&self) -> u32 {
        self.server.group()
    }

    /// What it has logged, over all its starts.
    pub fn log(&self) -> String {
        std::fs::read_to_string(self.dir.join("out")).unwrap_or_default()
    }

    /// A plain NATS client, without credentials.
    ///
    /// # Panics
    /// When it cannot connect.
    pub async fn client(&self) -> async_nats::Client {
        let options = async_nats::ConnectOptions::new().connection_timeout(EVENTUALLY);
        options.request_timeout(Some(EVENTUALLY)).connect(self.url()).await.expect("a connection")
    }

    /// Polls `condition`, because the server announces nothing to other processes.
    fn wait_until(&self, what: &str, condition: impl Fn() -> bool) {
        let begun = Instant::now();
        while !condition() {
            let log = self.log();
            let has_failed = log.contains("[FTL]") || log.contains("nats.conf:");
            assert!(!has_failed && begun.elapsed() < EVENTUALLY, "nats-server never {what}: {log}");
            std::thread::sleep(Duration::from_millis(10));
        }
    }
}

/// Finds `nats-server`. Debian installs it in a directory that is only on root's `PATH`.
fn program() -> PathBuf {
    if let Some(program) = std::env::var_os(OTHER_PROGRAM) {
        return program.into();
    }
    let path = std::env::var_os("PATH").unwrap_or_default();
    let dirs = ["/usr/local/bin".into()].into_iter().chain(std::env::split_paths(&path));
    let mut programs = dirs.chain(["/usr/sbin".into()]).map(|dir| dir.join("nats-server"));
    programs.find(|program| program.exists()).expect("nats-server 2.10 or newer: run `make setup`")
}
