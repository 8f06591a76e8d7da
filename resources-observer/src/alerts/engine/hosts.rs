//! The table of all hosts: it passes each input to its host, gives every host its rules, and keeps
//! track of which hosts must be stored, and whose rules must be reported to the dashboard.

use std::collections::hash_map::Entry;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use resources_model::alert_subject::AlertOwner;
use resources_model::contract::{AlertMessage, EndReason, HostName, Labels, Removal};
use resources_model::forecast::DiskForecast;
use resources_rules::{Findings, HostRules, Membership, Rules};

use super::fleet::Fleet;
use super::host::{Arrival, Host, NewHour, Suppressed};
use super::old_samples::only_seems_old;
use super::sample::ReceivedSample;
use super::step::Step;
use crate::defaults::{MAX_HOSTS, RENAMED_RULES_MS};

#[derive(Debug, Default)]
pub(super) struct Hosts {
    /// The hosts are boxed to save memory: about a third of a hash table's slots are empty, and
    /// each would otherwise be as large as a `Host`.
    pub(super) by_name: HashMap<HostName, Box<Host>>,
    shared_rules: SharedRules,
    /// The hosts that changed since they were stored.
    changed: Vec<HostName>,
    /// Whether any host may have rules that were not reported to the dashboard.
    has_unreported: bool,
    /// Hosts with a new display name. They are reported first, as reporting all hosts of a large
    /// fleet takes a while.
    retitled: HashSet<HostName>,
    /// How many samples were dropped because the table was full.
    dropped: u64,
}

/// Who sent a current sample.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Source {
    /// The tracker process whose samples are being evaluated for this host.
    Tracker { has_new_labels: bool },
    /// Another tracker process under the same host name. Only its lists, such as containers, are
    /// used.
    OtherRun,
    /// A script that sends only custom metrics.
    Script,
}

/// The effect of a removal message.
#[derive(Debug, Clone, Copy)]
pub(super) enum Removed<'a> {
    Forgotten,
    Renamed { successor: &'a HostName },
}

/// The data for the report of one host's rules.
#[derive(Debug)]
pub(in crate::alerts) struct Reported {
    pub(in crate::alerts) host: HostName,
    pub(in crate::alerts) labels: Labels,
    pub(in crate::alerts) rules: Arc<HostRules>,
    pub(in crate::alerts) findings: Findings,
}

impl Hosts {
    /// Creates the table. Hosts from which a rule requires events are added at once, as they may
    /// have no tracker, and so no sample would ever add them.
    pub(super) fn new(rules: &Rules) -> Self {
        let mut hosts = Self { has_unreported: true, ..Self::default() };
        hosts.add_hosts_with_events(rules);
        hosts
    }

    fn add_hosts_with_events(&mut self, rules: &Rules) {
        for name in rules.hosts_with_events() {
            get_or_add(&mut self.by_name, name, rules, &mut self.shared_rules);
        }
    }

