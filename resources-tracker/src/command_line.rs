//! The command line of `resources-tracker`. It is in the library so that the reference can describe it.

use clap::Parser;
use resources_core::service::{self, ServiceArgs};

use crate::config::TrackerArgs;

/// Samples this machine (CPU, memory, disks, network, temperatures, load) at a steady interval
/// and publishes each sample as `<host>.measure`.
///
/// Samples taken while the broker cannot be reached are stored and published when it is back; with
/// --spool-dir also across a restart.
#[derive(Debug, Parser)]
#[command(version, after_help = service::EXIT_CODES)]
#[doc(hidden)]
pub struct CommandLine {
    /// Print one measure as JSON and exit, without a broker: what this machine would publish.
    #[arg(long, help_heading = "Tracker")]
    pub once: bool,

    #[command(flatten)]
    pub tracker: TrackerArgs,
    #[command(flatten)]
    pub service: ServiceArgs,
}
