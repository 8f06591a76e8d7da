//! Tests the dashboard under a base path, behind nginx and Caddy with the configurations in
//! `deploy/`.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use crate::client::View;
use resources_core::test_support::{eventually, free_port, in_time};
use resources_service::test_support::installed;
use tempfile::TempDir;
use tokio::net::TcpStream;

use crate::dashboard::{Browser, Dashboard, HttpResponse};
use crate::relay;

const NAME: &str = "dashboard.example.com";

/// The credentials that both proxies accept: `anna`, `secret`.
const ANNA: (&str, &str) = ("authorization", "Basic YW5uYTpzZWNyZXQ=");

/// A quick hash of that password, of 16 rounds.
const ANNAS_HASH: &str = "$2b$04$oy3YB7F5O/dCFQ9KP1pu9O/k0PpFFrlci883AZ8D0VrBzxYMFkPra";

const NGINX: &str = include_str!("../../../deploy/nginx.conf");
const CADDY: &str = include_str!("../../../deploy/Caddyfile");

/// The read timeout of nginx in these tests: above the 5 s between heartbeats, also on a machine
/// that stalls, and far below the time that tests wait.
const SHORT_TIMEOUT: Duration = Duration::from_secs(15);

/// How many ports a proxy tries, as another program may take one first.
const ATTEMPTS: usize = 3;

/// A running proxy, killed when it is dropped.
struct Proxy {
    address: SocketAddr,
    child: Child,
    _dir: TempDir,
}

impl Drop for Proxy {
    fn drop(&mut self) {
        self.child.kill().expect("it can be ended");
        self.child.wait().expect("it can be waited for");
    }
}

impl Proxy {
    /// Starts `program` with the configuration that `configuration` returns for a port and a
    /// directory, and waits until it listens.
    async fn start(
        program: &Path,
        configuration: impl Fn(u16, &Path) -> String,
        arguments: &[&str],
    ) -> Self {
        for _ in 0..ATTEMPTS {
            let dir = tempfile::tempdir().unwrap();
            // Another program may take the port before the proxy does.
            let address = SocketAddr::from((Ipv4Addr::LOCALHOST, free_port()));
            let file = dir.path().join("configuration");
            std::fs::write(&file, configuration(address.port(), dir.path())).unwrap();
            let child = Command::new(program)
                .args(arguments)
                .arg(&file)
                .env("HOME", dir.path())
                .stdin(Stdio::null())
                .spawn()
                .unwrap();
            let mut proxy = Self { address, child, _dir: dir };
            eventually("the proxy listens, or ends", || {
                let ended = proxy.has_ended();
                async move { ended || TcpStream::connect(address).await.is_ok() }
            })
            .await;
            if !proxy.has_ended() {
                return proxy;
            }
        }
        panic!("{} ended at once, {ATTEMPTS} times", program.display());
    }

    fn has_ended(&mut self) -> bool {
        self.child.try_wait().unwrap().is_some()
    }

    async fn nginx(program: &Path, to: SocketAddr) -> Self {
        let configuration = |port: u16, dir: &Path| {
            let site = replaced(NGINX, "listen 443 ssl;", &format!("listen 127.0.0.1:{port};"));
            let site = without_lines(&site, "ssl_certificate");
            let users = dir.join("users");
            std::fs::write(&users, "anna:{PLAIN}secret\n").unwrap();
            let site = replaced(&site, "/etc/nginx/resources-users", users.to_str().unwrap());
            let site = replaced(&site, "127.0.0.1:8888", &to.to_string());
            let timeout = format!("proxy_read_timeout {}s;", SHORT_TIMEOUT.as_secs());
            let site = replaced(&site, "proxy_read_timeout 1m;", &timeout);
            let dirs = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
                .map(|name| format!("{name}_temp_path {}/{name};\n", dir.display()))
                .concat();
            format!(
                "daemon off;\nmaster_process off;\npid {}/pid;\nerror_log stderr;\nevents {{}}\n\
                 http {{\naccess_log off;\n{dirs}{site}}}\n",
                dir.display()
            )
        };
        Self::start(program, configuration, &["-e", "stderr", "-c"]).await
    }

    async fn caddy(program: &Path, to: SocketAddr) -> Self {
        let configuration = |port: u16, dir: &Path| {
            let users = dir.join("users");
            std::fs::write(&users, format!("anna {ANNAS_HASH}\n")).unwrap();
            let address = format!("http://{NAME}:{port} {{\n\tbind 127.0.0.1");
            let site = replaced(CADDY, &format!("{NAME} {{"), &address);
            let site = replaced(&site, "/etc/caddy/resources-users", users.to_str().unwrap());
            let site = replaced(&site, "127.0.0.1:8888", &to.to_string());
            format!("{{\n\tadmin off\n}}\n{site}")
        };
        let arguments = ["run", "--adapter", "caddyfile", "--config"];
        Self::start(program, configuration, &arguments).await
    }
}

