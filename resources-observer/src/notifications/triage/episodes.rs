//! Holds the [`Episode`] of each alert, and records which receivers have been sent which alerts.
//!
//! An episode here is the notifier's record of one alert. A *receiver* is a notification channel,
//! or one address of an email channel. An alert's *beginning* is the first message by which a
//! receiver learns of it, and its *end* is the message that clears it.

use std::collections::{BTreeSet, HashMap};

use resources_model::alert_subject::is_outage;
use resources_model::alerts::{ActiveAlerts, MAX_ACTIVE};
use resources_model::contract::{AlertMessage, HostName};

use super::episode::{Beginning, EndChannels, Episode, FollowUp, Notified};
use super::silences::Silences;
use crate::notifications::listed::ListedAlert;

/// All episodes, by the id of their alert. A `receiver` argument is the key of a receiver.
#[derive(Debug, Default)]
pub(crate) struct Episodes {
    pub(super) active: ActiveAlerts<Episode>,
    /// Cleared alerts whose end a silence holds back.
    pub(super) held_back: HashMap<Box<str>, Episode>,
    /// The ids of the episodes that changed since the state was stored.
    pub(crate) changed: BTreeSet<Box<str>>,
    /// Like `changed`, for changes of only the text or the value. Storing those can wait.
    pub(crate) revised: BTreeSet<Box<str>>,
    /// The ids of the alerts that ended since the state was stored, in order.
    pub(crate) newly_cleared: Vec<Box<str>>,
}

impl Episodes {
    pub(crate) fn get(&self, id: &str) -> Option<&Episode> {
        self.active.get(id).or_else(|| self.held_back.get(id))
    }

