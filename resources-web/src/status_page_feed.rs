//! Renders the public status page ahead of requests, and keeps its cache current.
//!
//! An *event* here is any change of the live state, or of the status page's settings. After each
//! event, this task reads the [`CurrentStates`], which is cheap, and compares them with the states
//! that the page shows. Only if they differ, or if enough time has passed, does it read uptime from
//! history and render the page. The shortest and the longest time between two renderings are set in
//! `defaults`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use resources_core::service::now_ms;
use resources_history::alerts::Maintenance;
use resources_model::checks::Verdict;
use resources_model::jobs;
use resources_service::atomic_file;
use resources_status::{
    EntrySource, MaintenanceWindow, Observed, Published, Rendered, ResultFlow, StatusFile,
    StatusSettingsReceiver,
};
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_util::sync::CancellationToken;

use crate::defaults::{MAX_RENDER_INTERVAL, MIN_RENDER_INTERVAL, STATUS_PLANNED_MS};
use crate::error::ApiError;
use crate::protocol::{Period, PeriodUptime};
use crate::state::AppState;
use crate::throttled_log::ThrottledLog;
use crate::uptime::{self, MaintenanceWindows, Subject, Timeline, TimelinePages};

/// If reading history takes longer than this, the page is rendered without uptime.
const READ_TIMEOUT: Duration = Duration::from_secs(15);

/// The pause after a rendering is at least this many times as long as the rendering, so that a
/// large page with a flapping check takes a bounded share of a core.
const PAUSE_FACTOR: u32 = 4;

/// A host's outage that raised no alert, such as a quick reboot, is shown as an incident only if it
/// lasted at least this long.
const HOST_HOLD_MS: u64 = 5 * 60_000;

/// The part of the status page's content that does not come from history.
#[derive(Debug, Clone, PartialEq)]
struct CurrentStates {
    file: Arc<StatusFile>,
    /// Whether samples and check results currently reach this server.
    news: ResultFlow,
    /// One for each entry, without uptime and outages.
    observed: Vec<Observed>,
}

/// The uptime in each period, and since the first result.
type Uptimes = (Vec<PeriodUptime>, Option<PeriodUptime>);

/// The state that the rendering task keeps between two renderings.
struct Feed {
    state: Arc<AppState>,
    failures: ThrottledLog,
    /// The checks and hosts that were already logged as unknown.
    missing: BTreeSet<EntrySource>,
    /// The maintenance (`planned`) and the outages that were last read. They are used while history
    /// cannot be read, so that no incident or maintenance leaves the page and then returns as new.
    planned: MaintenanceWindows,
    /// The start and the end of each outage, which has no end while it lasts.
    outages: BTreeMap<Subject, Vec<(u64, Option<u64>)>>,
    /// The incidents and feed entries that the page has shown. They are kept across restarts, so
    /// that their ids stay the same.
    published: Published,
    /// The file in which `published` is stored; `None` without a history file.
    published_file: Option<PathBuf>,
    /// The revision of `published` in that file.
    stored: Option<u64>,
}

/// Renders until `stop`.
pub(crate) async fn run(
    state: Arc<AppState>,
    files: StatusSettingsReceiver,
    stop: CancellationToken,
) {
    let (failures, missing, planned, outages) = Default::default();
    let history_file = state.settings.args.history.file().ok().flatten();
    let published_file = history_file.map(|file| file.with_extension("status.json"));
    let json = published_file.as_ref().and_then(|file| std::fs::read(file).ok());
    let published: Published =
        json.and_then(|json| serde_json::from_slice(&json).ok()).unwrap_or_default();
    let stored = published.revision();
    let feed =
        Feed { state, failures, missing, planned, outages, published, published_file, stored };
    stop.run_until_cancelled(feed.keep_current(files)).await;
}

