//! Records one page's settings over time: its target, its time zone, and the members of its entries.
//!
//! Settings give a page and an entry no identity beyond a name. This module decides whether one that
//! is renamed or returns is the same, and so keeps its past.

use std::collections::BTreeMap;
use std::ops::{Range, RangeInclusive};

use resources_model::contract::HostName;
use resources_model::dated::Dated;
use resources_model::fingerprint;
use resources_model::month::Month;
use resources_model::zone::Zone;
use serde::{Deserialize, Serialize};

use crate::defaults::MAX_STATUS_ENTRIES;
use crate::file::{Entry, EntrySource, StatusFile};

/// The settings of one page over time.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PastPage {
    terms: Dated<Terms>,
    /// The entries of the page in its order, followed by those that have left it, latest first. An
    /// undo may bring those back.
    entries: Vec<PastEntry>,
    pub(super) identity: Identity,
    /// When another page last had its name; 0 if none had. What was planned until then is for that page.
    pub replaced_ms: u64,
    /// Names the file of what it has published. It differs from its name after a rename or for a
    /// successor, and is safe in a path.
    pub file_stem: String,
}

/// The fingerprints by which a page is recognised.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Identity {
    pub(super) secret: Option<u64>,
    /// `None` if any title fits.
    pub(super) title: Option<u64>,
    entries: Vec<u64>,
}

/// Whether a record is that of an entry.
type Match<'a> = &'a dyn Fn(&PastEntry, &Entry) -> bool;

/// The settings by which a month is reported.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
struct Terms {
    target: Option<f64>,
    time_zone: String,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct PastEntry {
    slug: String,
    members: Dated<Members>,
    is_shown: bool,
    /// The time of the last rename or removal that its hosts have followed.
    moved_ms: u64,
    /// Whether the settings have a former name of its host. The last member but one is that host.
    is_outdated: bool,
    /// The fingerprint of its checks or its host in the settings. Once it has left the page, this is
    /// all that stays of a host's former name.
    fingerprint: u64,
}

/// A host that an entry shows or has shown.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct ShownHost {
    pub name: HostName,
    /// A time at which it had that name.
    pub at_ms: u64,
    /// Whether the entry began with it, and so shows all of its past.
    pub is_first: bool,
    /// Whether it was shown only between two edits. Its name may have been outdated by then.
    pub is_interim: bool,
}

/// What renames and removals have done to a [`ShownHost`].
#[derive(Debug, Clone, Default)]
pub struct HostMove {
    /// When a rename gave its name to a host, if none had it before.
    pub named_ms: Option<u64>,
    /// The name under which history has its uptime now, and the times of its first and last move.
    pub to: Option<(HostName, RangeInclusive<u64>)>,
}

pub type HostMoves = BTreeMap<ShownHost, HostMove>;

/// The checks or the host that count for an entry, and how many of them must be up.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Members {
    pub sources: Vec<EntrySource>,
    pub needed: usize,
}

/// A month as a page reports it.
#[derive(Debug, Clone)]
pub struct ReportMonth {
    pub month: Month,
    pub time: Range<u64>,
    /// This and `zone` are the settings at the month's end.
    pub(crate) target: Option<f64>,
    pub(crate) zone: Zone,
}

impl PastPage {
    /// A record by which `file` has always applied.
    pub(crate) fn of(file: &StatusFile) -> Self {
        Self { terms: Dated::always(Terms::of(file)), ..Self::default() }
    }

    /// The record of a new page `name`.
    pub(super) fn new(name: &str, replaced_ms: u64) -> Self {
        let file_stem =
            if replaced_ms == 0 { name.to_owned() } else { format!("{name}.{replaced_ms}") };
        Self { replaced_ms, file_stem, ..Self::default() }
    }

    pub(super) fn record(
        &mut self,
        file: &StatusFile,
        is_paused: impl Fn(&EntrySource) -> bool,
        now_ms: u64,
    ) {
        self.identity = Identity::of(file);
        self.terms.set(Terms::of(file), now_ms);
        self.arrange(&file.entries);
        for (Entry { shown, needed, .. }, past) in file.entries.iter().zip(&mut self.entries) {
            past.fingerprint = fingerprint_of(shown);
            let running: Vec<_> = shown.iter().filter(|it| !is_paused(it)).cloned().collect();
            // The members that are paused now have counted until then.
            if past.members.last().is_none() || running.is_empty() {
                past.members.set(Members { sources: shown.clone(), needed: *needed }, now_ms);
            }
            if !running.is_empty() {
                let members = Members { sources: running, needed: *needed };
                past.is_outdated &= !past.members.set(members, now_ms);
            }
        }
    }

