//! Reads the keys of each kind of check.

use std::collections::HashMap;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use hickory_proto::op::ResponseCode;
use hickory_proto::rr::{Name, RecordType};
use resources_model::text::{Word, parse_size};
use resources_service::read_text;
use resources_service::settings_file::Mistake;
use rustls::pki_types::ServerName;

use super::keys::{Keys, Value};
use super::request;
use super::target::{Scheme, Target};
use crate::probe::content::{Content, Field, Pattern};
use crate::probe::dns::{self, Dns};
use crate::probe::route::{Family, Route};
use crate::probe::stream::Stream;
use crate::probe::tls::{Authority, Tls};
use crate::probe::{Kind, Probe};

const PINGS: u8 = 3;
const MOST_PINGS: u8 = 20;
const MAX_BODY: usize = 1 << 20;
const LARGEST_MAX_BODY: u64 = 64 << 20;

/// The keys that a check takes from `[default]` unless it has its own.
#[derive(Default)]
pub(super) struct Inherited {
    pub(super) every: Option<Duration>,
    pub(super) timeout: Option<Duration>,
    /// `Some(None)` is `off`.
    pub(super) retry: Option<Option<Duration>>,
    family: Option<Option<Family>>,
    authority: Option<Arc<Authority>>,
}

impl Inherited {
    pub(super) fn with(&self, keys: &Keys<'_>, known: &mut Authorities) -> Result<Self, Mistake> {
        let authority = keys.read("authority", |path| known.read(path.path()?))?;
        Ok(Self {
            every: keys.read("every", |it| it.duration("1s", "24h"))?.or(self.every),
            timeout: keys.read("timeout", |it| it.duration("10ms", "5m"))?.or(self.timeout),
            retry: keys.read("retry", retry)?.or(self.retry),
            family: keys.read("family", family)?.or(self.family),
            authority: authority.or_else(|| self.authority.clone()),
        })
    }
}

/// The files of authorities that were read. Checks that name the same file share its certificates.
#[derive(Default)]
pub(super) struct Authorities(HashMap<PathBuf, Arc<Authority>>);

impl Authorities {
    fn read(&mut self, path: PathBuf) -> Result<Arc<Authority>, String> {
        if let Some(known) = self.0.get(&path) {
            return Ok(Arc::clone(known));
        }
        if path.to_string_lossy().contains("-----BEGIN") {
            return Err("save the certificate in a file, and write the path of that".to_owned());
        }
        let remedy = "name a file with certificates in PEM";
        let pem =
            read_text(&path).map_err(|error| format!("{}: {error}; {remedy}", path.display()))?;
        let authority = Authority::of_pem(&pem)
            .ok_or_else(|| format!("{} has no valid certificate; {remedy}", path.display()))?;
        Ok(Arc::clone(self.0.entry(path).or_insert(Arc::new(authority))))
    }
}

fn retry(value: Value<'_>) -> Result<Option<Duration>, String> {
    if Word::of(&value.word()) == Some(Word::Off) || value.word() == "0s" {
        return Ok(None);
    }
    // People take it for the number of attempts.
    if value.word().parse::<f64>().is_ok() {
        return Err("this is a time, not a count; write one such as \"3s\", or \"off\"".to_owned());
    }
    value.duration("100ms", "1h").map(Some).map_err(|reason| format!("{reason}, or \"off\""))
}

fn family(value: Value<'_>) -> Result<Option<Family>, String> {
    match &*value.word().to_ascii_lowercase() {
        "ipv4" | "ip4" | "v4" | "4" => Ok(Some(Family::V4)),
        "ipv6" | "ip6" | "v6" | "6" => Ok(Some(Family::V6)),
        "any" | "both" => Ok(None),
        _ => Err("write \"ipv4\", \"ipv6\" or \"any\"".to_owned()),
    }
}

pub(super) fn probe(
    target: Target,
    keys: &Keys<'_>,
    settings: Inherited,
) -> Result<Probe, Mistake> {
    let route = route(&target, keys, settings.family.flatten())?;
    let tls = tls(keys, settings.authority)?;
    let kind = match target.scheme {
        Scheme::Http | Scheme::Https => {
            Kind::Http(request::read(target.url, keys, tls, content(keys)?)?)
        }
        Scheme::Tcp | Scheme::Tls => Kind::Stream(Stream {
            tls: (target.scheme == Scheme::Tls).then_some(tls),
            send: keys.read("send", Value::payload)?,
            content: content(keys)?,
        }),
        Scheme::Ping => {
            Kind::Ping(keys.read("count", |it| it.number(1..=MOST_PINGS))?.unwrap_or(PINGS))
        }
        Scheme::Dns => Kind::Dns(Box::new(question(&target.asked, keys)?)),
    };
    Ok(Probe { route, kind })
}

