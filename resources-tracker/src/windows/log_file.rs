//! Writes the Windows service's log to a file of limited size, and keeps one rotated file.

use std::fs::{self, File};
use std::io::{BufRead as _, BufReader, Read, Write as _};
use std::path::PathBuf;

const MAX_FILE_BYTES: u64 = 1 << 20;
const MAX_LINE_BYTES: u64 = 1 << 16;

pub(super) struct LogFile(pub(super) PathBuf);

impl LogFile {
    /// Appends all lines of `source`, until it ends.
    pub(super) fn copy(&self, source: impl Read) {
        let (mut source, mut line) = (BufReader::new(source), Vec::new());
        while matches!(source.by_ref().take(MAX_LINE_BYTES).read_until(b'\n', &mut line), Ok(1..)) {
            self.append(&line);
            line.clear();
        }
    }

    /// Errors are ignored, as a full disk must not stop the tracker.
    pub(super) fn append(&self, line: &[u8]) {
        let is_full = self.0.metadata().is_ok_and(|file| file.len() >= MAX_FILE_BYTES);
        // Windows cannot rename a file that a viewer has open, so fall back to truncating it.
        if is_full
            && fs::rename(&self.0, self.0.with_extension("old.log")).is_err()
            && File::create(&self.0).is_err()
        {
            return;
        }
        let file = File::options().create(true).append(true).open(&self.0);
        file.and_then(|mut file| file.write_all(line)).ok();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_log_keeps_its_newest_lines_in_two_files() {
        let directory = tempfile::tempdir().unwrap();
        let log = LogFile(directory.path().join("tracker.log"));
        log.copy(("x".repeat(3 << 20) + "last\n").as_bytes());
        assert_eq!(fs::read_to_string(&log.0).unwrap(), "last\n");
        let older = directory.path().join("tracker.old.log");
        assert_eq!(older.metadata().unwrap().len(), MAX_FILE_BYTES);
        assert_eq!(directory.path().read_dir().unwrap().count(), 2);
    }
}
