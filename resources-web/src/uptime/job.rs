//! When a job was up and down. Pure.

use resources_history::alerts::JobSpan;

use super::timeline::{Failure, Piece};
use crate::checks::NO_CAUSE;

/// The segments of a job with these `spans`, which are in order.
pub(super) fn pieces(spans: &[JobSpan]) -> Vec<Piece> {
    let next_ms = spans.iter().skip(1).map(|next| next.since_ms).chain([u64::MAX]);
    let piece = |(span, next_ms): (&JobSpan, u64)| {
        let cause = span.cause.as_deref().unwrap_or(NO_CAUSE).into();
        let failure = (!span.is_up?).then_some(Failure { cause, places: Vec::new() });
        Some(Piece { time: span.since_ms..next_ms.min(span.until_ms.unwrap_or(next_ms)), failure })
    };
    spans.iter().zip(next_ms).filter_map(piece).collect()
}
