//! Lists the dependents of a parent in the note of its alert.

use std::collections::{BTreeMap, BTreeSet};

use resources_core::contract::{Alert, AlertKind, AlertMessage, AlertState};
use resources_model::alert_subject::AlertSubject;

use super::Node;
use super::walk::Walk;
use crate::alerts::engine::Engine;
use crate::alerts::engine::checks::notes::listing;

/// The hosts and checks that depend on each parent, by its name.
type Dependents<'a> = BTreeMap<&'a str, Vec<Node<'a>>>;

impl Engine {
    /// Adds its dependents to each of `alerts` that says that a parent is down.
    pub(in crate::alerts::engine) fn list_dependents(
        &self,
        alerts: &mut [AlertMessage],
        now_ms: u64,
    ) {
        if self.dependencies.parents.is_empty() {
            return;
        }
        let (mut walk, mut dependents) = (Walk::new(self, now_ms), None);
        for AlertMessage { alert, note, .. } in
            alerts.iter_mut().filter(|it| it.state == AlertState::Raised)
        {
            let subjects = self.subjects_of(alert, now_ms);
            let has_subject =
                |walk: &Walk<'_>, it| walk.members(it).iter().any(|it| subjects.contains(it));
            let mut next: Vec<&str> = Vec::new();
            for parent in self.dependencies.parents.iter().filter(|_| !subjects.is_empty()) {
                if has_subject(&walk, parent) && walk.is_down(parent) {
                    next.push(&parent.key);
                }
            }
            if next.is_empty() {
                continue;
            }
            let dependents = dependents.get_or_insert_with(|| self.dependents(&walk));
            let mut found = self.descendants(next, dependents, &subjects, &walk);
            found.retain(|node| !subjects.contains(node) && *node != Node::Host(&alert.host));
            if !found.is_empty() {
                *note = Some(with_dependents(self, note.as_deref(), &found).into());
            }
        }
    }

    /// The host or the checks that `alert` calls down.
    fn subjects_of<'a>(&'a self, alert: &'a Alert, now_ms: u64) -> Vec<Node<'a>> {
        match (alert.kind, AlertSubject::of(alert)) {
            (AlertKind::Silent | AlertKind::Stopped, _) => vec![Node::Host(&alert.host)],
            (_, AlertSubject::CutOff) => {
                let down = self.checks.all().filter(|(_, check)| {
                    check.is_made_from(&alert.host) && self.checks.has_alert(check, now_ms)
                });
                down.map(|(name, _)| Node::Check(name)).collect()
            }
            (_, AlertSubject::Check(name)) => vec![Node::Check(name)],
            _ => Vec::new(),
        }
    }

    fn dependents<'a>(&'a self, walk: &Walk<'a>) -> Dependents<'a> {
        let hosts = self.hosts.iter().filter(|(_, host)| !host.is_removed());
        let checks = self.checks.all().map(|(name, _)| Node::Check(name));
        let mut dependents = Dependents::new();
        for node in hosts.map(|(name, _)| Node::Host(name)).chain(checks) {
            for parent in walk.parents_of(node) {
                dependents.entry(&parent.key).or_default().push(node);
            }
        }
        dependents
    }

    /// The dependents of the parents `next`, and of each parent that consists of those and of `subjects`.
    fn descendants<'a: 'b, 'b>(
        &'a self,
        mut next: Vec<&'a str>,
        dependents: &Dependents<'a>,
        subjects: &[Node<'b>],
        walk: &Walk<'a>,
    ) -> BTreeSet<Node<'b>> {
        let (mut found, mut visited) = (BTreeSet::new(), BTreeSet::new());
        while !next.is_empty() {
            found.extend(next.iter().filter_map(|name| dependents.get(name)).flatten().copied());
            visited.append(&mut next.drain(..).collect());
            for parent in self.dependencies.parents.iter().filter(|it| !visited.contains(&*it.key))
            {
                let members = walk.members(parent);
                let is_found = |node: &Node<'a>| found.contains(node) || subjects.contains(node);
                if !members.is_empty() && members.iter().all(is_found) {
                    next.push(&parent.key);
                }
            }
        }
        found
    }
}

/// `…; 2 hosts and 1 check depend on it: db, web, check shop`.
fn with_dependents(engine: &Engine, note: Option<&str>, found: &BTreeSet<Node<'_>>) -> String {
    let hosts = found.iter().filter(|node| matches!(node, Node::Host(_))).count();
    let counts = [(hosts, "host"), (found.len() - hosts, "check")].into_iter();
    let counts = counts.filter(|(count, _)| *count > 0);
    let counts =
        counts.map(|(count, it)| format!("{count} {it}{}", if count == 1 { "" } else { "s" }));
    let start = format!(
        "{}{} {} on it: ",
        note.map(|note| format!("{note}; ")).unwrap_or_default(),
        counts.collect::<Vec<_>>().join(" and "),
        if found.len() == 1 { "depends" } else { "depend" }
    );
    let names = found.iter().map(|node| match node {
        Node::Host(host) => engine.rules.title(host).to_owned(),
        Node::Check(name) => {
            format!("check {}", engine.checks.get(name).map_or(*name, |check| check.title(name)))
        }
    });
    let room = AlertMessage::MAX_NOTE.saturating_sub(start.chars().count());
    start + &listing(&names.collect::<Vec<_>>(), ", ", room)
}
