//! The command line of `resources-web`. It is in the library so that the reference can describe it.

use clap::Parser;
use resources_core::bus::BusArgs;
use resources_core::service::LogArgs;
use resources_core::telemetry::TelemetryArgs;

use crate::config::WebArgs;

/// Shows every monitored host as it is now: a page, a WebSocket and JSON over HTTP.
#[derive(Debug, Parser)]
#[command(version)]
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

    /// Ask the dashboard that runs at `--listen` whether it is ready, instead of starting one:
    /// exit code 0 when its link to the broker is up, else 1.
    #[arg(long, help_heading = "Health")]
    pub health_check: bool,
}
