//! Tests signing in: what each role may do, which requests are rejected, and what ends a session.

mod guests;
mod lost;
mod management;
mod second_factor;
mod sso;

use std::path::PathBuf;
use std::sync::LazyLock;

use crate::client::View;
use resources_accounts::{AccountKind, HashedPassword, Role, Secret, Users};
use resources_core::service::now_ms;
use resources_core::test_support::{eventually, in_time};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio_tungstenite::tungstenite::Message;

use crate::dashboard::{Browser, Dashboard, HttpResponse, analysis, sampled_ms};

const PASSWORD: &str = "correct horse";

const SESSION: &str = "/api/v1/session";

/// The code of a WebSocket that is closed because somebody has to sign in.
const SIGN_IN: u16 = 4401;

/// The password is hashed only once, as that takes time.
static HASHED: LazyLock<HashedPassword> =
    LazyLock::new(|| HashedPassword::new(PASSWORD).expect("a password"));

/// The headers of a reverse proxy on this host that serves HTTPS.
const PROXY: [(&str, &str); 2] = [("x-forwarded-proto", "https"), ("x-forwarded-for", "192.0.2.7")];

/// A users file, which tests change as `resources user` does.
struct Team {
    path: PathBuf,
    _dir: TempDir,
}

impl Team {
    /// One user for each role.
    fn new() -> Self {
        let team = Self::empty();
        for (name, role) in
            [("vera", Role::Viewer), ("oscar", Role::Operator), ("ada", Role::Admin)]
        {
            assert!(team.users().add_user(name, role, &HASHED, now_ms()).unwrap());
        }
        team
    }

    fn empty() -> Self {
        let dir = tempfile::tempdir().unwrap();
        Self { path: dir.path().join("users.sqlite"), _dir: dir }
    }

    fn users(&self) -> Users {
        Users::open(&self.path).unwrap()
    }

    async fn dashboard(&self, args: &[&str]) -> Dashboard {
        let users = ["--users", self.path.to_str().unwrap()];
        Dashboard::start(&[&users[..], args].concat()).await
    }

    fn secret(&self, name: &str, kind: AccountKind, role: Role, ends_ms: Option<u64>) -> String {
        let secret = Secret::random().unwrap();
        let added = self.users().add_secret(name, (kind, role), &secret, now_ms(), ends_ms);
        assert!(added.unwrap());
        secret.reveal().to_owned()
    }
}

async fn try_to_sign_in(
    dashboard: &Dashboard,
    name: &str,
    password: &str,
    headers: &[(&str, &str)],
) -> HttpResponse {
    let body = json!({"name": name, "password": password}).to_string();
    dashboard.send("POST", SESSION, headers, &body).await
}

/// The cookie of a session, as a browser sends it.
async fn sign_in(dashboard: &Dashboard, name: &str) -> String {
    session_of(&try_to_sign_in(dashboard, name, PASSWORD, &[]).await)
}

fn session_of(response: &HttpResponse) -> String {
    assert_eq!(response.status, 200, "{}", response.text());
    response.header("set-cookie").unwrap().split(';').next().unwrap().to_owned()
}

async fn status(dashboard: &Dashboard, path: &str, headers: &[(&str, &str)]) -> u16 {
    dashboard.request("GET", path, headers).await.status
}

async fn login(dashboard: &Dashboard, headers: &[(&str, &str)]) -> Value {
    dashboard.request("GET", SESSION, headers).await.json()
}

async fn connect(dashboard: &Dashboard, cookie: &str) -> Browser {
    dashboard.open("ws", View::default(), &[("cookie", cookie)]).await.unwrap()
}

/// Reads until the server closes the WebSocket, and returns the close code.
async fn close_code(browser: &mut Browser) -> Option<u16> {
    in_time("the WebSocket closes", async {
        loop {
            if let Message::Close(frame) = browser.frame().await? {
                return frame.map(|frame| frame.code.into());
            }
        }
    })
    .await
}

