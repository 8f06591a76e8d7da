//! A NATS server for tests: a free port, a temporary folder, ended with the process that started it.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use resources_service::test_support::EVENTUALLY;

use super::ports::free_port;
use super::server::Server;

/// Names the program of another version than the installed one.
const OTHER_PROGRAM: &str = "RESOURCES_TEST_NATS";

/// Room for all streams, whatever the disk has: only what is written is taken.
const JETSTREAM: &str = "jetstream { store_dir: data, max_file_store: 100G, sync_interval: 1s }";

/// A running server. Dropping it ends the server and removes its data. Plain events are the same
/// subjects for every exchange, so tests share none.
#[derive(Debug)]
pub struct Nats {
    folder: PathBuf,
    port: u16,
    /// The lines of the configuration that stay.
    base_config: String,
    server: Server,
}

impl Nats {
    /// Starts a server with JetStream and without logins, and waits until it answers.
    ///
    /// # Panics
    /// When nats-server is not installed or does not come up; says what to install.
    #[must_use]
    pub fn start() -> Self {
        Self::start_with("")
    }

    /// Like [`start`](Self::start), with more lines of configuration. Paths begin in its folder.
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
        let folder =
            tempfile::Builder::new().prefix("resources-nats-").tempdir().expect("a folder").keep();
        let port = free_port();
        let base_config = format!("listen: 127.0.0.1:{port}\n{jetstream}\n");
        let mut this = Self { server: Server::new(&folder), folder, port, base_config };
        this.configure(more_config);
        this.start_again();
        this
    }

    /// Replaces the lines that it was started with, for its next start.
    ///
    /// # Panics
    /// When the file cannot be written.
    pub fn configure(&self, more_config: &str) {
        let config = format!("{}{more_config}\n", self.base_config);
        std::fs::write(self.folder.join("nats.conf"), config).expect("the configuration");
    }

    /// Starts a server that has ended on the same data, and waits until it answers.
    ///
    /// # Panics
    /// When it does not come up.
    pub fn start_again(&mut self) {
        const READY: &str = "Server is ready";
        let before = self.log().matches(READY).count();
        let mut command = self.server.command(&program());
        command.arg("--config").arg(self.folder.join("nats.conf"));
        self.server.start(command);
        self.wait_until("starts", || self.log().matches(READY).count() > before);
    }

    /// Replaces the lines that it was started with, and waits until it has read them.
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
        // It has no files left then, also while no parent has collected it.
        let files = format!("/proc/{}/fd", self.process_id());
        self.wait_until("ends", || std::fs::read_dir(&files).map_or(0, Iterator::count) == 0);
        let is_free = || std::net::TcpListener::bind(("127.0.0.1", self.port)).is_ok();
        self.wait_until("frees its port", is_free);
    }

    /// Stops it in its tracks without ending it: connections stay open and silent.
    pub fn freeze(&self) {
        self.server.signal("STOP");
    }

    /// Lets a frozen server go on.
    pub fn thaw(&self) {
        self.server.signal("CONT");
    }

    /// Its URL, without a login.
    #[must_use]
    pub fn url(&self) -> String {
        format!("nats://127.0.0.1:{}", self.port)
    }

    /// Its URL for a user.
    #[must_use]
    pub fn url_of(&self, user: &str, password: &str) -> String {
        format!("nats://{user}:{password}@127.0.0.1:{}", self.port)
    }

    /// The port it listens on.
    #[must_use]
    pub const fn port(&self) -> u16 {
        self.port
    }

    /// The folder of its data and of its configuration, `nats.conf`.
    #[must_use]
    pub fn folder(&self) -> &Path {
        &self.folder
    }

    /// The id of its process.
    #[must_use]
    pub fn process_id(&self) -> u32 {
        self.server.group()
    }

    /// What it has logged, over all its starts.
    #[must_use]
    pub fn log(&self) -> String {
        std::fs::read_to_string(self.folder.join("out")).unwrap_or_default()
    }

    /// A client that knows nothing of Resources, without a login.
    ///
    /// # Panics
    /// When it cannot connect.
    pub async fn client(&self) -> async_nats::Client {
        let options = async_nats::ConnectOptions::new().connection_timeout(EVENTUALLY);
        options.request_timeout(Some(EVENTUALLY)).connect(self.url()).await.expect("a connection")
    }

    /// Nothing announces these to another process, so they are looked for.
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

/// Debian keeps it where only root's PATH leads.
fn program() -> PathBuf {
    if let Some(program) = std::env::var_os(OTHER_PROGRAM) {
        return program.into();
    }
    let path = std::env::var_os("PATH").unwrap_or_default();
    let folders = ["/usr/local/bin".into()].into_iter().chain(std::env::split_paths(&path));
    let mut programs = folders.chain(["/usr/sbin".into()]).map(|folder| folder.join("nats-server"));
    programs.find(|program| program.exists()).expect("nats-server 2.10 or newer: run `make setup`")
}
