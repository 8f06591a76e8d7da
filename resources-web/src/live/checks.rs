//! The task that notifies all browsers when a vote (one location's result for a check) has changed,
//! and records the latest results.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::mem::discriminant;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::OptionFuture;
use resources_core::service::now_ms;
use resources_model::checks::Verdict;
use resources_service::editing::{self, exchange};
use resources_service::private;
use tokio::time::sleep;

use super::Live;
use crate::checks::{LatestResults, Locations, paused_in};
use crate::protocol::{Check, CheckCounts, Message};

/// The minimum time between two messages about checks.
const PUSH_EVERY: Duration = Duration::from_secs(1);

/// How often to try to watch the settings, while their directory or a file watch is missing.
const WATCH_RETRY: Duration = Duration::from_secs(10);

/// Sends the counts of verdicts whenever a vote has changed. Never returns.
pub(super) async fn watch(live: &Live) {
    // Every event that changes a vote also causes a message to the browsers, so those messages
    // serve as the wake-up signal. The exception is a location that becomes late, for which there
    // is a timer below.
    let mut messages = live.end.subscribe();
    let (mut known, mut sent) = (Locations::default(), fingerprint(&[]));
    loop {
        messages.mark_unchanged();
        let locations = live.locations(now_ms());
        if !locations.is_same(&known) {
            let checks = locations.checks();
            live.results().record(&checks, locations.now_ms);
            let now = fingerprint(&checks);
            if std::mem::replace(&mut sent, now) != now {
                push_counts(live, &checks);
            }
        }
        known = locations;
        sleep(PUSH_EVERY).await;
        let until = |at_ms: u64| sleep(Duration::from_millis(at_ms.saturating_sub(now_ms())));
        tokio::select! {
            _ = messages.changed() => {}
            Some(()) = OptionFuture::from(known.next_late_ms().map(until)) => {}
        }
    }
}

/// Follows which checks are paused in the settings that the hub's checker publishes in `dir`. Its
/// results leave those out. Never returns.
pub(crate) async fn watch_paused(live: &Live, dir: &Path) {
    let (mut changes, mut settings) = (None, editing::State::default());
    loop {
        changes = changes.or_else(|| exchange::Changes::new(dir).ok());
        // While the settings are unreadable, the last known ones stay.
        if let Ok(read) = exchange::state(dir) {
            settings = read.unwrap_or_default();
        }
        let dashboard = settings.fallback.as_ref().unwrap_or(&settings.dashboard);
        let paused: Arc<[_]> = paused_in(&settings.operator).chain(paused_in(dashboard)).collect();
        if live.state().paused_checks != paused {
            live.state().paused_checks = paused;
            push_counts(live, &live.locations(now_ms()).checks());
        }
        match &changes {
            Some(changes) => changes.next().await,
            None => sleep(WATCH_RETRY).await,
        }
    }
}

fn push_counts(live: &Live, checks: &[Check]) {
    let count = |verdict| checks.iter().map(|it| u32::from(it.verdict == verdict)).sum();
    let [up, down, unknown] = [Verdict::Up, Verdict::Down, Verdict::Unknown].map(count);
    let names = fingerprint_of_names(checks);
    live.push(|state, number| {
        let revision = state.checks.revision + 1;
        state.checks = CheckCounts { revision, up, down, unknown, names };
        Some(Message::Checks { number, server_time_ms: now_ms(), checks: state.checks })
    });
}

/// Loads the results that the server stored at its last shutdown. The file is then deleted: a crash
/// stores nothing, and the start after it must not load these outdated results again.
pub(super) fn restore_results(results: &mut LatestResults, file: &Path) {
    let Ok(json) = std::fs::read(file) else { return };
    *results = serde_json::from_slice(&json).unwrap_or_default();
    std::fs::remove_file(file).ok();
}

/// Stores the results. To spare flash storage this happens only at shutdown; uptime and outages do
/// not depend on them.
pub(super) fn store_results(results: &mut LatestResults, file: &Path) {
    results.interrupt(now_ms());
    if !results.is_empty()
        && let Ok(json) = serde_json::to_vec(&*results)
        && let Err(error) = private::write(file, &json)
    {
        tracing::warn!("cannot store the latest check results in {}: {error}", file.display());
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
        (&check.display_name, &check.group, &check.job, &check.domain).hash(&mut hasher);
        for location in &check.places {
            (location.host.as_str(), discriminant(&location.vote)).hash(&mut hasher);
        }
    }
    hasher.finish()
}
