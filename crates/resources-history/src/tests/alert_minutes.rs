//! Tests that an alert keeps the samples around its start.

use super::*;

#[test]
fn an_alert_keeps_the_minutes_around_its_start_for_as_long_as_it_is_kept() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let begin_ms = this_hour_ms() - 3 * HOUR_MS;
    for minute in 0..180 {
        for host in ["a", "b"] {
            recorder.receive_sample(&Sample::of(host, minute, begin_ms + minute * 60_000), 0);
        }
    }
    recorder.commit(now_ms()).unwrap();
    let (connection, since_ms) = (dir.connect(), begin_ms + 55 * 60_000);
    let alert = "INSERT INTO alert (id, host, kind, since_ms, timestamp_ms) VALUES ('1', 'a', 'usage', ?1, ?1)";
    connection.execute(alert, [since_ms]).unwrap();
    let minutes = |host| {
        let rows = rows(&connection, Tier::Raw, host, "cpu").into_iter();
        rows.map(|row| (row.0 - begin_ms / 1_000) / 60).collect::<Vec<_>>()
    };
    let is_kept = |host, after_ms: u64| {
        read::is_kept_for_alert(
            &connection,
            host,
            &["cpu".into()],
            &(since_ms - 600_000..since_ms + after_ms),
        )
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

#[test]
fn an_alert_keeps_only_its_own_series_and_only_four_times_a_day() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let begin_ms = now_ms() / DAY_MS * DAY_MS - DAY_MS;
    let list = |kind| {
        let items = ["db", "shop:80"].map(|name| serde_json::json!({"name": name, "state": "ok"}));
        serde_json::json!({"kind": kind, "every_ms": 60_000, "items": items})
    };
    let more = format!(r#","lists":[{},{}]"#, list("container"), list("check"));
    for minute in 0..240 {
        for host in ["a", "b"] {
            let sample = Sample::of(host, minute, begin_ms + minute * 60_000);
            recorder.receive_sample(&Sample { more: more.clone(), ..sample }, 0);
        }
    }
    recorder.commit(now_ms()).unwrap();
    let connection = dir.connect();
    let raise = |host: &str, resource: &str, minute: u64| {
        let alert = "INSERT INTO alert (id, host, resource, kind, since_ms, timestamp_ms)
                     VALUES (?2 || ?3, ?1, ?2, 'failed', ?3, ?3)";
        connection.execute(alert, (host, resource, begin_ms + minute * 60_000)).unwrap();
    };
    (1..8).for_each(|number| raise("a", "container:db", number * 30));
    raise("b", "container:shop:80:memory", 30);
    raise("resources.checks", "check:shop:80", 200);

    recorder.sweep_all(begin_ms + 100 * DAY_MS);
    for (series, minutes) in [
        ("container:db:state", [80, 0]),
        ("container:shop:80:state", [0, 20]),
        ("cpu", [80, 20]),
        ("check:shop:80:state", [20, 20]),
        ("check:db:state", [0, 0]),
    ] {
        let kept = ["a", "b"].map(|host| rows(&connection, Tier::Raw, host, series).len());
        assert_eq!(kept, minutes, "{series}");
    }
    let range_ms = begin_ms + 25 * 60_000..begin_ms + 35 * 60_000;
    let is_kept = |series: &str| {
        read::is_kept_for_alert(&connection, "a", &[series.into()], &range_ms).unwrap()
    };
    assert_eq!(["container:db:state", "check:db:state"].map(is_kept), [true, false]);
}
