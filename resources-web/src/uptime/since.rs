//! Finds since when each check has had its verdict. A location knows that only since its checker
//! started or the check was edited, so the time comes from the check's timeline.

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::Duration;

use resources_model::checks::Verdict;
use resources_model::uptime::KEPT_MS;
use resources_service::lock;
use tokio::time::timeout;

use super::{Subject, TimelinePages};
use crate::error::ApiResult;
use crate::protocol::Check;
use crate::state::AppState;

/// While history is busy or damaged, the locations' own times are shown after this wait.
const PATIENCE: Duration = Duration::from_secs(2);

/// How long a time from history is used again. It is less for a new verdict, as history may not have
/// written the results before it yet.
const MAX_REUSE_MS: u64 = 600_000;

/// The times that were read from history, by check.
#[derive(Debug, Default)]
pub(crate) struct VerdictStarts(Mutex<HashMap<Box<str>, Start>>);

#[derive(Debug)]
struct Start {
    /// The verdict and its start according to the locations. When either changes, history is read
    /// again.
    reported: (Verdict, Option<u64>),
    since_ms: Option<u64>,
    expires_ms: u64,
}

/// Corrects the `since_ms` of `checks`.
pub(crate) async fn date_verdicts(state: &AppState, checks: &mut [Check], now_ms: u64) {
    let starts = &state.verdict_starts.0;
    lock(starts).retain(|_, it| (now_ms..=now_ms + MAX_REUSE_MS).contains(&it.expires_ms));
    let known = |check: &Check| {
        let starts = lock(starts);
        let start = starts.get(&check.name);
        start.filter(|it| it.reported == (check.verdict, check.since_ms)).map(|it| it.since_ms)
    };
    let has_timeline =
        |it: &&Check| it.since_ms.is_some() && it.job.is_none() && it.domain.is_none();
    let unread = checks.iter().filter(has_timeline).filter(|it| known(it).is_none());
    let unread: HashMap<_, _> = unread.map(|it| (Subject::Check(it.name.clone()), it)).collect();
    if !unread.is_empty() {
        timeout(PATIENCE, read(state, &unread, now_ms)).await.ok();
    }
    for check in checks {
        check.since_ms = known(check).flatten().or(check.since_ms);
    }
}

async fn read(state: &AppState, checks: &HashMap<Subject, &Check>, now_ms: u64) -> ApiResult<()> {
    let (subjects, from_ms) = (checks.keys().cloned().collect(), now_ms.saturating_sub(KEPT_MS));
    let mut pages = TimelinePages::new(state, subjects, from_ms, now_ms).await?;
    while let Some(page) = pages.next(|timeline| timeline.verdict_since).await? {
        for (subject, found) in page {
            let Check { name, verdict, since_ms, .. } = checks[&subject];
            let age_ms = now_ms.saturating_sub(since_ms.unwrap_or(now_ms));
            let start = Start {
                reported: (*verdict, *since_ms),
                since_ms: found.filter(|(found, _)| found == verdict).map(|(_, ms)| ms),
                expires_ms: now_ms + (age_ms / 4).min(MAX_REUSE_MS),
            };
            lock(&state.verdict_starts.0).insert(name.clone(), start);
        }
    }
    Ok(())
}
