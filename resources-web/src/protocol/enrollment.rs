//! The requests and responses for adding, renaming and removing hosts.

use std::fmt;

use resources_core::contract::HostName;
use serde::{Deserialize, Serialize};

/// `GET /api/v1/machines`: the hosts with credentials, and the install command for a new one.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
#[cfg_attr(test, schemars(rename = "Machines"))]
pub struct EnrolledHosts {
    /// Changes with each step of an offer, and with each removal.
    pub revision: u64,
    /// Whether `resources hub serve` takes the requests of this server. Without it there are no
    /// offers, and the logins are unknown.
    pub is_served: bool,
    /// Whether hosts can send through the relay of this server.
    pub has_relay: bool,
    /// What the hub calls itself; absent with Docker Compose.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hub: Option<String>,
    /// The hosts that were added to the hub, by name.
    pub logins: Vec<EnrolledHost>,
    /// The newest offer, also after its end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub offer: Option<InstallCommand>,
    /// Why settings of a renamed or removed host still have its former name. The server retries.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub settings_problem: Option<String>,
}

/// A host that has credentials at the broker.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "MachineLogin"))]
pub struct EnrolledHost {
    /// Its name.
    pub host: String,
    /// Whether it is a cluster, whose nodes `HOST.NODE` share the login.
    pub is_cluster: bool,
}

/// `POST /api/v1/machines/offers`: asks for the command that adds, renames or upgrades a host.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
#[cfg_attr(test, schemars(rename = "NewOffer"))]
pub struct NewInstallCommand {
    /// The name of the host; by default what it calls itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host: Option<HostName>,
    /// Renames the host that has this name now to `host`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub former_host: Option<HostName>,
    /// The name or address by which the host reaches the hub, without a port. By default the one
    /// that the hub knows, else the one in this request, else that of the last added host.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// Whether the host sends through the relay. By default it does if the relay is on and this
    /// request came over HTTPS, by another name than `localhost`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub relay: Option<bool>,
    /// Also installs the checker.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub checker: Option<bool>,
    /// Declines the inspector, which runs as root.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub no_inspector: Option<bool>,
    /// Has the host send the last log lines of failed units and containers. That needs the
    /// inspector.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure_logs: Option<bool>,
    /// Takes a name that is in use: this is the host that sends under it, or replaces it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replace: Option<bool>,
    /// Finishes a rename after which the host sends under its new name already. There is no install
    /// command.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub merge: Option<bool>,
    /// Asks for the command that upgrades trackers. It works on any number of hosts, so the offer
    /// stays `ready` until it ends. Only `address` and `relay` can be given with it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub upgrade: Option<bool>,
}

/// The install command for one host, and how far that host has come.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
#[cfg_attr(test, schemars(rename = "Offer"))]
pub struct InstallCommand {
    /// Names it in `DELETE /api/v1/machines/offers/{id}`.
    pub id: u64,
    /// What was asked for.
    pub asked: NewInstallCommand,
    /// Who asked for it.
    pub by: String,
    /// When its install command stops working.
    pub ends_ms: u64,
    /// How far the host has come.
    pub stage: InstallStage,
    /// Secrets, while they work.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lines: Option<InstallCommandLines>,
    /// The hub's address in the install commands. If it is unknown, they have `HUB` instead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// The hub's TCP ports that the host must reach: the installer's and the broker's. Absent with
    /// the relay.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ports: Option<[u16; 2]>,
    /// Whether the install commands use the relay.
    pub is_relayed: bool,
    /// The name of the host that ran an install command.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub host: Option<HostName>,
    /// Why it has failed; before its end, why the last host got no installer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problem: Option<String>,
}

/// One install command for each way to run the tracker.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "OfferLines"))]
pub struct InstallCommandLines {
    /// For Linux, with systemd, OpenRC or neither.
    pub systemd: String,
    /// For Linux with Docker. An upgrade has the same command as for `systemd`.
    pub docker: String,
    /// For macOS.
    pub launchd: String,
    /// For Windows, in a PowerShell with administrator rights.
    pub powershell: String,
}

impl fmt::Debug for InstallCommandLines {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("OfferLines").finish_non_exhaustive()
    }
}

/// How far the host of an offer has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "OfferStage"))]
pub enum InstallStage {
    /// The hub checks the name and its broker.
    Preparing,
    /// The install commands work.
    Ready,
    /// A host has fetched the installer.
    Fetched,
    /// The host has its credentials, and its first sample is awaited.
    Starting,
    /// The end: the host sends.
    Live,
    /// The end: the name is in use.
    NameRefused,
    /// The end: `problem` says why.
    Failed,
    /// The end: no host was live within an hour.
    Expired,
    /// The end: somebody cancelled it.
    Cancelled,
}

impl InstallStage {
    /// Whether the install command has not reached a final stage.
    pub const fn is_open(self) -> bool {
        matches!(self, Self::Preparing | Self::Ready | Self::Fetched | Self::Starting)
    }
}

/// `POST /api/v1/machines/removals`: removes a host.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct NewRemoval {
    /// Its name.
    pub host: HostName,
}

/// What a removal did, besides deleting history and alerts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
#[cfg_attr(test, schemars(rename = "RemovedMachine"))]
pub struct RemovedHost {
    /// Whether it had a login, which has ended now. If not, it comes back unless its tracker is
    /// stopped.
    pub has_lost_login: bool,
    /// Why some of what the dashboard had set for it is still there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub settings_problem: Option<String>,
}

/// `GET /api/v1/machines/changes`: the hosts that were added, renamed and removed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "MachineChanges"))]
pub struct EnrollmentChanges {
    /// The newest first.
    pub changes: Vec<EnrollmentChange>,
}

/// One host was added, renamed or removed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "MachineChange"))]
pub struct EnrollmentChange {
    /// Names it in `POST /api/v1/machines/changes/{id}/undo`.
    pub id: u64,
    /// When it was made.
    pub at_ms: u64,
    /// Who made it.
    pub by: String,
    /// What changed; for one that cannot be undone, also what to do instead.
    pub summary: String,
    /// Only a rename can be undone, until one of its names is changed again.
    pub can_undo: bool,
    /// The host.
    pub host: HostName,
    /// Its name before a rename.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub former_host: Option<HostName>,
}
