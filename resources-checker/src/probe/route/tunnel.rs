//! Connects through an HTTP or SOCKS5 proxy. A failure of the proxy itself says nothing about the
//! target, so it makes the check unknown.

use std::net::IpAddr;
use std::sync::Arc;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use hyper::header::{HOST, HeaderValue, PROXY_AUTHORIZATION, SERVER};
use hyper::{HeaderMap, Method};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpStream;
use url::Host;

use super::{Protocol, Proxy, Route};
use crate::outcome::Status;
use crate::probe::http1::{self, Head};
use crate::probe::trace::{Phase, Trace, cause, failed, refused, unknown};

const WRONG_CREDENTIALS: &str = "the proxy needs other credentials; correct them in `proxy`";
const FORBIDDEN: &str = "the proxy does not allow this connection";

/// A route that leads through a proxy.
#[derive(Clone, Copy)]
pub(crate) struct Tunnel<'a> {
    pub(super) route: &'a Route,
    pub(super) proxy: &'a Proxy,
}

fn blame_proxy(status: Status) -> Status {
    match status {
        Status::Failed(cause) => {
            unknown(format!("the proxy does not work: {cause}; check it and `proxy`"))
        }
        local => local,
    }
}

fn unreachable(detail: impl std::fmt::Display) -> Status {
    failed(format!("the proxy cannot reach the target: {detail}"))
}

fn forbidden(status: u16) -> Status {
    match status {
        401 | 407 => unknown(WRONG_CREDENTIALS),
        _ => unknown(format!("{FORBIDDEN} (status {status}); change its rules")),
    }
}

