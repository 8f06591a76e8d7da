//! `resources-web`: the dashboard. The work is in the library beside it.

use std::process::ExitCode;

use resources_core::service::{self, Failure, HealthArgs, ServiceArgs};
use resources_web::{CommandLine, WebArgs};

/// A sample is some 40 allocations, made on one thread and freed on another, which the system's
/// allocator is slow at.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const PROGRAM: &str = env!("CARGO_PKG_NAME");

fn main() -> ExitCode {
    service::report(PROGRAM, start(service::parse()))
}

fn start(args: CommandLine) -> Result<(), Failure> {
    let CommandLine { web, bus, log, telemetry, health_check } = args;
    if health_check {
        return check_health(&web);
    }
    // The dashboard has no health file: it answers HTTP.
    let service = ServiceArgs { bus, log, telemetry, health: HealthArgs::default() };
    service.run(PROGRAM, || {
        let settings = web.settings()?;
        Ok(|bus, stop| resources_web::run(settings, bus, stop))
    })
}

#[tokio::main(flavor = "current_thread")]
async fn check_health(web: &WebArgs) -> Result<(), Failure> {
    resources_web::health::check(&web.settings()?).await
}
