//! Incidents that stay open at a service because their alert ended without a recovery. They are
//! resolved when the problem is seen to be over under a later alert.

use std::collections::HashMap;

use resources_core::contract::{AlertKind, AlertMessage, EndReason, HostName};
use resources_model::alert_subject::hub_host;

use super::{Beginning, Context, Episode, NotifiedAlert, Occasion, Triage};

/// Most hosts with such incidents; those of further hosts are left to people.
const MAX_HOSTS: usize = 10_000;

/// Most such incidents of one host; the oldest is left to people.
const MAX_PER_HOST: usize = 64;

#[derive(Debug, Default)]
pub(in crate::notifications) struct Incidents {
    /// The keys of the receivers that keep incidents open.
    pub(in crate::notifications) receivers: Vec<Box<str>>,
    /// Each episode has the message that ended it.
    pub(in crate::notifications) open: HashMap<HostName, Vec<Episode>>,
}

impl Triage {
    /// Resolves the open incidents that `end` shows to be over, or notes that it leaves one open.
    pub(super) fn update_incidents(
        &mut self,
        episode: Option<&Episode>,
        end: &AlertMessage,
        context: &mut Context<'_>,
    ) {
        let Some(reason) = end.end_reason() else { return };
        if reason.resolves_incident() {
            self.resolve_incidents(&end.host, end, reason, context);
            // When only one host is left, its silence replaces the alert of the pipeline.
            if end.kind.slot() == AlertKind::Silent {
                self.resolve_incidents(&hub_host(), end, reason, context);
            }
            return;
        }
        let Incidents { receivers, open } = &mut self.incidents;
        // A problem that went on under this alert has now ended in the same way.
        for earlier in open.get_mut(&end.host).into_iter().flatten() {
            if let Some(cleared) = &mut earlier.cleared
                && cleared.reason == Some(EndReason::Replaced)
                && cleared.resource == end.resource
            {
                cleared.reason = Some(reason);
                self.changes.incidents.insert(end.host.clone());
            }
        }
        let has_incident = |episode: &&Episode| {
            receivers.iter().any(|key| matches!(episode.beginnings.of(key), Some(Beginning::In(_))))
        };
        if let Some(episode) = episode.filter(has_incident)
            && (open.len() < MAX_HOSTS || open.contains_key(&end.host))
        {
            let of_host = open.entry(end.host.clone()).or_default();
            if of_host.len() >= MAX_PER_HOST {
                of_host.remove(0);
            }
            of_host.push(Episode { cleared: Some(end.clone()), ..episode.clone() });
            self.changes.incidents.insert(end.host.clone());
        }
    }

    /// Resolves the incidents of `host` whose problem went on under the alert that `end` ends.
    fn resolve_incidents(
        &mut self,
        host: &HostName,
        end: &AlertMessage,
        reason: EndReason,
        context: &mut Context<'_>,
    ) {
        let Some(open) = self.incidents.open.get_mut(host) else { return };
        let goes_on = self.active.of_host(host).any(|it| it.raised.resource == end.resource);
        let is_over = |Episode { raised, cleared, .. }: &mut Episode| {
            let was_replaced =
                cleared.as_ref().is_some_and(|it| it.reason == Some(EndReason::Replaced));
            let is_successor = raised.kind.slot() == end.kind.slot() || was_replaced && !goes_on;
            reason == EndReason::HostRemoved && raised.host == end.host
                || raised.resource == end.resource && is_successor
        };
        for episode in open.extract_if(.., is_over) {
            let resolved = episode.end_at(end.timestamp_ms, reason);
            let ended = episode.ended(resolved, context.trace);
            context.notified.push(NotifiedAlert { occasion: Occasion::EndOfIncident, ..ended });
            self.changes.incidents.insert(host.clone());
        }
        if open.is_empty() {
            self.incidents.open.remove(host);
        }
    }
}
