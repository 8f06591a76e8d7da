//! The machine as a collector sees it. Paths are the host's own, also with `--host-root`.

use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicU32;
use std::time::SystemTime;

use resources_core::contract::Item;

use super::store::Store;
use crate::collect::sensors::{self, Chip, Sensor};
use crate::collect::services::Services;
use crate::inspection::Inspection;

/// Most bytes that are read of one file.
const MOST_BYTES: u64 = 1 << 20;

/// Room for most files of the kernel, so that one call reads them.
const USUAL_BYTES: usize = 8192;

/// Why a collector has no items.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ReadError {
    /// The machine has no such thing. Nothing is sent or logged.
    Absent,
    /// The tracker may not read this path. The frame adds the remedy.
    Denied(PathBuf),
    /// Anything else, as `cause; remedy`.
    Failed(String),
}

impl ReadError {
    pub(super) fn of(path: &Path, error: &io::Error) -> Self {
        use io::ErrorKind::{NotADirectory, NotFound, PermissionDenied, Unsupported};
        match error.kind() {
            NotFound | NotADirectory | Unsupported => Self::Absent,
            #[cfg(windows)]
            io::ErrorKind::InvalidFilename => Self::Absent,
            PermissionDenied => Self::Denied(path.to_owned()),
            _ => Self::Failed(format!("cannot read {}: {error}", path.display())),
        }
    }
}

/// The files of the machine. A file that does not exist is [`ReadError::Absent`].
#[derive(Debug)]
pub(crate) struct Host {
    root: PathBuf,
    open: Vec<(PathBuf, File)>,
    /// The folder of the inspector's lists, unless it is off.
    inspector: Option<PathBuf>,
    /// The units of systemd.
    pub(crate) services: Services,
    /// The state of collectors that outlasts a restart.
    pub(crate) store: Store,
    /// The kills for lack of memory that the list of containers has reported. All collectors share it.
    pub(crate) kills_in_containers: Arc<AtomicU32>,
}

impl Host {
    /// The machine whose `/` is at `root`.
    pub(crate) fn new(root: &Path, services: Services) -> Self {
        Self {
            root: root.to_owned(),
            open: Vec::new(),
            inspector: None,
            services,
            store: Store::default(),
            kills_in_containers: Arc::default(),
        }
    }

    /// The same with a place for the state of its collector.
    pub(crate) fn with_store(self, store: Store) -> Self {
        Self { store, ..self }
    }

    /// The same with the lists that the inspector writes into `folder`.
    pub(crate) fn with_inspector_in(self, folder: Option<&Path>) -> Self {
        Self { inspector: folder.map(Path::to_owned), ..self }
    }

    /// What the inspector last wrote of `kind`, also if that no longer holds.
    pub(crate) fn inspection(&self, kind: &str) -> Option<Inspection> {
        Inspection::read(self.inspector.as_ref()?, kind)
    }

    /// When the inspector last wrote log lines of `kind`.
    pub(crate) fn logs_written_ms(&self, kind: &str) -> Option<u64> {
        let file = Inspection::logs_path(self.inspector.as_ref()?, kind).symlink_metadata();
        Some(crate::regular_file::modified_ms(&file.ok()?))
    }

