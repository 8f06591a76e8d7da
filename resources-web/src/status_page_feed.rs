//! Keeps the model of each status page current, so that a request reads no history.
//!
//! An *event* here is any change of the live state, or of the pages' settings. After each event,
//! this task reads the `current` states, which is cheap, and compares them with those that each page
//! shows. Only for the pages that differ, or after enough time for all, does it read the `past` and
//! build a new model.

mod current;
mod past;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use resources_core::service::now_ms;
use resources_model::uptime::KEPT_MS;
use resources_service::atomic_file;
use resources_status::defaults::MAIN_PAGE;
use resources_status::{
    EntrySource, Observed, Pages, Published, Rendered, ResultFlow, StatusFile,
    StatusSettingsReceiver,
};
use tokio::task::{JoinError, spawn_blocking};
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_util::sync::CancellationToken;

use self::current::{CurrentStates, LiveView, subjects};
use crate::defaults::{MAX_RENDER_INTERVAL, MIN_RENDER_INTERVAL, STATUS_PLANNED_MS};
use crate::error::{ApiError, ApiResult};
use crate::state::AppState;
use crate::throttled_log::ThrottledLog;
use crate::uptime::{MaintenanceWindows, Subject, TimelinePages};

/// If reading history takes longer than this, the remaining pages get no uptime.
const READ_TIMEOUT: Duration = Duration::from_secs(15);

/// The pause after a change is this many times as long as reading history for it took, so that a
/// flapping check on many large pages takes a small share of a core.
const PAUSE_FACTOR: u32 = 60;

/// Comparing an entry takes some microseconds, so thousands of them are compared less often.
const PAUSE_PER_ENTRY: Duration = Duration::from_millis(1);

struct Feed {
    state: Arc<AppState>,
    failures: ThrottledLog,
    /// The checks and hosts that were already logged as unknown.
    missing: BTreeSet<Subject>,
    /// The maintenance that was last read, which is used while history cannot be read.
    planned: MaintenanceWindows,
    pages: BTreeMap<String, PageState>,
}

/// What the task keeps between two models of a page.
#[derive(Default)]
struct PageState {
    shown: Option<CurrentStates>,
    /// Whether the last two models had the same states.
    is_settled: bool,
    /// The outages and whole months that were last read, by the entry's checks or host. They are
    /// used while history cannot be read, so that no incident leaves the page and returns as new.
    last_read: BTreeMap<(Vec<EntrySource>, usize), Observed>,
    /// The incidents and feed entries that the page has shown. They are kept across restarts, so
    /// that their ids stay the same.
    published: Published,
    /// The file in which `published` is stored; `None` without a history file.
    published_file: Option<PathBuf>,
    /// The revision of `published` in that file.
    stored: Option<u64>,
}

/// Updates the pages until `stop`.
pub(crate) async fn run(
    state: Arc<AppState>,
    settings: StatusSettingsReceiver,
    stop: CancellationToken,
) {
    let (failures, missing, planned, pages) = Default::default();
    let feed = Feed { state, failures, missing, planned, pages };
    stop.run_until_cancelled(feed.keep_current(settings)).await;
}

