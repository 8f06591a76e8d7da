//! Tests how admins change accounts through the API, how users change their own password, and how
//! the first admin is added.

use super::*;

/// Returns the status and the body of the response to a request for `path` of the API.
async fn call(
    dashboard: &Dashboard,
    headers: &[(&str, &str)],
    (method, path): (&str, &str),
    body: Value,
) -> (u16, Value) {
    let path = format!("/api/v1/{path}");
    let response = dashboard.send(method, &path, headers, &body.to_string()).await;
    (response.status, response.json())
}

/// Every request with which an admin changes accounts, in an order in which all but the last
/// succeed.
fn edits() -> Vec<((&'static str, &'static str), Value)> {
    vec![
        (("POST", "people/users"), json!({"name": "zoe", "role": "admin", "password": PASSWORD})),
        (("POST", "people/links"), json!({"name": "hall", "until": "30d"})),
        (("POST", "people/tokens"), json!({"name": "job"})),
        (("POST", "people/changes/3/undo"), json!({})),
        (("PUT", "people/accounts/zoe/role"), json!({"role": "viewer"})),
        (("PUT", "people/accounts/zoe/password"), json!({"password": "another horse"})),
        (("DELETE", "people/accounts/zoe/sessions"), json!({})),
        (("DELETE", "people/accounts/zoe"), json!({})),
        (("DELETE", "people/accounts/vera/second-factor"), json!({})),
    ]
}

/// Checks that each of those requests gets `status`.
async fn assert_all_rejected(dashboard: &Dashboard, headers: &[(&str, &str)], status: u16) {
    for (route, body) in edits() {
        let (found, response) = call(dashboard, headers, route, body).await;
        assert_eq!(found, status, "{headers:?} {route:?}: {response}");
    }
}

#[tokio::test]
async fn only_an_admin_from_the_own_origin_changes_accounts_and_each_change_is_logged() {
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    let link = team.secret("lobby", AccountKind::Link, Role::Viewer, Some(now_ms() + 3_600_000));
    let link = dashboard.send("POST", SESSION, &[], &json!({"link": link}).to_string()).await;
    for cookie in
        [session_of(&link), sign_in(&dashboard, "vera").await, sign_in(&dashboard, "oscar").await]
    {
        let headers = [("cookie", cookie.as_str())];
        assert_all_rejected(&dashboard, &headers, 403).await;
        for path in ["/api/v1/people", "/api/v1/people/changes"] {
            assert_eq!(status(&dashboard, path, &headers).await, 403);
        }
    }
    assert_all_rejected(&dashboard, &[], 401).await;
    let cookie = sign_in(&dashboard, "ada").await;
    let ada = [("cookie", cookie.as_str())];
    assert_all_rejected(&dashboard, &[ada[0], ("origin", "http://other.example.com")], 403).await;

    let mut statuses = Vec::new();
    for (route, body) in edits() {
        statuses.push(call(&dashboard, &ada, route, body).await.0);
    }
    assert_eq!(
        statuses,
        [200, 200, 200, 200, 200, 200, 200, 200, 409],
        "vera does not use two-factor authentication"
    );
    let log = dashboard.request("GET", "/api/v1/people/changes", &ada).await.json();
    let log = log["changes"].as_array().unwrap();
    assert!(log.len() == 8 && log.iter().all(|change| change["by"] == "ada"), "{log:?}");
    assert_eq!(log[4]["summary"], "Removed the token job");
    let people = dashboard.request("GET", "/api/v1/people", &ada).await;
    assert_eq!(people.json()["accounts"][1]["made_by"], "ada", "{}", people.text());
    assert!(!people.text().contains("argon2"));
    dashboard.stop().await;
}

#[tokio::test]
async fn no_password_or_new_secret_travels_over_plain_http() {
    let team = Team::new();
    let token = format!("Bearer {}", team.secret("script", AccountKind::Token, Role::Admin, None));
    let dashboard = team.dashboard(&[]).await;
    let plain = [("authorization", token.as_str()), ("x-forwarded-for", "192.0.2.7")];
    for (route, body) in edits() {
        let has_secret = body.get("password").or(body.get("name")).is_some();
        let (found, response) = call(&dashboard, &plain, route, body).await;
        assert_eq!(found == 403, has_secret, "{route:?}: {response}");
    }
    let body = json!({"name": "zoe", "role": "king", "password": PASSWORD});
    let (found, response) = call(&dashboard, &plain[..1], ("POST", "people/users"), body).await;
    assert!(found == 400 && !response.to_string().contains("horse"), "{response}");
    dashboard.stop().await;
}

#[tokio::test]
async fn with_editing_locked_users_change_only_their_own_password_and_guesses_are_limited() {
    let team = Team::new();
    let dashboard = team.dashboard(&["--editing", "off"]).await;
    let cookies = [sign_in(&dashboard, "ada").await, sign_in(&dashboard, "ada").await];
    let [here, elsewhere] = cookies.each_ref().map(|cookie| [("cookie", cookie.as_str())]);
    assert_all_rejected(&dashboard, &here, 423).await;
    let change = async |old: &str| {
        let body = json!({"old_password": old, "password": "another horse"});
        call(&dashboard, &here, ("PUT", "account/password"), body).await
    };
    let (found, response) = change("a guess").await;
    assert_eq!((found, &response["field"]), (403, &json!(["old_password"])));
    assert_eq!(status(&dashboard, "/api/v1/hosts", &elsewhere).await, 200);
    assert_eq!(change(PASSWORD).await.0, 200);
    assert_eq!(status(&dashboard, "/api/v1/hosts", &here).await, 200);
    assert_eq!(status(&dashboard, "/api/v1/hosts", &elsewhere).await, 401);
    let mut guesses = 0;
    while change(PASSWORD).await.0 == 403 {
        guesses += 1;
        assert!(guesses < 30);
    }
    assert_eq!(change("another horse").await.0, 429);
    dashboard.stop().await;
}

#[tokio::test]
async fn without_users_a_stranger_is_no_admin_and_cannot_guess_the_code() {
    let team = Team::empty();
    let dashboard = team.dashboard(&[]).await;
    assert_all_rejected(&dashboard, &[], 403).await;
    assert_eq!(dashboard.get("/api/v1/first-admin").await.json()["state"], "possible");
    let guess = async || {
        let body = json!({"code": "0000-0000-0000-0000-0000", "name": "eve", "password": PASSWORD});
        call(&dashboard, &[], ("POST", "first-admin"), body).await.0
    };
    let mut statuses = Vec::new();
    for _ in 0..16 {
        statuses.push(guess().await);
    }
    assert_eq!(statuses, [&[403; 15][..], &[429]].concat());
    team.users().add_user("ada", Role::Admin, &HASHED, now_ms()).unwrap();
    assert_eq!(guess().await, 409);
    dashboard.stop().await;
}

#[tokio::test]
async fn a_personal_server_has_an_admin_only_on_its_own_host() {
    let team = Team::empty();
    let users = ["--users", team.path.to_str().unwrap()];
    let dashboard = Dashboard::start_personal(&users).await;
    assert_eq!(login(&dashboard, &[]).await["role"], "admin");
    assert_all_rejected(&dashboard, &PROXY, 401).await;
    // The first admin needs the code even here.
    assert_all_rejected(&dashboard, &[], 409).await;
    dashboard.stop().await;
    let dashboard = Dashboard::start_personal(&["--allowed-host", "dashboard.example.com"]).await;
    assert_eq!(login(&dashboard, &[]).await["role"], "operator", "a proxy may be in front");
    dashboard.stop().await;
}
