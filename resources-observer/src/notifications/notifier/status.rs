//! How the notifications of each receiver fare, and of each reaction as a whole.

use resources_core::contract::{AlertMessage, SignOfLife, TargetStatus};
use resources_core::text::plain_line;
use serde::{Deserialize, Serialize};

use super::Notifier;
use crate::notifications::delivery::FailedAttempt;
use crate::notifications::notification::ListedAlert;

/// Most deliveries that wait for a heartbeat; further ones are not shown in the dashboard.
const MAX_UNREPORTED: usize = 10_000;
/// Most deliveries in one heartbeat, which also has the rules of checks.
const MAX_REPORTED: usize = 100;

/// How the notifications of one receiver fare.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(in crate::notifications) struct Status {
    last_success_ms: Option<u64>,
    /// When, and the cause.
    last_failure: Option<(u64, Box<str>)>,
    /// The first failure since the last success.
    first_failure_ms: Option<u64>,
    keeps_failing: bool,
}

/// `cause` as the note of an alert.
pub(super) fn note_of(cause: &str) -> Box<str> {
    plain_line(cause).trim().chars().take(AlertMessage::MAX_NOTE).collect()
}

impl Notifier {
    pub(super) fn succeeded(&mut self, receiver: usize, now_ms: u64) {
        let state = &mut self.receivers[receiver];
        let status = &mut state.status;
        self.has_status_change |= status.first_failure_ms.take().is_some();
        self.has_status_change |= status.last_success_ms.replace(now_ms).is_none();
        status.keeps_failing = false;
        (state.has_changes, self.has_changes) = (true, true);
    }

    pub(in crate::notifications) fn failed(&mut self, attempt: &FailedAttempt, now_ms: u64) {
        let FailedAttempt { receiver, cause, is_lasting } = attempt;
        let address = self.config.receivers[*receiver].address;
        let cause = match self.config.channel_of(*receiver).sender.email_address(address) {
            Some(address) if !cause.contains(address) => note_of(&format!("{address}: {cause}")),
            _ => note_of(cause),
        };
        let state = &mut self.receivers[*receiver];
        let status = &mut state.status;
        self.has_status_change |=
            status.first_failure_ms.is_none() || *is_lasting && !status.keeps_failing;
        status.first_failure_ms.get_or_insert(now_ms);
        status.last_failure = Some((now_ms, cause));
        status.keeps_failing |= is_lasting;
        (state.has_changes, self.has_changes) = (true, true);
    }

    /// Whether a target began or stopped to fail or to work since the last call.
    pub(in crate::notifications) fn take_status_change(&mut self) -> bool {
        std::mem::take(&mut self.has_status_change)
    }

    /// Notes for the dashboard that `listed` was delivered, or `has_failed`.
    pub(super) fn record_delivery(
        &mut self,
        receiver: usize,
        listed: &ListedAlert,
        has_failed: bool,
        now_ms: u64,
    ) {
        if self.deliveries.len() < MAX_UNREPORTED {
            self.deliveries.push(listed.delivery(
                &self.config.channel_of(receiver).name,
                now_ms,
                has_failed,
            ));
            self.has_status_change = true;
        }
    }

    /// The notifier's part of a heartbeat.
    pub(in crate::notifications) fn take_heartbeat(&mut self) -> SignOfLife {
        let mut heartbeat = SignOfLife::new(SignOfLife::EVERY_MS, self.statuses());
        heartbeat.deliveries =
            self.deliveries.drain(..self.deliveries.len().min(MAX_REPORTED)).collect();
        self.has_status_change |= !self.deliveries.is_empty();
        heartbeat
    }

    /// The status of each reaction.
    pub(in crate::notifications) fn statuses(&self) -> Vec<TargetStatus> {
        (0..self.config.channels.len()).map(|channel| self.status_of(channel)).collect()
    }

    /// A reaction keeps failing when one of its receivers does, as somebody is not notified then.
    pub(super) fn status_of(&self, index: usize) -> TargetStatus {
        let channel = &self.config.channels[index];
        let mut target = TargetStatus::new(channel.name.clone(), channel.sender.kind());
        let own = || self.statuses_of(index);
        target.last_success_ms = own().filter_map(|status| status.last_success_ms).max();
        let failures = own().filter_map(|it| Some((it.keeps_failing, it.last_failure.as_ref()?)));
        (target.last_failure_ms, target.last_failure) =
            failures.max().map(|(_, failure)| failure.clone()).unzip();
        target.failing_since_ms = self.failing_since_ms(index);
        target
    }

    /// A reaction without a route sends nothing more, and could never be seen to work again.
    pub(super) fn failing_since_ms(&self, channel: usize) -> Option<u64> {
        let failing = self.statuses_of(channel).filter(|status| status.keeps_failing);
        let since_ms = failing.filter_map(|status| status.first_failure_ms).min()?;
        self.config.is_used(channel).then_some(since_ms)
    }

    pub(super) fn statuses_of(&self, channel: usize) -> impl Iterator<Item = &Status> {
        let all = self.config.receivers.iter().zip(&self.receivers);
        all.filter(move |(receiver, _)| receiver.channel == channel).map(|(_, it)| &it.status)
    }
}

impl Status {
    /// The status of a receiver of the reaction with the `reported` one.
    pub(super) fn of(reported: &TargetStatus) -> Self {
        let last_failure = reported.last_failure_ms.zip(reported.last_failure.clone());
        let has_failed = reported.last_failure_ms > reported.last_success_ms;
        Self {
            last_success_ms: reported.last_success_ms,
            last_failure,
            first_failure_ms: reported
                .failing_since_ms
                .or(reported.last_failure_ms.filter(|_| has_failed)),
            keeps_failing: reported.failing_since_ms.is_some(),
        }
    }

    pub(super) fn last_attempt_ms(&self) -> Option<u64> {
        self.last_success_ms.max(self.last_failure.as_ref().map(|(at_ms, _)| *at_ms))
    }

    /// Whether the last attempt succeeded.
    pub(super) const fn works(&self) -> bool {
        self.last_success_ms.is_some() && self.first_failure_ms.is_none()
    }
}
