//! Raises an alert when an *expected event* is missing. That is an event, such as the end of a
//! backup, that a rule requires a host to send regularly: either within a *period* after the
//! previous one, or at the times of a *schedule*. Times are by the observer's clock.

use compact_str::CompactString;
use resources_model::contract::{AlertEdit, AlertKind, EndReason};
use resources_rules::alert_slot::{AlertContext, AlertSlot, RaisedAlert, Subject};
use resources_rules::condition::ConditionRule;
use resources_rules::{EventRule, HostRules};
use serde::{Deserialize, Serialize};

/// The `resource` of an alert is this prefix and the event's name.
const PREFIX: &str = "event:";

/// How often an overdue event is evaluated, to repeat its alert or to raise it after quiet hours.
const RECHECK_EVERY_MS: u64 = 1_000;

/// The maximum number of due times of one event that [`Events::skip_until`] steps through one by
/// one. Beyond that, it jumps to the end.
const MAX_SKIPPED: usize = 100;

/// After a rename, how long an event is kept while the rules do not yet expect it from the new
/// name.
const RENAME_GRACE_MS: u64 = 86_400_000;

/// The events that one host must send.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct Events(Box<[ExpectedEvent]>);

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
struct ExpectedEvent {
    /// The `resource` of its alerts.
    resource: CompactString,
    /// When it last arrived, or when its rule was added.
    last_ms: u64,
    /// Whether it has ever arrived.
    #[serde(default)]
    has_come: bool,
    missing: AlertSlot,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    schedule: Option<Box<StoredSchedule>>,
    /// After a rename, until when the event is kept although no rule expects it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    kept_until_ms: Option<u64>,
}

/// The schedule by which an event is expected. The event is not expected at scheduled times before
/// `since_ms`, so a new or changed schedule raises no alert about the past.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct StoredSchedule {
    /// Identifies the schedule, to notice that it has changed: the rule's `timing_key`, followed by
    /// its grace time.
    #[serde(rename = "text")]
    key: String,
    since_ms: u64,
}

impl ExpectedEvent {
    fn since_ms(&self) -> u64 {
        self.schedule.as_ref().map_or(0, |schedule| schedule.since_ms)
    }

    /// Applies the schedule of `rule`. Returns whether it has changed.
    fn apply_schedule(&mut self, rule: &EventRule, context: &mut AlertContext<'_>) -> bool {
        if let Some(stored) = &mut self.schedule {
            rule.upgrade_timing_key(&mut stored.key);
        }
        let key = rule.has_schedule().then(|| format!("{} {}", rule.timing_key(), rule.grace_ms()));
        if key.as_ref() == self.schedule.as_ref().map(|schedule| &schedule.key) {
            return false;
        }
        // A new schedule normally counts from now. For an event that is already missing it counts
        // from the same time as before, so that the event stays missing if it is overdue by the new
        // schedule too.
        let since_ms = match (self.missing.is_raised(), &self.schedule) {
            (true, Some(before)) => before.since_ms,
            (true, None) => self.last_ms,
            (false, _) => context.now_ms,
        };
        if key.is_none() && !self.missing.is_raised() {
            // The schedule is replaced by a period, which starts now: the former schedule may have
            // had days off, which must not count towards the period.
            self.last_ms = context.now_ms;
        }
        self.schedule = key.map(|key| Box::new(StoredSchedule { key, since_ms }));
        if context.now_ms < rule.due_ms(self.last_ms, since_ms) {
            self.missing.clear_by_edit(Subject::of(&self.resource), AlertEdit::Schedule, context);
        }
        true
    }

    fn name(&self) -> &str {
        self.resource.strip_prefix(PREFIX).unwrap_or_default()
    }
}

fn alert_rule<'a>(resource: &'a str, rules: &'a HostRules) -> ConditionRule<'a> {
    ConditionRule {
        subject: Subject::of(resource),
        ..ConditionRule::at_once(AlertKind::Missing, rules)
    }
}

