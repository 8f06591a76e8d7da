//! Writes and reads the field `earlier`, which lets one message carry several samples. The newest
//! sample is at the top level of the message, and `earlier` is an array of the older ones.
//!
//! Batching samples is worthwhile because a broker's cost depends on the number of messages, and
//! hardly on their size. Each entry is a complete measure, so a sender only concatenates bytes that
//! it already has, and an analyzer passes them on unparsed.

use std::ops::Range;

use serde::de::IgnoredAny;
use serde_json::Deserializer;

use super::decode::{malformed, object, same_host};
use super::fields::{Field, Fields, WithFields};
use super::join::joined;
use super::{HostName, Measure, Rejection};

/// The limits of the field `earlier` of a measure, and the function that writes it.
#[derive(Debug)]
#[non_exhaustive]
pub struct Earlier;

impl Earlier {
    /// The maximum number of earlier samples in one message.
    pub const MAX_SAMPLES: usize = 255;
    /// The former name of [`MAX_SAMPLES`](Self::MAX_SAMPLES).
    pub const MOST: usize = Self::MAX_SAMPLES;

    /// The recommended maximum size of all samples in one message, in bytes. Up to this size, the
    /// message stays within the body limit even after an analyzer adds levels and thresholds.
    pub const MAX_BYTES: usize = 64 * 1024;
    /// The former name of [`MAX_BYTES`](Self::MAX_BYTES).
    pub const MOST_BYTES: usize = Self::MAX_BYTES;

    /// Whether a message may have this many samples, the newest included, of this total size.
    #[must_use]
    pub const fn fits(samples: usize, bytes: usize) -> bool {
        samples <= Self::MAX_SAMPLES + 1 && bytes <= Self::MAX_BYTES
    }

    /// Joins the bodies of single measures, oldest first, into the body of one message.
    #[must_use]
    pub fn join(samples: &[impl AsRef<[u8]>]) -> Vec<u8> {
        const NAME: &[u8] = br#","earlier":"#;
        let Some((newest, earlier)) = samples.split_last() else { return Vec::new() };
        let newest = newest.as_ref().trim_ascii_end();
        let Some(open) = newest.strip_suffix(b"}").filter(|_| !earlier.is_empty()) else {
            return newest.to_vec();
        };
        let bytes: usize = samples.iter().map(|sample| sample.as_ref().len() + 1).sum();
        let mut body = Vec::with_capacity(bytes + NAME.len());
        body.extend_from_slice(open);
        body.extend_from_slice(NAME);
        for (i, sample) in earlier.iter().enumerate() {
            body.push(if i == 0 { b'[' } else { b',' });
            body.extend_from_slice(sample.as_ref());
        }
        body.extend_from_slice(b"]}");
        body
    }
}

/// The invalid earlier samples of a message. The message's other samples are still used.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Skipped {
    /// The number of invalid samples; 1 if the whole field is invalid.
    pub count: usize,
    /// Why the first of them is invalid.
    pub reason: Rejection,
}

/// Calls `each` with every valid sample in `field`, the field `earlier` of a message from `host`.
pub(super) fn read(
    field: Field<'_>,
    host: &HostName,
    mut each: impl FnMut(Measure, &Fields<'_>),
) -> Option<Skipped> {
    let mut rest = match field {
        Field::Absent => return None,
        Field::Once(json) if json.starts_with('[') => json,
        _ => {
            let reason = Rejection::Malformed("`earlier` is not one array".to_owned());
            return Some(Skipped { count: 1, reason });
        }
    };
    let mut skipped = None;
    // The array is valid JSON, so each entry follows a bracket or a comma.
    for i in 0.. {
        let Some(entries) = rest.trim_ascii_start().strip_prefix(['[', ',']) else { break };
        let Some((parsed, bytes)) = first_entry(entries) else { break };
        let (entry, after) = entries.split_at(bytes);
        rest = after;
        let taken = match parsed {
            _ if i >= Earlier::MAX_SAMPLES => Err(Rejection::Malformed(format!(
                "a message has at most {} earlier samples",
                Earlier::MAX_SAMPLES
            ))),
            Some(sample) => take(sample, host, &mut each),
            None => take_incomplete(entry, host, &mut each),
        };
        if let Err(reason) = taken {
            skipped
                .get_or_insert_with(|| Skipped { count: 0, reason: with_entry_path(reason, i) })
                .count += 1;
        }
    }
    skipped
}

/// Parses the first of `entries`. Returns the sample, if it is one, and the length of its JSON.
fn first_entry(entries: &str) -> Option<(Option<WithFields<'_, Measure>>, usize)> {
    let mut samples = Deserializer::from_str(entries).into_iter();
    if let Ok(sample) = samples.next()? {
        return Some((Some(sample), samples.byte_offset()));
    }
    let mut values = Deserializer::from_str(entries).into_iter::<IgnoredAny>();
    values.next()?.ok().map(|_| (None, values.byte_offset()))
}

fn take(
    WithFields(mut measure, fields): WithFields<'_, Measure>,
    host: &HostName,
    each: &mut impl FnMut(Measure, &Fields<'_>),
) -> Result<(), Rejection> {
    same_host(&measure.host, host)?;
    if !measure.has_usage() && measure.figures.is_empty() {
        return Err(Rejection::Malformed("missing field `cpu_percentage`".to_owned()));
    }
    if !matches!(fields.earlier, Field::Absent) {
        return Err(Rejection::Malformed("only the newest sample has `earlier`".to_owned()));
    }
    measure.snap_to_bounds();
    measure.validate()?;
    each(measure, &fields);
    Ok(())
}

/// Accepts an entry that only lacks its host, or else finds out why the entry is invalid.
#[cold]
fn take_incomplete(
    entry: &str,
    host: &HostName,
    each: &mut impl FnMut(Measure, &Fields<'_>),
) -> Result<(), Rejection> {
    #[derive(serde::Deserialize)]
    struct RequiredFields {
        host: Option<IgnoredAny>,
        #[serde(rename = "timestamp_ms")]
        _timestamp_ms: IgnoredAny,
    }
    let mut body = entry.as_bytes().to_vec();
    if object::<RequiredFields>(&body)?.host.is_none() {
        body = joined(&serde_json::json!({ "host": host }), &body)?;
    }
    object::<Measure>(&body)?;
    let sample = serde_json::from_slice(&body).map_err(|error| malformed(&error))?;
    take(sample, host, each)
}

/// Prefixes `reason` with the path of the entry, `earlier[i]`.
fn with_entry_path(reason: Rejection, i: usize) -> Rejection {
    match reason {
        Rejection::OutOfRange { field, value, allowed } => {
            Rejection::OutOfRange { field: format!("earlier[{i}].{field}"), value, allowed }
        }
        Rejection::Malformed(reason) => Rejection::Malformed(format!("earlier[{i}]: {reason}")),
        other => Rejection::Malformed(format!("earlier[{i}]: {other}")),
    }
}

/// The byte range of `field` in `body`, including its name and one comma. `field` must have been
/// parsed from `body`.
pub(super) fn span(field: Field<'_>, body: &[u8]) -> Option<Range<usize>> {
    let Field::Once(json) = field else { return None };
    let value = json.as_ptr().addr().checked_sub(body.as_ptr().addr())?;
    let end = value + json.len();
    // Search back over the field's name, which contains no comma and no brace.
    let start = body[..value].iter().rposition(|byte| b",{".contains(byte))?;
    if body[start] == b',' {
        return Some(start..end);
    }
    let comma = body[end..].iter().position(|byte| *byte == b',')?;
    Some(start + 1..end + comma + 1)
}
