//! Bounds the messages in the frames from RabbitMQ, before lapin parses them.
//!
//! Any sender chooses the size of its body and the depth of its headers. lapin holds each body
//! whole, and parses headers recursively on a small stack. So a body is cut here, and of the
//! properties only those that the bus reads are passed on. This module does no I/O.

use std::collections::BTreeMap;

use bytes::{Buf as _, BufMut as _};
use resources_model::contract::{MAX_MESSAGE_BYTES, TRACE_HEADER};

use crate::bus::topology::MAX_REASON_CHARS;

pub(super) const METHOD_FRAME: u8 = 1;
const HEADER_FRAME: u8 = 2;
const BODY_FRAME: u8 = 3;
const HEARTBEAT_FRAME: u8 = 8;

/// The class and the method with which `basic.deliver` and `basic.get-ok` begin.
const DELIVER: u32 = 60 << 16 | 60;
const GET_OK: u32 = 60 << 16 | 71;

/// Bytes in a frame before its payload: type, channel and the size of the payload.
pub(super) const FRAME_HEAD_BYTES: usize = 7;
const FRAME_END: u8 = 0xce;

/// The header that says why a message was rejected.
pub(super) const REASON_HEADER: &str = "x-rejection-reason";
/// The headers that say from which queue, and why, the broker moved a message.
pub(super) const MOVED_FROM_HEADER: &str = "x-first-death-queue";
pub(super) const MOVED_BECAUSE_HEADER: &str = "x-first-death-reason";
/// The header with a message's offset in its stream.
pub(super) const OFFSET_HEADER: &str = "x-stream-offset";

const KEPT_HEADERS: [&str; 5] =
    [TRACE_HEADER, REASON_HEADER, MOVED_FROM_HEADER, MOVED_BECAUSE_HEADER, OFFSET_HEADER];

/// The maximum size of a header's value. A longer text is cut.
const MAX_VALUE_BYTES: usize = 4 * MAX_REASON_CHARS;

/// The bits that say which properties a message has.
const HEADERS: u16 = 1 << 13;
const DELIVERY_MODE: u16 = 1 << 12;
const PRIORITY: u16 = 1 << 11;
const MESSAGE_ID: u16 = 1 << 7;
const TIMESTAMP: u16 = 1 << 6;

/// Filters the frames of one connection.
#[derive(Debug, Default)]
pub(super) struct FrameFilter {
    /// For each channel, how many more bytes of its current body are passed on.
    capacity: BTreeMap<u16, usize>,
}

impl FrameFilter {
    /// Filters the complete frames in `input` into `output`, and returns their size in `input`.
    pub(super) fn filter(&mut self, input: &[u8], output: &mut Vec<u8>) -> usize {
        let mut rest = input;
        while let Some((mut head, after)) = rest.split_at_checked(FRAME_HEAD_BYTES) {
            let (kind, channel, size) = (head.get_u8(), head.get_u16(), head.get_u32() as usize);
            if ![METHOD_FRAME, HEADER_FRAME, BODY_FRAME, HEARTBEAT_FRAME].contains(&kind) {
                // The server does not speak AMQP, which lapin reports.
                output.extend_from_slice(rest);
                return input.len();
            }
            let Some((payload, [_end, after @ ..])) = after.split_at_checked(size) else { break };
            rest = after;
            match kind {
                HEADER_FRAME => {
                    let (header, body_bytes) = content_header(payload);
                    self.capacity.insert(channel, body_bytes);
                    put_frame(output, kind, channel, &header);
                }
                BODY_FRAME => {
                    let capacity = self.capacity.entry(channel).or_default();
                    let kept = size.min(*capacity);
                    *capacity -= kept;
                    if kept > 0 {
                        put_frame(output, kind, channel, &payload[..kept]);
                    }
                }
                _ => {
                    let repaired = with_readable_key(payload);
                    put_frame(output, kind, channel, repaired.as_deref().unwrap_or(payload));
                }
            }
        }
        input.len() - rest.len()
    }
}

fn put_frame(output: &mut Vec<u8>, kind: u8, channel: u16, payload: &[u8]) {
    output.put_u8(kind);
    output.put_u16(channel);
    put_sized(output, payload);
    output.put_u8(FRAME_END);
}

fn put_sized(output: &mut Vec<u8>, bytes: &[u8]) {
    output.put_u32(bytes.len().try_into().unwrap_or(u32::MAX));
    output.put_slice(bytes);
}

