//! Inspects a RabbitMQ broker without changing it.

use std::pin::pin;
use std::time::Duration;

use futures_util::StreamExt as _;
use lapin::options::{
    BasicConsumeOptions, BasicPublishOptions, BasicQosOptions, ConfirmSelectOptions,
    ExchangeDeclareOptions, ExchangeUnbindOptions, QueueDeclareOptions,
};
use lapin::protocol::{AMQPErrorKind, AMQPSoftError};
use lapin::types::{FieldTable, ShortString};
use lapin::{BasicProperties, Channel, Connection, Event};
use resources_model::clock::now_ms;
use tokio::time::{Instant, timeout, timeout_at};

use super::connect::{connect, protocol_error, reason};
use super::declare::{
    classic_measures_arguments, declare_exchange, named_arguments, queues, table, text,
};
use super::delivery::received;
use crate::bus::broker_url::ServerUrl;
use crate::bus::findings::{
    Backlog, Declaration, Flow, Glimpse, InspectError, Part, PartState, Permission, Presence,
};
use crate::bus::session::SessionError;
use crate::bus::settings::BusConfig;
use crate::bus::topology::{ListenerName, Names, Queue};

/// The key of a binding that does not exist. `may_publish` tests a permission by asking the broker
/// to delete that binding.
const NO_BINDING: &str = "resources.inspect.no-such-binding";

/// The exchange for the probe message of [`Inspector::flow`]. Every broker has it, and none of our
/// queues is bound to it.
const PROBE_EXCHANGE: &str = "amq.direct";

/// The key of the probe message.
const PROBE_KEY: &str = "resources.probe";

/// How long closing the connection may take.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);

/// A connection that is only used for inspection.
#[derive(Debug)]
pub(in crate::bus) struct Inspector {
    pub(super) connection: Connection,
    pub(super) names: Names,
}

/// The broker's response to a request that it may refuse.
pub(super) enum BrokerResponse<T> {
    Done(T),
    /// Refused with this code and message. The channel is then closed.
    Refused(AMQPSoftError, String),
}

impl Inspector {
    pub(in crate::bus) async fn connect(
        config: &BusConfig,
        url: &ServerUrl,
    ) -> Result<Self, InspectError> {
        let mut node = None;
        let mut other_hosts = url.hosts.len() - 1;
        let connection = loop {
            match connect(config, url, "inspecting", &mut node).await {
                Err(SessionError::Unreachable(_)) if other_hosts > 0 => other_hosts -= 1,
                connected => break connected?,
            }
        };
        Ok(Self { connection, names: config.names.clone() })
    }

    /// The state of every part of the topology. A passive declare shows whether a part exists. An
    /// existing part is then declared again, which only makes the broker compare the arguments.
    pub(in crate::bus) async fn topology(&self) -> Result<Vec<PartState>, InspectError> {
        let (exchange, rejected) = (self.names.exchange().to_owned(), self.names.rejected());
        let mut parts = vec![
            self.part(Part::Exchange, exchange, None).await?,
            self.part(Part::RejectedExchange, rejected, None).await?,
        ];
        let classic = classic_measures_arguments(&self.names);
        for (queue, name, arguments) in queues(&self.names) {
            let is_classic = queue == Queue::Measures && self.has_measures(&classic).await?;
            let arguments = if is_classic { &classic } else { &arguments };
            parts.push(self.part(queue.into(), name, Some(arguments)).await?);
        }
        Ok(parts)
    }

    /// Whether the queue of measures exists with these `arguments`.
    pub(super) async fn has_measures(&self, arguments: &FieldTable) -> Result<bool, InspectError> {
        let state = self.part(Part::Measures, self.names.measures(), Some(arguments)).await?;
        Ok(matches!(state.presence, Presence::There { declaration: Declaration::Same, .. }))
    }

    pub(in crate::bus) async fn named(
        &self,
        listener: &ListenerName,
    ) -> Result<PartState, InspectError> {
        let arguments = named_arguments(&self.names);
        self.part(Part::Named, self.names.on(listener), Some(&arguments)).await
    }

