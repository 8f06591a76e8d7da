use super::*;

fn series(body: &str) -> Vec<(String, f64)> {
    let analysis = Analysis::decode("a.analysis", body.as_bytes()).unwrap();
    let mut all = Vec::new();
    let lists = List::all_of_body(body.as_bytes());
    each_value(&analysis, &lists, &mut String::new(), |SeriesValue { name, value, .. }| {
        all.push((name.to_owned(), value));
    });
    all
}

#[test]
fn each_series_has_its_name() {
    let found = series(
        r#"{"host":"a","timestamp_ms":1,"cpu_percentage":40.0,"cpu_result":"LOW","level":"LOW",
        "resources":[{"name":"cpu","percentage":40.0,"level":"LOW"},
            {"name":"disk:/var","percentage":80.5,"level":"HIGH"}],
        "load_average":[1.5,2.0,3.0],
        "cpu_modes_percentage":{"user":30.0,"system":9.0,"iowait":2.0,"steal":1.0},
        "memory":{"total_bytes":1000,"used_bytes":500,"cached_bytes":400,"free_bytes":50},
        "disks":[{"mount_point":"/var","total_bytes":9,"used_bytes":1,
            "inodes":{"total":8,"used":2}},
            {"mount_point":"/boot","total_bytes":9,"used_bytes":1}],
        "block_devices":[{"name":"sda","reads_per_second":1.5,"writes_per_second":2.0,
            "read_bytes_per_second":4096.0,"written_bytes_per_second":512.0,
            "busy_percentage":12.5},
            {"name":"sdb","reads_per_second":1.0,"writes_per_second":0.0,
            "read_bytes_per_second":1.0,"written_bytes_per_second":0.0,
            "busy_percentage":0.5}],
        "networks":[{"interface":"eth0","received_bytes_per_second":10.25,
            "transmitted_bytes_per_second":20.0}],
        "temperatures":[{"label":"Core 0","celsius":-3.5}]}"#,
    );
    let expected = [
        ("cpu", 40.0),
        ("memory", 50.0),
        ("disk:/var", 80.5),
        ("load_1m", 1.5),
        ("cpu_user", 30.0),
        ("cpu_system", 9.0),
        ("cpu_iowait", 2.0),
        ("cpu_steal", 1.0),
        ("memory_cached", 40.0),
        ("memory_free", 5.0),
        ("disk_reads", 2.5),
        ("disk_writes", 2.0),
        ("disk_read_bytes", 4_097.0),
        ("disk_written_bytes", 512.0),
        ("inodes:/var", 25.0),
        ("busy:sda", 12.5),
        ("busy:sdb", 0.5),
        ("temperature:Core 0", -3.5),
        ("network:eth0:received", 10.25),
        ("network:eth0:transmitted", 20.0),
    ];
    assert_eq!(found, expected.map(|(name, value)| (name.to_owned(), value)));
}

#[test]
fn the_smallest_analysis_has_a_cpu_series() {
    let found = series(
        r#"{"host":"a","timestamp_ms":1,"cpu_percentage":7.0,"cpu_result":"LOW","level":"LOW"}"#,
    );
    assert_eq!(found, [("cpu".to_owned(), 7.0)]);
}

#[test]
fn the_interfaces_that_matter_come_before_hundreds_of_others() {
    let network = |interface: &str, rate: f64| Network {
        interface: interface.into(),
        received_bytes_per_second: rate,
        transmitted_bytes_per_second: 1.0,
        duplicate: false,
    };
    let networks = [network("cali1a2b3c", 0.0), network("eth1", 0.0), network("wlan0", 9.0)];
    let body = serde_json::json!({
        "host": "a", "timestamp_ms": 1, "cpu_result": "LOW", "level": "LOW", "networks": networks,
        "resources": [{"name": "gpu", "percentage": 1, "level": "LOW"}],
    });
    let names: Vec<_> = series(&body.to_string()).into_iter().map(|(name, _)| name).collect();
    assert_eq!(
        names.join(" ").replace("network:", ""),
        "gpu wlan0:received wlan0:transmitted eth1:received eth1:transmitted \
         cali1a2b3c:received cali1a2b3c:transmitted"
    );
}

#[test]
fn an_unknown_usage_of_the_cpu_has_no_series() {
    let found = series(
        r#"{"host":"a","timestamp_ms":1,"cpu_result":"LOW","level":"LOW",
        "resources":[{"name":"memory","percentage":40.0,"level":"LOW"}]}"#,
    );
    assert_eq!(found, [("memory".to_owned(), 40.0)]);
}
