//! Generates plausible collector data, such as containers and drives, from the descriptions of the
//! tracker's collectors.
//!
//! A collector reports all things of one kind, such as containers, as the *items* of a *list*. Each
//! simulated list is computed from the host's number and the time alone, so no state is kept per
//! host.

use std::f64::consts::TAU;
use std::time::Duration;

use fastrand::Rng;
use resources_model::contract::{Item, ItemState, List};
use resources_tracker::{Description, collector_descriptions, collector_outlines};

/// A value rises and falls once in this time.
const WAVE_MS: u32 = 600_000;

/// An item keeps its state for this time.
const STATE_MS: u64 = 120_000;

/// The kinds of lists that are sent only with `--all-lists`. They are left out by default, so that
/// load tests with the default settings stay comparable with each other.
const ON_REQUEST: [&str; 11] = [
    "btrfs",
    "check",
    "container",
    "disk_state",
    "gpu",
    "inspector",
    "raid",
    "smart",
    "traffic",
    "ups",
    "zpool",
];

/// The groups for the items of a list that has `group_by`.
const GROUPS: [&str; 3] = ["blog", "mail", "shop"];

/// The percentage of hosts that have lists, and the percentage of their items that are not `ok`.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ListPlan {
    pub(crate) hosts_percentage: f64,
    /// Whether the hosts also report the kinds in [`ON_REQUEST`].
    pub(crate) has_all_kinds: bool,
    pub(crate) failing_percentage: f64,
}

impl ListPlan {
    /// Adds little to the load of a simulation, and raises no alert.
    pub(crate) const DEFAULT: Self =
        Self { hosts_percentage: 20.0, has_all_kinds: false, failing_percentage: 0.0 };
}

/// Generates the lists for a whole fleet.
#[derive(Debug)]
pub(super) struct SimulatedLists {
    /// Each collector's description, with an empty list as a template.
    descriptions: Vec<(Description, List)>,
    plan: ListPlan,
    seed: u64,
    interval_ms: u64,
}

impl SimulatedLists {
    pub(super) fn new(plan: ListPlan, seed: u64, interval: Duration) -> Self {
        let interval_ms = milliseconds(interval).max(1);
        let all = collector_descriptions().into_iter().zip(collector_outlines());
        let sent = all.filter(|(it, _)| plan.has_all_kinds || !ON_REQUEST.contains(&it.kind));
        Self { descriptions: sent.collect(), plan, seed, interval_ms }
    }

    /// The lists that are due in the sample with the number `sequence`. `number` is the host's
    /// number, counted from 1.
    pub(super) fn of(&self, number: u32, sequence: u64) -> Vec<List> {
        let count = |hosts: u32| (f64::from(hosts) * self.plan.hosts_percentage / 100.0).ceil();
        // `count(n)` is how many of the first `n` hosts have lists, so a host has lists if the
        // count rises at its number. That spreads these hosts evenly over the fleet.
        if count(number) <= count(number - 1) {
            return Vec::new();
        }
        let host = self.seed ^ u64::from(number).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        // Shift each host's schedule by a random number of samples. Real trackers start at
        // different times, so they do not all send their lists at once.
        let shifted = sequence + u64::from(Rng::with_seed(host).u16(..));
        let elapsed_ms = sequence.saturating_mul(self.interval_ms);
        let list = |((description, outline), index): (&(Description, List), u64)| {
            let samples = milliseconds(description.period).div_ceil(self.interval_ms).max(1);
            (sequence == 0 || shifted.is_multiple_of(samples)).then(|| {
                let mut list = outline.clone();
                // Remove the template's hint, which describes a host on which the collector has not
                // run.
                list.hint = None;
                list.every_ms = samples.saturating_mul(self.interval_ms).min(List::MAX_PERIOD_MS);
                let mut rng = Rng::with_seed(host ^ index);
                let item = |name: &&str| self.item(description, name, elapsed_ms, &mut rng);
                list.items = description.examples.iter().map(item).collect();
                for (item, fact) in list.items.iter_mut().zip(outline.group_by.iter().cycle()) {
                    item.facts.insert(fact.clone(), GROUPS[rng.usize(..GROUPS.len())].into());
                }
                list
            })
        };
        self.descriptions.iter().zip(1..).filter_map(list).collect()
    }

    /// Generates one item. `rng` must yield the same numbers in every sample of a host, so that the
    /// item changes only with `elapsed_ms`.
    fn item(&self, description: &Description, name: &str, elapsed_ms: u64, rng: &mut Rng) -> Item {
        let mut item = Item::new(name);
        let in_wave = u32::try_from(elapsed_ms % u64::from(WAVE_MS)).unwrap_or_default();
        for column in description.columns {
            let angle = TAU * (f64::from(in_wave) / f64::from(WAVE_MS) + rng.f64());
            let share = 0.25 + 0.5 * rng.f64() + 0.25 * angle.sin();
            let (low, high) = column.typical.clone().into_inner();
            let value = ((low + (high - low) * share) * 100.0).round() / 100.0;
            item = item.with_value(value.max(low).min(high));
        }
        let round = elapsed_ms.saturating_add(rng.u64(..STATE_MS)) / STATE_MS;
        let mut now = Rng::with_seed(rng.u64(..).wrapping_add(round));
        match now.choice(description.states) {
            Some((state, when)) if now.f64() * 100.0 < self.plan.failing_percentage => {
                item.with_state(*state).with_text(when)
            }
            Some(_) => item.with_state(ItemState::Ok),
            None => item,
        }
    }
}

fn milliseconds(time: Duration) -> u64 {
    time.as_millis().try_into().unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests;
