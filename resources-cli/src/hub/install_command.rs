//! Creates an install or upgrade command, serves the script that the command downloads, and
//! receives the steps that the script reports.
//!
//! The command contains a secret key, without which the hub serves no installer. An attacker on the
//! network path cannot impersonate the hub:
//!
//! - For a direct connection, the command pins the hash of a TLS key that is generated for it.
//! - A host may instead use the *relay*, which means that the web server forwards its requests.
//!   Proxies on that path can read everything, so the secret key is never sent. The command first
//!   downloads the bootstrap script `fetch.sh` and verifies its checksum. That script then accepts
//!   only an installer that is signed with the secret key.

mod key;
mod powershell;
mod server;

use std::sync::Arc;
use std::time::Duration;

use hyper::Uri;
use hyper::body::Incoming;
use hyper::header::HOST;
use resources_core::service::Failure;
use resources_web::protocol::InstallCommandLines;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::timeout;
use tokio_util::task::AbortOnDropHandle;

pub(crate) use self::key::Key;
use self::key::{checksum, is_same_secret};
use super::address;
use super::installer::{Relay, Runner, error_script, quoted};
use super::platform::Platform;
use crate::output::printable;

const FETCH: &str = include_str!("install_command/fetch.sh");

/// How long an install or upgrade command is valid. The code that opens an [`InstallServer`] drops
/// it after this time.
pub(crate) const COMMAND_VALIDITY: Duration = Duration::from_secs(3_600);

/// The response to a host that runs the command too late.
pub(crate) const USED_OR_EXPIRED: &str = "this install command was already used or has expired; get a new \
                               one in the hub's dashboard, or with `resources host add`";

/// How long to wait until the final response has been sent.
const LAST_RESPONSE_TIMEOUT: Duration = Duration::from_secs(10);

/// The HTTP server behind one install or upgrade command. It stops when it is dropped.
pub(crate) struct InstallServer {
    port: u16,
    handler: Arc<HttpHandler>,
    requests: mpsc::Receiver<(Request, Responder)>,
    _server: AbortOnDropHandle<()>,
}

/// Whether the command installs a tracker or upgrades one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    Install,
    Upgrade,
}

impl Purpose {
    /// The response to a request that lacks the right key.
    pub(crate) const fn unknown(self) -> &'static str {
        match self {
            Self::Install => {
                "the hub does not know this install command; get a new one in its dashboard, or with \
                 `resources host add`"
            }
            Self::Upgrade => {
                "the hub does not know this upgrade command; get a new one in its dashboard, or with \
                 `resources host upgrade`"
            }
        }
    }
}

/// How a host reaches the server.
enum Transport {
    /// Over TLS, where `pin` is the hash of the server's key.
    Direct {
        pin: String,
    },
    Relayed(Relay),
}

/// A host's request, which the `resources host` command must respond to.
#[derive(Debug)]
pub(crate) enum Request {
    /// A host requests its installer. The response is a script.
    Installer(Requester),
    /// An installer reports a step. The string is a proof: a value derived from the key, the step's
    /// name and the installer's nonce. The response is one line.
    Step(String),
}

/// A host's request for an installer.
#[derive(Debug)]
pub(crate) struct Requester {
    /// The hostname that the host reports.
    pub(crate) name: String,
    /// The host's processor, in the form that `Platform::new` takes.
    processor: String,
    pub(crate) runner: Runner,
    /// The name or address by which the host reached the hub.
    pub(crate) hub: String,
    /// The URL to which the installer reports its steps.
    pub(crate) url: String,
}

/// A step that an installer reports to the hub.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Step {
    /// It has passed its checks, and now needs the new credentials to be active.
    Ready,
    /// It has started the tracker, and waits until the hub has stored the credentials.
    Started,
    /// It has given up, and restores the host's previous credentials.
    Failed,
}

impl Step {
    const fn name(self) -> &'static str {
        match self {
            Self::Ready => "ready",
            Self::Started => "started",
            Self::Failed => "failed",
        }
    }
}

/// Sends the response to one request.
#[derive(Debug)]
pub(crate) struct Responder {
    sender: oneshot::Sender<String>,
    /// The sender of this channel is dropped when the connection closes.
    closed: watch::Receiver<()>,
}

impl Responder {
    pub(crate) fn send(self, response: impl Into<String>) {
        // If the host has disconnected, it can repeat its request.
        drop(self.sender.send(response.into()));
    }

    /// Sends a response and waits for the connection to close, so that the program can exit
    /// afterwards.
    pub(crate) async fn send_last(mut self, response: String) {
        drop(self.sender.send(response));
        timeout(LAST_RESPONSE_TIMEOUT, self.closed.changed()).await.ok();
    }

