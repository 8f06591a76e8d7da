//! The program `resources-web`, which serves the dashboard and the API. The library of this crate
//! does the work.

use std::process::ExitCode;

use resources_core::service::{self, Failure, HealthArgs, ServiceArgs};
use resources_web::{CommandLine, WebArgs};

/// Each sample causes about 40 allocations that are made on one thread and freed on another. The
/// system's allocator is slow at that.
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
    // The web server needs no health file, because it has `/readyz`.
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
