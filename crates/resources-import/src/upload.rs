//! A file that arrives in pieces from the dashboard.

use std::fs::File;
use std::io::{self, Write as _};

use tempfile::TempDir;

use crate::Converted;

const NAME: &str = "upload";

/// A text is parsed in memory.
const MAX_TEXT_BYTES: usize = 2 << 20;

/// It is kept on disk, because most of a database of Uptime Kuma is past results, which are never read.
/// The copy is deleted when this is dropped.
#[derive(Debug)]
pub struct Upload {
    file: File,
    directory: TempDir,
    bytes: usize,
}

impl Upload {
    /// The caller accepts no larger file.
    pub const MAX_BYTES: usize = 256 << 20;

    /// # Errors
    /// When the temporary directory cannot be written.
    pub fn new() -> io::Result<Self> {
        let directory = crate::private_directory()?;
        Ok(Self { file: File::create_new(directory.path().join(NAME))?, directory, bytes: 0 })
    }

    /// # Errors
    /// When the temporary directory is full.
    pub fn append(mut self, piece: &[u8]) -> io::Result<Self> {
        self.bytes += piece.len();
        self.file.write_all(piece).map(|()| self)
    }

    /// Reads no other file and no environment variable. The services parse the entries when they are saved.
    ///
    /// # Errors
    /// When the file has no known format.
    pub fn convert(self) -> Result<Converted, String> {
        let path = self.directory.path().join(NAME);
        if self.bytes > MAX_TEXT_BYTES && !crate::is_database(&path) {
            return Err(
                "the text is larger than 2 MiB; divide it, or use `resources check import`".into(),
            );
        }
        crate::read(&path, None)?.finish(&|_, _, _| Ok(()))
    }
}
