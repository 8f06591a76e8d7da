//! Defines the tracker's flags, and validates them into [`Settings`].

use std::num::NonZeroU32;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use resources_core::service::{Failure, parse_duration};
use resources_model::checks;
use resources_model::contract::{HostName, Labels, List};
use resources_model::glob::Glob;
use resources_model::millis::HOUR_MS;
use resources_model::text::{Word, list, parse_percentage, parse_size};

use crate::collect::{BackendKind, CollectSettings, CollectorArgs, ProcessSettings, services};
use crate::collectors::collector_descriptions;
use crate::filter::NameFilter;
use crate::outbox::OutboxSettings;
use crate::scrape::{self, Exporter};
use crate::send_schedule::SendEvery;
use crate::spool::SpoolSettings;
use crate::textfile;

/// The allowed values of `--interval`.
const INTERVALS: std::ops::RangeInclusive<Duration> =
    Duration::from_millis(100)..=Duration::from_secs(3600);

/// The smallest allowed `--buffer`.
const MIN_BUFFER: u32 = 128;

/// The name of the inspector's default directory, within `--textfile-dir`.
const INSPECTOR_DIR: &str = "inspector";

/// What to sample, how often, and under which name.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Tracker")]
pub struct TrackerArgs {
    /// The name of this host [default: the system's hostname]
    ///
    /// 1–200 letters, digits, `-`, `_` and `.`. Set it in a container, whose hostname is the
    /// container's id.
    #[arg(long, value_name = "NAME", env = "RESOURCES_HOST")]
    pub host: Option<String>,

    /// A label for grouping and finding hosts, such as `role=web`, or a bare tag such as `prod`.
    ///
    /// Repeat the flag or separate labels with commas; at most 16. A name has 1–63 letters, digits,
    /// `-`, `_`, `.` and `/`; a value has at most 128 characters.
    #[arg(long, value_name = "NAME[=VALUE]", env = "RESOURCES_LABELS", value_delimiter = ',')]
    pub label: Vec<String>,

