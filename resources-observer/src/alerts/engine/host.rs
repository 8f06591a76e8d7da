//! The state of one host, and what a sample changes in it.

mod adopt;
mod cause;
mod clock;
mod gaps;
mod listing;
mod parent;
mod presence;
mod rename;
mod runs;
mod trends;
mod twins;
mod worst;

use std::num::NonZeroU64;
use std::sync::Arc;

use resources_core::bus::fingerprint;
use resources_core::contract::{AlertMessage, Analysis, Disk, EndReason, Labels, Process};
use resources_rules::HostRules;
use resources_rules::alert_slot::{AlertSlot, Context, Subject};
use resources_rules::condition::{Condition, is_default};
use serde::{Deserialize, Serialize};
use thin_vec::ThinVec;

use self::runs::OtherRun;
use self::twins::{Twins, with_twins};
use super::events::Events;

use super::limits::cores_of;
use super::lists::{Lists, Order};
use super::problems::Problems;
use super::resource::Resource;
use super::sample::ReceivedSample;
use super::step::Step;
use super::survey::Survey;
pub(super) use super::unusual::NewHour;
use super::unusual::{Bands, Unusual};

pub(super) use self::parent::Held;
pub(super) use self::runs::Arrival;

/// The state of one host, as it is stored.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(in crate::alerts) struct Host {
    /// Looked up at each start.
    #[serde(skip)]
    pub(super) rules: Arc<HostRules>,
    /// Whether it changed since it was stored.
    #[serde(skip)]
    pub(super) changed: bool,
    /// When the next tick has something to do, by our clock.
    #[serde(skip)]
    pub(super) due_ms: u64,
    /// When an event is overdue next; 0 when its rules may have changed.
    #[serde(skip)]
    pub(super) events_due_ms: u64,
    /// When the last sample was taken by which trends were judged, in seconds.
    #[serde(skip)]
    trends_s: u32,
    /// Whether the page knows its rules.
    #[serde(skip)]
    pub(super) is_reported: bool,
    /// Whether its rules may be the wrong ones: it has alerts of an earlier engine, and has not sent
    /// its labels since.
    #[serde(skip)]
    pub(super) awaits_labels: bool,
    /// Whether a figure was unusual when trends were judged.
    #[serde(skip)]
    is_unusual: bool,
    #[serde(skip)]
    busiest: ThinVec<Process>,
    /// 0 while it is not known.
    cores: u16,
    /// Its labels as JSON, which takes less memory; empty when it has none.
    labels: Box<str>,
    /// Of the labels last received, so that the same ones are not serialised again.
    #[serde(skip)]
    labels_fingerprint: u64,
    /// Fingerprint of the run that is judged; 0 before the first sample, and after a removal. Then
    /// samples taken until `timestamp_ms` are ignored.
    run: u64,
    /// Number of the newest sample of that run.
    sequence: u64,
    /// Whether that run sent more than one sample.
    is_run_established: bool,
    #[serde(skip_serializing_if = "ThinVec::is_empty")]
    other_runs: ThinVec<OtherRun>,
    #[serde(skip_serializing_if = "Option::is_none")]
    twins: Option<Box<Twins>>,
    /// When its newest sample was taken, by its own clock…
    timestamp_ms: u64,
    /// … and when it was received, by ours.
    pub(super) received_ms: u64,
    /// What a sample takes to arrive at least: our clock less that of the host. So it says when a
    /// sample was taken by our clock, however wrong that of the host is.
    delay_ms: Option<i64>,
    /// Since when the delay is known, by our clock.
    delay_since_ms: u64,
    /// How often it promises a sample.
    interval_ms: Option<NonZeroU64>,
    /// For how long a sample may wait for its message. One byte is all that fits the padding, and a
    /// tracker waits for at most a minute.
    #[serde(skip_serializing_if = "is_default")]
    wait_s: u8,
    /// How often it sent lately, if it promises nothing; 0 while that is not known.
    #[serde(skip_serializing_if = "is_default")]
    recent_pace_ms: u32,
    uptime_seconds: Option<u64>,
    /// Since when its tracker is stopped, by its own message.
    stopped_ms: Option<NonZeroU64>,
    /// No `Vec`, as it rarely changes and each byte here is one of every host.
    resources: Box<[Resource]>,
    #[serde(rename = "limits", skip_serializing_if = "Problems::is_empty")]
    problems: Problems,
    #[serde(skip_serializing_if = "Lists::is_empty")]
    lists: Lists,
    #[serde(skip)]
    survey: Option<Box<Survey>>,
    #[serde(skip_serializing_if = "Unusual::is_empty")]
    unusual: Unusual,
    #[serde(skip_serializing_if = "Events::is_empty")]
    events: Events,
    #[serde(skip_serializing_if = "Condition::is_idle")]
    silent: Condition,
    stopped: AlertSlot,
    #[serde(skip_serializing_if = "Condition::is_idle")]
    restarted: Condition,
    /// Until when a restart is of interest.
    restarted_until_ms: u64,
    #[serde(skip_serializing_if = "Condition::is_idle")]
    clock: Condition,
}

