//! Tests checks against servers on loopback.

mod budget;
mod curl;
mod dns;
mod http;
mod isolated;
mod limits;
mod openssl;
mod route;
mod tls;

use std::net::SocketAddr;
use std::sync::{Arc, Mutex};

use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use resources_service::reload::Format as _;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpSocket};
use tokio_rustls::TlsAcceptor;

pub(crate) use self::openssl::openssl;
pub(crate) use self::tls::any_certificate;
use super::connection::Connection;
use super::trace::failed;
use crate::{Check, ChecksFile, Outcome, Status};

/// A timeout for attempts that must time out after they have reached their server.
const SHORT: &str = "timeout = '700ms'";

pub(crate) fn check(url: &str, keys: &str) -> Check {
    let text = format!("[check.test]\nurl = '{url}'\n{keys}");
    ChecksFile.parse("checks.toml", &text).unwrap().enabled.remove(0)
}

async fn attempt(url: &str, keys: &str) -> Outcome {
    check(url, keys).attempt().await
}

/// A server that responds to each request with the result of a function. After a response that ends
/// with `…`, the connection stays open.
pub(crate) struct Server {
    address: SocketAddr,
    requests: Arc<Mutex<Vec<String>>>,
}

impl Server {
    pub(crate) async fn start<A: Into<Vec<u8>>>(
        tls: Option<TlsAcceptor>,
        response: impl Fn(&str) -> A + Send + Sync + 'static,
    ) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let server = Self { address: listener.local_addr().unwrap(), requests: Arc::default() };
        let requests = Arc::clone(&server.requests);
        let response = Arc::new(move |request: String| {
            requests.lock().unwrap().push(request.clone());
            response(&request).into()
        });
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let (tls, response) = (tls.clone(), Arc::clone(&response));
                tokio::spawn(async move {
                    let mut stream: Box<dyn Connection> = match tls {
                        Some(tls) => Box::new(tls.accept(stream).await?),
                        None => Box::new(stream),
                    };
                    let mut request = vec![0; 8192];
                    let length = stream.read(&mut request).await?;
                    let response =
                        response(String::from_utf8_lossy(&request[..length]).into_owned());
                    let open = response.strip_suffix("…".as_bytes());
                    stream.write_all(open.unwrap_or(&response)).await?;
                    stream.flush().await?;
                    if open.is_some() {
                        stream.read_to_end(&mut request).await?;
                    }
                    std::io::Result::Ok(())
                });
            }
        });
        server
    }

    pub(crate) async fn saying(response: impl Into<Vec<u8>>) -> Self {
        let response = response.into();
        Self::start(None, move |_| response.clone()).await
    }

    pub(crate) fn url(&self, scheme: &str) -> String {
        format!("{scheme}://{}", self.address)
    }

    pub(crate) fn requests(&self) -> Vec<String> {
        self.requests.lock().unwrap().clone()
    }
}

pub(crate) fn ok(body: &str) -> String {
    format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{body}", body.len())
}

fn redirect(status: u16, to: &str) -> String {
    format!("HTTP/1.1 {status} Moved\r\nLocation: {to}\r\nContent-Length: 0\r\n\r\n")
}

#[tokio::test]
async fn a_closed_port_is_refused_and_has_no_times() {
    let closed = TcpSocket::new_v4().unwrap();
    closed.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    for scheme in ["tcp", "tls", "http", "https"] {
        let outcome = attempt(&format!("{scheme}://{}", closed.local_addr().unwrap()), "").await;
        assert_eq!(outcome.status, failed("refused"));
        assert_eq!(outcome.reaches(), Some(true), "a refusal is a response");
        assert_eq!((outcome.duration, outcome.phases), Default::default());
    }
}

#[tokio::test]
async fn the_time_of_a_port_leaves_the_lookup_out() {
    let server = Server::saying("").await;
    let outcome = attempt(&format!("tcp://localhost:{}", server.address.port()), "").await;
    assert_eq!(outcome.status, Status::Passed);
    assert!(outcome.phases.lookup.is_some() && outcome.phases.response.is_none());
    assert_eq!(outcome.duration, Some(outcome.phases.connect.unwrap()));
}

#[tokio::test]
async fn a_port_is_sent_a_text_and_read_until_the_expected_one() {
    let cases = [
        ("+PONG\r\n…", "matches = '^\\+PONG'", Status::Passed),
        ("-ERR", "contains = 'PONG'", failed("the text \"PONG\" is missing")),
        (
            "-ERR…",
            "contains = 'PONG'\nlacks = 'ERR'",
            failed("the forbidden text \"ERR\" was found"),
        ),
        (
            "-ERR…",
            "contains = 'PONG'\nmax_body = 2",
            failed("the text \"PONG\" is missing in the first 2 B"),
        ),
        ("-ERR…", "contains = 'PONG'\ntimeout = '700ms'", failed("the text \"PONG\" is missing")),
        ("", "lacks = 'ERR'", failed("connection closed without a response")),
    ];
    for (response, keys, status) in cases {
        let server = Server::saying(response).await;
        let outcome = attempt(&server.url("tcp"), &format!("send = \"PING\\r\\n\"\n{keys}")).await;
        assert_eq!(
            (outcome.status, server.requests()),
            (status, vec!["PING\r\n".into()]),
            "{keys}"
        );
    }
}

#[test]
fn a_check_that_waits_for_its_turn_is_small() {
    let check = check("https://localhost", "");
    assert!(size_of_val(&check.attempt()) < 600, "{}", size_of_val(&check.attempt()));
}

fn valid_responses() -> Vec<Vec<u8>> {
    vec![
        dns::any_reply(),
        any_certificate(),
        http::gzip("a text that is packed"),
        b"a=b; Domain=.shop.test; Path=/x; Max-Age=0\nc=d; domain=test; Secure".to_vec(),
        b"HTTP/1.1 103 A\n\nHTTP/1.1 200 B\r\nTransfer-Encoding:\r\n chunked\r\n\r\n2;a\r\nab\r\n0\r\n".to_vec(),
        b"<!-- a --><meta charset='gbk'>\xd3\xaa\xd6".to_vec(),
        [&[22, 3, 3, 0, 57, 2, 0, 0, 38, 3, 3][..], &[9; 32], &[0, 0, 0x2f, 0], b"\x0b\0\0\x07\0\0\x04\0\0\x01a\x0e\0\0\0"].concat(),
        br#"{"a": [{"b": true}]}"#.to_vec(),
        br#"{"events":[{"eventAction":"expiration","eventDate":"9999-12-31T23:00:00.5-00:30"}]}"#.to_vec(),
        br#"{"services":[[["test"],["http://a/","https://b"]]]}"#.to_vec(),
        [&[0x45; 20][..], &[0; 8], &[7; 16]].concat(),
    ]
}

proptest! {
    #![proptest_config(Config { cases: 600, rng_seed: RngSeed::Fixed(1), ..Config::default() })]

    #[test]
    fn a_damaged_response_breaks_no_parser(
        mut bytes in prop::sample::select(valid_responses()),
        changes in prop::collection::vec(any::<(prop::sample::Index, u8)>(), 0..4),
        length in prop::option::of(0..200_usize),
    ) {
        for (at, byte) in changes {
            *at.get_mut(&mut bytes) = byte;
        }
        bytes.truncate(length.unwrap_or(usize::MAX));
        crate::fuzz::any_response(&bytes);
    }
}
