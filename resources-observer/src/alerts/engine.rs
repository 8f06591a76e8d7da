//! Decides which alerts follow from analyses and the time. It reads no clock and does no I/O.

mod checks;
mod dependencies;
mod events;
mod filling;
mod fleet;
mod host;
mod jobs;
mod limits;
mod lists;
mod node;
mod outage;
mod outdated;
mod outlook;
mod pipeline;
mod problems;
mod removal;
mod resource;
mod sending;
mod shares;
mod survey;
mod ticks;
mod unreadable;
mod unusual;

use std::collections::hash_map::Entry;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use resources_core::contract::{
    Alert, AlertKind, AlertMessage, Analysis, AnalysisMessage, EndReason, HostName, Labels, List,
    is_in_seconds,
};
use resources_model::alert_subject::{AlertOwner, AlertSubject, checks_host, hub_host};
use resources_rules::alert_slot::{Context, RaisedAlert};

use self::checks::Checks;
use self::dependencies::Dependencies;
use self::fleet::Fleet;
use self::host::{Arrival, Host};
use self::jobs::Jobs;
pub(super) use self::outdated::LaterMessages;
use self::sending::Sending;
pub(super) use self::unusual::{Bands, NewHour};
use resources_rules::{Findings, HostRules, Membership, Rules};

use crate::defaults::MAX_HOSTS;

/// Most new hours that wait to be stored; further ones are dropped.
const MAX_NEW_HOURS: usize = 10 * MAX_HOSTS;

/// The rules of hosts in the same groups.
type SharedRules = HashMap<Membership, Arc<HostRules>>;

/// What the report of one host is made of.
#[derive(Debug)]
pub(super) struct Reported {
    pub(super) host: HostName,
    pub(super) labels: Labels,
    pub(super) rules: Arc<HostRules>,
    pub(super) findings: Findings,
}

/// Judges every host by the rules.
///
/// Samples may come twice or late: only one that is newer than all before it of its host is judged.
/// For one host, resource and kind, raised and cleared alerts strictly alternate. The open alerts of a
/// renamed host are cleared under its new name.
#[derive(Debug)]
pub struct Engine {
    rules: Rules,
    shared_rules: SharedRules,
    /// Boxed, as a third of the table is empty.
    hosts: HashMap<HostName, Box<Host>>,
    /// Hosts that changed since they were stored.
    changed: Vec<HostName>,
    /// Hours that began since the state was stored.
    hours: Vec<NewHour>,
    /// The former and the new name of each host that was renamed since then.
    pub(super) renames: Vec<(HostName, HostName)>,
    /// 0 unless somebody stores them.
    max_hours: usize,
    /// Whether a host may have rules that the page does not know.
    has_unreported: bool,
    /// Hosts with another display name. They are reported first, as a large fleet takes a while.
    retitled: HashSet<HostName>,
    fleet: Fleet,
    pipeline: HostName,
    checks: Checks,
    pub(super) jobs: Jobs,
    /// The host of alerts about checks, and its rules for quiet hours and flapping.
    checks_host: HostName,
    checks_rules: HostRules,
    dependencies: Dependencies,
    /// Analyses of hosts that found no room.
    dropped: u64,
}

impl Engine {
    /// An engine that has received nothing yet.
    #[must_use]
    pub fn new(rules: Rules) -> Self {
        let (mut hosts, mut shared_rules) = (HashMap::new(), HashMap::new());
        for name in rules.hosts_with_events() {
            host_of(&mut hosts, name, &rules, &mut shared_rules);
        }
        let checks_host = checks_host();
        Self {
            checks: Checks::default(),
            jobs: Jobs::default(),
            checks_rules: rules.for_host(&checks_host, &Labels::default()),
            checks_host,
            dependencies: Dependencies::new(&rules),
            rules,
            shared_rules,
            hosts,
            changed: Vec::new(),
            hours: Vec::new(),
            renames: Vec::new(),
            max_hours: 0,
            has_unreported: true,
            retitled: HashSet::new(),
            fleet: Fleet::default(),
            pipeline: hub_host(),
            dropped: 0,
        }
    }

