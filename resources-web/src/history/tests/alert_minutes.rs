//! An alert keeps the samples around its start.

use super::*;

#[test]
fn an_alert_keeps_the_minutes_around_its_start_for_as_long_as_it_is_kept() {
    let folder = Folder::new();
    let mut recorder = folder.recorder();
    let begin_ms = this_hour_ms() - 3 * HOUR_MS;
    for minute in 0..180 {
        for host in ["a", "b"] {
            recorder.receive_sample(&Sample::of(host, minute, begin_ms + minute * 60_000), 0);
        }
    }
    recorder.commit(now_ms()).unwrap();
    let (connection, since_ms) = (folder.connect(), begin_ms + 55 * 60_000);
    let alert = "INSERT INTO alert (id, host, kind, since_ms, timestamp_ms) VALUES ('1', 'a', 'usage', ?1, ?1)";
    connection.execute(alert, [since_ms]).unwrap();
    let minutes = |host| {
        let rows = rows(&connection, Tier::Raw, host, "cpu").into_iter();
        rows.map(|row| (row.0 - begin_ms / 1_000) / 60).collect::<Vec<_>>()
    };
    let is_kept = |host, after_ms: u64| {
        read::is_kept_for_alert(&connection, host, &(since_ms - 600_000..since_ms + after_ms))
            .unwrap()
    };

    recorder.sweep_all(begin_ms + 100 * DAY_MS);
    assert_eq!((minutes("a"), minutes("b")), ((45..65).collect(), vec![]));
    assert_eq!(
        [is_kept("a", 600_000), is_kept("a", 600_001), is_kept("b", 1)],
        [true, false, false]
    );

    connection.execute("DELETE FROM alert", []).unwrap();
    recorder.sweep_all(begin_ms + 101 * DAY_MS);
    assert_eq!((minutes("a"), is_kept("a", 1)), (vec![], false));
}
