//! Names where a database is stored: in a file or in memory.

use std::fmt;
use std::path::PathBuf;

/// Where a service stores its data.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Location {
    /// In this file. The file and its directory are created if they are missing.
    File(PathBuf),
    /// In the memory of this process, up to 512 MiB. The data is lost when the process ends.
    Memory,
}

impl Location {
    /// The file; `None` for memory.
    #[must_use]
    pub fn file(&self) -> Option<&std::path::Path> {
        match self {
            Self::File(file) => Some(file),
            Self::Memory => None,
        }
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::File(path) => write!(f, "{}", path.display()),
            Self::Memory => f.write_str("memory"),
        }
    }
}
