//! Stores alerts, silences and the observer's reports, in the same file as the time series.
//!
//! The web server's `Board`, which holds the active alerts in memory, collects changes in
//! [`PendingWrites`], and [`AlertStore`] writes them in one transaction with their position in the
//! stream of alerts. This module manages the table `alert`, and each submodule manages the tables
//! of its own subject. `defaults.rs` sets how long cleared alerts are kept, and how many.

mod batch;
mod entry;
mod jobs;
mod query;
mod rules;
mod silences;
mod timeline;
pub(super) mod uptime;

use std::sync::Arc;

use resources_core::bus::Position;
use resources_store::{Database, Json, Location, OpenError, SteadyClock, begin_write};
use rusqlite::types::Type;
use rusqlite::{Connection, Row, Transaction, named_params, params};
use serde::Serialize;
use serde::de::DeserializeOwned;

pub use self::batch::{PendingWrites, RestoredAlerts};
pub use self::entry::{Acknowledged, AlertEntry, AlertEpisode};
pub use self::jobs::{JobSpan, job_runs, job_spans};
pub use self::query::{Filter, Page, read_cleared, read_entry};
pub use self::rules::{HostRules, SharedThresholds, host_settings, read_rules, shared_thresholds};
pub use self::silences::{Maintenance, maintenance};
pub use self::timeline::{read_begun, read_deliveries, read_episodes};
pub use self::uptime::{Absence, absences, check_rules, former_quorums, time_zones};
use super::database::{FORMAT, read_clock, read_position, write_position};
use super::host_moves::{Moved, current_name, follow_host};
use super::{History, Reader};
use crate::defaults::{CLEARED_RETENTION_MS, MAX_CLEARED, MAX_CLEARED_IN_MEMORY};

/// Old alerts and silences expire according to the server's clock. If that clock were far ahead,
/// they would be deleted too early. So the time used for deleting is at most this much later than
/// the newest stored alert or silence.
pub const MAX_AHEAD_MS: u64 = 24 * 60 * 60 * 1_000;

/// How long an ended silence is remembered, so that a duplicate of its first message does not start
/// it again.
pub const REMEMBERED_MS: u64 = 24 * 60 * 60 * 1_000;

/// How many ids of cleared alerts are read at startup.
const RESTORED_CLEARED: u32 = 10_000;

/// A time that is later than every alert: the largest integer that SQLite can store.
const LATEST_MS: u64 = i64::MAX.unsigned_abs();

const COLUMNS: &str = "id, host, resource, kind, level, percentage, since_ms, timestamp_ms, \
                       cleared_ms, repeats, acknowledged_by, acknowledged_ms, acknowledged_note, \
                       details, note, reason, item, progress, log_lines";

/// The connection that writes alerts.
#[derive(Debug)]
pub struct AlertStore {
    connection: Connection,
    max_cleared: u32,
    clock: SteadyClock,
}

impl AlertStore {
    /// Opens the file of `history`, or an in-memory database when history has no file.
    pub fn open(history: &History) -> Result<(Self, Reader), OpenError> {
        let shared = history.reader().filter(|reader| !reader.database().is_in_memory());
        if let Some(reader) = shared {
            let database = reader.database();
            let connection =
                database.open_writer().map_err(|source| database.read_error(source))?;
            let clock = read_clock(&connection).map_err(|source| database.read_error(source))?;
            return Ok((Self { connection, max_cleared: MAX_CLEARED, clock }, reader.clone()));
        }
        let (database, connection) = Database::open(&Location::Memory, FORMAT)?;
        let store =
            Self { connection, max_cleared: MAX_CLEARED_IN_MEMORY, clock: SteadyClock::default() };
        Ok((store, Reader::new(Arc::new(database))))
    }

    /// Reads the stored alerts.
    pub fn restore(&self, now_ms: u64) -> rusqlite::Result<RestoredAlerts> {
        restore(&self.connection, now_ms)
    }

