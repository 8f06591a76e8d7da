//! Implements the RabbitMQ transport. No other module uses lapin.
//!
//! Publishing has one connection, and each subscription has another. During a memory or disk alarm
//! the broker stops reading from connections that publish, and that must not block
//! acknowledgements.

mod confirms;
mod connect;
mod consume;
mod declare;
mod delivery;
pub(crate) mod frames;
mod inspect;
mod measures_queue;
mod publisher;
mod socket;
mod subscription;

use std::future::ready;
use std::net::SocketAddr;
use std::num::NonZeroU16;

use futures_util::{Stream, StreamExt as _};
use lapin::Connection;

pub(super) use connect::greet;
pub(super) use inspect::Inspector;
pub use measures_queue::{MeasuresQueue, QueueType};
pub(super) use publisher::Publisher;
pub(super) use subscription::Subscription;

use super::broker_url::ServerUrl;
use super::remote::Client;
use super::session::{Connector, Event, Links, SessionError};
use super::{BusConfig, Source};

/// Connects to the broker of a bus.
#[derive(Debug, Clone)]
pub(super) struct RabbitMq {
    pub(super) config: BusConfig,
    pub(super) url: ServerUrl,
}

impl Client for RabbitMq {
    type Publisher = Publisher;
    type Subscription = Subscription;

    fn publisher(links: &Links<Self>, reports_refusals: bool) -> Publisher {
        Publisher::start(links, reports_refusals)
    }

    fn subscription(links: &Links<Self>, source: Source, prefetch: NonZeroU16) -> Subscription {
        Subscription::start(links, source, prefetch)
    }
}

impl Connector for RabbitMq {
    type Connection = Connection;

    fn broker(&self) -> String {
        self.url.to_string()
    }

    async fn connect(
        &self,
        purpose: &'static str,
        node: &mut Option<SocketAddr>,
    ) -> Result<Connection, SessionError> {
        let connection = connect::connect(&self.config, &self.url, purpose, node).await?;
        declare::declare(&connection, &self.config.names).await?;
        Ok(connection)
    }

    fn events(connection: &Connection) -> impl Stream<Item = Event> + Send {
        let status = connection.status();
        connection.events_listener().filter_map(move |event| {
            ready(match event {
                lapin::Event::ConnectionBlocked(reason) => Some(Event::Blocked(reason)),
                lapin::Event::ConnectionUnblocked => Some(Event::Unblocked),
                lapin::Event::Error(error) => Some(match SessionError::from(error) {
                    // A refusal closes only its channel.
                    SessionError::Refused(reason) if status.connected() => Event::Refused(reason),
                    error => Event::Broken(error),
                }),
                _ => None,
            })
        })
    }

    async fn close(connection: &Connection) {
        if let Err(error) = connection.close(200, "OK".into()).await {
            tracing::debug!(reason = connect::reason(&error), "the connection was closed before");
        }
    }
}
