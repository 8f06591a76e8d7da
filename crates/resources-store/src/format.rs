//! Describes one kind of database: its schema, with all migrations, and its SQLite settings.

/// The schema and the SQLite settings of one kind of database.
#[derive(Debug)]
pub struct Format {
    /// The kind of program that uses such files, as in "another observer uses it".
    pub program: &'static str,
    /// SQLite's `application_id`, which identifies such files in their header.
    pub application_id: u32,
    /// The migration script of each schema version, beginning with version 1. An empty script marks
    /// an obsolete version, whose tables the next script drops.
    pub versions: &'static [&'static str],
    /// The size of a page.
    pub page_bytes: u32,
    /// The size of the page cache of a connection that writes.
    pub cache_bytes: u32,
    /// The write-ahead log is checkpointed at this size, and truncated to it.
    pub log_bytes: u32,
}

impl Format {
    /// The newest schema version.
    pub(crate) fn version(&self) -> u32 {
        u32::try_from(self.versions.len()).unwrap_or(u32::MAX)
    }
}
