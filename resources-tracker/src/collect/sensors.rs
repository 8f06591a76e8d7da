//! Discovers the hwmon sensors and thermal zones that the kernel lists, and reads them.
//!
//! Discovery reads only names, which is fast. A measurement may be slow, and only
//! [`Sensor::celsius`] makes one.

use std::collections::HashMap;
use std::fs::{read_dir, read_link, read_to_string};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use crate::collect::{PLAUSIBLE_CELSIUS, is_due, round, usable};

/// A thermal zone with a smaller value reports degrees instead of thousandths, as old kernels do.
const MIN_THOUSANDTHS: f64 = 200.0;

/// A chip, or a thermal zone, with its sensors.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Chip {
    /// The chip's directory in sysfs, which identifies it.
    pub(crate) dir: PathBuf,
    /// The name of the measured device. If that is unknown, the name of the chip's directory.
    device: Box<str>,
    pub(crate) sensors: Vec<Sensor>,
    pub(super) sleep: Sleep,
}

impl Chip {
    /// Creates a chip without sensors, so that a [`SleepGuard`] can protect a device whose driver
    /// offers measurements outside hwmon.
    pub(crate) fn for_device(dir: PathBuf) -> Self {
        let sleep = sleep(&dir, None);
        Self { device: file_name(&dir), sensors: Vec::new(), sleep, dir }
    }

    /// Whether the device goes to sleep when it is idle.
    pub(crate) fn can_sleep(&self) -> bool {
        self.sleep != Sleep::Never
    }

    /// Whether the kernel has suspended the device.
    pub(crate) fn is_off(&self) -> bool {
        let Sleep::WhenIdle { status, .. } = &self.sleep else { return false };
        line(status).is_none_or(|status| status.starts_with("suspend"))
    }
}

/// One sensor.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Sensor {
    /// A name that is unique on the host. The chip's number can change, so the name includes it
    /// only if nothing else makes the name unique.
    pub(crate) label: Box<str>,
    input: PathBuf,
    /// The file that contains 1 while the sensor is broken.
    fault: Option<PathBuf>,
    is_zone: bool,
}

impl Sensor {
    /// The file of an attribute, such as `fan1_min` for `min`.
    pub(crate) fn file(&self, attribute: &str) -> PathBuf {
        let input = file_name(&self.input);
        self.input.with_file_name([input.trim_end_matches("input"), attribute].concat())
    }

    /// Measures the temperature. Returns `None` if the sensor is broken or its value is
    /// implausible.
    pub(super) fn celsius(&self) -> Option<f64> {
        if self.fault.as_ref().is_some_and(|fault| line(fault).as_deref() == Some("1")) {
            return None;
        }
        let value: f64 = line(&self.input)?.parse().ok()?;
        let is_in_degrees = self.is_zone && value.abs() < MIN_THOUSANDTHS;
        let celsius = if is_in_degrees { value } else { value / 1000.0 };
        usable(&self.label, round(celsius), PLAUSIBLE_CELSIUS)
    }
}

/// How a device saves power. A measurement would wake it up or keep it awake.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Sleep {
    /// The device never sleeps.
    Never,
    /// The kernel suspends the device after it has been idle for a while, as with a graphics card.
    WhenIdle {
        /// The file that contains `suspended` while the device is off.
        status: PathBuf,
        /// How long the device must be idle before it is suspended.
        delay: Duration,
    },
    /// A hard disk, which spins down when it is not used.
    Disk {
        /// The file with the disk's I/O counters, which change when it is used.
        counters: PathBuf,
    },
}

/// Limits the measurements of a chip, so that they neither wake its device nor keep it awake.
#[derive(Debug, Default)]
pub(crate) struct SleepGuard {
    pub(super) read: Option<Instant>,
    /// The I/O counters of a hard disk at the last measurement.
    disk_counters: Option<String>,
}

impl SleepGuard {
    /// Whether `chip` may be measured now. If so, the measurement is recorded as taken.
    pub(crate) fn admits(&mut self, chip: &Chip, now: Instant) -> bool {
        match &chip.sleep {
            Sleep::Never => {}
            Sleep::WhenIdle { delay, .. } => {
                if chip.is_off() || !is_due(self.read, now, *delay * 2) {
                    return false;
                }
            }
            Sleep::Disk { counters } => {
                let counters = line(counters);
                if self.read.is_some() && counters == self.disk_counters {
                    return false;
                }
                self.disk_counters = counters;
            }
        }
        self.read = Some(now);
        true
    }
}

/// Finds the hwmon chips below `class`, which is `/sys/class`, with their sensors of one type, such
/// as `fan`.
pub(crate) fn chips_with(class: &Path, prefix: &str) -> Vec<Chip> {
    sort_and_disambiguate(hwmon(class, prefix))
}

/// Finds the chips with temperature sensors below `class`, which is `/sys/class`. Adds the thermal
/// zones that measure something else, since some boards report their processor only as a zone.
pub(super) fn list(class: &Path) -> Vec<Chip> {
    let mut chips = hwmon(class, "temp");
    let mut zones: Vec<Chip> = entries(&class.join("thermal")).filter_map(zone).collect();
    zones.retain(|zone| chips.is_empty() || is_board_zone(zone, &chips));
    chips.append(&mut zones);
    sort_and_disambiguate(chips)
}

fn hwmon(class: &Path, prefix: &str) -> Vec<Chip> {
    entries(&class.join("hwmon")).filter_map(|dir| chip(dir, prefix)).collect()
}

