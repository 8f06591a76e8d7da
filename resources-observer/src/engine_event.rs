//! Defines the events that the alert engine sends to the notifier. They travel through an
//! in-process queue, so they arrive even while the broker is down.

use std::time::Duration;

use resources_model::contract::{AlertMessage, HostName, PendingAlert, TraceParent};
use resources_model::uptime::UptimeDigest;
use resources_rules::Rules;
use resources_store::FallbackReason;

/// The most events in the queue, and the most alerts that wait in the notifier. Further alerts wait
/// in the engine's database.
pub(crate) const MAX_WAITING: usize = 4_096;

/// The notifier gets each alert twice: through this queue, and from the broker's stream. The copy
/// from this queue waits for this long, so that the stream's copy comes first while the broker
/// works. That matters because silences arrive only through the stream: an alert from this queue
/// could overtake the silence that covers it.
pub(crate) const ALERT_DELAY: Duration = Duration::from_secs(3);

/// An alert, with the trace context of the message that caused it.
pub(crate) type Traced = (AlertMessage, Option<TraceParent>);

#[derive(Debug)]
pub(crate) enum EngineEvent {
    /// A stored alert. It is also published, and the notifier drops whichever copy comes second.
    Alert(Box<Traced>),
    /// The engine's status. It is sent once in each period of the heartbeat, and whenever it
    /// changes.
    Status {
        status: EngineStatus,
        /// How long the observer was down since the previous status.
        absence_ms: u64,
        /// Present if any channel gets a summary.
        summary_input: Option<Box<SummaryInput>>,
    },
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct EngineStatus {
    /// How far back the engine knows alerts. It does not know an alert whose last message is older
    /// than this time.
    pub(crate) known_since_ms: u64,
    /// Whether the broker connection for the stream of analyses is up.
    pub(crate) is_reading: bool,
    /// Whether the engine has raised a `pipeline` alert, which says that no samples arrive from any
    /// host. The notifier can raise such an alert too. It gets the engine's alert only seconds
    /// later, and this flag keeps it from raising its own meanwhile.
    pub(crate) has_pipeline_alert: bool,
    /// Why the engine's state is in memory instead of its file.
    pub(crate) displaced: Option<FallbackReason>,
    pub(crate) pending: Vec<PendingAlert>,
    /// The time up to which the samples are evaluated; `None` until the broker has all their alerts.
    pub(crate) evaluated_ms: Option<u64>,
}

/// The engine's input to a summary.
#[derive(Debug, Clone, Default)]
pub(crate) struct SummaryInput {
    /// How many hosts and checks are monitored, which means that they raise an alert when down.
    pub(crate) hosts: usize,
    pub(crate) checks: usize,
    /// The other hosts, such as those that are often switched off. Their downtime is not listed.
    pub(crate) unwatched: Vec<HostName>,
    /// What the web server has sent since the last input.
    pub(crate) uptime: Vec<UptimeDigest>,
    /// The rules, for the display names of hosts.
    pub(crate) rules: Rules,
    /// The display names of the checks whose certificate expires soon, with the days left.
    pub(crate) certificates: Vec<(Box<str>, f64)>,
}
