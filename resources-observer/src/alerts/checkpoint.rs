//! Stores the engine's state in SQLite, with its position in the stream of analyses and the alerts
//! that the broker has not confirmed yet. Each write is one transaction.
//!
//! *Reports* wait for the broker in the same table as alerts. A report is a message that tells the
//! dashboard about the status of a job, or about a host that was removed or renamed. A *removal* is
//! the report about such a host. An *update* is a message that changes an open alert and notifies
//! nobody.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::time::Instant;

use resources_core::bus::{Message, Position};
use resources_core::telemetry::{begin_trace, next_of};
use resources_model::contract::{
    self, Alert, AlertMessage, HostName, Report, ReportMessage, RoutingKey, Topic, TraceParent,
};
use resources_rules::Rules;
use resources_store::repair::DatabaseKind;
use resources_store::{
    FallbackReason, Format, Json, Location, OpenError, State, begin_write, position_from_columns,
    position_to_columns,
};
use rusqlite::types::Type;
use rusqlite::{Connection, OptionalExtension as _, params};
use serde::Serialize;

use super::engine::Engine;
use super::hours;
use crate::engine_event::Traced;
use crate::json_table::JsonTable;

const HOSTS: JsonTable = JsonTable { name: "hosts", key_column: "name" };
const JOBS: JsonTable = JsonTable { name: "jobs", key_column: "name" };

const FORMAT: &Format = &Format {
    program: "observer",
    // The ASCII codes of "Robs".
    application_id: 0x526f_6273,
    // The data of version 1 is not migrated. The streams are read again instead.
    versions: &[
        "",
        include_str!("schema.sql"),
        include_str!("hours.sql"),
        include_str!("extremes.sql"),
        include_str!("jobs.sql"),
    ],
    page_bytes: 4_096,
    cache_bytes: 2 << 20,
    log_bytes: 16 << 20,
};

/// How `resources repair` repairs this database. It saves only the hourly values of metrics, and
/// drops the state of all hosts. If only some hosts were restored, the alerts of the other hosts
/// would stay raised forever. An engine with an empty state instead takes over all open alerts from
/// the broker's stream.
pub(crate) const REPAIR: DatabaseKind = DatabaseKind {
    name: "the observer's state of alerts",
    format: FORMAT,
    tables: Some(&["hours"]),
    read: |connection| restore(connection, &mut Engine::new(Rules::default())).map(drop),
    finish: |_, _, saved| {
        let hours = saved.iter().map(|hours| {
            let lost = if hours.gaps.is_empty() { "" } else { "; others are lost" };
            format!("saved {} hourly means for the rule `unusual`{lost}", hours.rows)
        });
        let rest = "lost the state of hosts: the observer takes raised alerts over from the broker, \
                    and holds begin again";
        Ok(hours.chain([rest.to_owned()]).collect())
    },
};

/// An alert or a report that is stored, and that the broker has not confirmed yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct StoredAlert {
    /// Numbers the rows in the order in which they were stored.
    pub(crate) number: i64,
    /// The alert's host. For a report about jobs this is [`Report::KEY`], and for a report about a
    /// removal it is [`REMOVAL`](Self::REMOVAL).
    pub(super) host: Box<str>,
    pub(super) body: Vec<u8>,
    pub(super) timestamp_ms: u64,
    pub(super) trace: Option<TraceParent>,
}

impl StoredAlert {
    /// Marks a report about the removal or rename of a host. No host has this name.
    pub(super) const REMOVAL: &str = "";

    pub(super) fn is_report(&self) -> bool {
        matches!(&*self.host, Report::KEY | Self::REMOVAL)
    }

    pub(super) fn is_update(&self) -> bool {
        matches!(serde_json::from_slice(&self.body), Ok(AlertMessage { is_update: true, .. }))
    }

    /// The message to publish; `None` if the stored host name is damaged. A message of an alert that
    /// notifies nobody is wrapped in a report.
    pub(crate) fn message(&self) -> Option<Message> {
        let (topic, body, trace) = match serde_json::from_slice::<AlertMessage>(&self.body) {
            Ok(update) if !update.notifies() => {
                let report = serde_json::to_vec(&ReportMessage::of_update(update)).ok()?;
                (Topic::new(Report::KEY).ok()?, report, None)
            }
            _ if self.is_report() => (Topic::new(Report::KEY).ok()?, self.body.clone(), None),
            _ => {
                let key = RoutingKey::new(HostName::new(&self.host).ok()?, contract::Kind::Alert);
                (key.into(), self.body.clone(), self.trace)
            }
        };
        let trace = trace.map_or_else(begin_trace, next_of);
        Some(Message { topic, body: body.into(), timestamp_ms: self.timestamp_ms, trace })
    }
}

/// The engine's database.
#[derive(Debug)]
pub(super) struct Checkpoint {
    state: State,
    /// The position of the last analysis whose effects are stored.
    pub(super) position: Option<Position>,
    /// Whether the database was empty when it was opened.
    pub(super) is_new: bool,
    /// How many stored alerts the broker has not confirmed.
    pub(super) unconfirmed: usize,
    /// The highest [`StoredAlert::number`] that has been read.
    last_number: Cell<i64>,
}

