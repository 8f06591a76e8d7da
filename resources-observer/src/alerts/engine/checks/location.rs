//! The state of one location: whether it is reporting, and how its clock differs from the
//! observer's.
//!
//! A location sends the results of all its checks as one *list* in its samples. While it is
//! reporting, it has a *vote* on whether each of those checks is down.
//!
//! The *delay* of a list is the observer's time at its arrival minus the location's time when it
//! was sent. The usual delay serves as the estimate of the clock offset.

use resources_model::checks::Reach;
use resources_model::contract::List;
use resources_rules::condition::Condition;
use serde::{Deserialize, Serialize};

use crate::defaults::{CHECK_RESULT_WAIT_MS, LOCATION_RETURN_WAIT_MS, LOCATION_WAIT_MS};

/// A list whose delay differs from the usual one by more than this is taken to be part of a
/// backlog.
const DELAY_TOLERANCE_MS: u64 = 5_000;

/// If an unusual delay stays the same for this long, it means that a clock was changed. The delay
/// of a backlog would shrink instead.
const STEADY_MS: u64 = 15_000;

/// Limits how fast the estimate of the usual delay may grow: by at most the elapsed time divided by
/// this number.
const DELAY_GROWS_BY: u64 = 64;

/// The times at which a list of checks was made and received.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Delivery {
    /// When its sample was taken, by the location's clock.
    pub(crate) sampled_ms: u64,
    /// How long the tracker held that sample back to send it in a batch.
    pub(crate) waited_ms: u64,
    /// How much later than its period the next list may arrive.
    pub(crate) slack_ms: u64,
    /// Since when the observer has been able to receive samples.
    pub(crate) listening_since_ms: u64,
    /// When the list was received, by the observer's clock.
    pub(crate) now_ms: u64,
}

/// Whether the results of a location count.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum LocationStatus {
    Reporting,
    /// Its next list is expected soon, and may change any verdict.
    #[default]
    Awaited,
    /// It has no vote.
    Absent,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Location {
    /// The observer's clock minus the location's. `Host::delay_ms` is similar, but cannot be used
    /// instead: it is measured anew after a downtime of the observer, when the samples come from a
    /// backlog and so look as if the clock were behind.
    offset_ms: i64,
    /// The age at which its list is stale, or 0 before the first list.
    pub(crate) stale_after_ms: u64,
    #[serde(skip_serializing_if = "Condition::is_idle")]
    pub(crate) cut_off: Condition,
    /// When its newest list arrived, or 0 if this process has received none.
    #[serde(skip)]
    pub(crate) received_ms: u64,
    /// How many lists it has sent to this process.
    #[serde(skip)]
    pub(crate) lists: u64,
    /// How many checks have a result from it. `None` if its last list was truncated, or is
    /// incomplete for another reason.
    #[serde(skip)]
    pub(crate) listed: Option<usize>,
    /// Whether its newest list was shortened so much that even a failing check may be missing.
    #[serde(skip)]
    pub(crate) may_omit_failures: bool,
    /// What its newest list says about its network connection.
    #[serde(skip)]
    pub(crate) reach: Option<Reach>,
    /// Whether it has said that it no longer runs checks.
    #[serde(skip)]
    pub(crate) has_ended: bool,
    /// Whether its newest list has an error instead of results.
    #[serde(skip)]
    has_error: bool,
    /// Set while its lists arrive with an unusual delay.
    #[serde(skip)]
    lag: Option<Lag>,
    /// Whether its status has been anything other than `Reporting` since its last list.
    #[serde(skip)]
    was_absent: bool,
    /// When it lost its vote.
    #[serde(skip)]
    pub(crate) lost_ms: u64,
    /// When it returned from an outage, by its own clock. Earlier failures belong to that outage.
    #[serde(skip)]
    pub(crate) returned_ms: u64,
    /// The result of the last [`review`](Self::review).
    #[serde(skip)]
    pub(crate) status: LocationStatus,
}

/// A period in which the lists of a location arrive with an unusual delay.
#[derive(Debug, Clone, Copy)]
struct Lag {
    began_ms: u64,
    /// The approximate delay of the recent lists.
    delay_ms: i64,
    /// Since when the delay has stayed near `delay_ms`.
    since_ms: u64,
}

impl Location {
    /// The values whose change makes it worth storing the location again.
    pub(crate) const fn stored_times(&self) -> (i64, u64) {
        (self.offset_ms / 1_000, self.stale_after_ms)
    }