#[tokio::test]
async fn without_a_user_the_owner_need_not_sign_in() {
    let team = Team::empty();
    let dashboard = team.dashboard(&[]).await;
    assert_eq!(status(&dashboard, "/api/v1/hosts", &[]).await, 200);
    assert_eq!(dashboard.connect().await.next().await["type"], "snapshot");
    let off = json!({
        "state": "off", "can_sign_out": false, "can_sign_out_everywhere": false, "role": "operator",
        "lacks": ["broker"],
    });
    assert_eq!(login(&dashboard, &[]).await, off);
    dashboard.stop().await;
}

#[tokio::test]
async fn each_role_includes_the_lower_roles() {
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    let mut cookies = vec![String::new()];
    for name in ["vera", "oscar", "ada"] {
        cookies.push(sign_in(&dashboard, name).await);
    }
    let silence = json!({"host": "web", "for_ms": 60_000, "by": "Eve"}).to_string();
    for (number, cookie) in cookies.iter().enumerate() {
        let headers = [("cookie", cookie.as_str())];
        let found = [
            status(&dashboard, "/", &headers).await,
            status(&dashboard, "/healthz", &headers).await,
            status(&dashboard, "/api/v1/hosts", &headers).await,
            status(&dashboard, "/api/v1/silences", &headers).await,
            dashboard.send("POST", "/api/v1/silences", &headers, &silence).await.status,
        ];
        let expected = match number {
            0 => [200, 200, 401, 401, 401],
            1 => [200, 200, 200, 200, 403],
            _ => [200, 200, 200, 200, 201],
        };
        assert_eq!(found, expected, "{number}");
    }
    let vera = [("cookie", &*cookies[1])];
    let silences = async || dashboard.request("GET", "/api/v1/silences", &vera).await.json();
    let is_oscars = async || silences().await["silences"][0]["by"] == "oscar";
    eventually("the silence holds", is_oscars).await;
    dashboard.stop().await;
}

