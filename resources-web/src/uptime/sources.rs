//! Builds timelines from their sources: stored spans, alerts, maintenance and the live view.

use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::ops::Range;
use std::sync::Arc;

use resources_core::checks::{Quorums, Verdict};
use resources_core::contract::{Alert, HostName};
use resources_history::alerts::{Absence, JobSpan, Maintenance, maintenance};
use resources_history::read::host_id;
use resources_history::spans::{self, CheckSpan, HostSpan, PLACE};
use resources_model::alert_subject::{AlertOwner, AlertSubject};
use rusqlite::Connection;

use super::timeline::{Piece, Timeline};
use super::{check, host, job};
use crate::checks::Places;
use crate::fleet::Heard;

/// A check or a host.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Subject {
    Check(Box<str>),
    Host(HostName),
}

impl Subject {
    /// The host that the subject's silences name.
    fn silenced_host(&self) -> &str {
        if let Self::Host(host) = self { host.as_str() } else { Alert::CHECKS }
    }
}

/// Whether `maintenance` applies to `subject`.
fn covers(maintenance: &Maintenance, subject: &Subject) -> bool {
    let (host, resource) = (maintenance.host.as_str(), maintenance.resource.as_deref());
    match subject {
        Subject::Host(name) => host == name.as_str() && resource.is_none(),
        Subject::Check(name) => {
            AlertOwner::of(host) == AlertOwner::Checks
                && resource.is_none_or(|it| {
                    AlertSubject::of_silence(host, it) == AlertSubject::Check(name)
                })
        }
    }
}

/// The maintenance windows, by host and resource.
#[derive(Debug, Default)]
pub(crate) struct Planned(HashMap<Box<str>, ByResource>);

type ByResource = BTreeMap<Option<Box<str>>, Vec<Maintenance>>;

impl Planned {
    /// Reads the maintenance windows of the subjects' hosts that overlap `time`.
    pub(crate) fn read(
        connection: &Connection,
        time: Range<u64>,
        subjects: &[Subject],
    ) -> rusqlite::Result<Self> {
        let hosts: HashSet<&str> = subjects.iter().map(Subject::silenced_host).collect();
        let mut planned = Self::default();
        for one in maintenance(connection, time, |host| hosts.contains(host))? {
            let of_host = planned.0.entry(one.host.as_str().into()).or_default();
            of_host.entry(one.resource.clone()).or_default().push(one);
        }
        Ok(planned)
    }

    pub(crate) fn covering<'a>(
        &'a self,
        subject: &'a Subject,
    ) -> impl Iterator<Item = &'a Maintenance> {
        let groups = self.0.get(subject.silenced_host()).into_iter().flat_map(BTreeMap::values);
        groups.filter(|all| all.first().is_some_and(|one| covers(one, subject))).flatten()
    }

    pub(crate) fn of(&self, subject: &Subject) -> Vec<Range<u64>> {
        self.covering(subject).map(|one| one.from_ms..one.until_ms).collect()
    }
}

/// The data about one subject from the live view and the database of alerts.
#[derive(Debug)]
pub(super) struct Asked {
    pub(super) subject: Subject,
    /// Whether the host is in the fleet.
    pub(super) is_shown: bool,
    /// The newest sample, if the subject is a host that is not late.
    pub(super) live: Option<Heard>,
    pub(super) absences: Vec<Absence>,
    /// Empty unless the subject is a job.
    pub(super) job: Vec<JobSpan>,
}

/// The data that all timelines of one request share.
#[derive(Debug)]
pub(super) struct Sources {
    /// The time for which timelines are valid, which ends now.
    time: Range<u64>,
    planned: Planned,
    quorums: Arc<Quorums>,
    /// For each check, the locations that list it now, with the current span of those that have a
    /// vote.
    live: HashMap<Box<str>, BTreeMap<HostName, Option<CheckSpan>>>,
    /// The checks that are not down now and have an awaited location, each with the time of that
    /// location's last list.
    undecided: HashMap<Box<str>, u64>,
}

