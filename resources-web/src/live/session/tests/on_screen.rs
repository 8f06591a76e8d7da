//! Tests the messages that a dashboard gets about the hosts that it shows.

use super::*;
use crate::protocol::POINTS_KEPT;

#[tokio::test(start_paused = true)]
async fn details_are_sent_at_once_and_with_each_newer_analysis() {
    let mut browser = connect();
    assert_eq!(browser.next().await["type"], "snapshot");
    browser.change(1);
    browser.change(2);
    assert_eq!(browser.next().await["type"], "changes");
    assert_eq!(browser.next().await["type"], "changes");
    browser.look(&[0, 9], &["a", "b"]).await;
    let points = browser.next().await;
    assert_eq!(
        (&points["type"], &points["hosts"]),
        (&json!("points"), &json!([[0, [1, 10, 1, 10]]]))
    );
    let detail = browser.next().await;
    assert_eq!((&detail["type"], &detail["host"]), (&json!("detail"), &json!("a")));
    assert_eq!(detail["analysis"]["timestamp_ms"], 2);
    assert_eq!((&detail["received_ms"], &detail["late_samples"]), (&json!(2), &json!(0)));
    let unknown = browser.next().await;
    let time = &unknown["server_time_ms"];
    let nothing = json!({"type": "detail", "server_time_ms": time, "host": "b", "analysis": null});
    assert_eq!(unknown, nothing);

    // The row is on the screen already, and the other host is still unknown.
    browser.look(&[0], &["a", "b"]).await;
    browser.change(3);
    assert_eq!(browser.next().await["type"], "changes");
    let detail = browser.next().await;
    assert_eq!((&detail["host"], &detail["analysis"]["timestamp_ms"]), (&json!("a"), &json!(3)));
    browser.live.forget_unseen_since(u64::MAX);
    browser.live.push_changes(4);
    assert_eq!(browser.next().await["gone"], json!([0]));
    let detail = browser.next().await;
    assert_eq!((&detail["host"], &detail["analysis"]), (&json!("a"), &json!(null)));

    browser.look(&[], &[]).await;
    browser.change(5);
    assert_eq!(browser.next().await["type"], "changes");
    assert_eq!(browser.next().await["type"], "heartbeat", "no host is on the screen");
}

#[tokio::test(start_paused = true)]
async fn details_are_sent_again_after_a_snapshot() {
    let mut browser = connect();
    assert_eq!(browser.next().await["type"], "snapshot");
    browser.change(1);
    assert_eq!(browser.next().await["type"], "changes");
    browser.look(&[0], &["a"]).await;
    assert_eq!(browser.next().await["type"], "points");
    assert_eq!(browser.next().await["type"], "detail");
    for second in 2..3_000 {
        browser.change(second * 1_000);
    }
    assert_eq!(browser.next().await["type"], "snapshot");
    let points = browser.next().await;
    assert_eq!(points["type"], "points");
    assert_eq!(points["hosts"][0][1].as_array().unwrap().len(), 2 * POINTS_KEPT);
    assert_eq!(browser.next().await["analysis"]["timestamp_ms"], 2_999_000);
}

#[tokio::test(start_paused = true)]
async fn a_browser_that_never_catches_up_is_sent_its_details_once_a_second() {
    let mut browser = connect();
    assert_eq!(browser.next().await["type"], "snapshot");
    browser.change(1);
    assert_eq!(browser.next().await["type"], "changes");
    for timestamp_ms in 2..20 {
        browser.change(timestamp_ms);
    }
    browser.send_look(&[0], &["a"]).await;
    let looked_at = Instant::now();
    let mut responses = Vec::new();
    let mut timestamp_ms = 20;
    while looked_at.elapsed() < Duration::from_secs(10) {
        // The browser reads one message while two more are appended.
        browser.change(timestamp_ms);
        browser.change(timestamp_ms + 1);
        timestamp_ms += 2;
        sleep(Duration::from_millis(100)).await;
        let message = browser.next().await;
        if matches!(message["type"].as_str(), Some("points" | "detail")) {
            responses.push((looked_at.elapsed(), message));
        }
    }
    let first = |kind: &str| {
        let (after, _) = responses.iter().find(|(_, response)| response["type"] == kind).unwrap();
        after.as_millis()
    };
    assert!(first("points") <= 1_500 && first("detail") <= 1_500, "{responses:?}");
    let details = responses.iter().filter(|(_, response)| response["type"] == "detail").count();
    assert!((8..=20).contains(&details), "{details} in ten seconds");
}

#[tokio::test(start_paused = true)]
async fn the_last_look_within_200_ms_counts() {
    let mut browser = connect();
    assert_eq!(browser.next().await["type"], "snapshot");
    browser.change(1);
    assert_eq!(browser.next().await["type"], "changes");
    let sent_at = Instant::now();
    browser.send_look(&[0], &["b", "b"]).await;
    assert_eq!(browser.next().await["type"], "points");
    assert_eq!(browser.next().await["host"], "b");
    assert_eq!(sent_at.elapsed(), Duration::ZERO, "the first at once, and each host once");
    for host in ["c", "d", "e"] {
        browser.send_look(&[], &[]).await;
        browser.send_look(&[0], &[host]).await;
    }
    // As only the last look counts, the row never left the screen.
    let response = browser.next().await;
    assert_eq!((&response["type"], &response["host"]), (&json!("detail"), &json!("e")));
    assert_eq!(sent_at.elapsed().as_millis() / 10, 20);
    assert_eq!(browser.next().await["type"], "heartbeat", "nothing else");
}

#[tokio::test(start_paused = true)]
async fn a_detail_has_all_metrics_and_only_the_lists_that_changed() {
    let mut browser = connect();
    let fans = json!({"kind": "fan", "every_ms": 60_000});
    let lists = json!([crate::live::tests::containers(&[("db", "ok", 5)]), fans]);
    browser.live.receive_now("a", 1, json!({"lists": lists}));
    browser.snapshot().await;
    browser.send_look(&[], &["a"]).await;
    let first = browser.next().await;
    assert_eq!(first["metrics"], json!({"cpu": {"value": 1.0, "unit": "%"}}));
    assert_eq!(
        first["lists"][0]["metrics"]["container:db:memory"],
        json!({"value": 5.0, "unit": "B"})
    );
    for (at_ms, lists, sent) in [(2, json!([]), json!(null)), (3, json!([fans]), json!("fan"))] {
        browser.live.receive_now("a", at_ms, json!({"lists": lists}));
        assert_eq!(browser.next().await["type"], "changes");
        let detail = browser.next().await;
        assert_eq!(detail["list_kinds"], json!(["container", "fan"]));
        assert_eq!(detail["lists"][0]["list"]["kind"], sent);
    }
}