    /// Judges by `rules` from now on. Holds and alerts stay; the alert of a rule that is gone is
    /// cleared when its host is judged next.
    pub(super) fn set_rules(&mut self, rules: Rules) {
        (self.rules, self.shared_rules) = (rules, SharedRules::new());
        for (name, host) in &mut self.hosts {
            if host.rules.display_name.as_ref() != self.rules.display_name(name) {
                self.retitled.insert(name.clone());
            }
            let table = self.fleet.name_in_rules(name, &self.rules);
            host.set_rules(rules_of(&self.rules, &mut self.shared_rules, table, &host.labels()));
            (host.due_ms, host.events_due_ms) = (0, 0);
        }
        for name in self.rules.hosts_with_events() {
            host_of(&mut self.hosts, name, &self.rules, &mut self.shared_rules);
        }
        self.checks.set_rules(&self.rules);
        self.checks_rules = self.rules.for_host(&self.checks_host, &Labels::default());
        self.dependencies = Dependencies::new(&self.rules);
        self.report_all();
    }

    /// Judges an analysis received at `now_ms` (milliseconds since the Unix epoch), and adds the
    /// alerts that follow to `alerts`.
    pub fn observe(&mut self, analysis: &Analysis, now_ms: u64, alerts: &mut Vec<Alert>) {
        self.observe_with_lists(analysis, &[], now_ms, alerts);
    }

    /// Like [`observe`](Self::observe), with the lists of the analysis from [`List::all_of_body`].
    pub fn observe_with_lists(
        &mut self,
        analysis: &Analysis,
        lists: &[List],
        now_ms: u64,
        alerts: &mut Vec<Alert>,
    ) {
        without_reasons(alerts, |messages| {
            self.judge_sample(analysis, lists, Sending::default(), now_ms, messages);
        });
    }

    /// Like [`observe`](Self::observe), for all samples of a message, with their lists.
    pub fn observe_message(
        &mut self,
        message: AnalysisMessage,
        now_ms: u64,
        alerts: &mut Vec<Alert>,
    ) {
        without_reasons(alerts, |messages| self.judge_message(message, now_ms, messages));
    }

    /// The same with the reasons and notes of the alerts.
    pub(super) fn judge_message(
        &mut self,
        message: AnalysisMessage,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) {
        let (earlier, newest_ms) = (message.earlier.len(), message.newest.analysis.timestamp_ms);
        for (at, mut sample) in message.into_samples().enumerate() {
            let mut sending = Sending::take_from(&mut sample, at < earlier, newest_ms);
            sending.was_evaluated = self.was_evaluated(&sample.analysis);
            // No rule can judge the load of the machine around a container: the cores are those of
            // the container.
            sample.analysis.load_average.take_if(|_| sample.coverage.shared_load);
            unreadable::add_lists(&mut sample);
            self.judge_sample(&sample.analysis, &sample.lists, sending, now_ms, alerts);
        }
    }

    fn judge_sample(
        &mut self,
        analysis: &Analysis,
        lists: &[List],
        sending: Sending,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) {
        let (name, first) = (&analysis.host, alerts.len());
        // `host_of` clones the name, and its atomic count makes the CPU wait for all loads before it.
        let host = match self.hosts.get_mut(name) {
            None => host_of(&mut self.hosts, name, &self.rules, &mut self.shared_rules),
            known => known,
        };
        let Some(host) = host else {
            self.dropped += u64::from(AlertOwner::of(name.as_str()) != AlertOwner::Checks);
            return;
        };
        self.has_unreported |= !host.is_reported;
        self.hours.truncate(self.max_hours);
        if analysis.has_only_figures() {
            mark_changed(&mut self.changed, name, host);
            let context = &mut Context { host: name, now_ms, alerts };
            host.judge_figures(analysis, lists, sending, &mut self.hours, context);
            self.has_unreported |= !host.is_reported;
            host.plan(&self.fleet, now_ms);
            doubt_removed_rules(host, &mut alerts[first..]);
            if sending.was_evaluated {
                return;
            }
            // Where only scripts send, nothing else shows that the pipeline works.
            if self.fleet.received_ms == 0 {
                self.clear_pipeline(EndReason::Recovered, now_ms, alerts);
            }
            return self.judge_list_of_checks(analysis, lists, sending, now_ms, alerts);
        }
        let arrival = host.receive(
            analysis,
            sending,
            &self.fleet,
            &mut Context { host: name, now_ms, alerts },
        );
        if arrival == Arrival::Late && lists.is_empty() && !host.has_several_runs() {
            return;
        }
        mark_changed(&mut self.changed, name, host);
        match arrival {
            Arrival::Late | Arrival::OtherRun { .. } => {
                host.take_other_lists(analysis, lists, arrival, now_ms);
                // A backlog says nothing about now: newer samples may be held up behind it.
                if arrival != (Arrival::OtherRun { is_newest: true }) {
                    return;
                }
            }
            _ => {
                host.awaits_labels &= analysis.system.is_none();
                if analysis.system.is_some() && host.relabel(&analysis.labels) {
                    let (rules, shared) = (&self.rules, &mut self.shared_rules);
                    let table = self.fleet.name_in_rules(name, rules);
                    host.set_rules(rules_of(rules, shared, table, &analysis.labels));
                    self.dependencies.relabel(name, &analysis.labels);
                    self.has_unreported = true;
                }
                let context = &mut Context { host: name, now_ms, alerts };
                let (fleet, hours) = (&mut self.fleet, &mut self.hours);
                host.judge(analysis, lists, (arrival, sending), fleet, hours, context);
                self.has_unreported |= !host.is_reported;
                host.plan(&self.fleet, now_ms);
                doubt_removed_rules(host, &mut alerts[first..]);
            }
        }
        if sending.was_evaluated {
            self.fleet.received_ms = self.fleet.received_ms.max(now_ms);
            return;
        }
        self.pipeline_works(now_ms, alerts);
        if !matches!(arrival, Arrival::OtherRun { .. }) {
            self.judge_list_of_checks(analysis, lists, sending, now_ms, alerts);
        }
    }

