//! Parses the URL of a check. It may be a secret, so errors never quote it.

use resources_service::editing::Hint;
use url::{Host, ParseError, Url};

use super::nearest;

const FORMS: &str = "https://host/path, http://host/path, tls://host:port, tcp://host:port, \
                     ping://host or dns://server/name";

/// The maximum length of a DNS name.
const MAX_HOST_BYTES: usize = 253;

/// The scheme of the URL, which selects the type of check.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Scheme {
    Http,
    Https,
    Tls,
    Tcp,
    Ping,
    Dns,
}

impl Scheme {
    pub(super) const ALL: [Self; 6] =
        [Self::Http, Self::Https, Self::Tls, Self::Tcp, Self::Ping, Self::Dns];

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Http => "http",
            Self::Https => "https",
            Self::Tls => "tls",
            Self::Tcp => "tcp",
            Self::Ping => "ping",
            Self::Dns => "dns",
        }
    }

    const fn usual_port(self) -> Option<u16> {
        match self {
            Self::Http => Some(80),
            Self::Https | Self::Tls => Some(443),
            Self::Dns => Some(53),
            Self::Tcp | Self::Ping => None,
        }
    }

    fn parse(word: &str) -> Result<Self, String> {
        let word = word.to_ascii_lowercase();
        if let Some(scheme) = Self::ALL.into_iter().find(|scheme| scheme.name() == word) {
            return Ok(scheme);
        }
        let meant = match &*word {
            "icmp" => Some("ping"),
            "ssl" => Some("tls"),
            "udp" | "ftp" | "ftps" => None,
            _ => nearest(&word, Self::ALL.map(Self::name)),
        };
        Err(match meant {
            Some(meant) => format!("the scheme is unknown; did you mean {meant}://?"),
            None => format!("the scheme is unknown; write {FORMS}"),
        })
    }
}

/// A URL that is valid for its scheme.
pub(super) struct Target {
    pub(super) scheme: Scheme,
    pub(super) url: Url,
    pub(super) host: Host,
    /// The port; 0 for ping.
    pub(super) port: u16,
    /// The name that a DNS check queries, in lower-case ASCII.
    pub(super) query_name: String,
}

impl Target {
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let text = text.trim();
        let Some((scheme, rest)) = text.split_once("://") else {
            return Err(format!("the URL has no scheme; write {FORMS}"));
        };
        let scheme = Scheme::parse(scheme)?;
        // Check two things that the URL parser tolerates: it silently drops line breaks, and if the
        // host is missing it takes the path as the host.
        if text.contains(char::is_control) {
            return Err(
                "the URL contains a line break or a control character; remove it".to_owned()
            );
        }
        let url = if rest.starts_with('/') { Err(ParseError::EmptyHost) } else { Url::parse(text) };
        let url = url.map_err(|error| describe_error(error, scheme))?;
        // Parse the host again, as the URL parser decodes addresses and international names only
        // for HTTP(S).
        let host = Host::parse(url.host_str().unwrap_or_default());
        let host = host.map_err(|error| describe_error(error, scheme))?;
        if matches!(&host, Host::Domain(name) if !is_name(name)) {
            return Err(describe_error(ParseError::InvalidDomainCharacter, scheme));
        }
        let port = match (scheme, url.port().or(scheme.usual_port())) {
            (Scheme::Ping, None) => 0,
            (Scheme::Ping, Some(_)) => {
                return Err(
                    "ping does not use a port; remove it, or use tcp://host:port".to_owned()
                );
            }
            (_, None) => return Err("the port is missing; write tcp://host:port".to_owned()),
            (_, Some(0)) => return Err(describe_error(ParseError::InvalidPort, scheme)),
            (_, Some(port)) => port,
        };
        let path = url.path().trim_matches('/');
        let has_more = url.authority().contains('@') || url.query().or(url.fragment()).is_some();
        let query_name = match scheme {
            Scheme::Http | Scheme::Https => String::new(),
            Scheme::Dns if has_more => {
                return Err(
                    "write only dns://server/name; the kind of record has its own key".to_owned()
                );
            }
            Scheme::Dns => parse_query_name(path)?,
            _ if has_more || !path.is_empty() => {
                return Err(format!(
                    "{}:// takes no credentials, path or query; remove them",
                    scheme.name()
                ));
            }
            _ => String::new(),
        };
        Ok(Self { scheme, url, host, port, query_name })
    }

    /// Whether the URL has more than the parts in [`shown`](Self::shown).
    pub(super) fn has_secret(&self) -> bool {
        let url = &self.url;
        matches!(self.scheme, Scheme::Http | Scheme::Https)
            && (url.path() != "/" || url.query().is_some() || url.authority().contains('@'))
    }

    /// Like [`shown`](Self::shown), but with the path, and with `…` for credentials and for a
    /// query.
    pub(super) fn hint_with_path(&self) -> Hint {
        let has_credentials = self.url.authority().contains('@');
        let has_query = self.url.query().is_some();
        let credentials = if has_credentials { "://…@" } else { "://" };
        let query = if has_query { "?…" } else { "" };
        let text = self.shown().replacen("://", credentials, 1) + self.url.path() + query;
        Hint { text, is_masked: has_credentials || has_query }
    }

    /// The parts of the URL that are not secret.
    pub(super) fn shown(&self) -> String {
        let mut shown = format!("{}://{}", self.scheme.name(), self.host);
        let is_usual = Some(self.port) == self.scheme.usual_port() && self.scheme != Scheme::Tls;
        if self.port != 0 && !is_usual {
            shown += &format!(":{}", self.port);
        }
        if self.scheme == Scheme::Dns {
            shown += &format!("/{}", self.query_name);
        }
        shown
    }
}

fn is_name(name: &str) -> bool {
    let is_label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
    };
    let name = name.strip_suffix('.').unwrap_or(name);
    name.len() <= MAX_HOST_BYTES && name.split('.').all(is_label)
}

fn parse_query_name(path: &str) -> Result<String, String> {
    if path.is_empty() {
        return Err("the name to look up is missing; write dns://server/name".to_owned());
    }
    if let Ok(address) = path.parse::<std::net::IpAddr>() {
        return Ok(address.to_string());
    }
    match Host::parse(path) {
        Ok(Host::Domain(name)) if is_name(&name) => Ok(name.trim_end_matches('.').to_owned()),
        _ => Err("the name to look up is not valid; write dns://server/example.com".to_owned()),
    }
}

fn describe_error(error: ParseError, scheme: Scheme) -> String {
    let scheme = scheme.name();
    match error {
        ParseError::EmptyHost if scheme == "dns" => {
            "the URL has no server; write dns://server/name".to_owned()
        }
        ParseError::EmptyHost => {
            format!("the URL has no host; write {scheme}://host, or for IPv6 {scheme}://[::1]")
        }
        ParseError::InvalidPort => format!(
            "the port is not a number from 1 to 65535; write IPv6 as {scheme}://[::1], and \
             credentials with the keys `user` and `password`"
        ),
        _ => "the host is not valid; write a name such as example.com, or an IP address".to_owned(),
    }
}