    pub(super) fn get(&self, name: &HostName) -> Option<&Host> {
        self.by_name.get(name).map(|host| &**host)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (&HostName, &Host)> {
        self.by_name.iter().map(|(name, host)| (name, &**host))
    }

    pub(super) fn values(&self) -> impl Iterator<Item = &Host> + Clone {
        self.by_name.values().map(|host| &**host)
    }

    /// The host `name`, which is added if it is new, and marked as changed. `None` if the table is
    /// full.
    pub(super) fn update(&mut self, name: &HostName, rules: &Rules) -> Option<&mut Host> {
        let host = get_or_add(&mut self.by_name, name, rules, &mut self.shared_rules)?;
        mark_changed(&mut self.changed, name, host);
        Some(host)
    }

    /// Applies `change` to every host, and marks them all as changed.
    pub(super) fn update_all(&mut self, mut change: impl FnMut(&mut Host)) {
        for (name, host) in &mut self.by_name {
            change(host);
            mark_changed(&mut self.changed, name, host);
        }
    }

    /// Gives every host its new rules, and marks them all to be reported again.
    pub(super) fn set_rules(&mut self, rules: &Rules, fleet: &Fleet) {
        self.shared_rules = SharedRules::default();
        for (name, host) in &mut self.by_name {
            if host.rules.display_name.as_ref() != rules.display_name(name) {
                self.retitled.insert(name.clone());
            }
            let table = fleet.name_in_rules(name, rules);
            host.set_rules(self.shared_rules.get(rules, table, &host.labels()));
            (host.due_ms, host.events_due_ms, host.is_reported) = (0, 0, false);
        }
        self.add_hosts_with_events(rules);
        self.has_unreported = true;
    }

    /// Passes `sample` to its host. Each metric of the rule `unusual` that enters a new hour is
    /// added to `new_hours`. Returns `None` if the sample is old or was dropped, and so says
    /// nothing about the present.
    pub(super) fn evaluate_sample(
        &mut self,
        sample: &ReceivedSample<'_>,
        new_hours: &mut Vec<NewHour>,
        step: &mut Step<'_>,
    ) -> Option<Source> {
        let ReceivedSample { analysis, lists, .. } = *sample;
        let (name, first_alert) = (&analysis.host, step.alerts.len());
        // Look the host up first, as this is the hot path. `get_or_add` clones the name, and that
        // atomic increment stalls the CPU until all earlier memory loads have finished.
        let host = match self.by_name.get_mut(name) {
            Some(known) => Some(&mut **known),
            None => get_or_add(&mut self.by_name, name, step.rules, &mut self.shared_rules),
        };
        let Some(host) = host else {
            self.dropped += u64::from(AlertOwner::of(name.as_str()) != AlertOwner::Checks);
            return None;
        };
        self.has_unreported |= !host.is_reported;

        let source = if analysis.has_only_custom_metrics() {
            mark_changed(&mut self.changed, name, host);
            host.evaluate_script_sample(sample, new_hours, &mut step.context(name));
            Source::Script
        } else {
            let arrival = host.receive(sample, step);
            if arrival == Arrival::Late && lists.is_empty() && !host.has_several_runs() {
                return None;
            }
            mark_changed(&mut self.changed, name, host);
            if matches!(arrival, Arrival::Late | Arrival::OtherRun { .. }) {
                host.record_other_lists(analysis, lists, arrival, step.now_ms);
                // An old sample does not show that the broker and the analyzer are up to date, as
                // newer samples may still be waiting behind it. So an old sample returns `None`.
                let is_new = arrival == Arrival::OtherRun { is_newest: true }
                    || (!step.fleet.pipeline.is_raised()
                        && only_seems_old(analysis, host, step.now_ms));
                return is_new.then_some(Source::OtherRun);
            }
            let has_new_labels = host.record_labels(analysis);
            if has_new_labels {
                let table = step.fleet.name_in_rules(name, step.rules);
                host.set_rules(self.shared_rules.get(step.rules, table, &analysis.labels));
            }
            host.evaluate_tracker_sample(sample, arrival, new_hours, step);
            Source::Tracker { has_new_labels }
        };

        self.has_unreported |= !host.is_reported;
        match source {
            Source::Script => host.plan_without_delay(step.fleet, step.now_ms),
            _ => host.plan(step.fleet, step.now_ms),
        }
        correct_end_reasons(host, &mut step.alerts[first_alert..]);
        Some(source)
    }

    /// Records that the host `name` sent `event` at `sent_ms`. Returns whether a rule waits for
    /// this event from this host.
    pub(super) fn receive_event(
        &mut self,
        name: &HostName,
        event: &str,
        sent_ms: u64,
        step: &mut Step<'_>,
    ) -> bool {
        let host = self.by_name.get_mut(name).filter(|host| host.expects_event(event));
        let Some(host) = host else { return false };
        let (fleet, context) = &mut step.fleet_and_context(name);
        host.receive_event(event, sent_ms, fleet, context);
        mark_changed(&mut self.changed, name, host);
        true
    }

    /// Passes each host its part of `forecasts`.
    pub(super) fn evaluate_forecasts(&mut self, forecasts: &[DiskForecast], step: &mut Step<'_>) {
        let first_alert = step.alerts.len();
        for (name, host) in &mut self.by_name {
            let its: Vec<_> = forecasts.iter().filter(|it| it.host == *name).collect();
            let before = step.alerts.len();
            if host.evaluate_forecasts(&its, &mut step.context(name)) || step.alerts.len() > before
            {
                mark_changed(&mut self.changed, name, host);
            }
        }
        step.alerts[first_alert..].sort_by(|one, other| one.host.cmp(&other.host));
    }

    /// The hosts that have something to do at `now_ms`, each with whether it has *parents*: hosts
    /// or checks that it depends on.
    ///
    /// Hosts with parents come last and in the order of their names, as the alert of one may
    /// suppress that of the next.
    pub(super) fn due(&self, now_ms: u64) -> Vec<(HostName, bool)> {
        let due = self.iter().filter(|(_, host)| now_ms >= host.due_ms);
        let mut due: Vec<_> =
            due.map(|(name, host)| (name.clone(), !host.rules.depends_on.is_empty())).collect();
        due.sort_unstable_by(|one, other| match (one.1, other.1) {
            (true, true) => one.0.cmp(&other.0),
            (one, other) => one.cmp(&other),
        });
        due
    }

    /// Evaluates the time-based rules of a host that is [`due`](Self::due), or forgets the host
    /// after a long absence.
    pub(super) fn tick(&mut self, name: HostName, suppressed: Suppressed, step: &mut Step<'_>) {
        let Some(host) = self.by_name.get_mut(&name) else { return };
        let first_alert = step.alerts.len();
        let has_changed = if suppressed.absence || !host.is_forgotten(step.fleet, step.now_ms) {
            let (fleet, context) = &mut step.fleet_and_context(&name);
            host.tick(suppressed, fleet, context)
        } else if !host.rules.paused && step.rules.hosts_with_events().any(|named| *named == name) {
            host.forget_tracker();
            true
        } else {
            self.by_name.remove(&name);
            self.changed.push(name);
            return;
        };
        correct_end_reasons(host, &mut step.alerts[first_alert..]);
        if has_changed || step.alerts.len() > first_alert {
            mark_changed(&mut self.changed, &name, host);
        }
    }

    /// Clears the alerts of a removed host, or moves those of a renamed host to its new name.
    /// Returns `None` if the removal is a duplicate, or if the host has sent samples since.
    pub(super) fn remove<'a>(
        &mut self,
        removal: &'a Removal,
        step: &mut Step<'_>,
    ) -> Option<Removed<'a>> {
        let (name, until_ms, rules) = (&removal.host, removal.until_ms(step.now_ms), step.rules);
        let host = get_or_add(&mut self.by_name, name, rules, &mut self.shared_rules)?;
        if host.is_newer_than(until_ms) || host.was_removed_at(until_ms) {
            return None;
        }
        let rules_without_labels = self.shared_rules.get(rules, name, &Labels::default());
        let mut former = host.remove(until_ms, rules_without_labels, step.now_ms);
        mark_changed(&mut self.changed, name, host);

