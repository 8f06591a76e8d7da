//! Records whether deliveries to one receiver succeed or fail. A receiver is a notification
//! channel, or one address of an email channel.

use std::ops::RangeInclusive;

use resources_model::contract::{AlertMessage, ChannelStatus};
use resources_model::text::plain_line;
use serde::{Deserialize, Serialize};

/// The stored result of the last attempts to deliver to one receiver.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Status {
    /// The [`destination`](crate::notifications::config::Channel::destination) of these attempts.
    pub(super) destination: Option<u64>,
    pub(super) last_success_ms: Option<u64>,
    /// The time and the cause of the last failure.
    pub(super) last_failure: Option<(u64, Box<str>)>,
    /// The time of the first failure since the last success.
    first_failure_ms: Option<u64>,
    /// The time of the last success that followed a failure.
    #[serde(skip)]
    recovered_ms: Option<u64>,
    /// Whether the failures are lasting, and so deserve an alert.
    pub(super) keeps_failing: bool,
    /// Whether the status has changed since a heartbeat last reported it: the receiver began to
    /// work or to fail, or its failure became lasting.
    #[serde(skip)]
    has_change: bool,
}

impl Status {
    pub(super) fn record_success(&mut self, now_ms: u64) {
        self.has_change |= !self.works();
        self.recovered_ms = self.first_failure_ms.and(Some(now_ms)).or(self.recovered_ms);
        (self.last_success_ms, self.first_failure_ms) = (Some(now_ms), None);
        self.keeps_failing = false;
    }

    pub(super) fn record_failure(&mut self, cause: &str, is_lasting: bool, now_ms: u64) {
        self.has_change |= self.first_failure_ms.is_none() || is_lasting && !self.keeps_failing;
        self.first_failure_ms.get_or_insert(now_ms);
        self.last_failure = Some((now_ms, as_note(cause)));
        self.keeps_failing |= is_lasting;
    }

    /// Reconstructs a receiver's status from what a heartbeat has `reported` about its channel.
    pub(super) fn from_heartbeat(reported: &ChannelStatus) -> Self {
        let has_failed = reported.last_failure_ms > reported.last_success_ms;
        let current_failure_ms = reported.last_failure_ms.filter(|_| has_failed);
        Self {
            last_success_ms: reported.last_success_ms,
            last_failure: reported.last_failure_ms.zip(reported.last_failure.clone()),
            first_failure_ms: reported.failing_since_ms.or(current_failure_ms),
            keeps_failing: reported.failing_since_ms.is_some(),
            ..Self::default()
        }
    }

    /// Replaces this status by `newer`. A change that is not yet reported stays pending.
    pub(super) fn adopt(&mut self, newer: Self) {
        *self = Self { has_change: self.has_change, destination: self.destination, ..newer };
    }

    pub(super) fn take_change(&mut self) -> bool {
        std::mem::take(&mut self.has_change)
    }

    pub(super) fn last_attempt_ms(&self) -> Option<u64> {
        self.last_success_ms.max(self.last_failure.as_ref().map(|(at_ms, _)| *at_ms))
    }

    /// Since when the receiver keeps failing.
    pub(super) fn failing_since_ms(&self) -> Option<u64> {
        self.first_failure_ms.filter(|_| self.keeps_failing)
    }

    /// Whether the receiver is failing, or has recovered within `times`.
    pub(super) fn was_failing(&self, times: RangeInclusive<u64>) -> bool {
        self.first_failure_ms.is_some() || self.recovered_ms.is_some_and(|it| times.contains(&it))
    }

    /// Whether the last attempt succeeded.
    pub(super) const fn works(&self) -> bool {
        self.last_success_ms.is_some() && self.first_failure_ms.is_none()
    }
}

/// `cause` as one plain line that fits into the note of an alert.
pub(super) fn as_note(cause: &str) -> Box<str> {
    plain_line(cause).trim().chars().take(AlertMessage::MAX_NOTE).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_is_reported_when_a_receiver_begins_to_work_to_fail_or_to_keep_failing() {
        let mut status = Status::default();
        assert_eq!((status.works(), status.last_attempt_ms()), (false, None));
        // Each attempt succeeds, or says whether its failure is lasting.
        let attempts = [None, None, Some(false), Some(false), Some(true), Some(true), None];
        let changes = [true, false, true, false, true, false, true];
        for ((now_ms, failure), has_change) in (5..).zip(attempts).zip(changes) {
            match failure {
                None => status.record_success(now_ms),
                Some(is_lasting) => status.record_failure("busy", is_lasting, now_ms),
            }
            assert_eq!(
                (status.works(), status.last_attempt_ms()),
                (failure.is_none(), Some(now_ms))
            );
            assert_eq!(status.take_change(), has_change, "{now_ms}");
        }
    }

    #[test]
    fn a_reported_status_works_unless_its_last_attempt_has_failed() {
        for (failed_ms, works) in [(4, true), (5, true), (6, false)] {
            let mut reported = ChannelStatus::new("phone", "webhook");
            (reported.last_success_ms, reported.last_failure_ms) = (Some(5), Some(failed_ms));
            let mut status = Status { has_change: true, ..Status::default() };
            status.adopt(Status::from_heartbeat(&reported));
            assert_eq!((status.works(), status.take_change()), (works, true));
        }
    }
}
