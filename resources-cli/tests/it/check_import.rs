//! Tests `resources check import`, and runs the imported checks against a real server.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use axum::Router;
use axum::http::{HeaderMap, StatusCode};
use axum::routing::get;
use tokio::net::TcpListener;

use crate::support::{errors, resources, run};

#[tokio::test]
async fn imported_checks_run_and_their_file_is_private_and_never_replaced() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let response =
        async |headers: HeaderMap| match headers.get("key").is_some_and(|key| key == "hunter") {
            true => (StatusCode::IM_A_TEAPOT, r#"{"count": 3}"#),
            false => (StatusCode::FORBIDDEN, ""),
        };
    tokio::spawn(axum::serve(listener, Router::new().route("/", get(response))).into_future());
    let dir = tempfile::tempdir().unwrap();
    let [source, file] = ["config.yaml", "checks.toml"].map(|name| dir.path().join(name));
    let [source, file] = [&source, &file].map(|path| path.to_str().unwrap());
    let endpoints = format!(
        "endpoints:\n- name: api\n  url: http://{address}/\n  headers: {{ Key: ${{KEY}} }}\n  \
         conditions: ['[STATUS] == 418', '[BODY].count == 3']\n- {{ name: game, url: 'udp://localhost:1' }}"
    );
    fs::write(source, endpoints).unwrap();

    let printed = run(&["check", "import", source]).await;
    assert!(errors(&printed).contains("game: left out"), "{}", errors(&printed));
    assert!(run(&["check", "import", source, "--output", file]).await.status.success());
    assert_eq!(fs::read(file).unwrap(), printed.stdout);
    assert_eq!(fs::metadata(file).unwrap().permissions().mode() & 0o777, 0o600);
    for (key, code) in [("hunter", 0), ("other", 1)] {
        let checked = resources(&["check", file]).env("KEY", key).output().await.unwrap();
        assert_eq!(checked.status.code(), Some(code), "{checked:?}");
    }

    fs::write(file, "mine").unwrap();
    let again = run(&["check", "import", source, "--output", file]).await;
    assert!(!again.status.success() && errors(&again).contains("is not replaced"));
    assert_eq!(fs::read(file).unwrap(), b"mine");
}

#[tokio::test]
async fn jobs_get_a_file_of_their_own_that_the_observer_accepts() {
    let dir = tempfile::tempdir().unwrap();
    let [source, jobs] = ["checks.json", "jobs.toml"].map(|name| dir.path().join(name));
    let list = r#"{"checks": [
        {"name": "Backup", "uuid": "hunter-0123456789", "timeout": 86400, "grace": 3600},
        {"name": "Report", "uuid": "hunter-9876543210", "schedule": "0 3 * * *", "tz": "Europe/Berlin", "grace": 60},
        {"name": "Wrong", "uuid": "hunter-5555555555", "schedule": "0 99 * * *", "grace": 60}]}"#;
    fs::write(&source, list).unwrap();
    let [source, file] = [&source, &jobs].map(|path| path.to_str().unwrap());

    let without = run(&["check", "import", source]).await;
    assert!(!without.status.success() && without.stdout.is_empty());
    assert!(errors(&without).contains("--jobs"), "{}", errors(&without));
    let with = run(&["check", "import", source, "--jobs", file]).await;
    let notes = errors(&with);
    assert!(with.status.success() && notes.contains("Wrong: left out"), "{notes}");
    assert!(notes.contains("2 converted") && !notes.contains("hunter"), "{notes}");
    assert_eq!(fs::metadata(file).unwrap().permissions().mode() & 0o777, 0o600);
    resources_observer::read_rules(&jobs).unwrap();
}

#[tokio::test]
async fn a_status_page_that_is_rejected_is_named_and_the_others_are_written() {
    let dir = tempfile::tempdir().unwrap();
    let [source, pages] = ["kuma.db", "status.toml"].map(|name| dir.path().join(name));
    let script = r#"CREATE TABLE monitor AS SELECT 1 id, 'Shop' name, 'http' type, 60 interval, 'http://127.0.0.1:1/' url;
        CREATE TABLE status_page AS SELECT 1 id, 'bad' slug, 'Bad' title UNION SELECT 2, 'good', 'Good';
        CREATE TABLE status_page_cname AS SELECT 1 status_page_id, 'no domain!' domain;
        CREATE TABLE "group" AS SELECT id, id status_page_id, 'Sites' name FROM status_page;
        CREATE TABLE monitor_group AS SELECT id group_id, 1 monitor_id FROM status_page;"#;
    rusqlite::Connection::open(&source).unwrap().execute_batch(script).unwrap();
    let [source, file] = [&source, &pages].map(|path| path.to_str().unwrap());
    let imported = run(&["check", "import", source, "--status-pages", file]).await;
    assert!(errors(&imported).contains("status page bad: left out"), "{}", errors(&imported));
    let written =
        resources_web::StatusPages::parse(file, &fs::read_to_string(file).unwrap()).unwrap();
    assert_eq!(Vec::from_iter(written.all().iter().map(|page| page.name())), ["good"]);
}