impl Events {
    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether the event `name` is kept from the host's former name, without a rule.
    pub(super) fn is_inherited(&self, name: &str) -> bool {
        self.0.iter().any(|event| event.name() == name && event.kept_until_ms.is_some())
    }

    pub(super) fn alerts_mut(&mut self) -> impl Iterator<Item = &mut AlertSlot> {
        self.0.iter_mut().map(|event| &mut event.missing)
    }

    pub(super) fn has_alert(&self) -> bool {
        self.0.iter().any(|event| event.missing.is_open())
    }

    /// Starts to expect the events that `rules` name, and drops the others. Returns whether the set
    /// of events or a schedule has changed.
    pub(super) fn apply_rules(
        &mut self,
        rules: &HostRules,
        context: &mut AlertContext<'_>,
    ) -> bool {
        let before = self.0.len();
        let mut all = std::mem::take(&mut self.0).into_vec();
        all.retain_mut(|event| {
            let has_rule = rules.events.contains_key(event.name());
            if !has_rule {
                event.missing.clear(Subject::of(&event.resource), EndReason::RuleRemoved, context);
            }
            event.kept_until_ms.take_if(|until_ms| has_rule || *until_ms <= context.now_ms);
            has_rule || event.kept_until_ms.is_some()
        });
        self.0 = all.into();
        let kept = self.0.len();
        for name in rules.events.keys() {
            if self.0.iter().all(|event| event.name() != &**name) {
                self.add(&format!("{PREFIX}{name}"), context.now_ms);
            }
        }
        let mut has_changed = kept < before || kept < self.0.len();
        for event in &mut self.0 {
            if let Some(rule) = rules.events.get(event.name()) {
                has_changed |= event.apply_schedule(rule, context);
            }
        }
        has_changed
    }

    fn add(&mut self, resource: &str, last_ms: u64) {
        let new = ExpectedEvent { resource: resource.into(), last_ms, ..ExpectedEvent::default() };
        self.0 = std::mem::take(&mut self.0).into_iter().chain([new]).collect();
    }

    /// Records that the event `name` was sent at `sent_ms`, and clears its alert if that is recent
    /// enough.
    pub(super) fn receive(
        &mut self,
        name: &str,
        sent_ms: u64,
        rules: &HostRules,
        context: &mut AlertContext<'_>,
    ) {
        let event = self.0.iter_mut().find(|event| event.name() == name);
        let Some(event) = event else { return };
        event.has_come = true;
        if let Some(rule) = rules.events.get(name)
            && context.now_ms < rule.due_ms(sent_ms, event.since_ms())
        {
            event.missing.recover(
                context.now_ms,
                false,
                &alert_rule(&event.resource, rules),
                context,
            );
        }
        if !event.missing.is_raised() {
            event.last_ms = event.last_ms.max(sent_ms);
        }
    }

    /// Raises and clears alerts, and returns when to call it again. An event only counts as missing
    /// if it `would_have_arrived`, had it been sent.
    pub(super) fn evaluate(
        &mut self,
        would_have_arrived: bool,
        rules: &HostRules,
        context: &mut AlertContext<'_>,
    ) -> u64 {
        let (now_ms, mut next_ms) = (context.now_ms, u64::MAX);
        for event in &mut self.0 {
            let Some(rule) = rules.events.get(event.name()) else { continue };
            let ExpectedEvent { resource, last_ms, missing, schedule, .. } = event;
            // If the observer's clock was set back, a missing event stays as overdue as it was.
            let back_ms = missing.message_ms().map_or(0, |ms| ms.saturating_sub(now_ms));
            *last_ms = last_ms.saturating_sub(back_ms).min(now_ms);
            missing.handle_clock_set_back(now_ms);
            let due_ms = match schedule {
                // A raised alert stays overdue even if the clock is set back. Only the event's
                // arrival or a changed schedule clears it.
                Some(_) if missing.is_raised() => 0,
                Some(schedule) => {
                    schedule.since_ms = schedule.since_ms.min(now_ms);
                    rule.due_ms(*last_ms, schedule.since_ms)
                }
                None => rule.due_ms(*last_ms, 0),
            };
            next_ms = next_ms.min(due_ms.max(now_ms + RECHECK_EVERY_MS));
            let subject = Subject::of(resource);
            // If the clock was set back to 1970, `last_ms` would have to be negative, but stops at
            // 0. `due_ms` then lies in the future, although the event is still overdue.
            if now_ms < due_ms && *last_ms > 0 {
                // The event is no longer overdue. If it had arrived, `receive` would have cleared
                // the alert, so its rule must have been changed to allow more time.
                if missing.is_raised() {
                    missing.clear_by_edit(subject, AlertEdit::Schedule, context);
                }
            } else if would_have_arrived && !rules.is_quiet(now_ms) {
                let rule = ConditionRule {
                    since_ms: Some(*last_ms),
                    repeat_ms: rule.repeat_ms,
                    ..alert_rule(resource, rules)
                };
                missing.fail(now_ms, now_ms - *last_ms, &rule, context);
            }
        }
        next_ms
    }

