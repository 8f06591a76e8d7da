//! Decides when a host was up and down. It does no I/O.
//!
//! A host is up during its *spans*, the stored periods in which it sent samples. A gap between them
//! counts as down only with evidence, because an outage of the hub also leaves a gap. The evidence
//! is a reboot, or an *absence*, which is an alert that the host is offline or stopped.

use std::ops::Range;

use resources_history::alerts::Absence;
use resources_history::spans::HostSpan;

use super::timeline::{Downtime, Segment};
use crate::fleet::LastSample;

/// A host's uptime is in whole seconds, so its boot may look this much later than it was.
const BOOT_ERROR_MS: u64 = 2_000;

/// How far stored spans may be behind the live view while history keeps up: the length of its
/// longest batch.
const MAX_PENDING_MS: u64 = 35_000;

/// The segments (times in which it was up or down) of a host with these `spans`, in order. `live`
/// is its newest sample, unless the host is late, which means that its next sample is overdue.
pub(super) fn segments(
    mut spans: Vec<HostSpan>,
    mut absences: Vec<Absence>,
    live: Option<LastSample>,
    now_ms: u64,
) -> Vec<Segment> {
    if let Some(last_sample) = live {
        continue_until_now(&mut spans, last_sample, now_ms);
    }
    // When an offline alert and a stopped alert begin together, the stopped alert names the cause.
    absences.sort_unstable_by_key(|one| (one.from_ms, !one.is_stopped, one.until_ms.is_none()));
    absences.dedup_by_key(|one| (one.from_ms, one.is_stopped));
    let mut segments = Vec::new();
    for (at, span) in spans.iter().enumerate() {
        segments.push(Segment { time: span.from_ms..span.until_ms, failure: None });
        let next = spans.get(at + 1);
        let gap = span.until_ms..next.map_or(now_ms, |next| next.from_ms);
        match next.and_then(|next| next.booted_ms) {
            Some(booted_ms) if is_boot_after(span, booted_ms) => {
                segments.push(down(gap.start..booted_ms, "restarted"));
            }
            // The host did not reboot, so it kept running, but its state in the gap is unknown.
            Some(_) => {}
            None => add_absences(&mut segments, gap, span.late_ms(), &absences),
        }
    }
    segments
}

const fn is_boot_after(span: &HostSpan, booted_ms: u64) -> bool {
    booted_ms > span.until_ms.saturating_add(BOOT_ERROR_MS)
}

/// Extends `spans` until now, for a host that is not late. This covers the last seconds, which
/// history has not written yet.
fn continue_until_now(spans: &mut Vec<HostSpan>, last_sample: LastSample, now_ms: u64) {
    let LastSample { timestamp_ms, interval_ms, uptime_seconds, .. } = last_sample;
    let sample = HostSpan::of_sample(timestamp_ms, interval_ms, uptime_seconds);
    // Drop the spans that begin after this sample. They are from before the host's clock was set
    // back, or were written a moment ago.
    spans.retain(|span| span.from_ms <= timestamp_ms);
    match spans.last_mut() {
        Some(last)
            if timestamp_ms <= last.late_ms()
                || (timestamp_ms <= last.late_ms() + MAX_PENDING_MS
                    && !sample.booted_ms.is_some_and(|at_ms| is_boot_after(last, at_ms))) =>
        {
            last.until_ms = last.until_ms.max(now_ms);
        }
        _ => spans.push(HostSpan { until_ms: now_ms.max(timestamp_ms), ..sample }),
    }
}

/// Adds the parts of a `gap` that offline alerts cover. The host was late from `late_ms` on.
fn add_absences(segments: &mut Vec<Segment>, gap: Range<u64>, late_ms: u64, absences: &[Absence]) {
    let mut done_ms = gap.start;
    for absence in absences.iter().take_while(|absence| absence.from_ms < gap.end) {
        let until_ms = absence.until_ms.unwrap_or(gap.end).min(gap.end);
        // Skip an alert that belongs to an earlier gap. It clears a moment after the sample that
        // ends that gap, so it may reach a little into this one.
        if until_ms <= done_ms || (absence.until_ms.is_some() && until_ms <= late_ms) {
            continue;
        }
        // An offline alert is dated from when the host's last sample was received, a moment after
        // it was taken. For such an alert, start the outage at the start of the gap, so that this
        // moment does not count as unknown.
        let from_ms =
            if absence.from_ms <= late_ms { done_ms } else { absence.from_ms.max(done_ms) };
        let cause = if absence.is_stopped { "tracker stopped" } else { "sends nothing" };
        segments.push(down(from_ms..until_ms, cause));
        done_ms = until_ms;
    }
}

fn down(time: Range<u64>, cause: &str) -> Segment {
    Segment { time, failure: Some(Downtime { cause: cause.into(), locations: Vec::new() }) }
}
