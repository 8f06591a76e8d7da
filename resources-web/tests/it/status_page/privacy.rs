//! Tests, on all routes and both listeners, that an anonymous visitor gets the status page and
//! nothing else.

use std::collections::BTreeMap;

use resources_accounts::{AccountKind, HashedPassword, Role, Secret, Users};
use resources_core::service::now_ms;
use resources_core::test_support::eventually;
use serde_json::{Value, json};

use super::{StatusPageFile, check, publish, sample, until};
use crate::dashboard::{Dashboard, HttpResponse, send_to};

/// A word that is in every text that visitors must not see.
const MARKER: &str = "zzsecret";

const FILE: &str = "frame_sites = ['https://acme.example']
[[show]]\ncheck = 'zzsecret-check'\nname = 'Shop'
[[show]]\nhost = 'zzsecret-host'\nname = 'Data'
[[show]]\nhost = 'zzsecret-absent'\nname = 'Mail'";

/// Method and path of every route. Another test keeps the reference equal to the table of routes.
fn routes() -> Vec<(String, String)> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/reference/openapi.json");
    let openapi: Value = serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap();
    let mut routes = Vec::new();
    for (path, methods) in openapi["paths"].as_object().unwrap() {
        let path = path.replace("{host}", "zzsecret-host").replace("{check}", "zzsecret-check");
        let path = path.replace("{entry}", "shop").replace(['{', '}'], "");
        let methods = methods.as_object().unwrap().keys();
        routes.extend(methods.map(|method| (method.to_uppercase(), path.clone())));
    }
    let has_page = routes.iter().any(|(_, path)| path == "/status/");
    assert!(has_page, "the reference is outdated; run `make reference`");
    for period in ["24h", "7d", "365d"] {
        routes.push(("GET".into(), format!("/status/?period={period}")));
    }
    for entry in ["data", "mail"] {
        for badge in ["state", "uptime"] {
            routes.push(("GET".into(), format!("/status/badges/{entry}/{badge}.svg")));
        }
    }
    routes
}

/// Gives the hub an outage, maintenance and an ordinary silence, with the marker in all their
/// texts.
async fn fill(dashboard: &Dashboard, login: &[(&str, &str)]) {
    super::pass_once(dashboard, "zzsecret-host", "zzsecret-check").await;
    let mut failed = check("zzsecret-check", "failed", now_ms() - 60_000);
    failed["text"] = "zzsecret-cause".into();
    failed["facts"] = json!({"target": "https://zzsecret-target.example"});
    let mut sample = sample("zzsecret-host", 1, &failed);
    sample["system"] = json!({});
    sample["labels"] = json!({"zzsecret": "zzsecret-label"});
    publish(dashboard, &sample).await;
    for mut silence in [
        json!({"host": "zzsecret-host", "maintenance": true, "notice": "A new disk."}),
        json!({"host": "resources.checks", "maintenance": true, "from_ms": now_ms() + 7_200_000}),
        json!({"host": "resources.checks", "resource": "check:zzsecret-check"}),
        json!({"host": "zzsecret-other", "maintenance": true, "notice": "zzsecret-notice"}),
    ] {
        silence["for_ms"] = 3_600_000.into();
        (silence["by"], silence["reason"]) = ("zzsecret-author".into(), "zzsecret-reason".into());
        let response =
            dashboard.send("POST", "/api/v1/silences", login, &silence.to_string()).await;
        assert_eq!(response.status, 201, "{}", response.text());
    }
    let is_whole = |page: &Value| {
        page["state"] == "down"
            && page["incidents"][0].is_object()
            && page["maintenance"][1].is_object()
    };
    let page = until(dashboard.address, "the page has all of it", is_whole).await;
    let states: Vec<&Value> = (0..3).map(|index| &page["entries"][index]["state"]).collect();
    assert_eq!(states, ["down", "maintenance", "unknown"]);
    assert_eq!(page["maintenance"][0]["notice"], "A new disk.");
    // The markers have arrived, so their absence elsewhere means something.
    let mut known = String::new();
    for path in ["hosts/zzsecret-host", "checks", "silences"] {
        known += dashboard.request("GET", &format!("/api/v1/{path}"), login).await.text();
    }
    for kind in ["host", "check", "cause", "target", "label", "reason", "notice"] {
        assert!(known.contains(&format!("{MARKER}-{kind}")), "{kind}: {known}");
    }
}

