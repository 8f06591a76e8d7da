//! Opens a database that several processes use at the same time, such as the users file. SQLite's
//! own locks serialise their changes.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::Path;
use std::time::Duration;

use resources_service::private;
use rusqlite::{Connection, ErrorCode, OpenFlags};

use crate::check::{check_pages, damaged};
use crate::database::{begin_write, restrict_files};
use crate::{Location, OpenError};

/// How long to wait for another process. A writer blocks all others while it syncs its change to
/// disk, which takes seconds on a busy host.
const BUSY_TIMEOUT: Duration = Duration::from_secs(10);

/// The schema of a database that several processes use.
#[derive(Debug)]
pub struct SharedFormat {
    /// SQLite's `application_id`, which identifies such files in their header.
    pub application_id: u32,
    /// The migration script of each schema version, beginning with version 1.
    pub versions: &'static [&'static str],
}

/// Opens a database without locking other processes out. Creates the file and its directory if they
/// are missing, and migrates an older schema. Only the owner of a new file may read it. When root
/// creates the file, it is given to the owner of its directory.
///
/// There is no write-ahead log: each commit changes the file itself, so a watch on the file sees
/// it. Do not open the file by other means while this process has a connection to it. On POSIX
/// systems, closing that other handle would release SQLite's locks.
///
/// # Errors
/// See [`OpenError`].
pub fn open_shared(path: &Path, format: &SharedFormat) -> Result<Connection, OpenError> {
    create(path).map_err(|source| OpenError::Io { path: path.to_owned(), source })?;
    let not_opened = |source: rusqlite::Error| match source.sqlite_error_code() {
        Some(ErrorCode::NotADatabase) => {
            OpenError::Foreign { path: path.to_owned(), reason: OpenError::NO_DATABASE }
        }
        _ => OpenError::of(Location::File(path.to_owned()), source),
    };
    let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let mut connection = Connection::open_with_flags(path, flags).map_err(not_opened)?;
    connection.busy_timeout(BUSY_TIMEOUT).map_err(not_opened)?;
    let header = Header::read(&connection).map_err(not_opened)?;
    header.check(path, format)?;
    restrict_files(path);
    if let Some(damage) = check_pages(&connection, "quick_check").map_err(not_opened)? {
        return Err(damaged(path, damage));
    }
    update_tables(&mut connection, format).map_err(not_opened)?;
    connection.pragma_update(None, "foreign_keys", true).map_err(not_opened)?;
    Ok(connection)
}

/// The fields of a file's header that identify its format.
struct Header {
    application_id: u32,
    version: u32,
    is_empty: bool,
}

impl Header {
    fn read(connection: &Connection) -> rusqlite::Result<Self> {
        // Read in one transaction, because another process may create the tables meanwhile.
        let transaction = connection.unchecked_transaction()?;
        let number = |name| transaction.pragma_query_value(None, name, |row| row.get(0));
        let tables = "SELECT count(*) FROM sqlite_schema";
        let tables: u32 = transaction.query_row(tables, [], |row| row.get(0))?;
        Ok(Self {
            application_id: number("application_id")?,
            version: number("user_version")?,
            is_empty: tables == 0,
        })
    }

    fn check(&self, path: &Path, format: &SharedFormat) -> Result<(), OpenError> {
        let known = u32::try_from(format.versions.len()).unwrap_or(u32::MAX);
        if !self.is_empty && self.application_id != format.application_id {
            let reason = "it is a database of another program";
            return Err(OpenError::Foreign { path: path.to_owned(), reason });
        }
        if self.version > known {
            let path = path.to_owned();
            return Err(OpenError::Newer { path, found: self.version, known });
        }
        Ok(())
    }
}

fn version(connection: &Connection) -> rusqlite::Result<usize> {
    connection.pragma_query_value(None, "user_version", |row| row.get(0))
}

fn update_tables(connection: &mut Connection, format: &SharedFormat) -> rusqlite::Result<()> {
    let newest = format.versions.len();
    if version(connection)? >= newest {
        return Ok(());
    }
    let transaction = begin_write(connection)?;
    // Read the version again: another process may have migrated the file meanwhile.
    let missing = format.versions.get(version(&transaction)?..).unwrap_or_default();
    if !missing.is_empty() {
        transaction.execute_batch(&missing.concat())?;
        transaction.pragma_update(None, "application_id", format.application_id)?;
        transaction.pragma_update(None, "user_version", newest)?;
    }
    transaction.commit()
}

/// Creates an empty file and its directory, unless the file exists.
fn create(path: &Path) -> io::Result<()> {
    if let Some(dir) = path.parent().filter(|dir| !dir.as_os_str().is_empty()) {
        private::create_dir(dir)?;
    }
    match private::options().write(true).create_new(true).open(path) {
        Ok(file) => give_to_directory_owner(&file, path),
        Err(error) if error.kind() == ErrorKind::AlreadyExists => Ok(()),
        Err(error) => Err(error),
    }
}

/// A file that root creates for a service must belong to the service's user. The owner is changed
/// through the open file and not by path, because that user could replace the path by a symbolic
/// link meanwhile.
#[cfg(unix)]
fn give_to_directory_owner(file: &File, path: &Path) -> io::Result<()> {
    use std::os::unix::fs::{MetadataExt as _, fchown};

    let dir = path.parent().filter(|dir| !dir.as_os_str().is_empty());
    let dir = fs::metadata(dir.unwrap_or(Path::new(".")))?;
    let is_roots = file.metadata()?.uid() == 0;
    if is_roots && dir.uid() != 0 {
        fchown(file, Some(dir.uid()), Some(dir.gid()))?;
    }
    Ok(())
}

#[cfg(not(unix))]
fn give_to_directory_owner(_: &File, _: &Path) -> io::Result<()> {
    Ok(())
}

#[cfg(test)]
mod tests;
