//! Parses the units of thresholds, and converts them to the units of metrics.

use crate::text::{parse_duration, parse_size, parse_traffic};

const SECOND_NS: f64 = 1e9;

/// The unit of a threshold.
#[derive(Debug, Clone, PartialEq)]
pub struct Unit {
    /// The unit as written, such as `GiB`.
    pub text: Box<str>,
    scale: Option<Scale>,
}

/// The quantity that a unit measures, and the unit's size in that quantity's smallest unit.
#[derive(Debug, Clone, Copy, PartialEq)]
struct Scale(Quantity, f64);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Quantity {
    Size,
    Traffic,
    Time,
    Celsius,
}

impl Scale {
    /// The scale of a metric's unit. Only unambiguous spellings count: in a custom metric `m` may
    /// mean metres, and `K` kelvins.
    fn of_metric(unit: &str) -> Option<Self> {
        let time = |seconds: f64| Some(Self(Quantity::Time, seconds * SECOND_NS));
        match unit {
            "B" | "byte" | "bytes" => Some(Self(Quantity::Size, 1.0)),
            "B/s" => Some(Self(Quantity::Traffic, 1.0)),
            "°C" => Some(Self(Quantity::Celsius, 1.0)),
            "ns" => Some(Self(Quantity::Time, 1.0)),
            "us" | "µs" => Some(Self(Quantity::Time, 1e3)),
            "ms" => Some(Self(Quantity::Time, 1e6)),
            "s" | "sec" | "second" | "seconds" => time(1.0),
            "min" | "minute" | "minutes" => time(60.0),
            "h" | "hour" | "hours" => time(3_600.0),
            "d" | "day" | "days" => time(86_400.0),
            "week" | "weeks" => time(7.0 * 86_400.0),
            _ if unit.ends_with('B') => Self::of_size(unit),
            _ if unit.ends_with("/s") || unit.ends_with("ps") => Self::of_traffic(unit),
            _ => None,
        }
    }

    /// The scale of a threshold's unit, which may also be a short spelling that other keys of the
    /// rules file accept.
    fn of_threshold(unit: &str) -> Option<Self> {
        let unit = match unit {
            "m" => "min",
            "w" => "week",
            "C" => "°C",
            other => other,
        };
        Self::of_metric(unit).or_else(|| Self::of_size(unit)).or_else(|| Self::of_traffic(unit))
    }

    fn of_size(unit: &str) -> Option<Self> {
        let bytes = parse_size(&one(unit)?).ok()?;
        Some(Self(Quantity::Size, bytes as f64))
    }

    fn of_traffic(unit: &str) -> Option<Self> {
        Some(Self(Quantity::Traffic, parse_traffic(&one(unit)?).ok()?))
    }
}

fn one(unit: &str) -> Option<String> {
    unit.starts_with(char::is_alphabetic).then(|| format!("1 {unit}"))
}

impl Unit {
    /// The unit that is written `text`.
    pub fn new(text: &str) -> Self {
        Self { text: text.into(), scale: Scale::of_threshold(text) }
    }

    /// The conversion from this unit to the unit `metric`; `None` if they are incompatible.
    pub fn to_metric(&self, metric: &str) -> Option<Conversion> {
        if *self.text == *metric {
            return Some(Conversion::NONE);
        }
        Conversion::between(self.scale?, Scale::of_metric(metric)?)
    }

    /// The conversion from this unit to the unit of another threshold; `None` if they are
    /// incompatible.
    pub fn to_limit(&self, other: &Self) -> Option<Conversion> {
        if self == other {
            return Some(Conversion::NONE);
        }
        Conversion::between(self.scale?, other.scale?)
    }
}

/// A conversion between units. It is stored as a fraction, so that 100 ms become exactly 0.1 s.
#[derive(Debug, Clone, Copy)]
pub struct Conversion(f64, f64);

