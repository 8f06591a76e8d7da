//! Suppresses the alerts of hosts and checks while one of their parents is down, or may turn out to
//! be. A *parent* is a host, a check or a set of labelled hosts that a rule names in `depends_on`.
//!
//! A parent suppresses alerts without a time limit only while an alert says that it is down.
//! Otherwise its dependents wait for a limited time, and then raise their own alerts. So a cycle of
//! dependencies, or a parent that raises no alert, only delays alerts. `graph` makes these
//! decisions.

mod dependents;
mod graph;

use std::collections::{BTreeMap, BTreeSet};

use resources_model::contract::{HostName, Labels};
use resources_rules::{Parent, ParentKind, Rules};

pub(super) use self::graph::{Graph, Node};
use super::checks::Checks;
use super::hosts::Hosts;
use super::step::Step;
use crate::defaults::CHECK_RESULT_WAIT_MS;

/// The parents that the rules name in `depends_on`.
#[derive(Debug, Default)]
pub(super) struct Dependencies {
    parents: Vec<Parent>,
    /// The hosts of each parent that is defined by labels, by the parent's key.
    members: BTreeMap<Box<str>, BTreeSet<HostName>>,
    /// Whether `members` has been built from the labels of all hosts.
    is_indexed: bool,
    /// When these rules were first evaluated, or 0 before that.
    since_ms: u64,
    has_warned: bool,
}

impl Dependencies {
    pub(super) fn new(rules: &Rules) -> Self {
        Self { parents: rules.parents(), ..Self::default() }
    }

    /// Records the new `labels` of `host`.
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

    /// A view that tells whether parents are down at the time of `step`.
    pub(super) fn graph<'a>(
        &'a self,
        hosts: &'a Hosts,
        checks: &'a Checks,
        step: &'a Step<'_>,
    ) -> Graph<'a> {
        let (rules, fleet, now_ms) = (step.rules, &*step.fleet, step.now_ms);
        Graph { dependencies: self, hosts, checks, rules, fleet, now_ms }
    }

    /// Records in `Fleet::outages` which parents are down, and when the other parents returned from
    /// their last outage.
    pub(super) fn update_outages(&mut self, hosts: &Hosts, checks: &Checks, step: &mut Step<'_>) {
        if !std::mem::replace(&mut self.is_indexed, true) {
            self.since_ms = step.now_ms;
            if self.parents.iter().any(|it| matches!(it.kind, ParentKind::Labels(_))) {
                hosts.iter().for_each(|(name, host)| self.relabel(name, &host.labels()));
            }
        }
        let graph = self.graph(hosts, checks, step);
        let outage = |parent: &Parent| Some((parent.key.clone(), graph.latest_outage(parent)?));
        step.fleet.outages = self.parents.iter().filter_map(outage).collect();
    }

    /// If an alert says that a parent is down, adds the hosts and checks that depend on that parent
    /// to the alert's note. Only the step's alerts from the index `first_alert` on are changed.
    pub(super) fn add_dependents_to_notes(
        &self,
        hosts: &Hosts,
        checks: &Checks,
        first_alert: usize,
        step: &mut Step<'_>,
    ) {
        if !self.parents.is_empty() {
            let (rules, fleet, now_ms) = (step.rules, &*step.fleet, step.now_ms);
            let graph = Graph { dependencies: self, hosts, checks, rules, fleet, now_ms };
            dependents::add_to_notes(graph, &mut step.alerts[first_alert..]);
        }
    }

    /// A warning for each parent that does not exist, once for each version of the rules.
    pub(super) fn take_warnings(
        &mut self,
        hosts: &Hosts,
        checks: &Checks,
        step: &Step<'_>,
    ) -> Vec<String> {
        // Wait until each host has had time to send its labels, and each location its checks.
        let due_ms = self.since_ms.max(step.fleet.listening_since_ms) + CHECK_RESULT_WAIT_MS;
        if self.has_warned || step.now_ms < due_ms || !step.fleet.is_listening() {
            return Vec::new();
        }
        self.has_warned = true;
        let graph = self.graph(hosts, checks, step);
        let unknown = self.parents.iter().filter(|parent| graph.members(parent).is_empty());
        let warning = |Parent { kind, .. }: &Parent| {
            format!(
                "depends_on names {kind}, but none such sends, so it holds back no alert; correct \
                 the name"
            )
        };
        unknown.map(warning).collect()
    }
}
