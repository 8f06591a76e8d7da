//! The task that notifies all browsers when a vote on a check has changed, and records the latest
//! results.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::mem::discriminant;
use std::path::Path;
use std::sync::{Arc, MutexGuard, PoisonError};
use std::time::Duration;

use futures_util::future::OptionFuture;
use resources_core::bus::LinkState;
use resources_core::checks::Verdict;
use resources_core::service::now_ms;
use resources_service::atomic_file;
use tokio::time::sleep;

use super::Live;
use crate::checks::{LatestResults, Places, ReportedJobs};
use crate::protocol::{AlertingState, Check, CheckCounts, Message, PipelineState};

/// The minimum time between two messages about checks.
const PUSH_EVERY: Duration = Duration::from_secs(1);

impl Live {
    /// A snapshot of all locations at `now_ms`, from which verdicts are computed without the lock.
    pub(crate) fn places(&self, now_ms: u64) -> Places {
        let linked_ms = self.states.link.borrow().up_since_ms();
        let (closed, state) = (self.closed_way(), self.state());
        let (all, quorums) = (state.fleet.places(), state.alerts.quorums());
        let is_off = state.alerts.alerting().state == AlertingState::Off;
        let jobs = ReportedJobs {
            all: state.alerts.jobs(),
            closed: closed
                .filter(|_| linked_ms.is_none())
                .or(is_off.then_some("the observer is down")),
        };
        Places { all, quorums, jobs, closed, linked_ms: linked_ms.unwrap_or_default(), now_ms }
    }

    pub(crate) fn results(&self) -> MutexGuard<'_, LatestResults> {
        self.results.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Loads the check results that the last run stored. The file is deleted, because it would be
    /// outdated after a crash.
    pub(crate) fn restore_results(&self, file: &Path) {
        let Ok(json) = std::fs::read(file) else { return };
        *self.results() = serde_json::from_slice(&json).unwrap_or_default();
        std::fs::remove_file(file).ok();
    }

    /// Stores the latest check results. To spare flash storage this happens only at shutdown;
    /// uptime and outages do not depend on them.
    pub(crate) fn store_results(&self, file: &Path) {
        let mut results = self.results();
        results.interrupt(now_ms());
        if !results.is_empty()
            && let Ok(json) = serde_json::to_vec(&*results)
            && let Err(error) = atomic_file::write(file, &json, Some(0o600))
        {
            tracing::warn!("cannot store the latest check results in {}: {error}", file.display());
        }
    }

    /// Why no sample can reach this server, if a reason is known.
    pub(crate) fn closed_way(&self) -> Option<&'static str> {
        if self.states.link.borrow().state != LinkState::Up {
            return Some("the hub has no connection to its broker");
        }
        let state = self.states.pipeline.borrow().state;
        matches!(state, PipelineState::NoAnalyzer | PipelineState::Stalled)
            .then_some("no analyzer of the hub works")
    }

    /// Sends the counts of verdicts whenever a vote has changed. Never returns.
    pub(crate) async fn watch_checks(self: Arc<Self>) {
        // Whatever changes a vote also sends browsers a message, except for a location that becomes
        // late, which has a timer below.
        let mut messages = self.end.subscribe();
        let (mut known, mut sent) = (Places::default(), fingerprint(&[]));
        loop {
            messages.mark_unchanged();
            let places = self.places(now_ms());
            if !places.is_same(&known) {
                let checks = places.checks();
                self.results().record(&checks, places.now_ms);
                let now = fingerprint(&checks);
                if std::mem::replace(&mut sent, now) != now {
                    self.push_checks(&checks);
                }
            }
            known = places;
            sleep(PUSH_EVERY).await;
            let until = |at_ms: u64| sleep(Duration::from_millis(at_ms.saturating_sub(now_ms())));
            tokio::select! {
                _ = messages.changed() => {}
                Some(()) = OptionFuture::from(known.next_late_ms().map(until)) => {}
            }
        }
    }

    fn push_checks(&self, checks: &[Check]) {
        let count = |verdict| checks.iter().map(|it| u32::from(it.verdict == verdict)).sum();
        let [up, down, unknown] = [Verdict::Up, Verdict::Down, Verdict::Unknown].map(count);
        let names = fingerprint_of_names(checks);
        self.push(|state, number| {
            let revision = state.checks.revision + 1;
            state.checks = CheckCounts { revision, up, down, unknown, names };
            Some(Message::Checks { number, server_time_ms: now_ms(), checks: state.checks })
        });
    }
}

fn fingerprint_of_names(checks: &[Check]) -> Option<u32> {
    let named = checks.iter().filter_map(|it| Some((&it.name, it.display_name.as_ref()?)));
    let (named, mut hasher) = (named.collect::<Vec<_>>(), DefaultHasher::new());
    named.hash(&mut hasher);
    u32::try_from(hasher.finish() >> 32).ok().filter(|_| !named.is_empty())
}

/// A hash that changes with the checks and their names, locations, votes and rules, but not with
/// their values and texts. It is never stored.
fn fingerprint(checks: &[Check]) -> u64 {
    let mut hasher = DefaultHasher::new();
    for check in checks {
        (&check.name, discriminant(&check.verdict), check.places_needed, check.places.len())
            .hash(&mut hasher);
        (&check.display_name, &check.group, &check.job).hash(&mut hasher);
        for place in &check.places {
            (place.host.as_str(), discriminant(&place.vote)).hash(&mut hasher);
        }
    }
    hasher.finish()
}