impl Conversion {
    /// The identity conversion.
    pub const NONE: Self = Self(1.0, 1.0);

    fn between(from: Scale, to: Scale) -> Option<Self> {
        (from.0 == to.0).then_some(if from == to { Self::NONE } else { Self(from.1, to.1) })
    }

    /// Converts `value`.
    pub fn of(self, value: f64) -> f64 {
        value * self.0 / self.1
    }
}

/// Parses a threshold such as `2GiB`, `-5 °C`, `3000rpm` or `1h 30m` into its value and unit.
/// Returns `None` unless the value is a finite number.
pub fn read_amount(text: &str) -> Option<(f64, Option<Unit>)> {
    let text = text.trim();
    let numeric = text.find(|c: char| !c.is_ascii_digit() && !"+-.eE".contains(c));
    // A trailing `e` is the first letter of the unit, not an exponent.
    let number = text[..numeric.unwrap_or(text.len())].trim_end_matches(['e', 'E']);
    let value = number.parse().ok().filter(|value: &f64| value.is_finite())?;
    let unit = text[number.len()..].trim_start();
    if unit.starts_with(|c: char| c.is_ascii_digit() || c == ',') {
        return None;
    }
    let has_parts = unit.contains(|c: char| c.is_ascii_digit());
    if let Some(time) = parse_duration(text).ok().filter(|_| has_parts) {
        return Some((time.as_secs_f64(), Some(Unit::new("s"))));
    }
    Some((value, (!unit.is_empty()).then(|| Unit::new(unit))))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    fn converted(threshold: &str, metric: &str) -> Option<f64> {
        let (value, unit) = read_amount(threshold)?;
        unit.map_or(Some(value), |unit| Some(unit.to_metric(metric)?.of(value)))
    }

    #[test]
    fn a_threshold_is_converted_into_the_unit_of_its_metric() {
        for (threshold, metric, expected) in [
            ("2GiB", "B", 2_147_483_648.0),
            ("2 G", "MiB", 2_048.0),
            ("1.5GB", "MB", 1_500.0),
            ("800Mbit/s", "B/s", 1e8),
            ("1MB/s", "Mbit/s", 8.0),
            ("100ms", "s", 0.1),
            ("5m", "ms", 300_000.0),
            ("1h 30m", "min", 90.0),
            ("2w", "days", 14.0),
            ("-5 C", "°C", -5.0),
            ("80%", "%", 80.0),
            ("3e3rpm", "rpm", 3_000.0),
            ("5 errors", "errors", 5.0),
            ("5m", "m", 5.0),
            ("2 m3", "m3", 2.0),
            ("7", "jobs", 7.0),
        ] {
            assert_eq!(converted(threshold, metric), Some(expected), "{threshold} in {metric}");
        }
    }

    #[test]
    fn a_threshold_is_never_converted_to_an_incompatible_unit() {
        for (threshold, metric) in [
            ("2GiB", "%"),
            ("2GiB", ""),
            ("2GiB", "B/s"),
            ("2GiB", "K"),
            ("5m", "B"),
            ("5min", "m"),
            ("100Mb/s", "B/s"),
            ("1kB/s", "/s"),
            ("80°F", "°C"),
            ("1,5GB", "B"),
            ("1 500", ""),
            ("nan", ""),
            ("1e999B", "B"),
        ] {
            assert_eq!(converted(threshold, metric), None, "{threshold} in {metric}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn a_number_in_a_metrics_own_unit_is_itself(value in -1e9..1e9, unit in "[a-zA-Zµ°%/]{1,5}") {
            prop_assert_eq!(converted(&format!("{value} {unit}"), &unit), Some(value));
        }

        #[test]
        fn any_text_is_a_finite_number_or_none(text in r"[-+0-9.eE, ]{0,6}\PC{0,5}") {
            prop_assert!(read_amount(&text).is_none_or(|(value, _)| value.is_finite()));
        }
    }
}
