//! Where the hub on this machine has its files and services.

use std::path::Path;

use resources_core::bus::{BrokerUrl, BusConfig};
use resources_core::service::{Failure, read_text};
pub(crate) use resources_service::hub_kind::Place;

use super::files::cannot_read;

/// The folder of the settings.
pub(crate) const SETTINGS: &str = "/etc/resources";

/// The folder of the settings that are made in the dashboard.
pub(crate) const PAGE_SETTINGS: &str = "/etc/resources/settings";

/// The URL of the services of the package, readable by root alone.
pub(crate) const BROKER_URL: &str = "/etc/resources/broker-url";

/// Where the container `hub` of Compose has the directory of docker-compose.yml.
pub(crate) const PROJECT: &str = "/compose";

pub(crate) const TRACKER_SPOOL: &str = "/var/lib/resources-tracker";
pub(crate) const WEB_STATE: &str = "/var/lib/resources-web";
pub(crate) const OBSERVER_STATE: &str = "/var/lib/resources-observer";

/// The only service without a broker.
pub(crate) const CHECKER: &str = "resources-checker";

/// `resources hub serve`, which runs as root and has root's URL of the broker.
pub(crate) const HUB: &str = "resources-hub";

/// The NATS server that the hub owns.
pub(crate) const NATS_UNIT: &str = "resources-nats";

/// In the order in which they stop without leaving work behind.
pub(crate) const SERVICES: [&str; 6] = [
    HUB,
    CHECKER,
    "resources-tracker",
    "resources-analyzer",
    "resources-observer",
    "resources-web",
];

/// The hub that a command of root is about to read or change.
pub(crate) fn hub_for_root() -> Result<Place, Failure> {
    let place = Place::find().ok_or_else(|| {
        Failure::failed(
            "this host is not a hub; install the package `resources` first, or see \
             docs/compose.md for Docker Compose",
        )
    })?;
    if !rustix::process::geteuid().is_root() {
        return Err(Failure::failed(match place {
            Place::Container => {
                "run the container as root, without --user; it gives each service its own user"
            }
            Place::Package | Place::Compose => "run this as root",
        }));
    }
    Ok(place)
}

/// The settings of the bus for the URL in `file`.
pub(crate) fn bus_in(file: impl AsRef<Path>) -> Result<BusConfig, Failure> {
    let file = file.as_ref();
    let text = read_text(file).map_err(|error| cannot_read(file, &error))?;
    let url = BrokerUrl::parse(&text)
        .map_err(|error| Failure::failed(format_args!("the URL in {}: {error}", file.display())))?;
    Ok(BusConfig { url, ..BusConfig::in_memory(crate::NAME) })
}
