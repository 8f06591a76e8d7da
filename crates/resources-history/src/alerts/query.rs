//! Selects alerts by host, resource, kind and time, and reads them from the database.

use resources_model::contract::{AlertKind, HostName};
use rusqlite::{Connection, OptionalExtension as _, named_params};

use super::{AlertEntry, COLUMNS, LATEST_MS, entry, to_text};

/// The conditions that an alert must meet. The default matches every alert.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Filter {
    pub host: Option<HostName>,
    pub resource: Option<Box<str>>,
    pub kind: Option<AlertKind>,
    /// Matches alerts that were active at this time or later.
    pub from_ms: Option<u64>,
    /// Matches alerts that were raised before this time.
    pub to_ms: Option<u64>,
}

impl Filter {
    pub fn matches(&self, entry: &AlertEntry) -> bool {
        self.host.as_ref().is_none_or(|host| *host == entry.host)
            && self.resource.as_ref().is_none_or(|wanted| Some(wanted) == entry.resource.as_ref())
            && self.kind.is_none_or(|kind| kind == entry.kind)
            && self.to_ms.is_none_or(|to_ms| entry.since_ms < to_ms)
            && self.from_ms.is_none_or(|from_ms| {
                entry.cleared_ms.is_none_or(|cleared_ms| cleared_ms >= from_ms)
            })
    }
}

/// A request for one page of cleared alerts.
#[derive(Debug, Clone)]
pub struct Page {
    pub filter: Filter,
    /// The cursor: the clearing time and the id of the last alert on the previous page.
    pub after: Option<(u64, Box<str>)>,
    pub limit: usize,
}

/// Reads cleared alerts, the latest first.
pub fn read_cleared(connection: &Connection, page: &Page) -> rusqlite::Result<Vec<AlertEntry>> {
    let Page { filter, after, limit } = page;
    let (after_ms, after_id) = after.as_ref().map_or((LATEST_MS, ""), |(ms, id)| (*ms, id));
    // SQLite uses the index on `host` only when the comparison is not part of an `OR`.
    let host_condition = if filter.host.is_some() { "host = :host" } else { ":host IS NULL" };
    connection
        .prepare_cached(&format!(
            "SELECT {COLUMNS} FROM alert
             WHERE {host_condition} AND cleared_ms >= :from_ms
                 AND (cleared_ms, id) < (:after_ms, :after_id)
                 AND (:resource IS NULL OR resource = :resource)
                 AND (:kind IS NULL OR kind = :kind)
                 AND since_ms < :to_ms
             ORDER BY cleared_ms DESC, id DESC LIMIT :limit"
        ))?
        .query_map(
            named_params! {
                ":host": filter.host.as_ref().map(HostName::as_str),
                ":resource": filter.resource,
                ":kind": to_text(filter.kind),
                ":from_ms": filter.from_ms.unwrap_or(0),
                ":to_ms": filter.to_ms.unwrap_or(LATEST_MS),
                ":after_ms": after_ms,
                ":after_id": after_id,
                ":limit": limit,
            },
            entry,
        )?
        .collect()
}

/// Reads one alert.
pub fn read_entry(connection: &Connection, id: &str) -> rusqlite::Result<Option<AlertEntry>> {
    connection
        .prepare_cached(&format!("SELECT {COLUMNS} FROM alert WHERE id = ?1"))?
        .query_row([id], entry)
        .optional()
}
