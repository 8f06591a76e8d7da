use serde_json::Value;

use super::*;

fn analysis(timestamp_ms: u64, cpu_percentage: f64, processes: Value) -> Analysis {
    let fields = json!({
        "host": "a", "timestamp_ms": timestamp_ms, "cpu_percentage": cpu_percentage,
        "cpu_result": "LOW", "level": "LOW", "processes": processes,
    });
    serde_json::from_value(fields).unwrap()
}

fn process(name: &str) -> Value {
    json!([{"pid": 7, "name": name, "cpu_percentage": 2.5, "memory_bytes": 4096}])
}

#[test]
fn a_sample_without_a_cpu_usage_is_replaced_by_one_that_has_it() {
    let mut busiest = PendingProcesses::default();
    let mut sample = analysis(0, 0.0, process("unknown"));
    sample.cpu_percentage = f64::NAN;
    busiest.add(&sample);
    busiest.add(&analysis(1, 5.0, process("known")));
    assert!(busiest.iter().all(|(_, one)| one.list.contains("\"known\"")));
}

#[test]
fn each_bucket_has_the_processes_of_its_busiest_sample() {
    let mut busiest = PendingProcesses::default();
    let added = [
        (600_000, 5.0, process("first")),
        (700_000, 50.0, process("peak \"é\"")),
        (899_999, 40.0, process("last")),
        (900_000, 1.0, process("next")),
        (1_300_000, 99.0, json!([])),
    ]
    .map(|(timestamp_ms, cpu, processes)| busiest.add(&analysis(timestamp_ms, cpu, processes)));
    assert_eq!(added.map(|bytes| bytes > 0), [true, true, false, true, false]);
    let lists: Vec<_> = busiest.iter().map(|(start, one)| (*start, &*one.list)).collect();
    let expected = [(600, r#"[[7,"peak \"é\"",2.5,4096]]"#), (900, r#"[[7,"next",2.5,4096]]"#)];
    assert_eq!(lists, expected);
    let peak =
        Process { pid: 7, name: "peak \"é\"".into(), cpu_percentage: 2.5, memory_bytes: 4096 };
    assert_eq!(decoded(lists[0].1).unwrap(), [peak]);
}

#[test]
fn a_list_of_processes_is_limited_in_size() {
    let listed = |name: &str| {
        let process = |pid: u64| {
            let memory_bytes = 1_u64 << 40;
            json!({"pid": pid, "name": name, "cpu_percentage": 0.5, "memory_bytes": memory_bytes})
        };
        let mut busiest = PendingProcesses::default();
        busiest.add(&analysis(0, 1.0, (0..200).map(process).collect()));
        decoded(&busiest.0[&0].list).unwrap().len()
    };
    assert_eq!(listed("fifteen-letters"), 200);
    assert_eq!(listed(&"x".repeat(5_000)), 3);
}
