//! Computes the uptime and the outages of checks, jobs and hosts.
//!
//! History stores *spans*: the periods in which a host sent samples, or in which a check had the
//! same result at one location. It stores no verdicts. `sources` reads the spans together with
//! alerts, maintenance and the newest results. `check` and `host` decide when a *subject* (a check,
//! a job or a host) was up and down, by the rules of each time, and `timeline` adds those times up.
//! The reads run on the threads of history's readers.

mod check;
mod host;
pub(crate) mod service;
mod since;
mod sources;
mod subject;
mod timeline;

use std::collections::{BTreeSet, HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use resources_history::Reader;
use resources_history::alerts::{absences, check_rules, former_quorums, job_spans};
use resources_history::spans::{check_names, established_ms, host_names};
use resources_model::checks::{Quorums, Verdict, Vote, with_uptime};
use resources_model::contract::HostName;
use resources_model::dated::Dated;
use resources_model::jobs::PREFIX;
use resources_model::month::Month;
use resources_model::uptime::KEPT_MS;
use resources_model::zone::Zone;

use crate::defaults::MAX_REPORTED_OUTAGES;
use crate::error::{ApiError, history_reader};
use crate::fleet::LastSample;
use crate::live::Live;
use crate::protocol::{Check, Period, Uptime};
use crate::state::AppState;
pub(crate) use since::date_verdicts;
use sources::{Sources, SubjectInput};
pub(crate) use subject::{MaintenanceWindows, Subject};
pub(crate) use timeline::Timeline;

/// How many subjects are read at a time. Between two such pages, other requests get their turn.
const PAGE: usize = 200;

/// The current verdict of a host. It is down only while the observer reports it as offline.
pub(crate) fn host_verdict(live: &Live, host: &HostName, now_ms: u64) -> Verdict {
    match last_sample(live, host, now_ms) {
        Some(_) => Verdict::Up,
        None if live.alerts(|board| board.is_offline(host)) => Verdict::Down,
        None => Verdict::Unknown,
    }
}

/// The display name, or else the name, of each check and host that is monitored now.
pub(crate) fn titles(live: &Live, now_ms: u64) -> HashMap<Subject, Box<str>> {
    let mut titles = HashMap::new();
    for Check { name, display_name, .. } in live.locations(now_ms).checks() {
        let title = display_name.unwrap_or_else(|| name.trim_start_matches(PREFIX).into());
        titles.insert(Subject::Check(name), title);
    }
    live.fleet(|fleet| {
        for host in fleet.hosts() {
            let title = fleet.display_name(host.name()).unwrap_or(host.name().as_str());
            titles.insert(Subject::Host(host.name().clone()), title.into());
        }
    });
    titles
}

/// The names of the `checks` that have never passed. While history is off, busy or damaged, none is
/// named, so that no outage is hidden.
pub(crate) async fn never_passed(state: &AppState, checks: &[Check]) -> BTreeSet<Box<str>> {
    const PATIENCE: Duration = Duration::from_secs(3);
    let is_failing = |Check { places, domain, .. }: &&Check| {
        domain.is_none()
            && places.iter().any(|it| it.attempt_ms.is_some())
            && places.iter().all(|it| it.vote != Vote::Up)
    };
    let mut names: BTreeSet<_> =
        checks.iter().filter(is_failing).map(|it| it.name.clone()).collect();
    let read = async {
        let reader = state.history.reader()?;
        // A pass may wait for its commit. Forcing one costs a write, so first look without that.
        for forces_commit in [false, true] {
            if names.is_empty() {
                break;
            } else if forces_commit {
                reader.refresh().await;
            }
            let without_pass = reader.read(move |connection| {
                names.retain(|name| matches!(established_ms(connection, name), Ok(None)));
                Ok(names)
            });
            names = without_pass.await.ok()?;
        }
        Some(names)
    };
    tokio::time::timeout(PATIENCE, read).await.ok().flatten().unwrap_or_default()
}

/// The newest sample of `host`, unless the host is late or no sample can reach this server.
fn last_sample(live: &Live, host: &HostName, now_ms: u64) -> Option<LastSample> {
    let last_sample = live.fleet(|fleet| fleet.last_sample(host.as_str()));
    last_sample
        .filter(|last_sample| now_ms < last_sample.late_ms && live.blocked_reason().is_none())
}

/// The uptime of `subject` in every period and in the months of `zones`, and its outages.
///
/// # Errors
/// 404 for an unknown subject, 503 when history is off or cannot be read.
pub(crate) async fn report(
    state: &AppState,
    subject: &Subject,
    zones: Dated<Zone>,
    now_ms: u64,
) -> Result<Uptime, ApiError> {
    let report = move |timeline: &Timeline| {
        let mut outages = timeline.outages(Period::Year.until(now_ms));
        let omitted = outages.len().saturating_sub(MAX_REPORTED_OUTAGES);
        outages.truncate(MAX_REPORTED_OUTAGES);
        Uptime {
            first_ms: timeline.first_ms.map(|ms| ms.max(Period::Year.start_ms(now_ms))),
            periods: Period::ALL.map(|period| timeline.uptime(period)).into(),
            months: timeline.months(Month::kept(now_ms, &zones).into_iter()),
            time_zone: zones.last().cloned().unwrap_or_default().name,
            outages,
            omitted_outages: omitted.try_into().unwrap_or(u32::MAX),
        }
    };
    let subjects = vec![subject.clone()];
    let mut pages =
        TimelinePages::new(state, subjects, now_ms.saturating_sub(KEPT_MS), now_ms).await?;
    let found = pages.next(report).await?.and_then(|mut page| page.pop());
    found.map(|(_, uptime)| uptime).ok_or_else(|| subject.unknown())
}

/// Every check and host that has spans or is sending now: first the checks, then the hosts, each
/// sorted by name.
pub(crate) async fn all_subjects(state: &AppState, now_ms: u64) -> Result<Vec<Subject>, ApiError> {
    let locations = state.live.locations(now_ms);
    let shown: Vec<HostName> =
        state.live.fleet(|fleet| fleet.hosts().map(|host| host.name().clone()).collect());
    let all = history_reader(&state.history)?.read(move |connection| {
        let listed = locations.all.iter().flat_map(|location| with_uptime(&location.cached.list));
        let checks = check_names(connection)?.into_iter().chain(listed.map(|it| it.name.clone()));
        let checks = checks.chain(locations.jobs.names());
        let stored = host_names(connection)?.into_iter();
        let hosts = stored.filter_map(|name| HostName::new(&name).ok()).chain(shown);
        let all: BTreeSet<_> = checks.map(Subject::Check).chain(hosts.map(Subject::Host)).collect();
        Ok(all.into_iter().collect())
    });
    Ok(all.await?)
}

/// Reads the timelines of many subjects, a few at a time.
#[derive(Debug)]
pub(crate) struct TimelinePages<'a> {
    state: &'a AppState,
    reader: &'a Reader,
    subjects: std::vec::IntoIter<Subject>,
    sources: Arc<Sources>,
    from_ms: u64,
    now_ms: u64,
}

