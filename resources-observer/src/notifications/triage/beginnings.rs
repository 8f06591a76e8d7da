//! Whether each receiver got the beginning of an alert. One that did not is sent it again, and is not
//! sent its end.

use resources_core::contract::{AlertMessage, TraceParent};
use resources_model::alert_subject::is_outage;
use serde::{Deserialize, Serialize};

use super::{Episode, Triage};

/// Where the message is by which one receiver learns of an alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(in crate::notifications) enum Beginning {
    /// In the group of this number in the receiver's outbox: waiting, in flight or delivered.
    In(u64),
    /// To be added to the outbox, which had no room or could not deliver it.
    Due,
    /// Refused by the receiver. It becomes due when the receiver may work again.
    #[serde(rename = "lost")]
    Refused,
}

/// The beginnings of one alert, by the key of the receiver.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub(in crate::notifications) struct Beginnings(Vec<(Box<str>, Beginning)>);

impl Beginnings {
    pub(in crate::notifications) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(in crate::notifications) fn of(&self, receiver: &str) -> Option<Beginning> {
        self.0.iter().find(|(key, _)| **key == *receiver).map(|(_, beginning)| *beginning)
    }

    pub(super) fn retain(&mut self, is_kept: impl Fn(&str) -> bool) {
        self.0.retain(|(key, _)| is_kept(key));
    }

    fn set(&mut self, receiver: &str, beginning: Beginning) {
        self.0.retain(|(key, _)| **key != *receiver);
        self.0.reserve_exact(1);
        self.0.push((receiver.into(), beginning));
    }
}

impl Triage {
    /// Notes where a message of the raised alert `id` is, unless an earlier one is on its way or was
    /// delivered.
    pub(in crate::notifications) fn record_beginning(
        &mut self,
        id: &str,
        receiver: &str,
        new: Beginning,
    ) {
        if let Some(Episode { beginnings, .. }) = self.episode_mut(id)
            && !matches!(beginnings.of(receiver), Some(Beginning::In(_)))
        {
            beginnings.set(receiver, new);
            self.changes.episodes.insert(id.into());
        }
    }

    /// Notes that a receiver is sent the active alert `id` while its problem is present.
    pub(in crate::notifications) fn record_announcement(&mut self, id: &str, receiver: &str) {
        let is_present_outage = |it: &&mut Episode| {
            let progress = it.current().progress();
            is_outage(it.raised.kind) && !progress.is_dormant()
        };
        if let Some(episode) = self.active.get_mut(id).filter(is_present_outage)
            && episode.announced.insert(receiver.into())
        {
            self.changes.episodes.insert(id.into());
        }
    }

    /// The group `number` of a receiver was not delivered whole: each beginning in it that `is_lost`
    /// becomes `instead`. Returns the ids of their alerts.
    pub(in crate::notifications) fn not_delivered(
        &mut self,
        receiver: &str,
        number: u64,
        is_lost: impl Fn(&str) -> bool,
        instead: Beginning,
    ) -> Vec<Box<str>> {
        let episodes = self.active.values().chain(self.held_back.values());
        let lost = episodes.filter(|episode| {
            episode.beginnings.of(receiver) == Some(Beginning::In(number))
                && is_lost(&episode.raised.id)
        });
        let ids: Vec<Box<str>> = lost.map(|episode| episode.raised.id.clone()).collect();
        for id in &ids {
            if let Some(episode) = self.episode_mut(id) {
                episode.beginnings.set(receiver, instead);
            }
            self.changes.episodes.insert(id.clone());
        }
        ids
    }

    /// Makes the alerts due that a receiver refused, and that `is_retried` selects by their id.
    pub(in crate::notifications) fn retry_refused(
        &mut self,
        receiver: &str,
        mut is_retried: impl FnMut(&str) -> bool,
    ) {
        let refused = self.active.values().filter(|episode| {
            episode.beginnings.of(receiver) == Some(Beginning::Refused)
                && is_retried(&episode.raised.id)
        });
        let ids: Vec<_> = refused.map(|episode| episode.raised.id.clone()).collect();
        ids.iter().for_each(|id| self.record_beginning(id, receiver, Beginning::Due));
    }

    /// The ids of the raised alerts that a receiver has or is being sent.
    pub(in crate::notifications) fn begun_at(&self, receiver: &str) -> Vec<Box<str>> {
        let has_begun =
            |episode: &&Episode| matches!(episode.beginnings.of(receiver), Some(Beginning::In(_)));
        self.active.values().filter(has_begun).map(|episode| episode.raised.id.clone()).collect()
    }

    /// The oldest raised alerts that are due for a receiver and not silenced, at most `most`.
    pub(in crate::notifications) fn due(
        &self,
        receiver: &str,
        max: usize,
        now_ms: u64,
    ) -> Vec<(AlertMessage, Option<TraceParent>)> {
        let is_due = |episode: &&Episode| {
            episode.beginnings.of(receiver) == Some(Beginning::Due)
                && !self.silences.cover(&episode.raised, now_ms)
        };
        let mut due: Vec<&Episode> = self.active.values().filter(is_due).collect();
        due.sort_unstable_by_key(|episode| (episode.raised.timestamp_ms, &episode.raised.id));
        due.into_iter()
            .take(max)
            .map(|episode| (episode.current().clone(), episode.trace()))
            .collect()
    }
}
