use std::time::Duration;

use super::*;

#[cfg(target_os = "linux")]
const TEXT: &str = "\
Inter-|   Receive                                                |  Transmit
 face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed
    lo: 26143164    3676    0    0    0     0          0         0 26143164    3676    0    0    0     0       0          0
  eth0:571475809   17499    0    0    0     0          0         0  1214588   11106    0    0    0     0       0          0
eth0:1: 7 1 0 0 0 0 0 0 8 1 0 0 0 0 0 0
";

#[cfg(target_os = "linux")]
#[test]
fn reads_each_interface_with_its_counters() {
    let counters =
        |received_bytes, transmitted_bytes| Counters { received_bytes, transmitted_bytes };
    let all: Vec<_> = parse(TEXT).collect();
    assert_eq!(
        all,
        [
            ("lo", counters(26_143_164, 26_143_164)),
            ("eth0", counters(571_475_809, 1_214_588)),
            ("eth0:1", counters(7, 8)),
        ]
    );
}

fn rates() -> Rates {
    Rates::new(NameFilter::new(&[], &["lo".to_owned()]).unwrap())
}

fn at(received_bytes: u64, transmitted_bytes: u64) -> Counters {
    Counters { received_bytes, transmitted_bytes }
}

#[test]
fn a_rate_is_per_second_of_the_time_between_readings() {
    let mut rates = rates();
    let begun = Instant::now();
    assert!(rates.update([("eth0", at(1000, 0)), ("lo", at(0, 0))].into_iter(), begun).is_empty());
    let later = begun + Duration::from_millis(1500);
    let networks = rates.update([("eth0", at(4000, 100)), ("lo", at(9, 9))].into_iter(), later);
    assert_eq!(
        networks,
        [Network {
            interface: "eth0".into(),
            received_bytes_per_second: 2000.0,
            transmitted_bytes_per_second: 66.67,
            duplicate: false,
        }]
    );
}

#[test]
fn a_reset_counter_skips_one_rate() {
    let mut rates = rates();
    let second = |n| Instant::now() + Duration::from_secs(n);
    rates.update([("eth0", at(1_000_000, 500))].into_iter(), second(0));
    assert!(rates.update([("eth0", at(10, 6))].into_iter(), second(1)).is_empty());
    assert_eq!(rates.update([("eth0", at(20, 7))].into_iter(), second(2)).len(), 1);
}

#[test]
fn one_implausible_counter_does_not_affect_the_other_direction() {
    let network = super::rates("eth0", at(1_000, 5), at(900, 25), 2.0).unwrap();
    assert_eq!(network.transmitted_bytes_per_second, 10.0);
}

#[test]
fn an_interface_that_was_missing_counts_as_new() {
    let mut rates = rates();
    let begun = Instant::now();
    let second = |n| begun + Duration::from_secs(n);
    rates.update([("wg0", at(10, 10))].into_iter(), second(0));
    rates.update(std::iter::empty(), second(1));
    assert!(rates.update([("wg0", at(20, 20))].into_iter(), second(2)).is_empty());
    assert_eq!(rates.update([("wg0", at(30, 30))].into_iter(), second(3)).len(), 1);
}

#[test]
fn two_readings_at_the_same_time_give_no_rate() {
    let mut rates = rates();
    let now = Instant::now();
    rates.update([("eth0", at(0, 0))].into_iter(), now);
    assert!(rates.update([("eth0", at(10, 0))].into_iter(), now).is_empty());
}

#[test]
fn with_too_many_interfaces_the_busiest_are_kept_and_then_short_names() {
    let mut rates = rates();
    let begun = Instant::now();
    let names: Vec<String> = (0..5_000).map(|number| format!("eni{number:011}")).collect();
    let quiet = || names.iter().map(|name| (&**name, at(1_000, 0)));
    for reading in 0..3 {
        let own = [("ens5", at(0, 0)), ("zz-busy-uplink0", at(5 << 30, reading))];
        let networks = rates.update(quiet().chain(own), begun + Duration::from_secs(reading));
        let is_there = |name: &str| networks.iter().any(|network| &*network.interface == name);
        let expected = reading > 0;
        assert_eq!((is_there("ens5"), is_there("zz-busy-uplink0")), (expected, expected));
        assert_eq!(networks.len(), if expected { MAX_LISTED } else { 0 });
    }
    assert_eq!(rates.omitted()[0].count, Some(5_002 - MAX_LISTED));
}

#[test]
fn interfaces_that_are_gone_are_forgotten() {
    let mut rates = rates();
    let names: Vec<String> = (0..=MANY_NAMES).map(|number| format!("veth{number}")).collect();
    let now = Instant::now();
    rates.update(names.iter().map(|name| (&**name, at(0, 0))), now);
    rates.update([("eth0", at(0, 0))].into_iter(), now);
    rates.update([("eth0", at(0, 0))].into_iter(), now);
    assert_eq!(rates.interfaces.len(), 1);
}

#[cfg(target_os = "linux")]
#[test]
fn an_interface_with_another_device_counts_as_new() {
    let mut rates = rates();
    let begun = Instant::now();
    let second = |n| begun + Duration::from_secs(n);
    rates.update([("eth0", at(0, 0)), ("eth1", at(0, 0))].into_iter(), second(0));
    rates.forget(&["eth0".into()]);
    let both = || [("eth0", at(9_000_000, 0)), ("eth1", at(10, 0))].into_iter();
    assert_eq!(rates.update(both(), second(1)).len(), 1);
    assert_eq!(rates.update(both(), second(2)).len(), 2);
}

#[test]
fn the_total_counts_a_vpn_only_where_there_is_no_card() {
    let multicast = || "1 lo 1 0 01\n2 eth0 1 0 01\n3 eth1 1 0 01\n4 tap0 1 0 01\n".to_owned();
    for (names, expected) in [
        ("lo eth0 eth1", 2),
        ("eth0 tun0 wg0", 1),
        ("eth0 tap0", 1),
        ("lo tap0", 1),
        ("wg0 wg1", 2),
    ] {
        let text: String =
            names.split(' ').flat_map(|name| [name, ": 1 0 0 0 0 0 0 0 1\n"]).collect();
        assert_eq!(total(&text, multicast), Some([expected; 2]), "{names}");
    }
}
