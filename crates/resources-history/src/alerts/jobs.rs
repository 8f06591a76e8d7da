//! Stores jobs as the observer reports them: their status, their last runs, and the spans of time
//! in which they were up or down. `defaults.rs` sets how many runs are kept.

use resources_model::checks::Verdict;
use resources_model::jobs::{JobRun, JobStatus, JobUpdate, JobsMessage, Output, RunOutcome};
use resources_store::Json;
use rusqlite::{Connection, OptionalExtension as _, Row};

use crate::defaults::{MAX_JOB_RUNS, MAX_SPANS, REMOVED_JOB_RUNS_KEPT_MS, UPTIME_KEPT_MS};

/// A span of time in which a job was up, down or unknown throughout.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JobSpan {
    pub since_ms: u64,
    /// When the span ends, unless the next span begins earlier.
    pub until_ms: Option<u64>,
    /// `None` if the job's state was unknown.
    pub is_up: Option<bool>,
    /// The first cause that was reported during the span.
    pub cause: Option<Box<str>>,
}

pub(super) fn write(connection: &Connection, message: &JobsMessage) -> rusqlite::Result<()> {
    match &message.jobs {
        JobUpdate::Job { status, runs, .. } => {
            write_status(connection, status, message.report.timestamp_ms)?;
            runs.iter().try_for_each(|run| write_run(connection, &status.name, run))
        }
        JobUpdate::Maintenance(_) => Ok(()),
        JobUpdate::Names(names) => {
            for JobStatus { name, .. } in read_all(connection)? {
                if !names.contains(&name) {
                    connection.execute("DELETE FROM job WHERE name = ?1", [&name])?;
                    connection.execute(
                        "REPLACE INTO job_span VALUES (?1, ?2, NULL, NULL, NULL)",
                        (&name, message.report.timestamp_ms),
                    )?;
                }
            }
            Ok(())
        }
    }
}

/// Stores the status of a job, and begins or extends its span. `at_ms` is when the observer made
/// the report, whereas `status.since_ms` is when the reported state began.
fn write_status(connection: &Connection, status: &JobStatus, at_ms: u64) -> rusqlite::Result<()> {
    let JobStatus { name, verdict, cause, .. } = status;
    let is_up = (*verdict != Verdict::Unknown).then_some(*verdict == Verdict::Up);
    connection.prepare_cached("REPLACE INTO job VALUES (?1, ?2)")?.execute((name, Json(status)))?;
    let newest: Option<(u64, Option<bool>)> = connection
        .prepare_cached(
            "SELECT since_ms, is_up FROM job_span WHERE name = ?1 ORDER BY since_ms DESC",
        )?
        .query_row([name], |row| row.try_into())
        .optional()?;
    // Never insert a span before the newest stored one. The reported state can begin before that
    // span if the observer was restored from a backup, or if the report is a duplicate. In that
    // case, continue the newest span if it has the same state. Otherwise ignore a report that was
    // made before that span began, and let a newer report begin a span at `at_ms`.
    let since_ms = match newest.filter(|(since_ms, _)| status.since_ms < *since_ms) {
        None => status.since_ms,
        Some((since_ms, was_up)) if was_up == is_up => since_ms,
        Some((since_ms, _)) if at_ms < since_ms => return Ok(()),
        Some(_) => at_ms,
    };
    connection
        .prepare_cached(
            "INSERT INTO job_span VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT DO UPDATE SET
                 until_ms = ?3, is_up = ?4, cause = iif(is_up IS ?4, cause, ?5)",
        )?
        .execute((name, since_ms, status.valid_until_ms(), is_up, cause))?;
    connection
        .prepare_cached(
            "DELETE FROM job_span WHERE name = ?1 AND since_ms <=
                 (SELECT since_ms FROM job_span WHERE name = ?1 ORDER BY since_ms DESC LIMIT 1 OFFSET ?2)",
        )?
        .execute((name, MAX_SPANS))
        .map(drop)
}

