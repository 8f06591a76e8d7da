//! Reads custom metrics from the directory in which scripts write their files. The tracker never
//! writes there.
//!
//! The file `backup.txt` becomes the list of kind `backup`. If the file is unusable, that list has
//! an error. Each file is also an item in the list `textfile`, whose state raises an alert when a
//! script has died. That list also names the files that cannot become a list.

mod content;
mod file;
mod json;
mod lines;
#[cfg(target_os = "linux")]
mod watch;

use std::io;
use std::path::{Path, PathBuf};

use resources_core::service::now_ms;
use resources_model::contract::{Item, ItemState, List};

use self::content::{RESEND, is_skipped, kind_and_format};
use self::file::{Change, File, FileReading, GRACE_MS, unreadable};
use crate::lists::Source;
use crate::regular_file::modified_ms;

pub(crate) use self::content::{Content, Format};

/// The kind of the list with the status of each file.
pub(crate) const KIND: &str = "textfile";

/// The default of `--textfile-dir`, which the systemd units, the installers and Compose create. It
/// is not an error if this directory is missing, but it is for any other.
pub(crate) const DEFAULT_DIR: &str = "/var/lib/resources-textfile";

/// The maximum number of files. Further ones are only counted.
const MAX_FILES: usize = 64;
/// The maximum number of directory entries, including hidden and temporary files.
const MAX_ENTRIES: usize = 4096;

/// The maximum time between two readings while there are files, since files become stale and lists
/// must be sent again. On systems without inotify, the directory is also listed this often.
const TICK_MS: u64 = 5_000;

/// The source of the lists in the scripts' directory.
#[derive(Debug)]
pub(crate) struct Textfiles {
    dir: PathBuf,
    /// The kinds of the tracker's other lists.
    taken: Vec<Box<str>>,
    #[cfg(target_os = "linux")]
    watch: Option<watch::Watch>,
    /// Whether inotify reports each change.
    is_watched: bool,
    has_changed: bool,
    /// When the directory was last listed.
    listed_ms: Option<u64>,
    /// When the lists were last returned.
    read_ms: u64,
    /// The files in the order in which they appeared, so that a new file never displaces an older
    /// one.
    entries: Vec<Entry>,
    /// How many files are beyond [`MAX_FILES`].
    omitted: u32,
    /// Why the directory itself cannot be read.
    error: Option<String>,
}

#[derive(Debug)]
struct Entry {
    name: String,
    /// The kind of the file's list, if it has one.
    kind: Option<Box<str>>,
    file: File,
}

impl Textfiles {
    /// `taken` contains the kinds of all other sources. A file cannot use one of those kinds, and
    /// each of them reduces the number of lists that are left for files.
    pub(crate) fn new(dir: PathBuf, mut taken: Vec<Box<str>>) -> Self {
        taken.extend([KIND.into(), List::INVALID.into()]);
        Self {
            dir,
            taken,
            #[cfg(target_os = "linux")]
            watch: watch::Watch::new(),
            is_watched: false,
            has_changed: true,
            listed_ms: None,
            read_ms: 0,
            entries: Vec::new(),
            omitted: 0,
            error: None,
        }
    }

    /// The list `textfile`, without items.
    pub(crate) fn status_outline() -> List {
        let mut list = List::new(KIND, RESEND.as_millis() as u64);
        list.title = Some("Script files".into());
        list.item_title = Some("Script file".into());
        list
    }

    /// Records a change of the file `name`, or of all files. Returns whether a reading is needed.
    #[cfg_attr(not(target_os = "linux"), allow(dead_code, reason = "only Linux has events"))]
    fn record_change(entries: &mut Vec<Entry>, name: Option<&str>, change: Change) -> bool {
        match name {
            Some(name) if is_skipped(name) => return false,
            Some(name) if entries.len() < 2 * MAX_FILES => {
                entry(entries, name).file.record_change(change);
            }
            _ => entries.iter_mut().for_each(|entry| entry.file.record_change(Change::Closed)),
        }
        true
    }

