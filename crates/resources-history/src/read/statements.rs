//! The SQL statements of the queries. A test checks that each uses an index.

/// The first host after an id.
pub(super) const NEXT_HOST: &str = "SELECT id, name FROM host WHERE id > ?1 ORDER BY id LIMIT 1";

pub(super) const RESOURCE_NAME: &str = "SELECT name FROM resource WHERE id = ?1";

/// Unit and period of the series of a host (1) and resource (2).
pub(super) const DESCRIPTION: &str =
    "SELECT unit, every_ms FROM series WHERE host_id = ?1 AND resource_id = ?2";

/// The series of a host (1) that have a value in or after an hour (2) and match a pattern (3), the
/// newest names first, up to a limit (4).
pub(super) const SERIES_LIKE: &str = "SELECT id, name FROM host_series \
     CROSS JOIN resource ON id = resource_id \
     WHERE host_id = ?1 AND hour_s >= ?2 AND name GLOB ?3 ORDER BY resource_id DESC LIMIT ?4";

/// The values of a host (1) that were most recently left out.
pub(super) const SKIPPED: &str =
    "SELECT resource, count, timestamp_ms FROM skipped WHERE host_id = ?1";

/// The runs of a host (1), the most recently seen first, up to a limit (2).
pub(super) const RUNS: &str =
    "SELECT id, name FROM run WHERE host_id = ?1 ORDER BY seen_ms DESC, id DESC LIMIT ?2";

/// The ranges of counted sequence numbers of a run (1), up to a limit (2).
pub(super) const TAKEN: &str =
    "SELECT first, last FROM taken WHERE run_id = ?1 ORDER BY first LIMIT ?2";

/// Busiest processes of a host (1) in buckets from (2) to before (3), in order.
pub(super) const PROCESSES: &str = "SELECT timestamp_ms, cpu, list FROM processes \
     WHERE host_id = ?1 AND bucket_s >= ?2 AND bucket_s < ?3 ORDER BY bucket_s";

/// All removed hosts. The table has a size limit.
pub(super) const REMOVED: &str = "SELECT host, until_ms, successor FROM removed";

/// The last analysis of the host with a name (1), if it was sampled before (2).
pub(super) const LATEST_OF_HOST: &str = "SELECT host.id, name, facts.body, latest.body FROM host \
     JOIN latest ON latest.host_id = id LEFT JOIN facts ON facts.host_id = id \
     WHERE name = ?1 AND latest.timestamp_ms < ?2";

/// The last analyses of the hosts after an id (1) that were sampled from (2) to before (3), up to a
/// limit (4).
pub(super) const LATEST: &str = "SELECT latest.host_id, name, facts.body, latest.body FROM latest \
     JOIN host ON id = latest.host_id LEFT JOIN facts ON facts.host_id = latest.host_id \
     WHERE latest.host_id > ?1 AND latest.timestamp_ms >= ?2 AND latest.timestamp_ms < ?3 \
     ORDER BY latest.host_id LIMIT ?4";
