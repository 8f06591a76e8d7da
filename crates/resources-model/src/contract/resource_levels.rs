//! Defines the fields that an analyzer adds to a measure: the level of each resource.

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};

use super::{Level, Thresholds};

/// The fields that an analyzer adds to a measure.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Levels {
    /// Level of the CPU.
    pub cpu_result: Level,
    /// The highest level of all resources.
    pub level: Level,
    /// Each resource with its level: `cpu`, `memory`, `swap`, `disk:<mount point>`.
    pub resources: Vec<ResourceLevel>,
    /// The thresholds that produced these levels. They are sent only if the measure has the field
    /// `system` or `earlier`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub thresholds: Vec<ResourceThresholds>,
}

impl Levels {
    /// The names of these fields. A measure must not contain them.
    pub const FIELDS: [&str; 4] = ["cpu_result", "level", "resources", "thresholds"];
}

/// One resource and how heavily it is used.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct ResourceLevel {
    /// `cpu`, `memory`, `swap` or `disk:<mount point>`.
    pub name: Box<str>,
    /// The resource's usage in percent, 0–100.
    #[cfg_attr(feature = "json-schema", schemars(range(min = 0, max = 100)))]
    pub percentage: f64,
    /// The resource's level according to this host's thresholds.
    pub level: Level,
}

impl ResourceLevel {
    /// The resource `name`, whose usage is rounded to 2 decimals.
    #[must_use]
    pub fn new(name: Box<str>, percentage: f64, level: Level) -> Self {
        Self { name, percentage: (percentage * 100.0).round() / 100.0, level }
    }
}

/// The percentages from which one resource counts as MEDIUM and as HIGH.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "json-schema", schemars(rename = "Thresholds"))]
pub struct ResourceThresholds {
    /// Name of the resource, as in [`ResourceLevel::name`].
    pub resource: Box<str>,
    /// The percentage from which the resource is MEDIUM; at most `high`.
    #[cfg_attr(feature = "json-schema", schemars(range(min = 0, max = 100)))]
    pub medium: f64,
    /// The percentage from which the resource is HIGH.
    #[cfg_attr(feature = "json-schema", schemars(range(min = 0, max = 100)))]
    pub high: f64,
}

impl ResourceThresholds {
    /// `thresholds` of the resource called `resource`.
    #[must_use]
    pub const fn new(resource: Box<str>, thresholds: Thresholds) -> Self {
        Self { resource, medium: thresholds.medium(), high: thresholds.high() }
    }
}

/// A placeholder for the levels in a measure. Only an analyzer adds levels, so deserializing this
/// type always fails.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct NoLevels;

impl<'de> Deserialize<'de> for NoLevels {
    fn deserialize<D: Deserializer<'de>>(_: D) -> Result<Self, D::Error> {
        Err(D::Error::custom("a measure has no levels: an analyzer adds them"))
    }
}
