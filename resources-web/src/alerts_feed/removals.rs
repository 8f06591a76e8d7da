//! Ends the silences of a removed host, and gives those of a renamed host to its successor.
//!
//! Without this a silence would hold for a name that no machine has. The changes are published, so
//! the observer follows. Every server publishes the same messages, which count once.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::Arc;

use resources_core::bus::{Bus, Message};
use resources_core::contract::{HostName, Kind, RoutingKey, SilenceMessage, Topic, TraceParent};
use tokio_util::sync::CancellationToken;

use crate::alerts::Board;
use crate::live::Live;

/// Publishes what follows from removals, until `stop`.
pub(crate) async fn follow_removals(bus: Bus, live: Arc<Live>, stop: CancellationToken) {
    let following = async {
        loop {
            live.until_silences_are_orphaned().await;
            for (silence, successor, until_ms) in live.alerts(Board::take_orphans) {
                // The copy first: after a crash in between, the next start finds the old one again.
                if let Some(successor) = successor {
                    publish(&bus, &copy_for(successor, &silence, until_ms)).await;
                }
                let mut ended = silence;
                ended.end_at(until_ms);
                publish(&bus, &ended).await;
            }
        }
    };
    stop.run_until_cancelled(following).await;
}

fn copy_for(successor: HostName, silence: &SilenceMessage, renamed_ms: u64) -> SilenceMessage {
    let mut hasher = DefaultHasher::new();
    (&silence.id, successor.as_str(), renamed_ms).hash(&mut hasher);
    let mut copy = silence.clone();
    copy.silence.id = format!("{:016x}", hasher.finish()).into();
    copy.silence.host = successor;
    // An earlier removal of the new name does not concern the copy.
    copy.silence.timestamp_ms = renamed_ms;
    copy
}

pub(super) async fn publish(bus: &Bus, silence: &SilenceMessage) {
    let host = &silence.host;
    let topic = Topic::from(RoutingKey::new(host.clone(), Kind::Silence));
    let published = match Message::json(topic, silence, silence.timestamp_ms, TraceParent::begin())
    {
        Ok(message) => {
            bus.publisher().publish_until_confirmed(&message).await.map_err(|it| it.to_string())
        }
        Err(error) => Err(error.to_string()),
    };
    if let Err(error) = published {
        tracing::warn!(
            %host,
            "cannot publish a silence of {host}: {error}; correct it under Alerts, Silences"
        );
    }
}
