//! Runs an HTTP check over HTTP/1.1, with a new connection for each request.

pub(crate) mod body;
pub(crate) mod charset;
pub(crate) mod cookies;
mod settings;

use std::ops::RangeInclusive;
use std::sync::Arc;

use bytes::Bytes;
use hyper::header::{self, HeaderName, HeaderValue};
use hyper::{HeaderMap, Method, Uri};
use percent_encoding::{AsciiSet, percent_encode};
use tokio::io::{AsyncWriteExt as _, BufReader};
use url::{Position, Url};

use self::cookies::Cookies;
use super::spec::{Port, ProtocolSpec, UrlRest};
use crate::keys::certificates::{CERTIFICATES, VERIFY};
use crate::keys::common::{ATTEMPTS, PROXY};
use crate::keys::content::KEYWORDS;
use crate::outcome::{CauseKind, Status};
use crate::probe::client::Client;
use crate::probe::connection::{Connection, watched};
use crate::probe::content::Content;
use crate::probe::http1::{self, Head, Input};
use crate::probe::route::{Route, Tunnel};
use crate::probe::tls::Tls;
use crate::probe::trace::{Phase, Trace, failed, failed_as, unknown};

pub(super) const SPEC: ProtocolSpec = ProtocolSpec {
    label: "HTTP",
    schemes: &[("http", Port::Standard(80)), ("https", Port::Standard(443))],
    form: "https://host/path",
    example: "https://shop.example.com/health",
    summary: "Up while it responds successfully. HTTPS is used unless the address starts with http://.",
    rest: UrlRest::Request,
    groups: &[ATTEMPTS, PROXY, settings::KEYS, KEYWORDS, CERTIFICATES, VERIFY],
    read: |check| Ok(Box::new(settings::read(check.url, check.keys, check.tls)?)),
};

const USER_AGENT: &str = concat!("resources-checker/", env!("CARGO_PKG_VERSION"));

/// The limit of a check's own headers. A `HeaderMap` panics beyond 24,576.
const MAX_HEADERS: usize = 1_000;

/// The length limit of the URL to which a redirect leads.
const MAX_URL_BYTES: usize = 64 * 1024;

/// These headers describe the client and are not credentials, so they are also sent to another
/// origin after a redirect.
const PUBLIC_HEADERS: [HeaderName; 6] = [
    header::USER_AGENT,
    header::ACCEPT,
    header::ACCEPT_ENCODING,
    header::ACCEPT_LANGUAGE,
    header::CACHE_CONTROL,
    header::PRAGMA,
];

#[derive(PartialEq)]
pub(crate) struct Http {
    pub(crate) url: Url,
    pub(crate) method: Method,
    /// The check's own headers. Like the body, they are sent only to the origin of `url`, and not
    /// to another origin after a redirect. The exceptions are [`PUBLIC_HEADERS`].
    pub(crate) headers: Box<[(HeaderName, HeaderValue)]>,
    pub(crate) body: Bytes,
    pub(crate) statuses: Box<[RangeInclusive<u16>]>,
    pub(crate) redirects: u8,
    pub(crate) tls: Tls,
    pub(crate) content: Arc<Content>,
}

/// The next request in a chain of redirects.
struct Hop {
    url: Url,
    method: Method,
    body: Bytes,
    cookies: Cookies,
}

/// The status and the target of a redirect to follow, or `None` after the final response.
type Redirect = Option<(u16, Url)>;

/// The path and query, as they appear in the request line.
pub(crate) fn path_of(url: &Url) -> Option<Uri> {
    url[Position::BeforePath..Position::AfterQuery].parse().ok()
}

impl Client for Http {
    fn describe(&self) -> Vec<String> {
        let mut parts =
            vec![format!("{}, expects status {}", self.method, self.expected_statuses())];
        parts.extend((self.url.scheme() == "https").then(|| self.tls.describe()));
        parts.extend(self.content.describe());
        parts.extend((self.redirects == 0).then(|| "follows no redirect".to_owned()));
        parts
    }

    async fn attempt(&self, check_route: &Route, trace: &mut Trace) -> Result<(), Status> {
        if self.headers.len() > MAX_HEADERS {
            return Err(unknown(format!("more than {MAX_HEADERS} `headers`; remove some")));
        }
        let mut hop = Hop {
            url: self.url.clone(),
            method: self.method.clone(),
            body: self.body.clone(),
            cookies: Cookies::default(),
        };
        for _ in 0..=self.redirects {
            let Some((status, next)) = self.call(&mut hop, check_route, trace).await? else {
                return Ok(());
            };
            self.follow_redirect(&mut hop, status, next, trace)?;
        }
        trace.step("if these redirects are not a loop, raise `redirects`");
        Err(failed("too many redirects"))
    }
}

