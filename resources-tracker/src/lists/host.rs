//! Gives collectors access to the host's files, the inspector's lists and their stored state.
//! Collectors pass paths as the host sees them, such as `/proc/mdstat`. With `--host-root`, this
//! module looks them up below that directory.

use std::cell::{Cell, RefCell};
use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicU32;
use std::time::{Duration, SystemTime};

use resources_model::contract::Item;

use super::devices::Devices;
use super::read_error::ReadError;
use super::store::Store;
use crate::collect::sensors::{self, Chip, Sensor};
use crate::collect::services::Services;
use crate::inspection::Inspection;

/// A file is read only up to this size.
const MAX_BYTES: u64 = 1 << 20;

/// The initial buffer size, with which one system call reads most kernel files.
const USUAL_BYTES: usize = 8192;

/// A collector's view of the host. Reading a file that does not exist gives [`ReadError::Absent`].
#[derive(Debug)]
pub(crate) struct Host {
    root: PathBuf,
    open: Vec<(PathBuf, File)>,
    devices: RefCell<Devices>,
    /// How many items the source of the current reading has left out. It is added to the list.
    pub(crate) omitted: Cell<u32>,
    /// The directory with the inspector's lists; `None` if it is turned off.
    inspector: Option<PathBuf>,
    /// The state of systemd's units.
    pub(crate) services: Services,
    /// The collector's state that survives a restart.
    pub(crate) store: Store,
    /// The number of OOM kills that the container collector has reported. All collectors share it.
    pub(crate) kills_in_containers: Arc<AtomicU32>,
}

impl Host {
    /// Creates the view of a host whose `/` is at `root`.
    pub(crate) fn new(root: &Path, services: Services) -> Self {
        Self {
            root: root.to_owned(),
            open: Vec::new(),
            devices: RefCell::default(),
            omitted: Cell::default(),
            inspector: None,
            services,
            store: Store::default(),
            kills_in_containers: Arc::default(),
        }
    }

    /// Sets the store for the collector's state.
    pub(crate) fn with_store(self, store: Store) -> Self {
        Self { store, ..self }
    }

    /// Sets the directory into which the inspector writes its lists.
    pub(crate) fn with_inspector_in(self, dir: Option<&Path>) -> Self {
        Self { inspector: dir.map(Path::to_owned), ..self }
    }

    /// The inspector's latest list of `kind`, even if it is stale or has an error.
    pub(crate) fn inspection(&self, kind: &str) -> Option<Inspection> {
        Inspection::read(self.inspector.as_ref()?, kind)
    }

    /// When the inspector last wrote log lines for `kind`.
    pub(crate) fn logs_written_ms(&self, kind: &str) -> Option<u64> {
        let file = Inspection::logs_path(self.inspector.as_ref()?, kind).symlink_metadata();
        Some(crate::regular_file::modified_ms(&file.ok()?))
    }

