use std::time::Duration;

use resources_service::editing::{self, Edit, EditResponse, Request, SettingsDir, State, exchange};
use resources_service::reload::Source;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::sync::watch;

use crate::{Check, ChecksFile};

const LONG: Duration = Duration::from_secs(60);

const OPERATOR_FILE: &str = "[default]\nevery = '5s'\nproxy = 'http://ada:hunter2@p.test'\n\
                   [check.own]\nurl = 'https://own.test/?key=hunter2'\n";

/// The settings files of a checker. No check is run.
struct Files {
    dir: TempDir,
    checks: watch::Receiver<crate::Checks>,
}

impl Files {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        std::fs::write(dir.path().join("own.toml"), OPERATOR_FILE).unwrap();
        let source = Source::new(dir.path().join("own.toml"));
        let page = SettingsDir { settings_dir: Some(dir.path().to_owned()) };
        Self { checks: editing::watch_settings(ChecksFile, Some(source), &page).unwrap(), dir }
    }

    /// Sets a value. The error is the path of the rejected field.
    async fn set(&self, path: &str, value: Value) -> Result<(), String> {
        let edits =
            vec![Edit { path: path.split('.').map(str::to_owned).collect(), value, entry: None }];
        let request = Request::Change { part_of: None, by: "ada".to_owned(), seen: None, edits };
        match exchange::send_request(&self.dir.path().join("checks"), &request, LONG).await.unwrap()
        {
            EditResponse::Refused(refusal) => Err(refusal.field.join(".")),
            _ => Ok(()),
        }
    }

    fn state(&self) -> State {
        exchange::state(&self.dir.path().join("checks")).unwrap().unwrap()
    }
}

fn targets(checks: &[Check]) -> Vec<&str> {
    checks.iter().map(|check| &*check.target).collect()
}

#[tokio::test]
async fn a_dashboard_check_has_the_operators_defaults_and_can_be_paused() {
    let files = Files::new();
    files.set("check.db", json!({"url": "tcp://db.test:5432"})).await.unwrap();
    assert_eq!(targets(&files.checks.borrow()), ["tcp://db.test:5432", "https://own.test"]);
    assert_eq!(files.checks.borrow()[0].every, Duration::from_secs(5));
    files.set("check.db.enabled", json!(false)).await.unwrap();
    assert_eq!(targets(&files.checks.borrow()), ["https://own.test"]);
}

#[tokio::test]
async fn the_dashboard_names_no_file_and_changes_none_of_the_operators_checks() {
    let files = Files::new();
    let url = "https://a.test";
    for (path, value, field) in [
        ("default.every", json!("1s"), "default"),
        ("check", json!([{"url": url}]), "check"),
        ("check.own.address", json!("127.0.0.1"), "check.own"),
        ("check.OWN", json!({"url": url, "enabled": false}), "check.OWN"),
        ("check.a", json!({"url": url, "authority": "ca", "enabled": false}), "check.a.authority"),
        ("check.a", json!({"url": url, "client_certificate": "c"}), "check.a.client_certificate"),
        ("check.a", json!({"url": url, "body": ["a", {"env": "HOME"}]}), "check.a.body.1"),
        ("check.a", json!({"url": url, "json": [{"path": "a", "above": "x"}]}), "check.a.json.0"),
        ("check.a", json!({"url": {"file": "own.toml"}}), "check.a.url"),
        ("check.a", json!({"url": url, "headers": {"X": {"env": "HOME"}}}), "check.a.headers.X"),
        ("check.a", json!({"url": url, "every": "never"}), "check.a.every"),
        ("check.a", json!({"url": "tcp://a.test"}), "check.a.url"),
    ] {
        assert_eq!(files.set(path, value).await, Err(field.to_owned()), "{path}");
    }
    assert_eq!(files.state().dashboard, json!({}));
}

#[tokio::test]
async fn secrets_are_not_shown_and_stay_with_their_address() {
    let files = Files::new();
    let web = json!({
        "url": "https://ada:hunter2@a.test/hunter2", "headers": {"X-Key": "hunter2"},
        "method": "POST", "body": "hunter2", "proxy": "socks5://ada:hunter2@p.test",
    });
    files.set("check.web", web).await.unwrap();
    let login = json!({"url": "https://b.test", "user": "ada", "password": "hunter2"});
    files.set("check.login", login).await.unwrap();
    files.set("check.db", json!({"url": "tls://db.test:1", "send": "hunter2"})).await.unwrap();
    let state = files.state();
    assert!(!serde_json::to_string(&state).unwrap().contains("hunter2"), "{state:?}");
    let hint = |name: &str| state.dashboard["check"][name]["url"]["hint"].as_str();
    assert_eq!((hint("web"), hint("db")), (Some("https://a.test/…"), Some("tls://db.test:1")));
    let is_masked =
        |name: &str, key: &str| state.dashboard["check"][name][key]["is_masked"] == true;
    assert!(is_masked("web", "url") && is_masked("web", "proxy") && !is_masked("db", "url"));

    for (key, value) in [
        ("url", json!("https://elsewhere.test")),
        ("address", json!("127.0.0.1")),
        ("proxy", json!("http://elsewhere.test")),
        ("verify", json!(false)),
        ("server_name", json!("elsewhere.test")),
    ] {
        let refused = files.set(&format!("check.login.{key}"), value).await;
        assert_eq!(refused, Err("check.login.password".to_owned()), "{key}");
    }
    files.set("check.login.every", json!("1m")).await.unwrap();
}

#[tokio::test]
async fn a_name_that_the_operator_takes_later_stops_no_other_check() {
    let mut files = Files::new();
    files.set("check.a", json!({"url": "tcp://page.test:1"})).await.unwrap();
    files.set("check.b", json!({"url": "tcp://page.test:2"})).await.unwrap();
    std::fs::write(files.dir.path().join("own.toml"), "[check.a]\nurl = 'tcp://own.test:1'")
        .unwrap();
    let wanted = ["tcp://own.test:1", "tcp://page.test:2"];
    let reloaded = files.checks.wait_for(|checks| targets(checks) == wanted);
    drop(tokio::time::timeout(LONG, reloaded).await.unwrap().unwrap());
    assert!(
        files.state().error.unwrap().contains("The other checks from the dashboard are active")
    );
}

#[test]
fn a_path_is_shown_only_if_it_is_marked_as_not_secret() {
    use resources_service::editing::Editable as _;

    for (url, check, expected) in [
        ("https://a.example/b", json!({}), "https://a.example/…"),
        ("https://a.example/b", json!({"secret_path": true}), "https://a.example/…"),
        ("https://a.example/b", json!({"secret_path": false}), "https://a.example/b"),
        ("https://u:p@a.example/b?k=v", json!({"secret_path": false}), "https://…@a.example/b?…"),
    ] {
        let hint = ChecksFile::hint(&["check", "a", "url"], url, &check).unwrap();
        assert_eq!((&*hint.text, hint.is_masked), (expected, expected != url));
    }
    assert!(
        ChecksFile::is_address(&["check", "a", "secret_path"]),
        "or a stored path could be read"
    );
}
