//! Tracks one script's file over time: which of its readings is reported, and when that becomes
//! stale. A reading that may be a partial write is held back for a grace period.

use std::fs::Metadata;
use std::io;
use std::path::Path;
use std::time::Duration;

use resources_model::contract::List;

use super::content::{Content, Format, RESEND};
use crate::exposition::SeriesSet;
use crate::regular_file::{modified_ms, read};

/// The size limit of a file. A sample's message cannot carry more.
const MAX_BYTES: u64 = 256 * 1024;

/// How long a file may be invalid, lack items or be missing before that is reported. A script may
/// be between two of its writes.
pub(super) const GRACE_MS: u64 = 5_000;

/// The grace period for a new file while its script still has it open.
const FIRST_RUN_MS: u64 = 3_600_000;

/// Two writes that are closer than this belong to one run of a script, and give no rate.
const MIN_RUN_MS: u64 = 500;

/// The last event for a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[cfg_attr(not(target_os = "linux"), allow(dead_code, reason = "only Linux has events"))]
pub(super) enum Change {
    /// A program is writing the file, and has not closed it.
    Opened,
    /// The file was closed or removed.
    Closed,
    /// Another file was renamed to this name, so the content is complete.
    Replaced,
    /// The file's time, owner or mode has changed.
    Touched,
}

/// The result of reading the file with a given name.
#[derive(Debug)]
#[expect(clippy::large_enum_variant, reason = "nearly every file has content")]
pub(super) enum FileReading {
    Content {
        content: Content,
        written_ms: u64,
    },
    /// The file is unusable. `reason` has the cause and the remedy.
    Invalid {
        reason: String,
        written_ms: u64,
    },
    Missing,
}

/// The state of one file in the scripts' directory.
#[derive(Debug)]
pub(super) struct File {
    /// The reading that is reported.
    shown: FileReading,
    /// A newer reading that may be a partial write, and the time since which the file has looked
    /// incomplete.
    unconfirmed: Option<(FileReading, u64)>,
    /// The series from the run before the reported one, and their time. Rates need them.
    before: Option<(SeriesSet, u64)>,
    last_change: Change,
    /// The modification time and size at the last reading; `None` after an event.
    stamp: Option<(u64, u64)>,
}

impl File {
    pub(super) const fn new() -> Self {
        Self {
            shown: FileReading::Missing,
            unconfirmed: None,
            before: None,
            last_change: Change::Closed,
            stamp: None,
        }
    }

    pub(super) fn record_change(&mut self, change: Change) {
        self.stamp = None;
        if change != Change::Touched {
            self.last_change = change;
        }
    }

    /// Reads the file at `path`, unless it is unchanged.
    pub(super) fn refresh(&mut self, path: &Path, kind: &str, format: Format, now_ms: u64) {
        let stamp = |file: &Metadata| (modified_ms(file), file.len());
        let listed = path.symlink_metadata();
        if self.stamp.is_some() && self.stamp == listed.as_ref().ok().map(stamp) {
            return;
        }
        self.stamp = listed.as_ref().ok().map(stamp);
        // A time in the future must not keep a file fresh.
        let written_ms = self.stamp.map_or(now_ms, |(modified_ms, _)| modified_ms.min(now_ms));
        let found = match listed.and_then(|file| read(path, &file, MAX_BYTES)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => FileReading::Missing,
            Err(error) => {
                self.record_change(Change::Closed);
                FileReading::Invalid { reason: unreadable(&error, "644"), written_ms }
            }
            Ok(bytes) => match Content::parse(kind, format, bytes) {
                Ok(content) => FileReading::Content { content, written_ms },
                Err(reason) => FileReading::Invalid { reason, written_ms },
            },
        };
        self.accept(found, now_ms);
    }

    /// Takes a reading that the caller has made, instead of calling [`refresh`](Self::refresh).
    pub(super) fn set(&mut self, found: FileReading, now_ms: u64) {
        self.record_change(Change::Closed);
        self.accept(found, now_ms);
    }

