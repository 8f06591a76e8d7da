//! `resources-checker`: checks whether services answer. The work is in the library beside it.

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
        Checker::open(Some(args.source()), &args.page, &args.output_dir)?.run(stop).await
    });
    // Not waited for: the lookup of a name cannot be cancelled.
    runtime.shutdown_background();
    outcome
}
