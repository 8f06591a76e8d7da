//! Remembers drives across inspections, to notice growing error counts and drives that disappear.
//! This module does no I/O and reads no clock.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use resources_model::contract::{Item, ItemState};
use serde::{Deserialize, Serialize};

use super::devices::Device;
use super::report::{Counts, DriveResponse, NO_DATA, Report};
use super::verdict::{self, Counter, DAY_MS, LOST, WORN};

/// The values of an item. The last four are the error counts of a report.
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

/// How long the error counts of an absent disk are kept. The disk may just be late after a boot, or
/// be a backup disk that is attached only now and then.
const KEPT_DAYS: u64 = 30;

/// How long a built-in disk that has disappeared stays listed.
const MISSED_MS: u64 = 7 * DAY_MS;

/// A previously readable disk counts as failed after this many failed queries without a report in
/// between.
const MAX_FAILED_QUERIES: u8 = 3;

/// A disk's state, its severity and its error counts, which order disks from best to worst.
type Rank = (Option<ItemState>, u32, Counts);

/// The state of all known disks, which is stored across restarts.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Disks {
    /// The disks by model and serial number.
    disks: BTreeMap<String, Disk>,
    /// The name of the disk that was last read under each [`Device::key`].
    #[serde(rename = "places")]
    names_by_key: BTreeMap<String, String>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
struct Disk {
    /// The disk's last item, without the temperature.
    item: Item,
    counters: [Option<Counter>; 4],
    /// The last day on which the disk was present, in days since 1970.
    day: u64,
    /// The failed queries since the last report, up to [`MAX_FAILED_QUERIES`].
    #[serde(default, rename = "unanswered")]
    failed_queries: u8,
    /// Whether the disk's absence is a failure, because it is built in and was neither replaced nor
    /// ignored.
    #[serde(default)]
    is_expected: bool,
    /// When the disk was first found absent.
    #[serde(default)]
    absent_ms: Option<u64>,
    /// Whether the temperature was the only failure in the last report.
    #[serde(default)]
    was_hot: bool,
}

impl Disks {
    pub(super) fn has_failed(&self, device: &Device) -> bool {
        let disk = self.names_by_key.get(&device.key).and_then(|name| self.disks.get(name));
        disk.is_some_and(|disk| disk.item.state == Some(ItemState::Failed))
    }

    /// Stops expecting a disk at `path`, so that its absence is not a failure.
    pub(super) fn expect_none_at(&mut self, path: &str) {
        self.disks
            .values_mut()
            .for_each(|it| it.is_expected &= it.label().split(' ').next() != Some(path));
    }

    /// Stops expecting the disks behind RAID controllers. Only their labels contain a space.
    pub(super) fn expect_none_behind_controllers(&mut self) {
        self.disks.values_mut().for_each(|it| it.is_expected &= !it.label().contains(' '));
    }

    /// Builds the items from the responses of all present devices, and from the disks that are
    /// absent.
    pub(super) fn evaluate(
        &mut self,
        mut responses: Vec<(&Device, DriveResponse)>,
        now_ms: u64,
    ) -> Vec<Item> {
        let has_controller = responses.iter().any(|(device, _)| device.is_behind_controller());
        // Forget a key that is a device path once that path is gone, as another disk may get it
        // later.
        self.names_by_key.retain(|key, _| {
            !key.starts_with('/') || responses.iter().any(|(device, _)| device.key == *key)
        });
        let newcomers = self.name_all(&responses);
        // Two devices with one name may lead to the same disk. The first, and so the worst, wins.
        responses
            .sort_by_cached_key(|(device, response)| Reverse(self.rank(device, response, now_ms)));
        let mut items: BTreeMap<String, Item> = BTreeMap::new();
        let mut has_unnamed_sleeper = false;
        for (device, response) in responses {
            if let DriveResponse::Report(report) = response {
                let name = self.names_by_key[&device.key].clone();
                items
                    .entry(name.clone())
                    .or_insert_with(|| self.take(name, &report, device, now_ms));
                continue;
            }
            let known =
                self.names_by_key.get(&device.key).and_then(|it| self.disks.get_key_value(it));
            let is_volume =
                has_controller && !device.is_behind_controller() && response.is_unsupported();
            has_unnamed_sleeper |= known.is_none() && response == DriveResponse::Asleep;
            let is_empty_dock =
                matches!(&response, DriveResponse::Unreadable(it) if it.contains("No medium"));
            let (name, last) = match known {
                _ if is_empty_dock && device.is_removable => continue,
                Some((name, disk)) => (name.clone(), disk.item.clone()),
                None if device.is_optional || is_volume => continue,
                None => (device.label(), Item::new(&device.label())),
            };
            items.entry(name).or_insert_with_key(|name| {
                let is_lost =
                    self.disks.get_mut(name).is_some_and(|disk| disk.is_lost_after(&response));
                unread(last, &response, device, is_lost)
            });
        }
        self.forget_old(&items, now_ms);
        let missed = self.missing_items(&items, &newcomers, has_unnamed_sleeper, now_ms);
        items.into_values().chain(missed).collect()
    }

