//! Finds the checks that have failed for one reason, such as a reboot, so that they share notifications.

use resources_core::contract::{Alert, AlertKind, AlertMessage, AlertState};
use resources_model::alert_subject::{AlertSubject, checks_host};
use resources_model::jobs::PREFIX;

use super::{Episode, Triage};
use crate::defaults::{AFTER_REBOOT_MS, MAX_REBOOT_MS, REBOOT_WAIT_MS, RELATED_CHECKS_MS};

/// Whether `alert` is about a check that runs by itself. A job passes again only with its next run.
fn is_of_check(alert: &Alert) -> bool {
    matches!(AlertSubject::of(alert), AlertSubject::Check(name) if !name.starts_with(PREFIX))
}

impl Triage {
    /// Begins the wait after a reboot. Further restarts do not extend it.
    pub(super) fn record_restart(&mut self, at_ms: u64) {
        self.restarted_ms =
            self.restarted_ms.filter(|ms| at_ms.abs_diff(*ms) < REBOOT_WAIT_MS).or(Some(at_ms));
    }

    /// The checks that are down, and that `receiver` has heard of.
    fn failed_checks<'a>(&'a self, receiver: &'a str) -> impl Iterator<Item = &'a Episode> {
        let checks = self.active.of_host(&checks_host());
        checks.filter(|it| is_of_check(&it.raised) && it.announced.contains(receiver))
    }

    /// Whether `receiver` was just notified of another check that is still down.
    pub(in crate::notifications) fn has_recent_failure(&self, receiver: &str, now_ms: u64) -> bool {
        let is_recent =
            |it: &Episode| now_ms.abs_diff(it.current().timestamp_ms) < RELATED_CHECKS_MS;
        self.failed_checks(receiver).any(is_recent)
    }

    /// Whether `alert` is about a check that failed around the last restart of a host.
    fn has_failed_with_reboot(&self, alert: &AlertMessage) -> bool {
        let around = |ms: u64| ms.saturating_sub(MAX_REBOOT_MS)..ms + AFTER_REBOOT_MS;
        is_of_check(alert)
            && self.restarted_ms.is_some_and(|ms| around(ms).contains(&alert.episode_ms()))
    }

    /// Until when `receiver` waits at most for the checks that failed with a reboot to pass again.
    pub(in crate::notifications) fn reboot_wait_ms(
        &self,
        receiver: &str,
        now_ms: u64,
    ) -> Option<u64> {
        let wait = self.restarted_ms.map(|ms| ms..ms + REBOOT_WAIT_MS)?;
        // A check that fails first after a restart, perhaps of another host, notifies at once.
        let is_starting = |it: &Episode| {
            it.waiting_since_ms <= Some(wait.start) && self.has_failed_with_reboot(it.current())
        };
        (wait.contains(&now_ms) && self.failed_checks(receiver).any(is_starting))
            .then_some(wait.end)
    }

    /// Whether `alert` has no trouble but that of a reboot.
    pub(in crate::notifications) fn may_wait_for_reboot(&self, alert: &AlertMessage) -> bool {
        alert.state == AlertState::Cleared
            || alert.kind == AlertKind::Restarted
            || self.is_over(&alert.id)
            || self.has_failed_with_reboot(alert)
    }
}
