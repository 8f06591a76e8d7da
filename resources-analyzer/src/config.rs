//! Defines the analyzer's flags and settings, and validates them before anything starts.

use std::num::NonZeroU16;
use std::path::{Path, PathBuf};

use clap::Args;
use clap::builder::TypedValueParser as _;
use resources_core::service::Failure;
use resources_core::service::reload::Source;
use resources_rules::levels::LevelRules;
use resources_service::editing::{SettingsDir, watch_settings};
use tokio::sync::watch;

use crate::hosts::{Hosts, HostsFile};
use crate::thresholds::ThresholdArgs;

/// The hosts file that the Debian package always passes to the analyzer. It is missing after an
/// older backup is restored, which must not stop the analyzer. So a file at this path is optional.
const HOSTS_OF_PACKAGE: &str = "/etc/resources/hosts.toml";

/// Default of `--prefetch`.
const PREFETCH: NonZeroU16 = NonZeroU16::new(512).unwrap();

/// Default of `--window`.
const WINDOW: NonZeroU16 = NonZeroU16::new(256).unwrap();

/// How to analyse.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Analysis")]
pub struct AnalyzerArgs {
    /// The thresholds.
    #[command(flatten)]
    pub thresholds: ThresholdArgs,

    /// A TOML file with labels and notes for individual hosts.
    ///
    /// An example is `[host.web-1]` with `labels = { role = "web" }`. These labels override those
    /// of the host's tracker. The file is reloaded when it changes, and on SIGHUP. It must exist,
    /// unless it is the package's /etc/resources/hosts.toml.
    #[arg(long = "hosts", value_name = "FILE", env = "RESOURCES_HOSTS_FILE")]
    pub hosts_file: Option<PathBuf>,

    /// The number of unacknowledged measures that the broker may deliver, 1–65535.
    #[arg(
        long,
        value_name = "COUNT",
        env = "RESOURCES_PREFETCH",
        default_value_t = PREFETCH,
        value_parser = clap::value_parser!(u16).range(1..).try_map(NonZeroU16::try_from)
    )]
    pub prefetch: NonZeroU16,

    /// The number of analyses that may await the broker's confirmation, 1–65535.
    #[arg(
        long,
        value_name = "COUNT",
        env = "RESOURCES_WINDOW",
        default_value_t = WINDOW,
        value_parser = clap::value_parser!(u16).range(1..).try_map(NonZeroU16::try_from)
    )]
    pub window: NonZeroU16,
}

/// The analyzer's validated settings.
#[derive(Debug, Clone)]
pub struct Settings {
    /// The thresholds.
    pub rules: LevelRules,
    /// The labels that the hub adds. The channel is updated when they are reloaded.
    pub hosts: Option<watch::Receiver<Hosts>>,
    /// How many unacknowledged measures the broker may deliver.
    pub prefetch: NonZeroU16,
    /// How many analyses may wait for the broker's confirm at the same time.
    pub window: NonZeroU16,
}

impl Settings {
    /// Settings with these thresholds, and with the default prefetch (512) and window (256).
    pub const fn new(rules: LevelRules) -> Self {
        Self { rules, hosts: None, prefetch: PREFETCH, window: WINDOW }
    }
}

impl AnalyzerArgs {
    /// Reads the thresholds file and checks everything.
    ///
    /// # Errors
    /// Names the setting, or the file and its line, and what is allowed.
    pub fn settings(&self) -> Result<Settings, Failure> {
        let rules = self.thresholds.rules()?;
        let hosts = self.hosts_source().map(|source| source.read(&HostsFile));
        let hosts = hosts.transpose()?.map(|hosts| watch::channel(hosts).1);
        Ok(Settings { rules, hosts, prefetch: self.prefetch, window: self.window })
    }

    /// Like [`settings`](Self::settings), but also returns a channel with the reloaded thresholds.
    /// Needs a Tokio runtime.
    ///
    /// # Errors
    /// As for [`settings`](Self::settings). An invalid file is no error if a copy of its last valid
    /// text exists in the directory that systemd names in `STATE_DIRECTORY`.
    pub fn reloading(&self) -> Result<(Settings, watch::Receiver<LevelRules>), Failure> {
        self.editable(&SettingsDir::default())
    }

    /// Like [`reloading`](Self::reloading), but joins the files with the dashboard's settings in
    /// `settings_dir`.
    ///
    /// # Errors
    /// As [`reloading`](Self::reloading).
    pub fn editable(
        &self,
        settings_dir: &SettingsDir,
    ) -> Result<(Settings, watch::Receiver<LevelRules>), Failure> {
        let source = self.thresholds.file.as_deref().map(|path| source(path, "thresholds.toml"));
        let mut thresholds = watch_settings(self.thresholds.clone(), source, settings_dir)?;
        let rules = thresholds.borrow_and_update().clone();
        let hosts = self.watch_hosts(settings_dir)?;
        Ok((Settings { rules, hosts, prefetch: self.prefetch, window: self.window }, thresholds))
    }

    fn hosts_source(&self) -> Option<Source> {
        let mut source = source(self.hosts_file.as_deref()?, "hosts.toml");
        source.is_optional = source.path == Path::new(HOSTS_OF_PACKAGE);
        Some(source)
    }

    fn watch_hosts(
        &self,
        settings_dir: &SettingsDir,
    ) -> Result<Option<watch::Receiver<Hosts>>, Failure> {
        let source = self.hosts_source();
        let is_used = source.is_some() || settings_dir.settings_dir.is_some();
        is_used.then(|| watch_settings(HostsFile, source, settings_dir)).transpose()
    }
}

/// The source for the file `path`. Its last good text is stored under the name `copy` in systemd's
/// state directory.
fn source(path: &Path, copy: &str) -> Source {
    let state_dirs = std::env::var_os("STATE_DIRECTORY").filter(|list| !list.is_empty());
    let state_dir = state_dirs.and_then(|list| std::env::split_paths(&list).next());
    let mut source = Source::new(path);
    source.copy = state_dir.map(|state_dir| state_dir.join(copy));
    source
}