    /// Records that the page has no entries.
    pub(super) fn turn_off(&mut self) {
        self.arrange(&[]);
    }

    /// Whether `file` is this page, which has returned or has another name.
    pub(super) fn is_same(&self, file: &StatusFile) -> bool {
        let (old, new) = (&self.identity, Identity::of(file));
        old.secret == new.secret
            && old.title.is_none_or(|title| Some(title) == new.title)
            && new.entries.iter().any(|entry| old.entries.contains(entry))
    }

    /// Whether one edit has made the page that of somebody else: `file` has none of its members, and
    /// either another secret, or another title and none of its entries' names.
    pub(super) fn is_given_away(&self, file: &StatusFile) -> bool {
        let (old, new) = (&self.identity, Identity::of(file));
        let shown = || self.entries.iter().take_while(|it| it.is_shown);
        let keeps = |is_kept: Match<'_>| {
            shown().any(|past| file.entries.iter().any(|it| is_kept(past, it)))
        };
        let is_other = old.secret != new.secret
            || (old.title != new.title && !keeps(&|past, entry| past.slug == entry.slug));
        is_other && shown().next().is_some() && !keeps(&PastEntry::shares_member)
    }

    /// Puts the record of each of `entries` at its index, followed by the other records.
    fn arrange(&mut self, entries: &[Entry]) {
        let mut others = std::mem::take(&mut self.entries);
        let mut found: Vec<Option<PastEntry>> = vec![None; entries.len()];
        let has_new_name =
            |entry: &Entry| others.iter().all(|it| !it.is_shown || it.slug != entry.slug);
        let renamed: Vec<&Entry> = entries.iter().filter(|it| has_new_name(it)).collect();
        let ways: [Match<'_>; 4] = [
            // It has kept its name and a member, or has returned.
            &|past, entry| past.slug == entry.slug && past.shares_member(entry),
            // It was renamed.
            &|past, entry| past.is_shown && renamed.contains(&entry) && past.has_members_of(entry),
            // It has kept only its name, or only a member.
            &|past, entry| past.is_shown && past.slug == entry.slug,
            &|past, entry| past.is_shown && past.shares_member(entry),
        ];
        for is_same in ways {
            for (entry, past) in entries.iter().zip(&mut found).filter(|(_, past)| past.is_none()) {
                // An entry that combines several former ones is new.
                let fitting: Vec<_> =
                    (0..others.len()).filter(|at| is_same(&others[*at], entry)).collect();
                if let [at, ..] = *fitting
                    && (fitting.len() == 1 || others[at].slug == entry.slug)
                {
                    *past = Some(others.remove(at));
                }
            }
        }
        others.truncate(MAX_STATUS_ENTRIES);
        let shown = entries.iter().zip(found).map(|(entry, past)| PastEntry {
            slug: entry.slug.clone(),
            is_shown: true,
            ..past.unwrap_or_default()
        });
        let left = others.into_iter().map(|past| PastEntry { is_shown: false, ..past });
        self.entries = shown.chain(left).collect();
    }

    /// Forgets each entry that has left the page and has only ever had the one member in its settings,
    /// unless that `was_edited`. Its return would look the same without a record, and the name of a
    /// removed host or check must not stay.
    pub(super) fn forget_unedited(&mut self, was_edited: impl Fn(&EntrySource) -> bool) {
        self.entries.retain(|entry| match entry.members.all() {
            [(_, Members { sources, .. })] if !entry.is_shown => {
                sources.len() > 1
                    || sources.iter().any(&was_edited)
                    || fingerprint_of(sources) != entry.fingerprint
            }
            _ => true,
        });
    }

    /// The members of each entry of the page.
    pub fn members(&self) -> impl Iterator<Item = &Dated<Members>> {
        self.entries.iter().take_while(|it| it.is_shown).map(|it| &it.members)
    }

    pub(super) fn all_sources(&self) -> impl Iterator<Item = &EntrySource> {
        self.entries.iter().flat_map(|it| it.members.all()).flat_map(|(_, it)| &it.sources)
    }

    pub(super) fn hosts(&self) -> impl Iterator<Item = ShownHost> {
        self.entries
            .iter()
            .flat_map(|entry| (0..entry.members.all().len()).filter_map(|at| entry.host(at)))
    }

    pub(super) fn move_hosts(&mut self, moves: &HostMoves) {
        self.entries.iter_mut().for_each(|entry| entry.move_hosts(moves));
    }

    /// The running month and the whole months that are kept, newest first.
    pub fn months(&self, now_ms: u64) -> Vec<ReportMonth> {
        let report = |(month, time): (Month, Range<u64>)| {
            let (_, terms) = self.terms.during(time.clone()).last()?;
            Some(ReportMonth { month, time, target: terms.target, zone: terms.zone() })
        };
        Month::kept(now_ms, &self.terms.map(Terms::zone)).into_iter().map_while(report).collect()
    }
}

