//! Rates how far a value is beyond its threshold. An open alert notifies again when its severity
//! rises by a whole step.

use resources_model::metric::MetricName;

use crate::ThresholdRule;
use crate::defaults::FULL_PERCENTAGE;
use crate::threshold::Threshold;

/// The most steps beyond a threshold. This limits the notifications about one alert.
const MAX_STEPS: f64 = 3.0;
/// The severity of a resource that is full.
pub(crate) const FULL: f64 = 6.0;
const DEGREES_PER_STEP: f64 = 10.0;

/// One step for each factor of three by which a value is beyond its threshold.
pub fn of_ratio(ratio: f64) -> f64 {
    ratio.max(1.0).log(3.0).min(MAX_STEPS)
}

/// One step each time the free capacity shrinks to 40 %, and one when it is full: at 90, 96 and 99
/// %.
fn of_capacity(percentage: f64) -> f64 {
    if percentage >= FULL_PERCENTAGE {
        // Half a step more at 100 % updates the value in the alert, but does not notify.
        FULL + (percentage - FULL_PERCENTAGE).min(1.0) / 2.0
    } else {
        (100.0 / (100.0 - percentage).max(2.0)).log(2.5)
    }
}

/// Whether something breaks at 100 %. A busy CPU is only slow.
fn is_capacity(resource: &str) -> bool {
    let name = MetricName::of_resource(resource);
    matches!(name.kind, "disk" | "inodes" | "memory" | "swap")
        || name.column.is_some_and(|it| it.ends_with("used"))
}

/// The severity of a `value` that is beyond the threshold of `rule`.
pub fn of_value(rule: &ThresholdRule, resource: &str, value: f64, unit: &str) -> f64 {
    let (upper, lower) = match rule.threshold {
        Some(Threshold::Values { upper, lower }) => (upper, lower.filter(|it| value < it.clear)),
        _ => (None, None),
    };
    if lower.is_none() && unit == "%" && is_capacity(resource) {
        return of_capacity(value);
    }
    let Some(raise) = lower.or(upper).map(|bound| bound.raise) else { return 0.0 };
    let excess = if lower.is_some() { raise - value } else { value - raise };
    match unit {
        "°C" => (excess / DEGREES_PER_STEP).clamp(0.0, MAX_STEPS),
        _ if lower.is_some() && raise > 0.0 => of_ratio(raise / value.max(0.0)),
        _ => of_ratio(1.0 + excess / raise.abs()),
    }
}
