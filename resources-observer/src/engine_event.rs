//! The one channel from the alert engine to the notifier. It works while the broker is down.

use std::time::Duration;

use resources_core::contract::{AlertMessage, HostName, TraceParent};
use resources_rules::Rules;
use resources_store::Displaced;

/// Most events in the channel, and most alerts that wait in the notifier. Further alerts wait in the
/// engine's database.
pub(crate) const MAX_WAITING: usize = 4_096;

/// How long an alert from this channel waits for its copy in the stream. The stream also has the
/// silences, so it sets the order while the broker works.
pub(crate) const ALERT_DELAY: Duration = Duration::from_secs(3);

/// An alert, with the step of a trace that it follows from.
pub(crate) type Traced = (AlertMessage, Option<TraceParent>);

#[derive(Debug)]
pub(crate) enum EngineEvent {
    /// A stored alert. It is also published, and the router drops the copy that comes second.
    Alert(Box<Traced>),
    /// Sent in each period of the heartbeat, and whenever it changes.
    Status {
        status: EngineStatus,
        /// How long the observer was down since the last of these events.
        absence_ms: u64,
        /// Present if any channel gets a summary.
        summary_input: Option<Box<Outlook>>,
    },
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct EngineStatus {
    /// The engine does not know alerts whose last message is older.
    pub(crate) known_since_ms: u64,
    /// Whether the link to the stream of analyses is up.
    pub(crate) is_reading: bool,
    /// The notifier gets that alert seconds later, and must not raise a second one meanwhile.
    pub(crate) has_pipeline_alert: bool,
    /// Why the engine's state is in memory instead of its file.
    pub(crate) displaced: Option<Displaced>,
}

/// What the engine knows for a summary.
#[derive(Debug, Clone, Default)]
pub(crate) struct Outlook {
    /// How many hosts and checks would raise an alert when they are down.
    pub(crate) hosts: usize,
    pub(crate) checks: usize,
    pub(crate) disks: Vec<DiskUsage>,
    /// They have the display names of hosts.
    pub(crate) rules: Rules,
    /// The checks whose certificate expires soon, as people call them, with the days left.
    pub(crate) certificates: Vec<(Box<str>, f64)>,
}

/// A host, a mount point, and the percentage that is used.
pub(crate) type DiskUsage = (HostName, Box<str>, f64);
