use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use axum::Router;
use axum::http::HeaderMap;
use tokio::net::TcpListener;

use super::*;

/// A client of a provider that responds with `response(number of the call, authorization, form)`.
async fn client(response: fn(usize, &str, &str) -> (u16, String)) -> OAuth {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let calls = Arc::new(AtomicUsize::new(0));
    let router = Router::new().fallback(move |headers: HeaderMap, form: String| {
        let login = headers.get("authorization").map_or("", |login| login.to_str().unwrap());
        let (status, body) = response(calls.fetch_add(1, Ordering::Relaxed), login, &form);
        std::future::ready((StatusCode::from_u16(status).unwrap(), body))
    });
    tokio::spawn(async move { axum::serve(listener, router).await });
    let table = format!(
        "token_url = 'http://{address}/token'\nclient_id = 'app'\nclient_secret = 's3c+ret'\nscope = 'a b'"
    );
    OAuth::new(toml::from_str(&table).unwrap()).unwrap()
}

#[tokio::test]
async fn a_token_is_kept_until_it_is_about_to_expire_or_is_refused() {
    let oauth = client(|call, _, form| {
        let expected =
            "grant_type=client_credentials&scope=a+b&client_id=app&client_secret=s3c%2Bret";
        assert_eq!(form, expected);
        (200, format!(r#"{{"access_token": "t{call}", "expires_in": "3600"}}"#))
    })
    .await;
    for (minute, token) in [(0, "t0"), (40, "t0"), (59, "t1"), (60, "t1"), (10, "t2")] {
        assert_eq!(oauth.token_at(minute * 60_000).await.unwrap(), token, "minute {minute}");
    }
    oauth.forget().await;
    assert_eq!(oauth.token_at(600_000).await.unwrap(), "t3");
}

#[tokio::test]
async fn a_provider_that_needs_basic_authentication_gets_the_secret_that_way() {
    let oauth = client(|_, login, form| match login {
        "Basic YXBwOnMzYyUyQnJldA==" if !form.contains("client_secret") => {
            (200, r#"{"access_token": "t"}"#.to_owned())
        }
        _ => (401, r#"{"error": "invalid_client"}"#.to_owned()),
    })
    .await;
    assert_eq!(oauth.token().await.unwrap(), "t");
}

#[tokio::test]
async fn a_refusal_is_shown_without_secrets_and_is_retried() {
    let oauth = client(|call, _, form| match call {
        0 => (400, format!("no token for the scope in {form}")),
        _ => (200, r#"{"id_token": "s3cond"}"#.to_owned()),
    })
    .await;
    for expected in ["no token for the scope in grant_type", "has no access_token"] {
        let SendError { cause, retry, .. } = oauth.token().await.unwrap_err();
        assert!(cause.contains(expected) && !cause.contains("s3c"), "{cause}");
        assert_eq!(retry, Retry::Later);
    }
}

#[tokio::test]
async fn an_expired_client_secret_is_named() {
    let oauth = client(|_, _, _| (401, r#"{"error": "invalid_client"}"#.to_owned())).await;
    assert!(oauth.token().await.unwrap_err().short_reason().contains("client secret"));
}

#[test]
fn the_scope_of_microsoft_365_is_known() {
    let table = "token_url = 'https://login.microsoftonline.com/tenant/oauth2/v2.0/token'\n\
                 client_id = 'a'\nclient_secret = 'b'";
    let oauth = OAuth::new(toml::from_str(table).unwrap()).unwrap();
    assert_eq!(oauth.scope.unwrap(), "https://outlook.office365.com/.default");
}
