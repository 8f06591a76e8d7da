//! The `resources-tracker` program samples this host and publishes the samples. Its logic is in the
//! library.

use std::io::Write as _;
use std::process::ExitCode;

use resources_core::service::{self, Failure};
use resources_model::text::escape_direction_marks;
use resources_tracker::{CommandLine, message_once};

const NAME: &str = "resources-tracker";

fn main() -> ExitCode {
    service::report(NAME, start(&service::parse()))
}

fn start(args: &CommandLine) -> Result<(), Failure> {
    #[cfg(windows)]
    if args.as_service {
        return resources_tracker::run_service();
    }
    if args.once {
        return print_once(args);
    }
    args.service.run(NAME, || {
        let settings = args.tracker.settings()?;
        if let Some(spool) = &settings.outbox.spool {
            spool.check()?;
        }
        let (host, interval_ms) = (settings.host.clone(), settings.interval_ms);
        let buffer = settings.outbox.capacity;
        tracing::info!(%host, interval_ms, buffer, "sampling {host} every {interval_ms} ms");
        Ok(|bus, stop| {
            #[cfg(windows)]
            if args.in_service {
                resources_tracker::stop_with_service(Clone::clone(&stop));
            }
            resources_tracker::run(settings, bus, stop)
        })
    })
}

fn print_once(args: &CommandLine) -> Result<(), Failure> {
    args.service.log.init()?;
    let measure = message_once(&args.tracker.settings()?)
        .ok_or_else(|| Failure::failed("neither CPU nor memory nor disks can be read"))?;
    let json = serde_json::to_string(&measure).map_err(Failure::failed)?;
    writeln!(std::io::stdout(), "{}", escape_direction_marks(&json)).map_err(Failure::failed)
}
