//! Computes the traffic rates of network interfaces.
//!
//! On Linux, one read of `/proc/net/dev` has all counters, whereas sysinfo opens about twenty files
//! per interface.

#[cfg(target_os = "linux")]
mod links;

use std::cmp::Reverse;
use std::collections::HashMap;
use std::time::Instant;

use resources_model::contract::{Network, Unreadable};

#[cfg(target_os = "linux")]
use self::links::Links;
#[cfg(target_os = "linux")]
use super::proc_file::ProcFile;
use super::{MAX_LISTED, counter, cut, round, usable};
use crate::filter::NameFilter;

/// The byte counters of an interface since it came up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Counters {
    pub(super) received_bytes: u64,
    pub(super) transmitted_bytes: u64,
}

/// An interface, as of the last reading that listed it.
#[derive(Debug, Clone, Copy)]
struct Interface {
    /// `None` if the filter excludes the interface. Remembering that saves matching its name again.
    counters: Option<Counters>,
    /// The sequence number of that reading.
    reading: u64,
}

/// Turns counters into rates.
#[derive(Debug)]
pub(super) struct Rates {
    filter: NameFilter,
    interfaces: HashMap<Box<str>, Interface>,
    reading: u64,
    read: Option<Instant>,
    /// How many interfaces the last reading left out.
    omitted: usize,
}

/// Above this number of remembered names, interfaces that no longer exist are forgotten. Containers
/// keep adding new names.
const MANY_NAMES: usize = 4096;

impl Rates {
    pub(super) fn new(filter: NameFilter) -> Self {
        Self { filter, interfaces: HashMap::new(), reading: 0, read: None, omitted: 0 }
    }

    /// Forgets the counters of these interfaces, so that they count as new.
    #[cfg(target_os = "linux")]
    fn forget(&mut self, names: &[Box<str>]) {
        for name in names {
            self.interfaces.remove(name);
        }
    }

    /// Returns the rates since the last call, sorted by name. Skips interfaces that are new or
    /// whose counters were reset.
    pub(super) fn update<'a>(
        &mut self,
        counters: impl Iterator<Item = (&'a str, Counters)>,
        now: Instant,
    ) -> Vec<Network> {
        let elapsed = self.read.map(|read| now.saturating_duration_since(read).as_secs_f64());
        let before = self.reading;
        self.reading += 1;
        self.read = Some(now);
        if self.interfaces.len() > MANY_NAMES {
            self.interfaces.retain(|_, interface| interface.reading == before);
        }
        let mut networks = Vec::new();
        for (name, counters) in counters {
            let Some(interface) = self.interfaces.get_mut(name) else {
                let counters = self.filter.admits(name).then_some(counters);
                self.interfaces.insert(name.into(), Interface { counters, reading: self.reading });
                continue;
            };
            let last_reading = std::mem::replace(&mut interface.reading, self.reading);
            let Some(last) = &mut interface.counters else { continue };
            let last = std::mem::replace(last, counters);
            // An interface that was missing from the previous reading may be a different device
            // now.
            if let Some(elapsed) = elapsed.filter(|_| last_reading == before) {
                networks.extend(rates(name, last, counters, elapsed));
            }
        }
        self.omitted = networks.len().saturating_sub(MAX_LISTED);
        if self.omitted > 0 {
            self.cut(&mut networks);
        }
        networks.sort_by(|a, b| a.interface.cmp(&b.interface));
        networks
    }

    /// The entry of the coverage that counts the interfaces that are left out, if there are any.
    pub(super) fn omitted(&self) -> Vec<Unreadable> {
        let mut sources = Vec::new();
        cut::count_omitted(&mut sources, "networks", self.omitted);
        sources
    }

    /// Keeps only the interfaces with the most traffic since they came up, which are usually the
    /// host's real ones. Among quiet interfaces short names win, because generated names are long.
    fn cut(&self, networks: &mut Vec<Network>) {
        let mebibytes = |name: &str| {
            let counters = self.interfaces.get(name).and_then(|interface| interface.counters);
            counters.map_or(0, |c| c.received_bytes.saturating_add(c.transmitted_bytes) >> 20)
        };
        networks.sort_by_cached_key(|network| {
            let name = &network.interface;
            (Reverse(mebibytes(name)), name.len(), name.clone())
        });
        networks.truncate(MAX_LISTED);
    }
}

