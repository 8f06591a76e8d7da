//! Judges disks, and remembers what is needed to see their errors grow. No I/O, no clock.
//!
//! Many disks work for years with a few bad sectors, so a count alone is a warning. A count that grows is a
//! failure, for a day after its last growth: the next growth then raises a new alert, which a disk that
//! stayed failed could not do.

use std::collections::BTreeMap;

use resources_model::contract::{Item, ItemState};
use serde::{Deserialize, Serialize};

use super::devices::Device;
use super::report::{Answer, Report};

/// The last four are the counts of a report.
pub(super) const COLUMNS: &[&str] = &[
    "temperature",
    "wear",
    "spare",
    "hours",
    "reallocated",
    "pending",
    "uncorrectable",
    "media_errors",
];

const COUNTS: [&str; 4] =
    ["reallocated sectors", "pending sectors", "uncorrectable sectors", "media errors"];

const DAY_MS: u64 = 24 * 3_600_000;

/// How long the counts of a removed disk are kept. It may only be late after a boot, or be a backup disk.
const KEPT_DAYS: u64 = 30;

/// From this wear, in percent, a disk gets a warning.
const WORN: u64 = 90;

/// A disk that was read before has failed after this many unanswered questions without a report in between.
const MOST_UNANSWERED: u8 = 3;

/// What outlasts a restart.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Disks {
    /// By model and serial number.
    disks: BTreeMap<String, Disk>,
    /// The name of the disk that was last read at each [`Device::place`].
    places: BTreeMap<String, String>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
struct Disk {
    /// Its last verdict, without the temperature.
    item: Item,
    counters: [Option<Counter>; 4],
    /// The last day on which it was present, since 1970.
    day: u64,
    /// Unanswered questions since its last report, up to [`MOST_UNANSWERED`].
    #[serde(default)]
    unanswered: u8,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
struct Counter {
    count: u64,
    /// The count before its recent growth; else the same as `count`.
    base: u64,
    grown_ms: u64,
}

impl Disks {
    pub(super) fn has_failed(&self, device: &Device) -> bool {
        let disk = self.places.get(&device.place).and_then(|name| self.disks.get(name));
        disk.is_some_and(|disk| disk.item.state == Some(ItemState::Failed))
    }

    /// The items, from the answers of all devices that are present.
    pub(super) fn judge(&mut self, mut answers: Vec<(&Device, Answer)>, now_ms: u64) -> Vec<Item> {
        let has_controller = answers.iter().any(|(device, _)| device.is_behind_controller());
        // Another disk may get the path of one that was removed.
        self.places.retain(|place, _| {
            !place.starts_with('/') || answers.iter().any(|(device, _)| device.place == *place)
        });
        // Of two ways to one disk, that with a report counts.
        answers.sort_by_key(|(_, answer)| !matches!(answer, Answer::Report(_)));
        let mut items: BTreeMap<String, Item> = BTreeMap::new();
        let mut wwns: BTreeMap<String, Option<String>> = BTreeMap::new();
        for (device, answer) in answers {
            if let Answer::Report(report) = answer {
                let mut name = name_of(&report, device);
                // Some controllers give all their disks one serial number.
                let wwn = wwns.entry(name.clone()).or_insert_with(|| report.wwn.clone());
                if wwn.is_some() && report.wwn.is_some() && *wwn != report.wwn {
                    name = format!("{name} ({})", device.label());
                }
                self.places.insert(device.place.clone(), name.clone());
                items
                    .entry(name.clone())
                    .or_insert_with(|| self.take(name, &report, device, now_ms));
                continue;
            }
            let known = self.places.get(&device.place).and_then(|it| self.disks.get_key_value(it));
            let is_volume = has_controller
                && !device.is_behind_controller()
                && matches!(answer, Answer::Unsupported(_));
            let (name, last) = match known {
                Some((name, disk)) => (name.clone(), disk.item.clone()),
                None if device.is_optional || is_volume => continue,
                None => (device.label(), Item::new(&device.label())),
            };
            items.entry(name).or_insert_with_key(|name| {
                let is_lost =
                    self.disks.get_mut(name).is_some_and(|disk| disk.is_lost_after(&answer));
                unread(last, &answer, device, is_lost)
            });
        }
        let today = now_ms / DAY_MS;
        self.disks.retain(|name, disk| {
            if items.contains_key(name) {
                disk.day = today;
            }
            today.saturating_sub(disk.day) <= KEPT_DAYS
        });
        self.places.retain(|_, name| self.disks.contains_key(name));
        items.into_values().collect()
    }

