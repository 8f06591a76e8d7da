//! Tracks which silences exist and when they run, from the messages in the alert stream.
//!
//! The stream may deliver the message that begins a silence twice, or after the one that ends it.
//! [`SilenceSet`] merges them, so that the observer and the web server know the same silences. It
//! does no I/O and reads no clock. Its callers decide for how long an ended silence is remembered.
//!
//! A *series* is a silence that repeats, and each of its periods is an *occurrence*. Any other
//! silence has one occurrence.

use std::collections::{BTreeMap, HashMap};
use std::ops::{Range, RangeInclusive};

use serde::{Deserialize, Serialize};

use crate::contract::{HostName, Silence, SilenceMessage};
use crate::zone::Zone;

/// The maximum number of known silences. Further ones are dropped and counted.
pub const MAX_SILENCES: usize = 10_000;

/// A silence with its current occurrence. `T` is the caller's own state for it. The observer stores
/// this type as JSON.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct KnownSilence<T = ()> {
    #[serde(rename = "silence")]
    message: SilenceMessage,
    /// The time to which the silence was last [advanced](Self::advance).
    #[serde(default, rename = "released_ms")]
    as_of_ms: u64,
    /// The first occurrence that ends after `as_of_ms`. It is cached because finding it needs the
    /// calendar.
    #[serde(skip)]
    occurrence: Option<Range<u64>>,
    /// Whether the silence has ended for good. It then has no occurrence, even if the clock is set
    /// back.
    #[serde(rename = "over")]
    pub is_over: bool,
    /// The caller's own state.
    #[serde(flatten)]
    pub state: T,
}

impl<T> KnownSilence<T> {
    /// The silence of `message`, as of `now_ms`.
    pub fn new(message: SilenceMessage, state: T, now_ms: u64) -> Self {
        let occurrence = message.occurrences::<Zone>(now_ms).next();
        Self { message, as_of_ms: now_ms, occurrence, is_over: false, state }
    }

    /// All messages about the silence, merged.
    pub const fn message(&self) -> &SilenceMessage {
        &self.message
    }

    /// The time at which the silence was created or last [advanced](Self::advance).
    pub const fn as_of_ms(&self) -> u64 {
        self.as_of_ms
    }

    /// The running or next occurrence at [`as_of_ms`](Self::as_of_ms); `None` if all have ended.
    pub fn occurrence(&self) -> Option<Range<u64>> {
        self.occurrence.clone().filter(|_| !self.is_over)
    }

    /// Whether the cached [`occurrence`](Self::occurrence) may be wrong at `now_ms`, because it has
    /// ended or the clock was set back.
    pub fn is_outdated(&self, now_ms: u64) -> bool {
        now_ms < self.as_of_ms || self.occurrence().is_some_and(|current| current.end <= now_ms)
    }

    /// Finds the running or next occurrence at `now_ms`, which may also be an earlier time.
    pub fn advance(&mut self, now_ms: u64) {
        self.as_of_ms = now_ms;
        self.occurrence = self.message.occurrences::<Zone>(now_ms).next();
    }

    /// The occurrence that is running at `now_ms`, if there is one.
    pub fn running_at(&self, now_ms: u64) -> Option<Range<u64>> {
        let occurrence = match self.is_outdated(now_ms) {
            true => self.message.occurrences::<Zone>(now_ms).next(),
            false => self.occurrence(),
        };
        occurrence.filter(|occurrence| !self.is_over && occurrence.start <= now_ms)
    }
}

/// The silences that run, will run, or have ended recently.
#[derive(Debug)]
pub struct SilenceSet<T = ()> {
    by_id: BTreeMap<Box<str>, KnownSilence<T>>,
    /// The ids of the silences of each host that has any, in the order of their arrival.
    ids_by_host: HashMap<HostName, Vec<Box<str>>>,
    dropped: u64,
}

/// The meaning of a message about a silence.
#[derive(Debug)]
pub enum Merged<'a, T> {
    /// The silence is new, and may be [inserted](SilenceSet::insert).
    New,
    /// The message was merged into a known silence.
    Known {
        /// The silence after the merge.
        silence: &'a mut KnownSilence<T>,
        /// Whether the message has changed it, usually to end earlier.
        has_changed: bool,
    },
    /// The message was ignored, because its id belongs to a silence of another host.
    OtherHost,
}

impl<T> Default for SilenceSet<T> {
    fn default() -> Self {
        Self { by_id: BTreeMap::new(), ids_by_host: HashMap::new(), dropped: 0 }
    }
}

