//! Runs the program for the tests, reads its output, and provides brokers.

use std::process::{ExitStatus, Output, Stdio};
use std::time::Duration;

use axum::Router;
use axum::http::Uri;
use axum::response::Redirect;
use resources_core::bus::{Bus, BusConfig};
use resources_core::test_support::{Nats, bus_config, shared_broker, unique_exchange};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader, Lines};
use tokio::net::{TcpListener, TcpStream};
use tokio::process::{Child, ChildStderr, ChildStdout, Command};
use tokio::time::timeout;

/// Some commands run `rabbitmqctl` ten times, each for seconds on a busy test host.
const LONG: Duration = Duration::from_secs(240);

/// No test may depend on whether the test host needs a reboot, or has a battery or a failed unit.
pub(crate) const NO_COLLECTORS: (&str, &str) = ("RESOURCES_COLLECTORS_EXCLUDE", "*");

/// The program with `arguments`, and without the environment of the tests.
pub(crate) fn resources(arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_resources"));
    command
        .args(arguments)
        .env_clear()
        .envs([NO_COLLECTORS])
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .kill_on_drop(true);
    command
}

/// Runs the program to its end.
pub(crate) async fn run(arguments: &[&str]) -> Output {
    ended(resources(arguments).spawn().expect("the program starts")).await
}

pub(crate) async fn ended(child: Child) -> Output {
    timeout(LONG, child.wait_with_output()).await.expect("it ends").expect("it can be waited for")
}

/// Starts a server that redirects to `https://hub.example.com`, and returns its address.
pub(crate) async fn redirecting_server() -> String {
    let to_https =
        async |uri: Uri| Redirect::temporary(&format!("https://hub.example.com{}", uri.path()));
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = listener.local_addr().expect("a bound socket");
    tokio::spawn(async move { axum::serve(listener, Router::new().fallback(to_https)).await });
    format!("http://{address}/monitor")
}

/// The status and body of the response to `GET path`, or `None` while nothing listens at `address`.
pub(crate) async fn get(address: &str, path: &str) -> Option<(u16, String)> {
    let mut stream = TcpStream::connect(address).await.ok()?;
    // Use HTTP/1.0, because a response without chunks is easier to parse.
    let request = format!("GET {path} HTTP/1.0\r\nHost: {address}\r\n\r\n");
    stream.write_all(request.as_bytes()).await.ok()?;
    let mut response = String::new();
    timeout(LONG, stream.read_to_string(&mut response)).await.expect("an answer").ok()?;
    let (head, body) = response.split_once("\r\n\r\n")?;
    Some((head.split(' ').nth(1)?.parse().ok()?, body.to_owned()))
}

/// The body of the response to `GET path`, if its status is 200.
pub(crate) async fn body(address: &str, path: &str) -> Option<String> {
    get(address, path).await.filter(|(status, _)| *status == 200).map(|(_, body)| body)
}

/// Standard error of an ended program.
pub(crate) fn errors(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).expect("UTF-8")
}

/// A program whose lines are read while it runs.
pub(crate) struct Running {
    child: Child,
    output: Lines<BufReader<ChildStdout>>,
    errors: Lines<BufReader<ChildStderr>>,
}

impl Running {
    pub(crate) fn start(arguments: &[&str]) -> Self {
        Self::spawn(&mut resources(arguments))
    }

    pub(crate) fn spawn(command: &mut Command) -> Self {
        let mut child = command.spawn().expect("the program starts");
        let output = BufReader::new(child.stdout.take().expect("piped")).lines();
        let errors = BufReader::new(child.stderr.take().expect("piped")).lines();
        Self { child, output, errors }
    }

    /// The next line of standard output; panics with its errors when there is none.
    pub(crate) async fn line(&mut self) -> String {
        let line = timeout(LONG, self.output.next_line()).await.expect("a line").expect("UTF-8");
        match line {
            Some(line) => line,
            None => panic!("it ended: {:?}", self.errors.next_line().await),
        }
    }

    /// The next line of standard error.
    pub(crate) async fn error_line(&mut self) -> String {
        let line = timeout(LONG, self.errors.next_line()).await.expect("a line").expect("UTF-8");
        line.expect("standard error goes on")
    }

