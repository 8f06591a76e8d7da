//! The requests about hosts that the web server sends to `resources hub serve`, through a request
//! directory.

use std::time::Duration;

use resources_model::contract::HostName;
use serde::{Deserialize, Serialize};

use super::enrollment::NewInstallCommand;

/// A request to `resources hub serve`, which is called "the hub" here. The response is a `Result`
/// with either the type that the variant names or a [`HostRequestError`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum HostRequest {
    /// Reads the hosts with credentials, and the newest install command. The response is
    /// `EnrolledHosts`.
    Look {
        /// For long polling: the hub delays its response while its revision equals this value.
        after: Option<u64>,
    },
    /// Creates an install command. The response is the `InstallCommand`.
    Offer {
        /// The user who makes the request.
        by: String,
        /// The options of the install command.
        asked: NewInstallCommand,
        /// The name by which the browser reached the dashboard, unless that is a loopback name.
        page_host: Option<String>,
        /// The address of the dashboard, if the host is to use its relay.
        via: Option<String>,
    },
    /// Cancels an install command. The response is the `InstallCommand`.
    Cancel {
        /// The user who makes the request.
        by: String,
        /// The id of the install command.
        id: u64,
    },
    /// Removes a host. The response says whether it had credentials.
    Remove {
        /// The user who makes the request.
        by: String,
        /// The host.
        host: HostName,
    },
    /// Reads the log of changes. The response is `EnrollmentChanges`.
    Changes,
    /// Reads the renames and removals that are not yet applied to the dashboard's settings, as a
    /// list of `HostMove`, oldest first. The hub also publishes that list in the request directory.
    Moves {
        /// The ids of the moves that the web server has applied, which the hub then drops from the
        /// list.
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

    /// How long the hub delays a response to wait for the next step of an install command. It is
    /// shorter than the timeouts of browsers and reverse proxies.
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
    /// Another install command is still in progress.
    Conflict(String),
    /// The install command does not exist.
    Missing(String),
    /// The hub could not do it.
    Failed(String),
}
