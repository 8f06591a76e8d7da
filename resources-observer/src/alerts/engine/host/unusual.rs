//! Anomaly detection: raises an alert when a metric leaves its usual range, by its moving average
//! over either a few minutes or an hour, or when its last hours deviate from earlier days.
//!
//! An average counts as unusual only while a value itself has left the range in the last hour, or,
//! while the hold time runs, in the last half of that time. A metric that has always had the same
//! value, and has no margin, must stay unusual for 15 minutes, unless a script sends it.
//!
//! Four weeks of hourly values would not fit into the state of a host. So the engine only
//! accumulates the current hour. `alerts/hours` stores each hour that ends, and returns the usual
//! ranges, or *bands*, for the next, with any deviation.

use std::ops::RangeInclusive;

use compact_str::CompactString;
use resources_model::contract::{
    AlertDetails, AlertKind, EndReason, HostName, Item, ItemState, List, Unreadable,
    has_all_running,
};
use resources_model::metric::{Metric, MetricName, Sample};
use resources_model::text::number;
use resources_model::usual::daily::{Deviation, DeviationKind, Finding};
use resources_model::usual::{HOUR_MS, Timescale};
use resources_rules::HostRules;
use resources_rules::alert_slot::{AlertContext, Subject};
use resources_rules::condition::{Condition, ConditionRule, is_default};
use resources_rules::defaults::UNUSUAL_PAUSE_MS;
use serde::{Deserialize, Serialize};
use thin_vec::ThinVec;

use super::problems::{details, is_custom_metric};
use crate::alerts::engine::unreadable::is_in_gap;
use crate::defaults::{FORGET_AFTER_MS, MINUTE_MS, UNUSUAL_CONSTANT_HOLD_MS, UNUSUAL_ECHO_MS};

const TIMESCALES: [Timescale; 2] = [Timescale::Minutes, Timescale::Hour];

/// The usual range at each of the [`TIMESCALES`].
pub(in crate::alerts) type Bands = [Option<RangeInclusive<f64>>; 2];

/// An hour that has ended, as `(hour, [mean, lowest, highest])`. The last two are the extremes of
/// the moving average over minutes.
type EndedHour = (u64, [f32; 3]);

/// What the stored hours say about a [`NewHour`].
#[derive(Debug, Clone, Default)]
pub(in crate::alerts) struct Learned {
    pub(in crate::alerts) bands: Bands,
    pub(in crate::alerts) finding: Finding,
}

/// Says that a metric of a host has begun a new hour, and needs new bands.
#[derive(Debug, Clone, PartialEq)]
pub(in crate::alerts) struct NewHour {
    pub(in crate::alerts) host: HostName,
    pub(in crate::alerts) metric: Box<str>,
    /// The new hour, counted from the Unix epoch by the host's clock.
    pub(in crate::alerts) hour: u64,
    pub(in crate::alerts) ended: Option<EndedHour>,
    /// The rule's hold time in hours. That many of the latest hours are left out of the usual
    /// range. Otherwise an unusual value would become usual before its hold time has passed.
    pub(in crate::alerts) hold_hours: u64,
}

/// The metrics of one host that are compared with earlier weeks.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct Unusual(ThinVec<ComparedMetric>);

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
struct ComparedMetric {
    name: CompactString,
    /// When its last value was taken, or 0 before the first.
    sampled_ms: u64,
    /// When its last value was received, by the observer's clock. This is only set for an
    /// *occasional* metric, which only some samples have. For other metrics it is 0.
    #[serde(skip_serializing_if = "is_default")]
    received_ms: u64,
    /// The mean of the values in the current hour.
    mean: f32,
    count: u16,
    /// The lowest and highest average over minutes in the current hour.
    extremes: [f32; 2],
    /// The moving average for each of the [`TIMESCALES`]. These are `f64`s, as one second changes
    /// an hourly average by too little for an `f32`.
    averages: Option<[f64; 2]>,
    bands: [Option<[f32; 2]>; 2],
    /// Set until `alerts/hours` has handled the current hour, which may take several writes.
    #[serde(skip_serializing_if = "Option::is_none")]
    waiting: Option<Box<Waiting>>,
    /// How the hours before the current one differ from earlier days.
    #[serde(skip_serializing_if = "Option::is_none")]
    deviation: Option<Box<Deviation>>,
    /// The minute, counted from the Unix epoch, in which a raw value was last outside a band. It
    /// wraps around, as it is only a `u16` so that it fits into the padding beside `count`.
    #[serde(skip_serializing_if = "is_default")]
    outside_minute: u16,
    /// When it last raised an alert.
    #[serde(skip_serializing_if = "is_default")]
    raised_ms: u64,
    #[serde(skip_serializing_if = "Condition::is_idle")]
    condition: Condition,
}

