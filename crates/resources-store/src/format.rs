//! The tables of one kind of database.

/// The tables of one kind of database, and how it is written.
#[derive(Debug)]
pub struct Format {
    /// The kind of program that uses such files, as in "another observer uses it".
    pub program: &'static str,
    /// Identifies such files, in their header.
    pub application_id: u32,
    /// SQL that makes each version of the tables of the one before it; the first is version 1. One
    /// that is empty was replaced: the next script drops its tables.
    pub versions: &'static [&'static str],
    /// Size of a page.
    pub page_bytes: u32,
    /// Memory for the pages of a connection that writes.
    pub cache_bytes: u32,
    /// The write-ahead log is written back at this size, and cut to it.
    pub log_bytes: u32,
}

impl Format {
    /// The newest version of the tables.
    pub(crate) fn version(&self) -> u32 {
        u32::try_from(self.versions.len()).unwrap_or(u32::MAX)
    }
}
