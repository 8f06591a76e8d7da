//! Asks a domain's registry for its expiry by RDAP (RFC 9083), and caches the results. The registry's
//! server is found in IANA's list (RFC 9224).

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock};
use std::time::{Duration, UNIX_EPOCH};

use hyper::Method;
use hyper::header::{ACCEPT, HeaderValue};
use resources_model::contract::List;
use resources_model::millis::DAY_MS;
use resources_service::atomic_file;
use serde::{Deserialize, Serialize};
use tokio::sync::Semaphore;
use tokio::time::timeout;
use url::Url;

use crate::outcome::{CauseKind, Status};
use crate::probe::client::{Client as _, Remembered};
use crate::probe::content::Content;
use crate::probe::route::Route;
use crate::probe::tls::Tls;
use crate::probe::trace::{Trace, failed};
use crate::protocol::http::Http;

const LIST_LIFETIME_MS: u64 = 7 * DAY_MS;
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);
const MAX_RESPONSE_BYTES: usize = 512 << 10;

/// Beyond these, the entry that was asked for longest ago is dropped.
const MAX_DATES: usize = 2 * List::MAX_CHECKS;
const MAX_LISTS: usize = 8;

pub(crate) static CACHE: LazyLock<Remembered<Cache>> = LazyLock::new(Remembered::default);

/// Lookups take turns, so that the list is fetched once and no registry gets a burst of requests.
static TURN: Semaphore = Semaphore::const_new(1);

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Cache {
    /// By domain and list, so that a test with another list changes no other check's date.
    dates: BTreeMap<String, KnownDate>,
    /// By URL.
    lists: BTreeMap<String, ServerList>,
    #[serde(skip)]
    file: Option<PathBuf>,
}

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) struct KnownDate {
    pub(super) expires_ms: u64,
    pub(super) asked_ms: u64,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct ServerList {
    /// Endings, and the URLs of their servers.
    services: Vec<(Vec<String>, Vec<String>)>,
    #[serde(default)]
    asked_ms: u64,
}

impl Cache {
    /// Loads the cache from `dir`, and keeps it there. A lost file costs only new lookups.
    pub(crate) fn open(&mut self, dir: &Path) {
        let json = std::fs::read(self.file.insert(dir.join(".rdap.json"))).unwrap_or_default();
        let stored: Self = serde_json::from_slice(&json).unwrap_or_default();
        self.dates.extend(stored.dates);
        self.lists.extend(stored.lists);
    }

    pub(super) fn get(&self, list: &Url, domain: &str) -> Option<KnownDate> {
        self.dates.get(&format!("{domain} {list}")).copied()
    }

    pub(super) fn store(&mut self, list: &Url, domain: &str, date: KnownDate) {
        evict_oldest(&mut self.dates, MAX_DATES, |it| it.asked_ms);
        self.dates.insert(format!("{domain} {list}"), date);
        if let (Some(file), Ok(json)) = (&self.file, serde_json::to_vec(self))
            && let Err(error) = atomic_file::write_volatile(file, &json, Some(0o600))
        {
            tracing::warn!("cannot store the dates of domains in {}: {error}", file.display());
        }
    }
}

fn evict_oldest<T>(entries: &mut BTreeMap<String, T>, max: usize, asked_ms: fn(&T) -> u64) {
    let oldest_ms = entries.values().map(asked_ms).min().filter(|_| entries.len() >= max);
    entries.retain(|_, entry| Some(asked_ms(entry)) != oldest_ms);
}

impl ServerList {
    /// The URL for `domain` at the server of its longest listed ending, with HTTPS if there is one.
    pub(crate) fn url_for(&self, domain: &str) -> Option<Url> {
        let mut endings = domain.match_indices('.').map(|(at, _)| &domain[at + 1..]);
        let service = |ending| self.services.iter().find(|it| it.0.iter().any(|it| it == ending));
        let url =
            |base: &String| web_url(&format!("{}/domain/{domain}", base.trim_end_matches('/')));
        endings
            .find_map(service)?
            .1
            .iter()
            .filter_map(url)
            .min_by_key(|url| url.scheme() != "https")
    }
}

#[derive(Debug, PartialEq)]
pub(crate) enum LookupError {
    /// The ending has no RDAP, or its registry leaves the date out.
    NoDate,
    NotRegistered,
    Failed(String),
}

pub(super) struct Lookup<'a> {
    pub(super) list: &'a Url,
    pub(super) route: &'a Route,
    pub(super) tls: &'a Tls,
    pub(super) trace: &'a mut Trace,
    pub(super) now_ms: u64,
}

