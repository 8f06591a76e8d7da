//! Keeps the text of an open alert current, and notifies when its problem gets worse.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use serde::{Deserialize, Serialize};

use super::rule::ConditionRule;
use super::{Context, RaisedAlert, Subject};
use crate::defaults::{EASED_MS, MINUTE_MS, PROMPT_WORSENINGS, RECURRING_MEMORY_MS};

/// Each update is a synchronous write. After a burst of this many, one follows in each period.
const UPDATE_BURST: u64 = 10;
const UPDATE_PERIOD_MS: u64 = MINUTE_MS;
/// Severities are stored in hundredths of a step.
const STEP: i64 = 100;
/// A value is updated when it has moved by this much.
const VISIBLE: u64 = 10;

/// What readers know of an alert.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Published {
    /// A hash of its texts. Another version's hash only causes one more update.
    texts: u64,
    severity: i64,
    /// The highest severity that has notified, unless the problem has since eased for long.
    notified: i64,
    /// What `notified` was before the problem eased.
    peak: i64,
    /// Since when it is a step above `notified`.
    pub(super) worse_since_ms: Option<u64>,
    /// Since when it is a step below `notified`.
    eased_since_ms: Option<u64>,
    /// How often a higher severity has notified.
    worsenings: u8,
    /// When the whole burst of updates is available again, by our clock.
    rested_ms: u64,
}

impl Published {
    #[expect(
        clippy::cast_possible_truncation,
        reason = "a severity is at most that of an item, a u32"
    )]
    pub(super) fn new(subject: Subject<'_>) -> Self {
        let mut hasher = DefaultHasher::new();
        (subject.note, subject.item, subject.log_lines).hash(&mut hasher);
        let severity = (subject.severity * 100.0).round() as i64;
        Self { texts: hasher.finish(), severity, notified: severity, ..Self::default() }
    }

    /// Lowers `notified` when the problem has been better for long, so that a disk which was cleaned up
    /// notifies when it is full again.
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

    /// How long a higher `severity` must last. A return to an earlier high needs as long as an outage.
    fn hold_ms(&self, severity: i64, rule: &ConditionRule<'_>) -> u64 {
        let is_relapse = self.peak > self.notified && severity < self.peak + STEP;
        if is_relapse { rule.hold_ms.max(rule.outage_ms()) } else { rule.hold_ms }
    }

    fn take_update(&mut self, now_ms: u64) -> bool {
        let limit_ms = now_ms + UPDATE_BURST * UPDATE_PERIOD_MS;
        self.rested_ms = self.rested_ms.clamp(now_ms, limit_ms);
        let is_allowed = self.rested_ms + UPDATE_PERIOD_MS <= limit_ms;
        self.rested_ms += if is_allowed { UPDATE_PERIOD_MS } else { 0 };
        is_allowed
    }
}

impl RaisedAlert {
    /// Publishes that a further episode has begun. A higher severity has already passed the hold.
    pub(super) fn resume(&mut self, rule: &ConditionRule<'_>, context: &mut Context<'_>) {
        let now = Published::new(rule.subject);
        if let Some(known) = &mut self.published {
            (known.texts, known.severity) = (now.texts, now.severity);
            (known.worse_since_ms, known.eased_since_ms) = (Some(0), None);
            known.notified = known.notified.max(known.peak);
        }
        self.update(rule.subject, context);
    }

    /// Notifies that an episode has lasted long. Its severity is then the one that people know.
    pub(super) fn notify_of_length(&mut self, rule: &ConditionRule<'_>, context: &mut Context<'_>) {
        let rested_ms = self.published.as_ref().map_or(0, |known| known.rested_ms);
        self.published = Some(Published { rested_ms, ..Published::new(rule.subject) });
        self.notify(true, rule.subject, context);
    }

    /// Publishes what has changed. A higher severity notifies once it has lasted for the rule's hold.
    pub(super) fn follow(
        &mut self,
        at_ms: u64,
        may_notify: bool,
        rule: &ConditionRule<'_>,
        context: &mut Context<'_>,
    ) {
        let now = Published::new(rule.subject);
        let texts = if rule.subject.note.is_some() { 0 } else { now.texts };
        let known = self.published.get_or_insert(Published { texts, ..now });
        known.ease(now.severity, at_ms, rule);
        let since_ms = known.worse_since_ms.map_or(at_ms, |since_ms| since_ms.min(at_ms));
        known.worse_since_ms = (now.severity >= known.notified + STEP).then_some(since_ms);
        let has_changed =
            known.texts != now.texts || known.severity.abs_diff(now.severity) >= VISIBLE;
        let has_lasted = at_ms - since_ms >= known.hold_ms(now.severity, rule);
        if may_notify && known.worse_since_ms.is_some() && has_lasted {
            let (peak, worsenings) = (known.peak, known.worsenings.saturating_add(1));
            *known = Published { rested_ms: known.rested_ms, peak, worsenings, ..now };
            self.progress.lasted_ms = None;
            // Its alert then ends with this episode, so the next battery that runs low notifies again.
            self.episodes.stands_out |= rule.is_urgent();
            self.notify(true, rule.subject, context);
        } else if has_changed && known.take_update(context.now_ms) {
            (known.texts, known.severity) = (now.texts, now.severity);
            self.update(rule.subject, context);
        }
    }
}
