//! Holds the newest model of each status page, and the responses that were rendered from it.
//!
//! A page has hundreds of documents, of which few are ever requested. So each is rendered at its
//! first request, and at most once for each model.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Read as _, Write as _};
use std::sync::{Arc, LazyLock, Mutex};

use axum::http::header::{
    ACCEPT_ENCODING, ACCESS_CONTROL_ALLOW_ORIGIN, CACHE_CONTROL, CONNECTION, CONTENT_ENCODING,
    CONTENT_SECURITY_POLICY, CONTENT_TYPE, ETAG, VARY,
};
use axum::http::{HeaderMap, HeaderValue, StatusCode};
use axum::response::{IntoResponse as _, Response};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use bytes::Bytes;
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use resources_model::month::Month;
use resources_model::uptime::Period;
use resources_service::lock;
use ring::digest::{SHA256, digest};
use tokio::sync::{OnceCell, Semaphore, watch};
use tokio::task::spawn_blocking;
use tokio::time::Instant;

use super::file::StatusFile;
use super::model::{Observed, ResultFlow, StatusPage};
use super::pages::Pages;
use super::past_settings::ReportMonth;
use super::published::Published;
use super::render::{badge, feed, html, report};
use super::settings_format::StatusSettingsReceiver;
use crate::defaults::STATUS_OUTDATED_AFTER;
use crate::etag::{entity_tag, is_unchanged};

/// The `Cache-Control` header. A short lifetime lets a cache in front of the server take the load,
/// while delaying updates only a little.
const CACHING: &str = "public, max-age=10, must-revalidate";

/// Documents are rendered one at a time, so that visitors cannot occupy all cores. The number of
/// connections limits how many requests wait.
static RENDERING: Semaphore = Semaphore::const_new(1);

static STYLE_HASH: LazyLock<String> =
    LazyLock::new(|| BASE64_STANDARD.encode(digest(&SHA256, html::STYLE.as_bytes())));

/// One of the documents that the status page serves. A string is the slug of an entry.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Document {
    Page(Period),
    /// The report for a month, or for the default month.
    Report(Option<Month>),
    Months(String),
    Json,
    Feed,
    Badge,
    StateBadge(String),
    UptimeBadge(String, Period),
}

impl Document {
    const fn media_type(&self) -> &'static str {
        match self {
            Self::Page(_) | Self::Report(_) | Self::Months(_) => "text/html; charset=utf-8",
            Self::Json => "application/json",
            Self::Feed => "application/atom+xml; charset=utf-8",
            Self::Badge | Self::StateBadge(_) | Self::UptimeBadge(..) => "image/svg+xml",
        }
    }
}

/// One document with its entity tag. Nearly all clients accept the compressed form, which takes a
/// twentieth of the memory, so only that is kept.
#[derive(Debug)]
struct Body {
    gzip: Bytes,
    tag: String,
}

impl Body {
    fn new(text: &str) -> Self {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
        let gzip = encoder.write_all(text.as_bytes()).and_then(|()| encoder.finish());
        let tag = entity_tag(digest(&SHA256, text.as_bytes()).as_ref());
        Self { gzip: gzip.expect("memory takes every write").into(), tag }
    }

    fn plain(&self) -> Vec<u8> {
        let mut plain = Vec::new();
        GzDecoder::new(&*self.gzip).read_to_end(&mut plain).expect("we compressed it");
        plain
    }
}

/// The requested documents, by whether they are fresh. Only existing documents are entered.
type Bodies = BTreeMap<(Document, bool), Arc<OnceCell<Body>>>;

/// One model of a page, and its documents.
#[derive(Debug)]
pub struct Rendered {
    file: Arc<StatusFile>,
    page: StatusPage,
    /// The feed is rendered with the model, as that records the dates of its entries.
    feed: String,
    bodies: Mutex<Bodies>,
    /// From this time on, the documents show every state as unknown.
    outdated_at: Instant,
    /// The `Content-Security-Policy` header.
    policy: HeaderValue,
    /// Whether this rendering was made before history was read.
    is_provisional: bool,
}