    /// Writes changes in one transaction with their position in the stream.
    pub fn write(
        &mut self,
        pending: &PendingWrites,
        position: Option<Position>,
    ) -> rusqlite::Result<()> {
        // Sync alerts, acknowledgements, silences and jobs to disk at once. A broker that keeps its
        // streams in memory cannot deliver them again after a power cut.
        let synchronous = if pending.has_events() { "FULL" } else { "NORMAL" };
        self.connection.pragma_update(None, "synchronous", synchronous)?;
        let transaction = begin_write(&mut self.connection)?;
        for entry in &pending.episodes {
            let moved = follow_host(&transaction, entry.host.as_str(), entry.since_ms)?;
            write_episode(&transaction, moved.as_ref(), entry)?;
        }
        pending.deliveries.iter().try_for_each(|it| timeline::write_delivery(&transaction, it))?;
        for entry in pending.revised.values().chain(pending.entries.values()) {
            write_entry(&transaction, entry)?;
        }
        for (id, (host, acknowledged)) in &pending.acknowledged {
            let Acknowledged { by, at_ms, note } = acknowledged;
            let Some(host) = current_name(&transaction, host.as_str(), *at_ms)? else { continue };
            transaction
                .prepare_cached(
                    "UPDATE alert SET acknowledged_by = ?3, acknowledged_ms = ?4,
                         acknowledged_note = ?5
                     WHERE id = ?1 AND host = ?2
                         AND (acknowledged_ms IS NULL OR acknowledged_ms < ?4)",
                )?
                .execute(params![id, host, by, at_ms, note])?;
        }
        for silence in pending.silences.values() {
            silences::write(&transaction, silence)?;
        }
        pending.ended_silences.iter().try_for_each(|id| silences::write_end(&transaction, id))?;
        for (report, settings) in &pending.reports {
            rules::write(&transaction, report, settings)?;
        }
        pending.jobs.iter().try_for_each(|message| jobs::write(&transaction, message))?;
        for rules in &pending.check_rules {
            uptime::write_check_rules(&transaction, rules, &pending.listed_checks)?;
        }
        pending.time_zones.iter().try_for_each(|it| uptime::write_time_zone(&transaction, it))?;
        if let Some(position) = position {
            write_position(&transaction, "alert_position", position)?;
        }
        transaction.commit()
    }

    /// Deletes old alerts and silences, and cleared alerts above the limit.
    pub fn delete_old(&mut self, now_ms: u64) -> rusqlite::Result<()> {
        let now_ms = self.clock.advance(now_ms);
        let transaction = begin_write(&mut self.connection)?;
        rules::delete_old(&transaction, now_ms)?;
        jobs::delete_old(&transaction, now_ms)?;
        let newest_ms: Option<u64> = transaction.query_row(
            "SELECT max(newest_ms) FROM (
                 SELECT max(timestamp_ms) AS newest_ms FROM alert
                 UNION ALL SELECT max(timestamp_ms) FROM silence)",
            [],
            |row| row.get(0),
        )?;
        let newest_ms = newest_ms.unwrap_or(0).saturating_add(MAX_AHEAD_MS);
        let now_ms = now_ms.min(newest_ms);
        uptime::delete_old(&transaction, now_ms)?;
        let oldest_ms = now_ms.saturating_sub(CLEARED_RETENTION_MS);
        transaction.execute("DELETE FROM alert WHERE cleared_ms < ?1", [oldest_ms])?;
        transaction.execute(
            "DELETE FROM alert WHERE id IN (
                 SELECT id FROM alert WHERE cleared_ms IS NOT NULL
                 ORDER BY cleared_ms DESC, id DESC LIMIT -1 OFFSET ?1)",
            [self.max_cleared],
        )?;
        timeline::delete_orphans(&transaction)?;
        silences::delete_old(&transaction, now_ms)?;
        transaction.commit()
    }
}

