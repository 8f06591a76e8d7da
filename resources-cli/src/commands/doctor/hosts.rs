//! Checks the hosts that the web server knows: which are offline or late and why, whose clock is
//! behind, and whose tracker is outdated.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use resources_core::bus::BusConfig;
use resources_model::contract::{Unreadable, Usage};
use resources_web::protocol::Tracker;
use serde::Deserialize;

use super::findings::{Findings, format_duration, list_some};
#[cfg(unix)]
use super::installation::is_local_hub;
use super::samples;

/// A host is *late* after this many intervals without a sample, but no sooner than [`LATE_MS`]. It
/// counts as *offline* only once the observer has raised the alert for that.
const LATE_INTERVALS: u64 = 3;

const LATE_MS: u64 = 5_000;

/// Two names belong to the same host if their boot times differ by at most this. Uptimes are whole
/// seconds, so the times are not exact.
const SAME_START_MS: u64 = 2_000;

/// A sample's *delay* is the time from its timestamp to its arrival. If a host's delay exceeds that
/// of most hosts by this much, its clock is behind or its samples are held up.
const BEHIND_MS: u64 = 5_000;

const TRACKERS_CHECK: &str = "trackers";

/// The fields that are used from `GET /api/v1/hosts`.
#[derive(Debug, Deserialize)]
pub(super) struct Hosts {
    server_time_ms: u64,
    /// Missing from the response of an older server, which does not compare versions.
    server_version: Option<String>,
    #[serde(default)]
    add_host_command: String,
    hosts: Vec<Host>,
}

#[derive(Debug, Clone, Deserialize)]
struct Host {
    host: String,
    /// When the latest sample was taken, by the host's clock.
    timestamp_ms: u64,
    /// When the web server received that sample, by its own clock.
    received_ms: u64,
    interval_ms: Option<u64>,
    uptime_seconds: Option<u64>,
    memory: Option<Usage>,
    /// Whether the latest sample said that the tracker was shutting down.
    #[serde(default)]
    stopping: bool,
    /// Whether the observer has raised the alert that the host is offline.
    #[serde(rename = "silent", default)]
    offline: bool,
    /// Whether the host is often switched off, and is off now.
    #[serde(default)]
    off: bool,
    #[serde(default)]
    unreadable: Vec<Unreadable>,
    tracker: Option<Tracker>,
}

impl Host {
    /// Whether the host's next sample is overdue. A host that states no interval is never late.
    fn is_late(&self, now_ms: u64) -> bool {
        let limit_ms = self.interval_ms.map(|ms| LATE_MS.max(ms.saturating_mul(LATE_INTERVALS)));
        limit_ms.is_some_and(|limit_ms| now_ms.saturating_sub(self.received_ms) > limit_ms)
    }

    /// The host's boot time and memory size, which together identify most hosts.
    fn identity(&self) -> Option<(u64, u64)> {
        let up_ms = self.uptime_seconds?.saturating_mul(1_000);
        Some((self.timestamp_ms.saturating_sub(up_ms), self.memory?.total_bytes))
    }

    fn is_same_host(&self, other: &Self) -> bool {
        let identities = self.identity().zip(other.identity());
        identities.is_some_and(|((started_ms, memory), (other_ms, other_memory))| {
            started_ms.abs_diff(other_ms) <= SAME_START_MS && memory == other_memory
        })
    }

    /// How long after its timestamp the host's latest sample arrived.
    fn delay_ms(&self) -> u64 {
        self.received_ms.saturating_sub(self.timestamp_ms)
    }
}

/// Checks `hosts`. On a hub, `connections` helps to explain why a host sends nothing.
pub(super) fn check(hosts: &Hosts, connections: &Connections, findings: &mut Findings) {
    let Hosts { server_time_ms, server_version, add_host_command, hosts } = hosts;
    if let Some(version) = server_version {
        let trackers = hosts.iter().map(|host| (&*host.host, host.tracker.as_ref()));
        check_tracker_versions(trackers, version, add_host_command, findings);
    }
    let known: BTreeSet<&str> = hosts.iter().map(|host| &*host.host).collect();
    for (host, address) in connections.iter().filter(|(host, _)| !known.contains(host.as_str())) {
        let (reason, advice) = reason_on_a_hub(address.as_deref());
        let text = format!("{host} was added, but is not in the dashboard: {reason}");
        findings.warning("hosts", text, advice);
    }
    if hosts.is_empty() {
        findings.warning("hosts", "no host has reported to the web server", "start a tracker");
        return;
    }
    let off: Vec<&str> = hosts.iter().filter(|host| host.off).map(|host| &*host.host).collect();
    if !off.is_empty() {
        findings.ok("hosts", format!("off, and marked as often switched off: {}", list_some(&off)));
    }
    let (absent, sending): (Vec<&Host>, Vec<&Host>) = hosts
        .iter()
        .filter(|host| !host.off)
        .partition(|host| host.offline || host.is_late(*server_time_ms));
    if sending.is_empty() {
        let text = format!("no host is reporting ({} known)", hosts.len());
        findings.warning(
            "hosts",
            text,
            "see the other checks: the cause is probably common to all hosts",
        );
        return;
    }
    if absent.is_empty() {
        let noun = if off.is_empty() { "host" } else { "other host" };
        findings.ok("hosts", format!("{} online", all_are(sending.len(), noun)));
    }
    for host in &absent {
        let seconds = server_time_ms.saturating_sub(host.received_ms) / 1_000;
        let time = format_duration(Duration::from_secs(seconds));
        let state = if host.offline { "offline" } else { "late" };
        let (reason, advice) = reason(host, &sending, connections);
        findings.warning(
            "hosts",
            format!("{} is {state}, last seen {time} ago: {reason}", host.host),
            advice,
        );
    }
    check_clocks_behind(&sending, findings);
    samples::report_unreadable(
        sending.iter().map(|host| (&*host.host, &*host.unreadable)),
        findings,
    );
}

