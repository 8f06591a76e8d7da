use serde_json::json;

use super::*;

#[test]
fn every_metric_has_its_unit() {
    let analysis = serde_json::from_value(json!({
        "host": "web-1", "timestamp_ms": 5, "cpu_percentage": 25.25, "cpu_result": "MEDIUM",
        "level": "HIGH",
        "resources": [
            {"name": "cpu", "percentage": 25.25, "level": "MEDIUM"},
            {"name": "memory", "percentage": 30.04, "level": "MEDIUM"},
            {"name": "swap", "percentage": 0, "level": "LOW"},
            {"name": "disk:/", "percentage": 80, "level": "LOW"},
            {"name": "disk:/var", "percentage": 20, "level": "HIGH"},
            {"name": "invented", "percentage": 99, "level": "HIGH"},
        ],
        "load_average": [0.416, 1, 2],
        "networks": [
            {"interface": "a", "received_bytes_per_second": 10.4,
             "transmitted_bytes_per_second": 1},
            {"interface": "b", "received_bytes_per_second": 1.2e9,
             "transmitted_bytes_per_second": 2},
            {"interface": "bridge", "received_bytes_per_second": 1.2e9,
             "transmitted_bytes_per_second": 2, "duplicate": true},
        ],
        "temperatures": [{"label": "a", "celsius": -3.2}, {"label": "b", "celsius": 41.5}],
    }));
    let metrics = row_metrics(&analysis.unwrap(), 6);
    let values = Field::ALL.map(|field| metrics.get(field));
    let expected = [5, 6, 2, 253, 300, 0, 800, 42, 1_200_000_010, 3, 42, 1, 1, 0, 2];
    assert_eq!(values[..expected.len()], expected.map(Some));
    let fine = [None, None, None, None, Some(416_000), None, None, None];
    assert_eq!(values[expected.len()..], fine);
}

#[test]
fn small_values_keep_three_significant_digits() {
    let analysis = serde_json::from_value(json!({
        "host": "a", "timestamp_ms": 5, "cpu_percentage": 0.04, "cpu_result": "LOW",
        "level": "LOW",
        "resources": [
            {"name": "memory", "percentage": 7.264, "level": "LOW"},
            {"name": "swap", "percentage": 0.000_123_4, "level": "LOW"},
            {"name": "disk:/", "percentage": 0.031, "level": "LOW"},
            {"name": "disk:/var", "percentage": 0.012, "level": "LOW"},
        ],
        "load_average": [0.004, 1, 2],
        "networks": [{"interface": "a", "received_bytes_per_second": 0.25,
                      "transmitted_bytes_per_second": 9.5}],
        "temperatures": [{"label": "a", "celsius": -0.4}],
    }));
    let metrics = row_metrics(&analysis.unwrap(), 6);
    let values = Field::ALL.map(|field| metrics.get(field));
    let expected = [40_000, 7_260_000, 123, 31_000, 4_000, 250_000, 9_500_000, -400_000];
    assert_eq!(values[Field::FineCpu as usize..], expected.map(Some));
    assert_eq!(metrics.get(Field::Cpu), Some(0), "released readers get their tenths");
    assert_eq!([0.0, 7.3, 9.999, 10.04].map(|value| fine(value, 10.0)), [None; 4]);
}

#[test]
fn metrics_without_a_value_are_absent() {
    let analysis = serde_json::from_value(json!({
        "host": "a", "timestamp_ms": 5, "cpu_percentage": 0, "cpu_result": "LOW", "level": "LOW",
    }));
    let metrics = row_metrics(&analysis.unwrap(), 6);
    let there = Field::ALL.into_iter().filter(|field| metrics.get(*field).is_some());
    let expected = [Field::Timestamp, Field::Received, Field::Level, Field::Cpu, Field::CpuLevel];
    assert!(there.eq(expected));
}

#[test]
fn an_unknown_percentage_is_absent() {
    let body = bytes::Bytes::from_static(br#"{"cpu_result":"HIGH"}"#);
    let (analysis, _) = Analysis::decode_received("a.analysis", &body, 5).unwrap();
    let metrics = row_metrics(&analysis, 6);
    assert_eq!((metrics.get(Field::Cpu), metrics.get(Field::CpuLevel)), (None, Some(2)));
}