fn fingerprint_of(sources: &[EntrySource]) -> u64 {
    fingerprint(&serde_json::to_vec(sources).unwrap_or_default())
}

impl Identity {
    fn of(file: &StatusFile) -> Self {
        let entry = |it: &Entry| {
            fingerprint(&serde_json::to_vec(&(&it.slug, &it.shown)).unwrap_or_default())
        };
        Self {
            secret: file.key.filter(|_| file.is_private).map(|key| fingerprint(&key.0)),
            title: Some(fingerprint(file.title.as_bytes())),
            entries: file.entries.iter().map(entry).collect(),
        }
    }
}

impl Terms {
    fn of(file: &StatusFile) -> Self {
        Self { target: file.target, time_zone: file.zone.name.to_string() }
    }

    fn zone(&self) -> Zone {
        self.time_zone.clone().try_into().unwrap_or_default()
    }
}

impl Members {
    fn host(&self) -> Option<&HostName> {
        if let [EntrySource::Host(host)] = &*self.sources { Some(host) } else { None }
    }
}

impl PastEntry {
    fn has_members_of(&self, entry: &Entry) -> bool {
        self.members.last().is_some_and(|it| it.sources == entry.shown && it.needed == entry.needed)
    }

    fn shares_member(&self, entry: &Entry) -> bool {
        let present = self.members.all().iter().rev().take(1 + usize::from(self.is_outdated));
        present.flat_map(|(_, it)| &it.sources).any(|it| entry.shown.contains(it))
            || (!self.is_shown && self.fingerprint == fingerprint_of(&entry.shown))
    }

    /// The host of the members at this index.
    fn host(&self, at: usize) -> Option<ShownHost> {
        let all = self.members.all();
        let (set_ms, members) = all.get(at)?;
        Some(ShownHost {
            name: members.host()?.clone(),
            at_ms: self.moved_ms.max(*set_ms),
            is_first: at == 0,
            is_interim: at > 0 && (!self.is_shown || at + 1 < all.len()),
        })
    }

    /// Gives each host its new name up to the time of its move. From then on, the former name stands
    /// for whichever host gets it next, from the time at which that gets it.
    fn move_hosts(&mut self, moves: &HostMoves) {
        let (all, mut moved, mut moved_ms) = (self.members.all(), Dated::default(), self.moved_ms);
        let mut is_outdated = false;
        for (at, (set_ms, members)) in all.iter().enumerate() {
            let found = self.host(at).and_then(|host| moves.get(&host));
            let HostMove { named_ms, to } = found.cloned().unwrap_or_default();
            let with = |sources| Members { sources, needed: members.needed };
            let followed = match &to {
                Some((name, _)) => with(vec![EntrySource::Host(name.clone())]),
                None => members.clone(),
            };
            let until_ms = all.get(at + 1).map_or(u64::MAX, |next| next.0);
            let from_ms = named_ms.filter(|_| moved.last() != Some(&followed)).unwrap_or(*set_ms);
            if from_ms > *set_ms {
                moved.set(with(Vec::new()), *set_ms);
            }
            let is_added = from_ms <= until_ms && moved.set(followed, from_ms);
            is_outdated = self.is_outdated && is_added;
            if let Some((_, times_ms)) = to {
                if (*set_ms..until_ms).contains(times_ms.start()) {
                    is_outdated = moved.set(members.clone(), times_ms.start() + 1);
                }
                moved_ms = moved_ms.max(*times_ms.end());
            }
        }
        (self.members, self.moved_ms, self.is_outdated) = (moved, moved_ms, is_outdated);
    }
}