/// What a restarted engine needs to create a metric's [`NewHour`] again.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct Waiting {
    ended: Option<EndedHour>,
}

/// The values of one sample.
#[derive(Debug)]
pub(super) struct Values<'a, S> {
    /// The host's sample, and the newest samples of other hosts that send under the same name. The
    /// highest value counts.
    pub(super) samples: S,
    pub(super) lists: &'a [List],
    /// What the tracker could not read, or had no room for.
    pub(super) gaps: &'a [Unreadable],
    pub(super) sampled_ms: u64,
    /// Whether to evaluate the regular metrics, which every sample has.
    pub(super) is_due: bool,
    /// The longest time for which one value of a regular metric counts.
    pub(super) longest_ms: u64,
}

impl<'a, S: Iterator<Item = Sample<'a>> + Clone> Values<'a, S> {
    fn list(&self, name: MetricName<'_>) -> Option<&'a List> {
        self.lists.iter().find(|list| *list.kind == *name.kind && name.column.is_some())
    }

    fn metric(&self, name: MetricName<'_>) -> Option<Metric<'a>> {
        let mut found: Option<Metric<'a>> = None;
        let mut keep = |metric: Metric<'a>| {
            if metric.name == name && found.is_none_or(|other| metric.value > other.value) {
                found = Some(metric);
            }
        };
        if let Some(family) = name.family() {
            self.samples.clone().for_each(|sample| sample.each_of(family, &mut keep));
        } else if let Some(list) = self.list(name) {
            let item = list.items.iter().find(|item| Some(&*item.name) == name.item)?;
            list.each_metric_of(item, keep);
        }
        found
    }
}