    /// Notes that the link to the broker is up or not.
    pub fn link(&mut self, is_up: bool, now_ms: u64) {
        if !is_up {
            self.fleet.link_down_ms.get_or_insert(now_ms);
        } else if self.fleet.link_down_ms.take().is_some() {
            self.fleet.listening_since_ms = now_ms;
        }
    }

    /// Notes that `host` sent the event `name` at `sent_ms`. Returns whether it had to.
    pub(super) fn receive_event(
        &mut self,
        host: &HostName,
        name: &str,
        sent_ms: u64,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) -> bool {
        let known = self.hosts.get_mut(host).filter(|known| {
            known.rules.events.contains_key(name) || known.events.is_inherited(name)
        });
        let Some(known) = known else { return false };
        known.receive_event(name, sent_ms, &self.fleet, &mut Context { host, now_ms, alerts });
        mark_changed(&mut self.changed, host, known);
        true
    }

    /// Notes that the link for events is up or not.
    pub(super) fn events_link(&mut self, is_up: bool, now_ms: u64) {
        self.fleet.events_up_ms = self.fleet.events_up_ms.or(Some(now_ms)).filter(|_| is_up);
    }

    /// Judges what changes with time alone; to be called about once a second.
    pub fn tick(&mut self, now_ms: u64, alerts: &mut Vec<Alert>) {
        without_reasons(alerts, |messages| self.judge_time(now_ms, messages));
    }

    /// Takes a reading of a real clock, which may jump. From now on a jump forgets nothing.
    pub(super) fn follow_clock(&mut self, now_ms: u64) {
        self.fleet.steady.follow(now_ms);
    }

    /// The latest time that may decide what is old.
    pub(super) fn steady_ms(&self) -> u64 {
        self.fleet.steady.limit(u64::MAX)
    }

    /// For how long this program was away, if it was until `now_ms`.
    pub(super) fn absence_ms(&self, now_ms: u64) -> Option<u64> {
        self.fleet.absence_ms(now_ms)
    }

    /// Like [`tick`](Self::tick), with the reasons and notes of the alerts.
    pub(super) fn judge_time(&mut self, now_ms: u64, alerts: &mut Vec<AlertMessage>) {
        if now_ms < self.fleet.ticked_ms {
            self.clock_set_back(now_ms);
        }
        self.judge_pipeline(now_ms, alerts);
        self.drop_former_rules(now_ms);
        self.follow_parents(now_ms);
        let first = alerts.len();
        self.tick_hosts(now_ms, alerts);
        // The table has no order, and the same input gives the same output.
        alerts[first..].sort_by(|one, other| one.host.cmp(&other.host));
        self.judge_checks(None, now_ms, alerts);
        self.list_dependents(&mut alerts[first..], now_ms);
        self.judge_jobs(now_ms, alerts);
    }

    /// Our clock was set back to `now_ms`: nothing was received later.
    fn clock_set_back(&mut self, now_ms: u64) {
        let by_ms = self.fleet.ticked_ms - now_ms;
        self.fleet.clock_set_back(now_ms);
        self.checks.clock_set_back(by_ms, now_ms);
        for (name, host) in &mut self.hosts {
            host.clock_set_back(by_ms, now_ms);
            mark_changed(&mut self.changed, name, host);
        }
    }

