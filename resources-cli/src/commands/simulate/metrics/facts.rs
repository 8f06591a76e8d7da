//! Generates the labels, system information and processes of a simulated host.

use fastrand::Rng;
use resources_model::contract::{Labels, Process, System};

/// A role's name, and the programs that use the most CPU on its hosts.
type Role = (&'static str, [&'static str; 5]);

const ROLES: [Role; 6] = [
    ("web", ["nginx", "node", "php-fpm", "varnishd", "fluent-bit"]),
    ("api", ["java", "envoy", "otelcol", "consul", "systemd-journald"]),
    ("database", ["postgres", "pgbouncer", "wal-g", "node_exporter", "rsyslogd"]),
    ("cache", ["redis-server", "memcached", "haproxy", "keepalived", "chronyd"]),
    ("worker", ["python3", "ffmpeg", "celery", "rabbitmq-server", "rsync"]),
    ("build", ["rustc", "ld.lld", "cargo", "dockerd", "git"]),
];

const ZONES: [&str; 5] = ["eu-1a", "eu-1b", "eu-2a", "us-1a", "us-1b"];

/// One host in this many is a staging host.
const STAGING_EVERY: usize = 8;

const SYSTEMS: [(&str, &str); 4] = [
    ("Debian GNU/Linux 13", "6.12.57+deb13-amd64"),
    ("Debian GNU/Linux 12", "6.1.0-41-amd64"),
    ("Ubuntu 24.04", "6.8.0-88-generic"),
    ("Fedora Linux 43", "6.17.8-300.fc43.x86_64"),
];

/// Numbers of logical cores, each with a matching CPU model.
const CPUS: [(u64, &str); 4] = [
    (4, "Intel(R) Xeon(R) E-2224 CPU @ 3.40GHz"),
    (8, "Intel(R) Xeon(R) E-2378 CPU @ 2.60GHz"),
    (8, "AMD EPYC 3201 8-Core Processor"),
    (16, "AMD Ryzen 9 5950X 16-Core Processor"),
];

/// Each program's share of the CPU usage, and its memory in MiB.
const SHARES: [(f64, u64); 5] =
    [(0.55, 512), (0.18, 2_048), (0.09, 128), (0.05, 1_024), (0.02, 64)];

const MIB: u64 = 1 << 20;

/// Facts of a host that do not change.
#[derive(Debug)]
pub(super) struct HostFacts {
    role: &'static Role,
    labels: Labels,
    system: (&'static str, &'static str),
    cpu: (u64, &'static str),
    first_pid: u64,
}

impl HostFacts {
    pub(super) fn new(rng: &mut Rng) -> Self {
        let role = &ROLES[rng.usize(..ROLES.len())];
        let zone = ZONES[rng.usize(..ZONES.len())];
        let stage = if rng.usize(..STAGING_EVERY) == 0 { "staging" } else { "production" };
        let labels = [("role", role.0), ("zone", zone), ("stage", stage)]
            .map(|(name, value)| format!("{name}={value}"));
        Self {
            role,
            // This cannot fail, as all these labels are valid.
            labels: Labels::parse(labels.iter().map(String::as_str)).unwrap_or_default(),
            system: SYSTEMS[rng.usize(..SYSTEMS.len())],
            cpu: CPUS[rng.usize(..CPUS.len())],
            first_pid: rng.u64(400..30_000),
        }
    }

    pub(super) const fn cores(&self) -> u64 {
        self.cpu.0
    }

    pub(super) const fn labels(&self) -> &Labels {
        &self.labels
    }

    /// The system information that a tracker sends once a minute.
    pub(super) fn system(&self) -> System {
        System {
            os: Some(self.system.0.into()),
            kernel: Some(self.system.1.into()),
            cpu_model: Some(self.cpu.1.into()),
            cores: Some(self.cores()),
            tracker_version: Some(env!("CARGO_PKG_VERSION").into()),
        }
    }

    /// The busiest processes, which together use about `cpu` percent.
    pub(super) fn processes(&self, cpu: f64, rng: &mut Rng) -> Vec<Process> {
        self.role
            .1
            .iter()
            .zip(SHARES)
            .zip(0..)
            .map(|((name, (share, mebibytes)), rank)| Process {
                pid: self.first_pid + 37 * rank,
                name: (*name).into(),
                cpu_percentage: super::round(cpu * share * (0.9 + 0.2 * rng.f64())),
                memory_bytes: mebibytes * MIB,
            })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn there_are_hosts_of_every_role_zone_and_stage() {
        let seen = |label: &str| {
            let facts = |seed| HostFacts::new(&mut Rng::with_seed(seed));
            let value = |seed| facts(seed).labels().get(label).unwrap().to_owned();
            (0..200).map(value).collect::<BTreeSet<_>>().len()
        };
        assert_eq!((seen("role"), seen("zone"), seen("stage")), (ROLES.len(), ZONES.len(), 2));
    }

    #[test]
    fn processes_use_at_most_the_cpu_usage() {
        let mut rng = Rng::with_seed(1);
        let facts = HostFacts::new(&mut rng);
        for _ in 0..100 {
            let processes = facts.processes(100.0, &mut rng);
            let sum: f64 = processes.iter().map(|process| process.cpu_percentage).sum();
            assert!(processes.len() == 5 && (80.0..=100.0).contains(&sum), "{sum}");
        }
    }
}
