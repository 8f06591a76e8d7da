//! Decodes a received measure, and builds the body of its analysis from the same bytes.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use serde_json::{Map, Value};

use super::decode::{
    JsonError, classified_object, host_of, malformed, not_null, object, same_host, try_object,
};
use super::join::joined;
use super::{HostName, Kind, Levels, List, MAX_BODY_BYTES, Measure, Rejection};
use crate::serde_error::SerdeErrorKind;

/// A decoded measure together with its body, from which the analysis is built.
#[derive(Debug)]
pub struct ReceivedMeasure<'a> {
    measure: Measure,
    /// The normalized body: it has a host and a time, no levels, and no rounding errors.
    body: Cow<'a, [u8]>,
}

impl<'a> ReceivedMeasure<'a> {
    /// Reads and checks a message received on routing key `key` at `received_ms`.
    ///
    /// # Errors
    /// Says why the message does not follow the contract.
    pub fn decode(key: &str, body: &'a [u8], received_ms: u64) -> Result<Self, Rejection> {
        let host = host_of(key, Kind::Measure, body)?;
        let (mut measure, mut body) = match try_object::<Measure>(body) {
            Some(measure) => (measure, Cow::Borrowed(body)),
            // Complete the message and parse it again. This is rare, because trackers send complete
            // measures.
            None => {
                let completed = completed(body, &host, received_ms)?;
                // Prefer the error about the original body, whose line and column the sender can
                // find.
                let reason = |reason| object::<Measure>(body).err().unwrap_or(reason);
                (object(&completed).map_err(reason)?, Cow::Owned(completed))
            }
        };
        if !measure.has_usage() && measure.figures.is_empty() {
            // This fails with an error that names the missing field.
            parse_minimal(&body)?;
        }
        same_host(&measure.host, &host)?;
        let is_corrected = measure.snap_to_bounds();
        measure.validate()?;
        if is_corrected {
            body = Cow::Owned(corrected(&body, &measure)?);
        }
        Ok(Self { measure, body })
    }

    /// The measure itself.
    #[must_use]
    pub const fn measure(&self) -> &Measure {
        &self.measure
    }

    pub(super) fn into_measure(self) -> Measure {
        self.measure
    }

    /// Whether the body may have older samples, in the field `earlier`. The analysis must then
    /// include the thresholds, because readers compute the levels of those samples themselves.
    #[must_use]
    pub fn has_earlier(&self) -> bool {
        std::str::from_utf8(&self.body).is_ok_and(|text| text.contains("\"earlier\""))
    }

    /// Builds the body of the analysis: the levels, followed by the bytes of the measure. This way
    /// the fields of a newer tracker reach a newer reader through an older analyzer.
    ///
    /// If the levels make the body too large, its lists are shortened.
    ///
    /// # Errors
    /// [`Rejection::TooLarge`] if the body is still too large.
    pub fn analysis(&self, levels: &Levels) -> Result<Vec<u8>, Rejection> {
        let analysis = joined(levels, &self.body)?;
        if analysis.len() > MAX_BODY_BYTES { with_shorter_lists(&analysis) } else { Ok(analysis) }
    }
}

#[cold]
fn with_shorter_lists(body: &[u8]) -> Result<Vec<u8>, Rejection> {
    let too_large = || Rejection::TooLarge { bytes: body.len() };
    let mut lists = List::all_of_body(body);
    let mut fields: BTreeMap<String, &RawValue> =
        serde_json::from_slice(body).map_err(|_| too_large())?;
    fields.remove("lists");
    let rest = encoded(&fields)?;
    while List::shorten_longest(&mut lists) {
        let shorter = joined(&BTreeMap::from([("lists", &lists)]), &rest)?;
        if shorter.len() <= MAX_BODY_BYTES {
            return Ok(shorter);
        }
    }
    Err(too_large())
}

/// The fields of a minimal measure. Only `cpu_percentage` is required.
#[derive(Deserialize)]
struct MinimalMeasure {
    #[serde(default, deserialize_with = "not_null")]
    host: Option<HostName>,
    #[serde(default, deserialize_with = "not_null")]
    timestamp_ms: Option<u64>,
    #[serde(rename = "cpu_percentage")]
    _cpu_percentage: f64,
}

/// Parses the fields that every measure needs, unless it has only custom metrics.
fn parse_minimal(body: &[u8]) -> Result<MinimalMeasure, Rejection> {
    classified_object(body).map_err(|JsonError { kind, reason }| match kind {
        SerdeErrorKind::MissingField => {
            Rejection::Malformed(format!("{reason}; a measure has that, or a list `figures`"))
        }
        _ => Rejection::Malformed(reason),
    })
}

/// The fields of a minimal measure from a script. Only `figures` is required.
#[derive(Deserialize)]
struct MinimalScriptMeasure {
    #[serde(default, deserialize_with = "not_null")]
    host: Option<HostName>,
    #[serde(default, deserialize_with = "not_null")]
    timestamp_ms: Option<u64>,
    #[serde(rename = "figures")]
    _figures: IgnoredAny,
}

/// Adds a missing host and time to `body`, and removes any levels.
fn completed(body: &[u8], host: &HostName, received_ms: u64) -> Result<Vec<u8>, Rejection> {
    let (given_host, given_ms) = match object(body) {
        Ok(MinimalScriptMeasure { host, timestamp_ms, .. }) => (host, timestamp_ms),
        Err(_) => parse_minimal(body)
            .map(|MinimalMeasure { host, timestamp_ms, .. }| (host, timestamp_ms))?,
    };
    let mut missing = Map::new();
    if given_host.is_none() {
        missing.insert("host".to_owned(), host.as_str().into());
    }
    if given_ms.is_none() {
        missing.insert("timestamp_ms".to_owned(), received_ms.into());
    }
    let mut fields: Map<String, Value> = object(body)?;
    let field_count = fields.len();
    fields.retain(|name, _| !Levels::FIELDS.contains(&&**name));
    if fields.len() < field_count {
        return joined(&missing, &encoded(&fields)?);
    }
    joined(&missing, body)
}

/// Overwrites the values in `body` with those of `measure`. Unknown fields are preserved.
fn corrected(body: &[u8], measure: &Measure) -> Result<Vec<u8>, Rejection> {
    let mut fields: Value = object(body)?;
    replace(&mut fields, serde_json::to_value(measure).map_err(|error| malformed(&error))?);
    encoded(&fields)
}

/// Replaces each value in `old` that also exists in `new`.
fn replace(old: &mut Value, new: Value) {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            for (name, new) in new {
                if let Some(old) = old.get_mut(&name) {
                    replace(old, new);
                }
            }
        }
        (Value::Array(old), Value::Array(new)) => {
            old.iter_mut().zip(new).for_each(|(old, new)| replace(old, new));
        }
        (old, new) => *old = new,
    }
}

fn encoded(value: &impl Serialize) -> Result<Vec<u8>, Rejection> {
    serde_json::to_vec(value).map_err(|error| malformed(&error))
}
