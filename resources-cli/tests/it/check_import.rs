//! `resources check import`, and its result against a real server.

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
    let answer =
        async |headers: HeaderMap| match headers.get("key").is_some_and(|key| key == "hunter") {
            true => (StatusCode::IM_A_TEAPOT, r#"{"count": 3}"#),
            false => (StatusCode::FORBIDDEN, ""),
        };
    tokio::spawn(axum::serve(listener, Router::new().route("/", get(answer))).into_future());
    let folder = tempfile::tempdir().unwrap();
    let [source, file] = ["config.yaml", "checks.toml"].map(|name| folder.path().join(name));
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