fn assert_is_harmless(response: &HttpResponse, is_status_page: bool, route: &str) {
    let all =
        format!("{}{}", response.head, String::from_utf8_lossy(&response.body)).to_lowercase();
    assert!(!all.contains(MARKER), "{route}: {all}");
    let policy = response.header("content-security-policy").unwrap();
    let sharing =
        (response.header("x-frame-options"), response.header("access-control-allow-origin"));
    if is_status_page && response.status == 200 {
        assert!(policy.ends_with("frame-ancestors https://acme.example:443"), "{route}: {policy}");
        assert_eq!(sharing, (None, Some("*")), "{route}");
    } else {
        assert!(policy.ends_with("frame-ancestors 'none'"), "{route}: {policy}");
        assert_eq!(sharing, (Some("DENY"), None), "{route}");
    }
    assert!(!is_status_page || response.header("set-cookie").is_none(), "{route}");
}

/// Ping URLs respond with 503 until the server has read which jobs there are.
async fn until_jobs_are_known(dashboard: &Dashboard) {
    eventually("jobs are known", async || dashboard.get("/ping/none").await.status == 404).await;
}

/// The status of each route of the dashboard outside `/status`.
async fn visit_all(dashboard: &Dashboard) -> BTreeMap<String, u16> {
    until_jobs_are_known(dashboard).await;
    let mut others = BTreeMap::new();
    for (method, path) in routes() {
        let route = format!("{method} {path}");
        let response = dashboard.request(&method, &path, &[]).await;
        let is_status_page = path.starts_with("/status");
        assert_is_harmless(&response, is_status_page, &route);
        if !is_status_page {
            others.insert(route, response.status);
        } else if dashboard.status_address.is_some() {
            assert_eq!(response.status, if path == "/status" { 307 } else { 200 }, "{route}");
        }
    }
    others
}

async fn visit_all_of_own_listener(dashboard: &Dashboard, headers: &[(&str, &str)]) {
    until_jobs_are_known(dashboard).await;
    let address = dashboard.status_address.unwrap();
    for (method, path) in routes() {
        for path in [format!("/status/..{path}"), format!("/status/%2e%2e{path}"), path] {
            let route = format!("{method} {path}");
            let response = send_to(address, &method, &path, headers, "").await;
            let expected = match &*path {
                "/status" => 307,
                path if path.contains("..") || path.contains("%2e") => 404,
                path if path == "/" || path.starts_with("/status/") => 200,
                _ => 404,
            };
            assert_eq!(response.status, expected, "{route}");
            assert_is_harmless(&response, expected != 404, &route);
        }
    }
}

#[tokio::test]
async fn no_route_shows_a_visitor_what_was_not_chosen() {
    let file = StatusPageFile::new(FILE);
    let path = file.dir.path().join("users.sqlite");
    let (users, token) = (Users::open(&path).unwrap(), Secret::random().unwrap());
    let password = HashedPassword::new("correct horse").unwrap();
    users.add_user("zzsecret-user", Role::Admin, &password, now_ms()).unwrap();
    let kind = (AccountKind::Token, Role::Operator);
    users.add_secret("zzsecret-token", kind, &token, now_ms(), None).unwrap();
    let bearer = format!("Bearer {}", token.reveal());
    let login = [("authorization", bearer.as_str())];
    let args = ["--users", path.to_str().unwrap()];
    let (dashboard, without) = (file.dashboard(&args).await, Dashboard::start(&args).await);
    fill(&dashboard, &login).await;

    let others = visit_all(&dashboard).await;
    assert_eq!(others, visit_all(&without).await);
    assert_eq!(others["GET /api/v1/hosts"], 401);
    visit_all_of_own_listener(&dashboard, &[("host", "status.example.com")]).await;
    visit_all_of_own_listener(&dashboard, &login).await;
    // The status page ignores credentials, so wrong ones do not count as a sign-in attempt.
    let wrong = [("authorization", "Bearer wrong"), ("origin", "https://other.example")];
    assert_eq!(dashboard.request("GET", "/status/", &wrong).await.status, 200);
    dashboard.stop().await;
    without.stop().await;
}

#[tokio::test]
async fn a_server_without_users_shows_no_more_on_the_listener_of_the_page() {
    let file = StatusPageFile::new(FILE);
    let dashboard = file.dashboard(&[]).await;
    fill(&dashboard, &[]).await;
    visit_all_of_own_listener(&dashboard, &[]).await;
    for (method, path) in routes() {
        let response = dashboard.request(&method, &path, &[("host", "status.example.com")]).await;
        // A ping URL works under any name, and needs a token.
        let is_ping = path.starts_with("/ping/") || path.starts_with("/api/push/");
        assert_eq!(response.status, if is_ping { 404 } else { 421 }, "{method} {path}");
    }
    assert_eq!(dashboard.get("/status/../api/v1/hosts").await.status, 404);
    dashboard.stop().await;
}