/// Stores a run or a log entry, and deletes the oldest ones above the limit. Runs and log entries
/// have separate limits, so that a job that logs a lot keeps its runs.
fn write_run(connection: &Connection, name: &str, run: &JobRun) -> rusqlite::Result<()> {
    let (is_log, output) = (run.outcome == RunOutcome::Log, run.output.as_ref().map(|it| &it.0));
    connection
        .prepare_cached(
            "INSERT INTO job_run VALUES (?1, ?2, ?3, ?4, ?5)
             ON CONFLICT DO UPDATE SET run = ?4, output = coalesce(?5, output)",
        )?
        .execute((name, run.at_ms, is_log, Json(JobRun { output: None, ..*run }), output))?;
    connection
        .prepare_cached(
            "DELETE FROM job_run WHERE rowid IN (SELECT rowid FROM job_run
                 WHERE name = ?1 AND is_log = ?2 ORDER BY rowid DESC LIMIT -1 OFFSET ?3)",
        )?
        .execute((name, is_log, MAX_JOB_RUNS))
        .map(drop)
}

/// Reads the status of every job. An unreadable row is skipped, as the observer reports each job
/// again within a day.
pub(super) fn read_all(connection: &Connection) -> rusqlite::Result<Vec<JobStatus>> {
    let mut all = connection.prepare_cached("SELECT status FROM job")?;
    let rows = all.query_map([], |row| Ok(row.get(0).ok().map(|Json(status)| status)))?;
    rows.filter_map(Result::transpose).collect()
}

/// The stored runs and logs of the job `name`, the oldest first.
pub fn job_runs(
    connection: &Connection,
    name: &str,
    with_output: bool,
) -> rusqlite::Result<Vec<JobRun>> {
    let mut all = connection.prepare_cached(
        "SELECT run, iif(?2, output, NULL) FROM job_run WHERE name = ?1 ORDER BY at_ms",
    )?;
    let run = |row: &Row<'_>| {
        let output = row.get::<_, Option<Box<str>>>(1)?.map(Output);
        Ok(row.get(0).ok().map(|Json(run): Json<JobRun>| JobRun { output, ..run }))
    };
    all.query_map((name, with_output), run)?.filter_map(Result::transpose).collect()
}

/// The spans of the job `name`, the oldest first.
pub fn job_spans(connection: &Connection, name: &str) -> rusqlite::Result<Vec<JobSpan>> {
    let mut all = connection.prepare_cached(
        "SELECT since_ms, until_ms, is_up, cause FROM job_span WHERE name = ?1 ORDER BY since_ms",
    )?;
    let span = |row: &Row<'_>| {
        let (since_ms, until_ms, is_up, cause) = row.try_into()?;
        Ok(JobSpan { since_ms, until_ms, is_up, cause })
    };
    all.query_map([name], span)?.collect()
}

pub(super) fn delete_old(connection: &Connection, now_ms: u64) -> rusqlite::Result<()> {
    // Keep the last span that began before the cutoff, because it may reach into the present.
    connection.execute(
        "DELETE FROM job_span AS old WHERE since_ms < ?1 AND (name NOT IN (SELECT name FROM job) OR EXISTS
             (SELECT 1 FROM job_span WHERE name = old.name AND since_ms > old.since_ms AND since_ms < ?1))",
        [now_ms.saturating_sub(UPTIME_KEPT_MS)],
    )?;
    let oldest_ms = now_ms.saturating_sub(REMOVED_JOB_RUNS_KEPT_MS);
    let delete_removed =
        "DELETE FROM job_run WHERE at_ms < ?1 AND name NOT IN (SELECT name FROM job)";
    connection.execute(delete_removed, [oldest_ms]).map(drop)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::database::FORMAT;

    #[test]
    fn the_newest_report_decides_the_present_also_after_a_restore_of_the_observer() {
        let connection = Connection::open_in_memory().unwrap();
        connection.execute_batch(&FORMAT.versions.concat()).unwrap();
        let repeat = (10, "up", 10);
        for (at_ms, verdict, since_ms) in
            [repeat, (20, "down", 20), repeat, (30, "up", 10), (40, "up", 10)]
        {
            let status = json!({
                "name": "a", "post_only": false, "schedule": "", "is_paused": false,
                "verdict": verdict, "since_ms": since_ms,
            });
            write_status(&connection, &serde_json::from_value(status).unwrap(), at_ms).unwrap();
        }
        let spans = job_spans(&connection, "a").unwrap();
        let spans: Vec<_> = spans.iter().map(|span| (span.since_ms, span.is_up.unwrap())).collect();
        assert_eq!(spans, [(10, true), (20, false), (30, true)]);
    }
}
