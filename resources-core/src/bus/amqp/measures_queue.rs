//! Changes the type of the queue of measures while trackers and analyzers use it.
//!
//! A quorum queue syncs every measure to disk. On a single node that saves nothing, because the
//! stream does not sync the analysis. So a hub gives its own RabbitMQ a classic queue instead.
//!
//! RabbitMQ can neither convert nor rename a queue. New measures therefore wait in a *holding
//! queue* while the analyzers empty the old one, and are published again once it is replaced. At
//! every step each measure is in a durable queue, so the next call finishes an interrupted change.

use lapin::options::{
    BasicAckOptions, BasicGetOptions, BasicPublishOptions, ConfirmSelectOptions, QueueBindOptions,
    QueueDeclareOptions, QueueDeleteOptions,
};
use lapin::types::FieldTable;
use lapin::{Channel, Confirmation};
use resources_model::contract::Kind;

use super::declare::{classic_measures_arguments, declare, quorum_measures_arguments};
use super::inspect::{Inspector, broken};
use super::publisher::DELIVERY_MODE_PERSISTENT;
use crate::bus::BusConfig;
use crate::bus::findings::InspectError;

/// How many held measures are published again before their confirms are awaited.
const BATCH: usize = 256;

/// A type of RabbitMQ queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum QueueType {
    /// It is on one node, and writes little.
    Classic,
    /// It has replicas in a cluster, and syncs every message.
    Quorum,
}

/// A connection for managing RabbitMQ's queue of measures.
#[derive(Debug)]
pub struct MeasuresQueue(Inspector);

impl MeasuresQueue {
    /// Connects, and declares nothing.
    ///
    /// # Errors
    /// If the broker is no RabbitMQ, or the connection fails.
    pub async fn connect(config: &BusConfig) -> Result<Self, InspectError> {
        let no_server = || InspectError::Unreachable("a `memory:` bus has no RabbitMQ".to_owned());
        Inspector::connect(config, config.url.server().ok_or_else(no_server)?).await.map(Self)
    }

    /// Whether the queue has this type and our arguments. An operator's queue has other arguments.
    ///
    /// # Errors
    /// When the connection breaks.
    pub async fn is(&self, kind: QueueType) -> Result<bool, InspectError> {
        self.0.has_measures(&self.arguments(kind)).await
    }

    /// Creates a missing queue with this type. An existing queue is left as it is.
    ///
    /// # Errors
    /// When the connection breaks.
    pub async fn create(&self, kind: QueueType) -> Result<(), InspectError> {
        self.0.declare(&self.0.names.measures(), Some(&self.arguments(kind)), false).await.map(drop)
    }

    /// Routes new measures into the holding queue, until [`release`](Self::release).
    ///
    /// # Errors
    /// When the broker refuses that, or the connection breaks.
    pub async fn hold(&self) -> Result<(), InspectError> {
        let (channel, name) = (self.0.channel().await?, self.holding_queue());
        let (exchange, key) = (self.0.names.exchange().into(), Kind::Measure.pattern().into());
        let held = async {
            self.declare_holding_queue(&channel).await?;
            let (options, arguments) = (QueueBindOptions::default(), FieldTable::default());
            channel.queue_bind(name.as_str().into(), exchange, key, options, arguments).await?;
            // A service that connects binds it again, which only causes duplicates.
            self.unbind(&channel, &self.0.names.measures()).await
        };
        held.await.map_err(broken)
    }

    /// Replaces the queue, which must have been empty at some time since [`hold`](Self::hold). A
    /// service that connects at this moment may create a quorum queue first.
    ///
    /// # Errors
    /// When the broker refuses that, or the connection breaks.
    pub async fn replace(&self, kind: QueueType) -> Result<(), InspectError> {
        let (channel, name) = (self.0.channel().await?, self.0.names.measures());
        let options = QueueDeleteOptions::default();
        channel.queue_delete(name.as_str().into(), options).await.map_err(broken)?;
        self.create(kind).await
    }

    /// Declares all exchanges, queues and bindings, as a service does.
    ///
    /// # Errors
    /// When the connection breaks.
    pub async fn declare_missing(&self) -> Result<(), InspectError> {
        Ok(declare(&self.0.connection, &self.0.names).await?)
    }

    /// Routes new measures into their queue, and moves the held ones there, if there are any.
    ///
    /// # Errors
    /// When the broker does not accept them, or the connection breaks.
    pub async fn release(&self) -> Result<(), InspectError> {
        self.declare_missing().await?;
        let (channel, name) = (self.0.channel().await?, self.holding_queue());
        // Asking whether the queue exists would make RabbitMQ log an error at each start.
        self.declare_holding_queue(&channel).await.map_err(broken)?;
        self.unbind(&channel, &name).await.map_err(broken)?;
        channel.confirm_select(ConfirmSelectOptions::default()).await.map_err(broken)?;
        while self.move_batch(&channel).await? > 0 {}
        let if_empty = QueueDeleteOptions { if_empty: true, ..Default::default() };
        channel.queue_delete(name.as_str().into(), if_empty).await.map(drop).map_err(broken)
    }

    /// Publishes the next held measures again, and returns their number.
    async fn move_batch(&self, channel: &Channel) -> Result<usize, InspectError> {
        let (name, mut in_flight) = (self.holding_queue(), Vec::new());
        let next = || channel.basic_get(name.as_str().into(), BasicGetOptions::default());
        while in_flight.len() < BATCH
            && let Some(held) = next().await.map_err(broken)?
        {
            let confirm = channel.basic_publish(
                self.0.names.exchange().into(),
                held.routing_key.clone(),
                BasicPublishOptions::default(),
                &held.data,
                held.properties.clone().with_delivery_mode(DELIVERY_MODE_PERSISTENT),
            );
            in_flight.push((confirm.await.map_err(broken)?, held.delivery_tag));
        }
        let count = in_flight.len();
        for (confirm, tag) in in_flight {
            let Confirmation::Ack(_) = confirm.await.map_err(broken)? else {
                return Err(InspectError::Refused("the broker accepts no measures".to_owned()));
            };
            channel.basic_ack(tag, BasicAckOptions::default()).await.map_err(broken)?;
        }
        Ok(count)
    }

    /// Closes the connection, within a time limit.
    pub async fn close(self) {
        self.0.close().await;
    }

    async fn declare_holding_queue(&self, channel: &Channel) -> lapin::Result<()> {
        let durable = QueueDeclareOptions { durable: true, ..Default::default() };
        let arguments = self.arguments(QueueType::Classic);
        channel.queue_declare(self.holding_queue().into(), durable, arguments).await.map(drop)
    }

    async fn unbind(&self, channel: &Channel, queue: &str) -> lapin::Result<()> {
        let (exchange, key) = (self.0.names.exchange().into(), Kind::Measure.pattern().into());
        channel.queue_unbind(queue.into(), exchange, key, FieldTable::default()).await
    }

    fn holding_queue(&self) -> String {
        format!("{}.held", self.0.names.exchange())
    }

    fn arguments(&self, kind: QueueType) -> FieldTable {
        match kind {
            QueueType::Classic => classic_measures_arguments(&self.0.names),
            QueueType::Quorum => quorum_measures_arguments(&self.0.names),
        }
    }
}
