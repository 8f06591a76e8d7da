use proptest::prelude::*;

use super::*;
use crate::client::apply_row;

fn metrics(timestamp_ms: u64, values: &[(Field, i64)]) -> HostMetrics {
    let mut metrics = HostMetrics::new(timestamp_ms, 10_000);
    for (field, value) in values {
        metrics.set(*field, Some(*value));
    }
    metrics
}

fn text(row: &Row) -> String {
    serde_json::to_string(row).unwrap()
}

#[test]
fn a_first_row_has_every_metric() {
    let metrics = metrics(1_000, &[(Field::Level, 0), (Field::Cpu, 253), (Field::Load, 41)]);
    assert_eq!(text(&Row::first(&metrics, 7, 10_150)), "[7,141,1000,0,253,41]");
    assert_eq!(text(&Row::first(&metrics, 7, 10_151)), "[7,143,1000,151,0,253,41]");
}

#[test]
fn a_further_row_has_what_changed_and_may_be_empty() {
    let before = metrics(1_000, &[(Field::Level, 0), (Field::Cpu, 253), (Field::Load, 41)]);
    let mut after = metrics(2_000, &[(Field::Level, 0), (Field::Cpu, 253), (Field::Load, 41)]);
    assert_eq!(text(&Row::since(&after, &before, 7, None, 10_000)), "[7,0]");
    assert_eq!(text(&Row::since(&after, &before, 7, Some(500), 10_000)), "[7,1,1000]");
    after.set(Field::Load, None);
    after.set(Field::Cpu, Some(0));
    assert_eq!(text(&Row::since(&after, &before, 7, Some(1_000), 10_000)), "[7,136,0,null]");
    assert_eq!(text(&Row::since(&before, &after, 7, None, 10_000)), "[7,137,-1000,253,41]");
}

#[test]
fn unknown_bits_are_ignored() {
    let row: Row = serde_json::from_str("[7,1073741832,253,1]").unwrap();
    assert_eq!(row.index, 7);
    assert!(row.values().eq([(Field::Cpu, Some(253))]));
    for bad in ["[]", "[1]", "[1,8]", "[1,8,\"x\"]", "[-1,0]", "{}"] {
        assert!(serde_json::from_str::<Row>(bad).is_err(), "{bad}");
    }
}

proptest! {
    #[test]
    fn rows_in_order_give_the_metrics(
        steps in prop::collection::vec(
            (
                0_u64..5_000,
                prop::collection::vec(prop::option::of(-50_i64..2_000), FIELDS - 2),
                prop::option::of(1_u64..3_000),
                0_u64..400,
            ),
            1..20,
        ),
    ) {
        let (mut sent, mut read): (Option<HostMetrics>, Option<HostMetrics>) = (None, None);
        for (timestamp_ms, values, interval_ms, age_ms) in steps {
            let mut now = HostMetrics::new(timestamp_ms, 10_000);
            for (field, value) in Field::ALL[2..].iter().zip(values) {
                now.set(*field, value);
            }
            let at = 10_000 + age_ms;
            let row = sent.map_or_else(
                || Row::first(&now, 1, at),
                |sent| Row::since(&now, &sent, 1, interval_ms, at),
            );
            let row: Row = serde_json::from_str(&text(&row)).unwrap();
            let mut seen = apply_row(read, &row, interval_ms, at);
            (sent, read) = (Some(now), Some(seen));
            prop_assert!(seen.received_ms() - 10_000 <= MAX_IMPLIED_AGE_MS);
            seen.set(Field::Received, Some(10_000));
            prop_assert_eq!(seen, now);
        }
    }
}