impl Unusual {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Evaluates the `values` that the rule names, and adds each hour that begins to `hours`.
    pub(super) fn evaluate<'a>(
        &mut self,
        values: &Values<'a, impl Iterator<Item = Sample<'a>> + Clone>,
        rules: &HostRules,
        hours: &mut Vec<NewHour>,
        context: &mut AlertContext<'_>,
    ) {
        self.end_disabled(rules, context);
        let sampled_ms = values.sampled_ms;
        for name in names(rules) {
            let (parts, is_occasional) = (metric_of(name), is_occasional(name));
            if !values.is_due && !is_occasional {
                continue;
            }
            let list = values.list(parts);
            let Some(metric) = values.metric(parts) else {
                if is_in_gap(values.gaps, parts, None) {
                    continue;
                }
                // If the item is unknown, its missing value does not mean that it is gone.
                let is_unknown = |item: &Item| {
                    Some(&*item.name) == parts.item && item.state == Some(ItemState::Unknown)
                };
                let list = list.filter(|list| !list.items.iter().any(is_unknown));
                if let Some(compared) = self.get_mut(name) {
                    compared.evaluate_missing(list, sampled_ms, rules, context);
                }
                continue;
            };
            let compared = self.get_or_add(name);
            let longest_ms = match list {
                Some(list) => list.stale_after_ms().saturating_add(values.longest_ms),
                None if is_occasional => u64::MAX,
                None => values.longest_ms,
            };
            if is_occasional && !compared.receive(sampled_ms, longest_ms, context.now_ms) {
                continue;
            }
            let ended = compared.add(metric.value, sampled_ms, longest_ms);
            if compared.count == 1 {
                compared.waiting = Some(Box::new(Waiting { ended }));
                hours.extend(compared.new_hour(context.host, rules));
            }
            compared.evaluate((metric.value, metric.unit), rules, context);
        }
    }

    /// Drops the metrics that the rule no longer names, and clears their alerts.
    pub(super) fn end_disabled(&mut self, rules: &HostRules, context: &mut AlertContext<'_>) {
        self.0.retain_mut(|ComparedMetric { name, condition, .. }| {
            let has_rule = names(rules).iter().any(|wanted| **wanted == **name);
            if !has_rule {
                condition.end(Subject::of(name), EndReason::RuleRemoved, context);
            }
            has_rule
        });
    }

    /// See [`Condition::shift`]. Occasional metrics detect their gaps themselves.
    pub(super) fn shift(&mut self, by_ms: i64) {
        for compared in self.0.iter_mut().filter(|compared| !is_occasional(&compared.name)) {
            compared.condition.shift(by_ms);
        }
    }

    fn get_or_add(&mut self, name: &str) -> &mut ComparedMetric {
        let at = self.0.iter().position(|compared| *compared.name == *name).unwrap_or_else(|| {
            self.0.reserve_exact(1);
            self.0.push(ComparedMetric { name: name.into(), ..ComparedMetric::default() });
            self.0.len() - 1
        });
        &mut self.0[at]
    }

    /// The new hours of `host` that still wait to be stored, for an engine that has restarted.
    pub(super) fn new_hours(
        &self,
        host: &HostName,
        rules: &HostRules,
    ) -> impl Iterator<Item = NewHour> {
        self.0.iter().filter_map(|it| it.new_hour(host, rules))
    }

    /// Frees what a metric keeps for a [`NewHour`] that will not be stored.
    pub(super) fn stop_waiting(&mut self, name: &str) {
        if let Some(compared) = self.get_mut(name) {
            compared.waiting = None;
        }
    }

    /// Sets the bands and the deviation of a metric for its current hour.
    pub(super) fn set_learned(&mut self, new_hour: &NewHour, learned: Learned) {
        self.set_bands(&new_hour.metric, learned.bands);
        let Some(ComparedMetric { sampled_ms, waiting, deviation, .. }) =
            self.get_mut(&new_hour.metric)
        else {
            return;
        };
        // A write that has failed brings the same hours again, and a backlog has earlier hours too.
        if waiting.is_some() {
            *deviation = learned.finding.after(deviation.take().map(|it| *it)).map(Box::new);
        }
        waiting.take_if(|_| new_hour.hour == *sampled_ms / HOUR_MS);
    }

    #[expect(clippy::cast_possible_truncation, reason = "seven digits suffice")]
    pub(super) fn set_bands(&mut self, name: &str, bands: Bands) {
        if let Some(compared) = self.get_mut(name) {
            compared.bands =
                bands.map(|band| band.map(|band| [*band.start() as f32, *band.end() as f32]));
        }
    }

    fn get_mut(&mut self, name: &str) -> Option<&mut ComparedMetric> {
        self.0.iter_mut().find(|compared| *compared.name == *name)
    }

    pub(super) fn condition_of(&mut self, name: &str) -> &mut Condition {
        &mut self.get_or_add(name).condition
    }

    pub(super) fn conditions_mut(&mut self) -> impl Iterator<Item = &mut Condition> {
        self.0.iter_mut().map(|compared| &mut compared.condition)
    }

    /// Clears all alerts.
    pub(super) fn end(&mut self, reason: EndReason, context: &mut AlertContext<'_>) {
        for ComparedMetric { name, mut condition, .. } in self.0.drain(..) {
            condition.end(Subject::of(&name), reason, context);
        }
    }
}

impl ComparedMetric {
    fn new_hour(&self, host: &HostName, rules: &HostRules) -> Option<NewHour> {
        self.waiting.as_ref().map(|waiting| NewHour {
            host: host.clone(),
            metric: self.name.as_str().into(),
            hour: self.sampled_ms / HOUR_MS,
            ended: waiting.ended,
            hold_hours: rules.unusual.hold_ms / HOUR_MS,
        })
    }

    /// Records the arrival of an occasional value. More than `longest_ms` since the last one is a
    /// gap. Returns whether the value is newer than the last one.
    fn receive(&mut self, sampled_ms: u64, longest_ms: u64, now_ms: u64) -> bool {
        if self.sampled_ms.checked_sub(sampled_ms).is_some_and(|late_ms| late_ms < HOUR_MS) {
            return false;
        }
        let before_ms = std::mem::replace(&mut self.received_ms, now_ms);
        if before_ms > 0 && self.sampled_ms > 0 {
            let is_gap = sampled_ms.saturating_sub(self.sampled_ms) > longest_ms;
            let waited_ms = if is_gap { 0 } else { now_ms.saturating_sub(before_ms) };
            self.condition.skip_step([self.sampled_ms, sampled_ms], waited_ms);
        }
        true
    }

