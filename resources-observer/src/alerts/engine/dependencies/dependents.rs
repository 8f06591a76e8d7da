//! Extends the *note* of a parent's alert, which is its explanatory text, with the hosts and checks
//! that depend on that parent.
//!
//! A *parent* is what a rule names in `depends_on`. Its *members* are the single host or check that
//! it names, or all hosts with its labels.

use std::collections::{BTreeMap, BTreeSet};

use resources_model::alert_subject::AlertSubject;
use resources_model::contract::{Alert, AlertKind, AlertMessage, AlertState};
use resources_model::quantity::counted;

use super::graph::{Graph, MAX_DEPTH, Node, Walk};
use crate::alerts::engine::name_list::join_names;

/// The hosts and checks that depend directly on each parent, by the parent's key.
type Dependents<'a> = BTreeMap<&'a str, Vec<Node<'a>>>;

/// Adds the dependents to the note of each of the `alerts` that says that a parent is down.
pub(super) fn add_to_notes(graph: Graph<'_>, alerts: &mut [AlertMessage]) {
    let (mut walk, mut dependents) = (Walk::new(graph), None);
    let raised = alerts.iter_mut().filter(|message| message.state == AlertState::Raised);
    for AlertMessage { alert, note, .. } in raised {
        let subjects = subjects_of(graph, alert);
        let mut down_parents: Vec<&str> = Vec::new();
        for parent in graph.dependencies.parents.iter().filter(|_| !subjects.is_empty()) {
            let has_subject = graph.members(parent).iter().any(|node| subjects.contains(node));
            if has_subject && walk.is_down(parent) {
                down_parents.push(&parent.key);
            }
        }
        if down_parents.is_empty() {
            continue;
        }
        let dependents = dependents.get_or_insert_with(|| direct_dependents(graph));
        let mut found = descendants(graph, down_parents, dependents, &subjects);
        found.retain(|node| !subjects.contains(node) && *node != Node::Host(&alert.host));
        if !found.is_empty() {
            *note = Some(with_dependents(graph, note.as_deref(), &found).into());
        }
    }
}

/// The host or the checks that are down according to `alert`.
fn subjects_of<'a>(graph: Graph<'a>, alert: &'a Alert) -> Vec<Node<'a>> {
    match (alert.kind, AlertSubject::of(alert)) {
        (AlertKind::Silent | AlertKind::Stopped, _) => vec![Node::Host(&alert.host)],
        (_, AlertSubject::CutOff) => {
            let down = graph.checks.all().filter(|(_, check)| {
                check.runs_at(&alert.host) && graph.checks.has_alert(check, graph.now_ms)
            });
            down.map(|(name, _)| Node::Check(name)).collect()
        }
        (_, AlertSubject::Check(name)) => vec![Node::Check(name)],
        _ => Vec::new(),
    }
}

fn direct_dependents(graph: Graph<'_>) -> Dependents<'_> {
    let hosts = graph.hosts.iter().filter(|(_, host)| !host.is_removed());
    let checks = graph.checks.all().map(|(name, _)| Node::Check(name));
    let mut dependents = Dependents::new();
    for node in hosts.map(|(name, _)| Node::Host(name)).chain(checks) {
        for parent in graph.parents_of(node) {
            dependents.entry(&parent.key).or_default().push(node);
        }
    }
    dependents
}

/// The direct and indirect dependents of the parents whose keys are in `next`. Another parent
/// counts as down too if each of its members is a dependent that was already found, or one of the
/// `subjects` of the alert. The search then continues with that parent's dependents, for as
/// many levels as a parent suppresses.
fn descendants<'a: 'b, 'b>(
    graph: Graph<'a>,
    mut next: Vec<&'a str>,
    dependents: &Dependents<'a>,
    subjects: &[Node<'b>],
) -> BTreeSet<Node<'b>> {
    let (mut found, mut visited) = (BTreeSet::new(), BTreeSet::new());
    for _ in 0..MAX_DEPTH {
        if next.is_empty() {
            break;
        }
        found.extend(next.iter().filter_map(|key| dependents.get(key)).flatten().copied());
        visited.append(&mut next.drain(..).collect());
        for parent in graph.dependencies.parents.iter().filter(|it| !visited.contains(&*it.key)) {
            let members = graph.members(parent);
            let is_found = |node: &Node<'a>| found.contains(node) || subjects.contains(node);
            if !members.is_empty() && members.iter().all(is_found) {
                next.push(&parent.key);
            }
        }
    }
    found
}

/// Appends the dependents to `note`, as in `…; 2 hosts and 1 check depend on it: db, web, check
/// shop`.
fn with_dependents(graph: Graph<'_>, note: Option<&str>, found: &BTreeSet<Node<'_>>) -> String {
    let hosts = found.iter().filter(|node| matches!(node, Node::Host(_))).count();
    let counts = [(hosts, "host"), (found.len() - hosts, "check")].into_iter();
    let counts = counts.filter(|(count, _)| *count > 0);
    let counts = counts.map(|(count, it)| counted(count, it));
    let start = format!(
        "{}{} {} on it: ",
        note.map(|note| format!("{note}; ")).unwrap_or_default(),
        counts.collect::<Vec<_>>().join(" and "),
        if found.len() == 1 { "depends" } else { "depend" }
    );
    let names = found.iter().map(|node| match node {
        Node::Host(host) => graph.rules.title(host).to_owned(),
        Node::Check(name) => {
            format!("check {}", graph.checks.get(name).map_or(*name, |check| check.title(name)))
        }
    });
    let max_chars = AlertMessage::MAX_NOTE.saturating_sub(start.chars().count());
    start + &join_names(&names.collect::<Vec<_>>(), ", ", max_chars)
}
