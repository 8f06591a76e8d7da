//! Keeps the known silences, and says which alerts they cover and when they end. A *series* is a
//! silence that repeats, and each of its periods is an *occurrence*.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use resources_core::calendar::DAY_MS;
use resources_core::contract::{Alert, HostName, Silence, SilenceMessage};
use resources_model::zone::Zone;
use serde::{Deserialize, Serialize};

/// The most silences that are known at a time. Further ones are dropped.
pub(crate) const MAX_SILENCES: usize = 10_000;

/// How long an ended series stays known, so that a late message does not begin it again.
const SERIES_REMEMBERED_MS: u64 = Silence::MAX_LENGTH_MS;

/// How long past maintenance stays known, for a weekly summary.
const MAINTENANCE_REMEMBERED_MS: u64 = 8 * DAY_MS;

/// The known silences, by id.
#[derive(Debug, Default)]
pub(crate) struct Silences {
    known: BTreeMap<Box<str>, KnownSilence>,
    dropped: u64,
    /// The ids of the silences that changed since the state was stored.
    pub(crate) changed: BTreeSet<Box<str>>,
}

/// A silence. It is kept after its end for as long as a late message about it may arrive.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct KnownSilence {
    silence: SilenceMessage,
    /// When the silence is forgotten. That is not before the latest end that any message has named.
    forget_ms: u64,
    /// Whether the silence has ended for good. This stays true when our clock is set back.
    over: bool,
    /// The occurrences that ended up to this time have released their notifications.
    #[serde(default)]
    released_ms: u64,
    /// When the first occurrence after `released_ms` ends; 0 when there is none.
    #[serde(skip)]
    due_ms: u64,
    /// The new name of the silence's host. The web server copies the silence to that name, but it
    /// may be down.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    successor: Option<HostName>,
}

impl KnownSilence {
    /// Whether the silence applies to `alert`, under either name of a renamed host.
    pub(super) fn covers(&self, alert: &Alert) -> bool {
        let Self { silence, successor, .. } = self;
        let former =
            silence.former_host.as_ref().filter(|_| alert.since_ms <= silence.timestamp_ms);
        let is_renamed = [former, successor.as_ref()].contains(&Some(&alert.host));
        let host = if is_renamed { &silence.host } else { &alert.host };
        silence.covers(host, alert.resource.as_deref(), alert.kind)
    }

    /// Updates `due_ms` and `forget_ms` after the silence or `released_ms` has changed. Returns
    /// whether an occurrence is still to end.
    fn plan(&mut self) -> bool {
        let next = self.silence.occurrences::<Zone>(self.released_ms).next();
        self.due_ms = next.as_ref().map_or(0, |next| next.end);
        if let Some(until_ms) = self.silence.repeat.as_ref().and_then(|repeat| repeat.until_ms) {
            self.forget_ms = self.forget_ms.max(until_ms.saturating_add(SERIES_REMEMBERED_MS));
        }
        if self.silence.maintenance {
            let kept_ms = self.silence.until_ms.saturating_add(MAINTENANCE_REMEMBERED_MS);
            self.forget_ms = self.forget_ms.max(kept_ms);
        }
        next.is_some()
    }

    fn runs_at(&self, now_ms: u64) -> bool {
        self.silence.occurrences::<Zone>(now_ms).next().is_some_and(|next| next.start <= now_ms)
    }
}

impl Silences {
    /// Receives a silence, or a message that ends one early.
    pub(crate) fn receive(&mut self, silence: impl Into<SilenceMessage>, now_ms: u64) {
        let silence = silence.into();
        let id = silence.id.clone();
        if self.known.len() >= MAX_SILENCES && !self.known.contains_key(&id) {
            self.evict_ended();
        }
        if self.merge(silence, now_ms) {
            self.changed.insert(id);
        }
    }

    /// Forgets one silence that is over, if there is any.
    fn evict_ended(&mut self) {
        let evicted = self.known.extract_if(.., |_, known| known.over).next();
        self.changed.extend(evicted.map(|(id, _)| id));
    }

