//! Evaluates conditions on the fields of a JSON body. The cause that is reported for a failure
//! never quotes a value from the body.

pub(crate) mod document;

use std::cmp::Ordering;
use std::fmt;

use serde_json::{Number, Value};

use super::budget::Lease;
use super::expectation::{Mismatch, Pattern};
use crate::outcome::Status;

/// A [`Value`] and its text need at most this many times the length of the text that it was parsed
/// from. The worst case is a chain of objects with one key each.
const TREE_FACTOR: usize = 140;

/// The maximum length of a path. A cause includes it, and must fit into an item's text.
const MAX_PATH_BYTES: usize = 200;

/// The keys that a condition can have besides `path`.
pub(crate) const OPERATORS: [&str; 10] = [
    "equals", "not", "one_of", "above", "below", "at_least", "at_most", "exists", "length",
    "matches",
];

/// The path of a JSON field, and one condition on its value.
#[derive(PartialEq)]
pub(crate) struct Field {
    path: Box<str>,
    steps: Box<[Step]>,
    condition: Condition,
}

#[derive(PartialEq)]
enum Step {
    /// An object's key or an array's index.
    Child(Box<str>),
    /// The first element of an array whose field at these dotted keys has this value.
    Element(Box<str>, Value),
}

impl Step {
    fn apply<'a>(&self, json: &'a str) -> Option<&'a str> {
        match self {
            Self::Child(key) => document::child(json, key),
            Self::Element(keys, expected) => document::find_element(json, |element| {
                let found = keys.split('.').try_fold(element, document::child);
                let scalar = found.filter(|it| !it.starts_with(['[', '{']));
                scalar.and_then(|it| it.parse().ok()).is_some_and(|it| equals(expected, &it))
            }),
        }
    }
}

#[derive(PartialEq)]
pub(crate) enum Condition {
    OneOf(Box<[Value]>),
    NoneOf(Box<[Value]>),
    Above(Number),
    Below(Number),
    AtLeast(Number),
    AtMost(Number),
    Exists(bool),
    /// A condition on the number of elements, keys or characters.
    Length(Box<Self>),
    Matches(Pattern),
}

impl Field {
    /// Parses a `path` such as `data.items[0].state`, `pools[name="a"].ok` or `checks["db.main"]`.
    pub(crate) fn new(path: &str, condition: Condition) -> Result<Self, String> {
        if path.len() > MAX_PATH_BYTES || path.contains(char::is_control) {
            return Err(format!("write a path of at most {MAX_PATH_BYTES} bytes, in one line"));
        }
        let steps = steps(path).ok_or_else(|| {
            format!(
                "{path:?} is not a valid path; write one such as data.items[0].state or \
                 items[name=\"db\"].state"
            )
        })?;
        Ok(Self { path: path.into(), steps: steps.into(), condition })
    }

    /// Tests the document `json`, which must be valid, and have no whitespace around it.
    pub(crate) fn mismatch(&self, json: &str, lease: &Lease) -> Result<Option<Mismatch>, Status> {
        let found = self.steps.iter().try_fold(json, |json, step| step.apply(json));
        let mut remedy = "";
        let flaw = match found {
            Some(found) => self.condition.flaw(found, lease)?,
            None if self.condition == Condition::Exists(false) => None,
            None => {
                // The user may have meant an operator: the table form reads
                // `json = { count = { above = 1 } }` as the field `count.above`.
                if matches!(self.steps.last(), Some(Step::Child(last)) if OPERATORS.contains(&&**last))
                {
                    remedy = "; operators need the list form, json = [{ path = \"a\", above = 1 }]";
                }
                Some("missing")
            }
        };
        Ok(flaw.map(|flaw| Mismatch {
            cause: format!(
                "JSON field {} {flaw}, expected {}",
                self.path,
                self.condition.to_string().trim_start_matches("= ")
            ),
            step: format!("the body does not have {self}{remedy}"),
            is_final: true,
        }))
    }
}

impl Condition {
    /// Describes what is wrong with the value `json`, as the end of a cause; `None` if the
    /// condition holds.
    fn flaw(&self, json: &str, lease: &Lease) -> Result<Option<&'static str>, Status> {
        let parse = || serde_json::from_str::<Value>(json).unwrap_or_default();
        // Expected values are scalars, so an empty array can stand for any array or object.
        let found = &if json.starts_with(['[', '{']) { Value::Array(Vec::new()) } else { parse() };
        let compare = |bound, accepts: fn(Ordering) -> bool, flaw| match number_in(found) {
            Some(number) => (order(&number, bound).is_some_and(accepts), flaw),
            None => (false, "is not a number"),
        };
        let (holds, flaw) = match self {
            Self::OneOf(values) => (values.iter().any(|it| equals(it, found)), "differs"),
            Self::NoneOf(values) => {
                // `equals` converts a string to a number only in its first argument. Call it both
                // ways, so that a forbidden number also matches if the body has it as a string.
                (
                    !values.iter().any(|it| equals(it, found) || equals(found, it)),
                    "has a forbidden value",
                )
            }
            Self::Above(bound) => compare(bound, Ordering::is_gt, "is too low"),
            Self::AtLeast(bound) => compare(bound, Ordering::is_ge, "is too low"),
            Self::Below(bound) => compare(bound, Ordering::is_lt, "is too high"),
            Self::AtMost(bound) => compare(bound, Ordering::is_le, "is too high"),
            Self::Exists(is_wanted) => (*is_wanted, "is present"),
            Self::Length(condition) => {
                let length = match found {
                    Value::Array(_) => document::length(json),
                    Value::String(text) => text.chars().count(),
                    _ => return Ok(Some("has no length")),
                };
                (condition.flaw(&length.to_string(), lease)?.is_none(), "has the wrong length")
            }
            Self::Matches(pattern) => {
                let is_match = match found {
                    Value::String(text) => pattern.is_match(text, lease),
                    // The pattern sees compact JSON with sorted keys, which needs the tree.
                    _ => lease.during(json.len().saturating_mul(TREE_FACTOR), || {
                        pattern.is_match(&parse().to_string(), lease)
                    })?,
                };
                (is_match?, "does not match")
            }
        };
        Ok((!holds).then_some(flaw))
    }
}

