//! Warns once, about a week before a slowly growing disk is full. The web server computes the
//! forecasts from history, and sends them in its heartbeats. Times are by the observer's clock.

use resources_model::contract::{AlertKind, Disk, EndReason, Level};
use resources_model::forecast::{DiskForecast, WARNING_MS, round_words};
use resources_rules::HostRules;
use resources_rules::alert_slot::{AlertContext, Subject};
use resources_rules::condition::{Condition, ConditionRule};
use serde::{Deserialize, Serialize};

use super::Host;
use crate::defaults::DAY_MS;

/// A warning stays for this long without a forecast, and is not raised again for this long after
/// its end. So a forecast that wobbles warns once.
const STEADY_MS: u64 = 7 * DAY_MS;

/// A disk without a forecast has been cleaned up if its usage has fallen by this many percentage
/// points. Its warning then ends at once.
const CLEANED_POINTS: f64 = 5.0;

/// The warning about one disk.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Warning {
    pub(super) condition: Condition,
    /// The current usage of space or inodes; `None` while the disk is not mounted.
    percentage: Option<f64>,
    /// The usage at the last forecast.
    forecast_percentage: f64,
    /// When the warning was last open.
    open_ms: u64,
}

/// Whether the disk `resource` may get a warning. One without a threshold is meant to be full.
pub(super) fn is_enabled(resource: &str, rules: &HostRules) -> bool {
    rules.filling.enabled
        && rules.filling.has_forecast
        && rules.metrics.usage_rule(resource).is_some()
}

impl Warning {
    /// Records the usage of `disk`. Ends the warning if the web server has long sent no forecasts,
    /// as without history.
    pub(super) fn record_usage(
        &mut self,
        resource: &str,
        disk: Option<&Disk>,
        context: &mut AlertContext<'_>,
    ) {
        self.percentage = disk.map(Disk::percentage);
        if self.open_ms > 0 && context.now_ms >= self.open_ms + 2 * STEADY_MS {
            self.end(Subject::of(resource), EndReason::Gone, context);
        }
    }

    pub(super) fn end(
        &mut self,
        subject: Subject<'_>,
        reason: EndReason,
        context: &mut AlertContext<'_>,
    ) {
        self.condition.end(Subject { level: Some(Level::Medium), ..subject }, reason, context);
        // A rule that is turned on again warns again.
        if reason == EndReason::RuleRemoved {
            self.open_ms = 0;
        }
    }

    /// Evaluates the disk's `forecast`. No warning is added if the disk `has_alert` of another kind.
    fn evaluate(
        &mut self,
        forecast: Option<&DiskForecast>,
        has_alert: bool,
        rule: ConditionRule<'_>,
        context: &mut AlertContext<'_>,
    ) {
        let is_open = self.condition.alert.is_open();
        let may_warn = !has_alert && context.now_ms.abs_diff(self.open_ms) >= STEADY_MS;
        let forecast = forecast.filter(|it| is_open || (may_warn && it.full_in_ms <= WARNING_MS));
        let note = forecast.map(|it| format!("full in {}", round_words(it.full_in_ms)));
        if let Some(forecast) = forecast {
            self.forecast_percentage = forecast.percentage.clamp(0.0, 100.0);
            self.percentage = Some(self.forecast_percentage);
        }
        let is_cleaned =
            self.percentage.is_some_and(|it| it <= self.forecast_percentage - CLEANED_POINTS);
        let rule = ConditionRule {
            subject: Subject { percentage: self.percentage, note: note.as_deref(), ..rule.subject },
            clear_hold_ms: if is_cleaned { 0 } else { STEADY_MS },
            end: match self.percentage {
                None => EndReason::Gone,
                // A full disk has no forecast either.
                Some(_) if has_alert && !is_cleaned => EndReason::Replaced,
                Some(_) => EndReason::Recovered,
            },
            ..rule
        };
        self.condition.evaluate(forecast.is_some(), context.now_ms, &rule, context);
        if self.condition.alert.is_open() {
            self.open_ms = context.now_ms;
        }
    }
}

impl Host {
    /// Evaluates the host's `forecasts`, which are those of all its disks that will soon be full.
    /// Returns whether any disk has a warning, or recently had one.
    pub(in super::super) fn evaluate_forecasts(
        &mut self,
        forecasts: &[&DiskForecast],
        context: &mut AlertContext<'_>,
    ) -> bool {
        // The forecast for a host that sends nothing is not known.
        if self.is_gone(context.now_ms) || self.awaits_labels {
            return false;
        }
        let mut has_warning = false;
        for resource in &mut self.resources {
            let (Some(filling), name) = (&mut resource.filling, &*resource.name) else { continue };
            let is_its = |it: &&DiskForecast| name.strip_prefix("disk:") == Some(&it.mount_point);
            let forecast = forecasts.iter().copied().find(is_its);
            if forecast.is_none() && filling.warning.is_none() {
                continue;
            }
            let subject = Subject { level: Some(Level::Medium), ..Subject::of(name) };
            let rule = ConditionRule {
                subject,
                ..ConditionRule::at_once(AlertKind::Filling, &self.rules)
            };
            let has_alert = resource.too_high.alert.is_open() || filling.condition.alert.is_open();
            let warning = filling.warning.get_or_insert_default();
            if is_enabled(name, &self.rules) {
                warning.evaluate(forecast, has_alert, rule, context);
            } else {
                warning.end(subject, EndReason::RuleRemoved, context);
            }
            filling.warning.take_if(|it| {
                !it.condition.is_active() && context.now_ms.abs_diff(it.open_ms) >= STEADY_MS
            });
            has_warning |= filling.warning.is_some();
        }
        has_warning
    }
}