    /// Names the disk at each device that returned a report. Returns the labels of the built-in
    /// disks that are new.
    fn name_all(&mut self, responses: &[(&Device, DriveResponse)]) -> Vec<String> {
        let (mut wwns, mut newcomers) = (BTreeMap::new(), Vec::new());
        for (device, response) in responses {
            let DriveResponse::Report(report) = response else { continue };
            let mut name = name_of(report, device);
            // Some controllers give all their disks one serial number. If the World Wide Names
            // show that this is another disk, add the device's label to its name. It keeps that
            // name while the first disk returns no report.
            let labelled = format!("{name} ({})", device.label());
            let wwn = *wwns.entry(name.clone()).or_insert(&report.wwn);
            if (wwn.is_some() && report.wwn.is_some() && *wwn != report.wwn)
                || self.names_by_key.get(&device.key) == Some(&labelled)
            {
                name = labelled;
            }
            let is_named = self.names_by_key.values().any(|other| *other == name);
            if !device.is_removable && !is_named && !self.disks.contains_key(&name) {
                newcomers.push(device.label());
            }
            self.names_by_key.insert(device.key.clone(), name);
        }
        newcomers
    }

    /// How bad `response` is. A device without a report counts only if its last report was a
    /// failure, as it may just be an unused path to a disk.
    fn rank(&self, device: &Device, response: &DriveResponse, now_ms: u64) -> Option<Rank> {
        let name = self.names_by_key.get(&device.key)?;
        let disk = self.disks.get(name);
        let DriveResponse::Report(report) = response else {
            let item = &disk.filter(|disk| disk.label() == device.label())?.item;
            let rank = (item.state, item.severity, Counts::default());
            return (item.state == Some(ItemState::Failed)).then_some(rank);
        };
        let mut trial = Self::default();
        trial.disks.extend(disk.map(|disk| (name.clone(), disk.clone())));
        let item = trial.take(name.clone(), report, device, now_ms);
        Some((item.state, item.severity, report.counts))
    }

    /// Marks the disks in `items` as present today, and forgets disks that have long been absent.
    fn forget_old(&mut self, items: &BTreeMap<String, Item>, now_ms: u64) {
        let today = now_ms / DAY_MS;
        self.disks.retain(|name, disk| {
            if items.contains_key(name) {
                (disk.day, disk.absent_ms) = (today, None);
            }
            today.saturating_sub(disk.day) <= KEPT_DAYS
        });
        self.names_by_key.retain(|_, name| self.disks.contains_key(name));
    }

    /// The items for the expected disks that are not in `items`. `newcomers` has the labels of the
    /// built-in disks that are new in this inspection. `has_unnamed_sleeper` is whether a device is
    /// asleep and has not been identified.
    fn missing_items(
        &mut self,
        items: &BTreeMap<String, Item>,
        newcomers: &[String],
        has_unnamed_sleeper: bool,
        now_ms: u64,
    ) -> Vec<Item> {
        let absent =
            self.disks.iter_mut().filter(|(name, it)| it.is_expected && !items.contains_key(*name));
        let mut absent: Vec<&mut Disk> = absent.map(|(_, disk)| disk).collect();
        // Each new disk replaces an absent one, preferably the one that had the same path.
        absent.sort_by_key(|disk| !newcomers.iter().any(|label| label == disk.label()));
        absent.drain(..newcomers.len().min(absent.len())).for_each(|disk| disk.is_expected = false);
        absent.into_iter().filter_map(|disk| disk.missed(has_unnamed_sleeper, now_ms)).collect()
    }

