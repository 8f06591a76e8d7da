//! Tests which messages browsers are sent.

use super::*;

#[test]
fn samples_without_a_row_are_sent_as_points() {
    let mut fleet = Fleet::new(1);
    fleet.receive(analysis("a", 10_000, 1.5), 0);
    fleet.receive(analysis("a", 30_000, 3.0), 0);
    assert_eq!(fleet.series(&[0]), [], "sent with the next changes");
    let changes = fleet.changes();
    assert_eq!(changes["points"], json!([[0, 10_000, 15]]));
    assert_eq!(changes["rows"], json!([[0, 2061, 30_000, 0, 30, 0]]));

    fleet.receive(analysis("a", 20_000, 2.0), 0);
    assert_eq!(fleet.series(&[7, 0]), [(0, Series(vec![10_000, 15, 20_000, 30]))]);
    let changes = fleet.changes();
    assert_eq!((&changes["points"], changes.get("rows")), (&json!([[0, 20_000, 20]]), None));
    assert_eq!(fleet.series(&[0]), [(0, Series(vec![10_000, 15, 10_000, 20, 10_000, 30]))]);
    assert!(!fleet.has_changes());
}

#[test]
fn info_is_sent_first_and_when_it_changes() {
    let mut fleet = Fleet::new(1);
    let mut body = json!({
        "host": "a", "timestamp_ms": 100_000, "interval_ms": 1_000, "cpu_percentage": 1.0,
        "cpu_result": "LOW", "level": "HIGH", "uptime_seconds": 60, "dropped": 3,
        "resources": [
            {"name": "cpu", "percentage": 1.0, "level": "LOW"},
            {"name": "disk:/", "percentage": 90.0, "level": "HIGH"},
        ],
        "memory": {"total_bytes": 8, "used_bytes": 4},
        "system": {"os": "An OS"}, "labels": {"role": "web"},
        "thresholds": [{"resource": "cpu", "medium": 25.0, "high": 75.0}],
    });
    let receive = |fleet: &mut Fleet, body: &Value| {
        let bytes = serde_json::to_vec(body).unwrap();
        let analysis = serde_json::from_slice(&bytes).unwrap();
        fleet.apply_read(
            analysis,
            bytes.into(),
            ReceiveTime { received_ms: 7, read_ms: Some(99_000) },
        );
    };
    receive(&mut fleet, &body);
    let mut info = json!({
        "host": "a", "interval_ms": 1_000, "labels": {"role": "web"}, "memory_total_bytes": 8,
        "booted_ms": 40_000, "causes": ["disk:/"], "dropped_samples": 3,
    });
    assert_eq!(fleet.changes()["hosts"], json!([[0, info]]));

    // The info does not change, although the next sample lacks the facts, which come only once a
    // minute.
    for name in ["system", "labels", "thresholds", "dropped"] {
        body.as_object_mut().unwrap().remove(name);
    }
    body["timestamp_ms"] = json!(104_000);
    receive(&mut fleet, &body);
    assert_eq!(fleet.changes().get("hosts"), None);
    let (revision, detail) = fleet.detail("a", 0).unwrap();
    assert_eq!(json_of(detail.labels), json!({"role": "web"}));
    assert_eq!(detail.system.unwrap().os.as_deref(), Some("An OS"));
    assert_eq!(detail.thresholds.unwrap()[0].high, 75.0);
    assert_eq!((detail.clock_offset_ms, detail.dropped_samples), (Some(5_000), Some(3)));
    assert_eq!(json_of(detail.analysis), body);
    assert_eq!(fleet.detail("a", 0).unwrap().0, revision, "nothing newer");
    assert!(fleet.detail("b", 0).is_none());

    // After a restart the CPU is HIGH too, and the labels are gone.
    body["timestamp_ms"] = json!(200_000);
    body["cpu_result"] = json!("HIGH");
    body["resources"][0]["level"] = json!("HIGH");
    body["system"] = json!({});
    receive(&mut fleet, &body);
    info["booted_ms"] = json!(140_000);
    info["causes"] = json!(["cpu", "disk:/"]);
    info.as_object_mut().unwrap().remove("labels");
    assert_eq!(fleet.changes()["hosts"], json!([[0, info]]));

    // Now only the CPU is HIGH.
    body["timestamp_ms"] = json!(201_000);
    body["resources"][1]["level"] = json!("LOW");
    receive(&mut fleet, &body);
    info.as_object_mut().unwrap().remove("causes");
    assert_eq!(fleet.changes()["hosts"], json!([[0, info]]));
}

