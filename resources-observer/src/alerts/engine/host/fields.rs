//! Evaluates the thresholds of the metrics in a sample's fields, such as load, temperatures and
//! custom metrics. The module `resource` evaluates CPU, memory, swap and disk usage.
//!
//! A metric only has a state, which is called a [`Problem`], while it is beyond its threshold or
//! recently was.

use std::ops::Range;
use std::sync::LazyLock;

use resources_model::contract::{AlertDetails, AlertKind, Analysis, EndReason, Unreadable};
use resources_model::metric::{Family, Metric, MetricName, Sample};
use resources_rules::alert_slot::{AlertContext, Subject};
use resources_rules::condition::ConditionRule;
use resources_rules::{HostRules, ThresholdRule, severity};

use super::problems::{
    About, LATE_MS, LastValue, Problem, Problems, details, is_custom_metric, named_unit,
};
use super::twins::{Twins, with_twins};
use crate::alerts::engine::unreadable::is_in_gap;

/// The metric `temperature`, which is the value of the hottest sensor.
const HOTTEST: MetricName<'static> = MetricName::new("temperature", None, None);

static SENSORS: LazyLock<&Family> = LazyLock::new(|| {
    MetricName::new(HOTTEST.kind, Some(""), None).family().expect("sensors are a family")
});

/// The fields of one sample, with the rules that apply to them.
#[derive(Debug, Clone, Copy)]
pub(super) struct Fields<'a> {
    pub(super) analysis: &'a Analysis,
    /// What the tracker could not read, or had no room for.
    pub(super) gaps: &'a [Unreadable],
    /// The host's *twins*: other hosts that send under the same name. The worst value of all their
    /// newest samples counts.
    pub(super) twins: Option<&'a Twins>,
    /// Identifies the tracker process that sent `analysis`.
    pub(super) run: u64,
    /// The number of cores, for samples that do not state it.
    pub(super) cores: u16,
    pub(super) rules: &'a HostRules,
}

/// The value of a metric that is beyond its threshold, or that already has a [`Problem`].
#[derive(Debug, Clone, Copy)]
struct Reading<'a> {
    metric: Metric<'a>,
    /// For [`HOTTEST`], the label of that sensor.
    sensor: Option<&'a str>,
    rule: Option<ThresholdRule>,
    is_met: bool,
}

impl<'a> Fields<'a> {
    /// Updates the host's `problems` with the values of this sample.
    pub(super) fn evaluate(&self, problems: &mut Problems, context: &mut AlertContext<'_>) {
        let mut readings = Vec::new();
        for analysis in self.analyses() {
            self.read(&sample_of(analysis, self.cores), problems, &mut readings);
        }
        for reading in readings {
            if let Some(problem) = problems.get_or_add(About::Field, reading.metric.name) {
                self.evaluate_reading(problem, &reading, context);
            }
        }
        problems.0.retain_mut(|problem| {
            if problem.about == About::Field && problem.sampled_ms != self.analysis.timestamp_ms {
                self.evaluate_missing(problem, context);
            }
            problem.about != About::Field || !problem.condition.is_idle()
        });
    }

    fn analyses(&self) -> impl Iterator<Item = &'a Analysis> + use<'a> {
        with_twins(self.analysis, self.twins, self.run)
    }

    fn has_sensor(&self, label: &str) -> bool {
        self.analyses().flat_map(|it| &it.temperatures).any(|sensor| *sensor.label == *label)
    }

    /// Collects the readings of each *family* of metrics, such as all temperatures, that has a
    /// threshold. Each family has a precomputed *safe range* of values that raise no alert, so most
    /// values need no lookup of their rule.
    fn read(&self, sample: &Sample<'a>, problems: &Problems, readings: &mut Vec<Reading<'a>>) {
        for (family, safe) in &self.rules.metrics.families {
            if family.item.is_none() && family.kind == HOTTEST.kind {
                if let Some(mut metric) = self.hottest_sensor(sample, safe, problems) {
                    let sensor = std::mem::replace(&mut metric.name, HOTTEST).item;
                    self.add_reading(metric, sensor, problems, readings);
                }
                continue;
            }
            sample.each_of(family, |metric| {
                if !safe.contains(&metric.value) || find(problems, metric.name).is_some() {
                    self.add_reading(metric, None, problems, readings);
                }
            });
        }
    }

