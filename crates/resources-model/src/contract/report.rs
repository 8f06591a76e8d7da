//! Defines the *report*, the message in which the observer tells the dashboard which alert rules
//! apply to which hosts.

use serde::{Deserialize, Serialize};

use super::range::time;
use super::{Alert, HostName, Level, Rejection, parse_object};

/// The rules that the observer applies to some hosts, published to [`Report::KEY`].
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Report {
    /// The hosts that have these rules; may be empty.
    pub hosts: Vec<HostName>,
    /// The rules that raise alerts for these hosts.
    pub rules: Vec<RuleText>,
    /// Which notification channels receive each kind of alert.
    pub notifications: Vec<RuleText>,
    /// The observer has forgotten alerts whose last message is older than this, and will never
    /// clear them.
    pub known_since_ms: u64,
    /// When this message was made.
    pub timestamp_ms: u64,
}

/// The description of one rule: a line in the output of `resources observer check`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct RuleText {
    /// What the rule is about, such as `cpu`.
    pub name: Box<str>,
    /// The description of the rule.
    pub text: Box<str>,
    /// The threshold, if the rule is about a metric.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit: Option<RuleThreshold>,
}

/// The threshold of a rule, to be drawn in a chart. A disabled rule has only its `resource`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "json-schema", schemars(rename = "RuleLimit"))]
pub struct RuleThreshold {
    /// The resource as in an alert, such as `cpu` or `disk:/var`. `disk` stands for each disk
    /// without a rule of its own.
    pub resource: Box<str>,
    /// The alert is raised at or above this value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<f64>,
    /// The alert is raised at or above this level of the analyzer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from_level: Option<Level>,
    /// The alert is raised below this value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub below: Option<f64>,
}

impl RuleText {
    /// The `name` of an entry that is not a rule, but marks a container, drive or other item as
    /// missing on purpose. Its `text` is `<kind>:<item>`.
    pub const DISMISSED: &str = "dismissed";

    /// The `name` of an entry that is not a rule, but has the host's display name as its `text`.
    pub const DISPLAY_NAME: &str = "display_name";

    /// A description without a threshold.
    pub fn new(name: impl Into<Box<str>>, text: impl Into<Box<str>>) -> Self {
        Self { name: name.into(), text: text.into(), limit: None }
    }
}

impl Report {
    /// The routing key of reports. The alert stream stores them.
    pub const KEY: &str = "resources.observer.report";

    /// Reads and checks a message received on [`KEY`](Self::KEY).
    ///
    /// # Errors
    /// Says why the message does not follow the contract.
    pub fn decode(body: &[u8]) -> Result<Self, Rejection> {
        if body.len() > super::MAX_BODY_BYTES {
            return Err(Rejection::TooLarge { bytes: body.len() });
        }
        let report: Self = parse_object(body)?;
        time(report.known_since_ms, "known_since_ms")?;
        time(report.timestamp_ms, "timestamp_ms")?;
        Ok(report)
    }

    /// Whether the observer has forgotten the alert `id`, whose last message has the time
    /// `message_ms`. This is false for alerts of other programs, which must clear their own.
    #[must_use]
    pub fn has_forgotten(&self, id: &str, message_ms: u64) -> bool {
        message_ms < self.known_since_ms && Alert::is_id_of_observer(id)
    }
}
