//! Finds the cgroups of containers and of guests, which are LXC containers and Proxmox virtual
//! machines. Both cgroups v2 and v1 are supported.

use std::fs;
use std::path::Path;

use crate::lists::{Host, ReadError};

const ROOT: &str = "/sys/fs/cgroup";

/// The maximum depth of the search. Rootless Podman puts the containers of a pod at depth 6.
const MAX_DEPTH: usize = 8;

/// The maximum number of containers that are read.
const MAX_CONTAINERS: usize = 2048;

/// The prefixes that engines put before a container's id to name its cgroup, each with its engine.
const PREFIXES: [(&str, &str); 6] = [
    ("docker-", "Docker"),
    ("libpod-", "Podman"),
    ("libpod-payload-", "Podman"),
    ("cri-containerd-", "containerd"),
    ("nerdctl-", "containerd"),
    ("crio-", "CRI-O"),
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Version {
    One,
    Two,
}

/// The cgroup of one container.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Cgroup {
    /// The path below the root of each hierarchy, with a leading `/`.
    pub(super) path: String,
    pub(super) engine: &'static str,
    /// The id of a container, or the name of a guest.
    pub(super) id: String,
    pub(super) is_guest: bool,
}

impl Version {
    /// A hybrid system mounts v2 in a subdirectory and without controllers, so it counts as v1.
    pub(super) fn detect(host: &Host) -> Option<Self> {
        let has = |name| host.path(&format!("{ROOT}/{name}")).exists();
        if has("cgroup.controllers") {
            Some(Self::Two)
        } else {
            has("cpuacct").then_some(Self::One)
        }
    }

    /// The path of a cgroup's file `name`. In v1, each controller has its own hierarchy.
    pub(super) fn file(self, cgroup: &str, name: &str) -> String {
        match (self, name.split_once('.')) {
            (Self::Two, _) => format!("{ROOT}{cgroup}/{name}"),
            (Self::One, None | Some(("cgroup", _))) => format!("{ROOT}/cpuacct{cgroup}/{name}"),
            (Self::One, Some((controller, _))) => format!("{ROOT}/{controller}{cgroup}/{name}"),
        }
    }

    /// A text that changes with the number of cgroups. Reading it is much cheaper than a search.
    pub(super) fn count_marker(self, host: &mut Host) -> Option<String> {
        let (path, start) = match self {
            Self::One => ("/proc/cgroups", "cpuacct"),
            Self::Two => ("/sys/fs/cgroup/cgroup.stat", "nr_descendants"),
        };
        let text = host.text_kept_open(path).ok()?;
        text.lines().find(|line| line.starts_with(start)).map(str::to_owned)
    }

    /// Finds the cgroups of all containers. Nested cgroups count as part of their container.
    pub(super) fn search(self, host: &Host) -> Result<Vec<Cgroup>, ReadError> {
        let root = self.file("", "");
        host.names(&root)?;
        let (mut found, mut open) = (Vec::new(), vec![(String::new(), 1)]);
        while let Some((parent, depth)) = open.pop() {
            for name in subdirectories(&host.path(&self.file(&parent, ""))) {
                let path = format!("{parent}/{name}");
                match recognise(&parent, &name) {
                    Some((engine, id, is_guest)) if found.len() < MAX_CONTAINERS => {
                        found.push(Cgroup { path, engine, id, is_guest });
                    }
                    None if depth < MAX_DEPTH => open.push((path, depth + 1)),
                    _ => {}
                }
            }
        }
        found.sort_by(|one, other| one.path.cmp(&other.path));
        Ok(found)
    }

    /// Finds a process in the cgroup, usually its first. systemd and some runtimes keep their
    /// processes in child cgroups.
    pub(super) fn process(self, host: &Host, cgroup: &str) -> Option<u32> {
        let mut open = vec![(cgroup.to_owned(), 0)];
        while let Some((path, depth)) = open.pop() {
            let pids = host.text(&self.file(&path, "cgroup.procs")).unwrap_or_default();
            // A process outside the tracker's PID namespace is listed as 0.
            let pid = pids.lines().filter_map(|line| line.parse().ok()).find(|pid| *pid > 0);
            if pid.is_some() {
                return pid;
            }
            let mut names = subdirectories(&host.path(&self.file(&path, "")));
            names.sort_by_key(|name| name == "init.scope");
            let below = names.into_iter().map(|name| (format!("{path}/{name}"), depth + 1));
            open.extend(below.filter(|_| depth < 3));
        }
        None
    }
}

fn subdirectories(dir: &Path) -> Vec<String> {
    // A directory without subdirectories has a link count of 2. Checking that saves listing the 70
    // files of most cgroups.
    #[cfg(unix)]
    if dir.metadata().is_ok_and(|it| std::os::unix::fs::MetadataExt::nlink(&it) == 2) {
        return Vec::new();
    }
    let entries = fs::read_dir(dir).into_iter().flatten().flatten();
    let dirs = entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir()));
    dirs.filter_map(|entry| entry.file_name().into_string().ok()).collect()
}

/// Identifies the cgroup `name` in `parent`. Returns its engine, its id, and whether it is a guest.
fn recognise(parent: &str, name: &str) -> Option<(&'static str, String, bool)> {
    let is_id = |id: &&str| id.len() == 64 && id.bytes().all(|byte| byte.is_ascii_hexdigit());
    let is_number = |text: &str| text.parse::<u32>().is_ok();
    let name = name.strip_suffix(".scope").unwrap_or(name);
    // If containerd cannot reach systemd, it names the cgroup `SLICE:RUNTIME:ID`.
    let joined = name.split_once(".slice:").map(|(_, rest)| rest.replace(':', "-"));
    let name = joined.as_deref().unwrap_or(name);
    let with_prefix = PREFIXES
        .iter()
        .find_map(|(prefix, engine)| Some((*engine, name.strip_prefix(prefix).filter(is_id)?)));
    if let Some((engine, id)) = with_prefix {
        return Some((engine, id.to_owned(), false));
    }
    let (engine, guest) = match (parent, name.strip_prefix("lxc.payload.")) {
        _ if is_id(&name) && parent.ends_with("/docker") => {
            return Some(("Docker", name.to_owned(), false));
        }
        // Podman's cgroups for pods also have bare ids, but are not containers.
        _ if is_id(&name) && !parent.contains("libpod") => {
            return Some(("containerd", name.to_owned(), false));
        }
        (_, Some(guest)) => ("LXC", guest.to_owned()),
        ("/lxc", _) if is_number(name) => ("Proxmox", format!("ct-{name}")),
        ("/lxc" | "/lxc.payload", _) => ("LXC", name.to_owned()),
        ("/qemu.slice", _) if is_number(name) => ("Proxmox", format!("vm-{name}")),
        _ => return None,
    };
    Some((engine, guest, true))
}

#[cfg(test)]
mod tests;
