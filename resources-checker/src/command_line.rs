//! The command line of `resources-checker`. It is in the library so that the reference can describe it.

use std::path::PathBuf;

use clap::Parser;
use resources_service::LogArgs;
use resources_service::editing::SettingsDir;
use resources_service::reload::Source;

/// The file of checks unless another one is named.
pub const DEFAULT_FILE: &str = "/etc/resources/checks.toml";

/// Checks whether services answer, over HTTP, TLS, TCP, ping and DNS, and leaves the results for the
/// tracker of this machine. It has no link to a broker: its targets come only from files on this
/// machine.
#[derive(Debug, Parser)]
#[command(version, after_help = resources_service::EXIT_CODES)]
#[doc(hidden)]
pub struct CommandLine {
    /// The file of checks, which is read again when it changes. The default one may be absent.
    #[arg(long, value_name = "FILE", env = "RESOURCES_CHECKS", default_value = DEFAULT_FILE)]
    pub checks: PathBuf,

    /// The folder for the results: the tracker's --checker-dir.
    #[arg(
        long,
        value_name = "FOLDER",
        env = "RESOURCES_CHECKER_DIR",
        default_value = resources_model::checks::DEFAULT_FOLDER
    )]
    pub output_dir: PathBuf,

    #[command(flatten)]
    pub page: SettingsDir,

    #[command(flatten)]
    pub log: LogArgs,
}

impl CommandLine {
    /// Where the checks come from.
    #[must_use]
    pub fn source(&self) -> Source {
        let mut source = Source::new(&self.checks);
        source.is_optional = self.checks.as_os_str() == DEFAULT_FILE;
        // systemd sets it for `StateDirectory=`.
        let state = std::env::var_os("STATE_DIRECTORY").filter(|folders| !folders.is_empty());
        source.copy =
            state.and_then(|it| Some(std::env::split_paths(&it).next()?.join("checks.toml")));
        source
    }
}