impl Rendered {
    /// Builds the model, and updates `published`, the record of incident ids and feed dates.
    /// `observed` has one element for each entry of `file`.
    pub fn new(
        published: &mut Published,
        file: &Arc<StatusFile>,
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
            file: Arc::clone(file),
            page,
            feed,
            bodies: Mutex::default(),
            is_provisional: false,
            policy: policy.try_into().expect("the file allows only ASCII in a site"),
        }
    }

    /// The model for a server that has just started: every state is unknown, and there are
    /// no incidents.
    pub fn provisional(file: &Arc<StatusFile>, now_ms: u64) -> Self {
        let observed = vec![Observed::UNKNOWN; file.entries.len()];
        let rendered =
            Self::new(&mut Published::default(), file, &observed, ResultFlow::Interrupted, now_ms);
        Self { is_provisional: true, ..rendered }
    }

    /// Reports these `months`, in place of those by today's settings.
    #[must_use]
    pub fn with_months(mut self, months: Vec<ReportMonth>) -> Self {
        self.page.months = months;
        self
    }

    /// Whether `document` is a report whose figures could not be read from history.
    pub fn lacks_history(&self, document: &Document) -> bool {
        let (page, is_outdated) = (&self.page, Instant::now() >= self.outdated_at);
        let mut unread = page.entries.iter().filter(|entry| entry.is_unread);
        match document {
            Document::Months(slug) => is_outdated || unread.any(|entry| entry.slug == *slug),
            Document::Report(month) => report::chosen(page, *month).is_some_and(|month| {
                is_outdated || unread.any(|entry| entry.uptime_of(month).is_none())
            }),
            _ => false,
        }
    }

    fn has(&self, document: &Document) -> bool {
        match document {
            Document::Months(slug)
            | Document::StateBadge(slug)
            | Document::UptimeBadge(slug, _) => {
                self.page.entries.iter().any(|entry| entry.slug == *slug)
            }
            Document::Report(month) => report::chosen(&self.page, *month).is_some(),
            _ => true,
        }
    }

    pub(crate) fn text(&self, document: &Document, is_fresh: bool) -> Option<String> {
        let page = if is_fresh { &self.page } else { &self.page.clone().outdated() };
        let entry = |slug: &str| page.entries.iter().find(|entry| entry.slug == slug);
        Some(match document {
            Document::Page(period) => html::page(page, *period),
            Document::Report(month) => report::of_month(page, report::chosen(page, *month)?),
            Document::Months(slug) => report::of_entry(page, entry(slug)?),
            Document::Json => {
                serde_json::to_string(page).expect("the model has only texts as keys")
            }
            Document::Feed => self.feed.clone(),
            Document::Badge => badge::overall(page),
            Document::StateBadge(slug) => badge::state(page, entry(slug)?),
            Document::UptimeBadge(slug, period) => badge::uptime(page, entry(slug)?, *period),
        })
    }

    /// Returns the response to a request with these headers; `None` for an unknown entry or month.
    pub async fn respond(
        self: Arc<Self>,
        document: &Document,
        request: &HeaderMap,
    ) -> Option<Response> {
        let key =
            self.has(document).then(|| (document.clone(), Instant::now() < self.outdated_at))?;
        let cell = Arc::clone(lock(&self.bodies).entry(key.clone()).or_default());
        if !cell.initialized() {
            let (permit, rendered, cell) =
                (RENDERING.acquire().await.ok()?, Arc::clone(&self), Arc::clone(&cell));
            // The thread stores its result itself, as the visitor may disconnect meanwhile.
            let render = move || {
                if !cell.initialized()
                    && let Some(text) = rendered.text(&key.0, key.1)
                {
                    cell.set(Body::new(&text)).ok();
                }
                drop(permit);
            };
            spawn_blocking(render).await.ok()?;
        }
        let body = cell.get()?;
        let kind = (CONTENT_TYPE, document.media_type());
        let content = if is_unchanged(request, &body.tag) {
            StatusCode::NOT_MODIFIED.into_response()
        } else if accepts_gzip(request) {
            ([kind, (CONTENT_ENCODING, "gzip")], body.gzip.clone()).into_response()
        } else {
            ([kind], body.plain()).into_response()
        };
        let headers = [
            (ETAG, body.tag.as_str()),
            (CACHE_CONTROL, if self.file.is_private { "private, no-store" } else { CACHING }),
            (VARY, "accept-encoding"),
            (ACCESS_CONTROL_ALLOW_ORIGIN, "*"),
            // Close the connection. A visitor needs only one request, and the number of connections
            // is limited, so an idle one could keep out another visitor.
            (CONNECTION, "close"),
        ];
        let embedding = [("cross-origin-resource-policy", "cross-origin")];
        let policy = [(CONTENT_SECURITY_POLICY, self.policy.clone())];
        let robots = self.file.is_private.then_some([("x-robots-tag", "noindex, nofollow")]);
        Some((headers, embedding, policy, robots, content).into_response())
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

/// Holds the newest model of each page, by the page's name.
#[derive(Debug)]
pub struct Cache {
    settings: StatusSettingsReceiver,
    pages: watch::Sender<BTreeMap<String, Arc<Rendered>>>,
    former_domains: Mutex<BTreeSet<String>>,
}

impl Cache {
    /// Starts with a provisional model of each page.
    pub fn new(settings: StatusSettingsReceiver, now_ms: u64) -> Self {
        let pages = Arc::clone(&settings.borrow());
        let cache =
            Self { settings, pages: watch::Sender::default(), former_domains: Mutex::default() };
        cache.update(
            pages.all().iter().map(|page| Rendered::provisional(page, now_ms)).collect(),
            &pages,
        );
        cache
    }

    /// The active settings.
    pub fn settings(&self) -> Arc<Pages> {
        Arc::clone(&self.settings.borrow())
    }

    /// Sets the domains that must not lead to any page but their own.
    pub fn set_former_domains(&self, domains: BTreeSet<String>) {
        *lock(&self.former_domains) = domains;
    }

    /// Replaces some models, and drops those of pages that `settings` lacks.
    pub fn update(&self, new: Vec<Rendered>, settings: &Pages) {
        self.pages.send_modify(|pages| {
            pages.extend(new.into_iter().map(|it| (it.file.name.clone(), Arc::new(it))));
            pages.retain(|name, _| settings.all().iter().any(|page| page.name == *name));
        });
    }

    /// Finds a page as [`Pages::find`] does, and waits until its model has the current settings. So
    /// a replaced link or a removed entry is gone as soon as the change is saved.
    pub async fn get(
        &self,
        host: Option<&str>,
        key: Option<&str>,
        document: &Document,
    ) -> Option<Arc<Rendered>> {
        // A provisional model has no history. In its feed, notes about incidents would appear as
        // announcements, which feed readers would keep.
        let needs_history =
            matches!(document, Document::Feed | Document::Report(_) | Document::Months(_));
        let mut pages = self.pages.subscribe();
        loop {
            let file = Arc::clone(self.settings().find(host, key, &lock(&self.former_domains))?);
            let rendered = pages.borrow_and_update().get(&file.name).cloned();
            if let Some(rendered) = rendered
                && (Arc::ptr_eq(&rendered.file, &file) || rendered.file == file)
                && !(needs_history && rendered.is_provisional)
            {
                return Some(rendered);
            }
            pages.changed().await.ok()?;
        }
    }
}

#[cfg(test)]
mod tests;
