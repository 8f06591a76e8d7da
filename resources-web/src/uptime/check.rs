//! Decides when a check was up and down, by joining the votes of all its locations over time with
//! `agree`. It does no I/O.
//!
//! A location regularly sends a *list* with its result, or *vote*, for each of its checks. History
//! stores consecutive lists with the same vote as one *span*. A location is *cut off* while none of
//! its targets responds, which suggests that the location itself has lost its network.

use std::num::NonZeroU16;
use std::ops::Range;

use resources_history::spans::CheckSpan;
use resources_model::checks::{Verdict, Vote, agree};
use resources_model::contract::HostName;
use resources_model::dated::Dated;

use super::timeline::{Downtime, Segment, overlay};
use crate::checks::{NO_CAUSE, is_failure};
use crate::defaults::OUTAGE_BRIDGE_MS;

/// The longest time from the end of maintenance to a check's next result, if it runs at least once
/// a minute.
const NEXT_RESULT_MS: u64 = 75_000;

/// A time in which a location had one vote.
#[derive(Debug, Clone)]
pub(super) struct VoteInterval<'a> {
    time: Range<u64>,
    vote: Vote,
    /// Whether the vote counts only while another location has a vote too. See the same field of
    /// `CutOffInterval`.
    only_confirms: bool,
    span: &'a CheckSpan,
}

/// A time in which no target responded to a location.
#[derive(Debug, Clone)]
pub(super) struct CutOffInterval {
    time: Range<u64>,
    /// The time of the first list that reported it.
    first_ms: u64,
    /// Whether the location's vote in this interval counts only while another location has a vote
    /// too. That is so for intervals that an earlier version of the server stored, because those
    /// versions gave no vote to a cut-off location that was the only one.
    only_confirms: bool,
}

/// The times in which a location was cut off, in order, from the `spans` in which all its checks
/// failed. Such a span has the vote `CutOff` if no target responded, and otherwise `Down`.
pub(super) fn cuts(mut spans: Vec<CheckSpan>) -> Vec<CutOffInterval> {
    spans.sort_unstable_by_key(|span| (span.since_ms, span.first_ms));
    let mut cuts: Vec<CutOffInterval> = Vec::new();
    let mut add = |time: Range<u64>, first_ms, cut: &CheckSpan| {
        let only_confirms = cut.cause.is_none();
        let start = time.start.max(cuts.last().map_or(0, |last| last.time.end));
        cuts.extend((start <= time.end).then_some(CutOffInterval {
            time: start..time.end,
            first_ms,
            only_confirms,
        }));
    };
    // Spans with the same `since_ms` belong to one period in which all checks failed. If that
    // period has both a `CutOff` and a `Down` span, the location was cut off only outside the
    // `Down` span.
    for same in spans.chunk_by(|one, other| one.since_ms == other.since_ms) {
        let of = |vote| same.iter().find(|span| span.vote == vote);
        let Some(cut) = of(Vote::CutOff) else { continue };
        match of(Vote::Down) {
            None => add(cut.from_ms..cut.last_ms, cut.first_ms, cut),
            Some(with_response) if with_response.first_ms < cut.first_ms => {
                add(cut.first_ms..cut.last_ms, cut.first_ms, cut);
            }
            Some(with_response) => {
                add(cut.from_ms..with_response.first_ms, cut.first_ms, cut);
                add(with_response.last_ms..cut.last_ms, with_response.last_ms, cut);
            }
        }
    }
    cuts
}

/// The votes of one location on one check, in order. `cuts` are the times in which the location was
/// cut off.
///
/// Spans can overlap: a checker retries a failed check before it reports the failure, and then
/// dates the failure from the first failed attempt. The later list wins, so a confirmed failure
/// also covers the time of its retries.
pub(super) fn votes<'a>(spans: &'a [CheckSpan], cuts: &[CutOffInterval]) -> Vec<VoteInterval<'a>> {
    let mut newest_first: Vec<&CheckSpan> = spans.iter().collect();
    newest_first.sort_unstable_by_key(|span| std::cmp::Reverse((span.last_ms, span.since_ms)));
    let mut parts: Vec<VoteInterval<'a>> = Vec::with_capacity(spans.len());
    for span in newest_first {
        let until_ms = match parts.last() {
            Some(next) if next.span.first_ms <= span.stale_ms => next.time.start,
            Some(next) => next.time.start.min(span.last_ms),
            None => span.last_ms,
        };
        if span.from_ms <= span.last_ms
            && parts.last().is_none_or(|it| span.from_ms < it.time.start)
        {
            parts.push(VoteInterval {
                time: span.from_ms..until_ms,
                vote: span.vote,
                only_confirms: false,
                span,
            });
        }
    }
    let mut votes = Vec::with_capacity(parts.len());
    let mut covered_until_ms = 0;
    for part in parts.into_iter().rev() {
        let has_all_lists = part.span.first_ms <= covered_until_ms;
        covered_until_ms = part.span.stale_ms;
        if part.vote == Vote::Down {
            add_failure(&mut votes, &part, has_all_lists, cuts);
        } else {
            votes.push(part);
        }
    }
    votes.retain(|interval| !interval.time.is_empty());
    votes
}

