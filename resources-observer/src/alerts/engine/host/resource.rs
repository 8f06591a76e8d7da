//! Evaluates the usage of one resource that has a level: CPU, memory, swap or a disk.

use compact_str::CompactString;
use resources_model::contract::{
    AlertEdit, AlertKind, Analysis, Disk, EndReason, ResourceLevel, Unreadable,
};
use resources_model::metric::{Family, MetricName, Sample};
use resources_rules::alert_slot::{AlertContext, Subject};
use resources_rules::condition::{Condition, ConditionRule};
use resources_rules::{HostRules, severity};
use serde::{Deserialize, Serialize};

use super::filling::{DiskSample, Filling};
use super::forecast;
use crate::alerts::engine::unreadable;

/// The state of one resource.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Resource {
    pub(super) name: CompactString,
    /// Whether its usage is beyond the threshold. This is timed by the host's clock.
    #[serde(rename = "above")]
    pub(super) too_high: Condition,
    /// Only set for a disk.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) filling: Option<Box<Filling>>,
}

impl Resource {
    pub(super) fn new(name: &str) -> Self {
        Self { name: name.into(), too_high: Condition::default(), filling: None }
    }

    /// Evaluates the resource's `usage` in `analysis`. `usage` is `None` if the sample lacks the
    /// resource, as after a disk was unmounted.
    pub(super) fn evaluate(
        &mut self,
        usage: Option<&ResourceLevel>,
        analysis: &Analysis,
        host_rules: &HostRules,
        context: &mut AlertContext<'_>,
    ) {
        if self.too_high.is_idle()
            && usage.is_some_and(|usage| host_rules.metrics.is_in_safe_range(usage))
        {
            return;
        }
        let subject = Subject {
            resource: Some(&self.name),
            level: usage.map(|usage| usage.level),
            percentage: usage.map(|usage| usage.percentage),
            ..Subject::default()
        };
        let Some(threshold_rule) = host_rules.metrics.usage_rule(&self.name) else {
            self.too_high.end(subject, EndReason::RuleRemoved, context);
            return;
        };
        let mut rule = ConditionRule::of(AlertKind::Level, subject, &threshold_rule, host_rules);
        let Some(usage) = usage else {
            self.too_high.evaluate_missing(EndReason::Gone, analysis.timestamp_ms, &rule, context);
            return;
        };
        let mut value = usage.percentage;
        if threshold_rule.is_by_level() {
            value = exact_percentage(usage, analysis);
            // The analyzer's levels are not known here. But they must have been edited if a usage
            // that had the level no longer has it.
            if !threshold_rule.is_exceeded_by_usage(false, usage) && self.too_high.was_met_at(value)
            {
                self.too_high.end_by_edit(subject, AlertEdit::Threshold, context);
            }
        }
        let is_plenty =
            |was_exceeded| threshold_rule.is_memory_plenty(was_exceeded, &analysis.resources);
        let exceeds = |was_exceeded, percentage| {
            let usage = ResourceLevel { percentage, ..usage.clone() };
            threshold_rule.is_exceeded_by_usage(was_exceeded, &usage) && !is_plenty(was_exceeded)
        };
        let was_too_high = self.too_high.uses_clear_threshold();
        if exceeds(was_too_high, usage.percentage) {
            rule.subject.severity =
                severity::of_value(&threshold_rule, &self.name, usage.percentage, "%");
        } else if threshold_rule.is_exceeded_by_usage(was_too_high, usage) {
            rule.subject.note =
                self.too_high.alert.is_raised().then_some("enough memory is available again");
        }
        self.too_high.evaluate_value(value, exceeds, analysis.timestamp_ms, &rule, context);
    }

    /// See [`unreadable::is_in_gap`].
    pub(super) fn is_in_gap(&self, gaps: &[Unreadable]) -> bool {
        unreadable::is_in_gap(gaps, MetricName::of_resource(&self.name), None)
    }

