//! Remembers what was published about an open alert, to notice when its text or value has changed,
//! or when its problem has become worse.
//!
//! A *severity* is a number that rates how far a value is beyond its threshold, and a *step* is a
//! difference of 1 in that number. What a step is depends on the metric (see `severity.rs`): a disk
//! that fills from 90 % to 96 %, a temperature that rises by 10 °C, or another value that triples.
//! An open alert notifies again when its severity rises by a whole step. A smaller change causes at
//! most an *update*, a message that refreshes the dashboard and notifies nobody.
//!
//! A time called `at_ms` is the time of the observation, by the host's clock for anything that the
//! host measures. `now_ms` is the observer's current time, which only the rate limit of updates
//! uses.

use resources_model::contract::LogLines;
use resources_model::fingerprint;
use serde::{Deserialize, Serialize};

use super::rule::ConditionRule;
use super::{Subject, is_default};
use crate::defaults::{EASED_MS, MINUTE_MS, PROMPT_WORSENINGS, RECURRING_MEMORY_MS};

/// Each update is stored by the broker and by every reader, so updates are rate-limited: after a
/// burst of this many, one is allowed in each [`UPDATE_PERIOD_MS`].
const UPDATE_BURST: u64 = 10;
const UPDATE_PERIOD_MS: u64 = MINUTE_MS;
/// The fingerprint of texts that must be published again, whatever they are.
const FORGOTTEN: u64 = 0;
/// One step of severity. This file stores severities as integers, in hundredths of a step.
const STEP: i64 = 100;
/// An alert is updated when its severity has changed by this many hundredths of a step.
const VISIBLE: u64 = 10;

/// A summary of an alert's last published message, and the state that decides when to publish the
/// next one.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Published {
    /// The fingerprint of the alert's note, item and log lines. It is `None` in a state that an
    /// earlier version stored. That version stored a hash called `texts` instead, which is ignored
    /// because it depended on the version of Rust.
    text_fingerprint: Option<u64>,
    /// The severity that was last published.
    severity: i64,
    /// The highest severity that has caused a notification. It is lowered once the problem has been
    /// less severe for a long time.
    pub(super) notified: i64,
    /// The highest value that `notified` had before it was lowered.
    peak: i64,
    /// Since when the severity has been at least a step above `notified`.
    pub(super) worse_since_ms: Option<u64>,
    /// Since when the severity has been at least a step below `notified`.
    eased_since_ms: Option<u64>,
    /// How many notifications a rising severity has caused.
    worsenings: u8,
    /// Whether the next severity counts as notified, because it is measured from an edited threshold.
    /// A lower threshold must not make the problem look worse.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) is_rebased: bool,
    /// The state of the rate limit: the time from which [`UPDATE_BURST`] updates in a row are
    /// allowed again, by the observer's clock.
    rested_ms: u64,
}

/// A difference between a problem and what was last published about it.
#[derive(Debug, Clone, Copy)]
pub(super) enum Change {
    /// The texts or the value differ. The dashboard shows that, and nobody is notified.
    Update,
    /// The severity has been a step higher for the hold time, so people are notified again.
    Worse,
}

