//! Builds a check's [`Probe`] from the keys of its type: HTTP, TCP, TLS, ping or DNS.

use std::collections::HashMap;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use hickory_proto::op::ResponseCode;
use hickory_proto::rr::{Name, RecordType};
use resources_model::text::parse_size;
use resources_service::read_text;
use resources_service::settings_file::SpannedError;
use rustls::pki_types::ServerName;

use super::keys::{Keys, Value};
use super::target::{Scheme, Target};
use super::{conditions, proxy, request};
use crate::probe::budget::Turn;
use crate::probe::content::Content;
use crate::probe::dns::{self, Dns};
use crate::probe::expectation::Pattern;
use crate::probe::route::{Family, Proxy, Route};
use crate::probe::starttls::StartTls;
use crate::probe::stream::Stream;
use crate::probe::tls::{CaCertificates, Identity, Tls};
use crate::probe::{Kind, Probe};

const PINGS: u8 = 3;
const MAX_PINGS: u8 = 20;
const MAX_BODY: usize = 1 << 20;
const LARGEST_MAX_BODY: u64 = 64 << 20;

pub(super) const STARTTLS: [(&str, StartTls); 3] =
    [("smtp", StartTls::Smtp), ("imap", StartTls::Imap), ("pop3", StartTls::Pop3)];

/// The settings that a check inherits from `[default]` unless it sets them. `Some(None)` means
/// `off`.
#[derive(Default)]
pub(super) struct Inherited {
    pub(super) every: Option<Duration>,
    pub(super) timeout: Option<Duration>,
    pub(super) retry: Option<Option<Duration>>,
    pub(super) slow: Option<Option<Duration>>,
    pub(super) failures: Option<u8>,
    certificate_days: Option<Option<u16>>,
    family: Option<Option<Family>>,
    source: Option<IpAddr>,
    proxy: Option<Option<Arc<Proxy>>>,
    authority: Option<Arc<CaCertificates>>,
}

impl Inherited {
    pub(super) fn with(&self, keys: &Keys<'_>, known: &mut CaFiles) -> Result<Self, SpannedError> {
        let authority = keys.read("authority", |path| known.read(path.path()?))?;
        let slow = keys.read("slow", |it| it.or_off(|it| it.duration("1ms", "5m")))?;
        let days = keys.read("certificate_days", |it| it.or_off(|it| it.number(1..=3_650)))?;
        Ok(Self {
            every: keys.read("every", |it| it.duration("1s", "24h"))?.or(self.every),
            timeout: keys.read("timeout", |it| it.duration("10ms", "5m"))?.or(self.timeout),
            retry: keys.read("retry", retry)?.or(self.retry),
            slow: slow.or(self.slow),
            failures: keys.read("failures", |it| it.number(1..=100))?.or(self.failures),
            certificate_days: days.or(self.certificate_days),
            family: keys.read("family", family)?.or(self.family),
            source: keys.read("source", ip_address)?.or(self.source),
            proxy: keys.read("proxy", proxy)?.or_else(|| self.proxy.clone()),
            authority: authority.or_else(|| self.authority.clone()),
        })
    }
}

/// A cache of the CA files that were read, so that checks that name the same file share its
/// certificates.
#[derive(Default)]
pub(super) struct CaFiles(HashMap<PathBuf, Arc<CaCertificates>>);

impl CaFiles {
    fn read(&mut self, path: PathBuf) -> Result<Arc<CaCertificates>, String> {
        if let Some(known) = self.0.get(&path) {
            return Ok(Arc::clone(known));
        }
        let remedy = "name a file with certificates in PEM";
        let authority = CaCertificates::from_pem(&pem(&path)?)
            .ok_or_else(|| format!("{} has no valid certificate; {remedy}", path.display()))?;
        Ok(Arc::clone(self.0.entry(path).or_insert(Arc::new(authority))))
    }
}

fn pem(path: &Path) -> Result<String, String> {
    // Detect PEM content that was written in place of a path. It may be a private key, so the error
    // does not quote it.
    let shown = path.to_string_lossy();
    if shown.contains("-----BEGIN") || shown.contains('\n') || shown.len() > 255 && !path.exists() {
        return Err("save this text in a file, and write the path of that file".to_owned());
    }
    read_text(path).map_err(|error| format!("{shown}: {error}; name a file in PEM"))
}

fn retry(value: Value<'_>) -> Result<Option<Duration>, String> {
    match &*value.word() {
        "0" | "0s" => Ok(None),
        // Reject a number without a unit, because people mistake `retry` for the number of
        // attempts.
        word if word.parse::<f64>().is_ok() => {
            Err("this is a time, not a count; write one such as \
                                                    \"3s\", or set `failures`"
                .to_owned())
        }
        _ => value.or_off(|it| it.duration("100ms", "1h")),
    }
}

fn proxy(value: Value<'_>) -> Result<Option<Arc<Proxy>>, String> {
    match value.toml().as_bool() {
        Some(false) => Ok(None),
        _ => Ok(proxy::parse(value.secret()?.trim())?.map(Arc::new)),
    }
}