impl Sources {
    /// Takes from `locations` only the checks for which `is_wanted` holds.
    pub(super) fn new(
        time: Range<u64>,
        planned: Planned,
        places: &Places,
        is_wanted: impl Fn(&str) -> bool,
    ) -> Self {
        let mut live: HashMap<Box<str>, BTreeMap<_, _>> = HashMap::new();
        for place in &places.all {
            let mut add = |name: &str, span| {
                if name == PLACE || is_wanted(name) {
                    live.entry(name.into()).or_default().insert(place.host.clone(), span);
                }
            };
            place.held.list.items.iter().for_each(|item| add(&item.name, None));
            let Some(heard) = place.heard.filter(|_| places.no_vote(place).is_none()) else {
                continue;
            };
            let sample = HostSpan::of_sample(heard.timestamp_ms, None, heard.uptime_seconds);
            let taken = (place.held.timestamp_ms, sample.booted_ms);
            // The newest list is valid until now, whatever the clock of its location says.
            spans::each_span(&place.held.list, taken, heard.interval_ms, |name, span| {
                add(name, Some(CheckSpan { last_ms: u64::MAX, ..span }));
            });
        }
        let mut undecided = HashMap::new();
        for place in places.awaited() {
            for item in place.held.list.items.iter().filter(|item| is_wanted(&item.name)) {
                let listed_ms = undecided.entry(item.name.clone()).or_insert(u64::MAX);
                *listed_ms = place.held.timestamp_ms.min(*listed_ms);
            }
        }
        if !undecided.is_empty() {
            for check in places.checks().iter().filter(|check| check.verdict == Verdict::Down) {
                undecided.remove(&check.name);
            }
        }
        Self { time, planned, quorums: Arc::clone(&places.quorums), live, undecided }
    }

    /// Calls `each` with the timeline of every subject that history or the live view has.
    pub(super) fn each_timeline(
        &self,
        connection: &Connection,
        asked: Vec<Asked>,
        mut each: impl FnMut(Subject, &Timeline),
    ) -> rusqlite::Result<()> {
        let mut cuts = HashMap::new();
        for Asked { subject, is_shown, live, absences, job } in asked {
            let alerted = absences.iter().map(|it| it.from_ms..it.until_ms.unwrap_or(u64::MAX));
            let alerted = alerted.collect();
            let pieces = match &subject {
                Subject::Check(_) if !job.is_empty() => Some(job::pieces(&job)),
                Subject::Check(name) => self.of_check(connection, name, &mut cuts)?,
                Subject::Host(host) => {
                    let id = host_id(connection, host.as_str())?;
                    let spans = id.map(|id| spans::host_spans(connection, id, self.time.start));
                    let spans = spans.transpose()?.or_else(|| is_shown.then(Vec::new));
                    spans.map(|spans| host::pieces(spans, absences, live, self.time.end))
                }
            };
            if let Some(pieces) = pieces {
                let mut timeline = Timeline::new(pieces, self.planned.of(&subject), self.time.end);
                timeline.alerted = alerted;
                each(subject, &timeline);
            }
        }
        Ok(())
    }

    fn of_check(
        &self,
        connection: &Connection,
        name: &str,
        cuts: &mut HashMap<HostName, Vec<check::Cut>>,
    ) -> rusqlite::Result<Option<Vec<Piece>>> {
        let listing = self.live.get(name).into_iter().flat_map(BTreeMap::keys);
        let mut ids: BTreeMap<HostName, _> = listing.map(|host| (host.clone(), None)).collect();
        for (id, host) in spans::places_of(connection, name)? {
            ids.extend(HostName::new(&host).ok().map(|host| (host, Some(id))));
        }
        let mut places = Vec::with_capacity(ids.len());
        for (host, id) in ids {
            if let Entry::Vacant(unread) = cuts.entry(host.clone()) {
                let id = host_id(connection, host.as_str())?;
                unread.insert(check::cuts(self.spans(connection, (&host, id), PLACE)?));
            }
            places.push((self.spans(connection, (&host, id), name)?, host));
        }
        let votes: Vec<_> =
            places.iter().map(|(spans, host)| (host, check::votes(spans, &cuts[host]))).collect();
        let mut pieces = check::pieces(&votes, self.quorums.needed(name));
        if let Some(&listed_ms) = self.undecided.get(name) {
            // These failures are a majority only because other locations have not reported.
            while pieces.pop_if(|it| it.failure.is_some() && it.time.start >= listed_ms).is_some() {
            }
        }
        Ok((!votes.is_empty()).then_some(pieces))
    }

    /// The stored spans of a check at a location, plus the live one.
    fn spans(
        &self,
        connection: &Connection,
        (host, id): (&HostName, Option<i64>),
        name: &str,
    ) -> rusqlite::Result<Vec<CheckSpan>> {
        let stored = id.map(|id| spans::check_spans(connection, id, name, self.time.start));
        let mut spans = stored.transpose()?.unwrap_or_default();
        let live = self.live.get(name).and_then(|places| places.get(host)?.clone());
        let new = live.and_then(|live| live.merge_into(&mut spans));
        spans.extend(new);
        Ok(spans)
    }
}
