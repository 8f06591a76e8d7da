//! Inspects a broker without changing it: what is declared, what this user may do, and whether
//! messages flow. `resources doctor` and the dashboard use it.

use std::time::Duration;

use futures_util::future::join_all;

use super::access::Access;
use super::broker_url::ServerUrl;
use super::findings::Greeting;
pub use super::findings::{
    Backlog, Declaration, Fault, Flow, Glimpse, InspectError, Part, PartState, Permission,
    Presence, Product,
};
use super::session::SessionError;
pub use super::tls::{certificate_expiries_ms, certificate_expiry_ms};

// The former names, which programs of earlier versions use.
pub use self::{
    Permission as Right, certificate_expiries_ms as certificate_ends_ms,
    certificate_expiry_ms as certificate_end_ms,
};
use super::topology::Queue;
use super::{BusConfig, ListenerName, Protocol, amqp, nats};

/// A connection to a broker that is only used for inspection.
#[derive(Debug)]
pub struct Inspector(Client);

#[derive(Debug)]
enum Client {
    Amqp(Box<amqp::Inspector>),
    Nats(nats::Inspector),
}

/// Evaluates an expression with the value inside a [`Client`], whichever variant it is.
macro_rules! over_client {
    ($client:expr, $inner:ident => $expression:expr) => {
        match $client {
            Client::Amqp($inner) => $expression,
            Client::Nats($inner) => $expression,
        }
    };
}

impl Inspector {
    /// Connects and logs in; declares nothing.
    ///
    /// # Errors
    /// If the connection fails, or the broker is in-process.
    pub async fn connect(config: &BusConfig) -> Result<Self, InspectError> {
        let Some(url) = config.url.server() else {
            let reason = "a `memory:` bus has no broker to inspect";
            return Err(InspectError::Unreachable(reason.to_owned()));
        };
        Ok(Self(match url.protocol {
            Protocol::Amqp => Client::Amqp(Box::new(amqp::Inspector::connect(config, url).await?)),
            Protocol::Nats => Client::Nats(nats::Inspector::connect(config, url).await?),
        }))
    }

    /// The broker's certificate as DER; `None` without TLS. This makes a separate connection.
    ///
    /// # Errors
    /// When that connection fails.
    pub async fn certificate(config: &BusConfig) -> Result<Option<Vec<u8>>, InspectError> {
        let Some(access) = access(config).await else { return Ok(None) };
        Ok(greet(&access).await?.certificate)
    }

    /// The broker's software; `None` if it does not say. This makes a separate connection, and does
    /// not log in.
    ///
    /// # Errors
    /// When that connection fails.
    pub async fn product(config: &BusConfig) -> Result<Option<Product>, InspectError> {
        let Some(access) = access(config).await else { return Ok(None) };
        Ok(greet(&access).await?.product?)
    }

    /// If the URL has several hosts, lists those that do not respond, each with the reason. This
    /// connects to each host, and does not log in.
    pub async fn unreachable_hosts(config: &BusConfig) -> Vec<(String, String)> {
        let several = access(config).await.filter(|access| access.url.hosts.len() > 1);
        let Some(Access { url, tls }) = several else { return Vec::new() };
        let hosts = url.hosts.iter().map(async |host| {
            let url = ServerUrl { hosts: vec![host.clone()], ..url.clone() };
            let greeting = greet(&Access { url, tls: tls.clone() }).await;
            let error = greeting.and_then(|greeting| greeting.product).err()?;
            Some((host.to_string(), InspectError::from(error).to_string()))
        });
        join_all(hosts).await.into_iter().flatten().collect()
    }

    /// The former name of [`unreachable_hosts`](Self::unreachable_hosts).
    pub async fn silent_hosts(config: &BusConfig) -> Vec<(String, String)> {
        Self::unreachable_hosts(config).await
    }

    /// Every exchange, queue and stream (together, the *topology*), compared with what the services
    /// declare. NATS has no exchanges.
    ///
    /// # Errors
    /// When the connection breaks.
    pub async fn topology(&mut self) -> Result<Vec<PartState>, InspectError> {
        over_client!(&self.0, inspector => inspector.topology().await)
    }

