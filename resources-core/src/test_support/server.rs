//! Runs the process of a test broker, which ends with the process that started it.

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

/// A shell script that starts the server in its own process group, and kills it when standard input
/// closes, so that no server outlives its test. Its arguments are the data directory and the
/// server's command. The group's id is written before the server starts, so it exists once the
/// server responds.
const GUARD: &str = r#"
trap '' INT TERM HUP
dir=$1; shift
setsid sh -c 'echo $$ >"$0/group"; exec "$@"' "$dir" "$@" >>"$dir/out" 2>&1 </dev/null &
cat >/dev/null
kill -KILL "-$!"
rm -rf "$dir"
"#;

/// A server process. Dropping it ends the server and removes its directory.
#[derive(Debug)]
pub(super) struct Server {
    dir: PathBuf,
    guard: Option<Child>,
    /// Another process started the server, and ends it.
    is_attached: bool,
}

impl Server {
    pub(super) fn new(dir: &Path) -> Self {
        Self { dir: dir.to_owned(), guard: None, is_attached: false }
    }

    pub(super) fn attached(dir: &Path) -> Self {
        Self { dir: dir.to_owned(), guard: None, is_attached: true }
    }

    /// The command that runs `program` in the server's directory, for [`start`](Self::start).
    pub(super) fn command(&self, program: &Path) -> Command {
        let mut command = Command::new("sh");
        command.args(["-c", GUARD, "guard"]).arg(&self.dir).arg(program);
        command.current_dir(&self.dir).stdin(Stdio::piped());
        command
    }

    pub(super) fn start(&mut self, mut command: Command) {
        self.guard = Some(command.spawn().expect("sh runs"));
    }

    /// Ends the server at once; its data stays.
    pub(super) fn kill(&mut self) {
        self.end_by("KILL");
    }

    /// Sends a signal that ends the server, if it runs; its data stays.
    pub(super) fn end_by(&mut self, signal: &str) {
        let Some(mut guard) = self.guard.take() else { return };
        // Kill the guard (the script `GUARD`) first. If it were only dropped, its standard input
        // would close and it would remove the data.
        guard.kill().expect("killing the guard");
        guard.wait().expect("waiting for the guard");
        self.signal(signal);
    }

    /// The id of its first process, and of its group.
    pub(super) fn group(&self) -> u32 {
        let text = std::fs::read_to_string(self.dir.join("group")).expect("the group's id");
        text.trim().parse().expect("a process id")
    }

    pub(super) fn signal(&self, name: &str) {
        let target = format!("-{}", self.group());
        let status =
            Command::new("kill").args(["-s", name, "--", &target]).status().expect("kill runs");
        assert!(status.success(), "kill -s {name} -- {target}");
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        match self.guard.take() {
            // When its standard input closes, the guard ends the server and removes the data.
            Some(mut guard) => {
                drop(guard.stdin.take());
                guard.wait().ok();
            }
            None if self.is_attached => {}
            None => {
                std::fs::remove_dir_all(&self.dir).ok();
            }
        }
    }
}