impl Published {
    #[expect(
        clippy::cast_possible_truncation,
        reason = "a severity is at most that of an item, a u32"
    )]
    pub(super) fn new(subject: Subject<'_>) -> Self {
        let text_fingerprint = Some(fingerprint_texts(subject));
        let severity = (subject.severity * 100.0).round() as i64;
        // A negative severity must not look as if it had eased from a peak of 0.
        let peak = severity.min(0);
        Self { text_fingerprint, severity, notified: severity, peak, ..Self::default() }
    }

    /// The state for an alert whose published content is unknown, such as an alert that was taken
    /// over from an earlier process. If the `subject` has a note, the published note may differ
    /// from it. The texts then count as forgotten, so that the next comparison sees a change and
    /// sends one update.
    pub(super) fn adopted(subject: Subject<'_>) -> Self {
        let current = Self::new(subject);
        let text_fingerprint = subject.note.map_or(current.text_fingerprint, |_| Some(FORGOTTEN));
        Self { text_fingerprint, ..current }
    }

    /// Forgets all earlier severities. Only the rate limit of updates continues.
    pub(super) fn reset(&mut self, subject: Subject<'_>) {
        *self = Self { rested_ms: self.rested_ms, ..Self::new(subject) };
    }

    /// The times at which the running waits for another severity began.
    pub(super) fn waits_mut(&mut self) -> impl Iterator<Item = &mut u64> {
        self.worse_since_ms.iter_mut().chain(&mut self.eased_since_ms)
    }

    /// Makes the next comparison see a change, so that an update is published.
    pub(super) const fn forget_texts(&mut self) {
        self.text_fingerprint = Some(FORGOTTEN);
    }

    /// Records the first message of a further episode. That episode has already passed its hold
    /// time, so a higher severity must notify without waiting again. Setting `worse_since_ms` to 0
    /// makes the wait count as over.
    pub(super) fn begin_episode(&mut self, subject: Subject<'_>) {
        let current = Self::new(subject);
        (self.text_fingerprint, self.severity) = (current.text_fingerprint, current.severity);
        (self.worse_since_ms, self.eased_since_ms) = (Some(0), None);
        self.notified = self.notified.max(self.peak);
    }

    /// Compares the problem as it was observed at `at_ms` with what was published. A change that is
    /// returned is recorded as published, so the caller must publish it. `now_ms` is the observer's
    /// time, for the rate limit.
    pub(super) fn take_change(
        &mut self,
        at_ms: u64,
        may_notify: bool,
        rule: &ConditionRule<'_>,
        now_ms: u64,
    ) -> Option<Change> {
        if self.is_rebased {
            self.reset(rule.subject);
            self.forget_texts();
        }
        let current = Self::new(rule.subject);
        // Without a stored fingerprint the texts count as unchanged, so an upgrade sends no update.
        self.text_fingerprint = self.text_fingerprint.or(current.text_fingerprint);
        self.ease(current.severity, at_ms, rule);

        let since_ms = self.worse_since_ms.map_or(at_ms, |since_ms| since_ms.min(at_ms));
        self.worse_since_ms = (current.severity >= self.notified + STEP).then_some(since_ms);
        let has_lasted = at_ms - since_ms >= self.hold_ms(current.severity, rule);
        if may_notify && self.worse_since_ms.is_some() && has_lasted {
            let (peak, worsenings) = (self.peak, self.worsenings.saturating_add(1));
            *self = Self { rested_ms: self.rested_ms, peak, worsenings, ..current };
            return Some(Change::Worse);
        }

        let has_changed = self.text_fingerprint != current.text_fingerprint
            || self.severity.abs_diff(current.severity) >= VISIBLE;
        if has_changed && self.take_update(now_ms) {
            (self.text_fingerprint, self.severity) = (current.text_fingerprint, current.severity);
            return Some(Change::Update);
        }
        None
    }

    /// Lowers `notified` once the problem has been less severe for a long time, so that a disk that
    /// was cleaned up notifies when it is full again.
    fn ease(&mut self, severity: i64, at_ms: u64, rule: &ConditionRule<'_>) {
        let since_ms = self.eased_since_ms.map_or(at_ms, |since_ms| since_ms.min(at_ms));
        self.eased_since_ms = (severity <= self.notified - STEP).then_some(since_ms);
        let wait_ms = match self.worsenings {
            _ if rule.is_outage() => rule.clear_hold_ms,
            ..PROMPT_WORSENINGS => EASED_MS,
            _ => RECURRING_MEMORY_MS,
        };
        if self.eased_since_ms.take_if(|_| at_ms - since_ms >= wait_ms).is_some() {
            (self.peak, self.notified) = (self.peak.max(self.notified), severity);
        }
    }

    /// How long a higher `severity` must last before it notifies. Normally this is the hold time.
    /// If the severity only returns to an earlier `peak`, of which people were already notified,
    /// the wait is at least `ConditionRule::outage_ms`, which is usually nine minutes.
    fn hold_ms(&self, severity: i64, rule: &ConditionRule<'_>) -> u64 {
        let is_relapse = self.peak > self.notified && severity < self.peak + STEP;
        if is_relapse { rule.hold_ms.max(rule.outage_ms()) } else { rule.hold_ms }
    }

    /// Whether the rate limit allows an update now. If so, counts it. One more is reserved for an
    /// edit, as routes may depend on it, and a changing text must not delay them.
    fn take_update(&mut self, now_ms: u64) -> bool {
        let latest_ms = now_ms + UPDATE_BURST * UPDATE_PERIOD_MS;
        self.rested_ms = self.rested_ms.clamp(now_ms, latest_ms + UPDATE_PERIOD_MS);
        let reserve_ms =
            if self.text_fingerprint == Some(FORGOTTEN) { UPDATE_PERIOD_MS } else { 0 };
        let is_allowed = self.rested_ms + UPDATE_PERIOD_MS <= latest_ms + reserve_ms;
        self.rested_ms += if is_allowed { UPDATE_PERIOD_MS } else { 0 };
        is_allowed
    }
}

