//! The state of one host, and how a sample changes it.
//!
//! [`Host`] is one flat struct, as it is stored in that form and a large fleet has many of them.
//! This file evaluates samples. Its other methods are in:
//!
//! - `runs`: which sender's samples count, if several use the host's name. A *run* is the life of
//!   one tracker process.
//! - `presence`: the alerts that the host is offline, stopped or restarted, and the periodic tick.
//! - `clock`: the host's clock compared with the observer's, and gaps between samples.
//! - `lifecycle`: *adopting* alerts, which is taking them over from an earlier observer process,
//!   and renaming or removing the host.
//!
//! The remaining modules each evaluate one kind of rule. `resource` has CPU, memory, swap and
//! disks, `fields` all other metrics of a sample, and `lists` the containers, services and drives.
//! A *list* is the part of a sample in which one collector reports such things.

mod cause;
mod clock;
mod events;
mod fields;
mod filling;
mod forecast;
mod lifecycle;
mod lists;
mod presence;
mod problems;
mod resource;
mod runs;
mod shares;
mod survey;
mod twins;
mod unusual;

use std::num::NonZeroU64;
use std::sync::Arc;

use resources_core::bus::fingerprint;
use resources_model::contract::{Analysis, EndReason, HostName, Labels, List, Process, Unreadable};
use resources_model::metric::Sample;
use resources_rules::alert_slot::{AlertContext, AlertSlot};
use resources_rules::condition::{Condition, is_default};
use resources_rules::{Findings, HostRules};
use serde::{Deserialize, Serialize};
use thin_vec::ThinVec;

use self::events::Events;
use self::fields::{Fields, cores_of};
use self::lists::{Evaluation, Lists, Order, Origin};
pub(super) use self::presence::Suppressed;
use self::problems::Problems;
use self::resource::Resource;
pub(super) use self::runs::Arrival;
use self::runs::{OtherRun, run_of};
use self::survey::Survey;
use self::twins::{Twins, with_twins};
pub(in crate::alerts) use self::unusual::{Learned, NewHour};
use self::unusual::{Unusual, Values, compares_occasional};
use super::sample::ReceivedSample;
use super::step::Step;

/// *Trends* are the rules `filling` and `unusual`. They are evaluated only this often, because
/// reading their state usually misses the CPU's cache, which is too slow to do for every sample.
const TRENDS_EVERY_S: u32 = 10;

