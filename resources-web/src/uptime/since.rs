//! Finds since when each check has had its verdict. A location knows that only since its checker
//! started or the check was edited, so the time comes from the check's timeline.

use std::collections::HashMap;
use std::time::Duration;

use resources_model::uptime::KEPT_MS;
use resources_service::lock;
use tokio::time::timeout;

use super::{Subject, TimelinePages};
use crate::error::ApiResult;
use crate::protocol::Check;
use crate::state::AppState;

/// While history is busy or damaged, the locations' own times are shown after this wait.
const PATIENCE: Duration = Duration::from_secs(2);

/// Corrects the `since_ms` of `checks`.
pub(crate) async fn date_verdicts(state: &AppState, checks: &mut [Check], now_ms: u64) {
    let starts = &state.verdict_starts;
    lock(starts).expire(now_ms);
    let has_timeline =
        |it: &&Check| it.since_ms.is_some() && it.job.is_none() && it.domain.is_none();
    let unread = checks.iter().filter(has_timeline).filter(|it| lock(starts).get(it).is_none());
    let unread: HashMap<_, _> = unread.map(|it| (Subject::Check(it.name.clone()), it)).collect();
    if !unread.is_empty() {
        timeout(PATIENCE, read(state, &unread, now_ms)).await.ok();
    }
    for check in checks {
        check.since_ms = lock(starts).get(check).and_then(|it| it.since_ms).or(check.since_ms);
    }
}

async fn read(state: &AppState, checks: &HashMap<Subject, &Check>, now_ms: u64) -> ApiResult<()> {
    let (subjects, from_ms) = (checks.keys().cloned().collect(), now_ms.saturating_sub(KEPT_MS));
    let mut pages = TimelinePages::new(state, subjects, from_ms, now_ms).await?;
    while let Some(page) = pages.next(|timeline| timeline.verdict_since).await? {
        for (subject, found) in page {
            lock(&state.verdict_starts).insert(checks[&subject], found, now_ms);
        }
    }
    Ok(())
}
