//! Tests what the visitors of a server without users get.

use super::*;

const SILENCE: &str = r#"{"host":"web","for_ms":60000,"by":"Eve"}"#;

/// The statuses of a read and of a change.
async fn tries(dashboard: &Dashboard, headers: &[(&str, &str)]) -> [u16; 2] {
    let change = dashboard.send("POST", "/api/v1/silences", headers, SILENCE).await;
    [status(dashboard, "/metrics", headers).await, change.status]
}

#[tokio::test]
async fn a_remote_visitor_gets_only_the_routes_that_need_no_role() {
    let dashboard = Dashboard::start_personal(&[]).await;
    assert_eq!(tries(&dashboard, &[]).await, [200, 201]);
    let openapi = include_str!("../../../../docs/reference/openapi.json");
    let openapi: Value = serde_json::from_str(openapi).unwrap();
    let mut refused = 0;
    for (path, methods) in openapi["paths"].as_object().unwrap() {
        for (method, operation) in methods.as_object().unwrap() {
            if operation["x-role"].is_string() && path != "/ws" {
                let (method, path) = (method.to_uppercase(), path.replace(['{', '}'], ""));
                let response = dashboard.request(&method, &path, &PROXY).await;
                assert_eq!(response.status, 401, "{method} {path}");
                refused += 1;
            }
        }
    }
    assert!(refused > 50, "{refused}");
    let mut browser = dashboard.connect_with(&PROXY).await.unwrap();
    let first = browser.frame().await;
    assert!(matches!(&first, Some(Message::Close(Some(it))) if u16::from(it.code) == SIGN_IN));
    assert_eq!(login(&dashboard, &PROXY).await["state"], "no_users");
    for path in ["/", "/healthz", "/readyz", "/api/v1/first-admin"] {
        assert_eq!(status(&dashboard, path, &PROXY).await, 200, "{path}");
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn the_settings_decide_who_may_look_and_who_may_change() {
    let team = Team::empty();
    // A missing users file would count as lost on a server for other hosts.
    drop(team.users());
    let compose = ["--published-on", "127.0.0.1", "--allowed-host", "localhost,resources-web"];
    let named = [("x-user", "ada"), PROXY[0]];
    for (args, headers, expected) in [
        (&["--allowed-host", "example.com"][..], &[][..], [200, 201]),
        (&["--allowed-host", "example.com"], &[("host", "example.com")], [401, 401]),
        (&["--login", "optional"], &PROXY, [200, 201]),
        (&compose, &[], [200, 403]),
        (&compose, &[("host", "resources-web:8888")], [200, 403]),
        (&compose, &PROXY, [401, 401]),
        (&["--published-on", "0.0.0.0"], &[], [401, 401]),
        (&["--user-header", "X-User"], &named, [200, 403]),
        (&["--user-header", "X-User"], &PROXY, [401, 401]),
    ] {
        let dashboard = team.dashboard(args).await;
        assert_eq!(tries(&dashboard, headers).await, expected, "{args:?} {headers:?}");
        dashboard.stop().await;
    }
}

#[tokio::test]
async fn a_local_visitor_of_a_container_is_told_that_a_change_needs_the_first_admin() {
    let dashboard = Dashboard::start(&["--published-on", "127.0.0.1"]).await;
    assert_eq!(dashboard.connect().await.next().await["type"], "snapshot");
    let refused = dashboard.send("POST", "/api/v1/silences", &[], SILENCE).await;
    assert_eq!(refused.json()["code"], "needs_first_admin");
    dashboard.stop().await;
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn another_account_on_this_host_gets_nothing() {
    use std::os::unix::process::CommandExt as _;

    if !rustix::process::geteuid().is_root() {
        return eprintln!("skipped: only root can connect as another account");
    }
    let dashboard = Dashboard::start_personal(&[]).await;
    let url = format!("http://{}/api/v1/hosts", dashboard.address);
    for (account, expected) in [(0, "200"), (65534, "401")] {
        let mut curl = std::process::Command::new("curl");
        curl.args(["-qs", "--noproxy", "*", "-o", "/dev/null", "-w", "%{http_code}", &url]);
        let output = tokio::task::spawn_blocking(move || curl.uid(account).output());
        assert_eq!(String::from_utf8(output.await.unwrap().unwrap().stdout).unwrap(), expected);
    }
    dashboard.stop().await;
}
