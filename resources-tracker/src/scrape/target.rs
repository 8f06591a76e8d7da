//! Parses the values of `--scrape`, each of which describes one exporter.

use std::fmt;
use std::net::SocketAddr;

use resources_model::contract::List;

use crate::exposition::SeriesPattern;
use crate::loopback;

const EXAMPLE: &str = "\"node 9100 node_load* node_memory_*_bytes(B)\"";

/// An exporter on this host, and the series that are wanted from it.
#[derive(Clone)]
pub struct Exporter {
    /// The kind of the exporter's list.
    pub(crate) name: Box<str>,
    /// Always a loopback address, and never a name that could resolve to another host.
    pub(super) address: SocketAddr,
    /// The path with its query. The query may contain a secret, and is never shown.
    pub(super) path: Box<str>,
    /// At least one pattern.
    pub(super) wanted: Vec<SeriesPattern>,
}

impl Exporter {
    /// Parses `NAME ADDRESS SERIES…`. Errors never quote the address, which may contain a secret.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let [name, url, _, ..] = words[..] else {
            return Err(format!(
                "write a name, an address and the wanted series with spaces between them, as in \
                 {EXAMPLE}, and commas between exporters"
            ));
        };
        if List::validate_kind(name).is_err() {
            return Err(format!(
                "the first word is the kind of the exporter's list, as in {EXAMPLE}: 1–64 letters, \
                 digits, '_', '-' and '.', and none of {}",
                List::RESERVED_KINDS.join(", ")
            ));
        }
        let named = |error: &str| format!("{name}: {error}");
        let (address, path) = address_and_path(url).map_err(named)?;
        let mut wanted = Vec::new();
        for pattern in &words[2..] {
            wanted.push(SeriesPattern::new(pattern).map_err(|error| named(&error))?);
        }
        Ok(Self { name: name.into(), address, path: path.into(), wanted })
    }
}

fn address_and_path(url: &str) -> Result<(SocketAddr, &str), &'static str> {
    let url = url.strip_prefix("http://").unwrap_or(url);
    let (authority, path) = url.find('/').map_or((url, "/metrics"), |at| url.split_at(at));
    let address = loopback::address(authority).ok_or(
        "the tracker scrapes only its own host, over plain HTTP and without credentials; write a \
         port such as 9100, or localhost:9100, [::1]:9100 or http://127.0.0.1:9100/metrics",
    )?;
    path.parse::<ureq::http::uri::PathAndQuery>().map_err(|_| "the path is not that of a URL")?;
    Ok((address, path))
}

/// Writes the exporter's URL without the query.
impl fmt::Display for Exporter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "http://{}{}", self.address, self.path.split('?').next().unwrap_or_default())
    }
}

impl fmt::Debug for Exporter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {self}", self.name)
    }
}
