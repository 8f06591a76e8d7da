//! Parses and validates individual values of the status page's settings.

use std::collections::BTreeMap;

use jiff::Timestamp;
use jiff::civil::DateTime;
use resources_model::limit;
use resources_model::text::{plain_line, without_direction_marks};
use resources_model::zone::Zone;
use resources_service::origin::OriginRule;
use resources_service::settings_file::SpannedError;
use toml::value::Datetime;
use toml::{Spanned, Value};
use url::{Host, Url};

use super::{MAX_NAME, MAX_TEXT, NoteTime, Text};
use crate::language::Language;

/// The maximum number of characters in a phrase, which a page may repeat for every bar.
const MAX_PHRASE: usize = 200;

/// The maximum length of `url`, which each entry of the feed has twice.
const MAX_URL_BYTES: usize = 1_000;

/// The maximum length of all `frame_sites` together. They are one header, and nginx by default takes
/// no more than 4 KiB of headers from a server behind it.
const MAX_SITES_BYTES: usize = 3_000;

/// The maximum length of a name in DNS.
const MAX_DOMAIN_BYTES: usize = 253;

/// Returns the slug of `name`: its letters and digits in lower case, with hyphens between the
/// words.
pub fn slug(name: &str) -> String {
    let name = name.to_lowercase();
    let words = name.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    words.collect::<Vec<_>>().join("-")
}

/// Parses a short text of one line.
pub(super) fn line(key: &str, raw: &Text) -> Result<String, SpannedError> {
    bounded(key, raw, &plain_line(raw.get_ref()), MAX_NAME)
}

/// Parses a longer text, which may have several lines.
pub(super) fn lines(key: &str, raw: &Text) -> Result<String, SpannedError> {
    let text = without_direction_marks(raw.get_ref()).replace("\r\n", "\n");
    bounded(key, raw, &text, MAX_TEXT)
}

fn bounded(key: &str, raw: &Text, text: &str, max: usize) -> Result<String, SpannedError> {
    let reason = match text.trim().chars().count() {
        0 => format!("`{key}` is empty; enter some text"),
        count if count > max => format!("`{key}` has {count} characters; write at most {max}"),
        _ => return Ok(text.trim().to_owned()),
    };
    Err(SpannedError::of(raw, reason))
}

/// Fails if the value of `key` has `count` of `unit`, and that is more than `max`.
fn at_most<T>(
    key: &str,
    raw: &Spanned<T>,
    (count, unit): (usize, &str),
    max: usize,
) -> Result<(), SpannedError> {
    let excess =
        || SpannedError::of(raw, limit::exceeded(&format!("`{key}`"), max, unit, "shorten it"));
    if count <= max { Ok(()) } else { Err(excess()) }
}

/// Parses one string, or a list of up to `max` strings.
pub(super) fn texts(
    key: &str,
    raw: Option<&Spanned<Value>>,
    max: usize,
) -> Result<Vec<Text>, SpannedError> {
    let Some(raw) = raw else { return Ok(Vec::new()) };
    let value = raw.get_ref();
    let all = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
    at_most(key, raw, (all.len(), "values"), max)?;
    let text = |one: &Value| Some(Spanned::new(raw.span(), one.as_str()?.to_owned()));
    all.iter().map(text).collect::<Option<_>>().ok_or_else(|| {
        SpannedError::of(raw, format!("`{key}` must be text in quotes, or a list of such strings"))
    })
}

pub(super) fn check(raw: &Text) -> Result<Box<str>, SpannedError> {
    let name = raw.get_ref().trim();
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "_-.".contains(c);
    let bare_name = name.strip_prefix(resources_model::jobs::PREFIX).unwrap_or(name);
    if (1..=64).contains(&bare_name.len()) && bare_name.chars().all(is_allowed) {
        return Ok(name.into());
    }
    let reason = "this is not a valid check name; write the NAME of one [check.NAME] in a checks \
                  file, or job:NAME for a job";
    Err(SpannedError::of(raw, reason))
}

pub(super) fn incident(raw: &Text) -> Result<String, SpannedError> {
    let id = raw.get_ref().trim();
    at_most("incident", raw, (id.len(), "bytes"), MAX_NAME)?;
    let is_number = |part: &str| part.parse::<u64>().is_ok();
    if id.strip_prefix("incident-").is_some_and(|rest| rest.split('-').all(is_number)) {
        return Ok(id.to_owned());
    }
    let reason = "this is not an incident's ID; copy its `id` from /status/status.json, such as \
                  \"incident-1769882700000\"";
    Err(SpannedError::of(raw, reason))
}

pub(super) fn zone(raw: &Text) -> Result<Zone, SpannedError> {
    Zone::try_from(raw.get_ref().trim().to_owned()).map_err(|reason| SpannedError::of(raw, reason))
}

/// Parses the page's public URL, and adds a trailing slash.
pub(super) fn address(raw: &Text) -> Result<String, SpannedError> {
    let is_plain = |url: &Url| {
        matches!(url.scheme(), "http" | "https")
            && url.username().is_empty()
            && url.password().is_none()
            && url.query().is_none()
            && url.fragment().is_none()
    };
    let url = Url::parse(raw.get_ref().trim()).ok().filter(is_plain).ok_or_else(|| {
        let reason = "`url` is not an address that visitors can use; write one without \
                      credentials, `?` or `#`, such as https://status.example.com/";
        SpannedError::of(raw, reason)
    })?;
    at_most("url", raw, (url.as_str().len(), "bytes"), MAX_URL_BYTES)?;
    Ok(format!("{}/", url.as_str().trim_end_matches('/')))
}

