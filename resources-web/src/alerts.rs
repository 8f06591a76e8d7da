//! Alerts, acknowledgements and silences, as pages show them.
//!
//! They come from the stream of alerts: `feed` reads it from the stored position, the pure `board`
//! is what follows from it, and `writer` stores its changes with their position in one transaction
//! (`store`). An acknowledgement or silence is published by `api/events`, and has an effect once it
//! comes back through the stream. So several servers agree, also after a restart. `signs` learns
//! from the same stream whether the observer runs.

mod board;
mod feed;
mod rules;
mod signs;
mod store;
mod writer;

use resources_core::bus::Delivery;
use resources_core::contract::{
    Acknowledgement, AlertMessage, Kind, Rejection, Report, RoutingKey, Silence,
};

pub(crate) use board::{Board, Filter};
pub(crate) use feed::AlertsFeed;
pub(crate) use rules::read_rules;
pub(crate) use signs::watch_signs;
pub(crate) use store::{
    Page, delete_unreadable, read_cleared, read_entry, read_stored, remove_cleared,
};

/// One message of the stream of alerts.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Event {
    Alert(AlertMessage),
    Acknowledgement(Acknowledgement),
    Silence(Silence),
    Report(Report),
}

impl Event {
    /// When it was published, by the clock of its publisher.
    const fn timestamp_ms(&self) -> u64 {
        match self {
            Self::Alert(alert) => alert.alert.timestamp_ms,
            Self::Acknowledgement(acknowledgement) => acknowledgement.timestamp_ms,
            Self::Silence(silence) => silence.timestamp_ms,
            Self::Report(report) => report.timestamp_ms,
        }
    }

    /// Decodes a message of any kind that the stream has.
    fn decode(delivery: &Delivery) -> Result<Self, Rejection> {
        let (key, body) = (&delivery.topic, &delivery.body);
        match key.parse::<RoutingKey>().map(|key| key.kind) {
            Ok(Kind::Acknowledgement) => {
                Acknowledgement::decode(key, body).map(Self::Acknowledgement)
            }
            Ok(Kind::Silence) => Silence::decode(key, body).map(Self::Silence),
            _ if &**key == Report::KEY => Report::decode(body).map(Self::Report),
            // Another kind does not belong there, which the rejection says.
            _ => AlertMessage::decode(key, body).map(Self::Alert),
        }
    }
}
