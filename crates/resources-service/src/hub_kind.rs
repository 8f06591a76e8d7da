//! How the hub on this host was installed. Remedies differ by that.

use std::path::Path;

use serde::{Deserialize, Serialize};

/// All certificates that the hub's CA has issued, without their keys. Every service may read it.
pub const ISSUED_CERTIFICATES: &str = "/etc/resources/tls/issued.pem";

/// The hub renews its certificates 30 days before they expire. With less than this left, it has failed to.
pub const RENEWAL_OVERDUE: std::time::Duration = std::time::Duration::from_secs(14 * 24 * 3_600);

/// Only the package has it.
const PACKAGE_UNIT: &str = "/usr/lib/systemd/system/resources-broker-login.service";

/// Only the image `all-in-one` has it.
const ALL_IN_ONE: &str = "/usr/lib/resources/all-in-one";

/// Set in the containers of Compose that need to know.
const COMPOSE_VARIABLE: &str = "RESOURCES_HUB_IN_COMPOSE";

/// A kind of hub.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Place {
    /// The Debian package.
    Package,
    /// Docker Compose.
    Compose,
    /// The image `all-in-one`.
    Container,
}

impl Place {
    /// `None` on a host that is no hub.
    #[must_use]
    pub fn find() -> Option<Self> {
        if std::env::var_os(COMPOSE_VARIABLE).is_some() {
            Some(Self::Compose)
        } else if Path::new(ALL_IN_ONE).exists() {
            Some(Self::Container)
        } else {
            Path::new(PACKAGE_UNIT).exists().then_some(Self::Package)
        }
    }

    /// Its name in a sentence.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Package => "the package",
            Self::Compose => "Docker Compose",
            Self::Container => "the all-in-one image",
        }
    }

    /// The command that opens the hub to the network under `address`, and takes the flags of `resources
    /// setup`. One container has environment variables instead.
    #[must_use]
    pub fn setup_command(self, address: &str) -> Option<String> {
        match self {
            Self::Package => Some(format!("sudo resources setup --address {address}")),
            Self::Compose => Some(format!("./open-hub.sh {address}")),
            Self::Container => None,
        }
    }
}
