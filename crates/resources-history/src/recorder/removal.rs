//! Applies the removal of a host: deletes its history and cleared alerts, or after a rename keeps
//! both under the new name. A rename arrives as a removal with a `successor`, which is the new
//! name.
//!
//! A removed host's uptime and results of checks stay, as status pages have published them. They get
//! an *alias*, so that the next host of that name inherits nothing. The row in `host` gets the name
//! `~ALIAS`, which no host can have, and which sorts after all that one can.

use resources_core::bus::Position;
use resources_model::contract::{HostName, Removal};
use resources_store::begin_write;
use rusqlite::{Connection, Transaction};

use super::MAX_AHEAD_MS;
use super::host::read_counted;
use crate::alerts::absences;
use crate::database::{HOST_TABLES, host_id, write_position};
use crate::encoding::OnDamage;
use crate::host_moves::{alias, removed_ms};
use crate::legacy::migrate_host;
use crate::partition::Partition;
use crate::spans;

/// The maximum number of blocks that one transaction moves or deletes, so that the writer of
/// alerts, which shares the file, is not locked out for long.
const MAX_BLOCKS: usize = 1_000;

/// The maximum number of stored removals. The oldest is evicted.
const MAX_REMOVALS: usize = 10_000;

/// A removal that is not written yet.
#[derive(Debug)]
pub(super) struct PendingRemoval {
    pub(super) host: HostName,
    pub(super) successor: Option<HostName>,
    /// Samples until this time do not bring the host back.
    pub(super) until_ms: u64,
    /// The removal's position in the stream.
    pub(super) position: Option<Position>,
}

impl PendingRemoval {
    pub(super) fn new(removal: Removal, now_ms: u64, position: Option<Position>) -> Self {
        let until_ms = removal.until_ms(now_ms);
        let Removal { host, successor, .. } = removal;
        Self { host, successor, until_ms, position }
    }

    /// Writes the removal, in several transactions if there are many rows. Only the last
    /// transaction stores its position, so after a failure or a restart the next call continues the
    /// work.
    pub(super) fn write(
        &self,
        connection: &mut Connection,
        on_damage: OnDamage<'_>,
    ) -> rusqlite::Result<()> {
        // A removal that is already stored is not applied again, as its message may arrive twice.
        let is_new = removed_ms(connection, self.host.as_str())? < Some(self.until_ms);
        let id = if is_new { self.host_id(connection, on_damage)? } else { None };
        let successor_id = match &self.successor {
            Some(successor) => host_id(connection, successor.as_str())?,
            None => None,
        };
        match (id, &self.successor, successor_id) {
            (Some(id), None, _) => take_blocks(connection, id, None, on_damage)?,
            // The host was renamed, and history already has data under both names. Merge the blocks
            // of the new name into those of the old name, as the new name usually has fewer blocks
            // to move. `rename` below then gives the merged host the new name.
            (Some(id), _, Some(successor_id)) => {
                migrate_host(connection, successor_id, on_damage)?;
                take_blocks(connection, successor_id, Some(id), on_damage)?;
            }
            _ => {}
        }
        let alias = alias(self.host.as_str(), self.until_ms);
        let transaction = begin_write(connection)?;
        let first_sample = "SELECT min(from_ms) FROM host_span WHERE host_id = ?1";
        let named_ms = transaction.query_row(first_sample, [successor_id], |row| row.get(0))?;
        match (id, &self.successor) {
            (Some(id), None) => delete(&transaction, id, &alias)?,
            (Some(id), Some(successor)) => rename(&transaction, id, successor, successor_id)?,
            _ => {}
        }
        if is_new {
            remove_cleared(&transaction, &self.host, self.successor.as_ref(), self.until_ms)?;
            transaction.execute(
                "DELETE FROM host_rules WHERE host = ?1 AND timestamp_ms <= ?2",
                (self.host.as_str(), self.until_ms),
            )?;
            self.move_uptime(
                &transaction,
                self.successor.as_ref().map_or(&alias, HostName::as_str),
            )?;
            self.store(&transaction, named_ms)?;
        }
        if let Some(position) = self.position {
            write_position(&transaction, "position", position)?;
        }
        transaction.commit()
    }

