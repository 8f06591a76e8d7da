//! Runs past values through the observer's [`Condition`], to preview how many alerts a threshold
//! would have raised. This is called a *replay*. Its input is a series of *steps*, each of which is
//! one sample or a summary of several consecutive samples.

use resources_model::contract::{
    AlertKind, AlertState, HostName, Labels, Level, ResourceLevel, Thresholds,
};
use resources_model::metric::MetricName;
use serde_json::json;

use crate::alert_slot::{AlertContext, Subject};
use crate::condition::{Condition, ConditionRule, longest_pause_ms};
use crate::defaults::ASSUMED_INTERVAL_MS;
use crate::entry::Entry;
use crate::resolver::{Tables, Values};
use crate::{HostRules, Rules, ThresholdRule};

/// A threshold that is being previewed, and is not saved yet.
#[derive(Debug)]
pub struct Draft {
    rules: Rules,
    entry: Entry,
}

impl Draft {
    /// Parses `keys` as the rules file would for `metric`, which is a name or a pattern.
    pub fn new(metric: &str, mut keys: Values) -> Result<Self, String> {
        keys.retain(|_, value| !value.is_null());
        keys.entry("enabled").or_insert(true.into());
        let own = json!({"default": {"paused": false, "metrics": {metric: keys}}});
        let rules =
            Tables { operator: own, dashboard: json!({}) }.rules().map_err(|error| error.reason)?;
        let entry =
            rules.file.default.entries.metrics.entries().last().cloned().unwrap_or_default();
        Ok(Self { rules, entry })
    }

    /// The name of its metric, or `None` for a pattern.
    pub fn name(&self) -> Option<&str> {
        self.entry.is_for_one_name().then(|| self.entry.text())
    }

    pub fn matches(&self, name: MetricName<'_>) -> bool {
        self.entry.matches(name)
    }

    /// Resolves `rules` for one host, with this threshold overriding all others.
    pub fn for_host(&self, rules: &Rules, host: &HostName, labels: &Labels) -> HostRules {
        HostRules::of(rules.tables_of(host, labels).chain([&self.rules.file.default]))
    }

    /// The rule of one metric, given the result of [`for_host`](Self::for_host). `None` if the
    /// units are incompatible.
    pub fn for_metric(
        &self,
        rules: &HostRules,
        name: MetricName<'_>,
        unit: &str,
    ) -> Option<ThresholdRule> {
        let threshold = if self.entry.threshold.is_some() {
            Some(self.entry.threshold_in(unit)?)
        } else {
            None
        };
        Some(ThresholdRule {
            threshold,
            repeat_ms: None,
            ..rules.metrics.rules.resolve(name, Some(unit))?
        })
    }
}

/// One sample, or a bucket of samples from history.
#[derive(Debug, Clone, Copy)]
pub struct ReplayStep {
    pub start_ms: u64,
    /// The time from its first to its last sample.
    pub width_ms: u64,
    pub lowest: f64,
    pub average: f64,
    pub highest: f64,
}

/// What a threshold would have done.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Outcome {
    pub alerts: u64,
    /// For how long an alert would have been raised, in total.
    pub raised_ms: u64,
    /// How often the threshold was exceeded too briefly to raise an alert.
    pub brief_peaks: u64,
    /// How much time the values cover, without the gaps between them.
    pub covered_ms: u64,
    /// When the last alert was raised.
    pub last_ms: Option<u64>,
}

/// The replay of one metric of one host.
#[derive(Debug)]
pub struct Replay<'a> {
    pub host: &'a HostName,
    /// The `resource` of its alerts.
    pub resource: &'a str,
    pub host_rules: &'a HostRules,
    pub rule: ThresholdRule,
    /// The level thresholds, for a rule that names a level.
    pub levels: Option<Thresholds>,
    /// The host's memory usage, for a rule with `memory_above`.
    pub memory: &'a [ReplayStep],
    /// The interval at which the host now reports the metric. The interval may have been longer in
    /// the past.
    pub period_ms: u64,
}

impl Replay<'_> {
    /// Whether a sample of `step` could raise an alert, or keep one raised.
    pub fn matters(&self, step: &ReplayStep) -> bool {
        self.exceeds(true, step.lowest) || self.exceeds(true, step.highest)
    }

    /// Replays `steps`, which must be in chronological order.
    pub fn run(&self, steps: &[ReplayStep]) -> Outcome {
        let rule = ConditionRule::of(
            AlertKind::Level,
            Subject::of(self.resource),
            &self.rule,
            self.host_rules,
        );
        let (mut condition, mut outcome, mut alerts) =
            (Condition::default(), Outcome::default(), Vec::new());
        let (mut before_ms, mut pace_ms) = (None, ASSUMED_INTERVAL_MS.max(self.period_ms));
        for step in steps {
            let last_ms = (step.width_ms > 0).then_some(step.start_ms + step.width_ms);
            for now_ms in [step.start_ms].into_iter().chain(last_ms) {
                let passed_ms = before_ms.replace(now_ms).map_or(0, |ms| now_ms.saturating_sub(ms));
                let is_gap = now_ms == step.start_ms && passed_ms > longest_pause_ms(pace_ms);
                let counted_ms = if is_gap { pace_ms } else { passed_ms };
                // `pace_ms` estimates the usual time between two values. It follows the data only
                // gradually, so that one gap does not become the usual time.
                pace_ms = passed_ms.min(pace_ms * 4).max(pace_ms / 2).max(self.period_ms);
                condition.shift((passed_ms - counted_ms).cast_signed());
                outcome.covered_ms += counted_ms;
                outcome.raised_ms += if condition.alert.is_raised() { counted_ms } else { 0 };

                let was_pending = condition.is_met && !condition.alert.is_raised();
                let context = &mut AlertContext::new(self.host, now_ms, &mut alerts);
                let exceeds = |was_exceeded, _| self.is_met(was_exceeded, step);
                condition.evaluate_value(step.average, exceeds, now_ms, &rule, context);
                outcome.brief_peaks += u64::from(was_pending && !condition.is_met);
                if alerts
                    .drain(..)
                    .any(|alert| alert.state == AlertState::Raised && alert.notifies())
                {
                    (outcome.alerts, outcome.last_ms) = (outcome.alerts + 1, Some(now_ms));
                }
            }
        }
        outcome
    }

    /// Whether the threshold is exceeded in `step`. If the step has samples on both sides of the
    /// threshold, its average decides.
    fn is_met(&self, was_exceeded: bool, step: &ReplayStep) -> bool {
        let extremes = [step.lowest, step.highest];
        let earlier =
            &self.memory[..self.memory.partition_point(|it| it.start_ms <= step.start_ms)];
        let memory = earlier.last().map(|it| ResourceLevel {
            name: "memory".into(),
            percentage: it.average,
            level: Level::Low,
        });
        extremes.iter().any(|value| self.exceeds(was_exceeded, *value))
            && (self.rule.hold_ms == 0 || self.exceeds(was_exceeded, step.average))
            && !self.rule.is_memory_plenty(was_exceeded, memory.as_slice())
    }

    fn exceeds(&self, was_exceeded: bool, percentage: f64) -> bool {
        let level = self.levels.map_or(Level::Low, |levels| levels.level(percentage));
        self.rule.enabled
            && self.rule.is_exceeded_by_usage(
                was_exceeded,
                &ResourceLevel { name: "".into(), percentage, level },
            )
    }
}

#[cfg(test)]
mod tests;
