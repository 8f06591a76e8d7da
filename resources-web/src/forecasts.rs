//! Forecasts when the disks of the fleet will be full, for the API and for summaries.

use resources_core::service::now_ms;
use resources_history::read;
use resources_model::forecast::DiskForecast;

use crate::error::{ApiResult, history_reader};
use crate::state::AppState;

/// How many hosts one read of history covers, so that other reads get their turn.
const HOSTS_READ: usize = 100;

/// The forecasts for the disks of `host`, or else of all hosts, soonest first.
pub(crate) async fn read(state: &AppState, host: Option<&str>) -> ApiResult<Vec<DiskForecast>> {
    let (reader, now_ms) = (history_reader(&state.history)?, now_ms());
    let hosts = state.live.fleet(|fleet| fleet.disks(host));
    let mut forecasts = Vec::new();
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
