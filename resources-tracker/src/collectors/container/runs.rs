//! Tracks the running containers from their cgroups alone, without help from a container engine. A
//! run is one container from its start to its end.

use std::time::{Duration, Instant};

use super::cgroups::{Cgroup, Version};
use super::usage::{Usage, Values};
use crate::collect::network;
use crate::lists::{Host, ReadError};

/// Cgroups are searched whenever their number changes, and also after this time. The number alone
/// would miss a cgroup that appears just as another disappears.
const SEARCH_EVERY: Duration = Duration::from_secs(120);

/// Kubernetes links the log of each container here, as `POD_NAMESPACE_CONTAINER-ID.log`.
const POD_LOGS: &str = "/var/log/containers";

#[derive(Debug, Default)]
pub(super) struct Runs {
    pub(super) all: Vec<Run>,
    /// The time of the last search, the cgroup version, and the result of `count_marker` then.
    searched: Option<(Instant, Version, Option<String>)>,
    cores: usize,
}

/// One container, from the start of its cgroup to its end.
#[derive(Debug)]
pub(super) struct Run {
    pub(super) cgroup: Cgroup,
    /// The container's name. It is derived from what the host shows, until an engine reports the
    /// real name.
    pub(super) name: String,
    pub(super) name_source: NameSource,
    /// A lower bound on how long the container has been running.
    pub(super) age: Duration,
    pub(super) values: Values,
    /// The OOM kills since the previous reading; `None` if the kernel does not count them.
    pub(super) kills: Option<u64>,
    /// Whether the container has ended since the previous reading. It is removed at the next one.
    pub(super) has_ended: bool,
    /// Whether the container ended or was restarted while it had a memory limit, which may have
    /// been an OOM kill.
    pub(super) may_be_killed: bool,
    last: Option<(Usage, Instant)>,
    pid: Option<u32>,
}

/// Where the name of a run comes from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum NameSource {
    /// The name is made up of the container's program and its id.
    Guess,
    Guest,
    Pod {
        namespace: String,
    },
    Engine,
}

impl Runs {
    /// Reads all containers. `is_missing` forces a search, because an engine reports a new
    /// container whose cgroup is not known yet.
    pub(super) fn read(
        &mut self,
        host: &mut Host,
        is_missing: bool,
        now: Instant,
    ) -> Result<(), ReadError> {
        self.all.retain(|run| !run.has_ended);
        let is_first = self.searched.is_none();
        let version = self.searched.as_ref().map(|(_, version, _)| *version);
        let Some(version) = version.or_else(|| Version::detect(host)) else { return Ok(()) };
        let count_marker = version.count_marker(host);
        let is_current = self.searched.as_ref().is_some_and(|(at, _, before)| {
            count_marker.is_some() && count_marker == *before && now < *at + SEARCH_EVERY
        });
        if !is_current || is_missing {
            self.add_new(host, version)?;
            self.searched = Some((now, version, count_marker));
        }
        if self.all.is_empty() {
            return Ok(());
        }
        // Start with the host's network namespace as already counted, so that containers in it get
        // no traffic values.
        let mut networks: Vec<u64> = network_id(host, 1).into_iter().collect();
        for run in &mut self.all {
            run.read(host, version, &mut networks, self.cores, now);
            // Ignore kills from before the tracker's start, as their time is unknown.
            run.kills = run.kills.map(|kills| if is_first { 0 } else { kills });
        }
        if let Some((.., count_marker)) =
            self.searched.as_mut().filter(|_| self.all.iter().any(|run| run.has_ended))
        {
            *count_marker = None;
        }
        Ok(())
    }

