//! Parses and validates the URL of a broker, and displays it without its password.

use std::borrow::Cow;
use std::fmt;
use std::net::IpAddr;

use percent_encoding::percent_decode_str;
use url::Url;

use super::host::Host;
use super::via::Via;
use resources_model::text::clean;

/// The default interval of AMQP heartbeats. A dead peer is detected within twice this time.
/// RabbitMQ recommends 5–20 s.
const DEFAULT_HEARTBEAT_SECONDS: u16 = 10;

/// The default and minimum size of an AMQP frame. lapin allocates two buffers of 32 frames each, so
/// 8 KiB keeps a tracker's memory small, at no cost in throughput. It is also the minimum that
/// RabbitMQ 4.1 accepts.
const MIN_FRAME_MAX_BYTES: u32 = 8192;

/// Each scheme with its protocol, whether it needs TLS, and its usual port.
const SCHEMES: [(&str, Protocol, bool, u16); 4] = [
    ("amqp", Protocol::Amqp, false, 5672),
    ("amqps", Protocol::Amqp, true, 5671),
    ("nats", Protocol::Nats, false, 4222),
    ("tls", Protocol::Nats, true, 4222),
];

/// Where a broker is. Its text and debug forms never show the password.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BrokerUrl {
    /// Inside this process.
    Memory,
    /// A broker outside this process, over TCP or TLS; [`protocol`](Self::protocol) says which one.
    // This variant also covers NATS, because a new variant would break programs that match on all
    // variants.
    Amqp(ServerUrl),
}

/// The protocol of a broker.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Protocol {
    /// RabbitMQ: `amqp://` and `amqps://`.
    Amqp,
    /// NATS with JetStream: `nats://` and `tls://`.
    Nats,
}

/// The validated parts of the URL of an external broker.
#[derive(Clone, PartialEq, Eq)]
pub struct ServerUrl {
    pub(crate) protocol: Protocol,
    pub(crate) tls: bool,
    /// At least one; several for the nodes of a cluster.
    pub(crate) hosts: Vec<Host>,
    /// Empty for NATS without a user.
    pub(crate) username: String,
    /// The password, or the NATS token if there is no user; empty without credentials.
    pub(crate) password: String,
    /// The hub's WebSocket relay through which the broker is reached, if any.
    pub(crate) via: Option<Box<Via>>,
    // RabbitMQ only.
    pub(crate) vhost: String,
    pub(crate) heartbeat_seconds: u16,
    pub(crate) frame_max_bytes: u32,
    pub(crate) uses_external_auth: bool,
    // NATS only.
    /// The subject prefix for replies, if it overrides the one derived from the user name.
    pub(crate) inbox: Option<String>,
    /// The number of replicas of a new stream, if it overrides the default of three in a cluster.
    pub(crate) replicas: Option<u8>,
}

/// Why a text is not the URL of a broker.
///
/// It quotes nothing that may be part of a password. A `/`, `?` or `#` in a password splits the URL
/// there, so the rest of the password looks like a port, a virtual host or a parameter.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct BrokerUrlError(pub(super) String);

/// An error that ends with examples of valid URLs.
fn malformed(problem: impl fmt::Display) -> BrokerUrlError {
    BrokerUrlError(format!(
        "{problem}; write amqp://user:password@host:5672/%2f or nats://user:password@host:4222"
    ))
}

fn invalid<T>(problem: impl Into<String>) -> Result<T, BrokerUrlError> {
    Err(BrokerUrlError(problem.into()))
}

impl BrokerUrl {
    /// Parses and validates `text`.
    ///
    /// # Errors
    /// Says what is wrong, without repeating the text, which may hold a password.
    pub fn parse(text: &str) -> Result<Self, BrokerUrlError> {
        let text = clean(text);
        // Reject control characters, because the URL parser would remove line breaks and read two
        // URLs as one.
        if text.contains(char::is_control) {
            return invalid("it holds a line break or another control character; write one line");
        }
        let mut whole: Option<ServerUrl> = None;
        for one_url in one_url_each(text) {
            for text in one_host_each(&one_url)? {
                match (Self::parse_one_host(&text)?, &mut whole) {
                    (Self::Memory, _) => return Ok(Self::Memory),
                    (Self::Amqp(url), Some(whole)) => whole.add_hosts(url)?,
                    (Self::Amqp(url), whole) => *whole = Some(url),
                }
            }
        }
        whole.map(Self::Amqp).ok_or_else(|| malformed("it names no host"))
    }

