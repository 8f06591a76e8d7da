//! The requests about hosts that the web server sends to `resources hub serve`, through a request
//! directory.

use std::time::Duration;

use resources_core::contract::HostName;
use serde::{Deserialize, Serialize};

use super::enrollment::NewInstallCommand;

/// A request. Its response is a `Result` of the type that the variant names, or a
/// [`HostRequestError`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum HostRequest {
    /// Reads the state. The response is `Machines`.
    Look {
        /// Delays the response for as long as the revision is this one.
        after: Option<u64>,
    },
    /// Creates an install command. The response is the `Offer`.
    Offer {
        /// Who asks.
        by: String,
        /// What was asked for.
        asked: NewInstallCommand,
        /// The name by which the browser reached the dashboard, unless that is a loopback name.
        page_host: Option<String>,
        /// The address of the dashboard, if the host is to use its relay.
        via: Option<String>,
    },
    /// Cancels an install command. The response is the `Offer`.
    Cancel {
        /// Who asks.
        by: String,
        /// The id of the install command.
        id: u64,
    },
    /// Removes a host. The response says whether it had credentials.
    Remove {
        /// Who asks.
        by: String,
        /// The host.
        host: HostName,
    },
    /// Reads the log of changes. The response is `EnrollmentChanges`.
    Changes,
    /// Reads the moves that are still open, as a list of `HostMove`, the oldest first. The hub
    /// also publishes that list as its state.
    Moves {
        /// The moves that the web server has carried out.
        done: Vec<u64>,
    },
}

/// A rename or removal of a host, which must still be applied to the dashboard's settings.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostMove {
    /// The id of the change.
    pub id: u64,
    /// When it was made.
    pub at_ms: u64,
    /// Who made it.
    pub by: String,
    /// The former name.
    pub from: HostName,
    /// The new name; `None` after a removal.
    pub to: Option<HostName>,
}

impl HostRequest {
    /// The directory for these requests, within `--settings-dir`.
    pub const DIR: &str = "machines";

    /// How long a response waits for the next step of an install command. It is less than browsers
    /// and proxies wait.
    pub const HOLD_TIMEOUT: Duration = Duration::from_secs(10);

    /// How long a removal may take. RabbitMQ needs seconds for each step.
    pub const REMOVAL_TIMEOUT: Duration = Duration::from_secs(45);
}

/// Why the hub did not do what was asked.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum HostRequestError {
    /// The request is wrong.
    Invalid {
        /// The wrong field.
        field: String,
        /// Cause and remedy.
        sentence: String,
    },
    /// Another install command is open.
    Conflict(String),
    /// The install command does not exist.
    Missing(String),
    /// The hub could not do it.
    Failed(String),
}
