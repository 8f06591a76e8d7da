//! Defines [`AppState`], which the handlers and the tasks of a running server share.

use std::collections::BTreeMap;
use std::sync::Arc;

use resources_accounts::oidc::Provider;
use resources_core::bus::Bus;
use resources_history::{History, Reader};
use resources_service::editing::Part;
use resources_status::Cache;
use tokio::sync::{Mutex, Semaphore, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::access::Access;
use crate::assets::DashboardFiles;
use crate::checks::VerdictStarts;
use crate::config::Settings;
use crate::live::Live;
use crate::pings::Pings;
use crate::relay::Relay;

/// The shared state of a running server.
#[derive(Debug)]
pub(crate) struct AppState {
    pub(crate) settings: Settings,
    pub(crate) live: Arc<Live>,
    pub(crate) history: History,
    /// Reads stored alerts.
    pub(crate) alerts: Reader,
    pub(crate) bus: Bus,
    pub(crate) dashboard_files: DashboardFiles,
    /// Authenticates visitors.
    pub(crate) access: Access,
    /// `None` without OpenID Connect.
    pub(crate) provider: Option<Provider>,
    pub(crate) relay: Relay,
    pub(crate) pings: Pings,
    pub(crate) status_page: Cache,
    pub(crate) verdict_starts: std::sync::Mutex<VerdictStarts>,
    pub(crate) moves: Moves,
    /// Has one permit for each WebSocket that `--max-connections` allows.
    pub(crate) socket_permits: Arc<Semaphore>,
    /// Tracks the open WebSockets, so that a shutdown can wait for them.
    pub(crate) sockets: TaskTracker,
    /// Cancelled when the server stops.
    pub(crate) closing: CancellationToken,
}

/// The progress of updating the dashboard's settings after hosts were renamed or removed.
#[derive(Debug, Default)]
pub(crate) struct Moves {
    /// For each unfinished move (the rename or removal of a host), by id: the parts of the settings
    /// that are already updated. A retry skips these parts, because somebody may have changed them
    /// since.
    pub(crate) done: Mutex<BTreeMap<u64, Vec<Part>>>,
    /// Why a move could not be finished.
    pub(crate) problem: watch::Sender<Option<String>>,
}
