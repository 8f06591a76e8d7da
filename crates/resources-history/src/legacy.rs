//! Reads the legacy tables of the file formats 1 to 7, and migrates them into compressed blocks.
//! Those tables have one row for each *bucket*, which summarises one series for 10 seconds, a
//! minute or an hour. Their values are in hundredths.
//!
//! Each step of the migration converts some rows in one transaction, and queries read both the rows
//! and the blocks. So the migration can be interrupted at any moment, needs no space for a copy,
//! and has no state other than the remaining rows.

use std::ops::Range;

use resources_store::{begin_write, is_damage};
use rusqlite::{Connection, OptionalExtension as _, Row};

use super::catalog;
use super::decimal::Decimal;
use super::encoding::{OnDamage, unless_damaged};
use super::partition::{Partition, SeriesId};
use super::rollup::{Bucket, Rollup, roll_up};
use super::tier::{Tier, hour_s};

/// The tiers that had a table.
pub(super) const TABLES: [(Tier, &str); 3] =
    [(Tier::TenSeconds, "rollup_10s"), (Tier::Minute, "rollup_1m"), (Tier::Hour, "rollup_1h")];

/// The maximum number of rows that one step moves.
const MAX_ROWS: usize = 20_000;

const COLUMNS: &str = "bucket_s, minimum, maximum, total, samples";

/// The bucket of a row that begins with [`COLUMNS`].
fn bucket(row: &Row<'_>) -> rusqlite::Result<Bucket> {
    let number = |column| row.get::<_, i64>(column);
    let (minimum, maximum, total) = (number(1)?, number(2)?, number(3)?);
    let samples = number(4)?.max(1);
    // Older versions rounded an average below 10 to two decimals, whereas it now gets four
    // significant digits. Round the total to that older average, so that it does not look more
    // precise than its values were.
    #[expect(clippy::cast_precision_loss, clippy::cast_possible_truncation, reason = "it is small")]
    let total = match total / samples {
        -999..=999 => ((total as f64 / samples as f64).round() as i64).saturating_mul(samples),
        _ => total,
    };
    let [minimum, maximum, total] = [minimum, maximum, total].map(Decimal::hundredths);
    let time_ms = number(0)?.max(0).saturating_mul(1_000).cast_unsigned();
    Ok((time_ms, Rollup { minimum, maximum, total, samples: samples.cast_unsigned() }))
}

/// Calls `each` with the first `limit` buckets of a series that start in `range_ms`.
pub(super) fn read(
    connection: &Connection,
    tier: Tier,
    (host_id, resource_id): SeriesId,
    (range_ms, limit): (&Range<u64>, usize),
    mut each: impl FnMut(Bucket),
) -> rusqlite::Result<()> {
    let Some((_, table)) = TABLES.into_iter().find(|(of, _)| *of == tier) else { return Ok(()) };
    let mut statement = connection.prepare_cached(&format!(
        "SELECT {COLUMNS} FROM {table}
         WHERE host_id = ?1 AND resource_id = ?2 AND bucket_s >= ?3 AND bucket_s < ?4
         ORDER BY bucket_s"
    ))?;
    let (from_s, to_s) = (range_ms.start.div_ceil(1_000), range_ms.end.div_ceil(1_000));
    let buckets = statement.query_map((host_id, resource_id, from_s, to_s), bucket)?;
    buckets.take(limit).try_for_each(|bucket| bucket.map(&mut each))
}

/// Iterates over the series of a host in all legacy tables. `after` holds the host's id and a
/// resource id, and the result is the host's next higher resource id.
pub(super) fn next_resource(
    connection: &Connection,
    after: SeriesId,
) -> rusqlite::Result<Option<i64>> {
    let mut next = connection.prepare_cached(
        "SELECT min(id) FROM (
             SELECT min(resource_id) AS id FROM rollup_10s WHERE host_id = ?1 AND resource_id > ?2
             UNION ALL SELECT min(resource_id) FROM rollup_1m WHERE host_id = ?1 AND resource_id > ?2
             UNION ALL SELECT min(resource_id) FROM rollup_1h WHERE host_id = ?1 AND resource_id > ?2)",
    )?;
    next.query_row(after, |row| row.get(0))
}

/// Whether any row is left.
pub(super) fn exist(connection: &Connection) -> rusqlite::Result<bool> {
    let any = "SELECT 1 FROM rollup_10s UNION ALL SELECT 1 FROM rollup_1m \
               UNION ALL SELECT 1 FROM rollup_1h";
    connection.prepare_cached(any)?.exists([])
}