impl<'a> TimelinePages<'a> {
    /// Prepares to read timelines that are valid from `from_ms` until now.
    pub(crate) async fn new(
        state: &'a AppState,
        subjects: Vec<Subject>,
        from_ms: u64,
        now_ms: u64,
    ) -> Result<Self, ApiError> {
        let reader = history_reader(&state.history)?;
        reader.refresh().await;
        let mut locations = state.live.locations(now_ms);
        let checks = subjects.iter().filter(|subject| matches!(subject, Subject::Check(_)));
        let checks: HashSet<Box<str>> = checks.map(|check| check.name().into()).collect();
        locations.all.retain(|_| !checks.is_empty());
        let wanted = subjects.clone();
        let sources = state.alerts.read(move |connection| {
            let planned = MaintenanceWindows::read(connection, from_ms..now_ms, &wanted)?;
            // Newer rules than the stored ones would apply to the past, as the quorums that they end
            // are not stored either.
            if let Some(rules) = check_rules(connection)? {
                locations.quorums = Arc::new(Quorums::new(&rules));
            }
            Ok(Sources::new(from_ms..now_ms, planned, &locations, |name| checks.contains(name)))
        });
        let sources = Arc::new(sources.await?);
        Ok(Self { state, reader, subjects: subjects.into_iter(), sources, from_ms, now_ms })
    }

    /// Starts again with `subjects`, which must be among those that `new` got.
    pub(crate) fn restart(&mut self, subjects: Vec<Subject>) {
        self.subjects = subjects.into_iter();
    }

    /// Maps the next page of timelines with `make`; `None` after the last page. Unknown subjects
    /// are left out.
    pub(crate) async fn next<T: Send + 'static>(
        &mut self,
        make: impl Fn(&Timeline) -> T + Send + 'static,
    ) -> Result<Option<Vec<(Subject, T)>>, ApiError> {
        let Self { state, from_ms, now_ms, .. } = *self;
        let ask = |subject: Subject| {
            let (is_shown, live) = match &subject {
                Subject::Check(_) => (false, None),
                Subject::Host(host) => (
                    state.live.fleet(|fleet| fleet.has(host.as_str())),
                    last_sample(&state.live, host, now_ms),
                ),
            };
            SubjectInput { is_shown, live, ..SubjectInput::new(subject) }
        };
        let mut input: Vec<SubjectInput> = self.subjects.by_ref().take(PAGE).map(ask).collect();
        if input.is_empty() {
            return Ok(None);
        }
        // Read the alerts separately from the spans, because with `--history memory` they are in a
        // different database.
        let input = state.alerts.read(move |connection| {
            let connection = &connection.unchecked_transaction()?;
            for one in &mut input {
                if let Subject::Host(host) = &one.subject {
                    one.absences = absences(connection, host.as_str(), from_ms)?;
                } else if let Some(job) = one.subject.name().strip_prefix(PREFIX) {
                    one.job = job_spans(connection, job)?;
                } else {
                    one.former_quorums = former_quorums(connection, one.subject.name())?;
                }
            }
            Ok(input)
        });
        let (input, sources) = (input.await?, Arc::clone(&self.sources));
        let page = self.reader.read(move |connection| {
            let mut page = Vec::with_capacity(input.len());
            let add = |subject, timeline: &Timeline| {
                page.push((subject, make(timeline)));
            };
            // Without a transaction, SQLite would lock the file for each of many small queries.
            let transaction = connection.unchecked_transaction()?;
            sources.each_timeline(&transaction, input, add)?;
            Ok(page)
        });
        Ok(Some(page.await?))
    }
}

#[cfg(test)]
mod tests;
