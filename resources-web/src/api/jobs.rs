//! Receives the pings of jobs, lists a job's runs, and previews the times of a cron schedule.
//!
//! `pings/request` parses a ping, and `pings` passes it to the observer, which decides whether a
//! job is late. The rate limits are in `defaults`.

use std::sync::Arc;

use axum::Json;
use axum::body::Body;
use axum::extract::{Path, Request, State};
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::http::{Method, StatusCode};
use axum::response::IntoResponse as _;
use futures_util::StreamExt as _;
use resources_accounts::Role;
use resources_core::service::now_ms;
use resources_history::alerts::job_runs;
use resources_model::jobs::MAX_OUTPUT_BYTES;
use resources_model::zone::Zone;
use resources_rules::Cron;
use serde_json::json;
use tokio::time::timeout;

use super::request::Context;
use super::run_blocking;
use crate::defaults::{MAX_PING_BYTES, PING_BODY_TIMEOUT, PING_BURST};
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::pings::{self, output::BodyEnd, request::PingRequest};
use crate::protocol::{AlertsStatus, JobRuns, NextRuns};
use crate::state::AppState;

const SCHEDULE_PARAMETERS: &[&str] = &["cron", "zone"];
const NEXT_RUNS: usize = 5;

/// Handles a ping URL. It responds with 200 only once the ping is stored.
pub(super) async fn ping(State(state): State<Arc<AppState>>, request: Request) -> ApiResult {
    let (head, body) = request.into_parts();
    let (status, jobs) = state.live.alerts(|board| (board.status(), board.jobs()));
    if status == AlertsStatus::Reading {
        return Err(ApiError::unavailable("the server is starting; try again in a moment"));
    }
    let request = PingRequest::read(head.uri.path(), head.uri.query().unwrap_or_default(), &jobs)?;
    if request.job.post_only && head.method != Method::POST {
        return Err(ApiError::new(StatusCode::METHOD_NOT_ALLOWED, "this job accepts only POST"));
    }
    if !state.pings.admit(&request.job.name, request.signal()) {
        let message = format!("too many pings; a job may send {PING_BURST}, and then one a second");
        return Err(ApiError::new(StatusCode::TOO_MANY_REQUESTS, message));
    }
    let is_kuma = request.is_kuma;
    let content_type = head.headers.get(CONTENT_TYPE).map_or(&[][..], |it| it.as_bytes());
    let mut ping = request.with_body(read_body_end(body).await, content_type);
    state.pings.limit_output(&mut ping);
    // Store the ping in a separate task, which continues if the client disconnects. If storing
    // fails, `pings::store` must record that. Otherwise the observer would take the lost ping for a
    // missed run.
    let storing = tokio::spawn(async move {
        pings::store(&state.pings, &state.bus, &state.live, &state.closing, Some(ping), None).await
    });
    storing.await.map_err(|_| ApiError::internal())?.map_err(|cause| {
        ApiError::unavailable(format!("the ping may not be stored: {cause}; send it again"))
    })?;
    let response =
        if is_kuma { Json(json!({"ok": true})).into_response() } else { "OK".into_response() };
    let limit = [("ping-body-limit", MAX_OUTPUT_BYTES)];
    Ok(([(CACHE_CONTROL, "no-store")], limit, response).into_response())
}

/// Reads the body, and keeps its last bytes. If the body is too long, too slow or broken, reading
/// stops without an error, because the ping must still count.
async fn read_body_end(body: Body) -> BodyEnd {
    let (mut chunks, mut end, mut bytes) = (body.into_data_stream(), BodyEnd::default(), 0);
    let reading = async {
        while bytes < MAX_PING_BYTES
            && let Some(Ok(chunk)) = chunks.next().await
        {
            bytes += chunk.len();
            end.push(&chunk);
        }
    };
    timeout(PING_BODY_TIMEOUT, reading).await.ok();
    end
}

pub(super) async fn runs(cx: Context, Path(job): Path<String>) -> ApiResult<Json<JobRuns>> {
    if !cx.state.live.alerts(|board| board.jobs().contains_key(&*job)) {
        return Err(ApiError::not_found(format!(
            "there is no job {job}; /api/v1/checks lists them"
        )));
    }
    let with_output = cx.visitor.role >= Role::Operator;
    let mut runs = cx.state.alerts.read(move |file| job_runs(file, &job, with_output)).await?;
    runs.reverse();
    Ok(Json(JobRuns { runs }))
}

pub(super) async fn next_runs(cx: Context) -> ApiResult<Json<NextRuns>> {
    let query = cx.query(SCHEDULE_PARAMETERS)?;
    let value = |name, default: &str| query.value(name).unwrap_or(default).to_owned();
    let (cron, zone) = (value("cron", "@daily"), value("zone", "UTC"));
    let wrong = |field| move |reason: String| ApiError::bad_request(reason).at_field([field]);
    run_blocking(move || {
        let cron = Cron::try_from(cron).map_err(wrong("cron"))?;
        let zone = Zone::try_from(zone).map_err(wrong("zone"))?;
        let times = std::iter::successors(Some(now_ms()), |ms| cron.next_after(*ms, &zone));
        Ok(Json(NextRuns { times_ms: times.skip(1).take(NEXT_RUNS).collect() }))
    })
    .await?
}

#[cfg(test)]
fn described(summary: &'static str) -> Operation {
    Operation::new(summary)
        .details(
            "Accepts any method and any `Host` header, and is also served on \
             `--status-listen`. See [Jobs](jobs.md).",
        )
        .path("token", "The token of the job.", "5f0c1a7e-93b4-4d62-8e15-7c2b9a4d6f30")
        .status(200, "The ping is stored.")
        .status(404, "No job has this URL.")
        .status(405, "The job accepts only POST.")
        .status(409, "Several jobs have the token, and the URL does not name one of them.")
        .status(429, "The job has sent too many pings; see `Retry-After`.")
        .status(503, "The ping might not have been stored; send it again.")
}

#[cfg(test)]
pub(super) fn describe_ping() -> Operation {
    described("Reports that a job has succeeded.").content::<String>(200, "text/plain")
}

#[cfg(test)]
pub(super) fn describe_signal() -> Operation {
    described("Reports the start, the end or the output of a job.")
        .path("signal", "`start`, `fail`, `log` or an exit status.", "start")
        .content::<String>(200, "text/plain")
}

#[cfg(test)]
pub(super) fn describe_push() -> Operation {
    described("Reports a run with the parameters `status`, `msg` and `ping` of Uptime Kuma.")
        .content::<serde_json::Value>(200, crate::operation::JSON)
}

#[cfg(test)]
pub(super) fn describe_runs() -> Operation {
    Operation::new("The last runs of a job. Operators and admins also get each run's output.")
        .path("job", "The name of the job, without `job:`.", "backup")
        .json::<JobRuns>(200, "The runs.")
        .status(404, "There is no such job.")
}

#[cfg(test)]
pub(super) fn describe_next_runs() -> Operation {
    let cron = Parameter::text("cron", "The expression.", "@weekly").default("@daily");
    let zone = Parameter::text("zone", "Its time zone.", "Europe/Berlin").default("UTC");
    Operation::new("The next five times of a cron expression.")
        .query(SCHEDULE_PARAMETERS, [cron, zone])
        .json::<NextRuns>(200, "The times.")
}
