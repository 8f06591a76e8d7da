//! Defines the command line of `resources-inspector`. It is in the library so that the reference
//! can be generated from it.

use std::path::PathBuf;

use clap::Parser;
use resources_service::{Failure, LogArgs};

use crate::job::Job;
use crate::jobs::smart::SmartDevices;

/// Collects the data that requires root: Docker and Podman containers, SMART, ZFS pools and NVIDIA
/// cards.
///
/// It writes the results to the tracker's directory. It uses no network, and takes no input from
/// the tracker.
#[derive(Debug, Parser)]
#[command(version, after_help = resources_service::EXIT_CODES)]
#[doc(hidden)]
pub struct CommandLine {
    /// Print the results once, as lines of JSON, and exit without writing any file.
    #[arg(long)]
    pub once: bool,

    /// Print what can be inspected on this host, and exit; the exit code is 1 if there is nothing.
    #[arg(long, conflicts_with = "once")]
    pub detect: bool,

    /// The tracker's --textfile-dir. Results are written to its subdirectory `inspector`.
    #[arg(
        long,
        value_name = "DIR",
        env = "RESOURCES_TEXTFILE_DIR",
        default_value = "/var/lib/resources-textfile"
    )]
    pub textfile_dir: PathBuf,

    /// The directory for state that must survive a restart, such as drive error counters [default:
    /// none]
    #[arg(long, value_name = "DIR", env = "RESOURCES_INSPECTOR_STATE_DIR")]
    pub state_dir: Option<PathBuf>,

    /// What not to inspect: `container`, `gpu`, `journal`, `smart` or `zpool`. Repeat the flag or
    /// separate them with commas [default: none]
    #[arg(long, value_name = "KIND", env = "RESOURCES_INSPECTOR_EXCLUDE", value_delimiter = ',')]
    pub exclude: Vec<String>,

    /// A drive that `smartctl --scan` misses or misidentifies, with its `smartctl -d` type, such as
    /// `/dev/sg0:cciss,1` [default: none]
    ///
    /// The type `ignore` skips a drive. Repeat the flag or separate drives with spaces.
    #[arg(
        long = "smart-device",
        value_name = "PATH:TYPE",
        env = "RESOURCES_INSPECTOR_SMART_DEVICES"
    )]
    pub(crate) smart_devices: Vec<SmartDevices>,

    /// Attach the last log lines of failed services and containers, and the output of failed health
    /// checks, to their alerts. Logs may contain secrets.
    #[arg(long, env = "RESOURCES_FAILURE_LOGS")]
    pub failure_logs: bool,

    /// The tracker's group, by name or number. No other user can read the files that hold log
    /// lines.
    #[arg(
        long,
        value_name = "GROUP",
        env = "RESOURCES_FAILURE_LOGS_GROUP",
        default_value = "resources-tracker"
    )]
    pub failure_logs_group: String,

    /// Where the host's `/` is mounted, when the inspector runs in a container [default: /]
    #[arg(long, value_name = "DIR", env = "RESOURCES_HOST_ROOT")]
    pub host_root: Option<PathBuf>,

    #[command(flatten)]
    pub log: LogArgs,
}

impl CommandLine {
    /// Removes the jobs that `--exclude` names.
    pub(crate) fn select(&self, mut jobs: Vec<Box<dyn Job>>) -> Result<Vec<Box<dyn Job>>, Failure> {
        let kinds: Vec<&str> = jobs.iter().map(|job| job.kind()).collect();
        if let Some(wrong) = self.exclude.iter().find(|kind| !kinds.contains(&kind.as_str())) {
            let kinds = kinds.join(", ");
            return Err(Failure::settings(format!("--exclude: {wrong:?} is none of {kinds}")));
        }
        jobs.retain(|job| self.exclude.iter().all(|kind| kind != job.kind()));
        Ok(jobs)
    }
}