    /// Takes over an earlier process's alert about an event that last arrived at `last_ms`.
    pub(super) fn adopt(&mut self, resource: &str, last_ms: u64, raised: RaisedAlert) {
        if self.0.iter().all(|event| event.resource != resource) {
            self.add(resource, last_ms);
        }
        if let Some(event) = self.0.iter_mut().find(|event| event.resource == resource) {
            event.last_ms = last_ms;
            event.missing.adopt(raised);
        }
    }

    /// Continues the periods and alerts of the host's `former` name, so that a rename hides no
    /// overdue event.
    pub(super) fn inherit(
        &mut self,
        former: Self,
        renamed_ms: u64,
        context: &mut AlertContext<'_>,
    ) {
        let mut all = std::mem::take(&mut self.0).into_vec();
        for mut former in former.0 {
            let subject = Subject::of(&former.resource);
            match all.iter_mut().find(|current| current.resource == former.resource) {
                Some(current) if current.has_come => {
                    former.missing.clear(subject, EndReason::Recovered, context);
                }
                Some(current) if current.missing.is_raised() => {
                    former.missing.clear(subject, EndReason::Replaced, context);
                }
                Some(current) => *current = ExpectedEvent { has_come: false, ..former },
                None => all.push(ExpectedEvent {
                    kept_until_ms: Some(renamed_ms + RENAME_GRACE_MS),
                    ..former
                }),
            }
        }
        self.0 = all.into();
    }

    /// Drops the alerts that another process has changed since this state was stored, as after a
    /// restore from a backup. `has_changed` says so for the id of an alert.
    pub(super) fn forget_outdated(&mut self, has_changed: &dyn Fn(&str, u64) -> bool) {
        self.0.iter_mut().for_each(|event| _ = event.missing.forget_outdated(has_changed));
    }

    /// Skips the time until `until_ms`, in which another process received the events. An event that
    /// was due by then and has no alert must have arrived, unless quiet hours suppressed the alert.
    pub(super) fn skip_until(&mut self, until_ms: u64, rules: &HostRules) {
        for event in self.0.iter_mut().filter(|event| !event.missing.is_raised()) {
            let Some(rule) = rules.events.get(event.name()) else { continue };
            for skipped in 0.. {
                let due_ms = rule.due_ms(event.last_ms, event.since_ms());
                if due_ms >= until_ms || (rules.is_quiet(due_ms) && rules.is_quiet(until_ms)) {
                    break;
                }
                let expected_ms = due_ms.saturating_sub(rule.grace_ms());
                let is_exact = skipped < MAX_SKIPPED && expected_ms > event.last_ms;
                event.last_ms = if is_exact { expected_ms } else { until_ms };
                if !is_exact {
                    break;
                }
            }
        }
    }

    /// Clears all alerts.
    pub(super) fn end(&mut self, reason: EndReason, context: &mut AlertContext<'_>) {
        for ExpectedEvent { resource, mut missing, .. } in std::mem::take(&mut self.0) {
            missing.clear(Subject::of(&resource), reason, context);
        }
    }
}
