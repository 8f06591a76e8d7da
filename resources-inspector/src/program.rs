//! Runs the external programs that jobs need, with limits on time and output.

use std::io::Read;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use rustix::event::{PollFd, PollFlags, Timespec, poll};

/// The size limit of a program's standard output, and of its standard error.
const MAX_BYTES: usize = 4 << 20;

/// The maximum number of killed processes of one program that may still exist. A process that waits
/// for a dead device cannot exit, but is not started again either, so there is one for each such
/// device.
const MAX_STUCK: usize = 64;

/// The killed processes that have not exited yet, each with its program and command line.
static STUCK: Mutex<Vec<(PathBuf, String, Child)>> = Mutex::new(Vec::new());

/// An installed program.
#[derive(Debug, Clone)]
pub(crate) struct Program(PathBuf);

/// A program's output and its exit code, which is `None` after a signal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Output {
    pub(crate) code: Option<i32>,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
}

impl Program {
    pub(crate) const fn new(path: PathBuf) -> Self {
        Self(path)
    }

    /// Runs the program without input and with a minimal environment, and kills it after `timeout`.
    ///
    /// # Errors
    /// A message that names the command. A non-zero exit code is not an error.
    pub(crate) fn run(&self, arguments: &[&str], timeout: Duration) -> Result<Output, String> {
        let name = self.0.file_name().unwrap_or_default().to_string_lossy();
        let line = format!("`{name} {}`", arguments.join(" "));
        if self.is_stuck(&line) {
            return Err(format!("{line} hangs, and cannot be killed"));
        }
        let mut command = Command::new(&self.0);
        command.args(arguments).env_clear().env("LC_ALL", "C").env("TZ", "UTC");
        command.envs(
            ["PATH", "LD_LIBRARY_PATH"].iter().filter_map(|it| Some((it, std::env::var_os(it)?))),
        );
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().map_err(|error| format!("{line} cannot start: {error}"))?;
        collect(&mut child, timeout).map_err(|reason| {
            child.kill().ok();
            let mut stuck = STUCK.lock().unwrap_or_else(PoisonError::into_inner);
            stuck.push((self.0.clone(), line.clone(), child));
            format!("{line} {reason}")
        })
    }

    fn is_stuck(&self, line: &str) -> bool {
        let mut stuck = STUCK.lock().unwrap_or_else(PoisonError::into_inner);
        stuck.retain_mut(|(.., child)| matches!(child.try_wait(), Ok(None)));
        let mut same_program = stuck.iter().filter(|(path, ..)| *path == self.0);
        same_program.clone().count() >= MAX_STUCK || same_program.any(|(_, other, _)| other == line)
    }
}

fn collect(child: &mut Child, timeout: Duration) -> Result<Output, String> {
    let end = Instant::now() + timeout;
    let left = || {
        let left = end.checked_duration_since(Instant::now());
        left.ok_or_else(|| format!("did not end within {}", humantime::format_duration(timeout)))
    };
    let as_file = |pipe: Option<std::os::fd::OwnedFd>| (pipe.map(std::fs::File::from), Vec::new());
    let mut outputs =
        [child.stdout.take().map(Into::into), child.stderr.take().map(Into::into)].map(as_file);
    while outputs.iter().any(|(pipe, _)| pipe.is_some()) {
        let open = outputs.iter().filter_map(|(pipe, _)| pipe.as_ref());
        let mut waits: Vec<PollFd<'_>> =
            open.map(|pipe| PollFd::new(pipe, PollFlags::IN)).collect();
        poll(&mut waits, Timespec::try_from(left()?).ok().as_ref()).ok();
        let ready: Vec<bool> = waits.iter().map(|wait| !wait.revents().is_empty()).collect();
        let open = outputs.iter_mut().filter(|(pipe, _)| pipe.is_some());
        for ((pipe, bytes), _) in open.zip(ready).filter(|(_, is_ready)| *is_ready) {
            let mut part = [0; 8192];
            match pipe.as_mut().map(|pipe| pipe.read(&mut part)) {
                Some(Ok(count @ 1..)) => bytes.extend(&part[..count]),
                _ => *pipe = None,
            }
            if bytes.len() > MAX_BYTES {
                return Err("printed more than 4 MiB".to_owned());
            }
        }
    }
    // A program closes its outputs shortly before it exits. Poll for that, as `wait` has no
    // timeout.
    let status = loop {
        match child.try_wait().map_err(|error| format!("was lost: {error}"))? {
            Some(status) => break status,
            None => std::thread::sleep(left()?.min(Duration::from_millis(5))),
        }
    };
    let [stdout, stderr] = outputs.map(|(_, bytes)| String::from_utf8_lossy(&bytes).into_owned());
    Ok(Output { code: status.code(), stdout, stderr })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shell(script: &str, timeout: Duration) -> Result<Output, String> {
        Program::new("/bin/sh".into()).run(&["-c", script], timeout)
    }

    const LONG: Duration = Duration::from_secs(120);

    #[test]
    fn a_program_gives_both_outputs_and_its_code_and_gets_no_environment() {
        let output = shell("echo \"a$HOME\"; echo b >&2; exit 4", LONG).unwrap();
        assert_eq!(output, Output { code: Some(4), stdout: "a\n".into(), stderr: "b\n".into() });
    }

    #[test]
    fn a_program_that_hangs_or_floods_is_ended() {
        for script in ["exec sleep 600", "exec sleep 600 >&- 2>&-"] {
            let error = shell(script, Duration::from_millis(50)).unwrap_err();
            assert!(error.ends_with("did not end within 50ms"), "{error}");
        }
        assert!(shell("exec yes", LONG).unwrap_err().ends_with("printed more than 4 MiB"));
    }
}