    /// Whether the host is still waiting for the response.
    pub(crate) fn is_awaited(&self) -> bool {
        !self.sender.is_closed()
    }
}

impl InstallServer {
    /// Starts serving on `port`. Hosts connect directly over TLS, unless there is a `relay`, in
    /// which case the web server forwards their requests.
    pub(crate) async fn open(
        purpose: Purpose,
        port: u16,
        relay: Option<Relay>,
    ) -> Result<Self, Failure> {
        let (tls, transport) = match relay {
            Some(relay) => (None, Transport::Relayed(relay)),
            None => {
                server::pinned_tls().map(|(tls, pin)| (Some(tls), Transport::Direct { pin }))?
            }
        };
        let listener = server::listen(port).await?;
        let port = listener.local_addr().map_err(Failure::failed)?.port();
        let (sender, requests) = mpsc::channel(server::MAX_CONNECTIONS);
        let handler = Arc::new(HttpHandler { purpose, key: Key::random()?, transport, sender });
        let server = tokio::spawn(server::serve(listener, tls, Arc::clone(&handler)));
        Ok(Self { port, handler, requests, _server: AbortOnDropHandle::new(server) })
    }

    /// The port from which hosts download the installer, or `None` if they use the relay.
    pub(crate) fn port(&self) -> Option<u16> {
        self.pin().map(|_| self.port)
    }

    pub(crate) fn key(&self) -> &Key {
        &self.handler.key
    }

    /// The hash of the TLS key, or `None` if hosts use the relay.
    pub(crate) fn pin(&self) -> Option<&str> {
        match &self.handler.transport {
            Transport::Direct { pin } => Some(pin),
            Transport::Relayed(_) => None,
        }
    }

    /// The command for each kind of host. Without a relay, it connects to the address `hub`.
    pub(crate) fn commands(&self, hub: &str) -> InstallCommandLines {
        // The upgrade script detects by itself whether the tracker runs in Docker.
        let is_upgrade = self.handler.purpose == Purpose::Upgrade;
        InstallCommandLines {
            systemd: self.command(hub, Runner::Linux),
            docker: self.command(hub, if is_upgrade { Runner::Linux } else { Runner::Docker }),
            launchd: self.command(hub, Runner::Launchd),
            powershell: self.command(hub, Runner::Windows),
        }
    }

    fn command(&self, hub: &str, runner: Runner) -> String {
        let key = self.key().reveal();
        let relay = match &self.handler.transport {
            Transport::Relayed(relay) if runner == Runner::Windows => {
                return powershell::relayed(relay, key);
            }
            Transport::Relayed(relay) => relay,
            Transport::Direct { pin } if runner == Runner::Windows => {
                let url = format!("https://{}:{}/{key}", address::for_url(hub), self.port);
                return powershell::direct(&url, pin);
            }
            // Bypass any proxy, as the tracker's direct connection uses none either.
            Transport::Direct { pin } => {
                return format!(
                    "curl -sSk --noproxy '*' --pinnedpubkey '{pin}' \
                     \"https://{}:{}/{key}/$(uname -n)/$(uname -m)-$(getconf LONG_BIT 2>&-){}\" | sudo sh",
                    address::for_url(hub),
                    self.port,
                    runner.word().map(|word| format!("/{word}")).unwrap_or_default()
                );
            }
        };
        let options: String =
            relay.headers.iter().map(|one| format!(" -H {}", quoted(one))).collect();
        let mut variables = format!("key={key} name=$(uname -n)");
        if let Some(word) = runner.word() {
            variables += &format!(" runner={word}");
        }
        let sum = if runner == Runner::Launchd { "shasum -a 256" } else { "sha256sum" };
        if !relay.headers.is_empty() {
            variables += &format!(" {}", relay.headers_variable());
        }
        format!(
            "curl -fsS{}{options} '{}?start' | {variables} sh -c 's=$(cat); \
             [ \"$(printf %s \"$s\" | {sum})\" = \"{}  -\" ] && eval \"$s\" || echo \"echo \
             resources: the hub no longer waits, or a proxy changed its response >&2; false\"' | sudo sh",
            insecure(relay),
            relay.url(),
            checksum(&fetch_script(relay))
        )
    }

    /// Waits for the next request. A request for an installer has already proved that it knows the
    /// key.
    pub(crate) async fn next(&mut self) -> (Request, Responder) {
        match self.requests.recv().await {
            Some(request) => request,
            // This cannot happen, because `self.handler` holds the sender.
            None => std::future::pending().await,
        }
    }

    /// Identifies the step that `proof` stands for, if it comes from the installer with this
    /// `nonce`.
    pub(crate) fn step(&self, proof: &str, nonce: &str) -> Option<Step> {
        let is_proved = |step: &Step| is_same_secret(proof, &self.key().derive(step.name(), nonce));
        [Step::Ready, Step::Started, Step::Failed].into_iter().find(is_proved)
    }

