//! Reads the last analysis, custom metrics and lists of each host, from which the live view is
//! restored at startup. The live view is the web server's in-memory state of all hosts. An analysis
//! is a sample with its levels, and a list is a collector's report of all things of one kind, such
//! as containers.

use std::ops::Range;

use bytes::Bytes;
use resources_model::contract::{HostName, List};
use rusqlite::{Connection, OptionalExtension as _, Row, params};

use super::statements;
use crate::LatestCustomMetric;

/// The last analysis of one host.
#[derive(Debug, PartialEq, Eq)]
pub struct Latest {
    pub host_id: i64,
    pub host: Box<str>,
    /// The JSON of the analysis, as it arrived.
    pub body: Bytes,
    /// The JSON of the last analysis that included the host's labels and system information, which
    /// most samples omit.
    pub facts: Option<Bytes>,
}

/// Reads the last analysis of each host, if it was sampled within `sampled_ms`. The result is one
/// page: it covers at most `limit` hosts whose id is above `after`, ordered by id.
pub fn latest(
    connection: &Connection,
    after: i64,
    sampled_ms: &Range<u64>,
    limit: usize,
) -> rusqlite::Result<Vec<Latest>> {
    let mut statement = connection.prepare_cached(statements::LATEST)?;
    statement
        .query_map(params![after, sampled_ms.start, sampled_ms.end, limit], read_latest)?
        .collect()
}

/// The last analysis of each of `hosts`, if it was sampled before `until_ms`.
pub fn latest_of(
    connection: &Connection,
    hosts: &[HostName],
    until_ms: u64,
) -> rusqlite::Result<Vec<Latest>> {
    let mut statement = connection.prepare_cached(statements::LATEST_OF_HOST)?;
    let read = |host: &HostName| {
        statement.query_row(params![host.as_str(), until_ms], read_latest).optional().transpose()
    };
    hosts.iter().filter_map(read).collect()
}

fn read_latest(row: &Row<'_>) -> rusqlite::Result<Latest> {
    let (host_id, host, facts, body): (_, _, Option<Vec<u8>>, Vec<u8>) = row.try_into()?;
    Ok(Latest { host_id, host, body: body.into(), facts: facts.map(Into::into) })
}

/// Reads the last value of each custom metric, with the id and the name of its host. The result is
/// one page: it covers at most `limit` hosts whose id is above `after`, ordered by id.
pub fn custom_metrics(
    connection: &Connection,
    after: i64,
    limit: usize,
) -> rusqlite::Result<Vec<(i64, Box<str>, LatestCustomMetric)>> {
    let mut statement = connection.prepare_cached(
        "SELECT host_id, host.name, figure.name, value, unit, timestamp_ms
         FROM figure JOIN host ON id = host_id
         WHERE host_id IN (
             SELECT DISTINCT host_id FROM figure WHERE host_id > ?1 ORDER BY host_id LIMIT ?2)
         ORDER BY host_id",
    )?;
    let rows = statement.query_map(params![after, limit], |row| {
        let (host_id, host, name, value, unit, timestamp_ms) = row.try_into()?;
        Ok((host_id, host, LatestCustomMetric { name, value, unit, timestamp_ms }))
    })?;
    rows.collect()
}

/// The last list of one kind that a host sent.
#[derive(Debug)]
pub struct LatestList {
    pub host_id: i64,
    pub host: Box<str>,
    pub timestamp_ms: u64,
    /// `None` when the stored list cannot be decoded.
    pub list: Option<List>,
}

/// Reads each host's last list of each kind, unless that list was already stale (too old to count)
/// at `since_ms`. The result is one page: it covers at most `limit` hosts whose id is above
/// `after`, ordered by id. Each host's lists are ordered by the time at which they become stale,
/// the latest first.
pub fn lists(
    connection: &Connection,
    after: i64,
    since_ms: u64,
    limit: usize,
) -> rusqlite::Result<Vec<LatestList>> {
    let mut statement = connection.prepare_cached(
        "SELECT host_id, name, timestamp_ms, body FROM list JOIN host ON id = host_id
         WHERE stale_ms >= ?2 AND host_id IN (
             SELECT DISTINCT host_id FROM list WHERE host_id > ?1 AND stale_ms >= ?2
             ORDER BY host_id LIMIT ?3)
         ORDER BY host_id, stale_ms DESC",
    )?;
    let rows = statement.query_map(params![after, since_ms, limit], |row| {
        let (host_id, host, timestamp_ms, body): (_, _, _, Vec<u8>) = row.try_into()?;
        let list = serde_json::from_slice(&body).ok().filter(|list: &List| list.validate().is_ok());
        Ok(LatestList { host_id, host, timestamp_ms, list })
    })?;
    rows.collect()
}

/// Reads the hosts that were removed or renamed. Each entry has the host's old name, the time until
/// which samples under that name belong to the old host, and the new name if it was renamed.
pub fn removed(connection: &Connection) -> rusqlite::Result<Vec<(String, u64, Option<String>)>> {
    connection.prepare_cached(statements::REMOVED)?.query_map([], |row| row.try_into())?.collect()
}
