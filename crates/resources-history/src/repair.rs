//! Repairs the history file, and reports which data was lost, by host and time.
//! `resources_store::repair` copies the readable rows of the damaged (`old`) file into a `new` one,
//! and this module then makes those rows consistent. A *gap* is a stretch of a table that could not
//! be read.

mod values;

use resources_store::repair::{DatabaseKind, Gap, Key, SalvagedTable};
use rusqlite::Connection;
use rusqlite::types::Value;

use super::alerts::{delete_unreadable, read_stored};
use super::database::{FORMAT, read_clock, read_position};
use super::encoding::Damaged;
use super::tier::Tier;
use super::{catalog, legacy};
use values::{delete_damaged, missing_blocks, read_values, series_name, time};

/// The maximum number of gaps of one tier that the report lists.
const MAX_LISTED: usize = 10;

/// How history is repaired.
pub const REPAIR: DatabaseKind = DatabaseKind {
    name: "history",
    format: FORMAT,
    tables: None,
    read: |connection| {
        read_position(connection, "position")?;
        read_clock(connection)?;
        read_stored(connection)?;
        if read_values(connection)?.damaged.is_empty() { Ok(()) } else { Err(Damaged.into()) }
    },
    finish,
};

/// Makes the saved rows of the `new` database consistent, and returns the report.
fn finish(
    new: &Connection,
    old: &Connection,
    saved: &[SalvagedTable],
) -> rusqlite::Result<Vec<String>> {
    let is_whole = |table: &str| saved.iter().all(|one| one.table != table || one.gaps.is_empty());
    let mut nameless = 0;
    for names in ["host", "resource"].into_iter().filter(|table| !is_whole(table)) {
        nameless += restore_names(new, old, names)?;
    }
    // The table `taken` has the sequence numbers that each run of a tracker has delivered. Delete
    // those whose row in `run` is lost. Otherwise a new run could reuse that id, and its samples
    // would count as duplicates.
    new.execute("DELETE FROM taken WHERE run_id NOT IN (SELECT id FROM run)", [])?;
    if read_clock(new).is_err() {
        new.execute("DELETE FROM clock", [])?;
    }
    let unreadable = delete_unreadable(new)?;
    let read = read_values(new)?;
    let mut lost = delete_damaged(new, &read.damaged)?;
    let has_blocks =
        old.pragma_query_value(None, "user_version", |row| row.get(0)).unwrap_or(8) >= 8;
    if !has_blocks {
        new.execute_batch(include_str!("raw_since.sql"))?;
    } else if !is_whole("block") {
        lost.extend(missing_blocks(new, old)?);
    }
    for (series, hour_s) in read.series {
        catalog::record_hour(new, series, hour_s)?;
    }
    let count =
        |table| saved.iter().filter(|one| one.table == table).map(|one| one.rows).sum::<u64>();
    let hosts: u64 =
        new.query_row("SELECT count(*) FROM host WHERE name < '~'", [], |row| row.get(0))?;
    let values = read.count + legacy::TABLES.map(|(_, table)| count(table)).iter().sum::<u64>();
    let mut report =
        vec![format!("saved {values} values of {hosts} hosts, and {} alerts", count("alert"))];
    report.extend(lost.iter().take(MAX_LISTED).cloned());
    let more = lost.len().checked_sub(MAX_LISTED).filter(|more| *more > 0);
    report.extend(more.map(|more| format!("lost values in {more} more places")));
    for table in saved.iter().filter(|table| !table.gaps.is_empty()) {
        if has_blocks || !matches!(&*table.table, "block" | "fresh") {
            report.extend(describe_losses(new, table));
        }
    }
    report.extend(
        (nameless > 0)
            .then(|| format!("lost {nameless} rows of hosts or metrics whose names are lost")),
    );
    report.extend(
        (unreadable > 0)
            .then(|| format!("lost {unreadable} alerts or silences that cannot be read")),
    );
    let mut said = std::collections::HashSet::new();
    report.retain(|line| said.insert(line.clone()));
    if report.len() == 1 {
        report.push("lost nothing".to_owned());
    }
    Ok(report)
}