fn route(target: &Target, keys: &Keys<'_>, family: Option<Family>) -> Result<Route, Mistake> {
    let address = keys.read("address", |value| {
        let address = value.word().trim_matches(['[', ']']).parse::<IpAddr>();
        address.map_err(|_| "write an IP address without a port, such as \"10.0.0.5\"".to_owned())
    })?;
    let mut route = Route { host: target.host.clone(), port: target.port, address, family };
    if let (Some(fixed), Some(family)) = (route.fixed_address(), family)
        && Family::of(fixed) != family
    {
        if keys.has("family") {
            let reason = format!("{fixed} is no address of {family}; remove `family`");
            return Err(keys.mistake("family", reason));
        }
        route.family = None;
    }
    Ok(route)
}

fn tls(keys: &Keys<'_>, authority: Option<Arc<Authority>>) -> Result<Tls, Mistake> {
    let server_name = keys.read("server_name", |value| {
        ServerName::try_from(value.word())
            .map_err(|_| "write a host name without a port, such as \"example.com\"".to_owned())
    })?;
    let verify = keys.read("verify", Value::switch)?.unwrap_or(true);
    Ok(Tls { authority, verify, server_name })
}

fn content(keys: &Keys<'_>) -> Result<Arc<Content>, Mistake> {
    let texts = |key| keys.read_all(key, |value| value.text().map(Box::from));
    let max_bytes = keys.read("max_body", |value| match parse_size(&value.word())? {
        bytes @ 1..=LARGEST_MAX_BODY => Ok(bytes as usize),
        _ => Err("write a size from 1 byte to \"64MiB\"".to_owned()),
    })?;
    let mut fields = Vec::new();
    let table = |value: Value<'_>| value.toml().is_table();
    let remedy = || "write a table such as { \"data.state\" = \"ok\" }".to_owned();
    if let Some(json) = keys.read("json", |it| table(it).then_some(it).ok_or_else(remedy))? {
        json_fields("", json, &mut fields)?;
    }
    Ok(Arc::new(Content {
        contains: texts("contains")?.unwrap_or_default(),
        lacks: texts("lacks")?.unwrap_or_default(),
        matches: keys.read_all("matches", |it| Pattern::new(it.text()?))?.unwrap_or_default(),
        fields: fields.into(),
        max_bytes: max_bytes.unwrap_or(MAX_BODY),
    }))
}

/// TOML makes tables of a path without quotes, so both spellings are read alike.
fn json_fields(path: &str, value: Value<'_>, fields: &mut Vec<Field>) -> Result<(), Mistake> {
    use toml::de::DeValue::{Boolean, Float, Integer, String as Text};
    if let Some(entries) = value.entries().filter(|it| !it.is_empty() || path.is_empty()) {
        let dot = if path.is_empty() { "" } else { "." };
        let mut entries = entries.into_iter();
        return entries
            .try_for_each(|(key, it)| json_fields(&format!("{path}{dot}{key}"), it, fields));
    }
    let expected = match value.toml() {
        Text(text) => Some((**text).into()),
        Boolean(_) | Integer(_) | Float(_) => {
            serde_json::from_str(value.word().trim_start_matches('+')).ok()
        }
        _ => None,
    };
    let field = expected
        .ok_or_else(|| "expect a text, a number, true or false; an element is \"items[0]\"".into())
        .and_then(|expected| Field::new(path, expected));
    fields.push(field.map_err(|reason| value.mistake("json", &reason))?);
    Ok(())
}

fn one_of<T: Copy>(value: Value<'_>, known: &[(&str, T)]) -> Result<T, String> {
    let word = value.word();
    let found = known.iter().find(|(name, _)| name.eq_ignore_ascii_case(&word));
    found.map(|(_, it)| *it).ok_or_else(|| {
        let names: Vec<_> = known.iter().map(|(name, _)| *name).collect();
        format!("write one of {}", names.join(", "))
    })
}

fn question(asked: &str, keys: &Keys<'_>) -> Result<Dns, Mistake> {
    let written_type = keys.read("type", |value| one_of(value, &dns::TYPES))?;
    let (name, record_type) = match (asked.parse::<IpAddr>(), written_type) {
        (Ok(address), None | Some(RecordType::PTR)) => (Name::from(address), RecordType::PTR),
        (Ok(_), Some(_)) => {
            return Err(keys.mistake("type", "an address has only the type PTR; ask for a name"));
        }
        (Err(_), _) => {
            let name = Name::from_ascii(format!("{asked}."));
            let name = name.map_err(|_| keys.mistake("url", "the name to ask for is not valid"))?;
            (name, written_type.unwrap_or(RecordType::A))
        }
    };
    let code = keys.read("rcode", |it| one_of(it, &dns::CODES))?.unwrap_or(ResponseCode::NoError);
    let answers = keys.read_all("answers", |it| dns::expected_answer(record_type, it.text()?))?;
    if code != ResponseCode::NoError && answers.as_ref().is_some_and(|it| !it.is_empty()) {
        return Err(keys.mistake("answers", "only NOERROR has answers; remove them, or `rcode`"));
    }
    Ok(Dns { name, record_type, code, answers: answers.map(|it| it.into_iter().collect()) })
}
