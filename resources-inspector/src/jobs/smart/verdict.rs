//! Derives a drive's state from its report and the growth of its error counts. This module does no
//! I/O and reads no clock.
//!
//! Many disks work for years with a few reallocated sectors, so such a count is a failure only for
//! a day after it grew, and a warning afterwards. Unreadable sectors remain a failure.

use resources_model::contract::{Item, ItemState};
pub(super) use resources_model::millis::DAY_MS;
use serde::{Deserialize, Serialize};

use super::report::Report;

const COUNTS: [&str; 4] =
    ["reallocated sectors", "pending sectors", "uncorrectable sectors", "media errors"];

const PENDING: usize = 1;
const UNCORRECTABLE: usize = 2;

/// At or above this wear in percent, a disk gets a warning.
pub(super) const WORN: u64 = 90;

/// A severity, and the phrase for the alert's title.
type Problem = (u32, &'static str);

const HOT: Problem = (0, "is outside its temperature range");
const WORN_OUT: Problem = (1, "is worn out");
/// The problem of a disk with errors. Its severity rises by one for each order of magnitude of the
/// error count, by four at most.
const DAMAGED: Problem = (2, "has bad sectors");
const FAILED_TEST: Problem = (7, "failed its self-test");
const FAILING: Problem = (8, "is failing");
/// The severity of a disk that no longer responds or has disappeared.
pub(super) const LOST: u32 = 9;

/// One error count of a disk, with its recent growth.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Counter {
    count: u64,
    /// The count before its recent growth, or `count` if it has not grown.
    base: u64,
    /// When the count last grew; 0 if it has never been seen to grow.
    grown_ms: u64,
}

impl Counter {
    pub(super) fn after(last: Option<Self>, count: u64, now_ms: u64) -> Self {
        let Some(last) = last else { return Self { count, base: count, grown_ms: 0 } };
        let base = if last.has_grown(now_ms) { last.base } else { last.count };
        let grown_ms = if count > last.count { now_ms } else { last.grown_ms };
        Self { count, base: base.min(count), grown_ms }
    }

    fn has_grown(self, now_ms: u64) -> bool {
        self.count > self.base && now_ms.saturating_sub(self.grown_ms) < DAY_MS
    }
}

/// Decides if a drive is failing: SMART status, self-test, pending sectors, overheating or wear.
/// Sets the state, text and problem of `item`. `last_item` is the disk's previous item, and
/// `was_hot` is whether the previous report was [`Report::is_hot`].
pub(super) fn apply(
    item: Item,
    report: &Report,
    counters: &[Option<Counter>; 4],
    last_item: Option<&Item>,
    was_hot: bool,
    now_ms: u64,
) -> Item {
    let (mut failures, mut warnings) = (Vec::<(Problem, String)>::new(), Vec::new());
    let is_hot = report.is_hot();
    let had_failed = last_item.is_some_and(|it| it.state == Some(ItemState::Failed));
    if !is_hot {
        let status = (report.passed == Some(false))
            .then(|| "SMART says that the disk is failing".to_owned());
        let reported = report.failures.iter().map(|failure| failure.text.clone());
        failures.extend(status.into_iter().chain(reported).map(|it| (FAILING, it)));
    } else if was_hot || had_failed {
        failures.push((HOT, report.failures[0].text.clone()));
    } else {
        // The first hot reading is only a warning. A burst of writes may heat an SSD for just
        // seconds, but that reading stays in the report until the next inspection, minutes later.
        warnings.push(report.failures[0].text.clone());
    }
    for (index, (name, counter)) in COUNTS.iter().zip(counters).enumerate() {
        let Some(it @ Counter { count: count @ 1.., base, grown_ms }) = *counter else { continue };
        let problem = (DAMAGED.0 + count.ilog10().min(4), DAMAGED.1);
        let settled = format!("{count} {}", &name[..name.len() - usize::from(count == 1)]);
        if it.has_grown(now_ms) {
            failures.push((problem, format!("{name} grew from {base} to {count}")));
        } else if index == PENDING || (index == UNCORRECTABLE && grown_ms > 0) {
            // Pending sectors are always a failure. Some disks never reset their count of
            // uncorrectable sectors, so that count is a failure only if the inspector has seen it
            // grow.
            failures.push((problem, settled));
        } else {
            warnings.push(settled);
        }
    }
    if let Some(wear @ WORN..) = report.wear {
        let text = format!("{wear} % of its rated life is used");
        // ATA attributes never show less than 1 % of life left, so 99 % means worn out.
        if wear >= 100 || (wear == 99 && report.protocol.as_deref() == Some("ATA")) {
            failures.push((WORN_OUT, text));
        } else {
            warnings.push(text);
        }
    }
    if report.has_failed_self_test {
        failures.push((FAILED_TEST, "its last self-test failed".to_owned()));
    }
    if let Some(worst) = failures.iter().map(|(problem, _)| *problem).max() {
        let remedy = if worst == HOT { "check its cooling" } else { "back it up and replace it" };
        let parts: Vec<_> = failures.into_iter().map(|(_, text)| text).chain(warnings).collect();
        let text = format!("{}; {remedy}", parts.join(", "));
        item.with_state(ItemState::Failed).with_text(&text).with_problem(worst.1, worst.0)
    } else if report.passed.is_none() && !is_hot {
        warnings.insert(0, "gives no SMART status".to_owned());
        item.with_state(ItemState::Unknown).with_text(&warnings.join(", "))
    } else if warnings.is_empty() {
        item.with_state(ItemState::Ok)
    } else {
        let problem = if is_hot { HOT.1 } else { "shows signs of wear" };
        item.with_state(ItemState::Warning).with_text(&warnings.join(", ")).with_problem(problem, 0)
    }
}
