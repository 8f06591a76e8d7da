//! Detects significant changes. With `--send-every`, samples normally wait to be sent in a batch,
//! but a sample with such a change is sent immediately, because people or alerts are waiting for
//! it.
//!
//! A tracker does not know its host's alert rules, so the thresholds and hold times here mirror the
//! observer's default rules. A test in `resources-cli` checks that batching does not change the
//! alerts.

use std::hash::{DefaultHasher, Hash, Hasher as _};

use resources_model::contract::{ItemState, List, Measure, MeasureMessage};

/// The default hold time, both for raising an alert and for clearing it.
const HOLD_MS: u64 = 60_000;

/// The hold time of a container's state.
const SHORT_HOLD_MS: u64 = 15_000;

/// The list columns that have default thresholds: the kind, the column, and the thresholds as in
/// [`Thresholds::high`].
const COLUMNS: [(&str, &str, [f64; 2]); 2] =
    [("container", "memory_used", [90.0, 85.0]), ("gpu", "temperature", [90.0, 85.0])];

/// Defines which values of one metric are significant.
struct Thresholds {
    /// The raise threshold and the clear threshold.
    high: [f64; 2],
    /// A change of the highest value by this much since the last published sample is significant.
    jump: f64,
    /// Calls its second argument with each value of the metric in a measure, such as the usage of
    /// each disk.
    values: fn(&Measure, &mut dyn FnMut(f64)),
}

/// Swap counts as high only while memory usage is at least this percentage, because swapped-out
/// pages stay in swap after a shortage is over.
const SWAP_COUNTS_FROM: f64 = 70.0;

const THRESHOLDS: [Thresholds; 7] = [
    Thresholds {
        high: [90.0, 80.0],
        jump: 25.0,
        values: |sample, each| each(sample.cpu_percentage),
    },
    Thresholds {
        high: [90.0, 85.0],
        jump: 5.0,
        values: |sample, each| sample.memory.iter().for_each(|it| each(it.percentage())),
    },
    Thresholds {
        high: [80.0, 70.0],
        jump: f64::INFINITY,
        values: |sample, each| {
            let counts =
                sample.memory.is_none_or(|it| rounded(it.percentage()) >= SWAP_COUNTS_FROM);
            sample.swap.iter().filter(|_| counts).for_each(|it| each(it.percentage()));
        },
    },
    Thresholds {
        high: [90.0, 88.0],
        jump: 5.0,
        values: |sample, each| sample.disks.iter().for_each(|it| each(it.percentage())),
    },
    // The load average per core.
    Thresholds {
        high: [2.0, 1.5],
        jump: f64::INFINITY,
        values: |sample, each| {
            let cores = sample.cores_percentage.len() as f64;
            let load = sample.load_average.filter(|_| cores > 0.0);
            load.iter().for_each(|load| each(load[0] / cores));
        },
    },
    Thresholds {
        high: [50.0, 30.0],
        jump: 25.0,
        values: |sample, each| sample.cpu_modes_percentage.iter().for_each(|it| each(it.iowait)),
    },
    Thresholds {
        high: [90.0, 85.0],
        jump: 25.0,
        values: |sample, each| sample.temperatures.iter().for_each(|it| each(it.celsius)),
    },
];

/// Compares each sample of one host with the earlier ones.
#[derive(Debug, Default)]
pub(super) struct ChangeDetector {
    values: [Values; THRESHOLDS.len()],
    /// The last result of [`problems_of`].
    problems: u64,
    lists: Vec<KnownList>,
    /// When the running hold times end. There are at most two entries for each sample of the last
    /// minute.
    holds_end_ms: Vec<u64>,
    timestamp_ms: u64,
}

#[derive(Debug, Default, Clone, Copy)]
struct Values {
    /// The highest value in the last published sample.
    published: f64,
    /// How many values were high in the last sample.
    high: usize,
    /// Until this time an alert may be active, so the clear threshold applies.
    alert_until_ms: u64,
}

#[derive(Debug)]
struct KnownList {
    kind: u64,
    /// A hash of the names of all items.
    items: u64,
    /// A hash of the unhealthy items.
    problems: u64,
    /// How many of the list's values are high.
    high: usize,
}

/// The result of comparing one sample with the earlier ones.
#[derive(Default)]
struct Findings {
    is_significant: bool,
    /// Whether the observer starts a hold time with this sample, to raise or to clear an alert.
    begins_hold: bool,
    /// Whether it also starts the shorter hold time of a container.
    begins_short_hold: bool,
}

impl ChangeDetector {
    /// Takes the next sample. Returns whether it is published now, either because it `is_due`
    /// anyway or because it has a significant change.
    pub(super) fn observe(
        &mut self,
        sample: &MeasureMessage,
        interval_ms: u64,
        is_due: bool,
    ) -> bool {
        let measure = &sample.measure;
        let now_ms = measure.timestamp_ms;
        let has_clock_jumped = self.advance_clock(now_ms, interval_ms);
        // The first sample after the tracker starts or reconnects has the field `system`, and the
        // last sample before it stops has `stopping`. Neither may wait.
        let is_boundary = measure.system.is_some() || measure.stopping;
        let mut findings = Findings::default();
        self.compare_states(sample, &mut findings);
        let highest = self.compare_values(measure, &mut findings);
        let is_hold_boundary = self.update_holds(&findings, now_ms);

        let is_published = is_due
            || has_clock_jumped
            || is_boundary
            || findings.is_significant
            || is_hold_boundary;
        if is_published {
            self.values.iter_mut().zip(highest).for_each(|(values, it)| values.published = it);
        }
        is_published
    }

