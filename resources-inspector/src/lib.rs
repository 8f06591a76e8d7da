//! The inspector reads the data that requires root, and writes it into the tracker's directory.
//! Each file has one *list*: a table of things of one kind, such as containers or drives.
//!
//! The tracker uses the network, and so has no privileges. The inspector has privileges, and so has
//! no network and reads nothing that the tracker can write. Each of its `jobs` runs on its own
//! thread, and `supervisor` writes their results.

mod command_line;
mod host;
mod job;
mod jobs;
mod log_text;
mod output_dir;
mod program;
mod supervisor;
mod turns;

use std::io::Write as _;

use resources_model::text::escape_direction_marks;
use resources_service::Failure;

use self::host::Host;
use self::job::Job;
use self::output_dir::OutputDir;

pub use self::command_line::CommandLine;

/// Entry points for the fuzz targets. They may change at any time.
#[doc(hidden)]
pub mod fuzz {
    use resources_model::contract::{Item, List, LogLines};

    /// Parses arbitrary bytes as an engine's list, its event, and its response about a container.
    pub fn engine_response(bytes: &[u8]) -> Option<Item> {
        crate::jobs::container::fuzz(bytes)
    }

    /// Parses arbitrary bytes as a container's log, and as the output of `journalctl`.
    pub fn failure_logs(bytes: &[u8]) -> [LogLines; 2] {
        let journal = crate::jobs::journal::fuzz(&String::from_utf8_lossy(bytes));
        [crate::log_text::tail(&crate::jobs::container::unframed(bytes)), journal]
    }

    /// Parses arbitrary text as the output of `nvidia-smi`.
    pub fn nvidia_smi(printed: &str) -> List {
        let mut list = crate::job::outline(&crate::jobs::gpu::Gpu::default());
        list.items = crate::jobs::gpu::parse(printed);
        list
    }

    /// Parses arbitrary text as the output of `smartctl`, `zpool` and `zfs`.
    pub fn disk_tools(text: &str) -> Vec<Item> {
        [crate::jobs::smart::fuzz(text), crate::jobs::zpool::fuzz(text)].concat()
    }
}

/// Runs the inspector. Without `--once` or `--detect`, it returns only with an error.
///
/// # Errors
/// When a setting is invalid, the output directory cannot be opened, or `--detect` finds nothing.
pub fn start(args: &CommandLine) -> Result<(), Failure> {
    args.log.init()?;
    let jobs = args.select(jobs::all(&args.smart_devices, args.failure_logs))?;
    if args.detect {
        return detect(&jobs, &Host::new(args.host_root.as_deref(), None));
    }
    if args.once {
        return print_once(jobs, &Host::new(args.host_root.as_deref(), None));
    }
    let mut dir = OutputDir::open(&args.textfile_dir)?;
    for kind in &args.exclude {
        dir.remove(kind).map_err(Failure::failed)?;
    }
    let host = Host::new(args.host_root.as_deref(), args.state_dir.as_deref());
    let group = &args.failure_logs_group;
    if args.failure_logs
        && let Err(error) = dir.share_logs_with(host.group(group))
    {
        tracing::warn!(
            "the group {group} cannot be given access to log lines: {error}; name the tracker's group \
         with --failure-logs-group, and allow the inspector CAP_CHOWN"
        );
    }
    supervisor::run(jobs, &host, &dir)
}

fn detect(jobs: &[Box<dyn Job>], host: &Host) -> Result<(), Failure> {
    let found: Vec<String> = jobs.iter().filter_map(|job| job.detect(host)).collect();
    if found.is_empty() {
        return Err(Failure::failed("this host has nothing to inspect"));
    }
    print(&found.join(", "))
}

fn print_once(jobs: Vec<Box<dyn Job>>, host: &Host) -> Result<(), Failure> {
    for list in jobs.into_iter().filter_map(|mut job| job::inspect_once(&mut *job, host)) {
        print(&serde_json::to_string(&list).map_err(Failure::failed)?)?;
    }
    Ok(())
}

fn print(line: &str) -> Result<(), Failure> {
    writeln!(std::io::stdout(), "{}", escape_direction_marks(line)).map_err(Failure::failed)
}
