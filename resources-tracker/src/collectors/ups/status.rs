//! Derives the states of a UPS and its battery from the NUT variables. This module does no I/O and
//! reads no clock.

use std::time::{Duration, Instant};

use resources_model::contract::{Item, ItemState};

use crate::nut::Device;

/// A new battery fault is only a warning for this long, because some models report one for a few
/// seconds during a self-test.
const FLICKER: Duration = Duration::from_secs(60);

/// Below this input voltage there is no mains power.
const DEAD_VOLTS: f64 = 50.0;

/// If the charge falls by at least this many percentage points, the UPS is really running on
/// battery. A self-test uses less.
const TEST_USES: f64 = 10.0;

/// The state of one UPS from earlier readings.
#[derive(Default)]
pub(super) struct Trend {
    /// The highest charge since the UPS began to report `DISCHRG`.
    discharging_from: Option<f64>,
    /// When the battery was last seen without a fault.
    battery_ok: Option<Instant>,
}

impl Trend {
    /// Builds the items for the UPS and for its battery.
    pub(super) fn items(&mut self, device: &Device, now: Instant) -> [Item; 2] {
        let variable = |name: &str| {
            let found = device.variables.iter().flatten().find(|(other, _)| other == name);
            found.map(|(_, value)| value.trim())
        };
        let number = |name| variable(name)?.parse().ok().filter(|it: &f64| (0.0..1e9).contains(it));
        let (charge, runtime) = (number("battery.charge"), number("battery.runtime"));
        let status = variable("ups.status").unwrap_or_default();
        let has_flag = |word| status.split(' ').any(|other| other == word);
        let [alarm, test] = ["ups.alarm", "ups.test.result"]
            .map(|it| variable(it).unwrap_or_default().to_lowercase());
        let volts = number("input.voltage");
        if !status.is_empty() {
            self.discharging_from = charge
                .into_iter()
                .chain(self.discharging_from)
                .reduce(f64::max)
                .filter(|_| has_flag("DISCHRG"));
        }
        let is_on_battery = has_flag("OB") || (has_flag("DISCHRG") && self.drains(charge, volts));
        let is_down_to =
            |percent| is_on_battery && !has_flag("CAL") && charge.is_some_and(|it| it <= percent);
        // Tests for a flag of `ups.status`, or for a flag that is derived from other variables.
        let has = |word| match word {
            "OB" => is_on_battery,
            "HALF" => is_down_to(50.0),
            "LB" => has_flag(word) || is_down_to(10.0),
            "TEST" => {
                (has_flag(word) || test.contains("progress"))
                    && volts.is_none_or(|it| it >= DEAD_VOLTS)
            }
            _ => has_flag(word),
        };
        let mut ups = Item::new(&device.name)
            .with_value(charge)
            .with_value(runtime)
            .with_value(number("ups.load"));
        if let Some(model) = variable("ups.model").or_else(|| variable("device.model")) {
            ups = ups.with_fact("model", model);
        }
        let battery = Item::new(&format!("{} battery", device.name));
        let Some((state, severity, text)) = classify(has) else {
            let text = match &device.variables {
                Ok(_) => "reports neither mains power nor battery".to_owned(),
                Err(word) => {
                    format!("NUT reports {word:.40}; check the cable and the driver of the UPS")
                }
            };
            return [ups, battery].map(|item| item.with_state(ItemState::Unknown).with_text(&text));
        };
        if state != ItemState::Ok {
            ups = ups.with_problem(&format!("is {text}"), severity);
        }
        let mut text = text.to_owned();
        if has("OB") {
            text.extend(charge.map(|charge| format!(", {} % charge", charge as u64)));
            text.extend(runtime.map(|seconds| format!(", {} min left", seconds as u64 / 60)));
        }
        text.extend(
            variable("ups.alarm").filter(|_| has("ALARM")).map(|alarm| format!(": {alarm}")),
        );
        let battery = self.battery(battery, has("RB"), &alarm, &test, now);
        [ups.with_state(state).with_text(&text), battery]
    }

    /// Whether a UPS that reports `OL DISCHRG` (on mains power, but discharging) really runs on
    /// battery. Some models report that status whenever they are fully charged.
    fn drains(&self, charge: Option<f64>, volts: Option<f64>) -> bool {
        let has_fallen =
            self.discharging_from.zip(charge).is_some_and(|(from, now)| from - now >= TEST_USES);
        match volts {
            Some(..DEAD_VOLTS) => charge < Some(100.0),
            Some(_) => has_fallen && charge <= Some(50.0),
            None => has_fallen,
        }
    }

    /// Builds the battery's item. `alarm` and `test`, the last self-test's result, are in lower
    /// case.
    fn battery(
        &mut self,
        item: Item,
        is_worn: bool,
        alarm: &str,
        test: &str,
        now: Instant,
    ) -> Item {
        let (problem, severity, text) = if alarm.contains("no battery")
            || alarm.contains("battery disconnected")
        {
            ("is missing", 1, "the UPS detects no battery; check its connector")
        } else if is_worn || alarm.contains("replace battery") {
            ("needs replacing", 0, "worn out; replace the battery")
        } else if test.contains("and error") || test.contains("fail") || test == "bt" {
            (
                "failed its self-test",
                0,
                "its last self-test failed; replace the battery, and test it again",
            )
        } else if test.contains("progress") && self.battery_ok.is_none_or(|at| now >= at + FLICKER)
        {
            // While a test is running, the previous test's result is not available. So the state is
            // unknown, unless the battery was seen without a fault a moment ago.
            return item.with_state(ItemState::Unknown).with_text("is being tested");
        } else {
            self.battery_ok = Some(now);
            return if test.contains("warning") {
                item.with_state(ItemState::Warning)
                    .with_problem("passed its self-test with a warning", 0)
            } else {
                item.with_state(ItemState::Ok)
            };
        };
        let is_new = self.battery_ok.is_some_and(|at| now < at + FLICKER);
        let state = if is_new { ItemState::Warning } else { ItemState::Failed };
        item.with_state(state).with_text(text).with_problem(problem, severity)
    }
}

/// Finds the most serious condition among the status flags. Returns its state, its severity, and a
/// description that can follow "is".
/// A UPS that runs on battery, as in a power cut, is failed unless it tests or calibrates itself.
fn classify(has: impl Fn(&'static str) -> bool) -> Option<(ItemState, u32, &'static str)> {
    use ItemState::{Failed, Warning};
    let rules: [(&[&str], _, _, _); 12] = [
        (&["FSD"], Failed, 3, "shutting down its hosts"),
        (&["OB", "LB"], Failed, 2, "on battery and almost empty"),
        // A UPS calibrates its runtime by running on battery while mains power is available.
        (&["CAL"], Warning, 0, "calibrating its battery"),
        (&["OB", "HALF"], Failed, 1, "on battery and half empty"),
        (&["OB", "TEST"], Warning, 0, "testing its battery"),
        (&["OB"], Failed, 0, "on battery"),
        (&["OVER"], Warning, 1, "overloaded"),
        (&["OFF"], Warning, 2, "not powering its outlets"),
        (&["BYPASS"], Warning, 1, "bypassed, so its battery protects nothing"),
        (&["OL", "LB"], Warning, 0, "on mains power, with a low battery"),
        (&["OL", "ALARM"], Warning, 0, "on mains power, with an alarm"),
        (&["OL"], ItemState::Ok, 0, "on mains power"),
    ];
    let rule = rules.into_iter().find(|(words, ..)| words.iter().all(|word| has(word)));
    rule.map(|(_, state, severity, text)| (state, severity, text))
}
