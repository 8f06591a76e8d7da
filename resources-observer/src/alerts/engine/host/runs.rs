//! Decides whose samples are evaluated when several senders use one host name.
//!
//! A *run* is the life of one tracker process. The *current* run is the one whose samples are
//! evaluated. Other runs may send at the same time: a tracker that was started by hand, or a
//! *twin*, which is a second host with the same name. They must neither hide the tracker's death
//! nor look like a restart. So the current run is evaluated until it has ended, or until another
//! run has sent alone for a while.

use resources_core::bus::fingerprint;
use resources_model::contract::Analysis;
use resources_rules::alert_slot::AlertContext;
use resources_rules::condition::Unconfirmed;
use serde::{Deserialize, Serialize};

use super::Host;
use super::twins::Uptime;

use crate::alerts::engine::sample::ReceivedSample;
use crate::alerts::engine::step::Step;

/// Stands for the run of samples that have no `run` field.
const UNNAMED: u64 = 1;

/// The most other runs that are remembered for a host. The oldest is evicted.
const MAX_OTHER_RUNS: usize = 3;

/// A run that is not the current one.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct OtherRun {
    run: u64,
    /// The sequence number of its newest sample.
    sequence: u64,
    /// Since when this run has been sending while the current run has not, by this run's own clock.
    alone_since_ms: Option<u64>,
    /// Whether it has been the current run before.
    #[serde(rename = "was_judged")]
    was_current: bool,
}

/// How a sample relates to those that were received before.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in super::super) enum Arrival {
    /// A duplicate, a sample that a newer one has overtaken, or one from before the host was
    /// removed.
    Late,
    /// A sample from a run other than the current one. It is not evaluated.
    OtherRun {
        /// Whether it is newer than all samples of the current run.
        is_newest: bool,
    },
    /// The next sample of the current run.
    Next,
    /// A sample of a run that becomes the current one, because the tracker was restarted at
    /// `since_ms`.
    NewRun { since_ms: u64 },
    /// A sample of a run that becomes the current one without a restart: it was current before, has
    /// no name, or belongs to a twin.
    Replacement,
}

/// The fingerprint of the run of a sample.
pub(super) fn run_of(analysis: &Analysis) -> u64 {
    analysis.run.as_deref().map_or(UNNAMED, |run| fingerprint(run.as_bytes()).max(UNNAMED + 1))
}

impl Host {
    /// Classifies `sample`. If its run replaces the current run, makes it the current one.
    pub(in super::super) fn receive(
        &mut self,
        sample: &ReceivedSample<'_>,
        step: &mut Step<'_>,
    ) -> Arrival {
        let (analysis, now_ms) = (sample.analysis, step.now_ms);
        let run = run_of(analysis);
        let sequence = analysis.sequence.unwrap_or(analysis.timestamp_ms);
        if self.is_removed() && analysis.timestamp_ms <= self.timestamp_ms {
            return Arrival::Late;
        }
        if self.run == 0 {
            (self.run, self.sequence) = (run, sequence);
            return Arrival::Next;
        }
        let may_be_twin = run != UNNAMED && (run != self.run || self.twins.is_some());
        if may_be_twin && !sample.is_earlier && !sample.was_evaluated && self.is_new(run, sequence)
        {
            self.detect_twins(run, sequence, sample, &mut step.context(&analysis.host));
        }
        if run == self.run {
            if !self.is_after(self.sequence, run, sequence, now_ms) {
                return Arrival::Late;
            }
            (self.sequence, self.is_run_established) = (sequence, true);
            self.other_runs.iter_mut().for_each(|other| other.alone_since_ms = None);
            return Arrival::Next;
        }
        self.receive_other(run, sequence, sample, step)
    }

    /// Whether a sample of a named run is newer than all that are known of that run.
    fn is_new(&self, run: u64, sequence: u64) -> bool {
        let others = self.other_runs.iter().map(|other| (other.run, other.sequence));
        others.chain([(self.run, self.sequence)]).all(|known| known.0 != run || known.1 < sequence)
    }

