//! A small database that falls back to memory while its file cannot be used, so that its service
//! keeps working on a full or failing disk.

use std::path::Path;
use std::time::{Duration, Instant};

use resources_model::remedy;
use rusqlite::Connection;

use crate::check::{damaged, open_unchanged};
use crate::database::update_tables;
use crate::error::is_disk_failure;
use crate::{
    Database, Disk, Format, Location, OpenError, begin_write, is_damage, is_out_of_space, salvage,
};

/// The pause after a failed attempt to write the state back. Each attempt reads the file, from a
/// disk that may be dying.
const RETRY_EVERY: Duration = Duration::from_secs(20);

/// Why a [`State`] is in memory instead of its file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FallbackReason {
    /// The disk is full. The state is written back once there is free space.
    DiskFull,
    /// The disk is read-only or failing. The state is written back once the disk works, provided
    /// that all of it could be read. The message names the file, the error and the remedy.
    Unwritable(String),
    /// The file is damaged, and is not written any more. The message names the file and the remedy.
    Damaged(String),
}

impl FallbackReason {
    fn unwritable(error: &OpenError) -> Self {
        let remedy = "check that disk and the kernel's log, and then restart the hub";
        Self::Unwritable(remedy::join(&error.to_string(), remedy))
    }
}

/// The state of a service that must keep working whatever happens to its disk.
#[derive(Debug)]
pub struct State {
    connection: Connection,
    /// Declared after the connection, which must be dropped first. `None` until the file has been
    /// opened once.
    database: Option<Database>,
    location: Location,
    format: &'static Format,
    /// The tables that are too large to copy into memory. During a fallback they begin empty, and
    /// the rows that they get meanwhile are later added to the file.
    large: &'static [&'static str],
    /// Why the state is in memory; `None` while the file is used.
    displaced: Option<FallbackReason>,
    /// Whether all rows of the file could be copied into memory, apart from the `large` tables.
    /// Writing the state back replaces the file's rows, so an incomplete copy must not be written
    /// back.
    is_complete: bool,
    /// When to try the file again; `None` before the first attempt.
    retry_at: Option<Instant>,
}

