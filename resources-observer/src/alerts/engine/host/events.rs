//! Events that must come regularly, such as the end of a backup. Times are by our clock.

use compact_str::CompactString;
use resources_core::contract::{AlertKind, EndReason};
use resources_rules::alert_slot::{AlertContext, AlertSlot, RaisedAlert, Subject};
use resources_rules::condition::ConditionRule;
use resources_rules::{EventRule, HostRules};
use serde::{Deserialize, Serialize};

/// What the `resource` of an alert has before the name of the event.
const PREFIX: &str = "event:";

/// How often an event is looked at that is overdue: to repeat its alert, or to raise it after quiet
/// hours.
const RECHECK_EVERY_MS: u64 = 1_000;

/// Of an event that has come more often while a state was out of date, the exact times do not matter.
const MAX_SKIPPED: usize = 100;

/// How long the rule of an event may take to follow its host's rename.
const RENAME_GRACE_MS: u64 = 86_400_000;

/// The events that one host must send.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct Events(Box<[ExpectedEvent]>);

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
struct ExpectedEvent {
    /// The `resource` of its alerts.
    resource: CompactString,
    /// When it came last, or when its rule began.
    last_ms: u64,
    /// Whether it ever came.
    #[serde(default)]
    has_come: bool,
    missing: AlertSlot,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    schedule: Option<Box<StoredSchedule>>,
    /// Until when it is kept without a rule, after a rename.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    kept_until_ms: Option<u64>,
}

/// The schedule of a rule. Its times before `since_ms` are not awaited, so a new or changed schedule
/// raises no alert about the past.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct StoredSchedule {
    /// The timing key of the rule, followed by its grace time.
    #[serde(rename = "text")]
    key: String,
    since_ms: u64,
}

impl ExpectedEvent {
    fn since_ms(&self) -> u64 {
        self.schedule.as_ref().map_or(0, |schedule| schedule.since_ms)
    }

    /// Takes the schedule of `rule`. Returns whether it is another one than before.
    fn apply_schedule(&mut self, rule: &EventRule, context: &mut AlertContext<'_>) -> bool {
        if let Some(stored) = &mut self.schedule {
            rule.upgrade_timing_key(&mut stored.key);
        }
        let key = rule.has_schedule().then(|| format!("{} {}", rule.timing_key(), rule.grace_ms()));
        if key.as_ref() == self.schedule.as_ref().map(|schedule| &schedule.key) {
            return false;
        }
        // A missing event stays missing if the new schedule misses it, too.
        let since_ms = match (self.missing.is_raised(), &self.schedule) {
            (true, Some(before)) => before.since_ms,
            (true, None) => self.last_ms,
            (false, _) => context.now_ms,
        };
        if key.is_none() && !self.missing.is_raised() {
            // The schedule may have had days off, which the period must not count.
            self.last_ms = context.now_ms;
        }
        self.schedule = key.map(|key| Box::new(StoredSchedule { key, since_ms }));
        if context.now_ms < rule.due_ms(self.last_ms, since_ms) {
            self.missing.clear(Subject::of(&self.resource), EndReason::RuleRemoved, context);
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

    pub(super) fn is_inherited(&self, name: &str) -> bool {
        self.0.iter().any(|event| event.name() == name && event.kept_until_ms.is_some())
    }

    pub(super) fn has_alert(&self) -> bool {
        self.0.iter().any(|event| event.missing.is_open())
    }

    /// Begins to wait for the events that `rules` name, and stops for others. Returns whether that
    /// or a schedule changed.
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

    /// Notes that the event `name` was sent at `sent_ms`, and clears its alert if that is recent.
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

    /// Raises and clears alerts, and returns when to call it again. An event is only missing if it
    /// `would_have_arrived`.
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
            // Our clock may have been set back. What was missing stays as overdue as it was.
            let back_ms = missing.message_ms().map_or(0, |ms| ms.saturating_sub(now_ms));
            *last_ms = last_ms.saturating_sub(back_ms).min(now_ms);
            missing.handle_clock_set_back(now_ms);
            let due_ms = match schedule {
                // Only an event or another schedule clears it, wherever the clock was set.
                Some(_) if missing.is_raised() => 0,
                Some(schedule) => {
                    schedule.since_ms = schedule.since_ms.min(now_ms);
                    rule.due_ms(*last_ms, schedule.since_ms)
                }
                None => rule.due_ms(*last_ms, 0),
            };
            next_ms = next_ms.min(due_ms.max(now_ms + RECHECK_EVERY_MS));
            let subject = Subject::of(resource);
            // A clock that was set back to 1970 has no time that is early enough.
            if now_ms < due_ms && *last_ms > 0 {
                // The event has not come, so its rule has become more patient.
                if missing.is_raised() {
                    missing.clear(subject, EndReason::RuleRemoved, context);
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

    /// Takes over the alert of an earlier engine about an event that came last at `last_ms`.
    pub(super) fn adopt(&mut self, resource: &str, last_ms: u64, raised: RaisedAlert) {
        if self.0.iter().all(|event| event.resource != resource) {
            self.add(resource, last_ms);
        }
        if let Some(event) = self.0.iter_mut().find(|event| event.resource == resource) {
            event.last_ms = last_ms;
            event.missing.adopt(raised);
        }
    }

    /// Continues the periods and alerts of the host's `former` name, so that a rename hides no overdue event.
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

    /// Drops the alerts whose id `has_changed` since this state was stored.
    pub(super) fn forget_outdated(&mut self, has_changed: &dyn Fn(&str) -> bool) {
        self.0.iter_mut().for_each(|event| _ = event.missing.forget_outdated(has_changed));
    }

    /// Another process has received the events until `until_ms`. One that was due by then, and has no
    /// alert, has come in time, unless quiet hours held the alert back.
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
