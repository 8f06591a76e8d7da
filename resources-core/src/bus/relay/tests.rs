use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, duplex, split};

use super::frames::{Received, receive};
use super::http::ResponseHead;
use super::*;
use crate::bus::host::Host;
use crate::bus::{BrokerUrl, BusArgs, via};

fn host(name: &str) -> Host {
    Host { name: name.to_owned(), port: 443 }
}

#[test]
fn a_relay_is_named_by_the_https_url_of_the_dashboard() {
    for (text, shown, name, port) in [
        ("https://Hub.example.com", "https://hub.example.com", "hub.example.com", 443),
        ("https://hub:8888/monitor/", "https://hub:8888/monitor", "hub", 8888),
        ("https://[2001:db8::1]:443/", "https://[2001:db8::1]", "2001:db8::1", 443),
    ] {
        let via = Via::parse(text).unwrap();
        assert_eq!((&*via.to_string(), via.host(), via.host.port), (shown, name, port));
    }
    for text in ["", "hub", "http://hub", "https://a:secret@hub", "https://hub/?a", "https://h/'$x"]
    {
        let error = Via::parse(text).unwrap_err();
        assert!(error.contains("https://hub.example.com") && !error.contains("secret"), "{text}");
    }
}

#[test]
fn a_url_with_a_relay_needs_tls_and_one_host() {
    for url in ["amqps://a:***@hub:5671/%2f?via=https://hub/x", "tls://hub:4222?via=https://hub"] {
        assert_eq!(BrokerUrl::parse(url).unwrap().to_string(), url);
    }
    for (url, remedy) in [
        ("amqp://hub?via=https://hub", "write amqps:// or tls://"),
        ("nats://hub?via=https://hub", "write amqps:// or tls://"),
        ("tls://one,two?via=https://hub", "one host"),
        ("tls://hub?via=hub", "such as https://"),
        ("tls://hub?via_headers=/etc/headers", "needs via"),
    ] {
        let error = BrokerUrl::parse(url).unwrap_err().to_string();
        assert!(error.contains(remedy), "{url}: {error}");
    }
}

#[test]
fn a_relay_without_the_hubs_ca_is_an_error_at_startup() {
    let args = BusArgs {
        broker_url: "tls://hub?via=https://localhost".to_owned(),
        broker_url_file: None,
        broker_ca_file: None,
        broker_cert_file: None,
        broker_key_file: None,
        exchange: "resources".to_owned(),
    };
    assert!(args.config("test").unwrap_err().to_string().contains("--broker-ca-file"));
}

#[test]
fn an_invalid_header_is_reported_without_its_value() {
    let headers = via::header_lines("# Access\r\n\r\nCF-Access-Client-Id:a.b \r\n").unwrap();
    let request = http::upgrade_request(&Via::parse("https://hub:8888/x").unwrap(), &headers);
    assert!(request.starts_with("GET /x/relay HTTP/1.1\r\nHost: hub:8888\r\n"), "{request}");
    assert!(request.ends_with("\r\nCF-Access-Client-Id: a.b\r\n\r\n"), "{request}");
    for line in ["secret", "a b: secret", "A: secret\rB: c", "Host: secret", ": secret"] {
        let error = via::header_lines(&format!("A: b\n{line}")).unwrap_err();
        assert!(error.contains("line 2") && !error.contains("secret"), "{error}");
    }
}

