//! Decides which messages the server must publish to the stream of alerts. There are two reasons:
//!
//! - A host was removed or renamed. Its silences then end or move to the new name, as they would
//!   otherwise apply to a name that no host has. Removals and silences travel in different streams,
//!   so either may be read first, and the host's silences are examined again after each.
//! - The broker lost the stream. Silences and acknowledgements are then published again, because
//!   the observer may not have read them yet.

use std::collections::{BTreeSet, HashMap};

use resources_core::bus::{Message, fingerprint};
use resources_model::contract::{
    Acknowledgement, HostName, Kind, RoutingKey, SilenceMessage, TraceParent,
};
use resources_model::silences::KnownSilence;
use serde::Serialize;

use super::active::Active;
use super::silences::Silences;
use crate::protocol::{Acknowledged, AlertEntry};

/// The maximum number of remembered removals. The oldest is evicted.
const MAX_REMOVALS: usize = 10_000;

/// The removals and the lost stream for which messages may have to be published.
#[derive(Debug, Default)]
pub(super) struct Outgoing {
    /// For each removed or renamed host: its new name (its *successor*) if it was renamed, and the
    /// time of its last removal or rename.
    removals: HashMap<HostName, (Option<HostName>, u64)>,
    /// The removed hosts whose silences have not been examined yet.
    unchecked: BTreeSet<HostName>,
    /// Whether the broker lost the stream, and nothing has been published again yet.
    pub(super) has_lost_stream: bool,
}

impl Outgoing {
    pub(super) fn record_removal(
        &mut self,
        host: HostName,
        successor: Option<HostName>,
        until_ms: u64,
    ) {
        if self.removals.get(&host).is_some_and(|(_, known_ms)| *known_ms >= until_ms) {
            return;
        }
        self.unchecked.insert(host.clone());
        self.removals.insert(host, (successor, until_ms));
        if self.removals.len() > MAX_REMOVALS {
            let oldest = self.removals.iter().min_by_key(|(_, (_, until_ms))| *until_ms);
            if let Some(oldest) = oldest.map(|(host, _)| host.clone()) {
                self.removals.remove(&oldest);
            }
        }
    }

    /// If `host` was removed or renamed, marks its silences to be examined again.
    pub(super) fn silences_changed(&mut self, host: &HostName) {
        if self.removals.contains_key(host) {
            self.unchecked.insert(host.clone());
        }
    }

    /// Follows the renames of `host` in the order of time. Returns `None` if they end in a removal.
    pub(super) fn successor_of<'a>(&'a self, mut host: &'a HostName) -> Option<&'a HostName> {
        let mut since_ms = 0;
        while let Some((next, at_ms)) =
            self.removals.get(host).filter(|(_, at_ms)| *at_ms > since_ms)
        {
            (host, since_ms) = (next.as_ref()?, *at_ms);
        }
        Some(host)
    }

    pub(super) fn may_have_messages(&self) -> bool {
        self.has_lost_stream || !self.unchecked.is_empty()
    }

    /// The messages to publish, in order.
    pub(super) fn take_messages(&mut self, active: &Active, known: &Silences) -> Vec<Message> {
        let (mut silences, mut acknowledgements) = (Vec::new(), Vec::new());
        if std::mem::take(&mut self.has_lost_stream) {
            silences = known.messages();
            acknowledgements.extend(active.entries().filter_map(acknowledgement_of));
        }
        for host in std::mem::take(&mut self.unchecked) {
            silences.extend(self.changes_after_removal(&host, known));
        }
        let silences =
            silences.iter().map(|it| message(&it.host, Kind::Silence, it, it.timestamp_ms));
        let acknowledgements = acknowledgements
            .iter()
            .map(|it| message(&it.host, Kind::Acknowledgement, it, it.timestamp_ms));
        silences.chain(acknowledgements).flatten().collect()
    }

    /// Returns the messages that end each silence from before the removal of `host`. After a rename
    /// they also copy each silence to the new name.
    fn changes_after_removal(&self, host: &HostName, known: &Silences) -> Vec<SilenceMessage> {
        let Some((successor, until_ms)) = self.removals.get(host) else { return Vec::new() };
        let is_orphan = |silence: &&SilenceMessage| {
            silence.timestamp_ms < *until_ms
                && silence.end_ms().is_none_or(|end_ms| end_ms > *until_ms)
        };
        let mut changes = Vec::new();
        for silence in known.open_of(host).map(KnownSilence::message).filter(is_orphan) {
            // Publish the copy before ending the original. If the server crashes in between, the
            // next start still finds the original silence, and repeats both steps.
            changes.extend(successor.clone().map(|name| copy_for(name, silence, *until_ms)));
            changes.push_mut(silence.clone()).end_at(*until_ms);
        }
        changes
    }
}

fn acknowledgement_of(entry: &AlertEntry) -> Option<Acknowledgement> {
    let Acknowledged { by, at_ms, note } = entry.acknowledged.clone()?;
    Some(Acknowledgement {
        id: entry.id.clone(),
        host: entry.host.clone(),
        by,
        note,
        timestamp_ms: at_ms,
    })
}

/// Copies a silence to a host's new name. Every server and release must derive the same id, so that
/// their copies count as one.
fn copy_for(successor: HostName, silence: &SilenceMessage, renamed_ms: u64) -> SilenceMessage {
    let parts =
        [silence.id.as_bytes(), b"\0", successor.as_str().as_bytes(), &renamed_ms.to_be_bytes()];
    let mut copy = silence.clone();
    copy.silence.id = format!("{:016x}", fingerprint(parts.into_iter().flatten())).into();
    copy.former_host = Some(std::mem::replace(&mut copy.silence.host, successor));
    // Date the copy at the rename, so that an earlier removal of the new name does not end it.
    copy.silence.timestamp_ms = renamed_ms;
    copy
}

fn message(
    host: &HostName,
    kind: Kind,
    body: &impl Serialize,
    timestamp_ms: u64,
) -> Option<Message> {
    let topic = RoutingKey::new(host.clone(), kind).into();
    Message::json(topic, body, timestamp_ms, TraceParent::begin()).ok()
}
