//! Tests `resources audit` against a fake web server.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use axum::Json;
use axum::extract::{Path as UrlPath, State};
use axum::http::StatusCode;
use axum::routing::get;
use serde_json::{Value, json};
use tokio::net::TcpListener;

use crate::support::{errors, redirecting_server, run};

/// Computes the server's response to the nth request about a host, counted from 0.
type MakeResponse = fn(&str, u32) -> Value;

/// Serves `response` on a free port. Returns the address.
async fn serve(response: MakeResponse) -> String {
    let requests = Arc::new(AtomicU32::new(0));
    let runs = async move |State(requests): State<Arc<AtomicU32>>,
                           UrlPath(host): UrlPath<String>| {
        match response(&host, requests.fetch_add(1, Ordering::Relaxed)) {
            Value::Null => (StatusCode::NOT_FOUND, Json(json!({"error": "no such host"}))),
            body => (StatusCode::OK, Json(body)),
        }
    };
    let state = async || Json(json!({"state": "on"}));
    let app = axum::Router::new()
        .route("/base/api/v1/hosts/{host}/runs", get(runs))
        .route("/base/api/v1/history", get(state));
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = listener.local_addr().expect("a bound socket");
    tokio::spawn(async move { axum::serve(listener, app.with_state(requests)).await });
    format!("http://{address}/base")
}

/// A ledger with sequences 0–9 of hosts `a.b` and `c`.
fn write_ledger(dir: &Path) -> String {
    let path = dir.join("ledger");
    let line =
        |host, sequence| format!("{}\n", json!({"host": host, "run": "r", "sequence": sequence}));
    let text: String = (0..10).flat_map(|n| [line("a.b", n), line("c", n)]).collect();
    std::fs::write(&path, text).expect("a file");
    path.to_str().expect("text").to_owned()
}

fn history(counted: u64, sequences: &[[u64; 2]]) -> Value {
    let samples: u64 = sequences.iter().map(|[first, last]| last - first + 1).sum();
    json!({"counted": counted, "runs": [{"run": "r", "sequences": sequences, "samples": samples}]})
}

#[tokio::test]
async fn a_history_with_each_sample_once_is_exact() {
    let dir = tempfile::tempdir().expect("a folder");
    let ledger = write_ledger(dir.path());
    let web = serve(|_, _| history(10, &[[0, 9]])).await;
    let output = run(&["audit", "--web", &web, &ledger]).await;
    assert_eq!(output.status.code(), Some(0), "{}", errors(&output));
    let table = String::from_utf8(output.stdout).expect("UTF-8");
    assert!(table.contains("total of 2 hosts") && !table.contains("a.b"), "{table}");
}

#[tokio::test]
async fn a_redirect_is_an_error_that_names_its_target() {
    let dir = tempfile::tempdir().expect("a folder");
    let ledger = write_ledger(dir.path());
    let output = run(&["audit", "--web", &redirecting_server().await, &ledger]).await;
    assert_eq!(output.status.code(), Some(1));
    let error = errors(&output);
    assert!(error.contains("redirects to https://hub.example.com/monitor/api"), "{error}");
}

#[tokio::test]
async fn a_wrong_path_is_no_loss_of_samples() {
    let dir = tempfile::tempdir().expect("a folder");
    let ledger = write_ledger(dir.path());
    let web = serve(|_, _| history(10, &[[0, 9]])).await;
    let output = run(&["audit", "--web", web.trim_end_matches("base"), &ledger]).await;
    assert_eq!(output.status.code(), Some(1));
    let error = errors(&output);
    assert!(error.contains("no API") && error.contains("including its path"), "{error}");
    assert!(!error.contains("missing"), "{error}");
}

#[tokio::test]
async fn missing_and_duplicated_samples_are_shown_by_host() {
    let dir = tempfile::tempdir().expect("a folder");
    let ledger = write_ledger(dir.path());
    let web = serve(|host, _| if host == "c" { Value::Null } else { history(12, &[[0, 9]]) }).await;
    let output = run(&["audit", "--web", &web, "--json", &ledger]).await;
    assert_eq!(output.status.code(), Some(1));
    assert!(errors(&output).contains("10 missing and 2 duplicated"), "{}", errors(&output));
    let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    assert_eq!(report["exact"], false);
    assert_eq!(
        report["hosts"][0],
        json!({"host": "a.b", "expected": 10, "found": 10, "missing": 0, "duplicated": 2})
    );
    assert_eq!(report["hosts"][1]["missing"], 10);
}

#[tokio::test]
async fn an_audit_waits_for_a_history_that_catches_up() {
    let dir = tempfile::tempdir().expect("a folder");
    let ledger = write_ledger(dir.path());
    let late: MakeResponse =
        |_, request| if request < 5 { history(3, &[[0, 2]]) } else { history(10, &[[0, 9]]) };
    let output = run(&["audit", "--web", &serve(late).await, &ledger]).await;
    assert_eq!(output.status.code(), Some(1), "without --within it does not wait");
    let output = run(&["audit", "--web", &serve(late).await, "--within", "30s", &ledger]).await;
    assert_eq!(output.status.code(), Some(0), "{}", errors(&output));
}

#[tokio::test]
async fn a_server_without_a_usable_response_is_one_line() {
    let dir = tempfile::tempdir().expect("a folder");
    let ledger = write_ledger(dir.path());
    let strange = serve(|_, _| json!({"something": "else"})).await;
    for (web, words) in
        [("http://127.0.0.1:1/", "cannot reach"), (&*strange, "unexpected response")]
    {
        let output = run(&["audit", "--web", web, &ledger]).await;
        let error = errors(&output);
        assert_eq!((output.status.code(), error.lines().count()), (Some(1), 1), "{error}");
        assert!(error.contains(words), "{error}");
    }
}
