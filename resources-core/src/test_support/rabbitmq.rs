//! Runs a RabbitMQ node for tests, on free ports and in a temporary directory. It ends with the
//! process that started it.

use std::fmt::Write as _;
use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use super::ports::free_port;
use super::server::Server;

/// The directories of RabbitMQ's original scripts. The scripts on Debian's `PATH` are wrappers that
/// change the user and ignore the settings for the data directory.
const SCRIPT_DIRS: [&str; 2] = ["/usr/lib/rabbitmq/bin", "/opt/rabbitmq/sbin"];

/// The environment variable that names a directory with the scripts of another RabbitMQ version.
const OTHER_SCRIPTS: &str = "RESOURCES_TEST_RABBITMQ";

/// The timeout for a node to start.
const START_TIMEOUT: Duration = Duration::from_secs(180);

/// Turns off the busy waiting of Erlang's schedulers, with which `rabbitmqctl` takes several times
/// as long on a busy host. Also raises the timeout for connecting to the node, because the default
/// of 7 s can be too short on such a host.
const ERLANG_FLAGS: &str = "+sbwt none +sbwtdcpu none +sbwtdio none -kernel net_setuptime 120";

/// PEM texts of a broker that listens for TLS.
#[derive(Debug)]
pub struct ServerTls {
    /// The CA that signs the certificates of clients.
    pub authority: String,
    /// The broker's certificate.
    pub chain: String,
    /// Its private key.
    pub key: String,
}

/// The file in each node's directory with the secret that the nodes of a cluster share.
const COOKIE_FILE: &str = ".erlang.cookie";

/// The file in a node's directory that tells other processes its ports.
const PORTS_FILE: &str = "ports";

/// A running broker. Dropping it ends the node and removes its data.
#[derive(Debug)]
pub struct RabbitMq {
    dir: PathBuf,
    port: u16,
    dist_port: u16,
    tls_port: Option<u16>,
    server: Server,
}

impl RabbitMq {
    /// Starts a node and waits until it responds.
    ///
    /// # Panics
    /// When RabbitMQ is not installed or does not come up; says what to install.
    #[must_use]
    pub fn start() -> Self {
        Self::start_with(None)
    }

    /// Like [`start`](Self::start), listening for TLS as well, with these PEM texts.
    ///
    /// # Panics
    /// As [`start`](Self::start).
    #[must_use]
    pub fn start_with_tls(tls: &ServerTls) -> Self {
        Self::start_with(Some(tls))
    }

    /// Starts a cluster of `count` nodes. Queues declared in it have a replica on each node.
    ///
    /// # Panics
    /// As [`start`](Self::start).
    #[must_use]
    pub fn start_cluster(count: usize) -> Vec<Self> {
        let mut nodes = vec![Self::start()];
        while nodes.len() < count {
            let node = Self::join(&nodes[0]);
            nodes.push(node);
        }
        nodes
    }

    /// Starts another node in the cluster of `first`.
    fn join(first: &Self) -> Self {
        let mut this = Self::prepare(None);
        let cookie = [first, &this].map(|node| node.dir.join(COOKIE_FILE));
        std::fs::copy(&cookie[0], &cookie[1]).expect("the first node has a cookie");
        this.start_again();
        this.ctl(&["stop_app"]);
        this.ctl(&["join_cluster", &first.node()]);
        this.ctl(&["start_app"]);
        this.wait_until_it_responds();
        this
    }

    /// A node that [`start_again`](Self::start_again) starts for the first time.
    #[must_use]
    pub fn not_started() -> Self {
        Self::prepare(None)
    }

    fn start_with(tls: Option<&ServerTls>) -> Self {
        let mut this = Self::prepare(tls);
        this.start_again();
        this
    }

    /// A node that is not started yet.
    fn prepare(tls: Option<&ServerTls>) -> Self {
        let dir = tempfile::Builder::new()
            .prefix("resources-rabbitmq-")
            .tempdir()
            .expect("a directory")
            .keep();
        let [port, dist_port, tls_port] = [free_port(), free_port(), free_port()];
        let mut config = String::new();
        for line in [
            format!("listeners.tcp.default = 127.0.0.1:{port}"),
            "disk_free_limit.absolute = 50MB".to_owned(),
            "log.file.level = info".to_owned(),
        ] {
            writeln!(config, "{line}").expect("writing to a string");
        }
        if let Some(tls) = tls {
            writeln!(config, "listeners.ssl.default = 127.0.0.1:{tls_port}").expect("a string");
            writeln!(config, "ssl_options.verify = verify_peer").expect("a string");
            writeln!(config, "ssl_options.fail_if_no_peer_cert = false").expect("a string");
            for (name, pem) in
                [("cacertfile", &tls.authority), ("certfile", &tls.chain), ("keyfile", &tls.key)]
            {
                let file = dir.join(name);
                std::fs::write(&file, pem).expect("a PEM file");
                writeln!(config, "ssl_options.{name} = {}", file.display()).expect("a string");
            }
        }
        std::fs::write(dir.join("rabbitmq.conf"), config).expect("the configuration");
        std::fs::write(dir.join("enabled_plugins"), "[].\n").expect("the list of plugins");
        std::fs::write(dir.join("env.conf"), "").expect("the environment file");
        std::fs::write(dir.join(PORTS_FILE), format!("{port} {dist_port}")).expect("the ports");
        let tls_port = tls.map(|_| tls_port);
        Self { server: Server::new(&dir), dir, port, dist_port, tls_port }
    }

