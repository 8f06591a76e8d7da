//! Tests samples that arrive late, or are replayed after startup.

use super::*;
use crate::protocol::POINTS_KEPT;

#[test]
fn replayed_samples_fill_the_charts_and_do_not_count_as_late() {
    let mut fleet = Fleet::new(2);
    fleet.receive(sample("r", 400, 400_000), 400_000);
    fleet.changes();
    for second in 100..=400 {
        fleet.replay(sample("r", second, second * 1_000), second * 1_000);
    }
    assert!(fleet.has_changes());
    let changes = fleet.changes();
    assert_eq!((changes.get("hosts"), changes.get("rows")), (None, None), "it has the same newest");
    assert_eq!(changes["points"].as_array().unwrap().len(), POINTS_KEPT - 1);
    assert_eq!(latest(&fleet).1, 400);
    assert_eq!(fleet.recent("a", 0, u64::MAX).unwrap().samples.len(), 301);
    let points: Vec<u64> = (240..=400).map(|second| second * 1_000).collect();
    assert_eq!(fleet.table.get("a").unwrap().point_times(), points);
    assert_eq!(fleet.replay(analysis("b", 5, 1.0), 5), Applied::Newest, "one silent since");
}

#[test]
fn replayed_analyses_restore_labels_system_and_thresholds() {
    let with_facts = |sequence: u64, role: &str| {
        let analysis = json!({
            "host": "a", "timestamp_ms": sequence * 1_000, "cpu_percentage": 1.0,
            "cpu_result": "LOW", "level": "LOW", "run": "r", "sequence": sequence,
            "labels": {"role": role}, "system": {"os": role},
            "thresholds": [{"resource": "cpu", "medium": 25, "high": 75}],
        });
        serde_json::from_value::<Analysis>(analysis).unwrap()
    };
    let mut fleet = Fleet::new(1);
    // As after a start: the live view comes first, the replay after it.
    fleet.receive(sample("r", 400, 400_000), 400_000);
    fleet.changes();
    let (before, _) = fleet.detail("a", 0).unwrap();
    assert_eq!(fleet.replay(with_facts(10, "old"), 10_000), LATE, "long before the chart");
    assert_eq!(fleet.changes()["hosts"][0][1]["labels"], json!({"role": "old"}));
    assert_eq!(fleet.replay(with_facts(340, "web"), 340_000), LATE);
    assert_eq!(fleet.changes()["hosts"][0][1]["labels"], json!({"role": "web"}));
    // A dashboard that shows the host gets the facts without waiting for the next sample.
    let (revision, detail) = fleet.detail("a", 0).unwrap();
    assert_ne!(revision, before);
    assert_eq!(detail.system.unwrap().os.as_deref(), Some("web"));
    assert_eq!(detail.thresholds.unwrap().len(), 1);
    assert_eq!(latest(&fleet).1, 400);

    fleet.replay(with_facts(280, "older"), 280_000);
    assert_eq!(fleet.changes().get("hosts"), None, "what is older than that changes nothing");
    fleet.receive(with_facts(401, "now"), 401_000);
    fleet.receive(with_facts(399, "late"), 402_000);
    assert_eq!(*fleet.detail("a", 0).unwrap().1.labels.unwrap(), with_facts(1, "now").labels);
}

#[test]
fn the_progress_of_a_backlog_too_old_for_the_chart_is_sent_every_ten_seconds() {
    let mut fleet = Fleet::new(1);
    for second in 0..600 {
        fleet.receive(sample("r", 10_000 + second, 10_000_000 + second * 1_000), 0);
    }
    fleet.changes();
    let mut batches = 0;
    for sequence in 0..100 {
        fleet.receive(sample("r", sequence, sequence * 1_000), 50_000 + sequence * 200);
        batches += u32::from(fleet.has_changes());
        fleet.changes();
    }
    assert_eq!(batches, 2, "in twenty seconds");
    assert_eq!(fleet.detail("a", 0).unwrap().1.late_samples, Some(100), "in detail at once");
    assert_eq!(hosts(&fleet)[0]["late_samples"], 100);
}

#[test]
fn recent_samples_are_kept_at_full_resolution() {
    let mut fleet = Fleet::new(1);
    for second in [0, 2, 1, 400] {
        fleet.receive(sample("r", second, second * 1_000), 0);
    }
    assert!(fleet.recent("nobody", 0, u64::MAX).is_none());
    let recent = fleet.recent("a", 0, u64::MAX).unwrap();
    let kept: Vec<_> = recent.samples.iter().map(|sample| sample.timestamp_ms()).collect();
    assert_eq!((kept, recent.interval_ms), (vec![400_000], None));
    assert_eq!(recent.samples[0].hundredths("cpu"), Some(0));
}