    /// The inspector's items of `kind`, with their values in the order of `columns`. The items that
    /// the inspector has left out count as [`omitted`](Self::omitted).
    pub(crate) fn inspected<'a>(
        &self,
        kind: &str,
        columns: impl Iterator<Item = &'a str> + Clone,
    ) -> Result<Vec<Item>, ReadError> {
        let inspection = self.inspection(kind).ok_or(ReadError::Absent)?;
        if let Some(error) = &inspection.list.error {
            return Err(ReadError::Failed(error.to_string()));
        }
        self.omitted.set(inspection.list.omitted);
        let items = inspection.list.items.iter().map(|found| {
            let mut item = found.clone();
            item.values = columns.clone().map(|name| inspection.value(found, name)).collect();
            item
        });
        Ok(items.collect())
    }

    /// The path at which the tracker sees the host's `path`.
    pub(crate) fn path(&self, path: &str) -> PathBuf {
        self.root.join(path.trim_start_matches('/'))
    }

    /// Reads a file, and trims the whitespace around its text.
    pub(crate) fn text(&self, path: &str) -> Result<String, ReadError> {
        text_at(&self.path(path))
    }

    /// Like [`text`](Self::text), but keeps the file open, which is much cheaper for a kernel file
    /// that is read often.
    pub(crate) fn text_kept_open(&mut self, path: &str) -> Result<String, ReadError> {
        let path = self.path(path);
        if let Some(at) = self.open.iter().position(|(open, _)| *open == path) {
            let mut file = &self.open[at].1;
            match file.rewind().and_then(|()| text(file)) {
                Ok(text) => return Ok(text),
                Err(_) => self.open.swap_remove(at),
            };
        }
        let read = File::open(&path).and_then(|file| Ok((text(&file)?, file)));
        let (text, file) = read.map_err(|error| ReadError::from_io(&path, &error))?;
        self.open.push((path, file));
        Ok(text)
    }

    /// Reads a file that contains only a number.
    pub(crate) fn number(&self, path: &str) -> Result<f64, ReadError> {
        number_at(&self.path(path), text_at)
    }

    /// Like [`text`](Self::text), for a file whose driver asks a device, which may hang.
    pub(crate) fn device_text(&self, path: &str) -> Result<String, ReadError> {
        self.devices.borrow_mut().read(&self.path(path), text_at)
    }

    /// Like [`number`](Self::number), for a file whose driver asks a device, which may hang.
    pub(crate) fn device_number(&self, path: &str) -> Result<f64, ReadError> {
        number_at(&self.path(path), |path| self.devices.borrow_mut().read(path, text_at))
    }

    /// How long the process `pid` has been running.
    pub(crate) fn process_age(&self, pid: u32) -> Option<Duration> {
        const TICKS_PER_SECOND: f64 = 100.0;
        let stat = self.text(&format!("/proc/{pid}/stat")).ok()?;
        let ticks: f64 = stat.rsplit_once(')')?.1.split_ascii_whitespace().nth(19)?.parse().ok()?;
        let uptime: f64 = self.text("/proc/uptime").ok()?.split(' ').next()?.parse().ok()?;
        Duration::try_from_secs_f64(uptime - ticks / TICKS_PER_SECOND).ok()
    }

    /// The hwmon chips that have sensors of one type, such as `fan`. This wakes no device.
    pub(crate) fn chips(&self, prefix: &str) -> Vec<Chip> {
        sensors::chips_with(&self.path("/sys/class"), prefix)
    }

    /// Reads a sensor's attribute, such as `input`. This may wake a device, so ask a `SleepGuard`
    /// first.
    pub(crate) fn measure(&self, sensor: &Sensor, attribute: &str) -> Result<f64, ReadError> {
        number_at(&sensor.file(attribute), |path| self.devices.borrow_mut().read(path, text_at))
    }

    /// The sorted names in a directory.
    pub(crate) fn names(&self, dir: &str) -> Result<Vec<String>, ReadError> {
        let path = self.path(dir);
        let mut names: Vec<String> = Vec::new();
        for entry in fs::read_dir(&path).map_err(|error| ReadError::from_io(&path, &error))? {
            let entry = entry.map_err(|error| ReadError::from_io(&path, &error))?;
            let name = entry.file_name().to_string_lossy().into_owned();
            names.insert(names.partition_point(|other| *other < name), name);
        }
        Ok(names)
    }

    /// When a file was last changed, in milliseconds since 1970.
    pub(crate) fn modified_ms(&self, path: &str) -> Result<u64, ReadError> {
        let path = self.path(path);
        let time = fs::metadata(&path).and_then(|file| file.modified());
        let time = time.map_err(|error| ReadError::from_io(&path, &error))?;
        let elapsed = time.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        Ok(elapsed.as_millis().try_into().unwrap_or_default())
    }

    /// Whether the host is a system container, as in LXC. `/proc` then describes the outer host,
    /// and `/sys/fs/cgroup` the container.
    pub(crate) fn is_system_container(&self) -> bool {
        let exists = |path| self.path(path).exists();
        // Only a container sees `cgroup.events` at the top, because the real root cgroup has no
        // such file. Docker and Podman containers are not system containers.
        exists("/sys/fs/cgroup/cgroup.events")
            && !exists("/.dockerenv")
            && !exists("/run/.containerenv")
    }

    /// A fake host with only the given files, as pairs of path and text. The files exist until the
    /// returned directory is dropped.
    #[cfg(test)]
    pub(crate) fn with_files(files: &[(&str, &str)]) -> (tempfile::TempDir, Self) {
        let root = tempfile::tempdir().unwrap();
        let lists = root.path().join("inspector");
        let host = Self::new(root.path(), Services::default()).with_inspector_in(Some(&lists));
        let host = host.with_store(Store::new(Some(root.path().to_owned())));
        files.iter().for_each(|(path, text)| host.write(path, text));
        (root, host)
    }

    /// Writes a file on a fake host from [`with_files`](Self::with_files).
    #[cfg(test)]
    pub(crate) fn write(&self, path: &str, text: &str) {
        let path = self.path(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    /// Makes a file of a fake host hang. It is a named pipe, which blocks until it has a writer.
    #[cfg(test)]
    #[cfg(target_os = "linux")]
    pub(crate) fn hang(&self, path: &str) {
        use rustix::fs::{CWD, FileType, Mode, mknodat};
        self.write(path, "");
        fs::remove_file(self.path(path)).unwrap();
        mknodat(CWD, self.path(path), FileType::Fifo, Mode::RUSR | Mode::WUSR, 0).unwrap();
    }

    /// Writes `list` as the inspector of a fake host would.
    #[cfg(test)]
    pub(crate) fn write_inspection(&self, list: &resources_model::contract::List) {
        let path = format!("inspector/{}.json", list.kind);
        self.write(&path, &serde_json::to_string(list).unwrap());
    }

    /// Makes the inspector's list of `kind` stale.
    #[cfg(test)]
    pub(crate) fn age_inspection(&self, kind: &str) {
        let file = File::open(self.path(&format!("inspector/{kind}.json"))).unwrap();
        file.set_modified(SystemTime::UNIX_EPOCH).unwrap();
    }
}

fn text_at(path: &Path) -> Result<String, ReadError> {
    File::open(path).and_then(|file| text(&file)).map_err(|error| ReadError::from_io(path, &error))
}

fn number_at(
    path: &Path,
    read: impl FnOnce(&Path) -> Result<String, ReadError>,
) -> Result<f64, ReadError> {
    let number = read(path)?.parse().ok().filter(|number: &f64| number.is_finite());
    number.ok_or_else(|| ReadError::Failed(format!("{} holds no number", path.display())))
}

fn text(file: &File) -> io::Result<String> {
    let mut bytes = Vec::with_capacity(USUAL_BYTES);
    file.take(MAX_BYTES).read_to_end(&mut bytes)?;
    let bytes = bytes.trim_ascii();
    // Try `from_utf8` first, as it is several times faster than the lossy conversion.
    Ok(str::from_utf8(bytes).map_or_else(|_| String::from_utf8_lossy(bytes).into(), str::to_owned))
}
