//! Subscribes to the messages for `resources listen`, and filters them.

use std::num::NonZeroU16;
use std::time::Duration;

use futures_util::future::select_all;
use resources_core::bus::{Bus, Delivery, Pattern, Source, Start, Subscription};
use resources_model::contract::{Kind, MAX_MESSAGE_BYTES};
use resources_observer::filter::Filter;
use serde_json::Value;

use super::key_pattern::KeyPattern;

/// How many messages the broker may deliver ahead of the one that is being printed.
pub(super) const PREFETCH: NonZeroU16 = NonZeroU16::new(512).unwrap();

/// The prefetch count with `--exec`, which is one. The broker drops a consumer and deletes its
/// queue if a message stays unacknowledged for too long. A prefetched message would use up that
/// time while it waits here for the program to finish earlier ones.
pub(super) const PREFETCH_FOR_PROGRAM: NonZeroU16 = NonZeroU16::MIN;

/// Chooses the sources for `patterns`: a new queue, or with `since` the streams that store such
/// messages. Each routing key is in only one stream, so no message arrives twice.
pub(super) fn sources(
    patterns: &[KeyPattern],
    since: Option<Duration>,
) -> Result<Vec<Source>, String> {
    let Some(since) = since else {
        let bindings = patterns.iter().map(|pattern| pattern.binding().clone()).collect();
        return Ok(vec![Source::Patterns(bindings)]);
    };
    let mut sources: Vec<Source> = Vec::new();
    for pattern in patterns {
        let Some(source) = Source::with_history(pattern.binding(), Start::Ago(since)) else {
            return Err(format!(
                "`{pattern}` has no history for --since; use patterns that end like one of {}",
                stored().join(", ")
            ));
        };
        let kind = std::mem::discriminant(&source);
        if sources.iter().all(|known| std::mem::discriminant(known) != kind) {
            sources.push(source);
        }
    }
    Ok(sources)
}

/// The broadest patterns whose messages are stored in a stream.
fn stored() -> Vec<&'static str> {
    let is_stored = |text: &&str| {
        Pattern::new(text)
            .is_ok_and(|pattern| Source::with_history(&pattern, Start::First).is_some())
    };
    Kind::ALL.into_iter().map(Kind::pattern).filter(is_stored).collect()
}

/// Merges the subscriptions, and yields the messages that match a pattern and the filter.
pub(super) struct Incoming {
    subscriptions: Vec<Subscription>,
    patterns: Vec<KeyPattern>,
    filter: Filter,
}

impl Incoming {
    pub(super) fn new(
        bus: &Bus,
        sources: Vec<Source>,
        patterns: Vec<KeyPattern>,
        filter: Filter,
        prefetch: NonZeroU16,
    ) -> Self {
        let subscribe = |source| bus.subscribe(source, prefetch);
        Self { subscriptions: sources.into_iter().map(subscribe).collect(), patterns, filter }
    }

    /// Resolves once no new message can be missed. Returns `false` if the bus was closed first.
    pub(super) async fn ready(&mut self) -> bool {
        for subscription in &mut self.subscriptions {
            if !subscription.ready().await {
                return false;
            }
        }
        true
    }

    /// The next matching message, or `None` once the bus is closed.
    pub(super) async fn next(&mut self) -> Option<Delivery> {
        loop {
            let each = self.subscriptions.iter_mut().map(|one| Box::pin(one.next()));
            let (delivery, from, _) = select_all(each).await;
            let delivery = delivery?;
            // Move this subscription to the end, where `acknowledge` finds it. The others are then
            // polled first next time.
            self.subscriptions.rotate_left(from + 1);
            if self.passes(&delivery) {
                return Some(delivery);
            }
            self.acknowledge(&delivery).await;
        }
    }

    /// Acknowledges the message of the last [`next`](Self::next).
    pub(super) async fn acknowledge(&mut self, delivery: &Delivery) {
        if let Some(last) = self.subscriptions.last_mut() {
            last.acknowledge_through(delivery.receipt).await;
        }
    }

    pub(super) async fn flush(&mut self) {
        for subscription in &mut self.subscriptions {
            subscription.flush().await;
        }
    }

    fn passes(&self, delivery: &Delivery) -> bool {
        if !self.patterns.iter().any(|pattern| pattern.matches(&delivery.topic)) {
            return false;
        }
        // The bus has cut such a body.
        if delivery.body.len() >= MAX_MESSAGE_BYTES {
            tracing::warn!("skipped a message on {:?}, as it is too large", delivery.topic);
            return false;
        }
        if self.filter.takes_everything() {
            return true;
        }
        let body = serde_json::from_slice(&delivery.body)
            .unwrap_or_else(|_| Value::from(String::from_utf8_lossy(&delivery.body)));
        self.filter.matches(&delivery.topic, &body)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sources_of(patterns: &[&str], since: Option<Duration>) -> Result<Vec<Source>, String> {
        let patterns: Vec<KeyPattern> = patterns.iter().map(|text| text.parse().unwrap()).collect();
        sources(&patterns, since)
    }

    #[test]
    fn each_stream_is_read_once() {
        let hour = Some(Duration::from_secs(3600));
        let sources = sources_of(&["#.alert", "web.analysis", "db.alert", "db.analysis"], hour);
        let sources = sources.unwrap();
        let started = Start::Ago(Duration::from_secs(3600));
        assert_eq!(sources.len(), 2);
        assert!(matches!(sources[0], Source::Alerts(start) if start == started));
        assert!(matches!(sources[1], Source::Analyses(start) if start == started));
        let error = sources_of(&["#.alert", "terminator_detected"], hour).unwrap_err();
        assert!(error.contains("`terminator_detected`"), "{error}");
        assert!(error.contains("#.analysis, #.alert") && !error.contains("measure"), "{error}");
        let live = sources_of(&["#.alert", "terminator_detected"], None).unwrap();
        assert!(matches!(&live[..], [Source::Patterns(patterns)] if patterns.len() == 2));
    }
}
