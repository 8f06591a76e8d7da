//! Holds the active alerts, acknowledgements and silences that the dashboard shows.
//!
//! `alerts_feed` reads the stream of alerts, decodes each message as an [`Event`], and applies it
//! to the [`Board`], which does no I/O. `api/events` publishes an acknowledgement or a silence,
//! which takes effect only when the server reads it back from the stream. The state thus depends
//! only on the stream, so all web servers of a hub have the same state, even after a restart.

mod board;

use resources_core::bus::Delivery;
use resources_model::contract::{
    Acknowledgement, AcknowledgementMessage, AlertMessage, Heartbeat, HostSettings, Kind,
    Rejection, Removal, Report, RoutingKey, SilenceMessage,
};

pub(crate) use board::{Board, Jobs};

use resources_model::decoded_report::{DecodedReport, ReportContent};
use resources_model::jobs::JobsMessage;
use resources_model::zone::Zone;

/// One message of the stream of alerts.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Event {
    Alert(AlertMessage),
    Acknowledgement(Acknowledgement),
    /// Somebody takes an acknowledgement back.
    Withdrawal(Acknowledgement),
    Silence(SilenceMessage),
    /// The observer's report of the rules for some hosts, with their settings. Older observers send
    /// no settings.
    Report(Report, Option<HostSettings>),
    /// A report with the observer's heartbeat, which contains the rules of checks and the latest
    /// deliveries of notifications.
    Heartbeat(Report, Heartbeat),
    Jobs(JobsMessage),
    /// The observer has applied the removal or rename of a host. The number is the time at which
    /// the observer reported that.
    Removal(Removal, u64),
}

impl Event {
    /// When the event was published, by its publisher's clock.
    pub(crate) const fn timestamp_ms(&self) -> u64 {
        match self {
            Self::Alert(alert) => alert.alert.timestamp_ms,
            Self::Acknowledgement(it) | Self::Withdrawal(it) => it.timestamp_ms,
            Self::Silence(silence) => silence.silence.timestamp_ms,
            Self::Report(report, _) | Self::Heartbeat(report, _) => report.timestamp_ms,
            Self::Jobs(jobs) => jobs.report.timestamp_ms,
            Self::Removal(_, timestamp_ms) => *timestamp_ms,
        }
    }

    /// Decodes a message of any kind that belongs in the stream of alerts.
    pub(crate) fn decode(delivery: &Delivery) -> Result<Self, Rejection> {
        let (key, body) = (&delivery.topic, &delivery.body);
        match key.parse::<RoutingKey>().map(|key| key.kind) {
            Ok(Kind::Acknowledgement) => {
                let message = AcknowledgementMessage::decode(key, body)?;
                let event =
                    if message.withdrawn { Self::Withdrawal } else { Self::Acknowledgement };
                Ok(event(message.acknowledgement))
            }
            Ok(Kind::Silence) => SilenceMessage::decode::<Zone>(key, body).map(Self::Silence),
            _ if &**key == Report::KEY => {
                let DecodedReport { report, content } = DecodedReport::decode(body)?;
                Ok(match content {
                    ReportContent::Rules(settings) => Self::Report(report, settings),
                    ReportContent::Heartbeat(heartbeat) => Self::Heartbeat(report, heartbeat),
                    // `alerts_feed/heartbeats` reads these errors.
                    ReportContent::AnalyzerErrors(_) => Self::Report(report, None),
                    ReportContent::AlertUpdate(update) => Self::Alert(*update),
                    ReportContent::Removal(removal) => Self::Removal(removal, report.timestamp_ms),
                    ReportContent::Jobs(jobs) => Self::Jobs(JobsMessage { report, jobs }),
                })
            }
            // Any other kind of message does not belong in this stream, and fails to decode as an
            // alert.
            _ => AlertMessage::decode(key, body).map(Self::Alert),
        }
    }
}