/// `1 host is`, `all 3 hosts are`.
fn all_are(count: usize, noun: &str) -> String {
    if count == 1 { format!("1 {noun} is") } else { format!("all {count} {noun}s are") }
}

/// Explains why `host` sends no samples, as far as that is visible here, and gives advice.
fn reason(host: &Host, sending: &[&Host], connections: &Connections) -> (String, &'static str) {
    if host.stopping {
        return (
            "it was shut down, or its tracker was stopped".to_owned(),
            "start it if that was not intended",
        );
    }
    let mut same = sending.iter().filter(|other| host.is_same_host(other));
    if let (Some(other), None) = (same.next(), same.next()) {
        let text = format!("it seems to be reporting as {} now", other.host);
        return (text, "if it was renamed, remove the old name with `resources host remove`");
    }
    match connections.get(&host.host) {
        Some(address) => reason_on_a_hub(address.as_deref()),
        None => (
            "the reason is unknown here".to_owned(),
            "on that host, see the log of resources-tracker or its --health-check: it may be off, \
             have no network, or be refused by the broker",
        ),
    }
}

/// Explains why no sample arrives from a tracker that has credentials. `address` is where it is
/// connected from, if it is connected.
fn reason_on_a_hub(address: Option<&str>) -> (String, &'static str) {
    match address {
        Some(address) => (
            format!("its tracker is connected from {address}, but no samples are arriving"),
            "see the log of resources-tracker there: the broker may refuse its host name",
        ),
        // A tracker that the broker refuses is connected only for moments, so it also ends up here.
        None => (
            "its tracker is not connected".to_owned(),
            "check that the host is on and can reach this hub, then see the log of \
             resources-tracker there: the broker may refuse it",
        ),
    }
}

/// Finds clocks that are behind. Such a clock gives samples timestamps that are too early, so they
/// seem to take longer to arrive than those of the other hosts.
fn check_clocks_behind(sending: &[&Host], findings: &mut Findings) {
    let mut delays: Vec<u64> = sending.iter().map(|host| host.delay_ms()).collect();
    delays.sort_unstable();
    let usual_ms = delays[(delays.len() - 1) / 2];
    if usual_ms > BEHIND_MS {
        findings.warning(
            "clock",
            format!("samples from most hosts arrive {} s late", usual_ms / 1_000),
            "check that the analyzers are keeping up, and check the web server's clock",
        );
        return;
    }
    let is_behind = |host: &&&Host| host.delay_ms() > usual_ms + BEHIND_MS;
    for host in sending.iter().filter(is_behind) {
        findings.warning(
            "clock",
            format!(
                "{} is {} s behind the web server's clock",
                host.host,
                (host.delay_ms() - usual_ms) / 1_000
            ),
            "check the time service of that host; if its clock is right, its samples are delayed",
        );
    }
}

/// Reports the trackers that the web server has found to be older than the hub.
fn check_tracker_versions<'a>(
    trackers: impl Iterator<Item = (&'a str, Option<&'a Tracker>)>,
    hub_version: &str,
    add_host_command: &str,
    findings: &mut Findings,
) {
    let (mut outdated, mut unknown, mut current) = (Vec::new(), Vec::new(), 0);
    for (host, tracker) in trackers {
        match tracker {
            Some(Tracker::Outdated { version }) => outdated.push(format!("{host} ({version})")),
            Some(Tracker::Current { .. }) => current += 1,
            Some(Tracker::Absent) => {}
            None => unknown.push(host),
        }
    }
    if !outdated.is_empty() {
        // The way to run `resources` differs between the package and containers. Take it from the
        // command for adding a host, which the web server has in its settings.
        let program = add_host_command.strip_suffix(" host add").unwrap_or("sudo resources");
        findings.warning(
            TRACKERS_CHECK,
            format!(
                "the tracker is older than the hub ({hub_version}) on {}",
                list_some(&outdated)
            ),
            &format!(
                "run `{program} host upgrade` on the hub, and the command that it prints on each \
                 host; where the tracker is a package, use the package manager"
            ),
        );
    }
    if !unknown.is_empty() {
        findings.warning(
            TRACKERS_CHECK,
            format!("the tracker's version is unknown on {}", list_some(&unknown)),
            "a running tracker reports it once a minute; run this again then",
        );
    }
    if outdated.is_empty() && unknown.is_empty() && current > 0 {
        findings.ok(
            TRACKERS_CHECK,
            format!("{} up to date ({hub_version})", all_are(current, "tracker")),
        );
    }
}

/// The hosts that have their own credentials at the broker, each with the address that it is
/// connected from, if any.
pub(super) type Connections = BTreeMap<String, Option<String>>;

/// Lists this hub's hosts and their connections. The result is empty if this is not a hub, or if
/// the user may not list them.
#[cfg(unix)]
pub(super) async fn tracker_connections(config: &BusConfig) -> Connections {
    if !is_local_hub(config) {
        return Connections::new();
    }
    let credentials =
        crate::hub::credentials::CredentialStore::new(config).list().await.unwrap_or_default();
    // A cluster's shared credential does not correspond to any one host.
    let credentials = credentials.into_iter().filter(|registered| !registered.is_shared);
    credentials.map(|registered| (registered.host, registered.connected_from)).collect()
}

/// Hubs exist only on Unix.
#[cfg(not(unix))]
pub(super) async fn tracker_connections(_config: &BusConfig) -> Connections {
    Connections::new()
}

#[cfg(test)]
mod tests;
