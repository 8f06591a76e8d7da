//! Publishes stored alerts. The alerts of one host go out in order, and those of different hosts
//! concurrently.

use std::collections::hash_map::Entry;
use std::collections::{HashMap, VecDeque};
use std::sync::atomic::{AtomicBool, Ordering};

use futures_util::StreamExt as _;
use futures_util::stream::FuturesUnordered;
use resources_core::bus::{Backoff, Message, PublishError, Publisher};
use resources_model::contract::Report;
use tokio::sync::mpsc;
use tokio::time::sleep;

use super::checkpoint::StoredAlert;
use crate::broker::Broker;

/// Publishes `alerts`, and sends the number of each to `confirmed` once the broker has confirmed
/// it. The caller limits how many are outstanding. Ends when the caller is gone or the bus is
/// closed.
pub(super) async fn publish(
    publisher: Publisher,
    reports: Publisher,
    broker: Broker,
    mut alerts: mpsc::Receiver<StoredAlert>,
    confirmed: mpsc::Sender<i64>,
) {
    let publisher =
        AlertPublisher { publisher, reports, broker, is_unroutable: AtomicBool::new(false) };
    // The alerts that wait behind the one that is being published, by host.
    let mut queues: HashMap<Box<str>, VecDeque<StoredAlert>> = HashMap::new();
    let mut publishing = FuturesUnordered::new();
    loop {
        let (host, number) = tokio::select! {
            alert = alerts.recv() => {
                let Some(alert) = alert else { return };
                match queues.entry(alert.host.clone()) {
                    Entry::Occupied(mut queue) => queue.get_mut().push_back(alert),
                    Entry::Vacant(entry) => {
                        entry.insert(VecDeque::new());
                        publishing.push(publisher.publish(alert));
                    }
                }
                continue;
            }
            Some(published) = publishing.next() => match published {
                Some(published) => published,
                None => return,
            },
        };
        match queues.get_mut(&host).and_then(VecDeque::pop_front) {
            Some(next) => publishing.push(publisher.publish(next)),
            None => drop(queues.remove(&host)),
        }
        if confirmed.send(number).await.is_err() {
            return;
        }
    }
}

struct AlertPublisher {
    publisher: Publisher,
    /// Publishes *reports*: updates of alerts, the status of jobs, and removals of hosts. It has
    /// its own connection, as the observer's broker credentials may lack the permission to publish
    /// reports, and the broker's refusal must not affect alerts.
    reports: Publisher,
    broker: Broker,
    /// Whether the broker has no stream of alerts at the moment.
    is_unroutable: AtomicBool,
}

impl AlertPublisher {
    /// Publishes `alert` until the broker confirms it, and returns its host and number. Returns
    /// `None` if the bus was closed; the alert then stays stored.
    async fn publish(&self, alert: StoredAlert) -> Option<(Box<str>, i64)> {
        match alert.message() {
            Some(message) if message.topic.as_str() == Report::KEY => {
                // The update of an alert is allowed to get lost. Other reports must arrive, as no
                // later message repeats a job's runs or a rename.
                self.publish_report(&message, !alert.is_update()).await?;
            }
            Some(message) => self.publish_alert(&message).await?,
            None => {}
        }
        Some((alert.host, alert.number))
    }

    /// Publishes a report. If it `must_arrive`, this waits until the broker has a stream for it.
    async fn publish_report(&self, message: &Message, must_arrive: bool) -> Option<()> {
        let mut backoff = Backoff::default();
        loop {
            match self.reports.publish_until_confirmed(message).await {
                Err(PublishError::Closed) => return None,
                Err(PublishError::Unroutable(_)) if must_arrive => sleep(backoff.next_wait()).await,
                // A refused report is dropped, as it must not hold up alerts. It is not logged
                // here: the broker then refuses the heartbeat too, and that failure is logged with
                // the remedy.
                _ => return Some(()),
            }
        }
    }

    async fn publish_alert(&self, message: &Message) -> Option<()> {
        let mut backoff = Backoff::default();
        loop {
            match self.broker.publish(&self.publisher, message).await {
                Ok(()) => {
                    if self.is_unroutable.swap(false, Ordering::Relaxed) {
                        tracing::info!("alerts are published again");
                    }
                    return Some(());
                }
                Err(PublishError::Unroutable(topic)) => {
                    if !self.is_unroutable.swap(true, Ordering::Relaxed) {
                        tracing::warn!(
                            %topic,
                            trace_id = %message.trace.trace_id_text(),
                            "the broker has no stream of alerts: it was deleted, or this user may \
                             not declare it; alerts wait until it exists"
                        );
                    }
                    sleep(backoff.next_wait()).await;
                }
                // This publisher gets a refusal only for a message that is too large. Skip the
                // alert, which would hold up all later ones.
                Err(PublishError::Refused(reason)) => {
                    tracing::error!(topic = %message.topic, "an alert is not published: {reason}");
                    return Some(());
                }
                // The bus was closed. `Broker::publish` retries the other errors itself.
                Err(_) => return None,
            }
        }
    }
}

#[cfg(test)]
mod tests;