    /// Takes over `alert`, which an earlier engine raised whose state is lost, and clears it like
    /// one of its own. An alert that no engine raised is skipped.
    pub(super) fn adopt(&mut self, alert: &AlertMessage, now_ms: u64) {
        let Some(raised) = RaisedAlert::read(alert, now_ms) else { return };
        let raised = raised.with_progress(alert.progress(), now_ms);
        if AlertSubject::of(alert) == AlertSubject::HubPings {
            return self.fleet.pings.adopt(raised);
        }
        let Some(raised) = self.jobs.adopt(alert, raised) else { return };
        if alert.host == self.pipeline && alert.kind != AlertKind::Pipeline {
            return;
        }
        self.fleet.adopted_ms = self.fleet.adopted_ms.max(raised.message_ms);
        if alert.host == self.pipeline {
            self.fleet.pipeline.adopt(raised);
            self.fleet.is_pipeline_published = true;
            return;
        }
        let name = &alert.host;
        if AlertOwner::of(name.as_str()) == AlertOwner::Checks {
            return self.checks.adopt(alert, raised, &self.rules, now_ms);
        }
        if let Some(host) = host_of(&mut self.hosts, name, &self.rules, &mut self.shared_rules) {
            if alert.resource.as_deref() == Some(AlertMessage::CUT_OFF) {
                host.received_ms = now_ms;
                self.checks.adopt(alert, raised, &self.rules, now_ms);
            } else {
                host.adopt(alert, raised, now_ms);
            }
            host.awaits_labels = self.rules.depend_on_labels();
            mark_changed(&mut self.changed, name, host);
        }
    }

    /// When the newest message of the alerts taken over was made, in milliseconds since the Unix
    /// epoch; 0 without any. Older samples do not say whether they are over.
    pub(super) const fn adopted_ms(&self) -> u64 {
        self.fleet.adopted_ms
    }

    /// Alerts whose last message is older are not known, and will never be cleared.
    pub(super) const fn known_since_ms(&self) -> u64 {
        // A stored time may be of an alert in seconds, which readers of a report would reject.
        if is_in_seconds(self.fleet.known_since_ms) { 0 } else { self.fleet.known_since_ms }
    }

    pub(super) const fn set_known_since_ms(&mut self, since_ms: u64) {
        self.fleet.known_since_ms = since_ms;
    }

    /// At most `most` hosts whose rules the page does not know, which count as reported from now on.
    pub(super) fn take_unreported(&mut self, most: usize) -> Vec<Reported> {
        let mut taken = Vec::new();
        if self.has_unreported {
            let first = std::mem::take(&mut self.retitled);
            let hosts = self.hosts.iter_mut().filter(|(name, host)| {
                !host.is_reported && (first.is_empty() || first.contains(*name))
            });
            for (name, host) in hosts.filter(|(_, host)| !host.is_removed()).take(most) {
                host.is_reported = true;
                let (rules, findings) = (Arc::clone(&host.rules), host.findings());
                taken.push(Reported { host: name.clone(), labels: host.labels(), rules, findings });
            }
            self.has_unreported = taken.len() == most || !first.is_empty();
        }
        taken
    }

    /// Has the rules of all hosts reported again.
    pub(super) fn report_all(&mut self) {
        self.hosts.values_mut().for_each(|host| host.is_reported = false);
        self.has_unreported = true;
    }

    /// The hours that began since [`stored`](Self::stored) was called.
    pub(super) fn new_hours(&self) -> &[NewHour] {
        &self.hours
    }

    /// Keeps the hours that begin from now on, until they are stored.
    pub(super) const fn keep_new_hours(&mut self) {
        self.max_hours = MAX_NEW_HOURS;
    }

    /// Takes the usual range of the figure of each of the [`new_hours`](Self::new_hours).
    pub(super) fn set_bands(&mut self, bands: Vec<Bands>) {
        for (NewHour { host, figure, .. }, band) in self.hours.iter().zip(bands) {
            if let Some(host) = self.hosts.get_mut(host) {
                host.unusual.set_band(figure, band);
            }
        }
    }

    /// The labels of `host`, if it has any.
    pub(super) fn labels_of(&self, host: &HostName) -> Option<Labels> {
        Some(self.hosts.get(host)?.labels()).filter(|labels| !labels.is_empty())
    }

    /// Gives `alert` the display name of its host. That of a check has the check's already.
    pub(super) fn add_display_name(&self, alert: &mut AlertMessage) {
        if AlertOwner::of(alert.host.as_str()) == AlertOwner::Host {
            alert.display_name = self.rules.display_name(&alert.host).cloned();
        }
    }

