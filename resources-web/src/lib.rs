//! The dashboard of Resources: the current state of every host over HTTP and WebSocket, and the page
//! that shows it. `docs/api.md` describes every address and message.
//!
//! - `feed` applies analyses from the broker to the `fleet`, the current state of all hosts.
//! - `live` sends it to every browser: a snapshot, then the changes, serialised once for all.
//! - `pipeline` watches whether analyses arrive.
//! - `history` stores what the fleet forgets, and `alerts` stores alerts.
//! - `server` binds, accepts and stops. `api` answers requests, and `assets` serves the page.
//! - `access` checks who sends a request, by the file of `users`. `security` checks which server and
//!   which page it is for.

mod access;
mod alerts;
mod api;
mod assets;
mod base_path;
// The unit tests read messages as all tests do. As a dependency the reader would bring its own copy
// of this crate's types.
#[cfg(test)]
#[path = "../../resources-testkit/src/client.rs"]
pub mod client;
mod config;
mod error;
mod feed;
mod file_watch;
mod fleet;
pub mod health;
pub mod history;
mod live;
mod pipeline;
pub mod protocol;
mod rejecter;
mod security;
mod server;
mod time_text;
pub mod users;

use resources_core::bus::Bus;
use resources_core::service::Failure;
use tokio_util::sync::CancellationToken;

pub use access::Network;
pub use base_path::BasePath;
pub use config::{
    HistoryArgs, HistoryStorage, LoginArgs, LoginMode, Settings, WebArgs, check_users_path,
    default_users,
};
pub use security::{HostRule, OriginRule};
pub use server::Server;
pub use time_text::{is_date, parse_time};

/// Binds and serves until `stop`; see [`Server`]. The bus stays open.
///
/// # Errors
/// When the address cannot be bound, or when a part of the service ends by itself.
pub async fn run(settings: Settings, bus: Bus, stop: CancellationToken) -> Result<(), Failure> {
    Server::bind(settings, bus).await?.run(stop).await
}
