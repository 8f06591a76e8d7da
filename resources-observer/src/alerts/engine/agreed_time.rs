//! Finds out whether most hosts agree on a time that differs from the observer's. The hub's clock
//! is then the wrong one, as on a board without a clock battery after a power cut.

use super::fleet::Fleet;
use super::hosts::Hosts;
use crate::defaults::CLOCK_TOLERANCE_MS;

/// See [`Fleet::agreed_delay_ms`]. At least two hosts must agree, and more than half of those that
/// are sending. The agreement then holds for as long as half of them have that time, so that the
/// blame does not move whenever a host goes offline.
pub(super) fn agreed_delay_ms(hosts: &Hosts, fleet: &Fleet, now_ms: u64) -> Option<i64> {
    let delays = hosts.values().filter_map(|host| host.current_delay_ms(fleet, now_ms));
    let mut large: Vec<i64> =
        delays.clone().filter(|it| it.unsigned_abs() > CLOCK_TOLERANCE_MS).collect();
    let middle = large.len().checked_sub(1)? / 2;
    let median = *large.select_nth_unstable(middle).1;
    let agreeing = large.iter().filter(|it| it.abs_diff(median) <= CLOCK_TOLERANCE_MS).count();
    let is_known =
        fleet.agreed_delay_ms.is_some_and(|it| it.abs_diff(median) <= CLOCK_TOLERANCE_MS);
    let sending = delays.count();
    let is_agreed =
        if is_known { agreeing * 2 >= sending } else { agreeing >= 2 && agreeing * 2 > sending };
    is_agreed.then_some(median)
}