impl Tunnel<'_> {
    /// Whether the proxy gets the target's name, as opposed to an address that was resolved here.
    fn resolves_remotely(self) -> bool {
        self.proxy.protocol != Protocol::Socks5
            && self.route.address.is_none()
            && self.route.family.is_none()
    }

    /// Whether plain HTTP requests are forwarded by the proxy instead of tunnelled. Many proxies
    /// allow no tunnel to port 80.
    pub(crate) fn forwards(self) -> bool {
        self.proxy.protocol == Protocol::Http && self.resolves_remotely()
    }

    pub(crate) fn authorize(self, headers: &mut HeaderMap) {
        let Some((user, password)) = &self.proxy.credentials else { return };
        let credentials = BASE64_STANDARD.encode([&**user, &**password].join(&b':'));
        headers.extend(
            HeaderValue::try_from(format!("Basic {credentials}"))
                .map(|it| (PROXY_AUTHORIZATION, it)),
        );
    }

    /// Connects to the proxy with a separate trace, because the proxy's address is secret, and
    /// reaching the proxy does not count as reaching the target.
    async fn dial(self, trace: &Trace) -> Result<TcpStream, Status> {
        let (host, port) = (self.proxy.host.clone(), self.proxy.port);
        let route = Route { host, port, address: None, family: None, proxy: None, ..*self.route };
        route.connect_directly(&mut trace.detached()).await.map_err(blame_proxy)
    }

    /// Connects to the proxy. It begins the connect phase, which the caller must end.
    pub(crate) async fn connect_to_proxy(self, trace: &mut Trace) -> Result<TcpStream, Status> {
        trace.begin(Phase::Connect);
        trace.timeout_status = Some(blame_proxy(failed("timed out")));
        let stream = self.dial(trace).await?;
        trace.step("connected to the proxy");
        Ok(stream)
    }

    pub(super) async fn open(self, trace: &mut Trace) -> Result<TcpStream, Status> {
        let hosts = if self.resolves_remotely() {
            vec![self.route.host.clone()]
        } else {
            let addresses = Route { source: None, ..self.route.clone() }.addresses(trace).await?;
            let host = |address| match address {
                IpAddr::V4(address) => Host::Ipv4(address),
                IpAddr::V6(address) => Host::Ipv6(address),
            };
            addresses.iter().map(|it| host(it.ip())).collect()
        };
        let mut worst = None;
        for host in &hosts {
            let mut stream = self.connect_to_proxy(trace).await?;
            let asked = match self.proxy.protocol {
                Protocol::Http => self.request_http_tunnel(&mut stream, host, trace).await,
                Protocol::Socks5 | Protocol::Socks5h => {
                    self.request_socks_tunnel(&mut stream, host, trace).await
                }
            };
            match asked {
                Ok(()) => {
                    trace.end();
                    trace.step(format!("the proxy connected to {host}:{}", self.route.port));
                    return Ok(stream);
                }
                // Keep an earlier failure of the target. It is more informative than a later error,
                // such as the proxy rejecting the other address family.
                Err(_) if matches!(worst, Some(Status::Failed(_))) => {}
                Err(status) => worst = Some(status),
            }
        }
        Err(worst.unwrap_or_else(|| failed("name not found")))
    }

    async fn request_http_tunnel(
        self,
        stream: &mut TcpStream,
        host: &Host,
        trace: &mut Trace,
    ) -> Result<(), Status> {
        let target = format!("{host}:{}", self.route.port);
        let mut headers = HeaderMap::from_iter(HeaderValue::try_from(&target).map(|it| (HOST, it)));
        self.authorize(&mut headers);
        let request = http1::request(&Method::CONNECT, &target, &headers, &[]);
        stream.write_all(&request).await.map_err(|error| blame_proxy(cause(error)))?;
        // Read byte by byte, because the target's greeting may follow the proxy's response
        // immediately, and a larger buffer would swallow it.
        match self.response(&mut BufReader::with_capacity(1, stream), trace).await?.status {
            200..=299 => Ok(()),
            status @ (500 | 502..=504) => Err(unreachable(format_args!("status {status}"))),
            status => Err(forbidden(status)),
        }
    }

    /// Reads a response from an HTTP proxy. An error page of the proxy itself becomes an error.
    pub(crate) async fn response(
        self,
        from: &mut impl http1::Input,
        trace: &mut Trace,
    ) -> Result<Head, Status> {
        trace.timeout_status = Some(blame_proxy(failed("timed out")));
        // A proxy sends nothing while it waits for a dead target, but also when the proxy itself
        // hangs. To tell these apart, test halfway to the deadline whether the proxy still responds
        // on another connection. If it does, a timeout is the target's fault.
        let lease = Arc::clone(&trace.lease);
        let watch = async {
            tokio::time::sleep(trace.time_left() / 2).await;
            if self.responds(trace).await.is_some() {
                trace.timeout_status = Some(failed("timed out"));
            }
            std::future::pending().await
        };
        let head = tokio::select! {
            biased;
            head = Head::read(from, &lease) => head.map_err(blame_proxy)?,
            never = watch => never,
        };
        let is_from_proxy = head.headers.contains_key("x-squid-error")
            || head.list(SERVER).any(|it| it.starts_with("tinyproxy"))
            || head
                .headers
                .get("proxy-status")
                .is_some_and(|it| it.to_str().is_ok_and(|it| it.contains("error=")));
        match head.status {
            407 => Err(forbidden(407)),
            status @ (500 | 502..=504) if is_from_proxy => {
                Err(unreachable(format_args!("status {status}")))
            }
            status @ 400.. if is_from_proxy => Err(forbidden(status)),
            _ => Ok(head),
        }
    }

    /// Tests whether the proxy works, with a request that names no target, so that the proxy must
    /// respond by itself.
    async fn responds(self, trace: &Trace) -> Option<()> {
        let mut stream = self.dial(trace).await.ok()?;
        stream.write_all(b"OPTIONS * HTTP/1.0\r\nMax-Forwards: 0\r\n\r\n").await.ok()?;
        stream.read(&mut [0]).await.ok().map(drop)
    }

    async fn request_socks_tunnel(
        self,
        stream: &mut TcpStream,
        host: &Host,
        trace: &mut Trace,
    ) -> Result<(), Status> {
        let sized = |bytes: &[u8]| [&[bytes.len() as u8], bytes].concat();
        let methods: &[u8] =
            if self.proxy.credentials.is_some() { &[5, 2, 0, 2] } else { &[5, 1, 0] };
        match (exchange(stream, methods).await.map_err(blame_proxy)?, &self.proxy.credentials) {
            ([5, 0], _) => {}
            ([5, 2], Some((user, password))) => {
                let credentials = [vec![1], sized(user), sized(password)].concat();
                let [_, 0] = exchange(stream, &credentials).await.map_err(blame_proxy)? else {
                    return Err(unknown(WRONG_CREDENTIALS));
                };
            }
            ([5, _], _) => return Err(unknown(WRONG_CREDENTIALS)),
            _ => return Err(blame_proxy(failed("the response is not SOCKS5"))),
        }
        let (kind, address) = match host {
            Host::Ipv4(address) => (1, address.octets().into()),
            Host::Domain(name) if name.len() > 255 => return Err(failed("name not found")),
            Host::Domain(name) => (3, sized(name.as_bytes())),
            Host::Ipv6(address) => (4, address.octets().into()),
        };
        let request = [&[5, 1, 0, kind], &address[..], &self.route.port.to_be_bytes()].concat();
        // The proxy has shown that it works, so from here on a timeout is the target's fault. A
        // closed connection is also blamed on the target, because that is how the SOCKS proxy of
        // OpenSSH reports a dead target.
        trace.timeout_status = Some(failed("timed out"));
        let reply =
            exchange(stream, &request).await.map_err(|_| unreachable("connection closed"))?;
        let rest = match reply {
            [_, 0, _, 1, _] => 5,
            [_, 0, _, 3, length] => usize::from(length) + 2,
            [_, 0, _, 4, _] => 17,
            [_, 5, ..] => return Err(refused()),
            [_, code @ (1 | 3 | 4 | 6), ..] => {
                return Err(unreachable(format_args!("SOCKS error {code}")));
            }
            [_, code, ..] => {
                return Err(unknown(format!("{FORBIDDEN} (SOCKS error {code}); change its rules")));
            }
        };
        stream
            .read_exact(&mut vec![0; rest])
            .await
            .map(drop)
            .map_err(|error| blame_proxy(cause(error)))
    }
}

async fn exchange<const N: usize>(
    stream: &mut TcpStream,
    request: &[u8],
) -> Result<[u8; N], Status> {
    let mut reply = [0; N];
    stream.write_all(request).await.map_err(cause)?;
    stream.read_exact(&mut reply).await.map_err(cause)?;
    Ok(reply)
}
