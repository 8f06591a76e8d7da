//! Tests the security headers, the checks of `Host` and `Origin`, and the limits on connections.

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio_tungstenite::tungstenite;

use crate::dashboard::{Dashboard, settings};

const HEADERS: [&str; 7] = [
    "content-security-policy",
    "x-content-type-options",
    "x-frame-options",
    "referrer-policy",
    "cross-origin-opener-policy",
    "cross-origin-resource-policy",
    "permissions-policy",
];

#[tokio::test]
async fn every_kind_of_response_has_the_security_headers() {
    let dashboard = Dashboard::start(&[]).await;
    for (method, path, headers, status) in [
        ("GET", "/", &[][..], 200),
        ("HEAD", "/", &[], 200),
        ("GET", "/healthz", &[], 200),
        ("GET", "/readyz", &[], 200),
        ("GET", "/api/v1/hosts", &[], 200),
        ("GET", "/api/v1/history", &[], 200),
        ("GET", "/api/v1/export", &[], 503),
        ("GET", "/api/v1/hosts/a/history?points=0", &[], 503),
        ("GET", "/api/nothing", &[], 404),
        ("GET", "/nothing.js", &[], 404),
        ("GET", "/.gitignore", &[], 404),
        ("GET", "/../Cargo.toml", &[], 404),
        ("POST", "/", &[], 405),
        ("GET", "/ws", &[], 400),
        ("GET", "/ws", &[("origin", "http://evil.example.com")], 403),
        ("GET", "/", &[("host", "evil.example.com")], 421),
        ("GET", "/healthz", &[("content-length", "2097153")], 413),
    ] {
        let response = dashboard.request(method, path, headers).await;
        assert_eq!(response.status, status, "{method} {path}");
        for name in HEADERS {
            assert!(response.header(name).is_some(), "{method} {path} lacks {name}");
        }
    }
    let policy = dashboard.get("/").await;
    let policy = policy.header("content-security-policy").unwrap();
    assert!(policy.starts_with("default-src 'none';") && !policy.contains("unsafe"), "{policy}");
    dashboard.stop().await;
}

#[tokio::test]
async fn only_the_servers_own_origin_and_allowed_ones_may_connect() {
    let args = ["--allowed-origin", "https://other.example.com", "--login", "optional"];
    let dashboard = Dashboard::start(&args).await;
    let foreign = dashboard.connect_with(&[("origin", "http://evil.example.com")]).await;
    match foreign {
        Err(tungstenite::Error::Http(response)) => assert_eq!(response.status(), 403),
        other => panic!("{other:?}"),
    }
    let own = format!("http://{}", dashboard.address);
    for origin in [&own, "https://other.example.com"] {
        let mut browser = dashboard.connect_with(&[("origin", origin)]).await.unwrap();
        assert_eq!(browser.next().await["type"], "snapshot");
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn an_unknown_host_name_gets_421_on_every_path() {
    let dashboard = Dashboard::start(&["--allowed-host", "dash.example.com"]).await;
    for path in [
        "/",
        "/ws",
        "/healthz",
        "/api/v1/hosts",
        "/api/v1/hosts/a/history",
        "/api/v1/hosts/a/runs",
        "/api/v1/export",
        "/api/v1/history",
    ] {
        let response = dashboard.request("GET", path, &[("host", "evil.example.com")]).await;
        assert_eq!(response.status, 421, "{path}");
        assert!(response.json()["error"].as_str().unwrap().contains("--allowed-host"));
    }
    for host in ["localhost:1", "[::1]", "dash.example.com"] {
        assert_eq!(
            dashboard.request("GET", "/healthz", &[("host", host)]).await.status,
            200,
            "{host}"
        );
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn a_browser_under_an_unknown_name_gets_a_page_with_the_name_as_text() {
    let dashboard = Dashboard::start(&[]).await;
    let response =
        dashboard.request("GET", "/", &[("host", "a&lt"), ("accept", "text/html,*/*")]).await;
    assert_eq!(response.status, 421);
    assert_eq!(response.header("content-type"), Some("text/html; charset=utf-8"));
    let page = String::from_utf8_lossy(&response.body);
    assert!(page.contains("from 127.0.0.1 asks for a&amp;lt,"), "{page}");
    dashboard.stop().await;
}

#[tokio::test]
async fn a_head_that_is_too_large_gets_431() {
    let dashboard = Dashboard::start(&[]).await;
    let long = "x".repeat(70_000);
    assert_eq!(dashboard.request("GET", "/", &[("cookie", &long[..30_000])]).await.status, 200);
    assert_eq!(dashboard.request("GET", "/", &[("a", &long)]).await.status, 431);
    let many: Vec<(&str, &str)> = std::iter::repeat_n(("a", "b"), 100).collect();
    assert_eq!(dashboard.request("GET", "/", &many).await.status, 431);
    dashboard.stop().await;
}

#[tokio::test]
async fn idle_connections_do_not_keep_others_out() {
    let dashboard = Dashboard::start(&[]).await;
    // Open more connections than are served at a time, each with half a request.
    let mut waiting = Vec::new();
    for _ in 0..300 {
        let mut stream = TcpStream::connect(dashboard.address).await.unwrap();
        stream.write_all(b"GET / HT").await.unwrap();
        waiting.push(stream);
    }
    assert_eq!(dashboard.get("/healthz").await.status, 200);
    let mut rest = Vec::new();
    assert_eq!(
        waiting[0].read_to_end(&mut rest).await.unwrap_or(0),
        0,
        "cut off without an answer"
    );
    dashboard.stop().await;
}

#[test]
fn serving_other_hosts_needs_allow_remote() {
    let error = settings(&["--listen", "0.0.0.0:8888"]).unwrap_err();
    assert!(error.to_string().contains("--allow-remote"), "{error}");
    assert!(settings(&["--listen", "[::]:8888"]).is_err());
    assert!(settings(&["--listen", "0.0.0.0:8888", "--allow-remote"]).is_ok());
    assert!(settings(&["--listen", "127.0.0.2:0"]).is_ok());
    assert!(settings(&["--listen", "[::1]:0"]).is_ok());
}

#[tokio::test]
async fn a_proxy_that_drops_websockets_or_the_port_is_named() {
    let dashboard = Dashboard::start(&[]).await;
    let without_port = [("host", "localhost"), ("origin", "http://localhost:8080")];
    let without_upgrade = [("sec-websocket-key", "dGhlIHNhbXBsZSBub25jZQ==")];
    let problem = "/api/v1/socket-problem?origin=http://localhost:8080";
    for (path, headers, status, words) in [
        ("/ws", &without_port[..], 403, "drops or changes the port"),
        ("/ws", &without_upgrade, 400, "does not pass WebSockets on"),
        (problem, &[("host", "localhost")], 200, "drops or changes the port"),
        (problem, &[], 200, "must pass Host on"),
        (problem, &[("host", "localhost:8080")], 200, "does not pass WebSockets on"),
    ] {
        let response = dashboard.request("GET", path, headers).await;
        assert!(
            response.status == status && response.text().contains(words),
            "{}",
            response.text()
        );
    }
    dashboard.stop().await;
}
