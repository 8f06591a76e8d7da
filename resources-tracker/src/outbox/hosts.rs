//! Groups an outbox's samples by host, and tracks which of them are deferred, that is, waiting to
//! share a message with a later sample. A tracker has only one host, but the simulator sends many
//! hosts through one outbox.

use std::collections::{BTreeMap, HashMap};

use resources_model::contract::Topic;
use tokio::time::Instant;

/// The newest sample and the deferred samples of each host.
#[derive(Debug, Default)]
pub(super) struct Hosts {
    by_topic: HashMap<Topic, HostSamples>,
    /// The groups by the id of their first sample, and so in order of time.
    groups: BTreeMap<u64, Group>,
    deferred: usize,
}

#[derive(Debug)]
struct HostSamples {
    /// The id of the host's newest sample.
    newest: u64,
    /// The id of the host's newest group, which may have been released already.
    group: u64,
}

/// Deferred samples of one host. They are *released* together, which makes them ready to be
/// published.
#[derive(Debug)]
struct Group {
    /// When the first of the samples was added.
    since: Instant,
    ids: Vec<u64>,
}

impl Hosts {
    /// Adds sample `id`, which is deferred until its group is released. Returns the id of the
    /// previous sample with this topic, and the id of the group.
    pub(super) fn add(&mut self, topic: &Topic, id: u64, now: Instant) -> (Option<u64>, u64) {
        let (before, group) = if let Some(host) = self.by_topic.get_mut(topic) {
            if !self.groups.contains_key(&host.group) {
                host.group = id;
            }
            (Some(std::mem::replace(&mut host.newest, id)), host.group)
        } else {
            self.by_topic.insert(topic.clone(), HostSamples { newest: id, group: id });
            (None, id)
        };
        self.groups.entry(group).or_insert(Group { since: now, ids: Vec::new() }).ids.push(id);
        self.deferred += 1;
        (before, group)
    }

    /// How many samples are deferred.
    pub(super) const fn deferred(&self) -> usize {
        self.deferred
    }

    /// The id of the oldest group, and when it was started.
    pub(super) fn oldest(&self) -> Option<(u64, Instant)> {
        self.groups.first_key_value().map(|(&first, group)| (first, group.since))
    }

    /// Removes `group`, and returns the ids of its samples.
    pub(super) fn release(&mut self, group: u64) -> Vec<u64> {
        let ids = self.groups.remove(&group).map(|group| group.ids).unwrap_or_default();
        self.deferred -= ids.len();
        ids
    }
}
