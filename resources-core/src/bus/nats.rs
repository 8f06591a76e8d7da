//! Implements the transport for NATS with JetStream. No other module uses async-nats.
//!
//! Only the library's core client is used. The library's JetStream client would reconnect and
//! recreate consumers by itself, but here that is the job of the module `session`.

mod api;
mod buffer;
mod connection;
mod consume;
mod consumers;
mod declare;
mod events;
mod greeting;
mod headers;
mod inspect;
mod listener;
mod live;
mod login;
mod publisher;
mod pull;
mod rewind;
mod routes;
mod server;
mod store;
mod stream;
mod subjects;
mod subscription;
mod tls;
mod wildcards;

use std::net::SocketAddr;
use std::num::NonZeroU16;

use futures_util::{FutureExt as _, Stream};

pub(super) use greeting::greet;
pub(super) use inspect::Inspector;
pub use login::inbox_prefix;
pub(super) use publisher::Publisher;
pub use server::NatsServer;
pub(super) use subscription::Subscription;

use self::connection::Connection;
use super::broker_url::ServerUrl;
use super::remote::Client;
use super::session::{Connector, Event, Links, SessionError};
use super::{BusConfig, Source};

/// Connects to the broker of a bus.
#[derive(Debug, Clone)]
pub(super) struct Nats {
    pub(super) config: BusConfig,
    pub(super) url: ServerUrl,
}

impl Client for Nats {
    type Publisher = Publisher;
    type Subscription = Subscription;

    fn publisher(links: &Links<Self>, reports_refusals: bool) -> Publisher {
        Publisher::start(links, reports_refusals)
    }

    fn subscription(links: &Links<Self>, source: Source, prefetch: NonZeroU16) -> Subscription {
        Subscription::start(links, source, prefetch)
    }
}

impl Connector for Nats {
    type Connection = Connection;

    fn broker(&self) -> String {
        self.url.to_string()
    }

    async fn connect(
        &self,
        purpose: &'static str,
        _node: &mut Option<SocketAddr>,
    ) -> Result<Connection, SessionError> {
        let connection = Connection::open(&self.config, &self.url, purpose).await?;
        let may_declare = declare::declare(&connection, self.url.replicas).await?;
        Ok(connection.with_may_declare(may_declare))
    }

    fn events(connection: &Connection) -> impl Stream<Item = Event> + Send {
        connection.ended().map(Event::Broken).into_stream()
    }

    async fn close(connection: &Connection) {
        connection.end(SessionError::unreachable("the connection was closed"));
    }
}
