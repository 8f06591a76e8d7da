//! Connects to a NATS server and logs in, with timeouts, and checks that the server is suitable.

use std::collections::BTreeSet;
use std::error::Error as _;
use std::future::ready;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use async_nats::{Auth, AuthError, Client, ConnectErrorKind, ConnectOptions, Event};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use resources_model::remedy;
use tokio::time::{sleep, timeout};

use super::headers::HEADER_BYTES;
use super::tls;
use crate::bus::BusFiles;
use crate::bus::access::Access;
use crate::bus::broker_url::ServerUrl;
use crate::bus::host::Host;
use crate::bus::relay::Tunnel;
use crate::bus::session::SessionError;
use resources_model::contract::MAX_BODY_BYTES;

/// The timeout for connecting to one address, including TLS and the login.
const ADDRESS_TIMEOUT: Duration = Duration::from_secs(5);

/// The timeout for one host, including the lookup of its name.
const HOST_TIMEOUT: Duration = Duration::from_secs(15);

/// The interval between pings. The third unanswered ping ends a connection, so a dead server is
/// detected within 20 s, as over AMQP.
const PING_INTERVAL: Duration = Duration::from_millis(6_500);

/// How often a refused login is retried, because the server refuses logins while it reloads its
/// configuration. Two reloads can come in a row, when a change is made and then undone.
const RELOAD_RETRIES: u8 = 3;

/// How long a refused login waits for its next attempt.
const RELOAD_PAUSE: Duration = Duration::from_millis(500);

/// The hint for a timeout, which often means that the port belongs to another kind of server. A
/// NATS client waits for the server's greeting, whereas RabbitMQ and web servers wait for the
/// client to speak first.
const IS_IT_NATS: &str = "check the port (NATS has 4222), and write amqp:// for RabbitMQ";

/// The oldest supported server version. After it was killed, version 2.9 never removes some
/// messages that were acknowledged.
const OLDEST_VERSION: (u32, u32) = (2, 10);

/// The prefix of the subjects on which the replies for `user` arrive. Each user has its own,
/// because a user that may subscribe to another's inbox receives that user's messages.
#[must_use]
pub fn inbox_prefix(user: &str) -> String {
    const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_');
    format!("_INBOX_{}", utf8_percent_encode(user, ENCODED))
}

/// The inbox prefix for the user in `url`.
pub(super) fn prefix_of(url: &ServerUrl) -> String {
    let derived = || url.user().map_or_else(|| "_INBOX".to_owned(), inbox_prefix);
    url.inbox.clone().unwrap_or_else(derived)
}

/// Logs in at the first host that responds, as the client `name`. Hosts are tried in random order,
/// so that the nodes of a cluster share the load.
pub(super) async fn log_in(
    access: &Access,
    files: &BusFiles,
    name: &str,
    on_event: impl Fn(Event) + Clone + Send + Sync + 'static,
) -> Result<Client, SessionError> {
    let mut hosts: Vec<&Host> = access.url.hosts.iter().collect();
    fastrand::shuffle(&mut hosts);
    // This is a stack: the last node is tried first.
    let mut nodes = Vec::new();
    for host in hosts {
        // Resolve the name ourselves (see `for_library`) only for a direct TLS connection. If the
        // library gets an IP address, it must also be told which name to expect in the certificate.
        // Setting that name makes it require TLS, which would break a connection without TLS.
        let takes_addresses = access.url.tls && access.url.via.is_none();
        let addresses =
            if takes_addresses { host.for_library().await } else { vec![host.to_string()] };
        nodes.extend(addresses.into_iter().rev().map(|address| (host, address)));
    }
    let mut reasons = BTreeSet::new();
    let mut retries = 0;
    while let Some((host, node)) = nodes.pop() {
        let on_event = on_event.clone();
        let options = options(access, files)?.name(name).event_callback(move |event| {
            on_event(event);
            ready(())
        });
        let (options, address, tunnel) = match &access.url.via {
            Some(via) => {
                let tunnel = Tunnel::open(via, &access.tls).await?;
                let address = tunnel.address.to_string();
                (options.tls_server_name(&host.name), address, Some(tunnel.start(None)))
            }
            None if node == host.to_string() => (options, node.clone(), None),
            None => (options.tls_server_name(&host.name), node.clone(), None),
        };
        let reason = match timeout(HOST_TIMEOUT, options.connect(format!("nats://{address}"))).await
        {
            Ok(Ok(client)) => {
                // From now on the tunnel ends with the client's connection.
                if let Some(tunnel) = tunnel {
                    tunnel.detach();
                }
                check_version(&client.server_info().version)?;
                return check_max_payload(client.max_payload()).map(|()| client);
            }
            Ok(Err(error)) => match error.kind() {
                // A server that reloads its settings refuses every login that is under way.
                ConnectErrorKind::AuthorizationViolation if retries < RELOAD_RETRIES => {
                    retries += 1;
                    nodes.push((host, node));
                    sleep(RELOAD_PAUSE).await;
                    continue;
                }
                ConnectErrorKind::AuthorizationViolation => {
                    return Err(refused_login());
                }
                ConnectErrorKind::TimedOut => {
                    format!("no response in {ADDRESS_TIMEOUT:?}; {IS_IT_NATS}")
                }
                _ => explain(&error.source().map_or(error.to_string(), ToString::to_string)),
            },
            Err(_) => format!("no response in {HOST_TIMEOUT:?}"),
        };
        reasons.insert(reason);
    }
    let reasons: Vec<_> = reasons.into_iter().collect();
    Err(SessionError::unreachable(format_args!("cannot connect: {}", reasons.join("; "))))
}

