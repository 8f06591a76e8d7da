//! Reads the part of a status page's content that does not come from history.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use resources_core::service::now_ms;
use resources_history::alerts::Maintenance;
use resources_model::checks::Verdict;
use resources_status::defaults::MAIN_PAGE;
use resources_status::{EntrySource, MaintenanceWindow, Observed, Pages, ResultFlow, StatusFile};

use crate::checks::Locations;
use crate::protocol::Check;
use crate::state::AppState;
use crate::uptime::{self, MaintenanceWindows, Subject};

#[derive(Debug, Clone, PartialEq)]
pub(super) struct CurrentStates {
    pub(super) file: Arc<StatusFile>,
    pub(super) flow: ResultFlow,
    /// One for each entry, without uptime and outages.
    pub(super) observed: Vec<Observed>,
}

/// The live state of all checks, computed once for all pages.
pub(super) struct LiveView {
    state: Arc<AppState>,
    pub(super) flow: ResultFlow,
    pub(super) locations: Locations,
    checks: HashMap<Box<str>, Check>,
    /// The checks that are down, but whose failure is not public yet.
    held_back: BTreeSet<Box<str>>,
}

impl LiveView {
    pub(super) fn new(state: &Arc<AppState>) -> Self {
        let locations = state.live.locations(now_ms());
        let checks = locations.checks();
        let pending = checks
            .iter()
            .filter(|it| it.verdict == Verdict::Down && locations.is_pending(&it.name));
        Self {
            state: Arc::clone(state),
            flow: locations
                .blocked_reason
                .map_or(ResultFlow::Arriving, |_| ResultFlow::Interrupted),
            held_back: pending.map(|check| check.name.clone()).collect(),
            checks: checks.into_iter().map(|check| (check.name.clone(), check)).collect(),
            locations,
        }
    }

    /// Before its first success, a check's failure is no more public than in its hold time.
    pub(super) async fn hold_back_new_checks(&mut self, files: &[Arc<StatusFile>]) {
        let down = subjects(files).into_iter().filter(|it| self.is_alerting(it));
        let down: Vec<_> = down.filter_map(|it| self.checks.get(it.name()).cloned()).collect();
        self.held_back.extend(uptime::never_passed(&self.state, &down).await);
    }

    /// Whether `subject` is a check that has been down for its hold time.
    pub(super) fn is_alerting(&self, subject: &Subject) -> bool {
        let Subject::Check(name) = subject else { return false };
        self.checks.get(name).is_some_and(|it| it.verdict == Verdict::Down)
            && !self.held_back.contains(name)
    }

    pub(super) fn has(&self, subject: &Subject) -> bool {
        match subject {
            Subject::Check(name) => self.checks.contains_key(name),
            Subject::Host(host) => self.state.live.fleet(|fleet| fleet.has(host.as_str())),
        }
    }

    pub(super) fn states(
        &self,
        file: &Arc<StatusFile>,
        all: &Pages,
        planned: &MaintenanceWindows,
    ) -> CurrentStates {
        let now_ms = self.locations.now_ms;
        let observe = |source| {
            let (subject, mut observed) = (subject(source), Observed::UNKNOWN);
            observed
                .maintenance
                .extend(planned.covering(&subject).map(|it| window(it, source, file.name(), all)));
            if let Subject::Host(host) = &subject {
                observed.verdict = uptime::host_verdict(&self.state.live, host, now_ms);
            } else if let Some(check) = self.checks.get(subject.name()) {
                (observed.verdict, observed.is_paused) = (check.verdict, check.is_paused);
                observed.is_within_hold = self.held_back.contains(&check.name);
            }
            observed
        };
        let observed = file.shown().map(|(sources, needed)| match sources {
            [only] => observe(only),
            several => Observed::combine(several.iter().map(observe).collect(), needed, now_ms),
        });
        CurrentStates { file: Arc::clone(file), flow: self.flow, observed: observed.collect() }
    }
}

pub(super) fn subject(source: &EntrySource) -> Subject {
    match source {
        EntrySource::Check(name) => Subject::Check(name.clone()),
        EntrySource::Host(host) => Subject::Host(host.clone()),
    }
}

/// Each check and host that `files` show, once.
pub(super) fn subjects(files: &[Arc<StatusFile>]) -> Vec<Subject> {
    let sources = files.iter().flat_map(|file| file.shown()).flat_map(|(sources, _)| sources);
    sources.collect::<BTreeSet<_>>().into_iter().map(subject).collect()
}

/// The maintenance of `source` as `page` shows it. Every page needs its times, which affect
/// uptime, but its notice is meant for one page.
fn window(
    maintenance: &Maintenance,
    source: &EntrySource,
    page: &str,
    all: &Pages,
) -> MaintenanceWindow {
    let Maintenance { from_ms, until_ms, ref notice, repeats, .. } = *maintenance;
    let covers_all_checks =
        matches!(source, EntrySource::Check(_)) && maintenance.resource.is_none();
    let meant = maintenance.status_page.as_deref().or(covers_all_checks.then_some(MAIN_PAGE));
    let notice =
        notice.as_deref().filter(|_| meant.unwrap_or_else(|| all.notice_page(source)) == page);
    MaintenanceWindow { from_ms, until_ms, notice: notice.map(str::to_owned), repeats }
}