impl Checkpoint {
    /// Opens the database, and gives `engine` its stored state.
    pub(super) fn open(location: &Location, engine: &mut Engine) -> Result<Self, OpenError> {
        let (state, (unconfirmed, (is_new, position))) =
            State::open(location, FORMAT, &["hours"], |connection| {
                let count =
                    connection.query_row("SELECT count(*) FROM alerts", [], |row| row.get(0));
                Ok((count?, restore(connection, engine)?))
            })?;
        Ok(Self { state, position, is_new, unconfirmed, last_number: Cell::new(0) })
    }

    /// Why the state is in memory instead of its file, if it is.
    pub(super) const fn displaced(&self) -> Option<&FallbackReason> {
        self.state.fallback_reason()
    }

    /// See [`State::return_to_file`].
    pub(super) fn return_to_file(&mut self, now: Instant) {
        self.state.return_to_file(now);
    }

    /// Stores the changes in `engine`, the `position` of the last message that it evaluated, and
    /// the new alerts. Each of the `removals` comes with its position among `alerts`, so that both
    /// are stored in the order in which they happened. Deletes the alerts with the `confirmed`
    /// numbers.
    pub(super) fn store(
        &mut self,
        engine: &mut Engine,
        position: Option<Position>,
        (alerts, removals): (&[Traced], &[(usize, ReportMessage)]),
        confirmed: &[i64],
    ) -> rusqlite::Result<()> {
        let position = position.or(self.position);
        let added = alerts.len() + removals.len() + engine.jobs.reports.len();
        // Only a write with new alerts or reports waits for the disk, as those must survive a power
        // cut. A lost alert would be raised again from the same samples, but with a different id.
        // And the pings behind a job's report are not delivered again.
        let synchronous = if added == 0 { "NORMAL" } else { "FULL" };
        let removed = self.state.write(|connection| {
            connection.pragma_update(None, "synchronous", synchronous)?;
            let transaction = begin_write(connection)?;
            hours::store_and_load_ranges(&transaction, engine)?;
            write_engine(&transaction, engine, position)?;
            if added > 0 {
                continue_numbers(&transaction, self.last_number.get())?;
            }
            write_jobs(&transaction, engine)?;
            let replaced = write_in_order(&transaction, alerts, removals)?;
            let deleted = delete_confirmed(&transaction, confirmed)?;
            transaction.commit()?;
            Ok(replaced + deleted)
        })?;
        engine.stored();
        self.unconfirmed = self.unconfirmed + added - removed;
        self.position = position;
        Ok(())
    }

    /// Up to `limit` stored alerts whose number is above `after`, in order.
    pub(super) fn alerts(&self, after: i64, limit: usize) -> rusqlite::Result<Vec<StoredAlert>> {
        let mut first = self.state.connection().prepare_cached(
            "SELECT number, host, body, timestamp_ms, trace FROM alerts WHERE number > ?1
             ORDER BY number LIMIT ?2",
        )?;
        let limit = i64::try_from(limit).unwrap_or(i64::MAX);
        let rows = first.query_map([after, limit], |row| {
            let trace: Option<String> = row.get(4)?;
            self.last_number.set(self.last_number.get().max(row.get(0)?));
            Ok(StoredAlert {
                number: row.get(0)?,
                host: row.get(1)?,
                body: row.get(2)?,
                timestamp_ms: row.get(3)?,
                trace: trace.and_then(|trace| trace.parse().ok()),
            })
        })?;
        rows.collect()
    }
}

/// Gives `engine` its stored state. Returns whether the database is empty, and the stream position
/// of the state.
fn restore(
    connection: &Connection,
    engine: &mut Engine,
) -> rusqlite::Result<(bool, Option<Position>)> {
    engine.hours.keep();
    let stored = connection
        .query_row("SELECT offset, fingerprint, state FROM fleet", [], |row| {
            Ok((position_from_columns((row.get(0)?, row.get(1)?)), row.get(2)?))
        })
        .optional()?;
    let Some((position, Json(fleet))) = stored else { return Ok((true, None)) };
    // All rows are read first, so that a damaged state leaves nothing in the engine.
    let (mut restored, mut checks) = (Vec::new(), None);
    let mut hosts = connection.prepare("SELECT name, state FROM hosts")?;
    let mut rows = hosts.query([])?;
    while let Some(row) = rows.next()? {
        let name: String = row.get(0)?;
        if name == Alert::CHECKS {
            checks = Some(row.get(1)?);
            continue;
        }
        let Json(host) = row.get(1)?;
        let name = HostName::new(&name).map_err(|error| {
            rusqlite::Error::FromSqlConversionFailure(0, Type::Text, error.into())
        })?;
        restored.push((name, host));
    }
    let mut jobs = BTreeMap::new();
    JOBS.read_each(connection, |name, job| drop(jobs.insert(name, job)))?;
    engine.jobs.restore(jobs);
    engine.restore_fleet(fleet);
    if let Some(Json(checks)) = checks {
        engine.restore_checks(checks);
    }
    restored.into_iter().for_each(|(name, host)| engine.restore_host(name, host));
    Ok((false, position))
}

