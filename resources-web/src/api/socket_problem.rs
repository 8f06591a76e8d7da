//! `/api/v1/socket-problem`: why a page at `origin` gets no WebSocket although it reaches the server.
//! A page cannot see why a handshake failed.

use axum::Json;
use axum::http::{HeaderValue, header};
use serde::Serialize;

use super::request::PublicContext;
use crate::access::Way;
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::{Operation, Parameter};

const PARAMETERS: &[&str] = &["origin"];

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "SocketProblem"))]
pub(super) struct Problem {
    /// The cause and its remedy.
    problem: String,
}

pub(super) async fn socket_problem(mut cx: PublicContext) -> ApiResult<Json<Problem>> {
    let query = cx.query(PARAMETERS)?;
    if let Some(origin) = query.value("origin") {
        let invalid = |_| ApiError::bad_request("origin must be one such as https://example.com");
        cx.headers.insert(header::ORIGIN, HeaderValue::from_str(origin).map_err(invalid)?);
    }
    let guard = &cx.state.settings.guard;
    let problem = match guard.check_origin(&cx.headers, cx.arrival.way == Way::Https) {
        Err(sentence) => sentence,
        Ok(()) if cx.state.socket_permits.available_permits() == 0 => {
            "all WebSockets are taken; close other pages, or raise --max-connections".to_owned()
        }
        Ok(()) => guard.refusals.dropped_upgrade().to_owned(),
    };
    Ok(Json(Problem { problem }))
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    let origin =
        Parameter::text("origin", "The origin of the dashboard.", "https://monitor.example.com");
    Operation::new("The likely cause when a page reaches the server but gets no WebSocket.")
        .query(PARAMETERS, [origin])
        .json::<Problem>(200, "The cause, which the server also logs.")
}
