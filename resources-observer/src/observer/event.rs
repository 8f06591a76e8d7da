//! The [`Event`] that a handler receives, and the [`Sender`] that publishes events.

use std::sync::Arc;

use resources_core::bus::{Delivery, Message, PublishError, Publisher};
use resources_core::service::now_ms;
use resources_core::telemetry::{begin_trace, next_of};
use resources_model::contract::{
    AnalysisMessage, List, MAX_BODY_BYTES, Rejection, Topic, TopicError, TraceParent,
};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

/// An event that was received from the broker. Cloning is cheap.
#[derive(Debug, Clone)]
pub struct Event {
    inner: Arc<Inner>,
    /// The trace span of the handler's call, or of the sender before any handler is called.
    trace: TraceParent,
}

#[derive(Debug)]
struct Inner {
    delivery: Delivery,
    body: Value,
    publisher: Publisher,
}

impl Event {
    pub(super) fn new(delivery: &Delivery, body: Value, publisher: Publisher) -> Self {
        Self {
            trace: delivery.trace.unwrap_or_else(begin_trace),
            inner: Arc::new(Inner { delivery: delivery.clone(), body, publisher }),
        }
    }

    /// The same event within the span `trace`.
    pub(super) fn in_step(&self, trace: TraceParent) -> Self {
        Self { inner: Arc::clone(&self.inner), trace }
    }

    pub(super) fn delivery(&self) -> &Delivery {
        &self.inner.delivery
    }

    /// The routing key it was published to.
    #[must_use]
    pub fn key(&self) -> &str {
        &self.inner.delivery.topic
    }

    /// The JSON body.
    #[must_use]
    pub fn body(&self) -> &Value {
        &self.inner.body
    }

    /// Parses the body as a `T`.
    ///
    /// # Errors
    ///
    /// If the body is not a `T`.
    pub fn parse<T: DeserializeOwned>(&self) -> serde_json::Result<T> {
        T::deserialize(&self.inner.body)
    }

    /// All samples of an analysis, with their levels and lists. A message can carry several
    /// samples, but the top level of [`body`](Self::body), which filters see, has only the newest.
    ///
    /// # Errors
    ///
    /// If the event is not an analysis.
    pub fn analyses(&self) -> Result<AnalysisMessage, Rejection> {
        let Delivery { topic, body, .. } = &self.inner.delivery;
        AnalysisMessage::decode_received(topic, body, now_ms()).map(|(message, _)| message)
    }

    /// The lists that collectors have reported in this event, such as containers or drives. If the
    /// event has several samples, this is the newest list of each kind. Most events lack some
    /// kinds, which does not mean that those lists are empty. An invalid list is returned with an
    /// `error`.
    #[must_use]
    pub fn lists(&self) -> Vec<List> {
        let mut lists = List::all_of_body(&self.inner.delivery.body);
        let earlier = self.inner.body["earlier"].as_array().into_iter().flatten().rev();
        for sample in earlier.filter(|sample| sample.get("lists").is_some()) {
            let mut older = List::all_of_body(sample.to_string().as_bytes());
            older.retain(|list| lists.iter().all(|newer| newer.kind != list.kind));
            lists.append(&mut older);
        }
        lists
    }

    /// When it was sent, by the sender's clock: milliseconds since the Unix epoch, UTC. RabbitMQ
    /// carries whole seconds.
    #[must_use]
    pub fn timestamp_ms(&self) -> Option<u64> {
        self.inner.delivery.timestamp_ms
    }

    /// The trace that the event belongs to. It is a new trace if the sender gave none.
    #[must_use]
    pub const fn trace(&self) -> TraceParent {
        self.trace
    }

    /// Whether the event may have been delivered before, to this or another observer.
    #[must_use]
    pub fn redelivered(&self) -> bool {
        self.inner.delivery.redelivered
    }

    /// Publishes `body` as JSON to `key`, in the trace of this event, and waits until the broker
    /// has it.
    ///
    /// # Errors
    /// See [`SendError`].
    pub async fn send<B: Serialize + ?Sized + Sync>(
        &self,
        key: &str,
        body: &B,
    ) -> Result<(), SendError> {
        send(&self.inner.publisher, key, body, next_of(self.trace)).await
    }
}

/// Publishes events. Cloning is cheap.
#[derive(Debug, Clone)]
pub struct Sender(Publisher);

impl Sender {
    pub(super) const fn new(publisher: Publisher) -> Self {
        Self(publisher)
    }

    /// Publishes `body` as JSON to `key`, in a new trace, and waits until the broker has it.
    ///
    /// # Errors
    /// See [`SendError`].
    pub async fn send<B: Serialize + ?Sized + Sync>(
        &self,
        key: &str,
        body: &B,
    ) -> Result<(), SendError> {
        send(&self.0, key, body, begin_trace()).await
    }
}

/// Why an event was not sent.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum SendError {
    /// The key is not a valid routing key.
    #[error(transparent)]
    Key(#[from] TopicError),
    /// The body cannot be serialised as JSON.
    #[error("the body cannot be written as JSON: {0}")]
    Body(#[from] serde_json::Error),
    /// The body is larger than any receiver accepts.
    #[error("the body has {0} bytes, more than the {MAX_BODY_BYTES} allowed")]
    TooLarge(usize),
    /// No queue is bound for the key, the broker refuses it, or the bus was closed.
    #[error(transparent)]
    Publish(#[from] PublishError),
}

async fn send<B: Serialize + ?Sized>(
    publisher: &Publisher,
    key: &str,
    body: &B,
    trace: TraceParent,
) -> Result<(), SendError> {
    let message = Message::json(Topic::new(key)?, &body, now_ms(), trace)?;
    if message.body.len() > MAX_BODY_BYTES {
        return Err(SendError::TooLarge(message.body.len()));
    }
    Ok(publisher.publish_until_confirmed(&message).await?)
}

#[cfg(test)]
mod tests {
    use resources_core::bus::{Bus, BusConfig};
    use serde_json::json;

    use super::*;

    #[tokio::test]
    async fn an_event_has_all_samples_and_the_newest_list_of_each_kind() {
        let list = |kind, name| json!({"kind": kind, "every_ms": 1, "items": [{"name": name}]});
        let lists = [list("container", "old"), list("fan", "cpu")];
        let body = json!({
            "cpu_result": "LOW", "lists": [list("container", "db")],
            "earlier": [{"timestamp_ms": 1, "cpu_percentage": 1, "lists": lists}],
        });
        let message =
            Message::json("web.analysis".parse().unwrap(), &body, 0, begin_trace()).unwrap();
        let event = Event::new(
            &Delivery::from(&message),
            body,
            Bus::open(BusConfig::in_memory("test")).publisher(),
        );
        let names: Vec<_> = event.lists().iter().map(|it| it.items[0].name.to_string()).collect();
        assert_eq!(names, ["db", "cpu"]);
        assert_eq!(event.analyses().unwrap().samples().count(), 2);
    }
}