    /// The inspector's items of `kind`, with their values in the order of `columns`.
    pub(crate) fn inspected<'a>(
        &self,
        kind: &str,
        columns: impl Iterator<Item = &'a str> + Clone,
    ) -> Result<Vec<Item>, ReadError> {
        let inspection = self.inspection(kind).ok_or(ReadError::Absent)?;
        if let Some(error) = &inspection.list.error {
            return Err(ReadError::Failed(error.to_string()));
        }
        let items = inspection.list.items.iter().map(|found| {
            let mut item = found.clone();
            item.values = columns.clone().map(|name| inspection.value(found, name)).collect();
            item
        });
        Ok(items.collect())
    }

    /// Where the tracker finds the host's `path`.
    pub(crate) fn path(&self, path: &str) -> PathBuf {
        self.root.join(path.trim_start_matches('/'))
    }

    /// The text of a file, without blanks around it.
    pub(crate) fn text(&self, path: &str) -> Result<String, ReadError> {
        text_at(&self.path(path))
    }

    /// The same for a file of the kernel that is read often: it stays open, which is much cheaper.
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
        let (text, file) = read.map_err(|error| ReadError::of(&path, &error))?;
        self.open.push((path, file));
        Ok(text)
    }

    /// The number that is the whole text of a file.
    pub(crate) fn number(&self, path: &str) -> Result<f64, ReadError> {
        number_at(&self.path(path))
    }

    /// The chips of hwmon that have sensors of one type, such as `fan`. This wakes no device.
    pub(crate) fn chips(&self, prefix: &str) -> Vec<Chip> {
        sensors::of_type(&self.path("/sys/class"), prefix)
    }

    /// An attribute of a sensor, such as `input`. It may wake a device, so ask a `SleepGuard` first.
    pub(crate) fn measure(sensor: &Sensor, attribute: &str) -> Result<f64, ReadError> {
        number_at(&sensor.file(attribute))
    }

    /// The names in a folder, sorted.
    pub(crate) fn names(&self, folder: &str) -> Result<Vec<String>, ReadError> {
        let path = self.path(folder);
        let mut names: Vec<String> = Vec::new();
        for entry in fs::read_dir(&path).map_err(|error| ReadError::of(&path, &error))? {
            let entry = entry.map_err(|error| ReadError::of(&path, &error))?;
            let name = entry.file_name().to_string_lossy().into_owned();
            names.insert(names.partition_point(|other| *other < name), name);
        }
        Ok(names)
    }

    /// When a file was last changed, in milliseconds since 1970.
    pub(crate) fn modified_ms(&self, path: &str) -> Result<u64, ReadError> {
        let path = self.path(path);
        let time = fs::metadata(&path).and_then(|file| file.modified());
        let time = time.map_err(|error| ReadError::of(&path, &error))?;
        let elapsed = time.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        Ok(elapsed.as_millis().try_into().unwrap_or_default())
    }

    /// Whether the machine is a container with a system of its own, as in LXC. `/proc` then counts the
    /// outer machine, and `/sys/fs/cgroup` the container.
    pub(crate) fn is_system_container(&self) -> bool {
        let exists = |path| self.path(path).exists();
        // The root of all cgroups lacks this file.
        exists("/sys/fs/cgroup/cgroup.events")
            && !exists("/.dockerenv")
            && !exists("/run/.containerenv")
    }

    /// A machine with only these files, by path and text. It lasts as long as the folder.
    #[cfg(test)]
    pub(crate) fn with_files(files: &[(&str, &str)]) -> (tempfile::TempDir, Self) {
        let root = tempfile::tempdir().unwrap();
        let lists = root.path().join("inspector");
        let host = Self::new(root.path(), Services::default()).with_inspector_in(Some(&lists));
        let host = host.with_store(Store::new(Some(root.path().to_owned())));
        files.iter().for_each(|(path, text)| host.write(path, text));
        (root, host)
    }

    /// Changes a file of a machine from [`with_files`](Self::with_files).
    #[cfg(test)]
    pub(crate) fn write(&self, path: &str, text: &str) {
        let path = self.path(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    /// Writes `list` as the inspector of a machine from [`with_files`](Self::with_files).
    #[cfg(test)]
    pub(crate) fn write_inspection(&self, list: &resources_core::contract::List) {
        let path = format!("inspector/{}.json", list.kind);
        self.write(&path, &serde_json::to_string(list).unwrap());
    }

    /// Makes that list of `kind` stale.
    #[cfg(test)]
    pub(crate) fn age_inspection(&self, kind: &str) {
        let file = File::open(self.path(&format!("inspector/{kind}.json"))).unwrap();
        file.set_modified(SystemTime::UNIX_EPOCH).unwrap();
    }
}

fn text_at(path: &Path) -> Result<String, ReadError> {
    File::open(path).and_then(|file| text(&file)).map_err(|error| ReadError::of(path, &error))
}

fn number_at(path: &Path) -> Result<f64, ReadError> {
    let number = text_at(path)?.parse().ok().filter(|number: &f64| number.is_finite());
    number.ok_or_else(|| ReadError::Failed(format!("{} holds no number", path.display())))
}

fn text(file: &File) -> io::Result<String> {
    let mut bytes = Vec::with_capacity(USUAL_BYTES);
    file.take(MOST_BYTES).read_to_end(&mut bytes)?;
    let bytes = bytes.trim_ascii();
    // The check of `from_utf8` is several times as fast.
    Ok(str::from_utf8(bytes).map_or_else(|_| String::from_utf8_lossy(bytes).into(), str::to_owned))
}
