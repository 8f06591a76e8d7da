//! Handles each message of `resources listen`, by printing it or by running a program.

use std::ffi::OsString;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::Duration;

use resources_core::bus::Delivery;
use resources_model::contract::RoutingKey;
use resources_observer::program::{Program, ProgramError};
use tokio::io::{AsyncWrite, AsyncWriteExt as _};

use super::format::{self, Format};

pub(super) enum Action {
    Print(Format),
    Run(Box<ProgramRuns>),
}

/// The `--exec` program, with the number of its runs and failures.
pub(super) struct ProgramRuns {
    program: Program,
    path: PathBuf,
    started: u64,
    failed: u64,
}

pub(super) enum Outcome {
    Processed,
    /// The output is no longer read, as with `| head -1`.
    ReaderGone,
}

impl Action {
    pub(super) fn program(
        path: &Path,
        arguments: Vec<OsString>,
        time_limit: Duration,
    ) -> Result<Self, ProgramError> {
        let program = Program::new(path, arguments, time_limit, None)?;
        Ok(Self::Run(Box::new(ProgramRuns {
            program,
            path: path.to_owned(),
            started: 0,
            failed: 0,
        })))
    }

    pub(super) async fn process(&mut self, delivery: &Delivery) -> std::io::Result<Outcome> {
        match self {
            Self::Print(format) => {
                write(tokio::io::stdout(), format.line(delivery).as_bytes()).await
            }
            Self::Run(runs) => runs.run(delivery).await,
        }
    }

    /// Returns an error if any run of the program has failed.
    pub(super) fn finish(self) -> Result<(), String> {
        match self {
            Self::Run(runs) if runs.failed > 0 => {
                let ProgramRuns { path, started, failed, .. } = *runs;
                Err(format!("{failed} of {started} runs of {} failed", path.display()))
            }
            _ => Ok(()),
        }
    }
}

impl ProgramRuns {
    async fn run(&mut self, delivery: &Delivery) -> std::io::Result<Outcome> {
        self.started += 1;
        let line = format::json(delivery);
        let (printed, outcome) = self.program.run(line.as_bytes(), variables(delivery)).await;
        if let Err(error) = outcome {
            self.failed += 1;
            // `:?` escapes control characters, which a key may have.
            let line = format!("{}: {error} on {:?}\n", crate::NAME, delivery.topic);
            write(tokio::io::stderr(), line.as_bytes()).await?;
        }
        write(tokio::io::stderr(), &printed.errors).await?;
        write(tokio::io::stdout(), &printed.output).await
    }
}

/// The environment variables that describe a message. All are always set, if only to an empty
/// value, so that the program cannot inherit one from this process.
fn variables(delivery: &Delivery) -> [(&'static str, String); 4] {
    let host = delivery.topic.parse().map(|key: RoutingKey| key.host.to_string());
    [
        // An environment variable cannot contain a zero byte.
        ("RESOURCES_KEY", delivery.topic.replace('\0', "")),
        ("RESOURCES_HOST", host.unwrap_or_default()),
        (
            "RESOURCES_TIMESTAMP_MS",
            delivery.timestamp_ms.map(|ms| ms.to_string()).unwrap_or_default(),
        ),
        ("TRACEPARENT", delivery.trace.map(|trace| trace.to_string()).unwrap_or_default()),
    ]
}

async fn write(mut to: impl AsyncWrite + Unpin, bytes: &[u8]) -> std::io::Result<Outcome> {
    if bytes.is_empty() {
        return Ok(Outcome::Processed);
    }
    let written = async {
        to.write_all(bytes).await?;
        to.flush().await
    };
    match written.await {
        Ok(()) => Ok(Outcome::Processed),
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(Outcome::ReaderGone),
        Err(error) => Err(error),
    }
}
