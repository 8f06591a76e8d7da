//! Further messages about an active alert: updates, reminders, and news that it is worse.

use resources_core::contract::AlertMessage;

use super::{Context, Episode, Notified, NotifiedAlert, Router};

impl Episode {
    /// The alert as it is now, for a receiver that has not heard of it.
    pub(super) fn current(&self) -> &AlertMessage {
        self.revised.as_deref().unwrap_or(&self.raised)
    }
}

impl Router {
    /// An alert that was dormant when its silence ended notifies when its problem returns.
    pub(super) fn update(&mut self, alert: &AlertMessage, context: &mut Context<'_>) {
        self.revise(alert);
        if let Some(episode) = self.active.get_mut(&alert.id)
            && episode.notified == Notified::HeldBack
            && !episode.current().progress().is_dormant()
            && !self.silences.cover(&episode.raised, context.now_ms)
        {
            (episode.notified, episode.waiting_since_ms) = (Notified::Yes, Some(context.now_ms));
            context.notified.push(NotifiedAlert::new(episode.current().clone(), context.trace));
            self.changes.episodes.insert(alert.id.clone());
        }
    }

    /// Keeps the text and values of `alert`, unless newer ones are known.
    fn revise(&mut self, alert: &AlertMessage) {
        let Some(episode) = self.active.get_mut(&alert.id) else { return };
        let (before, progress) = (episode.current().progress(), alert.progress());
        if progress.revision <= before.revision || alert.host != episode.raised.host {
            return;
        }
        if progress.is_dormant() {
            self.finished.push(alert.clone());
        }
        let revised = episode.revised.insert(alert.clone().into());
        (revised.is_update, revised.repeat) = (false, episode.raised.repeat);
        self.changes.episodes.insert(alert.id.clone());
    }

    pub(super) fn repeat(&mut self, alert: AlertMessage, context: &mut Context<'_>) {
        self.revise(&alert);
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
            episode.has_held_news = is_silenced && !is_old;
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
