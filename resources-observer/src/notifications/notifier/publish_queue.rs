//! Queues the alerts that the notifier itself publishes to the stream of alerts.
//!
//! These are its alerts about the hub and, after the broker has lost the stream, copies of all
//! active alerts and of the latest *ends*, the messages that clear alerts.

use std::collections::{HashSet, VecDeque};

use resources_model::contract::{AlertMessage, AlertState};
use serde::{Deserialize, Serialize};

use crate::notifications::triage::Episodes;

/// The most messages that wait for the broker. Beyond that the oldest is dropped. Only the
/// dashboard misses it, as notifications do not wait for this queue.
const MAX_UNPUBLISHED: usize = 256;

/// The most ends that are kept for republishing. Beyond that the oldest is dropped.
const MAX_RECENT_ENDS: usize = 64;

#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct PublishQueue {
    unpublished: VecDeque<AlertMessage>,
    /// The latest ends in the stream, of any alert, newest first.
    #[serde(default, skip_serializing_if = "VecDeque::is_empty")]
    recent_ends: VecDeque<AlertMessage>,
    /// The ids of the active alerts to publish again.
    #[serde(skip)]
    to_republish: Vec<Box<str>>,
    /// The ids of the republished alerts whose current version has not yet been read back from the
    /// stream.
    #[serde(skip)]
    awaited_copies: HashSet<Box<str>>,
    #[serde(skip)]
    pub(super) has_changes: bool,
}

impl PublishQueue {
    pub(super) fn push(&mut self, alert: AlertMessage) {
        if self.unpublished.len() >= MAX_UNPUBLISHED {
            self.unpublished.pop_front();
        }
        self.unpublished.push_back(alert);
        self.has_changes = true;
    }

    /// The next alert to publish. It stays in the queue until it is [confirmed](Self::confirm).
    pub(super) fn next<'a>(&'a self, episodes: &'a Episodes) -> Option<&'a AlertMessage> {
        let to_republish = || self.to_republish.iter().find_map(|id| episodes.current(id));
        self.unpublished.front().or_else(to_republish)
    }

    /// Removes `alert`, which the broker has confirmed.
    pub(super) fn confirm(&mut self, alert: &AlertMessage) {
        if let Some(at) = self.to_republish.iter().position(|id| *id == alert.id) {
            self.to_republish.remove(at);
        }
        self.unpublished.retain(|other| other != alert);
        self.has_changes = true;
    }

    /// Queues the active alerts and the latest ends again, after the broker has lost its stream.
    /// The dashboard may not have read them before that.
    pub(super) fn republish(&mut self, episodes: &Episodes) {
        let active = episodes.all_current().into_iter();
        self.to_republish = active.map(|message| message.alert.id).collect();
        self.to_republish.sort_unstable();
        self.awaited_copies = self.to_republish.iter().cloned().collect();
        let capacity = MAX_UNPUBLISHED.saturating_sub(self.unpublished.len());
        for end in self.recent_ends.iter().take(capacity) {
            self.unpublished.push_front(end.clone());
        }
        self.has_changes = true;
    }

    /// Records an alert that was read from the stream: remembers it if it is an end, and checks a
    /// republished copy.
    pub(super) fn observe(&mut self, alert: &AlertMessage, episodes: &Episodes) {
        if alert.state == AlertState::Cleared && self.recent_end(&alert.id).is_none() {
            self.recent_ends.truncate(MAX_RECENT_ENDS - 1);
            self.recent_ends.push_front(alert.clone());
            self.has_changes = true;
        }
        // The engine may have published an update of this alert before our copy reached the stream.
        // The dashboard has ignored that update, as it did not know the alert yet. So the alert is
        // published once more, in its current version.
        let is_newer =
            |current: &AlertMessage| current.progress().revision > alert.progress().revision;
        if self.awaited_copies.contains(&alert.id)
            && episodes.current(&alert.id).is_some_and(is_newer)
        {
            self.to_republish.push(alert.id.clone());
        } else {
            self.awaited_copies.remove(&alert.id);
        }
    }

    /// The end of the alert `id`, if it is among the latest in the stream.
    pub(super) fn recent_end(&self, id: &str) -> Option<&AlertMessage> {
        self.recent_ends.iter().find(|end| &*end.id == id)
    }
}
