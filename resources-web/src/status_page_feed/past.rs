//! Reads the uptime and the incidents of a status page's entries from history, by the settings of each
//! time.

use std::collections::{BTreeSet, HashMap};

use resources_model::dated::Dated;
use resources_model::jobs;
use resources_status::{
    EntrySource, Members, Observed, PastPage, PastSettings, Published, ReportMonth,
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
    let (members, months): (Vec<_>, _) = (page.members().cloned().collect(), page.months(now_ms));
    let sum_up = move || {
        let entries = members.iter().map(|it| entry(it, &all, &months, now_ms)).collect();
        Past { entries, months, have_results }
    };
    spawn_blocking(sum_up).await.map_err(|_| ApiError::internal())
}

fn entry(
    members: &Dated<Members>,
    all: &Timelines,
    months: &[ReportMonth],
    now_ms: u64,
) -> Observed {
    let sum = |(timeline, incidents): &WithIncidents| Observed {
        periods: Period::ALL.map(|period| timeline.uptime(period)).into(),
        since_first: timeline.uptime_since_first(),
        months: timeline.months(months.iter().map(|it| (it.month, it.time.clone()))),
        outages: incidents.clone(),
        ..Observed::UNKNOWN
    };
    let sources = Vec::from_iter(sources([members].into_iter()));
    let timelines: Vec<_> = sources.iter().map(|source| all.get(&subject(source))).collect();
    if let ([only], [_]) = (&*timelines, members.all()) {
        return only.map_or(Observed::UNKNOWN, sum);
    }
    let quorum = members.map(|Members { sources: selected, needed }| {
        (selected.iter().filter_map(|it| sources.binary_search(&it).ok()).collect(), *needed)
    });
    sum(&combine(&timelines, &quorum, now_ms))
}