#[test]
fn a_detail_has_the_last_processes_of_a_host_that_still_sends_some() {
    let mut fleet = Fleet::new(1);
    let process = json!({"pid": 7, "name": "x", "cpu_percentage": 1.0, "memory_bytes": 1});
    let busy = Analysis {
        processes: vec![serde_json::from_value(process.clone()).unwrap()],
        ..analysis("a", 1_000, 1.0)
    };
    fleet.receive(busy, 0);
    for (timestamp_ms, expected) in
        [(2_000, json!([process])), (61_000, json!([process])), (61_001, json!(null))]
    {
        fleet.receive(analysis("a", timestamp_ms, 1.0), 0);
        let (_, detail) = fleet.detail("a", 0).unwrap();
        assert_eq!(json_of(detail.processes), expected, "{timestamp_ms}");
    }
}

#[test]
fn the_list_of_hosts_has_the_documented_fields_and_no_others() {
    let body = json!({
        "host": "web-1", "run": "r", "sequence": 4, "timestamp_ms": 5, "interval_ms": 1000,
        "cpu_result": "HIGH", "level": "HIGH", "cpu_percentage": 91.5,
        "resources": [{"name": "cpu", "percentage": 91.5, "level": "HIGH"}],
        "load_average": [1.0, 2.0, 3.0], "memory": {"total_bytes": 8, "used_bytes": 4},
        "cores_percentage": [91.5], "uptime_seconds": 60,
        "processes": [{"pid": 1, "name": "x", "cpu_percentage": 1.0, "memory_bytes": 1}],
    });
    let mut fleet = Fleet::new(1);
    fleet.receive(serde_json::from_value(body).unwrap(), 6);
    let expected = json!([{
        "host": "web-1", "run": "r", "sequence": 4, "timestamp_ms": 5, "received_ms": 6,
        "interval_ms": 1000, "cpu_result": "HIGH", "level": "HIGH", "cpu_percentage": 91.5,
        "resources": [{"name": "cpu", "percentage": 91.5, "level": "HIGH"}],
        "load_average": [1.0, 2.0, 3.0], "memory": {"total_bytes": 8, "used_bytes": 4},
        "uptime_seconds": 60,
    }]);
    assert_eq!(hosts(&fleet), expected);
}

#[test]
fn totals_and_intervals_of_0_are_left_out() {
    let zeroes = Analysis {
        interval_ms: Some(0),
        memory: serde_json::from_value(json!({"total_bytes": 0, "used_bytes": 0})).unwrap(),
        ..analysis("a", 1, 0.0)
    };
    let mut fleet = Fleet::new(1);
    fleet.receive(zeroes, 0);
    let host = &hosts(&fleet)[0];
    assert_eq!((host.get("memory"), host.get("interval_ms")), (None, None));
}

/// Sends batches of 1,000 out of 10,000 hosts at one sample a second, with values that move like
/// those of `resources simulate`.
#[test]
fn an_update_of_a_host_takes_at_most_60_bytes() {
    const HOSTS: usize = 10_000;
    const ROUNDS: u64 = 4;
    let mut rng = fastrand::Rng::with_seed(1);
    let mut walks: Vec<[f64; 5]> = (0..HOSTS)
        .map(|_| [rng.f64() * 35.0, 25.0 + rng.f64() * 45.0, 60.0, rng.f64() * 1e7, 0.5])
        .collect();
    let resources = [("cpu", "LOW"), ("memory", "MEDIUM"), ("swap", "LOW"), ("disk:/", "MEDIUM")]
        .map(|(name, level)| json!({"name": name, "percentage": 0, "level": level}));
    let blank: Analysis = serde_json::from_value(json!({
        "host": "sim", "timestamp_ms": 0, "interval_ms": 1_000,
        "cpu_percentage": 0, "cpu_result": "LOW", "level": "MEDIUM", "resources": resources,
        "networks": [{
            "interface": "eth0", "received_bytes_per_second": 0, "transmitted_bytes_per_second": 0,
        }],
        "temperatures": [{"label": "core", "celsius": 0}],
    }))
    .unwrap();
    let mut fleet = Fleet::new(HOSTS);
    let (mut bytes, mut rows) = (0, 0);
    for round in 0..ROUNDS {
        for (number, walk) in walks.iter_mut().enumerate() {
            let mut step = |stride: f64| stride * (2.0 * rng.f64() - 1.0);
            walk[0] = (walk[0] + step(2.5)).clamp(0.0, 100.0);
            walk[1] = (walk[1] + step(0.3)).clamp(10.0, 96.0);
            walk[2] = (walk[2] + step(0.02)).clamp(1.0, 99.0);
            walk[3] = (walk[3] + step(5e4)).clamp(0.0, 1.2e8);
            walk[4] += (walk[0] / 12.5 - walk[4]) * 0.1;
            let [cpu, memory, disk, network, load] = *walk;
            // A timer is a millisecond early or late now and then.
            let timestamp_ms = 1_800_000_000_000 + round * 1_000 + u64::from(rng.bool());
            let mut analysis = blank.clone();
            analysis.host = format!("sim-{number:05}").parse().unwrap();
            analysis.timestamp_ms = timestamp_ms;
            analysis.uptime_seconds = Some(100_000 + round);
            analysis.cpu_percentage = cpu;
            for (resource, value) in analysis.resources.iter_mut().zip([cpu, memory, 3.0, disk]) {
                resource.percentage = value;
            }
            analysis.load_average = Some([load; 3]);
            analysis.networks[0].received_bytes_per_second = network;
            analysis.networks[0].transmitted_bytes_per_second = network * 0.4;
            analysis.temperatures[0].celsius = 35.0 + cpu * 0.45;
            let received_ms = timestamp_ms + 5;
            fleet.receive(analysis, received_ms);
            if number % (HOSTS / 10) == HOSTS / 10 - 1 {
                let changes = fleet.take_changes(1, received_ms + 50);
                // The first round introduces every host.
                if round > 0 {
                    rows += changes.rows.len();
                    let message = Message::<Analysis>::Changes(changes);
                    bytes += serde_json::to_string(&message).unwrap().len();
                }
            }
        }
    }
    assert_eq!(rows as u64, HOSTS as u64 * (ROUNDS - 1));
    let mean = bytes / rows;
    println!("{mean} bytes per row");
    assert!((30..=60).contains(&mean), "{mean} bytes");
}

