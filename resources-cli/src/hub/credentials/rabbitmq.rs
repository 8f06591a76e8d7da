//! Manages the trackers' users on RabbitMQ through `rabbitmqctl`.

mod control;
mod definitions;
pub(crate) mod services;

use std::fmt;
use std::net::IpAddr;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use resources_core::bus::{BrokerUrl, BusConfig};
use resources_core::service::Failure;
use resources_model::contract::HostName;
use serde::Deserialize;

use self::control::{parse, run, run_json};
use self::definitions::Definitions;
use super::{BrokerCredentials, Connections, CredentialChanges, StoredCredential, has, user};
use crate::hub::stored_credential::{Password, Permissions, RabbitMqCredential, TopicPermissions};

/// The port on which RabbitMQ listens for TLS.
pub(super) const TLS_PORT: u16 = 5671;

/// How many users one `rabbitmqctl` call handles. A program argument is limited to 128 KiB, and a
/// user with the longest name takes 2 KiB.
const USERS_AT_ONCE: usize = 50;

/// The trackers' users on the hub's RabbitMQ.
#[derive(Debug)]
pub(super) struct Users {
    /// The URL with which the hub's services reach the broker.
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

/// The broker's free disk space and its alarm threshold, in bytes.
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

    pub(super) fn generate(
        &self,
        host: &HostName,
        password: &str,
    ) -> Result<RabbitMqCredential, Failure> {
        let (exchange, nothing) = (self.exchange.clone(), || "^$".to_owned());
        Ok(RabbitMqCredential {
            password: Password::hash(password)?,
            permissions: Permissions {
                configure: nothing(),
                write: only(&exchange),
                read: nothing(),
            },
            topics: vec![TopicPermissions {
                exchange,
                write: only(&format!("{host}.measure")),
                read: nothing(),
            }],
        })
    }

    pub(super) async fn current(&self) -> Result<BrokerCredentials, Failure> {
        Ok(export().await?.trackers(&self.virtual_host))
    }

    pub(super) async fn apply(
        &self,
        current: &BrokerCredentials,
        wanted: &CredentialChanges<'_>,
    ) -> Result<(), Failure> {
        let (mut added, mut replaced, mut removed) = (vec![], vec![], vec![]);
        for (host, stored) in wanted {
            match stored {
                Some(stored @ StoredCredential::RabbitMq(credential))
                    if !has(current, host, Some(stored)) =>
                {
                    added.push((user(host), credential));
                    let before = current.get(*host).and_then(|found| found.credential.as_ref());
                    if before.is_some_and(|before| !before.has_password_of(stored)) {
                        replaced.push(user(host));
                    }
                }
                // The broker already has this credential, or it is one for NATS.
                Some(_) => {}
                None => removed.push(user(host)),
            }
        }
        for credentials in added.chunks(USERS_AT_ONCE) {
            let mut definitions = Definitions::default();
            for (user, credential) in credentials {
                definitions.add_tracker(user, &self.virtual_host, credential);
            }
            import(definitions).await?;
        }
        for user in replaced {
            run(&["close_all_user_connections", &user, "its credentials were replaced"]).await?;
        }
        delete(&removed).await
    }

    /// The path of a tracker's broker URL, which names the virtual host.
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
        Err(failure!(
            "RabbitMQ on this host has no user {user}, so {url} is another broker; add hosts \
             there, as docs/internals/brokers.md describes"
        ))
    }
}

async fn export() -> Result<Definitions, Failure> {
    parse("export_definitions", &run(&["export_definitions", "-"]).await?)
}

/// Imports `definitions` by passing them to `rabbitmqctl eval` as a command-line argument. Other
/// users of this host can see that argument, but it contains only hashes of passwords. The command
/// `import_definitions` is unsuitable: it cannot read a file that belongs to root, and in RabbitMQ
/// 4 it cannot read standard input.
async fn import(mut definitions: Definitions) -> Result<(), Failure> {
    // Import the ordinary permissions in a second call, after the topic permissions. A user who may
    // write to the exchange but has no topic permissions yet could publish with any routing key.
    let permissions = std::mem::take(&mut definitions.permissions);
    let mut calls = Vec::new();
    for part in [definitions, Definitions { permissions, ..Definitions::default() }] {
        let json = STANDARD.encode(serde_json::to_vec(&part).map_err(Failure::failed)?);
        calls.push(format!(r#"ok = rabbit_definitions:import_raw(base64:decode("{json}"))"#));
    }
    run(&["eval", &format!("{}.", calls.join(", "))]).await.map(drop)
}

/// Deletes each of `users` that exists, which closes its connections. Users are deleted in batches,
/// because each `rabbitmqctl` call takes a second.
async fn delete(users: &[String]) -> Result<(), Failure> {
    for users in users.chunks(USERS_AT_ONCE) {
        // Write names as byte values, so that none can be interpreted as Erlang code.
        let bytes = |user: &String| user.bytes().map(|byte| byte.to_string()).collect::<Vec<_>>();
        let names = users.iter().map(|user| format!("<<{}>>", bytes(user).join(",")));
        let code = format!(
            "[ok = rabbit_auth_backend_internal:delete_user(U, <<\"resources\">>) || U <- [{}], \
             rabbit_auth_backend_internal:lookup_user(U) =/= {{error, not_found}}].",
            names.collect::<Vec<_>>().join(",")
        );
        run(&["eval", &code]).await?;
    }
    Ok(())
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

/// Percent-encodes `text` so that it is safe both in a URL and inside shell quotes.
pub(in crate::hub) fn encoded(text: &str) -> String {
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

/// A regular expression that matches exactly `name`.
fn only(name: &str) -> String {
    format!("^{}$", name.replace('.', "\\."))
}

/// Makes the broker load renewed certificates immediately, instead of within two minutes.
pub(super) async fn use_new_certificates() -> Result<(), Failure> {
    run(&["eval", "ssl:clear_pem_cache()."]).await.map(drop)
}

/// How much more disk space the broker can use before it blocks publishers.
pub(crate) async fn free_bytes() -> Result<u64, Failure> {
    let disk: Disk = run_json(&["status"]).await?;
    Ok(disk.disk_free.saturating_sub(disk.disk_free_limit))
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
    fn a_virtual_host_is_safe_in_a_shell() {
        assert_eq!(encoded("/"), "%2f");
        assert_eq!(encoded("it's a@b-1"), "it%27s%20a%40b-1");
    }
}
