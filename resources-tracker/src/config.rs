//! Arguments and settings of the tracker.

use std::num::NonZeroU32;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use resources_core::checks;
use resources_core::contract::{HostName, Labels, List};
use resources_core::glob::Glob;
use resources_core::service::{Failure, parse_duration};
use resources_core::text::{Word, list, parse_percentage, parse_size};

use crate::collect::{CollectSettings, CollectorArgs, ProcessSettings, ReaderKind, services};
use crate::collectors::collector_descriptions;
use crate::filter::NameFilter;
use crate::outbox::OutboxSettings;
use crate::scrape::{self, Exporter};
use crate::send_schedule::SendEvery;
use crate::spool::SpoolSettings;
use crate::textfile;

/// Allowed times between two samples.
const INTERVALS: std::ops::RangeInclusive<Duration> =
    Duration::from_millis(100)..=Duration::from_secs(3600);

/// Smallest `--buffer`.
const LEAST_BUFFER: u32 = 128;

/// The inspector's folder, in that for scripts.
const INSPECTOR_FOLDER: &str = "inspector";

const HOUR_MS: u64 = 60 * 60 * 1000;

/// What to sample, how often, and under which name.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Tracker")]
pub struct TrackerArgs {
    /// Name of this machine in all messages: 1–200 letters, digits, `-`, `_` and `.` [default:
    /// the system's host name]
    ///
    /// In a container the system's name is the container's id: set it there.
    #[arg(long, value_name = "NAME", env = "RESOURCES_HOST")]
    pub host: Option<String>,

    /// Label to group and find hosts by, such as `role=web`. Repeat it or separate labels by
    /// commas; at most 16.
    ///
    /// A name has 1–63 letters, digits, `-`, `_`, `.` and `/`; a value at most 128 characters.
    #[arg(long, value_name = "NAME=VALUE", env = "RESOURCES_LABELS", value_delimiter = ',')]
    pub label: Vec<String>,

