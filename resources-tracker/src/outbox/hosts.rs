//! Which samples of an outbox are of one host, and which of them wait for a later one.

use std::collections::{BTreeMap, HashMap};

use resources_core::contract::Topic;
use tokio::time::Instant;

/// The ids of the samples of each host.
#[derive(Debug, Default)]
pub(super) struct Hosts {
    by_topic: HashMap<Topic, Host>,
    /// By the id of their first sample, and so by their time.
    groups: BTreeMap<u64, Group>,
    deferred: usize,
}

#[derive(Debug)]
struct Host {
    newest: u64,
    /// Its newest group, which may be released already.
    group: u64,
}

/// Deferred samples of one host.
#[derive(Debug)]
struct Group {
    since: Instant,
    ids: Vec<u64>,
}

impl Hosts {
    /// Adds sample `id`, which is deferred until its group is released. Returns the sample of this
    /// topic before it, and its group.
    pub(super) fn add(&mut self, topic: &Topic, id: u64, now: Instant) -> (Option<u64>, u64) {
        let (before, group) = if let Some(host) = self.by_topic.get_mut(topic) {
            if !self.groups.contains_key(&host.group) {
                host.group = id;
            }
            (Some(std::mem::replace(&mut host.newest, id)), host.group)
        } else {
            self.by_topic.insert(topic.clone(), Host { newest: id, group: id });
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

    /// The oldest group, and since when it waits.
    pub(super) fn oldest(&self) -> Option<(u64, Instant)> {
        self.groups.first_key_value().map(|(&first, group)| (first, group.since))
    }

    /// Ends `group` and returns its samples.
    pub(super) fn release(&mut self, group: u64) -> Vec<u64> {
        let ids = self.groups.remove(&group).map(|group| group.ids).unwrap_or_default();
        self.deferred -= ids.len();
        ids
    }
}
