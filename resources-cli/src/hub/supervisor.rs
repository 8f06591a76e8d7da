//! Restarts a container's processes (its *parts*) when they exit, and stops them in order. The
//! image's init process reaps orphans.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::process::ExitStatus;
use std::time::Duration;

use resources_core::service::Failure;
use rustix::process::{Pid, Signal, kill_process, kill_process_group, test_kill_process};
use tokio::process::Child;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout, timeout_at};
use tokio_util::sync::CancellationToken;

use crate::hub::files::{delete, write};

/// The delay before the first restart. It doubles with each further one.
const FIRST_DELAY: Duration = Duration::from_millis(500);

/// The longest restart delay. After a process has run for longer than this, its delay is reset.
const MAX_DELAY: Duration = Duration::from_secs(30);

/// The delay while a full disk prevents a start. It is short, as the watchdog counts from the moment
/// at which space is free.
const FULL_DISK_DELAY: Duration = Duration::from_secs(3);

/// How long a pause waits for a process to exit. It is longer than any service needs to shut down.
const PAUSE_TIMEOUT: Duration = Duration::from_secs(15);

/// How often `Control::pause` checks whether a process has exited. It has to poll, because only the
/// parent of a process can wait for it.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Runs a task for each process, which restarts it with an increasing delay.
pub(super) struct Supervisor {
    control: Control,
    parts: Vec<Supervised>,
}

struct Supervised {
    name: &'static str,
    deadline: Duration,
    stop: CancellationToken,
    task: JoinHandle<()>,
}

impl Supervisor {
    pub(super) const fn new(control: Control) -> Self {
        Self { control, parts: Vec::new() }
    }

    /// Calls `spawn` now, and again whenever the process exits.
    pub(super) fn start(
        &mut self,
        name: &'static str,
        deadline: Duration,
        spawn: impl FnMut() -> io::Result<Child> + Send + 'static,
    ) {
        let stop = CancellationToken::new();
        let task = tokio::spawn(keep_running(name, self.control.clone(), spawn, stop.clone()));
        self.parts.push(Supervised { name, deadline, stop, task });
    }

    /// Stops the parts in reverse start order. All deadlines count from now. A part that misses its
    /// deadline does not delay the others, and is killed with the container.
    pub(super) async fn stop(self) {
        let begun = Instant::now();
        for Supervised { name, deadline, stop, task } in self.parts.into_iter().rev() {
            stop.cancel();
            if timeout_at(begun + deadline, task).await.is_err() {
                tracing::warn!("{name} did not stop within {deadline:?}");
            }
        }
    }
}

/// Runs one process again and again until `stop`, except while it is paused.
async fn keep_running(
    name: &str,
    control: Control,
    mut spawn: impl FnMut() -> io::Result<Child>,
    stop: CancellationToken,
) {
    let mut delay = Duration::ZERO;
    while !stop.is_cancelled() {
        let started = Instant::now();
        if control.is_paused(name) {
            delay = FIRST_DELAY;
        } else {
            let file = control.file(name, "pid");
            let ended = run(spawn(), &file, &stop).await;
            fs::remove_file(file).ok();
            delay = match &ended {
                Err(error) if error.kind() == io::ErrorKind::StorageFull => FULL_DISK_DELAY,
                _ => next_delay(delay, started.elapsed()),
            };
            if !stop.is_cancelled() && !control.is_paused(name) {
                let reason = ended.map_or_else(|error| error.to_string(), |end| end.to_string());
                tracing::warn!("{name} ended ({reason}); it starts again in {delay:?}");
            }
        }
        stop.run_until_cancelled(sleep(delay)).await;
    }
}

/// Writes the pid file and waits for the process. On `stop` it first sends SIGTERM.
async fn run(
    child: io::Result<Child>,
    pid_file: &Path,
    stop: &CancellationToken,
) -> io::Result<ExitStatus> {
    let mut child = child?;
    let id = child.id().unwrap_or_default().to_string();
    if let Err(failure) = write(pid_file, &id, 0o644) {
        tracing::warn!("the health check will fail: {failure}");
    }
    if let Some(ended) = stop.run_until_cancelled(child.wait()).await {
        return ended;
    }
    parse_pid(&id).map_or(Ok(()), |pid| kill_process(pid, Signal::TERM))?;
    child.wait().await
}

fn next_delay(last: Duration, run_time: Duration) -> Duration {
    if run_time > MAX_DELAY { FIRST_DELAY } else { (last * 2).clamp(FIRST_DELAY, MAX_DELAY) }
}

fn parse_pid(text: &str) -> Option<Pid> {
    Pid::from_raw(text.parse().ok()?)
}

/// Lets other commands see and pause the supervised processes, through `NAME.pid` and `NAME.paused`
/// files in one directory.
#[derive(Debug, Clone)]
pub(crate) struct Control(PathBuf);

impl Control {
    pub(super) fn new(directory: &Path) -> Self {
        Self(directory.to_owned())
    }

    fn file(&self, name: &str, extension: &str) -> PathBuf {
        self.0.join(name).with_extension(extension)
    }

    fn is_paused(&self, name: &str) -> bool {
        self.file(name, "paused").exists()
    }

    /// Whether a supervisor has started in this container.
    pub(crate) fn exists(&self) -> bool {
        self.0.exists()
    }

    pub(super) fn process(&self, name: &str) -> Option<Pid> {
        let pid = parse_pid(&fs::read_to_string(self.file(name, "pid")).ok()?)?;
        test_kill_process(pid).ok().map(|()| pid)
    }

    /// Stops these parts one by one. They stay stopped until they are resumed or the container
    /// restarts.
    pub(crate) async fn pause(&self, names: &[&str]) -> Result<(), Failure> {
        for name in names {
            write(&self.file(name, "paused"), "", 0o644)?;
            // Ignore errors, as the process may have exited already.
            self.process(name).map(|pid| kill_process(pid, Signal::TERM));
            let ended = async {
                while self.process(name).is_some() {
                    sleep(POLL_INTERVAL).await;
                }
            };
            timeout(PAUSE_TIMEOUT, ended)
                .await
                .map_err(|_| failure!("{name} does not stop; restart the container"))?;
        }
        Ok(())
    }

    /// Ends a part, which the supervisor then starts again. A part that hangs is killed, together
    /// with its process group.
    pub(super) async fn restart(&self, name: &str) -> Result<(), Failure> {
        if self.pause(&[name]).await.is_err() {
            self.process(name).map(|pid| kill_process_group(pid, Signal::KILL));
        }
        self.resume(&[name])
    }

    pub(crate) fn resume(&self, names: &[&str]) -> Result<(), Failure> {
        names.iter().try_for_each(|name| delete(&self.file(name, "paused")))
    }
}

#[cfg(test)]
mod tests;
