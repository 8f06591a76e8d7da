//! Questions about parents, and about their parents in turn. Each parent is visited once, which ends circles.

use std::collections::{BTreeMap, BTreeSet};

use resources_rules::{Parent, ParentKind};

use super::Node;
use crate::alerts::engine::Engine;
use crate::defaults::{CHECK_RESULT_WAIT_MS, CLOCK_MARGIN_MS};

pub(super) struct Walk<'a> {
    engine: &'a Engine,
    now_ms: u64,
    down: BTreeMap<&'a str, bool>,
    awaited: BTreeSet<&'a str>,
}

impl<'a> Walk<'a> {
    pub(super) const fn new(engine: &'a Engine, now_ms: u64) -> Self {
        Self { engine, now_ms, down: BTreeMap::new(), awaited: BTreeSet::new() }
    }

    /// The known hosts, or the known check, that `parent` names.
    pub(super) fn members(&self, parent: &'a Parent) -> Vec<Node<'a>> {
        let Engine { hosts, checks, dependencies, .. } = self.engine;
        let names = match &parent.kind {
            ParentKind::Check(name) => {
                return checks.get(name).map(|_| Node::Check(name)).into_iter().collect();
            }
            ParentKind::Host(name) => vec![name],
            ParentKind::Labels(_) => {
                dependencies.members.get(&parent.key).into_iter().flatten().collect()
            }
        };
        let is_known = |name: &&_| hosts.get(*name).is_some_and(|host| host.has_tracker());
        names.into_iter().filter(is_known).map(Node::Host).collect()
    }

    /// The parents of `node`, except those that it is a part of itself.
    pub(super) fn parents_of(&self, node: Node<'_>) -> Vec<&'a Parent> {
        let Engine { hosts, checks, dependencies, .. } = self.engine;
        let parents = match node {
            Node::Host(name) => hosts.get(name).map(|host| &host.rules.depends_on),
            Node::Check(name) => checks.get(name).map(|check| &check.rule.depends_on),
        };
        let is_itself = |parent: &Parent| match (&parent.kind, node) {
            (ParentKind::Host(name), Node::Host(own)) => name == own,
            (ParentKind::Check(name), Node::Check(own)) => **name == *own,
            (ParentKind::Labels(_), Node::Host(own)) => {
                dependencies.members.get(&parent.key).is_some_and(|all| all.contains(own))
            }
            _ => false,
        };
        parents.into_iter().flat_map(|it| &*it.0).filter(|parent| !is_itself(parent)).collect()
    }

    fn has_alert(&self, node: Node<'_>) -> bool {
        let Engine { hosts, checks, .. } = self.engine;
        match node {
            Node::Host(name) => hosts.get(name).is_some_and(|host| host.has_absence_alert()),
            Node::Check(name) => {
                checks.get(name).is_some_and(|it| checks.has_alert(it, self.now_ms))
            }
        }
    }

    fn fails(&self, node: Node<'_>) -> bool {
        let Engine { hosts, checks, .. } = self.engine;
        match node {
            Node::Host(name) => hosts.get(name).is_some_and(|it| it.absent_since_ms().is_some()),
            Node::Check(name) => checks.get(name).is_some_and(|check| check.down.holds),
        }
    }

    /// Whether all of `parent` fails, with or without an alert.
    pub(super) fn is_failing(&self, parent: &'a Parent) -> bool {
        let members = self.members(parent);
        !members.is_empty() && members.iter().all(|node| self.fails(*node))
    }

    /// Whether a raised alert says that all of `parent` is down: its own, or one that holds its own back.
    pub(super) fn is_down(&mut self, parent: &'a Parent) -> bool {
        if let Some(known) = self.down.get(&*parent.key) {
            return *known;
        }
        self.down.insert(&parent.key, false);
        let members = self.members(parent);
        let is_down = !members.is_empty()
            && members.into_iter().all(|node| {
                self.has_alert(node)
                    || self.fails(node)
                        && self.parents_of(node).into_iter().any(|it| self.is_down(it))
            });
        self.down.insert(&parent.key, is_down);
        is_down
    }

    /// Whether `parent` was not seen working after `failed_ms`, and may yet turn out to be down.
    pub(super) fn is_awaited(&mut self, parent: &'a Parent, failed_ms: u64) -> bool {
        if !self.awaited.insert(&parent.key) {
            return false;
        }
        let Engine { hosts, checks, fleet, .. } = self.engine;
        let (after_ms, now_ms) = (failed_ms.saturating_add(CLOCK_MARGIN_MS), self.now_ms);
        let mut longest_ms = 0;
        let members = self.members(parent);
        for node in &members {
            let wait_ms = match *node {
                Node::Host(name) => (hosts.get(name).filter(|host| !host.is_seen_after(after_ms)))
                    .map(|host| host.absence_alert_within_ms()),
                Node::Check(name) => (checks
                    .get(name)
                    .filter(|it| !checks.is_seen(it, after_ms, now_ms)))
                .map(|it| {
                    if it.rule.enabled {
                        it.hold_ms().saturating_add(CHECK_RESULT_WAIT_MS)
                    } else {
                        0
                    }
                }),
            };
            let Some(wait_ms) = wait_ms else { return false };
            longest_ms = wait_ms.max(longest_ms);
        }
        let is_in_time =
            now_ms < failed_ms.max(fleet.listening_since_ms).saturating_add(longest_ms);
        members.into_iter().any(|node| {
            is_in_time || self.parents_of(node).into_iter().any(|it| self.is_awaited(it, failed_ms))
        })
    }
}