    /// Reports `found` immediately if it looks complete, and otherwise holds it back as
    /// `unconfirmed`. It looks incomplete if the file is invalid or missing, or was rewritten in
    /// place and has lost items.
    fn accept(&mut self, found: FileReading, now_ms: u64) {
        let (is_whole, since_ms) = match (&found, &self.shown) {
            (
                FileReading::Content { content, written_ms },
                FileReading::Content { content: shown, .. },
            ) => {
                let has = |name: &str| content.list.items.iter().any(|item| *item.name == *name);
                let has_all = || shown.list.items.iter().all(|item| has(&item.name));
                (self.last_change == Change::Replaced || has_all(), *written_ms)
            }
            (FileReading::Content { .. }, _) | (FileReading::Missing, FileReading::Missing) => {
                (true, now_ms)
            }
            (FileReading::Invalid { written_ms, .. }, _) => (false, *written_ms),
            (FileReading::Missing, _) => (false, now_ms),
        };
        let since_ms = self.unconfirmed.take().map_or(since_ms, |(_, since_ms)| since_ms);
        if is_whole {
            self.show(found);
        } else {
            self.unconfirmed = Some((found, since_ms));
        }
    }

    /// Reports an unconfirmed reading once it has lasted for `grace_ms`. While a slow script has
    /// the file open, the previous reading stays until it is stale.
    pub(super) fn settle(&mut self, now_ms: u64, mut grace_ms: u64) {
        let Some((found, mut since_ms)) = self.unconfirmed.take() else { return };
        if self.last_change == Change::Opened {
            match self.content(now_ms) {
                Some(Ok(_)) => since_ms = now_ms,
                None => grace_ms = FIRST_RUN_MS,
                Some(Err(_)) => {}
            }
        }
        // Take the absolute difference, because the clock may have been set back.
        if now_ms.abs_diff(since_ms) >= grace_ms {
            self.show(found);
        } else {
            self.unconfirmed = Some((found, since_ms));
        }
    }

    fn show(&mut self, found: FileReading) {
        match (std::mem::replace(&mut self.shown, found), &mut self.shown) {
            (
                FileReading::Content { content: old, written_ms: old_ms },
                FileReading::Content {
                    content: Content { list, series: Some(series), .. },
                    written_ms,
                },
            ) => {
                if written_ms.abs_diff(old_ms) >= MIN_RUN_MS {
                    self.before = old.series.map(|series| (series, old_ms));
                }
                let before = self.before.as_ref().and_then(|(series, before_ms)| {
                    Some((series, Duration::from_millis(written_ms.checked_sub(*before_ms)?)))
                });
                list.items.clear();
                series.fill(list, before);
            }
            _ => self.before = None,
        }
    }

    pub(super) const fn is_unconfirmed(&self) -> bool {
        self.unconfirmed.is_some()
    }

    pub(super) const fn is_gone(&self) -> bool {
        matches!((&self.shown, &self.unconfirmed), (FileReading::Missing, None))
    }

    /// The content to report, or the reason why it is unknown; `None` if there is nothing to report.
    /// A script's file is stale, and its list unknown, once it is more than three periods old.
    pub(super) fn content(&self, now_ms: u64) -> Option<Result<&Content, String>> {
        match &self.shown {
            FileReading::Content { content, written_ms } => {
                let age = Duration::from_millis(now_ms.saturating_sub(*written_ms));
                Some(if age <= content.period.saturating_mul(3) {
                    Ok(content)
                } else {
                    Err(format!(
                        "it is stale, older than three periods of {}; check its script, or state \
                         the period in the file, as in `# every 1d` or \"every\": \"1d\"",
                        content.period_text
                    ))
                })
            }
            FileReading::Invalid { reason, .. } => Some(Err(reason.clone())),
            FileReading::Missing => None,
        }
    }

    /// Builds the list of `kind` with the error `reason`. A stale list keeps its title.
    pub(super) fn unknown_list(&self, kind: &str, reason: &str) -> List {
        let mut list = List::new(kind, RESEND.as_millis() as u64);
        if let FileReading::Content { content, .. } = &self.shown {
            list.title.clone_from(&content.list.title);
        }
        list.with_error(reason)
    }
}

/// Explains why a file or the directory cannot be read. `mode` is the `chmod` mode that would fix
/// it.
pub(super) fn unreadable(error: &io::Error, mode: &str) -> String {
    match error.kind() {
        io::ErrorKind::PermissionDenied => {
            format!("the tracker's user may not read it; allow that, such as with `chmod {mode}`")
        }
        io::ErrorKind::Other => error.to_string(),
        _ => format!("it cannot be read: {error}"),
    }
}
