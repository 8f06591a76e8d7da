//! Further messages about an active alert: updates, reminders, and news that it is worse.

use resources_core::contract::{AlertMessage, AlertState, TraceParent};
use resources_model::alert_subject::is_outage;

use super::{Context, Episode, Notified, NotifiedAlert, Occasion, Triage};

impl Episode {
    /// The alert as it is now, for a receiver that has not heard of it.
    pub(in crate::notifications) fn current(&self) -> &AlertMessage {
        self.revised.as_deref().unwrap_or(&self.raised)
    }

    /// The "up again" of a dormant alert, for the receivers that were sent its last outage.
    pub(super) fn end_outage(&mut self, trace: Option<TraceParent>) -> Option<NotifiedAlert> {
        let announced = std::mem::take(&mut self.announced);
        if announced.is_empty() || !is_outage(self.raised.kind) {
            return None;
        }
        let mut end = self.current().clone();
        (end.state, end.repeat) = (AlertState::Cleared, None);
        // With that time among its episodes, it would read as the end of all of them.
        end.ended_ms = end.progress.as_mut()?.recurrence.as_mut()?.ended_ms.take();
        let mut ended = self.clone().ended(end, trace);
        ended.beginnings.retain(|receiver| announced.contains(receiver));
        Some(NotifiedAlert { occasion: Occasion::EndOfOutage, ..ended })
    }
}

impl Triage {
    /// An alert that was dormant when its silence ended notifies when its problem returns.
    pub(super) fn update(&mut self, alert: &AlertMessage, context: &mut Context<'_>) {
        self.revise(alert, context.now_ms);
        let Some(episode) = self.active.get_mut(&alert.id) else { return };
        if self.silences.cover(&episode.raised, context.now_ms) {
            return;
        }
        if episode.current().progress().is_dormant() {
            context.notified.extend(episode.end_outage(context.trace));
        } else if episode.notified == Notified::HeldBack {
            (episode.notified, episode.waiting_since_ms) = (Notified::Yes, Some(context.now_ms));
            context.notified.push(NotifiedAlert::new(episode.current().clone(), context.trace));
            self.changes.episodes.insert(alert.id.clone());
        }
    }

    /// Keeps the text and values of `alert`, unless newer ones are known.
    fn revise(&mut self, alert: &AlertMessage, now_ms: u64) {
        let Some(episode) = self.active.get_mut(&alert.id) else { return };
        let (before, progress) = (episode.current().progress(), alert.progress());
        if progress.revision <= before.revision || alert.host != episode.raised.host {
            return;
        }
        if progress.is_dormant() {
            self.finished.push(alert.clone());
        } else if episode.current().episode_ms() != alert.episode_ms() || before.is_dormant() {
            episode.waiting_since_ms = Some(now_ms);
        }
        let revised = episode.revised.insert(alert.clone().into());
        (revised.is_update, revised.repeat) = (false, episode.raised.repeat);
        self.changes.episodes.insert(alert.id.clone());
    }

    pub(super) fn repeat(&mut self, alert: AlertMessage, context: &mut Context<'_>) {
        self.revise(&alert, context.now_ms);
        let is_old = alert.timestamp_ms < self.since_ms;
        let is_silenced = self.silences.cover(&alert, context.now_ms);
        let Some(episode) = self.active.get_mut(&alert.id) else { return };
        let repeat = alert.repeat.unwrap_or(0);
        if repeat <= episode.repeat {
            return;
        }
        episode.repeat = repeat;
        self.changes.episodes.insert(alert.id.clone());
        if alert.progress().worse_revision > episode.worse_revision {
            episode.worse_revision = alert.progress().worse_revision;
            episode.worsened_in_silence = is_silenced && !is_old;
            if std::mem::take(&mut episode.acknowledged) {
                episode.waiting_since_ms = Some(context.now_ms);
            }
        }
        if !is_old && !is_silenced && !episode.acknowledged {
            episode.notified = Notified::Yes;
            let raised = Some(episode.raised.clone());
            context
                .notified
                .push(NotifiedAlert { raised, ..NotifiedAlert::new(alert, context.trace) });
        }
    }
}
