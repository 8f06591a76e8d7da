//! Runs `static/e2e/bench-page.mjs`, which measures the dashboard in a browser, and parses the JSON
//! that it prints.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use tokio::io::AsyncReadExt as _;
use tokio::process::Command;
use tokio::time::timeout;

use crate::process::Program;

/// How long the browser may take to start, load and end.
const BROWSER_TIMEOUT: Duration = Duration::from_secs(180);

pub(super) struct Browser {
    static_dir: PathBuf,
}

/// The result of `paint`: the times to the first frames that show hosts.
#[derive(Debug, Deserialize)]
pub(super) struct Paints {
    pub(super) rounds: Vec<Opening>,
    /// Compressed size of the scripts of the first view.
    pub(super) script_bytes: u64,
}

/// One load of the dashboard, and its first seconds.
#[derive(Debug, Deserialize)]
pub(super) struct Opening {
    /// When the view was full of hosts.
    pub(super) full_paint_ms: f64,
    /// The CPU time of the main thread's longest task.
    pub(super) longest_cpu_ms: f64,
}

/// The result of `watch`: the load of the main thread while the dashboard is open.
#[derive(Debug, Deserialize)]
pub(super) struct Watched {
    /// The CPU time of the main thread's longest task.
    pub(super) longest_cpu_ms: f64,
    pub(super) updates_per_second: u32,
    /// CPU of the main thread, in cores.
    pub(super) busy_share: f64,
}

/// The result of `memory`: the dashboard's memory while it is open.
#[derive(Debug, Deserialize)]
pub(super) struct Memory {
    pub(super) updates_per_second: u32,
    /// JavaScript heap in megabytes, at equal intervals.
    pub(super) page_heap_mb: Vec<f64>,
    pub(super) worker_heap_mb: Vec<f64>,
}

/// The result of `pixels`: when each value was painted.
#[derive(Debug, Deserialize)]
pub(super) struct Pixels {
    pub(super) paints: Vec<Paint>,
}

/// One painted value. Times are milliseconds since the epoch.
#[derive(Debug, Deserialize)]
pub(super) struct Paint {
    pub(super) host: String,
    /// The host's CPU usage as it was shown.
    #[serde(rename = "figure")]
    pub(super) value: String,
    pub(super) painted_ms: u64,
}

/// The output of every measurement.
#[derive(Debug, Deserialize)]
struct Printed<T> {
    #[serde(flatten)]
    measured: T,
    problems: Vec<String>,
}

impl Browser {
    /// `None` when the npm packages are not installed.
    pub(super) fn find() -> Option<Self> {
        let static_dir = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../../static");
        static_dir.join("node_modules").is_dir().then_some(Self { static_dir })
    }

    /// Runs `measurement` on the dashboard at `url`. It may take `seconds`, plus the browser's
    /// start and exit.
    pub(super) async fn measure<T: DeserializeOwned>(
        &self,
        measurement: &str,
        url: &str,
        seconds: u64,
        arguments: &[&str],
    ) -> anyhow::Result<T> {
        let mut command = Command::new("node");
        command
            .current_dir(&self.static_dir)
            .args(["e2e/bench-page.mjs", measurement, url])
            .args(arguments);
        let mut program = Program::start("the browser", command)?;
        let mut output = program.output()?;
        let mut text = String::new();
        let max_wait = Duration::from_secs(seconds) + BROWSER_TIMEOUT;
        timeout(max_wait, output.read_to_string(&mut text))
            .await
            .context("the browser hangs")??;
        let status = program.wait(max_wait).await?;
        let printed: Printed<T> = serde_json::from_str(&text).with_context(|| {
            format!("the page's bench ended with {status} and printed {text:?}")
        })?;
        ensure!(printed.problems.is_empty(), "the page had problems: {:?}", printed.problems);
        Ok(printed.measured)
    }
}