    /// Evaluates whether the resource will soon be full, if it is a disk.
    pub(super) fn evaluate_filling(
        &mut self,
        analysis: &Analysis,
        gaps: &[Unreadable],
        rules: &HostRules,
        context: &mut AlertContext<'_>,
    ) {
        let disk = disk_of(analysis, &self.name);
        if disk.is_some() || (self.filling.is_some() && !self.is_in_gap(gaps)) {
            let sample = DiskSample {
                resource: &self.name,
                disk,
                has_level_alert: self.too_high.alert.is_raised(),
                sampled_ms: analysis.timestamp_ms,
            };
            self.filling.get_or_insert_default().evaluate(sample, rules, context);
        }
    }

    /// Clears the alerts whose rule is disabled.
    pub(super) fn end_disabled(&mut self, rules: &HostRules, context: &mut AlertContext<'_>) {
        let subject = Subject::of(&self.name);
        if !self.too_high.is_idle() && rules.metrics.usage_rule(&self.name).is_none() {
            self.too_high.end(subject, EndReason::RuleRemoved, context);
        }
        if let Some(filling) = self.filling.as_mut().filter(|_| !rules.filling.enabled) {
            filling.condition.end(subject, EndReason::RuleRemoved, context);
        }
        if let Some(filling) = self.filling.as_mut().filter(|it| it.warning.is_some())
            && !forecast::is_enabled(&self.name, rules)
        {
            filling.end_warning(subject, EndReason::RuleRemoved, context);
        }
    }

    /// See [`Condition::apply_threshold`].
    pub(super) fn apply_threshold(&mut self, rules: &HostRules, context: &mut AlertContext<'_>) {
        if let Some(rule) = rules.metrics.usage_rule(&self.name) {
            self.too_high.apply_threshold(&rule, Subject::of(&self.name), context);
        }
    }

    /// Clears its alerts.
    pub(super) fn end(&mut self, reason: EndReason, context: &mut AlertContext<'_>) {
        let subject = Subject::of(&self.name);
        self.too_high.end(subject, reason, context);
        if let Some(filling) = &mut self.filling {
            filling.condition.end(subject, reason, context);
            filling.end_warning(subject, reason, context);
        }
    }

    /// See [`Condition::inherit`].
    pub(super) fn inherit(&mut self, former: Self, context: &mut AlertContext<'_>) {
        let subject = Subject::of(&self.name);
        self.too_high.inherit(former.too_high, subject, context);
        if let Some(mut replaced) = former.filling.and_then(|filling| self.filling.replace(filling))
        {
            replaced.condition.end(subject, EndReason::Replaced, context);
            replaced.end_warning(subject, EndReason::Replaced, context);
        }
    }

    /// See [`Condition::shift`].
    pub(super) fn shift(&mut self, by_ms: i64) {
        self.too_high.shift(by_ms);
        if let Some(filling) = &mut self.filling {
            filling.shift(by_ms);
        }
    }

    pub(super) fn conditions_mut(&mut self) -> impl Iterator<Item = &mut Condition> {
        let filling = self.filling.iter_mut().flat_map(|filling| filling.conditions_mut());
        std::iter::once(&mut self.too_high).chain(filling)
    }

    /// Its heap memory, in bytes.
    #[cfg(test)]
    pub(super) fn heap_bytes(&self) -> usize {
        let filling = self.filling.as_ref().map_or(0, |_| size_of::<Filling>());
        self.too_high.heap_bytes() + filling
    }
}

/// The percentage of `usage` before it was rounded, from which its level was computed.
fn exact_percentage(usage: &ResourceLevel, analysis: &Analysis) -> f64 {
    let mut exact = usage.percentage;
    for family in Family::WITH_LEVEL {
        Sample::from(analysis).unrounded().each_of(family, |metric| {
            // The usage may also be that of another host with the same name.
            if metric.name.has_resource(&usage.name) && (metric.value - exact).abs() < 0.01 {
                exact = metric.value;
            }
        });
    }
    exact
}

/// The disk that `resource` names, if its size is known.
pub(super) fn disk_of<'a>(analysis: &'a Analysis, resource: &str) -> Option<&'a Disk> {
    let mount_point = resource.strip_prefix("disk:")?;
    analysis.disks.iter().find(|disk| *disk.mount_point == *mount_point && disk.total_bytes > 0)
}