impl State {
    /// Opens the database and reads it with `restore`. When its content is damaged, `restore` is
    /// called again with an empty database. `large` names the tables that are too large to copy
    /// into memory during a fallback.
    ///
    /// # Errors
    /// See [`OpenError`]. Damage and a full or failing disk are not errors: the state is then kept
    /// in memory.
    pub fn open<T>(
        location: &Location,
        format: &'static Format,
        large: &'static [&'static str],
        mut restore: impl FnMut(&Connection) -> rusqlite::Result<T>,
    ) -> Result<(Self, T), OpenError> {
        let failed = |error| OpenError::of(location.clone(), error);
        let new = |connection, database| {
            let location = location.clone();
            Self {
                connection,
                database,
                location,
                format,
                large,
                displaced: None,
                is_complete: true,
                retry_at: None,
            }
        };
        let opened = match (Database::open(location, format), location) {
            (Ok((database, connection)), _) => Ok(new(connection, Some(database))),
            // Fall back after a disk failure only if the file exists. A read-only directory without
            // the file is a configuration error, not a failing disk.
            (Err(error), Location::File(path))
                if error.is_out_of_space() || (error.is_disk_failure() && path.is_file()) =>
            {
                let file = open_without_writing(path, format);
                let (memory, is_complete) =
                    in_memory(file.as_ref(), format, large).map_err(failed)?;
                let mut state = new(memory, None);
                if error.is_out_of_space() {
                    state.displace(FallbackReason::DiskFull);
                } else {
                    state.is_complete = is_complete;
                    state.displace(FallbackReason::unwritable(&error));
                }
                Ok(state)
            }
            (Err(error), _) => Err(error),
        };
        let restored = opened.and_then(|state| {
            let restored = restore(&state.connection).map_err(failed)?;
            Ok((state, restored))
        });
        let Err(damage @ OpenError::Damaged { .. }) = restored else { return restored };
        let mut state = new(in_memory(None, format, large).map_err(failed)?.0, None);
        state.displace(FallbackReason::Damaged(damage.to_string()));
        let restored = restore(&state.connection).map_err(failed)?;
        Ok((state, restored))
    }

    /// The connection, for reading.
    pub const fn connection(&self) -> &Connection {
        &self.connection
    }

    /// Why the state is in memory instead of its file; `None` while the file is used.
    pub const fn fallback_reason(&self) -> Option<&FallbackReason> {
        self.displaced.as_ref()
    }

    /// Calls `work`, which writes one transaction. When the disk is full or failing, or the file is
    /// damaged, moves the state into memory and calls `work` again.
    ///
    /// # Errors
    /// Any other error of `work`.
    pub fn write<T>(
        &mut self,
        mut work: impl FnMut(&mut Connection) -> rusqlite::Result<T>,
    ) -> rusqlite::Result<T> {
        let (error, path) = match (work(&mut self.connection), &self.location, &self.displaced) {
            (Err(error), Location::File(path), None) => (error, path),
            (written, ..) => return written,
        };
        let cause = if is_damage(&error) {
            FallbackReason::Damaged(damaged(path, error.to_string()).to_string())
        } else if is_out_of_space(&error, path) {
            FallbackReason::DiskFull
        } else if is_disk_failure(&error) {
            FallbackReason::unwritable(&OpenError::of(self.location.clone(), error))
        } else {
            return Err(error);
        };
        let (memory, is_complete) = in_memory(Some(&self.connection), self.format, self.large)?;
        (self.connection, self.is_complete) =
            (memory, is_complete || cause == FallbackReason::DiskFull);
        self.displace(cause);
        work(&mut self.connection)
    }

    /// Records and logs that the state is now kept in memory.
    fn displace(&mut self, cause: FallbackReason) {
        match &cause {
            FallbackReason::DiskFull => tracing::error!(
                "the disk of {} is full; this state is kept in memory until there is free space",
                self.location
            ),
            FallbackReason::Unwritable(cause) | FallbackReason::Damaged(cause) => {
                tracing::error!("{cause}. Until then this state is kept in memory");
            }
        }
        self.displaced = Some(cause);
    }

    /// Writes the state back once its disk accepts it again. Call this every few seconds.
    pub fn return_to_file(&mut self, now: Instant) {
        let (
            Some(FallbackReason::DiskFull | FallbackReason::Unwritable(_)),
            Location::File(path),
            true,
        ) = (&self.displaced, &self.location, self.is_complete)
        else {
            return;
        };
        if Some(now) < self.retry_at || Disk::of(path, 0).is_some_and(|disk| disk.is_full()) {
            return;
        }
        self.retry_at = Some(now + RETRY_EVERY);
        match self.write_back() {
            Ok(connection) => {
                (self.connection, self.displaced) = (connection, None);
                tracing::info!(
                    "the disk accepts writes again, and {} is up to date",
                    self.location
                );
            }
            Err(damage @ OpenError::Damaged { .. }) => {
                self.displace(FallbackReason::Damaged(damage.to_string()));
            }
            Err(error) => tracing::debug!(%error, "the state stays in memory"),
        }
    }

    fn write_back(&mut self) -> Result<Connection, OpenError> {
        let failed = |error| OpenError::of(self.location.clone(), error);
        let mut file = if let Some(database) = &self.database {
            database.open_writer().map_err(failed)?
        } else {
            let (database, connection) = Database::open(&self.location, self.format)?;
            self.database = Some(database);
            connection
        };
        let mut replace = || {
            file.pragma_update(None, "synchronous", "FULL")?;
            let transaction = begin_write(&mut file)?;
            for table in salvage::tables(&self.connection)? {
                if !self.large.contains(&table.as_str()) {
                    transaction.execute(&format!("DELETE FROM {table}"), [])?;
                }
                salvage::copy(&self.connection, &transaction, &table)?;
            }
            transaction.commit()
        };
        replace().map_err(failed)?;
        Ok(file)
    }
}

/// Opens a file for reading on a disk that accepts no writes, where SQLite cannot create the index
/// file of the write-ahead log. Returns `None` if that fails, or if a newer version wrote the file.
fn open_without_writing(path: &Path, format: &Format) -> Option<Connection> {
    let connection = open_unchanged(path).ok()?;
    // In this mode SQLite keeps that index in memory.
    connection.pragma_update(None, "locking_mode", "EXCLUSIVE").ok()?;
    let version: u32 =
        connection.pragma_query_value(None, "user_version", |row| row.get(0)).ok()?;
    (version <= format.version()).then_some(connection)
}

/// Copies the readable rows of `file` into an in-memory database, except those of the `large`
/// tables. Also returns whether all rows were readable.
fn in_memory(
    file: Option<&Connection>,
    format: &Format,
    large: &[&str],
) -> rusqlite::Result<(Connection, bool)> {
    let (mut memory, mut is_complete) = (Connection::open_in_memory()?, file.is_some());
    memory.pragma_update(None, "temp_store", "MEMORY")?;
    update_tables(&memory, format)?;
    if let Some(file) = file {
        let transaction = memory.transaction()?;
        for table in salvage::tables(&transaction)? {
            if !large.contains(&table.as_str()) {
                is_complete &= salvage::copy(file, &transaction, &table)?.gaps.is_empty();
            }
        }
        transaction.commit()?;
    }
    Ok((memory, is_complete))
}

#[cfg(test)]
mod tests;
