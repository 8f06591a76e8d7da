//! Numbers and durations in a rules file that have bounds, which are checked during parsing.

use std::time::Duration;

use humantime::format_duration;
use resources_service::parse_duration;
use serde::Deserialize;

/// A whole number from `MIN` to `MAX`.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(try_from = "usize")]
pub struct NumberWithin<const MIN: usize, const MAX: usize>(pub usize);

impl<const MIN: usize, const MAX: usize> TryFrom<usize> for NumberWithin<MIN, MAX> {
    type Error = String;

    fn try_from(number: usize) -> Result<Self, String> {
        if (MIN..=MAX).contains(&number) {
            Ok(Self(number))
        } else {
            Err(format!("a number from {MIN} to {MAX} is allowed, not {number}"))
        }
    }
}

/// A duration as it is written in the file.
#[derive(Debug, Deserialize)]
#[serde(
    untagged,
    expecting = "write a duration in quotes, with its unit, such as \"30s\" or \"5m\""
)]
pub enum DurationText {
    Text(String),
    /// Always rejected. It is parsed only to give a helpful error.
    Number(f64),
}

impl DurationText {
    /// Returns the text, or an error for a number without a unit.
    pub fn text(self) -> Result<String, String> {
        match self {
            Self::Text(text) => Ok(text),
            Self::Number(number) => {
                Err(format!("a duration is a text with a unit: write \"{number}s\" for seconds"))
            }
        }
    }
}

/// A duration such as `"30s"`, from `MIN_MS` to `MAX_MS` milliseconds.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(try_from = "DurationText")]
pub struct DurationWithin<const MIN_MS: u64, const MAX_MS: u64>(pub u64);

impl<const MIN_MS: u64, const MAX_MS: u64> DurationWithin<MIN_MS, MAX_MS> {
    pub const fn duration(self) -> Duration {
        Duration::from_millis(self.0)
    }
}

impl<const MIN_MS: u64, const MAX_MS: u64> TryFrom<DurationText>
    for DurationWithin<MIN_MS, MAX_MS>
{
    type Error = String;

    fn try_from(text: DurationText) -> Result<Self, String> {
        let ms = u64::try_from(parse_duration(&text.text()?)?.as_millis()).unwrap_or(u64::MAX);
        if (MIN_MS..=MAX_MS).contains(&ms) {
            return Ok(Self(ms));
        }
        let [shortest, longest, given] =
            [MIN_MS, MAX_MS, ms].map(|ms| format_duration(Duration::from_millis(ms)));
        Err(format!("a duration from {shortest} to {longest} is allowed, not {given}"))
    }
}