    fn parse_one_host(text: &str) -> Result<Self, BrokerUrlError> {
        let url = Url::parse(text)
            .map_err(|error| malformed(format_args!("it does not parse: {error}")))?;
        let known = SCHEMES.into_iter().find(|(scheme, ..)| *scheme == url.scheme());
        if let Some((_, protocol, tls, port)) = known {
            return ServerUrl::parse(&url, protocol, tls, port).map(Self::Amqp);
        }
        match url.scheme() {
            "memory" => Ok(Self::Memory),
            // Don't quote the scheme here: in `user:secret@host`, the parser takes the user name
            // for the scheme.
            _ if !text.contains("://") => Err(malformed("it has no scheme")),
            other => invalid(format!(
                "unknown scheme {other:?}; use amqp://, amqps://, nats://, tls:// or memory:"
            )),
        }
    }

    /// The external broker, if the URL names one.
    pub(super) const fn server(&self) -> Option<&ServerUrl> {
        match self {
            Self::Amqp(url) => Some(url),
            Self::Memory => None,
        }
    }

    /// The broker's protocol; `None` for an in-process broker.
    #[must_use]
    pub fn protocol(&self) -> Option<Protocol> {
        self.server().map(|url| url.protocol)
    }

    /// Whether the broker is on this host, or in this process.
    #[must_use]
    pub fn is_local(&self) -> bool {
        let is_loopback = |host: &str| host.parse::<IpAddr>().is_ok_and(|host| host.is_loopback());
        let is_local = |Host { name, .. }: &Host| name == "localhost" || is_loopback(name);
        self.server().is_none_or(|url| url.hosts.iter().all(is_local))
    }

    /// Whether it names several nodes of a cluster.
    #[doc(hidden)]
    #[must_use]
    pub fn has_several_hosts(&self) -> bool {
        self.server().is_some_and(|url| url.hosts.len() > 1)
    }

    /// The port of the first host; `None` for an in-process broker.
    #[must_use]
    pub fn port(&self) -> Option<u16> {
        self.server()?.hosts.first().map(|host| host.port)
    }

    /// The RabbitMQ virtual host; `None` for other brokers.
    #[must_use]
    pub fn virtual_host(&self) -> Option<&str> {
        self.server().filter(|url| url.protocol == Protocol::Amqp).map(|url| url.vhost.as_str())
    }

    /// The user name; `None` if the URL has none, or if a client certificate identifies the user.
    #[must_use]
    pub fn user(&self) -> Option<&str> {
        self.server()?.user()
    }
}

impl ServerUrl {
    fn parse(
        url: &Url,
        protocol: Protocol,
        tls: bool,
        usual_port: u16,
    ) -> Result<Self, BrokerUrlError> {
        let host = url.host_str().filter(|host| !host.is_empty());
        let host = host.ok_or_else(|| malformed("it names no host"))?;
        let behind_host = [Some(url.path()), url.query(), url.fragment()];
        if behind_host.into_iter().flatten().any(|part| part.contains('@')) {
            return invalid(
                "there is an '@' behind its host; in user name, password and virtual host write \
                 '/' as %2f, '?' as %3f, '#' as %23 and '@' as %40",
            );
        }
        let host = host.trim_start_matches('[').trim_end_matches(']');
        let (username, password) = credentials(url, protocol)?;
        // As in other clients: no path, or a bare slash, is the default virtual host.
        let vhost = match (protocol, url.path().trim_start_matches('/')) {
            (_, "") => "/".to_owned(),
            (Protocol::Amqp, path) => decode(path, "virtual host")?,
            (Protocol::Nats, _) => {
                return invalid("NATS has no virtual hosts; end the URL behind its port");
            }
        };
        let name = decode(host, "host")?;
        let port = url.port().unwrap_or(usual_port);
        let mut this = Self {
            protocol,
            tls,
            hosts: vec![Host { name, port }],
            username,
            password,
            via: None,
            vhost,
            heartbeat_seconds: DEFAULT_HEARTBEAT_SECONDS,
            frame_max_bytes: MIN_FRAME_MAX_BYTES,
            uses_external_auth: false,
            inbox: None,
            replicas: None,
        };
        this.set_parameters(url)?;
        // AMQP sends the virtual host as a short string, which has at most 255 bytes. The user name
        // is sent in a long string, but gets the same limit here.
        for (part, text) in [("virtual host", &this.vhost), ("user name", &this.username)] {
            if text.len() > 255 {
                return invalid(format!("its {part} is longer than 255 bytes"));
            }
        }
        Ok(this)
    }