/// Hashes the note, the item and the log lines of an alert. This runs for every sample while the
/// alert is open, so it allocates nothing.
fn fingerprint_texts(subject: Subject<'_>) -> u64 {
    let item = subject.item.into_iter().flat_map(|item| {
        let missing = item.missing.then_some("missing");
        [item.title.as_deref(), item.problem.as_deref(), item.investigate.as_deref(), missing]
    });
    let log_lines = subject.log_lines.into_iter().flat_map(LogLines::lines);
    let texts = [subject.note].into_iter().chain(item).chain(log_lines.map(|line| Some(&**line)));
    fingerprint(texts.flat_map(|text| [text.unwrap_or_default(), "\0"]).flat_map(str::as_bytes))
}

#[cfg(test)]
mod tests {
    use resources_model::contract::{AlertKind, AlertMessage};
    use serde_json::json;

    use super::*;
    use crate::HostRules;
    use crate::alert_slot::{AlertContext, AlertSlot};

    const START_MS: u64 = 1_800_000_000_000;

    /// The messages about a problem that has this `note` after so many `seconds`.
    fn fail(slot: &mut AlertSlot, note: &str, seconds: u64) -> Vec<AlertMessage> {
        let (host, rules) = ("web".parse().unwrap(), HostRules::default());
        let (now_ms, mut alerts) = (START_MS + seconds * 1_000, Vec::new());
        let rule = ConditionRule {
            subject: Subject { note: Some(note), ..Subject::of("container:db") },
            ..ConditionRule::at_once(AlertKind::Failed, &rules)
        };
        let context = &mut AlertContext::new(&host, now_ms, &mut alerts);
        slot.fail(now_ms, seconds * 1_000, &rule, context);
        alerts
    }

    #[test]
    fn a_state_with_the_hash_of_an_earlier_version_causes_no_message() {
        let mut slot = AlertSlot::default();
        assert_eq!(fail(&mut slot, "exited with 1", 0).len(), 1);
        let mut stored = json!(slot);
        let published = stored["published"].as_object_mut().unwrap();
        published.remove("text_fingerprint").unwrap();
        published.insert("texts".into(), 0x9e37_79b9_7f4a_7c15_u64.into());

        let mut slot: AlertSlot = serde_json::from_value(stored).unwrap();
        assert_eq!(fail(&mut slot, "exited with 1", 1), []);
        let changed = fail(&mut slot, "exited with 2", 2);
        assert!(matches!(&*changed, [message] if message.is_update), "{changed:?}");
    }

    #[test]
    fn the_stored_fingerprint_does_not_depend_on_the_compiler() {
        let published = Published::new(Subject { note: Some("down"), ..Subject::default() });
        assert_eq!(published.text_fingerprint, Some(fingerprint(b"down\0")));
    }
}
