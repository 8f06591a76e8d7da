//! Stores the notifier's state in SQLite: the stage "store".
//!
//! Each write is one transaction with the position in the stream of alerts, the known alerts and
//! silences, and the notifications that are not yet delivered. So a restart neither repeats nor
//! loses a notification.

use resources_core::bus::Position;
use resources_model::alerts::MAX_ENDED;
use resources_store::repair::DatabaseKind;
use resources_store::{
    Format, Json, Location, OpenError, State, begin_write, position_from_columns,
    position_to_columns,
};
use rusqlite::{Connection, OptionalExtension as _, params};
use serde::{Deserialize, Serialize};

use super::hub_alerts::HubAlerts;
use super::missed::Missed;
use super::publish_queue::PublishQueue;
use super::receivers::{Receivers, StoredReceiver};
use super::summaries::Summaries;
use crate::json_table::JsonTable;
use crate::notifications::triage::Triage;

const EPISODES: JsonTable = JsonTable { name: "episodes", key_column: "id" };
const SILENCES: JsonTable = JsonTable { name: "silences", key_column: "id" };
const INCIDENTS: JsonTable = JsonTable { name: "incidents", key_column: "host" };
const RECEIVERS: JsonTable = JsonTable { name: "outboxes", key_column: "reaction" };

const FORMAT: &Format = &Format {
    program: "observer",
    // The ASCII codes of "Rrea".
    application_id: 0x5272_6561,
    // Version 2 changes only the JSON in the rows. It still has its own number, as a program for
    // version 1 would ignore the new fields, and so lose alerts.
    versions: &[include_str!("schema.sql"), "", include_str!("format3.sql")],
    page_bytes: 4_096,
    cache_bytes: 2 << 20,
    log_bytes: 16 << 20,
};

/// How `resources repair` repairs this database. It saves only the silences, and the incidents that
/// are open at services such as PagerDuty. The other tables have not been updated since the damage,
/// so restoring them would cause notifications to be sent again.
pub(crate) const REPAIR: DatabaseKind = DatabaseKind {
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

/// The parts of the state that concern the hub as a whole. They share the one row of the table
/// `own_alerts`.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct HubState {
    #[serde(flatten)]
    pub(super) alerts: HubAlerts,
    #[serde(flatten)]
    pub(super) publish_queue: PublishQueue,
    #[serde(flatten)]
    pub(super) summaries: Summaries,
    #[serde(flatten)]
    pub(super) missed: Missed,
}

impl HubState {
    pub(super) const fn has_changes(&self) -> bool {
        self.alerts.has_changes
            || self.publish_queue.has_changes
            || self.summaries.has_changes
            || self.missed.has_changes
    }

    pub(super) const fn mark_stored(&mut self) {
        self.alerts.has_changes = false;
        self.publish_queue.has_changes = false;
        self.summaries.has_changes = false;
        self.missed.has_changes = false;
    }
}

/// The state as it was stored before the start.
#[derive(Debug)]
pub(super) struct Restored {
    pub(super) triage: Triage,
    /// The row of each receiver, with its key.
    pub(super) receivers: Vec<(Box<str>, StoredReceiver)>,
    pub(super) hub: HubState,
    pub(super) position: Option<Position>,
}

#[derive(Debug)]
pub(super) struct Store {
    pub(super) state: State,
}

impl Store {
    /// Opens and reads the database. If it is empty, `now_ms` becomes the time of the first start.
    pub(super) fn open(location: &Location, now_ms: u64) -> Result<(Self, Restored), OpenError> {
        let (state, restored) = State::open(location, FORMAT, &[], |connection| {
            // Each commit waits for the disk. Otherwise a power cut could lose the record of a
            // notification that was already sent. Its alerts would then be sent again, possibly
            // under a different id, so that receivers could not drop the duplicate.
            connection.pragma_update(None, "synchronous", "FULL")?;
            restore(connection, now_ms)
        })?;
        Ok((Self { state }, restored))
    }

    /// Writes all changes, and the stream position that they go up to, in one transaction.
    pub(super) fn write(
        &mut self,
        triage: &Triage,
        receivers: &Receivers,
        hub: &HubState,
        position: Option<Position>,
    ) -> rusqlite::Result<()> {
        self.state.write(|connection| {
            let transaction = begin_write(connection)?;
            write_triage(&transaction, triage)?;
            if hub.has_changes() {
                transaction
                    .prepare_cached("REPLACE INTO own_alerts VALUES (1, ?1)")?
                    .execute([Json(hub)])?;
            }
            write_cleared(&transaction, &triage.episodes.newly_cleared)?;
            write_receivers(&transaction, receivers)?;
            let (offset, fingerprint) = position_to_columns(position);
            transaction
                .prepare_cached(
                    "REPLACE INTO place (id, offset, fingerprint, since_ms) VALUES (1, ?1, ?2, ?3)",
                )?
                .execute(params![offset, fingerprint, triage.since_ms])?;
            transaction.commit()
        })
    }
}

