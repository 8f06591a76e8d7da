//! Detects *twins*: several hosts that send under one name.
//!
//! A *run* is the life of one tracker process. Twins show as two runs whose samples arrive in
//! turns, and whose timestamps advance at the pace of the observer's clock. A restart looks
//! different, as the old run ends. A restarted tracker may also still be sending its *spool*, the
//! samples that the old run buffered during an outage. That looks different too: those samples
//! arrive faster than they were taken, and are from before the new run.

use std::borrow::Cow;

use resources_model::contract::{
    AlertKind, AlertMessage, Analysis, EndReason, FailedService, ResourceLevel,
};
use resources_model::quantity::amount;
use resources_rules::HostRules;
use resources_rules::alert_slot::{AlertContext, AlertSlot, RaisedAlert, Subject};

use serde::{Deserialize, Serialize};

use crate::alerts::engine::sample::ReceivedSample;
use crate::defaults::ASSUMED_INTERVAL_MS;

/// The maximum number of runs that are compared. A further run replaces one that is not a twin, or
/// is ignored if all are twins.
const MAX_RUNS: usize = 4;

/// How long a run must keep the pace of the observer's clock before it counts as live.
const LIVE_AFTER_MS: u64 = 20_000;

/// A run has ended when only others have sent for four of its intervals, and at least for this
/// time.
const ENDED_AFTER_MS: u64 = 15_000;

/// The alert stays for this long after a twin has ended, as the twin may only have restarted.
const CLEAR_AFTER_MS: u64 = 10_000;

/// By how much two samples of one boot may disagree about the time of that boot.
const BOOT_ERROR_MS: u64 = 60_000;

/// The runs of one host name while there is more than one, and the alert about them.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Twins {
    runs: Vec<Run>,
    /// When any of the runs last sent, by the observer's clock.
    received_ms: u64,
    /// How much longer one host must send alone before the alert is cleared.
    clear_in_ms: u64,
    pub(super) alert: AlertSlot,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
struct Run {
    fingerprint: u64,
    sequence: u64,
    /// The time between its messages.
    interval_ms: u64,
    /// The sample since which the run has kept the pace of the observer's clock.
    first: Moment,
    /// Its newest sample.
    last: Moment,
    /// How long only other runs have been sending. An outage of all runs does not count.
    quiet_ms: u64,
    is_twin: bool,
    /// The values of its newest sample, once the run is live.
    sample: Option<Box<Analysis>>,
}

#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
struct Moment {
    sampled_ms: u64,
    received_ms: u64,
}

/// When the host of a sample booted, and when the sample was taken, by the clock of that host.
#[derive(Debug, Clone, Copy)]
pub(super) struct Uptime {
    booted_ms: i64,
    sampled_ms: i64,
}

impl Uptime {
    pub(super) fn new(sampled_ms: u64, uptime_seconds: Option<u64>) -> Option<Self> {
        let sampled_ms = sampled_ms.cast_signed();
        let uptime_ms = uptime_seconds?.cast_signed().saturating_mul(1_000);
        Some(Self { booted_ms: sampled_ms.saturating_sub(uptime_ms), sampled_ms })
    }

    /// Whether `later` must be from another host, as it is neither from the same boot nor from a
    /// later one.
    pub(super) const fn excludes(self, later: Self) -> bool {
        self.booted_ms.abs_diff(later.booted_ms) > BOOT_ERROR_MS
            && later.booted_ms.saturating_add_unsigned(BOOT_ERROR_MS) < self.sampled_ms
    }
}

/// Returns `analysis`, which is from the current run, followed by the newest samples of its twins.
pub(super) fn with_twins<'a>(
    analysis: &'a Analysis,
    twins: Option<&'a Twins>,
    current_run: u64,
) -> impl Iterator<Item = &'a Analysis> + Clone {
    let runs = twins.map_or(&[][..], |twins| &twins.runs).iter();
    let others = runs.filter(move |run| run.is_twin && run.fingerprint != current_run);
    std::iter::once(analysis).chain(others.filter_map(|twin| twin.sample.as_deref()))
}

