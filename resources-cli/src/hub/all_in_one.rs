//! Runs a whole hub in one container. This is the entry point of the all-in-one image:
//! `resources hub run` without further arguments.
//!
//! The image has the same programs, paths and groups as the Debian package, so a backup of either
//! can be restored in the other. `volume` prepares the files, `parts` describes the processes (each
//! is called a *part*), and `hub::supervisor` replaces systemd.

mod parts;
pub(crate) mod volume;

use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use resources_core::bus::Via;
use resources_core::service::{Failure, check_health};
use resources_web::first_admin_code_in_log;
use serde::de::IgnoredAny;
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::net::TcpStream;
use tokio::process::ChildStderr;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

use self::parts::{NATS, RUNTIME_DIR, WEB, WEB_PORT};
pub(crate) use self::parts::{PARTS, Part};
use self::volume::{HOST, LOCAL_NAMES};
use super::certificate_authority::{CertificateAuthority, DASHBOARD_CERTIFICATE, TLS_DIR};
use super::paths::{BROKER_URL_FILE, read_bus_config};
use super::prepare::NATS_PORT;
use super::record::{Record, RecordEditor};
use super::renewal::{certify_dashboard, keep_renewing};
use super::supervisor::{Control, Supervisor};
use super::variables::variable;
use super::watchdog::{OwnBroker, watch};
use crate::http::{ApiClient, parse_base};
use crate::output::say;

/// How long to wait for NATS to load its streams, and again for all parts to become ready.
const START_TIMEOUT: Duration = Duration::from_secs(30);

/// Readiness is polled, because the parts do not signal it.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Prepares the volume, and runs all parts until `stop`.
pub(crate) async fn run(stop: CancellationToken) -> Result<(), Failure> {
    let url = configured_url()?;
    let _lock = volume::lock()?;
    volume::prepare(url.as_ref().map(Via::host)).await?;
    let broker = OwnBroker::new(read_bus_config(BROKER_URL_FILE)?);
    let mut supervisor = Supervisor::new(control());
    let running = async {
        let code = start(&mut supervisor).await;
        announce(url, &code).await;
        keep_renewing().await;
    };
    let watching = watch(&broker, async || control().restart(NATS.name).await);
    stop.run_until_cancelled(async { tokio::join!(running, watching) }).await;
    supervisor.stop().await;
    Ok(())
}

/// Starts all parts. The returned channel holds the web server's latest code for creating the first
/// admin.
async fn start(supervisor: &mut Supervisor) -> watch::Receiver<Option<String>> {
    let (code, latest) = watch::channel(None);
    for part in PARTS {
        let code = code.clone();
        supervisor.start(part.name, part.stop_deadline, move || {
            let log = if part.name == WEB.name { Stdio::piped() } else { Stdio::inherit() };
            let mut command = part.command();
            let mut child = command.env(HOST, volume::host_name()).stderr(log).spawn()?;
            if let Some(log) = child.stderr.take() {
                tokio::spawn(forward_log(log, code.clone()));
            }
            Ok(child)
        });
        if part.name == NATS.name {
            // Wait for NATS, because a service whose first connection fails would back off.
            wait_until(async || TcpStream::connect(("127.0.0.1", NATS_PORT)).await.is_ok()).await;
        }
    }
    latest
}

async fn wait_until(condition: impl AsyncFn() -> bool) {
    let waiting = async {
        while !condition().await {
            sleep(POLL_INTERVAL).await;
        }
    };
    timeout(START_TIMEOUT, waiting).await.ok();
}

/// Copies the web server's log to standard error, and extracts the first admin's code from it.
async fn forward_log(log: ChildStderr, code: watch::Sender<Option<String>>) {
    let mut lines = BufReader::new(log).split(b'\n');
    while let Ok(Some(line)) = lines.next_segment().await {
        let line = String::from_utf8_lossy(&line);
        say(&format!("{line}\n"));
        if let Some(found) = first_admin_code_in_log(&line) {
            code.send_replace(Some(found.to_owned()));
        }
    }
}