fn write_triage(connection: &Connection, triage: &Triage) -> rusqlite::Result<()> {
    let Triage { episodes, silences, incidents, .. } = triage;
    for id in episodes.changed.union(&episodes.revised) {
        EPISODES.write(connection, id, episodes.get(id))?;
    }
    for id in &silences.changed {
        SILENCES.write(connection, id, silences.get(id))?;
    }
    for host in &incidents.changed {
        INCIDENTS.write(connection, host.as_str(), incidents.open.get(host))?;
    }
    Ok(())
}

/// Appends the ids of cleared alerts, and deletes all but the last [`MAX_ENDED`].
fn write_cleared(connection: &Connection, ids: &[Box<str>]) -> rusqlite::Result<()> {
    if ids.is_empty() {
        return Ok(());
    }
    for id in ids {
        connection.prepare_cached("INSERT INTO cleared (id) VALUES (?1)")?.execute([id])?;
    }
    let mut delete_old = connection.prepare_cached(
        "DELETE FROM cleared WHERE number <= (SELECT max(number) FROM cleared) - ?1",
    )?;
    delete_old.execute([i64::try_from(MAX_ENDED).unwrap_or(i64::MAX)]).map(drop)
}

fn write_receivers(connection: &Connection, receivers: &Receivers) -> rusqlite::Result<()> {
    for receiver in receivers.iter().filter(|it| it.has_changes || it.has_routine_changes) {
        let row = StoredReceiver { outbox: &receiver.outbox, status: Some(&receiver.status) };
        RECEIVERS.write(connection, receiver.config.key(), Some(row))?;
    }
    receivers.removed_keys.iter().try_for_each(|key| RECEIVERS.delete(connection, key))
}

fn restore(connection: &Connection, now_ms: u64) -> rusqlite::Result<Restored> {
    let stored = connection
        .query_row("SELECT offset, fingerprint, since_ms FROM place", [], |row| {
            Ok((position_from_columns((row.get(0)?, row.get(1)?)), row.get(2)?))
        })
        .optional()?;
    let (position, since_ms) = stored.unwrap_or((None, now_ms));
    let triage = restore_triage(connection, since_ms)?;
    let mut receivers = Vec::new();
    RECEIVERS.read_each(connection, |key, receiver| receivers.push((key, receiver)))?;
    let hub = connection.query_row("SELECT state FROM own_alerts", [], |row| row.get(0));
    let hub = hub.optional()?.map(|Json(hub)| hub).unwrap_or_default();
    Ok(Restored { triage, receivers, hub, position })
}

fn restore_triage(connection: &Connection, since_ms: u64) -> rusqlite::Result<Triage> {
    let mut triage = Triage::new(since_ms);
    EPISODES.read_each(connection, |_, episode| triage.episodes.restore(episode))?;
    SILENCES.read_each(connection, |_, silence| triage.silences.restore(silence))?;
    let mut cleared = connection.prepare("SELECT id FROM cleared ORDER BY number")?;
    let mut rows = cleared.query([])?;
    while let Some(row) = rows.next()? {
        triage.episodes.restore_cleared(&row.get::<_, String>(0)?);
    }
    INCIDENTS.read_each(connection, |host, open| {
        triage.incidents.open.extend(host.parse().ok().map(|host| (host, open)));
    })?;
    Ok(triage)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_row_of_the_hub_keeps_its_released_format() {
        let alert = serde_json::json!({
            "id": "reactions-1", "host": "resources.pipeline", "state": "raised", "kind": "failed",
            "since_ms": 1, "timestamp_ms": 2,
        });
        let ledger = serde_json::json!({
            "since_ms": 1, "unmonitored_ms": 2, "is_incomplete": false,
            "tallies": [{"alert": alert, "episodes": 3, "lasted_ms": 4}],
        });
        let full = serde_json::json!({
            "raised": [alert], "unpublished": [alert], "recent_ends": [alert],
            "ledgers": {"mail": ledger},
        });
        for row in [full, serde_json::json!({"raised": [], "unpublished": []})] {
            let hub: HubState = serde_json::from_str(&row.to_string()).unwrap();
            assert_eq!(serde_json::to_value(hub).unwrap(), row);
        }
    }

    #[test]
    fn a_ledger_with_the_disks_of_an_earlier_version_is_read() {
        let ledger = serde_json::json!({"since_ms": 7, "disks": [["db", "/", 9.5]]});
        let row = serde_json::json!({"raised": [], "unpublished": [], "ledgers": {"mail": ledger}});
        let hub: HubState = serde_json::from_str(&row.to_string()).unwrap();
        assert_eq!(serde_json::to_value(hub).unwrap()["ledgers"]["mail"]["since_ms"], 7);
    }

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