impl Feed {
    async fn keep_current(mut self, mut files: StatusSettingsReceiver) {
        let mut events = self.state.live.changes();
        let started = Instant::now();
        let mut is_reloaded = false;
        let mut shown: Option<CurrentStates> = None;
        let mut due = started;
        // History is written a moment after an event, so what is read from it right away may be
        // outdated. Each event is therefore followed by a second comparison, and each change by a
        // second rendering.
        let mut had_event = false;
        loop {
            is_reloaded |= files.has_changed().unwrap_or(false);
            let file = files.borrow_and_update().clone();
            let Some(file) = file else {
                self.state.status_page.set(None);
                if files.changed().await.is_err() {
                    return std::future::pending().await;
                }
                (is_reloaded, shown) = (true, None);
                continue;
            };
            events.mark_unchanged();
            let began = Instant::now();
            let current = self.current_states(file).await;
            // Do not warn about unknown checks and hosts right after startup, because they need a
            // moment to report.
            if current.news != ResultFlow::Interrupted
                && (is_reloaded || began >= started + MAX_RENDER_INTERVAL)
            {
                self.log_missing(&current.file);
            }
            let has_changed = shown.as_ref() != Some(&current);
            if has_changed || began >= due {
                let rendered = self.render(current.file).await;
                let is_settled = !has_changed && shown.as_ref() == Some(&rendered);
                due = if is_settled { began + MAX_RENDER_INTERVAL } else { began };
                shown = Some(rendered);
            }
            sleep(
                (began.elapsed() * PAUSE_FACTOR)
                    .clamp(MIN_RENDER_INTERVAL, MAX_RENDER_INTERVAL / 2),
            )
            .await;
            let next_check = if had_event { began } else { due };
            had_event = tokio::select! {
                biased;
                Ok(()) = files.changed() => {
                    is_reloaded = true;
                    true
                }
                Ok(()) = events.changed() => true,
                () = sleep_until(next_check) => false,
            };
        }
    }

    async fn current_states(&mut self, file: Arc<StatusFile>) -> CurrentStates {
        let now_ms = now_ms();
        let coming = now_ms..now_ms + STATUS_PLANNED_MS;
        let subjects: Vec<Subject> = file.shown().map(subject).collect();
        let read =
            self.state.alerts.read(move |file| MaintenanceWindows::read(file, coming, &subjects));
        match read.await {
            Ok(planned) => self.planned = planned,
            Err(error) => {
                self.failures.warn("the status page lacks new maintenance", &error.to_string());
            }
        }
        let locations = self.state.live.locations(now_ms);
        let observe = |shown| {
            let subject = subject(shown);
            let verdict = uptime::current(&self.state, &subject, now_ms);
            Observed {
                verdict,
                is_paused: matches!(&subject, Subject::Check(name) if locations.check(name).is_some_and(|it| it.is_paused)),
                is_within_hold: matches!(&subject, Subject::Check(name) if locations.is_pending(name)),
                maintenance: self.planned.covering(&subject).map(window).collect(),
                ..Observed::UNKNOWN
            }
        };
        let news = if self.state.live.blocked_reason().is_some() {
            ResultFlow::Interrupted
        } else {
            ResultFlow::Arriving
        };
        CurrentStates { news, observed: file.shown().map(observe).collect(), file }
    }

    /// Renders the page, and returns the states that it shows. Reading history can take seconds, so
    /// the states are read again afterwards. States from before the read could contradict the
    /// incidents, for example by showing a check as up during its outage.
    async fn render(&mut self, file: Arc<StatusFile>) -> CurrentStates {
        let mut uptime = BTreeMap::new();
        if self.state.history.reader().is_some() {
            let read = timeout(READ_TIMEOUT, self.read_uptime(&file)).await;
            match read.unwrap_or_else(|_| Err(ApiError::unavailable("history is too slow"))) {
                Ok(read) => uptime = read,
                Err(error) => self
                    .failures
                    .warn("the status page lacks uptime and new incidents", error.message()),
            }
        }
        let current = self.current_states(file).await;
        let CurrentStates { file, news, mut observed } = current.clone();
        let locations = self.state.live.locations(now_ms());
        let down = file.shown().zip(&observed).filter_map(|(shown, observed)| match shown {
            EntrySource::Check(name) if observed.verdict == Verdict::Down => locations.check(name),
            _ => None,
        });
        let new = uptime::never_passed(&self.state, &down.collect::<Vec<_>>()).await;
        for (subject, observed) in file.shown().map(subject).zip(&mut observed) {
            // Before its first success, a check's failure is no more public than in its hold time.
            observed.is_within_hold |=
                matches!(&subject, Subject::Check(name) if new.contains(name));
            (observed.periods, observed.since_first) =
                uptime.get(&subject).cloned().unwrap_or_default();
            observed.outages = self.outages.get(&subject).cloned().unwrap_or_default();
        }
        let mut published = self.published.clone();
        let render =
            move || (Rendered::new(&mut published, &file, &observed, news, now_ms()), published);
        match spawn_blocking(render).await {
            Ok((rendered, published)) => {
                self.published = published;
                self.store().await;
                self.state.status_page.set(Some(rendered));
            }
            Err(error) => self.failures.warn("cannot render the status page", &error.to_string()),
        }
        current
    }

