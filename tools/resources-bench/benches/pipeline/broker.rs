//! Gives the benchmarks one interface to RabbitMQ and NATS, to prepare, inspect and clean up the
//! queues of an exchange.

use std::time::{Duration, Instant};

use resources_core::test_support::{Nats, RabbitMq};

use crate::{amqp, nats};

pub(crate) enum Broker {
    RabbitMq(RabbitMq),
    Nats(Nats),
}

/// A message, and when it arrived.
pub(crate) struct Arrival {
    pub(crate) at: Instant,
    pub(crate) body: Vec<u8>,
}

/// Reads the analyses of a new exchange.
pub(crate) enum Reader {
    /// Boxed, as it is larger than the other.
    Amqp(Box<amqp::Reader>),
    Nats(nats::Reader),
}

impl Broker {
    /// Attaches to a running `node`, and leaves it running when dropped.
    pub(crate) fn of(node: &RabbitMq) -> Self {
        Self::RabbitMq(RabbitMq::attach(node.dir()))
    }

    pub(crate) fn url(&self) -> String {
        match self {
            Self::RabbitMq(node) => node.url(),
            Self::Nats(server) => server.url(),
        }
    }

    pub(crate) fn process_id(&self) -> u32 {
        match self {
            Self::RabbitMq(node) => node.process_id(),
            Self::Nats(server) => server.process_id(),
        }
    }

    /// Declares what a bare forwarder needs besides what every bus declares.
    pub(crate) async fn prepare(&self, exchange: &str) -> anyhow::Result<()> {
        match self {
            Self::RabbitMq(_) => Ok(()),
            Self::Nats(server) => nats::declare_consumer(&server.url(), exchange).await,
        }
    }

    /// Waits until a program receives measures.
    pub(crate) async fn wait_for_consumer(&self, exchange: &str) -> anyhow::Result<()> {
        match self {
            Self::RabbitMq(node) => {
                amqp::wait_for_consumer(&node.url(), &amqp::names(exchange)?.measures()).await
            }
            Self::Nats(server) => nats::wait_for_consumer(&server.url(), exchange).await,
        }
    }

    /// Waits until `count` measures are queued.
    pub(crate) async fn wait_for_messages(
        &self,
        exchange: &str,
        count: usize,
    ) -> anyhow::Result<()> {
        match self {
            Self::RabbitMq(node) => {
                amqp::wait_for_messages(&node.url(), &amqp::names(exchange)?.measures(), count)
                    .await
            }
            Self::Nats(server) => nats::wait_for_messages(&server.url(), exchange, count).await,
        }
    }

    pub(crate) async fn reader(&self, exchange: &str) -> anyhow::Result<Reader> {
        Ok(match self {
            Self::RabbitMq(node) => {
                let reader = amqp::Reader::open(&node.url(), exchange).await?;
                Reader::Amqp(Box::new(reader))
            }
            Self::Nats(server) => Reader::Nats(nats::Reader::open(&server.url(), exchange).await?),
        })
    }

    /// Deletes the queues and streams of `exchange`.
    pub(crate) async fn remove(&self, exchange: &str) -> anyhow::Result<()> {
        match self {
            Self::RabbitMq(node) => amqp::remove(&node.url(), exchange).await,
            Self::Nats(server) => nats::remove(&server.url(), exchange).await,
        }
    }
}

impl Reader {
    /// Returns the first `count` analyses, or fewer if `max_wait` passes first.
    pub(crate) async fn take(
        self,
        count: usize,
        max_wait: Duration,
    ) -> anyhow::Result<Vec<Arrival>> {
        match self {
            Self::Amqp(mut reader) => reader.take(count, max_wait).await,
            Self::Nats(reader) => reader.take(count, max_wait).await,
        }
    }
}