fn restore(connection: &Connection, now_ms: u64) -> rusqlite::Result<RestoredAlerts> {
    let active = connection
        .prepare(&format!("SELECT {COLUMNS} FROM alert WHERE cleared_ms IS NULL"))?
        .query_map([], entry)?
        .collect::<Result<_, _>>()?;
    let mut ended: Vec<Box<str>> = connection
        .prepare(
            "SELECT id FROM alert WHERE cleared_ms IS NOT NULL
             ORDER BY cleared_ms DESC, id DESC LIMIT ?1",
        )?
        .query_map([RESTORED_CLEARED], |row| row.get(0))?
        .collect::<Result<_, _>>()?;
    ended.reverse();
    Ok(RestoredAlerts {
        active,
        ended,
        silences: silences::read_recent(connection, now_ms)?,
        ended_silences: silences::read_ended(connection)?,
        check_rules: check_rules(connection)?,
        jobs: jobs::read_all(connection)?,
        host_settings: rules::read_settings(connection)?,
        thresholds: rules::read_thresholds(connection)?,
        position: read_position(connection, "alert_position")?,
    })
}

/// Reads everything that a server reads at startup, to find values that cannot be decoded.
pub(super) fn read_stored(connection: &Connection) -> rusqlite::Result<()> {
    restore(connection, 0).map(drop)
}

/// Deletes the alerts and silences whose values are damaged. Returns how many.
pub(super) fn delete_unreadable(connection: &Connection) -> rusqlite::Result<usize> {
    let delete = |table: &str, columns: &str, is_readable: fn(&Row<'_>) -> bool| {
        let mut all = connection.prepare(&format!("SELECT {columns} FROM {table}"))?;
        let ids = all.query_map([], |row| (!is_readable(row)).then(|| row.get(0)).transpose())?;
        let ids: Vec<String> = ids.filter_map(Result::transpose).collect::<Result<_, _>>()?;
        let delete = format!("DELETE FROM {table} WHERE id = ?1");
        ids.iter().map(|id| connection.execute(&delete, [id])).sum::<rusqlite::Result<usize>>()
    };
    Ok(delete("alert", COLUMNS, |row| entry(row).is_ok())?
        + delete("silence", silences::COLUMNS, |row| silences::silence(row).is_ok())?)
}

/// Stores the latest episode of `entry`, if the episode has ended. If its host has `moved` by a
/// removal, only its uptime is kept.
fn write_episode(
    connection: &Connection,
    moved: Option<&Moved>,
    entry: &AlertEntry,
) -> rusqlite::Result<()> {
    let Some(episode) = entry.ended_episode() else { return Ok(()) };
    let recurs = entry.progress.is_some_and(|progress| progress.recurrence.is_some());
    if recurs && moved.is_none_or(|it| !it.is_removed) {
        timeline::write_episode(connection, &episode)?;
    }
    let host = moved.map_or(entry.host.as_str(), |it| &it.name);
    uptime::write_absence(connection, host, entry.kind, &episode)
}

