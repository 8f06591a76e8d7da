//! Inspects a NATS server without changing it.
//!
//! The server tells clients neither its storage limit nor that its store is full. To find out, this
//! publishes an event for a listener that cannot exist, and requests an invalid stream. Neither
//! stores anything.

mod faults;
mod flow;

use std::future::poll_fn;
use std::time::Duration;

use humantime::parse_rfc3339;
use resources_model::clock::now_ms;
use resources_model::remedy;
use serde_json::Value;
use tokio::time::{Instant, timeout_at};

use super::api::{self, ApiError, ConsumerInfo, no_jetstream_reason};
use super::connection::Connection;
use super::consumers::{ACK_WAIT, ANALYZERS};
use super::stream::{self, Begin};
use super::subjects::{Stream, consumer_name, stored_key};
use super::{declare, headers};
use crate::bus::broker_url::ServerUrl;
use crate::bus::findings::{
    Backlog, Declaration, Fault, Flow, Glimpse, InspectError, Part, PartState, Permission, Presence,
};
use crate::bus::session::SessionError;
use crate::bus::topology::Queue;
use crate::bus::{BusConfig, ListenerName};

#[derive(Debug)]
pub(in crate::bus) struct Inspector {
    connection: Connection,
    /// The number of replicas that each stream should have.
    replicas: u8,
}

impl From<Stream> for Part {
    fn from(stream: Stream) -> Self {
        match stream {
            Stream::Common(queue) => queue.into(),
            Stream::Events => Self::Named,
        }
    }
}

impl From<ApiError> for InspectError {
    fn from(error: ApiError) -> Self {
        SessionError::from(error).into()
    }
}

impl Inspector {
    pub(in crate::bus) async fn connect(
        config: &BusConfig,
        url: &ServerUrl,
    ) -> Result<Self, InspectError> {
        let connection = Connection::open(config, url, "inspecting").await?;
        // Send one request now, to detect a missing permission for the inbox, or a server without
        // JetStream. `has_jetstream` alone cannot decide that, because a server without JetStream
        // may forward requests to another server that has it.
        match api::run(&connection, "INFO", &Value::Null).await {
            Err(ApiError::Denied(_)) if !connection.has_jetstream() => {
                Err(InspectError::Refused(no_jetstream_reason()))
            }
            Err(ApiError::Session(error)) => Err(error.into()),
            _ => Ok(Self { replicas: declare::replicas(&connection, url.replicas), connection }),
        }
    }

    pub(in crate::bus) async fn topology(&self) -> Result<Vec<PartState>, InspectError> {
        let mut parts = Vec::new();
        for stream in Stream::ALL {
            let name = stream.name(self.connection.names());
            let presence = hidden_if_denied(self.presence(stream).await)?;
            parts.push(PartState { part: stream.into(), name, presence });
        }
        Ok(parts)
    }

    pub(in crate::bus) async fn faults(&self) -> Result<Vec<Fault>, InspectError> {
        Ok(faults::find(&self.connection).await?)
    }

    pub(in crate::bus) async fn has_foreign_streams(&self) -> Result<bool, InspectError> {
        let ours = Stream::ALL.map(|stream| stream.name(self.connection.names()));
        let all = api::streams_taking(&self.connection, ">").await?;
        Ok(all.iter().any(|name| !ours.contains(name)))
    }

    async fn presence(&self, stream: Stream) -> Result<Presence, ApiError> {
        let names = self.connection.names();
        let Some(found) = api::stream(&self.connection, &stream.name(names)).await? else {
            return Ok(Presence::Missing);
        };
        let mut wanted = declare::config(stream, names);
        if found.config["max_bytes"] != wanted["max_bytes"] {
            declare::fit_to_account(&self.connection, &mut wanted).await;
        }
        let replicas = found.config["num_replicas"].as_u64().filter(|n| *n < self.replicas.into());
        let difference = declare::fault(&wanted, &found.config)
            .or_else(|| {
                let (found, wanted) = (replicas?, self.replicas);
                let cause = format!(
                    "has num_replicas {found} instead of {wanted}, so the loss of a node can \
                     stop it"
                );
                Some(remedy::join(&cause, &declare::more_replicas(&stream.name(names), wanted)))
            })
            .or_else(|| declare::other_limit(&wanted, &found.config));
        let (messages, consumers) = match stream {
            Stream::MEASURES => self.load().await?.unwrap_or_default(),
            Stream::ANALYSES | Stream::ALERTS => (0, 0),
            Stream::REJECTED | Stream::Events => (count(found.state.messages), 0),
        };
        let difference = difference.map(|difference| format!("it {difference}"));
        let declaration = difference.map_or(Declaration::Same, Declaration::Different);
        Ok(Presence::There { messages, consumers, declaration })
    }

    /// The numbers of waiting measures and of analyzers; `None` if the stream does not exist. This
    /// asks the analyzers' consumer first, and the stream only if that consumer is missing. So the
    /// web server's NATS user needs no permission to query the stream.
    async fn load(&self) -> Result<Option<(u32, u32)>, ApiError> {
        let stream = Stream::MEASURES.name(self.connection.names());
        if let Some(consumer) = api::consumer(&self.connection, &stream, ANALYZERS).await? {
            return Ok(Some(load_of(&consumer)));
        }
        let found = api::stream(&self.connection, &stream).await?;
        Ok(found.map(|found| (count(found.state.messages), 0)))
    }

