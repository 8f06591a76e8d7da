//! Defines the command line of `resources-checker`. It is in the library so that the reference can
//! be generated from it.

use std::path::PathBuf;

use clap::Parser;
use resources_service::LogArgs;
use resources_service::editing::SettingsDir;
use resources_service::reload::Source;

/// The default path of the checks file.
pub const DEFAULT_FILE: &str = "/etc/resources/checks.toml";

/// Runs HTTP, TLS, TCP, ping, DNS, database and domain checks.
///
/// It writes the results to a directory, from which this host's tracker sends them. It does not
/// connect to a broker, and its targets come only from files on this host.
#[derive(Debug, Parser)]
#[command(version, after_help = resources_service::EXIT_CODES)]
#[doc(hidden)]
pub struct CommandLine {
    /// The checks file, which is reloaded when it changes. The default file need not exist.
    #[arg(long, value_name = "FILE", env = "RESOURCES_CHECKS", default_value = DEFAULT_FILE)]
    pub checks: PathBuf,

    /// The directory for the results; it must match the tracker's --checker-dir.
    #[arg(
        long,
        value_name = "DIR",
        env = "RESOURCES_CHECKER_DIR",
        default_value = resources_model::checks::DEFAULT_DIR
    )]
    pub output_dir: PathBuf,

    #[command(flatten)]
    pub dashboard: SettingsDir,

    #[command(flatten)]
    pub log: LogArgs,
}

impl CommandLine {
    /// The checks file to load, and where its last valid copy is kept.
    pub fn source(&self) -> Source {
        let mut source = Source::new(&self.checks);
        source.is_optional = self.checks.as_os_str() == DEFAULT_FILE;
        // systemd sets this environment variable for `StateDirectory=`.
        let state = std::env::var_os("STATE_DIRECTORY").filter(|dirs| !dirs.is_empty());
        source.copy =
            state.and_then(|it| Some(std::env::split_paths(&it).next()?.join("checks.toml")));
        source
    }
}
