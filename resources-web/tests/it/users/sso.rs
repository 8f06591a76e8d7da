//! Tests single sign-on, with a provider that can also respond incorrectly.

mod provider;

use url::Url;

use self::provider::{Provider, SECRET};
use super::*;
use crate::dashboard::settings;

const DASHBOARD_URL: &str = "https://hub.example.com/";
const BEGIN: &str = "/api/v1/session/sso";

struct Company {
    team: Team,
    provider: Provider,
    dashboard: Dashboard,
}

impl Company {
    async fn start(team: Team) -> Self {
        let provider = Provider::start().await;
        let issuer = provider.responses().issuer.clone();
        let args = format!(
            "--oidc-issuer {issuer} --oidc-client-id page --oidc-client-secret {SECRET} \
             --oidc-page-url {DASHBOARD_URL} --oidc-viewer-groups guests,staff --oidc-admin-groups it"
        );
        let dashboard = team.dashboard(&args.split(' ').collect::<Vec<_>>()).await;
        Self { team, provider, dashboard }
    }

    /// Goes to the provider. Returns the browser's cookie, and the `state`.
    async fn begin(&self) -> (String, String) {
        let response =
            self.dashboard.send("POST", BEGIN, &PROXY, r#"{"view": "/alerts?a=b"}"#).await;
        let cookie = session_of(&response);
        assert!(response.header("set-cookie").unwrap().ends_with("HttpOnly; SameSite=Lax; Secure"));
        let address = Url::parse(response.json()["address"].as_str().unwrap()).unwrap();
        let mut responses = self.provider.responses();
        responses.asked = address.query_pairs().into_owned().collect();
        assert_eq!(responses.asked["code_challenge_method"], "S256");
        assert_eq!(
            responses.asked["redirect_uri"],
            format!("{DASHBOARD_URL}api/v1/session/sso/callback")
        );
        (cookie, responses.asked["state"].clone())
    }

    /// Returns from the provider. The result is the session cookie, or the code of the failure.
    async fn finish(&self, cookie: &str, query: &str) -> Result<String, String> {
        let path = format!("{BEGIN}/callback?{query}");
        let response = self.dashboard.request("GET", &path, &[PROXY[0], ("cookie", cookie)]).await;
        assert_eq!(response.status, 303, "{}", response.text());
        let page = Url::parse(response.header("location").unwrap()).unwrap();
        if let Some(query) = page.query() {
            assert_eq!(response.header("set-cookie"), None);
            return Err(query.strip_prefix("sso=").unwrap().to_owned());
        }
        assert_eq!(page.as_str(), format!("{DASHBOARD_URL}#/alerts?a=b"));
        let session = response.header("set-cookie").unwrap();
        assert!(session.ends_with("HttpOnly; SameSite=Strict; Secure"), "{session}");
        Ok(session.split(';').next().unwrap().to_owned())
    }

    async fn sign_in(&self) -> Result<String, String> {
        let (cookie, state) = self.begin().await;
        self.finish(&cookie, &format!("code=1&state={state}&session_state=x")).await
    }

    async fn login(&self, cookie: &str) -> Value {
        login(&self.dashboard, &[("cookie", cookie)]).await
    }
}

#[tokio::test]
async fn groups_decide_the_role_at_each_sign_in() {
    let company = Company::start(Team::new()).await;
    let first = company.sign_in().await.unwrap();
    let shown = company.login(&first).await;
    assert_eq!((&shown["name"], &shown["role"]), (&json!("ada (SSO)"), &json!("viewer")));
    assert!(shown["ends_ms"].as_u64().unwrap() <= now_ms() + 24 * 3_600_000);
    let key =
        company.dashboard.request("POST", "/api/v1/second-factor/key", &[("cookie", &first)]).await;
    assert_eq!(key.status, 403);

    // Some providers have the groups only in the token, and no name or e-mail at all.
    company.provider.responses().userinfo = json!({"sub": "7"});
    company.provider.responses().claims = json!({"groups": ["staff", "it"]});
    let second = company.sign_in().await.unwrap();
    assert_eq!(company.login(&first).await["role"], "admin");

    let mut browser = connect(&company.dashboard, &second).await;
    company.provider.responses().claims = json!({"groups": ["IT", "sales"]});
    assert_eq!(company.sign_in().await.unwrap_err(), "no_role");
    assert_eq!(close_code(&mut browser).await, Some(SIGN_IN));
    assert_eq!(company.login(&first).await["state"], "needed");
    assert_eq!(company.team.users().accounts(now_ms()).unwrap().len(), 3);
    let local = sign_in(&company.dashboard, "ada").await;
    let log =
        company.dashboard.request("GET", "/api/v1/people/changes", &[("cookie", &local)]).await;
    for summary in ["Added ada (SSO) as viewer", "ada (SSO) to admin", "Removed ada (SSO)"] {
        assert!(log.text().contains(summary), "{}", log.text());
    }
    company.dashboard.stop().await;
}

#[tokio::test]
async fn an_absent_claim_of_groups_signs_out_and_demotes_but_removes_nothing() {
    let company = Company::start(Team::new()).await;
    company.provider.responses().userinfo = json!({"sub": "7", "name": "eve", "groups": ["it"]});
    let session = company.sign_in().await.unwrap();
    let name = company.login(&session).await["name"].as_str().unwrap().to_owned();
    let (path, token) = ("/api/v1/people/tokens", r#"{"name": "of eve", "role": "admin"}"#);
    let made = company.dashboard.send("POST", path, &[("cookie", &session)], token).await;
    assert_eq!(made.status, 200, "{}", made.text());
    let roles =
        || [&*name, "of eve"].map(|name| company.team.users().account(name, 0).unwrap().role);

    company.provider.responses().userinfo = json!({"sub": "7"});
    assert_eq!(company.sign_in().await.unwrap_err(), "no_role");
    assert_eq!(company.login(&session).await["state"], "needed");
    assert_eq!(roles(), [Role::Viewer; 2]);

    company.provider.responses().userinfo = json!({"sub": "7", "groups": ["it"]});
    company.sign_in().await.unwrap();
    assert_eq!(roles(), [Role::Admin; 2]);
    company.dashboard.stop().await;
}

#[tokio::test]
async fn an_address_is_not_required_to_be_verified_and_joins_no_accounts() {
    let company = Company::start(Team::new()).await;
    for (subject, name) in [("1", "a@example.com (SSO)"), ("2", "a@example.com 2 (SSO)")] {
        company.provider.responses().claims = json!({"sub": subject});
        company.provider.responses().userinfo = json!({
            "sub": subject, "email": "a@example.com", "email_verified": false, "groups": "staff",
        });
        assert_eq!(company.login(&company.sign_in().await.unwrap()).await["name"], name);
        assert_eq!(try_to_sign_in(&company.dashboard, name, "", &[]).await.status, 401);
    }
    company.dashboard.stop().await;
}

#[tokio::test]
async fn a_code_is_of_use_only_to_the_browser_that_began() {
    let company = Company::start(Team::new()).await;
    let ((other, other_state), (own, state)) = (company.begin().await, company.begin().await);
    for (cookie, query, word) in [
        ("a=b", format!("code=1&state={state}"), "expired"),
        (&*own, format!("code=1&state={other_state}"), "expired"),
        (&*own, "code=1".to_owned(), "expired"),
        // The provider detects this case, through PKCE.
        (&*other, format!("code=1&state={other_state}"), "expired"),
        (&*own, format!("code=1&state={state}&iss=https://other.example.com"), "failed"),
        (&*own, format!("error=access_denied&state={state}"), "denied"),
    ] {
        assert_eq!(company.finish(cookie, &query).await.unwrap_err(), word, "{query}");
    }
    company.finish(&own, &format!("code=1&state={state}")).await.unwrap();
    let elsewhere = [("host", "localhost"), ("origin", "http://localhost")];
    let response = company.dashboard.send("POST", BEGIN, &elsewhere, "{}").await;
    assert!(
        response.status == 409 && response.text().contains(DASHBOARD_URL),
        "{}",
        response.text()
    );
    for (method, path) in [("POST", BEGIN.to_owned()), ("GET", format!("{BEGIN}/callback"))] {
        let over_http = company.dashboard.request(method, &path, &[PROXY[1]]).await;
        assert_eq!(over_http.status, 403, "{path}");
    }
    company.dashboard.stop().await;
}

#[tokio::test]
async fn invalid_responses_sign_nobody_in_and_nobody_out() {
    let company = Company::start(Team::new()).await;
    let session = company.sign_in().await.unwrap();
    for claims in [
        json!({"iss": "https://other.example.com"}),
        json!({"aud": "other"}),
        json!({"exp": 1}),
        json!({"nonce": "other"}),
        // `userinfo` is then about another person.
        json!({"sub": "8"}),
        json!({"filler": "x".repeat(1 << 20)}),
    ] {
        company.provider.responses().claims = claims;
        assert_eq!(company.sign_in().await.unwrap_err(), "failed");
    }
    assert_eq!(company.login(&session).await["state"], "on");
    company.dashboard.stop().await;
}

#[tokio::test]
async fn keys_are_requested_again_for_an_unknown_one() {
    let company = Company::start(Team::new()).await;
    company.provider.responses().auth_method = "client_secret_post";
    for requests in [1, 2] {
        company.sign_in().await.unwrap();
        company.sign_in().await.unwrap();
        assert_eq!(company.provider.responses().key_requests, requests);
        company.provider.change_key();
    }
    company.dashboard.stop().await;
}

#[tokio::test]
async fn local_users_sign_in_while_the_provider_is_down() {
    let company = Company::start(Team::new()).await;
    company.provider.responses().is_down = true;
    assert_eq!(company.dashboard.send("POST", BEGIN, &[], "{}").await.status, 503);
    company.provider.responses().is_down = false;
    let again = company.dashboard.send("POST", BEGIN, &[], "{}").await;
    assert_eq!(again.status, 503, "the provider is not called again at once");
    sign_in(&company.dashboard, "ada").await;
    company.dashboard.stop().await;
}

#[tokio::test]
async fn a_provider_that_fails_during_a_sign_in_is_called_unreachable() {
    let company = Company::start(Team::new()).await;
    let (cookie, state) = company.begin().await;
    company.provider.responses().is_down = true;
    let outcome = company.finish(&cookie, &format!("code=1&state={state}")).await;
    assert_eq!(outcome.unwrap_err(), "unreachable");
    company.dashboard.stop().await;
}

#[tokio::test]
async fn without_a_local_user_nobody_is_served() {
    let company = Company::start(Team::empty()).await;
    assert_eq!(status(&company.dashboard, "/api/v1/hosts", &[]).await, 401);
    assert_eq!(company.sign_in().await.unwrap_err(), "failed");
    company.team.users().add_user("root", Role::Admin, &HASHED, now_ms()).unwrap();
    let session = company.sign_in().await.unwrap();
    company.team.users().remove("root", true).unwrap();
    assert_eq!(company.login(&session).await["state"], "no_users");
    company.dashboard.stop().await;
}

#[test]
fn a_missing_or_contradicting_setting_is_named() {
    let all = [
        ["--oidc-issuer", "https://id.example.com"],
        ["--oidc-client-id", "page"],
        ["--oidc-page-url", "https://hub.example.com/monitor"],
        ["--oidc-admin-groups", "it"],
        ["--users", "users.sqlite"],
    ];
    for missing in all {
        let others: Vec<&str> = all.into_iter().filter(|one| *one != missing).flatten().collect();
        let error = settings(&others).unwrap_err().to_string();
        assert!(error.contains(missing[0]), "{error}");
    }
    let with = |more: [&'static str; 2]| settings(&[all.as_flattened(), &more[..]].concat());
    assert!(with(["--base-path", "/other"]).unwrap_err().to_string().contains("--base-path"));
    let shown = format!("{:?}", with(["--oidc-client-secret", SECRET]).unwrap());
    assert!(shown.contains("id.example.com") && !shown.contains(SECRET));
}
