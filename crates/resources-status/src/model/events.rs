//! Derives the incidents, announcements and maintenance that the status page shows.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use super::{MaintenanceWindow, Observed};
use crate::defaults::{MAX_OLDER_INCIDENTS, MAX_STATUS_EVENTS, STATUS_PAST_MS};
use crate::file::{Note, StatusFile};
use crate::incident::{StatusIncident, StatusNote};
use crate::published::Published;

/// Outages are one incident if they overlap and also begin within this time of each other. If
/// overlapping were enough, one long outage would absorb all outages that begin during it, and the
/// feed would announce none of them.
const TOGETHER_MS: u64 = 5 * 60_000;

/// Ongoing or planned maintenance.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct StatusMaintenance {
    /// The id of the maintenance. It stays the same when planned maintenance begins.
    pub(crate) id: String,
    /// When the maintenance begins.
    pub(crate) from_ms: u64,
    /// When the maintenance ends.
    pub(crate) until_ms: u64,
    /// The notice for visitors, which was entered with the maintenance silence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) notice: Option<String>,
    /// The names of the entries that the maintenance covers.
    pub(crate) about: Vec<String>,
}

/// Returns the recent incidents with their notes, the older ones, and the announcements, which are
/// the notes outside any incident. A withdrawn incident is left out, along with its notes.
pub(super) fn incidents<'a>(
    entries: impl Iterator<Item = (&'a str, &'a Observed)>,
    file: &StatusFile,
    published: &mut Published,
    now_ms: u64,
) -> (Vec<StatusIncident>, Vec<StatusIncident>, Vec<StatusNote>) {
    let is_withdrawn = |id: &str| file.withdrawn.iter().any(|withdrawn| withdrawn == id);
    published.update_withdrawals(is_withdrawn, now_ms);
    let mut incidents = join_outages(entries, published, now_ms);
    published.assign_ids(&mut incidents);
    let mut announcements = Vec::new();
    published.update_note_times(&file.notes, now_ms);
    for (note, id) in newest_first(&file.notes, published) {
        let named =
            incidents.iter().position(|incident| Some(&incident.id) == id && !note.is_pinned);
        match named.or_else(|| incidents.iter().position(|it| it.covers_note(&note))) {
            Some(at) => incidents[at].notes.push(note),
            None => announcements.push(note),
        }
    }
    let withdrawn: Vec<_> = incidents.extract_if(.., |one| is_withdrawn(&one.id)).collect();
    let mut older = keep_recent(&mut incidents, now_ms, |incident| incident.until_ms);
    older.sort_by_key(|incident| Reverse(incident.length_ms()));
    older.truncate(MAX_OLDER_INCIDENTS);
    published.remember(&withdrawn, now_ms);
    published.remember(&incidents, now_ms);
    keep_recent(&mut announcements, now_ms, |note| {
        (!note.is_current(now_ms)).then(|| note.until_ms.unwrap_or(note.at_ms))
    });
    (incidents, older, announcements)
}

/// Keeps all ongoing events, and the first `MAX_STATUS_EVENTS` of those that ended recently.
/// Returns the others.
fn keep_recent<T>(events: &mut Vec<T>, now_ms: u64, end: impl Fn(&T) -> Option<u64>) -> Vec<T> {
    let mut ended = 0;
    let others = events.extract_if(.., |event| {
        !end(event).is_none_or(|end_ms| {
            let is_recent = end_ms + STATUS_PAST_MS > now_ms;
            ended += usize::from(is_recent);
            is_recent && ended <= MAX_STATUS_EVENTS
        })
    });
    others.collect()
}

/// Groups the outages of all entries into incidents, and returns the newest first.
fn join_outages<'a>(
    entries: impl Iterator<Item = (&'a str, &'a Observed)>,
    published: &Published,
    now_ms: u64,
) -> Vec<StatusIncident> {
    let mut outages = Vec::new();
    for (name, observed) in entries {
        outages
            .extend(observed.outages.iter().map(|&(from_ms, until_ms)| (from_ms, until_ms, name)));
    }
    outages.sort_by_key(|(from_ms, ..)| *from_ms);
    let mut incidents: Vec<StatusIncident> = Vec::new();
    for (from_ms, until_ms, name) in outages {
        let is_together = |last: &&mut StatusIncident| {
            from_ms <= last.from_ms + TOGETHER_MS
                && last.until_ms.is_none_or(|end| from_ms <= end)
                && !published.was_withdrawn(last, from_ms)
        };
        let covered_ms = (from_ms, until_ms.unwrap_or(now_ms).max(from_ms));
        if let Some(last) = incidents.last_mut().filter(is_together) {
            last.covered_ms.1 = last.covered_ms.1.max(covered_ms.1);
            last.until_ms = last.until_ms.zip(until_ms).map(|(one, other)| one.max(other));
            if !last.about.iter().any(|known| known == name) {
                last.about.push(name.to_owned());
            }
        } else {
            let (id, about) = (format!("incident-{from_ms}"), vec![name.to_owned()]);
            incidents.push(StatusIncident {
                id,
                from_ms,
                until_ms,
                about,
                notes: Vec::new(),
                covered_ms,
            });
        }
    }
    incidents.reverse();
    incidents
}