    /// The hottest sensor without a rule of its own, or `None` if all are in the safe range and
    /// there is no current problem. Only the hottest counts, as a hot CPU has a sensor for each
    /// core but should raise only one alert.
    fn hottest_sensor(
        &self,
        sample: &Sample<'a>,
        safe: &Range<f64>,
        problems: &Problems,
    ) -> Option<Metric<'a>> {
        let mut is_needed = find(problems, HOTTEST).is_some();
        sample.each_of(&SENSORS, |sensor| is_needed |= !safe.contains(&sensor.value));
        if !is_needed {
            return None;
        }
        let mut hottest: Option<Metric<'a>> = None;
        sample.each_of(&SENSORS, |sensor| {
            if hottest.is_none_or(|so_far| sensor.value > so_far.value)
                && self.rules.metrics.rules.resolve(sensor.name, None).is_none()
            {
                hottest = Some(sensor);
            }
        });
        hottest
    }

    /// Adds a reading for `metric` if it matters. Among twins, a value beyond the threshold wins.
    fn add_reading(
        &self,
        metric: Metric<'a>,
        sensor: Option<&'a str>,
        problems: &Problems,
        readings: &mut Vec<Reading<'a>>,
    ) {
        let known = find(problems, metric.name);
        let was_exceeded = known.is_some_and(|problem| problem.condition.uses_clear_threshold());
        let rule = self.rules.metrics.rules.metric_rule(&metric);
        let is_met = rule.is_some_and(|rule| rule.is_exceeded(was_exceeded, metric.value));
        let reading = Reading { metric, sensor, rule, is_met };
        match readings.iter_mut().find(|other| other.metric.name == metric.name) {
            Some(other) if is_met && !other.is_met => *other = reading,
            None if is_met || known.is_some() => readings.push(reading),
            _ => {}
        }
    }

    fn evaluate_reading(
        &self,
        problem: &mut Problem,
        reading: &Reading<'_>,
        context: &mut AlertContext<'_>,
    ) {
        let Reading { metric, sensor, rule, is_met } = *reading;
        let sampled_ms = self.analysis.timestamp_ms;
        let Some(rule) = rule else { return problem.end(EndReason::RuleRemoved, context) };
        if is_custom_metric(&problem.name) {
            // Ignore a value that arrives after a newer one.
            if (1..LATE_MS).contains(&problem.sampled_ms.saturating_sub(sampled_ms)) {
                return;
            }
            let (unit, received_ms) = (named_unit(metric.unit), context.now_ms);
            let last = LastValue { value: metric.value, unit, received_ms };
            if let Some(before) = problem.last.replace(Box::new(last)) {
                let waited_ms = received_ms.saturating_sub(before.received_ms);
                problem.condition.skip_step([problem.sampled_ms, sampled_ms], waited_ms);
            }
        }
        if is_met && problem.sensor.as_deref() != sensor {
            problem.sensor = sensor.map(Into::into);
        }
        // While the hot sensor is missing, other sensors that are cool do not show a recovery.
        if problem.condition.is_active()
            && problem.sensor.as_deref().is_some_and(|hot| !self.has_sensor(hot))
        {
            return;
        }
        problem.sampled_ms = sampled_ms;
        let severity = severity::of_value(&rule, &problem.name, metric.value, metric.unit);
        let (subject, condition) = problem.subject_and_condition();
        let subject = Subject { severity, ..subject };
        let exceeds = move |was_exceeded, value| rule.is_exceeded(was_exceeded, value);
        let rule = ConditionRule::of(AlertKind::Level, subject, &rule, self.rules);
        context.with_details(
            || AlertDetails {
                sensor: sensor.map(Into::into),
                ..details(metric.value, metric.unit)
            },
            |context| condition.evaluate_value(metric.value, exceeds, sampled_ms, &rule, context),
        );
    }

    /// Evaluates a problem whose metric the sample lacks.
    fn evaluate_missing(&self, problem: &mut Problem, context: &mut AlertContext<'_>) {
        let Self { analysis, rules, .. } = *self;
        let Some(rule) = problem.rule(None, rules) else {
            return problem.end(EndReason::RuleRemoved, context);
        };
        // In two cases a missing metric is not gone. A custom metric is only in its script's
        // samples, and its last value counts until the next one. And a script's sample has no other
        // metrics.
        if is_custom_metric(&problem.name) || analysis.has_only_custom_metrics() {
            return;
        }
        if is_in_gap(self.gaps, problem.parts(), problem.sensor.as_deref()) {
            return problem.condition.mark_unknown(analysis.timestamp_ms);
        }
        // Most samples list no processes, which does not mean that this one is gone.
        let is_unknown = analysis.processes.is_empty() && problem.name.starts_with("process:");
        let (subject, condition) = problem.subject_and_condition();
        let rule = ConditionRule::of(AlertKind::Level, subject, &rule, rules);
        if !is_unknown {
            condition.evaluate_missing(EndReason::Gone, analysis.timestamp_ms, &rule, context);
        }
    }
}

fn find<'a>(problems: &'a Problems, name: MetricName<'_>) -> Option<&'a Problem> {
    problems.position(About::Field, name).map(|index| &problems.0[index])
}

/// The number of cores, if `analysis` states it.
pub(super) fn cores_of(analysis: &Analysis) -> Option<u16> {
    let listed = Some(analysis.cores_percentage.len() as u64).filter(|cores| *cores > 0);
    let cores = listed.or_else(|| analysis.system.as_ref()?.cores)?;
    Some(u16::try_from(cores).unwrap_or(u16::MAX))
}

/// The metrics of `analysis`. `cores` is used if it does not state its number of cores.
pub(super) fn sample_of(analysis: &Analysis, cores: u16) -> Sample<'_> {
    Sample::from(analysis).with_cores(cores_of(analysis).unwrap_or(cores))
}
