//! Measures the selected disks. Local disks are read directly. Each remote disk has its own thread,
//! because it may never respond.

use std::collections::HashMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use resources_model::contract::{Disk, Unreadable, UnreadableCode};

use super::mounts::{DiskMount, FALLBACK_DIR, MountKind};
use super::{PERIOD, Space, disk, is_due};
use crate::collect::background::{Background, WAIT};

type Read = dyn Fn(&Path) -> io::Result<Option<Space>> + Send + Sync;

/// Reads one disk.
#[derive(Debug)]
struct DiskReader {
    mount: DiskMount,
    /// The thread that reads a remote disk; `None` for a local disk.
    thread: Option<Background<(), io::Result<Option<Space>>>>,
    /// When the disk was last read, or a reading was requested.
    read: Option<Instant>,
    latest: Option<(Instant, Space)>,
    /// Why the last reading failed.
    problem: Option<UnreadableCode>,
    hang_logged: bool,
    error_logged: bool,
}

impl DiskReader {
    fn start(mount: DiskMount, read: &Arc<Read>) -> io::Result<Self> {
        let thread = match mount.kind {
            MountKind::Local => None,
            MountKind::Remote => {
                let (path, read) = (mount.path.clone(), Arc::clone(read));
                Some(Background::start("disk-reader", move |()| read(&path))?)
            }
        };
        let (latest, read, problem) = (None, None, None);
        Ok(Self { mount, thread, read, latest, problem, hang_logged: false, error_logged: false })
    }

    /// Reads a local disk. For a remote disk, requests a reading unless one is still in progress.
    fn read(&mut self, read: &Read, now: Instant) {
        self.receive(Instant::now());
        if !is_due(self.read, now, self.mount.min_interval) {
            return;
        }
        self.read = Some(now);
        let Some(thread) = &mut self.thread else {
            let space = read(&self.mount.path);
            let space = match &self.mount.fallback_path {
                Some(path) if space.is_err() => read(path).or(space),
                _ => space,
            };
            self.take(Instant::now(), space);
            return;
        };
        thread.request(());
        if thread.hangs() && !self.hang_logged {
            (self.hang_logged, self.problem) = (true, Some(UnreadableCode::DiskHangs));
            let name = &self.mount.name;
            tracing::warn!(
                mount_point = %name,
                "filesystem {name} is not responding; samples omit it until it does"
            );
        }
    }

    /// Takes the thread's response, if it arrives before the deadline `until`.
    fn receive(&mut self, until: Instant) {
        let response = self.thread.as_mut().and_then(|thread| thread.response(until));
        if let Some((at, space)) = response {
            self.take(at, space);
        }
    }

    fn take(&mut self, at: Instant, space: io::Result<Option<Space>>) {
        let name = &self.mount.name;
        if std::mem::take(&mut self.hang_logged) {
            tracing::info!(mount_point = %name, "filesystem {name} is responding again");
        }
        self.problem = space.as_ref().err().map(|error| match error.kind() {
            io::ErrorKind::PermissionDenied => UnreadableCode::DiskDenied,
            _ => UnreadableCode::DiskFailed,
        });
        self.latest = match space {
            Ok(space) => space.map(|space| (at, space)),
            Err(error) => {
                if !std::mem::replace(&mut self.error_logged, true) {
                    tracing::warn!(mount_point = %name, %error, "{}", advice(name, &error));
                }
                None
            }
        };
    }

    /// The disk's last values, if they are recent enough.
    fn disk(&self, now: Instant) -> Option<Disk> {
        let (at, space) = self.latest?;
        let is_fresh = now.saturating_duration_since(at) <= PERIOD + self.mount.min_interval * 2;
        let is_full = space.usage.used_bytes == space.usage.total_bytes;
        let is_image = self.mount.is_read_only_fuse && is_full;
        (is_fresh && !is_image).then(|| disk(self.mount.name.clone(), space))
    }
}

/// The log message for a disk that cannot be read, with the remedy.
fn advice(name: &str, error: &io::Error) -> String {
    let advice = match error.kind() {
        io::ErrorKind::PermissionDenied => {
            format!(
                "This user has no permission for its directory: also bind-mount it below \
                 {FALLBACK_DIR}, or"
            )
        }
        _ => "If that is to be expected,".to_owned(),
    };
    format!("disk {name} is not measured: {error}. {advice} exclude it with --disks-exclude")
}

/// Reads all disks.
pub(super) struct DiskReaders {
    read: Arc<Read>,
    readers: HashMap<PathBuf, DiskReader>,
    lack_of_threads_logged: bool,
}

impl std::fmt::Debug for DiskReaders {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("DiskReaders").field("readers", &self.readers).finish_non_exhaustive()
    }
}

impl DiskReaders {
    pub(super) fn new(
        read: impl Fn(&Path) -> io::Result<Option<Space>> + Send + Sync + 'static,
    ) -> Self {
        Self { read: Arc::new(read), readers: HashMap::new(), lack_of_threads_logged: false }
    }

    /// Replaces the set of disks to read. Disks that are still mounted keep their readers.
    pub(super) fn set_mounts(&mut self, mounts: Vec<DiskMount>) {
        let mut before = std::mem::take(&mut self.readers);
        let is_same =
            |old: &DiskMount, new: &DiskMount| (old.kind, &old.device) == (new.kind, &new.device);
        for mount in mounts {
            let name = mount.name.clone();
            let reader = match before.remove(&mount.path) {
                Some(reader) if is_same(&reader.mount, &mount) => {
                    Ok(DiskReader { mount, ..reader })
                }
                _ => DiskReader::start(mount, &self.read),
            };
            match reader {
                Ok(reader) => drop(self.readers.insert(reader.mount.path.clone(), reader)),
                Err(_) if self.lack_of_threads_logged => {}
                Err(error) => {
                    self.lack_of_threads_logged = true;
                    tracing::warn!(
                        mount_point = %name,
                        %error,
                        "disk {name} is not measured, as no thread can be started for it: \
                         {error}. Allow the tracker more threads, or exclude disks with \
                         --disks-exclude"
                    );
                }
            }
        }
    }

    /// The number of disks that are read.
    pub(super) fn count(&self) -> usize {
        self.readers.len()
    }

    /// The disks whose last reading failed or hangs, sorted by mount point.
    pub(super) fn unreadable(&self) -> Vec<Unreadable> {
        let source =
            |reader: &DiskReader| Some(Unreadable::new(reader.problem?, Some(&reader.mount.name)));
        let mut sources: Vec<_> = self.readers.values().filter_map(source).collect();
        sources.sort_unstable_by(|a, b| a.name.cmp(&b.name));
        sources
    }

    /// Returns the disks that respond in time, or did so recently.
    pub(super) fn read(&mut self, now: Instant) -> Vec<Disk> {
        self.readers.values_mut().for_each(|reader| reader.read(&*self.read, now));
        let until = Instant::now() + WAIT;
        self.readers.values_mut().for_each(|reader| reader.receive(until));
        let now = Instant::now();
        self.readers.values().filter_map(|reader| reader.disk(now)).collect()
    }
}

#[cfg(test)]
mod tests;