#[test]
fn a_proxy_has_a_host_and_may_have_credentials() {
    for (text, address) in
        [("http://proxy:80/", "proxy:80"), ("proxy:3128", "proxy:3128"), ("[::1]", "[::1]:1080")]
    {
        let proxy = Proxy::parse(text).unwrap();
        assert_eq!(proxy.host.to_string(), address);
        assert_eq!(
            proxy.request(&host("hub")),
            "CONNECT hub:443 HTTP/1.1\r\nHost: hub:443\r\n\r\n"
        );
    }
    let request = Proxy::parse("http://anna:a%2fb@proxy:3128").unwrap().request(&host("hub"));
    assert!(request.ends_with("Proxy-Authorization: Basic YW5uYTphL2I=\r\n\r\n"), "{request}");
    for text in ["socks5://a:secret@proxy", "https://a:secret@proxy", "http://a:1/secret@proxy"] {
        let error = Proxy::parse(text).err().unwrap();
        assert!(error.contains("HTTPS_PROXY") && !error.contains("secret"), "{error}");
    }
}

#[test]
fn no_proxy_exempts_domains_addresses_and_networks() {
    for (name, list, expected) in [
        ("hub.example.com", "", false),
        ("hub.example.com", "*", true),
        ("hub.example.com", "other, Example.com", true),
        ("hub.example.com", ".example.com", true),
        ("hub.example.com", "*.example.com", true),
        ("hub.example.com", "hub.example.com:443", true),
        ("hub.example.com", "hub.example.com:80,ample.com,,.", false),
        ("192.0.2.7", "192.0.2.7", true),
        ("192.0.2.7", "192.0.0.0/16", true),
        ("192.0.2.7", "2.7,192.0.2.8,192.0.3.0/24,::/0", false),
        ("2001:db8::1", "2001:db8::/32", true),
        ("localhost", "", true),
        ("127.0.0.1", "", true),
    ] {
        assert_eq!(proxy::is_exempt(&host(name), list), expected, "{name} in {list}");
    }
}

#[test]
fn each_response_of_a_web_server_has_its_remedy() {
    let problem =
        |head: &str| ResponseHead::parse(&format!("HTTP/1.1 {head}")).unwrap().relay_problem();
    assert_eq!(problem("101 Switching Protocols\r\n"), None);
    for (head, expected_text) in [
        (
            "302 Found\r\nLocation: https://sso/in?token=1",
            "to https://sso/in, probably a login page",
        ),
        ("401 Unauthorized", "via_headers"),
        ("404 Not Found", "resources setup --relay"),
        ("421 Misdirected", "--allowed-host"),
        ("429 Too Many", "--relay-max-per-address"),
        ("503 Unavailable\r\nretry-after: 10", "the relay is full"),
        ("503 Unavailable", "is down"),
        ("200 OK", "Upgrade"),
    ] {
        assert!(problem(head).unwrap().contains(expected_text), "{head}: {:?}", problem(head));
    }
}

#[test]
fn an_unreachable_relay_is_recognised_by_its_reason() {
    let via = Via::parse("https://hub.example.com").unwrap();
    let reason = via.unreachable_reason("connection refused");
    assert!(Via::is_unreachable(&reason));
    assert!(Via::is_unreachable(&format!("no greeting: {reason}")));
    assert!(!Via::is_unreachable(&format!("the relay at {via} responds with 404")));
}

#[tokio::test]
async fn a_relay_is_unreachable_only_if_no_server_accepts_the_connection() {
    async fn reason_at(address: SocketAddr) -> String {
        let via = Via::parse(&format!("https://{address}")).unwrap();
        open_socket(&via, None, &TlsFiles::default()).await.map(drop).unwrap_err()
    }

    // A socket refuses connections while it is bound but not listening.
    let socket = tokio::net::TcpSocket::new_v4().unwrap();
    socket.bind(SocketAddr::from((Ipv4Addr::LOCALHOST, 0))).unwrap();
    let address = socket.local_addr().unwrap();
    let reason = reason_at(address).await;
    assert!(Via::is_unreachable(&reason), "{reason}");

    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let hang_up = async { drop(listener.accept().await.unwrap()) };
    let (reason, ()) = tokio::join!(reason_at(listener.local_addr().unwrap()), hang_up);
    assert!(!Via::is_unreachable(&reason), "{reason}");
}