impl<T> SilenceSet<T> {
    /// Merges `message` into the silence with the same id, so that the earliest end wins.
    pub fn merge(&mut self, message: &SilenceMessage) -> Merged<'_, T> {
        let Some(silence) = self.by_id.get_mut(&message.id) else { return Merged::New };
        if silence.message.host != message.host {
            return Merged::OtherHost;
        }
        let has_changed = silence.message.merge(message);
        silence.advance(silence.as_of_ms);
        Merged::Known { silence, has_changed }
    }

    /// If the set is full, removes the first silence for which `is_over` holds, and returns its id.
    pub fn evict_if_full(
        &mut self,
        is_over: impl Fn(&KnownSilence<T>) -> bool,
    ) -> Option<Box<str>> {
        if !self.is_full() {
            return None;
        }
        let id = self.iter().find(|silence| is_over(silence))?.message.id.clone();
        self.retain(|silence| silence.message.id != id);
        Some(id)
    }

    /// Adds a new silence. Returns `false` if the set is full.
    pub fn insert(&mut self, silence: KnownSilence<T>) -> bool {
        if self.is_full() {
            // Don't count a silence that has already ended, because dropping it has no effect.
            self.dropped += u64::from(silence.occurrence().is_some());
            return false;
        }
        self.put(silence);
        true
    }

    /// Adds a silence that was deserialised, and so lacks its occurrence.
    pub fn restore(&mut self, mut silence: KnownSilence<T>) {
        silence.advance(silence.as_of_ms);
        self.put(silence);
    }

    fn put(&mut self, silence: KnownSilence<T>) {
        let (id, host) = (silence.message.id.clone(), silence.message.host.clone());
        if self.by_id.insert(id.clone(), silence).is_none() {
            self.ids_by_host.entry(host).or_default().push(id);
        }
    }

    /// Forgets the silences for which `keep` returns `false`. It is called in the order of ids.
    pub fn retain(&mut self, mut keep: impl FnMut(&mut KnownSilence<T>) -> bool) {
        for (id, forgotten) in self.by_id.extract_if(.., |_, silence| !keep(silence)) {
            let host = &forgotten.message.host;
            if let Some(ids) = self.ids_by_host.get_mut(host) {
                ids.retain(|other| *other != id);
                if ids.is_empty() {
                    self.ids_by_host.remove(host);
                }
            }
        }
    }

    /// Moves silences along with a clock that was set by `by_ms`, so that they keep their length.
    /// `before` are the times that this clock has shown since the process started. Only silences
    /// that were made and begun in that time were timed by that clock. Returns the moved ones.
    ///
    /// A silence stays in place once it has ended and was [advanced](KnownSilence::advance). Until
    /// then it moves, as a clock that is set back would otherwise prolong it.
    pub fn shift(
        &mut self,
        by_ms: i64,
        before: &RangeInclusive<u64>,
        now_ms: u64,
    ) -> Vec<SilenceMessage> {
        let is_moved = |known: &&mut KnownSilence<T>| {
            let message = &known.message;
            message.repeat.is_none()
                && !known.is_over
                && before.contains(&message.timestamp_ms)
                && message.from_ms <= message.timestamp_ms
                && (*before.end() < message.until_ms || known.occurrence.is_some())
        };
        let shift = |known: &mut KnownSilence<T>| {
            let Silence { from_ms, until_ms, timestamp_ms, .. } = &mut known.message.silence;
            for time_ms in [from_ms, until_ms, timestamp_ms] {
                *time_ms = time_ms.saturating_add_signed(by_ms);
            }
            known.advance(now_ms);
            known.message.clone()
        };
        self.iter_mut().filter(is_moved).map(shift).collect()
    }

    /// The silence `id`.
    pub fn get(&self, id: &str) -> Option<&KnownSilence<T>> {
        self.by_id.get(id)
    }

    /// All silences, in the order of their ids.
    pub fn iter(&self) -> impl Iterator<Item = &KnownSilence<T>> {
        self.by_id.values()
    }

    /// All silences, for modification.
    pub fn iter_mut(&mut self) -> impl Iterator<Item = &mut KnownSilence<T>> {
        self.by_id.values_mut()
    }

    /// The silences of one host.
    pub fn of_host(&self, host: &HostName) -> impl Iterator<Item = &KnownSilence<T>> + use<'_, T> {
        self.ids_by_host.get(host).into_iter().flatten().filter_map(|id| self.by_id.get(id))
    }

    /// How many silences were dropped since the last call, because there were too many.
    pub fn take_dropped(&mut self) -> u64 {
        std::mem::take(&mut self.dropped)
    }

    fn is_full(&self) -> bool {
        self.by_id.len() >= MAX_SILENCES
    }
}

#[cfg(test)]
mod tests;
