//! Starts the program `resources-observer`, which raises alerts and sends notifications. All its
//! logic is in the library.

use std::io::Write as _;
use std::process::ExitCode;

use resources_core::service::{self, Failure};
use resources_model::text::escape_direction_marks;
use resources_observer::{CommandLine, check_rules_with_dashboard};
use tokio_util::sync::CancellationToken;

/// The program uses mimalloc. Each analysis takes about 40 allocations, which are made on one
/// thread and freed on another, and the system's allocator is slow at that.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const NAME: &str = "resources-observer";

fn main() -> ExitCode {
    service::report(NAME, start(&service::parse()))
}

fn start(args: &CommandLine) -> Result<(), Failure> {
    if args.check {
        return check(args);
    }
    args.service.run(NAME, || {
        let settings = args.observer.editable(args.default_rules.as_deref(), &args.folder)?;
        let rules = args.observer.rules.as_ref().or(args.default_rules.as_ref());
        tracing::info!(rules = rules.map(|file| file.display().to_string()), "watching hosts");
        Ok(async |bus, stop: CancellationToken| {
            service::survive_hangup_signal(stop.clone()).map_err(Failure::failed)?;
            resources_observer::run_reloading(settings, bus, stop).await
        })
    })
}

/// Validates the settings, and prints an explanation of the rules.
fn check(args: &CommandLine) -> Result<(), Failure> {
    args.service.log.init()?;
    let (named, default) = (args.observer.rules.as_deref(), args.default_rules.as_deref());
    let checked = check_rules_with_dashboard(named, default, &args.folder)?;
    args.observer.location()?;
    args.service.bus.config(NAME).map_err(Failure::settings)?;
    let text = checked.heading + &checked.rules.explain() + &checked.reactions.explain();
    std::io::stdout().write_all(escape_direction_marks(&text).as_bytes()).map_err(Failure::failed)
}
