//! Remembers removed hosts, so that their earlier samples do not bring them back.

use std::collections::BTreeMap;

use resources_model::contract::HostName;

/// The maximum number of remembered hosts. The oldest removal is evicted.
const MAX_HOSTS: usize = 10_000;

/// For each removed host, the time until which its samples are ignored.
#[derive(Debug)]
pub(super) struct Removed(BTreeMap<HostName, u64>);

impl Removed {
    pub(super) const fn new() -> Self {
        Self(BTreeMap::new())
    }

    /// Ignores samples of `host` that were taken until `until_ms`.
    pub(super) fn insert(&mut self, host: &HostName, until_ms: u64) {
        let until_ms = self.0.get(host).map_or(until_ms, |known_ms| until_ms.max(*known_ms));
        self.0.insert(host.clone(), until_ms);
        if self.0.len() > MAX_HOSTS
            && let Some((first, _)) = self.0.iter().min_by_key(|(_, until_ms)| **until_ms)
        {
            let first = first.clone();
            self.0.remove(&first);
        }
    }

    /// Whether `host` was removed after it took a sample at `sampled_ms`.
    pub(super) fn ignores(&self, host: &HostName, sampled_ms: u64) -> bool {
        self.0.get(host).is_some_and(|until_ms| sampled_ms <= *until_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_removal_is_evicted() {
        let mut removed = Removed::new();
        let host = |number: usize| HostName::new(&format!("host-{number}")).unwrap();
        for (number, until_ms) in (0..=MAX_HOSTS).zip(1_000..) {
            removed.insert(&host(number), until_ms);
        }
        removed.insert(&host(1), 5);
        assert!(!removed.ignores(&host(0), 1));
        assert!(removed.ignores(&host(1), 1_001) && !removed.ignores(&host(1), 1_002));
        assert_eq!(removed.0.len(), MAX_HOSTS);
    }
}
