//! Runs a program for an event, without a shell, and with limits on its time and its output.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

#[cfg(unix)]
use rustix::process::{Pid, Signal, kill_process_group};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWriteExt as _};
use tokio::process::{Child, Command};
use tokio::time::timeout;

/// The most bytes that are kept of each output stream. The rest is read and discarded.
pub const MAX_OUTPUT_BYTES: usize = 64 * 1024;

/// How long to keep reading after the program has ended. A process that it left behind may keep the
/// pipes open.
const OUTPUT_DRAIN_TIMEOUT: Duration = Duration::from_millis(500);

/// A program with its arguments, which are passed on unchanged.
#[derive(Debug, Clone)]
pub struct Program {
    path: PathBuf,
    arguments: Vec<OsString>,
    time_limit: Duration,
    dir: Option<PathBuf>,
    /// The environment variables that it inherits from this process. `None` stands for all.
    inherited: Option<&'static [&'static str]>,
}

/// The first [`MAX_OUTPUT_BYTES`] of each output stream of a program.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Printed {
    /// What it wrote to standard output.
    pub output: Vec<u8>,
    /// What it wrote to standard error.
    pub errors: Vec<u8>,
}

/// Why a program did not succeed.
#[derive(Debug, thiserror::Error)]
pub enum ProgramError {
    /// The program does not exist, or may not be run.
    #[error("cannot start {}: {source}", path.display())]
    Start {
        /// The program.
        path: PathBuf,
        /// The operating system's error.
        source: std::io::Error,
    },
    /// The program ended with a non-zero exit code, or by a signal.
    #[error("{} ended with {status}", path.display())]
    Ended {
        /// The program.
        path: PathBuf,
        /// Its exit status.
        status: ExitStatus,
    },
    /// The program exceeded its time limit, and its whole process group was killed.
    #[error("{} took longer than {limit:?} and was ended", path.display())]
    TookTooLong {
        /// The program.
        path: PathBuf,
        /// Its time limit.
        limit: Duration,
    },
}

impl Program {
    /// A program that may run for `time_limit`, in the directory `dir` or else in that of this
    /// process. A `path` without a slash is looked up in `PATH`, and a relative one starts from
    /// that directory.
    ///
    /// # Errors
    ///
    /// If the program does not exist, or is not executable.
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

    /// Passes on only these environment variables, as others may be secrets.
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
    /// environment. Returns what it printed, even if it failed. Dropping the future kills the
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
                // A failed write is ignored, as a program need not read its input.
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
        // The program has ended in time, so processes that it left running are not killed.
        group.leader = None;
        if open {
            timeout(OUTPUT_DRAIN_TIMEOUT, pipes).await.ok();
        }
        if status.success() { Ok(()) } else { Err(ProgramError::Ended { path, status }) }
    }
}

/// Keeps the first [`MAX_OUTPUT_BYTES`], and reads the rest so that the program does not block.
async fn keep(from: Option<impl AsyncRead + Unpin>, kept: &mut Vec<u8>) {
    let Some(mut from) = from else { return };
    let mut beginning = (&mut from).take(MAX_OUTPUT_BYTES as u64);
    if beginning.read_to_end(kept).await.is_ok() {
        tokio::io::copy(&mut from, &mut tokio::io::sink()).await.ok();
    }
}

/// The process group of a running program. Dropping it kills all its processes.
struct Group {
    leader: Option<u32>,
}

impl Drop for Group {
    fn drop(&mut self) {
        #[cfg(unix)]
        if let Some(leader) = self.leader.and_then(|id| Pid::from_raw(id.cast_signed())) {
            // This fails if the group has just ended, which is fine.
            kill_process_group(leader, Signal::KILL).ok();
        }
    }
}

/// Resolves the program's path in advance, so that a wrong name is an error at the start.
fn find(path: &Path, dir: Option<&Path>) -> std::io::Result<PathBuf> {
    if path.components().count() != 1 || path.as_os_str().to_string_lossy().contains('/') {
        // The path is made absolute, as systems differ in which directory they resolve a relative
        // one from.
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
