//! The messages that the board has for other readers of the stream.
//!
//! The silences of a removed host end, and those of a renamed host go to its successor. Without this a
//! silence would hold for a name that no machine has. Removals and silences travel in two streams, so either may be read first.

use std::collections::{BTreeSet, HashMap};

use resources_core::bus::{Message, fingerprint};
use resources_core::contract::{
    Acknowledgement, HostName, Kind, RoutingKey, SilenceMessage, TraceParent,
};
use serde::Serialize;

use super::Board;
use crate::protocol::{Acknowledged, AlertEntry};

/// Most removals that are known; the oldest makes room.
const MAX_REMOVALS: usize = 10_000;

#[derive(Debug, Default)]
pub(super) struct Removals {
    /// The successor of each host, and the time of its last removal.
    of_host: HashMap<HostName, (Option<HostName>, u64)>,
    /// Removed hosts whose silences have not been looked at.
    unchecked: BTreeSet<HostName>,
}

impl Removals {
    pub(super) fn silences_changed(&mut self, host: &HostName) {
        if self.of_host.contains_key(host) {
            self.unchecked.insert(host.clone());
        }
    }
}

impl Board {
    /// Notes that `host` was removed at `until_ms`, or renamed.
    pub(crate) fn note_removal(
        &mut self,
        host: HostName,
        successor: Option<HostName>,
        until_ms: u64,
    ) {
        let Removals { of_host, unchecked } = &mut self.removals;
        if of_host.get(&host).is_some_and(|(_, known_ms)| *known_ms >= until_ms) {
            return;
        }
        unchecked.insert(host.clone());
        of_host.insert(host, (successor, until_ms));
        if of_host.len() > MAX_REMOVALS {
            let oldest = of_host.iter().min_by_key(|(_, (_, until_ms))| *until_ms);
            oldest.map(|(host, _)| host.clone()).and_then(|host| of_host.remove(&host));
        }
    }

    /// The name of `host` after all renames; `None` if it was removed.
    pub(crate) fn successor_of<'a>(&'a self, mut host: &'a HostName) -> Option<&'a HostName> {
        let mut since_ms = 0;
        while let Some((next, at_ms)) =
            self.removals.of_host.get(host).filter(|(_, at_ms)| *at_ms > since_ms)
        {
            (host, since_ms) = (next.as_ref()?, *at_ms);
        }
        Some(host)
    }

    /// Whether [`take_messages`](Self::take_messages) may find any. While the past is read, the end of
    /// a silence may be yet to come.
    pub(crate) fn may_have_messages(&self) -> bool {
        !self.is_catching_up && (self.has_lost_stream || !self.removals.unchecked.is_empty())
    }

    /// The messages to publish, in their order.
    pub(crate) fn take_messages(&mut self) -> Vec<Message> {
        let (mut silences, mut acknowledgements) = (Vec::new(), Vec::new());
        // The observer may not have read them before they were lost.
        if std::mem::take(&mut self.has_lost_stream) {
            silences = self.silences.messages();
            acknowledgements
                .extend(self.active.values().filter_map(|it| acknowledgement_of(&it.entry)));
        }
        for host in std::mem::take(&mut self.removals.unchecked) {
            silences.extend(self.changes_after_removal(&host));
        }
        let silences =
            silences.iter().map(|it| message(&it.host, Kind::Silence, it, it.timestamp_ms));
        let acknowledgements = acknowledgements
            .iter()
            .map(|it| message(&it.host, Kind::Acknowledgement, it, it.timestamp_ms));
        silences.chain(acknowledgements).flatten().collect()
    }

    /// Ends each silence from before the removal of `host`, and copies it to the successor.
    fn changes_after_removal(&self, host: &HostName) -> Vec<SilenceMessage> {
        let Some((successor, until_ms)) = self.removals.of_host.get(host) else {
            return Vec::new();
        };
        let is_orphan = |one: &&SilenceMessage| {
            one.timestamp_ms < *until_ms && one.end_ms().is_none_or(|end_ms| end_ms > *until_ms)
        };
        let mut changes = Vec::new();
        for silence in self.silences.open_of(host).map(|one| &one.message).filter(is_orphan) {
            // The copy first: after a crash in between, the next start finds the old one again.
            changes.extend(successor.clone().map(|it| copy_for(it, silence, *until_ms)));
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

fn copy_for(successor: HostName, silence: &SilenceMessage, renamed_ms: u64) -> SilenceMessage {
    let parts =
        [silence.id.as_bytes(), b"\0", successor.as_str().as_bytes(), &renamed_ms.to_be_bytes()];
    let mut copy = silence.clone();
    copy.silence.id = format!("{:016x}", fingerprint(parts.into_iter().flatten())).into();
    copy.former_host = Some(std::mem::replace(&mut copy.silence.host, successor));
    // An earlier removal of the new name does not concern the copy.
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
