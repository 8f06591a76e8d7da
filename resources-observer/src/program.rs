//! Runs a program for an event: without a shell, and with bounds on its time and output.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

#[cfg(unix)]
use rustix::process::{Pid, Signal, kill_process_group};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWriteExt as _};
use tokio::process::{Child, Command};
use tokio::time::timeout;

/// Most bytes kept of each output of a program; the rest is read and dropped.
pub const MAX_OUTPUT_BYTES: usize = 64 * 1024;

/// How long to read on once the program ended: a process that it left behind may keep its outputs
/// open.
const OUTPUT_DRAIN_TIMEOUT: Duration = Duration::from_millis(500);

/// A program with its arguments, as they are.
#[derive(Debug, Clone)]
pub struct Program {
    path: PathBuf,
    arguments: Vec<OsString>,
    time_limit: Duration,
    dir: Option<PathBuf>,
    /// The variables that it inherits from this process; `None` is all.
    inherited: Option<&'static [&'static str]>,
}

/// The first [`MAX_OUTPUT_BYTES`] of each output of a program.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Printed {
    /// On standard output.
    pub output: Vec<u8>,
    /// On standard error.
    pub errors: Vec<u8>,
}

/// Why a program did not succeed.
#[derive(Debug, thiserror::Error)]
pub enum ProgramError {
    /// There is no such program, or it may not be run.
    #[error("cannot start {}: {source}", path.display())]
    Start {
        /// The program.
        path: PathBuf,
        /// The error of the system.
        source: std::io::Error,
    },
    /// It ended with an exit code that is not 0, or by a signal.
    #[error("{} ended with {status}", path.display())]
    Ended {
        /// The program.
        path: PathBuf,
        /// Its exit status.
        status: ExitStatus,
    },
    /// It was killed because its time was over, with all processes of its process group.
    #[error("{} took longer than {limit:?} and was ended", path.display())]
    TookTooLong {
        /// The program.
        path: PathBuf,
        /// Its time limit.
        limit: Duration,
    },
}

impl Program {
    /// A program that may run for `time_limit`, in `folder` or else in the folder of this process.
    /// It is looked up in `PATH` when it has no slash, and from that folder when it is relative.
    ///
    /// # Errors
    /// When there is no such program, or it is not executable.
    pub fn new(
        path: &Path,
        arguments: Vec<OsString>,
        time_limit: Duration,
        dir: Option<PathBuf>,
    ) -> Result<Self, ProgramError> {
        match find(path, dir.as_deref()) {
            Ok(path) => Ok(Self { path, arguments, time_limit, dir, inherited: None }),
            Err(source) => Err(ProgramError::Start { path: path.to_owned(), source }),
        }
    }

    /// Lets it inherit only these variables: others may be secrets.
    #[must_use]
    pub fn inheriting(self, names: &'static [&'static str]) -> Self {
        Self { inherited: Some(names), ..self }
    }

    /// The absolute path of the program.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Runs the program once, with `input` on its standard input and `variables` added to its
    /// environment. Returns what it printed, also when it failed. Dropping the future kills the
    /// program.
    pub async fn run<'a>(
        &self,
        input: &[u8],
        variables: impl IntoIterator<Item = (&'a str, String)>,
    ) -> (Printed, Result<(), ProgramError>) {
        let mut command = Command::new(&self.path);
        if let Some(names) = self.inherited {
            let kept = names.iter().filter_map(|name| Some((name, std::env::var_os(name)?)));
            command.env_clear().envs(kept);
        }
        if let Some(dir) = &self.dir {
            command.current_dir(dir);
        }
        command
            .args(&self.arguments)
            .envs(variables)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .kill_on_drop(true);
        #[cfg(unix)]
        command.process_group(0);
        let mut printed = Printed::default();
        let outcome = match command.spawn() {
            Ok(child) => self.wait(child, input, &mut printed).await,
            Err(source) => Err(ProgramError::Start { path: self.path.clone(), source }),
        };
        (printed, outcome)
    }

    async fn wait(
        &self,
        mut child: Child,
        input: &[u8],
        printed: &mut Printed,
    ) -> Result<(), ProgramError> {
        let mut group = Group { leader: child.id() };
        let (stdin, stdout, stderr) =
            (child.stdin.take(), child.stdout.take(), child.stderr.take());
        let feed = async {
            if let Some(mut stdin) = stdin {
                // A program need not read its input.
                stdin.write_all(input).await.ok();
            }
        };
        let Printed { output, errors } = printed;
        let pipes = async { tokio::join!(feed, keep(stdout, output), keep(stderr, errors)) };
        let mut pipes = std::pin::pin!(pipes);
        let mut open = true;
        let ended = timeout(self.time_limit, async {
            loop {
                tokio::select! {
                    status = child.wait() => break status,
                    _ = &mut pipes, if open => open = false,
                }
            }
        });
        let path = self.path.clone();
        let status = match ended.await {
            Ok(Ok(status)) => status,
            Ok(Err(source)) => return Err(ProgramError::Start { path, source }),
            Err(_) => return Err(ProgramError::TookTooLong { path, limit: self.time_limit }),
        };
        // Processes that it left running on purpose go on.
        group.leader = None;
        if open {
            timeout(OUTPUT_DRAIN_TIMEOUT, pipes).await.ok();
        }
        if status.success() { Ok(()) } else { Err(ProgramError::Ended { path, status }) }
    }
}

/// Keeps the first [`MAX_OUTPUT_BYTES`] and reads on to the end, so that the program can go on
/// printing.
async fn keep(from: Option<impl AsyncRead + Unpin>, kept: &mut Vec<u8>) {
    let Some(mut from) = from else { return };
    let mut beginning = (&mut from).take(MAX_OUTPUT_BYTES as u64);
    if beginning.read_to_end(kept).await.is_ok() {
        tokio::io::copy(&mut from, &mut tokio::io::sink()).await.ok();
    }
}

/// The process group of a program that runs; dropping it kills all its processes.
struct Group {
    leader: Option<u32>,
}

impl Drop for Group {
    fn drop(&mut self) {
        #[cfg(unix)]
        if let Some(leader) = self.leader.and_then(|id| Pid::from_raw(id.cast_signed())) {
            // It may have ended this very moment.
            kill_process_group(leader, Signal::KILL).ok();
        }
    }
}

/// Finds the program before it is needed, so that a wrong name is an error at the start.
fn find(path: &Path, dir: Option<&Path>) -> std::io::Result<PathBuf> {
    if path.components().count() != 1 || path.as_os_str().to_string_lossy().contains('/') {
        // Absolute: the system would look from one folder or the other.
        let path = std::path::absolute(dir.unwrap_or(Path::new("")).join(path))?;
        return runnable(&path).map(|()| path);
    }
    let dirs = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&dirs)
        .map(|dir| dir.join(path))
        .find(|path| runnable(path).is_ok())
        .ok_or_else(|| std::io::Error::new(std::io::ErrorKind::NotFound, "not found in PATH"))
}

fn runnable(path: &Path) -> std::io::Result<()> {
    let found = std::fs::metadata(path)?;
    #[cfg(unix)]
    let executable = std::os::unix::fs::PermissionsExt::mode(&found.permissions()) & 0o111 != 0;
    #[cfg(not(unix))]
    let executable = true;
    if found.is_file() && executable {
        Ok(())
    } else {
        Err(std::io::Error::new(std::io::ErrorKind::PermissionDenied, "it is not executable"))
    }
}

#[cfg(all(test, unix))]
mod tests;
