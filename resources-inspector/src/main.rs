//! `resources-inspector`: reads what needs root, for the tracker. The work is in the library beside it.

use std::process::ExitCode;

use resources_core::service;

fn main() -> ExitCode {
    let args: resources_inspector::CommandLine = service::parse();
    service::report("resources-inspector", resources_inspector::start(&args))
}
