//! Computes how far a device's counters advanced. On some kernels and drivers they wrap around,
//! decrease or jump.

/// The placeholder for a counter that cannot be parsed. Every step to or from this value is
/// implausible, so the counter is treated as unchanged.
pub(super) const UNREADABLE: u64 = u64::MAX;

/// A step of this size between two readings is implausible.
const TOO_FAR: u64 = 1 << 48;

/// The value at which a 32-bit counter wraps around.
const WRAP: u64 = 1 << 32;

/// Returns how far each counter of one device advanced, or `None` if several decreased, which means
/// that the device was reset.
///
/// A single implausible counter is treated as unchanged. A sample reports either all values of a
/// device or none, so skipping that counter would lose the others too.
pub(crate) fn moved<const N: usize>(before: [u64; N], now: [u64; N]) -> Option<[f64; N]> {
    if before.iter().zip(&now).filter(|(before, now)| now < before).count() > 1 {
        return None;
    }
    Some(std::array::from_fn(|at| step(before[at], now[at]).unwrap_or(0) as f64))
}

/// How far one counter advanced; `None` if that is implausible. A decrease counts as a 32-bit
/// wraparound if the resulting step is small.
fn step(before: u64, now: u64) -> Option<u64> {
    let step = match now.checked_sub(before) {
        Some(step) => Some(step).filter(|step| *step < TOO_FAR),
        None => WRAP.checked_sub(before - now).filter(|step| before < WRAP && *step < WRAP / 4),
    };
    if step.is_none() {
        tracing::debug!(before, now, "a counter that went from {before} to {now} counts as still");
    }
    step
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_counter_of_32_bits_goes_on_after_it_wrapped() {
        assert_eq!(moved([WRAP - 10, 5], [20, 7]), Some([30.0, 2.0]));
    }

    #[test]
    fn one_implausible_counter_does_not_affect_the_others() {
        for (before, now) in
            [(900, 800), (WRAP * 2, WRAP + 5), (5, 1 << 63), (5, UNREADABLE), (UNREADABLE, 5)]
        {
            assert_eq!(moved([before, 5], [now, 7]), Some([0.0, 2.0]), "{before} to {now}");
        }
    }

    #[test]
    fn counters_that_fall_together_were_reset() {
        assert_eq!(moved([WRAP - 10, 900], [20, 7]), None);
    }
}
