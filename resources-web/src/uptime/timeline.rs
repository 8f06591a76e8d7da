//! Holds the times in which a check or host was up and down, and sums them into uptime, outages and
//! *incidents*, which are the outages that the status page shows. The check or host is called the
//! *subject*. This module does no I/O.

use std::ops::Range;

use resources_model::checks::Verdict;
use resources_model::contract::HostName;
use resources_model::dated::Dated;
use resources_model::month::Month;
use resources_model::uptime::{Availability, MonthUptime};

use crate::defaults::{MAX_REPORTED_OUTAGES, OUTAGE_BRIDGE_MS};
use crate::protocol::{Outage, Period, PeriodUptime, Times};

/// A time in which a check or host was up, or down.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Segment {
    pub(super) time: Range<u64>,
    /// `None` when the subject was up.
    pub(super) failure: Option<Downtime>,
}

/// Why a subject was down, and for a check at which locations.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Downtime {
    pub(super) cause: Box<str>,
    pub(super) locations: Vec<HostName>,
}

/// Lays `tracks` over each other, and calls `each` for every time in which none of them changes,
/// with the value of each track. The intervals of a track must be in order, and must not overlap.
pub(super) fn overlay<T: Copy>(
    tracks: impl ExactSizeIterator<Item = impl IntoIterator<Item = (Range<u64>, T)>>,
    mut each: impl FnMut(Range<u64>, &[Option<T>]),
) {
    let (mut changes, mut values) = (Vec::new(), vec![None; tracks.len()]);
    for (at, track) in tracks.enumerate() {
        for (time, value) in track {
            changes.extend([(time.start, at, Some(value)), (time.end, at, None)]);
        }
    }
    // The sort is stable, so at equal times an interval ends before the next one begins.
    changes.sort_by_key(|(time_ms, ..)| *time_ms);
    for pair in changes.windows(2) {
        let [(from_ms, at, value), (until_ms, ..)] = *pair else { continue };
        values[at] = value;
        if from_ms < until_ms {
            each(from_ms..until_ms, &values);
        }
    }
}

/// The past of one check or host until `now_ms`. The time outside its segments and its maintenance
/// is unknown.
#[derive(Debug, Clone)]
pub(crate) struct Timeline {
    /// In order, and outside maintenance.
    segments: Vec<Segment>,
    /// In order, without overlaps.
    maintenance: Vec<Range<u64>>,
    /// When the first segment began, even if that was during maintenance.
    pub(crate) first_ms: Option<u64>,
    /// Whether a check has changed so often that results before `first_ms` were deleted.
    pub(super) is_truncated: bool,
    /// For a check that is up or down now: that verdict, and since when it has held.
    pub(super) verdict_since: Option<(Verdict, u64)>,
    /// For a host: the periods in which it had an alert because it was offline or stopped. An
    /// outage that overlaps one of them is an incident, however short it was. Empty for a check.
    pub(super) alerted: Vec<Range<u64>>,
    now_ms: u64,
}

impl Timeline {
    /// `segments` must be in order and must not overlap. The maintenance times in `planned` may
    /// overlap.
    pub(super) fn new(segments: Vec<Segment>, planned: Vec<Range<u64>>, now_ms: u64) -> Self {
        let maintenance = merged(planned);
        let first_ms = segments.first().map(|segment| segment.time.start);
        let mut outside = Vec::with_capacity(segments.len());
        for Segment { time, failure } in segments {
            let (mut from_ms, until_ms) = (time.start, time.end.min(now_ms));
            let first = maintenance.partition_point(|one| one.end <= from_ms);
            for one in maintenance[first..].iter().take_while(|one| one.start < until_ms) {
                outside.push(Segment { time: from_ms..one.start, failure: failure.clone() });
                from_ms = one.end;
            }
            outside.push(Segment { time: from_ms..until_ms, failure });
        }
        outside.retain(|segment| !segment.time.is_empty());
        Self {
            segments: outside,
            maintenance,
            first_ms,
            is_truncated: false,
            verdict_since: None,
            alerted: Vec::new(),
            now_ms,
        }
    }

    pub(crate) fn uptime(&self, period: Period) -> PeriodUptime {
        self.in_bars(period, period.start_ms(self.now_ms), period.length_ms() / period.bars())
    }

    /// The uptime since the first result. Its chart has as many bars as the chart of the period
    /// `Month`.
    pub(crate) fn uptime_since_first(&self) -> Option<PeriodUptime> {
        let period = Period::Month;
        let step_ms = (self.now_ms.saturating_sub(self.first_ms?) / period.bars()).max(1);
        Some(self.in_bars(period, self.now_ms.checked_sub(step_ms * period.bars())?, step_ms))
    }

    fn in_bars(&self, period: Period, from_ms: u64, step_ms: u64) -> PeriodUptime {
        let bar = |at: u64| self.times(from_ms + at * step_ms..from_ms + (at + 1) * step_ms);
        let bars = (0..period.bars()).map(bar).collect();
        PeriodUptime { period, from_ms, step_ms, total: self.times(from_ms..self.now_ms), bars }
    }

    /// When the subject began to have results; `None` if it has never had one.
    pub(crate) fn begun_ms(&self) -> Option<u64> {
        if self.is_truncated { Some(0) } else { self.first_ms }
    }