    /// Converts a time of the location's clock to the observer's.
    pub(crate) const fn our_time(&self, its_ms: u64) -> u64 {
        its_ms.saturating_add_signed(self.offset_ms)
    }

    /// Records that `list` has arrived. `resumed_ms` is since when the observer has been able to
    /// receive samples. Returns whether the location has thereby regained its vote.
    pub(crate) fn record(&mut self, list: &List, delivery: Delivery, resumed_ms: u64) -> bool {
        let Delivery { sampled_ms, waited_ms, slack_ms, now_ms, .. } = delivery;
        let passed_ms = now_ms.saturating_sub(self.received_ms);
        let is_first = self.stale_after_ms == 0 && !self.cut_off.alert.is_raised();
        let has_gap = self.received_ms < resumed_ms || passed_ms > self.stale_after_ms;
        if std::mem::take(&mut self.was_absent) || self.lag.is_some() || has_gap {
            self.returned_ms = if is_first { 0 } else { sampled_ms };
        }
        let sent_ms = sampled_ms.saturating_add(waited_ms);
        self.update_clock_offset(
            now_ms.cast_signed().saturating_sub(sent_ms.cast_signed()),
            now_ms,
        );
        self.stale_after_ms = list.stale_after_ms().saturating_add(slack_ms);
        (self.has_error, self.has_ended) = (list.error.is_some(), list.ended);
        (self.received_ms, self.lists) = (now_ms, self.lists + 1);
        std::mem::take(&mut self.status) == LocationStatus::Absent && !self.has_error
    }

    fn update_clock_offset(&mut self, delay_ms: i64, now_ms: u64) {
        let is_near = |other_ms: i64| delay_ms.abs_diff(other_ms) <= DELAY_TOLERANCE_MS;
        match self.lag.take() {
            _ if is_near(self.offset_ms) => {
                let growth_ms = now_ms.saturating_sub(self.received_ms) / DELAY_GROWS_BY;
                self.offset_ms = delay_ms.min(self.offset_ms.saturating_add_unsigned(growth_ms));
            }
            Some(lag) if is_near(lag.delay_ms) && now_ms >= lag.since_ms + STEADY_MS => {
                self.offset_ms = delay_ms;
            }
            Some(lag) if is_near(lag.delay_ms) => self.lag = Some(lag),
            lag => {
                let began_ms = lag.map_or(now_ms, |lag| lag.began_ms);
                self.lag = Some(Lag { began_ms, delay_ms, since_ms: now_ms });
            }
        }
    }

    /// Decides the location's status.
    ///
    /// - `absent_ms` is since when its host has been offline or stopped.
    /// - `resumed_ms` is since when the observer has been able to receive samples.
    /// - `began_ms` and `ended_ms` are the start and the end of the latest outage from which any
    ///   location has returned.
    pub(crate) fn review(
        &mut self,
        absent_ms: Option<u64>,
        resumed_ms: u64,
        [began_ms, ended_ms]: [u64; 2],
        now_ms: u64,
    ) {
        let awaited_until = |until_ms: u64| match now_ms < until_ms {
            true => LocationStatus::Awaited,
            false => LocationStatus::Absent,
        };
        let is_stale = now_ms.saturating_sub(self.received_ms) > self.stale_after_ms;
        let status = match self.lag {
            _ if self.received_ms < resumed_ms && absent_ms.is_none_or(|it| it >= resumed_ms) => {
                let wait_ms =
                    self.stale_after_ms.clamp(LOCATION_RETURN_WAIT_MS, CHECK_RESULT_WAIT_MS);
                awaited_until(resumed_ms + wait_ms)
            }
            // Locations that were lost together return one by one. So once another location has
            // returned from the same outage, this one is awaited for a while.
            _ if absent_ms.is_some() || is_stale => {
                let is_same_outage = self.received_ms.abs_diff(began_ms) <= LOCATION_RETURN_WAIT_MS;
                awaited_until(if is_same_outage { ended_ms + LOCATION_WAIT_MS } else { 0 })
            }
            _ if self.has_error || self.received_ms < resumed_ms => LocationStatus::Absent,
            Some(lag) => awaited_until(lag.began_ms + CHECK_RESULT_WAIT_MS),
            None => LocationStatus::Reporting,
        };
        if status != LocationStatus::Reporting && !std::mem::replace(&mut self.was_absent, true) {
            self.lost_ms = now_ms;
        }
        self.status = status;
    }

