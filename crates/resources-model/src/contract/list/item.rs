//! Defines one item of a list: its state, its metrics, and the details that explain a failure.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{is_zero, line, one_line, word};
use crate::contract::custom_metric::validate_unit;
use crate::contract::decode::{is_false, or_default};
use crate::contract::range::{check, time};
use crate::contract::{LogLines, MAX_INTEGER, Rejection};

/// One thing in a list, such as a container or a drive.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Item {
    /// The item's name, which is unique in its list: 1–256 characters in one line.
    pub name: Box<str>,
    /// The item's health; absent for an item that only has metrics.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<ItemState>,
    /// A description of the state, such as `exited with 137`; at most 256 characters in one line.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<Box<str>>,
    /// When the item entered its state, by the host's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// When the collector began to read this state, by the host's clock. Present only if that was
    /// before the sample was taken.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub read_ms: Option<u64>,
    /// One value for each column, within ±2^53. A value that is `null` or missing at the end is
    /// unknown.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub values: Vec<Option<f64>>,
    /// The unit of the item's values in columns that have no unit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<Box<str>>,
    /// Named texts that describe the item, such as its image; at most 8.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub facts: BTreeMap<Box<str>, Box<str>>,
    /// What is wrong, as the words that follow the item's name in an alert's title, such as
    /// `is on battery`.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Option::is_none")]
    pub problem: Option<Box<str>>,
    /// How severe the state is, from 0. While an alert is open, another notification is sent
    /// whenever the severity exceeds its previous maximum.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "is_zero")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub severity: u32,
    /// A command that shows more about the problem. It is only displayed, never run.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Option::is_none")]
    pub investigate: Option<Box<str>>,
    /// Whether the item has disappeared from its host. An operator may dismiss that as intended.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "is_false")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub missing: bool,
    /// The item's last log lines before a failure, if the host has opted in.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "LogLines::is_empty")]
    #[cfg_attr(feature = "typescript", ts(skip))]
    #[cfg_attr(feature = "json-schema", schemars(skip))]
    pub log_lines: LogLines,
}

/// The health of an item. States are ordered from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase", from = "Box<str>")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename_all = "lowercase"))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub enum ItemState {
    /// The item works.
    Ok,
    /// The state is not known. A state that only a newer version knows is read as this one.
    Unknown,
    /// The item works, but needs attention.
    Warning,
    /// The item does not work.
    Failed,
}

impl ItemState {
    /// The name of the state in messages.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Unknown => "unknown",
            Self::Warning => "warning",
            Self::Failed => "failed",
        }
    }

    /// The state as a percentage, whose average over time is the availability.
    #[must_use]
    pub const fn availability(self) -> Option<f64> {
        match self {
            Self::Ok | Self::Warning => Some(100.0),
            Self::Failed => Some(0.0),
            Self::Unknown => None,
        }
    }
}

impl From<Box<str>> for ItemState {
    fn from(word: Box<str>) -> Self {
        let known = [Self::Ok, Self::Warning, Self::Failed];
        known.into_iter().find(|state| state.as_str() == &*word).unwrap_or(Self::Unknown)
    }
}

impl Item {
    /// The maximum length of a name, a text and a fact, in characters.
    pub const MAX_TEXT: usize = 256;

    /// The maximum number of facts of one item.
    pub const MAX_FACTS: usize = 8;
    /// The former name of [`MAX_FACTS`](Self::MAX_FACTS).
    pub const MOST_FACTS: usize = Self::MAX_FACTS;

    /// The name of the fact that identifies the cause of an item's state for programs, as `text`
    /// does for people. It is a fact and not a field, because an older tracker forwards all facts
    /// of an item but drops the fields that it does not know.
    pub const CAUSE_CODE: &str = "cause_code";

    /// An item with only a name. This function and the `with_` methods turn each text into one
    /// line, and truncate it to the maximum length.
    #[must_use]
    pub fn new(name: &str) -> Self {
        Self {
            name: line(name, Self::MAX_TEXT),
            state: None,
            text: None,
            since_ms: None,
            read_ms: None,
            values: Vec::new(),
            unit: None,
            facts: BTreeMap::new(),
            problem: None,
            severity: 0,
            investigate: None,
            missing: false,
            log_lines: LogLines::default(),
        }
    }