/// Adds a `failure`, split so that its vote is `CutOff` while its location was cut off.
/// `has_all_lists` means that no list is missing before the failure's first one.
fn add_failure<'a>(
    votes: &mut Vec<VoteInterval<'a>>,
    failure: &VoteInterval<'a>,
    has_all_lists: bool,
    cuts: &[CutOffInterval],
) {
    let (VoteInterval { time, span, .. }, mut done_ms) = (failure, failure.time.start);
    let first = cuts.partition_point(|cut| cut.time.end < time.start.max(span.first_ms));
    for cut in cuts[first..].iter().take_while(|cut| cut.time.start < time.end) {
        // When a location loses its network, its checks fail one after the other, and it counts as
        // cut off only once the last has failed. If no list reported this check as down before
        // that, the lost network is taken to be the cause, and the whole failure gets the vote
        // `CutOff`.
        let began_with_it = has_all_lists && cut.first_ms <= span.first_ms;
        let from_ms = if began_with_it { done_ms } else { cut.time.start.max(done_ms) };
        let ended_with_it = span.last_ms <= cut.time.end;
        let until_ms = if ended_with_it { time.end } else { cut.time.end.clamp(from_ms, time.end) };
        votes.push(VoteInterval { time: done_ms..from_ms, ..*failure });
        votes.push(VoteInterval {
            time: from_ms..until_ms,
            vote: Vote::CutOff,
            only_confirms: cut.only_confirms,
            span,
        });
        done_ms = until_ms;
    }
    votes.push(VoteInterval { time: done_ms..time.end, ..*failure });
}

/// The verdict of `locations`, which are sorted by name, at each time. A removed host has no name.
pub(super) fn segments(
    locations: &[(Option<HostName>, Vec<VoteInterval<'_>>)],
    quorum: &Dated<Option<NonZeroU16>>,
) -> Vec<Segment> {
    let tracks = locations.iter().map(|(_, votes)| votes.iter().map(|it| (it.time.clone(), it)));
    let mut segments: Vec<Segment> = Vec::new();
    overlay(tracks, |time, now| {
        let mut known = now.iter().flatten().filter(|interval| interval.vote != Vote::Unknown);
        let is_unconfirmed =
            known.next().is_some_and(|it| it.only_confirms) && known.next().is_none();
        if is_unconfirmed {
            return;
        }
        for (time, needed) in quorum.during(time) {
            let failure = match agree(now.iter().flatten().map(|it| it.vote), *needed) {
                Verdict::Up => None,
                Verdict::Down => Some(failure(locations.iter().map(|it| it.0.as_ref()).zip(now))),
                _ => continue,
            };
            match segments.last_mut() {
                Some(last) if last.time.end == time.start && last.failure == failure => {
                    last.time.end = time.end;
                }
                _ => segments.push(Segment { time, failure }),
            }
        }
    });
    segments
}

/// The locations among `votes` that fail, and the cause reported by the location that failed first.
fn failure<'a>(
    votes: impl Iterator<Item = (Option<&'a HostName>, &'a Option<&'a VoteInterval<'a>>)>,
) -> Downtime {
    let interval = votes.filter_map(|(host, interval)| Some((host, (*interval)?)));
    let failing: Vec<_> = interval.filter(|(_, interval)| is_failure(interval.vote)).collect();
    let first = failing.iter().min_by_key(|(_, it)| (it.vote == Vote::CutOff, it.span.since_ms));
    let cause = first.and_then(|(_, interval)| interval.span.cause.as_deref());
    let locations = failing.iter().filter_map(|(host, _)| host.cloned()).collect();
    Downtime { cause: cause.unwrap_or(NO_CAUSE).into(), locations }
}

/// The verdict at `now_ms`, and since when it has held. A short unknown time, such as a restart of the
/// checker, does not interrupt it, just as it does not split an outage.
pub(super) fn verdict_since(segments: &[Segment], now_ms: u64) -> Option<(Verdict, u64)> {
    let mut newest_first = segments.iter().rev();
    let last = newest_first.next().filter(|it| it.time.end >= now_ms)?;
    let (is_down, mut since_ms) = (last.failure.is_some(), last.time.start);
    for Segment { time, failure } in newest_first {
        if failure.is_some() != is_down || since_ms - time.end > OUTAGE_BRIDGE_MS {
            break;
        }
        since_ms = time.start;
    }
    Some((if is_down { Verdict::Down } else { Verdict::Up }, since_ms))
}

/// Joins overlapping `maintenance` windows, and extends each over a failure that began in it and
/// ended with the check's next result. The target was probably back in time.
pub(super) fn extend_to_next_result(maintenance: &mut Vec<Range<u64>>, segments: &[Segment]) {
    *maintenance = super::timeline::merged(std::mem::take(maintenance));
    for window in maintenance {
        let index = segments.partition_point(|segment| segment.time.end <= window.end);
        if let [failed, next, ..] = &segments[index..]
            && failed.failure.is_some()
            && next.failure.is_none()
            && window.contains(&failed.time.start)
            && failed.time.end <= window.end + NEXT_RESULT_MS
        {
            window.end = failed.time.end;
        }
    }
}
