//! Implements the part of a bus that RabbitMQ and NATS share: it owns the links (supervised
//! connections) to an external broker, and starts publishers and subscriptions on them.

use std::fmt::Debug;
use std::num::NonZeroU16;
use std::sync::{Arc, OnceLock};

use tokio::sync::watch;

use super::session::{Connector, Links};
use super::{Link, Source};

/// How a transport publishes and receives over its links.
pub(super) trait Client: Connector + Clone {
    type Publisher: Debug + Clone;
    type Subscription;

    /// Starts a link that publishes. With `reports_refusals` a refused message does not break it.
    fn publisher(links: &Links<Self>, reports_refusals: bool) -> Self::Publisher;

    /// Starts a link that receives from `source`.
    fn subscription(
        links: &Links<Self>,
        source: Source,
        prefetch: NonZeroU16,
    ) -> Self::Subscription;
}

#[derive(Debug, Clone)]
pub(super) struct Bus<C: Client> {
    links: Links<C>,
    publisher: Arc<OnceLock<C::Publisher>>,
    isolated_publisher: Arc<OnceLock<C::Publisher>>,
}

impl<C: Client> Bus<C> {
    pub(super) fn new(connector: C) -> Self {
        Self {
            links: Links::new(connector),
            publisher: Arc::default(),
            isolated_publisher: Arc::default(),
        }
    }

    pub(super) fn publisher(&self) -> C::Publisher {
        self.publisher.get_or_init(|| C::publisher(&self.links, false)).clone()
    }

    pub(super) fn isolated_publisher(&self) -> C::Publisher {
        self.isolated_publisher.get_or_init(|| C::publisher(&self.links.isolated(), true)).clone()
    }

    pub(super) fn isolated(&self) -> Self {
        Self { links: self.links.isolated(), ..self.clone() }
    }

    pub(super) fn subscribe(&self, source: Source, prefetch: NonZeroU16) -> C::Subscription {
        C::subscription(&self.links, source, prefetch)
    }

    pub(super) fn link(&self) -> watch::Receiver<Link> {
        self.links.worst()
    }

    pub(super) fn connector(&self) -> &C {
        &self.links.connector
    }

    pub(super) async fn close(&self) {
        self.links.close().await;
    }
}
