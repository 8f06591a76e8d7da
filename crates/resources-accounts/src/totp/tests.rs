use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

/// The key of the examples in RFC 6238.
const KEY: TotpKey = TotpKey(*b"12345678901234567890");

const NOW_MS: u64 = 1_000 * STEP_MS + 7;

fn spend(factor: &mut SecondFactor, step: u64) -> bool {
    factor.spend(&SecondFactorCode::Totp(KEY.code(step)), NOW_MS)
}

#[test]
fn codes_are_those_of_rfc_6238() {
    assert_eq!(KEY.reveal(), "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ");
    for (time_s, eight_digits) in [
        (59, "94287082"),
        (1_111_111_109, "07081804"),
        (1_111_111_111, "14050471"),
        (1_234_567_890, "89005924"),
        (2_000_000_000, "69279037"),
        (20_000_000_000, "65353130"),
    ] {
        let (mut factor, _) = SecondFactor::new(KEY).unwrap();
        assert!(
            factor.spend(&SecondFactorCode::parse(&eight_digits[2..]).unwrap(), time_s * 1_000)
        );
        assert_eq!(factor.used_step, time_s / 30);
    }
}

#[test]
fn a_code_works_once_and_only_within_one_step_of_now() {
    let (mut factor, _) = SecondFactor::new(KEY).unwrap();
    assert!(!spend(&mut factor, 998) && !spend(&mut factor, 1_002));
    assert!(spend(&mut factor, 999));
    assert!(!spend(&mut factor, 999), "it is used");
    assert!(spend(&mut factor, 1_001));
    assert!(!spend(&mut factor, 1_000), "a later one is used");
}

#[test]
fn a_recovery_code_works_once_however_it_is_typed() {
    let (mut factor, codes) = SecondFactor::new(KEY).unwrap();
    let typed = SecondFactorCode::parse(&codes[3].to_uppercase().replace('-', " ")).unwrap();
    assert!(factor.spend(&typed, NOW_MS));
    assert!(!factor.spend(&SecondFactorCode::parse(&codes[3]).unwrap(), NOW_MS));
    assert!(!factor.spend(&SecondFactorCode::parse("aaaa-aaaa-aaaa-aaaa").unwrap(), NOW_MS));
    assert_eq!(factor.recovery_codes_left(), RECOVERY_CODES - 1);
}

#[test]
fn other_texts_are_not_codes() {
    assert!(SecondFactorCode::parse(" 012 345 ") == Some(SecondFactorCode::Totp(12_345)));
    for text in ["", "12345", "1234567", "+12345", "aaaa-aaaa-aaaa-aaa1", "ääääääää"] {
        assert!(SecondFactorCode::parse(text).is_none(), "{text}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(30), ..ProptestConfig::default() })]

    #[test]
    fn a_key_is_read_as_it_was_written(bytes in any::<[u8; KEY_BYTES]>()) {
        prop_assert_eq!(TotpKey::parse(&TotpKey(bytes).reveal()), Some(TotpKey(bytes)));
    }

    #[test]
    fn a_text_is_a_key_only_if_it_is_that_keys_text(text in "[a-zA-Z1-7]{31,33}|\\PC{0,40}") {
        if let Some(key) = TotpKey::parse(&text) {
            prop_assert_eq!(key.reveal(), text.to_uppercase());
        }
    }
}
