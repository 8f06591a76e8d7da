//! The flags of the public status page.

use std::net::SocketAddr;
use std::path::PathBuf;

use clap::Args;
use resources_core::service::file_parser;
use resources_core::text::parse_listen_address;

/// Settings of the public status page.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Status page")]
pub struct StatusPageArgs {
    /// A TOML file with the checks and hosts to show on the public status page at `/status/`.
    ///
    /// The status page is off while neither this file nor the dashboard's settings have an entry. The
    /// file is reloaded when it changes, and on SIGHUP.
    #[arg(long, value_name = "FILE", env = "RESOURCES_STATUS_PAGE", value_parser = file_parser())]
    pub(crate) status_page: Option<PathBuf>,

    /// Also serve the status page and ping URLs, and nothing else, on this address: over plain HTTP,
    /// under any hostname, and with its own connection limit.
    ///
    /// It may be reachable from other hosts without `--allow-remote`.
    #[arg(
        long,
        value_name = "ADDRESS:PORT",
        env = "RESOURCES_STATUS_LISTEN",
        value_parser = |text: &str| parse_listen_address(text, 8889)
    )]
    pub(crate) status_listen: Option<SocketAddr>,
}