    pub(crate) fn handle_clock_set_back(&mut self, by_ms: u64) {
        self.offset_ms = self.offset_ms.saturating_sub_unsigned(by_ms);
        (self.received_ms, self.lost_ms, self.lag) = (0, 0, None);
    }
}

#[cfg(test)]
mod tests {
    use super::LocationStatus::{Absent, Awaited, Reporting};
    use super::*;

    const START_MS: u64 = 1_800_000_000_000;

    const fn ms(second: u64) -> u64 {
        START_MS + second * 1_000
    }

    /// Receives a list in this `second`. It was sent `delay_s` before, and is stale after 30 s.
    fn receive(location: &mut Location, second: u64, delay_s: u64, resumed_ms: u64) {
        let (sampled_ms, now_ms) = (ms(second) - delay_s * 1_000, ms(second));
        let delivery =
            Delivery { sampled_ms, waited_ms: 0, slack_ms: 0, listening_since_ms: 0, now_ms };
        location.record(&List::new(List::CHECKS, 10_000), delivery, resumed_ms);
    }

    /// A location whose first list has arrived at the start.
    fn reporting() -> Location {
        let mut location = Location::default();
        receive(&mut location, 0, 0, START_MS);
        assert_eq!((location.returned_ms, location.stored_times()), (0, (0, 30_000)));
        location
    }

    #[test]
    fn a_steady_delay_is_a_new_clock_offset_and_a_shrinking_one_is_a_backlog() {
        for (delays_s, offsets_s) in [([60; 5], [0, 0, 0, 60, 60]), ([60, 50, 40, 30, 20], [0; 5])]
        {
            let (mut location, mut second) = (reporting(), 0);
            let offset_s = |delay_s| {
                second += 5;
                receive(&mut location, second, delay_s, START_MS);
                location.stored_times().0
            };
            assert_eq!(delays_s.map(offset_s), offsets_s);
        }
    }

    #[test]
    fn a_small_delay_is_learned_slowly_and_follows_our_clock() {
        let mut location = reporting();
        receive(&mut location, 16, 4, START_MS);
        assert_eq!(location.our_time(1_000), 1_250);
        location.handle_clock_set_back(1_000);
        assert_eq!(location.our_time(1_000), 250);
    }

    #[test]
    fn failures_from_before_a_gap_a_backlog_or_an_absence_belong_to_that_outage() {
        let has_returned = |second, resumed_ms, before: fn(&mut Location)| {
            let mut location = reporting();
            before(&mut location);
            receive(&mut location, second, 0, resumed_ms);
            location.returned_ms == ms(second)
        };
        assert!(!has_returned(30, START_MS, |it| it.review(None, START_MS, [0; 2], ms(5))));
        assert!(has_returned(31, START_MS, |_| {}));
        assert!(has_returned(10, START_MS + 1, |_| {}));
        assert!(has_returned(10, START_MS, |it| receive(it, 5, 60, START_MS)));
        assert!(has_returned(10, START_MS, |it| it.review(Some(ms(5)), START_MS, [0; 2], ms(5))));
    }

    #[test]
    fn a_location_keeps_its_vote_or_is_awaited_for_a_limited_time() {
        let statuses = |mut location: Location, absent_ms, resumed_ms, outage, until_ms: u64| {
            [until_ms - 1, until_ms].map(|now_ms| {
                location.review(absent_ms, resumed_ms, outage, now_ms);
                location.status
            })
        };
        let (none, same) = ([0; 2], [START_MS, ms(100)]);
        assert_eq!(statuses(reporting(), None, START_MS, none, ms(30) + 1), [Reporting, Absent]);
        assert_eq!(statuses(reporting(), None, ms(100), none, ms(160)), [Awaited, Absent]);
        assert_eq!(statuses(reporting(), Some(ms(1)), ms(5), none, ms(10)), [Absent; 2]);
        assert_eq!(statuses(reporting(), Some(ms(1)), START_MS, same, ms(130)), [Awaited, Absent]);
        let broken = Location { has_error: true, ..reporting() };
        assert_eq!(statuses(broken, None, START_MS, none, ms(10)), [Absent; 2]);
        let mut lagging = reporting();
        (1..=30).for_each(|step| receive(&mut lagging, step * 10, step * 10, START_MS));
        assert_eq!(statuses(lagging, None, START_MS, none, ms(310)), [Awaited, Absent]);
    }
}