    /// The uptime in each of `months` since the first result. Both are sorted newest first.
    pub(crate) fn months(
        &self,
        months: impl Iterator<Item = (Month, Range<u64>)>,
    ) -> Vec<MonthUptime> {
        let uptime = |(month, Range { start: from_ms, end }): (Month, Range<u64>)| {
            let until_ms = end.min(self.now_ms).max(from_ms);
            let total = self.times(from_ms..until_ms);
            (self.first_ms? < end).then(|| MonthUptime {
                month: month.to_string(),
                from_ms,
                until_ms,
                total,
                outages: self.outages(from_ms..until_ms).len(),
                is_running: self.now_ms < end,
                is_incomplete: total.is_incomplete(),
            })
        };
        months.map_while(uptime).collect()
    }

    /// The times whose state is known, in order.
    pub(super) fn states(&self) -> Vec<(Range<u64>, Availability)> {
        let state =
            |it: &Segment| it.failure.as_ref().map_or(Availability::Up, |_| Availability::Down);
        let mut states: Vec<_> =
            self.segments.iter().map(|it| (it.time.clone(), state(it))).collect();
        states.extend(self.maintenance.iter().map(|it| (it.clone(), Availability::Maintenance)));
        states.sort_by_key(|(time, _)| time.start);
        states
    }

    pub(crate) fn times(&self, time: Range<u64>) -> Times {
        let overlap = |other: &Range<u64>| other.end.min(time.end) - other.start.max(time.start);
        let mut times = Times::default();
        let first = self.segments.partition_point(|segment| segment.time.end <= time.start);
        for segment in
            self.segments[first..].iter().take_while(|segment| segment.time.start < time.end)
        {
            let sum = if segment.failure.is_some() { &mut times.down_ms } else { &mut times.up_ms };
            *sum += overlap(&segment.time);
        }
        let first = self.maintenance.partition_point(|one| one.end <= time.start);
        let planned = self.maintenance[first..].iter().take_while(|one| one.start < time.end);
        times.maintenance_ms = planned.map(overlap).sum();
        let known_ms = times.up_ms + times.down_ms;
        times.unknown_ms = time.end - time.start - known_ms - times.maintenance_ms;
        // Integer division rounds down, so any downtime keeps the percentage below 100.
        let thousandths = (times.up_ms * 100_000).checked_div(known_ms);
        times.percent = thousandths.map(|thousandths| thousandths as f64 / 1_000.0);
        times
    }

    /// Whether the last known state is down, with no maintenance since.
    fn was_last_down(&self) -> bool {
        let last = self.segments.last().filter(|segment| segment.failure.is_some());
        last.is_some_and(|segment| self.times(segment.time.end..self.now_ms).maintenance_ms == 0)
    }

    /// The start and end of each incident, the newest first. An outage is an incident if it has
    /// reached the hold time that applied then, or had an alert. `is_alerting` means that the ongoing
    /// outage has an alert.
    pub(crate) fn incidents(
        &self,
        holds_ms: &Dated<u64>,
        is_alerting: bool,
    ) -> Vec<(u64, Option<u64>)> {
        let incident = |(at, Outage { from_ms, until_ms, .. })| {
            let time = from_ms..until_ms.unwrap_or(self.now_ms);
            let had_alert = (is_alerting && until_ms.is_none())
                || self.alerted.iter().any(|it| it.start < time.end && time.start < it.end);
            // If the newest outage ended only because the state became unknown, leave it open.
            // Visitors of the status page would read an end as a recovery.
            let until_ms = until_ms.filter(|_| at > 0 || !self.was_last_down());
            let mut holds = holds_ms.during(time);
            (had_alert || holds.any(|(part, ms)| self.times(from_ms..part.end).down_ms >= *ms))
                .then_some((from_ms, until_ms))
        };
        let outages = self.outages(0..self.now_ms).into_iter().enumerate();
        outages.filter_map(incident).take(MAX_REPORTED_OUTAGES).collect()
    }

    /// The outages in `period`, the newest first. They are clipped to the period.
    pub(crate) fn outages(&self, period: Range<u64>) -> Vec<Outage> {
        let first = self.segments.partition_point(|segment| segment.time.end <= period.start);
        let within = self.segments[first..].iter().take_while(|it| it.time.start < period.end);
        let mut outages: Vec<Outage> = Vec::new();
        // The end of the previous segment, if that was down.
        let mut down_until_ms = None;
        for Segment { time, failure } in within {
            let before_ms =
                std::mem::replace(&mut down_until_ms, failure.as_ref().map(|_| time.end));
            let Some(Downtime { cause, locations }) = failure else { continue };
            let goes_on = before_ms.is_some_and(|end_ms| {
                time.start == end_ms
                    || (time.start - end_ms <= OUTAGE_BRIDGE_MS
                        && self.times(end_ms..time.start).maintenance_ms == 0)
            });
            let until_ms = Some(time.end.min(period.end)).filter(|end_ms| *end_ms < self.now_ms);
            if let Some(last) = outages.last_mut().filter(|_| goes_on) {
                last.until_ms = until_ms;
                last.places.extend_from_slice(locations);
                last.places.sort_unstable();
                last.places.dedup();
            } else {
                let (from_ms, cause) = (time.start.max(period.start), cause.clone());
                outages.push(Outage { from_ms, until_ms, cause, places: locations.clone() });
            }
        }
        outages.reverse();
        outages
    }
}

/// Sorts `times`, and joins those that overlap or touch.
pub(super) fn merged(mut times: Vec<Range<u64>>) -> Vec<Range<u64>> {
    times.sort_unstable_by_key(|time| time.start);
    let mut merged: Vec<Range<u64>> = Vec::new();
    for time in times.into_iter().filter(|time| !time.is_empty()) {
        match merged.last_mut() {
            Some(last) if time.start <= last.end => last.end = last.end.max(time.end),
            _ => merged.push(time),
        }
    }
    merged
}