    fn get_mut(&mut self, id: &str) -> Option<&mut Episode> {
        self.active.get_mut(id).or(self.held_back.get_mut(id))
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &Episode> {
        self.active.values().chain(self.held_back.values())
    }

    /// The active alert `id` with its latest text and values.
    pub(crate) fn current(&self, id: &str) -> Option<&AlertMessage> {
        self.active.get(id).map(Episode::current)
    }

    /// All active alerts with their latest text and values.
    pub(crate) fn all_current(&self) -> Vec<AlertMessage> {
        self.active.values().map(|episode| episode.current().clone()).collect()
    }

    /// The messages that raised the active alerts of `host`.
    pub(crate) fn raised_of(&self, host: &HostName) -> impl Iterator<Item = &AlertMessage> {
        self.active.of_host(host).map(|episode| &episode.raised)
    }

    /// The episode of the active alert `id`, unless it is held back or from before the first start.
    pub(crate) fn notified(&self, id: &str) -> Option<&Episode> {
        self.active.get(id).filter(|episode| episode.notified == Notified::Yes)
    }

    /// Whether the alert `id` is known to have ended or to be *dormant*: still open between two
    /// outages of a recurring problem.
    pub(crate) fn is_over(&self, id: &str) -> bool {
        self.active.get(id).map_or_else(|| self.active.has_ended(id), Episode::is_dormant)
    }

    /// The longest `after` of a route that has elapsed for the active alert `id`.
    pub(crate) fn escalated_ms(&self, id: &str) -> u64 {
        self.active.get(id).map_or(0, |episode| episode.escalated_ms)
    }

    /// See [`Episode::first_host`].
    pub(crate) fn first_host(&self, id: &str) -> Option<HostName> {
        self.get(id)?.first_host.clone()
    }

    pub(crate) fn has_changes(&self) -> bool {
        !self.changed.is_empty() || !self.newly_cleared.is_empty()
    }

    pub(super) fn is_full(&self) -> bool {
        self.active.len() + self.held_back.len() >= MAX_ACTIVE
    }

    /// Adds or replaces the episode of an active alert.
    pub(super) fn insert(&mut self, episode: Episode) {
        self.changed.insert(episode.raised.id.clone());
        self.active.insert(episode);
    }

    /// Adds an episode that was read from the database.
    pub(crate) fn restore(&mut self, episode: Episode) {
        if episode.cleared.is_some() {
            self.held_back.insert(episode.raised.id.clone(), episode);
        } else {
            self.active.insert(episode);
        }
    }

    /// Adds the id of an ended alert that was read from the database. The oldest must come first.
    pub(crate) fn restore_cleared(&mut self, id: &str) {
        self.active.insert_ended(id);
    }

    /// Records that `channels` were notified of the alert `id`, and must be sent its end.
    pub(crate) fn add_end_channels(&mut self, id: &str, channels: EndChannels) {
        if let Some(episode) = self.get_mut(id) {
            let before = episode.end_channels.len();
            episode.end_channels.extend(channels);
            if episode.end_channels.len() > before {
                self.changed.insert(id.into());
            }
        }
    }

    /// Records the beginning of the alert `id` for `receiver`, unless an earlier message of that
    /// alert is on its way there or was delivered.
    pub(crate) fn record_beginning(&mut self, id: &str, receiver: &str, beginning: Beginning) {
        if let Some(Episode { beginnings, .. }) = self.get_mut(id)
            && !beginnings.has_begun(receiver)
        {
            beginnings.set(receiver, beginning);
            self.changed.insert(id.into());
        }
    }

    /// Records that the beginning of the alert `id` is no longer on its way to `receiver`, as
    /// another process has delivered it.
    pub(crate) fn record_delivered(&mut self, id: &str, receiver: &str) {
        if let Some(Episode { beginnings, .. }) = self.get_mut(id)
            && beginnings.has_begun(receiver)
        {
            beginnings.set(receiver, Beginning::InGroup(0));
            self.changed.insert(id.into());
        }
    }

    /// The highest number of a group with a beginning or follow-up for `receiver`, or 0.
    pub(crate) fn last_group(&self, receiver: &str) -> u64 {
        let states = self.all().flat_map(|episode| episode.states(receiver));
        let number = |state| if let Some(Beginning::InGroup(number)) = state { number } else { 0 };
        states.map(number).max().unwrap_or(0)
    }

    /// Records that the `raised` message is in this `state` for `receiver`.
    pub(crate) fn record_raised(&mut self, raised: &ListedAlert, receiver: &str, state: Beginning) {
        let id = &raised.alert.id;
        self.forget_follow_up(id, receiver);
        if let Some(episode) = self.active.get_mut(id)
            && episode.beginnings.has_begun(receiver)
            && !episode.is_dormant()
        {
            episode.follow_ups.insert(receiver.into(), FollowUp::new(raised, state));
            self.changed.insert(id.clone());
        }
        self.record_beginning(id, receiver, state);
        self.record_announcement(id, receiver);
    }

    /// Records that `receiver` is sent the alert `id`, if that alert says that something is down
    /// now. The receiver is then also notified when this outage ends, even if the alert stays open.
    pub(crate) fn record_announcement(&mut self, id: &str, receiver: &str) {
        if let Some(episode) = self.active.get_mut(id)
            && is_outage(episode.raised.kind)
            && !episode.is_dormant()
            && episode.announced.insert(receiver.into())
        {
            self.changed.insert(id.into());
        }
    }

    /// Records that `receiver` got an end during the present outage of the alert `id`. Makes that
    /// outage due and returns the alert, unless the outage has been announced there.
    pub(crate) fn make_outage_due(&mut self, id: &str, receiver: &str) -> Option<AlertMessage> {
        let episode = self.active.get_mut(id).filter(|it| !it.is_dormant())?;
        episode.misled.insert(receiver.into());
        self.changed.insert(id.into());
        if episode.announced.contains(receiver) {
            return None;
        }
        let outage = ListedAlert::new(episode.current().clone(), None);
        episode.follow_ups.insert(receiver.into(), FollowUp::new(&outage, Beginning::Due));
        Some(outage.alert)
    }

    /// Records that `receiver` has learnt that the problem of the alert `id` is present.
    pub(crate) fn record_correction(&mut self, id: &str, receiver: &str) {
        if self.active.get_mut(id).is_some_and(|it| it.misled.remove(receiver)) {
            self.changed.insert(id.into());
        }
    }

    /// Records that `level` waits of the routes to `receiver` have elapsed for the alert `id`.
    /// Returns whether that is new to the receiver, or the present outage is.
    pub(crate) fn record_level(&mut self, id: &str, receiver: &str, level: usize) -> bool {
        let Some(episode) = self.active.get_mut(id) else { return true };
        let knows = episode.beginnings.has_begun(receiver)
            && (episode.announced.contains(receiver) || !is_outage(episode.raised.kind));
        episode.levels.insert(receiver.into(), level).unwrap_or(1) < level || !knows
    }

    /// Records that people know of the active alert `id`, even if it is from before the first start.
    pub(crate) fn record_inherited(&mut self, id: &str) {
        if let Some(episode) = self.active.get_mut(id).filter(|it| it.notified == Notified::Never) {
            episode.notified = Notified::Yes;
            self.changed.insert(id.into());
        }
    }

    /// Records that an earlier process has escalated the active alert `id` after `waited_ms`.
    pub(crate) fn record_escalation(&mut self, id: &str, waited_ms: u64) {
        if let Some(episode) = self.active.get_mut(id) {
            episode.escalated_ms = episode.escalated_ms.max(waited_ms);
            self.changed.insert(id.into());
        }
    }

    /// Records that the notification made from the outbox's `group` was not fully delivered to
    /// `receiver`. For each alert that began in that group and for whose id `is_lost` is true, the
    /// state of its beginning is set to `instead`. Returns the ids of those alerts.
    pub(crate) fn record_undelivered(
        &mut self,
        receiver: &str,
        group: u64,
        is_lost: impl Fn(&str) -> bool,
        instead: Beginning,
    ) -> Vec<Box<str>> {
        let ids = ids_of(self.all().filter(|episode| {
            episode.beginnings.of(receiver) == Some(Beginning::InGroup(group))
                && is_lost(&episode.raised.id)
        }));
        for id in &ids {
            if let Some(episode) = self.get_mut(id) {
                episode.beginnings.set(receiver, instead);
            }
            self.changed.insert(id.clone());
        }
        ids
    }

    /// Like [`record_undelivered`](Self::record_undelivered), for the follow-ups in `group`.
    /// `is_lost` gets the index of one in `listed`, or `None` if it was only counted. Returns whether
    /// any is lost.
    pub(crate) fn record_undelivered_follow_ups(
        &mut self,
        receiver: &str,
        (group, listed): (u64, &[ListedAlert]),
        is_lost: impl Fn(Option<usize>) -> bool,
        instead: Beginning,
    ) -> bool {
        let sent = Beginning::InGroup(group);
        let ids = ids_of(self.active.values().filter(|episode| {
            episode.follow_ups.get(receiver).is_some_and(|follow_up| {
                let is_it = |it: &ListedAlert| {
                    it.alert.id == episode.raised.id && FollowUp::new(it, sent) == *follow_up
                };
                follow_up.state == sent && is_lost(listed.iter().rposition(is_it))
            })
        }));
        for id in &ids {
            if let Some(lost) =
                self.active.get_mut(id).and_then(|it| it.follow_ups.get_mut(receiver))
            {
                lost.state = instead;
            }
            self.changed.insert(id.clone());
        }
        !ids.is_empty()
    }

    /// Forgets the follow-up of the alert `id` for `receiver`, so that it is not sent again.
    pub(crate) fn forget_follow_up(&mut self, id: &str, receiver: &str) {
        if self.active.get_mut(id).is_some_and(|it| it.follow_ups.remove(receiver).is_some()) {
            self.changed.insert(id.into());
        }
    }

    /// Forgets that the alert `id` was meant for `receiver`, which belongs to `channel`.
    pub(crate) fn withdraw(&mut self, id: &str, receiver: &str, channel: &str) {
        let Some(episode) = self.active.get_mut(id) else { return };
        episode.beginnings.remove(receiver);
        episode.announced.remove(receiver);
        episode.end_channels.remove(channel);
        self.changed.insert(id.into());
    }

    /// Makes the alerts that `receiver` has been sent due again. If an alert has a message in an
    /// `unsettled` group, that message counts as its beginning instead.
    pub(crate) fn resend_delivered(&mut self, receiver: &str, unsettled: &[u64]) {
        for id in self.begun_at(receiver) {
            let Some(episode) = self.active.get_mut(&id) else { continue };
            let is_unsettled =
                |it: &_| matches!(it, Beginning::InGroup(number) if unsettled.contains(number));
            let waiting = episode.states(receiver).into_iter().flatten().find(is_unsettled);
            episode.beginnings.set(receiver, waiting.unwrap_or(Beginning::Due));
            self.changed.insert(id);
        }
    }

    /// Whether the alert `id` has ended, and a silence holds that end back.
    pub(crate) fn is_held_back(&self, id: &str) -> bool {
        self.held_back.contains_key(id)
    }

    /// Whether the problem that `end` has ended is present again.
    pub(crate) fn has_returned(&self, end: &AlertMessage) -> bool {
        self.active.of_host(&end.host).any(|episode| {
            let raised = &episode.raised;
            (&raised.resource, raised.kind.slot()) == (&end.resource, end.kind.slot())
                && !episode.is_dormant()
        })
    }

    /// Makes the alerts that `receiver` has refused due again, if `is_retried` selects their id.
    pub(crate) fn retry_refused(
        &mut self,
        receiver: &str,
        mut is_retried: impl FnMut(&str) -> bool,
    ) {
        let is_refused = |it: &&Episode| it.states(receiver).contains(&Some(Beginning::Refused));
        let refused = self.active.values().filter(is_refused);
        for id in ids_of(refused.filter(|episode| is_retried(&episode.raised.id))) {
            let Some(episode) = self.active.get_mut(&id) else { continue };
            if let Some(follow_up) = episode.follow_ups.get_mut(receiver) {
                follow_up.state = Beginning::Due;
            }
            self.record_beginning(&id, receiver, Beginning::Due);
            self.changed.insert(id);
        }
    }

    /// The ids of the active alerts that `receiver` has, or is being sent.
    pub(crate) fn begun_at(&self, receiver: &str) -> Vec<Box<str>> {
        ids_of(self.active.values().filter(|episode| episode.beginnings.has_begun(receiver)))
    }

    /// The active alerts of which a message is due for `receiver`, or was refused by it.
    pub(crate) fn lacking_at(&self, receiver: &str) -> impl Iterator<Item = AlertMessage> {
        let is_lacking = |state: &_| matches!(state, Some(Beginning::Due | Beginning::Refused));
        let episodes = self.active.values();
        let lacking = episodes.filter(move |it| it.states(receiver).iter().any(is_lacking));
        lacking.map(|episode| episode.current().clone())
    }

    /// Up to `max` active alerts that are due for `receiver` and not silenced, oldest first.
    pub(crate) fn due(
        &self,
        receiver: &str,
        max: usize,
        silences: &Silences,
        now_ms: u64,
    ) -> Vec<ListedAlert> {
        let is_due = |episode: &&Episode| {
            episode.is_due(receiver) && !silences.cover(episode.current(), now_ms)
        };
        let mut due: Vec<&Episode> = self.active.values().filter(is_due).collect();
        due.sort_unstable_by_key(|episode| (episode.raised.timestamp_ms, &episode.raised.id));
        due.truncate(max);
        due.into_iter().map(|episode| episode.due_message(receiver)).collect()
    }

    /// Shifts the start of each wait for an acknowledgement after our clock was moved by `by_ms` to
    /// `now_ms`, so that no wait gets longer or shorter.
    pub(crate) fn shift_waits(&mut self, by_ms: i64, now_ms: u64) {
        for id in ids_of(self.active.values()) {
            let Some(episode) = self.active.get_mut(&id) else { continue };
            let shifted =
                episode.waiting_since_ms.map(|ms| ms.saturating_add_signed(by_ms).min(now_ms));
            if std::mem::replace(&mut episode.waiting_since_ms, shifted) != shifted {
                self.changed.insert(id);
            }
        }
    }

    /// Sets [`Episode::first_host`] for the alerts of `host`, which is about to be renamed.
    pub(crate) fn keep_first_host(&mut self, host: &HostName) {
        let candidates = self.active.of_host(host).chain(self.held_back.values());
        for id in ids_of(candidates.filter(|episode| episode.raised.host == *host)) {
            if let Some(episode) = self.get_mut(&id) {
                episode.first_host.get_or_insert_with(|| host.clone());
            }
        }
    }

    pub(super) fn rename_host(&mut self, host: &HostName, successor: &HostName) {
        for mut episode in self.active.take_of_host(host) {
            episode.rename_host(successor);
            self.insert(episode);
        }
        for episode in self.held_back.values_mut().filter(|episode| episode.raised.host == *host) {
            episode.rename_host(successor);
            self.changed.insert(episode.raised.id.clone());
        }
    }
}

fn ids_of<'a>(episodes: impl Iterator<Item = &'a Episode>) -> Vec<Box<str>> {
    episodes.map(|episode| episode.raised.id.clone()).collect()
}