impl Twins {
    /// Whether this sample of `run`, or a later one, is already recorded.
    pub(super) fn has_sample(&self, run: u64, sequence: u64) -> bool {
        self.runs.iter().any(|known| known.fingerprint == run && known.sequence >= sequence)
    }

    /// Whether there is no alert and no other run than `run`, so that this state can be dropped.
    pub(super) fn is_only(&self, run: u64) -> bool {
        !self.alert.is_raised() && self.runs.iter().all(|known| known.fingerprint == run)
    }

    /// The runs that are known to belong to different hosts.
    pub(super) fn twin_runs(&self) -> impl Iterator<Item = u64> {
        self.runs.iter().filter(|run| run.is_twin).map(|run| run.fingerprint)
    }

    /// Records a sample of `run`. Returns the runs of twins that have ended.
    pub(super) fn record(
        &mut self,
        run: u64,
        sequence: u64,
        sample: &ReceivedSample<'_>,
        now_ms: u64,
    ) -> Vec<u64> {
        let period_ms = interval_ms(sample.analysis).saturating_add(sample.wait_ms.into());
        let ended_twins = self.drop_ended(run, period_ms, now_ms);
        self.add(run, sequence, sample.analysis, period_ms, now_ms);
        ended_twins
    }

    /// Raises the alert while at least two twins send, and clears it some time after only one is
    /// left.
    pub(super) fn evaluate(&mut self, rules: &HostRules, context: &mut AlertContext<'_>) {
        let (subject, rule) = (Subject::of(AlertMessage::SHARED_NAME), &rules.shared_name);
        if !rule.enabled {
            self.alert.clear(subject, EndReason::RuleRemoved, context);
        }
        let live = self.runs.iter().filter(|run| run.is_twin);
        if live.clone().count() >= 2 {
            let longest_ms = live.clone().map(|run| run.interval_ms).max().unwrap_or_default();
            self.clear_in_ms = CLEAR_AFTER_MS.max(longest_ms.saturating_mul(2));
            if rule.enabled && !rules.is_quiet(context.now_ms) {
                let since_ms = live.map(|run| run.first.received_ms).max().unwrap_or_default();
                let first = context.alerts.len();
                self.alert.raise(AlertKind::Failed, subject, since_ms, context);
                self.alert.repeat(subject, rule.repeat_ms, context);
                for alert in &mut context.alerts[first..] {
                    alert.note = Some(self.note().into());
                }
            }
        } else if self.clear_in_ms == 0 {
            self.alert.clear(subject, EndReason::Recovered, context);
        }
    }

    /// Takes over the alert of an earlier observer process. It stays raised for long enough to
    /// detect the twins again.
    pub(super) fn adopt(&mut self, raised: RaisedAlert) {
        self.clear_in_ms = 3 * LIVE_AFTER_MS;
        self.alert.adopt(raised);
    }

    /// Drops the runs that have ended, now that `run`, which sends every `period_ms`, has sent
    /// again. Returns those of them that were twins.
    fn drop_ended(&mut self, run: u64, period_ms: u64, now_ms: u64) -> Vec<u64> {
        let before_ms = std::mem::replace(&mut self.received_ms, now_ms);
        let longest_ms = if before_ms == 0 { 0 } else { period_ms.saturating_mul(2) };
        let passed_ms = now_ms.saturating_sub(before_ms).min(longest_ms);
        // An adopted alert knows no twins yet. It waits for several samples, however rare they are.
        let counted_ms = if self.twin_runs().next().is_some() { u64::MAX } else { CLEAR_AFTER_MS };
        self.clear_in_ms = self.clear_in_ms.saturating_sub(passed_ms.min(counted_ms));
        let mut ended_twins = Vec::new();
        self.runs.retain_mut(|other| {
            other.quiet_ms = if other.fingerprint == run { 0 } else { other.quiet_ms + passed_ms };
            let goes_on = other.quiet_ms < ENDED_AFTER_MS.max(other.interval_ms.saturating_mul(4));
            ended_twins.extend((other.is_twin && !goes_on).then_some(other.fingerprint));
            goes_on
        });
        ended_twins
    }

