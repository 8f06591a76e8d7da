//! The types of single values in a rules file, each of which is validated during parsing.

use std::sync::Arc;

use resources_model::contract::{CustomMetric, Kind, Topic};
use resources_model::glob::Glob;
use resources_model::metric::MetricName;
use resources_model::text::Word;
use serde::Deserialize;

use crate::bounded::{DurationText, DurationWithin};
use crate::defaults::{MAX_CHECK_PATTERN, MAX_DURATION_MS};

/// A duration of a rule, in milliseconds.
pub(super) type Time = DurationWithin<0, MAX_DURATION_MS>;

#[derive(Debug, Deserialize)]
pub(super) struct Switch(pub(super) bool);

/// How often a raised alert is repeated: a duration of at least a minute, or `"off"`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(try_from = "DurationText")]
pub(crate) struct Repeat(pub Option<u64>);

impl TryFrom<DurationText> for Repeat {
    type Error = String;

    fn try_from(text: DurationText) -> Result<Self, String> {
        let text = text.text()?;
        if Word::of(&text) == Some(Word::Off) {
            return Ok(Self(None));
        }
        DurationWithin::<60_000, MAX_DURATION_MS>::try_from(DurationText::Text(text.clone()))
            .map(|repeat| Self(Some(repeat.0)))
            .map_err(|_| format!("repeat is \"off\" or at least \"1m\", not {text:?}"))
    }
}

pub(crate) type Names = Arc<[Box<str>]>;

/// The metrics of the rule `unusual`, by the names that their alerts use.
#[derive(Debug, Deserialize)]
#[serde(try_from = "Vec<Box<str>>")]
pub(super) struct UnusualMetrics(pub(super) Names);

impl TryFrom<Vec<Box<str>>> for UnusualMetrics {
    type Error = String;

    fn try_from(mut names: Vec<Box<str>>) -> Result<Self, String> {
        for text in &mut names {
            let name = MetricName::of_resource(text);
            let is_item = |item: &str| match name.kind {
                "figure" => CustomMetric::is_name(item),
                // Any interface name is valid, even with a `*`: earlier versions accepted that, and
                // existing files must keep working.
                "network" => true,
                _ => !item.contains('*'),
            };
            if !name.can_exist() || !name.item.is_none_or(is_item) {
                return Err(format!(
                    "{text:?} is not a metric; write a name without a pattern, such as cpu, \
                     disk:/var, figure:NAME or container:db:memory"
                ));
            }
            *text = name.resource().into();
        }
        names.sort_unstable();
        names.dedup();
        Ok(Self(names.into()))
    }
}

/// Patterns for the names of systemd units.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(try_from = "Vec<String>")]
pub(crate) struct ServicePatterns {
    pub texts: Vec<String>,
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
    /// Whether any pattern matches `name`. As with `systemctl`, `nginx` also matches
    /// `nginx.service`.
    pub(crate) fn match_name(&self, name: &str) -> bool {
        let short = name.strip_suffix(".service");
        self.globs
            .iter()
            .any(|glob| glob.matches(name) || short.is_some_and(|short| glob.matches(short)))
    }
}

/// The name of a user's own event, such as `backup.done`: its routing key without the host.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
pub(super) struct EventName(pub(super) Box<str>);

impl TryFrom<String> for EventName {
    type Error = String;

    fn try_from(name: String) -> Result<Self, String> {
        // The observer subscribes to `#.NAME`, to get the event from every host, so that pattern
        // must fit into a routing key. `Topic` rejects `#`, so validate the name with the equally
        // long prefix `h.`.
        let key = Topic::new(&format!("h.{name}"));
        let Ok(key) = key else {
            return Err(format!(
                "{name:?} is not an event name; write one such as \"backup.done\""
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

/// Validates the name of a check, or a pattern of such names.
pub(super) fn check_name(text: &str, is_pattern: bool) -> Result<(), String> {
    let (longest, signs) =
        if is_pattern { (MAX_CHECK_PATTERN, "_-.*?[]{},!") } else { (64, "_-.") };
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || signs.contains(c);
    if (1..=longest).contains(&text.len()) && text.chars().all(is_allowed) {
        return Ok(());
    }
    Err(format!(
        "no check is called {text:?}; a name has 1 to 64 letters, digits, '_', '-' and '.'"
    ))
}

/// The name of a custom metric.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
pub(super) struct CustomMetricName(pub(super) Box<str>);

impl TryFrom<String> for CustomMetricName {
    type Error = String;

    fn try_from(name: String) -> Result<Self, String> {
        if CustomMetric::is_name(&name) {
            Ok(Self(name.into()))
        } else {
            Err(format!("no custom metric is called {name:?}; write {}", CustomMetric::NAMES))
        }
    }
}
