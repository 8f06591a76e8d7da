//! Tests properties of the fleet that hold for any analyses in any order.

use std::collections::BTreeSet;

use proptest::prelude::*;

use super::*;
use crate::client::View;
use crate::protocol::{CLOSEST_MS, Field, POINTS_KEPT, Snapshot};

proptest! {
    // Each case has up to 7,200 samples, and only two parameters.
    #![proptest_config(ProptestConfig::with_cases(48))]

    /// At any interval and in any order, a host's sparkline covers two minutes without a gap, and
    /// ends with the newest sample.
    #[test]
    fn points_cover_two_minutes_of_a_host_that_samples_often(
        interval_ms in 50_u64..1_000,
        backlog in prop::sample::select(vec!["none", "oldest first", "newest first"]),
    ) {
        const SPAN_MS: u64 = 120_000;
        let mut fleet = Fleet::new(1);
        let times: Vec<u64> = (0..=3 * SPAN_MS / interval_ms).map(|i| 1_000 + i * interval_ms).collect();
        let (late, live) = times.split_at(if backlog == "none" { 0 } else { times.len() - 1 });
        for timestamp_ms in live {
            fleet.receive(analysis("a", *timestamp_ms, 1.0), 0);
        }
        let late: Vec<u64> = match backlog {
            "newest first" => late.iter().rev().copied().collect(),
            _ => late.to_vec(),
        };
        for timestamp_ms in late {
            fleet.receive(analysis("a", timestamp_ms, 1.0), 0);
        }
        let points = fleet.table.get("a").unwrap().point_times();
        prop_assert!(points.len() <= POINTS_KEPT);
        prop_assert_eq!(points.last(), times.last());
        prop_assert!(points[points.len() - 1] - points[0] >= SPAN_MS);
        for pair in points.windows(2) {
            prop_assert!(pair[1] - pair[0] <= CLOSEST_MS, "{:?}", pair);
        }
    }
}

proptest! {
    /// The samples come from three consecutive runs of one host, as after restarts of its tracker.
    #[test]
    fn any_order_of_any_subset_gives_the_newest_state_and_sorted_unique_points(
        picks in prop::collection::vec((0_u64..3, 0_u64..150), 1..400),
    ) {
        let mut fleet = Fleet::new(1);
        let timestamp = |(run, sequence): (u64, u64)| 1_000 + run * 1_000_000 + sequence * 2_000;
        for pick in &picks {
            fleet.receive(sample(&format!("run-{}", pick.0), pick.1, timestamp(*pick)), 0);
        }
        let newest = *picks.iter().max().unwrap();
        prop_assert_eq!(latest(&fleet), (timestamp(newest).into(), newest.1.into()));

        let all: BTreeSet<u64> = picks.iter().map(|pick| timestamp(*pick)).collect();
        let last: Vec<u64> = all.iter().rev().take(POINTS_KEPT).rev().copied().collect();
        prop_assert_eq!(fleet.table.get("a").unwrap().point_times(), last);
    }

    /// This holds wherever the snapshot is taken and the batches end.
    #[test]
    fn a_snapshot_and_the_changes_after_it_give_the_whole_state(
        steps in prop::collection::vec(step(), 1..60),
        snapshot_at in 0_usize..60,
    ) {
        let mut fleet = Fleet::new(4);
        let mut view: Option<View> = None;
        let mut number = 0;
        for (at, step) in steps.iter().chain([&Step::Send]).enumerate() {
            // Far enough apart that late samples are sent with the next changes.
            let now_ms = 1_000_000 + at as u64 * 11_000;
            match step {
                Step::Receive(body) => {
                    let bytes = serde_json::to_vec(body).unwrap();
                    let analysis = serde_json::from_slice(&bytes).unwrap();
                    fleet.apply_read(analysis, bytes.into(), ReceiveTime::at(now_ms));
                }
                Step::Forget(ago_ms) => {
                    fleet.forget_unseen_since(now_ms - ago_ms, |_| false);
                }
                Step::Send => {
                    number += 1;
                    let changes = Message::<Analysis>::Changes(fleet.take_changes(number, now_ms));
                    if let Some(view) = &mut view {
                        view.read(&serde_json::to_string(&changes).unwrap()).unwrap();
                        same(view, &fleet)?;
                    }
                }
            }
            if at == snapshot_at {
                let mut new = View::default();
                new.read(&snapshot(&fleet, number, now_ms)).unwrap();
                view = Some(new);
            }
        }
    }

    /// A dashboard gets every point once: when it begins to show the host, or with later changes.
    #[test]
    fn every_point_is_sent_once(
        steps in prop::collection::vec((0_u64..300, any::<bool>()), 1..80),
        looks_at in 0_usize..80,
    ) {
        let mut fleet = Fleet::new(1);
        let mut shown: Option<Vec<u64>> = None;
        let mut newest_ms = 0;
        for (at, (timestamp_ms, is_batch)) in steps.iter().chain([&(0, true)]).enumerate() {
            // Too far apart to be thinned out.
            let timestamp_ms = 1_000 + timestamp_ms * 1_000;
            fleet.receive(analysis("a", timestamp_ms, 1.0), 0);
            newest_ms = newest_ms.max(timestamp_ms);
            if at == looks_at {
                let series = fleet.series(&[0]);
                shown = Some(series.first().map(|(_, series)| times(series)).unwrap_or_default());
            }
            if *is_batch {
                let changes = fleet.take_changes(1, 0);
                if let Some(shown) = &mut shown {
                    shown.extend(changes.points.iter().map(|point| point.1));
                    shown.extend(changes.rows.iter().map(|_| newest_ms));
                }
            }
        }
        if let Some(mut shown) = shown {
            shown.sort_unstable();
            prop_assert_eq!(fleet.table.get("a").unwrap().point_times(), shown);
        }
    }
}

