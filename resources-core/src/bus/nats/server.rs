//! Manages a NATS server through requests that only a user of its system account may send.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};
use serde_json::{Value, json};
use tokio::time::timeout;

use super::api::Failure;
use super::connection::{Connection, RequestError};
use crate::bus::findings::InspectError;
use crate::bus::{BusConfig, Protocol};

/// This timeout is long because a reload checks the password of every connection again, which takes
/// seconds for each thousand connections.
const REPLY_TIMEOUT: Duration = Duration::from_secs(120);

/// The maximum number of listed connections. By default a server accepts 65,536 connections, but
/// lists only 1,024.
const MAX_CONNECTIONS: u32 = 1 << 20;

/// A connection to one NATS server, for the commands that manage its users.
#[derive(Debug)]
pub struct NatsServer {
    connection: Connection,
}

#[derive(Debug, Deserialize)]
struct ServerReply<T> {
    data: Option<T>,
    error: Option<Failure>,
}

#[derive(Debug, Deserialize)]
struct Clients {
    connections: Vec<Client>,
}

#[derive(Debug, Deserialize)]
struct Client {
    authorized_user: Option<String>,
    #[serde(default)]
    ip: String,
}

impl NatsServer {
    /// Connects and logs in. Any user may call [`id`](Self::id) and [`cluster`](Self::cluster).
    ///
    /// # Errors
    /// If the URL is not a NATS URL, no server responds, or the server refuses the login.
    pub async fn connect(config: &BusConfig) -> Result<Self, InspectError> {
        let url = config.url.server().filter(|url| url.protocol == Protocol::Nats);
        let url = url.ok_or_else(|| InspectError::Refused("write nats:// or tls://".to_owned()))?;
        Ok(Self { connection: Connection::open(config, url, "managing").await? })
    }

    /// Identifies the server until it restarts.
    #[must_use]
    pub fn id(&self) -> String {
        self.connection.server_info().server_id
    }

    /// The name of the cluster that the server is a node of.
    #[must_use]
    pub fn cluster(&self) -> Option<String> {
        self.connection.server_info().cluster
    }

    /// Makes the server reload its configuration and certificates. It then closes the connections
    /// of users that were changed or removed.
    ///
    /// # Errors
    /// Contains the server's reason if it refuses the configuration. It then keeps the previous
    /// one.
    pub async fn reload(&self) -> Result<(), InspectError> {
        self.request::<IgnoredAny>("RELOAD", &json!({})).await.map(drop)
    }

    /// The names of its accounts.
    ///
    /// # Errors
    /// If the server does not reply to this user.
    pub async fn accounts(&self) -> Result<Vec<String>, InspectError> {
        #[derive(Deserialize)]
        struct Accounts {
            accounts: Vec<String>,
        }
        let found = self.request::<Accounts>("ACCOUNTZ", &json!({})).await?;
        Ok(found.map(|found| found.accounts).unwrap_or_default())
    }

    /// Each user that is connected, with the address of one of its connections.
    ///
    /// # Errors
    /// If the server does not reply to this user.
    pub async fn connections(&self) -> Result<BTreeMap<String, String>, InspectError> {
        let options = json!({ "auth": true, "limit": MAX_CONNECTIONS });
        let clients = self.request::<Clients>("CONNZ", &options).await?;
        let clients = clients.into_iter().flat_map(|clients| clients.connections);
        Ok(clients.filter_map(|client| Some((client.authorized_user?, client.ip))).collect())
    }

    async fn request<T: DeserializeOwned>(
        &self,
        name: &str,
        body: &Value,
    ) -> Result<Option<T>, InspectError> {
        let subject = format!("$SYS.REQ.SERVER.{}.{name}", self.id());
        let reply = async {
            let sent =
                self.connection
                    .send(subject.clone().into(), None, body.to_string().into(), |_| true);
            sent.await?.body().await
        };
        let reply = timeout(REPLY_TIMEOUT, reply).await.map_err(|_| {
            InspectError::Unreachable(format!("no response to {name} in {REPLY_TIMEOUT:?}"))
        })?;
        let reply = reply.map_err(|error| match error {
            RequestError::Denied => InspectError::Refused(self.connection.denial(&subject)),
            RequestError::NoResponders => {
                InspectError::Refused("this user is not in the system account".to_owned())
            }
            RequestError::Broken | RequestError::TooLarge => self.connection.reason().into(),
        })?;
        match serde_json::from_slice(&reply) {
            Ok(ServerReply { error: None, data }) => Ok(data),
            // The description has one line for each error in a configuration. Report only the
            // first.
            Ok(ServerReply { error: Some(Failure { description, .. }), .. }) => Err(
                InspectError::Refused(description.lines().next().unwrap_or_default().to_owned()),
            ),
            Err(error) => Err(InspectError::Unreachable(format!(
                "cannot read the response to {name}: {error}"
            ))),
        }
    }
}
