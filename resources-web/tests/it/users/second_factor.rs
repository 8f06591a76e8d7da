//! Tests two-factor authentication for users with a password.

use ring::hmac;

use super::*;

const ROUTE: &str = "/api/v1/second-factor";

/// The base 32 of twenty zeros.
const KEY: &str = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/// The code of [`KEY`], `ahead` steps after now.
fn code(ahead: u64) -> String {
    let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &[0; 20]);
    let tag = hmac::sign(&key, &(now_ms() / 30_000 + ahead).to_be_bytes());
    let tag = tag.as_ref();
    let bytes = tag[usize::from(tag[19] & 0xf)..][..4].try_into().unwrap();
    format!("{:06}", (u32::from_be_bytes(bytes) & 0x7fff_ffff) % 1_000_000)
}

async fn post(dashboard: &Dashboard, below: &str, cookie: &str, body: Value) -> HttpResponse {
    let path = format!("{ROUTE}{below}");
    dashboard.send("POST", &path, &[("cookie", cookie)], &body.to_string()).await
}

/// Turns vera's second factor on, and returns her recovery codes.
async fn turn_on(dashboard: &Dashboard, cookie: &str, code: &str) -> Vec<String> {
    let body = json!({"password": PASSWORD, "key": KEY, "code": code});
    let response = post(dashboard, "", cookie, body).await;
    assert_eq!(response.status, 200, "{}", response.text());
    serde_json::from_value(response.json()["recovery_codes"].clone()).unwrap()
}

/// The status of vera's sign-in from the address that ends with `client`.
async fn with_code(dashboard: &Dashboard, password: &str, code: &str, client: u8) -> u16 {
    let body = json!({"name": "vera", "password": password, "code": code}).to_string();
    let client = format!("192.0.2.{client}");
    let headers = [PROXY[0], ("x-forwarded-for", client.as_str())];
    let response = dashboard.send("POST", SESSION, &headers, &body).await;
    assert_eq!(response.header("set-cookie").is_some(), response.status == 200);
    response.status
}

#[tokio::test]
async fn turning_2fa_on_needs_the_password_and_a_correct_code() {
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    let cookie = sign_in(&dashboard, "vera").await;
    for (password, code, field) in
        [("wrong horse", code(0), "password"), (PASSWORD, code(9), "code")]
    {
        let body = json!({"password": password, "key": KEY, "code": code});
        assert_eq!(post(&dashboard, "", &cookie, body).await.json()["field"], json!([field]));
    }
    let other = sign_in(&dashboard, "vera").await;
    turn_on(&dashboard, &cookie, &code(0)).await;
    assert_eq!(status(&dashboard, ROUTE, &[("cookie", &other)]).await, 401);
    let again = json!({"password": PASSWORD, "key": KEY, "code": code(0)});
    assert_eq!(post(&dashboard, "", &cookie, again).await.status, 409);

    let wrong = post(&dashboard, "/removal", &cookie, json!({"password": "wrong horse"})).await;
    assert_eq!(wrong.status, 403);
    let without = try_to_sign_in(&dashboard, "vera", PASSWORD, &[]).await;
    assert_eq!((without.status, without.header("set-cookie")), (428, None));
    let right = post(&dashboard, "/removal", &cookie, json!({"password": PASSWORD})).await;
    assert_eq!(right.status, 204);
    sign_in(&dashboard, "vera").await;
    dashboard.stop().await;
}

#[tokio::test]
async fn each_code_signs_in_once_and_a_reset_removes_them() {
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    let (cookie, first, next) = (sign_in(&dashboard, "vera").await, code(0), code(1));
    let recovery = turn_on(&dashboard, &cookie, &first).await;
    assert_eq!(with_code(&dashboard, PASSWORD, &first, 1).await, 401);
    for code in [&next, &recovery[0]] {
        assert_eq!(with_code(&dashboard, "wrong horse", code, 1).await, 401);
        assert_eq!(with_code(&dashboard, PASSWORD, code, 1).await, 200);
        assert_eq!(with_code(&dashboard, PASSWORD, code, 1).await, 401);
    }
    let shown = dashboard.request("GET", ROUTE, &[("cookie", &cookie)]).await.json();
    assert_eq!(shown, json!({"is_available": true, "is_on": true, "recovery_codes_left": 9}));
    let file = String::from_utf8_lossy(&std::fs::read(&team.path).unwrap()).to_lowercase();
    assert!(!file.contains(&recovery[1]) && !file.contains(&recovery[1].replace('-', "")));

    assert!(team.users().second_factors().reset("vera").unwrap());
    assert_eq!(status(&dashboard, ROUTE, &[("cookie", &cookie)]).await, 401);
    sign_in(&dashboard, "vera").await;
    dashboard.stop().await;
}

#[tokio::test]
async fn wrong_codes_from_all_addresses_count_together_and_recovery_codes_still_work() {
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    let recovery = turn_on(&dashboard, &sign_in(&dashboard, "vera").await, &code(0)).await;
    for client in 1..=10 {
        assert_eq!(with_code(&dashboard, PASSWORD, &code(9), client).await, 401);
    }
    assert_eq!(with_code(&dashboard, PASSWORD, &code(1), 11).await, 429);
    assert_eq!(with_code(&dashboard, PASSWORD, &recovery[0], 11).await, 200);
    dashboard.stop().await;
}

#[tokio::test]
async fn links_tokens_and_users_of_a_proxy_cannot_have_one() {
    let team = Team::new();
    let dashboard = team.dashboard(&["--user-header", "x-user"]).await;
    let token = format!("Bearer {}", team.secret("script", AccountKind::Token, Role::Admin, None));
    let link = team.secret("lobby", AccountKind::Link, Role::Viewer, Some(now_ms() + 3_600_000));
    let body = json!({"link": link}).to_string();
    let link = session_of(&dashboard.send("POST", SESSION, &[], &body).await);
    for header in [("authorization", &*token), ("cookie", &*link), ("x-user", "ada")] {
        assert_eq!(dashboard.request("GET", ROUTE, &[header]).await.json()["is_available"], false);
        for below in ["", "/key", "/removal"] {
            let response = dashboard.request("POST", &format!("{ROUTE}{below}"), &[header]).await;
            assert_eq!(response.status, 403, "{} {below}", header.0);
        }
    }
    dashboard.stop().await;
}
