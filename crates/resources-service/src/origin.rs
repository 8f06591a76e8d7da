//! Parses host names and web origins, and compares them as browsers do.

use std::fmt;
use std::net::IpAddr;

use resources_model::text::clean;
use url::{Host, Url};

/// A host name or address of the server, without a port.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HostRule(Host);

/// A web origin: the scheme, host and port of a web page.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OriginRule {
    scheme: String,
    host: Host,
    port: u16,
}

impl HostRule {
    /// Reads a name or address such as `dashboard.example.com`, `192.0.2.7` or `[2001:db8::7]`.
    ///
    /// # Errors
    /// If the text is no host name or address. The error shows an example.
    pub fn parse(text: &str) -> Result<Self, String> {
        Host::parse(clean(text)).map(Self).map_err(|_| {
            "write a host name or address without scheme and port, such as dashboard.example.com"
                .to_owned()
        })
    }

    /// Whether it is a loopback name or address.
    pub fn is_loopback(&self) -> bool {
        is_loopback(&self.0.to_string())
    }

    /// Whether `host` is the same name or address, in any spelling.
    pub fn allows(&self, host: &str) -> bool {
        Host::parse(host).is_ok_and(|host| host == self.0)
    }
}

/// Formats the host as in a URL.
impl fmt::Display for HostRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl OriginRule {
    /// Reads an origin such as `https://dashboard.example.com` or `http://192.0.2.7:3000`.
    ///
    /// # Errors
    /// If the text is no origin. The error shows an example.
    pub fn parse(text: &str) -> Result<Self, String> {
        Self::read(clean(text)).ok_or_else(|| {
            "write scheme, host and port without a path, such as https://dashboard.example.com"
                .to_owned()
        })
    }

    fn read(text: &str) -> Option<Self> {
        let url = Url::parse(text).ok()?;
        let is_bare = url.username().is_empty()
            && url.password().is_none()
            && url.path() == "/"
            && url.query().is_none()
            && url.fragment().is_none();
        if !is_bare || !matches!(url.scheme(), "http" | "https") {
            return None;
        }
        Some(Self {
            scheme: url.scheme().to_owned(),
            host: url.host()?.to_owned(),
            port: url.port_or_known_default()?,
        })
    }

    /// Whether this is the origin of the server at `authority`. The scheme must be HTTPS if
    /// `is_https` is set. Otherwise either scheme is accepted, because a reverse proxy may
    /// terminate TLS in front of the server.
    pub fn is_of(&self, authority: &str, is_https: bool) -> bool {
        let scheme = if is_https { "https" } else { self.scheme.as_str() };
        Self::read(&format!("{scheme}://{authority}")).is_some_and(|origin| origin == *self)
    }

    /// Whether `authority` has the same host as this origin, on any port.
    pub fn has_name_of(&self, authority: &str) -> bool {
        Self::read(&format!("http://{authority}")).is_some_and(|origin| origin.host == self.host)
    }
}

impl fmt::Display for OriginRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}://{}:{}", self.scheme, self.host, self.port)
    }
}

/// Whether `host` is a loopback name or address.
pub fn is_loopback(host: &str) -> bool {
    match Host::parse(host) {
        Ok(Host::Domain(name)) => name == "localhost" || name.ends_with(".localhost"),
        Ok(Host::Ipv4(address)) => address.is_loopback(),
        Ok(Host::Ipv6(address)) => IpAddr::V6(address).to_canonical().is_loopback(),
        Err(_) => false,
    }
}
