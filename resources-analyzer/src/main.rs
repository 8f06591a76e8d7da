//! `resources-analyzer`: receives measures, publishes analyses. The work is in the library beside
//! it.

use std::io::Write as _;
use std::process::ExitCode;
use std::time::Duration;

use clap::Parser;
use resources_analyzer::{AnalyzerArgs, report_mistakes, run_reloading};
use resources_core::bus::Bus;
use resources_core::service::{self, Failure, ServiceArgs, Unit};
use tokio_util::sync::CancellationToken;

/// A measure is some 40 allocations, made on one thread and freed on another, which the
/// system's allocator is slow at.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const NAME: &str = "resources-analyzer";

/// Half of the shortest interval of a tracker, so that another analyzer does not publish the next
/// sample of a host first.
const MAX_BATCH_INTERVAL: Duration = Duration::from_millis(50);

/// Classifies what trackers measure: receives every `<host>.measure`, gives each resource a level
/// (LOW, MEDIUM, HIGH) and publishes the result as `<host>.analysis`.
///
/// Start as many as you like: they share the work, and when one ends, the others take over its
/// measures.
#[derive(Debug, Parser)]
#[command(name = NAME, version, after_help = service::EXIT_CODES)]
struct Args {
    /// Check all settings and the thresholds, and exit. Needs no broker. Where systemd has
    /// resources-analyzer.service, these are the settings of that service, unless a file of thresholds
    /// is named.
    #[arg(long)]
    check: bool,

    #[command(flatten)]
    analyzer: AnalyzerArgs,

    /// Longest time that an analysis waits to be published together with others, at most 50ms. That
    /// saves the broker and all readers CPU; 0ms turns batching off.
    #[arg(
        long,
        value_name = "DURATION",
        env = "RESOURCES_BATCH_INTERVAL",
        default_value = "25ms",
        value_parser = batch_interval,
        help_heading = "Analysis"
    )]
    batch_interval: Duration,

    #[command(flatten)]
    service: ServiceArgs,
}

fn batch_interval(text: &str) -> Result<Duration, String> {
    let interval = service::parse_duration(text)?;
    if interval > MAX_BATCH_INTERVAL {
        return Err(
            "samples could overtake each other; write at most 50ms, such as 25ms".to_owned()
        );
    }
    Ok(interval)
}

fn main() -> ExitCode {
    service::report(NAME, start(&service::parse()))
}

fn start(args: &Args) -> Result<(), Failure> {
    if args.check {
        return check(args);
    }
    args.service.run(NAME, || {
        let (settings, thresholds) = args.analyzer.reloading()?;
        tracing::info!(
            prefetch = settings.prefetch,
            window = settings.window,
            thresholds =
                args.analyzer.thresholds.file.as_ref().map(|file| file.display().to_string()),
            "classifying measures",
        );
        Ok(async |bus: Bus, stop: CancellationToken| {
            service::survive_hangup_signal(stop.clone()).map_err(Failure::failed)?;
            let reports = report_mistakes(service::mistakes(), || bus.isolated_publisher());
            let work = run_reloading(settings, thresholds, args.batch_interval, bus.clone(), stop);
            tokio::select! {
                ended = work => ended,
                () = reports => Ok(()),
            }
        })
    })
}

/// Prints which file was checked, if the settings can be used.
fn check(args: &Args) -> Result<(), Failure> {
    let file = args.analyzer.thresholds.file.as_deref();
    // With a file for the broker's URL the caller has settings of its own, as inside the unit.
    let unit = Unit::adopt(NAME, file.is_some() || args.service.bus.broker_url_file.is_some())?;
    args.service.log.init()?;
    args.analyzer.settings()?;
    args.service.bus.config(NAME).map_err(Failure::settings)?;
    let used =
        unit.as_ref().and_then(|unit| unit.path("RESOURCES_THRESHOLDS")?.canonicalize().ok());
    let line = match (file, &unit) {
        (None, None) => "Checked the settings. They name no file of thresholds.".to_owned(),
        (None, Some(unit)) => {
            format!("Checked the settings of {}. They name no file of thresholds.", unit.name())
        }
        (Some(file), None) => format!("Checked {}.", file.display()),
        (Some(file), Some(unit)) if file.canonicalize().ok() == used => {
            unit.check_readable(file)?;
            format!("Checked {}, the thresholds of {}.", file.display(), unit.name())
        }
        (Some(file), Some(unit)) => {
            format!("Checked {}, which {} does not use.", file.display(), unit.name())
        }
    };
    writeln!(std::io::stdout(), "{line}").map_err(Failure::failed)
}
