//! Checks when a domain's registration expires. The hub raises the alert from the date.
//!
//! A renewal is unconfirmed if the registry reports it as automatic, or if the date has moved while
//! the registrar gives none. A registry that neither reports that nor names the registrar's server
//! is believed.

pub(crate) mod rdap;
pub(crate) mod record;

use std::time::{Duration, UNIX_EPOCH};

use resources_model::millis::DAY_MS;
use resources_service::now_ms;
use tokio::time::timeout;
use url::{Host, Url};

use self::rdap::{CACHE, Lookup, LookupError};
use self::record::{Standing, parse_time, web_url};
use super::spec::{ClientResult, Definition, Port, ProtocolSpec, UrlRest};
use crate::keys::Value;
use crate::keys::common::PROXY;
use crate::keys::description::{FIRST, Group, key};
use crate::outcome::{Cause, CauseKind, Status};
use crate::probe::client::{Client, Remembered};
use crate::probe::route::Route;
use crate::probe::tls::Tls;
use crate::probe::trace::{Trace, failed, unknown};

pub(super) const SPEC: ProtocolSpec = ProtocolSpec {
    label: "Domain",
    schemes: &[("domain", Port::Unused)],
    form: "domain://example.com",
    example: "example.com",
    summary: "Asks the registry once a day, and warns before the domain expires.",
    rest: UrlRest::Nothing,
    groups: &[PROXY, KEYS],
    read,
};

#[rustfmt::skip]
const KEYS: Group = Group { heading: "Domains", keys: &[
    key("domain_days", "`21`", "Raises the alert when fewer days are left, up to 3650.")
        .field(FIRST, ["text", "Domain alert (days left)", ""]),
    key("expires", "", "The last day of the registration in UTC, such as `\"2030-05-31\"`. The registry is then not asked, so change it after each renewal.")
        .field(FIRST, ["date", "Expiry date", "Only if the registry does not publish it."]),
    key("rdap_list", "`\"https://data.iana.org/rdap/dns.json\"`", "The address of IANA's list of RDAP servers, or of a copy.")
        .inherited(),
] };

const RENEW_DAYS: u16 = 21;
const IANA_LIST: &str = "https://data.iana.org/rdap/dns.json";

/// Most attempts only repeat the known date, so this is how often a failed lookup is retried.
pub(crate) const EVERY: Duration = Duration::from_secs(3_600);

/// Long, because the lookups at one registry take turns.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(240);

/// The check is unknown when its last successful lookup is this old.
const TRUSTED_DAYS: u64 = 3;

#[derive(PartialEq)]
pub(crate) struct Domain {
    /// In lower-case ASCII.
    name: String,
    pub(crate) renew_days: u16,
    typed_ms: Option<u64>,
    list: Url,
    tls: Tls,
    /// The first attempt asks the registry in any case, so that a test sees a renewal.
    has_asked: Remembered<bool>,
}

fn read(Definition { url, keys, defaults, tls, .. }: Definition<'_>) -> ClientResult {
    let name = match Host::parse(url.host_str().unwrap_or_default().trim_end_matches('.')) {
        Ok(Host::Domain(name)) if name.contains('.') => name,
        _ => {
            return Err(
                keys.error("url", "write a registered domain, such as domain://example.com")
            );
        }
    };
    let date = |value: Value<'_>| {
        let time = Some(value.word()).filter(|it| it.len() == 10);
        time.and_then(|it| parse_time(&it)).ok_or("write a date such as \"2030-05-31\"".to_owned())
    };
    let list = if keys.has("rdap_list") { keys } else { defaults }.read("rdap_list", |value| {
        web_url(value.text()?).ok_or(format!("write a URL such as \"{IANA_LIST}\""))
    })?;
    Ok(Box::new(Domain {
        name,
        renew_days: keys.read("domain_days", |it| it.number(1..=3_650))?.unwrap_or(RENEW_DAYS),
        typed_ms: keys.read("expires", date)?,
        list: list.unwrap_or_else(|| IANA_LIST.parse().expect("the URL is valid")),
        tls,
        has_asked: Remembered::default(),
    }))
}

