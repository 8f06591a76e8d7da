//! Parses the address of a relay, and the extra headers that its reverse proxy may require. The
//! relay is a WebSocket of the hub's web server, through which a host reaches the broker over
//! HTTPS.

use std::fmt;
use std::path::PathBuf;

use resources_service::read_text;
use url::Url;

use super::host::Host;

/// The path of the relay, below the dashboard's path.
pub const RELAY_PATH: &str = "/relay";

/// The headers that users may not set. The request for a WebSocket either has them already, or
/// would get a body through them.
const RESERVED_HEADERS: [&str; 6] =
    ["host", "upgrade", "connection", "origin", "content-length", "transfer-encoding"];

/// The dashboard URL of a hub whose web server relays connections to its broker.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Via {
    pub(super) host: Host,
    /// The host and port, as in the header `Host`.
    pub(super) authority: String,
    /// The dashboard's path, without a trailing slash.
    pub(super) base: String,
    pub(super) headers_file: Option<PathBuf>,
}

impl Via {
    /// The start of the failure reason when the relay's web server did not respond. Use
    /// [`is_unreachable`](Self::is_unreachable) to recognise such a reason.
    pub const UNREACHABLE: &str = "cannot reach the relay at";

    /// Parses the dashboard's URL, such as `https://hub.example.com/monitor`. It accepts only
    /// characters that need no escaping in a URL's query or in shell quotes.
    ///
    /// # Errors
    /// If `text` is not an `https` URL, or has credentials, a query or other special characters.
    /// The error message shows an example of a valid URL. It does not quote `text`, which may
    /// contain a password.
    pub fn parse(text: &str) -> Result<Self, String> {
        let is_plain = |text: &str| {
            text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._~/:[]".contains(&byte))
        };
        let url = Url::parse(text).ok().filter(|url| url.scheme() == "https");
        // `is_plain` also excludes credentials, a query and a fragment, which need `@`, `?` or `#`.
        let via = url.filter(|url| is_plain(url.as_str())).and_then(|url| {
            let name = url.host_str()?;
            let port = url.port().map(|port| format!(":{port}")).unwrap_or_default();
            Some(Self {
                host: Host {
                    name: name.trim_matches(['[', ']']).to_owned(),
                    port: url.port_or_known_default()?,
                },
                authority: format!("{name}{port}"),
                base: url.path().trim_end_matches('/').to_owned(),
                headers_file: None,
            })
        });
        via.ok_or_else(|| {
            "write the URL of the hub's dashboard without credentials or a query, such as \
             https://hub.example.com"
                .to_owned()
        })
    }

    /// The name or address of the web server.
    #[must_use]
    pub fn host(&self) -> &str {
        &self.host.name
    }

    /// The failure reason for a web server that did not respond because of `cause`.
    pub(super) fn unreachable_reason(&self, cause: &str) -> String {
        format!("{} {self}: {cause}", Self::UNREACHABLE)
    }

    /// Whether a connection through a relay failed with `reason` because no web server responded.
    #[must_use]
    pub fn is_unreachable(reason: &str) -> bool {
        reason.contains(Self::UNREACHABLE)
    }

    /// The headers in the file at `path`, each as `Name: value`.
    ///
    /// # Errors
    /// If the file cannot be read, or has a line that is not an allowed header. The error message
    /// names the file and the line. It never quotes a header's value, because the values are
    /// secrets.
    pub fn read_headers(path: &std::path::Path) -> Result<Vec<String>, String> {
        let lines = read_text(path).map_err(|error| error.to_string());
        let lines = lines.and_then(|text| header_lines(&text));
        lines.map_err(|reason| format!("the headers for the relay in {}: {reason}", path.display()))
    }

    pub(super) fn headers(&self) -> Result<Vec<String>, String> {
        self.headers_file.as_deref().map_or(Ok(Vec::new()), Self::read_headers)
    }
}

pub(super) fn header_lines(text: &str) -> Result<Vec<String>, String> {
    let mut headers = Vec::new();
    for (index, line) in text.lines().map(str::trim).enumerate() {
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let (name, value) = line.split_once(':').unwrap_or_default();
        let (lower, value) = (name.to_ascii_lowercase(), value.trim());
        let is_valid = !name.is_empty()
            && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
            && !value.is_empty()
            && value.bytes().all(|byte| byte == b' ' || byte.is_ascii_graphic());
        if !is_valid {
            return Err(format!(
                "line {} is not a header; write `Name: value` in ASCII",
                index + 1
            ));
        }
        if RESERVED_HEADERS.contains(&&*lower) || lower.starts_with("sec-websocket-") {
            return Err(format!("line {}: {name} cannot be set; remove it", index + 1));
        }
        headers.push(format!("{name}: {value}"));
    }
    Ok(headers)
}

impl fmt::Display for Via {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "https://{}{}", self.authority, self.base)
    }
}
