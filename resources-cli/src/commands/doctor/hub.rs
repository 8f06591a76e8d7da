//! What only root on a hub can see: which trackers are connected, and the disk space of the broker.

use std::collections::BTreeMap;

use resources_core::bus::BusConfig;

/// The hosts that have their own credentials, each with the address that it is connected from, if
/// any.
pub(super) type Connections = BTreeMap<String, Option<String>>;

/// Whether the broker of `config` belongs to a hub on this host.
#[cfg(unix)]
fn is_hub(config: &BusConfig) -> bool {
    config.url.is_local() && std::path::Path::new(super::certificates::HUB_CERTIFICATE).exists()
}

/// Lists this hub's hosts and their connections. The result is empty if this is not a hub, or if
/// the user may not list them.
#[cfg(unix)]
pub(super) async fn connections(config: &BusConfig) -> Connections {
    if !is_hub(config) {
        return Connections::new();
    }
    let logins = crate::hub::logins::Logins::new(config).list().await.unwrap_or_default();
    // A cluster's shared credential does not correspond to any one host.
    let logins = logins.into_iter().filter(|login| !login.is_shared);
    logins.map(|login| (login.host, login.connected_from)).collect()
}

/// How much more disk space this hub's RabbitMQ can use before it blocks publishers. Only root on a
/// hub can find that out.
#[cfg(unix)]
pub(super) async fn free_mb(config: &BusConfig) -> Option<u64> {
    if !is_hub(config) || config.url.protocol() != Some(resources_core::bus::Protocol::Amqp) {
        return None;
    }
    crate::hub::logins::free_bytes().await.ok().map(|bytes| bytes / 1_000_000)
}

/// Hubs exist only on Unix.
#[cfg(not(unix))]
pub(super) async fn connections(_config: &BusConfig) -> Connections {
    Connections::new()
}

#[cfg(not(unix))]
pub(super) async fn free_mb(_config: &BusConfig) -> Option<u64> {
    None
}