    /// Adds the hosts of another URL of the same cluster.
    fn add_hosts(&mut self, mut other: Self) -> Result<(), BrokerUrlError> {
        if self.via.is_some() {
            return invalid(
                "via: a relay leads to one broker; name one host, as in its certificate",
            );
        }
        let hosts = std::mem::replace(&mut other.hosts, self.hosts.clone());
        if *self != other {
            return invalid(
                "its URLs differ in scheme, credentials, virtual host or parameters; write them \
                 alike, or name all hosts in one: …://user:password@host-1,host-2",
            );
        }
        self.hosts.extend(hosts);
        Ok(())
    }

    /// Whether `other` has the same broker and connection settings, apart from its credentials.
    pub(super) fn differs_only_in_credentials(&self, other: &Self) -> bool {
        let Self { username, password, .. } = self.clone();
        *self == Self { username, password, ..other.clone() }
    }

    pub(super) fn user(&self) -> Option<&str> {
        let has_user = match self.protocol {
            Protocol::Amqp => !self.uses_external_auth,
            Protocol::Nats => !self.username.is_empty(),
        };
        has_user.then_some(&self.username)
    }

    /// Applies the query of `url`.
    fn set_parameters(&mut self, url: &Url) -> Result<(), BrokerUrlError> {
        let mut headers_file = None;
        for (name, value) in url.query_pairs() {
            match (&*name, self.protocol) {
                ("via", _) => self.set_via(&value)?,
                ("via_headers", _) => headers_file = Some(value.into_owned().into()),
                (_, Protocol::Amqp) => self.set_for_amqp(&name, &value)?,
                (_, Protocol::Nats) => self.set_for_nats(&name, &value)?,
            }
        }
        match &mut self.via {
            Some(via) => via.headers_file = headers_file,
            None if headers_file.is_some() => {
                return invalid("via_headers needs via; add or remove it");
            }
            None => {}
        }
        Ok(())
    }

    fn set_via(&mut self, value: &str) -> Result<(), BrokerUrlError> {
        if !self.tls {
            return invalid("via: a proxy could read the password; write amqps:// or tls://");
        }
        let via = Via::parse(value).or_else(|remedy| invalid(format!("via: {remedy}")))?;
        self.via = Some(Box::new(via));
        Ok(())
    }

    fn set_for_nats(&mut self, name: &str, value: &str) -> Result<(), BrokerUrlError> {
        let is_word = |word: &str| {
            !word.is_empty()
                && word.bytes().all(|byte| byte.is_ascii_graphic() && !b"*>".contains(&byte))
        };
        match name {
            "inbox" if value.starts_with("_INBOX") && value.split('.').all(is_word) => {
                self.inbox = Some(value.to_owned());
            }
            "inbox" => {
                return invalid("inbox: give a subject that begins with _INBOX, without wildcards");
            }
            "replicas" => match value.parse() {
                Ok(replicas @ 1..=5) => self.replicas = Some(replicas),
                _ => return invalid("replicas: give a number from 1 to 5"),
            },
            _ => {
                return invalid(
                    "it has an unknown parameter; known are inbox, replicas, via and via_headers",
                );
            }
        }
        Ok(())
    }

    fn set_for_amqp(&mut self, name: &str, value: &str) -> Result<(), BrokerUrlError> {
        match name {
            "heartbeat" => match value.parse() {
                Ok(seconds @ 1..=3600) => self.heartbeat_seconds = seconds,
                _ => return invalid("heartbeat: give seconds from 1 to 3600"),
            },
            "frame_max" => match value.parse() {
                // Accept 4096, which was the minimum before RabbitMQ 4.1 and may be in older URLs.
                Ok(bytes @ 4096..=1_048_576) => {
                    self.frame_max_bytes = MIN_FRAME_MAX_BYTES.max(bytes);
                }
                _ => return invalid("frame_max: give bytes from 8192 to 1048576"),
            },
            "auth_mechanism" => match value.to_ascii_lowercase().as_str() {
                "plain" => self.uses_external_auth = false,
                "external" => self.uses_external_auth = true,
                _ => return invalid("auth_mechanism: use plain or external"),
            },
            _ => {
                return invalid(
                    "it has an unknown parameter; known are heartbeat, frame_max, auth_mechanism, \
                     via and via_headers",
                );
            }
        }
        Ok(())
    }
}