/// Stores an alert under the current name of its host, or deletes it if that host was removed.
fn write_entry(transaction: &Transaction<'_>, entry: &AlertEntry) -> rusqlite::Result<()> {
    let moved = match entry.cleared_ms {
        // An active alert keeps the host name that its messages use, until it clears.
        None => None,
        Some(cleared_ms) => {
            // Find the host's current name, or learn that it was removed. Normally that replays all
            // removals and renames since the alert began. But if the host got the name `entry.host`
            // by a rename during the alert, a removal of that name before the rename was about
            // another host. So start after such a rename.
            let renamed_ms: Option<u64> = transaction
                .prepare_cached("SELECT max(until_ms) FROM removed WHERE successor = ?1 AND until_ms BETWEEN ?2 AND ?3")?
                .query_row((entry.host.as_str(), entry.since_ms, cleared_ms), |row| row.get(0))?;
            follow_host(
                transaction,
                entry.host.as_str(),
                renamed_ms.map_or(entry.since_ms, |ms| ms + 1),
            )?
        }
    };
    if !entry.is_dormant() {
        write_episode(transaction, moved.as_ref(), entry)?;
    }
    if moved.as_ref().is_some_and(|it| it.is_removed) {
        transaction.prepare_cached("DELETE FROM alert WHERE id = ?1")?.execute([&entry.id])?;
        return Ok(());
    }
    let host = moved.as_ref().map_or(entry.host.as_str(), |it| &it.name);
    let acknowledged = entry.acknowledged.as_ref();
    // A cleared alert no longer changes, even when a message arrives again.
    transaction
        .prepare_cached(&format!(
            "INSERT INTO alert ({COLUMNS})
             VALUES (:id, :host, :resource, :kind, :level, :percentage, :since_ms, :timestamp_ms,
                     :cleared_ms, :repeats, :by, :at_ms, :note, :details, :alert_note,
                     :reason, :item, :progress, :log_lines)
             ON CONFLICT (id) DO UPDATE SET
                 host = excluded.host, level = excluded.level, percentage = excluded.percentage,
                 timestamp_ms = excluded.timestamp_ms, cleared_ms = excluded.cleared_ms,
                 repeats = excluded.repeats, acknowledged_by = excluded.acknowledged_by,
                 acknowledged_ms = excluded.acknowledged_ms,
                 acknowledged_note = excluded.acknowledged_note, details = excluded.details,
                 note = excluded.note, reason = excluded.reason, item = excluded.item,
                 progress = excluded.progress, log_lines = excluded.log_lines
             WHERE alert.cleared_ms IS NULL"
        ))?
        .execute(named_params! {
            ":id": entry.id,
            ":host": host,
            ":resource": entry.resource,
            ":kind": to_text(entry.kind),
            ":level": to_text(entry.level),
            ":percentage": entry.percentage,
            ":details": entry.details.as_ref().map(Json),
            ":alert_note": entry.note,
            ":reason": to_text(entry.reason),
            ":item": entry.item.as_ref().map(Json),
            ":progress": entry.progress.map(Json),
            ":log_lines": (!entry.log_lines.is_empty()).then_some(Json(&entry.log_lines)),
            ":since_ms": entry.since_ms,
            ":timestamp_ms": entry.timestamp_ms,
            ":cleared_ms": entry.cleared_ms,
            ":repeats": entry.repeat,
            ":by": acknowledged.map(|acknowledged| &acknowledged.by),
            ":at_ms": acknowledged.map(|acknowledged| acknowledged.at_ms),
            ":note": acknowledged.and_then(|acknowledged| acknowledged.note.as_ref()),
        })?;
    Ok(())
}

fn entry(row: &Row<'_>) -> rusqlite::Result<AlertEntry> {
    let by: Option<Box<str>> = row.get(10)?;
    let at_ms: Option<u64> = row.get(11)?;
    let note = row.get(12)?;
    Ok(AlertEntry {
        id: row.get(0)?,
        host: from_text(row, 1)?,
        resource: row.get(2)?,
        kind: from_text(row, 3)?,
        level: from_text(row, 4)?,
        percentage: row.get(5)?,
        details: row.get::<_, Option<_>>(13)?.map(|Json(details)| details),
        note: row.get(14)?,
        item: row.get::<_, Option<_>>(16)?.map(|Json(item)| item),
        progress: row.get::<_, Option<_>>(17)?.map(|Json(progress)| progress),
        log_lines: row.get::<_, Option<_>>(18)?.map(|Json(lines)| lines).unwrap_or_default(),
        since_ms: row.get(6)?,
        timestamp_ms: row.get(7)?,
        cleared_ms: row.get(8)?,
        reason: from_text(row, 15)?,
        repeat: row.get(9)?,
        acknowledged: by.zip(at_ms).map(|(by, at_ms)| Acknowledged { by, at_ms, note }),
        silenced_until_ms: None,
        text: None,
    }
    .worded())
}

/// The string that `value` serialises to, such as the name of an enum variant; `None` for any other
/// JSON.
fn to_text(value: impl Serialize) -> Option<String> {
    match serde_json::to_value(value) {
        Ok(serde_json::Value::String(text)) => Some(text),
        _ => None,
    }
}

fn from_text<T: DeserializeOwned>(row: &Row<'_>, column: usize) -> rusqlite::Result<T> {
    let text: Option<String> = row.get(column)?;
    serde_json::from_value(text.into()).map_err(|error| {
        rusqlite::Error::FromSqlConversionFailure(column, Type::Text, Box::new(error))
    })
}

#[cfg(test)]
mod tests;
