//! Which series a host has, with their units.

use resources_core::contract::HostName;
use rusqlite::{Connection, OptionalExtension as _};

use super::{host_id, tables};
use crate::defaults::MAX_METRIC_NAMES_IN_ANSWER;
use crate::history::series::unit_of_family;
use crate::history::tier::Tier;
use crate::protocol::{HostSeries, SkipReason, SkippedValues, StoredSeries};

/// The unit and period of the series `resource`; `ids` are those of its host and its name.
pub(super) fn describe(
    connection: &Connection,
    ids: (i64, i64),
    resource: &str,
) -> rusqlite::Result<StoredSeries> {
    let mut statement = connection.prepare_cached(tables::DESCRIPTION)?;
    let stored = statement.query_row(ids, |row| row.try_into()).optional()?;
    let (unit, every_ms) =
        stored.unwrap_or_else(|| (unit_of_family(resource).map(Into::into), None));
    Ok(StoredSeries { resource: resource.into(), unit, every_ms })
}

/// The series of `host`; `None` when it is not in history.
pub(crate) fn series_of_host(
    connection: &Connection,
    host: HostName,
) -> rusqlite::Result<Option<HostSeries>> {
    let Some(host_id) = host_id(connection, host.as_str())? else { return Ok(None) };
    let mut next = connection.prepare_cached(&tables::next_resource(Tier::Hour))?;
    let mut name_of = connection.prepare_cached(tables::RESOURCE_NAME)?;
    let (mut series, mut last_id, mut truncated) = (Vec::new(), 0, false);
    while let Some(id) = next.query_row((host_id, last_id), |row| row.get(0)).optional()? {
        truncated = series.len() == MAX_METRIC_NAMES_IN_ANSWER;
        if truncated {
            break;
        }
        let name: String = name_of.query_row([id], |row| row.get(0))?;
        series.push(describe(connection, (host_id, id), &name)?);
        last_id = id;
    }
    series.sort_unstable_by(|one, other| one.resource.cmp(&other.resource));
    let skipped = connection
        .prepare_cached(tables::SKIPPED)?
        .query_map([host_id], |row| {
            let (is_too_large, resource, count, timestamp_ms) = row.try_into()?;
            let reason = if is_too_large { SkipReason::TooLarge } else { SkipReason::NoRoom };
            Ok(SkippedValues { reason, resource, count, timestamp_ms })
        })?
        .collect::<Result<_, _>>()?;
    Ok(Some(HostSeries { host, series, truncated, skipped }))
}