pub(super) fn refused_login() -> SessionError {
    SessionError::Refused(remedy::join(
        "authorization violation: the server does not accept this login",
        "check the user and password, the token or the certificate",
    ))
}

/// Rewords the library's error for users, and removes its advice for programmers.
fn explain(message: &str) -> String {
    if message.contains("does not offer it") {
        "the server does not offer TLS; give it a certificate, or write nats://".to_owned()
    } else if message.contains("expected INFO, got nothing") {
        "the server closed the connection before its greeting".to_owned()
    } else if message.contains("expected INFO") || message.contains("invalid server operation") {
        format!("the server does not greet as NATS does; {IS_IT_NATS}")
    } else if let Some(errors) = message.strip_prefix("could not load platform certs: ") {
        tls::unreadable_system_ca(errors.lines().next().unwrap_or_default())
    } else {
        message.split_once("; tls_").map_or(message, |(cause, _)| cause).to_owned()
    }
}

fn options(access: &Access, files: &BusFiles) -> Result<ConnectOptions, SessionError> {
    let url = &access.url;
    let mut credentials = Auth::new();
    match url.user() {
        Some(user) => {
            (credentials.username, credentials.password) =
                (Some(user.into()), Some(url.password.clone()));
        }
        None => credentials.token = Some(url.password.clone()).filter(|token| !token.is_empty()),
    }
    // The library has no option to turn off reconnecting, but it gives up if it gets no
    // credentials. So hand out the credentials only once.
    let is_used = AtomicBool::new(false);
    let log_in_once = move |_| {
        let is_first = !is_used.swap(true, Ordering::Relaxed);
        ready(if is_first {
            Ok(credentials.clone())
        } else {
            Err(AuthError::new("the session is over"))
        })
    };
    let options = ConnectOptions::with_auth_callback(log_in_once)
        .max_reconnects(1)
        .ignore_discovered_servers()
        .connection_timeout(ADDRESS_TIMEOUT)
        .ping_interval(PING_INTERVAL);
    tls::configure(options, access, files)
}

fn check_version(version: &str) -> Result<(), SessionError> {
    let mut numbers = version.split('.').map(str::parse::<u32>);
    match (numbers.next(), numbers.next()) {
        (Some(Ok(major)), Some(Ok(minor))) if (major, minor) < OLDEST_VERSION => {
            let (major, minor) = OLDEST_VERSION;
            let cause = format!(
                "nats-server {version} is too old: after a crash it keeps acknowledged messages \
                 permanently"
            );
            let remedy = format!("install {major}.{minor} or newer");
            Err(SessionError::Refused(remedy::join(&cause, &remedy)))
        }
        _ => Ok(()),
    }
}

fn check_max_payload(max_bytes: usize) -> Result<(), SessionError> {
    let needed_bytes = MAX_BODY_BYTES + HEADER_BYTES;
    if max_bytes >= needed_bytes {
        return Ok(());
    }
    Err(SessionError::Refused(remedy::join(
        &format!("the server takes messages of only {max_bytes} bytes"),
        &format!("raise its max_payload to {needed_bytes} or more"),
    )))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_compared_as_numbers() {
        for version in ["2.10.0", "2.15.1", "2.12.0-RC.1", "3.0.0"] {
            assert!(check_version(version).is_ok(), "{version}");
        }
        for version in ["2.9.25", "1.40.1"] {
            assert!(check_version(version).is_err(), "{version}");
        }
    }

    #[test]
    fn the_inbox_of_one_user_is_not_below_that_of_another() {
        assert_eq!(inbox_prefix("tracker-web_1"), "_INBOX_tracker-web_1");
        assert_eq!(inbox_prefix("tracker-web.eu >"), "_INBOX_tracker-web%2Eeu%20%3E");
    }
}