    /// Adds a value to the averages, weighted by the time since the previous value, but at most by
    /// `longest_ms`. If the value begins a new hour, returns the hour that has ended.
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_precision_loss,
        reason = "seven digits suffice"
    )]
    fn add(&mut self, value: f64, sampled_ms: u64, longest_ms: u64) -> Option<EndedHour> {
        // A value beyond the range of `f32` would become infinite, which JSON cannot store.
        let value = (value as f32).clamp(-1e30, 1e30);
        let before_ms = std::mem::replace(&mut self.sampled_ms, sampled_ms);
        let passed_ms =
            if before_ms == 0 { u64::MAX } else { sampled_ms.abs_diff(before_ms).min(longest_ms) };
        let passed_s = passed_ms as f32 / 1_000.0;
        // An earlier version stored only the mean.
        self.extremes = if self.averages.is_some() { self.extremes } else { [self.mean; 2] };
        let averages = self.averages.get_or_insert([value.into(); 2]);
        for (average, timescale) in averages.iter_mut().zip(TIMESCALES) {
            *average += (f64::from(value) - *average)
                * f64::from(-(-passed_s / timescale.seconds()).exp_m1());
        }
        let ([low, high], recent) = (self.extremes, averages[0] as f32);
        let mut ended = None;
        if sampled_ms / HOUR_MS != before_ms / HOUR_MS {
            ended = (self.count > 0).then_some((before_ms / HOUR_MS, [self.mean, low, high]));
            self.count = 0;
            // A deviation from before a gap is too old to raise an alert.
            let is_after_gap = sampled_ms / HOUR_MS != before_ms / HOUR_MS + 1;
            self.deviation.take_if(|_| is_after_gap && !self.condition.alert.is_open());
        }
        self.extremes =
            if self.count == 0 { [recent; 2] } else { [low.min(recent), high.max(recent)] };
        self.mean = if self.count == 0 { value } else { self.mean };
        self.count = self.count.saturating_add(1);
        self.mean += (value - self.mean) / f32::from(self.count);
        ended
    }

    #[expect(clippy::cast_possible_truncation, reason = "the bands have seven digits")]
    fn evaluate(
        &mut self,
        (latest, unit): (f64, &str),
        rules: &HostRules,
        context: &mut AlertContext<'_>,
    ) {
        let Self {
            name,
            sampled_ms,
            averages,
            bands,
            deviation,
            outside_minute,
            raised_ms,
            condition,
            ..
        } = self;
        let mut rule = rule(name, rules);
        let is_outside = |(value, [low, high]): &(f32, [f32; 2])| !(low..=high).contains(&value);
        let mut known = averages
            .iter()
            .flatten()
            .zip(*bands)
            .filter_map(|(value, band)| Some((*value as f32, band?)));
        let Some((value, band)) = known.clone().find(is_outside).or_else(|| known.next()) else {
            condition.evaluate_missing(EndReason::Forgotten, *sampled_ms, &rule, context);
            return;
        };
        // A band without width means that the metric has never changed. Even the smallest deviation
        // then counts as unusual, so the metric gets a longer hold time. Custom metrics do not, as
        // they arrive too rarely.
        if band[0] >= band[1] && !is_custom_metric(name) {
            rule.hold_ms = rule.hold_ms.max(UNUSUAL_CONSTANT_HOLD_MS);
        }
        let was_open = condition.alert.is_open();
        // An earlier alert must not hide a job that did not run. That alert limits itself, as it
        // stays open until the next day.
        let kind = deviation.as_ref().map(|it| it.kind);
        let lacks_peak = matches!(kind, Some(DeviationKind::MissingPeak { .. }));
        let is_paused =
            !was_open && !lacks_peak && sampled_ms.abs_diff(*raised_ms) < UNUSUAL_PAUSE_MS;
        let minute = (*sampled_ms / MINUTE_MS) as u16;
        if bands.iter().flatten().any(|band| is_outside(&(latest as f32, *band))) {
            *outside_minute = minute;
        }
        let inside_ms = u64::from(minute.wrapping_sub(*outside_minute)) * MINUTE_MS;
        // After a spike, an average may take hours to return to a narrow band, long after the raw
        // values have. So an unusual average only counts if a raw value was also outside the band
        // within the last `echo_ms`.
        let echo_ms =
            if was_open || rule.hold_ms == 0 { UNUSUAL_ECHO_MS } else { rule.hold_ms / 2 };
        let is_average_outside = is_outside(&(value, band)) && inside_ms <= echo_ms;
        let has_ended = kind == Some(DeviationKind::Ended);
        let is_met = (is_average_outside || (kind.is_some() && !has_ended)) && !is_paused;
        // The alert about a missing peak must not hide a spike either, so that notifies as worse.
        let is_worse = lacks_peak && is_average_outside && value > band[1];
        let shown = deviation.as_ref().filter(|_| !(is_worse || (has_ended && is_met)));
        (rule.subject.item, rule.subject.severity) = (shown.map(|it| &it.item), is_worse.into());
        let (value, usual) =
            shown.map_or((value.into(), band.map(f64::from)), |it| (it.value, it.usual));
        let rounded = |value: f64| number(value, 2).parse().unwrap_or(value);
        context.with_details(
            || AlertDetails { usual: Some(usual.map(rounded)), ..details(rounded(value), unit) },
            |context| condition.evaluate(is_met, *sampled_ms, &rule, context),
        );
        if !was_open && condition.alert.is_open() {
            *raised_ms = *sampled_ms;
        }
    }

    /// Evaluates a sample that lacks this metric. `list` is the list that the metric belongs to, if
    /// the sample has it. The last value of an occasional metric keeps counting for a while.
    fn evaluate_missing(
        &mut self,
        list: Option<&List>,
        sampled_ms: u64,
        rules: &HostRules,
        context: &mut AlertContext<'_>,
    ) {
        let Self { name, received_ms, condition, .. } = self;
        if list.is_some_and(|list| list.ended) {
            condition.end(Subject::of(name), EndReason::Gone, context);
        } else if !is_occasional(name) || list.is_some_and(has_all_running) {
            condition.evaluate_missing(EndReason::Gone, sampled_ms, &rule(name, rules), context);
        } else if *received_ms == 0 {
            *received_ms = context.now_ms;
        } else if context.now_ms.saturating_sub(*received_ms) >= FORGET_AFTER_MS {
            condition.end(Subject::of(name), EndReason::Gone, context);
        }
    }
}