fn sort_and_disambiguate(mut chips: Vec<Chip>) -> Vec<Chip> {
    chips.sort_by(|a, b| a.dir.cmp(&b.dir));
    disambiguate_labels(&mut chips);
    chips
}

/// Whether `zone` is a single-board computer's zone, named `…-thermal`, that no chip duplicates. On
/// other hardware, zones repeat the values of chips or are fictitious.
fn is_board_zone(zone: &Chip, chips: &[Chip]) -> bool {
    // A chip's name is the first word of its labels, and has `_` where a zone's name has `-`.
    let name = |chip: &Chip| {
        let label = &chip.sensors.first()?.label;
        label.split(' ').next().map(|name| name.replace('-', "_"))
    };
    let name_of_zone = name(zone);
    name_of_zone.as_ref().is_some_and(|name| name.ends_with("_thermal"))
        && !chips.iter().any(|chip| name(chip) == name_of_zone)
}

fn entries(dir: &Path) -> impl Iterator<Item = PathBuf> {
    read_dir(dir).into_iter().flatten().filter_map(|entry| Some(entry.ok()?.path()))
}

/// Reads the chip in `dir`; `None` if it has no sensors of the type `prefix`.
fn chip(dir: PathBuf, prefix: &str) -> Option<Chip> {
    let device = dir.join("device");
    // Old drivers keep the chip's files in the `device` directory.
    let is_old = !dir.join("name").exists() && device.join("name").exists();
    let files = if is_old { &device } else { &dir };
    let name = line(&files.join("name")).unwrap_or_default();
    let model = line(&device.join("model"));
    let sensor = |file: PathBuf| {
        let number = file.file_name()?.to_str()?.strip_prefix(prefix)?.strip_suffix("_input")?;
        let label = line(&files.join(format!("{prefix}{number}_label")));
        let label = match (label.filter(|label| !label.is_empty()), &model) {
            (Some(label), Some(model)) => format!("{name} {label} {model}"),
            (Some(label), None) => format!("{name} {label}"),
            (None, Some(model)) => format!("{name} {model}"),
            (None, None) => format!("{name} {prefix}{number}"),
        };
        let fault =
            Some(files.join(format!("{prefix}{number}_fault"))).filter(|file| file.exists());
        Some(Sensor { label: label.into(), input: file, fault, is_zone: false })
    };
    let mut sensors: Vec<Sensor> = entries(files).filter_map(sensor).collect();
    if sensors.is_empty() {
        return None;
    }
    sensors.sort_by(|a, b| a.input.cmp(&b.input));
    let disk = entries(&device.join("block")).next();
    let measured = disk.clone().or_else(|| read_link(&device).ok());
    Some(Chip {
        device: file_name(measured.as_deref().unwrap_or(&dir)),
        sensors,
        sleep: sleep(&device, disk),
        dir,
    })
}

/// Reads the thermal zone in `dir`. Its label is its type.
fn zone(dir: PathBuf) -> Option<Chip> {
    let input = Some(dir.join("temp")).filter(|file| file.exists())?;
    let label = line(&dir.join("type")).filter(|label| !label.is_empty());
    let label = label.map_or_else(|| file_name(&dir), Into::into);
    Some(Chip {
        device: file_name(&dir),
        sensors: vec![Sensor { label, input, fault: None, is_zone: true }],
        sleep: Sleep::Never,
        dir,
    })
}

fn sleep(device: &Path, disk: Option<PathBuf>) -> Sleep {
    if let Some(disk) = disk
        && line(&disk.join("queue/rotational")).as_deref() == Some("1")
    {
        return Sleep::Disk { counters: disk.join("stat") };
    }
    let power = |name: &str| line(&device.join("power").join(name));
    let is_managed = power("control").is_none_or(|control| control != "on");
    match power("runtime_status") {
        Some(status) if is_managed && status != "unsupported" => {
            // The delay is negative for a device that stays on. It then fails to parse, and counts
            // as 0.
            let delay = power("autosuspend_delay_ms").and_then(|delay| delay.parse().ok());
            Sleep::WhenIdle {
                status: device.join("power/runtime_status"),
                delay: Duration::from_millis(delay.unwrap_or(0)),
            }
        }
        _ => Sleep::Never,
    }
}

/// Makes duplicate labels unique by appending the device, then the sensor's file name, and finally
/// the chip's directory.
fn disambiguate_labels(chips: &mut [Chip]) {
    for attempt in 0..3 {
        let mut counts: HashMap<Box<str>, usize> = HashMap::new();
        for sensor in chips.iter().flat_map(|chip| &chip.sensors) {
            *counts.entry(sensor.label.clone()).or_default() += 1;
        }
        for Chip { dir, device, sensors, .. } in &mut *chips {
            for sensor in sensors.iter_mut().filter(|sensor| counts[&sensor.label] > 1) {
                let mark = match attempt {
                    0 => device.clone(),
                    1 => file_name(&sensor.input).trim_end_matches("_input").into(),
                    _ => file_name(dir),
                };
                sensor.label = format!("{} ({mark})", sensor.label).into();
            }
        }
    }
}

fn file_name(path: &Path) -> Box<str> {
    path.file_name().unwrap_or_default().to_string_lossy().into()
}

/// Reads a one-line file.
fn line(file: &Path) -> Option<String> {
    read_to_string(file).ok().map(|text| text.trim().to_owned())
}
