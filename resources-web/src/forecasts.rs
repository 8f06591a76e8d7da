//! Forecasts when the disks of the fleet will be full, for the API, for summaries and for the
//! observer's warnings.

use std::time::Duration;

use resources_core::service::now_ms;
use resources_history::read;
use resources_model::forecast::{DiskForecast, WARNING_STAYS_MS};
use resources_model::jobs::MAX_FORECASTS;
use resources_service::lock;
use tokio::time::{Instant, sleep};

use crate::error::{ApiResult, history_reader};
use crate::state::AppState;

/// How many hosts one read of history covers, so that other reads get their turn.
const HOSTS_READ: usize = 100;

/// The pause between two forecasts for the observer is this many times as long as the first of them
/// took, within these bounds.
const PAUSE_FACTOR: u32 = 1_000;
const MIN_PAUSE: Duration = Duration::from_secs(30);
const MAX_PAUSE: Duration = Duration::from_secs(3_600);

/// Keeps telling the observer which disks will soon be full. Never returns.
pub(crate) async fn send_to_observer(state: &AppState) {
    let mut pause = MIN_PAUSE;
    loop {
        sleep(pause).await;
        let begun = Instant::now();
        // Without history there are no forecasts, and history reports its own errors.
        if let Ok(mut soon) = read(state, None).await {
            // A full disk has the alert of its threshold.
            soon.retain(|it| !it.is_full());
            soon.truncate(
                soon.partition_point(|it| it.full_in_ms <= WARNING_STAYS_MS).min(MAX_FORECASTS),
            );
            *lock(&state.pings.forecasts) = Some(soon);
        }
        pause = (begun.elapsed() * PAUSE_FACTOR).clamp(MIN_PAUSE, MAX_PAUSE);
    }
}

/// The forecasts for the disks of `host`, or else of all hosts, soonest first.
pub(crate) async fn read(state: &AppState, host: Option<&str>) -> ApiResult<Vec<DiskForecast>> {
    let (reader, now_ms) = (history_reader(&state.history)?, now_ms());
    let mut hosts = state.live.fleet(|fleet| fleet.disks(host));
    let mut forecasts = Vec::new();
    for (host, disks) in &mut hosts {
        disks.retain(|(mount_point, percentage)| {
            let full = DiskForecast::of_full(host, mount_point, *percentage);
            full.map(|full| forecasts.push(full)).is_none()
        });
    }
    for hosts in hosts.chunks(HOSTS_READ).map(<[_]>::to_vec) {
        let found = reader.read_values(move |view| {
            let each = hosts.into_iter();
            each.map(|(host, disks)| read::forecasts(view, &host, disks, now_ms))
                .collect::<Result<Vec<_>, _>>()
        });
        forecasts.extend(found.await?.into_iter().flatten());
    }
    forecasts.sort_by_key(|forecast| forecast.full_in_ms);
    Ok(forecasts)
}
