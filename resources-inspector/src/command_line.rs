//! The command line of `resources-inspector`. It is in the library so that the reference can describe it.

use std::path::PathBuf;

use clap::Parser;
use resources_service::{Failure, LogArgs};

use crate::job::Job;
use crate::jobs::smart::SmartDevices;

/// Reads what needs root, and writes it into the tracker's folder: containers of Docker and Podman,
/// SMART, ZFS pools and NVIDIA cards. It uses no network, and takes no input from the tracker.
#[derive(Debug, Parser)]
#[command(version, after_help = resources_service::EXIT_CODES)]
#[doc(hidden)]
pub struct CommandLine {
    /// Print each list once, as a line of JSON, and exit. Writes no file.
    #[arg(long)]
    pub once: bool,

    /// Print what this machine has to inspect, and exit; with 1 if it has nothing.
    #[arg(long, conflicts_with = "once")]
    pub detect: bool,

    /// The tracker's folder for scripts. The lists are written into its subfolder `inspector`.
    #[arg(
        long,
        value_name = "FOLDER",
        env = "RESOURCES_TEXTFILE_DIR",
        default_value = "/var/lib/resources-textfile"
    )]
    pub textfile_dir: PathBuf,

    /// Folder for what must outlast a restart, such as the error counters of disks [default: none]
    #[arg(long, value_name = "FOLDER", env = "RESOURCES_INSPECTOR_STATE_DIR")]
    pub state_dir: Option<PathBuf>,

    /// Lists to leave out: `container`, `gpu`, `journal`, `smart` or `zpool`. Repeat it or separate them by commas
    /// [default: none]
    #[arg(long, value_name = "KIND", env = "RESOURCES_INSPECTOR_EXCLUDE", value_delimiter = ',')]
    pub exclude: Vec<String>,

    /// A disk that `smartctl --scan` misses or misjudges, with its type for `smartctl -d`, such as
    /// `/dev/sg0:cciss,1`. The type `ignore` leaves a disk alone. Repeat it or separate them by blanks
    /// [default: none]
    #[arg(
        long = "smart-device",
        value_name = "PATH:TYPE",
        env = "RESOURCES_INSPECTOR_SMART_DEVICES"
    )]
    pub(crate) smart_devices: Vec<SmartDevices>,

    /// Send the last log lines of failed services and containers, and the output of failed health checks,
    /// with their alerts. Logs may contain secrets.
    #[arg(long, env = "RESOURCES_FAILURE_LOGS")]
    pub failure_logs: bool,

    /// The tracker's group, by name or number. No other user can read the files with log lines.
    #[arg(
        long,
        value_name = "GROUP",
        env = "RESOURCES_FAILURE_LOGS_GROUP",
        default_value = "resources-tracker"
    )]
    pub failure_logs_group: String,

    /// Where the host's `/` is mounted, when the inspector runs in a container [default: /]
    #[arg(long, value_name = "FOLDER", env = "RESOURCES_HOST_ROOT")]
    pub host_root: Option<PathBuf>,

    #[command(flatten)]
    pub log: LogArgs,
}

impl CommandLine {
    /// The `jobs` that are not excluded.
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