    /// Moves the host's absences and maintenance to `name`. Later ones belong to a host that was
    /// added again under its name.
    fn move_uptime(&self, transaction: &Transaction<'_>, name: &str) -> rusqlite::Result<()> {
        let (host, until_ms) = (self.host.as_str(), self.until_ms);
        // An absence that has not ended is known only from its alert, which keeps the host's name.
        for it in absences(transaction, host, until_ms)? {
            if it.until_ms.is_none() && it.from_ms <= until_ms && self.successor.is_none() {
                let insert = "INSERT OR IGNORE INTO absence VALUES (?1, ?2, ?3, ?4)";
                transaction.execute(insert, (name, until_ms, it.from_ms, it.is_stopped))?;
            }
        }
        for sql in [
            "UPDATE OR REPLACE absence SET host = ?3 WHERE host = ?1 AND from_ms <= ?2",
            "UPDATE silence SET maintained_host = ?3 WHERE maintained_host = ?1 AND timestamp_ms <= ?2",
        ] {
            transaction.execute(sql, (host, until_ms, name))?;
        }
        Ok(())
    }

    /// The id of the host to remove; `None` if it is not in history, or was added again after the
    /// removal.
    fn host_id(
        &self,
        connection: &mut Connection,
        on_damage: OnDamage<'_>,
    ) -> rusqlite::Result<Option<i64>> {
        let Some(id) = host_id(connection, self.host.as_str())? else { return Ok(None) };
        migrate_host(connection, id, on_damage)?;
        // Normally all stored samples were published before the removal, even if the host's clock
        // dates them a little later. But samples that are far newer mean that this removal is an
        // old message, and that they belong to a host that was added again. That host must be left
        // alone.
        let newest_s = self.until_ms.saturating_add(MAX_AHEAD_MS) / 1_000;
        let was_added_again: bool = connection
            .prepare_cached(
                "SELECT EXISTS (SELECT 1 FROM host_series WHERE host_id = ?1 AND hour_s > ?2)",
            )?
            .query_row((id, newest_s), |row| row.get(0))?;
        Ok((!was_added_again).then_some(id))
    }

    /// Stores the removal itself, which decides what happens to samples that arrive later.
    /// `named_ms` is the time of the successor's first sample.
    fn store(&self, transaction: &Transaction<'_>, named_ms: Option<u64>) -> rusqlite::Result<()> {
        let successor = self.successor.as_ref().map(HostName::as_str);
        let named_ms = successor.map(|_| self.until_ms.min(named_ms.unwrap_or(u64::MAX)));
        transaction.execute(
            "INSERT INTO removed (host, until_ms, successor, named_ms) VALUES (?1, ?2, ?3, ?4)",
            (self.host.as_str(), self.until_ms, successor, named_ms),
        )?;
        transaction
            .prepare_cached(
                "DELETE FROM removed WHERE (host, until_ms) IN (
                     SELECT host, until_ms FROM removed ORDER BY until_ms DESC LIMIT -1 OFFSET ?1)",
            )?
            .execute([MAX_REMOVALS])?;
        Ok(())
    }
}

/// Deletes all blocks of the host `id`, after merging them into the blocks of the host `into`, if
/// given.
fn take_blocks(
    connection: &mut Connection,
    id: i64,
    into: Option<i64>,
    on_damage: OnDamage<'_>,
) -> rusqlite::Result<()> {
    for partition in Partition::ALL {
        let mut from_s = 0;
        while let Some(start_s) = partition.next_start_s(connection, from_s)? {
            let transaction = begin_write(connection)?;
            let count =
                partition.delete(&transaction, (start_s, id), MAX_BLOCKS, |resource_id| {
                    let Some(into) = into else { return Ok(()) };
                    let buckets =
                        partition.get(&transaction, start_s, (id, resource_id), on_damage)?;
                    partition.merge(&transaction, (into, resource_id), &buckets, on_damage)
                })?;
            transaction.commit()?;
            from_s = if count < MAX_BLOCKS { start_s + 1 } else { start_s };
        }
    }
    Ok(())
}