/// Reads a number, or a string that contains one.
fn number_in(value: &Value) -> Option<Number> {
    value.as_number().cloned().or_else(|| value.as_str()?.parse().ok())
}

/// Compares integers exactly, because floats cannot tell neighbours above 2^53 apart.
fn order(one: &Number, other: &Number) -> Option<Ordering> {
    match one.as_i128().zip(other.as_i128()) {
        Some((one, other)) => Some(one.cmp(&other)),
        None => one.as_f64()?.partial_cmp(&other.as_f64()?),
    }
}

fn equals(expected: &Value, found: &Value) -> bool {
    match (expected, found) {
        (_, Value::Number(found)) => {
            number_in(expected).is_some_and(|it| order(&it, found) == Some(Ordering::Equal))
        }
        // Let a string match null or a boolean. TOML has no null, and other tools compare strings.
        (Value::String(text), Value::Null | Value::Bool(_)) => {
            serde_json::to_string(found).is_ok_and(|spelled| spelled == *text)
        }
        _ => expected == found,
    }
}

impl fmt::Display for Field {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.path, self.condition)
    }
}

impl fmt::Display for Condition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let list = |values: &[Value]| values.iter().map(Value::to_string).collect::<Vec<_>>();
        match self {
            Self::OneOf(values) => write!(f, "= {}", list(values).join(" or ")),
            Self::NoneOf(values) => write!(f, "other than {}", list(values).join(" and ")),
            Self::Above(bound) => write!(f, "> {bound}"),
            Self::Below(bound) => write!(f, "< {bound}"),
            Self::AtLeast(bound) => write!(f, ">= {bound}"),
            Self::AtMost(bound) => write!(f, "<= {bound}"),
            Self::Exists(is_wanted) => f.write_str(if *is_wanted { "present" } else { "absent" }),
            Self::Length(condition) => write!(f, "of length {condition}"),
            Self::Matches(pattern) => write!(f, "matching {:?}", pattern.0),
        }
    }
}

fn steps(path: &str) -> Option<Vec<Step>> {
    let rooted = match path.strip_prefix('$') {
        Some(rest) if rest.is_empty() || rest.starts_with(['.', '[']) => rest.to_owned(),
        _ if path.starts_with(['.', '[']) => path.to_owned(),
        _ => format!(".{path}"),
    };
    let (mut rest, mut steps) = (&*rooted, Vec::new());
    while !rest.is_empty() {
        if let Some((step, after)) = selector(rest) {
            steps.push(step);
            rest = after;
            continue;
        }
        let step;
        (step, rest) = if let Some(after) = rest.strip_prefix('.') {
            let parts = after.split_at(after.find(['.', '[']).unwrap_or(after.len()));
            Some(parts).filter(|(key, _)| !key.is_empty() && !key.contains(['*', '?', ']']))?
        } else if let Some(after) = rest.strip_prefix("[\"") {
            after.split_once("\"]")?
        } else if let Some(after) = rest.strip_prefix("['") {
            after.split_once("']")?
        } else {
            let parts = rest.strip_prefix('[')?.split_once(']');
            parts.filter(|(index, _)| index.parse::<usize>().is_ok())?
        };
        steps.push(Step::Child(step.into()));
    }
    Some(steps)
}

/// Parses a step such as `[name="db"]` or `[id=7]` at the start of `path`, and returns the rest.
fn selector(path: &str) -> Option<(Step, &str)> {
    let (keys, rest) = path.strip_prefix('[')?.split_once('=')?;
    let (keys, rest) = (keys.trim(), rest.trim_start());
    let (value, rest) = match rest.chars().next()? {
        quote @ ('"' | '\'') => {
            rest[1..].split_once(quote).map(|(text, rest)| (text.into(), rest))?
        }
        _ => {
            let (word, rest) = rest.split_at(rest.find(']')?);
            (word.parse::<Value>().ok().filter(|it| !it.is_object())?, rest)
        }
    };
    let is_key = |key: &str| {
        !key.is_empty() && key.chars().all(|it| it.is_alphanumeric() || "_-@".contains(it))
    };
    let rest = rest.trim_start().strip_prefix(']').filter(|_| keys.split('.').all(is_key))?;
    Some((Step::Element(keys.into(), value), rest))
}

#[cfg(test)]
mod tests;
