//! The database of the reactions: the position in the stream of alerts, what is known of them, and
//! the notifications that are not sent, each batch in one transaction.

use resources_core::alerts::MAX_ENDED;
use resources_core::bus::Position;
use resources_store::repair::Kind;
use resources_store::{
    Format, Json, Location, OpenError, State, begin_write, position_from_columns,
    position_to_columns,
};
use rusqlite::{Connection, OptionalExtension as _, params};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::own_alerts::OwnAlerts;
use super::status::Status;
use crate::notifications::outbox::Outbox;
use crate::notifications::triage::{Changes, Triage};

const FORMAT: &Format = &Format {
    program: "observer",
    // "Rrea"
    application_id: 0x5272_6561,
    // Version 2 has more fields in its JSON, of which a program for version 1 would lose alerts.
    versions: &[include_str!("schema.sql"), "", include_str!("format3.sql")],
    page_bytes: 4_096,
    cache_bytes: 2 << 20,
    log_bytes: 16 << 20,
};

/// The other tables are as of the time of the damage, and would have notifications sent again.
pub(crate) const REPAIR: Kind = Kind {
    name: "the observer's state of notifications",
    format: FORMAT,
    tables: Some(&["silences", "incidents"]),
    read: |connection| restore(connection, 0).map(drop),
    finish: |new, _, saved| {
        let is_readable = restore(new, 0).is_ok();
        if !is_readable {
            new.execute_batch("DELETE FROM silences; DELETE FROM incidents")?;
        }
        let tables = saved.iter().map(|one| match is_readable && one.gaps.is_empty() {
            true => format!("saved all {} {}", one.rows, one.table),
            false => {
                format!("lost {} that are older than the broker's stream of alerts", one.table)
            }
        });
        let rest = "lost notifications that were not sent yet, and the last status of each notification \
             channel";
        Ok(tables.chain([rest.to_owned()]).collect())
    },
};

/// The row of a receiver.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct StoredReceiver<O = Outbox, S = Status> {
    #[serde(flatten)]
    pub(super) outbox: O,
    /// Absent before format 3.
    pub(super) status: Option<S>,
}

/// What was stored before the start.
#[derive(Debug)]
pub(super) struct Restored {
    pub(super) triage: Triage,
    /// Each receiver, by its key.
    pub(super) receivers: Vec<(Box<str>, StoredReceiver)>,
    pub(super) own: OwnAlerts,
    pub(super) position: Option<Position>,
}

#[derive(Debug)]
pub(super) struct Store {
    pub(super) state: State,
    /// The keys of outboxes to delete.
    unused: Vec<Box<str>>,
}

impl Store {
    /// Opens the database and reads it. Without content, alerts from `now_ms` on are sent.
    pub(super) fn open(location: &Location, now_ms: u64) -> Result<(Self, Restored), OpenError> {
        let (state, restored) = State::open(location, FORMAT, &[], |connection| {
            // After a power cut, too, no notification may be sent again with other content.
            connection.pragma_update(None, "synchronous", "FULL")?;
            restore(connection, now_ms)
        })?;
        Ok((Self { state, unused: Vec::new() }, restored))
    }

    /// Stores what changed, and the position that it is of.
    pub(super) fn write<'a>(
        &mut self,
        triage: &mut Triage,
        receivers: impl Iterator<Item = (&'a str, &'a Outbox, &'a Status)> + Clone,
        own: &mut OwnAlerts,
        position: Option<Position>,
    ) -> rusqlite::Result<()> {
        self.state.write(|connection| {
            let transaction = begin_write(connection)?;
            let changes = &triage.changes;
            for id in &changes.episodes {
                write_row(&transaction, "episodes", "id", id, triage.episode(id))?;
            }
            for id in &changes.silences {
                write_row(&transaction, "silences", "id", id, triage.silences.get(id))?;
            }
            for host in &changes.incidents {
                let open = triage.incidents.open.get(host);
                write_row(&transaction, "incidents", "host", host.as_str(), open)?;
            }
            if own.has_changes {
                transaction
                    .prepare_cached("REPLACE INTO own_alerts VALUES (1, ?1)")?
                    .execute([Json(&*own)])?;
            }
            for id in &changes.cleared {
                transaction
                    .prepare_cached("INSERT INTO cleared (id) VALUES (?1)")?
                    .execute([id])?;
            }
            if !changes.cleared.is_empty() {
                transaction
                .prepare_cached(
                    "DELETE FROM cleared WHERE number <= (SELECT max(number) FROM cleared) - ?1",
                )?
                .execute([i64::try_from(MAX_ENDED).unwrap_or(i64::MAX)])?;
            }
            for (key, outbox, status) in receivers.clone() {
                let row = StoredReceiver { outbox, status: Some(status) };
                write_row(&transaction, "outboxes", "reaction", key, Some(&row))?;
            }
            for key in &self.unused {
                write_row::<Outbox>(&transaction, "outboxes", "reaction", key, None)?;
            }
            let (offset, fingerprint) = position_to_columns(position);
            transaction
                .prepare_cached(
                    "REPLACE INTO place (id, offset, fingerprint, since_ms) VALUES (1, ?1, ?2, ?3)",
                )?
                .execute(params![offset, fingerprint, triage.since_ms])?;
            transaction.commit()
        })?;
        triage.changes = Changes::default();
        own.has_changes = false;
        self.unused.clear();
        Ok(())
    }

