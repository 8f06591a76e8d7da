//! Watches files for changes, without polling.

use std::collections::BTreeSet;
use std::path::{Component, Path, PathBuf};
use std::time::Duration;

use notify::event::{AccessKind, AccessMode, ModifyKind};
use notify::{Event, EventKind, RecommendedWatcher, RecursiveMode, Watcher as _};
use tokio::sync::watch;
use tokio::time::timeout;

/// A file counts as settled when it has not changed for this long. Editors save in several steps.
const SETTLED_AFTER: Duration = Duration::from_millis(300);

/// The longer wait while a writer still has the file open. A half-written file may be valid by
/// accident, and must not be loaded.
const SETTLED_WHILE_OPEN_AFTER: Duration = Duration::from_secs(60);

/// The maximum number of symbolic links in a path, as in Linux.
const MAX_LINKS: usize = 40;

/// Reports changes of files until it is dropped.
#[derive(Debug)]
pub struct FileWatch {
    watcher: RecommendedWatcher,
}

impl FileWatch {
    /// Calls `changed` on a separate thread after each change of one of `paths`. For a directory,
    /// changes of the files in it count.
    ///
    /// # Errors
    /// If the system cannot watch the paths.
    pub fn new(paths: &[&Path], changed: impl Fn() + Send + 'static) -> std::io::Result<Self> {
        // Reading a file is not a change. An error counts as one, because it may hide a change.
        let mut watch = Self::with_events(move |event| {
            if !event.is_some_and(|event| event.kind.is_access()) {
                changed();
            }
        })?;
        paths.iter().try_for_each(|path| watch.add(path))?;
        Ok(watch)
    }

    /// `receive` gets `None` when events may have been lost.
    fn with_events(receive: impl Fn(Option<Event>) + Send + 'static) -> std::io::Result<Self> {
        let watcher = notify::recommended_watcher(move |event: notify::Result<Event>| {
            receive(event.ok().filter(|event| !event.need_rescan()));
        });
        Ok(Self { watcher: watcher.map_err(std::io::Error::other)? })
    }

    fn add(&mut self, path: &Path) -> std::io::Result<()> {
        self.watcher.watch(path, RecursiveMode::NonRecursive).map_err(std::io::Error::other)
    }
}

/// Waits for changes of files that people edit. It also notices when a file appears or is replaced,
/// and when a symbolic link in its path gets another target.
#[derive(Debug, Default)]
pub struct FileChanges {
    /// The files that were written to and are still open. The watch channel also signals every
    /// relevant change, even one that leaves this set as it is.
    unfinished: watch::Sender<BTreeSet<PathBuf>>,
    /// A receiver of `unfinished` that marks which changes `settled` has already reported.
    seen: Option<watch::Receiver<BTreeSet<PathBuf>>>,
    watch: Option<FileWatch>,
}

impl FileChanges {
    /// Watches `files` instead of the previous ones. Call this each time before reading them,
    /// because a path may resolve to another file by then.
    ///
    /// # Errors
    /// If a component of a path cannot be watched. The other components still are.
    pub fn watch(&mut self, files: &[PathBuf]) -> std::io::Result<()> {
        let names: BTreeSet<PathBuf> =
            files.iter().flat_map(|file| resolution_path(file)).collect();
        let dirs = names.iter().filter_map(|name| name.parent());
        // Watch the file too: its directory gets no events if the file is bind-mounted alone, as
        // into a container.
        let existing = names.iter().map(PathBuf::as_path).filter(|name| name.is_file());
        let watched: BTreeSet<PathBuf> = dirs.chain(existing).map(Path::to_owned).collect();
        let relevant: BTreeSet<PathBuf> = names.union(&watched).cloned().collect();
        self.seen.get_or_insert_with(|| self.unfinished.subscribe());
        let unfinished = self.unfinished.clone();
        let mut watch = FileWatch::with_events(move |event| {
            unfinished.send_if_modified(|unfinished| record_event(event, &relevant, unfinished));
        })?;
        let failures: Vec<_> = watched.iter().filter_map(|path| watch.add(path).err()).collect();
        self.watch = Some(watch);
        failures.into_iter().next().map_or(Ok(()), Err)
    }

    /// Waits until a file has changed and its writer seems to be done. This is cancel safe: no
    /// change is lost.
    pub async fn settled(&mut self) {
        let Some(seen) = &mut self.seen else { return std::future::pending().await };
        let mut changes = seen.clone();
        // Neither wait can fail, because `self` holds a sender.
        changes.changed().await.ok();
        loop {
            let is_open = !changes.borrow_and_update().is_empty();
            let quiet = if is_open { SETTLED_WHILE_OPEN_AFTER } else { SETTLED_AFTER };
            if timeout(quiet, changes.changed()).await.is_err() {
                break;
            }
        }
        self.unfinished.send_if_modified(|unfinished| {
            unfinished.clear();
            false
        });
        *seen = changes;
    }

    /// Whether a change is waiting for [`settled`](Self::settled).
    #[must_use]
    pub fn is_changing(&self) -> bool {
        self.seen.as_ref().is_some_and(|seen| seen.has_changed().unwrap_or(false))
    }
}

/// Updates `unfinished`, the files that are being written. Returns whether `event` is a change.
fn record_event(
    event: Option<Event>,
    relevant: &BTreeSet<PathBuf>,
    unfinished: &mut BTreeSet<PathBuf>,
) -> bool {
    let Some(Event { kind, paths, .. }) = event else { return true };
    let mut is_change = false;
    for path in paths.into_iter().filter(|path| relevant.contains(path)) {
        match kind {
            // Track open files only on Linux, because other systems do not report when a file is
            // closed.
            EventKind::Modify(ModifyKind::Data(_)) if cfg!(target_os = "linux") => {
                unfinished.insert(path);
            }
            EventKind::Access(AccessKind::Close(AccessMode::Write))
            | EventKind::Modify(ModifyKind::Name(_))
            | EventKind::Remove(_) => drop(unfinished.remove(&path)),
            EventKind::Access(_) => continue,
            _ => {}
        }
        is_change = true;
    }
    is_change
}

/// The paths that determine what `file` resolves to: each symbolic link along the way, and then the
/// file itself or the first component that does not exist.
fn resolution_path(file: &Path) -> Vec<PathBuf> {
    let mut rest = std::path::absolute(file).unwrap_or_else(|_| file.to_owned());
    let (mut path_names, mut reached) = (Vec::new(), PathBuf::new());
    while path_names.len() < MAX_LINKS {
        let mut components = rest.components();
        match components.next() {
            None => break,
            Some(Component::ParentDir) => drop(reached.pop()),
            Some(Component::CurDir) => {}
            Some(next) => reached.push(next),
        }
        rest = components.as_path().to_owned();
        if let Ok(target) = reached.read_link() {
            path_names.push(reached.clone());
            reached.pop();
            rest = target.join(rest);
        } else if !reached.exists() {
            break;
        }
    }
    path_names.push(reached);
    path_names
}
