//! Defines the analyzer's flags and settings, and validates them before anything starts.

mod editing;

use std::num::NonZeroU16;
use std::path::{Path, PathBuf};

use clap::Args;
use clap::builder::TypedValueParser as _;
use resources_core::contract::Thresholds;
use resources_core::editing::{SettingsDir, follow};
use resources_core::service::Failure;
use resources_core::service::reload::{Format, Source};
use resources_core::text::parse_percentage;
use resources_rules::levels::{Resource, ThresholdRules};
use tokio::sync::watch;

use crate::hosts::{Hosts, HostsFile};

/// The package always names this file, but an older backup lacks it. That must not stop the
/// analyzer, so this path is optional.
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

/// From which percentage a resource counts as MEDIUM and from which as HIGH.
#[derive(Debug, Clone, Default, Args)]
#[command(next_help_heading = "Analysis")]
pub struct ThresholdArgs {
    /// A TOML file with the MEDIUM and HIGH thresholds of resources and host groups.
    ///
    /// An example is `[[group]] hosts = "db-*"` with `memory = { medium = 95, high = 99 }`. Flags
    /// such as --cpu-high override its `[default]`, but not `[[group]]` or `[host.NAME]`. If a flag
    /// crosses the other threshold of its resource, that threshold moves with it, unless it is also
    /// set by a flag. The file is reloaded when it changes, and on SIGHUP.
    #[arg(long = "thresholds", value_name = "FILE", env = "RESOURCES_THRESHOLDS")]
    pub file: Option<PathBuf>,

    /// CPU is MEDIUM from this percentage [default: 25]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_CPU_MEDIUM", value_parser = parse_percentage)]
    pub cpu_medium: Option<f64>,

    /// CPU is HIGH from this percentage [default: 75]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_CPU_HIGH", value_parser = parse_percentage)]
    pub cpu_high: Option<f64>,

    /// Memory is MEDIUM from this percentage [default: 80]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_MEMORY_MEDIUM", value_parser = parse_percentage)]
    pub memory_medium: Option<f64>,

    /// Memory is HIGH from this percentage [default: 90]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_MEMORY_HIGH", value_parser = parse_percentage)]
    pub memory_high: Option<f64>,

    /// Swap is MEDIUM from this percentage [default: 80]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_SWAP_MEDIUM", value_parser = parse_percentage)]
    pub swap_medium: Option<f64>,

    /// Swap is HIGH from this percentage [default: 90]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_SWAP_HIGH", value_parser = parse_percentage)]
    pub swap_high: Option<f64>,

    /// A filesystem is MEDIUM from this percentage [default: 80]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_DISK_MEDIUM", value_parser = parse_percentage)]
    pub disk_medium: Option<f64>,

    /// A filesystem is HIGH from this percentage [default: 90]
    #[arg(long, value_name = "PERCENT", env = "RESOURCES_DISK_HIGH", value_parser = parse_percentage)]
    pub disk_high: Option<f64>,
}

/// The analyzer's validated settings.
#[derive(Debug, Clone)]
pub struct Settings {
    /// The thresholds.
    pub rules: ThresholdRules,
    /// The labels that the hub adds. The channel is updated when they are reloaded.
    pub hosts: Option<watch::Receiver<Hosts>>,
    /// How many unacknowledged measures the broker may deliver.
    pub prefetch: NonZeroU16,
    /// How many analyses may wait for the broker's confirm at the same time.
    pub window: NonZeroU16,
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
    /// As for [`settings`](Self::settings), unless the last good file is stored in the directory
    /// that systemd names in `STATE_DIRECTORY`.
    pub fn reloading(&self) -> Result<(Settings, watch::Receiver<ThresholdRules>), Failure> {
        self.editable(&SettingsDir::default())
    }

    /// Like [`reloading`](Self::reloading), but joins the files with the dashboard's settings in
    /// `folder`.
    ///
    /// # Errors
    /// As [`reloading`](Self::reloading).
    pub fn editable(
        &self,
        folder: &SettingsDir,
    ) -> Result<(Settings, watch::Receiver<ThresholdRules>), Failure> {
        let source = self.thresholds.file.as_deref().map(|path| source(path, "thresholds.toml"));
        let mut thresholds = follow(self.thresholds.clone(), source, folder)?;
        let rules = thresholds.borrow_and_update().clone();
        let hosts = self.follow_hosts(folder)?;
        Ok((Settings { rules, hosts, prefetch: self.prefetch, window: self.window }, thresholds))
    }

    fn hosts_source(&self) -> Option<Source> {
        let mut source = source(self.hosts_file.as_deref()?, "hosts.toml");
        source.is_optional = source.path == Path::new(HOSTS_OF_PACKAGE);
        Some(source)
    }

    fn follow_hosts(&self, page: &SettingsDir) -> Result<Option<watch::Receiver<Hosts>>, Failure> {
        let source = self.hosts_source();
        let is_used = source.is_some() || page.settings_dir.is_some();
        is_used.then(|| follow(HostsFile, source, page)).transpose()
    }
}

/// The source for the file `path`. Its last good text is stored under the name `copy` in systemd's
/// state directory.
fn source(path: &Path, copy: &str) -> Source {
    let folders = std::env::var_os("STATE_DIRECTORY").filter(|list| !list.is_empty());
    let folder = folders.and_then(|list| std::env::split_paths(&list).next());
    let mut source = Source::new(path);
    source.copy = folder.map(|folder| folder.join(copy));
    source
}

impl Format for ThresholdArgs {
    type Settings = ThresholdRules;
    const NAME: &'static str = "thresholds";
    const FILE: &'static str = "--thresholds";

    fn parse(&self, path: &str, text: &str) -> Result<ThresholdRules, Failure> {
        self.with_flags(ThresholdRules::parse(path, text).map_err(Failure::settings)?)
    }
}

impl ThresholdArgs {
    fn rules(&self) -> Result<ThresholdRules, Failure> {
        match &self.file {
            None => self.with_flags(ThresholdRules::default()),
            Some(path) => Source::new(path).read(self),
        }
    }

    fn with_flags(&self, mut rules: ThresholdRules) -> Result<ThresholdRules, Failure> {
        let default = &mut rules.default;
        for (flag, resource, medium, high, thresholds) in [
            ("cpu", Resource::Cpu, self.cpu_medium, self.cpu_high, &mut default.cpu),
            ("memory", Resource::Memory, self.memory_medium, self.memory_high, &mut default.memory),
            ("swap", Resource::Swap, self.swap_medium, self.swap_high, &mut default.swap),
            ("disk", Resource::Disk("/"), self.disk_medium, self.disk_high, &mut default.disk),
        ] {
            if medium.is_none() && high.is_none() {
                continue;
            }
            let others = thresholds.unwrap_or_else(|| resource.default_thresholds());
            let pair = Thresholds::new(
                medium.unwrap_or_else(|| others.medium().min(high.unwrap_or(100.0))),
                high.unwrap_or_else(|| others.high().max(medium.unwrap_or(0.0))),
            );
            *thresholds = Some(pair.map_err(|error| {
                Failure::settings(format_args!("--{flag}-medium, --{flag}-high: {error}"))
            })?);
        }
        Ok(rules)
    }
}

impl Settings {
    /// These thresholds, with the default prefetch (512) and window (256).
    #[must_use]
    pub const fn new(rules: ThresholdRules) -> Self {
        Self { rules, hosts: None, prefetch: PREFETCH, window: WINDOW }
    }
}

#[cfg(test)]
mod tests;
