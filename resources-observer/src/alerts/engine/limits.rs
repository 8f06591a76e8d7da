//! Judges the metrics in the fields of a sample by their limits. `resource` judges those with a level.

use std::ops::Range;
use std::sync::LazyLock;

use resources_core::contract::{AlertDetails, AlertKind, Analysis, EndReason};
use resources_core::metric::{Family, Metric, MetricName, Sample};
use resources_rules::alert_slot::{Context, Subject};
use resources_rules::condition::ConditionRule;
use resources_rules::{HostRules, LimitRule, severity};

use super::problems::{About, LATE_MS, LastValue, Problem, Problems, is_of_script};
use crate::defaults::FORGET_AFTER_MS;

const HOTTEST: MetricName<'static> = MetricName::new("temperature", None, None);

static SENSORS: LazyLock<&Family> = LazyLock::new(|| {
    MetricName::new(HOTTEST.kind, Some(""), None).family().expect("sensors are a family")
});

/// A metric that is beyond its limit, or has a state.
#[derive(Debug, Clone, Copy)]
struct Reading<'a> {
    metric: Metric<'a>,
    sensor: Option<&'a str>,
    rule: Option<LimitRule>,
    holds: bool,
}

impl Problems {
    /// Judges the sample that was taken at `own.timestamp_ms`. `analyses` are that one and the newest ones
    /// of its twins, of which the worst value counts. `cores` are those of a sample that names none.
    pub(super) fn judge_fields<'a>(
        &mut self,
        own: &Analysis,
        analyses: impl Iterator<Item = &'a Analysis> + Clone,
        cores: u16,
        rules: &HostRules,
        context: &mut Context<'_>,
    ) {
        let mut readings = Vec::new();
        for analysis in analyses.clone() {
            self.read(&sample_of(analysis, cores), rules, &mut readings);
        }
        let sensors = analyses.flat_map(|analysis| &analysis.temperatures);
        let has_sensor = |label: &str| sensors.clone().any(|sensor| *sensor.label == *label);
        for reading in readings {
            if let Some(problem) = self.state(About::Field, reading.metric.name) {
                problem.judge(&reading, has_sensor, own.timestamp_ms, rules, context);
            }
        }
        self.0.retain_mut(|problem| {
            if problem.about == About::Field && problem.sampled_ms != own.timestamp_ms {
                problem.judge_absent(own, rules, context);
            }
            problem.about != About::Field || !problem.condition.is_idle()
        });
    }

    /// Walks the families that have a limit. A value in the calm range of its family needs no rule.
    fn read<'a>(&self, sample: &Sample<'a>, rules: &HostRules, readings: &mut Vec<Reading<'a>>) {
        for (family, calm) in &rules.metrics.families {
            if family.item.is_none() && family.kind == HOTTEST.kind {
                self.read_hottest(sample, calm, rules, readings);
                continue;
            }
            sample.each_of(family, |metric| {
                if !calm.contains(&metric.value) || self.has(metric.name) {
                    self.add_reading(metric, None, rules, readings);
                }
            });
        }
    }

    /// A hot CPU has a sensor for each core, and is one problem. Sensors with a rule of their own are
    /// not part of it.
    fn read_hottest<'a>(
        &self,
        sample: &Sample<'a>,
        calm: &Range<f64>,
        rules: &HostRules,
        readings: &mut Vec<Reading<'a>>,
    ) {
        let mut is_needed = self.has(HOTTEST);
        sample.each_of(&SENSORS, |sensor| is_needed |= !calm.contains(&sensor.value));
        if !is_needed {
            return;
        }
        let mut hottest: Option<Metric<'a>> = None;
        sample.each_of(&SENSORS, |sensor| {
            if hottest.is_none_or(|most| sensor.value > most.value)
                && rules.metrics.rules.resolve(sensor.name, None).is_none()
            {
                hottest = Some(sensor);
            }
        });
        if let Some(mut metric) = hottest {
            let sensor = std::mem::replace(&mut metric.name, HOTTEST).item;
            self.add_reading(metric, sensor, rules, readings);
        }
    }

    fn has(&self, name: MetricName<'_>) -> bool {
        !self.is_empty() && self.position(About::Field, name).is_some()
    }

    fn add_reading<'a>(
        &self,
        metric: Metric<'a>,
        sensor: Option<&'a str>,
        rules: &HostRules,
        readings: &mut Vec<Reading<'a>>,
    ) {
        let known = self.position(About::Field, metric.name).map(|at| &self.0[at]);
        let was_exceeded = known.is_some_and(|problem| problem.condition.is_past_limit());
        let rule = rules.metrics.rules.of_metric(&metric);
        let holds = rule.is_some_and(|rule| rule.is_exceeded(was_exceeded, metric.value));
        let reading = Reading { metric, sensor, rule, holds };
        match readings.iter_mut().find(|other| other.metric.name == metric.name) {
            Some(other) if holds && !other.holds => *other = reading,
            None if holds || known.is_some() => readings.push(reading),
            _ => {}
        }
    }

    /// Judges the last values of scripts again: holds and quiet hours end between two of them.
    pub(super) fn tick(&mut self, rules: &HostRules, context: &mut Context<'_>) {
        self.0.retain_mut(|problem| {
            if is_of_script(&problem.name) {
                problem.judge_last_value(rules, context);
            }
            !is_of_script(&problem.name) || !problem.condition.is_idle()
        });
    }

    /// Whether [`tick`](Self::tick) has something to judge.
    pub(super) fn has_last_values(&self) -> bool {
        self.0.iter().any(|problem| is_of_script(&problem.name))
    }

    /// The last values of scripts do not age in the `away_ms` before `now_ms`.
    pub(super) fn resume(&mut self, away_ms: u64, now_ms: u64) {
        for last in self.0.iter_mut().filter_map(|problem| problem.last.as_mut()) {
            last.received_ms = last.received_ms.saturating_add(away_ms).min(now_ms);
        }
    }
}

