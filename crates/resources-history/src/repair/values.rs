//! Finds damaged or missing values, both in the compressed blocks and in the table `fresh`, which
//! holds the samples that are not packed yet, and describes them for the repair's report.

use std::collections::BTreeMap;
use std::time::{Duration, SystemTime};

use humantime::format_rfc3339_seconds;
use rusqlite::Connection;
use rusqlite::types::Value;

use crate::partition::{BLOCK, Partition, SeriesId};
use crate::tier::hour_s;
use crate::{block, fresh};

/// The result of scanning the tables `block` and `fresh`.
#[derive(Default)]
pub(super) struct ScannedValues {
    pub(super) count: u64,
    /// Each series with the last hour in which it may have a value.
    pub(super) series: BTreeMap<SeriesId, u64>,
    /// The rows whose bytes do not match their checksum, with their table.
    pub(super) damaged: Vec<(&'static str, i64)>,
}

pub(super) fn read_values(connection: &Connection) -> rusqlite::Result<ScannedValues> {
    let mut read = ScannedValues::default();
    let mut record = |series, hour_s: u64, count| {
        read.count += count;
        read.series
            .entry(series)
            .and_modify(|last_s| *last_s = hour_s.max(*last_s))
            .or_insert(hour_s);
    };
    let mut damaged = Vec::new();
    let mut blocks =
        connection.prepare("SELECT start_s, data, rowid, host_id, resource_id FROM block")?;
    let mut rows = blocks.query([])?;
    while let Some(row) = rows.next()? {
        match (block::count(row.get_ref(1)?.as_blob().unwrap_or_default()), row.get(0)) {
            (Ok(count), Ok(start_s)) => record((row.get(3)?, row.get(4)?), start_s, count),
            _ => damaged.push(("block", row.get(2)?)),
        }
    }
    let mut samples = connection.prepare("SELECT hour_s, data, rowid, host_id FROM fresh")?;
    let mut rows = samples.query([])?;
    while let Some(row) = rows.next()? {
        let host_id = row.get(3)?;
        if fresh::decode_row(
            row,
            |_| true,
            |one| record((host_id, one.resource_id), hour_s(one.time_ms), 1),
        )
        .is_err()
        {
            damaged.push(("fresh", row.get(2)?));
        }
    }
    Ok(ScannedValues { damaged, ..read })
}

/// Deletes these rows, and describes what each held.
pub(super) fn delete_damaged(
    connection: &Connection,
    rows: &[(&str, i64)],
) -> rusqlite::Result<Vec<String>> {
    let delete = |(table, row): &(&str, i64)| {
        if *table == "fresh" {
            let delete = "DELETE FROM fresh WHERE rowid = ?1
                RETURNING (SELECT name FROM host WHERE id = host_id), max(hour_s, 0)";
            let (host, hour_s): (Option<String>, u64) =
                connection.query_one(delete, [row], |row| row.try_into())?;
            let host = host.unwrap_or_else(|| "an unknown host".to_owned());
            return Ok(format!("lost a few samples of {host} in the hour from {}", time(hour_s)));
        }
        let delete =
            "DELETE FROM block WHERE rowid = ?1 RETURNING width_s, start_s, host_id, resource_id";
        Ok(describe_block(connection, connection.query_one(delete, [row], |row| row.try_into())?))
    };
    rows.iter().map(delete).collect()
}

/// Describes the lost blocks, which only the index of the damaged file still lists.
pub(super) fn missing_blocks(new: &Connection, old: &Connection) -> rusqlite::Result<Vec<String>> {
    let keys = "SELECT width_s, start_s, host_id, resource_id FROM block INDEXED BY block_key ORDER BY 1, 2, 3, 4";
    let Ok(mut keys) = old.prepare(keys) else { return Ok(Vec::new()) };
    let (mut find, mut lost) = (new.prepare(BLOCK)?, Vec::new());
    for key in keys.query_map([], |row| BlockKey::try_from(row))?.map_while(Result::ok) {
        if !find.exists(key)? {
            lost.push(describe_block(new, key));
        }
    }
    Ok(lost)
}

/// The columns `width_s`, `start_s`, `host_id` and `resource_id`.
type BlockKey = (i64, i64, i64, i64);

fn describe_block(connection: &Connection, (width_s, start_s, host, resource): BlockKey) -> String {
    let partition = Partition::ALL.into_iter().find(|partition| partition.key() == width_s);
    match (
        partition,
        series_name(connection, &host.into(), &resource.into()),
        u64::try_from(start_s),
    ) {
        (Some(partition), Some(series), Ok(start_s)) => {
            let (from, to) = (time(start_s), time(start_s + partition.tier().span_s()));
            format!("lost the {} of {series} between {from} and {to}", partition.describe())
        }
        _ => "lost values of an unknown host or metric".to_owned(),
    }
}

pub(super) fn series_name(
    connection: &Connection,
    host: &Value,
    resource: &Value,
) -> Option<String> {
    let names = "SELECT resource.name || ' of ' || host.name FROM host, resource WHERE host.id = ?1 AND resource.id = ?2";
    connection.query_row(names, [host, resource], |row| row.get(0)).ok()
}

/// Formats a time. It is capped, because a damaged time may be too large to format.
pub(super) fn time(time_s: u64) -> impl std::fmt::Display {
    format_rfc3339_seconds(
        SystemTime::UNIX_EPOCH + Duration::from_secs(time_s.min(u32::MAX.into())),
    )
}
