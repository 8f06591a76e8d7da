//! Reads the settings that a check can inherit from `[default]`, and builds its [`Route`].

use std::collections::HashMap;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use resources_service::settings_file::SpannedError;

use super::proxy;
use super::target::Target;
use crate::keys::certificates::pem;
use crate::keys::{Keys, Value};
use crate::probe::route::{Family, Proxy, Route};
use crate::probe::tls::CaCertificates;

/// The settings that a check inherits from `[default]` unless it sets them. `Some(None)` means
/// `off`.
#[derive(Default)]
pub(super) struct Inherited {
    pub(super) every: Option<Duration>,
    pub(super) timeout: Option<Duration>,
    pub(super) retry: Option<Option<Duration>>,
    pub(super) slow: Option<Option<Duration>>,
    pub(super) failures: Option<u8>,
    pub(super) certificate_days: Option<Option<u16>>,
    family: Option<Option<Family>>,
    source: Option<IpAddr>,
    proxy: Option<Option<Arc<Proxy>>>,
    pub(super) authority: Option<Arc<CaCertificates>>,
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

pub(super) fn route(
    target: &Target,
    keys: &Keys<'_>,
    settings: &Inherited,
) -> Result<Route, SpannedError> {
    let (family, can_tunnel) = (settings.family.flatten(), target.protocol.takes("proxy"));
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
