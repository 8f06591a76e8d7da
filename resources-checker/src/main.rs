//! The `resources-checker` program runs uptime checks. Its logic is in the library.

use std::process::ExitCode;

use resources_checker::{Checker, CommandLine};
use resources_service::Failure;

fn main() -> ExitCode {
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    restart_with_allocator_settings();
    resources_service::report("resources-checker", start(&resources_service::parse()))
}

/// Makes glibc return the memory of large responses. By default it keeps up to 64 MiB for each
/// thread that has searched one, which no budget covers. Without unsafe code, only the environment
/// at a program's start can change that. If the restart fails, the checker runs as it is.
#[cfg(all(target_os = "linux", target_env = "gnu"))]
fn restart_with_allocator_settings() {
    use std::env;
    use std::os::unix::process::CommandExt as _;

    /// This has a name of its own, as glibc removes its variables for a program with capabilities.
    const RESTARTED: &str = "CHECKER_HAS_ALLOCATOR_SETTINGS";
    if let (None, Ok(program)) = (env::var_os(RESTARTED), env::current_exe()) {
        let settings =
            [(RESTARTED, "1"), ("MALLOC_ARENA_MAX", "1"), ("MALLOC_MMAP_THRESHOLD_", "262144")];
        drop(
            std::process::Command::new(program).args(env::args_os().skip(1)).envs(settings).exec(),
        );
    }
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