impl Host {
    pub(super) fn new(rules: Arc<HostRules>) -> Self {
        Self { rules, ..Self::default() }
    }

    /// Takes other rules. What the former ones matched says nothing about them.
    pub(super) fn set_rules(&mut self, rules: Arc<HostRules>) {
        (self.rules, self.survey) = (rules, None);
    }

    /// Records the labels in `analysis`; only samples with system information have them. Returns
    /// whether they have changed, in which case other rules may apply.
    pub(super) fn record_labels(&mut self, analysis: &Analysis) -> bool {
        if analysis.system.is_none() {
            return false;
        }
        self.awaits_labels = false;
        let labels = &analysis.labels;
        let parts = labels.iter().flat_map(|(name, value)| [name, "=", value, "\0"]);
        let fingerprint = fingerprint(parts.flat_map(str::as_bytes));
        if std::mem::replace(&mut self.labels_fingerprint, fingerprint) == fingerprint {
            return false;
        }
        let json = (!labels.is_empty()).then(|| serde_json::to_string(labels).unwrap_or_default());
        let json = json.unwrap_or_default();
        if *self.labels == json {
            return false;
        }
        self.labels = json.into();
        (self.events_due_ms, self.is_reported) = (0, false);
        true
    }

    /// The interval that it promises, or else `assumed_ms`.
    fn interval_or(&self, assumed_ms: u64) -> u64 {
        self.interval_ms.map_or(assumed_ms, NonZeroU64::get)
    }

    /// The longest time for which its tracker holds a sample back to fill a batch.
    fn wait_ms(&self) -> u64 {
        u64::from(self.wait_s) * 1_000
    }

    pub(super) fn labels(&self) -> Labels {
        serde_json::from_str(&self.labels).unwrap_or_default()
    }

    /// Evaluates the newest sample of the host's tracker.
    pub(super) fn evaluate_tracker_sample(
        &mut self,
        sample: &ReceivedSample<'_>,
        arrival: Arrival,
        hours: &mut Vec<NewHour>,
        step: &mut Step<'_>,
    ) {
        let ReceivedSample { analysis, lists, .. } = *sample;
        let (fleet, context) = &mut step.fleet_and_context(&analysis.host);
        let has_booted = self.detect_restart(sample, arrival, context);
        let was_stopped = arrival != Arrival::Next && self.stopped_ms.is_some();
        let timing = self.record_times(sample, has_booted || was_stopped, fleet, context.now_ms);
        self.take_lists(analysis, lists, Order::Newest, context.now_ms);

        // The last sample of a run only repeats the one before it, to say that the tracker stops.
        if analysis.stopping || sample.was_evaluated {
            return;
        }
        self.end_absence(timing.is_back, timing.taken_ms, context);
        if !self.restarted.is_idle() {
            self.judge_restarted(None, EndReason::Recovered, context);
        }
        if !sample.is_earlier {
            self.judge_clock(fleet, context);
        }
        self.evaluate_metrics(sample, hours, context);
        self.survey(analysis, context.now_ms);
    }

