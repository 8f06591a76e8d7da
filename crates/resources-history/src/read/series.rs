//! Lists the series that a host has, with their units.

use resources_model::contract::HostName;
use rusqlite::{Connection, OptionalExtension as _};

use super::statements;
use crate::database::host_id;
use crate::defaults::MAX_METRIC_NAMES_IN_RESPONSE;
use crate::encoding::unless_damaged;
use crate::series::{INTERNAL, unit_of_family};
use crate::values::View;
use crate::{HostSeries, SkippedValues, StoredSeries, catalog, legacy};

/// Reads the unit of the series `resource`, and how often it is reported. `ids` are the host's id
/// and the resource's id.
pub(super) fn describe(
    connection: &Connection,
    ids: (i64, i64),
    resource: &str,
) -> rusqlite::Result<StoredSeries> {
    let mut statement = connection.prepare_cached(statements::DESCRIPTION)?;
    let stored = statement.query_row(ids, |row| row.try_into()).optional()?;
    let (unit, every_ms) =
        stored.unwrap_or_else(|| (unit_of_family(resource).map(Into::into), None));
    Ok(StoredSeries { resource: resource.into(), unit, every_ms, last_hour_ms: None })
}

/// Which series of a host to list.
#[derive(Debug, Clone, Copy)]
pub struct SeriesFilter<'a> {
    /// What their names begin with.
    pub prefix: &'a str,
    /// Their maximum number. The series with the newest values are listed.
    pub limit: usize,
}

impl SeriesFilter<'_> {
    /// As many series as a response may have.
    pub const ALL: Self = Self { prefix: "", limit: MAX_METRIC_NAMES_IN_RESPONSE };
}

/// The series of `host`; `None` when it is not in history.
pub fn series_of_host(
    view: View<'_>,
    host: HostName,
    SeriesFilter { prefix, limit }: SeriesFilter<'_>,
) -> rusqlite::Result<Option<HostSeries>> {
    let connection = view.connection.unchecked_transaction()?;
    let Some(host_id) = host_id(&connection, host.as_str())? else { return Ok(None) };
    let mut ids = catalog::newest(&connection, host_id, prefix, limit + 1)?;
    let mut last = 0;
    while ids.len() <= limit
        && let Some(Some(id)) =
            unless_damaged(legacy::next_resource(&connection, (host_id, last)), view.on_damage)?
    {
        if !ids.contains(&id)
            && resource_name(&connection, id)?.is_some_and(|name| name.starts_with(prefix))
        {
            ids.push(id);
        }
        last = id;
    }
    let truncated = ids.len() > limit;
    let mut series = Vec::new();
    for id in ids.into_iter().take(limit) {
        if let Some(name) = resource_name(&connection, id)? {
            let last_hour_ms = catalog::last_hour_ms(&connection, (host_id, id))?;
            let described = describe(&connection, (host_id, id), &name)?;
            series.push(StoredSeries { last_hour_ms, ..described });
        }
    }
    series.sort_unstable_by(|one, other| one.resource.cmp(&other.resource));
    let skipped = connection.prepare_cached(statements::SKIPPED)?.query_row([host_id], |row| {
        let (resource, count, timestamp_ms) = row.try_into()?;
        Ok(SkippedValues { resource, count, timestamp_ms })
    });
    Ok(Some(HostSeries { host, series, truncated, skipped: skipped.optional()? }))
}

/// The name of the resource `id`; `None` for an internal series.
pub(super) fn resource_name(
    connection: &Connection,
    id: i64,
) -> rusqlite::Result<Option<Box<str>>> {
    let mut find = connection.prepare_cached(statements::RESOURCE_NAME)?;
    let name: Option<Box<str>> = find.query_row([id], |row| row.get(0)).optional()?;
    Ok(name.filter(|name| !name.starts_with(INTERNAL)))
}
