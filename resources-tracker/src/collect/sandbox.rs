//! Detects whether a container or a sandbox changes what `/proc` shows.
//!
//! In an LXC container, lxcfs mounts its own files over the kernel's, with the container's cores
//! and memory. The load average remains that of the outer host, unless lxcfs runs with a flag that
//! cannot be seen from inside.

use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use resources_model::contract::{Unreadable, UnreadableCode};

use super::is_due;

/// How often `/proc` is examined. Once is not enough, because lxcfs may be mounted again.
const PERIOD: Duration = Duration::from_secs(60);

/// Where CPU and memory are read.
#[derive(Debug, Default)]
pub(super) struct View {
    pub(super) root: PathBuf,
}

impl View {
    /// Docker inside an LXC guest gives the tracker a new `/proc`, which describes the outer host. The
    /// guest's own is then below `host_root`.
    pub(super) fn choose(host_root: &Path) -> Self {
        Some(Self { root: host_root.into() })
            .filter(Self::has_lxcfs)
            .unwrap_or(Self { root: "/".into() })
    }

    pub(super) fn proc(&self) -> PathBuf {
        self.root.join("proc")
    }

    /// Whether another filesystem provides the cores or the memory.
    pub(super) fn has_lxcfs(&self) -> bool {
        let device = |name| fs::metadata(self.proc().join(name)).ok().map(|file| file.dev());
        ["stat", "meminfo"]
            .into_iter()
            .any(|name| device(name).is_some() && device(name) != device("."))
    }
}

/// What the tracker sees in `/proc`.
#[derive(Debug, Default)]
pub(super) struct Sandbox {
    view: View,
    /// Whether the host is an LXC guest, as its systemd has found.
    is_lxc: bool,
    read: Option<Instant>,
    lists_processes: bool,
    /// Whether `/proc` shows a container's cores or memory. The load average then belongs to the
    /// outer host.
    pub(super) has_shared_load: bool,
    /// Whether the host is an LXC guest, but has no lxcfs or hides it from the tracker.
    hides_lxcfs: bool,
    hides_processes: bool,
}

impl Sandbox {
    pub(super) fn new(host_root: &Path, lists_processes: bool) -> Self {
        let manager = fs::read_to_string(host_root.join("run/systemd/container"));
        let is_lxc = manager.is_ok_and(|it| it.starts_with("lxc"));
        Self { view: View::choose(host_root), is_lxc, lists_processes, ..Self::default() }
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
        self.has_shared_load = self.view.has_lxcfs();
        self.hides_processes = self.lists_processes && fs::File::open(proc.join("1/stat")).is_err();
        // Check this only at the start, as the mount table may be long and a sandbox does not
        // change.
        if self.read.is_none() && !self.has_shared_load {
            self.hides_lxcfs = self.is_lxc || has_lxcfs(&proc.join("1/mountinfo"));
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

    /// A fake host in whose `/proc` process 1 has the given mount table.
    fn host(mounts: &str) -> tempfile::TempDir {
        let root = tempfile::tempdir().unwrap();
        fs::create_dir_all(root.path().join("proc/1")).unwrap();
        for name in ["stat", "meminfo", "1/stat", "1/mountinfo"] {
            fs::write(root.path().join("proc").join(name), mounts).unwrap();
        }
        root
    }

    fn examined(root: &Path, lists_processes: bool) -> (bool, Vec<UnreadableCode>) {
        let view = View { root: root.into() };
        let mut sandbox = Sandbox { view, ..Sandbox::new(root, lists_processes) };
        sandbox.examine(&root.join("proc"));
        (sandbox.has_shared_load, sandbox.unreadable().map(|source| source.code).collect())
    }

    const LXCFS: &str = "9 8 0:4 /proc/meminfo /proc/meminfo rw - fuse.lxcfs lxcfs rw\n";

    #[test]
    fn the_load_is_shared_where_another_file_system_has_the_memory() {
        let root = host(LXCFS);
        assert_eq!(View::choose(root.path()).root, Path::new("/"));
        fs::remove_file(root.path().join("proc/meminfo")).unwrap();
        std::os::unix::fs::symlink("/proc/meminfo", root.path().join("proc/meminfo")).unwrap();
        assert_eq!(examined(root.path(), true), (true, vec![]));
        assert_eq!(View::choose(root.path()).root, root.path());
    }

    #[test]
    fn a_guest_without_lxcfs_says_that_it_shows_the_outer_host() {
        let root = host("");
        fs::create_dir_all(root.path().join("run/systemd")).unwrap();
        fs::write(root.path().join("run/systemd/container"), "lxc\n").unwrap();
        assert_eq!(examined(root.path(), true), (false, vec![UnreadableCode::LxcfsHidden]));
    }

    #[test]
    fn lxcfs_is_hidden_when_only_the_first_process_has_it() {
        assert_eq!(examined(host(LXCFS).path(), true), (false, vec![UnreadableCode::LxcfsHidden]));
        let outer_host = "9 8 0:4 / /var/lib/lxcfs rw - fuse.lxcfs lxcfs rw\n";
        assert_eq!(examined(host(outer_host).path(), true), (false, vec![]));
    }

    #[test]
    fn hidden_processes_matter_only_when_they_are_listed() {
        let root = host("");
        fs::remove_dir_all(root.path().join("proc/1")).unwrap();
        assert_eq!(examined(root.path(), true).1, [UnreadableCode::ProcessesHidden]);
        assert_eq!(examined(root.path(), false).1, []);
    }
}
