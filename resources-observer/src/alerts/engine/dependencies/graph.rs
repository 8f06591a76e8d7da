//! Walks the graph of dependencies to tell whether a parent is down, or may turn out to be.
//!
//! A *parent* is what a rule names in `depends_on`. Its *members* are the single host or check that
//! it names, or all hosts with its labels.

use std::collections::{BTreeMap, BTreeSet};

use resources_model::contract::HostName;
use resources_rules::{Parent, ParentKind, Rules};

use super::Dependencies;
use crate::alerts::engine::checks::Checks;
use crate::alerts::engine::fleet::{Fleet, Outage};
use crate::alerts::engine::host::Suppressed;
use crate::alerts::engine::hosts::Hosts;
use crate::defaults::{
    CHAIN_RETURN_WAIT_MS, CHECK_RESULT_WAIT_MS, CLOCK_MARGIN_MS, DAY_MS, RECONNECT_WAIT_MS,
};

/// A host or a check. Either can be a parent or a dependent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in super::super) enum Node<'a> {
    Host(&'a HostName),
    Check(&'a str),
}

/// A read-only view of all hosts and checks, with their dependencies, at one moment.
#[derive(Debug, Clone, Copy)]
pub(in super::super) struct Graph<'a> {
    pub(super) dependencies: &'a Dependencies,
    pub(super) hosts: &'a Hosts,
    pub(in super::super) checks: &'a Checks,
    pub(in super::super) rules: &'a Rules,
    pub(in super::super) fleet: &'a Fleet,
    pub(in super::super) now_ms: u64,
}

impl<'a> Graph<'a> {
    /// The latest time at which any parent of `node` returned from an outage, or 0 if none had one.
    /// `None` while a parent may be the reason why `node` has been failing since `failed_ms`.
    pub(in super::super) fn parents_returned_ms(
        &self,
        node: Node<'_>,
        failed_ms: u64,
    ) -> Option<u64> {
        let mut walk = Walk::new(*self);
        let mut returned_ms = 0;
        for parent in self.parents_of(node) {
            if let Some(outage) = self.fleet.outages.get(&parent.key) {
                let suppresses_nothing = outage.lacks_alert && self.is_failing(parent);
                let ended_ms =
                    if suppresses_nothing { outage.earlier_end_ms } else { outage.ended_ms? };
                returned_ms = returned_ms.max(ended_ms);
            }
            if walk.is_down(parent) || walk.is_awaited(parent, failed_ms) {
                return None;
            }
        }
        Some(returned_ms)
    }

    /// Decides which alerts of the host `name` are suppressed by its parents. They stay suppressed
    /// for a while after the parents have returned, so that the host can reconnect.
    pub(in super::super) fn suppressed_alerts(&self, name: &HostName) -> Suppressed {
        let Some(host) = self.hosts.get(name) else { return Suppressed::default() };
        let is_suppressed = |failed_ms: u64| {
            let wait_ms = RECONNECT_WAIT_MS.max(host.offline_after_ms(0));
            self.parents_returned_ms(Node::Host(name), failed_ms).is_none_or(|returned_ms| {
                returned_ms > 0 && self.now_ms < returned_ms.saturating_add(wait_ms)
            })
        };
        Suppressed {
            absence: host.failed_ms(self.fleet, self.now_ms).is_some_and(is_suppressed),
            events: self.now_ms >= host.events_due_ms && is_suppressed(host.events_due_ms),
        }
    }

    /// The current outage of `parent`, or else its last one within a day.
    pub(super) fn latest_outage(&self, parent: &'a Parent) -> Option<Outage> {
        let now_ms = self.now_ms;
        let last = self.fleet.outages.get(&parent.key).copied();
        let earlier_end_ms = last.map_or(0, |it| it.ended_ms.unwrap_or(it.earlier_end_ms));
        let ongoing = |lacks_alert| Outage {
            alerted_ms: now_ms,
            ended_ms: None,
            lacks_alert,
            earlier_end_ms,
        };
        if Walk::new(*self).is_down(parent) {
            return Some(ongoing(false));
        }
        let is_failing = self.is_failing(parent);
        if is_failing && last.is_none_or(|it| it.lacks_alert || it.ended_ms.is_some()) {
            return Some(ongoing(true));
        }
        let last = last?;
        if last.ended_ms.is_some() {
            return (now_ms.saturating_sub(last.alerted_ms) < DAY_MS).then_some(last);
        }
        // In a chain, only the topmost parent has an alert, and the parents below it return later.
        // So a parent that is still failing counts as down for a while after that alert has ended.
        let continues = is_failing && now_ms < last.alerted_ms + CHAIN_RETURN_WAIT_MS;
        Some(Outage { ended_ms: (!continues).then_some(now_ms), ..last })
    }

