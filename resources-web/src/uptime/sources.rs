//! Builds timelines from their sources: stored spans, alerts, maintenance and the live view.
//!
//! A *timeline* says when a check or host (its *subject*) was up and down. A *span* is a stored
//! period in which a host sent samples, or in which a check had the same result (*vote*) at one
//! location.

use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, HashMap};
use std::num::NonZeroU16;
use std::ops::Range;
use std::sync::Arc;

use resources_history::alerts::{Absence, JobSpan};
use resources_history::defaults::MAX_SPANS;
use resources_history::read::{host_id, uptime_id};
use resources_history::spans::{self, CheckSpan, HostSpan, WHOLE_LOCATION};
use resources_model::checks::{Quorums, Verdict, Vote, with_uptime};
use resources_model::contract::HostName;
use resources_model::dated::Dated;
use rusqlite::Connection;

use super::subject::{MaintenanceWindows, Subject};
use super::timeline::{Downtime, Segment, Timeline};
use super::{check, host};
use crate::checks::{Locations, NO_CAUSE};
use crate::fleet::LastSample;

/// The data about one subject from the live view and the database of alerts.
#[derive(Debug)]
pub(super) struct SubjectInput {
    pub(super) subject: Subject,
    /// Whether the host is in the fleet.
    pub(super) is_shown: bool,
    /// The newest sample, if the subject is a host that is not late.
    pub(super) live: Option<LastSample>,
    /// The times in which the host had an alert because it was offline or stopped.
    pub(super) absences: Vec<Absence>,
    /// Empty unless the subject is a job.
    pub(super) job: Vec<JobSpan>,
    /// For a check: until when each former number of locations had to agree on a failure.
    pub(super) former_quorums: Vec<(u64, Option<NonZeroU16>)>,
}

impl SubjectInput {
    pub(super) fn new(subject: Subject) -> Self {
        let (absences, job, former_quorums) = (Vec::new(), Vec::new(), Vec::new());
        Self { subject, is_shown: false, live: None, absences, job, former_quorums }
    }
}

/// When each location was cut off, by its name in history.
type Cuts = HashMap<Box<str>, Vec<check::CutOffInterval>>;

/// The data that all timelines of one request share.
#[derive(Debug)]
pub(super) struct Sources {
    /// The time for which timelines are valid, which ends now.
    time: Range<u64>,
    planned: MaintenanceWindows,
    quorums: Arc<Quorums>,
    /// For each check, the locations that list it now, each with its current span, or `None` if the
    /// location has no vote now.
    live: HashMap<Box<str>, BTreeMap<HostName, Option<CheckSpan>>>,
    /// The checks whose verdict still waits for a location whose results are overdue, unless they
    /// are down whatever that location reports. The value is the time of that location's last
    /// results.
    undecided: HashMap<Box<str>, u64>,
}

impl Sources {
    /// Takes from `locations` only the checks for which `is_wanted` holds.
    pub(super) fn new(
        time: Range<u64>,
        planned: MaintenanceWindows,
        locations: &Locations,
        is_wanted: impl Fn(&str) -> bool,
    ) -> Self {
        let mut live: HashMap<Box<str>, BTreeMap<_, _>> = HashMap::new();
        for location in &locations.all {
            let mut add = |name: &str, span| {
                if name == WHOLE_LOCATION || is_wanted(name) {
                    live.entry(name.into()).or_default().insert(location.host.clone(), span);
                }
            };
            with_uptime(&location.cached.list).for_each(|item| add(&item.name, None));
            let Some(last_sample) =
                location.last_sample.filter(|_| locations.no_vote_reason(location).is_none())
            else {
                continue;
            };
            let sample =
                HostSpan::of_sample(last_sample.timestamp_ms, None, last_sample.uptime_seconds);
            let taken = (location.cached.timestamp_ms, sample.booted_ms);
            // The newest list is valid until now, whatever the clock of its location says.
            spans::each_span(
                &location.cached.list,
                taken,
                last_sample.interval_ms,
                |name, span| {
                    add(name, Some(CheckSpan { last_ms: u64::MAX, ..span }));
                },
            );
        }
        let mut undecided = HashMap::new();
        for location in locations.awaited() {
            for item in location.cached.list.items.iter().filter(|item| is_wanted(&item.name)) {
                let listed_ms = undecided.entry(item.name.clone()).or_insert(u64::MAX);
                *listed_ms = location.cached.timestamp_ms.min(*listed_ms);
            }
        }
        if !undecided.is_empty() {
            for check in locations.checks().iter().filter(|check| check.verdict == Verdict::Down) {
                undecided.remove(&check.name);
            }
        }
        Self { time, planned, quorums: Arc::clone(&locations.quorums), live, undecided }
    }