fn write_engine(
    connection: &Connection,
    engine: &Engine,
    position: Option<Position>,
) -> rusqlite::Result<()> {
    for (name, host) in engine.stored_hosts() {
        if host.is_none_or(|host| !host.needs_hours()) {
            hours::delete(connection, name)?;
        }
        HOSTS.write(connection, name.as_str(), host)?;
    }
    // The checks are stored as a pseudo-host. An older version of the observer takes this row for a
    // host that has long been gone, and deletes it.
    if let Some(checks) = engine.stored_checks() {
        HOSTS.write(connection, Alert::CHECKS, Some(checks))?;
    }
    let (offset, fingerprint) = position_to_columns(position);
    connection
        .prepare_cached(
            "REPLACE INTO fleet (id, offset, fingerprint, state) VALUES (1, ?1, ?2, ?3)",
        )?
        .execute(params![offset, fingerprint, Json(engine.stored_fleet())])?;
    Ok(())
}

/// Stores the jobs that have changed. Their reports wait for the broker in the table of alerts.
fn write_jobs(connection: &Connection, engine: &Engine) -> rusqlite::Result<()> {
    for (name, job) in engine.jobs.to_store() {
        JOBS.write(connection, name, job)?;
    }
    let mut reports = engine.jobs.reports.iter();
    reports.try_for_each(|message| write_report(connection, Report::KEY, message, &message.report))
}

/// Makes sure that new alerts get numbers above `last`. If the file becomes unreadable, the state
/// continues in an empty in-memory database, which would count from 1 again. The publisher and the
/// notifier would then skip the new alerts, as they have already read past those numbers.
fn continue_numbers(connection: &Connection, last: i64) -> rusqlite::Result<()> {
    let mut restore = connection.prepare_cached(
        "INSERT INTO sqlite_sequence (name, seq) SELECT 'alerts', ?1
         WHERE NOT EXISTS (SELECT 1 FROM sqlite_sequence WHERE name = 'alerts')",
    )?;
    restore.execute([last]).map(drop)
}

fn write_report(
    connection: &Connection,
    host: &str,
    body: &impl Serialize,
    report: &Report,
) -> rusqlite::Result<()> {
    connection
        .prepare_cached("INSERT INTO alerts (host, body, timestamp_ms) VALUES (?1, ?2, ?3)")?
        .execute((host, Json(body), report.timestamp_ms))
        .map(drop)
}

/// Adds `alerts`, with each of the `removals` at its position among them. Returns how many older
/// alerts they replaced.
fn write_in_order(
    connection: &Connection,
    alerts: &[Traced],
    removals: &[(usize, ReportMessage)],
) -> rusqlite::Result<usize> {
    let (mut replaced, mut written) = (0, 0);
    for (position, removal) in removals {
        replaced += write_alerts(connection, &alerts[written..*position])?;
        write_report(connection, StoredAlert::REMOVAL, removal, &removal.report)?;
        written = *position;
    }
    Ok(replaced + write_alerts(connection, &alerts[written..])?)
}

/// Deletes the alerts with these numbers, and returns how many there were. A reminder may already
/// have been replaced by a later one.
fn delete_confirmed(connection: &Connection, numbers: &[i64]) -> rusqlite::Result<usize> {
    let mut delete = connection.prepare_cached("DELETE FROM alerts WHERE number = ?1")?;
    numbers.iter().map(|number| delete.execute([number])).sum()
}

/// Adds alerts, and returns how many older ones they replaced. A new reminder or update replaces
/// the alert's previous one, if that is still waiting for the broker.
fn write_alerts(connection: &Connection, alerts: &[Traced]) -> rusqlite::Result<usize> {
    let mut add = connection.prepare_cached(
        "INSERT INTO alerts (host, body, timestamp_ms, trace, reminds_of)
         VALUES (?1, ?2, ?3, ?4, ?5)",
    )?;
    let mut delete = connection.prepare_cached("DELETE FROM alerts WHERE reminds_of = ?1")?;
    let mut replaced = 0;
    for (alert, trace) in alerts {
        // Rows with the same `reminds_of` replace each other. Updates get a key of their own, so
        // that they never replace a reminder. The update that ends an episode of a recurring
        // problem gets no key, so it is never replaced.
        let reminds_of = match alert.is_update {
            true => (!alert.progress().is_dormant()).then(|| format!("update of {}", alert.id)),
            false => alert.repeat.map(|_| alert.id.to_string()),
        };
        if reminds_of.is_some() {
            replaced += delete.execute([&reminds_of])?;
        }
        let (host, trace) = (alert.host.as_str(), trace.map(|trace| trace.to_string()));
        add.execute(params![host, Json(alert), alert.timestamp_ms, trace, reminds_of])?;
    }
    Ok(replaced)
}

#[cfg(test)]
mod tests;