/// The public form of each note, with the id of the incident that it names.
fn newest_first<'a>(
    notes: &'a [Note],
    published: &Published,
) -> Vec<(StatusNote, Option<&'a String>)> {
    let mut ids = Ids::default();
    let mut public = |note: &Note| StatusNote {
        id: ids.next("note", published.note_time_ms(&note.at)),
        at_ms: published.note_time_ms(&note.at),
        until_ms: note.until.as_ref().map(|until| published.note_time_ms(until)),
        is_pinned: note.is_pinned,
        text: note.text.clone(),
        about: note.about.clone(),
    };
    let mut notes: Vec<_> = notes.iter().map(|it| (public(it), it.incident.as_ref())).collect();
    notes.sort_by_key(|(note, _)| note.at_ms);
    notes.reverse();
    notes
}

/// Windows of maintenance count as one if their times are closer than this.
const SAME_TIME_MS: u64 = 10_000;

/// Returns the current and planned maintenance, with one item for all entries that share a window.
/// For maintenance that repeats, only the current or the next occurrence is shown.
/// The status page announces each maintenance window with its public notice.
pub(super) fn maintenance<'a>(
    entries: impl Iterator<Item = (&'a str, &'a Observed)>,
    now_ms: u64,
) -> Vec<StatusMaintenance> {
    let mut all = Vec::new();
    for (position, (name, observed)) in entries.enumerate() {
        let open = observed.maintenance.iter().filter(|window| window.until_ms > now_ms);
        all.extend(open.map(|window| (window, (position, name))));
    }
    all.sort_unstable();
    // The silences of one action begin moments apart, and a check may join a running one.
    let is_same = |one: &MaintenanceWindow, other: &MaintenanceWindow| {
        one.notice == other.notice
            && one.until_ms.abs_diff(other.until_ms) < SAME_TIME_MS
            && one.from_ms.max(now_ms).abs_diff(other.from_ms.max(now_ms)) < SAME_TIME_MS
    };
    let mut windows = Vec::<(&MaintenanceWindow, BTreeSet<(usize, &str)>)>::new();
    for (window, entry) in all {
        match windows.iter_mut().rfind(|(known, _)| is_same(known, window)) {
            Some((_, about)) => about.extend([entry]),
            None => windows.push((window, [entry].into())),
        }
    }
    let windows =
        windows.into_iter().map(|(it, about)| (it, about.iter().map(|it| it.1).collect()));
    let (mut ids, mut seen) = (Ids::default(), BTreeSet::new());
    let is_first = |(window, about): &(&'a MaintenanceWindow, Vec<&'a str>)| {
        !window.repeats
            || seen.insert((window.until_ms - window.from_ms, &window.notice, about.clone()))
    };
    let public = |(window, about): (&MaintenanceWindow, Vec<&str>)| StatusMaintenance {
        id: ids.next("maintenance", window.from_ms),
        from_ms: window.from_ms,
        until_ms: window.until_ms,
        notice: window.notice.clone(),
        about: about.into_iter().map(str::to_owned).collect(),
    };
    windows.filter(is_first).take(MAX_STATUS_EVENTS).map(public).collect()
}

/// Makes ids from times, and numbers the events that have the same time.
#[derive(Default)]
struct Ids(BTreeMap<u64, usize>);

impl Ids {
    fn next(&mut self, kind: &str, time_ms: u64) -> String {
        match self.0.entry(time_ms).and_modify(|count| *count += 1).or_insert(1) {
            1 => format!("{kind}-{time_ms}"),
            count => format!("{kind}-{time_ms}-{count}"),
        }
    }
}
