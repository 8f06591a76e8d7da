//! The command line of `resources-analyzer`. It is in the library so that the reference can describe it.

use std::time::Duration;

use clap::Parser;
use resources_core::editing::SettingsDir;
use resources_core::service::{self, ServiceArgs};

use crate::config::AnalyzerArgs;

/// Half of the shortest interval of a tracker, so that another analyzer does not publish the next
/// sample of a host first.
const MAX_BATCH_INTERVAL: Duration = Duration::from_millis(50);

/// Classifies what trackers measure: receives every `<host>.measure`, gives each resource a level
/// (LOW, MEDIUM, HIGH) and publishes the result as `<host>.analysis`.
///
/// Start as many as you like: they share the work, and when one ends, the others take over its
/// measures.
#[derive(Debug, Parser)]
#[command(version, after_help = service::EXIT_CODES)]
#[doc(hidden)]
pub struct CommandLine {
    /// Check all settings and the thresholds, and exit. Needs no broker. Where systemd has
    /// resources-analyzer.service, these are the settings of that service, unless a file of thresholds
    /// is named.
    #[arg(long)]
    pub check: bool,

    #[command(flatten)]
    pub analyzer: AnalyzerArgs,

    #[command(flatten)]
    pub folder: SettingsDir,

    /// Longest time that an analysis waits to be published together with others, at most 50ms. That
    /// saves the broker and all readers CPU; 0ms turns batching off.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_BATCH_INTERVAL",
        default_value = "25ms",
        value_parser = batch_interval,
        help_heading = "Analysis"
    )]
    pub batch_interval: Duration,

    #[command(flatten)]
    pub service: ServiceArgs,
}

fn batch_interval(text: &str) -> Result<Duration, String> {
    let interval = service::parse_duration(text)?;
    if interval > MAX_BATCH_INTERVAL {
        return Err(
            "samples could overtake each other; write at most 50ms, such as 25ms".to_owned()
        );
    }
    Ok(interval)
}
