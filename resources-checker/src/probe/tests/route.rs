//! Tests proxies, source addresses and STARTTLS.

use tokio::net::TcpStream;

use super::tls::Party;
use super::*;

/// Starts a server that sends each of `replies` after it has read something, and then connects the
/// client to `target`. An empty first reply lets the server speak first. Returns its address, and
/// what the first client has sent.
async fn relay(
    replies: &[&[u8]],
    target: SocketAddr,
) -> (SocketAddr, tokio::task::JoinHandle<Vec<u8>>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let replies: Vec<_> = replies.iter().map(|it| it.to_vec()).collect();
    let address = listener.local_addr().unwrap();
    let serve = async move {
        let (mut client, mut heard, mut listens) =
            (listener.accept().await.unwrap().0, Vec::new(), true);
        for reply in replies {
            if listens && !reply.is_empty() {
                heard.reserve(1024);
                client.read_buf(&mut heard).await.unwrap();
            }
            listens = !reply.is_empty();
            client.write_all(&reply).await.unwrap();
        }
        let mut target = TcpStream::connect(target).await.unwrap();
        tokio::io::copy_bidirectional(&mut client, &mut target).await.ok();
        heard
    };
    (address, tokio::spawn(serve))
}

#[track_caller]
fn assert_status(outcome: &Outcome, expected: &str) {
    assert!(outcome.status.to_string().starts_with(expected), "{expected}: {outcome:?}");
    assert!(!format!("{outcome:?}").contains("hidden"), "{outcome:?}");
}

#[tokio::test]
async fn a_proxy_gets_the_credentials_and_the_target_does_not() {
    let target = Party::new("shop.test", 3000, None).serve(&[], ok("")).await;
    let socks: &[&[u8]] = &[&[5, 2], &[1, 0], &[5, 0, 0, 3, 1, b'a', 0, 0]];
    let connect = b"CONNECT shop.test:443 HTTP/1.1\r\nHost: shop.test:443\r\nProxy-Authorization: Basic dTpoaWRkZW4=\r\n\r\n";
    let cases: [(_, _, &[&[u8]], &[u8]); 3] = [
        ("http", "", &[b"HTTP/1.0 200 OK\r\n\r\n"], connect),
        (
            "socks5h",
            "",
            socks,
            b"\x05\x02\0\x02\x01\x01u\x06hidden\x05\x01\0\x03\x09shop.test\x01\xbb",
        ),
        (
            "socks5",
            "address = '127.0.0.7'",
            socks,
            b"\x05\x02\0\x02\x01\x01u\x06hidden\x05\x01\0\x01\x7f\0\0\x07\x01\xbb",
        ),
    ];
    for (scheme, keys, replies, expected) in cases {
        let (proxy, heard) = relay(replies, target.address).await;
        let keys = format!("proxy = '{scheme}://u:hidden@{proxy}'\nverify = false\n{keys}");
        assert_status(&attempt("https://shop.test", &keys).await, "passes");
        assert_eq!(heard.await.unwrap(), expected);
        assert!(!target.requests().pop().unwrap().contains("Proxy"));
    }
    let proxy = Server::saying(ok("")).await;
    let keys = format!("proxy = 'http://u:hidden@{}'", proxy.address);
    assert_status(&attempt("http://shop.test/a?b", &keys).await, "passes");
    let request = proxy.requests().remove(0);
    assert!(request.starts_with("GET http://shop.test/a?b HTTP/1.1\r\n"), "{request}");
    assert!(request.contains("Proxy-Authorization: Basic dTpoaWRkZW4="), "{request}");
}