    /// The sampling interval, from 100ms to 1h.
    ///
    /// Samples are aligned to the wall clock: with 1s, they are taken on each full second.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_INTERVAL",
        default_value = "1s",
        value_parser = parse_duration
    )]
    pub interval: Duration,

    /// Batch uneventful samples into one message for this long, at most 1m; or `auto` [default: one
    /// message per sample]
    ///
    /// This reduces the broker's load in a large fleet. Significant changes are sent immediately,
    /// together with the samples before them: a state has changed, or a resource is high or has
    /// changed sharply.
    ///
    /// `auto` sends each sample while the broker confirms promptly, and batches of up to 10 s while
    /// it is slow. The hub's install command sets it.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_SEND_EVERY",
        value_parser = SendEvery::parse
    )]
    pub send_every: Option<SendEvery>,

    /// The number of samples to buffer in memory while the broker is unreachable, 128–1000000;
    /// beyond that the oldest are dropped [default: one hour of samples, at least 128]
    ///
    /// A sample takes 1–2 KiB. With --spool-dir the oldest stay on disk instead.
    #[arg(
        long,
        value_name = "COUNT",
        env = "RESOURCES_BUFFER",
        value_parser = clap::value_parser!(u32).range(i64::from(MIN_BUFFER)..=1_000_000)
    )]
    pub buffer: Option<u32>,

    /// Buffered samples to publish per second after an outage, 1–10000. New samples go first and do
    /// not count.
    ///
    /// With --send-every, each second's samples are sent in one message.
    #[arg(
        long,
        value_name = "COUNT",
        env = "RESOURCES_REPLAY_RATE",
        default_value_t = OutboxSettings::REPLAY_RATE,
        value_parser = replay_rate
    )]
    pub replay_rate: NonZeroU32,

    /// Keep unconfirmed samples in this directory, so that they survive a restart [default: memory
    /// only]
    ///
    /// The directory must exist, and each tracker needs its own. Nothing is written while the
    /// broker confirms samples within 2 s. Samples that wait longer because of --send-every are
    /// also written. The monthly traffic count is saved there once an hour.
    #[arg(long, value_name = "DIR", env = "RESOURCES_SPOOL_DIR")]
    pub spool_dir: Option<PathBuf>,

    /// The maximum size of --spool-dir, 1MiB to 1GiB; beyond it the oldest samples are dropped.
    #[arg(
        long,
        value_name = "SIZE",
        env = "RESOURCES_SPOOL_BYTES",
        default_value = "64MiB",
        value_parser = spool_bytes
    )]
    pub spool_bytes: u64,

    /// Scan all processes every 5 s while total CPU usage is at or above this percentage, 0–100.
    ///
    /// Below it, all processes are scanned every 1 to 10 minutes and the top processes every 10 s,
    /// unless CPU or memory usage rises suddenly.
    #[arg(
        long,
        value_name = "PERCENT",
        env = "RESOURCES_PROCESSES_ABOVE",
        default_value_t = 75.0,
        value_parser = parse_percentage
    )]
    pub processes_above: f64,

    /// The number of top processes to report by CPU, and by memory, at most 100 each; 0 disables
    /// process scanning.
    #[arg(
        long,
        value_name = "COUNT",
        env = "RESOURCES_TOP_PROCESSES",
        default_value_t = 5,
        value_parser = clap::value_parser!(u8).range(..=100)
    )]
    pub top_processes: u8,

    /// The filesystems to report, as comma-separated globs of mount points such as `/` or `/mnt/**`
    /// [default: all]
    #[arg(long, value_name = "GLOB", env = "RESOURCES_DISKS_INCLUDE")]
    pub disks_include: Vec<String>,

    /// The filesystems to ignore, as globs of mount points [default: none]
    #[arg(long, value_name = "GLOB", env = "RESOURCES_DISKS_EXCLUDE")]
    pub disks_exclude: Vec<String>,

    /// The network interfaces to report, as comma-separated globs [default: all]
    #[arg(long, value_name = "GLOB", env = "RESOURCES_NETWORKS_INCLUDE")]
    pub networks_include: Vec<String>,

    /// The network interfaces to ignore, as globs.
    #[arg(
        long,
        value_name = "GLOB",
        env = "RESOURCES_NETWORKS_EXCLUDE",
        default_value = "lo,lo0,veth*,docker*,br-*,virbr*,cni*,flannel*,cali*,tap*"
    )]
    pub networks_exclude: Vec<String>,

    /// The collectors to run, as comma-separated names or globs, such as `pressure,service`
    /// [default: all]
    #[arg(long, value_name = "NAME", env = "RESOURCES_COLLECTORS_INCLUDE")]
    pub collectors_include: Vec<String>,

    /// The collectors to disable, such as `battery,reboot`; `*` disables all [default: none]
    #[arg(long, value_name = "NAME", env = "RESOURCES_COLLECTORS_EXCLUDE")]
    pub collectors_exclude: Vec<String>,

    /// systemd units that must be active, such as `nginx,backup.timer` [default: none]
    ///
    /// At most 128. A unit that is stopped or does not exist counts as failed. Failed units are
    /// always reported, even if they are not named here.
    #[arg(long, value_name = "UNIT", env = "RESOURCES_SERVICES_WANTED")]
    pub services_wanted: Vec<String>,

    /// The backend that reads CPU, memory, disks, network, temperatures and processes: `native` or
    /// `sysinfo` [default: native on Linux, otherwise sysinfo]
    ///
    /// sysinfo reads fewer metrics at a higher cost. To select collectors, use
    /// --collectors-include.
    #[arg(long, value_name = "READER", env = "RESOURCES_COLLECTOR", value_parser = BackendKind::parse)]
    pub collector: Option<BackendKind>,

    /// The flags of individual collectors.
    #[command(flatten)]
    pub collector_args: CollectorArgs,

    /// Where the host's `/` is mounted, when the tracker runs in a container.
    ///
    /// Only filesystems mounted there are reported, under the host's mount points, and collectors
    /// read `/proc`, `/sys` and `/run` there. Mount it with slave propagation, so that later mounts
    /// are found. To report the host's network interfaces and processes, share its network and PID
    /// namespaces.
    #[arg(long, value_name = "DIR", env = "RESOURCES_HOST_ROOT")]
    pub host_root: Option<PathBuf>,

    /// The directory from which custom metrics of scripts are read, or `off`.
    ///
    /// NAME.txt has lines of `name number [unit]` or `name ok|warning|failed [text]`, NAME.json has
    /// a JSON list, and NAME.prom the Prometheus text format. Each file is reported under the kind
    /// NAME, and is stale after three periods. `# every 5m` sets the period; the default is 1h.
    #[arg(
        long,
        value_name = "DIR",
        env = "RESOURCES_TEXTFILE_DIR",
        default_value = textfile::DEFAULT_DIR
    )]
    pub textfile_dir: PathBuf,

    /// The directory in which the inspector writes its results, or `off` [default: `inspector` in
    /// --textfile-dir]
    #[arg(long, value_name = "DIR", env = "RESOURCES_INSPECTOR_DIR")]
    pub inspector_dir: Option<PathBuf>,

    /// The directory in which the checker writes its results, or `off`.
    #[arg(
        long,
        value_name = "DIR",
        env = "RESOURCES_CHECKER_DIR",
        default_value = checks::DEFAULT_DIR
    )]
    pub checker_dir: PathBuf,

    /// Scrape a Prometheus exporter on this host, given as `NAME PORT SERIES…`, such as
    /// `node 9100 node_load*` [default: none]
    ///
    /// Repeat the flag or separate exporters with commas; at most 8. The metrics are reported under
    /// the kind NAME. PORT may also be a loopback address with a path. Each of SERIES is a glob of
    /// metric names, optionally followed by labels (`;mode=user`, `;mode!=idle`), a unit (`(B)`),
    /// and `(counter)` for an untyped counter. Counters are converted to rates.
    #[arg(long, value_name = "EXPORTER", env = "RESOURCES_SCRAPE")]
    pub scrape: Vec<String>,

    /// The interval between scrapes of an exporter, from 1s to 1h.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_SCRAPE_INTERVAL",
        default_value = "15s",
        value_parser = scrape_interval
    )]
    pub scrape_interval: Duration,
}

