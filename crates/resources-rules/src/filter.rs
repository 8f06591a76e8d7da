//! Filters select events by conditions on their fields. The observer publishes this module as
//! `resources_observer::filter`, which describes the syntax.

mod fields;
mod parse;
mod reflection;
mod search;
mod value;

use std::fmt;

use resources_model::alert_subject::AlertSubject;
use resources_model::contract::{AlertKind, AlertMessage, Kind};
use resources_model::jobs;
use serde::{Deserialize, Deserializer, de};
use serde_json::Value;

pub use fields::{ALERT, FieldType};
pub use parse::FilterError;
pub use reflection::field_names;
use value::{Operand, Order, Text};

/// A set of terms that an event must all match. The module `filter` describes their syntax. The
/// default filter has no terms, and matches every event.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Filter(Vec<Term>);

/// One condition on one field, such as `level=HIGH`.
#[derive(Debug, Clone, PartialEq)]
struct Term {
    field: Box<str>,
    condition: Condition,
}

/// The operator and the values of a term.
#[derive(Debug, Clone, PartialEq)]
enum Condition {
    /// The field equals one of these values.
    Is(Vec<Text>),
    /// The field equals none of these values.
    IsNot(Vec<Text>),
    /// The field is less or greater than a number or a level.
    Ordered(Order, Operand),
}

impl Filter {
    /// Parses a filter for alerts. It also accepts the syntax of the dashboard's search: `role=db`,
    /// `role:db,web`, `-role:db`, `level:high`, and `label:prod` for a label with any value, such
    /// as a tag.
    ///
    /// # Errors
    ///
    /// Names a term that cannot be parsed or can never match, and says what is allowed.
    pub fn for_alerts(text: &str) -> Result<Self, String> {
        let filter = search::parse(text).map_err(|error| error.to_string())?;
        filter.check_for(Kind::Alert).map(|()| filter)
    }

    /// Whether the event with routing key `key` and this body matches.
    #[must_use]
    pub fn matches(&self, key: &str, body: &Value) -> bool {
        self.0.iter().all(|term| term.matches(key, body))
    }

    /// Whether an event can match of which `body` has only the fields for which `is_known` holds.
    pub(crate) fn may_match(&self, key: &str, body: &Value, is_known: fn(&str) -> bool) -> bool {
        self.0.iter().all(|term| !is_known(&term.field) || term.matches(key, body))
    }

    /// Whether a term admits only the resources of checks, which no alert of a host has.
    pub(crate) fn takes_only_checks(&self) -> bool {
        let is_of_check = |text: &Text| {
            let pattern = text.to_string().replace('"', "");
            let prefixes = [AlertMessage::CHECK, AlertMessage::CERTIFICATE, AlertMessage::DOMAIN];
            // A further colon names a metric, such as `check:shop:duration`, which is a host's.
            let name = prefixes.iter().find_map(|prefix| pattern.strip_prefix(prefix));
            name.is_some_and(|name| !name.trim_start_matches(jobs::PREFIX).contains(':'))
        };
        self.0.iter().filter(|term| &*term.field == "resource").any(
            |term| matches!(&term.condition, Condition::Is(texts) if texts.iter().all(is_of_check)),
        )
    }

    /// Whether every event matches, because there is no condition.
    #[must_use]
    pub const fn takes_everything(&self) -> bool {
        self.0.is_empty()
    }

    /// Checks that messages of `kind` can match.
    ///
    /// # Errors
    ///
    /// Names a term that matches never or always, and says what is allowed.
    pub fn check_for(&self, kind: Kind) -> Result<(), String> {
        if kind == Kind::Alert {
            fields::check_all(self, "an alert", &ALERT)?;
        }
        self.check_known_fields(kind)
    }

    /// Checks the terms about known fields. Other senders may add fields, so unknown ones are only
    /// logged as a warning.
    #[doc(hidden)]
    pub fn check_known_fields(&self, kind: Kind) -> Result<(), String> {
        fields::check_known_fields(self, kind)
    }
}

impl Term {
    fn matches(&self, key: &str, body: &Value) -> bool {
        let any = |test: &dyn Fn(&Value) -> bool| match &*self.field {
            "key" => test(&Value::from(key)),
            CHECK if body.get(CHECK).is_none() => subject_of(key, body)
                .and_then(|(subject, _)| subject.check())
                .is_some_and(|name| test(&Value::from(name))),
            field => any_at(body, field, test),
        };
        let is_one_of = |texts: &[Text]| {
            let names_down =
                || texts.iter().any(|text| text.literal().is_some_and(|it| *it == *DOWN));
            any(&|value| texts.iter().any(|text| text.is(value)))
                || (&*self.field == "kind" && names_down() && is_down(key, body))
        };
        match &self.condition {
            Condition::Is(texts) => is_one_of(texts),
            Condition::IsNot(texts) => !is_one_of(texts),
            Condition::Ordered(order, operand) => any(&|value| operand.matches(*order, value)),
        }
    }
}

/// The value of `kind` that stands for every alert saying that a host or a check is down. Without
/// it no filter could select those alerts, as terms cannot be joined with "or".
const DOWN: &str = "down";

/// The field that stands for the name of the check that an alert is about.
const CHECK: &str = "check";

fn is_down(key: &str, body: &Value) -> bool {
    subject_of(key, body).is_some_and(|(subject, kind)| subject.is_down(kind))
}

/// What an event is about, if it is an alert.
fn subject_of<'a>(key: &str, body: &'a Value) -> Option<(AlertSubject<'a>, AlertKind)> {
    let (host, kind) =
        key.strip_suffix(".alert").zip(AlertKind::deserialize(&body["kind"]).ok())?;
    Some((AlertSubject::new(host, kind, body["resource"].as_str()), kind))
}

/// Whether `test` is true for the value at `path`. In a list on the way, one matching element is
/// enough.
fn any_at(value: &Value, path: &str, test: &dyn Fn(&Value) -> bool) -> bool {
    if let Value::Array(elements) = value {
        return elements.iter().any(|element| any_at(element, path, test));
    }
    if path.is_empty() {
        return test(value);
    }
    let (name, rest) = path.split_once('.').unwrap_or((path, ""));
    match value.get(name) {
        Some(below) if any_at(below, rest, test) => true,
        // Also try the rest of the path as a single key, as the name of a label may have dots.
        _ => !rest.is_empty() && value.get(path).is_some_and(|below| any_at(below, "", test)),
    }
}

impl fmt::Display for Filter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&joined(&self.0, " "))
    }
}

impl fmt::Display for Term {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (operator, value) = match &self.condition {
            Condition::Is(texts) => ("=", joined(texts, "|")),
            Condition::IsNot(texts) => ("!=", joined(texts, "|")),
            Condition::Ordered(order, operand) => (order.operator(), operand.to_string()),
        };
        write!(f, "{}{operator}{value}", self.field)
    }
}

fn joined(parts: &[impl ToString], between: &str) -> String {
    parts.iter().map(ToString::to_string).collect::<Vec<_>>().join(between)
}

impl<'de> Deserialize<'de> for Filter {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
    }
}

#[cfg(test)]
mod tests;