    fn is_due_at(&mut self, now_ms: u64) -> bool {
        #[cfg(target_os = "linux")]
        if let Some(watch) = &self.watch {
            watch.take(&mut |name, change| {
                self.has_changed |= Self::record_change(&mut self.entries, name, change);
            });
        }
        let is_idle = self.is_watched && self.entries.is_empty() && self.error.is_none();
        self.has_changed
            || self.entries.iter().any(|entry| entry.file.is_unconfirmed())
            || (!is_idle && now_ms.abs_diff(self.read_ms) >= TICK_MS)
    }

    fn read_at(&mut self, now_ms: u64) -> Vec<List> {
        // An invalid file is normally reported only after a grace period, as it may be
        // half-written. The first reading has no grace period: there is no earlier state that could
        // flap, and `--once` must show every error.
        let grace_ms = if self.listed_ms.is_some() { GRACE_MS } else { 0 };
        // List the directory once a minute even without an event. inotify reports nothing if a
        // filesystem is mounted over the directory, or if another host writes to it.
        let is_old = self.listed_ms.is_none_or(|ms| now_ms.abs_diff(ms) >= 12 * TICK_MS);
        if std::mem::take(&mut self.has_changed) || !self.is_watched || is_old {
            self.list_directory(now_ms);
        }
        self.read_ms = now_ms;
        self.entries.retain_mut(|entry| {
            entry.file.settle(now_ms, grace_ms);
            // The number of lists is limited, and each kind can be used only once. So removing a
            // file may let another file become a list. List the directory again to find out.
            self.has_changed |= entry.file.is_gone() && entry.kind.is_some();
            !entry.file.is_gone()
        });
        self.lists(now_ms)
    }

    fn list_directory(&mut self, now_ms: u64) {
        #[cfg(target_os = "linux")]
        if let Some(watch) = &mut self.watch {
            self.is_watched = watch.renew(&self.dir);
        }
        self.listed_ms = Some(now_ms);
        self.error = None;
        let mut names = self.names().unwrap_or_else(|error| {
            let is_absent = error.kind() == io::ErrorKind::NotFound;
            let reason = match is_absent {
                true if self.dir == Path::new(DEFAULT_DIR) => return Vec::new(),
                true => {
                    "it does not exist; create it, or set RESOURCES_TEXTFILE_DIR=off".to_owned()
                }
                false => unreadable(&error, "755"),
            };
            self.error = Some(format!("{}: {reason}", self.dir.display()));
            Vec::new()
        });
        if self.error.is_some() {
            return;
        }
        // Files that are already lists stay, and then those that can become one.
        let is_list =
            |name: &str| self.entries.iter().any(|it| it.name == name && it.kind.is_some());
        if names.len() > MAX_FILES {
            names.sort_by_cached_key(|name| (!is_list(name), kind_and_format(name).is_err()));
        }
        self.omitted = names.split_off(names.len().min(MAX_FILES)).len() as u32;
        for name in &names {
            entry(&mut self.entries, name);
        }
        for at in 0..self.entries.len() {
            let name = self.entries[at].name.clone();
            if !names.contains(&name) {
                self.entries[at].file.set(FileReading::Missing, now_ms);
                continue;
            }
            let (path, admitted) = (self.dir.join(&name), self.admit(&name, &names));
            let entry = &mut self.entries[at];
            let reason = match admitted {
                Ok((kind, format, None)) => {
                    entry.kind = Some(kind.into());
                    entry.file.refresh(&path, kind, format, now_ms);
                    continue;
                }
                Ok((kind, _, Some(twin))) => {
                    entry.kind = Some(kind.into());
                    format!("{twin} has the same kind `{kind}`; rename or remove one of the files")
                }
                Err(reason) => reason,
            };
            let written_ms = path.symlink_metadata().map_or(now_ms, |file| modified_ms(&file));
            entry
                .file
                .set(FileReading::Invalid { reason, written_ms: written_ms.min(now_ms) }, now_ms);
        }
    }

