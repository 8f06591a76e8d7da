//! Finds damage in a database file, and replaces the file by a new one with the rows that can still
//! be read. `resources repair` uses this module.

use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use resources_service::{atomic_file, private};
use rusqlite::config::DbConfig;
use rusqlite::{Connection, OpenFlags};

use crate::check::{check_pages, find_damage, with_suffix};
use crate::database::{COMPANIONS, lock, lock_path, update_tables};
use crate::disk::size;
pub use crate::salvage::{Gap, Key, SalvagedTable};
use crate::{Disk, Format, Location, OpenError, salvage};

/// How long reading a file waits for a service that writes to it.
const BUSY_TIMEOUT: Duration = Duration::from_secs(10);

/// How one kind of database is repaired.
#[derive(Debug)]
pub struct DatabaseKind {
    /// What the database holds, such as `history`.
    pub name: &'static str,
    /// The database's schema.
    pub format: &'static Format,
    /// The tables whose readable rows are copied to the new file; `None` for all. Leave out a table
    /// that would be useless with rows missing. It then begins empty.
    pub tables: Option<&'static [&'static str]>,
    /// Reads everything that the service reads when it starts, to find values that cannot be
    /// decoded.
    pub read: fn(&Connection) -> rusqlite::Result<()>,
    /// Makes the saved rows consistent, and returns the report of what was saved and lost. It gets
    /// the new database first, and the damaged one second.
    pub finish: fn(&Connection, &Connection, &[SalvagedTable]) -> rusqlite::Result<Vec<String>>,
}

/// The outcome of a repair.
#[derive(Debug)]
pub struct Repaired {
    /// Where the damaged file is now.
    pub kept: PathBuf,
    /// What was saved and what is lost, in sentences.
    pub report: Vec<String>,
}

impl DatabaseKind {
    /// Whether the header of the file at `path` has the application id of this kind.
    pub fn is_kind_of(&self, path: &Path) -> bool {
        let mut header = [0; 72];
        let read = File::open(path).and_then(|mut file| file.read_exact(&mut header));
        read.is_ok() && header[68..] == self.format.application_id.to_be_bytes()
    }

    /// Reads the whole file, also while its service runs, and returns the first damage in it.
    ///
    /// # Errors
    /// When the file cannot be examined, because permissions or disk space are lacking, or because
    /// a newer version wrote it.
    pub fn examine(&self, path: &Path) -> Result<Option<String>, OpenError> {
        let failed = |error| OpenError::of(Location::File(path.to_owned()), error);
        let found = open(path).map_err(failed).and_then(|connection| {
            let found = version(&connection).map_err(failed)?;
            let known = self.format.version();
            if found > known {
                return Err(OpenError::Newer { path: path.to_owned(), found, known });
            }
            let mut damage = find_damage(&connection, self.format).map_err(failed)?;
            if damage.is_none() {
                damage = check_pages(&connection, "integrity_check").map_err(failed)?;
            }
            if damage.is_none() && found == known {
                (self.read)(&connection).map_err(failed)?;
            }
            Ok(damage)
        });
        match found {
            Err(OpenError::Damaged { reason, .. }) => Ok(Some(reason)),
            // A generic SQLite error means that SQLite cannot make sense of the schema, which is
            // damage too.
            Err(OpenError::Sqlite { source, .. })
                if matches!(
                    source.sqlite_error_code(),
                    None | Some(rusqlite::ErrorCode::Unknown)
                ) =>
            {
                Ok(Some(source.to_string()))
            }
            found => found,
        }
    }

