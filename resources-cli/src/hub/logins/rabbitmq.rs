//! The trackers' users at RabbitMQ, through `rabbitmqctl`.

use std::fmt;
use std::net::IpAddr;
use std::process::Stdio;
use std::time::Duration;

use resources_core::bus::{BrokerUrl, BusConfig};
use resources_core::contract::HostName;
use resources_core::service::Failure;
use resources_core::text::clean;
use resources_web::users::Secret;
use serde::Deserialize;
use tokio::io::AsyncWriteExt as _;
use tokio::process::Command;
use tokio::time::timeout;

use super::{Connections, user};

/// Where RabbitMQ listens for TLS.
pub(super) const TLS_PORT: u16 = 5671;

/// Runs instead of `rabbitmqctl`, as in `docker compose exec -T rabbitmq rabbitmqctl`.
const COMMAND: &str = "RABBITMQCTL";

/// Time limit for each run of it, which takes about a second, and longer on a busy machine.
const LIMIT: Duration = Duration::from_secs(60);

/// Flags of Erlang: threads without work sleep at once. By default they spin and yield, which makes
/// each run several times slower on a busy machine.
const NO_BUSY_WAIT: &str = "+sbwt none +sbwtdcpu none +sbwtdio none";

#[derive(Debug)]
pub(super) struct Users {
    services: BrokerUrl,
    virtual_host: String,
    exchange: String,
}

#[derive(Debug, Deserialize)]
struct User {
    user: String,
}

#[derive(Debug, Deserialize)]
struct Connection {
    user: String,
    peer_host: PeerHost,
}

/// Some versions of RabbitMQ print an address as text, others as its numbers.
#[derive(Debug, Deserialize)]
#[serde(untagged)]
enum PeerHost {
    Text(String),
    V4([u8; 4]),
    V6([u16; 8]),
}

impl fmt::Display for PeerHost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Text(text) => f.write_str(text),
            Self::V4(bytes) => IpAddr::from(*bytes).to_canonical().fmt(f),
            Self::V6(segments) => IpAddr::from(*segments).to_canonical().fmt(f),
        }
    }
}

/// The disk of the broker, in bytes.
#[derive(Debug, Deserialize)]
struct Disk {
    disk_free: u64,
    disk_free_limit: u64,
}

impl Users {
    pub(super) fn new(config: &BusConfig) -> Self {
        Self {
            services: config.url.clone(),
            virtual_host: config.url.virtual_host().unwrap_or("/").to_owned(),
            exchange: config.names.exchange().to_owned(),
        }
    }

    pub(super) async fn make(&self, host: &HostName, password: &Secret) -> Result<(), Failure> {
        let user = user(host);
        // Not as an argument, which every list of processes shows.
        let input = format!("{}\n", password.reveal());
        if users().await?.contains(&user) {
            run(&["change_password", &user], &input).await?;
            run(&["close_all_user_connections", &user, "its login was replaced"], "").await?;
        } else {
            run(&["add_user", &user], &input).await?;
        }
        let (key, exchange) = (only(&format!("{host}.measure")), only(&self.exchange));
        let virtual_host = ["-p", &self.virtual_host, &user];
        // The topic first: without it the user could publish to all.
        let topic = [&["set_topic_permissions"], &virtual_host[..], &[&self.exchange, &key, "^$"]];
        run(&topic.concat(), "").await?;
        let rights = [&["set_permissions"], &virtual_host[..], &["^$", &exchange, "^$"]];
        run(&rights.concat(), "").await?;
        Ok(())
    }

    /// The end of a tracker's URL.
    pub(super) fn url_path(&self) -> String {
        format!("/{}", encoded(&self.virtual_host))
    }

    /// Checks that the services use this broker.
    pub(super) async fn check(&self) -> Result<(), Failure> {
        let url = &self.services;
        let Some(user) = url.user() else { return Ok(()) };
        if users().await?.iter().any(|known| known == user) {
            return Ok(());
        }
        Err(Failure::failed(format_args!(
            "RabbitMQ on this machine has no user {user}, so {url} is another broker; add machines \
             there, as \"A broker of your own\" in docs/deploy.md describes"
        )))
    }
}

pub(super) async fn remove(host: &HostName) -> Result<bool, Failure> {
    let user = user(host);
    let exists = users().await?.contains(&user);
    if exists {
        run(&["delete_user", &user], "").await?;
    }
    Ok(exists)
}

/// All users of the broker.
pub(super) async fn users() -> Result<Vec<String>, Failure> {
    let users: Vec<User> = run_json(&["list_users"]).await?;
    Ok(users.into_iter().map(|user| user.user).collect())
}

