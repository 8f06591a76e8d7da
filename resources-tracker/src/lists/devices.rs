//! Reads the files of devices on another thread, so that a device that hangs, such as one fan
//! controller, does not block the reading of the others.

use std::path::{Path, PathBuf};
use std::time::Instant;

use super::read_error::ReadError;
use crate::collect::background::Background;

type Text = Result<String, ReadError>;

/// The threads of one collector. None is started before a device is read.
#[derive(Debug, Default)]
pub(super) struct Devices {
    free: Option<Background<PathBuf, Text>>,
    /// The directory of each device that hangs, and the one thread that waits for it.
    hung: Vec<(PathBuf, Background<PathBuf, Text>)>,
}

impl Devices {
    /// Reads `path` with `text`. While a file hangs, all files in its directory fail immediately.
    pub(super) fn read(&mut self, path: &Path, text: fn(&Path) -> Text) -> Text {
        self.hung.retain_mut(|(_, thread)| thread.response(Instant::now()).is_none());
        if let Some((dir, _)) = self.hung.iter().find(|(dir, _)| path.starts_with(dir)) {
            return Err(ReadError::Hangs(dir.clone()));
        }
        let start = || Background::start("device-reader", move |path: PathBuf| text(&path)).ok();
        let Some(mut thread) = self.free.take().or_else(start) else { return text(path) };
        if let Some(read) = thread.call(path.to_owned()) {
            self.free = Some(thread);
            return read;
        }
        let dir = path.parent().unwrap_or(path);
        self.hung.push((dir.to_owned(), thread));
        Err(ReadError::Hangs(dir.to_owned()))
    }
}
