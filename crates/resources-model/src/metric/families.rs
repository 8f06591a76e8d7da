//! Lists the built-in metrics, and how each is read from the fields of a sample. **A new field
//! needs one entry in [`Family::ALL`].** The metrics of containers, services and other listed items
//! need no entry, because each list describes its own columns.

use std::sync::LazyLock;

use super::sample::Sample;
use crate::contract::{BlockDevice, Disk, Inodes, Memory, Network, Process, Usage};

/// A family of metrics: either one metric of a host, or the same metric of each of its disks,
/// interfaces or sensors. Their names have up to three parts, as in `network:eth0:received`.
#[derive(Debug)]
#[non_exhaustive]
pub struct Family {
    /// The first part of the metric names, such as `disk`.
    pub kind: &'static str,
    /// What the second part is, such as `mount_point`; `None` for a metric of the whole host.
    pub item: Option<&'static str>,
    /// The third part of the metric names, such as `received`.
    pub column: Option<&'static str>,
    /// The unit; empty for a plain number.
    pub unit: &'static str,
    /// A short description.
    pub help: &'static str,
    /// Whether history stores the family. Most other families can be derived from a stored one.
    pub has_history: bool,
    pub(super) read: Read,
}

#[derive(Debug)]
pub(super) enum Read {
    One(fn(&Sample<'_>) -> Option<f64>),
    Many(ReadMany),
}

type Text = &'static str;
type ReadMany = for<'a> fn(&Sample<'a>, Each<'_, 'a>);
type Each<'f, 'a> = &'f mut dyn FnMut(Reading<'a>);

/// One value of a family; NaN when it is unknown.
pub(super) struct Reading<'a> {
    pub(super) item: Option<&'a str>,
    pub(super) value: f64,
    /// A unit that overrides the family's unit.
    pub(super) unit: Option<&'a str>,
    /// Whether another value of the family counts the same thing, as a bridge counts the traffic of
    /// its ports.
    pub(super) is_duplicate: bool,
}

impl<'a> Reading<'a> {
    pub(super) fn one(value: Option<f64>) -> Self {
        Self { item: None, value: value.unwrap_or(f64::NAN), unit: None, is_duplicate: false }
    }

    const fn of(item: &'a str, value: f64) -> Self {
        Self { item: Some(item), value, unit: None, is_duplicate: false }
    }
}

impl Family {
    /// The families to which an analyzer gives a level: `cpu`, `memory`, `swap` and `disk`.
    pub const WITH_LEVEL: &[Self] = Self::ALL.split_at(4).0;

