//! Tests the API of `resources up`, where a change of settings reaches the service that applies it.

mod backup;
mod links;
mod live_state;
mod roles;
mod settings;

use std::path::PathBuf;
use std::sync::LazyLock;

use reqwest::{Client, Method};
use resources_accounts::{AccountKind, HashedPassword, Role, Secret, Users};
use resources_core::service::now_ms;
use resources_core::test_support::eventually;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::Running;

const PASSWORD: &str = "correct horse";

/// Hashed once, as that takes time.
static HASHED: LazyLock<HashedPassword> =
    LazyLock::new(|| HashedPassword::new(PASSWORD).expect("a password"));

/// A channel whose URL is a secret.
fn phone() -> Value {
    json!({"type": "ntfy", "url": "http://127.0.0.1:9/a-secret-topic"})
}

/// A hub whose own host is called `hub`, with a session for each role and for a link.
struct Hub {
    admin: Session,
    operator: Session,
    viewer: Session,
    link: Session,
    directory: TempDir,
    _program: Running,
}

impl Hub {
    /// `rules` is the text of the operator's rules file.
    async fn start(rules: &str, arguments: &[&str]) -> Self {
        let directory = tempfile::tempdir().expect("a directory");
        let path = |name: &str| directory.path().join(name).to_str().expect("UTF-8").to_owned();
        let users = Users::open(&directory.path().join("users.sqlite")).expect("a file");
        for (name, role) in
            [("ada", Role::Admin), ("oscar", Role::Operator), ("vera", Role::Viewer)]
        {
            users.add_user(name, role, &HASHED, now_ms()).expect("a user");
        }
        let (link, ends_ms) = (Secret::random().expect("a secret"), Some(now_ms() + 3_600_000));
        let kind = (AccountKind::Link, Role::Viewer);
        users.add_secret("lobby", kind, &link, now_ms(), ends_ms).expect("a link");
        std::fs::write(path("rules.toml"), rules).expect("a file");
        std::fs::write(path("checks.toml"), "").expect("a file");

        let [users, settings, rules_file, checks] =
            ["users.sqlite", "settings", "rules.toml", "checks.toml"].map(path);
        let mut all = vec!["up", "--listen=127.0.0.1:0", "--host=hub", "--users", &users];
        all.extend(["--settings-dir", &settings, "--checks", &checks]);
        if !rules.is_empty() {
            all.extend(["--rules", &rules_file]);
        }
        let mut program = Running::start(&[&all, arguments].concat());
        let line = program.line().await;
        let url = line.strip_prefix("Open ").unwrap_or_else(|| panic!("{line}"));
        let user = |name| Session::begin(url, json!({"name": name, "password": PASSWORD}));
        Self {
            admin: user("ada").await,
            operator: user("oscar").await,
            viewer: user("vera").await,
            link: Session::begin(url, json!({"link": link.reveal()})).await,
            directory,
            _program: program,
        }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    fn viewers(&self) -> [&Session; 2] {
        [&self.viewer, &self.link]
    }

    fn all_but_the_admin(&self) -> [&Session; 3] {
        [&self.operator, &self.viewer, &self.link]
    }
}

#[derive(Debug)]
struct Response {
    status: u16,
    text: String,
}

impl Response {
    fn json(&self) -> Value {
        serde_json::from_str(&self.text).unwrap_or_else(|_| panic!("{self:?}"))
    }
}

/// A signed-in user.
#[derive(Debug)]
struct Session {
    url: String,
    cookie: String,
    client: Client,
}

impl Session {
    async fn begin(url: &str, credentials: Value) -> Self {
        // This fails only if a provider is already installed.
        resources_service::trust::crypto_provider().install_default().ok();
        let client = Client::builder().no_proxy().build().expect("a client");
        let request = client.post(format!("{url}api/v1/session")).body(credentials.to_string());
        let response = request.send().await.expect("a response");
        let cookie = response.headers()["set-cookie"].to_str().expect("ASCII");
        let cookie = cookie.split(';').next().expect("a value").to_owned();
        let session = Self { url: url.to_owned(), cookie, client };
        eventually("it is ready", async || session.get("../../readyz").await.status == 200).await;
        session
    }

    async fn send(&self, method: Method, path: &str, body: &Value) -> Response {
        let mut request = self.client.request(method, format!("{}api/v1/{path}", self.url));
        if !body.is_null() {
            request = request.header("content-type", "application/json").body(body.to_string());
        }
        let response = request.header("cookie", &self.cookie).send().await.expect("a response");
        Response { status: response.status().as_u16(), text: response.text().await.expect("text") }
    }

    async fn get(&self, path: &str) -> Response {
        self.send(Method::GET, path, &Value::Null).await
    }

    async fn post(&self, path: &str, body: Value) -> Response {
        self.send(Method::POST, path, &body).await
    }

    /// Sets one key of a part of the settings, or removes it with `null`.
    async fn change(&self, part: &str, path: &[&str], value: Value) -> Response {
        let edits = json!({"edits": [{"path": path, "value": value}]});
        self.post(&format!("settings/{part}/changes"), edits).await
    }

    /// A change that must succeed.
    async fn set(&self, part: &str, path: &[&str], value: Value) -> Value {
        let response = self.change(part, path, value).await;
        assert_eq!(response.status, 200, "{response:?}");
        response.json()
    }

    /// The settings that were made in the dashboard.
    async fn stored(&self, part: &str) -> Value {
        self.get(&format!("settings/{part}")).await.json()["page"].take()
    }
}