    /// Evaluates thresholds, lists and trends, and adds the probable cause to their alerts.
    fn evaluate_metrics(
        &mut self,
        &ReceivedSample { analysis, lists, .. }: &ReceivedSample<'_>,
        hours: &mut Vec<NewHour>,
        context: &mut Context<'_>,
    ) {
        let sampled_ms = analysis.timestamp_ms;
        let (worst, first) = (&*self.worst(analysis), context.alerts.len());
        self.judge_resources(worst, context);
        self.cores = cores_of(analysis).unwrap_or(self.cores);
        let analyses = with_twins(analysis, self.twins.as_deref(), self.run);
        self.problems.judge_fields(analysis, analyses, self.cores, &self.rules, context);
        self.lists.judge(Some(worst), sampled_ms, &mut self.problems, &self.rules, context);
        self.judge_trends(worst, lists, hours, context);
        self.note_processes(worst);
        context.alerts[first..].iter_mut().for_each(|alert| self.add_cause(alert, worst));
    }

    /// Judges a sample of a script. It says nothing about the tracker, which may be dead.
    pub(super) fn evaluate_script_sample(
        &mut self,
        sample: &ReceivedSample<'_>,
        hours: &mut Vec<NewHour>,
        context: &mut Context<'_>,
    ) {
        let ReceivedSample { analysis, lists, .. } = *sample;
        if self.run == 0 {
            if analysis.timestamp_ms <= self.timestamp_ms {
                return;
            }
            // A host without a tracker: it is neither removed nor forgotten.
            (self.timestamp_ms, self.received_ms) = (0, context.now_ms);
        }
        if sample.was_evaluated {
            return self.take_lists(analysis, lists, Order::Script, context.now_ms);
        }
        self.problems.judge_fields(
            analysis,
            std::iter::once(analysis),
            self.cores,
            &self.rules,
            context,
        );
        self.take_lists(analysis, lists, Order::Script, context.now_ms);
        self.judge_lists_of_scripts(context);
        self.judge_trends(analysis, lists, hours, context);
        self.survey(analysis, context.now_ms);
    }

    /// Sets the usual range of the metric `name` for the current hour.
    pub(super) fn set_bands(&mut self, name: &str, bands: Bands) {
        self.unusual.set_band(name, bands);
    }

    /// The conditions that the clock of the host times.
    fn measured_mut(&mut self) -> impl Iterator<Item = &mut Condition> {
        let resources = self.resources.iter_mut().flat_map(Resource::conditions_mut);
        resources.chain(self.problems.conditions_mut()).chain(self.unusual.conditions_mut())
    }

    fn judge_resources(&mut self, analysis: &Analysis, context: &mut Context<'_>) {
        let rules = &self.rules;
        for (at, usage) in analysis.resources.iter().enumerate() {
            // The order only changes when a disk comes or goes.
            let at = match self.resources.get(at) {
                Some(resource) if *resource.name == *usage.name => at,
                _ => resource_index(&mut self.resources, &usage.name),
            };
            self.resources[at].judge(Some(usage), analysis, rules, context);
        }
        if self.resources.len() > analysis.resources.len() {
            let mut resources = std::mem::take(&mut self.resources).into_vec();
            resources.retain_mut(|resource| {
                if analysis.resources.iter().any(|usage| *usage.name == *resource.name) {
                    return true;
                }
                resource.judge(None, analysis, rules, context);
                resource.conditions_mut().any(|condition| condition.is_active())
            });
            self.resources = resources.into();
        }
    }

    /// Whether any of its alerts is open.
    fn has_alert(&mut self) -> bool {
        [&self.silent.alert, &self.stopped, &self.restarted.alert, &self.clock.alert]
            .into_iter()
            .any(AlertSlot::is_open)
            || self.events.has_alert()
            || self.twins.as_ref().is_some_and(|twins| twins.alert.is_raised())
            || self.measured_mut().any(|condition| condition.alert.is_open())
    }

    /// Clears the alerts about its samples whose rule is off. A dead host sends no sample that would.
    fn follow_rules(&mut self, context: &mut Context<'_>) {
        let rules = &self.rules;
        self.resources.iter_mut().for_each(|resource| resource.follow(rules, context));
        self.problems.follow(rules, context);
        self.unusual.follow(rules, context);
        if !rules.clock.enabled {
            self.clock.end(Subject::default(), EndReason::RuleRemoved, context);
        }
        if !rules.shared_name.enabled {
            self.end_shared_name(EndReason::RuleRemoved, context);
        }
    }

