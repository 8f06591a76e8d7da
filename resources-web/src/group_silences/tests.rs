use resources_model::millis::{DAY_MS, HOUR_MS};
use serde_json::{Value, json};

use super::*;

/// Midnight, UTC.
const START_MS: u64 = 20_833 * DAY_MS;

fn of_media(repeat: &Value) -> SilenceMessage {
    let silence = json!({
        "id": "origin", "host": "resources.checks", "resource": "group:Media", "by": "anna",
        "from_ms": START_MS, "until_ms": START_MS + HOUR_MS, "timestamp_ms": START_MS,
        "maintenance": true, "repeat": repeat,
    });
    serde_json::from_value(silence).unwrap()
}

fn checks(groups: &[(&str, &str)]) -> Vec<Check> {
    let tables = groups.iter().map(|(name, it)| (*name, json!({"enabled": false, "group": it})));
    crate::checks::paused_in(&json!({"check": tables.collect::<Value>()})).collect()
}

/// The resource of each silence, with its start and end in minutes.
fn times(silences: &[SilenceMessage]) -> Vec<(&str, u64, u64)> {
    let minutes = |ms| (ms - START_MS) / 60_000;
    let each = silences.iter().map(|it| (it.resource.as_deref().unwrap(), it.from_ms, it.until_ms));
    each.map(|(resource, from_ms, until_ms)| (resource, minutes(from_ms), minutes(until_ms)))
        .collect()
}

#[test]
fn a_check_is_silenced_from_when_it_joins_until_it_leaves() {
    let (mut copier, mut open) = (Copier::default(), vec![of_media(&Value::Null)]);
    let at = |minutes: u64| START_MS + minutes * 60_000;
    let first = copier.changes(&open, &checks(&[("a", "Media"), ("b", "Work")]), at(0));
    assert_eq!(times(&first), [("check:a", 0, 60)]);
    assert_eq!(copier.changes(&open, &checks(&[("a", "Media")]), at(0)), [], "it is in flight");
    open.extend(first);
    assert_eq!(Copier::default().changes(&open, &checks(&[("a", "Media")]), at(1)), []);
    assert_eq!(Copier::default().changes(&open, &[], at(1)), [], "no location has reported");

    let swapped = copier.changes(&open, &checks(&[("a", "Work"), ("b", "Media")]), at(20));
    assert_eq!(times(&swapped), [("check:a", 0, 20), ("check:b", 20, 60)]);
    assert_eq!(swapped[0].id, open[1].id);
    open[1] = swapped[1].clone();
    let back = copier.changes(&open, &checks(&[("a", "Media"), ("b", "Media")]), at(30));
    assert_eq!(times(&back), [("check:a", 30, 60)]);
    assert_ne!(back[0].id, swapped[0].id);

    let ended = copier.changes(&open[1..], &checks(&[("b", "Media")]), at(40));
    assert_eq!(times(&ended), [("check:b", 20, 40)]);
}

#[test]
fn the_copies_of_a_series_have_its_occurrences_from_now_on() {
    let origin = of_media(&json!({"days": ["mon", "fri", "sat"], "zone": "Europe/Berlin"}));
    for now_ms in (START_MS - HOUR_MS..START_MS + 9 * DAY_MS).step_by(1_800_000) {
        let copies = copies(&origin, &checks(&[("a", "Media")])[0], now_ms);
        assert!(copies.iter().all(|it| it.validate::<Zone>().is_ok() && it.maintenance));
        let copied = copies.iter().flat_map(|it| it.occurrences::<Zone>(0));
        let expected = origin.occurrences::<Zone>(now_ms).map(|it| it.start.max(now_ms)..it.end);
        assert!(copied.take(60).eq(expected.take(60)), "{now_ms}");
    }
}
