//! Reads the outgoing proxy from `HTTPS_PROXY` and `NO_PROXY`, as curl does.

use std::net::IpAddr;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use percent_encoding::percent_decode_str;
use url::Url;

use crate::bus::host::Host;
use resources_model::text::clean;

/// The default port of a proxy. It is the same as in curl, because the install command uses curl
/// with the same `HTTPS_PROXY`.
const USUAL_PORT: u16 = 1080;

/// An outgoing HTTP proxy. It has no `Debug`, because it contains a password.
pub(super) struct Proxy {
    pub(super) host: Host,
    /// The header line with the credentials; empty without any.
    authorization: String,
}

impl Proxy {
    /// The proxy that leads to `target`, if one is set for it.
    pub(super) fn from_environment(target: &Host) -> Result<Option<Self>, String> {
        let variable = |names: [&str; 2]| {
            let values = names.into_iter().filter_map(|name| std::env::var(name).ok());
            values.map(|value| clean(&value).to_owned()).find(|value| !value.is_empty())
        };
        let exempt = variable(["no_proxy", "NO_PROXY"]).unwrap_or_default();
        let url = variable(["https_proxy", "HTTPS_PROXY"]).filter(|_| !is_exempt(target, &exempt));
        url.as_deref().map(Self::parse).transpose()
    }

    /// Parses the proxy's URL. The error does not quote `text`.
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let (scheme, rest) = text.split_once("://").unwrap_or(("http", text));
        // Parse with another scheme, because the parser would drop an explicit port 80 for `http`.
        let url = Url::parse(&format!("proxy://{rest}")).ok().filter(|url| {
            // Reject a path, a query or a fragment. They appear when a password contains `/`, `?`
            // or `#`, and the host is then parsed wrongly.
            let is_bare = url.path().len() <= 1 && url.query().or(url.fragment()).is_none();
            is_bare && scheme.eq_ignore_ascii_case("http")
        });
        let proxy = url.and_then(|url| {
            let name = url.host_str()?.trim_matches(['[', ']']).to_owned();
            let credentials = format!("{}:{}", url.username(), url.password().unwrap_or_default());
            let authorization = if credentials == ":" {
                String::new()
            } else {
                let credentials: Vec<u8> = percent_decode_str(&credentials).collect();
                format!("Proxy-Authorization: Basic {}\r\n", STANDARD.encode(credentials))
            };
            Some(Self {
                host: Host { name, port: url.port().unwrap_or(USUAL_PORT) },
                authorization,
            })
        });
        proxy.ok_or_else(|| {
            "HTTPS_PROXY names no proxy that speaks plain HTTP; write http://proxy:3128 or \
             http://user:password@proxy:3128, with '/' in the password as %2f, '?' as %3f and '#' as %23"
                .to_owned()
        })
    }

    /// The request for a tunnel to `target`.
    pub(super) fn request(&self, target: &Host) -> String {
        format!("CONNECT {target} HTTP/1.1\r\nHost: {target}\r\n{}\r\n", self.authorization)
    }
}

/// Whether `target` is reached without a proxy: it is the local host, or is in the `list` of
/// `NO_PROXY`.
pub(super) fn is_exempt(target: &Host, list: &str) -> bool {
    let address = target.name.parse::<IpAddr>().ok();
    let matches = |entry: &str| {
        let entry = entry.to_ascii_lowercase();
        let entry = entry.strip_suffix(&format!(":{}", target.port)).unwrap_or(&entry);
        let domain = entry.trim_start_matches('*').trim_matches('.');
        let before = target.name.strip_suffix(domain).filter(|_| !domain.is_empty());
        entry == "*"
            || match address {
                Some(address) => is_in_network(address, entry),
                None => before.is_some_and(|before| before.is_empty() || before.ends_with('.')),
            }
    };
    target.name == "localhost"
        || address.is_some_and(|address| address.is_loopback())
        || list.split([',', ' ']).any(matches)
}

/// Whether `address` is in `network`, which is an address with an optional prefix length.
fn is_in_network(address: IpAddr, network: &str) -> bool {
    let (first, length) = network.split_once('/').unwrap_or((network, "128"));
    let differing = match (address, first.trim_matches(['[', ']']).parse()) {
        (IpAddr::V4(one), Ok(IpAddr::V4(other))) => {
            u128::from(one.to_bits() ^ other.to_bits()) << 96
        }
        (IpAddr::V6(one), Ok(IpAddr::V6(other))) => one.to_bits() ^ other.to_bits(),
        _ => return false,
    };
    length.parse().is_ok_and(|length: u32| differing.leading_zeros() >= length)
}
