//! Tests two hosts that send under one name.

use super::*;

fn receive(fleet: &mut Fleet, run: &str, level: Level, timestamp_ms: u64, at_ms: u64) -> Value {
    let analysis = Analysis { level, ..sample(run, at_ms, timestamp_ms) };
    fleet.apply_of_shared_name(&analysis.into(), &Bytes::new(), ReceiveTime::at(at_ms));
    hosts(fleet)[0]["run"].clone()
}

#[test]
fn the_host_with_the_higher_level_is_shown_whatever_its_clock() {
    for ill_ms in [1_000, 5_000_000, 9_000_000] {
        let mut fleet = Fleet::new(1);
        assert_eq!(receive(&mut fleet, "well", Level::Low, 5_000_000, 0), "well");
        for at_ms in [1_000, 2_000, 3_000] {
            assert_eq!(receive(&mut fleet, "ill", Level::High, ill_ms + at_ms, at_ms), "ill");
            assert_eq!(receive(&mut fleet, "well", Level::Low, 5_000_500 + at_ms, at_ms), "ill");
        }
    }
}

#[test]
fn hosts_with_one_level_do_not_take_turns() {
    let mut fleet = Fleet::new(1);
    for at_ms in [0, 1_000, 2_000] {
        assert_eq!(receive(&mut fleet, "one", Level::Low, at_ms, at_ms), "one");
        assert_eq!(receive(&mut fleet, "other", Level::Low, at_ms + 500, at_ms + 500), "one");
    }
}

#[test]
fn the_other_host_is_shown_once_the_shown_one_is_late() {
    let mut fleet = Fleet::new(1);
    receive(&mut fleet, "ill", Level::High, 0, 0);
    assert_eq!(receive(&mut fleet, "well", Level::Low, 5_000, 5_000), "ill");
    assert_eq!(receive(&mut fleet, "well", Level::Low, 6_000, 6_000), "well");
}
