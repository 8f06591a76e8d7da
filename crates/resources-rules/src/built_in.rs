//! Compares the page's table of the built-in limits and levels with the defaults.

use resources_model::contract::Thresholds;

use super::limit::{Limit, LimitRule};
use super::limits::LimitRules;

/// One line for each built-in entry, in the order in which they apply.
fn limits() -> String {
    let rules = LimitRules::of_metrics();
    let lines = rules.entries().filter(|entry| !entry.is_inherited).map(|entry| {
        let mut keys = Vec::new();
        if let Some(Limit::Values { upper: Some(upper), .. }) = entry.limit {
            keys.push(format!("raise: {}, clear: {}", upper.raise, upper.clear));
        }
        keys.extend(entry.hold_ms.map(|ms| format!("hold: '{}'", time(ms))));
        keys.extend(entry.clear_hold_ms.map(|ms| format!("clear_hold: '{}'", time(ms))));
        format!("  ['{}', {{ {} }}],\n", entry.text(), keys.join(", "))
    });
    lines.collect()
}

fn time(ms: u64) -> String {
    match ms / 1_000 {
        seconds if seconds > 0 && seconds.is_multiple_of(60) => format!("{}m", seconds / 60),
        seconds => format!("{seconds}s"),
    }
}

#[test]
fn the_page_has_the_built_in_limits_and_levels() {
    let page = include_str!("../../../static/src/lib/limits/built-in.ts");
    let level = |name: &str, pair: Thresholds| {
        format!("{name}: {{ medium: {}, high: {} }}", pair.medium(), pair.high())
    };
    let (hold, clear_hold) = (time(LimitRule::FIRST.hold_ms), time(LimitRule::FIRST.clear_hold_ms));
    let expected = [
        format!("LIMITS = [\n{}]", limits()),
        format!("HOLDS = {{ hold: '{hold}', clear_hold: '{clear_hold}' }}"),
        level("cpu", Thresholds::CPU),
    ];
    let capacities = ["memory", "swap", "disk"].map(|name| level(name, Thresholds::CAPACITY));
    for text in expected.iter().chain(&capacities) {
        assert!(page.contains(text), "built-in.ts lacks:\n{text}");
    }
}
