//! Defines the flags that `host add`, `host rename`, `host upgrade` and `hub serve` share.

use std::path::{Path, PathBuf};

use clap::Args;
use resources_core::bus::Via;
use resources_web::INSTALLER_PORT;

use crate::hub::layout::is_all_in_one;
use crate::hub::record::Record;
use crate::hub::{address, all_in_one};

/// The flags that decide how a host gets its tracker.
#[derive(Debug, Clone, Args)]
pub(super) struct InstallArgs {
    /// The hostname or IP address by which other hosts reach this hub.
    #[arg(long, value_name = "HOST", env = "RESOURCES_HUB_ADDRESS", value_parser = address::parse)]
    pub(super) address: Option<String>,

    /// Connect through the dashboard at this URL, for a host that can only use HTTPS.
    ///
    /// An example is `https://hub.example.com`. The installer and the tracker then use the
    /// dashboard's relay, and the host's HTTPS_PROXY.
    #[arg(long, value_name = "URL", env = "RESOURCES_HUB_URL", value_parser = Via::parse)]
    pub(super) via: Option<Via>,

    /// Whether `via` comes from the web server's request rather than from the operator.
    #[arg(skip)]
    pub(super) is_via_from_dashboard: bool,

    /// A file of `Name: value` lines with the headers that the dashboard's reverse proxy requires.
    #[arg(long, value_name = "FILE", requires = "via")]
    pub(super) via_headers: Option<PathBuf>,

    /// The port on which the installer is served while this command waits.
    #[arg(long, value_name = "PORT", env = "RESOURCES_HUB_PORT", default_value_t = INSTALLER_PORT)]
    pub(super) port: u16,

    /// The broker's TLS port, as other hosts reach it; by default 5671 for RabbitMQ, and the port
    /// of the broker URL for NATS.
    #[arg(long, value_name = "PORT", env = "RESOURCES_HUB_BROKER_PORT")]
    pub(super) broker_port: Option<u16>,

    /// The tracker binary to install on other hosts; by default the hub's for each host's
    /// system and processor. The `resources-inspector` next to it is also installed.
    #[arg(long, value_name = "PATH")]
    pub(super) tracker: Option<PathBuf>,

    /// Do not enable the inspector on that host, now or in later upgrades.
    ///
    /// The inspector runs as root. By default it is enabled if there are containers, drives, ZFS
    /// pools or NVIDIA cards to inspect.
    #[arg(long)]
    pub(super) no_inspector: bool,

    /// Attach the last log lines of failed services and containers to that host's alerts.
    ///
    /// Logs may contain secrets. This enables the inspector.
    #[arg(long, conflicts_with = "no_inspector")]
    pub(super) failure_logs: bool,

    /// Also install the checker on that host.
    ///
    /// The binary is taken from the tracker's directory. It runs the checks in that host's
    /// /etc/resources/checks.toml; the hub sends it no targets.
    #[arg(long)]
    pub(super) checker: bool,
}

impl InstallArgs {
    /// In the all-in-one image, makes hosts connect through the dashboard's port (the relay),
    /// unless the broker's port is published. Returns `false` if the relay is needed but the
    /// dashboard's URL is unknown.
    pub(super) fn default_to_relay(&mut self) -> bool {
        if self.via.is_some() || self.broker_port.is_some() || !is_all_in_one() {
            return true;
        }
        self.via = all_in_one::dashboard_url(self.address.as_deref());
        self.via.is_some()
    }

    /// The name or address by which other hosts reach this hub, if it is known.
    pub(super) fn known_address(&self, tls_dir: &Path) -> Option<String> {
        let own = || address::local_ip().map(|address| address.to_string());
        // Ignore an unreadable `hub.json` here. It is reported when the credentials are read.
        let stored = || Record::read(tls_dir).ok()?.address;
        self.address.clone().or_else(stored).or_else(own)
    }
}