/// The lines of the report about the gaps in one table.
fn describe_losses(
    connection: &Connection,
    SalvagedTable { table, gaps, rows }: &SalvagedTable,
) -> Vec<String> {
    let Some((tier, _)) = legacy::TABLES.into_iter().find(|(_, name)| name == table) else {
        let amount = if *rows == 0 { "all" } else { "some" };
        return Vec::from_iter(content(table).map(|content| format!("lost {amount} {content}")));
    };
    let listed = gaps.iter().take(MAX_LISTED).map(|gap| describe(connection, tier, gap));
    let more = gaps.len().checked_sub(MAX_LISTED).filter(|more| *more > 0);
    listed
        .chain(more.map(|more| format!("lost {} in {more} more places", tier.describe())))
        .collect()
}

/// Says in the user's words what `table` stores, for the report of losses. Returns `None` for data
/// that comes back by itself.
fn content(table: &str) -> Option<&'static str> {
    match table {
        "block" => Some("blocks of values"),
        "fresh" => Some("samples of the last hour"),
        "alert" => Some("alerts"),
        "alert_episode" | "alert_delivery" => Some("episodes and deliveries of alerts"),
        "silence" => Some("silences"),
        "processes" => Some("lists of the busiest processes"),
        "latest" | "facts" | "figure" => Some("last samples, by which offline hosts are shown"),
        "list" => Some("last lists, which are shown until the next ones arrive"),
        "series" => Some(
            "units of custom metrics and collectors; those that are still reported will return",
        ),
        "run" | "taken" => {
            Some("records of which samples arrived; those that arrive again count twice")
        }
        "host_span" | "absence" => Some("records of the uptime of hosts"),
        "check_span" | "established_check" | "former_quorum" => {
            Some("records of the uptime of checks")
        }
        "job" | "job_run" | "job_span" => Some("runs and uptime of jobs; restart the observer"),
        "time_zones" => Some("former time zones, by which past months were cut"),
        "removed" => Some("records of removed hosts"),
        _ => None,
    }
}

/// Recovers lost rows of the table `names`, which is `host` or `resource`, from that table's index.
/// Then deletes the rows of other tables that refer to an id that is still lost, because a new name
/// would reuse that id. Returns how many it deleted.
fn restore_names(new: &Connection, old: &Connection, names: &str) -> rusqlite::Result<usize> {
    let indexed =
        format!("SELECT id, name FROM {names} INDEXED BY sqlite_autoindex_{names}_1 ORDER BY name");
    if let Ok(mut indexed) = old.prepare(&indexed) {
        let mut insert = new.prepare(&format!("INSERT OR IGNORE INTO {names} VALUES (?1, ?2)"))?;
        for row in
            indexed.query_map([], |row| <(i64, String)>::try_from(row))?.map_while(Result::ok)
        {
            insert.execute(row)?;
        }
    }
    let mut referring = new.prepare(
        "SELECT t.name FROM sqlite_schema AS t, pragma_table_info(t.name) AS c
         WHERE t.type = 'table' AND c.name = ?1 || '_id'",
    )?;
    let tables: Vec<String> =
        referring.query_map([names], |row| row.get(0))?.collect::<Result<_, _>>()?;
    let delete =
        |table| format!("DELETE FROM {table} WHERE {names}_id NOT IN (SELECT id FROM {names})");
    tables.iter().map(|table| new.execute(&delete(table), [])).sum()
}

/// Describes a gap in a table of an older format.
fn describe(connection: &Connection, tier: Tier, gap: &Gap) -> String {
    let edge = |key: &Option<Key>| {
        let [host, resource, Value::Integer(time_s)] = key.as_deref()? else { return None };
        Some((series_name(connection, host, resource)?, time(u64::try_from(*time_s).ok()?)))
    };
    let name = tier.describe();
    match (edge(&gap.after), edge(&gap.before)) {
        (Some((one, from)), Some((other, to))) if one == other => {
            format!("lost the {name} of {one} between {from} and {to}")
        }
        (Some((one, from)), Some((other, to))) => {
            format!("lost the {name} from {one} at {from} up to {other} at {to}")
        }
        (Some((one, from)), None) => format!("lost the {name} that follow {one} at {from}"),
        (None, Some((other, to))) => format!("lost the {name} that precede {other} at {to}"),
        (None, None) => format!("lost {name} of unknown hosts and times"),
    }
}
