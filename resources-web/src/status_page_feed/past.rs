//! Reads the uptime and the incidents of a status page's entries from history.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use resources_model::jobs;
use resources_status::{Observed, Published, StatusFile};
use tokio::task::spawn_blocking;

use super::current::{LiveView, subject, subjects};
use crate::error::{ApiError, ApiResult};
use crate::protocol::Period;
use crate::uptime::service::{WithIncidents, combine};
use crate::uptime::{Subject, Timeline, TimelinePages};

/// A host's outage that raised no alert, such as a quick reboot, is shown as an incident only if it
/// lasted at least this long.
const HOST_HOLD_MS: u64 = 5 * 60_000;

/// Returns the uptime and outages of each entry of `file`, without its current state.
pub(super) async fn read(
    timelines: &mut TimelinePages<'_>,
    file: &Arc<StatusFile>,
    view: &LiveView,
    listed_holds: &BTreeMap<&str, u64>,
    published: &mut Published,
    now_ms: u64,
) -> ApiResult<Vec<Observed>> {
    let subjects = subjects(std::slice::from_ref(file));
    let checks = subjects.iter().filter(|it| matches!(it, Subject::Check(_))).map(Subject::name);
    let holds = published.update_holds(checks.map(|name| (name, listed_holds.get(name).copied())));
    timelines.restart(subjects);
    let mut all = HashMap::new();
    while let Some(some) = timelines.next(Timeline::clone).await? {
        for (subject, timeline) in some {
            let hold_ms = match &subject {
                Subject::Host(_) => HOST_HOLD_MS,
                Subject::Check(name) if name.starts_with(jobs::PREFIX) => 0,
                Subject::Check(name) => {
                    holds.get(name).copied().unwrap_or(view.locations.quorums.hold_ms(name))
                }
            };
            let incidents = timeline.incidents(hold_ms, view.is_alerting(&subject));
            all.insert(subject, (timeline, incidents));
        }
    }
    let file = Arc::clone(file);
    spawn_blocking(move || entries(&file, &all, now_ms)).await.map_err(|_| ApiError::internal())
}

fn entries(file: &StatusFile, all: &HashMap<Subject, WithIncidents>, now_ms: u64) -> Vec<Observed> {
    let sum = |(timeline, incidents): &WithIncidents| Observed {
        periods: Period::ALL.map(|period| timeline.uptime(period)).into(),
        since_first: timeline.uptime_since_first(),
        months: timeline.months(file.zone()),
        outages: incidents.clone(),
        ..Observed::UNKNOWN
    };
    let entries = file.shown().map(|(sources, needed)| {
        match &*sources.iter().map(|source| all.get(&subject(source))).collect::<Vec<_>>() {
            [only] => only.map_or(Observed::UNKNOWN, sum),
            several => sum(&combine(several, needed, now_ms)),
        }
    });
    entries.collect()
}
