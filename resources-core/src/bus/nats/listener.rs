//! Implements named listeners over NATS. A named listener is a subscription to patterns whose
//! messages are kept while it is not running. Each has a durable consumer on every stream that may
//! have messages for it.
//!
//! Events are kept in the *stream of events*, which stores the subjects that listeners ask for.
//! There are three exceptions. It cannot store a subject that begins with a wildcard, or a subject
//! that belongs to another stream. It also cannot store measures, and a listener cannot read the
//! stream of measures either, because that stream allows only the analyzers' consumer.
//!
//! Such a message is *copied*: published again under a subject that belongs to the listener, which
//! the stream of events does store. Our own programs make that copy when they send an event. For
//! measures, and for events from other senders, the listener makes the copy itself, so it gets
//! those only while it is running.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::api::{self, texts};
use super::connection::Connection;
use super::subjects::{Stream, consumer_name, copy_subject};
use super::wildcards::{includes, overlap, without_overlaps};
use super::{consumers, rewind, routes};
use crate::bus::session::SessionError;
use crate::bus::topology::Queue;
use crate::bus::{ListenerName, Names, Pattern};

/// The metadata key under which a listener is stored, as JSON, in its consumer on the stream of
/// events. The stream's own metadata repeats all listeners, each under `<this key>.<name>`, so that
/// a sender finds them with one request.
const METADATA_KEY: &str = "resources.listener";

/// The subscriptions of the listeners that share one name.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct Listener {
    pub(super) name: String,
    /// All patterns that they have ever subscribed to.
    patterns: BTreeSet<String>,
    /// The subjects that the stream of events stores for them.
    subjects: Vec<String>,
}

impl Listener {
    /// Adds `patterns` to the listener of this name, which is created if it is new. Returns it, and
    /// the streams on which it has a consumer.
    pub(super) async fn declare(
        connection: &Connection,
        name: &ListenerName,
        patterns: &[Pattern],
    ) -> Result<(Self, Vec<String>), SessionError> {
        let (names, consumer) = (connection.names(), consumer_name(name));
        let events = Stream::Events.name(names);
        let known = api::consumer(connection, &events, &consumer).await?;
        let mut this = known.and_then(|known| Self::of(&known.config)).unwrap_or_default();
        this.name = name.to_string();
        this.patterns.extend(patterns.iter().map(Pattern::to_string));
        let patterns = this.patterns();
        this.subjects = free_subjects(connection, &patterns).await?;

        let subjects = this.subjects.iter().cloned().chain([copy_subject(names, &this.name, ">")]);
        put_consumer(connection, &events, &consumer, subjects.collect(), Some(&this)).await?;
        update_stream(connection, &events).await?;
        let mut streams = vec![events];
        for queue in [Queue::Analyses, Queue::Alerts] {
            let subjects = without_overlaps(routes::queue_subjects(names, &patterns, queue));
            if !subjects.is_empty() {
                let stream = Stream::Common(queue).name(names);
                put_consumer(connection, &stream, &consumer, subjects, None).await?;
                streams.push(stream);
            }
        }
        Ok((this, streams))
    }

    fn of(consumer_config: &Value) -> Option<Self> {
        serde_json::from_str(consumer_config["metadata"][METADATA_KEY].as_str()?).ok()
    }

    /// The listeners in the configuration of the stream of events.
    pub(super) fn all_in(stream_config: &Value) -> Vec<Self> {
        let metadata = stream_config["metadata"].as_object().into_iter().flatten();
        let ours = metadata.filter(|(key, _)| key.starts_with(METADATA_KEY));
        ours.filter_map(|(_, text)| serde_json::from_str(text.as_str()?).ok()).collect()
    }

    fn to_metadata(&self) -> Value {
        serde_json::to_string(self).unwrap_or_default().into()
    }

    pub(super) fn patterns(&self) -> Vec<Pattern> {
        self.patterns.iter().filter_map(|text| Pattern::new(text).ok()).collect()
    }

    /// Whether an event with the routing key `key` can reach this listener only as a copy.
    pub(super) fn needs_copy(&self, key: &str) -> bool {
        !self.stores(key) && self.patterns().iter().any(|pattern| pattern.matches(key))
    }

