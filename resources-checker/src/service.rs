//! Runs the checker's main loop: it starts the attempts that are due, reloads the checks, and
//! writes the *list*, the file with all results that the tracker reads. The module `schedule`
//! decides what is due, including retries.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use resources_model::contract::{ConfigError, List};
use resources_service::editing::{self, Part, SettingsDir};
use resources_service::reload::{Format as _, Source};
use resources_service::{Failure, config_errors, now_ms};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;

use crate::check::Check;
use crate::file::{Checks, ChecksFile};
use crate::list::{self, PERIOD};
use crate::outcome::Outcome;
use crate::output_dir::OutputDir;
use crate::protocol::domain::rdap;
use crate::schedule::{Schedule, milliseconds};

/// The minimum time between two writes of the list.
const MIN_PAUSE_MS: u64 = 100;

/// If the checker wakes up later than planned by more than this, or the clock is set by more than
/// this, all checks start over. The checker cannot vouch for a time in which it was not running.
const JUMP_MS: u64 = 5_000;

/// A checker that has loaded its checks.
#[derive(Debug)]
pub struct Checker {
    checks: watch::Receiver<Checks>,
    file_errors: watch::Receiver<Vec<ConfigError>>,
    dir: OutputDir,
}

impl Checker {
    /// Loads the checks from `source` and from the `dashboard`, and opens the output directory
    /// `dir`. Needs a tokio runtime.
    ///
    /// # Errors
    /// When the directory cannot be used, or a required file is unreadable or invalid.
    pub fn open(
        source: Option<Source>,
        dashboard: &SettingsDir,
        dir: &Path,
    ) -> Result<Self, Failure> {
        // `resources up` has no state directory, but its settings directory lasts too.
        let state_dir = source.as_ref().and_then(|it| Some(it.copy.as_ref()?.parent()?.to_owned()));
        let state_dir = state_dir.or_else(|| dashboard.of(Part::Checks.name()));
        rdap::CACHE.lock().open(state_dir.as_deref().unwrap_or(dir));
        let mut dir = OutputDir::open(dir)?;
        let checks =
            editing::watch_settings(ChecksFile, source, dashboard).inspect_err(|failure| {
                dir.write_error(&format!("no check runs: {failure}"));
            })?;
        allow_open_files();
        Ok(Self { checks, file_errors: config_errors(), dir })
    }