impl Client for Domain {
    fn describe(&self) -> Vec<String> {
        let source =
            if self.typed_ms.is_some() { "uses the typed date" } else { "asks the registry" };
        vec![format!("{source}, warns {} days before the domain expires", self.renew_days)]
    }

    async fn attempt(&self, route: &Route, trace: &mut Trace) -> Result<(), Status> {
        self.attempt_at(now_ms(), route, trace).await
    }
}

impl Domain {
    async fn attempt_at(
        &self,
        now_ms: u64,
        route: &Route,
        trace: &mut Trace,
    ) -> Result<(), Status> {
        let refreshed = match self.typed_ms {
            Some(_) => Ok(()),
            None => self.refresh(now_ms, route, trace).await,
        };
        let known = CACHE.lock().get(&self.list, &self.name).filter(|_| self.typed_ms.is_none());
        let standing = known.map(|it| it.standing).unwrap_or_default();
        if let Some(expires_ms) = self.typed_ms.or(known.and_then(|it| it.expires_ms)) {
            let time = humantime::format_rfc3339(UNIX_EPOCH + Duration::from_millis(expires_ms));
            let date = format!("{:.10}", time.to_string());
            trace.step(format!("the domain is registered until {date}"));
            // A date that hides a lapse would end the alert, as if the domain had been renewed.
            if expires_ms < now_ms || standing == Standing::Good {
                trace.outcome.expires_ms = Some(expires_ms);
            }
            if expires_ms < now_ms {
                return Err(failed(format!("the domain expired on {date}")));
            }
        }
        let cause = |text| Cause::new(CauseKind::Registration, text);
        match (standing, refreshed) {
            (Standing::Lapsed, _) => Err(failed(cause(
                "the domain has lapsed, and is being deleted; ask its registrar to restore it",
            ))),
            (Standing::Suspended, _) => Err(failed(cause(
                "the domain is on hold, so it is not in the DNS; renew it, or ask its registrar why",
            ))),
            (Standing::Unconfirmed, Ok(()) | Err(Status::Degraded(_))) => {
                Err(Status::Degraded(cause(
                    "the registry has extended the domain, but its registrar shows no paid date; make \
                 sure that the renewal was paid",
                )))
            }
            (_, refreshed) => refreshed,
        }
    }

    /// Asks the registry, unless it has responded within a day. A failure keeps the known date.
    async fn refresh(&self, now_ms: u64, route: &Route, trace: &mut Trace) -> Result<(), Status> {
        let known = CACHE.lock().get(&self.list, &self.name).filter(|it| it.is_active(now_ms));
        let is_newer_than =
            |days| known.is_some_and(|it| now_ms.abs_diff(it.asked_ms) < days * DAY_MS);
        if std::mem::replace(&mut *self.has_asked.lock(), true) && is_newer_than(1) {
            return Ok(());
        }
        // End before the deadline, at which the check would count as down.
        let time = trace.time_left().mul_f64(0.9);
        let lookup = Lookup { list: &self.list, route, tls: &self.tls, trace, now_ms };
        let timed_out = |_| Err(LookupError::Failed("the lookup timed out".to_owned()));
        timeout(time, lookup.run(&self.name)).await.unwrap_or_else(timed_out).map_err(|error| match error {
            LookupError::Failed(cause) if is_newer_than(TRUSTED_DAYS) => {
                Status::Degraded(format!("{cause}; the last known date is used").into())
            }
            LookupError::Failed(cause) => unknown(cause),
            LookupError::NotRegistered => unknown(
                "the registry does not know this name; write the registered domain, without a part \
                 such as www",
            ),
            LookupError::NoDate => {
                let ending = self.name.rsplit('.').next().unwrap_or_default();
                let text = format!("the registry of .{ending} publishes no date by RDAP; enter it as `expires`");
                unknown(Cause::new(CauseKind::Needs("expires"), text))
            }
        })
    }
}

#[cfg(test)]
mod tests;
