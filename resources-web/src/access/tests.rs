use std::net::Ipv4Addr;
use std::pin::pin;

use resources_accounts::{AccountKind, HashedPassword, Secret};
use resources_core::test_support::in_time;

use super::*;

fn headers(pairs: &[(HeaderName, &str)]) -> HeaderMap {
    pairs.iter().map(|(name, value)| (name.clone(), value.parse().unwrap())).collect()
}

async fn access(path: &std::path::Path) -> Access {
    Access::new(Some(UsersFile::open(path).unwrap()), LoginGate::default()).await
}

fn connection_info(transport: Transport, is_trusted: bool) -> ConnectionInfo {
    let address = Ipv4Addr::LOCALHOST.into();
    ConnectionInfo {
        transport,
        peer: address,
        client: address,
        is_trusted,
        is_forwarded: false,
        is_direct: transport == Transport::Local,
        is_direct_to_container: transport == Transport::Local,
        is_owner: false,
    }
}

#[test]
fn a_request_presents_a_name_a_token_or_a_session() {
    let user = HeaderName::from_static("x-forwarded-user");
    let cookie = (COOKIE, "theme=dark; resources_session=abc; resources_session_8888=ghi");
    let ours = "0f".repeat(32);
    let bearer = format!("bearer {ours}");
    let token = (AUTHORIZATION, &*bearer);
    let name = (user.clone(), " Ada ");
    let of = |pairs: &[(HeaderName, &str)]| Credential::of(&headers(pairs), Some(&user));
    assert_eq!(of(&[]), Credential::None);
    assert_eq!(of(std::slice::from_ref(&cookie)), Credential::Session(digest("abc")));
    let host = (HOST, "dashboard.example.com:8888");
    assert_eq!(of(&[cookie.clone(), host]), Credential::Session(digest("ghi")));
    assert_eq!(of(&[cookie.clone(), token.clone()]), Credential::Token(digest(&ours)));
    let foreign = (AUTHORIZATION, "Bearer a.b.c");
    assert_eq!(of(&[cookie.clone(), foreign.clone()]), Credential::Session(digest("abc")));
    assert_eq!(of(std::slice::from_ref(&foreign)), Credential::Token(digest("a.b.c")));
    assert_eq!(of(&[foreign, token.clone()]), Credential::Token(digest(&ours)));
    let mixed = HeaderValue::from_bytes(b"city=K\xf6ln; \xe4\xb8\xad=1; resources_session=abc");
    let mixed = HeaderMap::from_iter([(COOKIE, mixed.unwrap())]);
    assert_eq!(Credential::of(&mixed, None), Credential::Session(digest("abc")));
    assert_eq!(of(&[cookie, token, name.clone()]), Credential::Proxy("Ada".into()));
    assert_eq!(of(&[(AUTHORIZATION, "Basic abc")]), Credential::None);
    assert_eq!(of(&[(user.clone(), " ")]), Credential::None);
    assert_eq!(Credential::of(&headers(&[name]), None), Credential::None);
}

#[tokio::test]
async fn a_name_from_an_untrusted_proxy_does_not_override_a_token() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("users.sqlite");
    let access = access(&path).await;
    let user = HeaderName::from_static("x-forwarded-user");
    let token = Secret::random().unwrap();
    let bearer = format!("Bearer {}", token.reveal());
    let headers = headers(&[(user.clone(), "Eve"), (AUTHORIZATION, &bearer)]);
    let connection = connection_info(Transport::Https, false);
    let visitor = || access.authenticate(&headers, Some(&user), connection);
    assert!(matches!(visitor().await, Err(AuthError::NotOwner)));
    let users = Users::open(&path).unwrap();
    let password = HashedPassword::new("correct horse").unwrap();
    assert!(users.add_user("ada", Role::Viewer, &password, 1).unwrap());
    let account = (AccountKind::Token, Role::Viewer);
    assert!(users.add_secret("script", account, &token, 1, None).unwrap());
    assert_eq!(visitor().await.unwrap().name.as_deref(), Some("script"));
}

#[tokio::test]
async fn a_file_that_cannot_be_read_for_a_moment_signs_nobody_out() {
    let dir = tempfile::tempdir().unwrap();
    let [path, away] = ["users.sqlite", "away"].map(|name| dir.path().join(name));
    let access = access(&path).await;
    let mut users = Users::open(&path).unwrap();
    let password = HashedPassword::new("correct horse").unwrap();
    assert!(users.add_user("ada", Role::Viewer, &password, 1).unwrap());
    let token = Secret::random().unwrap();
    let account = (AccountKind::Token, Role::Viewer);
    assert!(users.add_secret("script", account, &token, 1, None).unwrap());
    let connection = connection_info(Transport::Local, true);
    let find = || access.visitor(Credential::Token(token.digest()), connection);
    let visitor = find().await.unwrap();

    std::fs::rename(&path, &away).unwrap();
    let mut changed = pin!(access.wait_for_change(&visitor, connection));
    tokio::select! {
        biased;
        () = &mut changed => panic!("signed out"),
        // This lookup queues behind the one in `changed`, so that one has failed by now.
        found = find() => assert!(matches!(found, Err(AuthError::Unknown(_)))),
    }
    std::fs::rename(&away, &path).unwrap();
    users.remove("script", false).unwrap();
    in_time("the token ends", changed).await;
}

#[test]
fn only_a_trusted_proxy_names_a_user() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("users.sqlite");
    let users = Users::open(&path).unwrap();
    let role_of_ada = |transport, is_trusted| {
        let (ada, connection) =
            (Credential::Proxy("ada".into()), connection_info(transport, is_trusted));
        let mut users = Users::open(&path).unwrap();
        let found = Visitor::find(&mut users, &LoginGate::default(), ada, connection, 1).unwrap();
        found.map(|visitor| (visitor.name, visitor.role))
    };
    let ada: Option<Box<str>> = Some("ada".into());
    assert!(matches!(role_of_ada(Transport::Plain, false), Err(AuthError::NotOwner)));
    assert_eq!(role_of_ada(Transport::Plain, true).unwrap(), (ada.clone(), Role::Viewer));
    let password = HashedPassword::new("correct horse").unwrap();
    assert!(users.add_user("ada", Role::Operator, &password, 1).unwrap());
    assert_eq!(role_of_ada(Transport::Plain, true).unwrap(), (ada, Role::Operator));
    assert!(matches!(role_of_ada(Transport::Https, false), Err(AuthError::SignIn)));
    assert!(matches!(role_of_ada(Transport::Plain, false), Err(AuthError::NeedsHttps(_))));
}
