//! Detects whether a container or a sandbox changes what `/proc` shows.
//!
//! In an LXC container, lxcfs mounts its own files over the kernel's, with the container's cores
//! and memory. The load average remains that of the outer host, unless lxcfs runs with a flag that
//! cannot be seen from inside.

use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::time::{Duration, Instant};

use resources_model::contract::{Unreadable, UnreadableCode};

use super::is_due;

/// How often `/proc` is examined. Once is not enough, because lxcfs may be mounted again.
const PERIOD: Duration = Duration::from_secs(60);

/// The tracker's view of `/proc`.
#[derive(Debug, Default)]
pub(super) struct Sandbox {
    read: Option<Instant>,
    lists_processes: bool,
    /// Whether `/proc` shows a container's cores or memory. The load average then belongs to the
    /// outer host.
    pub(super) has_shared_load: bool,
    /// Whether process 1 sees the files of lxcfs, but the tracker's sandbox hides them.
    hides_lxcfs: bool,
    hides_processes: bool,
}

impl Sandbox {
    pub(super) fn new(lists_processes: bool) -> Self {
        Self { lists_processes, ..Self::default() }
    }

    /// Examines `/proc`, unless that was less than [`PERIOD`] ago.
    pub(super) fn refresh(&mut self, now: Instant) {
        if is_due(self.read, now, PERIOD) {
            self.examine(Path::new("/proc"));
            self.read = Some(now);
        }
    }

    /// Detects whether the load is shared with the outer host, as inside LXC, and what is hidden.
    fn examine(&mut self, proc: &Path) {
        let device = |name: &str| fs::metadata(proc.join(name)).ok().map(|file| file.dev());
        let kernel_device = device("self");
        self.has_shared_load =
            ["stat", "meminfo"].into_iter().any(|name| device(name) != kernel_device);
        self.hides_processes = self.lists_processes && fs::File::open(proc.join("1/stat")).is_err();
        // Check this only at the start, as the mount table may be long and a sandbox does not
        // change.
        if self.read.is_none() && !self.has_shared_load {
            self.hides_lxcfs = has_lxcfs(&proc.join("1/mountinfo"));
        }
    }

    pub(super) fn unreadable(&self) -> impl Iterator<Item = Unreadable> {
        let lxcfs = self.hides_lxcfs.then_some(UnreadableCode::LxcfsHidden);
        let processes = self.hides_processes.then_some(UnreadableCode::ProcessesHidden);
        lxcfs.into_iter().chain(processes).map(Unreadable::from)
    }
}

/// Whether the mount table at `table` has lxcfs at `/proc/meminfo`. It is read line by line to save
/// memory.
fn has_lxcfs(table: &Path) -> bool {
    use std::io::{BufRead as _, BufReader};

    let Ok(table) = fs::File::open(table) else { return false };
    BufReader::new(table).split(b'\n').map_while(Result::ok).any(|line| {
        let line = super::text(&line);
        line.split(' ').nth(4) == Some("/proc/meminfo") && line.contains(" - fuse.lxcfs ")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A fake `/proc` in which process 1 has the given mount table.
    fn proc(mounts: &str) -> tempfile::TempDir {
        let proc = tempfile::tempdir().unwrap();
        fs::create_dir(proc.path().join("1")).unwrap();
        for name in ["self", "stat", "meminfo", "1/stat", "1/mountinfo"] {
            fs::write(proc.path().join(name), mounts).unwrap();
        }
        proc
    }

    fn examined(proc: &Path, lists_processes: bool) -> (bool, Vec<UnreadableCode>) {
        let mut sandbox = Sandbox::new(lists_processes);
        sandbox.examine(proc);
        (sandbox.has_shared_load, sandbox.unreadable().map(|source| source.code).collect())
    }

    const LXCFS: &str = "9 8 0:4 /proc/meminfo /proc/meminfo rw - fuse.lxcfs lxcfs rw\n";

    #[test]
    fn the_load_is_shared_where_another_file_system_has_the_memory() {
        let proc = proc(LXCFS);
        fs::remove_file(proc.path().join("meminfo")).unwrap();
        std::os::unix::fs::symlink("/proc/meminfo", proc.path().join("meminfo")).unwrap();
        assert_eq!(examined(proc.path(), true), (true, vec![]));
    }

    #[test]
    fn lxcfs_is_hidden_when_only_the_first_process_has_it() {
        assert_eq!(examined(proc(LXCFS).path(), true), (false, vec![UnreadableCode::LxcfsHidden]));
        let outer_host = "9 8 0:4 / /var/lib/lxcfs rw - fuse.lxcfs lxcfs rw\n";
        assert_eq!(examined(proc(outer_host).path(), true), (false, vec![]));
    }

    #[test]
    fn hidden_processes_matter_only_when_they_are_listed() {
        let proc = proc("");
        fs::remove_dir_all(proc.path().join("1")).unwrap();
        assert_eq!(examined(proc.path(), true).1, [UnreadableCode::ProcessesHidden]);
        assert_eq!(examined(proc.path(), false).1, []);
    }
}