    /// Time between two samples, from 100ms to 1h.
    ///
    /// Samples are taken at multiples of it on the wall clock: with 1s at whole seconds.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_INTERVAL",
        default_value = "1s",
        value_parser = parse_duration
    )]
    pub interval: Duration,

    /// Publish quiet samples together, in one message after this time, at most 1m; or `auto`
    /// [default: one message for each sample]
    ///
    /// It spares the broker of a large fleet. A sample with news goes at once, with those before it: a
    /// state has changed, or a resource is high or has moved far.
    ///
    /// `auto` sends each sample while the broker confirms promptly, and batches of up to 10 s while it
    /// is slow. The hub's install command sets it.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_SEND_EVERY",
        value_parser = SendEvery::parse
    )]
    pub send_every: Option<SendEvery>,

    /// Samples held in memory while the broker is away, 128–1000000; beyond that the oldest are
    /// dropped [default: samples of one hour, at least 128]
    ///
    /// A sample takes 1–2 KiB. With --spool-dir the oldest stay on disk instead.
    #[arg(
        long,
        value_name = "COUNT",
        env = "RESOURCES_BUFFER",
        value_parser = clap::value_parser!(u32).range(i64::from(LEAST_BUFFER)..=1_000_000)
    )]
    pub buffer: Option<u32>,

    /// Samples of the backlog to publish per second when the broker is back, 1–10000. New samples
    /// go first and do not count.
    ///
    /// With --send-every, the samples of one second travel in one message.
    #[arg(
        long,
        value_name = "COUNT",
        env = "RESOURCES_REPLAY_RATE",
        default_value_t = OutboxSettings::REPLAY_RATE,
        value_parser = replay_rate
    )]
    pub replay_rate: NonZeroU32,

    /// Store unconfirmed samples in this folder, so that they survive a restart of the tracker or
    /// the machine [default: only in memory]
    ///
    /// The folder must exist; each tracker needs its own. While the broker confirms samples within
    /// 2 s, none is written to it. Samples that wait longer for --send-every are written, too. The
    /// count of this month's traffic is stored there once an hour.
    #[arg(long, value_name = "FOLDER", env = "RESOURCES_SPOOL_DIR")]
    pub spool_dir: Option<PathBuf>,

    /// Size limit of that folder, 1MiB to 1GiB; beyond it the oldest samples are dropped.
    #[arg(
        long,
        value_name = "SIZE",
        env = "RESOURCES_SPOOL_BYTES",
        default_value = "64MiB",
        value_parser = spool_bytes
    )]
    pub spool_bytes: u64,

    /// Read all processes every 5 s while the CPU of all cores is at or above this percentage,
    /// 0–100.
    ///
    /// Below it, and unless CPU or memory use suddenly rises, all are read once in 1 to 10 minutes,
    /// and those on the list every 10 s.
    #[arg(
        long,
        value_name = "PERCENT",
        env = "RESOURCES_PROCESSES_ABOVE",
        default_value_t = 75.0,
        value_parser = parse_percentage
    )]
    pub processes_above: f64,

    /// Number of processes to list by their CPU, and by their memory, each at most 100; with 0 they
    /// are never read.
    #[arg(
        long,
        value_name = "COUNT",
        env = "RESOURCES_TOP_PROCESSES",
        default_value_t = 5,
        value_parser = clap::value_parser!(u8).range(..=100)
    )]
    pub top_processes: u8,

    /// Disks to report, as globs of their mount points such as `/` or `/mnt/**`, with commas between
    /// them [default: all]
    #[arg(long, value_name = "GLOB", env = "RESOURCES_DISKS_INCLUDE")]
    pub disks_include: Vec<String>,

    /// Disks not to report, as globs of their mount points [default: none]
    #[arg(long, value_name = "GLOB", env = "RESOURCES_DISKS_EXCLUDE")]
    pub disks_exclude: Vec<String>,

    /// Network interfaces to report, as globs with commas between them [default: all]
    #[arg(long, value_name = "GLOB", env = "RESOURCES_NETWORKS_INCLUDE")]
    pub networks_include: Vec<String>,

    /// Network interfaces not to report, as globs.
    #[arg(
        long,
        value_name = "GLOB",
        env = "RESOURCES_NETWORKS_EXCLUDE",
        default_value = "lo,lo0,veth*,docker*,br-*,virbr*,cni*,flannel*,cali*,tap*"
    )]
    pub networks_exclude: Vec<String>,

    /// Collectors to run, as names or globs with commas between them, such as `pressure,service`
    /// [default: all]
    #[arg(long, value_name = "NAME", env = "RESOURCES_COLLECTORS_INCLUDE")]
    pub collectors_include: Vec<String>,

    /// Collectors not to run, such as `battery,reboot`; `*` turns all off [default: none]
    #[arg(long, value_name = "NAME", env = "RESOURCES_COLLECTORS_EXCLUDE")]
    pub collectors_exclude: Vec<String>,

    /// Units of systemd that must be active, with commas between them, such as `nginx,backup.timer`;
    /// at most 128 [default: none]
    ///
    /// One that is stopped or does not exist counts as failed. Units that failed are reported without
    /// being named here.
    #[arg(long, value_name = "UNIT", env = "RESOURCES_SERVICES_WANTED")]
    pub services_wanted: Vec<String>,

    /// How CPU, memory, disks, network, temperatures and processes are read: `native` or `sysinfo`
    /// [default: native on Linux, else sysinfo]
    ///
    /// The library sysinfo reads fewer metrics, at a higher cost. Lists are not affected: select them
    /// with --collectors-include.
    #[arg(long, value_name = "READER", env = "RESOURCES_COLLECTOR", value_parser = ReaderKind::parse)]
    pub collector: Option<ReaderKind>,

    /// The flags of single collectors.
    #[command(flatten)]
    pub of_collectors: CollectorArgs,

    /// Where the host's `/` is mounted, when the tracker runs in a container. Only disks mounted
    /// there are reported, under the host's mount points. Collectors read `/proc`, `/sys` and `/run`
    /// there.
    ///
    /// Mount it with slave propagation, so that disks mounted later are found. To report the host's
    /// network interfaces and processes, share its network and process namespaces.
    #[arg(long, value_name = "FOLDER", env = "RESOURCES_HOST_ROOT")]
    pub host_root: Option<PathBuf>,

    /// Folder in which scripts leave their numbers and states, or `off`. The tracker only reads it.
    ///
    /// NAME.txt has lines of `name number [unit]` or `name ok|warning|failed [text]`, NAME.json a
    /// list, NAME.prom the text format of Prometheus. Each file is the list NAME. It is stale after
    /// three periods: `# every 5m` states the period, which is otherwise 1h.
    #[arg(
        long,
        value_name = "FOLDER",
        env = "RESOURCES_TEXTFILE_DIR",
        default_value = textfile::DEFAULT_FOLDER
    )]
    pub textfile_dir: PathBuf,

    /// Folder in which the inspector leaves its lists, or `off` [default: `inspector` in the folder for
    /// scripts]
    #[arg(long, value_name = "FOLDER", env = "RESOURCES_INSPECTOR_DIR")]
    pub inspector_dir: Option<PathBuf>,

    /// Folder in which the checker leaves its results, or `off`.
    #[arg(
        long,
        value_name = "FOLDER",
        env = "RESOURCES_CHECKER_DIR",
        default_value = checks::DEFAULT_FOLDER
    )]
    pub checker_dir: PathBuf,

    /// Exporter of Prometheus on this machine, as `NAME PORT SERIES…`, such as `node 9100
    /// node_load*`. Repeat it or separate exporters by commas; at most 8 [default: none]
    ///
    /// NAME is the kind of its list. PORT may also be an address of loopback with a path. Each of
    /// SERIES is a glob of names, which may go on with labels (`;mode=user`, `;mode!=idle`), with a
    /// unit (`(B)`), and with `(counter)` for a counter without a type. Counters become rates.
    #[arg(long, value_name = "EXPORTER", env = "RESOURCES_SCRAPE")]
    pub scrape: Vec<String>,

    /// Time between two scrapes of an exporter, from 1s to 1h.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_SCRAPE_INTERVAL",
        default_value = "15s",
        value_parser = scrape_interval
    )]
    pub scrape_interval: Duration,
}