#[tokio::test]
async fn an_error_about_a_password_does_not_quote_it() {
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    for body in [
        r#"{"name":"ada","password":"hunter2","more":1}"#,
        r#"{"name":["hunter2"],"password":"hunter2"}"#,
        r#"{"name":"ada","password":"hunter2""#,
        r#""hunter2""#,
        "hunter2",
    ] {
        let response = dashboard.send("POST", SESSION, &[], body).await;
        assert_eq!(response.status, 400, "{body}");
        assert!(!response.text().contains("hunter2"), "{}", response.text());
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn the_session_cookie_is_restricted_to_this_dashboard() {
    let team = Team::new();
    let dashboard = team.dashboard(&["--base-path", "/monitor"]).await;
    let body = json!({"name": "ada", "password": PASSWORD}).to_string();
    let cookie = async |headers: &[(&str, &str)]| {
        let response = dashboard.send("POST", "/monitor/api/v1/session", headers, &body).await;
        response.header("set-cookie").unwrap().to_owned()
    };
    let local = cookie(&[]).await;
    for word in ["; Path=/monitor/;", "; HttpOnly", "; SameSite=Strict", "; Max-Age=259"] {
        assert!(local.contains(word), "{local} lacks {word}");
    }
    assert!(!local.contains("Secure"), "{local}");
    assert!(cookie(&PROXY).await.ends_with("; Secure"));
    let insecure = format!("http://{}", dashboard.address);
    for foreign in ["https://evil.example.com", &insecure] {
        let headers = [PROXY[0], PROXY[1], ("origin", foreign)];
        let response = dashboard.send("POST", "/monitor/api/v1/session", &headers, &body).await;
        assert_eq!(response.status, 403, "{foreign}");
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn dashboards_on_two_ports_of_a_host_do_not_sign_each_other_out() {
    let team = Team::new();
    let (first, second) = (team.dashboard(&[]).await, team.dashboard(&[]).await);
    // A browser sends the cookies of both to each.
    let cookies = [sign_in(&first, "vera").await, sign_in(&second, "ada").await].join("; ");
    for (dashboard, name) in [(&first, "vera"), (&second, "ada")] {
        assert_eq!(login(dashboard, &[("cookie", &cookies)]).await["name"], name);
    }
    first.stop().await;
    second.stop().await;
}

#[tokio::test]
async fn signing_out_ends_the_session_and_its_websockets() {
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    let (first, second) = (sign_in(&dashboard, "vera").await, sign_in(&dashboard, "vera").await);
    let third = sign_in(&dashboard, "vera").await;
    let mut browsers = Vec::new();
    for cookie in [&first, &second, &third] {
        let mut browser = connect(&dashboard, cookie).await;
        assert_eq!(browser.next().await["type"], "snapshot");
        browsers.push(browser);
    }
    assert_eq!(login(&dashboard, &[("cookie", &first)]).await["can_sign_out_everywhere"], true);
    let state =
        async |cookie: &str| login(&dashboard, &[("cookie", cookie)]).await["state"].clone();
    let out = dashboard.request("DELETE", SESSION, &[("cookie", &first)]).await;
    assert_eq!((out.status, out.header("set-cookie").unwrap().contains("Max-Age=0")), (204, true));
    assert_eq!(close_code(&mut browsers[0]).await, Some(SIGN_IN));
    assert_eq!([state(&first).await, state(&second).await], ["needed", "on"]);
    assert_eq!(dashboard.request("DELETE", SESSION, &[("cookie", &first)]).await.status, 401);

    let everywhere = format!("{SESSION}?everywhere=true");
    assert_eq!(dashboard.request("DELETE", &everywhere, &[("cookie", &second)]).await.status, 204);
    for browser in &mut browsers[1..] {
        assert_eq!(close_code(browser).await, Some(SIGN_IN));
    }
    assert_eq!(state(&third).await, "needed");
    dashboard.stop().await;
}

#[tokio::test]
async fn a_browser_with_a_link_signs_out_only_itself() {
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    let ends_ms = Some(now_ms() + 3_600_000);
    let secret = team.secret("lobby", AccountKind::Link, Role::Viewer, ends_ms);
    let body = json!({"link": secret}).to_string();
    let open = async || session_of(&dashboard.send("POST", SESSION, &[], &body).await);
    let (own, other) = (open().await, open().await);
    let mut own_browser = connect(&dashboard, &own).await;
    let mut other_browser = connect(&dashboard, &other).await;
    let sign_out = async |parameters: &str| {
        let path = format!("{SESSION}{parameters}");
        dashboard.request("DELETE", &path, &[("cookie", &*own)]).await.status
    };
    let state =
        async |cookie: &str| login(&dashboard, &[("cookie", cookie)]).await["state"].clone();
    assert_eq!(sign_out("?everywhere=true").await, 403);
    assert_eq!([state(&own).await, state(&other).await], ["on", "on"]);

    assert_eq!(sign_out("").await, 204);
    assert_eq!(close_code(&mut own_browser).await, Some(SIGN_IN));
    assert_eq!([state(&own).await, state(&other).await], ["needed", "on"]);
    dashboard.publish(&analysis("a", 1, 1.0)).await;
    other_browser.until("a", sampled_ms(1)).await;
    let again = open().await;
    assert_eq!(state(&again).await, "on", "the link still works");
    dashboard.stop().await;
}

#[tokio::test]
async fn a_link_sees_that_notifications_fail_and_only_an_admin_sees_why() {
    use crate::alerts::alerting::{CAUSE, fail_target};
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    let secret = team.secret("lobby", AccountKind::Link, Role::Viewer, Some(now_ms() + 3_600_000));
    let body = json!({"link": secret}).to_string();
    let link = session_of(&dashboard.send("POST", SESSION, &[], &body).await);
    let cookies = [
        (link, false),
        (sign_in(&dashboard, "vera").await, false),
        (sign_in(&dashboard, "ada").await, true),
    ];
    let mut early = Vec::new();
    for (cookie, _) in &cookies {
        early.push(connect(&dashboard, cookie).await);
    }
    fail_target(&dashboard.bus, 15_000).await;
    for ((cookie, sees_cause), early) in cookies.into_iter().zip(early) {
        for mut browser in [early, connect(&dashboard, &cookie).await] {
            browser.until_alerts(|all| all.total == 1 && all.alerting.targets.len() == 1).await;
            let shown = json!(browser.view.alerts()).to_string();
            assert_eq!(shown.matches(CAUSE).count(), if sees_cause { 3 } else { 0 }, "{shown}");
        }
        for path in ["/api/v1/alerting", "/api/v1/alerts"] {
            let response = dashboard.request("GET", path, &[("cookie", &*cookie)]).await;
            assert!(response.text().contains("failing_since_ms"), "{path}");
            assert_eq!(response.text().contains(CAUSE), sees_cause, "{path}");
        }
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn changes_from_the_command_line_take_effect_at_once() {
    let team = Team::empty();
    let dashboard = team.dashboard(&[]).await;
    let mut anonymous = dashboard.connect().await;
    assert_eq!(anonymous.next().await["type"], "snapshot");
    team.users().add_user("ada", Role::Admin, &HASHED, now_ms()).unwrap();
    assert_eq!(close_code(&mut anonymous).await, Some(SIGN_IN), "everybody has to sign in now");
    assert_eq!(status(&dashboard, "/api/v1/hosts", &[]).await, 401);

    team.users().add_user("vera", Role::Viewer, &HASHED, now_ms()).unwrap();
    let cookie = sign_in(&dashboard, "vera").await;
    let mut browser = connect(&dashboard, &cookie).await;
    assert_eq!(browser.next().await["type"], "snapshot");
    team.users().set_role("vera", Role::Operator).unwrap();
    assert_eq!(close_code(&mut browser).await, Some(SIGN_IN), "the page asks for the new role");
    assert_eq!(login(&dashboard, &[("cookie", &cookie)]).await["role"], "operator");

    let mut browser = connect(&dashboard, &cookie).await;
    assert_eq!(browser.next().await["type"], "snapshot");
    team.users().remove("vera", false).unwrap();
    assert_eq!(close_code(&mut browser).await, Some(SIGN_IN));
    assert_eq!(status(&dashboard, "/api/v1/hosts", &[("cookie", &cookie)]).await, 401);

    team.users().remove("ada", true).unwrap();
    assert_eq!(status(&dashboard, "/api/v1/hosts", &[]).await, 200);
    dashboard.stop().await;
}

#[tokio::test]
async fn a_websocket_without_a_login_is_closed_without_any_data() {
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    let mut browser = dashboard.connect().await;
    let first = browser.frame().await.unwrap();
    assert!(matches!(first, Message::Close(Some(frame)) if u16::from(frame.code) == SIGN_IN));
    dashboard.stop().await;
}

#[tokio::test]
async fn a_long_message_without_a_login_is_not_read() {
    // The message is larger than the kernel's buffers, and smaller than a WebSocket's default
    // limit.
    const BYTES: usize = 15 * 1024 * 1024;
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    let mut browser = dashboard.connect().await;
    assert!(browser.try_send(Message::text("x".repeat(BYTES))).await.is_err());
    dashboard.stop().await;
}

#[tokio::test]
async fn a_link_shows_the_dashboard_until_it_expires() {
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    // The link lasts long enough to store it and its session on a disk that stalls.
    let ends_ms = now_ms() + 20_000;
    let secret = team.secret("lobby", AccountKind::Link, Role::Viewer, Some(ends_ms));
    let body = json!({"link": secret}).to_string();
    let cookie = session_of(&dashboard.send("POST", SESSION, &[], &body).await);
    let headers = [("cookie", &*cookie)];
    let lobby = json!({
        "state": "on", "can_sign_out": true, "can_sign_out_everywhere": false, "name": "lobby",
        "role": "viewer", "ends_ms": ends_ms, "lacks": ["broker"],
    });
    assert_eq!(login(&dashboard, &headers).await, lobby);
    let silence = r#"{"host":"web","for_ms":60000}"#;
    assert_eq!(dashboard.send("POST", "/api/v1/silences", &headers, silence).await.status, 403);
    let mut browser = connect(&dashboard, &cookie).await;
    assert_eq!(close_code(&mut browser).await, Some(SIGN_IN));
    assert!(now_ms() >= ends_ms);
    assert_eq!(status(&dashboard, "/api/v1/hosts", &headers).await, 401);
    assert_eq!(dashboard.send("POST", SESSION, &[], &body).await.status, 401);
    dashboard.stop().await;
}

#[tokio::test]
async fn a_program_sends_its_token() {
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    let ends_ms = now_ms() + 2_000;
    let operator = team.secret("script", AccountKind::Token, Role::Operator, None);
    let short = team.secret("short", AccountKind::Token, Role::Viewer, Some(ends_ms));
    let bearer = |token: &str| format!("Bearer {token}");
    let (operator, short) = (bearer(&operator), bearer(&short));
    let silence = r#"{"host":"web","for_ms":60000}"#;
    let headers = [("authorization", &*operator)];
    let response = dashboard.send("POST", "/api/v1/silences", &headers, silence).await;
    assert_eq!((response.status, &response.json()["by"]), (201, &json!("script")));
    let hosts =
        async |token: &str| status(&dashboard, "/api/v1/hosts", &[("authorization", token)]).await;
    assert_eq!(hosts("Bearer guess").await, 401);
    eventually("the token ends", async || hosts(&short).await == 401).await;
    assert!(now_ms() >= ends_ms);
    team.users().remove("script", false).unwrap();
    assert_eq!(hosts(&operator).await, 401);
    let refused = dashboard.request("GET", "/api/v1/hosts", &[]).await;
    assert_eq!(refused.header("www-authenticate"), Some("Bearer"));
    dashboard.stop().await;
}

#[tokio::test]
async fn metrics_need_a_token() {
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    let token = team.secret("prometheus", AccountKind::Token, Role::Viewer, None);
    let token = format!("Bearer {token}");
    // This is how a proxy on this host forwards a stranger's request.
    assert_eq!(status(&dashboard, "/metrics", &[]).await, 401);
    assert_eq!(status(&dashboard, "/metrics", &[("authorization", &token)]).await, 200);
    dashboard.stop().await;
}

#[tokio::test]
async fn guesses_are_limited_but_keep_nobody_out_elsewhere() {
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    let unknown = try_to_sign_in(&dashboard, "nobody", "wrong horse", &[]).await;
    let wrong = try_to_sign_in(&dashboard, "ada", "wrong horse", &[]).await;
    assert_eq!((unknown.status, wrong.status), (401, 401));
    assert_eq!(unknown.text(), wrong.text(), "the answer does not say whether the name exists");
    let mut count = 1;
    let refused = loop {
        let response = try_to_sign_in(&dashboard, "ada", "wrong horse", &[]).await;
        if response.status != 401 {
            break response;
        }
        count += 1;
    };
    // The limit allows its burst, and one more attempt for each 30 s that this takes.
    assert!((15..20).contains(&count), "{count}");
    assert_eq!(refused.status, 429);
    assert!((1..=30).contains(&refused.header("retry-after").unwrap().parse::<u64>().unwrap()));
    assert_eq!(try_to_sign_in(&dashboard, "ada", PASSWORD, &[]).await.status, 429);
    assert_eq!(try_to_sign_in(&dashboard, "ada", PASSWORD, &PROXY).await.status, 200);
    dashboard.stop().await;
}

#[tokio::test]
async fn no_password_or_session_is_taken_over_plain_http_from_another_host() {
    let team = Team::new();
    let allowed =
        ["--allowed-origin=http://dashboard.example.com", "--allowed-host=dashboard.example.com"];
    let dashboard = team.dashboard(&allowed).await;
    let cookie = sign_in(&dashboard, "ada").await;
    let token = team.secret("script", AccountKind::Token, Role::Viewer, None);
    let token = format!("Bearer {token}");
    let from = ("x-forwarded-for", "192.0.2.7");
    assert_eq!(try_to_sign_in(&dashboard, "ada", PASSWORD, &[from]).await.status, 403);
    assert_eq!(login(&dashboard, &[from]).await["state"], "needs_https");
    let direct = login(&dashboard, &[("host", "dashboard.example.com")]).await;
    let remedy = direct["https_remedy"]["text"].as_str().unwrap();
    assert!(remedy.contains("request from 127.0.0.1 used plain HTTP"), "{remedy}");
    assert!(remedy.contains("--tls-certificate"), "{remedy}");
    let page = ("origin", "http://dashboard.example.com");
    let refused = try_to_sign_in(&dashboard, "ada", PASSWORD, &[page]).await;
    assert!(refused.status == 403 && refused.text().contains("https"), "{}", refused.text());
    for (credential, plain) in [(("cookie", &*cookie), 403), (("authorization", &*token), 200)] {
        assert_eq!(status(&dashboard, "/api/v1/hosts", &[credential, from]).await, plain);
        assert_eq!(status(&dashboard, "/api/v1/hosts", &[credential]).await, 200);
        let https = [credential, PROXY[0], PROXY[1]];
        assert_eq!(status(&dashboard, "/api/v1/hosts", &https).await, 200);
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn a_user_whom_a_proxy_names_has_their_own_role_or_is_a_viewer() {
    let team = Team::new();
    let dashboard = team.dashboard(&["--user-header", "X-Forwarded-User"]).await;
    let silence = r#"{"host":"web","for_ms":60000}"#;
    for (name, silenced) in
        [("vera", 403), ("VERA", 403), ("oscar", 201), ("Grace", 403), ("", 401)]
    {
        let headers = [("x-forwarded-user", name)];
        let response = dashboard.send("POST", "/api/v1/silences", &headers, silence).await;
        assert_eq!(response.status, silenced, "{name}: {}", response.text());
        let looks = if name.is_empty() { 401 } else { 200 };
        assert_eq!(status(&dashboard, "/api/v1/hosts", &headers).await, looks, "{name}");
    }
    let role = async |name| login(&dashboard, &[("x-forwarded-user", name)]).await["role"].clone();
    assert_eq!([role("ada").await, role("Ada").await], ["admin", "viewer"]);
    dashboard.stop().await;
}

#[tokio::test]
async fn without_the_file_nobody_is_let_in() {
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    let away = team.path.with_extension("away");
    std::fs::rename(&team.path, &away).unwrap();
    assert_eq!(status(&dashboard, "/api/v1/hosts", &[]).await, 503);
    assert_eq!(status(&dashboard, "/healthz", &[]).await, 200);
    for _ in 0..15 {
        assert_eq!(try_to_sign_in(&dashboard, "ada", PASSWORD, &[]).await.status, 503);
    }
    std::fs::rename(&away, &team.path).unwrap();
    let response = try_to_sign_in(&dashboard, "ada", PASSWORD, &[]).await;
    assert_eq!(response.status, 200, "passwords that were not checked do not count");
    dashboard.stop().await;
}

#[cfg(unix)]
#[tokio::test]
async fn the_local_socket_lets_its_owner_read_and_opens_nothing_else() {
    use std::os::unix::fs::PermissionsExt as _;

    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::UnixStream;

    let team = Team::new();
    let socket = team.path.with_file_name("api");
    // Leave a stale socket, as a killed server does.
    drop(std::os::unix::net::UnixDatagram::bind(&socket).unwrap());
    let dashboard = team.dashboard(&["--local-socket", socket.to_str().unwrap()]).await;
    eventually("it listens", async || UnixStream::connect(&socket).await.is_ok()).await;
    for (request, expected) in [("GET /api/v1/hosts", 200), ("DELETE /api/v1/silences/a", 403)] {
        let mut stream = UnixStream::connect(&socket).await.unwrap();
        let head = format!("{request} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n");
        stream.write_all(head.as_bytes()).await.unwrap();
        let mut response = Vec::new();
        in_time("an answer", stream.read_to_end(&mut response)).await.unwrap();
        assert_eq!(HttpResponse::read(&response).status, expected, "{request}");
    }
    assert_eq!(socket.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    for headers in [&[][..], &PROXY] {
        assert_eq!(status(&dashboard, "/api/v1/hosts", headers).await, 401);
    }
}
