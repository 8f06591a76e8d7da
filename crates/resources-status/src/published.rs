//! Remembers what the status page has already published, to keep ids and dates stable. It does no
//! I/O.
//!
//! Incidents are computed from uptime, which late results can correct. With this record, a
//! corrected incident keeps its id, a note keeps its time, and each entry of the Atom feed keeps its
//! dates until its text changes. The record holds fingerprints (hashes) instead of names.
//!
//! An incident is *withdrawn* if the operator has hidden it from the page in the settings.

use std::collections::BTreeMap;

use resources_model::fingerprint;
use resources_model::millis::SECOND_MS;
use serde::{Deserialize, Serialize};

use crate::defaults::{MAX_REMEMBERED_INCIDENTS, STATUS_OUTDATED_AFTER, STATUS_PAST_MS};
use crate::file::{Note, NoteTime};
use crate::incident::StatusIncident;

/// The record of published incidents and feed entries, which the web server stores between runs.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Published {
    /// The incidents in the order of their publication. An incident stays here even if late results
    /// show that there was no outage, because further results may bring it back, and it must then
    /// get the same id.
    incidents: Vec<PublishedIncident>,
    /// The dates of the feed's entries, by id.
    entries: BTreeMap<String, Dates>,
    /// The dates of the feed as a whole; `None` until it is first rendered.
    feed: Option<Dates>,
    /// The hold time of each check as an earlier version last knew it, by the fingerprint of its name.
    holds_ms: BTreeMap<u64, u64>,
    /// The moment that each time of a note stands for, if it was written without an offset.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    local_times_ms: BTreeMap<String, u64>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
struct PublishedIncident {
    id: String,
    /// The incident's start, as it was last shown.
    from_ms: u64,
    /// The earliest start and the latest end that the incident has ever had.
    covered_ms: (u64, u64),
    /// Whether the incident had no end when it was last shown.
    #[serde(default)]
    is_ongoing: bool,
    /// The fingerprints of the public names of the affected checks and hosts.
    about: Vec<u64>,
    /// When the incident was first seen to be withdrawn. Outages that begin later are not part of
    /// it.
    withdrawn_ms: Option<u64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Dates {
    pub(crate) published_ms: u64,
    pub(crate) updated_ms: u64,
    /// The fingerprint of the text.
    text: u64,
}

/// An entry of the feed that has no dates yet.
pub(crate) struct Draft<'a> {
    pub(crate) id: &'a str,
    pub(crate) text: String,
    /// When the entry's event began and last changed, which may be in the future.
    pub(crate) times_ms: (u64, u64),
}

impl PublishedIncident {
    fn overlaps(&self, incident: &StatusIncident) -> bool {
        let (from_ms, mut until_ms) = self.covered_ms;
        if self.is_ongoing {
            // Visitors may have seen the incident as ongoing until that rendering was outdated.
            until_ms += STATUS_OUTDATED_AFTER.as_secs() * SECOND_MS;
        }
        incident.from_ms <= until_ms.min(self.withdrawn_ms.unwrap_or(u64::MAX))
            && incident.until_ms.is_none_or(|end_ms| from_ms <= end_ms)
            && incident.about.iter().any(|name| self.about.contains(&fingerprint(name.as_bytes())))
    }
}

impl Published {
    /// A value that changes whenever this record needs to be stored again.
    pub fn revision(&self) -> Option<u64> {
        Some(self.local_times_ms.values().fold(self.feed?.text, |sum, ms| sum.wrapping_add(*ms)))
    }

    /// Records the times of `notes`. A new zone moves none that has passed, and none into the past.
    pub(crate) fn update_note_times(&mut self, notes: &[Note], now_ms: u64) {
        let times = notes.iter().flat_map(|note| [&note.at].into_iter().chain(&note.until));
        let local = times.filter_map(|NoteTime { ms, local }| {
            let text = local.clone()?;
            let kept_ms = self.local_times_ms.get(&text).filter(|old| *(*old).min(ms) <= now_ms);
            Some((text, *kept_ms.unwrap_or(ms)))
        });
        self.local_times_ms = local.collect();
    }

    pub(crate) fn note_time_ms(&self, NoteTime { ms, local }: &NoteTime) -> u64 {
        *local.as_ref().and_then(|text| self.local_times_ms.get(text)).unwrap_or(ms)
    }

    /// The hold time of `check` before the upgrade. It applies until a location reports the check.
    pub fn former_hold_ms(&self, check: &str) -> Option<u64> {
        self.holds_ms.get(&fingerprint(check.as_bytes())).copied()
    }

    /// Records which incidents are withdrawn now.
    pub(crate) fn update_withdrawals(&mut self, is_withdrawn: impl Fn(&str) -> bool, now_ms: u64) {
        for known in &mut self.incidents {
            known.withdrawn_ms =
                is_withdrawn(&known.id).then(|| known.withdrawn_ms.unwrap_or(now_ms));
        }
    }

    /// Whether `incident` was withdrawn before `time_ms`.
    pub(crate) fn was_withdrawn(&self, incident: &StatusIncident, time_ms: u64) -> bool {
        let is_earlier =
            |known: &&PublishedIncident| known.withdrawn_ms.is_some_and(|ms| ms < time_ms);
        self.incidents.iter().filter(is_earlier).any(|known| known.overlaps(incident))
    }