/// The validated settings of a tracker.
#[derive(Debug, Clone)]
pub struct Settings {
    /// The name of this host.
    pub host: HostName,
    /// The labels of this host.
    pub labels: Labels,
    /// The time between two samples.
    pub interval_ms: u64,
    /// The maximum time between two messages.
    pub send_every: SendEvery,
    /// How samples are buffered and published.
    pub outbox: OutboxSettings,
    /// Which metrics and lists are collected.
    pub collect: CollectSettings,
    /// The absolute path of the directory for custom metrics; `None` if it is turned off.
    pub textfile_dir: Option<PathBuf>,
    /// The exporters to scrape.
    pub exporters: Vec<Exporter>,
    /// The time between two scrapes.
    pub scrape_interval: Duration,
}

impl TrackerArgs {
    /// Validates the arguments.
    ///
    /// # Errors
    /// Names the invalid argument and its allowed values.
    pub fn settings(&self) -> Result<Settings, Failure> {
        let interval_ms = self.interval_ms()?;
        let an_hour = u32::try_from(HOUR_MS.div_ceil(interval_ms)).unwrap_or(u32::MAX);
        let capacity = self.buffer.unwrap_or_else(|| an_hour.max(MIN_BUFFER));
        let spool =
            |dir: &PathBuf| SpoolSettings { dir: dir.clone(), limit_bytes: self.spool_bytes };
        let exporters = self.exporters();
        let send_every = self.send_every.unwrap_or(SendEvery::SAMPLE);
        Ok(Settings {
            exporters: exporters
                .map_err(|error| Failure::settings(format!("--scrape: {error}")))?,
            scrape_interval: self.scrape_interval,
            textfile_dir: self.textfile_dir()?,
            host: self.host_name()?,
            labels: self.labels()?,
            interval_ms,
            send_every,
            outbox: OutboxSettings {
                replay_rate: self.replay_rate,
                spool: self.spool_dir.as_ref().map(spool),
                ..OutboxSettings::new(usize::try_from(capacity).map_err(Failure::settings)?)
            }
            .sending_every(send_every.max_period()),
            collect: self.collect_settings()?,
        })
    }

    fn textfile_dir(&self) -> Result<Option<PathBuf>, Failure> {
        match self.textfile_dir.to_str().and_then(Word::of) {
            Some(Word::Off) => Ok(None),
            word if is_unix_default(word, &self.textfile_dir, textfile::DEFAULT_DIR) => Ok(None),
            Some(Word::On) => Ok(Some(textfile::DEFAULT_DIR.into())),
            _ if self.textfile_dir.has_root() => Ok(Some(self.textfile_dir.clone())),
            _ => std::path::absolute(&self.textfile_dir).map(Some).map_err(|error| {
                Failure::settings(format!("--textfile-dir: {error}; give an absolute path, or off"))
            }),
        }
    }

    fn inspector_dir(&self) -> Result<Option<PathBuf>, Failure> {
        let named = self.inspector_dir.as_ref();
        Ok(match named.map(|dir| dir.to_str().and_then(Word::of)) {
            Some(Some(Word::Off)) => None,
            None | Some(Some(Word::On)) => self.textfile_dir()?.map(|it| it.join(INSPECTOR_DIR)),
            Some(_) => named.cloned(),
        })
    }

