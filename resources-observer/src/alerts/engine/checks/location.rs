//! One place: whether it is heard, and how its clock stands to ours.

use resources_core::checks::Reach;
use resources_core::contract::List;
use resources_rules::condition::Condition;
use serde::{Deserialize, Serialize};

use crate::defaults::{CHECK_RESULT_WAIT_MS, PLACE_RETURN_WAIT_MS, PLACE_WAIT_MS};

/// A list whose delay differs from the usual one by more than this is of a backlog…
const DELAY_TOLERANCE_MS: u64 = 5_000;

/// … unless the delay stays the same for this long. A backlog shrinks; a wrong clock stays wrong.
const STEADY_MS: u64 = 15_000;

/// The usual delay may grow by this part of the time that passes.
const DELAY_GROWS_BY: u64 = 64;

/// How a list came.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Delivery {
    /// When its sample was taken, by the clock of the place.
    pub(crate) sampled_ms: u64,
    /// For how long that sample waited for its message.
    pub(crate) waited_ms: u64,
    /// By how much the next list may be later than its period says.
    pub(crate) slack_ms: u64,
    pub(crate) listening_since_ms: u64,
    pub(crate) now_ms: u64,
}

/// Whether the results of a place count.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum LocationStatus {
    Reporting,
    /// Its next list is expected soon, and may say anything.
    #[default]
    Awaited,
    /// It has no vote.
    Absent,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Location {
    /// Our clock less that of the place. The delay of its host would not do: after an absence of this
    /// program that begins again with the backlog.
    offset_ms: i64,
    /// The age from which its list is stale; 0 before the first list.
    pub(crate) stale_after_ms: u64,
    #[serde(skip_serializing_if = "Condition::is_idle")]
    pub(crate) cut_off: Condition,
    /// When its newest list came; 0 before the first one of this process.
    #[serde(skip)]
    pub(crate) received_ms: u64,
    /// Counts its lists.
    #[serde(skip)]
    pub(crate) lists: u64,
    /// How many checks have a reading of it, if that is known.
    #[serde(skip)]
    pub(crate) listed: Option<usize>,
    #[serde(skip)]
    pub(crate) reach: Option<Reach>,
    #[serde(skip)]
    pub(crate) has_ended: bool,
    #[serde(skip)]
    has_error: bool,
    /// While its lists come late.
    #[serde(skip)]
    lag: Option<Lag>,
    /// Whether it was not heard at some time since its last list.
    #[serde(skip)]
    was_absent: bool,
    /// When it lost its vote.
    #[serde(skip)]
    pub(crate) lost_ms: u64,
    /// When it was heard again, by its own clock. Failures from before belong to that outage.
    #[serde(skip)]
    pub(crate) returned_ms: u64,
    /// As of the last judging.
    #[serde(skip)]
    pub(crate) status: LocationStatus,
}

#[derive(Debug, Clone, Copy)]
struct Lag {
    began_ms: u64,
    /// Its lists have had about this delay…
    delay_ms: i64,
    /// … since this time.
    since_ms: u64,
}

impl Location {
    /// What is worth storing again when it changes.
    pub(crate) const fn stored_times(&self) -> (i64, u64) {
        (self.offset_ms / 1_000, self.stale_after_ms)
    }

    /// A time of its clock, by ours.
    pub(crate) const fn our_time(&self, its_ms: u64) -> u64 {
        its_ms.saturating_add_signed(self.offset_ms)
    }

    /// Notes that `list` came. Returns whether the place had no vote until then.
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

    /// Decides its standing. Its host is silent or stopped since `absent_ms`, samples can be received since
    /// `resumed_ms`, and `outage_ms` are begin and end of the outage of the place that returned last.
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
                let wait_ms = self.stale_after_ms.clamp(PLACE_RETURN_WAIT_MS, CHECK_RESULT_WAIT_MS);
                awaited_until(resumed_ms + wait_ms)
            }
            // Places that were lost together return one by one.
            _ if absent_ms.is_some() || is_stale => {
                let is_same_outage = self.received_ms.abs_diff(began_ms) <= PLACE_RETURN_WAIT_MS;
                awaited_until(if is_same_outage { ended_ms + PLACE_WAIT_MS } else { 0 })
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
