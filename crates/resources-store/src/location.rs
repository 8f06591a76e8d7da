//! Where a database is.

use std::fmt;
use std::path::PathBuf;

/// Where a service stores its data.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Location {
    /// In this file. The file and its folder are created when they do not exist.
    File(PathBuf),
    /// In the memory of this process, up to 512 MiB. It is lost when the process ends.
    Memory,
}

impl Location {
    /// Its file; `None` in memory.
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