fn rates(name: &str, before: Counters, now: Counters, seconds: f64) -> Option<Network> {
    let both = |counters: Counters| [counters.received_bytes, counters.transmitted_bytes];
    let [received, transmitted] = counter::moved(both(before), both(now))?;
    let rate = |bytes: f64| usable(name, round(bytes / seconds), 0.0..=f64::MAX);
    Some(Network {
        interface: name.into(),
        received_bytes_per_second: rate(received)?,
        transmitted_bytes_per_second: rate(transmitted)?,
        duplicate: false,
    })
}

/// The maximum number of times that the counters are read for one sample. They are read again
/// whenever an interface was renamed in the meantime.
#[cfg(target_os = "linux")]
const MAX_READINGS: u32 = 3;

/// Reads the traffic of this host's interfaces.
#[cfg(target_os = "linux")]
#[derive(Debug)]
pub(super) struct Networks {
    file: ProcFile,
    links: Links,
    pub(super) rates: Rates,
}

#[cfg(target_os = "linux")]
impl Networks {
    pub(super) fn new(filter: NameFilter) -> Self {
        let file = ProcFile::with_short_lines("/proc/net/dev");
        Self { file, links: Links::default(), rates: Rates::new(filter) }
    }

    pub(super) fn read(&mut self, now: Instant) -> Vec<Network> {
        let mut readings = 0;
        loop {
            let text = match self.file.text() {
                Ok(text) => text,
                Err(error) => {
                    tracing::debug!(%error, "cannot read /proc/net/dev");
                    return Vec::new();
                }
            };
            let renamed = self.links.update(&self.rates.filter);
            self.rates.forget(&renamed);
            readings += 1;
            // After a rename it is unclear which device the counters belong to, so read them again.
            if renamed.is_empty() || readings == MAX_READINGS {
                let mut networks = self.rates.update(parse(&text), now);
                for network in &mut networks {
                    network.duplicate = self.links.is_duplicate(&network.interface);
                }
                return networks;
            }
        }
    }
}

/// Adds up the received and transmitted bytes of the interfaces in a `net/dev` file except loopback.
/// Returns `None` if there is no other interface.
///
/// A VPN's bytes also pass a card, so only cards count if there are any. Without privileges, they are
/// known by their hardware addresses in `net/dev_mcast`, which `multicast` reads, and by their names.
pub(crate) fn total(text: &str, multicast: impl FnOnce() -> String) -> Option<[u64; 2]> {
    let mut all: Vec<_> = parse(text).filter(|(name, _)| *name != "lo").collect();
    let listed = if all.len() > 1 { multicast() } else { String::new() };
    let is_card = |name: &str| {
        let is_listed = listed.lines().any(|line| line.split_whitespace().nth(1) == Some(name));
        is_listed && !name.starts_with("tap") && !name.starts_with("zt")
    };
    if all.iter().any(|(name, _)| is_card(name)) {
        all.retain(|(name, _)| is_card(name));
    }
    let all = all.into_iter().map(|(_, it)| [it.received_bytes, it.transmitted_bytes]);
    let all = all.filter(|counters| !counters.contains(&counter::UNREADABLE));
    all.reduce(|sum, next| [0, 1].map(|at| sum[at].saturating_add(next[at])))
}

/// Yields the name and the counters of each interface in a `net/dev` file.
fn parse(text: &str) -> impl Iterator<Item = (&str, Counters)> {
    text.lines().filter_map(|line| {
        // The name may contain a colon too (an old-style alias).
        let (name, fields) = line.rsplit_once(':')?;
        let mut fields = fields.split_ascii_whitespace();
        let received_bytes = fields.next()?.parse().unwrap_or(counter::UNREADABLE);
        let transmitted_bytes = fields.nth(7)?.parse().unwrap_or(counter::UNREADABLE);
        Some((name.trim(), Counters { received_bytes, transmitted_bytes }))
    })
}

#[cfg(test)]
mod tests;
