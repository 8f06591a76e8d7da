use super::*;

const DAY: u64 = 86_400;
/// 2026-03-01 and 2026-04-01, at 00:00.
const MARCH: u64 = 1_772_323_200;
const APRIL: u64 = MARCH + 31 * DAY;

/// A reading of one interface that has received and transmitted `bytes` since a boot at `booted`.
fn reading(booted: u64, time: u64, bytes: u64) -> Reading {
    let counters = vec![Counters { index: 2, bytes: [bytes; 2] }];
    Reading { boot: booted.to_string(), time, uptime: time - booted, counters }
}

/// A reading `uptime` after a boot at the start of March, while the clock wrongly shows `time`.
fn misdated(uptime: u64, time: u64, bytes: u64) -> Reading {
    Reading { time, ..reading(MARCH, MARCH + uptime, bytes) }
}

/// 100 bytes in the first ten days of March.
fn march() -> Count {
    Count::new(reading(MARCH, MARCH + 10 * DAY, 100), 1)
}

fn restarted(count: &Count) -> Count {
    serde_json::from_str(&serde_json::to_string(count).unwrap()).unwrap()
}

/// The start of the month, its bytes, and whether it is complete.
fn summary(count: &Count) -> (u64, u64, bool) {
    (count.month.start, count.month.bytes[0], count.month.is_whole())
}

#[test]
fn the_first_count_has_the_traffic_since_a_boot_in_this_month_only() {
    let first = |booted| summary(&Count::new(reading(booted, MARCH + 9 * DAY, 70), 1));
    assert_eq!(first(MARCH + DAY), (MARCH, 70, false));
    assert_eq!(first(MARCH - DAY), (MARCH, 0, false));
}

#[test]
fn a_stopped_tracker_loses_nothing_and_a_long_gap_before_a_reboot_is_recorded() {
    let count = restarted(&march()).advanced(reading(MARCH, MARCH + 12 * DAY, 150), 1);
    assert_eq!((summary(&count), count.month.gap), ((MARCH, 150, true), 0));
    let count = restarted(&count).advanced(reading(MARCH + 14 * DAY, MARCH + 15 * DAY, 400), 1);
    assert_eq!((summary(&count), count.month.gap), ((MARCH, 550, true), 2 * DAY));
}

#[test]
fn a_reset_counter_counts_from_zero_and_a_new_interface_from_now() {
    let count = march().advanced(reading(MARCH, MARCH + 11 * DAY, 30), 1);
    assert_eq!(count.month.bytes, [130; 2]);
    let mut next = reading(MARCH, MARCH + 12 * DAY, 31);
    next.counters.push(Counters { index: 3, bytes: [9000; 2] });
    assert_eq!(count.advanced(next, 1).month.bytes, [131; 2]);
}

#[test]
fn a_new_month_is_whole_unless_the_tracker_missed_its_start() {
    let eve = || march().advanced(reading(MARCH, APRIL - 30, 500), 1);
    let next = |count: Count, booted, time| summary(&count.advanced(reading(booted, time, 507), 1));
    assert_eq!(next(eve(), MARCH, APRIL + 30), (APRIL, 7, true));
    assert_eq!(next(eve(), MARCH, APRIL + DAY), (APRIL, 7, true), "it was suspended");
    assert_eq!(next(restarted(&eve()), MARCH, APRIL + 30), (APRIL, 7, true));
    assert_eq!(next(restarted(&eve()), APRIL + DAY, APRIL + DAY), (APRIL, 507, true), "it was off");
    assert_eq!(next(restarted(&eve()), MARCH, APRIL + DAY), (APRIL, 0, false));
    assert_eq!(next(restarted(&march()), APRIL - DAY, APRIL + DAY), (APRIL, 0, false));
}

#[test]
fn a_boot_in_1970_keeps_the_month() {
    let count = restarted(&march()).advanced(reading(0, 20, 5), 1);
    assert_eq!(summary(&count), (MARCH, 105, true));
    let corrected = Reading { time: MARCH + 10 * DAY + 200, ..reading(0, 80, 8) };
    let count = count.advanced(corrected, 1);
    assert_eq!((summary(&count), count.month.gap), ((MARCH, 108, true), 0));
}

#[test]
fn a_month_goes_on_when_a_clock_comes_back_from_the_future() {
    let count = march().advanced(misdated(11 * DAY, MARCH + 900 * DAY, 100), 1);
    let count = count.advanced(misdated(12 * DAY, MARCH + 901 * DAY, 120), 1);
    let count = restarted(&count).advanced(reading(MARCH, MARCH + 13 * DAY, 125), 1);
    assert_eq!(summary(&count), (MARCH, 125, true));
}

#[test]
fn a_count_that_began_in_the_future_follows_the_clock_after_a_day() {
    let count = Count::new(misdated(60, MARCH + 900 * DAY, 1), 1);
    let count = count.advanced(reading(MARCH, MARCH + DAY, 2), 1);
    assert!(count.month.start > APRIL);
    assert_eq!(summary(&count.advanced(reading(MARCH, MARCH + 2 * DAY, 3), 1)), (MARCH, 0, false));
}

#[test]
fn another_day_keeps_the_count_only_if_all_of_it_is_in_the_new_month() {
    let with =
        |day| summary(&restarted(&march()).advanced(reading(MARCH, MARCH + 10 * DAY, 100), day));
    assert_eq!(with(20), (MARCH - 9 * DAY, 100, false));
    assert_eq!(with(5), (MARCH + 4 * DAY, 0, false));
}
