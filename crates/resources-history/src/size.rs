//! Measures the size and growth of the database, and returns free pages to the file system.

use rusqlite::Connection;

use super::tier::{HOUR_S, hour_s};

/// The maximum number of pages that one step returns to the file system.
const MAX_FREED_PAGES: u64 = 1_024;

/// How many free pages are always kept for new rows.
const MIN_FREE_PAGES: u64 = 1_024;

/// The free space that is kept in the file for each host. A host's samples are stored uncompressed
/// for an hour and then packed. That frees pages, which the next hour's samples need again.
const FRESH_BYTES: u64 = 1 << 20;

const DAY_S: u64 = 24 * HOUR_S;

fn pragma(connection: &Connection, name: &str) -> rusqlite::Result<u64> {
    connection.pragma_query_value(None, name, |row| row.get(0))
}

/// The size of the pages that are in use.
pub(super) fn used_bytes(connection: &Connection) -> rusqlite::Result<u64> {
    let pages = pragma(connection, "page_count")?;
    Ok(pages.saturating_sub(pragma(connection, "freelist_count")?)
        * pragma(connection, "page_size")?)
}

/// Returns some free pages to the file system, when there are far more than new rows will need.
pub(super) fn return_spare_pages(connection: &Connection) -> rusqlite::Result<()> {
    let free = pragma(connection, "freelist_count")?;
    if free < MIN_FREE_PAGES + pragma(connection, "page_count")? / 4 {
        return Ok(());
    }
    let hosts: u64 =
        connection.query_row("SELECT count(*) FROM host WHERE name < '~'", [], |row| row.get(0))?;
    if free * pragma(connection, "page_size")? > hosts * FRESH_BYTES {
        return_pages(connection)?;
    }
    Ok(())
}

/// Returns a few free pages to the file system, except those that are kept for new rows. The result
/// says whether there were any.
pub(super) fn return_pages(connection: &Connection) -> rusqlite::Result<bool> {
    let free = pragma(connection, "freelist_count")?;
    let count = free.saturating_sub(MIN_FREE_PAGES).min(MAX_FREED_PAGES);
    if count == 0 {
        return Ok(false);
    }
    // The pragma frees one page for each result row that is read.
    let mut vacuum = connection.prepare(&format!("PRAGMA incremental_vacuum({count})"))?;
    let mut pages = vacuum.query([])?;
    let mut has_freed = false;
    while pages.next()?.is_some() {
        has_freed = true;
    }
    Ok(has_freed)
}

/// Records the size of the database once an hour.
#[derive(Debug, Default)]
pub(super) struct Growth {
    recorded_hour_s: u64,
}

impl Growth {
    /// Records the size at half past the hour. The database grows through each hour and shrinks
    /// when that hour's samples are packed, so only sizes from the same minute are comparable.
    pub(super) fn record(&mut self, connection: &Connection, now_ms: u64) -> rusqlite::Result<()> {
        let hour_s = hour_s(now_ms);
        let minute = (now_ms / 1_000 - hour_s) / 60;
        if self.recorded_hour_s == hour_s || !(30..35).contains(&minute) {
            return Ok(());
        }
        let others = "DELETE FROM size WHERE hour_s NOT BETWEEN ?1 AND ?2";
        connection.execute(others, (hour_s.saturating_sub(DAY_S), hour_s))?;
        let size = (hour_s, used_bytes(connection)?);
        connection.execute("INSERT OR IGNORE INTO size VALUES (?1, ?2)", size)?;
        self.recorded_hour_s = hour_s;
        Ok(())
    }
}

/// The growth in the last day, extrapolated if fewer hours are known; `None` until two sizes are
/// recorded.
pub(super) fn growth_bytes_per_day(connection: &Connection) -> rusqlite::Result<Option<i64>> {
    connection.query_row(
        "SELECT ((SELECT bytes FROM size ORDER BY hour_s DESC LIMIT 1)
                 - (SELECT bytes FROM size ORDER BY hour_s LIMIT 1))
                * ?1 / (max(hour_s) - min(hour_s))
         FROM size",
        [DAY_S],
        |row| row.get(0),
    )
}