impl Lookup<'_> {
    /// Stores the current expiry of `domain` in the [`CACHE`].
    pub(super) async fn run(mut self, domain: &str) -> Result<(), LookupError> {
        let _turn = TURN.acquire().await;
        let refreshed = self.refresh_list().await;
        // An outdated list is better than none.
        let url = CACHE.lock().lists.get(self.list.as_str()).and_then(|it| it.url_for(domain));
        let Some(url) = url else {
            refreshed.map_err(|status| failure("the list of RDAP servers", &status))?;
            return Err(LookupError::NoDate);
        };
        let body = self.get(url).await.map_err(|status| match status.kind() {
            Some(CauseKind::HttpStatus(404)) => LookupError::NotRegistered,
            _ => failure("the date from the registry", &status),
        })?;
        CACHE.lock().store(
            self.list,
            domain,
            KnownDate { expires_ms: expiry_in(&body)?, asked_ms: self.now_ms },
        );
        Ok(())
    }

    async fn refresh_list(&mut self) -> Result<(), Status> {
        let asked_ms = CACHE.lock().lists.get(self.list.as_str()).map(|it| it.asked_ms);
        if asked_ms.is_none_or(|ms| self.now_ms.abs_diff(ms) >= LIST_LIFETIME_MS) {
            let list = serde_json::from_slice(&self.get(self.list.clone()).await?);
            let list = list.map_err(|_| failed("the response is not such a list"))?;
            let lists = &mut CACHE.lock().lists;
            evict_oldest(lists, MAX_LISTS, |it| it.asked_ms);
            lists.insert(self.list.to_string(), ServerList { asked_ms: self.now_ms, ..list });
        }
        Ok(())
    }

    /// Downloads `url`. The server's times and certificate are not those of the domain, so they go
    /// into a separate trace.
    async fn get(&mut self, url: Url) -> Result<Vec<u8>, Status> {
        let host = url.host().expect("a web URL has a host").to_owned();
        self.trace.step(format!("asked {host}"));
        let accepted = HeaderValue::from_static("application/rdap+json, application/json");
        let http = Http {
            url,
            method: Method::GET,
            headers: [(ACCEPT, accepted)].into(),
            body: Default::default(),
            statuses: [200..=200].into(),
            redirects: 5,
            tls: self.tls.clone(),
            content: Arc::new(Content { max_bytes: MAX_RESPONSE_BYTES, ..Content::default() }),
        };
        let (route, mut trace) = (Route { host, ..self.route.clone() }, self.trace.detached());
        trace.download = Some(Vec::new());
        let result = timeout(REQUEST_TIMEOUT, http.attempt(&route, &mut trace)).await;
        result.unwrap_or_else(|_| Err(trace.timed_out()))?;
        Ok(trace.download.unwrap_or_default())
    }
}

fn failure(wanted: &str, status: &Status) -> LookupError {
    LookupError::Failed(format!("cannot get {wanted}: {}", status.cause().unwrap_or_default()))
}

pub(super) fn web_url(text: &str) -> Option<Url> {
    Url::parse(text).ok().filter(|url| matches!(url.scheme(), "http" | "https"))
}

/// The expiry in a registry's response.
pub(crate) fn expiry_in(body: &[u8]) -> Result<u64, LookupError> {
    #[derive(Deserialize)]
    struct Response {
        events: Vec<Event>,
    }
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Event {
        event_action: String,
        event_date: Option<String>,
    }
    let invalid = || LookupError::Failed("the registry's response has no valid date".to_owned());
    let Response { events } = serde_json::from_slice(body).map_err(|_| invalid())?;
    let event =
        events.iter().find(|it| it.event_action == "expiration").ok_or(LookupError::NoDate)?;
    event.event_date.as_deref().and_then(parse_time).ok_or_else(invalid)
}

/// Parses a time of RFC 3339 into milliseconds since 1970. Some registries leave out its offset.
pub(super) fn parse_time(text: &str) -> Option<u64> {
    const YEAR_10000_S: u64 = 253_402_300_800;
    let (local, rest) = text.split_at_checked(19)?;
    let local = humantime::parse_rfc3339_weak(local).ok()?.duration_since(UNIX_EPOCH).ok()?;
    let hours_and_minutes =
        match rest.trim_start_matches(|it: char| it == '.' || it.is_ascii_digit()) {
            "" | "Z" | "z" => 0,
            offset => i64::from(offset.replace(':', "").parse::<i16>().ok()?),
        };
    let offset_s = hours_and_minutes / 100 * 3_600 + hours_and_minutes % 100 * 60;
    Some(local.as_secs().checked_add_signed(-offset_s).filter(|it| *it < YEAR_10000_S)? * 1_000)
}