    /// Gives `incidents`, which are sorted newest first, the ids under which they were published.
    /// If late results have split a withdrawn incident, all its parts get its id, and so stay
    /// hidden.
    pub(crate) fn assign_ids(&self, incidents: &mut [StatusIncident]) {
        // First match incidents by their start time. If the start has moved, match them by overlap
        // instead.
        let mut found: Vec<Option<&PublishedIncident>> = vec![None; incidents.len()];
        let mut moved = Vec::new();
        for known in &self.incidents {
            match incidents.iter().position(|one| one.from_ms == known.from_ms) {
                Some(at) if found[at].is_none() => found[at] = Some(known),
                _ => moved.push(known),
            }
        }
        for known in moved {
            let mut oldest_first = incidents.iter().zip(&mut found).rev();
            if let Some((_, free)) =
                oldest_first.find(|(one, it)| it.is_none() && known.overlaps(one))
            {
                *free = Some(known);
            }
        }
        let withdrawn: Vec<&PublishedIncident> =
            self.incidents.iter().filter(|it| it.withdrawn_ms.is_some()).collect();
        for (incident, known) in incidents.iter_mut().zip(found) {
            let whole = || withdrawn.iter().copied().find(|known| known.overlaps(incident));
            if let Some(known) = known.or_else(whole) {
                let (from_ms, until_ms) = incident.covered_ms;
                incident.covered_ms =
                    (from_ms.min(known.covered_ms.0), until_ms.max(known.covered_ms.1));
                incident.id.clone_from(&known.id);
            } else {
                // This incident is new. Its id was derived from its start time, and an incident in
                // the record may have got the same id before its own start was corrected. Make the
                // id unique.
                while self.incidents.iter().any(|known| known.id == incident.id) {
                    incident.id += "-2";
                }
            }
        }
    }

    /// Records `incidents`, which are sorted newest first, and forgets old ones.
    pub(crate) fn remember(&mut self, incidents: &[StatusIncident], now_ms: u64) {
        for StatusIncident { id, from_ms, until_ms, covered_ms, about, .. } in
            incidents.iter().rev()
        {
            let about = about.iter().map(|name| fingerprint(name.as_bytes())).collect();
            let new = PublishedIncident {
                id: id.clone(),
                from_ms: *from_ms,
                covered_ms: *covered_ms,
                is_ongoing: until_ms.is_none(),
                about,
                withdrawn_ms: None,
            };
            match self.incidents.iter_mut().find(|known| known.id == *id) {
                Some(known) => {
                    *known = PublishedIncident { withdrawn_ms: known.withdrawn_ms, ..new }
                }
                None => self.incidents.push(new),
            }
        }
        // A withdrawn incident must also stay out of the monthly reports, which reach further back.
        self.incidents.retain(|known| {
            known.withdrawn_ms.is_some() || known.covered_ms.1 + STATUS_PAST_MS > now_ms
        });
        self.incidents.drain(..self.incidents.len().saturating_sub(MAX_REMEMBERED_INCIDENTS));
    }

    /// Returns the dates of each of the feed's `entries`, and when the feed last changed. `head` is
    /// the feed's text outside its entries.
    pub(crate) fn date(
        &mut self,
        head: &str,
        entries: &[Draft<'_>],
        now_ms: u64,
    ) -> (Vec<Dates>, u64) {
        let is_first = self.feed.is_none();
        let date = |entry: &Draft<'_>| {
            let (began_ms, changed_ms) = entry.times_ms;
            // A new or changed entry is normally dated now. But if the feed has no record yet, as
            // after an upgrade, past events get the time at which they happened, so that feed
            // readers do not show them as new.
            let updated_ms = if is_first { changed_ms.min(now_ms) } else { now_ms };
            Dates::of(&entry.text, self.entries.get(entry.id), (began_ms, updated_ms), now_ms)
        };
        let dates: Vec<Dates> = entries.iter().map(date).collect();
        let shown = |id: &str| entries.iter().any(|entry| entry.id == id);
        self.entries
            .retain(|id, _| shown(id) || self.incidents.iter().any(|known| known.id == *id));
        self.entries.extend(entries.iter().map(|entry| entry.id.to_owned()).zip(dates.clone()));
        let texts = entries.iter().flat_map(|entry| [entry.id, &entry.text]);
        let whole: String = texts.chain([head]).collect();
        let newest_ms = dates.iter().map(|it| it.updated_ms).max().filter(|_| is_first);
        let feed = Dates::of(&whole, self.feed.as_ref(), (0, newest_ms.unwrap_or(now_ms)), now_ms);
        self.feed = Some(feed);
        (dates, feed.updated_ms)
    }
}

impl Dates {
    /// Keeps the `known` dates while the text is unchanged. No date is after `now_ms`, even if the
    /// clock was set back.
    fn of(
        text: &str,
        known: Option<&Self>,
        (began_ms, changed_ms): (u64, u64),
        now_ms: u64,
    ) -> Self {
        let text = fingerprint(text.as_bytes());
        let same = known.filter(|known| known.text == text);
        Self {
            published_ms: known.map_or(began_ms, |known| known.published_ms).min(now_ms),
            updated_ms: same.map_or(changed_ms, |same| same.updated_ms).min(now_ms),
            text,
        }
    }
}

#[cfg(test)]
mod tests;
