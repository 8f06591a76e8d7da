//! Tracks the incidents that stay open at a service such as PagerDuty after their alert has ended.
//!
//! An alert can end without a recovery, for example because another alert replaces it. Its incident
//! is resolved later, when the end of a later alert shows that the problem is over.

use std::collections::{BTreeSet, HashMap};

use resources_model::alert_subject::hub_host;
use resources_model::contract::{AlertKind, AlertMessage, EndReason, HostName, TraceParent};

use super::episode::{Episode, NotifiedAlert, Occasion};
use super::episodes::Episodes;

/// The most hosts with open incidents. People must resolve the incidents of further hosts.
const MAX_HOSTS: usize = 10_000;

/// The most open incidents of one host. Beyond that the oldest is left for people to resolve.
const MAX_PER_HOST: usize = 64;

#[derive(Debug, Default)]
pub(crate) struct Incidents {
    /// The keys of the notification channels whose service keeps incidents open.
    pub(crate) receivers: Vec<Box<str>>,
    /// The ended alerts whose incident is still open, by host. The field `cleared` of each has the
    /// message that ended it.
    pub(crate) open: HashMap<HostName, Vec<Episode>>,
    /// The hosts whose incidents changed since the state was stored.
    pub(crate) changed: BTreeSet<HostName>,
}

impl Incidents {
    /// Handles `end`, the message that clears the alert of `episode`. Depending on its reason, it
    /// either leaves that alert's incident open, or may resolve the incidents of earlier alerts.
    /// Returns the notifications that resolve them.
    pub(super) fn update(
        &mut self,
        episode: Option<&Episode>,
        end: &AlertMessage,
        episodes: &Episodes,
        trace: Option<TraceParent>,
    ) -> Vec<NotifiedAlert> {
        let Some(reason) = end.end_reason() else { return Vec::new() };
        if !reason.resolves_incident() {
            self.pass_reason_on(end, reason);
            episode.into_iter().for_each(|episode| self.leave_open(episode, end));
            return Vec::new();
        }
        let mut resolved = self.take_resolved(&end.host, end, reason, episodes);
        // When only one host is left, the hub's alert that no samples arrive is replaced by that
        // host's offline alert. So the end of an offline alert also resolves the incident of the
        // hub's alert.
        if end.kind.slot() == AlertKind::Silent {
            resolved.extend(self.take_resolved(&hub_host(), end, reason, episodes));
        }
        let notification = |episode: Episode| {
            let mut second_end = episode.end_at(end.timestamp_ms, reason);
            // A recurring alert ends long after its problem.
            second_end.ended_ms =
                Some(end.end_ms()).filter(|ms| reason.is_recovery() && *ms >= second_end.since_ms);
            NotifiedAlert { occasion: Occasion::EndOfIncident, ..episode.ended(second_end, trace) }
        };
        resolved.into_iter().map(notification).collect()
    }

    /// If the alert that `end` clears had replaced earlier alerts about the same resource, changes
    /// their end reason from `Replaced` to `reason`.
    fn pass_reason_on(&mut self, end: &AlertMessage, reason: EndReason) {
        for earlier in self.open.get_mut(&end.host).into_iter().flatten() {
            if let Some(cleared) = &mut earlier.cleared
                && cleared.reason == Some(EndReason::Replaced)
                && cleared.resource == end.resource
            {
                cleared.reason = Some(reason);
                self.changed.insert(end.host.clone());
            }
        }
    }

    /// Remembers `episode`, if any receiver has opened an incident for it.
    fn leave_open(&mut self, episode: &Episode, end: &AlertMessage) {
        let has_incident = self.receivers.iter().any(|key| episode.beginnings.has_begun(key));
        let has_capacity = self.open.len() < MAX_HOSTS || self.open.contains_key(&end.host);
        if has_incident && has_capacity {
            let open = self.open.entry(end.host.clone()).or_default();
            if open.len() >= MAX_PER_HOST {
                open.remove(0);
            }
            open.push_mut(episode.clone()).cleared = Some(end.clone());
            self.changed.insert(end.host.clone());
        }
    }

    /// Removes and returns the incidents of `host` that `end` resolves, because the alert that it
    /// clears had continued their problem, or because the host was removed.
    fn take_resolved(
        &mut self,
        host: &HostName,
        end: &AlertMessage,
        reason: EndReason,
        episodes: &Episodes,
    ) -> Vec<Episode> {
        let Some(open) = self.open.get_mut(host) else { return Vec::new() };
        let goes_on = episodes.raised_of(host).any(|alert| alert.resource == end.resource);
        let is_over = |Episode { raised, cleared, .. }: &mut Episode| {
            let was_replaced =
                cleared.as_ref().is_some_and(|it| it.reason == Some(EndReason::Replaced));
            let is_successor = raised.kind.slot() == end.kind.slot() || was_replaced && !goes_on;
            reason == EndReason::HostRemoved && raised.host == end.host
                || raised.resource == end.resource && is_successor
        };
        let resolved: Vec<Episode> = open.extract_if(.., is_over).collect();
        if open.is_empty() {
            self.open.remove(host);
        }
        if !resolved.is_empty() {
            self.changed.insert(host.clone());
        }
        resolved
    }

    pub(super) fn rename_host(&mut self, host: &HostName, successor: &HostName) {
        if let Some(mut open) = self.open.remove(host) {
            open.iter_mut().for_each(|episode| episode.rename_host(successor));
            self.open.entry(successor.clone()).or_default().extend(open);
            self.changed.extend([host.clone(), successor.clone()]);
        }
    }
}
