//! Tests `POST /api/v1/check-import`. A browser test covers roles, and saving the result.

use serde_json::json;

use crate::dashboard::Dashboard;

const GATUS: &str = "endpoints: [{ name: db, url: 'tcp://localhost:1' }]";

#[tokio::test]
async fn a_file_is_converted_within_its_own_limits_unless_editing_is_locked() {
    let dashboard = Dashboard::start_personal(&["--base-path", "/monitor"]).await;
    let path = "/monitor/api/v1/check-import";
    let converted = dashboard.send("POST", path, &[], GATUS).await.json();
    assert_eq!(
        converted["entries"][0]["table"],
        json!({"url": "tcp://localhost:1", "every": "1m"})
    );
    // Larger than any other request may be.
    let large = dashboard.send("POST", path, &[], &"#".repeat(3 << 20)).await;
    assert!(large.status == 400 && large.text().contains("2 MiB"), "{}", large.text());
    for (path, limit) in [
        (path, "256 MiB"),
        ("/monitor/api/v1/settings/rules/changes", "2 MiB"),
        ("/monitor/api/v1/silences", "16 KiB"),
    ] {
        let refused = dashboard.request("POST", path, &[("content-length", "268435457")]).await;
        assert!(refused.status == 413 && refused.text().contains(limit), "{}", refused.text());
    }
    // A client that sends all of its body before it reads still gets the error.
    let sent = dashboard.send("POST", "/monitor/api/v1/silences", &[], &" ".repeat(12 << 20)).await;
    assert_eq!(sent.status, 413);
    dashboard.stop().await;

    let locked = Dashboard::start_personal(&["--editing", "off"]).await;
    assert_eq!(locked.send("POST", "/api/v1/check-import", &[], GATUS).await.status, 423);
    locked.stop().await;
}