    /// Whether the sequence number of `sample` shows that it is not new, whatever its time says.
    pub(in super::super) fn has_passed(&self, sample: &Analysis) -> bool {
        sample.run.is_some() && sample.sequence.is_some_and(|it| !self.is_new(run_of(sample), it))
    }

    /// Like [`receive`](Self::receive), for a sample of another run than the current one.
    fn receive_other(
        &mut self,
        run: u64,
        sequence: u64,
        sample: &ReceivedSample<'_>,
        step: &Step<'_>,
    ) -> Arrival {
        let (analysis, now_ms) = (sample.analysis, step.now_ms);
        let sampled_ms = analysis.timestamp_ms;
        let known = self.other_runs.iter().position(|other| other.run == run);
        let mut other = match known {
            Some(at) if !self.is_after(self.other_runs[at].sequence, run, sequence, now_ms) => {
                return Arrival::Late;
            }
            Some(at) => self.other_runs.remove(at),
            None => OtherRun { run, sequence, alone_since_ms: None, was_current: false },
        };
        other.sequence = sequence;
        // Times alone do not tell which sample is newer. A new run may start with its clock set
        // back, a former run may be sending its buffered samples, and a twin has its own clock.
        let is_twin = self.is_twin(run);
        let is_newest = is_twin
            || sampled_ms > self.timestamp_ms
            || (!other.was_current && self.is_gone(now_ms));
        if !is_newest {
            if let Some(interval_ms) = analysis.interval_ms.filter(|_| !other.was_current) {
                self.await_next_sample(interval_ms.saturating_add(sample.wait_ms.into()), now_ms);
            }
            if known.is_none() {
                return Arrival::Late;
            }
            self.remember(other);
            return Arrival::OtherRun { is_newest };
        }
        let since_ms = other.alone_since_ms.map_or(sampled_ms, |since_ms| since_ms.min(sampled_ms));
        let has_interval = analysis.interval_ms.is_some_and(|interval| interval > 0);
        let has_ended = self.seems_to_have_ended(sample, known.is_none(), is_twin, step);
        // `alone_ms` is how long this run has sent while the current run has not. The time for
        // which the tracker holds samples back for a batch is subtracted, as the oldest sample in a
        // batch may have been taken before the current run sent its last message.
        let alone_ms = (sampled_ms - since_ms).saturating_sub(sample.wait_ms.into());
        if !self.is_replaced(has_ended, has_interval, alone_ms) {
            self.remember(OtherRun { alone_since_ms: Some(since_ms), ..other });
            return Arrival::OtherRun { is_newest };
        }

        let is_restart = !is_twin && !other.was_current && run != UNNAMED && self.run != UNNAMED;
        self.remember(OtherRun {
            run: self.run,
            sequence: self.sequence,
            alone_since_ms: None,
            was_current: true,
        });
        (self.run, self.sequence) = (run, sequence);
        self.is_run_established = known.is_some();
        if is_restart { Arrival::NewRun { since_ms } } else { Arrival::Replacement }
    }

