//! Computes the median, for estimates that a few outliers must not change.

/// Of two middle values, this returns the lower one.
pub(crate) fn median(mut values: Vec<f64>) -> Option<f64> {
    let middle = values.len().checked_sub(1)? / 2;
    Some(*values.select_nth_unstable_by(middle, f64::total_cmp).1)
}