    /// Closes the pipe of standard output.
    pub(crate) fn drop_output(mut self) -> Child {
        drop(self.output);
        self.child.stderr = None;
        self.child
    }

    /// Sends it a signal, such as `-HUP`.
    pub(crate) async fn signal(&self, signal: &str) {
        let pid = self.child.id().expect("it runs").to_string();
        let kill = Command::new("kill").args([signal, &pid]).status().await;
        assert!(kill.expect("kill starts").success());
    }

    /// Asks it to stop, as a service manager does.
    pub(crate) async fn terminate(self) -> (ExitStatus, Vec<String>) {
        self.signal("-TERM").await;
        self.ended().await
    }

    /// Its exit status and the rest of its standard output.
    pub(crate) async fn ended(mut self) -> (ExitStatus, Vec<String>) {
        let mut rest = Vec::new();
        let read = async {
            while let Some(line) = self.output.next_line().await.expect("UTF-8") {
                rest.push(line);
            }
            self.child.wait().await.expect("it can be waited for")
        };
        let status = timeout(LONG, read).await.expect("it ends");
        (status, rest)
    }
}

/// Generates a RabbitMQ test and a NATS test from each function that takes a [`Broker`].
macro_rules! over_both_brokers {
    ($($name:ident)+) => {
        mod over_rabbitmq {
            $(#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
            async fn $name() { super::$name($crate::support::Broker::new()).await; })+
        }
        mod over_nats {
            use resources_core::test_support::Nats;

            $(#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
            async fn $name() { super::$name($crate::support::Broker::over(Nats::start())).await; })+
        }
    };
}
pub(crate) use over_both_brokers;

/// Panics when `text` has words that mean nothing to a user of NATS.
pub(crate) fn must_fit_nats(text: &str) {
    // This setting has the same name with both brokers, as a flag and in the first line of the log.
    let plain = text
        .to_lowercase()
        .replace("--exchange", "")
        .replace(" exchange=", "")
        .replace("starts on exchange", "");
    for word in ["rabbit", "amqp", "exchange", "virtual host", "vhost", "quorum"] {
        assert!(!plain.contains(word), "`{word}` in {text}");
    }
}

/// The broker of one test.
pub(crate) struct Broker {
    pub(crate) url: String,
    pub(crate) exchange: String,
    /// `None` with RabbitMQ.
    pub(crate) nats: Option<Nats>,
}

impl Broker {
    /// A separate exchange on the shared RabbitMQ.
    pub(crate) fn new() -> Self {
        Self { url: shared_broker().to_owned(), exchange: unique_exchange(), nats: None }
    }

    /// A NATS server, with the usual names.
    pub(crate) fn over(nats: Nats) -> Self {
        Self { url: nats.url(), exchange: "resources".to_owned(), nats: Some(nats) }
    }

    pub(crate) const fn nats(&self) -> &Nats {
        self.nats.as_ref().expect("a test over NATS")
    }

    pub(crate) fn config(&self) -> BusConfig {
        bus_config(&self.url, &self.exchange)
    }

    pub(crate) fn bus(&self) -> Bus {
        Bus::open(self.config())
    }

    pub(crate) fn with<'a>(&'a self, arguments: &[&'a str]) -> Vec<&'a str> {
        let broker = ["--broker-url", &self.url, "--exchange", &self.exchange];
        [arguments, &broker].concat()
    }

    /// A running `resources listen`, which misses no message from now on.
    pub(crate) async fn listen(&self, arguments: &[&str]) -> Running {
        let mut listener = Running::start(&self.with(&[&["listen"], arguments].concat()));
        let line = listener.error_line().await;
        assert!(line.starts_with("listening to "), "{line}");
        listener
    }

    /// Sends a message, even one that its receivers reject.
    pub(crate) async fn send(&self, arguments: &[&str]) {
        let output =
            run(&self.with(&[&["send", "--unchecked", "--timeout=50s"], arguments].concat())).await;
        assert!(output.status.success(), "{}", errors(&output));
        assert_eq!(errors(&output), "");
    }
}
