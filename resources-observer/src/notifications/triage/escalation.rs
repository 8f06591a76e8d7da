//! Escalates alerts that nobody acknowledges: sends them through each route with an `after` once
//! they have waited for that long.

use std::collections::BTreeSet;

use resources_model::alert_subject::is_forecast;
use resources_model::contract::{Alert, AlertMessage, EndReason};

use super::episode::{Episode, Notified, NotifiedAlert, Occasion};
use super::episodes::Episodes;
use super::silences::Silences;
use crate::defaults::ESCALATION_GRACE_MS;

#[derive(Debug, Default)]
pub(super) struct Escalation {
    /// The alert that ended last, if another alert replaces it. The time for which it has waited
    /// for an acknowledgement also counts for the new alert.
    replaced: Option<Episode>,
    due_ms: Option<u64>,
}

impl Escalation {
    /// When the next alert is escalated, as of the last call of [`escalate`](Self::escalate).
    pub(super) const fn due_ms(&self) -> Option<u64> {
        self.due_ms
    }

    pub(super) fn record_end(&mut self, episode: Option<&Episode>, end: &AlertMessage) {
        self.replaced = episode.filter(|_| end.reason == Some(EndReason::Replaced)).cloned();
    }

    /// Returns since when the new `alert` counts as waiting for an acknowledgement: since `now_ms`,
    /// or since the alert that it replaces began to wait.
    pub(super) fn start_waiting(&mut self, alert: &Alert, silences: &Silences, now_ms: u64) -> u64 {
        let is_same_problem = |Episode { raised, .. }: &Episode| {
            raised.kind != alert.kind
                && (&raised.host, &raised.resource, raised.kind.slot())
                    == (&alert.host, &alert.resource, alert.kind.slot())
        };
        self.replaced
            .take()
            .filter(|replaced| is_same_problem(replaced) && is_waiting(replaced, silences, now_ms))
            .and_then(|replaced| replaced.waiting_since_ms)
            .unwrap_or(now_ms)
    }

    /// Returns the alerts that have now waited for one of `waits_ms`, the `after` of the routes.
    ///
    /// A problem from before `started_ms` may have ended while no observer ran, so it is not
    /// escalated until the engine has had `ESCALATION_GRACE_MS` to clear its alert.
    pub(super) fn escalate(
        &mut self,
        episodes: &mut Episodes,
        silences: &Silences,
        waits_ms: &BTreeSet<u64>,
        started_ms: u64,
        now_ms: u64,
    ) -> Vec<NotifiedAlert> {
        let mut notified = Vec::new();
        if waits_ms.is_empty() {
            self.due_ms = None;
            return notified;
        }
        let next_level = |episode: &Episode| {
            let wait_ms = *waits_ms.range(episode.escalated_ms + 1..).next()?;
            let since_ms = episode.waiting_since_ms.unwrap_or(episode.raised.timestamp_ms);
            let earliest_ms =
                if since_ms < started_ms { started_ms + ESCALATION_GRACE_MS } else { 0 };
            is_waiting(episode, silences, now_ms)
                .then(|| Level { due_ms: earliest_ms.max(since_ms + wait_ms), wait_ms })
        };
        let due_level = |episode: &Episode| {
            let level = next_level(episode).filter(|level| level.due_ms <= now_ms)?;
            Some((level, episode.raised.id.clone()))
        };
        let due: BTreeSet<_> = episodes.active.values().filter_map(due_level).collect();
        for (Level { wait_ms, .. }, id) in due {
            let Some(episode) = episodes.active.get_mut(&id) else { continue };
            episode.escalated_ms = wait_ms;
            let mut alert = episode.current().clone();
            alert.timestamp_ms = now_ms;
            notified.push(NotifiedAlert {
                occasion: Occasion::Escalation(wait_ms),
                ..NotifiedAlert::new(alert, episode.trace())
            });
            episodes.changed.insert(id);
        }
        self.due_ms = episodes.active.values().filter_map(next_level).map(|it| it.due_ms).min();
        notified
    }
}

/// The next level to which an alert is escalated. Levels sort by the time when they are due.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Level {
    due_ms: u64,
    /// The `after` of the routes at this level.
    wait_ms: u64,
}

/// Whether people know of the alert, and are expected to acknowledge it.
fn is_waiting(episode: &Episode, silences: &Silences, now_ms: u64) -> bool {
    episode.notified == Notified::Yes
        && !episode.acknowledged
        && !episode.is_dormant()
        && !is_forecast(&episode.raised)
        && !silences.cover(episode.current(), now_ms)
}