impl Problem {
    fn judge(
        &mut self,
        &Reading { metric, sensor, rule, holds }: &Reading<'_>,
        has_sensor: impl Fn(&str) -> bool,
        sampled_ms: u64,
        rules: &HostRules,
        context: &mut Context<'_>,
    ) {
        let Some(rule) = rule else { return self.end(EndReason::RuleRemoved, context) };
        if is_of_script(&self.name) {
            if (1..LATE_MS).contains(&self.sampled_ms.saturating_sub(sampled_ms)) {
                return;
            }
            let (unit, received_ms) = (named_unit(metric.unit), context.now_ms);
            let last = LastValue { value: metric.value, unit, received_ms };
            if let Some(before) = self.last.replace(Box::new(last)) {
                let waited_ms = received_ms.saturating_sub(before.received_ms);
                self.condition.skip_step([self.sampled_ms, sampled_ms], waited_ms);
            }
        }
        if holds && self.sensor.as_deref() != sensor {
            self.sensor = sensor.map(Into::into);
        }
        // Other sensors that are cool say nothing about the hot one.
        if self.condition.is_active() && self.sensor.as_deref().is_some_and(|hot| !has_sensor(hot))
        {
            return;
        }
        self.sampled_ms = sampled_ms;
        let severity = severity::of_value(&rule, &self.name, metric.value, metric.unit);
        let (subject, condition) = self.split();
        let subject = Subject { severity, ..subject };
        let rule = ConditionRule::of(AlertKind::Level, subject, &rule, rules);
        context.with_details(
            || AlertDetails {
                sensor: sensor.map(Into::into),
                ..details(metric.value, metric.unit)
            },
            |context| condition.judge(holds, sampled_ms, &rule, context),
        );
    }

    /// Judges a sample that does not have it.
    fn judge_absent(&mut self, analysis: &Analysis, rules: &HostRules, context: &mut Context<'_>) {
        let Some(rule) = self.rule(None, rules) else {
            return self.end(EndReason::RuleRemoved, context);
        };
        // The last value of a script counts until its next one, and a script knows no others.
        if is_of_script(&self.name) || analysis.has_only_figures() {
            return;
        }
        // Most samples list no process, which says nothing about any.
        let is_unknown = analysis.processes.is_empty() && self.name.starts_with("process:");
        let (subject, condition) = self.split();
        let rule = ConditionRule::of(AlertKind::Level, subject, &rule, rules);
        if !is_unknown {
            condition.judge_absent(EndReason::Gone, analysis.timestamp_ms, &rule, context);
        }
    }

    fn judge_last_value(&mut self, rules: &HostRules, context: &mut Context<'_>) {
        // An alert that was taken over has no value.
        let received_ms = self.last.as_ref().map_or(self.sampled_ms, |last| last.received_ms);
        let age_ms = context.now_ms.saturating_sub(received_ms);
        if age_ms >= FORGET_AFTER_MS {
            return self.end(EndReason::Gone, context);
        }
        let Some(LastValue { value, unit, .. }) = self.last.as_deref().cloned() else { return };
        let at_ms = self.sampled_ms + age_ms;
        self.judge_value(value, &unit.unwrap_or_default(), at_ms, rules, context);
    }

    /// Judges a value that came earlier and still counts at `at_ms`.
    pub(super) fn judge_value(
        &mut self,
        value: f64,
        unit: &str,
        at_ms: u64,
        rules: &HostRules,
        context: &mut Context<'_>,
    ) {
        let Some(rule) = self.rule(Some(unit), rules) else {
            return self.end(EndReason::RuleRemoved, context);
        };
        let severity = severity::of_value(&rule, &self.name, value, unit);
        let (subject, condition) = self.split();
        let subject = Subject { severity, ..subject };
        let holds = rule.is_exceeded(condition.is_past_limit(), value);
        let rule = ConditionRule::of(AlertKind::Level, subject, &rule, rules);
        context.with_details(
            || details(value, unit),
            |context| condition.judge(holds, at_ms, &rule, context),
        );
    }
}

/// The details of an alert about a metric.
pub(super) fn details(value: f64, unit: &str) -> AlertDetails {
    AlertDetails { value: Some(value), unit: named_unit(unit), ..AlertDetails::default() }
}

fn named_unit(unit: &str) -> Option<Box<str>> {
    (!unit.is_empty()).then(|| unit.into())
}

/// The cores that `analysis` names.
pub(super) fn cores_of(analysis: &Analysis) -> Option<u16> {
    let listed = Some(analysis.cores_percentage.len() as u64).filter(|cores| *cores > 0);
    let cores = listed.or_else(|| analysis.system.as_ref()?.cores)?;
    Some(u16::try_from(cores).unwrap_or(u16::MAX))
}

/// The metrics of `analysis`. Its host had this many `cores` before.
pub(super) fn sample_of(analysis: &Analysis, cores: u16) -> Sample<'_> {
    Sample::from(analysis).with_cores(cores_of(analysis).unwrap_or(cores))
}
