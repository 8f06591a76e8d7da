use proptest::prelude::*;

use super::*;

#[test]
fn a_value_keeps_its_hundredths_and_four_significant_digits() {
    for (value, stored) in [
        (0.0, 0.0_f64),
        (37.5, 37.5),
        (-12.3456, -12.35),
        (2.385_86, 2.386),
        (0.004, 0.004),
        (1.234_56e-30, 1.235e-30),
        (4_999_999_999.75, 4_999_999_999.75),
        (20_000_000_000_001.0, 20_000_000_000_001.0),
        (9_007_199_254_740_991.0, 9_007_199_254_740_991.0),
    ] {
        assert_eq!(Decimal::of(value).to_f64().to_bits(), stored.to_bits(), "{value}");
    }
}

#[test]
fn a_mean_is_rounded_as_a_value_is() {
    let mean = |total, count| Decimal::of(total).divided_by(count).to_f64();
    assert_eq!([mean(123.45, 2), mean(-123.45, 2), mean(1.0, 3_600)], [61.73, -61.73, 0.000_277_8]);
}

#[test]
fn a_sum_beyond_18_digits_is_rounded() {
    let largest = Decimal::of(9e15);
    let total = (0..36_000).fold(Decimal::default(), |total, _| total.plus(largest));
    assert_eq!(total.divided_by(36_000), largest);
    assert_eq!(Decimal::of(1e300).plus(Decimal::of(1e-300)), Decimal::of(1e300));
    assert_eq!(Decimal::of(0.0).plus(Decimal::of(1e-300)), Decimal::of(1e-300));
}

proptest! {
    #[test]
    fn any_float_keeps_four_digits(value in prop::num::f64::NORMAL) {
        let stored = Decimal::of(value).to_f64();
        prop_assert!((stored / value - 1.0).abs() <= 0.000_501, "{value} became {stored}");
    }

    #[test]
    fn decimals_are_ordered_as_their_floats(one in prop::num::f64::NORMAL, factor in -3.0..3.0_f64, power in -40..40) {
        let other = (one * factor * 10_f64.powi(power)).clamp(f64::MIN, f64::MAX);
        let [one, other] = [one, other].map(Decimal::of);
        prop_assume!(one.to_f64().to_bits() != other.to_f64().to_bits());
        prop_assert_eq!(Some(one.cmp(&other)), one.to_f64().partial_cmp(&other.to_f64()));
    }

    #[test]
    fn a_sum_does_not_depend_on_the_order(values in prop::collection::vec((-9_999..9_999, -7..5), 0..50)) {
        let values = values.iter().map(|(digits, power)| Decimal::of(f64::from(*digits) * 10_f64.powi(*power)));
        let forward = values.clone().fold(Decimal::default(), Decimal::plus);
        prop_assert_eq!(forward, values.rev().fold(Decimal::default(), Decimal::plus));
    }
}
