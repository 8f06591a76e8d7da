//! How the hub on this machine was installed, and where it has its files.

use std::path::Path;

use resources_core::bus::{BrokerUrl, BusConfig};
use resources_core::service::{Failure, read_text};
use serde::{Deserialize, Serialize};

use super::files::cannot_read;

/// The folder of the settings.
pub(crate) const SETTINGS: &str = "/etc/resources";

/// The folder of the settings that are made in the dashboard.
pub(crate) const PAGE_SETTINGS: &str = "/etc/resources/settings";

/// The URL of the services of the package, readable by root alone.
pub(crate) const BROKER_URL: &str = "/etc/resources/broker-url";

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

/// Only the package has it.
const PACKAGE_UNIT: &str = "/usr/lib/systemd/system/resources-broker-login.service";

/// Only the image `all-in-one` has it.
const ALL_IN_ONE: &str = "/usr/lib/resources/all-in-one";

/// Set in the images that Compose uses for the hub.
const CONTAINER_VARIABLE: &str = "RESOURCES_HUB_IN_COMPOSE";

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Place {
    Package,
    Compose,
    /// The image `all-in-one`.
    Container,
}

impl Place {
    pub(crate) fn find() -> Option<Self> {
        if std::env::var_os(CONTAINER_VARIABLE).is_some() {
            Some(Self::Compose)
        } else if Path::new(ALL_IN_ONE).exists() {
            Some(Self::Container)
        } else {
            Path::new(PACKAGE_UNIT).exists().then_some(Self::Package)
        }
    }

    /// The hub that a command of root is about to read or change.
    pub(crate) fn for_root() -> Result<Self, Failure> {
        let place = Self::find().ok_or_else(|| {
            Failure::failed(
                "this host is not a hub; install the package `resources` first, or see \
                 docs/compose.md for Docker Compose",
            )
        })?;
        if !rustix::process::geteuid().is_root() {
            return Err(Failure::failed(match place {
                Self::Container => {
                    "run the container as root, without --user; it gives each service its own user"
                }
                Self::Package | Self::Compose => "run this as root",
            }));
        }
        Ok(place)
    }

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Package => "the package",
            Self::Compose => "Docker Compose",
            Self::Container => "the all-in-one image",
        }
    }
}

/// The settings of the bus for the URL in `file`.
pub(crate) fn bus_in(file: impl AsRef<Path>) -> Result<BusConfig, Failure> {
    let file = file.as_ref();
    let text = read_text(file).map_err(|error| cannot_read(file, &error))?;
    let url = BrokerUrl::parse(&text)
        .map_err(|error| Failure::failed(format_args!("the URL in {}: {error}", file.display())))?;
    Ok(BusConfig { url, ..BusConfig::in_memory(crate::NAME) })
}
