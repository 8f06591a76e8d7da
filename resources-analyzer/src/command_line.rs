//! Defines the command line of `resources-analyzer`. It is part of the library so that the
//! generated reference can describe it.

use std::time::Duration;

use clap::Parser;
use resources_core::service::{self, ServiceArgs};
use resources_service::ShortHelp as _;
use resources_service::editing::SettingsDir;

use crate::config::AnalyzerArgs;

/// The longest allowed batch interval: half of the shortest interval between a tracker's samples.
/// If an analysis waited longer, another analyzer could publish the same host's next sample before
/// it.
const MAX_BATCH_INTERVAL: Duration = Duration::from_millis(50);

/// Classifies the resources in each sample as LOW, MEDIUM or HIGH.
///
/// It receives every `<host>.measure` and publishes the result as `<host>.analysis`. Several
/// analyzers share the work, and when one stops, the others take over.
#[derive(Debug, Parser)]
#[command(version, after_help = service::EXIT_CODES)]
#[command(common_flags(&["broker-url", "broker-url-file", "thresholds", "hosts", "check"]))]
#[doc(hidden)]
pub struct CommandLine {
    /// Validate the configuration and exit, without connecting to a broker.
    ///
    /// If resources-analyzer.service is installed, its configuration is checked, unless a
    /// thresholds file is named.
    #[arg(long)]
    pub check: bool,

    #[command(flatten)]
    pub analyzer: AnalyzerArgs,

    #[command(flatten)]
    pub settings_dir: SettingsDir,

    /// How long an analysis may wait to be published in a batch, at most 50ms. Batching saves CPU
    /// in the broker and all readers; 0ms disables it.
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
