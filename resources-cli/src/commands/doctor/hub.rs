//! What only root on a hub can see: which trackers are connected, and the disk space of the broker.

use std::collections::BTreeMap;

use resources_core::bus::BusConfig;

/// The hosts with a login of their own, and where each is connected from, if it is.
pub(super) type Connections = BTreeMap<String, Option<String>>;

/// Whether the broker of `config` is that of a hub, and on this machine.
#[cfg(unix)]
fn is_hub(config: &BusConfig) -> bool {
    config.url.is_local() && std::path::Path::new(super::certificates::HUB_CERTIFICATE).exists()
}

/// The connections of this hub; none when this is no hub, or when they cannot be listed.
#[cfg(unix)]
pub(super) async fn connections(config: &BusConfig) -> Connections {
    if !is_hub(config) {
        return Connections::new();
    }
    let logins = crate::hub::logins::Logins::new(config).list().await.unwrap_or_default();
    // The login of a cluster has the name of no host.
    let logins = logins.into_iter().filter(|login| !login.is_shared);
    logins.map(|login| (login.host, login.connected_from)).collect()
}

/// How much more of its disk the broker of this hub may use before it holds messages back.
#[cfg(unix)]
pub(super) async fn free_mb(config: &BusConfig) -> Option<u64> {
    if !is_hub(config) || config.url.protocol() != Some(resources_core::bus::Protocol::Amqp) {
        return None;
    }
    crate::hub::logins::free_bytes().await.ok().map(|bytes| bytes / 1_000_000)
}

/// There are hubs on Unix only.
#[cfg(not(unix))]
pub(super) async fn connections(_config: &BusConfig) -> Connections {
    Connections::new()
}

#[cfg(not(unix))]
pub(super) async fn free_mb(_config: &BusConfig) -> Option<u64> {
    None
}