    /// Records the time of a sample. Returns whether the clock was set back or has jumped ahead.
    fn advance_clock(&mut self, now_ms: u64, interval_ms: u64) -> bool {
        let before_ms = std::mem::replace(&mut self.timestamp_ms, now_ms);
        let is_set_back = now_ms < before_ms;
        if is_set_back {
            self.holds_end_ms.clear();
            self.values.iter_mut().for_each(|values| values.alert_until_ms = 0);
        }
        // A long gap means that the host was suspended. The hub may consider it offline by now, so
        // the sample must not wait.
        let has_resumed = before_ms > 0 && now_ms > before_ms + 3 * interval_ms;
        is_set_back || has_resumed
    }

    /// Compares the failed services, the unreadable sources and the lists with the earlier ones.
    fn compare_states(&mut self, sample: &MeasureMessage, findings: &mut Findings) {
        let problems = problems_of(sample);
        findings.begins_hold |= std::mem::replace(&mut self.problems, problems) != problems;
        for list in &sample.lists {
            let (has_other_items, has_other_problems) = self.observe_list(list);
            // While a check is failing, the hub compares the times of each location's results, so
            // it needs every result without delay.
            let has_failing_check = &*list.kind == List::CHECKS
                && list.items.iter().any(|item| item.state == Some(ItemState::Failed));
            findings.is_significant |= has_other_items || has_failing_check;
            findings.begins_hold |= has_other_problems;
            findings.begins_short_hold |= has_other_problems && &*list.kind == "container";
        }
        findings.is_significant |= self.lists.iter().any(|list| list.high > 0);
    }

    /// Compares the built-in metrics with their thresholds and with the last published sample.
    /// Returns the highest value of each metric.
    fn compare_values(
        &mut self,
        measure: &Measure,
        findings: &mut Findings,
    ) -> [f64; THRESHOLDS.len()] {
        let now_ms = measure.timestamp_ms;
        let mut highest = [0.0_f64; THRESHOLDS.len()];
        for ((thresholds, values), highest) in
            THRESHOLDS.iter().zip(&mut self.values).zip(&mut highest)
        {
            let threshold = thresholds.high[usize::from(now_ms < values.alert_until_ms)];
            let mut high = 0;
            (thresholds.values)(measure, &mut |value| {
                high += usize::from(rounded(value) >= threshold || value >= threshold);
                *highest = highest.max(value);
            });
            let was_high = std::mem::replace(&mut values.high, high);
            if high > 0 || was_high > 0 {
                values.alert_until_ms = now_ms + HOLD_MS + 1;
            }
            findings.begins_hold |= high < was_high;
            findings.is_significant |=
                high > 0 || (*highest - values.published).abs() >= thresholds.jump;
        }
        highest
    }

    /// Starts the hold times in `findings`. Returns whether a hold time begins or ends now, as the
    /// observer needs a sample at both moments.
    fn update_holds(&mut self, findings: &Findings, now_ms: u64) -> bool {
        if findings.begins_hold {
            self.holds_end_ms.push(now_ms + HOLD_MS);
        }
        if findings.begins_short_hold {
            self.holds_end_ms.push(now_ms + SHORT_HOLD_MS);
        }
        let has_hold_ended = self.holds_end_ms.iter().any(|end_ms| *end_ms <= now_ms);
        self.holds_end_ms.retain(|end_ms| *end_ms > now_ms);
        findings.begins_hold || has_hold_ended
    }

    /// Records `list`, and compares it with the last list of its kind. Returns whether its items
    /// differ, and whether its problems differ.
    fn observe_list(&mut self, list: &List) -> (bool, bool) {
        let kind = hash(&list.kind);
        let before = self.lists.iter().position(|known| known.kind == kind);
        let before = before.map(|at| self.lists.swap_remove(at));
        // The hashes are added up, so that the order of the items does not matter.
        let (mut items, mut problems) = (0_u64, u64::from(list.error.is_some()));
        for item in &list.items {
            let name = hash(&item.name);
            items = items.wrapping_add(name);
            if let Some(state) = item.state.filter(|state| *state != ItemState::Ok) {
                let step = 2 * u64::from(item.severity) + 1;
                problems = problems.wrapping_add(name.rotate_left(state as u32).wrapping_mul(step));
            }
        }
        let (items_before, problems_before, was_high) =
            before.map_or((0, 0, 0), |it| (it.items, it.problems, it.high));
        let high = high_values(list, was_high > 0);
        if !list.ended {
            self.lists.push(KnownList { kind, items, problems, high });
        }
        (items != items_before, problems != problems_before || high < was_high)
    }
}

/// How many values of `list` have reached a threshold in [`COLUMNS`].
fn high_values(list: &List, was_high: bool) -> usize {
    let Some((_, name, thresholds)) = COLUMNS.iter().find(|it| *it.0 == *list.kind) else {
        return 0;
    };
    let Some(at) = list.columns.iter().position(|column| *column.name == **name) else { return 0 };
    let values = list.items.iter().filter_map(|item| *item.values.get(at)?);
    values.filter(|value| *value >= thresholds[usize::from(was_high)]).count()
}

/// A hash of the failed services and the unreadable sources; 0 if there are none.
fn problems_of(sample: &MeasureMessage) -> u64 {
    let services = sample.measure.failed_services.iter().map(|unit| hash(&unit.name));
    let unreadable = sample.coverage.unreadable.iter().map(|source| {
        hash(source.name.as_deref().unwrap_or_default()).rotate_left(source.code as u32)
    });
    services.chain(unreadable).fold(0, u64::wrapping_add)
}

fn hash(text: &str) -> u64 {
    let mut hasher = DefaultHasher::new();
    text.hash(&mut hasher);
    hasher.finish()
}

/// Rounds as the analyzer does.
fn rounded(percentage: f64) -> f64 {
    (percentage * 100.0).round() / 100.0
}