    fn take(&mut self, name: String, report: &Report, device: &Device, now_ms: u64) -> Item {
        let mut counters = self.disks.get(&name).map_or([None; 4], |disk| disk.counters);
        for (counter, count) in counters.iter_mut().zip(report.counts) {
            if let Some(count) = count {
                *counter = Some(Counter::after(*counter, count, now_ms));
            }
        }
        let (state, text) = verdict(report, &counters, now_ms);
        let mut item = Item::new(&name).with_state(state).with_value(None);
        if !text.is_empty() {
            item = item.with_text(&text);
        }
        for value in [report.wear, report.spare, report.hours].into_iter().chain(report.counts) {
            item = item.with_value(value.map(|value| value as f64));
        }
        let label = Some(device.label());
        for (fact, text) in
            [("device", &label), ("firmware", &report.firmware), ("protocol", &report.protocol)]
        {
            if let Some(text) = text {
                item = item.with_fact(fact, text);
            }
        }
        self.disks.insert(
            name,
            Disk { item: item.clone(), counters, day: now_ms / DAY_MS, unanswered: 0 },
        );
        item.values[0] = report.celsius;
        item
    }
}

impl Disk {
    /// Counts an `answer` without a report, and returns whether the disk has stopped answering.
    fn is_lost_after(&mut self, answer: &Answer) -> bool {
        if matches!(answer, Answer::Silent(_)) {
            self.unanswered = self.unanswered.saturating_add(1).min(MOST_UNANSWERED);
        }
        self.unanswered == MOST_UNANSWERED
    }
}

impl Counter {
    fn after(last: Option<Self>, count: u64, now_ms: u64) -> Self {
        let Some(last) = last else { return Self { count, base: count, grown_ms: 0 } };
        let base = if last.has_grown(now_ms) { last.base } else { last.count };
        let grown_ms = if count > last.count { now_ms } else { last.grown_ms };
        Self { count, base: base.min(count), grown_ms }
    }

    fn has_grown(self, now_ms: u64) -> bool {
        self.count > self.base && now_ms.saturating_sub(self.grown_ms) < DAY_MS
    }
}

fn name_of(report: &Report, device: &Device) -> String {
    let serial = report.serial.clone().unwrap_or_else(|| device.label());
    report.model.as_ref().map_or_else(|| serial.clone(), |model| format!("{model} {serial}"))
}

fn verdict(report: &Report, counters: &[Option<Counter>; 4], now_ms: u64) -> (ItemState, String) {
    let (mut failures, mut warnings) = (report.failures.clone(), Vec::new());
    if report.passed == Some(false) {
        failures.insert(0, "SMART says that the disk is failing".to_owned());
    }
    for (name, counter) in COUNTS.iter().zip(counters) {
        match counter {
            Some(it @ Counter { count, base, .. }) if it.has_grown(now_ms) => {
                failures.push(format!("{name} grew from {base} to {count}"));
            }
            Some(Counter { count: 1, .. }) => {
                warnings.push(format!("1 {}", &name[..name.len() - 1]));
            }
            Some(Counter { count: count @ 2.., .. }) => warnings.push(format!("{count} {name}")),
            _ => {}
        }
    }
    if let Some(wear @ WORN..) = report.wear {
        warnings.push(format!("{wear} % of its rated life is used"));
    }
    if report.has_failed_self_test {
        warnings.push("its last self-test failed".to_owned());
    }
    if !failures.is_empty() {
        // A disk that is only too hot or too cold needs no successor.
        let is_temperature = report.failures.len() == 1
            && failures.len() <= 2
            && report.failures[0].to_lowercase().contains("temperature");
        let remedy = if is_temperature { "check its cooling" } else { "back it up and replace it" };
        failures.append(&mut warnings);
        return (ItemState::Failed, format!("{}; {remedy}", failures.join(", ")));
    }
    if report.passed.is_none() {
        warnings.insert(0, "gives no SMART status".to_owned());
        return (ItemState::Unknown, warnings.join(", "));
    }
    (if warnings.is_empty() { ItemState::Ok } else { ItemState::Warning }, warnings.join(", "))
}

/// The item of a disk that gave no report, from its `last` one.
fn unread(mut last: Item, answer: &Answer, device: &Device, is_lost: bool) -> Item {
    let reason = match answer {
        Answer::Unsupported(reason) | Answer::Unreadable(reason) | Answer::Silent(reason) => {
            last.values.clear();
            // Silence does not mend a failed disk.
            last.state = last.state.filter(|state| *state == ItemState::Failed);
            reason
        }
        Answer::Asleep => "asleep",
        Answer::Idle | Answer::Report(_) => "idle",
    };
    let text = match (last.state, &last.text) {
        _ if is_lost => {
            (last.state, last.values) = (Some(ItemState::Failed), Vec::new());
            format!("has stopped answering; check its cable and `journalctl -k`: {reason}")
        }
        (None, _) => reason.to_owned(),
        (Some(_), None) => format!("{reason}; healthy when last read"),
        (Some(_), Some(text)) => format!("{reason}; when last read: {text}"),
    };
    let state = last.state.unwrap_or(ItemState::Unknown);
    last.with_state(state).with_text(&text).with_fact("device", &device.label())
}