    /// Runs the checks until `stop`.
    ///
    /// # Errors
    /// When the runtime has cancelled an attempt's task.
    pub fn run(self, stop: CancellationToken) -> BoxFuture<'static, Result<(), Failure>> {
        // Boxed, so that the service is compiled once here, and not again in each crate that awaits
        // it.
        Box::pin(self.run_until(stop))
    }

    async fn run_until(mut self, stop: CancellationToken) -> Result<(), Failure> {
        let running = async {
            loop {
                if let Err(failure) = self.run_until_jump().await {
                    break Err(failure);
                }
                tracing::warn!(
                    "the checker was suspended, or the clock was changed; restarting all checks"
                );
            }
        };
        let outcome = stop.run_until_cancelled(running).await.unwrap_or(Ok(()));
        if !self.checks.borrow().is_empty() {
            self.dir.write_error("the checker was stopped; start the service resources-checker");
        }
        outcome
    }

    /// Runs the checks. Returns `Ok` after a time jump of more than `JUMP_MS`, so that the caller
    /// starts over. `steady_ms` is the monotonic time since this call, and `start_ms` is the Unix
    /// time at which `steady_ms` was zero.
    async fn run_until_jump(&mut self) -> Result<(), Failure> {
        let (start, mut start_ms) = (Instant::now(), now_ms());
        let mut schedule = Schedule::default();
        let mut attempts: JoinSet<(Arc<Check>, Outcome)> = JoinSet::new();
        let mut pace = Pace::default();
        self.reload(&mut schedule, &mut pace, 0);
        loop {
            let steady_ms = milliseconds(start.elapsed());
            schedule.begin_due(steady_ms, |check| {
                attempts.spawn(async move {
                    let outcome = check.attempt().await;
                    (check, outcome)
                });
            });
            pace.has_changes |= schedule.take_changes();
            if pace.next_ms().is_some_and(|next_ms| next_ms <= steady_ms) {
                let items =
                    schedule.reported().map(|(it, result)| list::item(it, result, start_ms));
                self.dir.write(&self.outline(schedule.reported().next().is_none()), &items);
                (pace.written_ms, pace.has_changes) = (steady_ms, false);
            }
            let wake_ms = schedule.next_ms().into_iter().chain(pace.next_ms()).min();
            let mut ended = None;
            tokio::select! {
                () = sleep_until(start + Duration::from_millis(wake_ms.unwrap_or_default())),
                    if wake_ms.is_some() => {}
                Some(joined) = attempts.join_next() => ended = Some(joined),
                Ok(()) = self.checks.changed() => {
                    self.reload(&mut schedule, &mut pace, milliseconds(start.elapsed()));
                }
                Ok(()) = self.file_errors.changed() => pace.has_changes = true,
            }
            let steady_ms = milliseconds(start.elapsed());
            let jump_ms = now_ms().abs_diff(start_ms + steady_ms);
            if wake_ms.is_none() {
                start_ms = now_ms().saturating_sub(steady_ms);
            } else if jump_ms > JUMP_MS || wake_ms.is_some_and(|ms| steady_ms > ms + JUMP_MS) {
                return Ok(());
            }
            while let Some(joined) = ended.take().or_else(|| attempts.try_join_next()) {
                let (check, outcome) = joined.map_err(Failure::failed)?;
                schedule.finish(&check, outcome, steady_ms);
            }
        }
    }

    fn reload(&mut self, schedule: &mut Schedule, pace: &mut Pace, steady_ms: u64) {
        let checks = self.checks.borrow_and_update();
        tracing::info!(checks = checks.len(), "active checks: {}", checks.len());
        schedule.set(&checks, steady_ms);
        let shortest = checks.iter().map(|check| check.every).min();
        pace.period_ms = shortest.map(|period| milliseconds(period.min(PERIOD)));
    }

    /// The cause of an error in a checks file, and which checks are active in the meantime.
    fn file_error(&self) -> Option<(Box<str>, String)> {
        let errors = self.file_errors.borrow();
        let error = errors.iter().find(|it| &*it.settings == ChecksFile::ID)?;
        Some((error.cause.clone()?, error.effect.to_string()))
    }

    /// The list without its items. `is_empty` is whether there are no checks.
    fn outline(&self, is_empty: bool) -> List {
        let mut list = list::outline();
        list.paused =
            Some(self.checks.borrow().paused.clone()).filter(|it| it.len() <= List::MAX_PAUSED);
        match (self.file_error(), is_empty) {
            (Some((cause, _)), true) => list.with_error(&format!("no check runs: {cause}")),
            (Some((cause, effect)), false) => list.with_hint(&format!("{effect}: {cause}")),
            (None, is_empty) => {
                list.ended = is_empty;
                list
            }
        }
    }
}

/// Decides when the list is written.
#[derive(Debug, Default)]
struct Pace {
    /// The time between two regular writes; `None` if there are no checks.
    period_ms: Option<u64>,
    /// When the list was last written.
    written_ms: u64,
    has_changes: bool,
}

impl Pace {
    fn next_ms(&self) -> Option<u64> {
        Some(self.written_ms + if self.has_changes { MIN_PAUSE_MS } else { self.period_ms? })
    }
}

/// Raises the limit on open files as far as needed and allowed. Each hanging attempt holds up to
/// two descriptors, and the usual limit is 1,024.
pub fn allow_open_files() {
    #[cfg(unix)]
    {
        use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
        /// macOS rejects a higher limit.
        const WANTED: u64 = 10_240;
        let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
        let wanted = maximum.map_or(WANTED, |maximum| maximum.min(WANTED));
        if current.is_some_and(|current| current < wanted)
            && let Err(error) =
                setrlimit(Resource::Nofile, Rlimit { current: Some(wanted), maximum })
        {
            tracing::warn!("cannot raise the limit on open files to {wanted}: {error}");
        }
    }
}

#[cfg(test)]
mod tests;
