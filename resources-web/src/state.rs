//! The parts of a running server, as the handlers of requests get them.

use std::collections::BTreeMap;
use std::sync::Arc;

use resources_accounts::oidc::Provider;
use resources_core::bus::Bus;
use resources_core::editing::Part;
use resources_history::{History, Reader};
use resources_status::Cache;
use tokio::sync::{Mutex, Semaphore, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::access::Access;
use crate::assets::DashboardFiles;
use crate::config::Settings;
use crate::live::Live;
use crate::pings::Pings;
use crate::relay::Relay;

/// The state that requests need.
#[derive(Debug)]
pub(crate) struct AppState {
    pub(crate) settings: Settings,
    pub(crate) live: Arc<Live>,
    pub(crate) history: History,
    /// Reads stored alerts.
    pub(crate) alerts: Reader,
    pub(crate) bus: Bus,
    pub(crate) dashboard_files: DashboardFiles,
    /// Knows who sends requests.
    pub(crate) access: Access,
    /// `None` without OpenID Connect.
    pub(crate) provider: Option<Provider>,
    pub(crate) relay: Relay,
    pub(crate) pings: Pings,
    pub(crate) status_page: Cache,
    pub(crate) moves: Moves,
    /// A permit for each WebSocket there may be.
    pub(crate) socket_permits: Arc<Semaphore>,
    /// Every open WebSocket.
    pub(crate) sockets: TaskTracker,
    /// Cancelled when the server stops.
    pub(crate) closing: CancellationToken,
}

/// How far the page's settings have followed renamed and removed machines.
#[derive(Debug, Default)]
pub(crate) struct Moves {
    /// The parts that are done, by the id of an open move. A retry must not touch their newer settings.
    pub(crate) done: Mutex<BTreeMap<u64, Vec<Part>>>,
    /// Why a move is still open.
    pub(crate) problem: watch::Sender<Option<String>>,
}