    /// The sorted names in the directory, without hidden files, temporary files and subdirectories.
    fn names(&self) -> io::Result<Vec<String>> {
        let mut names: Vec<String> = Vec::new();
        for (count, entry) in self.dir.read_dir()?.enumerate() {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            // Skip subdirectories such as `lost+found`.
            let is_subdirectory =
                !name.contains('.') && entry.file_type().is_ok_and(|it| it.is_dir());
            if !is_skipped(&name) && !is_subdirectory {
                names.insert(names.partition_point(|other| *other < name), name);
            }
            if count >= MAX_ENTRIES {
                return Err(io::Error::other("it has more than 4096 files; remove some"));
            }
        }
        Ok(names)
    }

    /// Returns the kind and the format of the file `name`, and any other file in `names` with the
    /// same kind. The error explains why the file cannot become a list.
    fn admit<'a>(
        &self,
        name: &'a str,
        names: &'a [String],
    ) -> Result<(&'a str, Format, Option<&'a String>), String> {
        let (kind, format) = kind_and_format(name)?;
        if self.taken.iter().any(|taken| **taken == *kind) {
            return Err(format!("the tracker has a list `{kind}` of its own; rename the file"));
        }
        let capacity = List::MAX_LISTS.saturating_sub(self.taken.len());
        let kinds = || self.entries.iter().filter_map(|entry| entry.kind.as_deref());
        if kinds().count() >= capacity && !kinds().any(|other| other == kind) {
            return Err(format!("this host can report {capacity} files at most; merge some"));
        }
        let has_kind = |other: &str| kind_and_format(other).is_ok_and(|(it, _)| it == kind);
        Ok((kind, format, names.iter().find(|other| *other != name && has_kind(other))))
    }

    fn lists(&self, now_ms: u64) -> Vec<List> {
        let (mut lists, mut status_list) = (Vec::<List>::new(), Self::status_outline());
        status_list.omitted = self.omitted;
        for Entry { name, kind, file } in &self.entries {
            let Some(content) = file.content(now_ms) else { continue };
            let (state, text) = match &content {
                _ if self.error.is_some() => (ItemState::Unknown, None),
                Ok(Content { error: Some(error), .. }) => (ItemState::Failed, Some(&**error)),
                Ok(content) if content.list.omitted > 0 => {
                    (ItemState::Warning, Some("items are left out, as a list has at most 256"))
                }
                Ok(_) => (ItemState::Ok, None),
                Err(reason) if kind.is_some() => (ItemState::Failed, Some(&**reason)),
                Err(reason) => (ItemState::Warning, Some(&**reason)),
            };
            let mut item = Item::new(name).with_state(state);
            item.problem = (state == ItemState::Failed).then(|| "is stale or invalid".into());
            status_list.items.push(text.into_iter().fold(item, Item::with_text));
            let is_first = |kind: &&str| lists.iter().all(|list| &*list.kind != *kind);
            let Some(kind) = kind.as_deref().filter(is_first) else { continue };
            lists.push(match (&self.error, content) {
                (Some(error), _) => file.unknown_list(kind, error),
                (None, Ok(content)) => content.list.clone(),
                (None, Err(reason)) => {
                    let path = self.dir.join(name);
                    file.unknown_list(kind, &format!("{}: {reason}", path.display()))
                }
            });
        }
        if let Some(error) = &self.error {
            let dir = Item::new(&self.dir.to_string_lossy());
            status_list.items.push(dir.with_state(ItemState::Failed).with_text(error));
        }
        if !status_list.items.is_empty() {
            lists.push(status_list);
        }
        lists
    }
}

/// Finds the entry for the file `name`, and adds it if it is missing.
fn entry<'a>(entries: &'a mut Vec<Entry>, name: &str) -> &'a mut Entry {
    let at = entries.iter().position(|entry| entry.name == name).unwrap_or_else(|| {
        entries.push(Entry { name: name.to_owned(), kind: None, file: File::new() });
        entries.len() - 1
    });
    &mut entries[at]
}

impl Source for Textfiles {
    fn outline(&self) -> List {
        let mut outline = Self::status_outline();
        outline.every_ms = 1000;
        outline
    }

    fn is_due(&mut self) -> bool {
        self.is_due_at(now_ms())
    }

    fn read(&mut self) -> Vec<List> {
        self.read_at(now_ms())
    }
}

#[cfg(test)]
mod tests;