impl Http {
    fn expected_statuses(&self) -> String {
        let range = |it: &RangeInclusive<u16>| match (it.start(), it.end()) {
            (first, last) if first == last => first.to_string(),
            (first, last) => format!("{first}-{last}"),
        };
        let statuses: Vec<_> = self.statuses.iter().map(range).collect();
        statuses.join(" or ")
    }

    /// Connects, and makes the request of `hop`. `check_route` is the route to the check's own URL.
    /// After a redirect to another host, the check's fixed address, TLS server name and client
    /// certificate no longer apply.
    async fn call(
        &self,
        hop: &mut Hop,
        check_route: &Route,
        trace: &mut Trace,
    ) -> Result<Redirect, Status> {
        let (mut route, mut tls) = (check_route.clone(), self.tls.clone());
        route.port = hop.url.port_or_known_default().unwrap_or(check_route.port);
        if let Some(host) = hop.url.host().filter(|host| Some(host) != self.url.host().as_ref()) {
            (route.host, route.address) = (host.to_owned(), None);
            (tls.server_name, tls.identity) = (None, None);
        }
        // Box the large future of each exchange, so that its memory is allocated only once there is
        // a connection.
        if hop.url.scheme() == "http" {
            let proxy = route.tunnel().filter(|it| it.forwards());
            let stream = match proxy {
                Some(proxy) => {
                    Box::pin(proxy.connect_to_proxy(trace)).await.inspect(|_| trace.end())?
                }
                None => route.connect(trace).await?,
            };
            return Box::pin(self.exchange(Box::new(stream), proxy, hop, trace)).await;
        }
        let (result, chose_http1) = match tls.connect(&route, None, Some(b"http/1.1"), trace).await
        {
            Ok(stream) => {
                let chose_http1 = stream.get_ref().1.alpn_protocol().is_some();
                (
                    Box::pin(self.exchange(watched(stream, trace), None, hop, trace)).await,
                    chose_http1,
                )
            }
            // After a failed handshake, the absence of an ALPN choice is no sign of HTTP/2.
            Err(status) => (Err(status), true),
        };
        match &result {
            // The failure may mean that the server speaks only HTTP/2. Find out with a second
            // handshake that offers only HTTP/2. If the server accepts it, the fault lies with the
            // checker, so the check's state is unknown instead of failed.
            Err(status @ Status::Failed(cause)) if may_need_http2(cause.kind, chose_http1) => {
                trace.timeout_status = Some(status.clone());
                let stream =
                    Box::pin(tls.connect(&route, None, Some(b"h2"), &mut trace.detached())).await;
                if stream.is_ok_and(|it| it.get_ref().1.alpn_protocol().is_some()) {
                    return Err(unknown(
                        "the server speaks only HTTP/2, and the checker only HTTP/1.1; enable that on \
                         the server, or check the port with tls://",
                    ));
                }
                result
            }
            _ => result,
        }
    }

    /// Whether `url` has the check's origin. An upgrade from HTTP to HTTPS on the default ports
    /// counts as the same origin.
    fn is_same_origin(&self, url: &Url) -> bool {
        let original = &self.url;
        let is_upgrade = url.scheme() == "https" && url.port().is_none();
        (url.host(), url.port()) == (original.host(), original.port())
            && (url.scheme() == original.scheme() || is_upgrade)
    }

    fn request(&self, hop: &Hop, proxy: Option<Tunnel<'_>>) -> Option<Vec<u8>> {
        let (host, mut headers) =
            (&hop.url[Position::BeforeHost..Position::AfterPort], HeaderMap::new());
        headers.insert(header::HOST, host.parse().ok()?);
        headers.insert(header::USER_AGENT, HeaderValue::from_static(USER_AGENT));
        headers.insert(header::ACCEPT, HeaderValue::from_static("*/*"));
        headers.insert(header::CONNECTION, HeaderValue::from_static("close"));
        // Some servers respond with 411 without this header, even if there is no body.
        if !hop.body.is_empty() || [Method::POST, Method::PUT, Method::PATCH].contains(&hop.method)
        {
            headers.insert(header::CONTENT_LENGTH, hop.body.len().into());
        }
        let is_same_origin = self.is_same_origin(&hop.url);
        for (name, value) in &self.headers {
            if is_same_origin || PUBLIC_HEADERS.contains(name) {
                headers.insert(name, value.clone());
            }
        }
        if let Some(cookies) = hop.cookies.header(&hop.url, headers.get(header::COOKIE)) {
            headers.insert(header::COOKIE, cookies);
        }
        let mut target = hop.url[Position::BeforePath..Position::AfterQuery].to_owned();
        if let Some(proxy) = proxy {
            proxy.authorize(&mut headers);
            target = format!("http://{host}{target}");
        }
        Some(http1::request(&hop.method, &target, &headers, &hop.body))
    }

