use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

#[test]
fn durations_have_units_or_count_seconds() {
    for (text, ms) in [
        ("500ms", 500),
        ("1m 30s", 90_000),
        (" 2 ", 2_000),
        ("0.5", 500),
        ("5 min", 300_000),
        ("5S", 5_000),
        ("1.5h", 5_400_000),
        ("1 Hour, 30 Minutes", 5_400_000),
        ("PT5M", 300_000),
        ("P1DT1S", 86_401_000),
    ] {
        assert_eq!(parse_duration(text), Ok(Duration::from_millis(ms)), "{text}");
    }
    for text in ["", "-1", "x", "5 parsecs", "nan", "inf", "1e300", "1,5s", "P", "PT", "P0"] {
        assert!(parse_duration(text).is_err(), "{text:?}");
    }
}

#[test]
fn a_capital_m_is_no_month() {
    for text in ["5M", "1h 5M", "5 M"] {
        let error = parse_duration(text).unwrap_err();
        assert!(error.contains("a minute is 1m"), "{error}");
    }
}

#[test]
fn sizes_have_units_or_count_bytes() {
    for (text, bytes) in [
        ("67108864", 64 << 20),
        ("64MiB", 64 << 20),
        ("64 mib", 64 << 20),
        ("64M", 64 << 20),
        ("64Mi", 64 << 20),
        ("64MB", 64_000_000),
        ("0.5G", 1 << 29),
        ("1.5 kB", 1_500),
        ("7B", 7),
    ] {
        assert_eq!(parse_size(text), Ok(bytes), "{text}");
    }
    for text in ["", "MiB", "-1", "64XB", "64 M B", "64i", "64iB", "64Mii", "20000000000GiB"] {
        assert!(parse_size(text).is_err(), "{text:?}");
    }
}

#[test]
fn traffic_is_in_bits_or_bytes() {
    for (text, bytes) in [
        ("100MB/s", 1e8),
        ("100 MBps", 1e8),
        ("100 MByte/sec", 1e8),
        ("100MiB/s", 104_857_600.0),
        ("800Mbit/s", 1e8),
        ("800 MBit/s", 1e8),
        ("800mbps", 1e8),
        ("0.8 Gbit", 1e8),
        ("8kbps", 1e3),
        ("5B/s", 5.0),
    ] {
        assert_eq!(parse_traffic(text), Ok(bytes), "{text}");
    }
    for text in ["100", "100M", "100MB", "100Mb/s", "100MB/h", "-1MB/s", "1e308GB/s"] {
        assert!(parse_traffic(text).unwrap_err().contains("800Mbit/s"), "{text}");
    }
}

#[test]
fn a_percentage_may_have_its_sign() {
    for text in ["75.5", "75.5%", " 75.5\u{a0}%"] {
        assert_eq!(parse_percentage(text), Ok(75.5), "{text}");
    }
    for text in ["", "%", "101", "-1", "nan", "75%%", "75s"] {
        assert!(parse_percentage(text).is_err(), "{text}");
    }
}

#[test]
fn a_comma_in_a_number_is_named() {
    for error in [
        parse_duration("1,5s").unwrap_err(),
        parse_size("1,500M").unwrap_err(),
        parse_traffic("1,5MB/s").unwrap_err(),
        parse_percentage("99,5").unwrap_err(),
    ] {
        assert!(error.contains("with a point"), "{error}");
    }
}

#[test]
fn a_switch_is_one_of_the_usual_words() {
    assert_eq!(["True", "y", "ON", "enabled", "1"].map(parse_switch), [const { Ok(true) }; 5]);
    assert_eq!(["false", "N", "Off", "disabled", "0"].map(parse_switch), [const { Ok(false) }; 5]);
    assert!(["default", "memory", "2", ""].iter().all(|text| parse_switch(text).is_err()));
}

#[test]
fn a_port_alone_means_the_loopback_address() {
    let read = |text| parse_listen_address(text, 1).map(|address| address.to_string());
    for (text, address) in [
        ("80", "127.0.0.1:80"),
        ("localhost:80", "127.0.0.1:80"),
        (":80", "0.0.0.0:80"),
        ("*:80", "0.0.0.0:80"),
        ("[::1]:80", "[::1]:80"),
    ] {
        assert_eq!(read(text).as_deref(), Ok(address));
    }
    for text in ["", "::1", "127.0.0.1", "localhost", "example.com:80", ":65536"] {
        assert!(read(text).is_err(), "{text}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn any_text_is_a_value_in_its_range_or_an_error(
        text in "P?T?[0-9.,e -]{0,12}[kKMmGiıİBbtps/%:]{0,6}\\PC{0,2}",
    ) {
        drop((parse_duration(&text), parse_size(&text), parse_listen_address(&text, 1)));
        prop_assert!(parse_traffic(&text).ok().is_none_or(|bytes| bytes.is_finite() && bytes >= 0.0));
        prop_assert!(parse_percentage(&text).ok().is_none_or(|part| (0.0..=100.0).contains(&part)));
    }

    #[test]
    fn a_size_is_its_number_times_its_unit(number in 0_u64..1 << 20, unit in "[mM](i|iB|ib)?") {
        prop_assert_eq!(parse_size(&format!("{number} {unit}")), Ok(number << 20));
    }
}