    /// The state of a queue with `queue_arguments`, or of an exchange if they are `None`.
    async fn part(
        &self,
        part: Part,
        name: String,
        queue_arguments: Option<&FieldTable>,
    ) -> Result<PartState, InspectError> {
        let presence = match self.declare(&name, queue_arguments, true).await? {
            BrokerResponse::Done((messages, consumers)) => {
                let declaration = match self.declare(&name, queue_arguments, false).await? {
                    BrokerResponse::Done(_) => Declaration::Same,
                    BrokerResponse::Refused(AMQPSoftError::ACCESSREFUSED, reason) => {
                        Declaration::Forbidden(reason)
                    }
                    BrokerResponse::Refused(_, reason) => Declaration::Different(reason),
                };
                Presence::There { messages, consumers, declaration }
            }
            BrokerResponse::Refused(AMQPSoftError::NOTFOUND, _) => Presence::Missing,
            BrokerResponse::Refused(_, reason) => Presence::Hidden(reason),
        };
        Ok(PartState { part, name, presence })
    }

    /// Declares a queue with `queue_arguments`, or an exchange if they are `None`. With `passive`,
    /// only checks that it exists. Returns a queue's numbers of messages and consumers.
    pub(super) async fn declare(
        &self,
        name: &str,
        queue_arguments: Option<&FieldTable>,
        passive: bool,
    ) -> Result<BrokerResponse<(u32, u32)>, InspectError> {
        let channel = self.channel().await?;
        let declared = if let Some(arguments) = queue_arguments {
            let options = QueueDeclareOptions { passive, durable: true, ..Default::default() };
            let queue = channel.queue_declare(name.into(), options, arguments.clone()).await;
            queue.map(|queue| (queue.message_count(), queue.consumer_count()))
        } else {
            let options = ExchangeDeclareOptions { passive, durable: true, ..Default::default() };
            declare_exchange(&channel, name, options).await.map(|()| (0, 0))
        };
        if declared.is_ok() {
            // A refusal closes the channel, but after a success it would stay open.
            channel.close(200, "OK".into()).await.map_err(broken)?;
        }
        to_response(declared)
    }

    pub(in crate::bus) async fn backlog(&self) -> Result<Option<Backlog>, InspectError> {
        match self.declare(&self.names.measures(), Some(&FieldTable::default()), true).await? {
            BrokerResponse::Done((measures, consumers)) => {
                Ok(Some(Backlog { measures, consumers }))
            }
            BrokerResponse::Refused(AMQPSoftError::NOTFOUND, _) => Ok(None),
            BrokerResponse::Refused(_, reason) => Err(InspectError::Refused(reason)),
        }
    }

    pub(in crate::bus) async fn rejected_count(&self) -> Result<Option<u32>, InspectError> {
        match self.declare(&self.names.rejected(), Some(&FieldTable::default()), true).await? {
            BrokerResponse::Done((messages, _)) => Ok(Some(messages)),
            BrokerResponse::Refused(..) => Ok(None),
        }
    }

    /// Whether this user may publish to the exchange. To find out, this deletes a binding that does
    /// not exist, which needs the same permission. Permissions for individual routing keys are not
    /// checked.
    pub(in crate::bus) async fn may_publish(&self) -> Result<Permission, InspectError> {
        let (exchange, rejected) = (self.names.exchange(), self.names.rejected());
        let channel = self.channel().await?;
        // The broker checks write permission on `exchange` before read permission on `rejected`,
        // and its refusal names the exchange that it concerns. Only a refusal that names `exchange`
        // matters here.
        let unbound = channel.exchange_unbind(
            exchange.into(),
            rejected.as_str().into(),
            NO_BINDING.into(),
            ExchangeUnbindOptions::default(),
            FieldTable::default(),
        );
        Ok(match to_response(unbound.await)? {
            BrokerResponse::Refused(AMQPSoftError::ACCESSREFUSED, reason)
                if reason.contains(&format!("'{exchange}'")) =>
            {
                Permission::Denied(reason)
            }
            _ => Permission::Granted,
        })
    }

