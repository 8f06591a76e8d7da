//! Defines custom metrics: the numbers that a user's scripts add to a sample.

use std::fmt::Display;

use serde::{Deserialize, Serialize};

use super::range::{check, text};
use super::{MAX_INTEGER, Rejection};

/// A custom metric: a number that a user's script measures.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "json-schema", schemars(rename = "Figure"))]
pub struct CustomMetric {
    /// The metric's name: 1–64 ASCII letters, digits, `_`, `-` and `.`.
    pub name: Box<str>,
    /// The value, within ±2^53.
    pub value: f64,
    /// The unit that is shown after the value, such as `ms`; at most 16 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<Box<str>>,
}

impl CustomMetric {
    /// The maximum number of custom metrics in one measure. The dashboard shows no more than this
    /// for one host.
    pub const MAX_COUNT: usize = 64;
    /// The former name of [`MAX_COUNT`](Self::MAX_COUNT).
    pub const MOST: usize = Self::MAX_COUNT;

    /// Describes the valid names, for error messages.
    pub const NAMES: &str = "a name of 1–64 letters, digits, '_', '-' and '.'";

    /// Whether `name` is a valid name for a custom metric.
    #[must_use]
    pub fn is_name(name: &str) -> bool {
        let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"_-.".contains(&byte);
        (1..=64).contains(&name.len()) && name.bytes().all(is_allowed)
    }

    pub(super) fn validate(&self, field: impl Display) -> Result<(), Rejection> {
        let Self { name, value, unit } = self;
        let name_field = format_args!("{field}.name");
        text(name, 64, Self::NAMES, name_field)?;
        check(Self::is_name(name), name_field, format_args!("{name:?}"), Self::NAMES)?;
        let allowed = "a number within ±2^53";
        check(value.abs() <= MAX_INTEGER as f64, format_args!("{field}.value"), value, allowed)?;
        unit.as_deref().map_or(Ok(()), |unit| validate_unit(unit, format_args!("{field}.unit")))
    }

    pub(super) fn validate_all(metrics: &[Self]) -> Result<(), Rejection> {
        let count = format_args!("a list of {}", metrics.len());
        check(metrics.len() <= Self::MAX_COUNT, "figures", count, "a list of at most 64")?;
        metrics.iter().enumerate().try_for_each(|(i, metric)| {
            metric.validate(format_args!("figures[{i}]"))?;
            let is_first = metrics[..i].iter().all(|other| other.name != metric.name);
            check(is_first, format_args!("figures[{i}].name"), &metric.name, "a name of its own")
        })
    }
}

pub(super) fn validate_unit(unit: &str, field: impl Display) -> Result<(), Rejection> {
    let is_unit = unit.chars().count() <= 16 && !unit.contains(char::is_control);
    check(is_unit, field, "this text", "a unit of at most 16 characters, in one line")
}

#[cfg(test)]
mod tests {
    use crate::contract::Measure;

    fn decode(metrics: &str) -> Result<Measure, String> {
        let body = format!(r#"{{"figures": [{metrics}]}}"#);
        Measure::decode("db-1.measure", body.as_bytes(), 7).map_err(|error| error.to_string())
    }

    #[test]
    fn custom_metrics_alone_are_a_measure() {
        let measure = decode(r#"{"name": "queue", "value": -3, "unit": "jobs"}"#).unwrap();
        assert!(measure.has_only_custom_metrics());
        assert_eq!((measure.host.as_str(), measure.timestamp_ms), ("db-1", 7));
        assert_eq!(measure.figures[0].value, -3.0);
    }

    #[test]
    fn a_custom_metric_holds_20_terabytes() {
        assert_eq!(decode(r#"{"name": "pool", "value": 2e13}"#).unwrap().figures[0].value, 2e13);
    }

    #[test]
    fn an_invalid_custom_metric_is_rejected_with_its_field() {
        let many: Vec<_> = (0..65).map(|i| format!(r#"{{"name": "a{i}", "value": 1}}"#)).collect();
        for (metrics, expected_text) in [
            ("", "missing field `cpu_percentage`"),
            (r#"{"name": "a b", "value": 1}"#, "figures[0].name"),
            (r#"{"name": "a", "value": "1"}"#, "figures[0].value"),
            (r#"{"name": "a", "value": 1e16}"#, "figures[0].value"),
            (r#"{"name": "a", "value": 1, "unit": "a\nb"}"#, "figures[0].unit"),
            (r#"{"name": "a", "value": 1}, {"name": "a", "value": 2}"#, "figures[1].name"),
            (&many.join(","), "at most 64"),
        ] {
            let error = decode(metrics).unwrap_err();
            assert!(error.contains(expected_text), "{metrics}: {error}");
        }
    }
}
