//! Tests browsers that read more slowly than changes arrive, and browsers that resume.

use super::*;

#[tokio::test(start_paused = true)]
async fn a_browser_that_reads_nothing_is_disconnected_after_ten_seconds() {
    let browser = connect();
    tokio::task::yield_now().await;
    // The channel holds the snapshot and one batch.
    let started = Instant::now();
    for timestamp_ms in 1..10 {
        browser.change(timestamp_ms);
    }
    assert_eq!(browser.session.await.unwrap(), End::TooSlow);
    assert_eq!(started.elapsed().as_secs(), 10);
}

#[tokio::test(start_paused = true)]
async fn a_browser_that_fell_behind_gets_a_snapshot_at_most_once_a_second() {
    let mut browser = connect();
    assert_eq!(browser.next().await["type"], "snapshot");
    let synced = Instant::now();
    // Send more than the journal keeps, while the session cannot run.
    for timestamp_ms in 1..3_000 {
        browser.change(timestamp_ms);
    }
    let snapshot = browser.next().await;
    assert_eq!(snapshot["type"], "snapshot");
    assert_eq!(snapshot["rows"][0][2], 2_999);
    assert_eq!(synced.elapsed().as_millis() / 10, 100, "not before a second was over");
    browser.change(3_000);
    let changes = browser.next().await;
    assert_eq!((&changes["type"], &changes["rows"]), (&json!("changes"), &json!([[0, 1, 1]])));
}

#[tokio::test(start_paused = true)]
async fn a_browser_more_than_two_seconds_behind_skips_to_the_newest() {
    let mut browser = connect();
    assert_eq!(browser.next().await["type"], "snapshot");
    for timestamp_ms in 1..=10 {
        browser.change(timestamp_ms);
    }
    sleep(Duration::from_millis(1_900)).await;
    assert_eq!(browser.next().await["number"], 1);
    assert_eq!(browser.next().await["number"], 2);
    assert_eq!(browser.next().await["number"], 3, "it is not too old yet");
    sleep(Duration::from_millis(200)).await;
    // These were in the channel.
    assert_eq!(browser.next().await["number"], 4);
    assert_eq!(browser.next().await["number"], 5);
    let snapshot = browser.next().await;
    assert_eq!((&snapshot["type"], &snapshot["number"]), (&json!("snapshot"), &json!(10)));
    browser.change(11);
    assert_eq!(browser.next().await["number"], 11);
}

#[tokio::test(start_paused = true)]
async fn changes_during_a_slow_snapshot_follow_it_without_a_second_snapshot() {
    let mut browser = connect();
    assert_eq!(browser.snapshot().await["type"], "snapshot");
    for timestamp_ms in 1..=3 {
        browser.change(timestamp_ms);
    }
    sleep(Duration::from_secs(3)).await;
    // Two are in the channel; the snapshot waits behind them.
    assert_eq!(browser.next().await["number"], 1);
    tokio::task::yield_now().await;
    browser.change(4);
    sleep(Duration::from_secs(3)).await;
    assert_eq!(browser.next().await["number"], 2);
    let snapshot = browser.next().await;
    assert_eq!((&snapshot["type"], &snapshot["number"]), (&json!("snapshot"), &json!(3)));
    let changes = browser.next().await;
    assert_eq!((&changes["type"], &changes["number"]), (&json!("changes"), &json!(4)));
}

#[tokio::test(start_paused = true)]
async fn a_browser_that_resumes_is_sent_all_it_missed_however_old() {
    let mut browser = connect();
    let snapshot = browser.next().await;
    let last = format!("{}.0", snapshot["session"].as_str().unwrap());
    for timestamp_ms in 1..=10 {
        browser.change(timestamp_ms);
    }
    sleep(Duration::from_secs(60)).await;
    let mut back = connect_to(Arc::clone(&browser.live), Some(last.parse().unwrap()));
    assert_eq!(back.next().await["type"], "resumed");
    for number in 1..=10 {
        assert_eq!(back.next().await["number"], number);
    }
}
