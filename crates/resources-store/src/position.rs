//! Converts stream positions to and from database columns, and detects a recreated stream.

use resources_core::bus::Position;

/// Whether the broker lost the stream and created it again after the message `last` was read.
/// `offset` is that of the next message. Offsets only grow within one stream, so the stream is new
/// if `offset` is not higher than that of `last`.
pub fn is_new_stream(last: Option<Position>, offset: Option<u64>) -> bool {
    last.zip(offset).is_some_and(|(last, offset)| offset <= last.offset)
}

/// The columns `offset` and `fingerprint` of a position. SQLite has only signed integers, so the
/// bits of both are stored as signed numbers.
pub fn position_to_columns(position: Option<Position>) -> (Option<i64>, Option<i64>) {
    (
        position.map(|position| position.offset.cast_signed()),
        position.map(|position| position.fingerprint.cast_signed()),
    )
}

/// The inverse of [`position_to_columns`].
pub fn position_from_columns(
    (offset, fingerprint): (Option<i64>, Option<i64>),
) -> Option<Position> {
    Some(Position { offset: offset?.cast_unsigned(), fingerprint: fingerprint?.cast_unsigned() })
}