impl Feed {
    async fn keep_current(mut self, mut settings: StatusSettingsReceiver) {
        let mut events = self.state.live.changes();
        let started = Instant::now();
        let (mut due, first) = (started, Arc::clone(&settings.borrow()));
        // History is written a moment after an event, so what is read from it right away may be
        // outdated. Each event is therefore followed by a second comparison, and each change by a
        // second model.
        let mut had_event = false;
        loop {
            let pages = Arc::clone(&settings.borrow_and_update());
            self.pages.retain(|name, _| pages.all().iter().any(|page| page.name() == name));
            self.state.status_page.update(Vec::new(), &pages);
            if pages.all().is_empty() {
                if settings.changed().await.is_err() {
                    return std::future::pending().await;
                }
                continue;
            }
            events.mark_unchanged();
            let began = Instant::now();
            self.read_maintenance(&pages).await;
            let view = LiveView::new(&self.state);
            // Checks and hosts need a moment to report after startup.
            if view.flow == ResultFlow::Arriving
                && (!Arc::ptr_eq(&pages, &first) || began >= started + MAX_RENDER_INTERVAL)
            {
                self.log_missing(&pages, &view);
            }
            let mut changed = pages.all().to_vec();
            changed.retain(|file| {
                let known = self.pages.get(file.name()).filter(|page| page.is_settled);
                known
                    .is_none_or(|page| page.shown != Some(view.states(file, &pages, &self.planned)))
            });
            let outdated = if began >= due { pages.all() } else { &changed };
            if outdated.len() == pages.all().len() {
                due = began + MAX_RENDER_INTERVAL;
            }
            let entries: usize = pages.all().iter().map(|page| page.shown().count()).sum();
            let mut pause = PAUSE_PER_ENTRY
                .mul_f64(entries as f64)
                .clamp(MIN_RENDER_INTERVAL, MAX_RENDER_INTERVAL / 2);
            if !outdated.is_empty() {
                let share = changed.len() as f64 / outdated.len() as f64;
                let took = self.update(outdated, &pages).await.mul_f64(share);
                pause = (took * PAUSE_FACTOR).clamp(pause, MAX_RENDER_INTERVAL / 2);
            }
            let is_settled = !had_event && self.pages.values().all(|page| page.is_settled);
            let next_event = async {
                sleep(pause).await;
                tokio::select! {
                    biased;
                    Ok(()) = events.changed() => true,
                    () = sleep_until(if is_settled { due } else { began }) => false,
                }
            };
            // New settings end the pause, because requests wait for them.
            had_event = tokio::select! {
                Ok(()) = settings.changed() => true,
                is_event = next_event => is_event,
            };
        }
    }

    async fn read_maintenance(&mut self, pages: &Pages) {
        let (coming, subjects) = (now_ms()..now_ms() + STATUS_PLANNED_MS, subjects(pages.all()));
        match self
            .state
            .alerts
            .read(move |file| MaintenanceWindows::read(file, coming, &subjects))
            .await
        {
            Ok(planned) => self.planned = planned,
            Err(error) => {
                self.failures.warn("the status page lacks new maintenance", &error.to_string());
            }
        }
    }

    /// Builds new models of `files`. Returns how long it took to read their history.
    async fn update(&mut self, files: &[Arc<StatusFile>], all: &Pages) -> Duration {
        for name in files.iter().map(|file| file.name()) {
            self.pages.entry(name.to_owned()).or_insert_with(|| PageState::load(&self.state, name));
        }
        let mut pasts = Vec::new();
        let read = timeout(READ_TIMEOUT, self.read_history(files, &mut pasts)).await;
        let read = read.unwrap_or_else(|_| Err(ApiError::unavailable("history is too slow")));
        if let Err(error) = &read {
            self.failures.warn("the status page lacks uptime and new incidents", error.message());
        }
        // Reading history can take seconds. States from before could contradict the incidents, for
        // example by showing a check as up during its outage.
        let mut view = LiveView::new(&self.state);
        let shown: Vec<_> =
            files.iter().map(|file| view.states(file, all, &self.planned)).collect();
        view.hold_back_new_checks(files).await;
        let mut pasts = pasts.into_iter();
        for (file, shown) in files.iter().zip(shown) {
            let Some(page) = self.pages.get_mut(file.name()) else { continue };
            page.is_settled = page.shown.replace(shown) == page.shown;
            match page.build(view.states(file, all, &self.planned), pasts.next()).await {
                Ok(rendered) => {
                    if let Err(error) = page.store().await {
                        self.failures.warn(
                            "cannot store the IDs of the status page's incidents",
                            &error.to_string(),
                        );
                    }
                    self.state.status_page.update(vec![rendered], all);
                }
                Err(error) => {
                    self.failures.warn("cannot render the status page", &error.to_string());
                }
            }
        }
        read.unwrap_or_default()
    }

