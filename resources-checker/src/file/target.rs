//! Parses the URL of a check. It may be a secret, so errors never quote it.

use resources_service::editing::Hint;
use url::{Host, ParseError, Url};

use super::{connection_string, nearest};
use crate::protocol::spec::{Port, ProtocolSpec, UrlRest, has_credentials_or_query, is_dns_name};
use crate::protocol::{PROTOCOLS, url_forms};

/// A URL that is valid for its protocol.
pub(super) struct Target {
    pub(super) protocol: &'static ProtocolSpec,
    pub(super) url: Url,
    pub(super) host: Host,
    /// The port; 0 if the protocol has none.
    pub(super) port: u16,
    /// The port and the path as far as they are shown, such as `:5353/example.com`.
    shown_end: String,
}

fn find_scheme(word: &str) -> Result<(&'static ProtocolSpec, &'static str, Port), String> {
    let word = word.to_ascii_lowercase();
    // Connection strings may name a driver, as in `jdbc:mysql://` and `postgresql+asyncpg://`.
    // Other suffixes change how the server is reached, so they must not be ignored.
    const TRANSPORTS: [&str; 6] = ["tls", "ssl", "srv", "sentinel", "socket", "unix"];
    let word = word.trim_start_matches("jdbc:");
    let is_driver = |suffix: &str| !TRANSPORTS.iter().any(|it| suffix.contains(it));
    let word = word.split_once('+').filter(|it| is_driver(it.1)).map_or(word, |it| it.0);
    let alias = PROTOCOLS.iter().flat_map(ProtocolSpec::aliases).find(|it| it.0 == word);
    let word = alias.map_or(word, |it| it.1);
    let all = PROTOCOLS.iter().flat_map(|it| it.schemes.iter().map(move |one| (it, one.0, one.1)));
    if let Some(found) = all.clone().find(|(_, scheme, _)| *scheme == word) {
        return Ok(found);
    }
    let meant = match word {
        "icmp" => Some("ping"),
        "ssl" => Some("tls"),
        "udp" | "ftp" | "ftps" => None,
        _ => nearest(word, all.map(|(_, scheme, _)| scheme)),
    };
    Err(match meant {
        Some(meant) => format!("the scheme is unknown; did you mean {meant}://?"),
        None => format!("the scheme is unknown; write {}", url_forms()),
    })
}

impl Target {
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let unwrapped = connection_string::unwrapped(text.trim())?;
        let text = unwrapped.as_deref().unwrap_or(text).trim();
        let Some((written, rest)) = text.split_once("://") else {
            return Err(format!("the URL has no scheme; write {}", url_forms()));
        };
        let (protocol, scheme, default_port) = find_scheme(written)?;
        let invalid = |error| describe_error(error, scheme, protocol.form);
        // Check two things that the URL parser tolerates: it silently drops line breaks, and if the
        // host is missing it takes the path as the host.
        if text.contains(char::is_control) {
            return Err(
                "the URL contains a line break or a control character; remove it".to_owned()
            );
        }
        let url = match protocol.rest {
            _ if rest.starts_with('/') => Err(ParseError::EmptyHost),
            UrlRest::ConnectionString(_) => Url::parse(&connection_string::to_url(scheme, rest)?),
            _ if written.eq_ignore_ascii_case(scheme) => Url::parse(text),
            _ => return Err(format!("the scheme is unknown; did you mean {scheme}://?")),
        };
        let url = url.map_err(invalid)?;
        // Parse the host again, as the URL parser decodes addresses and international names only
        // for HTTP(S).
        let host = Host::parse(url.host_str().unwrap_or_default());
        let host = host.map_err(invalid)?;
        if matches!(&host, Host::Domain(name) if !is_dns_name(name)) {
            return Err(invalid(ParseError::InvalidDomainCharacter));
        }
        let port = match (url.port(), default_port) {
            (None, Port::Unused) => 0,
            (_, Port::Unused) => {
                return Err(format!(
                    "{scheme} does not use a port; remove it, or use tcp://host:port"
                ));
            }
            (None, Port::Required) => {
                return Err(format!("the port is missing; write {}", protocol.form));
            }
            (Some(0), _) => return Err(invalid(ParseError::InvalidPort)),
            (Some(port), _) | (None, Port::Standard(port) | Port::Assumed(port)) => port,
        };
        let is_usual = port == 0 || default_port == Port::Standard(port);
        let mut shown_end = if is_usual { String::new() } else { format!(":{port}") };
        let has_rest = has_credentials_or_query(&url) || !url.path().trim_matches('/').is_empty();
        match protocol.rest {
            UrlRest::Name(name_in) => shown_end += &format!("/{}", name_in(&url)?),
            UrlRest::Nothing if has_rest => {
                return Err(format!(
                    "{scheme}:// takes no credentials, path or query; remove them"
                ));
            }
            _ => {}
        }
        Ok(Self { protocol, url, host, port, shown_end })
    }

    /// Whether the URL has more than the parts in [`shown`](Self::shown).
    pub(super) fn has_secret(&self) -> bool {
        let url = &self.url;
        matches!(self.protocol.rest, UrlRest::Request | UrlRest::ConnectionString(_))
            && (url.path().len() > 1 || url.query().is_some() || url.authority().contains('@'))
    }

    /// Whether the path is the name of a database, which is no secret.
    pub(super) const fn names_database(&self) -> bool {
        matches!(self.protocol.rest, UrlRest::ConnectionString(_))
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
        format!("{}://{}{}", self.url.scheme(), self.host, self.shown_end)
    }
}

fn describe_error(error: ParseError, scheme: &str, form: &str) -> String {
    match error {
        ParseError::EmptyHost => {
            format!("the URL has no host; write {form}, or for IPv6 {scheme}://[::1]")
        }
        ParseError::InvalidPort => format!(
            "the port is not a number from 1 to 65535; write IPv6 as {scheme}://[::1], and \
             credentials with the keys `user` and `password`"
        ),
        _ => "the host is not valid; write a name such as example.com, or an IP address".to_owned(),
    }
}