/// Valid settings of a tracker.
#[derive(Debug, Clone)]
pub struct Settings {
    /// Name of this machine.
    pub host: HostName,
    /// Labels of this machine.
    pub labels: Labels,
    /// Time between two samples.
    pub interval_ms: u64,
    /// Longest time between two messages.
    pub send_every: SendEvery,
    /// How samples are held and published.
    pub outbox: OutboxSettings,
    /// What to read of this machine.
    pub collect: CollectSettings,
    /// The absolute path of the folder for scripts, unless it is off.
    pub textfile_dir: Option<PathBuf>,
    /// The exporters to scrape.
    pub exporters: Vec<Exporter>,
    /// Time between two scrapes.
    pub scrape_interval: Duration,
}

impl TrackerArgs {
    /// Checks the arguments.
    ///
    /// # Errors
    /// Names the invalid argument and its allowed values.
    pub fn settings(&self) -> Result<Settings, Failure> {
        let interval_ms = self.interval_ms()?;
        let an_hour = u32::try_from(HOUR_MS.div_ceil(interval_ms)).unwrap_or(u32::MAX);
        let capacity = self.buffer.unwrap_or_else(|| an_hour.max(LEAST_BUFFER));
        let spool = |folder: &PathBuf| SpoolSettings {
            folder: folder.clone(),
            limit_bytes: self.spool_bytes,
        };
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
            .sending_every(send_every.longest()),
            collect: self.collect_settings()?,
        })
    }

    fn textfile_dir(&self) -> Result<Option<PathBuf>, Failure> {
        match self.textfile_dir.to_str().and_then(Word::of) {
            Some(Word::Off) => Ok(None),
            Some(Word::On) => Ok(Some(textfile::DEFAULT_FOLDER.into())),
            // On Windows `absolute` would add a drive, and the default would not be recognised.
            _ if self.textfile_dir.has_root() => Ok(Some(self.textfile_dir.clone())),
            _ => std::path::absolute(&self.textfile_dir).map(Some).map_err(|error| {
                Failure::settings(format!("--textfile-dir: {error}; give an absolute path, or off"))
            }),
        }
    }

    fn inspector_dir(&self) -> Result<Option<PathBuf>, Failure> {
        let named = self.inspector_dir.as_ref();
        Ok(match named.map(|folder| folder.to_str().and_then(Word::of)) {
            Some(Some(Word::Off)) => None,
            None | Some(Some(Word::On)) => self.textfile_dir()?.map(|it| it.join(INSPECTOR_FOLDER)),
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
        if exporters.len() > scrape::MOST {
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
        // A machine that is starting may get its name later, such as from DHCP.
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
        if units.len() > services::MOST_WANTED {
            return Err(format!("{} units are too many; name at most 128", units.len()));
        }
        if !units.is_empty() && !collectors.admits(services::KIND) {
            return Err("the collector `service` is turned off; turn it on, or name no unit".into());
        }
        Ok(units)
    }

    fn collect_settings(&self) -> Result<CollectSettings, Failure> {
        let filter = |name: &str, check: CheckGlob, include: &[String], exclude: &[String]| {
            let read = || {
                let (include, exclude) = (checked(include, check)?, checked(exclude, check)?);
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
                "--host-root {}: give the absolute path of a folder that exists",
                root.display()
            )));
        }
        let reader = self.collector.unwrap_or_default();
        if reader == ReaderKind::Sysinfo && self.host_root.is_some() {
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
            reader,
            disks: filter("disks", mount_point, &self.disks_include, &self.disks_exclude)?,
            networks: filter("networks", interface, networks_include, networks_exclude)?,
            collectors,
            wanted_services,
            of_collectors: self.of_collectors.clone(),
            host_root: self.host_root.clone(),
            inspector_dir: self.inspector_dir()?,
            checker_dir: match self.checker_dir.to_str().and_then(Word::of) {
                Some(Word::Off) => None,
                Some(Word::On) => Some(checks::DEFAULT_FOLDER.into()),
                _ => Some(self.checker_dir.clone()),
            },
            processes,
        })
    }
}

