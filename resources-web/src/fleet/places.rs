//! Describes the hosts that run checks, which are called locations, and when each was last heard
//! from.

use resources_core::contract::HostName;
use resources_history::lateness::lateness_allowance_ms;

use super::Fleet;
use super::held::Held;

/// The newest sample of a host's tracker.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Heard {
    /// By the host's clock.
    pub(crate) timestamp_ms: u64,
    pub(crate) interval_ms: Option<u64>,
    pub(crate) uptime_seconds: Option<u64>,
    /// When the host counts as late, by the server's clock.
    pub(crate) late_ms: u64,
}

/// A host that runs checks, with its list of results.
#[derive(Debug, Clone)]
pub(crate) struct Place {
    pub(crate) host: HostName,
    pub(crate) held: Held,
    pub(crate) heard: Option<Heard>,
}

impl Fleet {
    /// The last sample of the host's tracker; `None` for an unknown host, and for one that only
    /// scripts report.
    pub(crate) fn heard(&self, host: &str) -> Option<Heard> {
        let latest = self.named(host).filter(|entry| !entry.has_only_figures())?.latest();
        Some(Heard {
            timestamp_ms: latest.timestamp_ms,
            interval_ms: latest.interval_ms,
            uptime_seconds: latest.uptime_seconds,
            late_ms: latest.received_ms.saturating_add(lateness_allowance_ms(latest.interval_ms)),
        })
    }

    /// The hosts that run checks, sorted by name. This does not visit other hosts.
    pub(crate) fn places(&self) -> Vec<Place> {
        let place = |(host, held): (&HostName, &Held)| Place {
            host: host.clone(),
            held: held.clone(),
            heard: self.heard(host.as_str()),
        };
        self.lists.of_checks().map(place).collect()
    }
}
