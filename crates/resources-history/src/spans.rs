//! Stores the spans of time from which uptime is computed: when each host sent samples, and what
//! each location reported about each check (its *vote*, such as up or down).
//!
//! Merging spans only takes minimums and maximums of their times, so the result does not depend on
//! the order or repetition of samples. Whether a host or check counts as up is not stored. The web
//! server's `uptime` module computes that from the spans on each request, so late samples correct
//! the past.

mod checks;
mod hosts;

use resources_model::contract::{Analysis, List};
use rusqlite::Connection;

pub use checks::{
    CheckSpan, WHOLE_LOCATION, check_names, check_spans, each_span, established_ms, locations_of,
};
pub use hosts::{HostSpan, host_names, host_spans};

/// The spans of one host that are not committed yet.
#[derive(Debug, Default)]
pub(super) struct PendingSpans {
    host: hosts::PendingHostSpans,
    checks: checks::PendingCheckSpans,
}

impl PendingSpans {
    /// Adds a sample. Returns the approximate number of bytes that this took.
    pub(super) fn add(&mut self, analysis: &Analysis, lists: &[List]) -> usize {
        let Analysis { timestamp_ms, interval_ms, uptime_seconds, .. } = *analysis;
        let sample = HostSpan::of_sample(timestamp_ms, interval_ms, uptime_seconds);
        let mut bytes = if analysis.has_only_custom_metrics() { 0 } else { self.host.add(sample) };
        if let Some(list) = lists.iter().find(|list| &*list.kind == List::CHECKS) {
            each_span(list, (timestamp_ms, sample.booted_ms), interval_ms, |name, span| {
                bytes += self.checks.add(name, span);
            });
        }
        bytes
    }

    /// Writes the spans. `latest_ms` is the time of the sample that this commit will write to the
    /// table `latest`, if any. Call this before that write, because the end of the host's newest
    /// span is read from the old row in `latest`.
    pub(super) fn write(
        &mut self,
        connection: &Connection,
        host_id: i64,
        latest_ms: Option<u64>,
    ) -> rusqlite::Result<()> {
        self.host.write(connection, host_id, latest_ms)?;
        self.checks.write(connection, host_id)
    }

    /// Resets the state of the batch, which is now in the database.
    pub(super) fn committed(&mut self) {
        self.host.committed();
        self.checks = checks::PendingCheckSpans::default();
    }
}

/// Moves the spans of the host `other`, if given, to the host `id`. Call this before the hosts'
/// rows in the table `latest` change, because the end of each host's newest span is read from
/// there.
pub(super) fn merge_host(
    connection: &Connection,
    id: i64,
    other: Option<i64>,
) -> rusqlite::Result<()> {
    hosts::close(connection, id)?;
    other.map_or(Ok(()), |other| {
        hosts::merge_host(connection, id, other)?;
        checks::merge_host(connection, id, other)
    })
}

/// Deletes the spans of a host that ended before `oldest_ms`, and the oldest spans above the limit.
/// Returns the approximate number of rows that it deleted or examined.
pub(super) fn delete_old(
    connection: &Connection,
    host_id: i64,
    oldest_ms: u64,
) -> rusqlite::Result<usize> {
    Ok(hosts::delete_old(connection, host_id, oldest_ms)?
        + checks::delete_old(connection, host_id, oldest_ms)?)
}

/// The statements that search for rows, for the test that each uses an index.
#[cfg(test)]
pub(super) fn statements() -> impl Iterator<Item = &'static str> {
    hosts::STATEMENTS.into_iter().chain(checks::STATEMENTS)
}
