//! Tests hosts that join and leave the fleet, and the reuse of their indices.

use super::*;

#[test]
fn a_full_fleet_takes_no_new_host_and_updates_the_others() {
    let mut fleet = Fleet::new(1);
    fleet.receive(analysis("a", 1, 0.0), 0);
    assert_eq!(fleet.receive(analysis("b", 1, 0.0), 0), Applied::FleetFull);
    assert_eq!(fleet.receive(analysis("a", 2, 0.0), 0), Applied::Newest);
    assert_eq!(fleet.len(), 1);
}

#[test]
fn hosts_unseen_for_long_are_forgotten_and_free_their_slots() {
    let mut fleet = Fleet::new(2);
    fleet.receive(analysis("a", 1, 0.0), 1_000);
    fleet.receive(analysis("b", 1, 0.0), 2_000);
    assert_eq!(fleet.forget_unseen_since(1_000, |_| false), 0);
    assert_eq!(fleet.forget_unseen_since(1_001, |_| false), 1);
    assert_eq!(fleet.receive(analysis("c", 1, 0.0), 3_000), Applied::Newest);
    let changes = fleet.changes();
    assert_eq!(changes.get("gone"), None, "the first was never sent");
    let names: Vec<_> = changes["hosts"].as_array().unwrap().iter().collect();
    assert_eq!(names, [&json!([1, {"host": "b"}]), &json!([0, {"host": "c"}])]);
}

#[test]
fn a_host_restored_from_history_replaces_nothing_newer() {
    let mut fleet = Fleet::new(2);
    let restore = |fleet: &mut Fleet, analysis: Analysis| {
        let body = serde_json::to_vec(&analysis).unwrap().into();
        let received_ms = analysis.timestamp_ms;
        fleet.restore(&analysis.into(), &body, received_ms)
    };
    fleet.receive(analysis("alive", 9_000, 1.0), 9_000);
    assert!(!restore(&mut fleet, analysis("alive", 8_000, 2.0)));
    assert!(restore(&mut fleet, analysis("dead", 1_000, 3.0)));
    // A newer analysis is found later, once history has read what was published while the server
    // was down.
    assert!(restore(&mut fleet, analysis("dead", 5_000, 4.0)));
    assert!(!restore(&mut fleet, analysis("dead", 5_000, 4.0)));
    let [alive, dead] = [0_usize, 1].map(|host| hosts(&fleet)[host].clone());
    assert_eq!((&alive["cpu_percentage"], &dead["cpu_percentage"]), (&json!(1.0), &json!(4.0)));
    assert_eq!(dead["received_ms"], 5_000);
    let recent = fleet.recent("dead", 0, 9_000).unwrap();
    assert_eq!(recent.samples.len(), 1, "between them some may miss");
}

#[test]
fn a_removed_host_returns_only_with_a_newer_sample() {
    let mut fleet = Fleet::new(1);
    let host = HostName::new("a").unwrap();
    fleet.receive(analysis("a", 1_000, 0.0), 1_000);
    fleet.changes();
    assert!(fleet.remove(&host, 2_000));
    assert_eq!(fleet.len(), 0);
    assert_eq!(fleet.changes()["gone"], json!([0]));
    assert_eq!(fleet.replay(analysis("a", 2_000, 0.0), 2_000), Applied::Removed);
    assert!(!fleet.has_changes());
    assert_eq!(fleet.receive(analysis("a", 2_001, 0.0), 3_000), Applied::Newest);
    // The same removal has no effect when it is read again, or after newer samples.
    assert!(!fleet.remove(&host, 2_000));
    assert_eq!(fleet.len(), 1);
}

#[test]
fn a_clock_that_is_ahead_keeps_no_removed_host() {
    let mut fleet = Fleet::new(1);
    fleet.receive(analysis("a", 60_000, 0.0), 1_000);
    assert!(fleet.remove(&HostName::new("a").unwrap(), 1_500));
}

#[test]
fn an_index_is_reused_after_browsers_were_sent_that_its_host_is_gone() {
    let mut fleet = Fleet::new(3);
    fleet.receive(analysis("a", 1, 0.0), 1_000);
    fleet.receive(analysis("b", 1, 0.0), 2_000);
    fleet.changes();
    fleet.forget_unseen_since(2_000, |_| false);
    fleet.receive(analysis("a", 9, 0.0), 3_000);
    assert!(fleet.has_changes());
    let changes = fleet.changes();
    assert_eq!((&changes["gone"], &changes["hosts"][0][0]), (&json!([0]), &json!(2)));
    fleet.receive(analysis("c", 1, 0.0), 3_000);
    assert_eq!(fleet.changes()["hosts"][0][0], 0);
    fleet.forget_unseen_since(u64::MAX, |_| false);
    assert_eq!(fleet.changes(), json!({"number": 1, "server_time_ms": 0, "gone": [2, 1, 0]}));
    assert!(!fleet.has_changes());
}

#[test]
fn points_are_those_of_the_host_that_the_dashboard_knows_by_the_index() {
    let mut fleet = Fleet::new(1);
    fleet.receive(analysis("a", 1, 1.0), 1);
    let series = |fleet: &Fleet, number| {
        let mut indices = vec![0, 7];
        let taken = fleet.take_series(&mut indices, number);
        (taken.iter().map(|(index, _)| *index).collect::<Vec<_>>(), indices)
    };
    assert_eq!(series(&fleet, 0), (vec![], vec![0]), "not sent yet; there is no host 7");
    fleet.take_changes(1, 0);
    assert_eq!(series(&fleet, 1), (vec![0], vec![]));
    fleet.forget_unseen_since(5, |_| false);
    assert_eq!(series(&fleet, 1), (vec![], vec![]), "it is no more");
    fleet.take_changes(2, 0);
    fleet.receive(analysis("b", 9, 2.0), 9);
    fleet.take_changes(3, 0);
    assert_eq!(series(&fleet, 1), (vec![], vec![0]), "the page still takes 0 for a");
    assert_eq!(series(&fleet, 3), (vec![0], vec![]));
}

#[test]
fn a_display_name_may_precede_the_first_sample_and_ends_with_its_host() {
    let (mut fleet, host) = (Fleet::new(10), HostName::new("a").unwrap());
    let sent_name = |fleet: &mut Fleet, at_ms| {
        fleet.receive(analysis("a", at_ms, 1.0), at_ms);
        fleet.take_changes(1, at_ms).hosts.remove(0).1.display_name
    };
    let mut settings = HostSettings::default();
    settings.display_name = "Büro".parse().ok();
    fleet.set_settings(host.clone(), settings);
    assert_eq!(sent_name(&mut fleet, 1_000).as_deref(), Some("Büro"));
    assert!(fleet.remove(&host, 2_000));
    fleet.take_changes(2, 2_000);
    assert_eq!(sent_name(&mut fleet, 3_000), None);
}
