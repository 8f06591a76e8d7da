//! Positions in a stream as columns.

use resources_core::bus::Position;

/// Whether the broker has lost the stream between the `last` message and the one at `offset`.
#[must_use]
pub fn is_new_stream(last: Option<Position>, offset: Option<u64>) -> bool {
    last.zip(offset).is_some_and(|(last, offset)| offset <= last.offset)
}

/// The columns `offset` and `fingerprint` of a position. SQLite has signed integers only, so each
/// holds the same bits as a signed number.
#[must_use]
pub fn position_to_columns(position: Option<Position>) -> (Option<i64>, Option<i64>) {
    (
        position.map(|position| position.offset.cast_signed()),
        position.map(|position| position.fingerprint.cast_signed()),
    )
}

/// The position that [`position_to_columns`] made these columns of.
#[must_use]
pub fn position_from_columns(
    (offset, fingerprint): (Option<i64>, Option<i64>),
) -> Option<Position> {
    Some(Position { offset: offset?.cast_unsigned(), fingerprint: fingerprint?.cast_unsigned() })
}
