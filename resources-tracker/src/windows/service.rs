//! Reports to the Windows service control manager, and supervises the child process that samples.

use std::ffi::OsString;
use std::io;
use std::os::windows::process::CommandExt as _;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::time::Duration;

use resources_core::service::{Failure, GRACE};
use tokio_util::sync::CancellationToken;
use windows_service::service::{
    ServiceControl, ServiceControlAccept, ServiceExitCode, ServiceState, ServiceStatus, ServiceType,
};
use windows_service::service_control_handler::{self, ServiceControlHandlerResult};
use windows_service::{define_windows_service, service_dispatcher};

use super::log_file::LogFile;
use super::settings;

const NAME: &str = "resources-tracker";

/// The flag that starts the child process without a console. Windows then does not end that process
/// at a logoff or shutdown.
const DETACHED_PROCESS: u32 = 8;

define_windows_service!(entry, service_main);

/// Runs as a service until Windows stops it.
///
/// # Errors
/// When Windows has not started this process as a service.
pub fn run_service() -> Result<(), Failure> {
    service_dispatcher::start(NAME, entry).map_err(|_| {
        Failure::settings(format!(
            "only Windows can start the tracker with --service; omit it, or run `Start-Service {NAME}`"
        ))
    })
}

/// Cancels `stop` when the service closes this process's standard input, or exits.
pub fn stop_with_service(stop: CancellationToken) {
    std::thread::spawn(move || {
        io::copy(&mut io::stdin(), &mut io::sink()).ok();
        tracing::info!("stopping with the service");
        stop.cancel();
    });
}

fn service_main(_: Vec<OsString>) {
    let (stop, stopped) = mpsc::channel();
    let handler = move |control| match control {
        ServiceControl::Stop | ServiceControl::Preshutdown | ServiceControl::Shutdown => {
            stop.send(()).ok();
            ServiceControlHandlerResult::NoError
        }
        ServiceControl::Interrogate => ServiceControlHandlerResult::NoError,
        _ => ServiceControlHandlerResult::NotImplemented,
    };
    let Ok(manager) = service_control_handler::register(NAME, handler) else { return };
    let report = move |state, code| drop(manager.set_service_status(status(state, code)));
    report(ServiceState::Running, 0);
    let code = std::env::current_exe().map_or(1, |program| {
        let log = LogFile(program.with_file_name(settings::DATA).join("tracker.log"));
        let stopping = move || report(ServiceState::StopPending, 0);
        supervise(&program, &log, stopped, stopping).unwrap_or_else(|failure| {
            log.append(format!("{NAME}: {failure}\n").as_bytes());
            if matches!(failure, Failure::Settings(_)) { 2 } else { 1 }
        })
    });
    report(ServiceState::Stopped, code);
}

/// Runs the tracker until it ends, and returns its exit code.
fn supervise(
    program: &Path,
    log: &LogFile,
    stopped: Receiver<()>,
    stopping: impl FnOnce() + Send + 'static,
) -> Result<u32, Failure> {
    let directory = program.parent().unwrap_or(program);
    let mut tracker = Command::new(program)
        .arg("--in-service")
        .envs(settings::variables(directory).map_err(Failure::settings)?)
        .current_dir(directory)
        .creation_flags(DETACHED_PROCESS)
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .spawn()
        .map_err(|error| Failure::failed(format!("cannot start {}: {error}", program.display())))?;
    let input = tracker.stdin.take();
    std::thread::spawn(move || {
        stopped.recv().ok();
        stopping();
        drop(input);
    });
    if let Some(lines) = tracker.stderr.take() {
        log.copy(lines);
    }
    Ok(tracker.wait().map_err(Failure::failed)?.code().map_or(1, i32::cast_unsigned))
}

/// An exit code other than 0 triggers the service's recovery actions.
fn status(state: ServiceState, code: u32) -> ServiceStatus {
    let stops = ServiceControlAccept::STOP
        | ServiceControlAccept::PRESHUTDOWN
        | ServiceControlAccept::SHUTDOWN;
    let is_running = state == ServiceState::Running;
    ServiceStatus {
        service_type: ServiceType::OWN_PROCESS,
        current_state: state,
        controls_accepted: if is_running { stops } else { ServiceControlAccept::empty() },
        exit_code: match code {
            0 => ServiceExitCode::NO_ERROR,
            code => ServiceExitCode::ServiceSpecific(code),
        },
        checkpoint: 0,
        wait_hint: if state == ServiceState::StopPending { 2 * GRACE } else { Duration::ZERO },
        process_id: None,
    }
}
