//! Follows a host through its renames and its removal, after which its uptime has an *alias*.

use std::ops::RangeInclusive;

use resources_model::fingerprint;
use rusqlite::{Connection, OptionalExtension as _};

use crate::database::host_id;

/// How an alias begins.
const ALIAS: &str = "resources.removed.";

/// What has become of a host that was renamed or removed.
#[derive(Debug)]
pub struct Moved {
    /// Its current name, or its alias if it `is_removed`.
    pub name: String,
    pub is_removed: bool,
    /// The times of its first and its last move.
    pub times_ms: RangeInclusive<u64>,
}

/// When the host called `host` was last removed or renamed. Samples until then do not count for
/// this name.
pub fn removed_ms(connection: &Connection, host: &str) -> rusqlite::Result<Option<u64>> {
    connection
        .prepare_cached("SELECT max(until_ms) FROM removed WHERE host = ?1")?
        .query_row([host], |row| row.get(0))
}

/// The current name of the host that was called `host` at `at_ms`; `None` if it was removed.
pub(crate) fn current_name(
    connection: &Connection,
    host: &str,
    at_ms: u64,
) -> rusqlite::Result<Option<String>> {
    let Some(moved) = follow_host(connection, host, at_ms)? else {
        return Ok(Some(host.to_owned()));
    };
    Ok((!moved.is_removed).then_some(moved.name))
}

/// Follows the host that was called `host` at `at_ms`; `None` if it has kept that name.
pub fn follow_host(
    connection: &Connection,
    host: &str,
    at_ms: u64,
) -> rusqlite::Result<Option<Moved>> {
    let mut next = connection.prepare_cached(
        "SELECT successor, until_ms FROM removed WHERE host = ?1 AND until_ms >= ?2 ORDER BY until_ms",
    )?;
    let mut moved: Option<Moved> = None;
    loop {
        // Follow only later removals, so that the loop also ends for a host that was renamed back
        // to a former name.
        let (name, since_ms) =
            moved.as_ref().map_or((host, at_ms), |it| (&it.name, it.times_ms.end() + 1));
        let removal: Option<(Option<String>, u64)> =
            next.query_row((name, since_ms), |row| row.try_into()).optional()?;
        let Some((successor, until_ms)) = removal else { return Ok(moved) };
        moved = Some(Moved {
            is_removed: successor.is_none(),
            name: successor.unwrap_or_else(|| alias(name, until_ms)),
            times_ms: moved.as_ref().map_or(until_ms, |it| *it.times_ms.start())..=until_ms,
        });
    }
}

/// When a host got the name `host` by the first such rename in `times_ms`; `None` if there was none.
pub fn named_ms(
    connection: &Connection,
    host: &str,
    times_ms: RangeInclusive<u64>,
) -> rusqlite::Result<Option<u64>> {
    let mut first = connection.prepare_cached(
        "SELECT named_ms FROM removed WHERE successor = ?1 AND until_ms BETWEEN ?2 AND ?3 ORDER BY until_ms",
    )?;
    let found = first.query_row((host, times_ms.start(), times_ms.end()), |row| row.get(0));
    Ok(found.optional()?.flatten())
}

pub(crate) fn alias(host: &str, removed_ms: u64) -> String {
    format!("{ALIAS}{:016x}", fingerprint(host.as_bytes().iter().chain(&removed_ms.to_be_bytes())))
}

/// The id under which the spans of `host` are stored, which may be an alias.
pub fn uptime_id(connection: &Connection, host: &str) -> rusqlite::Result<Option<i64>> {
    match host_id(connection, host)? {
        None if host.starts_with(ALIAS) => host_id(connection, &format!("~{host}")),
        id => Ok(id),
    }
}
