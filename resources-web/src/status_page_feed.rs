//! Keeps the model of each status page current, so that a request reads no history.
//!
//! An *event* here is any change of the live state, or of the pages' settings. After each event,
//! this task reads the `current` states, which is cheap, and compares them with those that each page
//! shows. Only for the pages that differ, or after enough time for all, does it read the `past` and
//! build a new model of the `page`. Before that, it adds any edit to the `record`.

mod current;
mod page;
mod past;
mod record;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join;
use resources_core::service::now_ms;
use resources_history::HistoryState;
use resources_model::uptime::KEPT_MS;
use resources_status::{Pages, ResultFlow, StatusFile, StatusSettingsReceiver};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_util::sync::CancellationToken;

pub(crate) use self::current::shows_notice;
use self::current::{Background, LiveView, subjects};
use self::page::PageState;
use self::past::Past;
use self::record::Record;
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

/// Beyond this many edits that wait to be recorded, only the newest of further ones is.
const MAX_WAITING_EDITS: usize = 16;

/// The settings of all pages, and since when they apply.
type Edit = (Arc<Pages>, u64);

struct Feed {
    state: Arc<AppState>,
    failures: ThrottledLog,
    /// The checks and hosts that were already logged as unknown.
    missing: BTreeSet<Subject>,
    /// The maintenance that was last read, which is used while history cannot be read.
    planned: MaintenanceWindows,
    /// See [`Background::without_result`].
    without_result: BTreeSet<Subject>,
    record: Record,
    pages: BTreeMap<String, PageState>,
}

/// Reads the record of earlier settings, and returns the task that updates the pages until `stop`.
pub(crate) fn run(
    state: Arc<AppState>,
    settings: StatusSettingsReceiver,
    stop: CancellationToken,
) -> impl Future<Output = ()> {
    let (failures, missing, planned, without_result, pages) = Default::default();
    let record = Record::load(&state);
    let feed = Feed { state, failures, missing, planned, without_result, record, pages };
    let (sender, edits) = mpsc::channel(MAX_WAITING_EDITS);
    let both = join(queue_edits(settings, sender), feed.keep_current(edits));
    async move {
        stop.run_until_cancelled(both).await;
    }
}

/// Queues the present settings and each later version, so that the record misses none that was
/// replaced while history was read.
async fn queue_edits(mut settings: StatusSettingsReceiver, queue: mpsc::Sender<Edit>) {
    loop {
        let edit = (Arc::clone(&settings.borrow_and_update()), now_ms());
        if queue.send(edit).await.is_err() || settings.changed().await.is_err() {
            return;
        }
    }
}