/// Prints the hub's state, its URL and the first admin's code at the end of the startup log.
async fn announce(url: Option<Via>, code: &watch::Receiver<Option<String>>) {
    wait_until(async || health().await.is_ok()).await;
    let state = health().await.map_or_else(|why| format!("not ready: {why}"), |()| "ready".into());
    let fingerprint =
        CertificateAuthority::open(Path::new(TLS_DIR)).and_then(|ca| ca.fingerprint());
    let fingerprint = fingerprint.unwrap_or_else(|failure| failure.to_string());
    let url = url.or_else(|| dashboard_url(None)).map_or_else(
        || {
            format!(
                "https://localhost:{WEB_PORT}/, or this server's address with the published port. \
                 Set RESOURCES_HUB_URL to that URL."
            )
        },
        |url| format!("{url}/"),
    );
    let code =
        code.borrow().as_ref().map(|code| format!("Create the first admin with the code {code}\n"));
    say(&format!(
        "\nThe hub is {state}.\nIts certificate authority: SHA-256 {fingerprint}\nOpen {url}\n{}",
        code.unwrap_or_default()
    ));
}

fn configured_url() -> Result<Option<Via>, Failure> {
    const NAME: &str = "RESOURCES_HUB_URL";
    let url = Some(variable(NAME, "")).filter(|url| !url.is_empty());
    let url = url.map(|url| Via::parse(url.trim())).transpose();
    url.map_err(|error| settings_failure!("{NAME}: {error}"))
}

/// The dashboard's URL for when none is configured: the URL with which the last host was added.
/// Returns `None` if that URL does not match the hub's present `address`.
pub(crate) fn dashboard_url(address: Option<&str>) -> Option<Via> {
    let last = Record::read(Path::new(TLS_DIR)).ok().and_then(|record| record.via);
    let last = last.and_then(|url| Via::parse(&url).ok());
    last.filter(|url| address.is_none_or(|address| address == url.host()))
}

/// Adds the hostname of `url` to the dashboard's certificate, as a container cannot discover its
/// own name. Returns whether a new certificate was issued.
///
/// The web server holds this certificate's key, and browsers may trust the hub's CA. A compromised
/// web server must not get a trusted certificate for any name that it likes. So a request from the
/// dashboard can add a name only while the certificate has no names other than `localhost` and
/// `127.0.0.1`.
pub(crate) fn certify_url(url: &Via, is_from_dashboard: bool) -> Result<bool, Failure> {
    let tls_dir = Path::new(TLS_DIR);
    let names = CertificateAuthority::open(tls_dir)?.certificate(DASHBOARD_CERTIFICATE)?.names;
    if is_from_dashboard && names.iter().any(|name| !LOCAL_NAMES.contains(&name.as_str())) {
        return Ok(false);
    }
    certify_dashboard(tls_dir, [url.host().to_owned()])
}

/// Stores `url` as the default for later install commands.
pub(crate) fn remember_url(url: &Via) -> Result<(), Failure> {
    let mut editor = RecordEditor::open(Path::new(TLS_DIR))?;
    editor.record.via = Some(url.to_string());
    editor.store()
}

/// The handle with which another process in the container pauses and resumes parts.
pub(crate) fn control() -> Control {
    Control::new(Path::new(RUNTIME_DIR))
}

/// A client for the web server's local socket, which needs no sign-in. Returns `None` while the web
/// server is down.
pub(crate) fn web_client(base_path: &str) -> Option<ApiClient> {
    let base = parse_base(&format!("http://localhost{base_path}")).ok()?;
    ApiClient::over_socket(base, &WEB.socket())
}

/// Checks that `part` is running and, if it reports its health, that it is healthy.
pub(crate) async fn check(part: &Part) -> Result<(), String> {
    if control().process(part.name).is_none() {
        return Err("it is not running".to_owned());
    }
    if part.name == WEB.name {
        let client = web_client("/").ok_or("it does not accept requests")?;
        return client.get::<IgnoredAny>(&["readyz"]).await.map(drop).map_err(|it| it.to_string());
    }
    part.health_file().map_or(Ok(()), |file| check_health(&file).map_err(|it| it.to_string()))
}

/// The container's health check.
pub(crate) async fn health() -> Result<(), Failure> {
    let mut problems = Vec::new();
    for part in PARTS {
        problems.extend(check(part).await.err().map(|why| format!("{}: {why}", part.name)));
    }
    if problems.is_empty() { Ok(()) } else { Err(Failure::failed(problems.join("; "))) }
}
