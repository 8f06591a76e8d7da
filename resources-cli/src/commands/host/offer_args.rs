//! The flags that `host add`, `host rename` and `hub serve` share.

use std::path::{Path, PathBuf};

use clap::Args;
use resources_core::bus::Via;
use resources_web::INSTALLER_PORT;

use crate::hub::address;
use crate::hub::record::Record;

/// How the other machine gets its tracker.
#[derive(Debug, Clone, Args)]
pub(super) struct OfferArgs {
    /// The name or address by which other machines reach this one.
    #[arg(long, value_name = "HOST", env = "RESOURCES_HUB_ADDRESS", value_parser = address::parse)]
    pub(super) address: Option<String>,

    /// For a machine that reaches only HTTPS: the address of this hub's page, such as
    /// `https://hub.example.com`. Installer and tracker then use its relay, and the machine's HTTPS_PROXY.
    #[arg(long, value_name = "URL", value_parser = Via::parse)]
    pub(super) via: Option<Via>,

    /// A file with lines `Name: value`: headers that a proxy in front of the page asks for.
    #[arg(long, value_name = "FILE", requires = "via")]
    pub(super) via_headers: Option<PathBuf>,

    /// The port that serves the installer while this waits.
    #[arg(long, value_name = "PORT", env = "RESOURCES_HUB_PORT", default_value_t = INSTALLER_PORT)]
    pub(super) port: u16,

    /// The port by which other machines reach the broker over TLS; by default 5671 for RabbitMQ, and
    /// for NATS that of the broker's URL.
    #[arg(long, value_name = "PORT", env = "RESOURCES_HUB_BROKER_PORT")]
    pub(super) broker_port: Option<u16>,

    /// The tracker that other machines get; by default the one beside this program. They also get the
    /// `resources-inspector` beside it.
    #[arg(long, value_name = "PATH")]
    pub(super) tracker: Option<PathBuf>,

    /// Decline the inspector on that machine, also for later upgrades. It runs as root, and is otherwise
    /// enabled where there are containers, disks, ZFS pools or NVIDIA cards to inspect.
    #[arg(long)]
    pub(super) no_inspector: bool,

    /// Have that host send the last log lines of failed units and containers, which may hold secrets. This
    /// enables the inspector.
    #[arg(long, conflicts_with = "no_inspector")]
    pub(super) failure_logs: bool,

    /// Also install or upgrade the checker on that machine, from beside the tracker. It checks the services
    /// that you name there in /etc/resources/checks.toml; the hub sends no targets.
    #[arg(long)]
    pub(super) checker: bool,
}

impl OfferArgs {
    /// The name or address by which other machines reach the hub with these `certificates`, if it is known.
    pub(super) fn known_address(&self, certificates: &Path) -> Option<String> {
        let own = || address::own().map(|address| address.to_string());
        // A record that cannot be read fails where the logins need it.
        let stored = || Record::read(certificates).ok()?.address;
        self.address.clone().or_else(stored).or_else(own)
    }
}
