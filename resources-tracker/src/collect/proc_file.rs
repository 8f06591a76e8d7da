//! Reads a file in `/proc` repeatedly and cheaply: the file stays open, and one buffer is reused.
//!
//! In a container, such a file may be served by another program, such as lxcfs. The open file
//! becomes invalid when that program restarts, so the file is opened again after an error.

use std::borrow::Cow;
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::PathBuf;

/// How much the buffer grows at a time, in bytes.
const STEP_BYTES: usize = 4096;

/// The kernel fills up to a page with whole lines for each read. If the lines are short, a read
/// that returns less than this has therefore reached the end of the file.
const SHORT_BYTES: usize = 3072;

/// One file of `/proc`.
#[derive(Debug)]
pub(super) struct ProcFile {
    path: PathBuf,
    file: Option<File>,
    buffer: Vec<u8>,
    has_short_lines: bool,
    missing_logged: bool,
}

impl ProcFile {
    /// The file at `path`, which is opened at the first reading.
    pub(super) fn new(path: impl Into<PathBuf>) -> Self {
        Self {
            path: path.into(),
            file: None,
            buffer: Vec::new(),
            has_short_lines: false,
            missing_logged: false,
        }
    }

    /// A file that the kernel generates in one piece, or in lines shorter than 1 KiB. One system
    /// call is usually enough to read it.
    pub(super) fn with_short_lines(path: impl Into<PathBuf>) -> Self {
        let mut file = Self::new(path);
        file.has_short_lines = true;
        file
    }

    /// Returns the open file, opening it first if necessary.
    pub(super) fn open(&mut self) -> io::Result<&File> {
        Ok(match &mut self.file {
            Some(file) => file,
            none => none.insert(File::open(&self.path)?),
        })
    }

    /// The current contents, never empty.
    pub(super) fn bytes(&mut self) -> io::Result<&[u8]> {
        let was_open = self.file.is_some();
        let mut length = self.read();
        if length.is_err() && was_open {
            self.file = None;
            length = self.read();
        }
        if length.is_err() {
            self.file = None;
        }
        Ok(&self.buffer[..length?])
    }

    /// Reads the file into the buffer and returns its length.
    fn read(&mut self) -> io::Result<usize> {
        let file = match &mut self.file {
            Some(file) => file,
            none => none.insert(File::open(&self.path)?),
        };
        let mut length = 0;
        // Reading at offset 0 makes the kernel generate new text. In general only an empty read
        // marks the end, because a short read may mean that the next line did not fit.
        loop {
            if self.buffer.len() < length + STEP_BYTES {
                self.buffer.resize(length + STEP_BYTES, 0);
            }
            match file.read_at(&mut self.buffer[length..], length as u64) {
                Ok(0) if length == 0 => return Err(io::ErrorKind::UnexpectedEof.into()),
                Ok(0) => return Ok(length),
                Ok(count) if self.has_short_lines && count < SHORT_BYTES => {
                    return Ok(length + count);
                }
                Ok(count) => length += count,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(error),
            }
        }
    }

    /// The current contents as text.
    pub(super) fn text(&mut self) -> io::Result<Cow<'_, str>> {
        self.bytes().map(super::text)
    }

    /// Parses the current contents. The first time that reading or parsing fails, logs that samples
    /// lack the metric `name`.
    pub(super) fn parse_or_warn<T>(
        &mut self,
        name: &str,
        parse: impl FnOnce(&str) -> Option<T>,
    ) -> Option<T> {
        let nothing = || io::Error::other("it has no numbers");
        let parsed = self.text().and_then(|text| parse(&text).ok_or_else(nothing));
        if let Err(error) = &parsed
            && !std::mem::replace(&mut self.missing_logged, true)
        {
            let path = &*self.path.to_string_lossy();
            tracing::warn!(path, %error, "samples lack {name} until {path} can be read: {error}");
        }
        parsed.ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_reading_has_the_whole_file() {
        // This file is larger than one step on every host.
        let mut file = ProcFile::new("/proc/self/smaps");
        for _ in 0..2 {
            let text = file.text().unwrap().into_owned();
            assert!(text.len() > STEP_BYTES, "{} bytes", text.len());
            assert!(text.ends_with('\n'));
        }
    }

    #[test]
    fn a_file_of_short_lines_is_whole_also_when_it_has_several_pages() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let mut read = ProcFile::with_short_lines(file.path());
        for bytes in [10, SHORT_BYTES, STEP_BYTES, 3 * STEP_BYTES + 1, 10] {
            std::fs::write(file.path(), vec![b'\n'; bytes]).unwrap();
            assert_eq!(read.bytes().unwrap().len(), bytes);
        }
    }

    #[test]
    fn a_file_that_fails_is_opened_again() {
        let mut file = ProcFile::new("/proc/self/stat");
        let text = file.text().unwrap().into_owned();
        // A directory can be opened, but not read.
        file.file = Some(File::open("/proc").unwrap());
        assert!(file.text().unwrap().starts_with(text.split(' ').next().unwrap()));
        // An empty file is treated like an invalid one.
        file.file = Some(File::open("/dev/null").unwrap());
        assert!(file.text().is_ok());
    }

    #[test]
    fn a_missing_file_is_an_error_each_time() {
        let mut file = ProcFile::new("/proc/no-such-file");
        assert!(file.bytes().is_err());
        assert!(file.bytes().is_err());
    }

    #[test]
    fn missing_values_are_logged_once() {
        for mut file in [ProcFile::new("/proc/no-such-file"), ProcFile::new("/proc/self/stat")] {
            assert!(!file.missing_logged);
            assert_eq!(file.parse_or_warn("x", |_| None::<u8>), None);
            assert!(file.missing_logged);
        }
        let mut file = ProcFile::new("/proc/self/stat");
        assert_eq!(file.parse_or_warn("x", |text| Some(text.is_empty())), Some(false));
        assert!(!file.missing_logged);
    }
}
