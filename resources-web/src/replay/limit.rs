//! A limit as it is written in the rules, and in the unit of one metric. Pure.

use resources_core::limit::{Bound, Unit, default_clear};
use resources_core::metric::{Family, MetricName};

use super::judge::Rule;

/// A number, and its unit if one is written.
pub(crate) type Amount = (f64, Option<Unit>);

/// The keys of a rule for metrics.
#[derive(Debug, Default)]
pub(crate) struct WrittenLimit {
    pub(crate) raise: Option<Amount>,
    pub(crate) clear: Option<Amount>,
    pub(crate) raise_below: Option<Amount>,
    pub(crate) clear_above: Option<Amount>,
    pub(crate) hold_ms: u64,
    pub(crate) clear_hold_ms: u64,
}

impl WrittenLimit {
    /// The limit for the metric `name` in `unit`; `None` when a unit does not fit.
    pub(super) fn for_metric(&self, name: MetricName<'_>, unit: &str) -> Option<Rule> {
        let convert = |amount: Option<&Amount>| match amount {
            None => Some(None),
            // Nobody knows whether bits or bytes are meant, so the observer refuses it.
            Some((_, None)) if unit == "B/s" && name.family().is_some() => None,
            Some((value, None)) => Some(Some(*value)),
            Some((value, Some(own))) => Some(Some(own.to_metric(unit)?.of(*value))),
        };
        let (raise, clear) = (convert(self.raise.as_ref())?, convert(self.clear.as_ref())?);
        let clear_above = convert(self.clear_above.as_ref())?;
        let lower = convert(self.raise_below.as_ref())?;
        let lower = lower.map(|raise| Bound { raise, clear: clear_above.unwrap_or(raise) });
        let has_level = Family::WITH_LEVEL.iter().any(|family| family.kind == name.kind);
        let upper = raise.map(|raise| Bound {
            raise,
            clear: clear.unwrap_or_else(|| default_clear(raise, has_level, lower)),
        });
        Some(Rule { upper, lower, hold_ms: self.hold_ms, clear_hold_ms: self.clear_hold_ms })
    }

    /// Whether a value that clears is beyond the one that raises, which the observer refuses.
    pub(crate) fn clears_beyond_raise(&self) -> bool {
        let is_above = |one: &Option<Amount>, other: &Option<Amount>| match (one, other) {
            (Some((one, Some(own))), Some((other, Some(unit)))) => {
                own.to_limit(unit).is_some_and(|by| by.of(*one) > *other)
            }
            (Some((one, None)), Some((other, None))) => one > other,
            _ => false,
        };
        is_above(&self.clear, &self.raise) || is_above(&self.raise_below, &self.clear_above)
    }
}

#[cfg(test)]
mod tests {
    use resources_core::limit::read_amount;

    use super::*;

    fn upper(raise: &str, metric: &str, unit: &str) -> Option<(f64, f64)> {
        let limit = WrittenLimit { raise: read_amount(raise), ..WrittenLimit::default() };
        let upper = limit.for_metric(MetricName::of_resource(metric), unit)?.upper?;
        Some((upper.raise, upper.clear))
    }

    #[test]
    fn a_limit_is_converted_and_gets_the_clear_of_the_observer() {
        assert_eq!(upper("80", "disk:/", "%"), Some((80.0, 75.0)));
        assert_eq!(upper("80%", "cpu_steal", "%"), Some((80.0, 76.0)));
        assert_eq!(upper("2kB", "container:db:memory", "B"), Some((2_000.0, 1_900.0)));
        assert_eq!(upper("2GiB", "cpu", "%"), None);
        assert_eq!(upper("100", "network:eth0", "B/s"), None);
    }
}