    /// The problems that keep services from using or creating a part of the topology, for the parts
    /// that this user may see. RabbitMQ never has any, because services use its queues as they are.
    ///
    /// # Errors
    /// When the connection breaks.
    pub async fn faults(&mut self) -> Result<Vec<Fault>, InspectError> {
        match &self.0 {
            Client::Amqp(_) => Ok(Vec::new()),
            Client::Nats(inspector) => inspector.faults().await,
        }
    }

    /// Whether this NATS account has streams of other programs. AMQP cannot list queues.
    ///
    /// # Errors
    /// When the connection breaks, or the broker is RabbitMQ.
    #[doc(hidden)]
    pub async fn has_foreign_streams(&mut self) -> Result<bool, InspectError> {
        match &self.0 {
            Client::Amqp(_) => Err(InspectError::Refused("AMQP cannot list queues".to_owned())),
            Client::Nats(inspector) => inspector.has_foreign_streams().await,
        }
    }

    /// The state of the queue of the named `listener`.
    ///
    /// # Errors
    /// When the connection breaks.
    pub async fn named(&mut self, listener: &ListenerName) -> Result<PartState, InspectError> {
        over_client!(&self.0, inspector => inspector.named(listener).await)
    }

    /// The length of the queue of measures; `None` when the queue does not exist.
    ///
    /// # Errors
    /// When the connection breaks, or this user may not see the queue.
    pub async fn backlog(&mut self) -> Result<Option<Backlog>, InspectError> {
        over_client!(&self.0, inspector => inspector.backlog().await)
    }

    /// The length of the queue of rejected messages; `None` when it does not exist, or this user
    /// may not see it.
    ///
    /// # Errors
    /// When the connection breaks.
    pub async fn rejected_count(&mut self) -> Result<Option<u32>, InspectError> {
        over_client!(&self.0, inspector => inspector.rejected_count().await)
    }

    /// Whether this user may publish to the exchange. Permissions for individual routing keys are
    /// not checked. Those are the only kind that NATS has, so over NATS the result is always
    /// `Granted`.
    ///
    /// # Errors
    /// When the connection breaks.
    pub async fn may_publish(&mut self) -> Result<Permission, InspectError> {
        over_client!(&self.0, inspector => inspector.may_publish().await)
    }

    /// Whether published messages get through. While RabbitMQ blocks them, it responds to nothing
    /// else on this connection.
    ///
    /// # Errors
    /// When the connection breaks.
    pub async fn flow(&mut self) -> Result<Flow, InspectError> {
        over_client!(&self.0, inspector => inspector.flow().await)
    }

    /// Reads the last analyses of the stream and those that arrive within `time`, up to `max_count`
    /// in all.
    ///
    /// # Errors
    /// When the connection breaks.
    pub async fn glimpse(
        &mut self,
        time: Duration,
        max_count: usize,
    ) -> Result<Glimpse, InspectError> {
        over_client!(&self.0, inspector => inspector.read_end(Queue::Analyses, time, max_count).await)
    }

    /// Like [`glimpse`](Self::glimpse), for the stream of alerts.
    ///
    /// # Errors
    /// When the connection breaks.
    pub async fn glimpse_alerts(
        &mut self,
        time: Duration,
        max_count: usize,
    ) -> Result<Glimpse, InspectError> {
        over_client!(&self.0, inspector => inspector.read_end(Queue::Alerts, time, max_count).await)
    }

    /// Closes the connection, within a time limit.
    pub async fn close(self) {
        over_client!(self.0, inspector => inspector.close().await);
    }
}

async fn access(config: &BusConfig) -> Option<Access> {
    Some(config.files.access(config.url.server()?, &config.tls).await)
}

async fn greet(access: &Access) -> Result<Greeting, SessionError> {
    match access.url.protocol {
        Protocol::Amqp => amqp::greet(access).await,
        Protocol::Nats => nats::greet(access).await,
    }
}
