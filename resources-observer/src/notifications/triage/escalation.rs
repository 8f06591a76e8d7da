//! Hands alerts that nobody acknowledges to the routes that wait.

use std::collections::BTreeSet;

use resources_core::contract::Alert;

use super::{Episode, Notified, NotifiedAlert, Occasion, Triage};
use crate::defaults::ESCALATION_GRACE_MS;

impl Triage {
    /// The longest `after` that the active alert `id` has passed.
    pub(in crate::notifications) fn escalated_ms(&self, id: &str) -> u64 {
        self.active.get(id).map_or(0, |episode| episode.escalated_ms)
    }

    /// Since when the new `alert` counts as waiting. It continues the wait of one that it replaces.
    pub(super) fn inherit_wait(&mut self, alert: &Alert, now_ms: u64) -> u64 {
        let is_same_problem = |Episode { raised, .. }: &Episode| {
            raised.kind != alert.kind
                && (&raised.host, &raised.resource, raised.kind.slot())
                    == (&alert.host, &alert.resource, alert.kind.slot())
        };
        let replaced =
            self.replaced.take().filter(|it| is_same_problem(it) && self.is_waiting(it, now_ms));
        replaced.and_then(|it| it.waiting_since_ms).unwrap_or(now_ms)
    }

    fn is_waiting(&self, episode: &Episode, now_ms: u64) -> bool {
        episode.notified == Notified::Yes
            && !episode.acknowledged
            && !episode.current().progress().is_dormant()
            && !self.silences.cover(&episode.raised, now_ms)
    }

    /// An earlier process has escalated the active alert `id` after `waited_ms`.
    pub(in crate::notifications) fn record_escalation(&mut self, id: &str, waited_ms: u64) {
        if let Some(episode) = self.active.get_mut(id) {
            episode.escalated_ms = episode.escalated_ms.max(waited_ms);
            self.changes.episodes.insert(id.into());
        }
    }

    /// Our clock was moved by `by_ms` to `now_ms`, which makes no wait longer or shorter.
    pub(in crate::notifications) fn shift_waits(&mut self, by_ms: i64, now_ms: u64) {
        let ids: Vec<Box<str>> = self.active.values().map(|it| it.raised.id.clone()).collect();
        for id in ids {
            let Some(episode) = self.active.get_mut(&id) else { continue };
            let shifted =
                episode.waiting_since_ms.map(|ms| ms.saturating_add_signed(by_ms).min(now_ms));
            if std::mem::replace(&mut episode.waiting_since_ms, shifted) != shifted {
                self.changes.episodes.insert(id);
            }
        }
    }

    /// Notifies of the alerts that have passed one of `waits_ms`. Returns when the next one will. A problem
    /// from before `started_ms` may have ended while no observer ran.
    pub(in crate::notifications) fn escalate(
        &mut self,
        waits_ms: &BTreeSet<u64>,
        started_ms: u64,
        now_ms: u64,
        notified: &mut Vec<NotifiedAlert>,
    ) -> Option<u64> {
        if waits_ms.is_empty() {
            return None;
        }
        let next_step = |triage: &Self, episode: &Episode| {
            let wait_ms = *waits_ms.range(episode.escalated_ms + 1..).next()?;
            let since_ms = episode.waiting_since_ms.unwrap_or(episode.raised.timestamp_ms);
            let earliest_ms =
                if since_ms < started_ms { started_ms + ESCALATION_GRACE_MS } else { 0 };
            triage
                .is_waiting(episode, now_ms)
                .then(|| (earliest_ms.max(since_ms + wait_ms), wait_ms))
        };
        let steps = self
            .active
            .values()
            .filter_map(|episode| Some((next_step(self, episode)?, &episode.raised.id)));
        let due: BTreeSet<_> = steps
            .filter(|((due_ms, _), _)| *due_ms <= now_ms)
            .map(|(step, id)| (step, id.clone()))
            .collect();
        for ((_, wait_ms), id) in due {
            let Some(episode) = self.active.get_mut(&id) else { continue };
            episode.escalated_ms = wait_ms;
            let mut alert = episode.current().clone();
            alert.timestamp_ms = now_ms;
            notified.push(NotifiedAlert {
                occasion: Occasion::Escalation(wait_ms),
                ..NotifiedAlert::new(alert, episode.trace())
            });
            self.changes.episodes.insert(id);
        }
        self.active.values().filter_map(|it| next_step(self, it)).map(|(due_ms, _)| due_ms).min()
    }
}