    /// Every family. Families that can have hundreds of metrics on one host come last.
    pub const ALL: &[Self] = &[
        Self::one("cpu", "%", "CPU usage of all cores", |sample| {
            usage(sample, "cpu", Some(sample.cpu_percentage))
        })
        .with_history(),
        Self::one("memory", "%", "Memory in use", |sample| {
            usage(sample, "memory", sized_memory(sample).map(Memory::percentage))
        })
        .with_history(),
        Self::one("swap", "%", "Swap in use", |sample| {
            usage(
                sample,
                "swap",
                sample.swap.filter(|swap| swap.total_bytes > 0).map(Usage::percentage),
            )
        })
        .with_history(),
        Self::many("disk", "mount_point", "%", "Used space of a filesystem", disks).with_history(),
        Self::one("load_1m", "", "1-minute load average", |sample| sample.load.map(|load| load[0]))
            .with_history(),
        Self::one("load_5m", "", "5-minute load average", |sample| sample.load.map(|load| load[1])),
        Self::one("load_15m", "", "15-minute load average", |sample| {
            sample.load.map(|load| load[2])
        }),
        Self::one(
            "load",
            "per core",
            "1-minute load average, divided by the number of cores",
            |sample| {
                sample
                    .load
                    .filter(|_| sample.cores > 0)
                    .map(|load| load[0] / f64::from(sample.cores))
            },
        ),
        Self::one("cpu_user", "%", "CPU time in user mode", |sample| {
            sample.modes.map(|modes| modes.user)
        })
        .with_history(),
        Self::one("cpu_system", "%", "CPU time in the kernel", |sample| {
            sample.modes.map(|modes| modes.system)
        })
        .with_history(),
        Self::one("cpu_iowait", "%", "CPU time spent waiting for I/O", |sample| {
            sample.modes.map(|modes| modes.iowait)
        })
        .with_history(),
        Self::one("cpu_steal", "%", "CPU time taken by other virtual machines", |sample| {
            sample.modes.map(|modes| modes.steal)
        })
        .with_history(),
        Self::many("core", "core", "%", "CPU usage of one core", cores),
        Self::one("memory_cached", "%", "Memory used as file cache", |sample| {
            sample.memory.and_then(Memory::cached_percentage)
        })
        .with_history(),
        Self::one("memory_free", "%", "Free memory", |sample| {
            sample.memory.and_then(Memory::free_percentage)
        })
        .with_history(),
        Self::one("memory_used_bytes", "B", "Memory in use", |sample| {
            sample.memory.map(|memory| memory.used_bytes as f64)
        }),
        Self::one("memory_total_bytes", "B", "Total memory", |sample| {
            sample.memory.map(|memory| memory.total_bytes as f64)
        }),
        Self::one("memory_cached_bytes", "B", "Memory used as file cache", |sample| {
            sample.memory.and_then(|memory| Some(memory.cached_bytes? as f64))
        }),
        Self::one("memory_free_bytes", "B", "Free memory", |sample| {
            sample.memory.and_then(|memory| Some(memory.free_bytes? as f64))
        }),
        Self::one("swap_used_bytes", "B", "Swap in use", |sample| {
            sample.swap.map(|swap| swap.used_bytes as f64)
        }),
        Self::one("swap_total_bytes", "B", "Total swap", |sample| {
            sample.swap.map(|swap| swap.total_bytes as f64)
        }),
        Self::one("disk_reads", "/s", "Reads per second, all devices together", |sample| {
            sum_of_devices(sample, |device| device.reads_per_second)
        })
        .with_history(),
        Self::one("disk_writes", "/s", "Writes per second, all devices together", |sample| {
            sum_of_devices(sample, |device| device.writes_per_second)
        })
        .with_history(),
        Self::one(
            "disk_read_bytes",
            "B/s",
            "Bytes read per second, all devices together",
            |sample| sum_of_devices(sample, |device| device.read_bytes_per_second),
        )
        .with_history(),
        Self::one(
            "disk_written_bytes",
            "B/s",
            "Bytes written per second, all devices together",
            |sample| sum_of_devices(sample, |device| device.written_bytes_per_second),
        )
        .with_history(),
        Self::many(
            "disk_used",
            "mount_point",
            "B",
            "Used space of a filesystem",
            |sample, each| {
                sample
                    .disks
                    .iter()
                    .for_each(|disk| each(Reading::of(&disk.mount_point, disk.used_bytes as f64)));
            },
        ),
        Self::many(
            "disk_free",
            "mount_point",
            "B",
            "Free space of a filesystem",
            |sample, each| {
                sample
                    .disks
                    .iter()
                    .for_each(|disk| each(Reading::of(&disk.mount_point, free_bytes(disk))));
            },
        ),
        Self::many("disk_total", "mount_point", "B", "Size of a filesystem", |sample, each| {
            sample
                .disks
                .iter()
                .for_each(|disk| each(Reading::of(&disk.mount_point, disk.total_bytes as f64)));
        }),
        Self::many("inodes", "mount_point", "%", "Used inodes of a filesystem", |sample, each| {
            inodes(sample, each, |inodes| inodes.percentage());
        })
        .with_history(),
        Self::many(
            "inodes_used",
            "mount_point",
            "",
            "Used inodes of a filesystem",
            |sample, each| {
                inodes(sample, each, |inodes| inodes.used as f64);
            },
        ),
        Self::many(
            "inodes_total",
            "mount_point",
            "",
            "Total inodes of a filesystem",
            |sample, each| {
                inodes(sample, each, |inodes| inodes.total as f64);
            },
        ),
        Self::many("busy", "device", "%", "I/O utilisation of a device", |sample, each| {
            devices(sample, each, |device| device.busy_percentage);
        })
        .with_history(),
        Self::many("device", "device", "/s", "Reads per second of one device", |sample, each| {
            devices(sample, each, |device| device.reads_per_second);
        })
        .column("reads"),
        Self::many("device", "device", "/s", "Writes per second of one device", |sample, each| {
            devices(sample, each, |device| device.writes_per_second);
        })
        .column("writes"),
        Self::many(
            "device",
            "device",
            "B/s",
            "Bytes read per second of one device",
            |sample, each| {
                devices(sample, each, |device| device.read_bytes_per_second);
            },
        )
        .column("read_bytes"),
        Self::many(
            "device",
            "device",
            "B/s",
            "Bytes written per second of one device",
            |sample, each| {
                devices(sample, each, |device| device.written_bytes_per_second);
            },
        )
        .column("written_bytes"),
        Self::one("temperature", "°C", "Temperature of the hottest sensor", |sample| {
            sample.temperatures.iter().map(|sensor| sensor.celsius).reduce(f64::max)
        }),
        Self::many("temperature", "sensor", "°C", "Temperature of one sensor", |sample, each| {
            sample
                .temperatures
                .iter()
                .for_each(|sensor| each(Reading::of(&sensor.label, sensor.celsius)));
        })
        .with_history(),
        Self::one("uptime", "s", "Time since the host booted", |sample| {
            sample.uptime_seconds.map(|seconds| seconds as f64)
        }),
        Self::many(
            "process",
            "process",
            "%",
            "CPU usage of the top processes, summed by name",
            |sample, each| {
                processes(sample, each, |process| process.cpu_percentage);
            },
        )
        .column("cpu"),
        Self::many(
            "process",
            "process",
            "B",
            "Memory usage of the top processes, summed by name",
            |sample, each| {
                processes(sample, each, |process| process.memory_bytes as f64);
            },
        )
        .column("memory"),
        Self::many(
            "figure",
            "name",
            "",
            "A custom metric that a script sent, in its own unit",
            custom_metrics,
        )
        .with_history(),
        Self::many("failed", "unit", "", "1 while a systemd unit is failed", |sample, each| {
            sample.failed_services.iter().for_each(|unit| each(Reading::of(&unit.name, 1.0)));
        })
        .with_history(),
        Self::many(
            "network",
            "interface",
            "B/s",
            "Traffic of an interface in its busier direction",
            |sample, each| {
                networks(sample, each, |network| {
                    network.received_bytes_per_second.max(network.transmitted_bytes_per_second)
                });
            },
        ),
        Self::many(
            "network",
            "interface",
            "B/s",
            "Bytes received per second on an interface",
            |sample, each| {
                networks(sample, each, |network| network.received_bytes_per_second);
            },
        )
        .column("received")
        .with_history(),
        Self::many(
            "network",
            "interface",
            "B/s",
            "Bytes sent per second on an interface",
            |sample, each| {
                networks(sample, each, |network| network.transmitted_bytes_per_second);
            },
        )
        .column("transmitted")
        .with_history(),
    ];