#[tokio::test]
async fn only_a_working_proxy_can_tell_that_a_target_is_down() {
    const BROKEN: &str = "cannot run: the proxy does not work";
    for (url, response, expected) in [
        (
            "tcp://shop.test:1",
            "HTTP/1.1 502 Bad\r\n\r\n",
            "fails: the proxy cannot reach the target",
        ),
        ("tcp://shop.test:1", "HTTP/1.1 403 No\r\n\r\n", "cannot run: the proxy does not allow"),
        ("http://shop.test", "HTTP/1.1 407 No\r\n\r\n", "cannot run: the proxy needs other"),
        (
            "http://shop.test",
            "HTTP/1.1 403 No\r\nX-Squid-Error: A\r\n\r\n",
            "cannot run: the proxy does not allow",
        ),
        ("http://shop.test", "HTTP/1.1 403 No\r\n\r\n", "fails: status 403"),
        ("http://shop.test", "", BROKEN),
        ("http://shop.test", "…", BROKEN),
    ] {
        let keys = format!("proxy = '{}'\n{SHORT}", Server::saying(response).await.url("http"));
        assert_status(&attempt(url, &keys).await, expected);
    }
    let waiting =
        Server::start(None, |it| if it.starts_with("OPTIONS") { ok("") } else { "…".into() }).await;
    let keys = format!("proxy = '{}'\ntimeout = '2s'", waiting.url("http"));
    assert_status(&attempt("tcp://shop.test:1", &keys).await, "fails: timed out");
    let closed = TcpSocket::new_v4().unwrap();
    closed.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    let keys = format!("proxy = 'socks5h://u:hidden@{}'", closed.local_addr().unwrap());
    assert_status(&attempt("tcp://shop.test:1", &keys).await, BROKEN);
    let cases: [(&[&[u8]], _); 3] = [
        (&[&[5, 255]], "cannot run: the proxy needs other"),
        (&[&[5, 0], &[5, 2, 0, 1, 0]], "cannot run: the proxy does not allow"),
        (&[&[5, 0], &[5, 5, 0, 1, 0]], "fails: refused"),
    ];
    for (replies, expected) in cases {
        let keys = format!("proxy = 'socks5h://{}'", relay(replies, waiting.address).await.0);
        assert_status(&attempt("tcp://shop.test:1", &keys).await, expected);
    }
}

#[tokio::test]
async fn starttls_reports_the_certificate_of_a_mail_server() {
    let target = Party::new("127.0.0.1", 3000, None).serve(&[], String::new()).await;
    let cases: [(_, &[&[u8]], _, _); 5] = [
        (
            "smtp",
            &[b"", b"220-a\r\n220 b\r\n", b"250-a\r\n250 STARTTLS\r\n", b"220 Go\r\n"],
            "STARTTLS\r\n",
            "passes",
        ),
        ("imap", &[b"", b"* OK\r\n", b"* NOTE\r\na ok Go\r\n"], "a STARTTLS\r\n", "passes"),
        ("pop3", &[b"", b"+OK\r\n", b"+OK\r\n"], "STLS\r\n", "passes"),
        (
            "pop3",
            &[b"", b"+OK\r\n", b"-ERR hidden\r\n"],
            "STLS\r\n",
            "fails: the server refuses STARTTLS",
        ),
        ("smtp", &[b"", b"421 hidden\r\n"], "", "fails: the server is not ready for SMTP"),
    ];
    for (protocol, replies, last, expected) in cases {
        let (server, heard) = relay(replies, target.address).await;
        let outcome = attempt(
            &format!("tls://{server}"),
            &format!("starttls = '{protocol}'\nverify = false"),
        )
        .await;
        assert_status(&outcome, expected);
        assert_eq!(outcome.certificate.is_some(), expected == "passes");
        assert!(heard.await.unwrap().ends_with(last.as_bytes()));
    }
}

/// Other systems have only one address on loopback.
#[cfg(target_os = "linux")]
#[tokio::test]
async fn a_connection_comes_from_the_source_and_a_missing_source_is_unknown() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("tcp://localhost:{}", listener.local_addr().unwrap().port());
    assert_status(&attempt(&url, "source = '127.0.0.9'").await, "passes");
    assert_eq!(listener.accept().await.unwrap().1.ip().to_string(), "127.0.0.9");
    for url in [&url, "ping://127.0.0.1", "dns://127.0.0.1/a.test"] {
        let outcome = attempt(url, "source = '192.0.2.1'").await;
        assert_status(&outcome, "cannot run: this host does not have the address 192.0.2.1");
    }
}