    /// Adds `silence`, and returns whether that may have changed anything. A known silence can only
    /// be shortened, and only by a message about the same host.
    fn merge(&mut self, silence: SilenceMessage, now_ms: u64) -> bool {
        let forget_ms = silence.until_ms;
        if let Some(known) = self.known.get_mut(&silence.id) {
            if known.silence.host != silence.host {
                return false;
            }
            known.forget_ms = known.forget_ms.max(forget_ms);
            known.silence.merge(&silence);
            known.plan();
            return true;
        }
        let mut new = KnownSilence {
            silence,
            forget_ms,
            over: false,
            released_ms: now_ms,
            due_ms: 0,
            successor: None,
        };
        new.over = !new.plan();
        if new.over && new.forget_ms <= now_ms {
            return false;
        }
        if self.known.len() >= MAX_SILENCES {
            self.dropped += u64::from(!new.over);
            return false;
        }
        self.known.insert(new.silence.id.clone(), new);
        true
    }

    /// Whether a silence covers `alert` now.
    pub(super) fn cover(&self, alert: &Alert, now_ms: u64) -> bool {
        self.known.values().any(|known| !known.over && known.covers(alert) && known.runs_at(now_ms))
    }

    /// Extends the silences of `host` to its new name.
    pub(super) fn rename_host(&mut self, host: &HostName, successor: &HostName) {
        for (id, known) in &mut self.known {
            if known.successor.as_ref().unwrap_or(&known.silence.host) == host {
                known.successor = Some(successor.clone());
                self.changed.insert(id.clone());
            }
        }
    }

    /// How much of `range` is covered by maintenance silences that apply to `alert`.
    pub(crate) fn maintenance_ms(&self, alert: &Alert, range: Range<u64>) -> u64 {
        let covers = |known: &&KnownSilence| known.silence.maintenance && known.covers(alert);
        let mut occurrences: Vec<Range<u64>> = Vec::new();
        for KnownSilence { silence, .. } in self.known.values().filter(covers) {
            let later = silence.occurrences::<Zone>(range.start);
            occurrences.extend(later.take_while(|occurrence| occurrence.start < range.end));
        }
        occurrences.sort_unstable_by_key(|occurrence| occurrence.start);
        let (mut total_ms, mut counted_until_ms) = (0, range.start);
        for occurrence in occurrences {
            let end_ms = occurrence.end.min(range.end);
            total_ms += end_ms.saturating_sub(occurrence.start.max(counted_until_ms));
            counted_until_ms = counted_until_ms.max(end_ms);
        }
        total_ms
    }

    /// Returns the silences with an occurrence that has ended by now, and forgets old silences.
    pub(super) fn end_due(&mut self, now_ms: u64) -> Vec<KnownSilence> {
        let mut ended = Vec::new();
        self.known.retain(|id, known| {
            // After our clock was set back, the next occurrence is an earlier one, so it is planned
            // anew.
            let ends = !known.over && !(known.released_ms..known.due_ms).contains(&now_ms);
            if ends {
                known.released_ms = now_ms;
                known.over = !known.plan();
                ended.push(known.clone());
            }
            let is_forgotten = known.over && known.forget_ms <= now_ms;
            if ends || is_forgotten {
                self.changed.insert(id.clone());
            }
            !is_forgotten
        });
        ended
    }

    /// When [`end_due`](Self::end_due) must next be called: when an occurrence ends, or a silence
    /// is to be forgotten.
    pub(crate) fn due_ms(&self) -> Option<u64> {
        let due_ms = |known: &KnownSilence| if known.over { known.forget_ms } else { known.due_ms };
        self.known.values().map(due_ms).min()
    }

    /// When a silence was last received, or an occurrence ended.
    pub(crate) fn last_change_ms(&self) -> u64 {
        self.known.values().map(|known| known.released_ms).max().unwrap_or(0)
    }

    pub(crate) fn get(&self, id: &str) -> Option<&KnownSilence> {
        self.known.get(id)
    }

    /// Adds a silence that was read from the database.
    pub(crate) fn restore(&mut self, mut known: KnownSilence) {
        known.plan();
        self.known.insert(known.silence.id.clone(), known);
    }

    /// How many silences were dropped since the last call, because there were too many.
    pub(crate) fn take_dropped(&mut self) -> u64 {
        std::mem::take(&mut self.dropped)
    }
}