    pub(in crate::bus) async fn named(
        &self,
        listener: &ListenerName,
    ) -> Result<PartState, InspectError> {
        let name = consumer_name(listener);
        let presence = async {
            let mut loads = Vec::new();
            for stream in [Stream::Events, Stream::ANALYSES, Stream::ALERTS] {
                let stream = stream.name(self.connection.names());
                loads.extend(
                    api::consumer(&self.connection, &stream, &name).await?.as_ref().map(load_of),
                );
            }
            let all = loads.into_iter().reduce(|a, b| (a.0.saturating_add(b.0), a.1.max(b.1)));
            Ok(all.map_or(Presence::Missing, |(messages, consumers)| Presence::There {
                messages,
                consumers,
                declaration: Declaration::Same,
            }))
        };
        let presence = hidden_if_denied(presence.await)?;
        Ok(PartState { part: Part::Named, name, presence })
    }

    pub(in crate::bus) async fn backlog(&self) -> Result<Option<Backlog>, InspectError> {
        let load = self.load().await?;
        Ok(load.map(|(measures, consumers)| Backlog { measures, consumers }))
    }

    pub(in crate::bus) async fn rejected_count(&self) -> Result<Option<u32>, InspectError> {
        Ok(match hidden_if_denied(self.presence(Stream::REJECTED).await)? {
            Presence::There { messages, .. } => Some(messages),
            _ => None,
        })
    }

    /// Always granted. NATS has permissions only for individual subjects, and reports a missing one
    /// only when a message is published.
    pub(in crate::bus) async fn may_publish(&self) -> Result<Permission, InspectError> {
        Ok(Permission::Granted)
    }

    pub(in crate::bus) async fn flow(&self) -> Result<Flow, InspectError> {
        match flow::check(&self.connection).await {
            Err(ApiError::Denied(reason)) => Ok(Flow::Denied(without_remedy(reason))),
            flow => Ok(flow?),
        }
    }

    pub(in crate::bus) async fn read_end(
        &self,
        queue: Queue,
        time: Duration,
        max_count: usize,
    ) -> Result<Glimpse, InspectError> {
        let (deadline, names) = (Instant::now() + time, self.connection.names());
        let name = Stream::Common(queue).name(names);
        let read = async {
            api::existing_stream(&self.connection, &name).await?;
            let mut pull = stream::open(&self.connection, name, Begin::Last, max_count).await?;
            let mut seen = Vec::new();
            while seen.len() < max_count {
                pull.request(&self.connection).await?;
                let next = poll_fn(|context| pull.poll_next(context));
                let Ok(pulled) = timeout_at(deadline, next).await else { break };
                let Some(pulled) = pulled? else { continue };
                let key = stored_key(names, &pulled.message.subject);
                let mut delivery = headers::delivery(key, pulled.message);
                delivery.offset = pulled.sequence.checked_sub(1);
                seen.push((now_ms(), delivery));
            }
            stream::close(&self.connection, &pull).await;
            Ok(seen)
        };
        match read.await {
            Ok(seen) if !self.connection.has_ended() => Ok(Glimpse::Seen(seen)),
            Ok(_) => Err(self.connection.reason().into()),
            Err(error) if self.connection.has_ended() => Err(InspectError::from(error)),
            Err(SessionError::Refused(reason)) => Ok(Glimpse::Denied(without_remedy(reason))),
            Err(SessionError::Unreachable(reason)) => {
                let (cause, remedy) = remedy::split(&reason);
                Ok(Glimpse::Denied(remedy::join(cause, remedy.unwrap_or("read the broker's log"))))
            }
        }
    }

    /// The connection closes when it is dropped.
    pub(in crate::bus) async fn close(self) {}
}

fn hidden_if_denied(presence: Result<Presence, ApiError>) -> Result<Presence, InspectError> {
    match presence {
        Err(ApiError::Denied(reason)) => Ok(Presence::Hidden(without_remedy(reason))),
        presence => Ok(presence?),
    }
}

/// Removes the remedy ("add it to its permissions") from the message about a missing permission.
/// That advice may be wrong here, because a user such as a tracker's lacks permissions on purpose.
fn without_remedy(mut denial: String) -> String {
    let (cause, _) = remedy::split(&denial);
    denial.truncate(cause.len());
    denial
}

/// The number of messages that wait for a consumer, and its number of readers. The server does not
/// count readers, so that number is only 0 or 1. A reader is assumed if a pull request is waiting,
/// or if a message was just delivered.
fn load_of(consumer: &ConsumerInfo) -> (u32, u32) {
    let time = |text: &Option<String>| parse_rfc3339(text.as_deref()?).ok();
    let times = time(&consumer.ts).zip(time(&consumer.delivered.last_active));
    let is_busy = consumer.num_ack_pending > 0
        && times.is_some_and(|(now, delivered)| now < delivered + ACK_WAIT);
    if consumer.num_waiting > 0 || is_busy {
        (count(consumer.num_pending), 1)
    } else {
        (count(consumer.num_pending + consumer.num_ack_pending), 0)
    }
}

fn count(number: u64) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}
