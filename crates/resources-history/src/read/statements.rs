//! The SQL statements of the queries. A test checks that each uses an index.

/// The host with the lowest id above `?1`.
pub(super) const NEXT_HOST: &str = "SELECT id, name FROM host WHERE id > ?1 ORDER BY id LIMIT 1";

pub(super) const RESOURCE_NAME: &str = "SELECT name FROM resource WHERE id = ?1";

/// The unit and the reporting period of the series with the host `?1` and the resource `?2`.
pub(super) const DESCRIPTION: &str =
    "SELECT unit, every_ms FROM series WHERE host_id = ?1 AND resource_id = ?2";

/// The series of the host `?1` that have a value in or after the hour `?2`, and whose name matches
/// the pattern `?3`. The oldest names come first.
pub(super) const SERIES_LIKE: &str = "SELECT id, name FROM host_series \
     CROSS JOIN resource ON id = resource_id \
     WHERE host_id = ?1 AND hour_s >= ?2 AND name GLOB ?3 ORDER BY resource_id";

/// The values of the host `?1` that history most recently left out.
pub(super) const SKIPPED: &str =
    "SELECT resource, count, timestamp_ms FROM skipped WHERE host_id = ?1";

/// Up to `?2` tracker runs of the host `?1`, the most recently seen first. A run lasts from a start
/// of the tracker until it exits.
pub(super) const RUNS: &str =
    "SELECT id, name FROM run WHERE host_id = ?1 ORDER BY seen_ms DESC, id DESC LIMIT ?2";

/// Up to `?2` ranges of the sequence numbers that are stored for the run `?1`.
pub(super) const TAKEN: &str =
    "SELECT first, last FROM taken WHERE run_id = ?1 ORDER BY first LIMIT ?2";

/// The busiest processes of the host `?1` from the time `?2` until before `?3`, oldest first.
pub(super) const PROCESSES: &str = "SELECT timestamp_ms, cpu, list FROM processes \
     WHERE host_id = ?1 AND bucket_s >= ?2 AND bucket_s < ?3 ORDER BY bucket_s";

/// The last removal or rename of each name. The query needs no limit, because the table's size is limited.
pub(super) const REMOVED: &str = "SELECT host, max(until_ms), successor FROM removed GROUP BY host";

/// The last analysis of the host named `?1`, if it was sampled before `?2`.
pub(super) const LATEST_OF_HOST: &str = "SELECT host.id, name, facts.body, latest.body FROM host \
     JOIN latest ON latest.host_id = id LEFT JOIN facts ON facts.host_id = id \
     WHERE name = ?1 AND latest.timestamp_ms < ?2";

/// The last analyses of up to `?4` hosts whose id is above `?1`, if they were sampled from `?2`
/// until before `?3`.
pub(super) const LATEST: &str = "SELECT latest.host_id, name, facts.body, latest.body FROM latest \
     JOIN host ON id = latest.host_id LEFT JOIN facts ON facts.host_id = latest.host_id \
     WHERE latest.host_id > ?1 AND latest.timestamp_ms >= ?2 AND latest.timestamp_ms < ?3 \
     ORDER BY latest.host_id LIMIT ?4";
