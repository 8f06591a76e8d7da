//! Keeps the text of an open alert current, and notifies when its problem gets worse.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use serde::{Deserialize, Serialize};

use super::rule::ConditionRule;
use super::{Context, RaisedAlert, Subject};
use crate::defaults::MINUTE_MS;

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
    /// The highest severity that has notified.
    notified: i64,
    /// Since when it is a step above that.
    pub(super) worse_since_ms: Option<u64>,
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
            (known.texts, known.severity, known.worse_since_ms) =
                (now.texts, now.severity, Some(0));
        }
        self.update(rule.subject, context);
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
        let since_ms = known.worse_since_ms.map_or(at_ms, |since_ms| since_ms.min(at_ms));
        known.worse_since_ms = (now.severity >= known.notified + STEP).then_some(since_ms);
        let has_changed =
            known.texts != now.texts || known.severity.abs_diff(now.severity) >= VISIBLE;
        if may_notify && known.worse_since_ms.is_some() && at_ms - since_ms >= rule.hold_ms {
            *known = Published { rested_ms: known.rested_ms, ..now };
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
