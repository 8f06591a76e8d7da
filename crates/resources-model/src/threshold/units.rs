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

    /// The scale of a threshold's unit. This also accepts short spellings such as `m` for minutes,
    /// as other keys of the rules file do.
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
    pub fn to_threshold(&self, other: &Self) -> Option<Conversion> {
        if self == other {
            return Some(Conversion::NONE);
        }
        Conversion::between(self.scale?, other.scale?)
    }
}

/// A conversion between units. It is stored as a numerator and a denominator rather than as one
/// factor, so that 100 ms become exactly 0.1 s.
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
mod tests;
