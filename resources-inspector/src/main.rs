//! The `resources-inspector` program reads the data that requires root, for the tracker. Its logic
//! is in the library.

use std::process::ExitCode;

fn main() -> ExitCode {
    let args: resources_inspector::CommandLine = resources_service::parse();
    resources_service::report("resources-inspector", resources_inspector::start(&args))
}