    /// Calls `each` with the timeline of every subject that history or the live view has.
    pub(super) fn each_timeline(
        &self,
        connection: &Connection,
        input: Vec<SubjectInput>,
        mut each: impl FnMut(Subject, &Timeline),
    ) -> rusqlite::Result<()> {
        let mut cuts = Cuts::new();
        for SubjectInput { subject, is_shown, live, absences, job, former_quorums } in input {
            let (planned, now_ms) = (self.planned.of(&subject), self.time.end);
            let timeline = match &subject {
                Subject::Check(_) if !job.is_empty() => {
                    let mut timeline = Timeline::new(job_segments(&job), planned, now_ms);
                    timeline.is_truncated = job.len() >= MAX_SPANS;
                    Some(timeline)
                }
                Subject::Check(name) => {
                    let starts_ms = [0].into_iter().chain(former_quorums.iter().map(|it| it.0));
                    let needed = former_quorums.iter().map(|it| it.1);
                    let quorum = starts_ms.zip(needed.chain([self.quorums.needed(name)])).collect();
                    self.of_check(connection, name, &quorum, planned, &mut cuts)?
                }
                Subject::Host(host) => {
                    let id = uptime_id(connection, host.as_str())?;
                    let spans = id.map(|id| spans::host_spans(connection, id, self.time.start));
                    spans.transpose()?.or_else(|| is_shown.then(Vec::new)).map(|spans| {
                        let alerted =
                            absences.iter().map(|it| it.from_ms..it.until_ms.unwrap_or(u64::MAX));
                        let alerted = alerted.collect();
                        let segments = host::segments(spans, absences, live, now_ms);
                        let mut timeline = Timeline::new(segments, planned, now_ms);
                        timeline.alerted = alerted;
                        timeline
                    })
                }
            };
            if let Some(timeline) = timeline {
                each(subject, &timeline);
            }
        }
        Ok(())
    }

    fn of_check(
        &self,
        connection: &Connection,
        name: &str,
        quorum: &Dated<Option<NonZeroU16>>,
        mut planned: Vec<Range<u64>>,
        cuts: &mut Cuts,
    ) -> rusqlite::Result<Option<Timeline>> {
        let listing = self.live.get(name).into_iter().flat_map(BTreeMap::keys);
        let mut ids: BTreeMap<Box<str>, _> = listing.map(|it| (it.as_str().into(), None)).collect();
        for (id, host) in spans::locations_of(connection, name)? {
            ids.insert(host, Some(id));
        }
        let mut locations = Vec::with_capacity(ids.len());
        for (host, id) in ids {
            if let Entry::Vacant(unread) = cuts.entry(host.clone()) {
                let id = host_id(connection, &host)?;
                unread.insert(check::cuts(self.spans(connection, (&host, id), WHOLE_LOCATION)?));
            }
            locations.push((self.spans(connection, (&host, id), name)?, host));
        }
        let votes: Vec<_> = locations
            .iter()
            .map(|(spans, host)| (HostName::new(host).ok(), check::votes(spans, &cuts[host])))
            .collect();
        let mut segments = check::segments(&votes, quorum);
        let verdict_since = check::verdict_since(&segments, self.time.end);
        // Failures before the first success are usually a typo in a new check, and no outage.
        let passes = locations.iter().flat_map(|it| &it.0).filter(|span| span.vote == Vote::Up);
        let passed_ms =
            passes.map(|it| it.since_ms).chain(spans::established_ms(connection, name)?).min();
        segments.retain_mut(|Segment { time, .. }| {
            time.start = time.start.max(passed_ms.unwrap_or(u64::MAX));
            time.start < time.end
        });
        if let Some(&listed_ms) = self.undecided.get(name) {
            // Drop the downtime that began after the late location's last results. The failing
            // locations are a majority there only because the late location has not reported yet.
            while segments.pop_if(|it| it.failure.is_some() && it.time.start >= listed_ms).is_some()
            {
            }
        }
        check::extend_to_next_result(&mut planned, &segments);
        let mut timeline = Timeline::new(segments, planned, self.time.end);
        timeline.is_truncated = locations.iter().any(|(spans, _)| spans.len() >= MAX_SPANS);
        timeline.verdict_since = verdict_since;
        Ok((!locations.is_empty()).then_some(timeline))
    }

    /// The stored spans of a check at a location, plus the live one.
    fn spans(
        &self,
        connection: &Connection,
        (host, id): (&str, Option<i64>),
        name: &str,
    ) -> rusqlite::Result<Vec<CheckSpan>> {
        let stored = id.map(|id| spans::check_spans(connection, id, name, self.time.start));
        let mut spans = stored.transpose()?.unwrap_or_default();
        let live = self.live.get(name).and_then(|locations| locations.get(host)?.clone());
        let new = live.and_then(|live| live.merge_into(&mut spans));
        spans.extend(new);
        Ok(spans)
    }
}

/// The segments of a job with these `spans`, which are in order.
fn job_segments(spans: &[JobSpan]) -> Vec<Segment> {
    let next_ms = spans.iter().skip(1).map(|next| next.since_ms).chain([u64::MAX]);
    let segment = |(span, next_ms): (&JobSpan, u64)| {
        let cause = span.cause.as_deref().unwrap_or(NO_CAUSE).into();
        let failure = (!span.is_up?).then_some(Downtime { cause, locations: Vec::new() });
        Some(Segment {
            time: span.since_ms..next_ms.min(span.until_ms.unwrap_or(next_ms)),
            failure,
        })
    };
    spans.iter().zip(next_ms).filter_map(segment).collect()
}
