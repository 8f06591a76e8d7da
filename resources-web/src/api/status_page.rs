//! Serves the public status page, its feed and its badges under `/status`. The handlers read only
//! the status page's cache, which `status_page_feed` fills. That module decides when the page is
//! rendered again.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Path, RawQuery, State};
use axum::http::header::REFRESH;
use axum::http::{HeaderMap, HeaderValue};
use axum::response::Redirect;
use resources_status::{DEFAULT_PERIOD, Document, Rendered};
use tokio::time::timeout;

use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::Period;
use crate::state::AppState;

/// The path that all routes of the status page begin with.
pub(super) const PATH: &str = "/status";

/// How long a request for the feed waits for the first rendering.
const FEED_WAIT: Duration = Duration::from_secs(10);

type App = State<Arc<AppState>>;

/// Redirects `/status` to `/status/`, because the page's relative links need the slash. The
/// redirect is relative too, to work behind a reverse proxy.
pub(super) async fn redirect(State(state): App, query: RawQuery) -> ApiResult<Redirect> {
    rendered(&state)?;
    let query = query.0.map(|query| format!("?{query}")).unwrap_or_default();
    Ok(Redirect::temporary(&format!("status/{query}")))
}

/// Serves the status page, which reloads every minute unless the URL has `reload=off`.
pub(super) async fn page(State(state): App, query: RawQuery, headers: HeaderMap) -> ApiResult {
    let rendered = rendered(&state)?;
    let mut response = respond(&rendered, &Document::Page(period(&query)?), &headers)?;
    if parameter(&query, "reload") != Some("off") {
        response.headers_mut().insert(REFRESH, HeaderValue::from_static("60"));
    }
    Ok(response)
}

pub(super) async fn json(State(state): App, headers: HeaderMap) -> ApiResult {
    respond(&*rendered(&state)?, &Document::Json, &headers)
}

pub(super) async fn feed(State(state): App, headers: HeaderMap) -> ApiResult {
    // Wait for the first complete rendering. The provisional one at startup has no incidents yet,
    // so notes about incidents would appear as separate announcements, which feed readers would
    // keep.
    let starting = |_| ApiError::unavailable("the status page is starting; try again");
    timeout(FEED_WAIT, state.status_page.settled()).await.map_err(starting)?;
    respond(&*rendered(&state)?, &Document::Feed, &headers)
}

pub(super) async fn badge(State(state): App, headers: HeaderMap) -> ApiResult {
    respond(&*rendered(&state)?, &Document::Badge, &headers)
}

pub(super) async fn state_badge(
    State(state): App,
    Path(entry): Path<String>,
    headers: HeaderMap,
) -> ApiResult {
    respond(&*rendered(&state)?, &Document::StateBadge(entry.to_lowercase()), &headers)
}

pub(super) async fn uptime_badge(
    State(state): App,
    Path(entry): Path<String>,
    query: RawQuery,
    headers: HeaderMap,
) -> ApiResult {
    let rendered = rendered(&state)?;
    respond(&rendered, &Document::UptimeBadge(entry.to_lowercase(), period(&query)?), &headers)
}

/// Responds with 404 to all other paths on `--status-listen`.
pub(super) async fn nothing() -> ApiError {
    ApiError::not_found("there is nothing at this address")
}

/// The newest rendering, or 404 while the status page is off.
fn rendered(state: &AppState) -> ApiResult<Arc<Rendered>> {
    state.status_page.get().ok_or_else(|| ApiError::not_found("there is no status page"))
}

fn respond(rendered: &Rendered, document: &Document, request: &HeaderMap) -> ApiResult {
    rendered.respond(document, request).ok_or_else(|| {
        ApiError::not_found("the status page has no such entry; status.json has the `slug` of each")
    })
}

/// Reads one parameter. Unknown ones are ignored, because sites add their own to links that people
/// share.
fn parameter<'a>(query: &'a RawQuery, name: &str) -> Option<&'a str> {
    query.0.as_deref()?.split('&').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
}

fn period(query: &RawQuery) -> ApiResult<Period> {
    let Some(wanted) = parameter(query, "period") else { return Ok(DEFAULT_PERIOD) };
    let found = Period::ALL.into_iter().find(|period| period.name().eq_ignore_ascii_case(wanted));
    found.ok_or_else(|| ApiError::bad_request("period is 24h, 7d, 30d or 365d"))
}

#[cfg(test)]
fn cached(summary: &'static str) -> Operation {
    Operation::new(summary)
        .status(304, "The content is unchanged.")
        .status(404, "The status page is off.")
}

#[cfg(test)]
fn text(summary: &'static str, media_type: &'static str) -> Operation {
    cached(summary)
        .status(200, "The most recently rendered content.")
        .content::<String>(200, media_type)
}

#[cfg(test)]
fn describe_entry_badge(summary: &'static str) -> Operation {
    text(summary, "image/svg+xml")
        .path("entry", "The `slug` of an entry of the status page.", "shop")
        .status(404, "The status page is off, or has no such entry.")
}

#[cfg(test)]
fn describe_period(meaning: &str) -> Parameter {
    Parameter::word("period", meaning, &Period::ALL.map(Period::name), "7d").default("30d")
}

#[cfg(test)]
pub(super) fn describe_redirect() -> Operation {
    Operation::new("Redirects to the public status page.")
        .status(307, "To `/status/`.")
        .status(404, "The status page is off.")
}

#[cfg(test)]
pub(super) fn describe_page() -> Operation {
    let reload = Parameter::word(
        "reload",
        "`off` stops the page from reloading itself every minute.",
        &["off"],
        "off",
    );
    let details = "The page shows the checks and hosts that are listed in the `--status-page` \
                   file or in the dashboard's settings. `--status-listen` also serves the routes \
                   below `/status` at its root, and accepts any `Host` header. These routes \
                   ignore unknown parameters, and allow requests from any origin.";
    text("The public status page.", "text/html").details(details).query(
        &["period", "reload"],
        [describe_period("The period that the uptime bars cover."), reload],
    )
}

#[cfg(test)]
pub(super) fn describe_json() -> Operation {
    cached("The content of the status page as JSON.")
        .json::<resources_status::StatusPage>(200, "The most recently rendered content.")
}

#[cfg(test)]
pub(super) fn describe_feed() -> Operation {
    text("Incidents, maintenance and announcements of the status page.", "application/atom+xml")
        .status(503, "The server has just started, and is still reading history.")
}

#[cfg(test)]
pub(super) fn describe_badge() -> Operation {
    text("A badge with the state of the whole status page.", "image/svg+xml")
}

#[cfg(test)]
pub(super) fn describe_state_badge() -> Operation {
    describe_entry_badge("A badge with the state of one entry.")
}

#[cfg(test)]
pub(super) fn describe_uptime_badge() -> Operation {
    describe_entry_badge("A badge with the uptime of one entry.")
        .query(&["period"], [describe_period("The period of the uptime.")])
}