        if let Some(successor) = &removal.successor
            && let Some(host) = self.update(successor, rules)
        {
            host.inherit(former, until_ms, &mut step.context(successor));
            step.fleet.former_names.insert(successor.clone(), (name.clone(), step.now_ms));
            self.look_up_rules(successor, step);
            return Some(Removed::Renamed { successor });
        }
        former.end(EndReason::HostRemoved, &mut step.context(name));
        Some(Removed::Forgotten)
    }

    /// Stops using the rules of a host's former name once its table in the rules file has been
    /// renamed too, or after [`RENAMED_RULES_MS`].
    pub(super) fn forget_former_names(&mut self, step: &mut Step<'_>) {
        let fleet = &*step.fleet;
        let is_done = |(name, (_, renamed_ms)): &(&HostName, &(HostName, u64))| {
            fleet.name_in_rules(name, step.rules) == *name
                || step.now_ms.abs_diff(*renamed_ms) >= RENAMED_RULES_MS
        };
        let done: Vec<HostName> =
            fleet.former_names.iter().filter(is_done).map(|(name, _)| name.clone()).collect();
        for name in done {
            step.fleet.former_names.remove(&name);
            self.look_up_rules(&name, step);
        }
    }

    fn look_up_rules(&mut self, name: &HostName, step: &Step<'_>) {
        let Some(host) = self.by_name.get_mut(name) else { return };
        let table = step.fleet.name_in_rules(name, step.rules);
        host.set_rules(self.shared_rules.get(step.rules, table, &host.labels()));
        (host.due_ms, host.events_due_ms, host.is_reported) = (0, 0, false);
        self.has_unreported = true;
        mark_changed(&mut self.changed, name, host);
    }

    /// At most `max` hosts whose rules the dashboard does not know. They then count as reported.
    pub(super) fn take_unreported(&mut self, max: usize) -> Vec<Reported> {
        let mut taken = Vec::new();
        if self.has_unreported {
            let urgent = std::mem::take(&mut self.retitled);
            let hosts = self.by_name.iter_mut().filter(|(name, host)| {
                !host.is_reported && (urgent.is_empty() || urgent.contains(*name))
            });
            for (name, host) in hosts.filter(|(_, host)| !host.is_removed()).take(max) {
                host.is_reported = true;
                let (rules, findings) = (Arc::clone(&host.rules), host.findings());
                taken.push(Reported { host: name.clone(), labels: host.labels(), rules, findings });
            }
            self.has_unreported = taken.len() == max || !urgent.is_empty();
        }
        taken
    }

    pub(super) fn take_dropped(&mut self) -> u64 {
        std::mem::take(&mut self.dropped)
    }

    /// Each host that changed since [`stored`](Self::stored) was called, with `None` for one that
    /// was forgotten.
    pub(super) fn to_store(&self) -> impl Iterator<Item = (&HostName, Option<&Host>)> {
        self.changed.iter().map(|name| (name, self.get(name)))
    }

    /// Marks all changes as stored.
    pub(super) fn stored(&mut self) {
        for name in self.changed.drain(..) {
            if let Some(host) = self.by_name.get_mut(&name) {
                host.changed = false;
            }
        }
    }

    /// Adds a stored `host`. Its rules are not stored, so they are looked up again.
    pub(super) fn restore(
        &mut self,
        name: HostName,
        mut host: Box<Host>,
        rules: &Rules,
        fleet: &Fleet,
    ) {
        host.rules =
            self.shared_rules.get(rules, fleet.name_in_rules(&name, rules), &host.labels());
        self.by_name.insert(name, host);
    }
}

