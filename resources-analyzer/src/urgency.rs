//! Detects urgent analyses: those in which a resource becomes HIGH or a check changes its state. An
//! alert may follow, so such an analysis does not wait for a batch.

use resources_core::bus::fingerprint;
use resources_model::contract::{HostName, Level, Levels};

/// Hosts are hashed into this many slots, so that memory does not grow with the fleet. A collision
/// only affects how soon an analysis is published.
const SLOTS: usize = 1 << 16;

/// Remembers just enough about each host's last analysis to detect an urgent one.
#[derive(Debug)]
pub(crate) struct UrgencyDetector {
    /// For each slot, how many resources were HIGH in the host's last analysis.
    high: Box<[u8]>,
    /// For each slot, a fingerprint of the states of the checks that the host last reported.
    checks: Box<[u32]>,
}

impl UrgencyDetector {
    pub(crate) fn new() -> Self {
        Self { high: vec![0; SLOTS].into(), checks: vec![0; SLOTS].into() }
    }

    /// Records the `levels` and the `body` of an analysis. Returns whether more resources are HIGH
    /// than before, or a check has changed its state.
    pub(crate) fn record(&mut self, host: &HostName, levels: &Levels, body: &[u8]) -> bool {
        let high = levels.resources.iter().filter(|resource| resource.level == Level::High);
        let high = u8::try_from(high.count()).unwrap_or(u8::MAX);
        let [low, next, ..] = fingerprint(host.as_str().as_bytes()).to_le_bytes();
        let slot = usize::from(u16::from_le_bytes([low, next]));
        let has_changed = states_of_checks(body)
            .is_some_and(|states| std::mem::replace(&mut self.checks[slot], states) != states);
        std::mem::replace(&mut self.high[slot], high) < high || has_changed
    }
}

/// A fingerprint of the states of the checks in `body`; `None` if it has no checks. Check results
/// are one of a sample's `lists`, which the analyzer does not parse. So this searches for the exact
/// bytes that a tracker writes. If another sender formats its JSON differently, a change is missed,
/// and the analysis merely waits for the next batch.
fn states_of_checks(body: &[u8]) -> Option<u32> {
    const CHECKS: &str = r#"{"kind":"check""#;
    // `contains` is much faster than a search for the position, and most samples have no checks.
    let text = std::str::from_utf8(body).ok().filter(|text| text.contains(CHECKS))?;
    let lists = text.split(CHECKS).skip(1).filter_map(|rest| rest.split(r#"{"kind":""#).next());
    let states = lists.flat_map(|list| list.split(r#""state":""#).skip(1));
    let [a, b, c, d, ..] = fingerprint(states.filter_map(|it| it.as_bytes().first())).to_le_bytes();
    Some(u32::from_le_bytes([a, b, c, d]))
}

#[cfg(test)]
mod tests {
    use resources_model::contract::{List, Measure};
    use serde_json::json;

    use super::*;
    use crate::{LevelRules, classify};

    #[test]
    fn only_the_first_high_analysis_of_a_host_is_urgent() {
        let mut urgency = UrgencyDetector::new();
        let samples = [("a", 5.0), ("a", 99.0), ("a", 99.0), ("b", 99.0), ("a", 5.0), ("a", 80.0)];
        let urgent = samples.map(|(host, cpu)| {
            let measure = Measure::new(host.parse().unwrap(), 0, cpu);
            urgency.record(&measure.host, &classify(&measure, &LevelRules::default()), b"{}")
        });
        assert_eq!(urgent, [false, true, false, true, false, true]);
    }

    #[test]
    fn a_check_that_changes_its_state_is_urgent() {
        let (mut urgency, measure) =
            (UrgencyDetector::new(), Measure::new("a".parse().unwrap(), 0, 1.0));
        let levels = classify(&measure, &LevelRules::default());
        let samples = [
            ("check", "ok"),
            ("check", "ok"),
            ("ups", "failed"),
            ("check", "ok"),
            ("check", "failed"),
        ];
        let urgent = samples.map(|(kind, state)| {
            let mut list = List::new(kind, 1_000);
            list.items.push(serde_json::from_value(json!({"name": "a", "state": state})).unwrap());
            urgency.record(&measure.host, &levels, &serde_json::to_vec(&[list]).unwrap())
        });
        assert_eq!(urgent, [true, false, false, false, true]);
    }
}