    fn add_new(&mut self, host: &Host, version: Version) -> Result<(), ReadError> {
        let mut cgroups = version.search(host)?;
        cgroups.retain(|cgroup| self.all.iter().all(|run| run.cgroup.id != cgroup.id));
        if cgroups.is_empty() {
            return Ok(());
        }
        let is_core = |line: &&str| line.starts_with("cpu") && !line.starts_with("cpu ");
        self.cores = host.text("/proc/stat")?.lines().filter(is_core).count().max(1);
        let logs = host.names(POD_LOGS).unwrap_or_default();
        for cgroup in cgroups {
            let (name, name_source) = match logs.iter().find_map(|log| pod(log, &cgroup.id)) {
                Some(named) => named,
                // Skip a Kubernetes container that has no log. Either it is the sandbox container
                // of a pod, which never has one, or it is so new that its log does not exist yet,
                // and a later search will add it.
                None if !logs.is_empty() && cgroup.path.contains("kubepods") => continue,
                None if cgroup.is_guest => (cgroup.id.clone(), NameSource::Guest),
                None => (String::new(), NameSource::Guess),
            };
            let pid = version.process(host, &cgroup.path);
            let mut run = Run {
                name,
                name_source,
                pid,
                age: pid.and_then(|pid| host.process_age(pid)).unwrap_or_default(),
                values: Values::default(),
                kills: None,
                has_ended: false,
                may_be_killed: false,
                last: None,
                cgroup,
            };
            if run.name_source == NameSource::Guess {
                let program = pid.and_then(|pid| host.text(&format!("/proc/{pid}/comm")).ok());
                run.name = format!(
                    "{}-{}",
                    program.as_deref().unwrap_or("container"),
                    &run.cgroup.id[..12]
                );
            }
            self.all.push(run);
        }
        Ok(())
    }
}

impl Run {
    /// Reads the cgroup's usage. `networks` has the namespaces whose traffic is already counted.
    fn read(
        &mut self,
        host: &Host,
        version: Version,
        networks: &mut Vec<u64>,
        cores: usize,
        now: Instant,
    ) {
        let usage = Usage::read(host, version, &self.cgroup.path);
        // A restart may create the cgroup again between two readings. That shows as a decrease of
        // its CPU time, and the last reading is then discarded.
        let is_same =
            |(last, _): &(Usage, _)| usage.is_some_and(|usage| usage.cpu_us >= last.cpu_us);
        let had_limit = self.last.is_some_and(|(last, _)| last.limit_bytes.is_some());
        let before = self.last.take().filter(is_same);
        self.may_be_killed = had_limit && before.is_none();
        let Some(mut usage) = usage else {
            (self.has_ended, self.kills) = (true, None);
            return;
        };
        usage.network = self.traffic(host, version, networks);
        let before = before.as_ref().map(|(last, at)| (last, now.saturating_duration_since(*at)));
        self.age += before.map_or(Duration::ZERO, |(_, elapsed)| elapsed);
        self.values = usage.values(before, cores);
        let kills_before = before.and_then(|(last, _)| last.kills).unwrap_or(0);
        self.kills = usage.kills.map(|kills| kills.saturating_sub(kills_before));
        self.last = Some((usage, now));
    }

    fn traffic(
        &mut self,
        host: &Host,
        version: Version,
        networks: &mut Vec<u64>,
    ) -> Option<[u64; 2]> {
        let with_namespace = |pid: Option<u32>| Some((pid?, network_id(host, pid?)?));
        let (pid, id) = with_namespace(self.pid)
            .or_else(|| with_namespace(version.process(host, &self.cgroup.path)))?;
        self.pid = Some(pid);
        if networks.contains(&id) {
            return None;
        }
        networks.push(id);
        let text = |file| host.text(&format!("/proc/{pid}/net/{file}")).ok();
        network::total(&text("dev")?, || text("dev_mcast").unwrap_or_default())
    }
}

/// Identifies the network namespace of a process by the inode of its `net/dev`, which differs for
/// each namespace. The usual `ns/net` cannot be read for another user's process.
fn network_id(host: &Host, pid: u32) -> Option<u64> {
    let file = host.path(&format!("/proc/{pid}/net/dev")).metadata().ok()?;
    #[cfg(unix)]
    return Some(std::os::unix::fs::MetadataExt::ino(&file));
    #[cfg(not(unix))]
    return Some(file.len());
}

/// Derives the name `NAMESPACE/POD/CONTAINER` from `log`, if that is the log of the container `id`.
fn pod(log: &str, id: &str) -> Option<(String, NameSource)> {
    let (pod, rest) =
        log.strip_suffix(".log")?.strip_suffix(id)?.strip_suffix('-')?.split_once('_')?;
    let (namespace, container) = rest.split_once('_')?;
    Some((
        format!("{namespace}/{pod}/{container}"),
        NameSource::Pod { namespace: namespace.to_owned() },
    ))
}