/// One copy of the rules for all hosts that are in the same groups.
#[derive(Debug, Default)]
struct SharedRules(HashMap<Membership, Arc<HostRules>>);

impl SharedRules {
    fn get(&mut self, rules: &Rules, host: &HostName, labels: &Labels) -> Arc<HostRules> {
        let membership = rules.membership(host, labels);
        let resolve = || Arc::new(rules.for_host(host, labels));
        if membership.has_host_table {
            return resolve();
        }
        Arc::clone(self.0.entry(membership).or_insert_with(resolve))
    }
}

/// The host `name`, which is added if it is new. `None` if the table is full.
fn get_or_add<'a>(
    hosts: &'a mut HashMap<HostName, Box<Host>>,
    name: &HostName,
    rules: &Rules,
    shared_rules: &mut SharedRules,
) -> Option<&'a mut Host> {
    // No host may have the reserved name of checks, as their state is stored under it.
    let may_add = hosts.len() < MAX_HOSTS && AlertOwner::of(name.as_str()) != AlertOwner::Checks;
    match hosts.entry(name.clone()) {
        Entry::Occupied(known) => Some(known.into_mut()),
        Entry::Vacant(vacant) if may_add => {
            let rules = shared_rules.get(rules, name, &Labels::default());
            Some(vacant.insert(Box::new(Host::new(rules))))
        }
        Entry::Vacant(_) => None,
    }
}

fn mark_changed(changed: &mut Vec<HostName>, name: &HostName, host: &mut Host) {
    if !std::mem::replace(&mut host.changed, true) {
        changed.push(name.clone());
    }
}

/// Labels select rules, so while the labels of `host` are unknown, a rule may only seem to be
/// disabled. The alerts that end in that time get the reason `Forgotten` instead of `RuleRemoved`.
fn correct_end_reasons(host: &Host, alerts: &mut [AlertMessage]) {
    for alert in alerts.iter_mut().filter(|_| host.awaits_labels) {
        if alert.reason == Some(EndReason::RuleRemoved) {
            alert.reason = Some(EndReason::Forgotten);
        }
    }
}
