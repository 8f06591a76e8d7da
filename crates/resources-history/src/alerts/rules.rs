//! Stores the alert rules of each host, as the observer reported them.

use resources_core::contract::{DisplayName, HostName, Report, RuleText};
use resources_store::Json;
use rusqlite::{Connection, OptionalExtension as _, Row, Transaction};

use serde::{Deserialize, Serialize};

/// `GET /api/v1/hosts/{host}/rules`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct HostRules {
    /// When alerts of the host are raised.
    pub rules: Vec<RuleText>,
    /// Which notification channels receive each kind of alert; empty when there is no channel.
    pub notifications: Vec<RuleText>,
    /// When the observer reported them; missing while none has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timestamp_ms: Option<u64>,
}

/// Whether the reported `rules` are those of a paused host.
pub fn is_paused(rules: &[RuleText]) -> bool {
    matches!(rules, [.., last] if &*last.name == "paused")
}

/// The display name in the reported `rules` of a host.
pub fn display_name(rules: &[RuleText]) -> Option<DisplayName> {
    rules.first().filter(|first| &*first.name == RuleText::DISPLAY_NAME)?.text.parse().ok()
}

/// The observer reports each host once a day. A host that is not reported for this long is deleted.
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

/// The `<kind>:<item>` of each item that the reported `rules` dismiss.
pub fn dismissed_items(rules: &[RuleText]) -> Vec<Box<str>> {
    rules
        .iter()
        .filter(|rule| &*rule.name == RuleText::DISMISSED)
        .map(|rule| rule.text.clone())
        .collect()
}

/// The hosts that were paused when they were last reported.
pub(super) fn read_paused(connection: &Connection) -> rusqlite::Result<Vec<HostName>> {
    let found = read_with(connection, "paused")?.into_iter();
    Ok(found.filter(|(_, rules)| is_paused(rules)).map(|(host, _)| host).collect())
}

pub(super) fn read_dismissed(
    connection: &Connection,
) -> rusqlite::Result<Vec<(HostName, Vec<Box<str>>)>> {
    let found = read_with(connection, RuleText::DISMISSED)?.into_iter();
    Ok(found.map(|(host, rules)| (host, dismissed_items(&rules))).collect())
}

pub(super) fn read_display_names(
    connection: &Connection,
) -> rusqlite::Result<Vec<(HostName, Option<DisplayName>)>> {
    let found = read_with(connection, RuleText::DISPLAY_NAME)?.into_iter();
    Ok(found.map(|(host, rules)| (host, display_name(&rules))).collect())
}

/// The hosts whose rules may have a line of this `name`. A row that cannot be read is skipped.
fn read_with(
    connection: &Connection,
    name: &str,
) -> rusqlite::Result<Vec<(HostName, Vec<RuleText>)>> {
    let read = |row: &Row<'_>| {
        let Json::<(Vec<RuleText>, Vec<RuleText>)>((rules, _)) = row.get(1).ok()?;
        Some((HostName::new(&row.get::<_, String>(0).ok()?).ok()?, rules))
    };
    let mut statement = connection.prepare(
        "SELECT host, text FROM host_rules JOIN rules ON id = rules_id
         WHERE id IN (SELECT id FROM rules WHERE CAST(text AS TEXT) LIKE ?1)",
    )?;
    statement
        .query_map([format!("%\"{name}\"%")], |row| Ok(read(row)))?
        .filter_map(Result::transpose)
        .collect()
}

/// Reads the rules of one host; `None` when no observer has reported it.
pub fn read_rules(connection: &Connection, host: &str) -> rusqlite::Result<Option<HostRules>> {
    connection
        .prepare_cached(
            "SELECT text, timestamp_ms FROM host_rules JOIN rules ON id = rules_id WHERE host = ?1",
        )?
        .query_row([host], |row| {
            let Json::<(Vec<RuleText>, _)>((mut rules, notifications)) = row.get(0)?;
            rules.retain(|rule| &*rule.name != RuleText::DISPLAY_NAME);
            Ok(HostRules { rules, notifications, timestamp_ms: row.get(1)? })
        })
        .optional()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paused_hosts_are_known_after_a_restart() {
        let mut connection = Connection::open_in_memory().unwrap();
        let tables = "CREATE TABLE rules (id INTEGER PRIMARY KEY, text UNIQUE);
                      CREATE TABLE host_rules (host PRIMARY KEY, rules_id, timestamp_ms)";
        connection.execute_batch(tables).unwrap();
        let transaction = connection.transaction().unwrap();
        let host = |name| HostName::new(name).unwrap();
        for (name, rule) in [("a", "paused"), ("b", "paused"), ("b", "cpu")] {
            let report = Report {
                hosts: vec![host(name)],
                rules: vec![RuleText::new(rule, "paused")],
                notifications: Vec::new(),
                known_since_ms: 0,
                timestamp_ms: 1,
            };
            write(&transaction, &report).unwrap();
        }
        assert_eq!(read_paused(&transaction).unwrap(), [host("a")]);
    }
}
