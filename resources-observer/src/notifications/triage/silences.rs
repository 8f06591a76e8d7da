//! Says which alerts are silenced, and when the notifications that a silence held back are due.
//!
//! [`SilenceSet`], from `resources-model`, holds the silences. This module adds what only
//! notifications need: the end of each occurrence is reported once, and a silence follows its host
//! through a rename. A repeating silence is a *series*, and each period in which a silence is
//! active is an *occurrence*.

use std::collections::BTreeSet;
use std::ops::Range;

use resources_model::alert_subject::silenced_group;
use resources_model::calendar::DAY_MS;
use resources_model::checks::GROUP;
use resources_model::contract::{Alert, AlertMessage, HostName, Silence, SilenceMessage};
use resources_model::silences::{KnownSilence, Merged, SilenceSet};
use resources_model::zone::Zone;
use resources_store::ClockStep;
use serde::{Deserialize, Serialize};

/// How long an ended series stays known, so that a late message does not begin it again.
const SERIES_REMEMBERED_MS: u64 = Silence::MAX_LENGTH_MS;

/// How long past maintenance stays known, for a weekly summary.
const MAINTENANCE_REMEMBERED_MS: u64 = 8 * DAY_MS;

/// The known silences. Only [`end_due`](Self::end_due) moves a silence on to its next occurrence.
/// So the end of an occurrence is never skipped, and the notifications that it held back are always
/// released.
#[derive(Debug, Default)]
pub(crate) struct Silences {
    known: SilenceSet<State>,
    /// The ids of the silences that changed since the state was stored.
    pub(crate) changed: BTreeSet<Box<str>>,
}

/// The notifier's state for one silence, which is stored with it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct State {
    /// When the silence is forgotten. It is kept at least until the latest end time that any of its
    /// messages has named, as a late message about it may arrive until then.
    forget_ms: u64,
    /// Whether the silence was running when it arrived, and is no series. If our clock later shows
    /// an earlier time, as after a boot without a clock battery, it is still running.
    #[serde(default)]
    has_begun: bool,
    /// The new name of the silence's host, after a rename. The web server also copies the silence
    /// to that name, but the notifier cannot rely on that, as the web server may be down.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    successor: Option<HostName>,
}

impl Silences {
    /// Receives a silence, or a message that ends one early.
    pub(crate) fn receive(&mut self, message: impl Into<SilenceMessage>, now_ms: u64) {
        let message: SilenceMessage = message.into();
        match self.known.merge(&message) {
            Merged::New => self.add(message, now_ms),
            Merged::Known { silence, .. } => {
                let forget_ms = remembered_until_ms(silence.message()).max(message.until_ms);
                silence.state.forget_ms = silence.state.forget_ms.max(forget_ms);
                self.changed.insert(message.id.clone());
            }
            Merged::OtherHost => {}
        }
    }

    fn add(&mut self, message: SilenceMessage, now_ms: u64) {
        self.changed.extend(self.known.evict_if_full(|known| known.is_over));
        let (id, forget_ms) = (message.id.clone(), remembered_until_ms(&message));
        let state = State {
            forget_ms,
            has_begun: message.repeat.is_none() && message.from_ms <= now_ms,
            successor: None,
        };
        let mut new = KnownSilence::new(message, state, now_ms);
        new.is_over = new.occurrence().is_none();
        if !is_forgotten(&new, now_ms) && self.known.insert(new) {
            self.changed.insert(id);
        }
    }

    /// Whether a silence or a maintenance window covers `alert` now, and mutes its notifications.
    pub(super) fn cover(&self, alert: &AlertMessage, now_ms: u64) -> bool {
        self.known.iter().any(|known| {
            let earliest_ms = if known.state.has_begun { known.message().from_ms } else { 0 };
            (applies_to(known, alert) || self.awaits_copy(known.message(), alert))
                && known.running_at(now_ms.max(earliest_ms)).is_some()
        })
    }

    /// Whether `silence` is that of the group of the alert's check, and has no copy for it yet. A new
    /// check can fail before the web server has made that copy.
    fn awaits_copy(&self, silence: &SilenceMessage, alert: &AlertMessage) -> bool {
        let group = alert.labels.as_deref().and_then(|labels| labels.get(GROUP));
        let is_copy = |it: &KnownSilence<State>| {
            it.message().copy_of.as_ref() == Some(&silence.id) && applies_to(it, alert)
        };
        group.is_some()
            && silenced_group(&silence.host, silence.resource.as_deref()) == group
            && alert.host == silence.host
            && !self.known.iter().any(is_copy)
    }

