//! Recognizes checks that have failed for a common reason, such as the reboot of a host, so that
//! they share notifications.

use resources_model::alert_subject::{AlertSubject, checks_host};
use resources_model::contract::{Alert, AlertKind, AlertMessage, AlertState};
use resources_model::jobs::PREFIX;

use super::episode::Episode;
use super::episodes::Episodes;
use crate::defaults::{AFTER_REBOOT_MS, MAX_REBOOT_MS, REBOOT_WAIT_MS, RELATED_CHECKS_MS};

#[derive(Debug, Default)]
pub(crate) struct Reboots {
    /// When a host was last reported as restarted.
    restarted_ms: Option<u64>,
}

impl Reboots {
    /// Begins the wait after a reboot. Further restarts during the wait do not extend it.
    pub(super) fn record_restart(&mut self, at_ms: u64) {
        self.restarted_ms =
            self.restarted_ms.filter(|ms| at_ms.abs_diff(*ms) < REBOOT_WAIT_MS).or(Some(at_ms));
    }

    /// If checks that failed with a reboot are still down, returns until when the notifications to
    /// `receiver` are held back, so that those checks can pass again first.
    pub(crate) fn wait_until_ms(
        &self,
        episodes: &Episodes,
        receiver: &str,
        now_ms: u64,
    ) -> Option<u64> {
        let wait = self.restarted_ms.map(|ms| ms..ms + REBOOT_WAIT_MS)?;
        // Only a check whose alert was raised before the restart was reported holds notifications
        // back. One that first fails later may belong to another host, and notifies at once.
        let is_starting = |episode: &Episode| {
            episode.waiting_since_ms <= Some(wait.start) && self.has_failed_with(episode.current())
        };
        let must_wait =
            wait.contains(&now_ms) && failed_checks(episodes, receiver).any(is_starting);
        must_wait.then_some(wait.end)
    }

    /// Whether `alert` can wait, because it reports no problem beyond the reboot.
    pub(crate) fn may_wait(&self, episodes: &Episodes, alert: &AlertMessage) -> bool {
        alert.state == AlertState::Cleared
            || alert.kind == AlertKind::Restarted
            || episodes.is_over(&alert.id)
            || self.has_failed_with(alert)
    }

    /// Whether `alert` is about a check that failed around the last restart of a host.
    fn has_failed_with(&self, alert: &AlertMessage) -> bool {
        let around = |ms: u64| ms.saturating_sub(MAX_REBOOT_MS)..ms + AFTER_REBOOT_MS;
        is_about_check(alert)
            && self.restarted_ms.is_some_and(|ms| around(ms).contains(&alert.episode_ms()))
    }
}

/// Whether `receiver` was just notified of a failed check that is still down.
pub(crate) fn has_recently_failed_check(episodes: &Episodes, receiver: &str, now_ms: u64) -> bool {
    failed_checks(episodes, receiver)
        .any(|episode| now_ms.abs_diff(episode.current().timestamp_ms) < RELATED_CHECKS_MS)
}

/// The checks that are down, and that `receiver` was notified of.
fn failed_checks<'a>(
    episodes: &'a Episodes,
    receiver: &'a str,
) -> impl Iterator<Item = &'a Episode> {
    let checks = episodes.active.of_host(&checks_host());
    checks.filter(|it| is_about_check(&it.raised) && it.announced.contains(receiver))
}

/// Whether `alert` is about a real check. The alerts of jobs have the same form, but are excluded:
/// a job does not pass again soon after a reboot, but only with its next run.
fn is_about_check(alert: &Alert) -> bool {
    matches!(AlertSubject::of(alert), AlertSubject::Check(name) if !name.starts_with(PREFIX))
}