    /// Adds the past of each of `files` to `pasts`. Returns how long that took, without the wait for
    /// history's commit.
    async fn read_history(
        &mut self,
        files: &[Arc<StatusFile>],
        pasts: &mut Vec<Vec<Observed>>,
    ) -> ApiResult<Duration> {
        if self.state.history.reader().is_none() {
            return Ok(Duration::ZERO);
        }
        let now_ms = now_ms();
        let from_ms = now_ms.saturating_sub(KEPT_MS);
        let mut timelines =
            TimelinePages::new(&self.state, subjects(files), from_ms, now_ms).await?;
        let (began, view) = (Instant::now(), LiveView::new(&self.state));
        let holds = view.locations.holds_ms();
        for file in files {
            let page = self.pages.get_mut(file.name()).ok_or_else(ApiError::internal)?;
            pasts.push(
                past::read(&mut timelines, file, &view, &holds, &mut page.published, now_ms)
                    .await?,
            );
        }
        Ok(began.elapsed())
    }

    /// Logs each unknown check or host once, until it becomes known.
    fn log_missing(&mut self, pages: &Pages, view: &LiveView) {
        let missing: BTreeSet<_> =
            subjects(pages.all()).into_iter().filter(|it| !view.has(it)).collect();
        for subject in missing.difference(&self.missing) {
            let (kind, name) = (subject.kind(), subject.name());
            tracing::warn!(
                "the status page shows the {kind} {name} as unknown, because no such {kind} \
                 reports; if the name is wrong, correct it in the settings of the status page"
            );
        }
        self.missing = missing;
    }
}

impl PageState {
    fn load(state: &AppState, name: &str) -> Self {
        let extension =
            if name == MAIN_PAGE { "status.json" } else { &format!("status.{name}.json") };
        let history_file = state.settings.args.history.file().ok().flatten();
        let published_file = history_file.map(|file| file.with_extension(extension));
        let json = published_file.as_ref().and_then(|file| std::fs::read(file).ok());
        let published: Published =
            json.and_then(|json| serde_json::from_slice(&json).ok()).unwrap_or_default();
        Self { stored: published.revision(), published, published_file, ..Self::default() }
    }

    /// Builds a model from the current states, and from each entry's `past` if that could be read.
    async fn build(
        &mut self,
        current: CurrentStates,
        past: Option<Vec<Observed>>,
    ) -> Result<Rendered, JoinError> {
        let CurrentStates { file, flow, mut observed } = current;
        let (known, mut past) = (std::mem::take(&mut self.last_read), past.into_iter().flatten());
        for ((sources, needed), entry) in file.shown().zip(&mut observed) {
            let key = (sources.to_vec(), needed);
            let past =
                past.next().or_else(|| known.get(&key).cloned()).unwrap_or(Observed::UNKNOWN);
            let months = past.months.iter().filter(|it| !it.is_running).cloned().collect();
            self.last_read.insert(
                key,
                Observed { months, outages: past.outages.clone(), ..Observed::UNKNOWN },
            );
            (entry.periods, entry.since_first) = (past.periods, past.since_first);
            (entry.months, entry.outages) = (past.months, past.outages);
        }
        let mut published = self.published.clone();
        let build =
            move || (Rendered::new(&mut published, &file, &observed, flow, now_ms()), published);
        let (rendered, published) = spawn_blocking(build).await?;
        self.published = published;
        Ok(rendered)
    }

    /// Stores `published` if it has changed. A failure is retried with the next model.
    async fn store(&mut self) -> std::io::Result<()> {
        let revision = self.published.revision();
        if let Some(file) = self.published_file.clone().filter(|_| revision != self.stored) {
            let json = serde_json::to_vec(&self.published)?;
            spawn_blocking(move || atomic_file::write(&file, &json, Some(0o600))).await??;
            self.stored = revision;
        }
        Ok(())
    }
}