/// Migrates all rows of one host, stopping at any damage.
pub(super) fn migrate_host(
    connection: &mut Connection,
    host_id: i64,
    on_damage: OnDamage<'_>,
) -> rusqlite::Result<()> {
    for table in TABLES {
        while unless_damaged(move_rows(connection, table, host_id, on_damage), on_damage)?
            == Some(true)
        {}
    }
    Ok(())
}

/// The progress of the migration, which goes host by host.
#[derive(Debug, Default)]
pub(super) struct Migration {
    /// For each table, the id of the first host that may still have readable rows.
    from: [i64; 3],
    /// The share of the hosts that is done; `None` before the first step and after the last.
    pub(super) percentage: Option<u8>,
    is_done: bool,
}

impl Migration {
    /// Migrates a few rows, and returns whether there were any. Damaged rows are left for a repair.
    pub(super) fn step(
        &mut self,
        connection: &mut Connection,
        on_damage: OnDamage<'_>,
    ) -> rusqlite::Result<bool> {
        if self.is_done {
            return Ok(false);
        }
        let Some((host_id, at)) = self.next(connection, on_damage)? else {
            self.is_done = true;
            if self.percentage.take().is_some() {
                tracing::info!("history is migrated into blocks");
            }
            return Ok(false);
        };
        let percentage = connection
            .prepare_cached("SELECT coalesce(100 * sum(id < ?1) / count(*), 0) FROM host")?
            .query_row([host_id], |row| row.get(0))?;
        if self.percentage.replace(percentage).is_none_or(|before| before / 10 < percentage / 10) {
            tracing::info!(percentage, "migrating history into blocks: {percentage} % done");
        }
        let moved = move_rows(connection, TABLES[at], host_id, on_damage);
        if unless_damaged(moved, on_damage)?.is_none() {
            self.from[at] = host_id + 1;
        }
        Ok(true)
    }

    /// The first host that has rows, and the index of their table.
    fn next(
        &mut self,
        connection: &Connection,
        on_damage: OnDamage<'_>,
    ) -> rusqlite::Result<Option<(i64, usize)>> {
        let mut found = Vec::new();
        for (at, (_, table)) in TABLES.into_iter().enumerate() {
            let first =
                format!("SELECT host_id FROM {table} WHERE host_id >= ?1 ORDER BY 1 LIMIT 1");
            let (mut first, from) = (connection.prepare_cached(&first)?, &mut self.from[at]);
            let host_id = loop {
                match first.query_row([*from], |row| row.get(0)).optional() {
                    Err(error) if is_damage(&error) => on_damage(&error),
                    host_id => break host_id?,
                }
                let after = "SELECT min(id) FROM host WHERE id > ?1";
                match connection.query_row(after, [*from], |row| row.get(0))? {
                    Some(next) => *from = next,
                    None => break None,
                }
            };
            found.extend(host_id.map(|host_id| (host_id, at)));
        }
        Ok(found.into_iter().min())
    }
}

/// Moves the first rows of a host into blocks. Returns whether there were any.
fn move_rows(
    connection: &mut Connection,
    (tier, table): (Tier, &str),
    host_id: i64,
    on_damage: OnDamage<'_>,
) -> rusqlite::Result<bool> {
    let transaction = begin_write(connection)?;
    let mut series: Vec<(i64, Vec<Bucket>)> = Vec::new();
    let mut last: Option<(i64, i64)> = None;
    {
        let mut statement = transaction.prepare_cached(&format!(
            "SELECT {COLUMNS}, resource_id FROM {table} WHERE host_id = ?1
             ORDER BY resource_id, bucket_s LIMIT {MAX_ROWS}"
        ))?;
        let mut rows = statement.query([host_id])?;
        while let Some(row) = rows.next()? {
            let (resource_id, bucket) = (row.get(5)?, bucket(row)?);
            match series.last_mut() {
                Some((id, buckets)) if *id == resource_id => buckets.push(bucket),
                _ => series.push((resource_id, vec![bucket])),
            }
            last = Some((resource_id, row.get(0)?));
        }
    }
    let Some((resource_id, bucket_s)) = last else { return Ok(false) };
    // Delete the rows first, so that the blocks reuse their pages.
    transaction
        .prepare_cached(&format!(
            "DELETE FROM {table} WHERE host_id = ?1 AND (resource_id, bucket_s) <= (?2, ?3)"
        ))?
        .execute((host_id, resource_id, bucket_s))?;
    for (resource_id, mut buckets) in series {
        roll_up(&mut buckets, tier);
        let newest_ms = buckets.last().map_or(0, |(time_ms, _)| *time_ms);
        catalog::record_hour(&transaction, (host_id, resource_id), hour_s(newest_ms))?;
        Partition::Tier(tier).merge(&transaction, (host_id, resource_id), &buckets, on_damage)?;
    }
    transaction.commit()?;
    Ok(true)
}