/// The stored state of one host. Times are by the observer's clock unless a field says otherwise.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(in crate::alerts) struct Host {
    /// The rules are not stored, but looked up at each start.
    #[serde(skip)]
    pub(super) rules: Arc<HostRules>,
    /// Whether this state has changed since it was stored.
    #[serde(skip)]
    pub(super) changed: bool,
    /// When the host must next be evaluated even if no sample arrives.
    #[serde(skip)]
    pub(super) due_ms: u64,
    /// When the next of the events that rules require from the host, such as the end of a backup,
    /// becomes overdue. It is 0 if those rules may have changed.
    #[serde(skip)]
    pub(super) events_due_ms: u64,
    /// The time of the last sample by which trends were evaluated, in seconds.
    #[serde(skip)]
    trends_s: u32,
    /// Whether the host's rules have been reported to the dashboard.
    #[serde(skip)]
    pub(super) is_reported: bool,
    /// Whether the host has adopted alerts, and has not sent its labels since. Labels select rules,
    /// so `rules` may be the wrong ones until then.
    #[serde(skip)]
    pub(super) awaits_labels: bool,
    /// Whether a metric was unusual when trends were last evaluated.
    #[serde(skip)]
    is_unusual: bool,
    /// The processes that an alert may name as its cause.
    #[serde(skip)]
    busiest: ThinVec<Process>,
    /// The number of CPU cores, or 0 while it is unknown.
    cores: u16,
    /// The labels as JSON, which takes less memory than a map. Empty if there are none.
    labels: Box<str>,
    /// The fingerprint of the last labels, so that equal ones are not serialised again.
    #[serde(skip)]
    labels_fingerprint: u64,
    /// The fingerprint of the current run, whose samples are evaluated. It is 0 before the first
    /// sample and after the host was removed. While it is 0, samples that were taken up to
    /// `timestamp_ms` are ignored.
    run: u64,
    /// The sequence number of the current run's newest sample.
    sequence: u64,
    /// Whether the current run has sent more than one sample.
    is_run_established: bool,
    #[serde(skip_serializing_if = "ThinVec::is_empty")]
    other_runs: ThinVec<OtherRun>,
    /// Until when the next sample is awaited from a new run whose clock may have been set back.
    #[serde(skip_serializing_if = "is_default")]
    awaited_until_ms: u64,
    /// Detects *twins*: other hosts that send under the same name. It is only set while several
    /// runs are sending.
    #[serde(skip_serializing_if = "Option::is_none")]
    twins: Option<Box<Twins>>,
    /// When the newest sample was taken, by the host's clock.
    timestamp_ms: u64,
    /// When the newest sample was received.
    pub(super) received_ms: u64,
    /// How long that sample had waited in a backlog when it was received.
    #[serde(skip_serializing_if = "is_default")]
    backlog_ms: u64,
    /// The shortest recent delay of a sample: the observer's time at its arrival minus the host's
    /// time in it. Adding this converts a host's time to the observer's, however wrong the host's
    /// clock is.
    delay_ms: Option<i64>,
    /// Since when the delay has been known.
    delay_since_ms: u64,
    /// The time between two samples, as the samples themselves state it.
    interval_ms: Option<NonZeroU64>,
    /// How long the tracker may hold a sample back to send it in a batch, in seconds. One byte is
    /// enough, as a tracker waits for at most a minute, and it fits into the padding of this
    /// struct.
    #[serde(skip_serializing_if = "is_default")]
    wait_s: u8,
    /// The recent time between samples, if they state no interval, or 0 while that is unknown.
    #[serde(skip_serializing_if = "is_default")]
    recent_pace_ms: u32,
    uptime_seconds: Option<u64>,
    /// When the tracker reported that it is stopping.
    stopped_ms: Option<NonZeroU64>,
    /// The state of CPU, memory, swap and each disk. It is a boxed slice, as that is smaller than a
    /// `Vec` and the list rarely changes.
    resources: Box<[Resource]>,
    #[serde(rename = "limits", skip_serializing_if = "Problems::is_empty")]
    problems: Problems,
    #[serde(skip_serializing_if = "Lists::is_empty")]
    lists: Lists,
    /// What the patterns in the rules match on this host, for the dashboard.
    #[serde(skip)]
    survey: Option<Box<Survey>>,
    #[serde(skip_serializing_if = "Unusual::is_empty")]
    unusual: Unusual,
    #[serde(skip_serializing_if = "Events::is_empty")]
    events: Events,
    #[serde(rename = "silent", skip_serializing_if = "Condition::is_idle")]
    offline: Condition,
    stopped: AlertSlot,
    #[serde(skip_serializing_if = "Condition::is_idle")]
    restarted: Condition,
    /// Until when the alert about a restart stays raised.
    restarted_until_ms: u64,
    #[serde(skip_serializing_if = "Condition::is_idle")]
    clock: Condition,
}

impl Host {
    pub(super) fn new(rules: Arc<HostRules>) -> Self {
        Self { rules, ..Self::default() }
    }

