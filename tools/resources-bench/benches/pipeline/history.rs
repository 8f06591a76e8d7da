//! Measures what history costs with the recorded samples of a real host: disk space, CPU, and the
//! time to load a chart.
//!
//! `recording` turns a short recording into weeks of samples. `model` stores them for one host with
//! the web server's own code, and `copies` makes a fleet of that host. `size`, `write` and `query`
//! then measure.

mod copies;
mod model;
mod query;
mod recording;
mod size;
mod write;

use std::path::PathBuf;

use tempfile::TempDir;
use tokio::task::block_in_place;

use self::model::{Model, Pace};
use self::recording::Recording;
use crate::context::Context;
use crate::report::{self, Report};

/// An hour in the middle of a block of each tier, where packing has its average cost.
const MIDDLE_HOUR_S: u64 = 2_900 * model::WEEK_S + 91 * model::HOUR_S;

/// The options of the benchmarks `history` and `query`.
#[derive(Debug, clap::Args)]
#[command(next_help_heading = "History")]
pub(crate) struct HistoryArgs {
    /// The output of `resources listen '#.analysis'`, ideally an hour or more of a busy host.
    #[arg(long, value_name = "FILE")]
    recording: Option<PathBuf>,
}

impl HistoryArgs {
    /// Reads the recording. Without `--recording`, prints how to make one and returns `None`.
    fn recording(&self) -> anyhow::Result<Option<Recording>> {
        if self.recording.is_none() {
            report::say(
                "  skipped: it needs real samples. Beside a running hub, record ten minutes or more with \
                 `resources listen 'HOST.analysis' > FILE`, and add RECORDING=FILE",
            );
        }
        self.recording.as_deref().map(Recording::read).transpose()
    }
}

/// Measures the disk space of one host, and the CPU that writing and packing take. Returns the
/// microseconds that packing takes per sample, unless there is no recording.
pub(crate) fn measure(
    context: &Context,
    args: &HistoryArgs,
    report: &mut Report,
) -> anyhow::Result<Option<f64>> {
    let Some(recording) = args.recording()? else { return Ok(None) };
    let dir = TempDir::new()?;
    block_in_place(|| {
        let pace = if context.quick { Pace::QUICK } else { Pace::EVERY_SAMPLE };
        let model = Model::record(dir.path(), &recording, MIDDLE_HOUR_S, pace)?;
        size::measure(dir.path(), &recording, &model, report)?;
        write::measure(context, dir.path(), &recording, &model, report).map(Some)
    })
}

/// Measures how long charts take to load.
pub(crate) async fn measure_queries(
    context: &Context,
    args: &HistoryArgs,
    report: &mut Report,
) -> anyhow::Result<()> {
    let Some(recording) = args.recording()? else { return Ok(()) };
    query::measure(context, &recording, report).await
}