#[test]
fn a_dashboard_gets_an_analysis_that_has_no_percentage() {
    let mut fleet = Fleet::new(1);
    let body = Bytes::from_static(br#"{"cpu_result":"HIGH"}"#);
    let (analysis, body) = Analysis::decode_received("a.analysis", &body, 5).unwrap();
    fleet.apply_read(analysis, body, ReceiveTime::at(5));
    let expected = json!({
        "host": "a", "timestamp_ms": 5, "cpu_result": "HIGH", "level": "HIGH", "resources": [],
    });
    assert_eq!(json_of(fleet.detail("a", 0).unwrap().1.analysis), expected);
}

#[test]
fn a_dashboard_gets_no_null_for_a_field_that_does_not_apply() {
    let mut fleet = Fleet::new(1);
    let mut sent = json_of(analysis("a", 1_000, 2.0));
    let expected = sent.clone();
    for name in ["memory", "load_average", "interval_ms"] {
        sent[name] = Value::Null;
    }
    let bytes = serde_json::to_vec(&sent).unwrap();
    fleet.apply_read(serde_json::from_slice(&bytes).unwrap(), bytes.into(), ReceiveTime::at(0));
    assert_eq!(json_of(fleet.detail("a", 0).unwrap().1.analysis), expected);
}

#[test]
fn a_tracker_is_sent_whenever_its_version_changes() {
    let mut fleet = Fleet::new(1);
    let mut sent_after = |timestamp_ms: u64, mut body: Value| {
        (body["host"], body["timestamp_ms"]) = ("a".into(), timestamp_ms.into());
        (body["level"], body["cpu_result"]) = ("LOW".into(), "LOW".into());
        fleet.receive(serde_json::from_value(body).unwrap(), 9_000);
        fleet.changes()["hosts"][0][1].clone()
    };
    let of = |version| json!({"cpu_percentage": 1, "system": {"tracker_version": version}});
    let script = json!({"figures": [{"name": "queue", "value": 1}]});
    assert_eq!(sent_after(1_000, script)["tracker"], json!({"state": "absent"}));
    assert_eq!(sent_after(3_000, json!({"cpu_percentage": 1})), json!({"host": "a"}));
    // After a start of the server, the replay brings the older sample that has the version.
    let outdated = json!({"version": "0.1.0", "state": "outdated"});
    assert_eq!(sent_after(2_000, of("0.1.0"))["tracker"], outdated);
    assert_eq!(sent_after(4_000, of(env!("CARGO_PKG_VERSION")))["tracker"]["state"], "current");
    assert_eq!(sent_after(2_500, of("0.1.0")), Value::Null, "a spooled sample changes nothing");
    assert_eq!(sent_after(5_000, of("0.1.0"))["tracker"], outdated, "a rollback shows");
}