    const fn one(kind: Text, unit: Text, help: Text, read: fn(&Sample<'_>) -> Option<f64>) -> Self {
        let read = Read::One(read);
        Self { kind, item: None, column: None, unit, help, has_history: false, read }
    }

    const fn many(kind: Text, item: Text, unit: Text, help: Text, read: ReadMany) -> Self {
        let (item, read) = (Some(item), Read::Many(read));
        Self { kind, item, column: None, unit, help, has_history: false, read }
    }

    const fn column(self, column: Text) -> Self {
        Self { column: Some(column), ..self }
    }

    const fn with_history(self) -> Self {
        Self { has_history: true, ..self }
    }

    /// The family of the metric `name`, and the second part of that name, such as `/var`. `None` if
    /// the metric is not built in, such as a container's.
    #[must_use]
    pub fn of(name: &str) -> Option<(&'static Self, Option<&str>)> {
        let (kind, rest) = name.split_once(':').map_or((name, None), |(a, b)| (a, Some(b)));
        // Search backwards, so that `network:eth0:received` is not read as the interface
        // `eth0:received`.
        let mut families = Self::ALL.iter().rev().filter(|family| family.kind == kind);
        families.find_map(|family| match (family.item, family.column, rest) {
            (None, _, None) | (Some(_), None, Some(_)) => Some((family, rest)),
            (Some(_), Some(column), Some(rest)) => {
                Some((family, Some(rest.strip_suffix(column)?.strip_suffix(':')?)))
            }
            _ => None,
        })
    }

    /// The form of the family's names as the manual writes it, such as `disk:<mount_point>`.
    #[must_use]
    pub fn example(&self) -> String {
        let item = self.item.map(|item| format!(":<{item}>")).unwrap_or_default();
        let column = self.column.map(|column| format!(":{column}")).unwrap_or_default();
        format!("{}{item}{column}", self.kind)
    }
}

/// The usage of `resource`. In an analysis this is the percentage from which the analyzer derived
/// the level. Otherwise it is the `measured` percentage.
fn usage(sample: &Sample<'_>, resource: &str, measured: Option<f64>) -> Option<f64> {
    let listed = sample.resources.iter().find(|one| &*one.name == resource);
    listed.map(|one| one.percentage).or(measured)
}

/// The sample's memory, unless its size is 0. The usage is then unknown, not 0 %.
fn sized_memory<'a>(sample: &Sample<'a>) -> Option<&'a Memory> {
    sample.memory.filter(|memory| memory.total_bytes > 0)
}

