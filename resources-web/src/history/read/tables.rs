//! All statements that read. A test checks that each uses a key.

use crate::history::tier::Tier;

/// Rows of a host (1) and resource (2) with buckets from (3) to before (4).
pub(super) fn range(tier: Tier) -> String {
    format!(
        "SELECT bucket_s, minimum, maximum, total, samples FROM {} \
         WHERE host_id = ?1 AND resource_id = ?2 AND bucket_s >= ?3 AND bucket_s < ?4",
        tier.table()
    )
}

/// As [`range`], at most (5) of them, in order.
pub(super) fn page(tier: Tier) -> String {
    range(tier) + " ORDER BY bucket_s LIMIT ?5"
}

/// As [`range`], the last of them.
pub(super) fn last(tier: Tier) -> String {
    range(tier) + " ORDER BY bucket_s DESC LIMIT 1"
}

/// The first resource of a host (1) after another (2).
pub(super) fn next_resource(tier: Tier) -> String {
    format!(
        "SELECT resource_id FROM {} \
         WHERE host_id = ?1 AND resource_id > ?2 ORDER BY resource_id LIMIT 1",
        tier.table()
    )
}

pub(super) const HOST_ID: &str = "SELECT id FROM host WHERE name = ?1";

/// The first host after an id.
pub(super) const NEXT_HOST: &str = "SELECT id, name FROM host WHERE id > ?1 ORDER BY id LIMIT 1";

pub(super) const RESOURCE_ID: &str = "SELECT id FROM resource WHERE name = ?1";

pub(super) const RESOURCE_NAME: &str = "SELECT name FROM resource WHERE id = ?1";

/// Unit and period of the series of a host (1) and resource (2).
pub(super) const DESCRIPTION: &str =
    "SELECT unit, every_ms FROM series WHERE host_id = ?1 AND resource_id = ?2";

/// The values of a host (1) that were last not stored.
pub(super) const SKIPPED: &str =
    "SELECT is_too_large, resource, count, timestamp_ms FROM skipped WHERE host_id = ?1";

/// Runs of a host (1), the one seen last first, at most (2).
pub(super) const RUNS: &str =
    "SELECT id, name FROM run WHERE host_id = ?1 ORDER BY seen_ms DESC, id DESC LIMIT ?2";

/// Counted sequences of a run (1), at most (2) ranges.
pub(super) const TAKEN: &str =
    "SELECT first, last FROM taken WHERE run_id = ?1 ORDER BY first LIMIT ?2";

/// Busiest processes of a host (1) in buckets from (2) to before (3), in order.
pub(super) const PROCESSES: &str = "SELECT timestamp_ms, cpu, list FROM processes \
     WHERE host_id = ?1 AND bucket_s >= ?2 AND bucket_s < ?3 ORDER BY bucket_s";

/// How many samples the roll-ups of a host (1) and resource (2) count.
pub(super) const COUNTED: &str =
    "SELECT COALESCE(SUM(samples), 0) FROM rollup_1h WHERE host_id = ?1 AND resource_id = ?2";

/// Hosts that were removed; their number is limited.
pub(super) const REMOVED: &str = "SELECT host, until_ms FROM removed";

/// The last analysis of the host with a name (1), if it was sampled before (2).
pub(super) const LATEST_OF_HOST: &str = "SELECT host.id, name, facts.body, latest.body FROM host \
     JOIN latest ON latest.host_id = id LEFT JOIN facts ON facts.host_id = id \
     WHERE name = ?1 AND latest.timestamp_ms < ?2";

/// Last analyses of hosts after an id (1) that were sampled from (2) to before (3), at most (4).
pub(super) const LATEST: &str = "SELECT latest.host_id, name, facts.body, latest.body FROM latest \
     JOIN host ON id = latest.host_id LEFT JOIN facts ON facts.host_id = latest.host_id \
     WHERE latest.host_id > ?1 AND latest.timestamp_ms >= ?2 AND latest.timestamp_ms < ?3 \
     ORDER BY latest.host_id LIMIT ?4";
