//! Names the paths and services that a hub has however it is installed.

use std::path::Path;

use resources_core::bus::{BrokerUrl, BusConfig};
use resources_core::service::{Failure, read_text};

use super::files::cannot_read;

/// The directory of the hub's settings files.
pub(crate) const SETTINGS_DIR: &str = "/etc/resources";

/// The directory of the settings that are made in the dashboard.
pub(crate) const DASHBOARD_SETTINGS_DIR: &str = "/etc/resources/settings";

/// The file with the broker URL of the package's services. Only root can read it.
pub(crate) const BROKER_URL_FILE: &str = "/etc/resources/broker-url";

/// Where the Compose service `hub` mounts the directory that contains `docker-compose.yml`.
pub(crate) const COMPOSE_DIR: &str = "/compose";

pub(crate) const TRACKER_SPOOL_DIR: &str = "/var/lib/resources-tracker";
pub(crate) const WEB_STATE_DIR: &str = "/var/lib/resources-web";
pub(crate) const OBSERVER_STATE_DIR: &str = "/var/lib/resources-observer";

/// The only service that does not connect to the broker.
pub(crate) const CHECKER_SERVICE: &str = "resources-checker";

/// The service that runs `resources hub serve`. It runs as root, and uses root's broker URL.
pub(crate) const HUB_SERVICE: &str = "resources-hub";

/// The service of the hub's own NATS server.
pub(crate) const NATS_SERVICE: &str = "resources-nats";

/// The service of the distribution's RabbitMQ.
pub(crate) const RABBITMQ_UNIT: &str = "rabbitmq-server";

/// RabbitMQ's data directory, which has a subdirectory for each node.
pub(crate) const RABBITMQ_DATA: &str = "/var/lib/rabbitmq/mnesia";

/// The directory in which `server.conf` tells NATS to store its streams.
pub(crate) const NATS_DATA: &str = "/var/lib/resources-nats";

/// All services except the broker, in the stop order that leaves no message unprocessed.
pub(crate) const SERVICES: [&str; 6] = [
    HUB_SERVICE,
    CHECKER_SERVICE,
    "resources-tracker",
    "resources-analyzer",
    "resources-observer",
    "resources-web",
];

/// Reads a broker URL from `file`, and returns the bus settings for it.
pub(crate) fn read_bus_config(file: impl AsRef<Path>) -> Result<BusConfig, Failure> {
    let file = file.as_ref();
    let text = read_text(file).map_err(|error| cannot_read(file, &error))?;
    let url = BrokerUrl::parse(&text)
        .map_err(|error| failure!("the URL in {}: {error}", file.display()))?;
    Ok(BusConfig { url, ..BusConfig::in_memory(crate::NAME) })
}
