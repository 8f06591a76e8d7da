//! Sends the two HTTP requests that open a tunnel, and interprets their responses. A general HTTP
//! client would add to the memory of every tracker.

use std::io;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};

use crate::bus::via::{RELAY_PATH, Via};
use resources_model::text::plain_line;

/// The maximum size of a response's head. Sign-in services send long cookies.
const MAX_HEAD_BYTES: usize = 32 * 1024;

/// How many characters of a redirect's target an error shows.
const MAX_SHOWN_CHARS: usize = 200;

const LOGIN_REMEDY: &str = "exempt the path /relay from the proxy's sign-in, or name a file with \
                            the headers that it needs: via_headers=FILE in the broker's URL, or \
                            `resources host add --via-headers FILE`";

pub(super) trait Connection: AsyncRead + AsyncWrite + Unpin + Send {}

impl<T: AsyncRead + AsyncWrite + Unpin + Send> Connection for T {}

/// The relevant parts of a response's head.
#[derive(Debug)]
pub(super) struct ResponseHead {
    pub(super) status: u16,
    location: String,
    has_retry_after: bool,
}

/// The request that opens the WebSocket. The response's `Sec-WebSocket-Accept` is not checked,
/// because the TLS handshake inside the tunnel authenticates the broker anyway.
pub(super) fn upgrade_request(via: &Via, headers: &[String]) -> String {
    let key = STANDARD.encode(fastrand::u128(..).to_be_bytes());
    let mut request = format!(
        "GET {}{RELAY_PATH} HTTP/1.1\r\nHost: {}\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\
         Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {key}\r\n",
        via.base, via.authority
    );
    // Some web application firewalls refuse a request without a user agent.
    let is_agent = |header: &String| header.to_ascii_lowercase().starts_with("user-agent:");
    if !headers.iter().any(is_agent) {
        request += concat!("User-Agent: resources/", env!("CARGO_PKG_VERSION"), "\r\n");
    }
    for header in headers {
        request += header;
        request += "\r\n";
    }
    request + "\r\n"
}

/// Sends `request`, and reads the head of the response.
pub(super) async fn send_request(
    connection: &mut dyn Connection,
    request: &str,
) -> io::Result<ResponseHead> {
    connection.write_all(request.as_bytes()).await?;
    connection.flush().await?;
    let no_http = || io::Error::other("it does not speak HTTP; check the port");
    let mut head = Vec::new();
    // Read byte by byte, because the tunnel's data begins right after the head.
    while !head.ends_with(b"\r\n\r\n") && !head.ends_with(b"\n\n") {
        let mut byte = [0];
        if connection.read(&mut byte).await? == 0 {
            return Err(io::Error::other("it closed the connection without a response"));
        }
        head.push(byte[0]);
        if head.len() > MAX_HEAD_BYTES || head[0] != b'H' {
            return Err(no_http());
        }
    }
    ResponseHead::parse(&String::from_utf8_lossy(&head)).ok_or_else(no_http)
}

impl ResponseHead {
    pub(super) fn parse(head: &str) -> Option<Self> {
        let status = head.strip_prefix("HTTP/1.")?.split_whitespace().nth(1)?.parse().ok()?;
        let header = |wanted: &str| {
            let mut headers = head.lines().filter_map(|line| line.split_once(':'));
            headers
                .find(|(name, _)| name.eq_ignore_ascii_case(wanted))
                .map(|(_, value)| value.trim())
        };
        // Drop the query, because a login page's query contains tokens, and differs each time.
        let location = header("location").unwrap_or_default().chars();
        let location: String =
            location.take_while(|c| !"?#;".contains(*c)).take(MAX_SHOWN_CHARS).collect();
        let has_retry_after = header("retry-after").is_some();
        Some(Self { status, location: plain_line(&location), has_retry_after })
    }

    /// Why the outgoing proxy made no tunnel, and what to do.
    pub(super) const fn proxy_problem(&self) -> Option<&'static str> {
        Some(match self.status {
            200..=299 => return None,
            401 | 407 => {
                "it needs credentials, or rejects these; write http://user:password@proxy:port"
            }
            403 | 405 => "it does not allow this host or port; have it allowed, or use NO_PROXY",
            _ => "it cannot connect to the hub; check the address, and the proxy's log",
        })
    }

    /// Why the web server opened no WebSocket, and what to do.
    pub(super) fn relay_problem(&self) -> Option<String> {
        let problem = match self.status {
            101 => return None,
            300..=399 => {
                let location = &self.location;
                return Some(format!(
                    "it redirects to {location}, probably a login page; {LOGIN_REMEDY}"
                ));
            }
            401 | 403 => {
                return Some(format!("a reverse proxy requires authentication; {LOGIN_REMEDY}"));
            }
            404 => {
                "the relay is off, or the dashboard has another path; on the hub, run `sudo \
                 resources setup --relay`, or start resources-web with --relay"
            }
            421 => "the web server is not known by this name; allow it there with --allowed-host",
            429 => {
                "this address has too many connections; raise --relay-max-per-address of \
                 resources-web, and check its --trusted-proxy"
            }
            503 if self.has_retry_after => {
                "the relay is full; raise --relay-max-connections of resources-web"
            }
            500.. => {
                "the web server or its broker is down; see the log of resources-web on the hub"
            }
            _ => {
                "it does not open a WebSocket; check the dashboard's URL, and let each reverse \
                 proxy forward the Upgrade and Connection headers"
            }
        };
        Some(problem.to_owned())
    }
}
