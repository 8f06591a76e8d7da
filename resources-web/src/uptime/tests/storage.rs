//! Tests that uptime follows a host that is renamed or removed.

use super::*;

fn remove(stored: &mut Stored, host: &str, successor: Option<&str>, second: u64) {
    let body = json!({"host": host, "successor": successor, "timestamp_ms": at(second)});
    let topic = format!("{host}.removal");
    stored.recorder.receive(&topic, &body.to_string().into(), None, at(stored.now_s)).unwrap();
    stored.commit();
}

#[test]
fn a_check_keeps_the_results_of_a_location_that_is_renamed_or_removed() {
    let mut stored = Stored::new(100);
    stored.write([listing("old", 0, &[("shop", "ok", 0)])]);
    for second in (4..=40).step_by(4) {
        stored.write([listing("old", second, &[("shop", "answered", 0)])]);
    }
    stored.write([44, 48].map(|second| listing("new", second, &[("shop", "failed", 0)])));
    remove(&mut stored, "old", Some("new"), 50);
    stored.write([sample("new", 52, None)]);
    assert_eq!(stored.host("new", &[], None).0, 52);
    assert_eq!(stored.check("shop"), (0, 48, "0-48 status 503 @new".into()));
    assert_eq!(stored.read(SubjectInput::new(Subject::Host(name("old"))), Period::Day), None);

    remove(&mut stored, "new", None, 60);
    let moved = resources_history::read::follow_host(&stored.connect(), "old", 0).unwrap().unwrap();
    assert_eq!((moved.times_ms, stored.host(&moved.name, &[], None).0), (at(50)..=at(60), 52));
    assert_eq!(resources_history::spans::host_names(&stored.connect()).unwrap(), []);
    assert_eq!(stored.count("host WHERE name IN ('old', 'new')"), 0);
    assert_eq!(stored.check("shop"), (0, 48, "0-48 status 503".into()));
    // Another host of that name inherits nothing, and may be removed too.
    stored.write([listing("new", 80, &[("shop", "ok", 70)])]);
    assert_eq!(stored.host("new", &[], None).0, 0);
    remove(&mut stored, "new", None, 90);
    let again = resources_history::read::follow_host(&stored.connect(), "new", 0).unwrap().unwrap();
    assert_eq!(again.name, moved.name, "the first host of that name is still found");
    assert_eq!(stored.check("shop"), (10, 48, "0-48 status 503".into()));
}

#[test]
fn an_outage_without_a_first_success_that_version_11_stored_is_kept() {
    let mut stored = Stored::new(100);
    stored.write([listing("p", 30, &[("old", "answered", 0)])]);
    stored
        .connect()
        .execute_batch(
            "ALTER TABLE silence DROP status_page; ALTER TABLE removed DROP named_ms;
        ALTER TABLE silence DROP batch; ALTER TABLE silence DROP copy_of;
        ALTER TABLE silence DROP is_over;
        DROP TABLE established_check; DROP TABLE former_quorum; DROP TABLE time_zones;
        PRAGMA user_version = 11",
        )
        .unwrap();
    let mut stored = stored.restart();
    stored.write([listing("p", 60, &[("old", "answered", 0), ("new", "answered", 40)])]);
    assert_eq!([stored.check("old").1, stored.check("new").1], [60, 0]);
}