/// The user name and the password in `url`, with the defaults of its protocol.
fn credentials(url: &Url, protocol: Protocol) -> Result<(String, String), BrokerUrlError> {
    let username = decode(url.username(), "user name")?;
    let password = decode(url.password().unwrap_or_default(), "password")?;
    Ok(match (protocol, url.password()) {
        (Protocol::Amqp, None) if username.is_empty() => ("guest".to_owned(), "guest".to_owned()),
        // As in other clients, a user name without a password is a token.
        (Protocol::Nats, None) => (String::new(), username),
        _ => (username, password),
    })
}

/// Splits a list such as `nats://one,nats://two?replicas=3`. The parameters at the end apply to
/// each URL that has none.
fn one_url_each(text: &str) -> Vec<String> {
    let begins_url = |rest: &str| {
        let scheme = rest.trim_start().split_once("://").map(|(scheme, _)| scheme);
        SCHEMES.iter().any(|known| scheme == Some(known.0))
    };
    let commas = text.match_indices(',').map(|(at, _)| at).filter(|at| begins_url(&text[at + 1..]));
    let (mut urls, mut start) = (Vec::new(), 0);
    for end in commas.chain([text.len()]) {
        urls.push(text[start..end].trim());
        start = end + 1;
    }
    let query = urls.last().and_then(|last| last.find('?').map(|at| &last[at..])).unwrap_or("");
    let whole = |url: &&str| format!("{url}{}", if url.contains('?') { "" } else { query });
    urls.iter().map(whole).collect()
}

/// Splits a URL with several hosts, such as `amqp://user:password@one,two:5673/%2f`, into one URL
/// per host.
fn one_host_each(text: &str) -> Result<Vec<String>, BrokerUrlError> {
    let Some(start) = text.find("://").map(|at| at + 3) else { return Ok(vec![text.to_owned()]) };
    if SCHEMES.iter().any(|(scheme, ..)| text[start..].contains(&format!("{scheme}://"))) {
        return invalid("it holds several URLs; write commas between them");
    }
    // Find the hosts as the URL parser does: a user name or password may contain commas and '@'.
    let end = text[start..].find(['/', '?', '#']).map_or(text.len(), |at| start + at);
    let start = text[start..end].rfind('@').map_or(start, |at| start + at + 1);
    let (before, behind) = (&text[..start], &text[end..]);
    Ok(text[start..end].split(',').map(|host| format!("{before}{}{behind}", host.trim())).collect())
}

/// Decodes percent escapes such as `%2f`. A `%` without two hexadecimal digits is kept.
fn decode(text: &str, part: &'static str) -> Result<String, BrokerUrlError> {
    let decoded = percent_decode_str(text).decode_utf8().map(Cow::into_owned);
    decoded.or_else(|_| invalid(format!("its {part} is not percent-encoded UTF-8")))
}

impl fmt::Display for ServerUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { protocol, tls, hosts, username, password, vhost, .. } = self;
        let schemes = SCHEMES.into_iter().filter(|known| (known.1, known.2) == (*protocol, *tls));
        let scheme: String = schemes.map(|(scheme, ..)| scheme).collect();
        let hosts = hosts.iter().map(Host::to_string).collect::<Vec<_>>().join(",");
        let via = self.via.as_ref().map(|via| format!("?via={via}")).unwrap_or_default();
        if *protocol == Protocol::Nats {
            return match (username.as_str(), password.as_str()) {
                ("", "") => write!(f, "{scheme}://{hosts}{via}"),
                ("", _) => write!(f, "{scheme}://***@{hosts}{via}"),
                _ => write!(f, "{scheme}://{username}:***@{hosts}{via}"),
            };
        }
        write!(f, "{scheme}://{username}:***@{hosts}/")?;
        // Shown as it must be written in the URL.
        write!(f, "{}{via}", vhost.replace('%', "%25").replace('/', "%2f"))
    }
}

impl fmt::Debug for ServerUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl fmt::Display for BrokerUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Memory => f.write_str("memory:"),
            Self::Amqp(url) => fmt::Display::fmt(url, f),
        }
    }
}

#[cfg(test)]
mod tests;