    /// The node that another process started in `dir`.
    ///
    /// # Panics
    /// When there is none.
    pub fn attach(dir: &Path) -> Self {
        let text = std::fs::read_to_string(dir.join(PORTS_FILE)).expect("a node's directory");
        let mut ports = text.split(' ').map(|port| port.parse().expect("a port"));
        let mut next = || ports.next().expect("two ports");
        let [port, dist_port] = [next(), next()];
        let dir = dir.to_owned();
        Self { server: Server::attached(&dir), dir, port, dist_port, tls_port: None }
    }

    /// Attaches to the node in the directory that the environment `variable` names, or else starts
    /// one.
    pub(super) fn attach_or_start(variable: &str) -> Self {
        std::env::var_os(variable).map_or_else(Self::start, |dir| Self::attach(dir.as_ref()))
    }

    /// The node's directory, with which other processes [`attach`](Self::attach).
    pub fn dir(&self) -> &Path {
        &self.dir
    }

    /// URL of the node, as its first user.
    pub fn url(&self) -> String {
        self.url_of("guest", "guest")
    }

    /// URL of the node for another user.
    pub fn url_of(&self, user: &str, password: &str) -> String {
        format!("amqp://{user}:{password}@127.0.0.1:{}/%2f", self.port)
    }

    /// URL of the node over TLS, for a node started with TLS.
    pub fn tls_url(&self) -> String {
        format!("amqps://guest:guest@localhost:{}/%2f", self.tls_port.unwrap_or_default())
    }

    /// The port it listens on.
    pub const fn port(&self) -> u16 {
        self.port
    }

    /// The id of its process.
    ///
    /// # Panics
    /// When it was never started.
    pub fn process_id(&self) -> u32 {
        let text = std::fs::read_to_string(self.dir.join("pid")).expect("a node that runs");
        text.trim().parse().expect("a process id")
    }

    /// Makes the node persist the names of the queues declared so far. Older versions do so only
    /// about a second after the first declaration. If they are killed before that, a stream is lost
    /// and a quorum queue comes back empty.
    pub fn settle(&self) {
        self.evaluate(
            "[dets:sync(maps:get(directory_rev, maps:get(names, ra_system:fetch(S)))) \
             || S <- [coordination, quorum_queues]]",
        );
    }

    /// Raises or clears the alarm for lack of memory, under which the node accepts no message.
    pub fn set_memory_alarm(&self, is_raised: bool) {
        let share = if is_raised { "0.000001" } else { "0.8" };
        self.evaluate(&format!("ok = vm_memory_monitor:set_vm_memory_high_watermark({share})"));
    }

    /// Creates a user without any permission.
    pub fn add_user(&self, name: &str, password: &str) {
        self.evaluate(&format!(
            "ok = rabbit_auth_backend_internal:add_user(<<{name:?}>>, <<{password:?}>>, <<\"test\">>)"
        ));
    }

    /// Closes every connection, as an operator would.
    pub fn close_connections(&self, reason: &str) {
        // RabbitMQ's `close_all_connections` fails at a connection that ends meanwhile, and leaves
        // the rest open. The call has no time limit, so it exits only if its connection has ended.
        self.evaluate(&format!(
            "lists:foreach(fun(Pid) -> \
               try rabbit_networking:close_connection(Pid, {reason:?}) \
               catch exit:{{_, {{gen_server, call, _}}}} -> ok end \
             end, rabbit_networking:connections())"
        ));
    }

    /// The number that `rabbitmqctl list_queues` shows for `queue` in `column`, if it shows one.
    pub fn count(&self, queue: &str, column: &str) -> Option<u64> {
        let count = self.evaluate(&format!(
            "case rabbit_amqqueue:lookup(rabbit_misc:r(<<\"/\">>, queue, <<{queue:?}>>)) of \
               {{ok, Q}} -> proplists:get_value({column}, rabbit_amqqueue:info(Q, [{column}])); \
               _ -> none \
             end"
        ));
        count.parse().ok()
    }

    /// Ends the node at once, as a power cut would; its data stays.
    pub fn kill(&mut self) {
        self.server.kill();
    }

    /// Suspends the node without ending it. Its connections stay open, but nothing responds.
    pub fn freeze(&self) {
        self.server.signal("STOP");
    }

    /// Lets a frozen node go on.
    pub fn thaw(&self) {
        self.server.signal("CONT");
    }

    /// Restarts a killed node on the same data, and waits until it responds.
    ///
    /// # Panics
    /// When it does not come up.
    pub fn start_again(&mut self) {
        let mut command = self.server.command(&script("rabbitmq-server"));
        self.environment(&mut command);
        self.server.start(command);
        self.wait_until_it_responds();
    }