impl Feed {
    async fn keep_current(mut self, mut edits: mpsc::Receiver<Edit>) {
        let mut events = self.state.live.changes();
        let started = Instant::now();
        let mut edit = edits.recv().await;
        let first = edit.as_ref().map(|(pages, _)| Arc::clone(pages)).unwrap_or_default();
        let (mut due, mut pages) = (started, Arc::clone(&first));
        // History is written a moment after an event, so what is read from it right away may be
        // outdated. Each event is therefore followed by a second comparison, and each change by a
        // second model.
        let mut had_event = false;
        loop {
            events.mark_unchanged();
            let (began, view) = (Instant::now(), LiveView::new(&self.state));
            while let Some((edited, at_ms)) = edit.take().or_else(|| edits.try_recv().ok()) {
                pages = edited;
                self.record.add(&pages, true, &view, at_ms);
                self.pages.retain(|name, _| pages.all().iter().any(|page| page.name() == name));
                self.state.status_page.update(Vec::new(), &pages);
            }
            self.record.add(&pages, false, &view, now_ms());
            self.record.follow_hosts(&self.state).await;
            if let Err(error) = self.record.store(&self.state).await {
                self.failures
                    .warn("cannot store the status pages' earlier settings", &error.to_string());
            }
            if pages.all().is_empty() {
                edit = edits.recv().await;
                if edit.is_none() {
                    return std::future::pending().await;
                }
                continue;
            }
            self.read_maintenance(&pages).await;
            self.without_result.retain(|subject| !view.has_result(subject));
            // Checks and hosts need a moment to report after startup.
            if view.flow == ResultFlow::Arriving
                && (!Arc::ptr_eq(&pages, &first) || began >= started + MAX_RENDER_INTERVAL)
            {
                self.log_missing(&pages, &view);
            }
            let mut changed = pages.all().to_vec();
            changed.retain(|file| {
                let known = self.pages.get(file.name()).filter(|page| page.is_settled);
                known.is_none_or(|page| {
                    page.shown != Some(view.states(file, self.background(&pages)))
                })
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
                Some(next) = edits.recv() => {
                    edit = Some(next);
                    true
                }
                is_event = next_event => is_event,
            };
        }
    }

    const fn background<'a>(&'a self, pages: &'a Pages) -> Background<'a> {
        let Self { planned, without_result, record, .. } = self;
        Background { pages, settings: &record.settings, planned, without_result }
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
            let stem = self.record.settings.page(name).map_or(name, |page| &page.file_stem);
            if self.pages.get(name).is_none_or(|page| page.file_stem != stem) {
                self.pages.insert(name.to_owned(), PageState::load(&self.state, stem));
            }
        }
        let mut pasts = Vec::new();
        let mut read = timeout(READ_TIMEOUT, self.read_history(files, &mut pasts)).await;
        // A host that has moved meanwhile was not found under its former name.
        if self.record.follow_hosts(&self.state).await {
            pasts.clear();
            read = timeout(READ_TIMEOUT, self.read_history(files, &mut pasts)).await;
        }
        let read = read.unwrap_or_else(|_| Err(ApiError::unavailable("history is too slow")));
        if let Err(error) = &read {
            self.failures.warn("the status page lacks uptime and new incidents", error.message());
        }
        for (subject, has_result) in pasts.iter().flat_map(|past| &past.have_results) {
            if *has_result {
                self.without_result.remove(subject);
            } else {
                self.without_result.insert(subject.clone());
            }
        }
        // Reading history can take seconds. States from before could contradict the incidents, for
        // example by showing a check as up during its outage.
        let mut view = LiveView::new(&self.state);
        let shown: Vec<_> =
            files.iter().map(|file| view.states(file, self.background(all))).collect();
        view.hold_back_new_checks(files).await;
        let mut pasts = pasts.into_iter();
        for (file, shown) in files.iter().zip(shown) {
            let states = view.states(file, self.background(all));
            let Some(page) = self.pages.get_mut(file.name()) else { continue };
            let Some(record) = self.record.settings.page(file.name()) else { continue };
            let (entries, months) = match pasts.next() {
                Some(Past { entries, months, .. }) => (Some(entries), months),
                // With history off there is nothing to read.
                None => (read.is_ok().then(Vec::new), record.months(now_ms())),
            };
            page.is_settled = page.shown.replace(shown) == page.shown;
            match page.build(states, entries, months).await {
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
        &self,
        files: &[Arc<StatusFile>],
        pasts: &mut Vec<Past>,
    ) -> ApiResult<Duration> {
        if *self.state.history.state().borrow() == HistoryState::Off {
            return Ok(Duration::ZERO);
        }
        if let Some(problem) = &self.record.problem {
            return Err(ApiError::unavailable(problem));
        }
        let now_ms = now_ms();
        let from_ms = now_ms.saturating_sub(KEPT_MS);
        let settings = &self.record.settings;
        let subjects = past::subjects(files.iter().filter_map(|file| settings.page(file.name())));
        let mut timelines = TimelinePages::new(&self.state, subjects, from_ms, now_ms).await?;
        let (began, view) = (Instant::now(), LiveView::new(&self.state));
        for name in files.iter().map(|file| file.name()) {
            let (record, page) =
                settings.page(name).zip(self.pages.get(name)).ok_or_else(ApiError::internal)?;
            let past =
                past::read(&mut timelines, (settings, record), &page.published, &view, now_ms);
            pasts.push(past.await?);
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
