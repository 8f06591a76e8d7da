//! Computes the uptime and the disk forecasts for the observer's summaries, so that they agree with
//! the dashboard and the status pages. The observer repeats its requests in each heartbeat, so
//! nothing is retried here.

use std::cmp::Reverse;

use resources_core::service::now_ms;
use resources_model::forecast::SOON_MS;
use resources_model::uptime::{DigestRow, UptimeDigest};

use crate::error::ApiResult;
use crate::state::AppState;
use crate::throttled_log::ThrottledLog;
use crate::uptime::{Subject, TimelinePages, all_subjects, titles};
use crate::{forecasts, pings};

/// A summary lists only a few rows, but the observer first drops the hosts that may be offline.
const MAX_ROWS: usize = 100;
/// As many disks as a summary lists.
const MAX_DISKS: usize = 5;

/// Responds to the observer's requests. Never returns.
pub(crate) async fn respond(state: &AppState) {
    let AppState { pings, bus, live, closing, .. } = state;
    let (mut requests, failures) = (live.uptime_requests.subscribe(), ThrottledLog::default());
    while requests.changed().await.is_ok() {
        let periods = requests.borrow_and_update().clone();
        for period_ms in periods.into_iter().take(UptimeDigest::MAX_REQUESTS) {
            let sent = match digest(state, period_ms).await {
                Ok(digest) => pings::store(pings, bus, live, closing, None, Some(digest)).await,
                Err(error) => Err(error.message().to_owned()),
            };
            if let Err(cause) = sent {
                failures.warn("a summary lacks its uptime and its disks", &cause);
            }
        }
    }
}

async fn digest(state: &AppState, period_ms: [u64; 2]) -> ApiResult<UptimeDigest> {
    let now_ms = now_ms();
    let until_ms = period_ms[1].min(now_ms);
    let from_ms = period_ms[0].min(until_ms);
    let (subjects, titles) = (all_subjects(state, now_ms).await?, titles(&state.live, now_ms));
    let paused = state.live.locations(now_ms).checks().into_iter().filter(|it| it.is_paused);
    let paused: Vec<_> = paused.map(|check| Subject::Check(check.name)).collect();
    let mut pages = TimelinePages::new(state, subjects, from_ms, now_ms).await?;
    let mut all = Vec::new();
    while let Some(page) = pages.next(move |it| (it.times(from_ms..until_ms), it.first_ms)).await? {
        all.extend(page);
    }
    // Leave out what was added after the period. If that is everything, history may have been lost.
    if all.iter().any(|(_, (total, _))| total.percent.is_some()) {
        all.retain(|(_, (_, first_ms))| first_ms.is_none_or(|first_ms| first_ms < until_ms));
    }
    let mut rows = Vec::new();
    for (subject, (total, _)) in all {
        // Nobody expects results from a check that was removed or paused.
        let is_expected = titles.contains_key(&subject) && !paused.contains(&subject);
        if total.down_ms > 0 || (total.is_incomplete() && is_expected) {
            let title = titles.get(&subject).map_or(subject.name(), |title| title).into();
            let host = if let Subject::Host(host) = subject { Some(host) } else { None };
            rows.push(DigestRow { title, host, total });
        }
    }
    rows.sort_by_key(|row| Reverse((row.total.down_ms, row.total.unknown_ms)));
    let mut disks = forecasts::read(state, None).await?;
    disks.retain(|disk| disk.full_in_ms <= SOON_MS);
    let (omitted, omitted_disks) = (truncate(&mut rows, MAX_ROWS), truncate(&mut disks, MAX_DISKS));
    Ok(UptimeDigest { period_ms, rows, omitted, disks, omitted_disks })
}

/// Keeps the first `max` entries, and returns how many others there were.
fn truncate<T>(entries: &mut Vec<T>, max: usize) -> u32 {
    let omitted = entries.len().saturating_sub(max);
    entries.truncate(max);
    omitted.try_into().unwrap_or(u32::MAX)
}
