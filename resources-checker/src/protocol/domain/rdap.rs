//! Asks a domain's registry for its expiry by RDAP (RFC 9083), and caches the results. The registry's
//! server is found in IANA's list (RFC 9224).

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use hyper::Method;
use hyper::header::{ACCEPT, HeaderValue};
use resources_model::contract::List;
use resources_model::millis::DAY_MS;
use resources_service::{atomic_file, private};
use serde::{Deserialize, Serialize};
use tokio::sync::Mutex;
use tokio::time::timeout;
use url::Url;

use super::record::{Record, Standing, web_url};
use crate::outcome::{CauseKind, Status};
use crate::probe::client::{Client as _, Remembered};
use crate::probe::content::Content;
use crate::probe::route::Route;
use crate::probe::shared::Shared;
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

/// Requests to one server take turns, so that the list is fetched once and no registry gets a burst
/// of requests. A server that hangs delays no other.
static TURNS: Shared<Url, Mutex<()>> = Shared::new();

/// A registry that extends a domain by a year can take that back for 45 days, so a date this many
/// days ahead may be unpaid.
const MAY_BE_UNPAID_DAYS: std::ops::RangeInclusive<u64> = 319..=366;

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
    pub(super) expires_ms: Option<u64>,
    pub(super) asked_ms: u64,
    #[serde(default)]
    pub(super) standing: Standing,
}

impl KnownDate {
    pub(super) fn is_active(&self, now_ms: u64) -> bool {
        self.standing < Standing::Suspended && Some(now_ms) <= self.expires_ms
    }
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
        let json = private::read(self.file.insert(dir.join(".rdap.json"))).unwrap_or_default();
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
            && let Err(error) = atomic_file::write_volatile(file, &json, private::MODE)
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
        let refreshed = self.refresh_list().await;
        // An outdated list is better than none.
        let url = CACHE.lock().lists.get(self.list.as_str()).and_then(|it| it.url_for(domain));
        let Some(url) = url else {
            refreshed.map_err(|status| failure("the list of RDAP servers", &status))?;
            return Err(LookupError::NoDate);
        };
        let record = self.record(url).await?;
        let known = CACHE.lock().get(self.list, domain);
        let (expires_ms, standing) = self.paid_date(record, known).await;
        if expires_ms.is_none() && standing < Standing::Suspended {
            if let Some(known) = known {
                // A hold is over, but a date that was in doubt still is.
                let standing = known.standing.min(Standing::Unconfirmed);
                CACHE.lock().store(self.list, domain, KnownDate { standing, ..known });
            }
            return Err(LookupError::NoDate);
        }
        let date = KnownDate { expires_ms, asked_ms: self.now_ms, standing };
        CACHE.lock().store(self.list, domain, date);
        Ok(())
    }

    /// Registries such as that of .com add a year on the last day, paid or not. Only the registrar
    /// knows which, so it is asked for a date that may come from that.
    async fn paid_date(
        &mut self,
        record: Record,
        known: Option<KnownDate>,
    ) -> (Option<u64>, Standing) {
        let Record { registry_ms, mut paid_ms, mut standing, registrar } = record;
        let days = registry_ms.unwrap_or(0).saturating_sub(self.now_ms) / DAY_MS;
        let may_be_unpaid = standing == Standing::Unconfirmed
            || standing == Standing::Good && MAY_BE_UNPAID_DAYS.contains(&days);
        if let Some(url) = registrar.filter(|_| may_be_unpaid && paid_ms.is_none()) {
            let record = self.record(url).await.ok();
            paid_ms = record.as_ref().and_then(|it| it.paid_ms.or(it.registry_ms));
            // A registrar that does not respond has not confirmed a date that is new.
            if known.is_some_and(|it| it.standing != Standing::Good || it.expires_ms < registry_ms)
            {
                standing = Standing::Unconfirmed;
            }
            standing = standing.max(record.map(|it| it.standing).unwrap_or_default());
        }
        let is_confirmed = paid_ms.is_some() && standing == Standing::Unconfirmed;
        let earliest_ms = registry_ms.into_iter().chain(paid_ms).min();
        (earliest_ms, if is_confirmed { Standing::Good } else { standing })
    }

    async fn record(&mut self, url: Url) -> Result<Record, LookupError> {
        let turn = TURNS.get(url.join(".").unwrap_or_else(|_| url.clone()));
        let _turn = turn.lock().await;
        let body = self.get(url).await.map_err(|status| match status.kind() {
            Some(CauseKind::HttpStatus(404)) => LookupError::NotRegistered,
            _ => failure("the date from the registry", &status),
        })?;
        let invalid =
            || LookupError::Failed("the registry's response has no valid date".to_owned());
        Record::parse(&body).ok_or_else(invalid)
    }

    async fn refresh_list(&mut self) -> Result<(), Status> {
        let turn = TURNS.get(self.list.clone());
        let _turn = match turn.try_lock() {
            Ok(turn) => turn,
            Err(_) if CACHE.lock().lists.contains_key(self.list.as_str()) => return Ok(()),
            Err(_) => turn.lock().await,
        };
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
            statuses: std::iter::once(200..=200).collect(),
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