    fn take(&mut self, name: String, report: &Report, device: &Device, now_ms: u64) -> Item {
        let mut counters = self.disks.get(&name).map_or([None; 4], |disk| disk.counters);
        for (counter, count) in counters.iter_mut().zip(report.counts) {
            if let Some(count) = count {
                *counter = Some(Counter::after(*counter, count, now_ms));
            }
        }
        let last = self.disks.get(&name).map(|disk| &disk.item);
        // Some SSDs stop reporting their wear at the end of their life. That is not a recovery, so
        // keep the last high value.
        let last_wear = last.and_then(|item| *item.values.get(1)?).map(|wear| wear as u64);
        let report = &Report {
            wear: report.wear.or(last_wear.filter(|wear| *wear >= WORN)),
            ..report.clone()
        };
        let was_hot = self.disks.get(&name).is_some_and(|disk| disk.was_hot);
        let mut item = verdict::apply(Item::new(&name), report, &counters, last, was_hot, now_ms)
            .with_value(None);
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
            Disk {
                item: item.clone(),
                counters,
                day: now_ms / DAY_MS,
                failed_queries: 0,
                is_expected: !device.is_removable,
                absent_ms: None,
                was_hot: report.is_hot(),
            },
        );
        item.values[0] = report.celsius;
        item
    }
}

impl Disk {
    fn label(&self) -> &str {
        self.item.facts.get("device").map_or("", |label| label)
    }

    /// The disk's item while it is absent. `may_sleep` means that some device is asleep and has not
    /// been identified. That device may be this disk under another path, so the disk does not count
    /// as missing yet.
    fn missed(&mut self, may_sleep: bool, now_ms: u64) -> Option<Item> {
        let mut item = self.item.clone();
        item.values.clear();
        let Some(absent_ms) = self.absent_ms else {
            // One absence is not a failure. The disk may be late after a boot, or its link may be
            // resetting.
            self.absent_ms = (!may_sleep).then_some(now_ms);
            return Some(if may_sleep {
                item
            } else {
                item.with_state(ItemState::Unknown).with_text("was not found")
            });
        };
        (item.missing, item.since_ms) = (true, Some(absent_ms));
        let text =
            format!("was {}, and is no longer attached; check its cable and power", self.label());
        let item = item.with_state(ItemState::Failed).with_problem("has disappeared", LOST);
        (now_ms.saturating_sub(absent_ms) < MISSED_MS).then(|| item.with_text(&text))
    }

    /// Counts a `response` without a report, and returns whether the disk has stopped responding.
    fn is_lost_after(&mut self, response: &DriveResponse) -> bool {
        if matches!(response, DriveResponse::NoData | DriveResponse::Failed(_)) {
            self.failed_queries = self.failed_queries.saturating_add(1).min(MAX_FAILED_QUERIES);
        }
        self.failed_queries == MAX_FAILED_QUERIES
    }
}

fn name_of(report: &Report, device: &Device) -> String {
    let serial = report.serial.clone().unwrap_or_else(|| device.label());
    report.model.as_ref().map_or_else(|| serial.clone(), |model| format!("{model} {serial}"))
}

/// Builds the item for a disk that returned no report, starting from its `last` item.
fn unread(mut last: Item, response: &DriveResponse, device: &Device, is_lost: bool) -> Item {
    let reason = response.reason();
    if !matches!(response, DriveResponse::Asleep | DriveResponse::Idle | DriveResponse::Report(_)) {
        last.values.clear();
        // A failed disk stays failed when it cannot be read. Any other state becomes unknown.
        last.state = last.state.filter(|state| *state == ItemState::Failed);
    }
    let text = match (last.state, &last.text) {
        _ if is_lost => {
            (last.state, last.values) = (Some(ItemState::Failed), Vec::new());
            last = last.with_problem("has stopped responding", LOST);
            let reason = if *response == DriveResponse::NoData { NO_DATA } else { reason.as_str() };
            format!("has stopped answering; check its cable and `journalctl -k`: {reason}")
        }
        (None, _) => reason,
        (Some(_), None) => format!("{reason}; healthy when last read"),
        (Some(_), Some(text)) => format!("{reason}; when last read: {text}"),
    };
    let state = last.state.unwrap_or(ItemState::Unknown);
    last.with_state(state).with_text(&text).with_fact("device", &device.label())
}
