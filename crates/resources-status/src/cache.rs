//! Holds the status page's responses, rendered and compressed in advance. A request only picks one
//! of them.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::sync::{Arc, LazyLock};

use axum::http::header::{
    ACCEPT_ENCODING, ACCESS_CONTROL_ALLOW_ORIGIN, CACHE_CONTROL, CONNECTION, CONTENT_ENCODING,
    CONTENT_SECURITY_POLICY, CONTENT_TYPE, ETAG, VARY,
};
use axum::http::{HeaderMap, HeaderValue, StatusCode};
use axum::response::{IntoResponse as _, Response};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use bytes::Bytes;
use flate2::Compression;
use flate2::write::GzEncoder;
use resources_model::uptime::Period;
use ring::digest::{SHA256, digest};
use tokio::sync::watch;
use tokio::time::Instant;

use super::file::StatusFile;
use super::model::{Observed, ResultFlow, StatusPage};
use super::published::Published;
use super::render::{badge, feed, html};
use crate::defaults::STATUS_OUTDATED_AFTER;
use crate::etag::{entity_tag, is_unchanged};

/// The `Cache-Control` header. A short lifetime lets a cache in front of the server take the load,
/// while delaying updates only a little.
const CACHING: &str = "public, max-age=10, must-revalidate";

static STYLE_HASH: LazyLock<String> =
    LazyLock::new(|| BASE64_STANDARD.encode(digest(&SHA256, html::STYLE.as_bytes())));

/// One of the documents that the status page serves. In a badge, the string is the slug of the
/// check or host that it shows.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Document {
    Page(Period),
    Json,
    Feed,
    Badge,
    StateBadge(String),
    UptimeBadge(String, Period),
}

impl Document {
    const fn media_type(&self) -> &'static str {
        match self {
            Self::Page(_) => "text/html; charset=utf-8",
            Self::Json => "application/json",
            Self::Feed => "application/atom+xml; charset=utf-8",
            Self::Badge | Self::StateBadge(_) | Self::UptimeBadge(..) => "image/svg+xml",
        }
    }
}

/// One document, uncompressed and compressed, with its entity tag.
#[derive(Debug)]
struct Body {
    plain: Bytes,
    gzip: Bytes,
    tag: String,
}

impl Body {
    fn new(text: String) -> Self {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
        let gzip = encoder.write_all(text.as_bytes()).and_then(|()| encoder.finish());
        let tag = entity_tag(digest(&SHA256, text.as_bytes()).as_ref());
        Self { gzip: gzip.expect("memory takes every write").into(), plain: text.into(), tag }
    }
}

type Bodies = BTreeMap<Document, Body>;

fn bodies(page: &StatusPage, feed: String) -> Bodies {
    let json = serde_json::to_string(page).expect("the model has only texts as keys");
    let mut all = vec![
        (Document::Json, json),
        (Document::Feed, feed),
        (Document::Badge, badge::overall(page)),
    ];
    all.extend(Period::ALL.map(|period| (Document::Page(period), html::page(page, period))));
    for entry in &page.entries {
        all.push((Document::StateBadge(entry.slug.clone()), badge::state(page, entry)));
        all.extend(Period::ALL.map(|period| {
            (Document::UptimeBadge(entry.slug.clone(), period), badge::uptime(page, entry, period))
        }));
    }
    all.into_iter().map(|(document, text)| (document, Body::new(text))).collect()
}

/// One rendering of all documents.
#[derive(Debug)]
pub struct Rendered {
    fresh: Bodies,
    /// The documents with every state unknown, which are served if no newer rendering arrives in
    /// time. They cannot be rendered on demand, because they are needed only when rendering has
    /// stopped working.
    outdated: Bodies,
    /// From this time on, `outdated` is served instead of `fresh`.
    outdated_at: Instant,
    /// The `Content-Security-Policy` header.
    policy: HeaderValue,
    /// Whether this rendering was made before history was read.
    is_provisional: bool,
}