/// Returns a glob as it can match, or says why it never does.
type CheckGlob = fn(&str) -> Result<&str, String>;

/// The globs in these lists.
fn checked(lists: &[String], check: CheckGlob) -> Result<Vec<String>, String> {
    let globs = lists.iter().flat_map(|text| list(text));
    globs.map(|glob| check(glob).map(str::to_owned)).collect()
}

/// A glob of disks. A mount point has no slash at its end.
fn mount_point(glob: &str) -> Result<&str, String> {
    if !cfg!(windows) && !glob.starts_with(['/', '*', '?', '{', '[']) {
        return Err(format!("{glob:?} is no mount point; write it as `df` shows it, such as /var"));
    }
    // As in `/home /var` and `/home;/var`.
    if glob.split('/').any(|folder| folder.ends_with([' ', ';', '\n'])) {
        return Err(format!("{glob:?} holds several mount points; write commas between them"));
    }
    let without_end = glob.trim_end_matches('/');
    Ok(if without_end.is_empty() { glob } else { without_end })
}

/// A glob of network interfaces. Only on Windows their names have spaces.
fn interface(glob: &str) -> Result<&str, String> {
    if !cfg!(windows) && glob.contains([' ', ';', '/', '\n']) {
        return Err(format!("{glob:?} is no name of an interface; write commas between several"));
    }
    Ok(glob)
}

/// A glob that matches a collector.
fn collector(glob: &str) -> Result<&str, String> {
    let pattern = Glob::of_paths(glob).map_err(|error| error.to_string())?;
    let names: Vec<&str> = collector_descriptions().iter().map(|it| it.kind).collect();
    if names.iter().any(|name| pattern.matches(name)) {
        return Ok(glob);
    }
    Err(format!("there is no collector {glob:?}; use {}", names.join(", ")))
}

/// The given name, or else the name of the system.
fn host_name(
    given: Option<&str>,
    system: impl FnOnce() -> Result<String, String>,
) -> Result<HostName, String> {
    if let Some(name) = given {
        return HostName::new(name).map_err(|error| format!("--host: {error}"));
    }
    system().and_then(|name| HostName::new(&name).map_err(|error| error.to_string())).map_err(
        |error| {
            format!("the system's host name cannot be used ({error}); name the machine with --host")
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
    if (SpoolSettings::LEAST_BYTES..=SpoolSettings::MOST_BYTES).contains(&bytes) {
        Ok(bytes)
    } else {
        Err("use 1MiB to 1GiB".to_owned())
    }
}

#[cfg(test)]
mod tests;