fn disks<'a>(sample: &Sample<'a>, each: Each<'_, 'a>) {
    let mut is_listed = false;
    for resource in sample.resources {
        if let Some(mount_point) = resource.name.strip_prefix("disk:") {
            is_listed = true;
            each(Reading::of(mount_point, resource.percentage));
        }
    }
    if !is_listed {
        let sized = sample.disks.iter().filter(|disk| disk.total_bytes > 0);
        sized.for_each(|disk| each(Reading::of(&disk.mount_point, disk.percentage())));
    }
}

fn free_bytes(disk: &Disk) -> f64 {
    match disk.total_bytes {
        0 => f64::NAN,
        total => total.saturating_sub(disk.used_bytes) as f64,
    }
}

fn inodes<'a>(sample: &Sample<'a>, each: Each<'_, 'a>, value: fn(Inodes) -> f64) {
    for disk in sample.disks {
        if let Some(inodes) = disk.inodes.filter(|inodes| inodes.total > 0) {
            each(Reading::of(&disk.mount_point, value(inodes)));
        }
    }
}

fn cores<'a>(sample: &Sample<'a>, each: Each<'_, 'a>) {
    /// The largest number of cores that Linux supports.
    const MAX_CORES: usize = 8192;
    static NUMBERS: LazyLock<Vec<Box<str>>> =
        LazyLock::new(|| (0..MAX_CORES).map(|core| core.to_string().into()).collect());
    for (core, percentage) in sample.cores_percentage.iter().take(MAX_CORES).enumerate() {
        each(Reading::of(&NUMBERS[core], *percentage));
    }
}

fn devices<'a>(sample: &Sample<'a>, each: Each<'_, 'a>, value: fn(&BlockDevice) -> f64) {
    sample.devices.iter().for_each(|device| each(Reading::of(&device.name, value(device))));
}

fn sum_of_devices(sample: &Sample<'_>, value: fn(&BlockDevice) -> f64) -> Option<f64> {
    sample.devices.iter().map(value).reduce(|sum, one| sum + one)
}

fn networks<'a>(sample: &Sample<'a>, each: Each<'_, 'a>, value: fn(&Network) -> f64) {
    for network in sample.networks {
        let reading = Reading::of(&network.interface, value(network));
        each(Reading { is_duplicate: network.duplicate, ..reading });
    }
}

/// Sums the processes that have the same name, because a pid does not survive a restart.
fn processes<'a>(sample: &Sample<'a>, each: Each<'_, 'a>, value: fn(&Process) -> f64) {
    /// This is more than a tracker lists, and bounds the quadratic search for equal names.
    const MAX_PROCESSES: usize = 64;
    let all = &sample.processes[..sample.processes.len().min(MAX_PROCESSES)];
    for (at, process) in all.iter().enumerate() {
        let is_same = |other: &&Process| other.name == process.name;
        if !all[..at].iter().any(|other| is_same(&other)) {
            each(Reading::of(&process.name, all[at..].iter().filter(is_same).map(value).sum()));
        }
    }
}

fn custom_metrics<'a>(sample: &Sample<'a>, each: Each<'_, 'a>) {
    for metric in sample.custom_metrics {
        each(Reading { unit: metric.unit.as_deref(), ..Reading::of(&metric.name, metric.value) });
    }
}