fn ip_address(value: Value<'_>) -> Result<IpAddr, String> {
    let address = value.word().trim_matches(['[', ']']).parse();
    address.map_err(|_| "write an IP address without a port, such as \"10.0.0.5\"".to_owned())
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
) -> Result<Probe, SpannedError> {
    let route = route(&target, keys, &settings)?;
    let tls = tls(keys, settings.authority)?;
    let kind = match target.scheme {
        Scheme::Http | Scheme::Https => {
            Kind::Http(request::read(target.url, keys, tls, content(keys)?)?)
        }
        Scheme::Tcp | Scheme::Tls => Kind::Stream(Stream {
            tls: (target.scheme == Scheme::Tls).then_some(tls),
            starttls: keys.read("starttls", |value| match target.url.port() {
                Some(_) => one_of(value, &STARTTLS),
                None => Err("the URL needs a port, as in tls://mail.example.com:587".to_owned()),
            })?,
            send: keys.read("send", Value::payload)?,
            content: content(keys)?,
        }),
        Scheme::Ping => {
            Kind::Ping(keys.read("count", |it| it.number(1..=MAX_PINGS))?.unwrap_or(PINGS))
        }
        Scheme::Dns => Kind::Dns(Box::new(question(&target.query_name, keys)?)),
    };
    let certificate_days = settings.certificate_days.flatten();
    Ok(Probe { route, kind, certificate_days, turn: Turn::default() })
}

fn route(target: &Target, keys: &Keys<'_>, settings: &Inherited) -> Result<Route, SpannedError> {
    let (family, can_tunnel) =
        (settings.family.flatten(), !matches!(target.scheme, Scheme::Ping | Scheme::Dns));
    let mut route = Route {
        host: target.host.clone(),
        port: target.port,
        address: keys.read("address", ip_address)?,
        family,
        source: settings.source,
        proxy: settings.proxy.clone().flatten().filter(|_| can_tunnel),
    };
    if let (Some(fixed), Some(family)) = (route.fixed_address(), family)
        && Family::of(fixed) != family
    {
        if keys.has("family") {
            let reason = format!("{fixed} is not an {family} address; remove `family`");
            return Err(keys.error("family", reason));
        }
        route.family = None;
    }
    // The source address must have the same address family as the target. That does not apply with
    // a proxy, because the connection from the source address then goes to the proxy.
    let needed =
        route.fixed_address().map(Family::of).or(route.family).filter(|_| route.proxy.is_none());
    if let Some((source, needed)) = route.source.zip(needed)
        && Family::of(source) != needed
    {
        if keys.has("source") {
            let reason = format!("{source} cannot reach a target over {needed}; change `source`");
            return Err(keys.error("source", reason));
        }
        route.source = None;
    }
    Ok(route)
}

fn tls(keys: &Keys<'_>, authority: Option<Arc<CaCertificates>>) -> Result<Tls, SpannedError> {
    let server_name = keys.read("server_name", |value| {
        ServerName::try_from(value.word())
            .map_err(|_| "write a host name without a port, such as \"example.com\"".to_owned())
    })?;
    let verify = keys.read("verify", Value::switch)?.unwrap_or(true);
    Ok(Tls { identity: identity(keys)?, authority, verify, server_name })
}

fn identity(keys: &Keys<'_>) -> Result<Option<Arc<Identity>>, SpannedError> {
    let key = keys.read("client_key", |value| match keys.has("client_certificate") {
        true => pem(&value.path()?),
        false => Err("a private key needs its certificate; add `client_certificate`".to_owned()),
    })?;
    keys.read("client_certificate", |value| {
        let certificates = pem(&value.path()?)?;
        Ok(Arc::new(Identity::from_pem(&certificates, key.as_ref().unwrap_or(&certificates))?))
    })
}

fn content(keys: &Keys<'_>) -> Result<Arc<Content>, SpannedError> {
    let texts = |key| keys.read_all(key, |value| value.text().map(Box::from));
    let max_bytes = keys.read("max_body", |value| match parse_size(&value.word())? {
        bytes @ 1..=LARGEST_MAX_BODY => Ok(bytes as usize),
        _ => Err("write a size from 1 byte to \"64MiB\"".to_owned()),
    })?;
    Ok(Arc::new(Content {
        contains: texts("contains")?.unwrap_or_default(),
        lacks: texts("lacks")?.unwrap_or_default(),
        matches: keys.read_all("matches", |it| Pattern::new(it.text()?))?.unwrap_or_default(),
        fields: conditions::read(keys)?,
        max_bytes: max_bytes.unwrap_or(MAX_BODY),
    }))
}

fn one_of<T: Copy>(value: Value<'_>, known: &[(&str, T)]) -> Result<T, String> {
    let word = value.word();
    let found = known.iter().find(|(name, _)| name.eq_ignore_ascii_case(&word));
    found.map(|(_, it)| *it).ok_or_else(|| {
        let names: Vec<_> = known.iter().map(|(name, _)| *name).collect();
        format!("write one of {}", names.join(", "))
    })
}

fn question(query_name: &str, keys: &Keys<'_>) -> Result<Dns, SpannedError> {
    let written_type = keys.read("type", |value| one_of(value, &dns::TYPES))?;
    let (name, record_type) = match (query_name.parse::<IpAddr>(), written_type) {
        (Ok(address), None | Some(RecordType::PTR)) => (Name::from(address), RecordType::PTR),
        (Ok(_), Some(_)) => {
            return Err(
                keys.error("type", "an IP address only has PTR records; look up a name instead")
            );
        }
        (Err(_), _) => {
            let name = Name::from_ascii(format!("{query_name}."));
            let name = name.map_err(|_| keys.error("url", "the name to look up is not valid"))?;
            (name, written_type.unwrap_or(RecordType::A))
        }
    };
    let code = keys.read("rcode", |it| one_of(it, &dns::CODES))?.unwrap_or(ResponseCode::NoError);
    let answers = keys.read_all("answers", |it| dns::expected_record(record_type, it.text()?))?;
    if code != ResponseCode::NoError && answers.as_ref().is_some_and(|it| !it.is_empty()) {
        return Err(keys.error(
            "answers",
            "only a NOERROR response has records; remove them, or remove `rcode`",
        ));
    }
    Ok(Dns { name, record_type, code, answers: answers.map(|it| it.into_iter().collect()) })
}
