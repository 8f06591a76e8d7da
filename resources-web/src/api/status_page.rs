//! Serves the status pages with their reports, feeds and badges under `/status`. The handlers read
//! only the cache that `status_page_feed` keeps current.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::{FromRequest, Path, RawQuery, Request};
use axum::http::header::{ACCEPT, REFRESH};
use axum::http::{HeaderMap, HeaderValue};
use axum::middleware::Next;
use axum::response::{Html, IntoResponse as _, Response};
use axum::{Extension, RequestExt as _};
use percent_encoding::percent_decode_str;
use resources_status::{DEFAULT_PERIOD, Document, Rendered, error_page};
use tokio::time::timeout;

use crate::error::{ApiError, ApiResult, ErrorMessage, HtmlError};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::Period;
use crate::security::authority;
use crate::state::AppState;

/// The path that all routes of the status pages begin with.
pub(super) const PATH: &str = "/status";

/// How long a request waits for a page's first model, or for the one with new settings.
const MODEL_WAIT: Duration = Duration::from_secs(20);

/// Marks the requests on `--status-listen`, where the host name chooses the page.
#[derive(Clone, Copy)]
pub(super) struct ByDomain;

/// A request for a document of some page.
pub(super) struct Visit {
    state: Arc<AppState>,
    host: Option<String>,
    /// The parameters `page` and `entry` of the path.
    path: HashMap<String, String>,
    query: RawQuery,
    headers: HeaderMap,
}

impl FromRequest<Arc<AppState>> for Visit {
    type Rejection = ApiError;

    async fn from_request(mut request: Request, state: &Arc<AppState>) -> ApiResult<Self> {
        let Path(path) = request.extract_parts().await.map_err(|_| no_page())?;
        // `X-Forwarded-Host` is ignored, as many proxies pass on the one that a visitor sends.
        let host = || authority(&request).map(|it| it.host().to_owned()).unwrap_or_default();
        let host = request.extensions().get::<ByDomain>().map(|_| host());
        let query = RawQuery(request.uri().query().map(str::to_owned));
        Ok(Self {
            state: Arc::clone(state),
            host,
            path,
            query,
            headers: request.into_parts().0.headers,
        })
    }
}

impl Visit {
    fn key(&self) -> Option<&str> {
        self.path.get("page").map(String::as_str)
    }

    fn entry(&self) -> String {
        self.path.get("entry").map(|it| it.to_lowercase()).unwrap_or_default()
    }

    async fn rendered(&self, document: &Document) -> ApiResult<Arc<Rendered>> {
        let page = self.state.status_page.get(self.host.as_deref(), self.key(), document);
        let starting = |_| ApiError::unavailable("the status page is starting; try again");
        timeout(MODEL_WAIT, page).await.map_err(starting)?.ok_or_else(no_page)
    }

    async fn respond(&self, document: Document) -> ApiResult {
        let rendered = self.rendered(&document).await?;
        if rendered.lacks_history(&document) {
            return Err(ApiError::unavailable(
                "the figures of this report cannot be read now; try again later",
            ));
        }
        rendered.respond(&document, &self.headers).await.ok_or_else(|| {
            ApiError::not_found(
                "the status page has no such entry or month; status.json lists them",
            )
        })
    }

    /// Redirects if the page exists. `target` is relative, to work behind a reverse proxy.
    async fn redirect(&self, target: String) -> ApiResult {
        self.rendered(&Document::Json).await?;
        let query = self.query.0.as_ref().map(|query| format!("?{query}")).unwrap_or_default();
        Ok(crate::redirect::temporary(&(target + &query)))
    }
}

/// The one response for a page that is off, unknown or private, or belongs to another domain.
fn no_page() -> ApiError {
    ApiError::not_found("there is no status page at this address")
}

/// Gives a browser a plain page in place of an error's JSON.
pub(super) async fn errors_for_browsers(request: Request, next: Next) -> Response {
    let accepted = request.headers().get(ACCEPT).and_then(|it| it.to_str().ok());
    let is_browser = accepted.is_some_and(|it| it.contains("text/html"));
    let response = next.run(request).await;
    match response.extensions().get::<ErrorMessage>().filter(|_| is_browser) {
        Some(ErrorMessage(message)) => {
            (response.status(), Extension(HtmlError), Html(error_page(message))).into_response()
        }
        None => response,
    }
}

/// Adds the slash that a page's relative links need.
pub(super) async fn redirect(visit: Visit) -> ApiResult {
    visit.redirect(format!("{}/", visit.key().unwrap_or("status"))).await
}

/// Redirects one of Uptime Kuma's addresses to a `document` of that page. `root` leads from that
/// address to `/status/`.
pub(super) async fn from_kuma(mut visit: Visit, root: &str, document: &str) -> ApiResult {
    visit.path.values_mut().for_each(|slug| slug.make_ascii_lowercase());
    visit.redirect(format!("{root}p/{}/{document}", visit.key().unwrap_or_default())).await
}

/// Serves a page, which reloads every minute unless the URL has `reload=off`.
pub(super) async fn page(visit: Visit) -> ApiResult {
    let mut response = visit.respond(Document::Page(period(&visit.query)?)).await?;
    if parameter(&visit.query, "reload") != Some("off") {
        response.headers_mut().insert(REFRESH, HeaderValue::from_static("60"));
    }
    Ok(response)
}

pub(super) async fn report(visit: Visit) -> ApiResult {
    let month = parameter(&visit.query, "month").map(str::parse).transpose();
    let document = match parameter(&visit.query, "entry") {
        Some(slug) => Document::Months(percent_decode_str(slug).decode_utf8_lossy().to_lowercase()),
        None => Document::Report(month.map_err(ApiError::bad_request)?),
    };
    visit.respond(document).await
}

pub(super) async fn json(visit: Visit) -> ApiResult {
    visit.respond(Document::Json).await
}

pub(super) async fn feed(visit: Visit) -> ApiResult {
    visit.respond(Document::Feed).await
}

pub(super) async fn badge(visit: Visit) -> ApiResult {
    visit.respond(Document::Badge).await
}

pub(super) async fn state_badge(visit: Visit) -> ApiResult {
    visit.respond(Document::StateBadge(visit.entry())).await
}

pub(super) async fn uptime_badge(visit: Visit) -> ApiResult {
    visit.respond(Document::UptimeBadge(visit.entry(), period(&visit.query)?)).await
}

/// Responds with 404 to all other paths on `--status-listen`.
pub(super) async fn nothing() -> ApiError {
    no_page()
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
                   below `/status` at its root, and chooses the page by the `Host` header. \
                   Each [further page](status-page.md#addresses) has the same routes below \
                   `/status/p/NAME`, or `/status/p/SECRET` if it is private. These routes \
                   ignore unknown parameters, and allow requests from any origin.";
    text("The public status page.", "text/html").details(details).query(
        &["period", "reload"],
        [describe_period("The period that the uptime bars cover."), reload],
    )
}

#[cfg(test)]
pub(super) fn describe_report() -> Operation {
    let month = Parameter::text("month", "The default is the last whole month.", "2026-03");
    let entry =
        Parameter::text("entry", "Shows all months of the entry with this `slug` instead.", "shop");
    text("The status page's report for a calendar month.", "text/html")
        .query(&["month", "entry"], [month, entry])
        .status(404, "The status page is off, or has no such entry or month.")
        .status(503, "History cannot be read.")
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
