//! Starts and stops the programs under measurement, and reads their CPU time and memory from
//! `/proc`.

pub(crate) mod family;

use std::collections::HashMap;
use std::path::PathBuf;
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

use anyhow::{Context as _, bail, ensure};
use tokio::process::{Child, ChildStdout, Command};
use tokio::time::timeout;

/// How long a program may take to end after a signal.
const EXIT_TIMEOUT: Duration = Duration::from_secs(15);

/// A running program, which is killed when this is dropped.
pub(crate) struct Program {
    name: String,
    child: Child,
    process: Process,
}

/// Reads CPU time and memory of any process.
pub(crate) struct Process {
    id: u32,
    /// The CPU time of each thread seen so far, by id, so that threads that have ended still count.
    threads_ns: HashMap<u32, u64>,
}

/// Memory of a process, in bytes.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Memory {
    pub(crate) resident_bytes: u64,
    pub(crate) peak_bytes: u64,
}

impl Program {
    /// Starts `command`. Its standard error is shown.
    pub(crate) fn start(name: &str, mut command: Command) -> anyhow::Result<Self> {
        command.stdout(Stdio::piped());
        Self::start_with_output(name, command)
    }

    /// Like [`Self::start`], but leaves the standard output as `command` has it.
    pub(crate) fn start_with_output(name: &str, mut command: Command) -> anyhow::Result<Self> {
        let child = command
            .stdin(Stdio::null())
            .kill_on_drop(true)
            .spawn()
            .with_context(|| format!("cannot start {name}"))?;
        let id = child.id().with_context(|| format!("{name} ended at once"))?;
        Ok(Self { name: name.to_owned(), child, process: Process::new(id) })
    }

    /// Takes the program's standard output. This works only once.
    pub(crate) fn output(&mut self) -> anyhow::Result<ChildStdout> {
        self.child.stdout.take().context("its output was taken before")
    }

    pub(crate) const fn id(&self) -> u32 {
        self.process.id
    }

    pub(crate) fn cpu(&mut self) -> anyhow::Result<Duration> {
        self.must_run()?;
        self.process.cpu()
    }

    pub(crate) fn memory(&mut self) -> anyhow::Result<Memory> {
        self.must_run()?;
        self.process.memory()
    }

    /// Sends SIGTERM and waits for the program to end. Fails unless it exits successfully.
    pub(crate) async fn end(self) -> anyhow::Result<()> {
        let (name, status) = (self.name.clone(), self.terminate().await?);
        ensure!(status.success(), "{name} ended with {status}");
        Ok(())
    }

    /// Sends SIGTERM and waits for the program to end.
    pub(crate) async fn terminate(mut self) -> anyhow::Result<ExitStatus> {
        self.must_run()?;
        let killed = Command::new("kill").arg(self.id().to_string()).status().await?;
        ensure!(killed.success(), "cannot signal {}", self.name);
        self.wait(EXIT_TIMEOUT).await
    }

    /// Waits until the program ends by itself.
    pub(crate) async fn wait(mut self, max_wait: Duration) -> anyhow::Result<ExitStatus> {
        let ended = timeout(max_wait, self.child.wait()).await;
        Ok(ended.with_context(|| format!("{} did not end within {max_wait:?}", self.name))??)
    }

    pub(crate) fn must_run(&mut self) -> anyhow::Result<()> {
        match self.child.try_wait()? {
            Some(status) => bail!("{} ended early with {status}", self.name),
            None => Ok(()),
        }
    }
}

impl Process {
    pub(crate) fn new(id: u32) -> Self {
        Self { id, threads_ns: HashMap::new() }
    }

    /// CPU time so far, user and system. An ended thread counts with its last value.
    pub(crate) fn cpu(&mut self) -> anyhow::Result<Duration> {
        for task in std::fs::read_dir(self.file("task"))? {
            let task = task?;
            let Some(thread) = task.file_name().to_str().and_then(|name| name.parse().ok()) else {
                continue;
            };
            // A thread may end between being listed and being read.
            if let Ok(text) = std::fs::read_to_string(task.path().join("schedstat")) {
                let used = text.split(' ').next().and_then(|word| word.parse().ok());
                self.threads_ns.insert(thread, used.context("schedstat holds no number")?);
            }
        }
        Ok(Duration::from_nanos(self.threads_ns.values().sum()))
    }

    /// The CPU time so far. Unlike [`Self::cpu`], it includes every thread that has ended, but has
    /// a resolution of only 10 ms.
    pub(crate) fn lifetime_cpu(&self) -> anyhow::Result<Duration> {
        let text = std::fs::read_to_string(self.file("stat"))?;
        let (_, fields) = text.rsplit_once(") ").context("stat has no name")?;
        let user_and_system = fields.split(' ').skip(11).take(2);
        let ticks: u64 = user_and_system.map(str::parse::<u64>).sum::<Result<_, _>>()?;
        Ok(Duration::from_millis(ticks * 10))
    }

    pub(crate) fn memory(&self) -> anyhow::Result<Memory> {
        let text = std::fs::read_to_string(self.file("status"))?;
        let bytes = |name: &str| {
            let line = text.lines().find_map(|line| line.strip_prefix(name));
            let kibibytes = line.and_then(|line| line.split_whitespace().next());
            kibibytes
                .and_then(|number| number.parse::<u64>().ok())
                .map(|number| number * 1024)
                .with_context(|| format!("no {name} of process {}", self.id))
        };
        Ok(Memory { resident_bytes: bytes("VmRSS:")?, peak_bytes: bytes("VmHWM:")? })
    }

    fn file(&self, name: &str) -> PathBuf {
        PathBuf::from(format!("/proc/{}/{name}", self.id))
    }
}