    /// Replaces the rules, and forgets what the former ones matched.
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
        // Routes may select by labels, so the notifier must learn the new ones.
        self.metric_conditions_mut().for_each(|it| it.alert.request_update());
        self.clock.alert.request_update();
        self.events.alerts_mut().for_each(AlertSlot::request_update);
        true
    }

    /// The interval that its samples state, or else `assumed_ms`.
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
        let has_booted = self.detect_restart(sample, arrival, fleet, context);
        let was_stopped = arrival != Arrival::Next && self.stopped_ms.is_some();
        let timing = self.record_times(sample, has_booted || was_stopped, fleet, context.now_ms);
        self.record_lists(analysis, lists, Order::Newest, context.now_ms);
        context.taken_ms = self.seen_ms();

        // A tracker says that it stops by repeating its previous sample, so that sample has no new
        // values. And a sample that an earlier observer has evaluated must not raise its alerts
        // again.
        if analysis.stopping || sample.was_evaluated {
            return;
        }
        self.end_absence(timing, context);
        if !self.restarted.is_idle() {
            self.evaluate_restarted(None, EndReason::Recovered, context);
        }
        if !sample.is_earlier {
            self.evaluate_clock(fleet, context);
        }
        self.evaluate_metrics(sample, hours, context);
        self.survey(analysis, context.now_ms);
    }

    /// Evaluates thresholds, lists and trends, and adds the probable cause to their alerts.
    fn evaluate_metrics(
        &mut self,
        sample: &ReceivedSample<'_>,
        hours: &mut Vec<NewHour>,
        context: &mut AlertContext<'_>,
    ) {
        let (analysis, first_alert) = (sample.analysis, context.alerts.len());
        let worst = &*twins::worst(analysis, self.twins.as_deref(), self.run, &self.rules);
        self.evaluate_resources(worst, sample.gaps, context);

        self.cores = cores_of(analysis).unwrap_or(self.cores);
        let (twins, rules) = (self.twins.as_deref(), &*self.rules);
        let fields =
            Fields { analysis, gaps: sample.gaps, twins, run: self.run, cores: self.cores, rules };
        fields.evaluate(&mut self.problems, context);

        let evaluation =
            Evaluation { sample: Some(worst), at_ms: analysis.timestamp_ms, run: self.run, rules };
        self.lists.evaluate(evaluation, &mut self.problems, context);
        self.evaluate_trends(worst, sample, hours, context);

        cause::remember_processes(self, worst);
        for alert in &mut context.alerts[first_alert..] {
            cause::add_to(self, alert, worst);
        }
    }

    /// Evaluates a sample of custom metrics that a script has sent. It does not show that the host
    /// is online, as the tracker may be dead.
    pub(super) fn evaluate_script_sample(
        &mut self,
        sample: &ReceivedSample<'_>,
        hours: &mut Vec<NewHour>,
        context: &mut AlertContext<'_>,
    ) {
        let ReceivedSample { analysis, lists, .. } = *sample;
        if self.run == 0 {
            if analysis.timestamp_ms <= self.timestamp_ms {
                return;
            }
            // The host has no tracker. Resetting `timestamp_ms` keeps it from counting as removed,
            // and a recent `received_ms` keeps it from being forgotten.
            (self.timestamp_ms, self.received_ms) = (0, context.now_ms);
        }
        if sample.was_evaluated {
            return self.record_lists(analysis, lists, Order::Script, context.now_ms);
        }
        let fields = Fields {
            analysis,
            gaps: &[],
            twins: None,
            run: self.run,
            cores: self.cores,
            rules: &self.rules,
        };
        fields.evaluate(&mut self.problems, context);
        self.record_lists(analysis, lists, Order::Script, context.now_ms);
        self.evaluate_script_lists(context);
        self.evaluate_trends(analysis, sample, hours, context);
        self.survey(analysis, context.now_ms);
    }

    /// See [`Unusual::new_hours`]. `name` is the name of this host.
    pub(super) fn new_hours(&self, name: &HostName) -> impl Iterator<Item = NewHour> {
        self.unusual.new_hours(name, &self.rules)
    }

    /// Whether its stored hourly values must be kept. A removed host has some again if another host
    /// is renamed to it.
    pub(in crate::alerts) fn needs_hours(&self) -> bool {
        !self.is_removed() || !self.unusual.is_empty()
    }

    /// See [`Unusual::stop_waiting`].
    pub(super) fn stop_waiting(&mut self, metric: &str) {
        self.unusual.stop_waiting(metric);
    }

    /// Sets what the past says about a metric that has begun a new hour.
    pub(super) fn set_learned(&mut self, new_hour: &NewHour, learned: Learned) {
        self.unusual.set_learned(new_hour, learned);
    }

    #[cfg(test)]
    pub(super) fn set_bands(&mut self, name: &str, bands: unusual::Bands) {
        self.unusual.set_bands(name, bands);
    }

    /// The conditions that are timed by the host's clock.
    fn metric_conditions_mut(&mut self) -> impl Iterator<Item = &mut Condition> {
        let resources = self.resources.iter_mut().flat_map(Resource::conditions_mut);
        resources.chain(self.problems.conditions_mut()).chain(self.unusual.conditions_mut())
    }

    fn evaluate_resources(
        &mut self,
        analysis: &Analysis,
        gaps: &[Unreadable],
        context: &mut AlertContext<'_>,
    ) {
        let rules = &self.rules;
        for (at, usage) in analysis.resources.iter().enumerate() {
            // Try the same index first, as the order of resources only changes when a disk is
            // mounted or unmounted.
            let at = match self.resources.get(at) {
                Some(resource) if *resource.name == *usage.name => at,
                _ => resource_index(&mut self.resources, &usage.name),
            };
            self.resources[at].evaluate(Some(usage), analysis, rules, context);
        }
        if self.resources.len() > analysis.resources.len() {
            let mut resources = std::mem::take(&mut self.resources).into_vec();
            resources.retain_mut(|resource| {
                if analysis.resources.iter().any(|usage| *usage.name == *resource.name) {
                    return true;
                }
                if resource.is_in_gap(gaps) {
                    resource.end_disabled(rules, context);
                    resource.conditions_mut().for_each(|it| it.mark_unknown(analysis.timestamp_ms));
                } else {
                    resource.evaluate(None, analysis, rules, context);
                }
                resource.conditions_mut().any(|condition| condition.is_active())
            });
            self.resources = resources.into();
        }
    }

    /// Evaluates what changes over hours: disks that fill, and metrics that are unusual.
    fn evaluate_trends(
        &mut self,
        analysis: &Analysis,
        sample: &ReceivedSample<'_>,
        hours: &mut Vec<NewHour>,
        context: &mut AlertContext<'_>,
    ) {
        let ReceivedSample { lists, gaps, .. } = *sample;
        let (rules, sampled_ms) = (&self.rules, analysis.timestamp_ms);
        let sampled_s = u32::try_from(sampled_ms / 1_000).unwrap_or(u32::MAX);
        let is_due = !analysis.has_only_custom_metrics()
            && sampled_s.abs_diff(self.trends_s) >= TRENDS_EVERY_S;
        if is_due {
            self.trends_s = sampled_s;
            for resource in &mut self.resources {
                resource.evaluate_filling(analysis, gaps, rules, context);
            }
        }
        // A sample with custom metrics, processes or lists is evaluated even if trends are not due,
        // as such a sample may arrive only once an hour, and its values would otherwise be missed.
        let has_occasional =
            !analysis.figures.is_empty() || !analysis.processes.is_empty() || !lists.is_empty();
        if is_due || (has_occasional && compares_occasional(rules)) {
            let values = Values {
                samples: with_twins(analysis, self.twins.as_deref(), self.run).map(Sample::from),
                lists,
                gaps,
                sampled_ms,
                is_due,
                longest_ms: self
                    .longest_pause_ms()
                    .saturating_add(u64::from(TRENDS_EVERY_S) * 1_000),
            };
            self.unusual.evaluate(&values, rules, hours, context);
            self.is_unusual = self.unusual.conditions_mut().any(|condition| condition.is_active());
        }
    }

    /// Records the lists of a sample that is not evaluated, because it is late or from another run.
    pub(super) fn record_other_lists(
        &mut self,
        analysis: &Analysis,
        lists: &[List],
        arrival: Arrival,
        now_ms: u64,
    ) {
        match arrival {
            Arrival::OtherRun { is_newest: true } => {
                self.record_lists(analysis, lists, Order::Newest, now_ms);
            }
            // A late sample whose time is ahead of the newest sample is ignored, as it is from
            // before the host's clock was set back.
            _ if self.is_removed() || analysis.timestamp_ms > self.timestamp_ms => {}
            _ => self.record_lists(analysis, lists, Order::Late, now_ms),
        }
    }

    /// Records the lists of a sample. Lists age by the tracker's clock, so they do not age while
    /// the host is offline. If the host has no tracker and only scripts send for it, its lists age
    /// by the observer's clock.
    fn record_lists(&mut self, analysis: &Analysis, lists: &[List], order: Order, now_ms: u64) {
        if lists.is_empty() {
            return;
        }
        let (run, sampled_ms) = (run_of(analysis), analysis.timestamp_ms);
        let twins: Vec<u64> = self.runs_of_twins().filter(|twin| *twin != run).collect();
        let at_ms = match order {
            Order::Late => sampled_ms,
            _ if self.run == 0 => now_ms,
            _ => self.timestamp_ms,
        };
        let slack_ms = self.longest_pause_ms();
        let origin = Origin { order, sampled_ms, at_ms, slack_ms, run, twins: &twins };
        for list in lists {
            if !self.lists.record(list, origin, &mut self.problems, &self.rules) {
                survey_of(&mut self.survey, now_ms).mark_over_capacity(now_ms);
            } else if self.rules.needs_survey {
                survey_of(&mut self.survey, now_ms).add_list(list, &self.rules, now_ms);
            }
        }
    }

    /// Whether its lists must be evaluated on ticks, as no tracker sends samples. This stays true
    /// after the last list was forgotten, until that list's alerts have been cleared.
    fn has_script_lists(&self) -> bool {
        self.run == 0 && (!self.lists.is_empty() || self.problems.has_listed())
    }

    fn evaluate_script_lists(&mut self, context: &mut AlertContext<'_>) {
        if self.has_script_lists() {
            let evaluation = Evaluation {
                sample: None,
                at_ms: context.now_ms,
                run: self.run,
                rules: &self.rules,
            };
            self.lists.evaluate(evaluation, &mut self.problems, context);
        }
    }

    /// Shifts the times of lists from scripts by `by_ms`, so that a downtime of the observer or a
    /// jump of its clock does not age them.
    fn shift_script_lists(&mut self, by_ms: i64) {
        if self.has_script_lists() {
            self.lists.shift(by_ms);
            self.problems.shift(by_ms);
        }
    }

    /// Records what the patterns in the rules match in `analysis`, so that it can be reported to
    /// the dashboard.
    fn survey(&mut self, analysis: &Analysis, now_ms: u64) {
        if self.problems.is_full() {
            survey_of(&mut self.survey, now_ms).mark_over_capacity(now_ms);
        }
        if self.rules.needs_survey || self.survey.is_some() {
            let survey = survey_of(&mut self.survey, now_ms);
            survey.add_fields(analysis, self.cores, &self.rules, now_ms);
            survey.settle(&self.lists, &self.rules, now_ms);
            self.is_reported &= !std::mem::take(&mut survey.findings.has_changed);
        }
    }

    pub(super) fn findings(&self) -> Findings {
        self.survey.as_ref().map(|survey| survey.findings.clone()).unwrap_or_default()
    }

    /// Each metric whose hold time is running, and when that is over. Quiet hours raise no alert.
    pub(super) fn pending(&self) -> impl Iterator<Item = (&str, u64)> {
        let is_waiting =
            |it: &Condition| it.is_met && !it.alert.is_raised() && !self.offline.is_met;
        let latest = [self.timestamp_ms, self.received_ms];
        let usages = self.resources.iter().filter(move |it| is_waiting(&it.too_high));
        let usages = usages.map(move |it| {
            (&*it.name, &it.too_high, self.rules.metrics.usage_rule(&it.name), latest)
        });
        let others = self.problems.metrics().filter(move |it| is_waiting(&it.condition));
        let others = others.map(move |it| {
            // A custom metric is timed by the clock of its script.
            let times = it.last.as_ref().map_or(latest, |last| [it.sampled_ms, last.received_ms]);
            (&*it.name, &it.condition, it.rule(None, &self.rules), times)
        });
        usages.chain(others).filter_map(|(name, condition, rule, [sampled_ms, received_ms])| {
            let due_ms = (received_ms + condition.since_ms + rule?.hold_ms)
                .saturating_sub(sampled_ms)
                .max(received_ms);
            (!self.rules.is_quiet(due_ms)).then_some((name, due_ms))
        })
    }

    /// Whether the host was removed, and has sent no later sample.
    pub(in crate::alerts) const fn is_removed(&self) -> bool {
        self.run == 0 && self.timestamp_ms > 0
    }

    /// Its heap memory, in bytes.
    #[cfg(test)]
    pub(super) fn heap_bytes(&self) -> usize {
        let resources: usize = self.resources.iter().map(Resource::heap_bytes).sum();
        let presence = [&self.offline, &self.restarted, &self.clock].map(Condition::heap_bytes);
        presence.iter().sum::<usize>()
            + self.labels.len()
            + self.other_runs.capacity() * size_of::<OtherRun>()
            + self.resources.len() * size_of::<Resource>()
            + resources
    }
}

/// Converts a time for storing. An `Option<NonZeroU64>` is half the size of an `Option<u64>`.
fn non_zero(time_ms: u64) -> NonZeroU64 {
    NonZeroU64::new(time_ms).unwrap_or(NonZeroU64::MIN)
}

/// The index of the resource `name`, which is added if it is new.
fn resource_index(resources: &mut Box<[Resource]>, name: &str) -> usize {
    resources.iter().position(|resource| *resource.name == *name).unwrap_or_else(|| {
        let mut all = std::mem::take(resources).into_vec();
        all.reserve_exact(1);
        all.push(Resource::new(name));
        *resources = all.into();
        resources.len() - 1
    })
}

fn survey_of(survey: &mut Option<Box<Survey>>, now_ms: u64) -> &mut Survey {
    survey.get_or_insert_with(|| Box::new(Survey::new(now_ms)))
}
