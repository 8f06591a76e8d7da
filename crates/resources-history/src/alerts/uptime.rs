//! Stores what uptime needs from the stream of alerts: when each host was offline (its *absences*),
//! the observer's time zones and rules for checks, and each check's former *quorums*: how many
//! locations had to agree on a failure before an edit.

use std::num::NonZeroU16;

use resources_model::checks::Quorums;
use resources_model::contract::{AlertKind, CheckRule};
use resources_model::dated::Dated;
use resources_store::Json;
use rusqlite::{Connection, OptionalExtension as _};

use crate::alerts::AlertEpisode;
use crate::defaults::{MAX_SPANS, UPTIME_KEPT_MS};
use crate::spans::check_names;

/// The absences of the host `?1` that ended after the time `?2`.
const CLEARED: &str =
    "SELECT from_ms, until_ms, is_stopped FROM absence WHERE host = ?1 AND until_ms > ?2";

/// The ongoing absence of the host `?1`, which is taken from its active alert.
const ACTIVE: &str = "SELECT coalesce(CAST(progress AS TEXT) ->> '$.recurrence.latest_ms', since_ms), \
     NULL, kind = 'stopped' FROM alert \
     WHERE host = ?1 AND cleared_ms IS NULL AND kind IN ('silent', 'stopped') \
     AND CAST(progress AS TEXT) ->> '$.recurrence.ended_ms' IS NULL";
/// Deletes the absences of the host `?1`, except for the newest `?2`.
const DELETE_OLDEST: &str = "DELETE FROM absence WHERE host = ?1 AND until_ms <= \
     (SELECT until_ms FROM absence WHERE host = ?1 ORDER BY until_ms DESC LIMIT 1 OFFSET ?2)";

const DELETE_OLD: &str = "DELETE FROM absence WHERE until_ms < ?1";

/// The newest `?2` former quorums of the check `?1`, the newest first.
const QUORUMS: &str =
    "SELECT until_ms, needed FROM former_quorum WHERE name = ?1 ORDER BY until_ms DESC LIMIT ?2";

#[cfg(test)]
pub(crate) const STATEMENTS: [&str; 5] = [CLEARED, ACTIVE, DELETE_OLDEST, DELETE_OLD, QUORUMS];

/// A span of time in which a host had an alert because it was offline, or because its tracker was
/// stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Absence {
    pub from_ms: u64,
    /// `None` while the alert is active.
    pub until_ms: Option<u64>,
    pub is_stopped: bool,
}

/// Stores `episode` if it is an absence. `host` is the current name or the alias of its host.
pub(super) fn write_absence(
    connection: &Connection,
    host: &str,
    kind: AlertKind,
    episode: &AlertEpisode,
) -> rusqlite::Result<()> {
    if kind.slot() != AlertKind::Silent {
        return Ok(());
    }
    connection
        .prepare_cached("INSERT OR IGNORE INTO absence VALUES (?1, ?2, ?3, ?4)")?
        .execute((host, episode.until_ms, episode.from_ms, kind == AlertKind::Stopped))?;
    connection.prepare_cached(DELETE_OLDEST)?.execute((host, MAX_SPANS)).map(drop)
}

pub(super) fn delete_old(connection: &Connection, now_ms: u64) -> rusqlite::Result<()> {
    let oldest_ms = now_ms.saturating_sub(UPTIME_KEPT_MS);
    connection.execute("DELETE FROM former_quorum WHERE until_ms < ?1", [oldest_ms])?;
    connection.execute(DELETE_OLD, [oldest_ms]).map(drop)
}

/// The absences of `host` that are ongoing, or ended after `from_ms`.
pub fn absences(
    connection: &Connection,
    host: &str,
    from_ms: u64,
) -> rusqlite::Result<Vec<Absence>> {
    let absence = |row: &rusqlite::Row<'_>| {
        let (from_ms, until_ms, is_stopped) = row.try_into()?;
        Ok(Absence { from_ms, until_ms, is_stopped })
    };
    // Read the active absence first. An alert that clears meanwhile is then read twice instead of
    // being missed.
    let mut all: Vec<Absence> =
        connection.prepare_cached(ACTIVE)?.query_map([host], absence)?.collect::<Result<_, _>>()?;
    for cleared in connection.prepare_cached(CLEARED)?.query_map((host, from_ms), absence)? {
        all.push(cleared?);
    }
    Ok(all)
}

/// Stores the `rules` that apply from `at_ms` on, and the quorums that they end, of each check that
/// has spans or is `listed`. The very first rules apply to all earlier time.
pub(super) fn write_check_rules(
    connection: &Connection,
    (at_ms, rules): &(u64, Vec<CheckRule>),
    listed: &[Box<str>],
) -> rusqlite::Result<()> {
    if let Some(before) = check_rules(connection)? {
        let [before, after] = [&before, rules].map(|rules| {
            Quorums::new(&rules.iter().filter(|it| !it.only_hold).cloned().collect::<Vec<_>>())
        });
        let mut insert =
            connection.prepare_cached("INSERT OR IGNORE INTO former_quorum VALUES (?1, ?2, ?3)")?;
        for name in check_names(connection)?.iter().chain(listed) {
            if before.needed(name) != after.needed(name) {
                insert.execute((name, at_ms, before.needed(name)))?;
            }
        }
    }
    connection.execute("REPLACE INTO check_rules VALUES (1, ?1)", [Json(rules)]).map(drop)
}

/// Reads the stored rules of checks; `None` if no observer has reported any. Rules that cannot be
/// decoded are ignored, because the observer's next heartbeat brings them again.
pub fn check_rules(connection: &Connection) -> rusqlite::Result<Option<Vec<CheckRule>>> {
    let stored = connection.query_row("SELECT rules FROM check_rules", [], |row| {
        Ok(row.get(0).ok().map(|Json(rules)| rules))
    });
    Ok(stored.optional()?.flatten())
}

/// The former quorums of `check`, oldest first, each after the time until which it applied.
pub fn former_quorums(
    connection: &Connection,
    check: &str,
) -> rusqlite::Result<Vec<(u64, Option<NonZeroU16>)>> {
    let mut newest = connection.prepare_cached(QUORUMS)?;
    let rows = newest.query_map((check, MAX_SPANS), |row| row.try_into())?;
    let mut all = rows.collect::<Result<Vec<_>, _>>()?;
    all.reverse();
    Ok(all)
}

/// Stores that the observer has the time zone `name` at `at_ms`.
pub(super) fn write_time_zone(
    connection: &Connection,
    (at_ms, name): &(u64, Box<str>),
) -> rusqlite::Result<()> {
    let mut names = time_zones(connection)?;
    if names.set(name.clone(), *at_ms) {
        connection.execute("REPLACE INTO time_zones VALUES (1, ?1)", [Json(names)])?;
    }
    Ok(())
}

/// The names of the observer's time zones; none if it has reported none, or they cannot be decoded.
pub fn time_zones(connection: &Connection) -> rusqlite::Result<Dated<Box<str>>> {
    let stored = connection.query_row("SELECT names FROM time_zones", [], |row| {
        Ok(row.get(0).ok().map(|Json(names)| names))
    });
    Ok(stored.optional()?.flatten().unwrap_or_default())
}
