//! Reads temperature sensors on a background thread, because some are on a slow or stuck bus.
//!
//! A chip that hangs blocks that thread. The thread is then left to that chip, and a new thread
//! takes over the other chips. sysinfo is not used here: it measures every sensor to build its
//! list, wakes sleeping devices, and merges sensors with the same name.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use resources_model::contract::{Temperature, Unreadable, UnreadableCode};

use super::background::{Background, WAIT};
use super::is_due;
use super::sensors::{self, Chip, Sleep, SleepGuard};

/// A sensor that stops giving values is reported only from this last value on. A cooler one has no
/// alert to keep, and usually belongs to a device that was turned off, such as a Wi-Fi card.
const WARM_CELSIUS: f64 = 50.0;

/// How often sensors are read, and so roughly the maximum age of a temperature in a sample. Devices
/// that sleep when they are idle are read less often.
const PERIOD: Duration = Duration::from_secs(5);

/// How often the tracker looks for added and removed sensors.
const LIST_PERIOD: Duration = Duration::from_secs(60);

/// How long the last temperature of an idle hard disk is repeated.
const DISK_PERIOD: Duration = Duration::from_secs(600);

/// Reads the temperature sensors of this host.
#[derive(Debug)]
pub(super) struct Temperatures {
    /// The directory `/sys/class`.
    class: PathBuf,
    chips: Vec<ChipState>,
    readers: Vec<SensorThread>,
    /// When the sensors were last discovered.
    listed: Option<Instant>,
    /// When readings were last requested.
    read: Option<Instant>,
}

/// A chip and its last temperatures.
#[derive(Debug)]
struct ChipState {
    chip: Arc<Chip>,
    guard: SleepGuard,
    latest: Option<(Instant, Vec<Temperature>)>,
    /// The labels of the sensors that were warm, and have given no value since.
    failed: Vec<Box<str>>,
}

/// The temperatures of each chip that a thread has read, with the chip's directory.
type ChipTemperatures = Vec<(PathBuf, Vec<Temperature>)>;

/// A thread that reads chips.
#[derive(Debug)]
struct SensorThread {
    thread: Background<Vec<Arc<Chip>>, ChipTemperatures>,
    /// The chips in the last request.
    requested: Vec<Arc<Chip>>,
    /// The index in `requested` of the chip that is being read.
    position: Arc<AtomicUsize>,
    /// The directory of a chip that once hung. From then on the thread reads only that chip.
    dedicated_to: Option<PathBuf>,
}

impl Temperatures {
    /// Starts reading the sensors of this host.
    pub(super) fn new() -> Self {
        Self::below("/sys/class".into())
    }

    fn below(class: PathBuf) -> Self {
        let (chips, readers) = (Vec::new(), Vec::new());
        let mut temperatures = Self { class, chips, readers, listed: None, read: None };
        temperatures.request(Instant::now());
        temperatures
    }

    /// The chips that currently hang, and the sensors that have stopped working.
    pub(super) fn unreadable(&self) -> impl Iterator<Item = Unreadable> {
        let hanging = self.readers.iter().filter(|reader| reader.thread.hangs());
        let dirs = hanging.filter_map(|reader| reader.dedicated_to.as_deref());
        let failed = self.chips.iter().flat_map(|state| &state.failed);
        dirs.map(|dir| Unreadable::new(UnreadableCode::SensorHangs, dir.to_str()))
            .chain(failed.map(|label| Unreadable::new(UnreadableCode::SensorFailed, Some(label))))
    }

    /// Returns the latest temperatures, sorted by label.
    pub(super) fn read(&mut self, now: Instant) -> Vec<Temperature> {
        self.receive(Instant::now());
        self.request(now);
        self.receive(Instant::now() + WAIT);
        let now = Instant::now();
        let latest = self.chips.iter().filter_map(|state| state.fresh(now)).flatten();
        let mut temperatures: Vec<Temperature> = latest.cloned().collect();
        temperatures.sort_by(|a, b| a.label.cmp(&b.label));
        temperatures
    }

    /// Takes the responses that arrive before the deadline `until`.
    fn receive(&mut self, until: Instant) {
        for reader in &mut self.readers {
            let Some((at, mut response)) = reader.thread.response(until) else { continue };
            if let Some(dedicated_to) = &reader.dedicated_to {
                // Keep only the values of the chip that hung. Another thread has read the other
                // chips in the meantime, so it has newer values for them.
                response.retain(|(dir, _)| dir == dedicated_to);
            }
            for (dir, temperatures) in response {
                if let Some(state) = self.chips.iter_mut().find(|one| one.chip.dir == dir) {
                    let before = state.latest.take().into_iter().flat_map(|(_, all)| all);
                    let warm = before.filter(|temperature| temperature.celsius >= WARM_CELSIUS);
                    state.failed.extend(warm.map(|temperature| temperature.label));
                    state.failed.retain(|label| temperatures.iter().all(|it| it.label != *label));
                    state.latest = Some((at, temperatures));
                }
            }
        }
    }