/// `text` with `from`, which it must hold, replaced by `to`.
fn replaced(text: &str, from: &str, to: &str) -> String {
    assert!(text.contains(from), "{from} is not in {text}");
    text.replace(from, to)
}

/// `text` without the lines, of which there must be some, that begin with `word`.
fn without_lines(text: &str, word: &str) -> String {
    let is_other = |line: &&str| !line.trim_start().starts_with(word);
    let rest: String = text.split_inclusive('\n').filter(is_other).collect();
    assert!(rest.len() < text.len(), "no line of {text} begins with {word}");
    rest
}

/// A directory with the files of a dashboard.
fn dashboard_dir() -> TempDir {
    let dir = tempfile::tempdir().unwrap();
    std::fs::create_dir(dir.path().join("assets")).unwrap();
    std::fs::write(dir.path().join("index.html"), "<title>mine</title>").unwrap();
    std::fs::write(dir.path().join("assets/app.js"), "export {};\n").unwrap();
    dir
}

async fn under_monitor(dashboard_dir: &TempDir) -> Dashboard {
    let dir = dashboard_dir.path().to_str().unwrap();
    let args = ["--base-path", "/monitor", "--allowed-host", NAME, "--page-dir", dir];
    let user = ["--user-header", "X-Forwarded-User", "--login", "optional"];
    let broker = relay::echo().await;
    let relay = ["--relay", &broker, "--relay-installer-port", "1"];
    Dashboard::start(&[&args[..], &user, &relay].concat()).await
}

/// Requests a path by the public name.
async fn get(dashboard: &Dashboard, path: &str) -> HttpResponse {
    dashboard.request("GET", path, &[("host", NAME), ANNA]).await
}

async fn connect(dashboard: &Dashboard) -> Browser {
    let origin = format!("https://{NAME}");
    let headers = [("host", NAME), ("origin", &*origin), ANNA];
    dashboard.open("monitor/ws", View::default(), &headers).await.unwrap()
}

/// Checks everything that a browser needs, through the proxy if `dashboard` has the address of one.
async fn is_served(dashboard: &Dashboard) {
    for path in ["/monitor", "/monitor?a=b"] {
        let response = get(dashboard, path).await;
        assert!(matches!(response.status, 307 | 308), "{path}: {}", response.status);
        assert!(response.header("location").unwrap().contains("/monitor/"), "{path}");
    }
    for (path, kind) in [
        ("/monitor/", "text/html"),
        ("/monitor/assets/app.js", "text/javascript"),
        ("/monitor/api/v1/hosts", "application/json"),
        ("/monitor/healthz", "application/json"),
    ] {
        let response = get(dashboard, path).await;
        assert_eq!(response.status, 200, "{path}");
        assert!(response.header("content-type").unwrap().starts_with(kind), "{path}");
        assert!(response.header("content-security-policy").is_some(), "{path}");
    }
    assert_eq!(get(dashboard, "/monitor/nothing").await.status, 404);
    let mut browser = connect(dashboard).await;
    assert_eq!(browser.next().await["type"], "snapshot");
}

/// Checks that nothing is served without credentials, or with wrong ones.
async fn a_login_is_needed(dashboard: &Dashboard) {
    // `anna`, `guess`.
    let wrong = ("authorization", "Basic YW5uYTpndWVzcw==");
    for path in ["/monitor/", "/monitor/assets/app.js", "/monitor/api/v1/hosts", "/monitor/ws"] {
        for headers in [&[("host", NAME)][..], &[("host", NAME), wrong]] {
            let response = dashboard.request("GET", path, headers).await;
            assert_eq!(response.status, 401, "{path}");
            assert!(response.header("www-authenticate").unwrap().starts_with("Basic"), "{path}");
        }
    }
}

/// Checks that the proxy requires no credentials for the relay, but for the paths beside it.
async fn the_relay_is_open(dashboard: &Dashboard) {
    let mut socket = relay::open(dashboard, "/monitor/relay", &[("host", NAME)]).await.unwrap();
    assert!(relay::is_carried(&mut socket, b"\x16\x03").await);
    let response = dashboard.request("GET", "/monitor/relay?start", &[("host", NAME)]).await;
    assert!(response.text().contains("host add --via"), "{}", response.text());
    for path in ["/monitor/relay/../api/v1/hosts", "/monitor/relays"] {
        assert_eq!(dashboard.request("GET", path, &[("host", NAME)]).await.status, 401, "{path}");
    }
    // The proxy takes this for the relay's path, and the server must not take it for another.
    let path = "/monitor/api/v1/hosts/..%2f..%2f..%2frelay";
    assert_ne!(dashboard.request("GET", path, &[("host", NAME)]).await.status, 200);
}