fn times(series: &Series) -> Vec<u64> {
    let gaps = series.0.chunks(2).map(|pair| pair[0]);
    gaps.scan(0, |at, gap| {
        *at += gap;
        Some(*at)
    })
    .collect()
}

#[derive(Debug, Clone)]
enum Step {
    Receive(Value),
    /// Forgets the hosts that sent nothing for this long.
    Forget(u64),
    Send,
}

/// Analyses of six hosts for a fleet of four, with each metric present or absent.
fn step() -> impl Strategy<Value = Step> {
    let level = || prop::sample::select(vec!["LOW", "MEDIUM", "HIGH"]);
    let values = (
        prop::option::of(0_u32..=100),
        prop::option::of((1_u64..5, 0_u64..100)),
        prop::option::of(prop::collection::vec(0.0..1e7_f64, 1..3)),
        prop::option::of(-20_i32..90),
        prop::option::of(0_u64..100),
        prop::option::of(prop::collection::btree_map("[ab]", "[xy]", 0..2)),
        prop::option::of(0_u64..3),
        prop::option::of(500_u64..3_000),
    );
    let receive = ("[a-f]", 0_u64..60, 0_u32..=1_000, level(), level(), values).prop_map(
        |(host, second, cpu, cpu_level, level, values)| {
            let (disk, memory, networks, celsius, uptime, labels, dropped, interval_ms) = values;
            let mut body = json!({
                "host": host, "timestamp_ms": 1_000_000 + second * 1_000,
                "cpu_percentage": f64::from(cpu) / 10.0, "cpu_result": cpu_level, "level": level,
                "resources": [],
                "uptime_seconds": uptime, "dropped": dropped, "interval_ms": interval_ms,
            });
            if let Some(percentage) = disk {
                body["resources"] =
                    json!([{"name": "disk:/", "percentage": percentage, "level": level}]);
            }
            if let Some((total, used)) = memory {
                body["memory"] = json!({"total_bytes": total * 100, "used_bytes": used});
            }
            if let Some(networks) = networks {
                body["networks"] = networks
                    .iter()
                    .map(|bytes| {
                        json!({
                            "interface": "eth0", "received_bytes_per_second": bytes,
                            "transmitted_bytes_per_second": bytes / 2.0,
                        })
                    })
                    .collect();
            }
            if let Some(celsius) = celsius {
                body["temperatures"] = json!([{"label": "core", "celsius": celsius}]);
            }
            if let Some(labels) = labels {
                body["system"] = json!({});
                body["labels"] = json!(labels);
            }
            Step::Receive(body)
        },
    );
    prop_oneof![8 => receive, 1 => (0_u64..400_000).prop_map(Step::Forget), 3 => Just(Step::Send)]
}

/// The snapshot for a dashboard that connects now.
fn snapshot(fleet: &Fleet, number: u64, server_time_ms: u64) -> String {
    let (hosts, rows) = fleet.snapshot(server_time_ms);
    let message = Message::<Analysis>::Snapshot(Snapshot {
        checks: crate::protocol::CheckCounts::default(),
        protocol: 2,
        session: "s".into(),
        number,
        server_version: "0".into(),
        server_time_ms,
        push_interval_ms: 0,
        add_host_command: "".into(),
        link: serde_json::from_value(json!({"state": "up", "since_ms": 0})).unwrap(),
        history: serde_json::from_value(json!({"state": "off"})).unwrap(),
        pipeline: serde_json::from_value(json!({"state": "flowing", "since_ms": 0})).unwrap(),
        hosts,
        rows,
    });
    serde_json::to_string(&message).unwrap()
}

/// Checks that a dashboard with all messages shows the state of the fleet.
fn same(view: &View, fleet: &Fleet) -> Result<(), TestCaseError> {
    prop_assert_eq!(view.hosts().len(), fleet.len());
    for (index, entry) in fleet.table.by_name() {
        let host = &view.hosts()[&index];
        prop_assert_eq!(&host.info, &entry.info());
        let (mut shown, mut actual) = (host.metrics.unwrap(), entry.metrics());
        prop_assert!(shown.received_ms().abs_diff(actual.received_ms()) <= 150);
        shown.set(Field::Received, Some(0));
        actual.set(Field::Received, Some(0));
        prop_assert_eq!(shown, actual);
    }
    Ok(())
}