/// If `method` delivers a message whose routing key is not UTF-8, returns it with `?` in that key.
/// lapin would end the connection, and the broker would deliver the same message to the next one.
fn with_readable_key(method: &[u8]) -> Option<Vec<u8>> {
    let mut rest = method;
    let _consumer_tag = match rest.try_get_u32().ok()? {
        DELIVER => short_string(&mut rest)?,
        GET_OK => &[],
        _ => return None,
    };
    let _delivery_tag_and_flags = rest.split_off(..9)?;
    let _exchange = short_string(&mut rest)?;
    let key = short_string(&mut rest)?;
    str::from_utf8(key).err()?;
    let readable: Vec<u8> = key.iter().map(|&it| if it.is_ascii() { it } else { b'?' }).collect();
    Some([&method[..method.len() - rest.len() - key.len()], &readable, rest].concat())
}

/// Rewrites the payload of a header frame. Also returns the size of the body after cutting.
fn content_header(mut payload: &[u8]) -> (Vec<u8>, usize) {
    let class_and_weight = payload.try_get_u32().unwrap_or(0);
    let body_bytes = payload.try_get_u64().unwrap_or(0).min(MAX_MESSAGE_BYTES as u64);
    let mut header = Vec::with_capacity(128);
    header.put_u32(class_and_weight);
    header.put_u64(body_bytes);
    let (flags, properties) = kept_properties(payload).unwrap_or_default();
    header.put_u16(flags);
    header.extend(properties);
    (header, body_bytes as usize)
}

/// The flags and the bytes of the properties that are passed on; `None` if they are malformed.
fn kept_properties(mut rest: &[u8]) -> Option<(u16, Vec<u8>)> {
    let (flags, mut kept_flags, mut kept) = (rest.try_get_u16().ok()?, 0, Vec::new());
    // The properties follow in the order of their bits, from the highest. None after the timestamp
    // is needed.
    for flag in (TIMESTAMP.ilog2()..u16::BITS).rev().map(|bit| flags & (1 << bit)) {
        let value = match flag {
            0 => continue,
            HEADERS => long_string(&mut rest),
            DELIVERY_MODE | PRIORITY => rest.split_off(..1),
            TIMESTAMP => rest.split_off(..8),
            _ => short_string(&mut rest),
        }?;
        match flag {
            HEADERS => put_sized(&mut kept, &kept_headers(value)?),
            TIMESTAMP => kept.put_slice(value),
            // lapin ends the connection if a short string is not UTF-8.
            MESSAGE_ID if value.is_ascii() => put_short_string(&mut kept, value),
            _ => continue,
        }
        kept_flags |= flag;
    }
    Some((kept_flags, kept))
}

/// The entries of the table `rest` that are passed on. A nested table or array is skipped by its
/// size, without looking into it.
fn kept_headers(mut rest: &[u8]) -> Option<Vec<u8>> {
    // Of two headers with one name the last counts, which is where the broker adds its own.
    let mut headers = BTreeMap::new();
    while !rest.is_empty() {
        let (name, kind) = (short_string(&mut rest)?, rest.try_get_u8().ok()?);
        let value = match kind {
            b'V' => rest.split_off(..0),
            b't' | b'b' | b'B' => rest.split_off(..1),
            b's' | b'u' | b'U' => rest.split_off(..2),
            b'i' | b'I' | b'f' => rest.split_off(..4),
            b'D' => rest.split_off(..5),
            b'l' | b'L' | b'd' | b'T' => rest.split_off(..8),
            b'S' | b'x' | b'A' | b'F' => long_string(&mut rest),
            _ => None,
        }?;
        if matches!(kind, b'S' | b'l') && KEPT_HEADERS.iter().any(|it| it.as_bytes() == name) {
            headers.insert(name, (kind, &value[..value.len().min(MAX_VALUE_BYTES)]));
        }
    }
    let mut table = Vec::new();
    for (name, (kind, value)) in headers {
        put_short_string(&mut table, name);
        table.put_u8(kind);
        if kind == b'S' { put_sized(&mut table, value) } else { table.put_slice(value) }
    }
    Some(table)
}

fn short_string<'a>(rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let size = rest.try_get_u8().ok()?;
    rest.split_off(..usize::from(size))
}

fn long_string<'a>(rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let size = rest.try_get_u32().ok()?;
    rest.split_off(..size as usize)
}

fn put_short_string(output: &mut Vec<u8>, text: &[u8]) {
    output.put_u8(text.len().try_into().unwrap_or(u8::MAX));
    output.put_slice(text);
}

/// Filters `bytes` as frames, as a delivery, and as a header frame, which must come out small.
#[cfg(any(test, fuzzing))]
pub(crate) fn filter_any(bytes: &[u8]) {
    assert!(FrameFilter::default().filter(bytes, &mut Vec::new()) <= bytes.len());
    let method = [&DELIVER.to_be_bytes(), bytes].concat();
    assert!(with_readable_key(&method).is_none_or(|it| with_readable_key(&it).is_none()));
    let (header, body_bytes) = content_header(bytes);
    assert!(header.len() < 6 * MAX_VALUE_BYTES && body_bytes <= MAX_MESSAGE_BYTES);
    assert_eq!(content_header(&header).0, header);
}

#[cfg(test)]
mod tests;
