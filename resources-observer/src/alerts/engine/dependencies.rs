//! Holds back the alerts of hosts and checks while a parent of theirs is down, or may be.
//!
//! Only a raised alert holds others back without a bound. So a circle of dependencies, or a parent that
//! raises no alert, only delays them.

mod listing;
mod walk;

use std::collections::{BTreeMap, BTreeSet};

use resources_core::contract::{HostName, Labels};
use resources_rules::{Parent, ParentKind, Rules};

use self::walk::Walk;
use super::Engine;
use super::host::Held;
use super::node::Node;
use super::outage::Outage;
use crate::defaults::{CHAIN_RETURN_WAIT_MS, CHECK_RESULT_WAIT_MS, DAY_MS, RECONNECT_WAIT_MS};

/// The parents that the rules name.
#[derive(Debug, Default)]
pub(super) struct Dependencies {
    parents: Vec<Parent>,
    /// The hosts of each parent that has labels, by its name.
    members: BTreeMap<Box<str>, BTreeSet<HostName>>,
    /// Whether `members` follows the labels of all hosts.
    is_indexed: bool,
    /// When the rules were first judged by; 0 before.
    since_ms: u64,
    has_warned: bool,
}

impl Dependencies {
    pub(super) fn new(rules: &Rules) -> Self {
        Self { parents: rules.parents(), ..Self::default() }
    }

    /// Notes that `host` has other labels now.
    pub(super) fn relabel(&mut self, host: &HostName, labels: &Labels) {
        for parent in &self.parents {
            let ParentKind::Labels(wanted) = &parent.kind else { continue };
            let members = self.members.entry(parent.key.clone()).or_default();
            if wanted.iter().all(|(name, value)| labels.get(name) == Some(value)) {
                members.insert(host.clone());
            } else {
                members.remove(host);
            }
        }
    }
}

impl Engine {
    /// Notes which parents are down, and when they returned.
    pub(super) fn follow_parents(&mut self, now_ms: u64) {
        let dependencies = &mut self.dependencies;
        if !std::mem::replace(&mut dependencies.is_indexed, true) {
            dependencies.since_ms = now_ms;
            if dependencies.parents.iter().any(|it| matches!(it.kind, ParentKind::Labels(_))) {
                self.hosts
                    .iter()
                    .for_each(|(name, host)| dependencies.relabel(name, &host.labels()));
            }
        }
        let outage_of = |parent: &Parent| {
            let mut walk = Walk::new(self, now_ms);
            let last = self.fleet.outages.get(&parent.key).copied();
            let earlier_end_ms = last.map_or(0, |it| it.ended_ms.unwrap_or(it.earlier_end_ms));
            let lasting = |lacks_alert| Outage {
                alerted_ms: now_ms,
                ended_ms: None,
                lacks_alert,
                earlier_end_ms,
            };
            let outage = match last {
                _ if walk.is_down(parent) => lasting(false),
                last if walk.is_failing(parent)
                    && last.is_none_or(|it| it.lacks_alert || it.ended_ms.is_some()) =>
                {
                    lasting(true)
                }
                Some(last) if last.ended_ms.is_none() => {
                    // In a chain it returns later than the parent that had the alert.
                    let goes_on =
                        walk.is_failing(parent) && now_ms < last.alerted_ms + CHAIN_RETURN_WAIT_MS;
                    Outage { ended_ms: (!goes_on).then_some(now_ms), ..last }
                }
                last => last.filter(|it| now_ms.saturating_sub(it.alerted_ms) < DAY_MS)?,
            };
            Some((parent.key.clone(), outage))
        };
        self.fleet.outages = self.dependencies.parents.iter().filter_map(outage_of).collect();
    }

    /// When the last parent of `node` returned, or 0. `None` while a parent may explain that `node` fails
    /// since `failed_ms`.
    pub(super) fn parents_say(&self, node: Node<'_>, failed_ms: u64, now_ms: u64) -> Option<u64> {
        let mut walk = Walk::new(self, now_ms);
        let mut back_ms = 0;
        for parent in walk.parents_of(node) {
            if let Some(outage) = self.fleet.outages.get(&parent.key) {
                let holds_nothing = outage.lacks_alert && walk.is_failing(parent);
                back_ms = back_ms.max(if holds_nothing {
                    outage.earlier_end_ms
                } else {
                    outage.ended_ms?
                });
            }
            if walk.is_down(parent) || walk.is_awaited(parent, failed_ms) {
                return None;
            }
        }
        Some(back_ms)
    }

    /// Which alerts of the host `name` wait for its parents.
    pub(super) fn held(&self, name: &HostName, now_ms: u64) -> Held {
        let Some(host) = self.hosts.get(name) else { return Held::default() };
        let is_held = |failed_ms: u64| {
            let wait_ms = RECONNECT_WAIT_MS.max(host.silent_after_ms(0));
            (self.parents_say(Node::Host(name), failed_ms, now_ms))
                .is_none_or(|back_ms| back_ms > 0 && now_ms < back_ms.saturating_add(wait_ms))
        };
        Held {
            absence: host.failed_ms(&self.fleet, now_ms).is_some_and(is_held),
            events: now_ms >= host.events_due_ms && is_held(host.events_due_ms),
        }
    }

    /// A warning for each parent that does not exist, once for each version of the rules.
    pub(in crate::alerts) fn take_warnings(&mut self, now_ms: u64) -> Vec<String> {
        let Dependencies { parents, since_ms, has_warned, .. } = &self.dependencies;
        // By then each host has sent its labels, and each place its list.
        let is_due =
            now_ms >= (*since_ms).max(self.fleet.listening_since_ms) + CHECK_RESULT_WAIT_MS;
        if *has_warned || !is_due || !self.fleet.is_listening() {
            return Vec::new();
        }
        let walk = Walk::new(self, now_ms);
        let unknown = parents.iter().filter(|parent| walk.members(parent).is_empty());
        let warnings = unknown.map(|Parent { kind, .. }| {
            format!("depends_on names {kind}, but none such sends, so it holds back no alert; correct the name")
        });
        let warnings = warnings.collect();
        self.dependencies.has_warned = true;
        warnings
    }
}
