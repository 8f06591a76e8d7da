//! Receives NATS messages as they are published, without a stream.
//!
//! A subscription without a name receives all its messages this way. A named listener, whose
//! messages are kept while it is not running, reads from streams instead. It uses this module only
//! for the messages that no stream stores for it. It publishes a *copy* of each such message under
//! a subject of its own, which a stream does store (see the module `listener`).

use async_nats::{Message, Subscriber};
use bytes::Bytes;
use futures_util::StreamExt as _;
use futures_util::stream::SelectAll;

use super::connection::Connection;
use super::subjects::published_key;
use super::{api, headers, routes};
use crate::bus::session::SessionError;
use crate::bus::topology::Queue;
use crate::bus::{Delivery, Names, Pattern};

/// A set of plain NATS subscriptions. It yields only the messages whose routing key matches one of
/// `patterns`.
#[derive(Debug, Default)]
pub(super) struct Live {
    subscribers: SelectAll<Subscriber>,
    patterns: Vec<Pattern>,
}

/// A message as it was published.
#[derive(Debug)]
pub(super) struct Published {
    pub(super) delivery: Delivery,
    /// Whether the sender has already stored a copy for each named listener that needs one. The
    /// receiver must then not copy the message again.
    pub(super) is_copied: bool,
}

impl Live {
    /// Receives everything that matches `patterns`.
    pub(super) async fn open(
        connection: &Connection,
        patterns: &[Pattern],
    ) -> Result<Self, SessionError> {
        let names = connection.names();
        let queues = [Queue::Measures, Queue::Analyses, Queue::Alerts];
        let mut subjects: Vec<_> =
            patterns.iter().flat_map(|pattern| routes::event_subjects(names, pattern)).collect();
        subjects.extend(
            queues.into_iter().flat_map(|queue| routes::queue_subjects(names, patterns, queue)),
        );
        subjects.sort();
        subjects.dedup();
        if subjects.iter().any(|subject| subject == ">") {
            // `>` includes all other subjects, and a single subscription keeps all messages in
            // order.
            subjects = vec![">".to_owned()];
        }
        let group = format!("listener_{:016x}", fastrand::u64(..));
        Self::shared(connection, &group, subjects, patterns.to_vec()).await
    }

    /// Joins the NATS queue group `group` on `subjects`, and receives the messages that match
    /// `patterns`. Each message goes to exactly one member of the group, even if subjects overlap.
    pub(super) async fn shared(
        connection: &Connection,
        group: &str,
        subjects: Vec<String>,
        patterns: Vec<Pattern>,
    ) -> Result<Self, SessionError> {
        let mut subscribers = SelectAll::new();
        for subject in subjects {
            subscribers.push(connection.subscribe(subject, group).await?);
        }
        api::round_trip(connection).await?;
        Ok(Self { subscribers, patterns })
    }

    /// The next message. If there are no subscriptions, this never resolves. This is cancel safe.
    pub(super) async fn next(&mut self, names: &Names) -> Published {
        while let Some(message) = self.subscribers.next().await {
            if let Some(published) = self.take(names, message) {
                return published;
            }
        }
        std::future::pending().await
    }

    fn take(&self, names: &Names, mut message: Message) -> Option<Published> {
        // Skip the messages that JetStream consumers deliver to other clients, which a wildcard
        // subject such as `>` matches too.
        if message.reply.as_ref().is_some_and(|reply| reply.starts_with("$JS.ACK.")) {
            return None;
        }
        // Skip listeners' copies and rejected messages. If they come from another installation on
        // the same server, with another `--exchange`, their subjects look like ordinary events. The
        // listeners of the two installations would then copy each other's copies endlessly.
        if [headers::COPY, headers::REJECTION]
            .into_iter()
            .any(|name| headers::get(&message, name).is_some())
        {
            return None;
        }
        let key = published_key(names, &message.subject)?;
        self.patterns.iter().find(|pattern| pattern.matches(&key))?;
        // Move the body to its own allocation, or it would keep the whole read buffer alive.
        message.payload = Bytes::copy_from_slice(&message.payload);
        let is_copied = headers::get(&message, headers::COPIED) == Some(names.exchange());
        Some(Published { delivery: headers::delivery(key, message), is_copied })
    }
}