/// Parses the origins of the sites that may embed the page in a frame.
pub(super) fn sites(raw: Option<&Spanned<Value>>) -> Result<Vec<String>, SpannedError> {
    let Some(raw) = raw else { return Ok(Vec::new()) };
    let texts = texts("frame_sites", Some(raw), usize::MAX)?;
    let sites = texts.iter().map(site).collect::<Result<Vec<_>, _>>()?;
    at_most("frame_sites", raw, (sites.join(" ").len(), "bytes"), MAX_SITES_BYTES)?;
    Ok(sites)
}

fn site(raw: &Text) -> Result<String, SpannedError> {
    let invalid = |remedy: &str| {
        SpannedError::of(
            raw,
            format!("{:?} is not a valid site for embedding; {remedy}", raw.get_ref()),
        )
    };
    let origin = OriginRule::parse(raw.get_ref()).map_err(|remedy| invalid(&remedy))?.to_string();
    // The host of a URL may contain `;`, `,` and `*`, which have a meaning in a content security
    // policy.
    if origin.chars().all(|c| c.is_ascii_alphanumeric() || "-.:/".contains(c)) {
        return Ok(origin);
    }
    Err(invalid("write each site's full address, such as https://www.example.com"))
}

/// Parses a TOML date-time, with or without quotes. A time without an offset is in `zone`.
pub(super) fn time(key: &str, raw: &Spanned<Value>, zone: &Zone) -> Result<NoteTime, SpannedError> {
    let time = match raw.get_ref() {
        Value::Datetime(time) => Some(*time),
        Value::String(text) => text.trim().parse::<Datetime>().ok(),
        _ => None,
    };
    let read = |time: Datetime| {
        let text = time.date.and(time.time).map(|_| time.to_string())?;
        let moment = match time.offset {
            Some(_) => text.parse::<Timestamp>().ok()?,
            None => zone.moment(text.parse::<DateTime>().ok()?)?,
        };
        let ms = u64::try_from(moment.as_millisecond()).ok()?;
        Some(NoteTime { ms, local: time.offset.is_none().then_some(text) })
    };
    time.and_then(read).ok_or_else(|| {
        let reason = format!(
            "`{key}` is not a date and time; write 2026-01-31 18:00, or with an offset \
             2026-01-31T18:00:00+01:00"
        );
        SpannedError::of(raw, reason)
    })
}

pub(super) fn needed(raw: &Spanned<i64>, checks: usize) -> Result<usize, SpannedError> {
    usize::try_from(*raw.get_ref()).ok().filter(|it| (1..=checks).contains(it)).ok_or_else(|| {
        SpannedError::of(raw, format!("`needed` must be from 1 to {checks}, the number of checks"))
    })
}

/// The form in which a browser sends this domain.
pub(crate) fn domain_name(text: &str) -> Option<String> {
    let name = Host::parse(text.trim().trim_end_matches('.')).ok()?.to_string();
    let is_allowed = |it: char| it.is_ascii_alphanumeric() || "-._".contains(it);
    (name.len() <= MAX_DOMAIN_BYTES && name.chars().all(is_allowed)).then_some(name)
}

pub(super) fn domain(raw: &Text) -> Result<String, SpannedError> {
    let reason = "this is not a domain; write only the name, such as status.example.com";
    domain_name(raw.get_ref()).ok_or_else(|| SpannedError::of(raw, reason))
}

pub(super) fn secret<'a>(raw: &'a Spanned<Value>, page: &str) -> Result<&'a str, SpannedError> {
    let is_allowed = |it: char| it.is_ascii_alphanumeric() || "-_".contains(it);
    let is_good =
        |it: &&str| (20..=128).contains(&it.len()) && it.chars().all(is_allowed) && *it != page;
    let reason = "`secret` must be 20 to 128 random letters, digits, - and _; create one with \
                  `openssl rand -hex 16`";
    raw.get_ref().as_str().filter(is_good).ok_or_else(|| SpannedError::of(raw, reason))
}

/// Parses a percentage such as `99.9` or `"99,9 %"`. Like uptime, it has at most three decimals.
pub(super) fn target(raw: &Spanned<Value>) -> Result<f64, SpannedError> {
    let text = raw.get_ref().as_str().map_or_else(|| raw.get_ref().to_string(), str::to_owned);
    let number = text.trim().trim_end_matches('%').trim().replace(',', ".").parse().ok();
    let is_good = |it: &f64| *it > 1.0 && *it <= 100.0 && format!("{it:.3}").parse() == Ok(*it);
    let reason = "`target` must be a percentage with at most three decimals, such as 99.9";
    number.filter(is_good).ok_or_else(|| SpannedError::of(raw, reason))
}

pub(super) fn language(
    code: Option<&Text>,
    phrases: &BTreeMap<String, Text>,
) -> Result<Language, SpannedError> {
    let named = |raw: &Text| Language::named(raw.get_ref()).map_err(|it| SpannedError::of(raw, it));
    let mut language = code.map(named).transpose()?.unwrap_or_default();
    for (key, raw) in phrases {
        let text = bounded(key, raw, &plain_line(raw.get_ref()), MAX_PHRASE)?;
        language.replace(key, text).map_err(|reason| SpannedError::of(raw, reason))?;
    }
    Ok(language)
}
