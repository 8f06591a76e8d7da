//! The command line of `resources-observer`. It is in the library so that the reference can describe it.

use std::path::PathBuf;

use clap::Parser;
use resources_core::editing::SettingsDir;
use resources_core::service::{self, ServiceArgs};

use crate::config::ObserverArgs;

/// Watches the analyses of every host by rules, and publishes `<host>.alert` when a condition
/// begins (raised) and when it ends (cleared). Then reacts as the rules say: calls web hooks, runs
/// programs, sends e-mails.
///
/// Its state is stored in a file, so that after a restart no alert is raised twice or lost.
#[derive(Debug, Parser)]
#[command(version, after_help = service::EXIT_CODES)]
#[doc(hidden)]
pub struct CommandLine {
    /// Check all settings and the rules, with the secrets and programs they name, print in words
    /// what they do, and exit. Needs no broker. Where systemd has resources-observer.service, these are
    /// the settings of that service, unless a rules file is named.
    #[arg(long)]
    pub check: bool,

    /// The rules file when `--rules` names none. It need not exist, and is used when it appears.
    #[arg(long, value_name = "FILE", env = "RESOURCES_DEFAULT_RULES", help_heading = "Alerts")]
    pub default_rules: Option<PathBuf>,

    #[command(flatten)]
    pub observer: ObserverArgs,
    #[command(flatten)]
    pub folder: SettingsDir,
    #[command(flatten)]
    pub service: ServiceArgs,
}
