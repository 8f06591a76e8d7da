//! Counters of a device, which wrap, fall and jump on some kernels and drivers.

use std::sync::Once;

/// Stands for a counter that is no number.
pub(super) const UNREADABLE: u64 = u64::MAX;

/// More than any counter moves between two readings.
const TOO_FAR: u64 = 1 << 48;

/// Where a counter of 32 bits begins again.
const WRAP: u64 = 1 << 32;

/// How far each counter of `device` moved. `None` when several fell, as after a reset, or when one is
/// odd: the contract has no entry without one of its numbers, and 0 would look healthy.
pub(super) fn moved<const N: usize>(
    device: &str,
    before: [u64; N],
    now: [u64; N],
) -> Option<[f64; N]> {
    static ODD_LOGGED: Once = Once::new();
    if before.iter().zip(&now).filter(|(before, now)| now < before).count() > 1 {
        return None;
    }
    let mut steps = [0.0; N];
    for ((moved, before), now) in steps.iter_mut().zip(before).zip(now) {
        let Some(step) = step(before, now) else {
            ODD_LOGGED.call_once(|| {
                tracing::warn!(
                    device,
                    "a counter of {device:?} went from {before} to {now}; samples lack a device \
                     while one of its counters falls, jumps or is no number"
                );
            });
            return None;
        };
        *moved = step as f64;
    }
    Some(steps)
}

fn step(before: u64, now: u64) -> Option<u64> {
    match now.checked_sub(before) {
        Some(step) => Some(step).filter(|step| *step < TOO_FAR && now != UNREADABLE),
        None => WRAP.checked_sub(before - now).filter(|step| before < WRAP && *step < WRAP / 4),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_counter_of_32_bits_goes_on_after_it_wrapped() {
        assert_eq!(moved("a", [WRAP - 10, 5], [20, 7]), Some([30.0, 2.0]));
    }

    #[test]
    fn an_odd_counter_is_unknown_and_not_0() {
        for (before, now) in [
            (900, 800),
            (WRAP * 2, WRAP + 5),
            (5, 1 << 63),
            (5, UNREADABLE),
            (UNREADABLE, 5),
            (UNREADABLE, UNREADABLE),
        ] {
            assert_eq!(moved("a", [before, 5], [now, 7]), None, "{before} to {now}");
        }
    }

    #[test]
    fn counters_that_fall_together_were_reset() {
        assert_eq!(moved("a", [WRAP - 10, 900], [20, 7]), None);
    }
}
