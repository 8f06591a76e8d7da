//! Defines the command line of `resources-tracker`. It is in the library so that the reference can
//! be generated from it.

use clap::Parser;
use resources_core::service::{self, ServiceArgs};
use resources_service::ShortHelp as _;

use crate::config::TrackerArgs;

/// The agent that runs on each monitored host.
///
/// It samples CPU, memory, disks, network, temperatures and load at a fixed interval, and publishes
/// each sample as `<host>.measure`. While the broker is unreachable, samples are buffered and
/// published later. With --spool-dir they also survive a restart.
#[derive(Debug, Parser)]
#[command(version, after_help = service::EXIT_CODES)]
#[command(common_flags(&[
    "broker-url", "broker-url-file", "broker-ca-file", "host", "label", "interval", "spool-dir",
    "services-wanted", "collectors-exclude", "once"
]))]
#[doc(hidden)]
pub struct CommandLine {
    /// Print one sample as JSON and exit, without connecting to a broker.
    #[arg(long, help_heading = "Tracker")]
    pub once: bool,

    /// Run as a Windows service, with the settings in the program's directory.
    #[cfg(windows)]
    #[arg(long = "service", help_heading = "Tracker", conflicts_with = "once")]
    pub as_service: bool,

    /// Set by the service for the process that it starts.
    #[cfg(windows)]
    #[arg(long, hide = true)]
    pub in_service: bool,

    #[command(flatten)]
    pub tracker: TrackerArgs,
    #[command(flatten)]
    pub service: ServiceArgs,
}