    /// Replaces the file by a new one with its readable rows, and keeps the damaged file as
    /// `<path>.damaged-<label>`.
    ///
    /// # Errors
    /// When its service is running, or there is no space for the new file. The file is then
    /// unchanged.
    pub fn repair(&self, path: &Path, label: &str) -> Result<Repaired, OpenError> {
        let io_error = |source| OpenError::Io { path: path.to_owned(), source };
        let _lock = lock_path(path).exists().then(|| lock(path, self.format)).transpose()?;
        let old = fs::metadata(path).map_err(io_error)?;
        let new = with_suffix(path, ".repairing");
        remove(&new).and_then(|()| create_like(&new, &old)).map_err(io_error)?;
        let report = self.save(path, &new).map_err(|source| {
            drop(remove(&new));
            match Disk::of(path, 0).filter(|_| crate::is_out_of_space(&source, path)) {
                Some(disk) => io_error(io::Error::other(format!(
                    "the repaired copy needs about {}, and {disk}; free some disk space, then run \
                     this again",
                    size(old.len().max(1_000_000))
                ))),
                None => OpenError::Sqlite { location: Location::File(new.clone()), source },
            }
        })?;
        let kept = with_suffix(path, &format!(".damaged-{label}"));
        replace(path, &new, &kept).map_err(io_error)?;
        Ok(Repaired { kept, report })
    }

    fn save(&self, path: &Path, new: &Path) -> rusqlite::Result<Vec<String>> {
        let old = open(path)?;
        // With this flag SQLite also reads a file that is truncated, or whose schema is partly
        // damaged.
        old.set_db_config(DbConfig::SQLITE_DBCONFIG_WRITABLE_SCHEMA, true)?;
        let mut new = Connection::open(new)?;
        // No journal is needed, as nobody uses the new file before it is complete.
        new.execute_batch("PRAGMA journal_mode = OFF; PRAGMA foreign_keys = OFF")?;
        update_tables(&new, self.format)?;
        let transaction = new.transaction()?;
        let mut tables = salvage::tables(&transaction)?;
        tables.retain(|table| self.tables.is_none_or(|saved| saved.contains(&table.as_str())));
        let saved = tables.iter().map(|table| salvage::copy(&old, &transaction, table));
        let saved: Vec<_> = saved.collect::<Result<_, _>>()?;
        let report = (self.finish)(&transaction, &old, &saved)?;
        transaction.commit()?;
        Ok(report)
    }
}

fn version(connection: &Connection) -> rusqlite::Result<u32> {
    connection.pragma_query_value(None, "user_version", |row| row.get(0))
}

/// Opens a file with its write-ahead log, and changes neither.
fn open(path: &Path) -> rusqlite::Result<Connection> {
    let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let connection = Connection::open_with_flags(path, flags)?;
    connection.set_db_config(DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, true)?;
    connection.busy_timeout(BUSY_TIMEOUT)?;
    connection.execute_batch("PRAGMA query_only = ON; PRAGMA cell_size_check = ON")?;
    Ok(connection)
}

fn remove(path: &Path) -> io::Result<()> {
    unless_missing(fs::remove_file(path))
}

fn unless_missing(outcome: io::Result<()>) -> io::Result<()> {
    outcome
        .or_else(|error| if error.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(error) })
}

/// Creates an empty file with the owner and the permissions of `model`.
fn create_like(path: &Path, model: &fs::Metadata) -> io::Result<()> {
    let file = private::options().write(true).create_new(true).open(path)?;
    #[cfg(unix)]
    {
        use std::os::unix::fs::{MetadataExt as _, fchown};
        fchown(&file, Some(model.uid()), Some(model.gid()))?;
    }
    file.set_permissions(model.permissions())
}

/// Moves `new` to `path`, and the file that was there to `kept`. At every moment a file exists at
/// `path`.
fn replace(path: &Path, new: &Path, kept: &Path) -> io::Result<()> {
    fs::hard_link(path, kept).or_else(|error| match error.kind() {
        io::ErrorKind::AlreadyExists => Err(error),
        _ => fs::copy(path, kept).map(drop),
    })?;
    // Move the old file's logs away with it, because SQLite would apply them to the new file and
    // damage it.
    for ending in COMPANIONS {
        unless_missing(fs::rename(with_suffix(path, ending), with_suffix(kept, ending)))?;
    }
    atomic_file::rename(new, path)
}

#[cfg(test)]
mod tests;
