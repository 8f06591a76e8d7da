//! Hands alerts that nobody acknowledges to the routes that wait.

use std::collections::BTreeSet;

use super::{Episode, Notified, NotifiedAlert, Router};

impl Router {
    /// The longest `after` that the active alert `id` has passed.
    pub(in crate::reactions) fn escalated_ms(&self, id: &str) -> u64 {
        self.active.get(id).map_or(0, |episode| episode.escalated_ms)
    }

    /// Notifies of the alerts that have passed one of `waits_ms`. Returns when the next one will.
    pub(in crate::reactions) fn escalate(
        &mut self,
        waits_ms: &BTreeSet<u64>,
        now_ms: u64,
        notified: &mut Vec<NotifiedAlert>,
    ) -> Option<u64> {
        if waits_ms.is_empty() {
            return None;
        }
        let next_step = |episode: &Episode| {
            let wait_ms = *waits_ms.range(episode.escalated_ms + 1..).next()?;
            let is_waiting = episode.notified == Notified::Yes
                && !episode.acknowledged
                && !episode.current().progress().is_dormant()
                && !self.silences.cover(&episode.raised, now_ms);
            is_waiting.then(|| {
                (episode.waiting_since_ms.unwrap_or(episode.raised.timestamp_ms) + wait_ms, wait_ms)
            })
        };
        let steps = self
            .active
            .values()
            .filter_map(|episode| Some((next_step(episode)?, &episode.raised.id)));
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
                escalation_ms: Some(wait_ms),
                ..NotifiedAlert::new(alert, episode.trace())
            });
            self.changes.episodes.insert(id);
        }
        self.active.values().filter_map(next_step).map(|(due_ms, _)| due_ms).min()
    }
}