    /// See [`SilenceSet::shift`].
    pub(crate) fn shift(&mut self, step: &ClockStep, now_ms: u64) {
        for moved in self.known.shift(step.by_ms, &step.before, now_ms) {
            self.receive(moved, now_ms);
        }
    }

    /// Extends the silences of `host` to its new name.
    pub(super) fn rename_host(&mut self, host: &HostName, successor: &HostName) {
        for known in self.known.iter_mut() {
            if known.state.successor.as_ref().unwrap_or(&known.message().host) == host {
                known.state.successor = Some(successor.clone());
                self.changed.insert(known.message().id.clone());
            }
        }
    }

    /// How much of `range` is covered by maintenance silences that apply to `alert`.
    pub(crate) fn maintenance_ms(&self, alert: &Alert, range: Range<u64>) -> u64 {
        let maintenance = self.known.iter().filter(|known| known.message().maintenance);
        let mut occurrences: Vec<Range<u64>> = Vec::new();
        for known in maintenance.filter(|known| applies_to(known, alert)) {
            let later = known.message().occurrences::<Zone>(range.start);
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
    pub(super) fn end_due(&mut self, now_ms: u64) -> Vec<KnownSilence<State>> {
        let mut ended = Vec::new();
        self.known.retain(|known| {
            // A message that ends a silence early may have left it without an occurrence.
            let ends =
                !known.is_over && (known.occurrence().is_none() || known.is_outdated(now_ms));
            if ends {
                known.advance(now_ms);
                known.is_over = known.occurrence().is_none();
                ended.push(known.clone());
            }
            let is_forgotten = is_forgotten(known, now_ms);
            if ends || is_forgotten {
                self.changed.insert(known.message().id.clone());
            }
            !is_forgotten
        });
        ended
    }

    /// When [`end_due`](Self::end_due) must next be called: when an occurrence ends, or a silence
    /// is to be forgotten.
    pub(crate) fn due_ms(&self) -> Option<u64> {
        let due_ms = |known: &KnownSilence<State>| match known.is_over {
            true => known.state.forget_ms,
            false => known.occurrence().map_or(0, |occurrence| occurrence.end),
        };
        self.known.iter().map(due_ms).min()
    }

    /// When a silence was last received, or an occurrence ended.
    pub(crate) fn last_change_ms(&self) -> u64 {
        self.known.iter().map(KnownSilence::as_of_ms).max().unwrap_or(0)
    }

    pub(crate) fn get(&self, id: &str) -> Option<&KnownSilence<State>> {
        self.known.get(id)
    }

    /// Adds a silence that was read from the database.
    pub(crate) fn restore(&mut self, mut known: KnownSilence<State>) {
        // An older version of the observer may have stored an earlier `forget_ms`.
        known.state.forget_ms = known.state.forget_ms.max(remembered_until_ms(known.message()));
        self.known.restore(known);
    }

    /// How many silences were dropped since the last call, because there were too many.
    pub(crate) fn take_dropped(&mut self) -> u64 {
        self.known.take_dropped()
    }
}

/// Whether a silence applies to `alert`, under either name of a renamed host.
fn applies_to(known: &KnownSilence<State>, alert: &Alert) -> bool {
    let silence = known.message();
    let former = silence.former_host.as_ref().filter(|_| alert.since_ms <= silence.timestamp_ms);
    let is_renamed = [former, known.state.successor.as_ref()].contains(&Some(&alert.host));
    let host = if is_renamed { &silence.host } else { &alert.host };
    silence.covers(host, alert.resource.as_deref(), alert.kind)
}

/// Whether a silence may have held back `alert`. A check may have left a silenced group since.
pub(super) fn may_have_held(known: &KnownSilence<State>, alert: &Alert) -> bool {
    let Silence { host, resource, .. } = &known.message().silence;
    applies_to(known, alert)
        || (alert.host == *host && silenced_group(host, resource.as_deref()).is_some())
}

/// Until when a silence must stay known, even if it ends earlier.
fn remembered_until_ms(silence: &SilenceMessage) -> u64 {
    let kept_ms = if silence.maintenance { MAINTENANCE_REMEMBERED_MS } else { 0 };
    let series_end_ms = silence.repeat.as_ref().and_then(|repeat| repeat.until_ms);
    let series_ms = series_end_ms.map_or(0, |end_ms| end_ms.saturating_add(SERIES_REMEMBERED_MS));
    silence.until_ms.saturating_add(kept_ms).max(series_ms)
}

fn is_forgotten(known: &KnownSilence<State>, now_ms: u64) -> bool {
    known.is_over && known.state.forget_ms <= now_ms
}
