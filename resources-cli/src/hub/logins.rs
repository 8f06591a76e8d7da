//! The logins of trackers at the broker of this machine.
//!
//! The user `tracker-<host>` may publish `<host>.measure` and do nothing else.

mod nats;
mod rabbitmq;

use std::collections::BTreeMap;
use std::path::Path;

use resources_core::bus::{BusConfig, Protocol};
use resources_core::contract::HostName;
use resources_core::service::Failure;
use resources_web::users::Secret;
use serde::Serialize;

pub(crate) use self::nats::reload_nats;
pub(crate) use self::rabbitmq::free_bytes;
use super::authority::FOLDER;

const PREFIX: &str = "tracker-";

/// The address from which each user is connected.
type Connections = BTreeMap<String, String>;

#[derive(Debug)]
pub(crate) struct Logins(Broker);

#[derive(Debug)]
enum Broker {
    RabbitMq(Box<rabbitmq::Users>),
    Nats(Box<nats::Accounts>),
}

/// The login of a host, and where its tracker is connected from.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub(crate) struct Login {
    pub(crate) host: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) connected_from: Option<String>,
}

impl Logins {
    /// The logins at the broker that the services reach with `config`.
    pub(crate) fn new(config: &BusConfig) -> Self {
        Self::beside(Path::new(FOLDER), config)
    }

    /// The same for a hub that has its `certificates` in this folder.
    pub(crate) fn beside(certificates: &Path, config: &BusConfig) -> Self {
        Self(if config.url.protocol() == Some(Protocol::Nats) {
            Broker::Nats(Box::new(nats::Accounts::new(certificates, config)))
        } else {
            Broker::RabbitMq(Box::new(rabbitmq::Users::new(config)))
        })
    }

    /// Makes the login of `host`, and returns the URL for its tracker, which reaches the broker at
    /// `address`. A login that exists gets another password, and its connections end.
    pub(crate) async fn make(&self, host: &HostName, address: &str) -> Result<String, Failure> {
        let password = Secret::random().map_err(Failure::failed)?;
        let path = match &self.0 {
            Broker::RabbitMq(users) => {
                users.make(host, &password).await?;
                users.url_path()
            }
            Broker::Nats(accounts) => {
                accounts.make(host, &password).await?;
                String::new()
            }
        };
        Ok(format!("{}://{}:{}@{address}{path}", self.tls_scheme(), user(host), password.reveal()))
    }

    /// Removes the login of `host`, which ends its connections. Returns whether there was one.
    pub(crate) async fn remove(&self, host: &HostName) -> Result<bool, Failure> {
        match &self.0 {
            Broker::RabbitMq(_) => rabbitmq::remove(host).await,
            Broker::Nats(accounts) => accounts.remove(host).await,
        }
    }

    /// All logins, in the order of their hosts.
    pub(crate) async fn list(&self) -> Result<Vec<Login>, Failure> {
        let (users, connections) = match &self.0 {
            Broker::RabbitMq(_) => (rabbitmq::users().await?, rabbitmq::connections().await?),
            Broker::Nats(accounts) => (accounts.users()?, accounts.connections().await?),
        };
        Ok(logins(&users, &connections))
    }

    /// Checks that the services use the broker of this machine, which gets the logins.
    pub(crate) async fn check_broker(&self) -> Result<(), Failure> {
        match &self.0 {
            Broker::RabbitMq(users) => users.check().await,
            Broker::Nats(accounts) => accounts.check().await,
        }
    }

    /// Has the broker read renewed certificates at once.
    pub(crate) async fn use_new_certificates(&self) -> Result<(), Failure> {
        match &self.0 {
            Broker::RabbitMq(_) => rabbitmq::use_new_certificates().await,
            Broker::Nats(accounts) => accounts.reload().await,
        }
    }

    /// Awaits `connecting` while no other command reloads the broker, which would end the attempt.
    pub(crate) async fn between_reloads<T>(&self, connecting: impl Future<Output = T>) -> T {
        let _lock = match &self.0 {
            Broker::RabbitMq(_) => None,
            Broker::Nats(accounts) => accounts.lock(),
        };
        connecting.await
    }

    /// The scheme of URLs that require TLS.
    pub(crate) const fn tls_scheme(&self) -> &'static str {
        match self.0 {
            Broker::RabbitMq(_) => "amqps",
            Broker::Nats(_) => "tls",
        }
    }

    /// The port on which the broker accepts TLS on this machine.
    pub(crate) fn tls_port(&self) -> u16 {
        match &self.0 {
            Broker::RabbitMq(_) => rabbitmq::TLS_PORT,
            Broker::Nats(accounts) => accounts.port(),
        }
    }
}

fn user(host: &HostName) -> String {
    format!("{PREFIX}{host}")
}

fn logins(users: &[String], connections: &Connections) -> Vec<Login> {
    let login = |user: &String| {
        let host = user.strip_prefix(PREFIX)?.to_owned();
        Some(Login { host, connected_from: connections.get(user).cloned() })
    };
    let mut logins: Vec<_> = users.iter().filter_map(login).collect();
    logins.sort_unstable_by(|one, other| one.host.cmp(&other.host));
    logins
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_trackers_are_listed_with_their_connection() {
        let users = ["guest", "tracker-web-01", "tracker-old"].map(str::to_owned);
        let connections = [("guest", "127.0.0.1"), ("tracker-web-01", "192.0.2.7")];
        let connections = connections.map(|(user, from)| (user.to_owned(), from.to_owned()));
        assert_eq!(
            logins(&users, &connections.into()),
            [
                Login { host: "old".into(), connected_from: None },
                Login { host: "web-01".into(), connected_from: Some("192.0.2.7".into()) },
            ]
        );
    }
}