    fn exporters(&self) -> Result<Vec<Exporter>, String> {
        let mut taken = vec![scrape::KIND, textfile::KIND, List::INVALID];
        taken.extend(collector_descriptions().iter().map(|collector| collector.kind));
        let mut exporters: Vec<Exporter> = Vec::new();
        for text in self.scrape.iter().flat_map(|text| list(text)) {
            let exporter = Exporter::parse(text)?;
            let name = &*exporter.name;
            if taken.contains(&name) || exporters.iter().any(|other| *other.name == *name) {
                return Err(format!("another list has the kind `{name}`; choose another name"));
            }
            exporters.push(exporter);
        }
        if exporters.len() > scrape::MAX_EXPORTERS {
            return Err(format!("{} exporters are too many; name at most 8", exporters.len()));
        }
        Ok(exporters)
    }

    fn interval_ms(&self) -> Result<u64, Failure> {
        let interval = self.interval;
        let is_whole = interval.subsec_nanos().is_multiple_of(1_000_000);
        let milliseconds = u64::try_from(interval.as_millis()).ok();
        milliseconds.filter(|_| is_whole && INTERVALS.contains(&interval)).ok_or_else(|| {
            Failure::settings(format_args!(
                "--interval {interval:?}: use 100ms to 1h, in whole milliseconds"
            ))
        })
    }

    fn labels(&self) -> Result<Labels, Failure> {
        Labels::parse(self.label.iter().map(String::as_str))
            .map_err(|error| Failure::settings(format!("--label: {error}")))
    }

    fn host_name(&self) -> Result<HostName, Failure> {
        let system = crate::host_name::current;
        // A booting host may get its name later, for example from DHCP. So an invalid system
        // hostname is an ordinary failure, after which systemd restarts the tracker. An invalid
        // `--host` is a settings error, which no restart would fix.
        let failure = if self.host.is_some() { Failure::Settings } else { Failure::Failed };
        let host = host_name(self.host.as_deref(), system).map_err(failure)?;
        if self.host.is_none() {
            crate::host_name::warn_if_shared(&host);
        }
        Ok(host)
    }

    fn wanted_services(&self, collectors: &NameFilter) -> Result<Vec<String>, String> {
        let names = self.services_wanted.iter().flat_map(|text| list(text));
        let units = names.map(services::unit_name).collect::<Result<Vec<_>, _>>()?;
        if units.len() > services::MAX_WANTED {
            return Err(format!("{} units are too many; name at most 128", units.len()));
        }
        if !units.is_empty() && !collectors.admits(services::KIND) {
            return Err("the collector `service` is turned off; turn it on, or name no unit".into());
        }
        Ok(units)
    }

    fn collect_settings(&self) -> Result<CollectSettings, Failure> {
        let filter = |name: &str, check: ValidateGlob, include: &[String], exclude: &[String]| {
            let read = || {
                let (include, exclude) =
                    (validated_globs(include, check)?, validated_globs(exclude, check)?);
                NameFilter::new(&include, &exclude).map_err(|error| error.to_string())
            };
            read().map_err(|error| {
                Failure::settings(format!("--{name}-include or --{name}-exclude: {error}"))
            })
        };
        let processes = (self.top_processes > 0).then(|| ProcessSettings {
            above_percentage: self.processes_above,
            count: usize::from(self.top_processes),
        });
        let is_usable = |root: &PathBuf| root.is_absolute() && root.is_dir();
        if let Some(root) = self.host_root.as_ref().filter(|root| !is_usable(root)) {
            return Err(Failure::settings(format!(
                "--host-root {}: give the absolute path of an existing directory",
                root.display()
            )));
        }
        let backend = self.collector.unwrap_or_default();
        if backend == BackendKind::Sysinfo && self.host_root.is_some() {
            return Err(Failure::settings(
                "--host-root needs --collector native, on Linux: sysinfo would report the disks of \
                 the container",
            ));
        }
        let (networks_include, networks_exclude) = (&self.networks_include, &self.networks_exclude);
        let collectors =
            filter("collectors", collector, &self.collectors_include, &self.collectors_exclude)?;
        let wanted_services = self
            .wanted_services(&collectors)
            .map_err(|error| Failure::settings(format!("--services-wanted: {error}")))?;
        Ok(CollectSettings {
            backend,
            disks: filter("disks", mount_point, &self.disks_include, &self.disks_exclude)?,
            networks: filter("networks", interface, networks_include, networks_exclude)?,
            collectors,
            wanted_services,
            collector_args: self.collector_args.clone(),
            host_root: self.host_root.clone(),
            inspector_dir: self.inspector_dir()?,
            checker_dir: match self.checker_dir.to_str().and_then(Word::of) {
                Some(Word::Off) => None,
                word if is_unix_default(word, &self.checker_dir, checks::DEFAULT_DIR) => None,
                Some(Word::On) => Some(checks::DEFAULT_DIR.into()),
                _ => Some(self.checker_dir.clone()),
            },
            processes,
        })
    }
}