    /// Runs `rabbitmqctl` on the node, and returns its output.
    ///
    /// # Panics
    /// When the command fails.
    pub fn ctl(&self, arguments: &[&str]) -> String {
        let mut command = Command::new(script("rabbitmqctl"));
        command.args(["-q", "-n", &self.node()]).args(arguments);
        self.environment(&mut command);
        let output = command.output().expect("rabbitmqctl runs");
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        assert!(
            output.status.success(),
            "rabbitmqctl {arguments:?}: {}{}",
            text(&output.stdout),
            text(&output.stderr)
        );
        text(&output.stdout)
    }

    /// Evaluates Erlang on the node, and returns the last value. Unlike `rabbitmqctl`, this does
    /// not start an Erlang VM, which takes most of a second.
    ///
    /// # Panics
    /// When the node cannot be reached, or an expression fails.
    pub fn evaluate(&self, expressions: &str) -> String {
        // Give each call a unique name. The node refuses a second caller with the same name, and
        // the random names of `erl_call` collide too often.
        static CALLS: AtomicU32 = AtomicU32::new(0);
        let name = format!("call-{}-{}", std::process::id(), CALLS.fetch_add(1, Ordering::Relaxed));
        let mut command = Command::new("erl_call");
        command.args(["-sname", &self.node(), "-h", &name, "-e"]).env("HOME", &self.dir);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut call = command.spawn().expect("erl_call of RabbitMQ's Erlang is on the PATH");
        writeln!(call.stdin.take().expect("its input"), "{expressions}.").expect("erl_call reads");
        let output = call.wait_with_output().expect("erl_call ends");
        let text = String::from_utf8_lossy(&output.stdout);
        let value = text.trim().strip_prefix("{ok,").and_then(|rest| rest.strip_suffix('}'));
        value.unwrap_or_else(|| panic!("{expressions}: {output:?}")).trim().to_owned()
    }

    /// The name of the node in its cluster.
    pub fn node(&self) -> String {
        format!("resources-{}@localhost", self.port)
    }

    /// Sets the variables with which RabbitMQ's scripts find this node.
    pub fn environment(&self, command: &mut Command) {
        let file = |name: &str| self.dir.join(name);
        command
            .env("HOME", &self.dir)
            .env("RABBITMQ_NODENAME", self.node())
            .env("RABBITMQ_DIST_PORT", self.dist_port.to_string())
            .env("ERL_AFLAGS", ERLANG_FLAGS)
            .env("RABBITMQ_MNESIA_BASE", file("data"))
            .env("RABBITMQ_LOG_BASE", file("log"))
            .env("RABBITMQ_CONFIG_FILE", file("rabbitmq.conf"))
            .env("RABBITMQ_CONF_ENV_FILE", file("env.conf"))
            .env("RABBITMQ_ENABLED_PLUGINS_FILE", file("enabled_plugins"))
            .env("RABBITMQ_PID_FILE", file("pid"))
            .env("ERL_CRASH_DUMP", file("erl_crash.dump"));
    }

    /// Polls the port, because nothing announces an open port to another process.
    fn wait_until_it_responds(&self) {
        let begun = Instant::now();
        // The listener for TLS starts after the plain one.
        let accepts = |port| TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_ok();
        while !(responds(self.port) && self.tls_port.is_none_or(accepts)) {
            assert!(
                begun.elapsed() < START_TIMEOUT,
                "RabbitMQ did not answer within {START_TIMEOUT:?}: {}",
                std::fs::read_to_string(self.dir.join("out")).unwrap_or_default()
            );
            std::thread::sleep(Duration::from_millis(50));
        }
    }
}

/// Whether a broker, not just a socket, listens at `port`. A broker responds to a wrong protocol
/// header with the right one.
fn responds(port: u16) -> bool {
    let Ok(mut tcp) = TcpStream::connect((Ipv4Addr::LOCALHOST, port)) else { return false };
    let mut response = [0; 4];
    tcp.set_read_timeout(Some(Duration::from_secs(5))).is_ok()
        && tcp.write_all(b"AMQP\x00\x00\x00\x00").is_ok()
        && tcp.read_exact(&mut response).is_ok()
        && &response == b"AMQP"
}

fn script(name: &str) -> PathBuf {
    if let Some(dir) = std::env::var_os(OTHER_SCRIPTS) {
        return Path::new(&dir).join(name);
    }
    let on_path = || {
        let path = std::env::var_os("PATH").unwrap_or_default();
        std::env::split_paths(&path).map(|dir| dir.join(name)).find(|path| path.exists())
    };
    let plain = SCRIPT_DIRS.iter().map(|dir| Path::new(dir).join(name));
    plain.into_iter().find(|path| path.exists()).or_else(on_path).unwrap_or_else(|| {
        panic!("no `{name}` on this machine: install rabbitmq-server (or run `make setup`)")
    })
}