impl Rendered {
    /// Renders all documents, and updates `published`, the record of incident ids and feed dates.
    /// `observed` has one element for each entry of `file`.
    pub fn new(
        published: &mut Published,
        file: &StatusFile,
        observed: &[Observed],
        flow: ResultFlow,
        now_ms: u64,
    ) -> Self {
        let page = StatusPage::build(published, file, observed, flow, now_ms);
        let feed = feed::atom(&page, published);
        let sites = file.frame_sites.join(" ");
        let policy = format!(
            "default-src 'none'; style-src 'sha256-{}'; img-src data:; base-uri 'none'; \
             form-action 'none'; frame-ancestors {}",
            *STYLE_HASH,
            if sites.is_empty() { "'none'" } else { &sites },
        );
        Self {
            outdated_at: Instant::now() + STATUS_OUTDATED_AFTER,
            fresh: bodies(&page, feed.clone()),
            outdated: bodies(&page.outdated(), feed),
            is_provisional: false,
            policy: policy.try_into().expect("the file allows only ASCII in a site"),
        }
    }

    /// Renders the page for a server that has just started: every state is unknown, and there are
    /// no incidents.
    pub fn provisional(file: &StatusFile, now_ms: u64) -> Self {
        let observed = vec![Observed::UNKNOWN; file.entries.len()];
        let rendered =
            Self::new(&mut Published::default(), file, &observed, ResultFlow::Interrupted, now_ms);
        Self { is_provisional: true, ..rendered }
    }

    /// Returns the response to a request with these headers; `None` for the badge of an unknown
    /// entry.
    pub fn respond(&self, document: &Document, request: &HeaderMap) -> Option<Response> {
        let bodies = if Instant::now() < self.outdated_at { &self.fresh } else { &self.outdated };
        let body = bodies.get(document)?;
        let kind = (CONTENT_TYPE, document.media_type());
        let content = if is_unchanged(request, &body.tag) {
            StatusCode::NOT_MODIFIED.into_response()
        } else if accepts_gzip(request) {
            ([kind, (CONTENT_ENCODING, "gzip")], body.gzip.clone()).into_response()
        } else {
            ([kind], body.plain.clone()).into_response()
        };
        let headers = [
            (ETAG, body.tag.as_str()),
            (CACHE_CONTROL, CACHING),
            (VARY, "accept-encoding"),
            (ACCESS_CONTROL_ALLOW_ORIGIN, "*"),
            // Close the connection. A visitor needs only one request, and the number of connections
            // is limited, so an idle one could keep out another visitor.
            (CONNECTION, "close"),
        ];
        let embedding = [("cross-origin-resource-policy", "cross-origin")];
        let policy = [(CONTENT_SECURITY_POLICY, self.policy.clone())];
        Some((headers, embedding, policy, content).into_response())
    }
}

fn accepts_gzip(request: &HeaderMap) -> bool {
    let lists = request.get_all(ACCEPT_ENCODING).iter().filter_map(|list| list.to_str().ok());
    lists.flat_map(|list| list.split(',')).any(|coding| {
        let (name, weight) = coding.split_once(';').unwrap_or((coding, "q=1"));
        let weight = weight.split_once('=').and_then(|(_, number)| number.trim().parse().ok());
        name.trim().eq_ignore_ascii_case("gzip") && weight.is_some_and(|weight: f32| weight > 0.0)
    })
}

/// Holds the newest rendering; `None` while the status page is off.
#[derive(Debug, Default)]
pub struct Cache(watch::Sender<Option<Arc<Rendered>>>);

impl Cache {
    pub fn get(&self) -> Option<Arc<Rendered>> {
        self.0.borrow().clone()
    }

    pub fn set(&self, rendered: Option<Rendered>) {
        self.0.send_replace(rendered.map(Arc::new));
    }

    /// Waits until the rendering that was made at startup, before history was read, has been
    /// replaced. That provisional rendering lacks all incidents.
    pub async fn settled(&self) {
        let is_settled =
            |it: &Option<Arc<Rendered>>| it.as_ref().is_none_or(|it| !it.is_provisional);
        self.0.subscribe().wait_for(is_settled).await.ok();
    }
}

#[cfg(test)]
mod tests;