/// Whether a setting on Windows refers to its `default` Unix path. That directory is not used on
/// Windows, because any user could create it.
fn is_unix_default(word: Option<Word>, directory: &Path, default: &str) -> bool {
    cfg!(windows) && (matches!(word, Some(Word::On)) || directory == Path::new(default))
}

/// Validates a glob. Returns it in normalised form, or explains why it can never match.
type ValidateGlob = fn(&str) -> Result<&str, String>;

/// Splits comma-separated lists into globs, and validates each with `check`.
fn validated_globs(lists: &[String], check: ValidateGlob) -> Result<Vec<String>, String> {
    let globs = lists.iter().flat_map(|text| list(text));
    globs.map(|glob| check(glob).map(str::to_owned)).collect()
}

/// Validates a glob of mount points, and removes a trailing slash.
fn mount_point(glob: &str) -> Result<&str, String> {
    if !cfg!(windows) && !glob.starts_with(['/', '*', '?', '{', '[']) {
        return Err(format!(
            "{glob:?} is not a mount point; write it as `df` shows it, such as /var"
        ));
    }
    // Catch the wrong separators in `/home /var` and `/home;/var`.
    if glob.split('/').any(|dir| dir.ends_with([' ', ';', '\n'])) {
        return Err(format!("{glob:?} holds several mount points; write commas between them"));
    }
    let without_end = glob.trim_end_matches('/');
    Ok(if without_end.is_empty() { glob } else { without_end })
}

/// Validates a glob of network interfaces. Their names have spaces only on Windows.
fn interface(glob: &str) -> Result<&str, String> {
    if !cfg!(windows) && glob.contains([' ', ';', '/', '\n']) {
        return Err(format!("{glob:?} is not an interface name; write commas between several"));
    }
    Ok(glob)
}

/// Validates that a glob matches at least one collector.
fn collector(glob: &str) -> Result<&str, String> {
    let pattern = Glob::of_paths(glob).map_err(|error| error.to_string())?;
    let names: Vec<&str> = collector_descriptions().iter().map(|it| it.kind).collect();
    if names.iter().any(|name| pattern.matches(name)) {
        return Ok(glob);
    }
    Err(format!("there is no collector {glob:?}; use {}", names.join(", ")))
}

/// The `given` name, or else the system's hostname.
fn host_name(
    given: Option<&str>,
    system: impl FnOnce() -> Result<String, String>,
) -> Result<HostName, String> {
    if let Some(name) = given {
        return HostName::new(name).map_err(|error| format!("--host: {error}"));
    }
    system().and_then(|name| HostName::new(&name).map_err(|error| error.to_string())).map_err(
        |error| {
            format!("the system's host name cannot be used ({error}); name the host with --host")
        },
    )
}

fn replay_rate(text: &str) -> Result<NonZeroU32, String> {
    let rate = text.trim_end_matches("/s").parse::<u32>().ok().filter(|rate| *rate <= 10_000);
    rate.and_then(NonZeroU32::new).ok_or_else(|| "use 1–10000 samples per second".to_owned())
}

fn scrape_interval(text: &str) -> Result<Duration, String> {
    let interval = Some(parse_duration(text)?);
    let allowed = Duration::from_secs(1)..=*INTERVALS.end();
    interval.filter(|it| allowed.contains(it)).ok_or_else(|| "use 1s to 1h".to_owned())
}

fn spool_bytes(text: &str) -> Result<u64, String> {
    let bytes = parse_size(text)?;
    if (SpoolSettings::MIN_BYTES..=SpoolSettings::MAX_BYTES).contains(&bytes) {
        Ok(bytes)
    } else {
        Err("use 1MiB to 1GiB".to_owned())
    }
}

#[cfg(test)]
mod tests;
