//! The `resources-checker` program runs uptime checks. Its logic is in the library.

use std::process::ExitCode;

use resources_checker::{Checker, CommandLine};
use resources_service::Failure;

fn main() -> ExitCode {
    resources_service::report("resources-checker", start(&resources_service::parse()))
}

fn start(args: &CommandLine) -> Result<(), Failure> {
    args.log.init()?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(Failure::failed)?;
    let outcome = runtime.block_on(async {
        let stop = resources_service::stop_on_signal().map_err(Failure::failed)?;
        Checker::open(Some(args.source()), &args.dashboard, &args.output_dir)?.run(stop).await
    });
    // Do not wait for the remaining tasks, because a name lookup cannot be cancelled.
    runtime.shutdown_background();
    outcome
}
