//! Tests how the dashboard's static files are served.

use crate::dashboard::Dashboard;

/// A directory with the files of a dashboard.
fn dashboard_dir() -> tempfile::TempDir {
    let dir = tempfile::tempdir().unwrap();
    std::fs::create_dir(dir.path().join("assets")).unwrap();
    let files = [
        ("index.html", "<!doctype html><title>mine</title>".to_owned()),
        ("assets/app-1a2b.js", "export {};\n".repeat(100)),
        ("assets/app-1a2b.css", "a{}".repeat(100)),
        (".secret", "hidden".to_owned()),
    ];
    for (name, text) in files {
        std::fs::write(dir.path().join(name), text).unwrap();
    }
    dir
}

#[tokio::test]
async fn a_directory_is_served_with_types_and_caching() {
    let dir = dashboard_dir();
    let dashboard = Dashboard::start(&["--page-dir", dir.path().to_str().unwrap()]).await;
    let index = dashboard.get("/").await;
    assert_eq!((index.status, index.header("cache-control")), (200, Some("no-cache")));
    assert!(index.header("content-type").unwrap().starts_with("text/html"));
    assert!(index.text().contains("mine"));

    let script = dashboard.get("/assets/app-1a2b.js").await;
    assert_eq!(script.header("cache-control"), Some("public, max-age=31536000, immutable"));
    assert!(script.header("content-type").unwrap().starts_with("text/javascript"));
    let style = dashboard.get("/assets/app-1a2b.css").await;
    assert!(style.header("content-type").unwrap().starts_with("text/css"));

    let modified = index.header("last-modified").unwrap();
    let again = dashboard.request("GET", "/", &[("if-modified-since", modified)]).await;
    assert_eq!((again.status, again.body.len()), (304, 0));

    for path in ["/.secret", "/assets/missing.js", "/assets/../.secret", "/%2e%2e/x"] {
        assert_eq!(dashboard.get(path).await.status, 404, "{path}");
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn text_is_compressed_for_clients_that_accept_gzip() {
    let dir = dashboard_dir();
    let dashboard = Dashboard::start(&["--page-dir", dir.path().to_str().unwrap()]).await;
    let path = "/assets/app-1a2b.js";
    let plain = dashboard.get(path).await;
    assert_eq!((plain.header("content-encoding"), plain.body.len()), (None, 1100));
    let small = dashboard.request("GET", path, &[("accept-encoding", "gzip")]).await;
    assert_eq!(small.header("content-encoding"), Some("gzip"));
    assert!(small.body.len() < 500, "{} bytes", small.body.len());
    dashboard.stop().await;
}

#[tokio::test]
async fn without_a_built_dashboard_a_page_says_how_to_build_it() {
    let dir = tempfile::tempdir().unwrap();
    let dashboard = Dashboard::start(&["--page-dir", dir.path().to_str().unwrap()]).await;
    for path in ["/", "/index.html"] {
        let response = dashboard.get(path).await;
        assert_eq!(response.status, 200, "{path}");
        assert!(response.text().contains("make page"));
        assert!(!response.text().contains("<style"), "the policy would block it");
    }
    assert_eq!(dashboard.get("/assets/x.js").await.status, 404);
    dashboard.stop().await;
}

#[tokio::test]
async fn an_unchanged_embedded_file_is_not_sent_again() {
    let dashboard = Dashboard::start(&[]).await;
    let index = dashboard.get("/").await;
    assert_eq!(index.status, 200);
    assert_eq!(index.header("content-type"), Some("text/html; charset=utf-8"));
    // Without a built dashboard there is only the page with instructions, which has no entity tag.
    if let Some(tag) = index.header("etag") {
        let again = dashboard.request("GET", "/", &[("if-none-match", tag)]).await;
        assert_eq!((again.status, again.body.len(), again.header("etag")), (304, 0, Some(tag)));
        let other = dashboard.request("GET", "/", &[("if-none-match", "\"other\"")]).await;
        assert_eq!(other.status, 200);
    } else {
        assert!(index.text().contains("make page"));
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn the_dashboard_can_be_installed_as_an_app() {
    let dir = dashboard_dir();
    let public = concat!(env!("CARGO_MANIFEST_DIR"), "/../static/public");
    for file in std::fs::read_dir(public).unwrap() {
        let file = file.unwrap();
        std::fs::copy(file.path(), dir.path().join(file.file_name())).unwrap();
    }
    let dir = dir.path().to_str().unwrap();
    let dashboard = Dashboard::start(&["--page-dir", dir, "--base-path", "/monitor"]).await;
    let manifest = dashboard.get("/monitor/manifest.webmanifest").await;
    assert_eq!(manifest.status, 200);
    assert_eq!(manifest.header("content-type"), Some("application/manifest+json"));
    let policy = manifest.header("content-security-policy").unwrap();
    assert!(policy.contains("manifest-src 'self'") && policy.contains("img-src 'self'"));

    let manifest = manifest.json();
    // The URL is relative to the manifest, so that it works under any base path.
    assert_eq!((&manifest["start_url"], &manifest["scope"]), (&"./".into(), &"./".into()));
    let icons = manifest["icons"].as_array().unwrap();
    assert!(icons.iter().any(|icon| icon["purpose"] == "maskable"));
    for icon in icons {
        let (source, kind) = (icon["src"].as_str().unwrap(), icon["type"].as_str().unwrap());
        let response = dashboard.get(&format!("/monitor/{source}")).await;
        assert_eq!(
            (response.status, response.header("content-type")),
            (200, Some(kind)),
            "{source}"
        );
    }
    let index = include_str!("../../../static/index.html");
    // Without credentials, a proxy that asks for a password rejects the request for the manifest.
    let link =
        r#"<link rel="manifest" crossorigin="use-credentials" href="./manifest.webmanifest" />"#;
    assert!(index.contains(link), "{index}");
    dashboard.stop().await;
}
