//! A measure as it arrives, and the analysis that is made from its bytes.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use serde_json::{Map, Value};

use super::decode::{host_of, malformed, not_null, object, readable, same_host};
use super::join::joined;
use super::{HostName, Kind, Levels, List, MAX_BODY_BYTES, Measure, Rejection};

/// A measure with the body it came in, from which its analysis is made.
#[derive(Debug)]
pub struct ReceivedMeasure<'a> {
    measure: Measure,
    /// Names host and time, holds no level and no figure past its bound.
    body: Cow<'a, [u8]>,
}

impl<'a> ReceivedMeasure<'a> {
    /// Reads and checks a message received on routing key `key` at `received_ms`.
    ///
    /// # Errors
    /// Says why the message does not follow the contract.
    pub fn decode(key: &str, body: &'a [u8], received_ms: u64) -> Result<Self, Rejection> {
        let host = host_of(key, Kind::Measure, body)?;
        let (mut measure, mut body) = match readable::<Measure>(body) {
            Some(measure) => (measure, Cow::Borrowed(body)),
            // Trackers send complete measures; only those of other senders are read twice.
            None => {
                let completed = completed(body, &host, received_ms)?;
                // A reason speaks of the body as it came.
                let reason = |reason| object::<Measure>(body).err().unwrap_or(reason);
                (object(&completed).map_err(reason)?, Cow::Owned(completed))
            }
        };
        if !measure.has_usage() && measure.figures.is_empty() {
            // The error names the field that is missing.
            outline(&body)?;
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

    /// Whether it may have earlier samples. Readers need the thresholds for their levels.
    #[must_use]
    pub fn has_earlier(&self) -> bool {
        std::str::from_utf8(&self.body).is_ok_and(|text| text.contains("\"earlier\""))
    }

    /// The body of its analysis: the levels, then the bytes of the measure, so that fields of a
    /// newer tracker reach a newer reader through an older analyzer.
    ///
    /// When the levels take the body over the limit, its lists are shortened.
    ///
    /// # Errors
    /// [`Rejection::TooLarge`] when that does not suffice.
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

/// What a measure may leave out, and what it may not.
#[derive(Deserialize)]
struct Outline {
    #[serde(default, deserialize_with = "not_null")]
    host: Option<HostName>,
    #[serde(default, deserialize_with = "not_null")]
    timestamp_ms: Option<u64>,
    #[serde(rename = "cpu_percentage")]
    _cpu_percentage: f64,
}

/// Reads what every measure but that of a script needs.
fn outline(body: &[u8]) -> Result<Outline, Rejection> {
    object(body).map_err(|rejection| match rejection {
        Rejection::Malformed(reason) if reason.starts_with("missing field") => {
            Rejection::Malformed(format!("{reason}; a measure has that, or a list `figures`"))
        }
        other => other,
    })
}

/// The same for the measure of a script.
#[derive(Deserialize)]
struct OutlineOfScript {
    #[serde(default, deserialize_with = "not_null")]
    host: Option<HostName>,
    #[serde(default, deserialize_with = "not_null")]
    timestamp_ms: Option<u64>,
    #[serde(rename = "figures")]
    _figures: IgnoredAny,
}

/// The body with the host and the time that it lacks, and without levels.
fn completed(body: &[u8], host: &HostName, received_ms: u64) -> Result<Vec<u8>, Rejection> {
    let (given_host, given_ms) = match object(body) {
        Ok(OutlineOfScript { host, timestamp_ms, .. }) => (host, timestamp_ms),
        Err(_) => outline(body).map(|Outline { host, timestamp_ms, .. }| (host, timestamp_ms))?,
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

/// The body with the figures of `measure`. Fields that this version does not know stay.
fn corrected(body: &[u8], measure: &Measure) -> Result<Vec<u8>, Rejection> {
    let mut fields: Value = object(body)?;
    replace(&mut fields, serde_json::to_value(measure).map_err(|error| malformed(&error))?);
    encoded(&fields)
}

/// Replaces each figure and text of `old` that is also in `new`.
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