    fn add(
        &mut self,
        fingerprint: u64,
        sequence: u64,
        analysis: &Analysis,
        period_ms: u64,
        now_ms: u64,
    ) {
        let now = Moment { sampled_ms: analysis.timestamp_ms, received_ms: now_ms };
        let known = self.runs.iter().position(|run| run.fingerprint == fingerprint);
        let new = || Run {
            fingerprint,
            sequence,
            interval_ms: period_ms,
            first: now,
            last: now,
            quiet_ms: 0,
            is_twin: false,
            sample: None,
        };
        let mut run = known.map_or_else(new, |at| self.runs.remove(at));
        if self.runs.len() >= MAX_RUNS {
            let Some(oldest) = self.runs.iter().position(|other| !other.is_twin) else { return };
            self.runs.remove(oldest);
        }
        (run.sequence, run.last) = (sequence, now);
        if !run.is_twin && !run.keeps_pace() {
            (run.first, run.sample) = (now, None);
        }
        // The sample with which a tracker says that it stops lacks most metrics, so it does not
        // replace the previous sample.
        let is_live = run.is_twin || now_ms.saturating_sub(run.first.received_ms) >= LIVE_AFTER_MS;
        if is_live && !analysis.stopping {
            run.sample = Some(Box::new(analysis.clone()));
        }
        for other in &mut self.runs {
            if run.is_beside(other) {
                (run.is_twin, other.is_twin) = (true, true);
            }
        }
        self.runs.push(run);
    }

    /// Describes each twin by its samples, so that people can identify it.
    fn note(&self) -> String {
        let twins = self.runs.iter().filter(|run| run.is_twin);
        let samples = twins.filter_map(|run| run.sample.as_deref()).take(3);
        let sentences = ["One", "Another", "A third"].into_iter().zip(samples);
        let mut note: String =
            sentences.map(|(which, sample)| format!("{which} has {}. ", facts(sample))).collect();
        note += "Give each tracker its own name with --host, or stop one of them.";
        note.chars().filter(|c| !c.is_control()).take(AlertMessage::MAX_NOTE).collect()
    }
}

impl Run {
    /// Whether about as much time has passed between its samples as between their arrivals.
    fn keeps_pace(&self) -> bool {
        let ours_ms = self.last.received_ms.saturating_sub(self.first.received_ms);
        let theirs_ms = self.last.sampled_ms.saturating_sub(self.first.sampled_ms);
        ours_ms.abs_diff(theirs_ms) <= (ours_ms / 4).clamp(3_000, 10_000)
    }

    /// Whether both runs are live at the same time, and cannot be one tracker before and after a
    /// restart.
    fn is_beside(&self, other: &Self) -> bool {
        let (Some(one), Some(another)) = (&self.sample, &other.sample) else { return false };
        let take_turns = self.first.received_ms < other.last.received_ms
            && other.first.received_ms < self.last.received_ms;
        let (earlier, later, first) = if one.timestamp_ms <= another.timestamp_ms {
            (one, another, other.first)
        } else {
            (another, one, self.first)
        };
        // Taking turns is no proof, as an old run's spool may be sent at exactly the pace at which
        // it was written. So one more sign is needed: the runs overlap in time, their boot times
        // exclude each other, or their hosts have different amounts of memory.
        let age_ms = later.sequence.unwrap_or(0).saturating_mul(later.interval_ms.unwrap_or(0));
        let started_ms = later.timestamp_ms.saturating_sub(age_ms).min(first.sampled_ms);
        let ran_together = earlier.timestamp_ms > started_ms;
        let uptime = |sample: &Analysis| Uptime::new(sample.timestamp_ms, sample.uptime_seconds);
        let uptimes = uptime(earlier).zip(uptime(later));
        let memories = earlier.memory.zip(later.memory);
        take_turns
            && (ran_together
                || uptimes.is_some_and(|(earlier, later)| earlier.excludes(later))
                || memories.is_some_and(|(a, b)| a.total_bytes.abs_diff(b.total_bytes) > 64 << 20))
    }
}