    /// Whether the stream of events stores `subject` for this listener.
    pub(super) fn stores(&self, subject: &str) -> bool {
        self.subjects.iter().any(|taken| overlap(taken, subject))
    }

    /// The subjects whose messages may reach this listener only as copies.
    pub(super) fn subjects_to_copy(&self, names: &Names) -> BTreeSet<String> {
        let patterns = self.patterns();
        let is_left =
            |subject: &String| !self.subjects.iter().any(|taken| includes(taken, subject));
        let events = patterns.iter().flat_map(|pattern| routes::event_subjects(names, pattern));
        events
            .filter(is_left)
            .chain(routes::queue_subjects(names, &patterns, Queue::Measures))
            .collect()
    }
}

/// The subjects of plain events for `patterns` that the stream of events is able to store.
async fn free_subjects(
    connection: &Connection,
    patterns: &[Pattern],
) -> Result<Vec<String>, SessionError> {
    let names = connection.names();
    let subjects = patterns.iter().flat_map(|pattern| routes::event_subjects(names, pattern));
    // Leave out subjects that begin with a wildcard. They also match the subjects of requests to
    // the server, which the stream would then store.
    let subjects = without_overlaps(subjects.filter(|subject| !subject.starts_with(['*', '>'])));
    let (events, mut free) = (Stream::Events.name(names), Vec::new());
    let stream = api::existing_stream(connection, &events).await?.config;
    let mut taken: Vec<_> = texts(&stream["subjects"]).map(str::to_owned).collect();
    for subject in subjects {
        // The subjects of a stream may not overlap, so this subject is merged with those that the
        // stream already has. That can make it wider, and it is the wider subject that no other
        // stream may have.
        let together = without_overlaps(taken.iter().cloned().chain([subject.clone()]));
        let widened = together.iter().find(|wide| overlap(wide, &subject)).unwrap_or(&subject);
        if api::streams_taking(connection, widened).await?.iter().all(|stream| *stream == events) {
            free.push(subject);
            taken = together;
        }
    }
    Ok(free)
}

/// Sets the filter of the consumer `name` to `subjects`, and keeps its other settings.
async fn put_consumer(
    connection: &Connection,
    stream: &str,
    name: &str,
    subjects: Vec<String>,
    listener: Option<&Listener>,
) -> Result<(), SessionError> {
    rewind::repair(connection, stream, name).await?;
    let found = api::consumer(connection, stream, name).await?.map(|found| found.config);
    let mut config = found.clone().unwrap_or_else(|| consumers::config(name));
    if found.is_none() {
        config["deliver_policy"] = rewind::deliver_policy(connection, stream).await?.into();
    }
    consumers::check(stream, name, &config)?;
    config["filter_subjects"] = subjects.into();
    if let Some(listener) = listener {
        config["metadata"][METADATA_KEY] = listener.to_metadata();
    }
    if found.as_ref() != Some(&config) {
        api::put_consumer(connection, stream, name, &config).await?;
    }
    Ok(())
}

/// Collects the listeners from the consumers of the stream of events, and writes them and their
/// subjects into the stream's configuration. It checks again after each update, because the update
/// may have overwritten a concurrent update by another listener.
async fn update_stream(connection: &Connection, events: &str) -> Result<(), SessionError> {
    loop {
        let found = api::existing_stream(connection, events).await?.config;
        let consumers = api::consumers(connection, events).await?;
        let listeners: Vec<_> =
            consumers.iter().filter_map(|one| Listener::of(&one.config)).collect();
        let taken = listeners.iter().flat_map(|listener| listener.subjects.iter().cloned());
        let subjects = without_overlaps(taken.chain(Stream::Events.subjects(connection.names())));
        let found_metadata = found["metadata"].as_object().cloned().unwrap_or_default();
        let mut metadata: Map<_, _> = found_metadata.clone();
        metadata.retain(|key, _| !key.starts_with(METADATA_KEY));
        for listener in &listeners {
            metadata.insert(format!("{METADATA_KEY}.{}", listener.name), listener.to_metadata());
        }
        if metadata == found_metadata && texts(&found["subjects"]).eq(&subjects) {
            return Ok(());
        }
        let mut config = found;
        (config["subjects"], config["metadata"]) = (subjects.into(), metadata.into());
        api::run(connection, &format!("STREAM.UPDATE.{events}"), &config).await?;
    }
}