    /// Stores `published` if it has changed. A failure is retried with the next rendering.
    async fn store(&mut self) {
        let revision = self.published.revision();
        let Some(file) = self.published_file.clone().filter(|_| revision != self.stored) else {
            return;
        };
        let published = self.published.clone();
        let write =
            move || atomic_file::write(&file, &serde_json::to_vec(&published)?, Some(0o600));
        match spawn_blocking(write).await.unwrap_or_else(|error| Err(error.into())) {
            Ok(()) => self.stored = revision,
            Err(error) => self
                .failures
                .warn("cannot store the IDs of the status page's incidents", &error.to_string()),
        }
    }

    /// Returns the uptime of each known check and host, and keeps their outages.
    async fn read_uptime(
        &mut self,
        file: &StatusFile,
    ) -> Result<BTreeMap<Subject, Uptimes>, ApiError> {
        let distinct = BTreeSet::from_iter(file.shown().map(subject)).into_iter().collect();
        let mut pages = TimelinePages::new(&self.state, distinct, Period::Year, now_ms()).await?;
        let locations = self.state.live.locations(now_ms());
        let listed = file.shown().filter_map(|shown| match shown {
            EntrySource::Check(name) => Some((&**name, locations.hold_ms(name))),
            EntrySource::Host(_) => None,
        });
        let (holds, locations) = (self.published.update_holds(listed), Arc::new(locations));
        let numbers = move |subject: &Subject, timeline: &Timeline| {
            let hold_ms = match subject {
                Subject::Host(_) => HOST_HOLD_MS,
                Subject::Check(name) if name.starts_with(jobs::PREFIX) => 0,
                Subject::Check(name) => {
                    holds.get(name).copied().unwrap_or(locations.quorums.hold_ms(name))
                }
            };
            let is_alerting = matches!(subject, Subject::Check(name) if !locations.is_pending(name)
                && locations.check(name).is_some_and(|check| check.verdict == Verdict::Down));
            let periods = Period::ALL.map(|period| timeline.uptime(period)).to_vec();
            ((periods, timeline.uptime_since_first()), timeline.incidents(hold_ms, is_alerting))
        };
        let (mut uptime, mut all_outages) = (BTreeMap::new(), BTreeMap::new());
        while let Some(page) = pages.next_with_subject(numbers.clone()).await? {
            for (subject, (uptimes, outages)) in page {
                uptime.insert(subject.clone(), uptimes);
                all_outages.insert(subject, outages);
            }
        }
        self.outages = all_outages;
        Ok(uptime)
    }

    /// Logs each unknown check or host once, until it becomes known.
    fn log_missing(&mut self, file: &StatusFile) {
        let live = &self.state.live;
        let locations = live.locations(now_ms());
        let is_missing = |shown: &&EntrySource| match shown {
            EntrySource::Check(name) => locations.check(name).is_none(),
            EntrySource::Host(host) => !live.fleet(|fleet| fleet.has(host.as_str())),
        };
        let missing: BTreeSet<EntrySource> = file.shown().filter(is_missing).cloned().collect();
        for shown in missing.difference(&self.missing) {
            let (kind, name) = match shown {
                EntrySource::Check(name) => ("check", &**name),
                EntrySource::Host(name) => ("host", name.as_str()),
            };
            tracing::warn!(
                "the status page shows the {kind} {name} as unknown, because no such {kind} \
                 reports; if the name is wrong, correct it in the settings of the status page"
            );
        }
        self.missing = missing;
    }
}

fn subject(shown: &EntrySource) -> Subject {
    match shown {
        EntrySource::Check(name) => Subject::Check(name.clone()),
        EntrySource::Host(host) => Subject::Host(host.clone()),
    }
}

fn window(maintenance: &Maintenance) -> MaintenanceWindow {
    let Maintenance { from_ms, until_ms, ref notice, repeats, .. } = *maintenance;
    MaintenanceWindow { from_ms, until_ms, notice: notice.as_deref().map(str::to_owned), repeats }
}
