//! Sends requests to `resources hub serve`, called "the hub" here, through the directory that it
//! shares with the web server.

use std::time::Duration;

use axum::http::StatusCode;
use resources_service::editing::exchange::{self, ExchangeError};
use serde::de::DeserializeOwned;
use tokio::sync::Semaphore;

use crate::error::{ApiError, ApiResult};
use crate::protocol::{HostRequest, HostRequestError};
use crate::state::AppState;

/// Extra time for a response, on top of the time for which the hub may delay it on purpose, as in a
/// long poll.
const MARGIN: Duration = Duration::from_secs(4);

/// Limits on concurrent requests; further requests get 503. Each request waits for its response
/// with a file watch, and the system allows only a limited number of those. Long polls for the
/// progress of an install command (`WATCHING`) are counted apart, so that open dashboards cannot
/// block actions.
static WATCHING: Semaphore = Semaphore::const_new(12);
static ACTING: Semaphore = Semaphore::const_new(12);

/// Returns the hub's response, and fails with 503 if no hub is running.
pub(super) async fn call_hub<T: DeserializeOwned>(
    state: &AppState,
    request: &HostRequest,
) -> ApiResult<T> {
    try_call_hub(state, request).await?.ok_or_else(|| {
        ApiError::unavailable(
            "`resources hub serve` does not run, or shares no --settings-dir with the web server; \
             start it, or use `resources host` on the hub",
        )
    })
}

/// Returns the hub's response; `None` if no hub took the request.
pub(super) async fn try_call_hub<T: DeserializeOwned>(
    state: &AppState,
    request: &HostRequest,
) -> ApiResult<Option<T>> {
    let Some(dir) = state.settings.args.edit.dir.of(HostRequest::DIR) else {
        return Ok(None);
    };
    let (permits, timeout) = match request {
        HostRequest::Look { after: Some(_) } => (&WATCHING, HostRequest::HOLD_TIMEOUT),
        HostRequest::Remove { .. } => {
            (&ACTING, HostRequest::HOLD_TIMEOUT + HostRequest::REMOVAL_TIMEOUT)
        }
        _ => (&ACTING, HostRequest::HOLD_TIMEOUT),
    };
    let busy = |_| ApiError::unavailable("too many requests wait for the hub; try again");
    let _waiting = permits.try_acquire().map_err(busy)?;
    let calling =
        exchange::send_request::<Result<T, HostRequestError>>(&dir, request, timeout + MARGIN);
    let stopping = || ApiError::unavailable("the server is stopping; try again in a moment");
    match state.closing.run_until_cancelled(calling).await.ok_or_else(stopping)? {
        Ok(response) => response.map(Some).map_err(to_api_error),
        Err(ExchangeError::NotAccepted) => Ok(None),
        Err(ExchangeError::TimedOut) => Err(ApiError::new(
            StatusCode::GATEWAY_TIMEOUT,
            "`resources hub serve` did not respond in time; check whether the change was made",
        )),
        Err(ExchangeError::Directory(error)) => Err(ApiError::unavailable(format!(
            "the web server cannot use {}: {error}",
            dir.display()
        ))),
    }
}

fn to_api_error(error: HostRequestError) -> ApiError {
    match error {
        HostRequestError::Invalid { field, sentence: message } => {
            ApiError::bad_request(message).at_field([field])
        }
        HostRequestError::Conflict(message) => ApiError::new(StatusCode::CONFLICT, message),
        HostRequestError::Missing(message) => ApiError::not_found(message),
        HostRequestError::Failed(message) => ApiError::unavailable(message),
    }
}
