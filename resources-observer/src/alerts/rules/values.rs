//! The values of a rules file, each checked as it is read.

use std::fmt;
use std::sync::Arc;

use resources_core::contract::{Figure, Kind, Level, Topic};
use resources_core::glob::Glob;
use resources_core::text::{Word, parse_percentage};
use serde::Deserialize;

use crate::bounded::{DurationText, DurationWithin};

/// Longest duration of a rule: a year, in milliseconds.
const LONGEST_MS: u64 = 366 * 24 * 60 * 60 * 1000;

/// A duration of a rule, in milliseconds.
pub(super) type Time = DurationWithin<0, LONGEST_MS>;

/// How often a raised alert is repeated: a duration of at least a minute, or `"off"`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(try_from = "DurationText")]
pub(crate) struct Repeat(pub(crate) Option<u64>);

impl TryFrom<DurationText> for Repeat {
    type Error = String;

    fn try_from(text: DurationText) -> Result<Self, String> {
        let text = text.text()?;
        if Word::of(&text) == Some(Word::Off) {
            return Ok(Self(None));
        }
        DurationWithin::<60_000, LONGEST_MS>::try_from(DurationText::Text(text.clone()))
            .map(|repeat| Self(Some(repeat.0)))
            .map_err(|_| format!("repeat is \"off\" or at least \"1m\", not {text:?}"))
    }
}

/// A limit of usage: a percentage, or a level of the analysis.
#[derive(Debug, Clone, Copy, PartialEq, Deserialize)]
#[serde(try_from = "toml::Value")]
pub(crate) enum Threshold {
    /// 0–100.
    Percentage(f64),
    /// By the thresholds of the analyzer.
    Level(Level),
}

impl TryFrom<toml::Value> for Threshold {
    type Error = &'static str;

    fn try_from(value: toml::Value) -> Result<Self, Self::Error> {
        let text = match value {
            toml::Value::String(text) => text,
            toml::Value::Integer(number) => number.to_string(),
            toml::Value::Float(number) => number.to_string(),
            _ => String::new(),
        };
        let mut levels = [Level::Low, Level::Medium, Level::High].into_iter();
        let level = levels.find(|level| text.eq_ignore_ascii_case(&level.to_string()));
        let threshold =
            level.map(Self::Level).or(parse_percentage(&text).ok().map(Self::Percentage));
        threshold.ok_or("write a percentage from 0 to 100, or \"LOW\", \"MEDIUM\" or \"HIGH\"")
    }
}

impl fmt::Display for Threshold {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Percentage(percentage) => write!(f, "{percentage} %"),
            Self::Level(level) => write!(f, "{level}"),
        }
    }
}

/// A value that a rule takes as it is.
#[derive(Debug, Deserialize)]
#[serde(transparent)]
pub(super) struct Given<T>(pub(super) T);

pub(crate) type Names = Arc<[Box<str>]>;

/// The figures that are compared with earlier weeks.
#[derive(Debug, Deserialize)]
#[serde(try_from = "Vec<Box<str>>")]
pub(super) struct UnusualFigures(pub(super) Names);

impl TryFrom<Vec<Box<str>>> for UnusualFigures {
    type Error = String;

    fn try_from(mut names: Vec<Box<str>>) -> Result<Self, String> {
        let is_known = |name: &str| match name.split_once(':') {
            None => ["cpu", "memory", "swap", "load", "iowait"].contains(&name),
            Some(("figure", name)) => Figure::is_name(name),
            Some((kind, interface)) => kind == "network" && !interface.is_empty(),
        };
        if let Some(name) = names.iter().find(|name| !is_known(name)) {
            return Err(format!(
                "{name:?} is no figure; write cpu, memory, swap, load, iowait, network:INTERFACE or \
                 figure:NAME"
            ));
        }
        names.sort_unstable();
        names.dedup();
        Ok(Self(names.into()))
    }
}

/// Patterns of the names of services.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(try_from = "Vec<String>")]
pub(crate) struct ServicePatterns {
    pub(crate) texts: Vec<String>,
    globs: Vec<Glob>,
}

impl TryFrom<Vec<String>> for ServicePatterns {
    type Error = String;

    fn try_from(texts: Vec<String>) -> Result<Self, String> {
        let globs = texts.iter().map(|text| Glob::new(text.trim()));
        let globs = globs.collect::<Result<Vec<_>, _>>();
        Ok(Self { globs: globs.map_err(|error| error.to_string())?, texts })
    }
}

impl ServicePatterns {
    /// As for `systemctl`, `nginx` is `nginx.service`.
    pub(crate) fn match_name(&self, name: &str) -> bool {
        let short = name.strip_suffix(".service");
        self.globs
            .iter()
            .any(|glob| glob.matches(name) || short.is_some_and(|short| glob.matches(short)))
    }
}

/// The name of an event: its routing key without the host.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
pub(super) struct EventName(pub(super) Box<str>);

impl TryFrom<String> for EventName {
    type Error = String;

    fn try_from(name: String) -> Result<Self, String> {
        // With room for the pattern that takes it from every host.
        let key = Topic::new(&format!("h.{name}"));
        let Ok(key) = key else {
            return Err(format!(
                "{name:?} is no name of an event; write one such as \"backup.done\""
            ));
        };
        match Kind::of_key(key.as_str()) {
            None => Ok(Self(name.into())),
            Some(kind) => {
                Err(format!("what ends in {kind} is for Resources itself; name your event"))
            }
        }
    }
}
