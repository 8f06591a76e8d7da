//! Reads the uptime and the incidents of a status page's entries from history, by the settings of each
//! time.

use std::collections::{BTreeSet, HashMap};
use std::ops::Range;

use resources_model::dated::Dated;
use resources_model::jobs;
use resources_model::uptime::KEPT_MS;
use resources_status::{
    EntrySource, HostsPast, Members, Observed, PastPage, PastSettings, Published, ReportMonth,
};
use tokio::task::spawn_blocking;

use super::current::{LiveView, subject};
use crate::error::{ApiError, ApiResult};
use crate::protocol::Period;
use crate::uptime::service::{WithIncidents, combine};
use crate::uptime::{Subject, Timeline, TimelinePages};

/// A host's outage that raised no alert, such as a quick reboot, is shown as an incident only if it
/// lasted at least this long.
const HOST_HOLD_MS: u64 = 5 * 60_000;

type Timelines = HashMap<Subject, WithIncidents>;

/// What history says about a page.
pub(super) struct Past {
    /// The uptime and outages of each entry, without its current state.
    pub(super) entries: Vec<Observed>,
    pub(super) hosts_pasts: Vec<HostsPast>,
    pub(super) months: Vec<ReportMonth>,
    /// Whether each check and host has ever had a result.
    pub(super) have_results: Vec<(Subject, bool)>,
}

/// Each check and host that `pages` show or have shown, once.
pub(super) fn subjects<'a>(pages: impl Iterator<Item = &'a PastPage>) -> Vec<Subject> {
    sources(pages.flat_map(PastPage::members)).into_iter().map(subject).collect()
}

fn sources<'a>(entries: impl Iterator<Item = &'a Dated<Members>>) -> BTreeSet<&'a EntrySource> {
    entries.flat_map(Dated::all).flat_map(|(_, members)| &members.sources).collect()
}

pub(super) async fn read(
    timelines: &mut TimelinePages<'_>,
    (settings, page): (&PastSettings, &PastPage),
    published: &Published,
    view: &LiveView,
    now_ms: u64,
) -> ApiResult<Past> {
    let holds_of = |subject: &Subject| match subject {
        Subject::Host(_) => Dated::always(HOST_HOLD_MS),
        Subject::Check(name) if name.starts_with(jobs::PREFIX) => Dated::always(0),
        Subject::Check(name) => settings.holds_ms(name).cloned().unwrap_or_else(|| {
            let by_rules = || view.locations.quorums.hold_ms(name);
            Dated::always(published.former_hold_ms(name).unwrap_or_else(by_rules))
        }),
    };
    let (subjects, mut all) = (subjects([page].into_iter()), Timelines::new());
    timelines.restart(subjects.clone());
    while let Some(some) = timelines.next(Timeline::clone).await? {
        for (subject, timeline) in some {
            let incidents = timeline.incidents(&holds_of(&subject), view.is_alerting(&subject));
            all.insert(subject, (timeline, incidents));
        }
    }
    let has_result = |it: &Subject| all.get(it).and_then(|it| it.0.begun_ms()).is_some();
    let have_results = subjects.iter().map(|it| (it.clone(), has_result(it))).collect();
    let members: Vec<_> = page.members().cloned().zip(page.hosts_pasts().cloned()).collect();
    let months = page.months(now_ms);
    let sum_up = move || {
        let entries = members.into_iter().map(|(it, copy)| entry(&it, copy, &all, &months, now_ms));
        let (entries, hosts_pasts) = entries.unzip();
        Past { entries, hosts_pasts, months, have_results }
    };
    spawn_blocking(sum_up).await.map_err(|_| ApiError::internal())
}

/// The past of an entry, and the next version of its `copy`.
fn entry(
    members: &Dated<Members>,
    copy: HostsPast,
    all: &Timelines,
    months: &[ReportMonth],
    now_ms: u64,
) -> (Observed, HostsPast) {
    let sum = |(timeline, incidents): &WithIncidents| Observed {
        periods: Period::ALL.map(|period| timeline.uptime(period)).into(),
        since_first: timeline.uptime_since_first(),
        months: timeline.months(months.iter().map(|it| (it.month, it.time.clone()))),
        outages: incidents.clone(),
        ..Observed::UNKNOWN
    };
    let sources = Vec::from_iter(sources([members].into_iter()));
    let mut timelines: Vec<_> = sources.iter().map(|source| all.get(&subject(source))).collect();
    if let ([only], [_]) = (&*timelines, members.all()) {
        return (only.map_or(Observed::UNKNOWN, sum), HostsPast::default());
    }
    let (mut quorum, mut of_former_hosts) = (Dated::default(), Vec::new());
    for (time, members) in members.during(0..u64::MAX) {
        let selected = members.sources.iter().filter_map(|it| sources.binary_search(&it).ok());
        let mut selected: Vec<usize> = selected.collect();
        if members.is_host() && time.end < u64::MAX {
            // History has nothing of this time if the host was removed, even if it is back.
            let first_ms = selected.first().and_then(|at| timelines[*at]?.0.first_ms);
            if first_ms.is_none_or(|ms| ms >= time.end) {
                selected = vec![sources.len()];
            }
            of_former_hosts.push(time.clone());
        }
        quorum.set((selected, members.needed), time.start);
    }
    let incidents = copy.incidents.iter().map(|time| (time.start, Some(time.end))).collect();
    let copied = (Timeline::of_states(copy.states, now_ms), incidents);
    timelines.push(Some(&copied));
    let combined = combine(&timelines, &quorum, now_ms);
    (sum(&combined), copy_of(&combined, &of_former_hosts, now_ms))
}

/// What an entry's timeline says about `times`, which are in order.
fn copy_of((timeline, incidents): &WithIncidents, times: &[Range<u64>], now_ms: u64) -> HostsPast {
    if times.is_empty() {
        return HostsPast::default();
    }
    let parts = |whole: Range<u64>| {
        let parts = times.iter().map(move |it| it.start.max(whole.start)..it.end.min(whole.end));
        parts.filter(|part| !part.is_empty() && part.end + KEPT_MS > now_ms)
    };
    let states = timeline.states().into_iter();
    let incidents = incidents.iter().map(|(from_ms, end)| *from_ms..end.unwrap_or(now_ms));
    HostsPast {
        states: states.flat_map(|(time, state)| parts(time).map(move |it| (it, state))).collect(),
        incidents: incidents.flat_map(|time| parts(time).rev()).collect(),
    }
}