/// Deletes the cleared alerts of a removed host, or moves them to its new name, `successor`. Alerts
/// that are still active are deleted or moved later, when they clear. `transaction` must also store
/// the removal.
fn remove_cleared(
    transaction: &Transaction<'_>,
    host: &HostName,
    successor: Option<&HostName>,
    until_ms: u64,
) -> rusqlite::Result<()> {
    // Later alerts belong to a host that was added again under this name.
    const OF_HOST: &str = "WHERE host = ?1 AND cleared_ms IS NOT NULL AND since_ms <= ?2";
    let host = host.as_str();
    match successor {
        Some(successor) => transaction.execute(
            &format!("UPDATE alert SET host = ?3 {OF_HOST}"),
            (host, until_ms, successor.as_str()),
        ),
        None => transaction.execute(&format!("DELETE FROM alert {OF_HOST}"), (host, until_ms)),
    }
    .map(drop)
}

/// Deletes all rows of a host other than its blocks and its spans, which get the `alias`.
fn delete(transaction: &Transaction<'_>, id: i64, alias: &str) -> rusqlite::Result<()> {
    spans::merge_host(transaction, id, None)?;
    for table in HOST_TABLES.into_iter().filter(|it| !["host_span", "check_span"].contains(it)) {
        transaction.execute(&format!("DELETE FROM {table} WHERE host_id = ?1"), [id])?;
    }
    for sql in [
        "DELETE FROM taken WHERE run_id IN (SELECT id FROM run WHERE host_id = ?1)",
        "DELETE FROM run WHERE host_id = ?1",
    ] {
        transaction.prepare_cached(sql)?.execute([id])?;
    }
    // The alias is taken if a repair has lost the removal, and the stream was read again.
    let rename = "UPDATE OR REPLACE host SET name = '~' || ?2 WHERE id = ?1";
    transaction.execute(rename, (id, alias)).map(drop)
}

/// Renames the host `id` to `successor`. If that name already has a host, `successor_id`, all of
/// its rows other than blocks are merged in.
fn rename(
    transaction: &Transaction<'_>,
    id: i64,
    successor: &HostName,
    successor_id: Option<i64>,
) -> rusqlite::Result<()> {
    spans::merge_host(transaction, id, successor_id)?;
    // Delete the host's stored analyses, because their JSON contains the old name.
    transaction.execute("DELETE FROM latest WHERE host_id = ?1", [id])?;
    transaction.execute("DELETE FROM facts WHERE host_id = ?1", [id])?;
    if let Some(successor_id) = successor_id {
        transaction.execute(
            "UPDATE host_series AS new SET hour_s = max(new.hour_s, old.hour_s) FROM host_series AS old
             WHERE new.host_id = ?1 AND old.host_id = ?2 AND old.resource_id = new.resource_id",
            (successor_id, id),
        )?;
        // Where both names have a row, the new name's row wins.
        for table in HOST_TABLES {
            let take = format!("UPDATE OR REPLACE {table} SET host_id = ?2 WHERE host_id = ?1");
            transaction.execute(&take, (successor_id, id))?;
        }
        move_runs(transaction, successor_id, id)?;
        transaction.execute("DELETE FROM host WHERE id = ?1", [successor_id])?;
    }
    transaction.execute("UPDATE host SET name = ?2 WHERE id = ?1", (id, successor.as_str()))?;
    Ok(())
}

/// Moves the tracker runs of the host `id` to the host `into`. A run lasts from a start of the
/// tracker until it exits. If both hosts have the same run, its sequence numbers are merged.
fn move_runs(transaction: &Transaction<'_>, id: i64, into: i64) -> rusqlite::Result<()> {
    let shared_runs: Vec<(i64, i64)> = transaction
        .prepare(
            "SELECT one.id, other.id FROM run AS one
             JOIN run AS other ON other.host_id = ?2 AND other.name = one.name
             WHERE one.host_id = ?1",
        )?
        .query_map((id, into), |row| row.try_into())?
        .collect::<Result<_, _>>()?;
    for (run, into_run) in shared_runs {
        let mut counted = read_counted(transaction, into_run)?;
        counted.merge(&read_counted(transaction, run)?);
        transaction.execute("DELETE FROM taken WHERE run_id IN (?1, ?2)", (run, into_run))?;
        transaction.execute("DELETE FROM run WHERE id = ?1", [run])?;
        let mut insert = transaction
            .prepare_cached("INSERT INTO taken (run_id, first, last) VALUES (?1, ?2, ?3)")?;
        for range in counted.ranges() {
            insert.execute((into_run, range.first, range.last))?;
        }
    }
    transaction.execute("UPDATE run SET host_id = ?2 WHERE host_id = ?1", (id, into))?;
    Ok(())
}
