//! Reads which samples of a host are in history, as ranges of sequence numbers for each run of its
//! tracker. A run lasts from a start of the tracker until it exits.

use rusqlite::params;
use serde::Serialize;

use super::plan::Range;
use super::statements;
use crate::database::resource_id;
use crate::rollup::Steps;
use crate::tier::Tier;
use crate::values::View;

/// The maximum number of runs in a response. If there are more, the latest ones are returned.
const MAX_RUNS: usize = 10_000;

/// The maximum number of ranges in a response, over all runs. Each gap adds one.
const MAX_RANGES: usize = 200_000;

/// The samples of one host that are in history.
#[derive(Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Runs {
    /// The name of the host.
    pub host: Box<str>,
    /// How many samples the hourly tier has counted for this host, including samples without a run
    /// or a sequence number. This is the number of values of `cpu` or of `memory`, whichever is
    /// larger.
    pub counted: u64,
    /// The runs of the host's tracker, beginning with the run that sent a sample most recently.
    pub runs: Vec<Run>,
    /// `true` if the response is incomplete, because there are more than 10,000 runs or 200,000
    /// ranges.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub truncated: bool,
}

/// One run of the host's tracker, from its start until it exits.
#[derive(Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Run {
    /// Identifies the run.
    pub run: Box<str>,
    /// The sequence numbers of the stored samples, as ranges in ascending order. Each range is its
    /// first and its last number, both included.
    pub(crate) sequences: Vec<(u64, u64)>,
    /// How many samples the ranges contain.
    pub samples: u64,
}

impl Runs {
    /// Reads the runs of `host`; `None` when it is not in history.
    pub fn of(view: View<'_>, host: &str) -> rusqlite::Result<Option<Self>> {
        // Read only committed samples, and in one transaction, so that values and ranges are from
        // the same moment.
        let Some(values) = view.written().of(host)? else { return Ok(None) };
        let (connection, host_id) = (view.connection, values.host_id);
        let ids = [resource_id(connection, "cpu")?, resource_id(connection, "memory")?];
        let mut counts = [0, 0];
        values.each(
            Tier::Hour,
            &ids,
            &Steps::of_each_bucket(Range::ALL.ms()),
            |at, (_, one)| counts[at] += one.samples,
        )?;
        let counted = counts[0].max(counts[1]);
        let named: Vec<(i64, Box<str>)> = connection
            .prepare_cached(statements::RUNS)?
            .query_map(params![host_id, MAX_RUNS + 1], |row| row.try_into())?
            .collect::<Result<_, _>>()?;
        let mut truncated = named.len() > MAX_RUNS;
        let mut remaining = MAX_RANGES;
        let mut runs = Vec::new();
        for (id, run) in named.into_iter().take(MAX_RUNS) {
            let mut sequences: Vec<(u64, u64)> = connection
                .prepare_cached(statements::TAKEN)?
                .query_map(params![id, remaining + 1], |row| row.try_into())?
                .collect::<Result<_, _>>()?;
            truncated |= sequences.len() > remaining;
            sequences.truncate(remaining);
            remaining -= sequences.len();
            let samples = sequences.iter().map(|(first, last)| last.saturating_sub(*first) + 1);
            runs.push(Run { run, samples: samples.sum(), sequences });
        }
        Ok(Some(Self { host: host.into(), counted, runs, truncated }))
    }
}
