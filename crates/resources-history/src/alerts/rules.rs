//! Stores the alert rules and the settings of each host, as the observer reported them. Hosts with
//! equal reports share one row of the table `rules`.

use std::collections::HashMap;
use std::sync::Arc;

use resources_model::contract::{HostName, HostSettings, Report, RuleText, RuleThreshold};
use resources_store::Json;
use rusqlite::{Connection, OptionalExtension as _, Transaction};
use serde::{Deserialize, Serialize};

/// The response of `GET /api/v1/hosts/{host}/rules`: the alert rules that apply to one host.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct HostRules {
    /// The conditions under which the host raises alerts.
    pub rules: Vec<RuleText>,
    /// Which notification channels receive each kind of alert; empty when there is no channel.
    pub notifications: Vec<RuleText>,
    /// Whether the host is paused, so that it raises no alert.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(feature = "schema", ts(as = "Option<_>", optional))]
    pub paused: bool,
    /// When the observer reported these rules; absent until an observer has reported them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timestamp_ms: Option<u64>,
}

/// The JSON in `rules.text`: an array of the rules, the notifications, and optionally the settings.
#[derive(Serialize, Deserialize)]
struct StoredReport(
    Vec<RuleText>,
    Vec<RuleText>,
    #[serde(default, skip_serializing_if = "Option::is_none")] Option<HostSettings>,
);

/// The thresholds of a report, which all of its hosts share.
pub type SharedThresholds = Arc<[RuleThreshold]>;

/// The thresholds among `rules`.
pub fn shared_thresholds(rules: &[RuleText]) -> SharedThresholds {
    rules.iter().filter_map(|rule| rule.limit.clone()).collect()
}

/// Returns the `reported` settings of a host. A report from an older observer, or a stored row, may
/// lack them. They are then derived from `rules`, the report's lines of text.
pub fn host_settings(reported: Option<HostSettings>, rules: &[RuleText]) -> HostSettings {
    reported.unwrap_or_else(|| settings_in_lines(rules))
}

/// Derives the settings from a report's lines of text. The line names here are copies of those that
/// released observers write, so do not change them when the current observer's lines are reworded.
fn settings_in_lines(rules: &[RuleText]) -> HostSettings {
    let display_name = rules.first().filter(|line| &*line.name == "display_name");
    let dismissed = rules.iter().filter(|line| &*line.name == "dismissed");
    let mut settings = HostSettings::default();
    settings.paused = rules.last().is_some_and(|line| &*line.name == "paused");
    settings.display_name = display_name.and_then(|line| line.text.parse().ok());
    settings.dismissed = dismissed.map(|line| line.text.clone()).collect();
    settings
}

/// The observer reports each host once a day. A host that is not reported for this long is deleted.
const RETENTION_MS: u64 = 3 * 24 * 60 * 60 * 1_000;

pub(super) fn write(
    transaction: &Transaction<'_>,
    report: &Report,
    settings: &HostSettings,
) -> rusqlite::Result<()> {
    // An older server cannot read an array with a third element. So leave the settings out whenever
    // they can be derived from the lines.
    let settings = (*settings != settings_in_lines(&report.rules)).then(|| settings.clone());
    let stored = StoredReport(report.rules.clone(), report.notifications.clone(), settings);
    let id: i64 = transaction
        .prepare_cached(
            "INSERT INTO rules (text) VALUES (?1)
             ON CONFLICT (text) DO UPDATE SET text = excluded.text RETURNING id",
        )?
        .query_one([Json(stored)], |row| row.get(0))?;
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

/// Reads the settings of each host that has any.
pub(super) fn read_settings(
    connection: &Connection,
) -> rusqlite::Result<Vec<(HostName, HostSettings)>> {
    read_by_host(connection, |StoredReport(rules, _, settings)| {
        Some(host_settings(settings, &rules)).filter(|it| *it != HostSettings::default())
    })
}

pub(super) fn read_thresholds(
    connection: &Connection,
) -> rusqlite::Result<Vec<(HostName, SharedThresholds)>> {
    read_by_host(connection, |StoredReport(rules, ..)| Some(shared_thresholds(&rules)))
}

/// Reads a `part` of each host's report. Each report is decoded once, however many hosts share it,
/// and one that cannot be decoded is skipped.
fn read_by_host<T: Clone>(
    connection: &Connection,
    part: impl Fn(StoredReport) -> Option<T>,
) -> rusqlite::Result<Vec<(HostName, T)>> {
    let mut by_id: HashMap<i64, T> = HashMap::new();
    let mut select = connection.prepare("SELECT id, text FROM rules")?;
    let mut rows = select.query([])?;
    while let Some(row) = rows.next()? {
        by_id.extend(row.get(0).ok().zip(row.get(1).ok().and_then(|Json(report)| part(report))));
    }
    let mut select = connection.prepare("SELECT host, rules_id FROM host_rules")?;
    let mut rows = select.query([])?;
    let mut found = Vec::new();
    while let Some(row) = rows.next()? {
        let host = row.get::<_, String>(0).ok().and_then(|name| HostName::new(&name).ok());
        found.extend(host.zip(row.get::<_, i64>(1).ok().and_then(|id| by_id.get(&id).cloned())));
    }
    Ok(found)
}

/// Reads the rules of one host; `None` when no observer has reported it.
pub fn read_rules(connection: &Connection, host: &str) -> rusqlite::Result<Option<HostRules>> {
    connection
        .prepare_cached(
            "SELECT text, timestamp_ms FROM host_rules JOIN rules ON id = rules_id WHERE host = ?1",
        )?
        .query_row([host], |row| {
            let Json(StoredReport(mut rules, notifications, settings)) = row.get(0)?;
            let paused = host_settings(settings, &rules).paused;
            // The report lists the display name among the rules, but it is not a rule, so leave it
            // out.
            rules.retain(|rule| &*rule.name != RuleText::DISPLAY_NAME);
            Ok(HostRules { rules, notifications, paused, timestamp_ms: row.get(1)? })
        })
        .optional()
}

#[cfg(test)]
mod tests;
