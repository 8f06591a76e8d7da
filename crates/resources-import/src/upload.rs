//! Receives a file that the dashboard uploads in pieces, and converts it.

use std::fs::File;
use std::io::{self, Write as _};

use tempfile::TempDir;

use crate::Converted;

const NAME: &str = "upload";

/// The size limit of a text file, which is parsed in memory.
const MAX_TEXT_BYTES: usize = 2 << 20;

/// An uploaded file. It is kept on disk, because most of an Uptime Kuma database is past results,
/// which are never read. The file is deleted when this is dropped.
#[derive(Debug)]
pub struct Upload {
    file: File,
    directory: TempDir,
    bytes: usize,
}

impl Upload {
    /// The size limit, which the caller must enforce.
    pub const MAX_BYTES: usize = 256 << 20;

    /// Starts an empty upload.
    ///
    /// # Errors
    /// When the temporary directory cannot be written.
    pub fn new() -> io::Result<Self> {
        let directory = crate::private_directory()?;
        Ok(Self { file: File::create_new(directory.path().join(NAME))?, directory, bytes: 0 })
    }

    /// Appends `piece` to the file.
    ///
    /// # Errors
    /// When the temporary directory is full.
    pub fn append(mut self, piece: &[u8]) -> io::Result<Self> {
        self.bytes += piece.len();
        self.file.write_all(piece).map(|()| self)
    }

    /// Converts the file, without reading any other file or environment variable. The entries are
    /// not validated here, as the services parse them when they are saved.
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