    /// The response that allows the installer with this `nonce` to continue after `step`.
    pub(crate) fn approval(&self, step: Step, nonce: &str) -> String {
        self.key().derive(&format!("after-{}", step.name()), nonce)
    }
}

/// Returns `k`, curl's option to accept any certificate. It is needed because a new host does not
/// know the hub's CA yet. The option is omitted if a reverse proxy requires headers. Those headers
/// are secrets, so curl must verify the server before it sends them. It can do so, because a
/// reverse proxy has its own certificate.
fn insecure(relay: &Relay) -> &'static str {
    if relay.headers.is_empty() { "k" } else { "" }
}

/// The bootstrap script without its final newline, which the shell strips before it computes the
/// checksum.
fn fetch_script(relay: &Relay) -> String {
    FETCH.trim_end().replace("@INSECURE@", insecure(relay)).replace("@URL@", &relay.url())
}

/// Authenticates HTTP requests, and forwards them to [`InstallServer::next`].
struct HttpHandler {
    purpose: Purpose,
    key: Key,
    transport: Transport,
    sender: mpsc::Sender<(Request, Responder)>,
}

impl HttpHandler {
    async fn respond(
        &self,
        http: &hyper::Request<Incoming>,
        closed: watch::Receiver<()>,
    ) -> String {
        let query = http.uri().query().unwrap_or_default();
        if let Some(proof) = query.strip_prefix("step=") {
            let response = self.forward(Request::Step(proof.to_owned()), closed).await;
            return response.unwrap_or_else(|| USED_OR_EXPIRED.to_owned());
        }
        let Transport::Relayed(relay) = &self.transport else {
            return self.installer(http.uri().path(), self.direct_requester(http), closed).await;
        };
        if query == powershell::START {
            return powershell::fetch_script(relay);
        }
        let Some((proof, host_path)) =
            query.strip_prefix("get=").and_then(|get| get.split_once('/'))
        else {
            return fetch_script(relay);
        };
        // Never sign a response for a client that does not know the key.
        if !is_same_secret(proof, &self.key.derive("get", host_path)) {
            return self.purpose.unknown().to_owned();
        }
        let requester = Requester::parse(host_path, relay.via.host().to_owned(), relay.url());
        let script = self.installer(host_path, requester, closed).await;
        format!("{}\n{script}", self.key.derive("script", &format!("{proof}{}", checksum(&script))))
    }

    fn direct_requester(&self, http: &hyper::Request<Incoming>) -> Option<Requester> {
        let (key, host_path) = http.uri().path().strip_prefix('/')?.split_once('/')?;
        let authority: Uri = http.headers().get(HOST)?.to_str().ok()?.parse().ok()?;
        let hub = address::parse(authority.host()?).ok()?;
        let url =
            format!("https://{}:{}/", address::for_url(&hub), authority.port_u16().unwrap_or(443));
        Requester::parse(host_path, hub, url).filter(|_| is_same_secret(key, self.key.reveal()))
    }

    /// Gets the installer for a request. `requester` is `None` if the request is malformed or has
    /// the wrong key. An error is returned as a script that prints it, in shell or PowerShell as
    /// the last segment of `path` says.
    async fn installer(
        &self,
        path: &str,
        requester: Option<Requester>,
        closed: watch::Receiver<()>,
    ) -> String {
        let runner = Runner::ALL.into_iter().find(|it| it.word() == path.rsplit('/').next());
        let runner = runner.unwrap_or(Runner::Linux);
        let Some(requester) = requester else {
            return error_script(runner, self.purpose.unknown());
        };
        self.forward(Request::Installer(requester), closed)
            .await
            .unwrap_or_else(|| error_script(runner, USED_OR_EXPIRED))
    }

    async fn forward(&self, request: Request, closed: watch::Receiver<()>) -> Option<String> {
        let (sender, response) = oneshot::channel();
        self.sender.send((request, Responder { sender, closed })).await.ok()?;
        response.await.ok()
    }
}

impl Requester {
    /// Parses `host_path`, which is `NAME/PROCESSOR` or `NAME/PROCESSOR/RUNNER`.
    fn parse(host_path: &str, hub: String, url: String) -> Option<Self> {
        let mut parts = host_path.splitn(3, '/');
        let (name, processor, word) = (parts.next()?, parts.next()?, parts.next());
        let runner = Runner::ALL.into_iter().find(|runner| runner.word() == word)?;
        Some(Self { name: printable(name), processor: printable(processor), runner, hub, url })
    }

    pub(crate) fn platform(&self) -> Platform {
        Platform::new(self.runner.system(), &self.processor)
    }
}