#[tokio::test]
async fn the_relay_is_reached_through_a_proxy_whose_refusal_hides_the_password() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let proxy = format!("http://anna:secret@{}", listener.local_addr().unwrap());
    let (proxy, via) = (Proxy::parse(&proxy).unwrap(), Via::parse("https://hub.invalid").unwrap());
    let response = async |response: &str| {
        let (mut tcp, _) = listener.accept().await.unwrap();
        let mut request = vec![0; proxy.request(&via.host).len()];
        tcp.read_exact(&mut request).await.unwrap();
        assert!(request.starts_with(b"CONNECT hub.invalid:443 "));
        tcp.write_all(response.as_bytes()).await.unwrap();
    };
    let (tcp, ()) = tokio::join!(reach(&via, Some(&proxy)), response("HTTP/1.0 200 OK\r\n\r\nhub"));
    let mut rest = String::new();
    tcp.unwrap().read_to_string(&mut rest).await.unwrap();
    assert_eq!(rest, "hub");
    let (tcp, ()) = tokio::join!(reach(&via, Some(&proxy)), response("HTTP/1.1 407 No\r\n\r\n"));
    let error = tcp.unwrap_err();
    assert!(error.contains("needs credentials") && !error.contains("secret"), "{error}");
}

#[tokio::test]
async fn frames_of_every_length_are_passed_on() {
    let long = [&[0x80, 127, 0, 0, 0, 0, 0, 1, 0, 0][..], &[7; 65_536]].concat();
    let frames =
        [&[0x02, 1, 7][..], &[0x89, 1, 9], &[0x00, 126, 0, 200], &[7; 200], &long, &[0x88, 0]];
    let (frames, mut data) = (frames.concat(), Vec::new());
    let mut rest = &frames[..];
    for expected in [
        Received::Other,
        Received::Ping(vec![9]),
        Received::Other,
        Received::Other,
        Received::Close,
    ] {
        assert_eq!(receive(&mut rest, &mut data).await.unwrap(), expected);
    }
    assert_eq!(data, vec![7; 65_737]);
    // Text, a mask, a compressed frame, and a long ping.
    for mut frame in [&[0x81, 0][..], &[0x82, 0x80, 0, 0, 0, 0], &[0xc2, 0], &[0x89, 126, 1, 0]] {
        let error = receive(&mut frame, &mut data).await.unwrap_err();
        assert!(error.to_string().contains("not valid"), "{error}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_ping_gets_a_pong_and_an_idle_relay_times_out() {
    let ((_client, inner), (mut relay, outer)) = (duplex(64), duplex(64));
    let (mut inner, mut outer) = (split(inner), split(outer));
    relay.write_all(&[0x89, 1, 9]).await.unwrap();
    let ended = frames::carry((&mut inner.0, &mut inner.1), (&mut outer.0, &mut outer.1)).await;
    assert_eq!(ended.unwrap_err().kind(), io::ErrorKind::TimedOut);
    let mut pong = [0; 7];
    relay.read_exact(&mut pong).await.unwrap();
    assert_eq!([pong[0], pong[1], pong[2] ^ pong[6]], [0x8a, 0x81, 9]);
}

proptest! {
    #![proptest_config(Config { rng_seed: RngSeed::Fixed(1), ..Config::default() })]

    #[test]
    fn no_bytes_cause_a_panic(
        start in prop::sample::select(&["", "HTTP/1.1 302 \nlocation:", "https://", "192.0.2.0/"][..]),
        bytes in prop::collection::vec(any::<u8>(), 0..40),
    ) {
        read_any(&[start.as_bytes(), &bytes].concat());
    }

    #[test]
    fn no_header_of_a_file_adds_a_line_to_the_request(text in "([a-c]{1,2}: ?[ -~\r\t]{0,6}\n){0,3}") {
        for header in via::header_lines(&text).unwrap_or_default() {
            prop_assert!(!header.contains(char::is_control));
        }
    }
}
