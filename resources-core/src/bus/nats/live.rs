//! Receives NATS messages as they are published, without a stream.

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

/// Subscriptions to subjects, for the messages that match some patterns.
#[derive(Debug, Default)]
pub(super) struct Live {
    subscribers: SelectAll<Subscriber>,
    patterns: Vec<Pattern>,
}

/// A message as it was published.
#[derive(Debug)]
pub(super) struct Published {
    pub(super) delivery: Delivery,
    /// Whether the sender has stored the copies for named listeners.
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
            // One subscription keeps the order of all messages.
            subjects = vec![">".to_owned()];
        }
        let group = format!("listener_{:016x}", fastrand::u64(..));
        Self::shared(connection, &group, subjects, patterns.to_vec()).await
    }

    /// Receives a share of the messages on `subjects` that match `patterns`. Each goes to exactly
    /// one member of `group`, even if subjects overlap.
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

    /// The next message. Without a subscription it never resolves. This is cancel safe.
    pub(super) async fn next(&mut self, names: &Names) -> Published {
        while let Some(message) = self.subscribers.next().await {
            if let Some(published) = self.take(names, message) {
                return published;
            }
        }
        std::future::pending().await
    }

    fn take(&self, names: &Names, mut message: Message) -> Option<Published> {
        // A wide subject also matches what consumers deliver to the inboxes of other clients.
        if message.reply.as_ref().is_some_and(|reply| reply.starts_with("$JS.ACK.")) {
            return None;
        }
        // Copies and rejections of another exchange look like plain events, and would be copied
        // back and forth.
        if [headers::COPY, headers::REJECTION]
            .into_iter()
            .any(|name| headers::get(&message, name).is_some())
        {
            return None;
        }
        let key = published_key(names, &message.subject)?;
        self.patterns.iter().find(|pattern| pattern.matches(&key))?;
        // Copy the body, or it would keep the whole read buffer alive.
        message.payload = Bytes::copy_from_slice(&message.payload);
        let is_copied = headers::get(&message, headers::COPIED) == Some(names.exchange());
        Some(Published { delivery: headers::delivery(key, message), is_copied })
    }
}
