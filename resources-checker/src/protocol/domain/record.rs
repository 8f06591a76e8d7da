//! Reads what a registry or a registrar reports about a domain (RFC 9083, with the statuses of
//! RFC 8056).

use std::time::UNIX_EPOCH;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use url::Url;

/// What is known of a registration besides its date, from good to bad.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Standing {
    #[default]
    Good,
    /// The registry has extended it, which does not mean that it was paid.
    Unconfirmed,
    /// It is out of the DNS.
    Suspended,
    /// It is being deleted.
    Lapsed,
}

pub(crate) struct Record {
    pub(crate) registry_ms: Option<u64>,
    /// The expiry as the registrar has it.
    pub(super) paid_ms: Option<u64>,
    pub(super) standing: Standing,
    /// The URL of the registrar's own record.
    pub(super) registrar: Option<Url>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Response {
    events: Option<Vec<Event>>,
    /// These two are not typed, so that an odd one does not hide the date.
    status: Value,
    links: Value,
    #[serde(rename = "objectClassName")]
    class: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Event {
    event_action: String,
    event_date: Option<String>,
}

impl Record {
    /// `None` if `body` is no record, or has an invalid date.
    pub(crate) fn parse(body: &[u8]) -> Option<Self> {
        let Response { events, status, links, class } = serde_json::from_slice(body).ok()?;
        if events.is_none() && class.is_none() {
            return None;
        }
        let event = |action| events.iter().flatten().find(|it| it.event_action == action);
        let date = |event: &Event| parse_time(event.event_date.as_deref()?);
        let registry_ms = match event("expiration") {
            Some(event) => Some(date(event)?),
            None => None,
        };
        // Some registries use the spelling of EPP, such as `clientHold`.
        let standing = |text: &str| match &*text.to_lowercase().replace([' ', '_'], "") {
            "redemptionperiod" | "pendingdelete" => Standing::Lapsed,
            "clienthold" | "serverhold" => Standing::Suspended,
            "autorenewperiod" => Standing::Unconfirmed,
            _ => Standing::Good,
        };
        let related = items(&links).filter(|it| it["rel"] == "related");
        let mut related = related.filter_map(|it| web_url(it["href"].as_str()?));
        Some(Self {
            registry_ms,
            paid_ms: event("registrar expiration").and_then(date),
            standing: items(&status)
                .filter_map(Value::as_str)
                .map(standing)
                .max()
                .unwrap_or_default(),
            registrar: related.find(|url| url.path().contains("/domain/")),
        })
    }
}

/// The items of `value` if it is a list, or else `value` itself.
fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice).iter()
}

pub(super) fn web_url(text: &str) -> Option<Url> {
    Url::parse(text).ok().filter(|url| matches!(url.scheme(), "http" | "https"))
}

/// Parses a time of RFC 3339 into milliseconds since 1970. Some registries leave out its offset, or
/// give only the day, which stands for its end.
pub(super) fn parse_time(text: &str) -> Option<u64> {
    const YEAR_10000_S: u64 = 253_402_300_800;
    let text = if text.len() == 10 { format!("{text}T23:59:59Z") } else { text.to_owned() };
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