    /// Has an outbox that is no longer used deleted with the next write.
    pub(super) fn delete_outbox(&mut self, key: &str) {
        self.unused.push(key.into());
    }
}

fn restore(connection: &Connection, now_ms: u64) -> rusqlite::Result<Restored> {
    let stored = connection
        .query_row("SELECT offset, fingerprint, since_ms FROM place", [], |row| {
            Ok((position_from_columns((row.get(0)?, row.get(1)?)), row.get(2)?))
        })
        .optional()?;
    let (position, since_ms) = stored.unwrap_or((None, now_ms));
    let mut triage = Triage::new(since_ms);
    read_each(connection, "SELECT id, state FROM episodes", |_, episode| {
        triage.restore_episode(episode);
    })?;
    read_each(connection, "SELECT id, state FROM silences", |_, silence| {
        triage.silences.restore(silence);
    })?;
    let mut cleared = connection.prepare("SELECT id FROM cleared ORDER BY number")?;
    let mut rows = cleared.query([])?;
    while let Some(row) = rows.next()? {
        triage.restore_cleared(&row.get::<_, String>(0)?);
    }
    read_each(connection, "SELECT host, state FROM incidents", |host, open| {
        triage.incidents.open.extend(host.parse().ok().map(|host| (host, open)));
    })?;
    let mut receivers = Vec::new();
    read_each(connection, "SELECT reaction, state FROM outboxes", |key, receiver| {
        receivers.push((key, receiver));
    })?;
    let own = connection.query_row("SELECT state FROM own_alerts", [], |row| row.get(0));
    let own = own.optional()?.map(|Json(own)| own).unwrap_or_default();
    Ok(Restored { triage, receivers, own, position })
}

/// Reads rows of a key and a value in JSON.
fn read_each<T: DeserializeOwned>(
    connection: &Connection,
    query: &str,
    mut receive: impl FnMut(Box<str>, T),
) -> rusqlite::Result<()> {
    let mut statement = connection.prepare(query)?;
    let mut rows = statement.query([])?;
    while let Some(row) = rows.next()? {
        let Json(value) = row.get(1)?;
        receive(row.get(0)?, value);
    }
    Ok(())
}

/// Writes a row of a key and a value in JSON, or deletes it when there is no value.
fn write_row<T: Serialize>(
    connection: &Connection,
    table: &str,
    key_column: &str,
    key: &str,
    value: Option<&T>,
) -> rusqlite::Result<()> {
    match value {
        Some(value) => connection
            .prepare_cached(&format!("REPLACE INTO {table} VALUES (?1, ?2)"))?
            .execute(params![key, Json(value)])?,
        None => connection
            .prepare_cached(&format!("DELETE FROM {table} WHERE {key_column} = ?1"))?
            .execute([key])?,
    };
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_write_survives_a_power_cut() {
        let dir = tempfile::tempdir().unwrap();
        let location = Location::File(dir.path().join("reactions.sqlite"));
        let (store, _) = Store::open(&location, 0).unwrap();
        let full: i64 = store
            .state
            .connection()
            .pragma_query_value(None, "synchronous", |row| row.get(0))
            .unwrap();
        assert_eq!(full, 2);
    }
}