    fn end_shared_name(&mut self, reason: EndReason, context: &mut Context<'_>) {
        if let Some(twins) = &mut self.twins {
            twins.alert.clear(Subject::of(AlertMessage::SHARED_NAME), reason, context);
        }
    }

    /// Clears all its alerts.
    pub(super) fn end(&mut self, reason: EndReason, context: &mut Context<'_>) {
        for condition in [&mut self.silent, &mut self.restarted, &mut self.clock] {
            condition.end(Subject::default(), reason, context);
        }
        self.stopped.clear(Subject::default(), reason, context);
        self.end_shared_name(reason, context);
        for resource in &mut self.resources {
            resource.end(reason, context);
        }
        self.problems.end(reason, context);
        self.unusual.end(reason, context);
        self.events.end(reason, context);
    }

    /// Forgets everything but that samples taken until `until_ms` are ignored: they must not bring it
    /// back. `rules` are those without labels. Returns what it was, with its alerts.
    pub(super) fn remove(&mut self, until_ms: u64, rules: Arc<HostRules>, now_ms: u64) -> Self {
        let removed = Self {
            changed: self.changed,
            timestamp_ms: until_ms,
            received_ms: now_ms,
            ..Self::new(rules)
        };
        std::mem::replace(self, removed)
    }

    /// See [`Condition::forget_outdated`].
    pub(super) fn forget_outdated(&mut self, has_changed: &dyn Fn(&str) -> bool) {
        let resources = self.resources.iter_mut().flat_map(Resource::conditions_mut);
        let own = [&mut self.silent, &mut self.restarted, &mut self.clock];
        for condition in resources.chain(own).chain(self.unusual.conditions_mut()) {
            condition.forget_outdated(has_changed);
        }
        // Their last values are outdated, too.
        self.problems.0.retain_mut(|problem| {
            !problem.condition.forget_outdated(has_changed) || {
                (problem.last, problem.listed) = (None, None);
                !problem.condition.is_idle()
            }
        });
        if self.stopped.forget_outdated(has_changed) || !self.stopped.is_raised() {
            self.stopped_ms = None;
        }
        self.twins.iter_mut().for_each(|twins| _ = twins.alert.forget_outdated(has_changed));
        self.events.forget_outdated(has_changed);
    }

    /// Forgets everything but its events: a backup is missing also when the tracker is long dead.
    pub(super) fn forget_tracker(&mut self) {
        let events = std::mem::take(&mut self.events);
        *self = Self { changed: self.changed, events, ..Self::new(Arc::clone(&self.rules)) };
    }

    /// Whether it was removed, and no later sample came.
    pub(in crate::alerts) const fn is_removed(&self) -> bool {
        self.run == 0 && self.timestamp_ms > 0
    }

    pub(super) const fn was_removed_at(&self, time_ms: u64) -> bool {
        self.is_removed() && self.timestamp_ms == time_ms
    }

    /// Memory it takes beside itself, in bytes.
    #[cfg(test)]
    pub(super) fn heap_bytes(&self) -> usize {
        let resources: usize = self.resources.iter().map(Resource::heap_bytes).sum();
        let own = [&self.silent, &self.restarted, &self.clock].map(Condition::heap_bytes);
        own.iter().sum::<usize>()
            + self.labels.len()
            + self.other_runs.capacity() * size_of::<OtherRun>()
            + self.resources.len() * size_of::<Resource>()
            + resources
    }
}

/// An `Option` of the result takes half the room.
fn non_zero(time_ms: u64) -> NonZeroU64 {
    NonZeroU64::new(time_ms).unwrap_or(NonZeroU64::MIN)
}

/// The disk that is the resource of this name, if its size is known.
fn disk_of<'a>(analysis: &'a Analysis, resource: &str) -> Option<&'a Disk> {
    let mount_point = resource.strip_prefix("disk:")?;
    analysis.disks.iter().find(|disk| *disk.mount_point == *mount_point && disk.total_bytes > 0)
}

/// Where the resource of this name is; a new one is added.
fn resource_index(resources: &mut Box<[Resource]>, name: &str) -> usize {
    resources.iter().position(|resource| *resource.name == *name).unwrap_or_else(|| {
        let mut all = std::mem::take(resources).into_vec();
        all.reserve_exact(1);
        all.push(Resource::new(name));
        *resources = all.into();
        resources.len() - 1
    })
}
