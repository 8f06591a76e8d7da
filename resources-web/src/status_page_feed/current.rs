//! Reads the part of a status page's content that does not come from history.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use resources_core::service::now_ms;
use resources_history::alerts::Maintenance;
use resources_model::checks::Verdict;
use resources_model::contract::SilenceMessage;
use resources_status::{
    CheckSettings, EntrySource, MaintenanceWindow, Observed, Pages, PastSettings, ResultFlow,
    StatusFile,
};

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

/// What decides a page's current states, beside the live view.
#[derive(Clone, Copy)]
pub(super) struct Background<'a> {
    pub(super) pages: &'a Pages,
    pub(super) settings: &'a PastSettings,
    pub(super) planned: &'a MaintenanceWindows,
    /// The checks that had never had a result when history was last read.
    pub(super) without_result: &'a BTreeSet<Subject>,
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

    pub(super) fn settings_of(&self, check: &str, hold_ms: Option<u64>) -> CheckSettings {
        CheckSettings { hold_ms, is_paused: self.checks.get(check).map(|it| it.is_paused) }
    }

    /// Whether `subject` is a check with a result that counts. Failures before its first success do
    /// not, unless it is a job.
    pub(super) fn has_result(&self, subject: &Subject) -> bool {
        self.checks.get(subject.name()).is_some_and(|it| {
            it.verdict == Verdict::Up || (it.verdict == Verdict::Down && it.job.is_some())
        })
    }

    pub(super) fn states(
        &self,
        file: &Arc<StatusFile>,
        background: Background<'_>,
    ) -> CurrentStates {
        let Background { pages, settings, planned, without_result } = background;
        let now_ms = self.locations.now_ms;
        let replaced_ms = settings.page(file.name()).map_or(0, |page| page.replaced_ms);
        // Every page needs the times of a maintenance, which affect uptime, but its notice is meant
        // for one page.
        let window = |maintenance: &Maintenance, source| {
            let Maintenance { from_ms, until_ms, repeats, planned_ms, .. } = *maintenance;
            let Maintenance { notice, resource, status_page, .. } = maintenance;
            let page = pages.notice_page(source, resource.as_deref(), status_page.as_deref());
            let notice =
                notice.as_deref().filter(|_| page == file.name() && planned_ms > replaced_ms);
            MaintenanceWindow { from_ms, until_ms, notice: notice.map(str::to_owned), repeats }
        };
        let observe = |source| {
            let (subject, mut observed) = (subject(source), Observed::UNKNOWN);
            observed.maintenance.extend(planned.open(&subject).map(|it| window(it, source)));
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
            several => {
                let is_idle = |it: &&EntrySource| {
                    settings.is_paused(it) || without_result.contains(&subject(it))
                };
                let are_all_idle = several.iter().all(|it| is_idle(&it));
                let counted = several.iter().filter(|it| are_all_idle || !is_idle(it));
                Observed::combine(counted.map(observe).collect(), needed, now_ms)
            }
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

/// Whether one of `pages` shows the notice of `silence`.
pub(crate) fn shows_notice(pages: &Pages, silence: &SilenceMessage) -> bool {
    let (resource, named) = (silence.resource.as_deref(), silence.status_page.as_deref());
    pages.all().iter().any(|page| {
        page.shown().flat_map(|(sources, _)| sources).any(|source| {
            subject(source).is_covered_by(silence.host.as_str(), resource)
                && pages.notice_page(source, resource, named) == page.name()
        })
    })
}