    /// Requests the readings that are due.
    fn request(&mut self, now: Instant) {
        if !is_due(self.read, now, PERIOD) {
            return;
        }
        self.read = Some(now);
        if is_due(self.listed, now, LIST_PERIOD) {
            self.listed = Some(now);
            self.list();
        }
        if self.chips.is_empty() {
            return;
        }
        self.readers.iter_mut().for_each(SensorThread::dedicate_if_hung);
        if self.readers.iter().all(|reader| reader.dedicated_to.is_some()) {
            match SensorThread::start() {
                Ok(reader) => self.readers.push(reader),
                Err(error) => tracing::debug!(%error, "cannot start a thread for sensors"),
            }
        }
        let hung_chips: Vec<PathBuf> =
            self.readers.iter().filter_map(|reader| reader.dedicated_to.clone()).collect();
        for reader in self.readers.iter_mut().filter(|reader| !reader.thread.is_busy()) {
            let is_for_reader = |chip: &Chip| match &reader.dedicated_to {
                Some(dir) => chip.dir == *dir,
                None => !hung_chips.contains(&chip.dir),
            };
            let chips = self.chips.iter_mut().filter(|state| is_for_reader(&state.chip));
            let chips: Vec<_> = chips.filter_map(|state| state.request(now)).collect();
            reader.request(chips);
        }
    }

    fn list(&mut self) {
        let mut before = std::mem::take(&mut self.chips);
        for chip in sensors::list(&self.class) {
            let known = before.iter().position(|state| state.chip.dir == chip.dir);
            let state = match known.map(|at| before.swap_remove(at)) {
                Some(state) if *state.chip == chip => state,
                _ => ChipState {
                    chip: Arc::new(chip),
                    guard: SleepGuard::default(),
                    latest: None,
                    failed: Vec::new(),
                },
            };
            self.chips.push(state);
        }
        // Drop the threads of chips that no longer exist. Each ends when its reading returns.
        let is_there = |dir: &PathBuf| self.chips.iter().any(|one| one.chip.dir == *dir);
        self.readers.retain(|reader| reader.dedicated_to.as_ref().is_none_or(is_there));
    }
}

impl ChipState {
    /// Returns the chip if it may be measured now.
    fn request(&mut self, now: Instant) -> Option<Arc<Chip>> {
        self.guard.admits(&self.chip, now).then(|| Arc::clone(&self.chip))
    }

    /// The chip's last temperatures, if they are recent enough.
    fn fresh(&self, now: Instant) -> Option<&[Temperature]> {
        let (at, temperatures) = self.latest.as_ref()?;
        let max_age = match &self.chip.sleep {
            Sleep::Never => PERIOD * 2,
            Sleep::WhenIdle { delay, .. } => (PERIOD + *delay) * 2,
            Sleep::Disk { .. } => DISK_PERIOD,
        };
        (now.saturating_duration_since(*at) <= max_age).then_some(&**temperatures)
    }
}

impl SensorThread {
    fn start() -> std::io::Result<Self> {
        let position = Arc::new(AtomicUsize::new(0));
        let progress = Arc::clone(&position);
        let read = move |chips: Vec<Arc<Chip>>| {
            let read = |(at, chip): (usize, &Arc<Chip>)| {
                progress.store(at, Ordering::Relaxed);
                (chip.dir.clone(), measure(chip))
            };
            chips.iter().enumerate().map(read).collect()
        };
        let thread = Background::start("sensor-reader", read)?;
        Ok(Self { thread, requested: Vec::new(), position, dedicated_to: None })
    }

    fn request(&mut self, chips: Vec<Arc<Chip>>) {
        if !chips.is_empty() {
            self.requested.clone_from(&chips);
            self.thread.request(chips);
        }
    }

    /// If a chip hangs, dedicates this thread to that chip.
    fn dedicate_if_hung(&mut self) {
        if self.dedicated_to.is_some() || !self.thread.hangs() {
            return;
        }
        if let Some(chip) = self.requested.get(self.position.load(Ordering::Relaxed)) {
            let dir = chip.dir.display();
            tracing::warn!(
                folder = %dir,
                "the sensors in {dir} are not responding; samples omit them until they do"
            );
            self.dedicated_to = Some(chip.dir.clone());
        }
    }
}

fn measure(chip: &Chip) -> Vec<Temperature> {
    let temperature = |sensor: &sensors::Sensor| {
        Some(Temperature { celsius: sensor.celsius()?, label: sensor.label.clone() })
    };
    chip.sensors.iter().filter_map(temperature).collect()
}

#[cfg(test)]
mod tests;
