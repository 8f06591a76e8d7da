//! Implements the baselines, called bare programs, as hidden subcommands of the benchmark's
//! executable. Each runs in its own process, so that its CPU and memory can be measured.

mod broadcast;
mod forwarder;
mod reader;

use clap::Subcommand;

/// A bare program.
#[derive(Debug, Subcommand)]
pub(crate) enum Role {
    /// Reads two files of /proc once a second.
    #[command(hide = true)]
    Reader,
    /// Publishes each measure unchanged as an analysis.
    #[command(hide = true)]
    Forwarder(forwarder::ForwarderArgs),
    /// Sends a constant text to every WebSocket client at a fixed interval.
    #[command(hide = true)]
    Broadcast(broadcast::BroadcastArgs),
    /// Is no baseline, but runs one measurement of the benchmark `hub` in its namespaces.
    #[command(hide = true)]
    Machine { task: String },
}

impl Role {
    pub(crate) fn play(self) -> anyhow::Result<()> {
        match self {
            Self::Reader => reader::run(),
            Self::Forwarder(args) => runtime()?.block_on(forwarder::run(args)),
            Self::Broadcast(args) => runtime()?.block_on(broadcast::run(args)),
            Self::Machine { task } => runtime()?.block_on(crate::hub::run_task(&task)),
        }
    }
}

/// Builds the same kind of runtime as our programs use.
fn runtime() -> std::io::Result<tokio::runtime::Runtime> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()
}