fn interval_ms(analysis: &Analysis) -> u64 {
    analysis.interval_ms.filter(|interval| *interval > 0).unwrap_or(ASSUMED_INTERVAL_MS)
}

/// For example, `an uptime of 10 d, 8.6 GB of memory, 4 cores, the run a1`.
#[expect(clippy::cast_precision_loss, reason = "sizes are below 2^53")]
fn facts(sample: &Analysis) -> String {
    let uptime = sample.uptime_seconds.map(|seconds| match seconds {
        ..7_200 => format!("an uptime of {} min", seconds / 60),
        7_200..172_800 => format!("an uptime of {} h", seconds / 3_600),
        _ => format!("an uptime of {} d", seconds / 86_400),
    });
    let memory = sample.memory.map(|memory| amount(memory.total_bytes as f64, "B") + " of memory");
    let cores = match sample.cores_percentage.len() {
        0 => None,
        1 => Some("1 core".to_owned()),
        cores => Some(format!("{cores} cores")),
    };
    let run = sample.run.as_ref().map(|run| format!("the run {run}"));
    [uptime, memory, cores, run].into_iter().flatten().collect::<Vec<_>>().join(", ")
}

/// Merges `analysis` with the newest samples of its twins: the worse usage of each resource, and
/// all failed services. Twins share one alert for each resource, so the worse value is used.
/// Otherwise a healthy twin would hide the other's problem.
pub(super) fn worst<'a>(
    analysis: &'a Analysis,
    twins: Option<&Twins>,
    current_run: u64,
    rules: &HostRules,
) -> Cow<'a, Analysis> {
    let mut worst = Cow::Borrowed(analysis);
    for twin in with_twins(analysis, twins, current_run).skip(1) {
        take_worse(worst.to_mut(), twin, rules);
    }
    worst
}

fn take_worse(merged: &mut Analysis, twin: &Analysis, rules: &HostRules) {
    let badness = |usage: &ResourceLevel| {
        let rule = rules.metrics.usage_rule(&usage.name);
        let exceeds = |was| rule.is_some_and(|rule| rule.is_exceeded_by_usage(was, usage));
        (exceeds(false), exceeds(true), usage.percentage)
    };
    merge(&mut merged.resources, &twin.resources, |it| &it.name, |a, b| badness(a) > badness(b));
    merge(
        &mut merged.disks,
        &twin.disks,
        |it| &it.mount_point,
        |a, b| a.percentage() > b.percentage(),
    );
    merge(&mut merged.failed_services, &twin.failed_services, |it| &it.name, |_, _| false);
    merged
        .failed_services
        .sort_by(|a, b| FailedService::order(&a.name).cmp(&FailedService::order(&b.name)));
    merged.processes.extend_from_slice(&twin.processes);
}

/// Adds the entries of `twin` that `merged` lacks, and replaces those for which the twin's is
/// worse.
fn merge<T: Clone>(
    merged: &mut Vec<T>,
    twin: &[T],
    name: impl Fn(&T) -> &str,
    is_worse: impl Fn(&T, &T) -> bool,
) {
    for theirs in twin {
        match merged.iter_mut().find(|ours| name(ours) == name(theirs)) {
            Some(ours) if is_worse(theirs, ours) => ours.clone_from(theirs),
            Some(_) => {}
            None => merged.push(theirs.clone()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_host_has_neither_the_same_boot_nor_a_later_one() {
        let booted_at = |booted_ms: u64| Uptime::new(booted_ms + 500_000, Some(500)).unwrap();
        for (booted_ms, is_excluded) in
            [(60_000, false), (60_001, true), (439_999, true), (440_000, false)]
        {
            assert_eq!(booted_at(0).excludes(booted_at(booted_ms)), is_excluded, "{booted_ms}");
        }
    }
}