/// Checks that pings need no credentials, and that large bodies reach the server.
async fn pings_and_large_bodies_arrive(dashboard: &Dashboard) {
    // The server refuses the token, or says that it does not know its jobs yet.
    let is_ping = |response: &HttpResponse| {
        ["no job has this URL", "is starting"].iter().any(|text| response.text().contains(text))
    };
    for path in ["/monitor/ping/0123456789", "/monitor/api/push/0123456789"] {
        let response = dashboard.request("GET", path, &[("host", NAME)]).await;
        assert!(is_ping(&response), "{path}: {}", response.text());
    }
    for path in ["/monitor/ping/../api/v1/hosts", "/monitor/api/v1/hosts/..%2f..%2f..%2fping/a"] {
        let response = dashboard.request("GET", path, &[("host", NAME)]).await;
        assert!(response.status == 401 || is_ping(&response), "{path}: {}", response.status);
    }
    let (path, large) = ("/monitor/api/v1/settings/rules/changes", " ".repeat(1_500_000));
    let response = dashboard.send("POST", path, &[("host", NAME), ANNA], &large).await;
    assert_eq!(response.status, 400, "{}", response.text());
}

/// Checks that a silence gets the name of the proxy's user, whatever the request claims.
async fn the_login_is_the_name(dashboard: &Dashboard) {
    let origin = format!("https://{NAME}");
    let headers = [("host", NAME), ("origin", &*origin), ANNA, ("x-forwarded-user", "Eve")];
    for headers in [&headers[..], &headers[..3]] {
        let body = r#"{"host":"web","for_ms":60000,"by":"Eve"}"#;
        let response = dashboard.send("POST", "/monitor/api/v1/silences", headers, body).await;
        // A proxy may send the body in chunks, so it is compared as text.
        let text = response.text();
        assert_eq!(response.status, 201, "{text}");
        assert!(text.contains(r#""by":"anna""#), "{text}");
    }
}

/// Checks that an idle WebSocket lasts for twice the proxy's timeout.
async fn a_quiet_socket_stays(dashboard: &Dashboard) {
    let mut browser = connect(dashboard).await;
    let begun = Instant::now();
    while begun.elapsed() < SHORT_TIMEOUT * 2 {
        let frame = in_time("a frame", browser.frame()).await;
        assert!(frame.is_some(), "cut off after {:?}", begun.elapsed());
    }
}

/// Checks that everything works through the proxy that `start` starts.
async fn passes_everything_on(start: impl AsyncFnOnce(SocketAddr) -> Proxy) {
    let dashboard_dir = dashboard_dir();
    let mut dashboard = under_monitor(&dashboard_dir).await;
    let proxy = start(dashboard.address).await;
    dashboard.address = proxy.address;
    is_served(&dashboard).await;
    a_login_is_needed(&dashboard).await;
    the_relay_is_open(&dashboard).await;
    pings_and_large_bodies_arrive(&dashboard).await;
    the_login_is_the_name(&dashboard).await;
    a_quiet_socket_stays(&dashboard).await;
    dashboard.stop().await;
}

#[tokio::test]
async fn everything_works_behind_nginx() {
    let Some(program) = installed("nginx") else { return };
    passes_everything_on(async |dashboard| Proxy::nginx(&program, dashboard).await).await;
}

#[tokio::test]
async fn everything_works_behind_caddy() {
    let Some(program) = installed("caddy") else { return };
    passes_everything_on(async |dashboard| Proxy::caddy(&program, dashboard).await).await;
}

#[tokio::test]
async fn only_health_checks_are_served_outside_the_base_path() {
    let dashboard_dir = dashboard_dir();
    let dashboard = under_monitor(&dashboard_dir).await;
    is_served(&dashboard).await;
    for path in ["/healthz", "/readyz", "/monitor/readyz"] {
        assert_eq!(dashboard.get(path).await.status, 200, "{path}");
    }
    let root = dashboard.get("/?a=b").await;
    assert_eq!((root.status, root.header("location")), (307, Some("/monitor/?a=b")));
    for path in ["/assets/app.js", "/api/v1/hosts", "/ws", "/monitors", "/index.html"] {
        let response = dashboard.get(path).await;
        assert_eq!(response.status, 404, "{path}");
        assert!(response.json()["error"].is_string(), "{path}");
    }
    assert_eq!(
        dashboard.request("GET", "/monitor/", &[("host", "evil.example.com")]).await.status,
        421
    );
    dashboard.stop().await;
}

#[test]
fn the_manual_links_these_configurations_and_names_their_files_of_users() {
    let dashboard_dir = include_str!("../../../docs/reverse-proxy.md");
    for (file, configuration, users) in [
        ("(../deploy/nginx.conf)", NGINX, "/etc/nginx/resources-users"),
        ("(../deploy/Caddyfile)", CADDY, "/etc/caddy/resources-users"),
    ] {
        assert!(dashboard_dir.contains(file), "docs/reverse-proxy.md lacks {file}");
        assert!(configuration.contains(users) && dashboard_dir.contains(users), "{users}");
    }
}
