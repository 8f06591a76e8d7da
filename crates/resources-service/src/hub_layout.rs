//! Detects how the hub on this host was installed, because commands and remedies depend on that.

use std::path::Path;

use serde::{Deserialize, Serialize};

/// The file with all certificates that the hub's CA has issued, without their keys. Every service
/// may read it.
pub const ISSUED_CERTIFICATES: &str = "/etc/resources/tls/issued.pem";

/// The file with the certificate of the hub's CA, which trackers trust.
pub const CA_FILE: &str = "authority.pem";

/// The file with the certificate of the CA that can vouch only for the dashboard's own names.
pub const DASHBOARD_CA_FILE: &str = "dashboard-authority.pem";

/// The file in which version 0.6.0 stored that CA's key.
pub const FORMER_CA_KEY_FILE: &str = "dashboard-authority-key.pem";

/// An empty file that says that devices may trust a CA whose key is, or was, on the hub. The operator
/// deletes it after replacing that certificate on all devices.
pub const EARLIER_CA_MARKER: &str = "devices-trust-earlier-ca";

/// The hub renews its certificates 30 days before they expire. If a certificate expires in less
/// than this time, its renewal has failed.
pub const RENEWAL_OVERDUE: std::time::Duration = std::time::Duration::from_secs(14 * 24 * 3_600);

/// The port of the hub's own NATS server. It is not the usual 4222, because the distribution's
/// `nats-server.service` occupies that one.
pub const NATS_PORT: u16 = 4223;

/// A file that only the package installs.
const PACKAGE_UNIT: &str = "/usr/lib/systemd/system/resources-broker-login.service";

/// A file that only the all-in-one image has.
const ALL_IN_ONE: &str = "/usr/lib/resources/all-in-one";

/// Compose sets this environment variable in the containers that need to detect it.
const COMPOSE_VARIABLE: &str = "RESOURCES_HUB_IN_COMPOSE";

/// The way in which a hub is installed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum HubLayout {
    /// The Debian package.
    Package,
    /// Docker Compose.
    Compose,
    /// The image `all-in-one`.
    Container,
}

impl HubLayout {
    /// Detects how this host's hub is installed; `None` if the host is not a hub.
    pub fn detect() -> Option<Self> {
        if std::env::var_os(COMPOSE_VARIABLE).is_some() {
            Some(Self::Compose)
        } else if Path::new(ALL_IN_ONE).exists() {
            Some(Self::Container)
        } else {
            Path::new(PACKAGE_UNIT).exists().then_some(Self::Package)
        }
    }

    /// A name for use in a sentence.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Package => "the package",
            Self::Compose => "Docker Compose",
            Self::Container => "the all-in-one image",
        }
    }

    /// The command that opens the hub to the network at `address`. It takes the flags of
    /// `resources setup`. The all-in-one image has no such command, and uses environment variables
    /// instead.
    pub fn setup_command(self, address: &str) -> Option<String> {
        match self {
            Self::Package => Some(format!("sudo resources setup --address {address}")),
            Self::Compose => Some(format!("./open-hub.sh {address}")),
            Self::Container => None,
        }
    }
}
