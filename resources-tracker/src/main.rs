//! `resources-tracker`: samples this machine, publishes measures. The work is in the library beside
//! it.

use std::io::Write as _;
use std::process::ExitCode;

use clap::Parser;
use resources_core::service::{self, Failure, ServiceArgs};
use resources_core::text::escape_direction_marks;
use resources_tracker::{TrackerArgs, message_once};

const NAME: &str = "resources-tracker";

/// Samples this machine (CPU, memory, disks, network, temperatures, load) at a steady interval
/// and publishes each sample as `<host>.measure`.
///
/// Samples taken while the broker cannot be reached are stored and published when it is back; with
/// --spool-dir also across a restart.
#[derive(Debug, Parser)]
#[command(name = NAME, version, after_help = service::EXIT_CODES)]
struct Args {
    /// Print one measure as JSON and exit, without a broker: what this machine would publish.
    #[arg(long, help_heading = "Tracker")]
    once: bool,

    #[command(flatten)]
    tracker: TrackerArgs,
    #[command(flatten)]
    service: ServiceArgs,
}

fn main() -> ExitCode {
    service::report(NAME, start(&service::parse()))
}

fn start(args: &Args) -> Result<(), Failure> {
    if args.once {
        return print_once(args);
    }
    args.service.run(NAME, || {
        let settings = args.tracker.settings()?;
        if let Some(spool) = &settings.outbox.spool {
            spool.check()?;
        }
        let (host, interval_ms) = (settings.host.clone(), settings.interval_ms);
        let buffer = settings.outbox.capacity;
        tracing::info!(%host, interval_ms, buffer, "sampling {host} every {interval_ms} ms");
        Ok(|bus, stop| resources_tracker::run(settings, bus, stop))
    })
}

fn print_once(args: &Args) -> Result<(), Failure> {
    args.service.log.init()?;
    let measure = message_once(&args.tracker.settings()?)
        .ok_or_else(|| Failure::failed("neither CPU nor memory nor disks can be read"))?;
    let json = serde_json::to_string(&measure).map_err(Failure::failed)?;
    writeln!(std::io::stdout(), "{}", escape_direction_marks(&json)).map_err(Failure::failed)
}