    /// Marks `alert` if a pause of its host has ended it.
    pub(super) fn add_pause(&self, alert: &mut AlertMessage) {
        if alert.reason == Some(EndReason::RuleRemoved)
            && self.hosts.get(&alert.host).is_some_and(|host| host.rules.paused)
        {
            alert.progress.get_or_insert_default().paused = true;
        }
    }

    /// Hosts judged.
    #[must_use]
    pub fn host_count(&self) -> usize {
        self.hosts.values().filter(|host| !host.is_removed()).count()
    }

    /// How many analyses were dropped since the last call, because their host found no room.
    pub fn take_dropped(&mut self) -> u64 {
        std::mem::take(&mut self.dropped)
    }

    /// The former name of [`take_dropped`](Self::take_dropped).
    #[doc(hidden)]
    #[deprecated(note = "use `take_dropped`")]
    pub fn take_left_out(&mut self) -> u64 {
        self.take_dropped()
    }

    /// The state of the fleet, to be stored.
    pub(super) const fn stored_fleet(&self) -> &Fleet {
        &self.fleet
    }

    /// The state of each host that changed since [`stored`](Self::stored) was called; `None` for one
    /// that was forgotten.
    pub(super) fn stored_hosts(&self) -> impl Iterator<Item = (&HostName, Option<&Host>)> {
        self.changed.iter().map(|name| (name, self.hosts.get(name).map(|host| &**host)))
    }

    /// Everything that changed is stored.
    pub(super) fn stored(&mut self) {
        self.renames.clear();
        self.jobs.stored();
        (self.hours, self.checks.changed) = (Vec::new(), false);
        for name in self.changed.drain(..) {
            if let Some(host) = self.hosts.get_mut(&name) {
                host.changed = false;
            }
        }
    }

    /// Takes the state of the fleet from the store.
    pub(super) fn restore_fleet(&mut self, fleet: Fleet) {
        self.fleet = fleet;
        // The link of this process is another one.
        self.fleet.link_down_ms = None;
    }

    /// Takes the state of one host from the store.
    pub(super) fn restore_host(&mut self, name: HostName, mut host: Box<Host>) {
        let table = self.fleet.name_in_rules(&name, &self.rules);
        host.rules = rules_of(&self.rules, &mut self.shared_rules, table, &host.labels());
        self.hosts.insert(name, host);
    }
}

/// Adds the alerts that `judge` gives to `alerts`.
fn without_reasons(alerts: &mut Vec<Alert>, judge: impl FnOnce(&mut Vec<AlertMessage>)) {
    let mut messages = Vec::new();
    judge(&mut messages);
    alerts.extend(
        messages.into_iter().filter(|message| !message.is_update).map(|message| message.alert),
    );
}

/// A rule may only seem to be off while the labels of its host are not known.
fn doubt_removed_rules(host: &Host, alerts: &mut [AlertMessage]) {
    for alert in alerts.iter_mut().filter(|_| host.awaits_labels) {
        if alert.reason == Some(EndReason::RuleRemoved) {
            alert.reason = Some(EndReason::Forgotten);
        }
    }
}

fn mark_changed(changed: &mut Vec<HostName>, name: &HostName, host: &mut Host) {
    if !std::mem::replace(&mut host.changed, true) {
        changed.push(name.clone());
    }
}

/// The state of a host, which is new when the host is not known; `None` when there is no room.
fn host_of<'a>(
    hosts: &'a mut HashMap<HostName, Box<Host>>,
    name: &HostName,
    rules: &Rules,
    shared: &mut SharedRules,
) -> Option<&'a mut Box<Host>> {
    // The state of checks is stored under that name.
    let has_room = hosts.len() < MAX_HOSTS && AlertOwner::of(name.as_str()) != AlertOwner::Checks;
    match hosts.entry(name.clone()) {
        Entry::Occupied(known) => Some(known.into_mut()),
        Entry::Vacant(vacant) => has_room.then(|| {
            let rules = rules_of(rules, shared, name, &Labels::default());
            vacant.insert(Box::new(Host::new(rules)))
        }),
    }
}

/// The rules of a host, shared with others that have the same.
fn rules_of(
    rules: &Rules,
    shared: &mut SharedRules,
    host: &HostName,
    labels: &Labels,
) -> Arc<HostRules> {
    let membership = rules.membership(host, labels);
    let of_host = || Arc::new(rules.for_host(host, labels));
    if membership.own {
        return of_host();
    }
    Arc::clone(shared.entry(membership).or_insert_with(of_host))
}

#[cfg(test)]
mod tests;