    /// Whether the current run seems to have ended, now that `sample` of another run has arrived.
    fn seems_to_have_ended(
        &self,
        sample: &ReceivedSample<'_>,
        is_new_run: bool,
        is_twin: bool,
        step: &Step<'_>,
    ) -> bool {
        let (analysis, sampled_ms) = (sample.analysis, sample.analysis.timestamp_ms);
        // The tracker may have been restarted during an outage. The new run's first sample then
        // arrives before the buffered samples of the old run, so nothing has yet said that the old
        // run has ended.
        let ended_in_outage = is_new_run
            && self.is_gone(step.now_ms)
            && sampled_ms.saturating_sub(self.timestamp_ms) >= self.late_after_ms();
        let is_absent = self.stopped_ms.is_some() || (self.offline.is_met && !sample.was_evaluated);
        if ended_in_outage || is_absent || self.is_late(step.fleet, step.now_ms) {
            return true;
        }
        let uptimes = Uptime::new(self.timestamp_ms, self.uptime_seconds)
            .zip(Uptime::new(sampled_ms, analysis.uptime_seconds));
        let samples = analysis.sequence.zip(analysis.interval_ms);
        let age_ms = samples.map_or(0, |(count, interval_ms)| count.saturating_mul(interval_ms));
        let ran_before = sampled_ms.saturating_sub(age_ms) < self.timestamp_ms;
        let is_other_host = is_twin
            || ran_before
            || uptimes.is_some_and(|(current, other)| current.excludes(other));
        // The current run also counts as ended in two more cases, unless the sample is from another
        // host. First, the run has sent only one sample, so it may have crashed at its start.
        // Second, the observer is reading samples again after its state was restored from a backup.
        // It then no longer knows that the run was stopped or late.
        (!self.is_run_established || sample.was_evaluated) && !is_other_host
    }

    /// Whether the sample numbered `sequence` comes after the one numbered `newest` in its run.
    /// Samples without a `run` field are numbered by their time. Once the host has long sent
    /// nothing, any such sample counts as newer, as its clock may have been set back meanwhile.
    fn is_after(&self, newest: u64, run: u64, sequence: u64, now_ms: u64) -> bool {
        sequence > newest || (run == UNNAMED && self.is_gone(now_ms))
    }

    /// Whether another run, which has sent alone for `alone_ms`, replaces the current one.
    /// `has_ended` says that the current run seems to have ended, and `has_interval` that the other
    /// run states an interval.
    fn is_replaced(&self, has_ended: bool, has_interval: bool, alone_ms: u64) -> bool {
        let is_alone = alone_ms >= self.late_after_ms();
        match (self.interval_ms.is_some(), has_interval) {
            // A run without an interval, such as a sample that was sent by hand, is never reported
            // as offline. So it must not replace a tracker at once, as that would hide the
            // tracker's death.
            (true, false) => is_alone,
            (false, true) => true,
            _ => has_ended || is_alone,
        }
    }

    fn remember(&mut self, other: OtherRun) {
        self.other_runs.truncate(MAX_OTHER_RUNS - 1);
        self.other_runs.insert(0, other);
    }

    /// Records a sample of a named `run`, and raises or clears the alert about a shared host name.
    fn detect_twins(
        &mut self,
        run: u64,
        sequence: u64,
        sample: &ReceivedSample<'_>,
        context: &mut AlertContext<'_>,
    ) {
        let twins = self.twins.get_or_insert_default();
        if twins.has_sample(run, sequence) {
            return;
        }
        let ended_twins = twins.record(run, sequence, sample, context.now_ms);
        twins.evaluate(&self.rules, context);
        if twins.is_only(self.run) {
            self.twins = None;
        }
        if !ended_twins.is_empty() {
            // A twin has left. The healthy values of the remaining host must not look like a
            // recovery of the twin's problems.
            self.metric_conditions_mut()
                .for_each(|condition| condition.mark_recovery_unconfirmed(Unconfirmed::OtherHost));
            self.problems.mark_gone(|problem| {
                problem.listed.as_ref().is_some_and(|listed| ended_twins.contains(&listed.run))
            });
        }
    }

    /// Whether samples of several runs are being compared, to detect twins.
    pub(in super::super) const fn has_several_runs(&self) -> bool {
        self.twins.is_some()
    }

    /// Whether `run` belongs to one of several hosts that share this name.
    fn is_twin(&self, run: u64) -> bool {
        self.runs_of_twins().any(|twin| twin == run)
    }

    /// The runs of the hosts that share this name.
    pub(super) fn runs_of_twins(&self) -> impl Iterator<Item = u64> {
        self.twins.iter().flat_map(|twins| twins.twin_runs())
    }
}
