//! `resources-inspector`: reads what needs root, for the tracker. The work is in the library beside it.

use std::process::ExitCode;

fn main() -> ExitCode {
    let args: resources_inspector::CommandLine = resources_service::parse();
    resources_service::report("resources-inspector", resources_inspector::start(&args))
}