/// The metrics that `rules` compare.
fn names(rules: &HostRules) -> &[Box<str>] {
    if rules.unusual.enabled { &rules.unusual.metrics } else { &[] }
}

fn rule<'a>(name: &'a str, rules: &'a HostRules) -> ConditionRule<'a> {
    ConditionRule {
        subject: Subject::of(name),
        hold_ms: rules.unusual.hold_ms,
        delay_ms: rules.unusual.hold_ms,
        clear_hold_ms: rules.unusual.clear_hold_ms,
        repeat_ms: rules.unusual.repeat_ms,
        ..ConditionRule::at_once(AlertKind::Unusual, rules)
    }
}

/// The metric that the rule calls `name`. Unlike in thresholds, `load` is not divided by the number
/// of cores here, because the stored hourly values are not either.
fn metric_of(name: &str) -> MetricName<'_> {
    MetricName::of_resource(if name == "load" { "load_1m" } else { name })
}

/// Whether `rules` compare a metric that only some samples have.
pub(super) fn compares_occasional(rules: &HostRules) -> bool {
    names(rules).iter().any(|name| is_occasional(name))
}

/// Whether the metric is *occasional*, which means that only some samples have it: a custom metric,
/// a process, or a metric of a list.
fn is_occasional(name: &str) -> bool {
    is_custom_metric(name)
        || name.starts_with("process:")
        || (name.contains(':') && metric_of(name).family().is_none())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_gap_after_a_value_with_a_known_arrival_is_skipped() {
        for (received_ms, passed_ms, skipped_ms) in
            [(0, 60_001, 0), (1, 60_000, 0), (1, 60_001, 60_001)]
        {
            let mut metric =
                ComparedMetric { sampled_ms: 1, received_ms, ..ComparedMetric::default() };
            assert!(metric.receive(1 + passed_ms, 60_000, 1 + passed_ms));
            assert_eq!(metric.condition.since_ms, skipped_ms);
        }
    }
}
