//! Holds the result of one run of a fleet, decides whether the hub kept up, and formats the result
//! for the table.

use std::collections::BTreeMap;
use std::time::Duration;

use super::plan::Plan;
use crate::statistics::mebibytes;

/// A hub keeps up if it lags by at most this much more than the time between two messages of a
/// host.
const ALLOWED_DELAY: Duration = Duration::from_secs(5);

/// CPU and memory of an installation, and whether it did all the work.
#[derive(Debug)]
pub(super) struct Cost {
    pub(super) plan: Plan,
    /// The rate of analyses that reached their readers. An analysis may have several samples.
    pub(super) messages_per_second: f64,
    pub(super) parts: BTreeMap<&'static str, PartCost>,
    /// CPU of the senders, which are no part of the installation.
    pub(super) senders_cores: f64,
    /// The age of the samples in the dashboard; `None` if no dashboard was open.
    pub(super) dashboard_age: Option<Duration>,
    /// `None` for a bare pipeline.
    pub(super) readers: Option<Readers>,
}

/// CPU and memory of all processes of one name.
#[derive(Debug, Default)]
pub(super) struct PartCost {
    pub(super) cores: f64,
    pub(super) resident_bytes: u64,
}

/// How far the readers of the stream lagged at the end of the run.
#[derive(Debug, Clone, Copy)]
pub(super) struct Readers {
    /// `None` when history lacks samples.
    pub(super) history_age: Option<Duration>,
    /// The observer's backlog, as the time in which that many analyses arrive.
    pub(super) observer_delay: Duration,
}

impl Cost {
    pub(super) fn cores(&self) -> f64 {
        self.parts.values().map(|part| part.cores).sum()
    }

    /// The CPU time that `part` needs per sample. The result is too low unless the hub keeps up.
    pub(super) fn microseconds(&self, part: &str) -> f64 {
        let cores = self.parts.get(part).map_or(f64::NAN, |part| part.cores);
        cores * 1e6 / self.plan.samples_per_second()
    }

    /// Whether all samples were processed in time.
    pub(super) fn keeps_up(&self) -> bool {
        let Some(Readers { history_age, observer_delay }) = self.readers else {
            return self.messages_per_second >= self.plan.samples_per_second() * 0.97;
        };
        let limit = Duration::from_secs(self.plan.send_seconds) + ALLOWED_DELAY;
        history_age.is_some_and(|age| age <= limit)
            && self.dashboard_age.is_none_or(|age| age <= limit)
            && observer_delay <= ALLOWED_DELAY
    }

    pub(super) fn describe(&self) -> String {
        let mut facts = vec![format!("{:.3} cores", self.cores())];
        facts.push(if self.keeps_up() {
            format!(
                "µs a sample: {}",
                self.each(|name, _| format!("{:.0}", self.microseconds(name)))
            )
        } else {
            format!(
                "**falls behind**; cores: {}",
                self.each(|_, part| format!("{:.2}", part.cores))
            )
        });
        facts.push(format!("{:.0} messages per second", self.messages_per_second));
        let behind = |name, age: Duration| format!("{name} {:.1} s behind", age.as_secs_f64());
        if let Some(Readers { history_age, observer_delay }) = self.readers {
            let history = history_age.map(|age| behind("history", age));
            facts.push(history.unwrap_or_else(|| "history lacks samples".to_owned()));
            facts.extend(
                (observer_delay > ALLOWED_DELAY).then(|| behind("observer", observer_delay)),
            );
        }
        facts.extend(self.dashboard_age.map(|age| behind("page", age)));
        facts.push(format!("senders {:.2} cores", self.senders_cores));
        facts.join("; ")
    }

    pub(super) fn describe_memory(&self) -> String {
        format!("MiB: {}", self.each(|_, part| format!("{:.0}", mebibytes(part.resident_bytes))))
    }

    /// Each part's name, followed by its `value`.
    fn each(&self, value: impl Fn(&str, &PartCost) -> String) -> String {
        let parts = self.parts.iter().map(|(name, part)| format!("{name} {}", value(name, part)));
        parts.collect::<Vec<_>>().join(", ")
    }
}
