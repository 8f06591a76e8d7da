//! Computes the *severity* of a value: a number that rates how far the value is beyond its
//! threshold. An open alert notifies again when its severity rises by 1, which is called a *step*.
//! The functions here define what a step is for each kind of metric, and `alert_slot/published.rs`
//! decides when to notify.

use resources_model::metric::MetricName;

use crate::ThresholdRule;
use crate::defaults::FULL_PERCENTAGE;
use crate::threshold::Threshold;

/// The highest severity of a value, unless it is the usage of a capacity such as a disk. This
/// limits how often one alert notifies.
const MAX_STEPS: f64 = 3.0;
/// The severity of a resource that is full.
pub(crate) const FULL: f64 = 6.0;
const DEGREES_PER_STEP: f64 = 10.0;

/// One step for each factor of three by which a value is beyond its threshold.
pub fn of_ratio(ratio: f64) -> f64 {
    ratio.max(1.0).log(3.0).min(MAX_STEPS)
}

/// The severity of a capacity, such as a disk. It rises by one step each time the free space
/// shrinks to 40 % of what it was, and jumps to [`FULL`] when the capacity is full. So an alert
/// that is raised at 90 % notifies again at 96 % and at 99 %.
fn of_capacity(percentage: f64) -> f64 {
    if percentage >= FULL_PERCENTAGE {
        // The severity rises by another half step up to 100 %. That updates the value in the alert,
        // but does not notify.
        FULL + (percentage - FULL_PERCENTAGE).min(1.0) / 2.0
    } else {
        (100.0 / (100.0 - percentage).max(2.0)).log(2.5)
    }
}

/// Whether `resource` is a capacity, which means that something breaks when it reaches 100 %. The
/// CPU is not one, as a busy CPU is only slow.
pub(crate) fn is_capacity(resource: &str) -> bool {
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