/// The address from which each user is connected.
pub(super) async fn connections() -> Result<Connections, Failure> {
    run_json(&["list_connections", "user", "peer_host"]).await.map(by_user)
}

fn by_user(connections: Vec<Connection>) -> Connections {
    connections.into_iter().map(|one| (one.user, one.peer_host.to_string())).collect()
}

/// `text` as a part of a URL that may stand in quotes of a shell.
fn encoded(text: &str) -> String {
    let mut encoded = String::new();
    for byte in text.bytes() {
        if byte.is_ascii_alphanumeric() || b"-_.".contains(&byte) {
            encoded.push(char::from(byte));
        } else {
            encoded += &format!("%{byte:02x}");
        }
    }
    encoded
}

/// A pattern that matches this name and nothing else.
fn only(name: &str) -> String {
    format!("^{}$", name.replace('.', "\\."))
}

/// Has the broker read renewed certificates at once, not within two minutes.
pub(super) async fn use_new_certificates() -> Result<(), Failure> {
    run(&["eval", "ssl:clear_pem_cache()."], "").await.map(drop)
}

/// How much more of its disk the broker may use before it holds messages back.
pub(crate) async fn free_bytes() -> Result<u64, Failure> {
    let disk: Disk = run_json(&["status"]).await?;
    Ok(disk.disk_free.saturating_sub(disk.disk_free_limit))
}

async fn run_json<T: for<'de> Deserialize<'de>>(arguments: &[&str]) -> Result<T, Failure> {
    let text = run(&[arguments, &["--formatter", "json"]].concat(), "").await?;
    serde_json::from_str(&text).map_err(|error| {
        Failure::failed(format_args!(
            "cannot read what `rabbitmqctl {}` says: {error}",
            arguments[0]
        ))
    })
}

/// Runs `rabbitmqctl`, and returns what it prints.
async fn run(arguments: &[&str], input: &str) -> Result<String, Failure> {
    let text = std::env::var(COMMAND).unwrap_or_default();
    let mut words = clean(&text).split_whitespace();
    let program = words.next().unwrap_or("rabbitmqctl");
    let failed = |reason: String| {
        Failure::failed(format_args!(
            "`{program} {}` failed: {reason}; run this as root beside the broker",
            arguments[0]
        ))
    };
    let mut child = Command::new(program)
        .args(words)
        // With more arguments than the user's name, newer versions do not read the password.
        .args(input.is_empty().then_some("--quiet"))
        .args(arguments)
        // Erlang would leave a file in this folder when it is interrupted.
        .env("ERL_CRASH_DUMP_BYTES", "0")
        .env("ERL_AFLAGS", std::env::var_os("ERL_AFLAGS").unwrap_or_else(|| NO_BUSY_WAIT.into()))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
        .map_err(|error| failed(error.to_string()))?;
    if let Some(mut stdin) = child.stdin.take() {
        // It may end without reading.
        stdin.write_all(input.as_bytes()).await.ok();
    }
    let output = timeout(LIMIT, child.wait_with_output())
        .await
        .map_err(|_| failed(format!("it does not end within {LIMIT:?}")))?
        .map_err(|error| failed(error.to_string()))?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    let text = [output.stderr, output.stdout].concat();
    let text = String::from_utf8_lossy(&text);
    // Warnings, such as one of a missing locale, come before it.
    let text = text.split_once("Error:").map_or(&*text, |(_, reason)| reason);
    let reason = text.lines().map(str::trim).find(|line| !line.is_empty());
    Err(failed(reason.unwrap_or("it gives no reason").to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_matches_whole_names() {
        assert_eq!(only("web-01.eu.measure"), r"^web-01\.eu\.measure$");
    }

    #[test]
    fn addresses_are_read_as_text_and_as_numbers() {
        let connections = r#"[
            {"user": "a", "peer_host": [192, 0, 2, 7]},
            {"user": "b", "peer_host": [8193, 3512, 0, 0, 0, 0, 0, 7]},
            {"user": "c", "peer_host": "192.0.2.8"}
        ]"#;
        let connections = by_user(serde_json::from_str(connections).unwrap());
        assert!(connections.values().eq(["192.0.2.7", "2001:db8::7", "192.0.2.8"]));
    }

    #[test]
    fn a_virtual_host_has_nothing_for_a_shell() {
        assert_eq!(encoded("/"), "%2f");
        assert_eq!(encoded("it's a@b-1"), "it%27s%20a%40b-1");
    }
}