    /// The known hosts, or the known check, that `parent` names.
    pub(super) fn members(&self, parent: &'a Parent) -> Vec<Node<'a>> {
        let Self { hosts, checks, dependencies, .. } = *self;
        let names = match &parent.kind {
            ParentKind::Check(name) => {
                return checks.get(name).map(|_| Node::Check(name)).into_iter().collect();
            }
            ParentKind::Host(name) => vec![name],
            ParentKind::Labels(_) => {
                dependencies.members.get(&parent.key).into_iter().flatten().collect()
            }
        };
        let is_known = |name: &&HostName| hosts.get(name).is_some_and(|host| host.has_tracker());
        names.into_iter().filter(is_known).map(Node::Host).collect()
    }

    /// The parents of `node`, except those of which it is itself a member.
    pub(super) fn parents_of(&self, node: Node<'_>) -> Vec<&'a Parent> {
        let Self { hosts, checks, dependencies, .. } = *self;
        let parents = match node {
            Node::Host(name) => hosts.get(name).map(|host| &host.rules.depends_on),
            Node::Check(name) => checks.get(name).map(|check| &check.rule.depends_on),
        };
        let is_itself = |parent: &Parent| match (&parent.kind, node) {
            (ParentKind::Host(name), Node::Host(itself)) => name == itself,
            (ParentKind::Check(name), Node::Check(itself)) => **name == *itself,
            (ParentKind::Labels(_), Node::Host(itself)) => {
                dependencies.members.get(&parent.key).is_some_and(|all| all.contains(itself))
            }
            _ => false,
        };
        parents.into_iter().flat_map(|it| &*it.0).filter(|parent| !is_itself(parent)).collect()
    }

    fn has_alert(&self, node: Node<'_>) -> bool {
        let Self { hosts, checks, .. } = *self;
        match node {
            Node::Host(name) => hosts.get(name).is_some_and(|host| host.has_absence_alert()),
            Node::Check(name) => {
                checks.get(name).is_some_and(|it| checks.has_alert(it, self.now_ms))
            }
        }
    }

    fn fails(&self, node: Node<'_>) -> bool {
        let Self { hosts, checks, .. } = *self;
        match node {
            Node::Host(name) => hosts.get(name).is_some_and(|it| it.absent_since_ms().is_some()),
            Node::Check(name) => checks.get(name).is_some_and(|check| check.down.is_met),
        }
    }

    /// Whether all members of `parent` are failing, with or without an alert.
    fn is_failing(&self, parent: &'a Parent) -> bool {
        let members = self.members(parent);
        !members.is_empty() && members.iter().all(|node| self.fails(*node))
    }

    /// The longest time that `node` may take to raise its alert, if it is down. `None` if it was
    /// seen working after `after_ms`.
    fn alert_delay_ms(&self, node: Node<'_>, after_ms: u64) -> Option<u64> {
        match node {
            Node::Host(name) => {
                let host = self.hosts.get(name).filter(|host| !host.is_seen_after(after_ms))?;
                Some(host.absence_alert_within_ms())
            }
            Node::Check(name) => {
                let check = self.checks.get(name)?;
                let delay_ms = check.hold_ms().saturating_add(CHECK_RESULT_WAIT_MS);
                let is_seen = self.checks.is_seen(check, after_ms, self.now_ms);
                (!is_seen).then_some(if check.rule.enabled { delay_ms } else { 0 })
            }
        }
    }
}

/// The most levels of parents that a [`Walk`] follows. A parent further up suppresses nothing.
pub(super) const MAX_DEPTH: usize = 32;

/// A recursive search through parents and their parents. It visits each parent once, so that it
/// terminates even if the dependencies have a cycle.
pub(super) struct Walk<'a> {
    graph: Graph<'a>,
    /// The results of [`is_down`](Self::is_down) so far, by the key of the parent.
    down: BTreeMap<&'a str, bool>,
    /// The parents that [`is_awaited`](Self::is_awaited) has visited.
    awaited: BTreeSet<&'a str>,
    /// How many levels above the first parent the search is.
    depth: usize,
}

impl<'a> Walk<'a> {
    pub(super) const fn new(graph: Graph<'a>) -> Self {
        Self { graph, down: BTreeMap::new(), awaited: BTreeSet::new(), depth: 0 }
    }

    /// Whether `test` is true for any parent of `node`.
    fn any_parent(&mut self, node: Node<'_>, test: impl Fn(&mut Self, &'a Parent) -> bool) -> bool {
        self.depth += 1;
        let is_found = self.depth < MAX_DEPTH
            && self.graph.parents_of(node).into_iter().any(|parent| test(self, parent));
        self.depth -= 1;
        is_found
    }

    /// Whether every member of `parent` has a raised alert, or is failing while one of its own
    /// parents is down.
    pub(super) fn is_down(&mut self, parent: &'a Parent) -> bool {
        if let Some(known) = self.down.get(&*parent.key) {
            return *known;
        }
        self.down.insert(&parent.key, false);
        let members = self.graph.members(parent);
        let is_down = !members.is_empty()
            && members.into_iter().all(|node| {
                self.graph.has_alert(node)
                    || self.graph.fails(node) && self.any_parent(node, Self::is_down)
            });
        self.down.insert(&parent.key, is_down);
        is_down
    }

    /// Whether `parent` was not seen working after `failed_ms`, and may yet turn out to be down.
    fn is_awaited(&mut self, parent: &'a Parent, failed_ms: u64) -> bool {
        if !self.awaited.insert(&parent.key) {
            return false;
        }
        let (graph, after_ms) = (self.graph, failed_ms.saturating_add(CLOCK_MARGIN_MS));
        let members = graph.members(parent);
        let mut longest_ms = 0;
        for node in &members {
            let Some(delay_ms) = graph.alert_delay_ms(*node, after_ms) else { return false };
            longest_ms = delay_ms.max(longest_ms);
        }
        let waiting_since_ms = failed_ms.max(graph.fleet.listening_since_ms);
        let is_in_time = graph.now_ms < waiting_since_ms.saturating_add(longest_ms);
        members.into_iter().any(|node| {
            is_in_time || self.any_parent(node, |walk, it| walk.is_awaited(it, failed_ms))
        })
    }
}