    /// Sets the state.
    #[must_use]
    pub fn with_state(self, state: ItemState) -> Self {
        Self { state: Some(state), ..self }
    }

    /// Sets the description of the state. Any cause code is removed, because it belonged to the
    /// previous description.
    #[must_use]
    pub fn with_text(mut self, text: &str) -> Self {
        self.facts.remove(Self::CAUSE_CODE);
        Self { text: Some(line(text, Self::MAX_TEXT)), ..self }
    }

    /// Sets the description of the state, together with its [cause code](Self::CAUSE_CODE).
    #[must_use]
    pub fn with_cause(self, code: &str, text: &str) -> Self {
        self.with_text(text).with_fact(Self::CAUSE_CODE, code)
    }

    /// Appends the value for the next column. `None` and NaN mean unknown.
    #[must_use]
    pub fn with_value(mut self, value: impl Into<Option<f64>>) -> Self {
        self.values.push(value.into().filter(|value| value.is_finite()));
        self
    }

    /// Adds a fact.
    #[must_use]
    pub fn with_fact(mut self, name: &str, text: &str) -> Self {
        self.facts.insert(name.into(), line(text, Self::MAX_TEXT));
        self
    }

    /// Sets the description of the problem, and its severity.
    #[must_use]
    pub fn with_problem(self, problem: &str, severity: u32) -> Self {
        Self { problem: Some(line(problem, Self::MAX_TEXT)), severity, ..self }
    }

    /// Sets the command that shows more. A command that is too long is omitted rather than
    /// truncated.
    #[must_use]
    pub fn with_investigation(self, command: &str) -> Self {
        Self {
            investigate: Some(line(command, Self::MAX_TEXT)).filter(|it| **it == *command),
            ..self
        }
    }

    /// The item's [cause code](Self::CAUSE_CODE), if its sender gave one.
    #[must_use]
    pub fn cause_code(&self) -> Option<&str> {
        self.facts.get(Self::CAUSE_CODE).map(|code| &**code)
    }

    /// The name and text of each fact that is meant for people, which is all but the cause code.
    pub fn visible_facts(&self) -> impl Iterator<Item = (&str, &str)> {
        let facts = self.facts.iter().map(|(name, text)| (&**name, &**text));
        facts.filter(|(name, _)| *name != Self::CAUSE_CODE)
    }

    pub(super) fn validate(&self, columns: usize, i: usize) -> Result<(), Rejection> {
        const LINE: &str = "a line of at most 256 characters";
        let name = format_args!("items[{i}].name");
        check(!self.name.is_empty(), name, "an empty text", "a name")?;
        one_line(Some(&self.name), Self::MAX_TEXT, name, LINE)?;
        one_line(self.text.as_deref(), Self::MAX_TEXT, format_args!("items[{i}].text"), LINE)?;
        for (field, text) in [("problem", &self.problem), ("investigate", &self.investigate)] {
            one_line(text.as_deref(), Self::MAX_TEXT, format_args!("items[{i}].{field}"), LINE)?;
        }
        time(self.since_ms.unwrap_or_default(), format_args!("items[{i}].since_ms"))?;
        time(self.read_ms.unwrap_or_default(), format_args!("items[{i}].read_ms"))?;
        validate_unit(self.unit.as_deref().unwrap_or_default(), format_args!("items[{i}].unit"))?;
        let (values, count) = (format_args!("items[{i}].values"), self.values.len());
        check(count <= columns, values, count, "a count of at most one for each column")?;
        for value in self.values.iter().flatten() {
            check(value.abs() <= MAX_INTEGER as f64, values, value, "a number within ±2^53")?;
        }
        let (facts, count) = (format_args!("items[{i}].facts"), self.facts.len());
        check(count <= Self::MAX_FACTS, facts, count, "a count of at most 8")?;
        self.facts.iter().try_for_each(|(name, text)| {
            word(name, facts)?;
            one_line(Some(text), Self::MAX_TEXT, facts, LINE)
        })
    }
}
