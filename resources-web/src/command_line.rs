//! Defines the command line of `resources-web`. It is in the library so that the reference can be
//! generated from it.

use clap::Parser;
use resources_core::bus::BusArgs;
use resources_core::service::LogArgs;
use resources_core::telemetry::TelemetryArgs;
use resources_service::ShortHelp as _;

use crate::config::WebArgs;

/// Serves the dashboard, the HTTP API and the WebSocket for all monitored hosts.
#[derive(Debug, Parser)]
#[command(version)]
#[command(common_flags(&[
    "broker-url", "listen", "allow-remote", "base-path", "history", "history-max-size", "users",
    "tls-certificate", "tls-key", "status-page"
]))]
#[doc(hidden)]
pub struct CommandLine {
    #[command(flatten)]
    pub web: WebArgs,
    #[command(flatten)]
    pub bus: BusArgs,
    #[command(flatten)]
    pub log: LogArgs,
    #[command(flatten)]
    pub telemetry: TelemetryArgs,

    /// Check whether the server at `--listen` is ready, and exit.
    ///
    /// The exit code is 0 if it is connected to the broker, otherwise 1.
    #[arg(long, help_heading = "Health")]
    pub health_check: bool,
}
