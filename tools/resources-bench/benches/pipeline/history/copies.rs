//! Builds the history of a fleet by copying the rows of one host.
//!
//! Rows are inserted in the order in which a server writes them, so the rows of one host are as
//! scattered as in a real file.

use std::path::Path;

use resources_history::Tier;
use rusqlite::Connection;

use super::model::{Model, Writer, start_s, width_s};
use super::recording::host_name;

/// The history file of a fleet, while it is being filled.
pub(super) struct Copies(Connection);

impl Copies {
    /// Creates `file`, with `hosts` hosts that have the series of `model` and no values yet.
    pub(super) fn create(file: &Path, model: &Model, hosts: usize) -> anyhow::Result<Self> {
        Writer::open(file)?.close()?;
        let connection = Connection::open(file)?;
        // The web server turns the write-ahead log on again when it opens the file.
        connection.pragma_update(None, "journal_mode", "OFF")?;
        connection.pragma_update(None, "synchronous", "OFF")?;
        connection.pragma_update(None, "cache_size", -256 * 1_024)?;
        connection.execute("ATTACH ?1 AS model", [model.file.to_string_lossy()])?;
        connection
            .execute_batch("BEGIN; INSERT INTO main.resource SELECT * FROM model.resource")?;
        for host in 1..=hosts {
            connection.execute("INSERT INTO main.host VALUES (?1, ?2)", (host, host_name(host)))?;
        }
        connection.execute_batch(
            "INSERT INTO main.host_series
             SELECT host.id, resource_id, hour_s FROM main.host CROSS JOIN model.host_series;
             INSERT INTO main.series
             SELECT host.id, resource_id, timestamp_ms, unit, every_ms
             FROM main.host CROSS JOIN model.series;",
        )?;
        Ok(Self(connection))
    }

    /// Copies the blocks with values from `since_s` on to each host.
    pub(super) fn add_blocks(&self, since_s: u64) -> anyhow::Result<()> {
        let starts =
            "SELECT DISTINCT start_s FROM model.block WHERE width_s = ?1 AND start_s >= ?2";
        let mut blocks = Vec::new();
        for tier in Tier::ALL {
            let mut starts = self.0.prepare(starts)?;
            let range = (width_s(tier), start_s(tier, since_s));
            for start_s in starts.query_map(range, |row| row.get::<_, u64>(0))? {
                blocks.push((start_s? + tier.span_s(), tier));
            }
        }
        // A server writes a block for the last time when the block's span ends.
        blocks.sort_unstable();
        let mut copy = self.0.prepare(
            "INSERT OR IGNORE INTO main.block SELECT width_s, start_s, host.id, resource_id, data
             FROM main.host CROSS JOIN model.block
             WHERE width_s = ?1 AND start_s = ?2",
        )?;
        for (end_s, tier) in blocks {
            copy.execute((width_s(tier), end_s - tier.span_s()))?;
        }
        Ok(())
    }

    /// Copies the samples that are not packed, and closes the file.
    pub(super) fn add_fresh_and_close(self) -> anyhow::Result<()> {
        self.0.execute_batch(
            "INSERT INTO main.fresh SELECT host.id, hour_s, data FROM model.fresh CROSS JOIN main.host;
             COMMIT",
        )?;
        Ok(())
    }
}
