//! Starts the program `resources-analyzer`, which receives measures and publishes analyses. The
//! library of this crate does the work.

use std::io::Write as _;
use std::process::ExitCode;

use resources_analyzer::{CommandLine, report_config_errors, run_reloading};
use resources_core::bus::Bus;
use resources_core::service::reload::Source;
use resources_core::service::{self, Failure, Unit};
use resources_service::editing;
use tokio_util::sync::CancellationToken;

/// mimalloc is used because each measure needs about 40 allocations, which are made on one thread
/// and freed on another. The system's allocator is slow at that.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const NAME: &str = "resources-analyzer";

fn main() -> ExitCode {
    service::report(NAME, start(&service::parse()))
}

fn start(args: &CommandLine) -> Result<(), Failure> {
    if args.check {
        return check(args);
    }
    args.service.run(NAME, || {
        let (settings, thresholds) = args.analyzer.editable(&args.settings_dir)?;
        tracing::info!(
            prefetch = settings.prefetch,
            window = settings.window,
            thresholds =
                args.analyzer.thresholds.file.as_ref().map(|file| file.display().to_string()),
            "classifying measures",
        );
        Ok(async |bus: Bus, stop: CancellationToken| {
            service::survive_hangup_signal(stop.clone()).map_err(Failure::failed)?;
            let reports =
                report_config_errors(service::config_errors(), || bus.isolated_publisher());
            let work = run_reloading(settings, thresholds, args.batch_interval, bus.clone(), stop);
            tokio::select! {
                ended = work => ended,
                () = reports => Ok(()),
            }
        })
    })
}

/// Validates the settings for `--check`, and prints which file was checked.
fn check(args: &CommandLine) -> Result<(), Failure> {
    let file = args.analyzer.thresholds.file.as_deref();
    // Check with the settings of the systemd unit. A caller that names a thresholds file or a
    // broker URL file keeps its own settings, as when the unit itself runs this check.
    let unit = Unit::adopt(NAME, file.is_some() || args.service.bus.broker_url_file.is_some())?;
    args.service.log.init()?;
    args.analyzer.settings()?;
    editing::read(&args.analyzer.thresholds, file.map(Source::new).as_ref(), &args.settings_dir)?;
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
