//! A read-only copy in memory, in place of a file that cannot be created or migrated now.

use std::path::Path;

use resources_store::{OpenError, lacks_room};
use rusqlite::{Connection, ErrorCode, OpenFlags};

use super::{FORMAT, Unwritten, Users};

impl Users {
    /// Opens the file, or copies one of format 1 that cannot be written.
    pub fn open_or_copy(path: &Path) -> Result<Self, OpenError> {
        Self::open(path).or_else(|error| {
            let is_unwritable = error.lacks_room()
                || matches!(&error, OpenError::Sqlite { source, .. } if is_read_only(source));
            is_unwritable.then(|| Self::of_format_1(path).ok()).flatten().ok_or(error)
        })
    }

    /// No users, in place of a new file at `path` that the disk has no room for.
    pub fn empty(path: &Path) -> rusqlite::Result<Self> {
        Self::finish_copy(Connection::open_in_memory()?, path, FORMAT.versions)
    }

    fn of_format_1(path: &Path) -> rusqlite::Result<Self> {
        // Without the flag to create, as `ATTACH` inherits it.
        let connection = Connection::open_in_memory_with_flags(OpenFlags::SQLITE_OPEN_READ_WRITE)?;
        let (first, later) = FORMAT.versions.split_at(1);
        connection.execute_batch(&first.concat())?;
        connection.execute("ATTACH ?1 AS stored", [path.to_string_lossy()])?;
        connection.execute_batch(
            "BEGIN;
             INSERT INTO main.account SELECT * FROM stored.account;
             INSERT INTO main.session SELECT * FROM stored.session;
             COMMIT;
             DETACH stored",
        )?;
        Self::finish_copy(connection, path, later)
    }

    fn finish_copy(
        connection: Connection,
        path: &Path,
        versions: &[&str],
    ) -> rusqlite::Result<Self> {
        connection.execute_batch(&versions.concat())?;
        // A change would be reported as made, and then be lost.
        connection.pragma_update(None, "query_only", true)?;
        Ok(Self {
            connection,
            path: path.to_owned(),
            unwritten: Unwritten::default(),
            is_copy: true,
        })
    }

    pub const fn is_copy(&self) -> bool {
        self.is_copy
    }

    /// Takes over the sessions that began or ended in the memory of `copy`.
    pub fn take_unwritten(&mut self, copy: &mut Self) {
        self.unwritten = std::mem::take(&mut copy.unwritten);
    }

    /// Whether a write failed because the disk is full, or because this is a copy.
    pub fn cannot_write(&self, error: &rusqlite::Error) -> bool {
        lacks_room(error, &self.path) || (self.is_copy && is_read_only(error))
    }
}

fn is_read_only(error: &rusqlite::Error) -> bool {
    error.sqlite_error_code() == Some(ErrorCode::ReadOnly)
}
