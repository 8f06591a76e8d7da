//! The rules of each host in the database, as the observer reported them.

use resources_core::contract::{Report, RuleText};
use resources_store::Json;
use rusqlite::{Connection, OptionalExtension as _, Transaction};

use crate::protocol::HostRules;

/// The observer reports each host once a day. One that is left out for this long is gone.
const RETENTION_MS: u64 = 3 * 24 * 60 * 60 * 1_000;

pub(super) fn write(transaction: &Transaction<'_>, report: &Report) -> rusqlite::Result<()> {
    let id: i64 = transaction
        .prepare_cached(
            "INSERT INTO rules (text) VALUES (?1)
             ON CONFLICT (text) DO UPDATE SET text = excluded.text RETURNING id",
        )?
        .query_one([Json((&report.rules, &report.notifications))], |row| row.get(0))?;
    let mut put = transaction.prepare_cached("REPLACE INTO host_rules VALUES (?1, ?2, ?3)")?;
    report
        .hosts
        .iter()
        .try_for_each(|host| put.execute((host.as_str(), id, report.timestamp_ms)).map(drop))
}

pub(super) fn delete_old(transaction: &Transaction<'_>, now_ms: u64) -> rusqlite::Result<()> {
    let oldest_ms = now_ms.saturating_sub(RETENTION_MS);
    transaction.execute("DELETE FROM host_rules WHERE timestamp_ms < ?1", [oldest_ms])?;
    let unused = "DELETE FROM rules WHERE id NOT IN (SELECT rules_id FROM host_rules)";
    transaction.execute(unused, []).map(drop)
}

/// Reads the rules of one host; `None` when no observer has reported it.
pub(crate) fn read_rules(
    connection: &Connection,
    host: &str,
) -> rusqlite::Result<Option<HostRules>> {
    connection
        .prepare_cached(
            "SELECT text, timestamp_ms FROM host_rules JOIN rules ON id = rules_id WHERE host = ?1",
        )?
        .query_row([host], |row| {
            let Json::<(Vec<RuleText>, _)>((rules, notifications)) = row.get(0)?;
            Ok(HostRules { rules, notifications, timestamp_ms: row.get(1)? })
        })
        .optional()
}
