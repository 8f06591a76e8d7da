//! Encodes and decodes segment files, which consist of checksummed records.
//!
//! A segment begins with [`MAGIC`]. Each record has the length of its payload, the CRC-32 of that
//! length and the payload, and then the payload. The payload has the message's timestamp, the
//! number of dropped samples that it reports, the trace as text, the length of the routing key, the
//! key, and the body. All numbers are little-endian.

use resources_core::bus::Message;
use resources_model::contract::{MAX_BODY_BYTES, Topic, TraceParent};

use crate::sample::Sample;

/// The first bytes of every segment; the last of them is the version of the format.
pub(super) const MAGIC: &[u8; 8] = b"samples1";

/// The size of a record's length and checksum.
const HEAD_BYTES: usize = 8;

/// The length of a trace as text.
const TRACE_BYTES: usize = 55;

/// The size of the payload for the largest allowed message.
const MAX_PAYLOAD_BYTES: usize = 8 + 8 + TRACE_BYTES + 1 + u8::MAX as usize + MAX_BODY_BYTES;

pub(super) const MAX_RECORD_BYTES: usize = HEAD_BYTES + MAX_PAYLOAD_BYTES;

/// Encodes `sample` as a record; `None` if it exceeds the size limit of a message.
pub(super) fn encode(sample: &Sample) -> Option<Vec<u8>> {
    let Message { topic, body, timestamp_ms, trace } = &sample.message;
    let trace = trace.to_string();
    let topic = topic.as_str().as_bytes();
    let topic_bytes = u8::try_from(topic.len()).ok()?;
    debug_assert_eq!(trace.len(), TRACE_BYTES, "the text of a trace has a fixed length");
    let payload_bytes = 8 + 8 + trace.len() + 1 + topic.len() + body.len();
    if payload_bytes > MAX_PAYLOAD_BYTES {
        return None;
    }
    let length = u32::try_from(payload_bytes).ok()?.to_le_bytes();
    let mut record = Vec::with_capacity(HEAD_BYTES + payload_bytes);
    record.extend_from_slice(&length);
    record.extend_from_slice(&[0; 4]);
    record.extend_from_slice(&timestamp_ms.to_le_bytes());
    record.extend_from_slice(&sample.dropped.to_le_bytes());
    record.extend_from_slice(trace.as_bytes());
    record.push(topic_bytes);
    record.extend_from_slice(topic);
    record.extend_from_slice(body);
    let checksum = checksum(length, &record[HEAD_BYTES..]).to_le_bytes();
    record[4..HEAD_BYTES].copy_from_slice(&checksum);
    Some(record)
}

/// Decodes a complete record; `None` if it is damaged.
pub(super) fn decode(record: &[u8]) -> Option<Sample> {
    let (length, rest) = record.split_first_chunk::<4>()?;
    let (expected, payload) = rest.split_first_chunk::<4>()?;
    let whole = usize::try_from(u32::from_le_bytes(*length)).ok()? == payload.len()
        && checksum(*length, payload) == u32::from_le_bytes(*expected);
    if !whole {
        return None;
    }
    let (timestamp_ms, rest) = payload.split_first_chunk::<8>()?;
    let (dropped, rest) = rest.split_first_chunk::<8>()?;
    let (trace, rest) = rest.split_first_chunk::<TRACE_BYTES>()?;
    let (topic_bytes, rest) = rest.split_first()?;
    let (topic, body) = rest.split_at_checked(usize::from(*topic_bytes))?;
    let message = Message {
        topic: Topic::new(str::from_utf8(topic).ok()?).ok()?,
        body: body.to_vec().into(),
        timestamp_ms: u64::from_le_bytes(*timestamp_ms),
        trace: str::from_utf8(trace).ok()?.parse::<TraceParent>().ok()?,
    };
    Some(Sample { message, dropped: u64::from_le_bytes(*dropped), can_wait: false })
}

fn checksum(length: [u8; 4], payload: &[u8]) -> u32 {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(&length);
    hasher.update(payload);
    hasher.finalize()
}

/// Where a sample is on disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Location {
    /// The number of the segment. Older segments have lower numbers.
    pub(crate) segment: u64,
    /// The offset of the record in the segment.
    pub(super) offset: u32,
    /// The length of the record, including its length and checksum fields.
    pub(super) bytes: u32,
}

/// A sample found on disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct StoredSample {
    pub(crate) location: Location,
    /// The number of dropped samples that this sample reports.
    pub(crate) dropped: u64,
}

/// The result of reading a segment.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Contents {
    /// The intact samples, in order.
    pub(super) samples: Vec<StoredSample>,
    /// The number of records with a wrong checksum.
    pub(super) damaged: u64,
    /// The offset at which the last record ends. Any bytes after it are a torn write.
    pub(super) end: usize,
}

/// Reads the records in `bytes`, the segment with the number `segment`. Stops at an impossible
/// length, because the next record could then begin anywhere.
pub(super) fn read(segment: u64, bytes: &[u8]) -> Contents {
    let mut contents = Contents::default();
    if !bytes.starts_with(MAGIC) {
        return contents;
    }
    contents.end = MAGIC.len();
    while let Some(record) = next_record(bytes.get(contents.end..).unwrap_or_default()) {
        match (decode(record), u32::try_from(contents.end), u32::try_from(record.len())) {
            (Some(Sample { dropped, .. }), Ok(offset), Ok(bytes)) => {
                let location = Location { segment, offset, bytes };
                contents.samples.push(StoredSample { location, dropped });
            }
            _ => contents.damaged += 1,
        }
        contents.end += record.len();
    }
    contents
}

/// The record at the start of `rest`; `None` when its length is impossible or it is cut off.
/// A length of zero is impossible: a power cut may leave zeroes at the end of a file.
fn next_record(rest: &[u8]) -> Option<&[u8]> {
    let payload_bytes = usize::try_from(u32::from_le_bytes(*rest.first_chunk::<4>()?)).ok()?;
    if payload_bytes == 0 || payload_bytes > MAX_PAYLOAD_BYTES {
        return None;
    }
    rest.get(..HEAD_BYTES + payload_bytes)
}

#[cfg(test)]
mod tests;
