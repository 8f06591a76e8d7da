//! Decimal numbers, in which history stores all values.
//!
//! A value is rounded to hundredths, or to four significant digits if it is below 10. Sums of such
//! decimals are exact up to 18 digits, so unlike sums of floats they do not depend on the order of
//! the samples.

use std::cmp::Ordering;

/// The maximum number of decimal digits by which an `i64` can be shifted inside an `i128`.
const MAX_SHIFT: u32 = 19;

/// The powers of ten up to this one are exact as floats.
const MAX_EXACT_POWER: u16 = 22;

/// `digits` × 10^`exponent`. Two equal numbers may differ in both fields.
#[derive(Debug, Clone, Copy, Default)]
pub struct Decimal {
    pub(super) digits: i64,
    pub(super) exponent: i16,
}

impl Decimal {
    /// A finite `value`, rounded as history stores it.
    pub fn of(value: f64) -> Self {
        let exponent = exponent_for(value.abs());
        let scaled = if exponent.unsigned_abs() <= MAX_EXACT_POWER {
            scale(value, -exponent)
        } else {
            // Scale in two steps, because a single power of ten could overflow a float.
            scale(scale(value, -exponent / 2), exponent / 2 - exponent)
        };
        #[expect(clippy::cast_possible_truncation, reason = "it has at most 18 digits")]
        Self { digits: scaled.round() as i64, exponent }
    }

    pub const fn hundredths(digits: i64) -> Self {
        Self { digits, exponent: -2 }
    }

    /// The nearest finite float.
    pub fn to_f64(self) -> f64 {
        let Self { digits, exponent } = self.shortest();
        if exponent.unsigned_abs() <= MAX_EXACT_POWER && digits.unsigned_abs() < 1 << 53 {
            #[expect(clippy::cast_precision_loss, reason = "it is below 2^53")]
            return scale(digits as f64, exponent);
        }
        let parsed: f64 = format!("{digits}e{exponent}").parse().unwrap_or_default();
        parsed.clamp(f64::MIN, f64::MAX)
    }

    /// Faster than [`to_f64`](Self::to_f64), from which it may differ in the last bits.
    #[expect(clippy::cast_precision_loss, reason = "it is an approximation")]
    pub(super) fn approximate(self) -> f64 {
        scale(self.digits as f64, self.exponent)
    }

    /// The same number without zeros at the end of its digits.
    pub(super) const fn shortest(mut self) -> Self {
        while self.digits != 0 && self.digits % 10 == 0 && self.exponent < i16::MAX {
            self = Self { digits: self.digits / 10, exponent: self.exponent + 1 };
        }
        self
    }

    /// The largest exponent with which none of `numbers` loses a digit.
    pub(super) fn common_exponent(numbers: impl Iterator<Item = Self>) -> i16 {
        let least = numbers.fold(i16::MAX, |least, number| {
            let may_be_less = number.exponent < least && number.digits != 0;
            if may_be_less { least.min(number.shortest().exponent) } else { least }
        });
        if least == i16::MAX { 0 } else { least }
    }

    /// The same number, with this exponent if its digits allow that.
    #[inline]
    pub(super) fn aligned_to(self, exponent: i16) -> Self {
        if self.exponent == exponent { self } else { self.with_exponent(exponent).unwrap_or(self) }
    }

    /// The same number with this exponent; `None` when its digits do not allow that.
    pub(super) fn with_exponent(self, exponent: i16) -> Option<Self> {
        if self.digits == 0 || self.exponent == exponent {
            return Some(Self { exponent, ..self });
        }
        let power = 10_i64.checked_pow(self.exponent.abs_diff(exponent).into())?;
        let digits = if exponent < self.exponent {
            self.digits.checked_mul(power)?
        } else {
            (self.digits % power == 0).then(|| self.digits / power)?
        };
        Some(Self { digits, exponent })
    }

    /// The sum, rounded if it has more than 18 digits.
    #[inline]
    pub(super) fn plus(self, other: Self) -> Self {
        if self.exponent == other.exponent
            && let Some(digits) = self.digits.checked_add(other.digits)
        {
            return Self { digits, ..self };
        }
        self.plus_aligned(other)
    }

    fn plus_aligned(self, other: Self) -> Self {
        let (one, other, mut exponent) = self.aligned_with(other);
        let mut sum = one + other;
        loop {
            match i64::try_from(sum) {
                Ok(digits) => return Self { digits, exponent },
                Err(_) => (sum, exponent) = (rounded(sum, 10), exponent.saturating_add(1)),
            }
        }
    }

    /// The quotient, rounded like a stored value. `count` must be above 0.
    pub(super) fn divided_by(self, count: u64) -> Self {
        #[expect(clippy::cast_precision_loss, reason = "only its size matters")]
        let about = Self::of(self.to_f64() / count as f64);
        let exact = || {
            let power = 10_i128.checked_pow(self.exponent.abs_diff(about.exponent).into())?;
            let (digits, count) = (i128::from(self.digits), i128::from(count));
            let quotient = if self.exponent > about.exponent {
                rounded(digits.checked_mul(power)?, count)
            } else {
                rounded(digits, count.checked_mul(power)?)
            };
            Some(Self { digits: quotient.try_into().ok()?, ..about })
        };
        exact().unwrap_or(about)
    }

    /// The digits of both numbers at a common exponent, and that exponent. If one number is far
    /// smaller, it loses its last digits.
    fn aligned_with(self, other: Self) -> (i128, i128, i16) {
        if self.exponent < other.exponent {
            let (other, one, exponent) = other.aligned_with(self);
            return (one, other, exponent);
        }
        if self.digits == 0 {
            return (0, other.digits.into(), other.exponent);
        }
        let apart = u32::from(self.exponent.abs_diff(other.exponent));
        let shift = apart.min(MAX_SHIFT);
        let smaller = match 10_i128.checked_pow(apart - shift) {
            Some(1) => other.digits.into(),
            Some(power) => rounded(other.digits.into(), power),
            None => 0,
        };
        let exponent = self.exponent - i16::try_from(shift).unwrap_or_default();
        (i128::from(self.digits) * 10_i128.pow(shift), smaller, exponent)
    }
}

impl Ord for Decimal {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        if self.exponent == other.exponent {
            return self.digits.cmp(&other.digits);
        }
        let (one, other, _) = self.aligned_with(*other);
        one.cmp(&other)
    }
}

impl PartialOrd for Decimal {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Decimal {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Decimal {}

/// The exponent of the last digit that a value of this magnitude keeps.
fn exponent_for(size: f64) -> i16 {
    if size == 0.0 || (10.0..1e13).contains(&size) {
        return -2;
    }
    #[expect(clippy::cast_possible_truncation, reason = "it is within ±324")]
    let first = size.log10().floor() as i16;
    if size < 10.0 { first - 3 } else { (first - 17).max(0) }
}

/// `value` × 10^`exponent`. A negative exponent divides, because negative powers of ten are not
/// exact as floats.
fn scale(value: f64, exponent: i16) -> f64 {
    let power = 10_f64.powi(exponent.unsigned_abs().into());
    if exponent < 0 { value / power } else { value * power }
}

/// The quotient, with halves rounded away from zero. `divisor` is above 0.
const fn rounded(dividend: i128, divisor: i128) -> i128 {
    let rest = (dividend % divisor).abs();
    dividend / divisor + if rest >= divisor - rest { dividend.signum() } else { 0 }
}

#[cfg(test)]
mod tests;
