//! Controls the broker of a run, RabbitMQ or NATS, and causes the faults that apply to both.

mod nats;
mod rabbitmq;

use std::time::Duration;

use resources_core::test_support::Proxy;

use self::nats::Server;
use self::rabbitmq::Nodes;
use crate::settings::BrokerKind;

#[derive(Debug)]
pub(crate) enum Broker {
    RabbitMq(Nodes),
    Nats(Server),
}

impl Broker {
    /// Starts a broker of this many nodes.
    pub(crate) async fn start(kind: BrokerKind, nodes: usize) -> Self {
        match kind {
            BrokerKind::RabbitMq => Self::RabbitMq(Nodes::start(nodes).await),
            BrokerKind::Nats => {
                assert_eq!(nodes, 1, "only RabbitMQ runs as a cluster here: unset CHAOS_BROKER");
                Self::Nats(Server::start().await)
            }
        }
    }

    /// For the faults that only RabbitMQ has.
    pub(crate) fn rabbitmq(&mut self) -> &mut Nodes {
        let Self::RabbitMq(nodes) = self else { panic!("the broker is not RabbitMQ") };
        nodes
    }

    /// For the faults that only NATS has.
    pub(crate) fn nats(&mut self) -> &mut Server {
        let Self::Nats(server) = self else { panic!("the broker is not NATS") };
        server
    }

    /// The port of the first node.
    pub(crate) fn port(&self) -> u16 {
        match self {
            Self::RabbitMq(nodes) => nodes.port(),
            Self::Nats(server) => server.port(),
        }
    }

    /// URL of all nodes, without any proxy.
    pub(crate) fn url(&self) -> String {
        match self {
            Self::RabbitMq(nodes) => nodes.url(),
            Self::Nats(server) => nats::url_at(server.port()),
        }
    }

    /// URL of the broker behind `proxy`.
    pub(crate) fn url_behind(&self, proxy: &Proxy) -> String {
        match self {
            Self::RabbitMq(_) => proxy.url(""),
            Self::Nats(_) => nats::url_at(proxy.port()),
        }
    }

    /// Waits until the broker's declarations are on disk, so that it can be killed. NATS writes
    /// them before it responds.
    pub(crate) async fn settle(&mut self) {
        if let Self::RabbitMq(nodes) = self {
            nodes.settle().await;
        }
    }

    /// Kills every node with SIGKILL, and restarts it with the same data after `time`.
    pub(crate) async fn be_down_for(&mut self, time: Duration) {
        match self {
            Self::RabbitMq(nodes) => nodes.be_down_for(time).await,
            Self::Nats(server) => server.be_down_for(time).await,
        }
    }

    /// How often it was killed.
    pub(crate) const fn kills(&self) -> u32 {
        match self {
            Self::RabbitMq(nodes) => nodes.kills,
            Self::Nats(server) => server.kills,
        }
    }

    /// Closes every connection, as an operator would.
    pub(crate) async fn close_connections(&mut self) {
        match self {
            Self::RabbitMq(nodes) => nodes.close_connections().await,
            Self::Nats(server) => server.close_connections().await,
        }
    }

    /// The number of messages in the queue `measures` or `rejected`, including delivered but
    /// unacknowledged ones.
    pub(crate) async fn messages(&mut self, queue: &str) -> u64 {
        match self {
            Self::RabbitMq(nodes) => nodes.messages(&format!("resources.{queue}")).await,
            Self::Nats(server) => server.messages(&format!("resources_{queue}")).await,
        }
    }
}

async fn on_thread<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    tokio::task::spawn_blocking(work).await.expect("the work does not panic")
}