    /// Whether published messages get through. The broker reports an alarm only to connections that
    /// publish, so this publishes `{}` with the key `resources.probe` to the exchange `amq.direct`,
    /// where no queue receives it. While that message is blocked, the broker responds to nothing
    /// else on this connection.
    pub(in crate::bus) async fn flow(&self) -> Result<Flow, InspectError> {
        let mut events = pin!(self.connection.events_listener());
        let publishing = async {
            let channel = self.channel().await?;
            let published = async {
                channel.confirm_select(ConfirmSelectOptions::default()).await?;
                let confirm = channel.basic_publish(
                    PROBE_EXCHANGE.into(),
                    PROBE_KEY.into(),
                    BasicPublishOptions::default(),
                    b"{}",
                    BasicProperties::default(),
                );
                confirm.await?.await
            };
            Ok(match to_response(published.await)? {
                BrokerResponse::Done(_) => Flow::Free,
                BrokerResponse::Refused(AMQPSoftError::ACCESSREFUSED, reason) => {
                    Flow::Denied(reason)
                }
                BrokerResponse::Refused(_, reason) => {
                    return Err(InspectError::Unreachable(reason));
                }
            })
        };
        let held_back = async {
            while let Some(event) = events.next().await {
                if let Event::ConnectionBlocked(reason) = event {
                    return reason;
                }
            }
            std::future::pending().await
        };
        tokio::select! {
            flow = publishing => flow,
            reason = held_back => Ok(Flow::HeldBack(reason)),
        }
    }

    /// Reads the last messages of a stream and those that arrive within `time`, up to `max_count`
    /// in all.
    pub(in crate::bus) async fn read_end(
        &self,
        queue: Queue,
        time: Duration,
        max_count: usize,
    ) -> Result<Glimpse, InspectError> {
        let stream =
            if queue == Queue::Alerts { self.names.alerts() } else { self.names.analyses() };
        let deadline = Instant::now() + time;
        let channel = self.channel().await?;
        // The broker sends at most `prefetch` unacknowledged messages. This function acknowledges
        // none, so it gets no more than that in total.
        let prefetch = u16::try_from(max_count).unwrap_or(u16::MAX);
        channel.basic_qos(prefetch, BasicQosOptions::default()).await.map_err(broken)?;
        let consumer = channel.basic_consume(
            stream.as_str().into(),
            ShortString::default(),
            BasicConsumeOptions::default(),
            table([("x-stream-offset", text("last"))]),
        );
        let mut consumer = match to_response(consumer.await)? {
            BrokerResponse::Done(consumer) => consumer,
            BrokerResponse::Refused(_, reason) => return Ok(Glimpse::Denied(reason)),
        };
        let mut seen = Vec::new();
        while seen.len() < max_count
            && let Ok(Some(Ok(delivery))) = timeout_at(deadline, consumer.next()).await
        {
            seen.push((now_ms(), received(0, delivery)));
        }
        Ok(Glimpse::Seen(seen))
    }

    pub(in crate::bus) async fn close(self) {
        if timeout(CLOSE_TIMEOUT, self.connection.close(200, "OK".into())).await.is_err() {
            tracing::debug!("the broker did not answer the close");
        }
    }

    /// Opens a new channel. Each request needs its own, because a refusal closes the channel.
    pub(super) async fn channel(&self) -> Result<Channel, InspectError> {
        self.connection.create_channel().await.map_err(broken)
    }
}

pub(super) fn broken(error: lapin::Error) -> InspectError {
    SessionError::from(error).into()
}

/// Separates the refusal of one request from a broken connection.
fn to_response<T>(outcome: lapin::Result<T>) -> Result<BrokerResponse<T>, InspectError> {
    match outcome {
        Ok(done) => Ok(BrokerResponse::Done(done)),
        Err(error) => match protocol_error(&error) {
            Some(AMQPErrorKind::Soft(code)) => {
                Ok(BrokerResponse::Refused(code.clone(), reason(&error)))
            }
            _ => Err(broken(error)),
        },
    }
}