    /// Sends one request, and evaluates the response. `proxy` is set if the connection leads to a
    /// forwarding proxy.
    async fn exchange(
        &self,
        connection: Box<dyn Connection>,
        proxy: Option<Tunnel<'_>>,
        hop: &mut Hop,
        trace: &mut Trace,
    ) -> Result<Redirect, Status> {
        let request = self.request(hop, proxy).ok_or_else(bad_redirect)?;
        trace.begin(Phase::Response);
        let (input, mut output) = tokio::io::split(connection);
        let mut input = BufReader::new(input);
        // A server may respond before it has read the request, so write errors are ignored.
        let send = async {
            if output.write_all(&request).await.is_ok() {
                output.flush().await.ok();
            }
            std::future::pending().await
        };
        let result = tokio::select! {
            biased;
            never = send => never,
            result = self.receive(&mut input, proxy, hop, trace) => result,
        };
        // Servers log an error if TLS ends without close_notify. Send it, but do not wait.
        futures_util::FutureExt::now_or_never(output.shutdown());
        result
    }

    async fn receive(
        &self,
        from: &mut impl Input,
        proxy: Option<Tunnel<'_>>,
        hop: &mut Hop,
        trace: &mut Trace,
    ) -> Result<Redirect, Status> {
        let head = match proxy {
            Some(proxy) => Box::pin(proxy.response(from, trace)).await?,
            None => Head::read(from, &trace.lease).await?,
        };
        trace.end();
        let status = head.status;
        trace.step(format!("{} answered with status {status}", hop.method));
        let is_followed = self.redirects > 0 && matches!(status, 301..=303 | 307 | 308);
        if let Some(location) = head.headers.get(header::LOCATION).filter(|_| is_followed) {
            hop.cookies.store(&hop.url, &head.headers);
            // The charset of the header is unknown, so percent-encode its non-ASCII bytes as they
            // are, without decoding them.
            let location = percent_encode(location.as_bytes(), &AsciiSet::EMPTY).to_string();
            let next = hop.url.join(&location).ok().filter(|it| it.as_str().len() <= MAX_URL_BYTES);
            let next = next.filter(|url| matches!(url.scheme(), "http" | "https"));
            return Ok(Some((status, next.ok_or_else(bad_redirect)?)));
        }
        if !self.statuses.iter().any(|range| range.contains(&status)) {
            let cause = format!("status {status}, expected {}", self.expected_statuses());
            return Err(failed_as(CauseKind::HttpStatus(status), cause));
        }
        body::evaluate(head, &hop.method, from, &self.content, trace).await.map(|()| None)
    }

    fn follow_redirect(
        &self,
        hop: &mut Hop,
        status: u16,
        url: Url,
        trace: &mut Trace,
    ) -> Result<(), Status> {
        let becomes_get = match status {
            303 => hop.method != Method::HEAD,
            301 | 302 => hop.method == Method::POST,
            _ => false,
        };
        if becomes_get {
            (hop.method, hop.body) = (Method::GET, Bytes::new());
        }
        let is_foreign = !self.is_same_origin(&url);
        let origin = url.origin().ascii_serialization();
        let remark =
            if is_foreign && self.headers.iter().any(|(name, _)| !PUBLIC_HEADERS.contains(name)) {
                ", another origin, which gets no credentials and no custom headers of the check"
            } else {
                ""
            };
        trace.step(format!("redirected to {origin}{remark}"));
        if is_foreign && !hop.body.is_empty() {
            return Err(unknown(
                "a redirect would send the body to another origin; write its target as `url`",
            ));
        }
        // Each cookie may have a copy of the old URL's path, and the next request has the new URL.
        trace.lease.add(hop.url.as_str().len() * hop.cookies.count() + 2 * url.as_str().len())?;
        hop.url = url;
        Ok(())
    }
}

fn bad_redirect() -> Status {
    failed("redirect to an invalid URL")
}

/// Whether a failure with `cause` could come from a server that speaks only HTTP/2. `chose_http1`
/// is false if the TLS handshake succeeded, but the server did not select HTTP/1.1 through ALPN.
fn may_need_http2(cause: CauseKind, chose_http1: bool) -> bool {
    use CauseKind::{ConnectionReset, HttpStatus, NoProtocol, NoResponse, NotHttp};
    match cause {
        NoProtocol | NotHttp | HttpStatus(464 | 505) => true,
        // These failures also have ordinary causes, so they point to HTTP/2 only if the server did
        // not select HTTP/1.1. An HTTP/2 server in older versions of Node.js responds with 403.
        // Status 426 (Upgrade Required) is also what any WebSocket server responds with.
        NoResponse | ConnectionReset | HttpStatus(403 | 426) => !chose_http1,
        _ => false,
    }
}
