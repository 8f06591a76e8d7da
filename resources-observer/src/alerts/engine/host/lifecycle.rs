//! Changes that concern all alerts of a host at once: taking them over from an earlier process,
//! renaming or removing the host, and ending the alerts of disabled rules. A new kind of alert must
//! be added to most of these functions.

use std::sync::Arc;

use resources_model::alert_subject::is_forecast;
use resources_model::contract::{AlertKind, AlertMessage, EndReason};
use resources_rules::alert_slot::{AlertContext, AlertSlot, RaisedAlert, Subject};
use resources_rules::{HostRules, usage_metric};

use super::resource::Resource;
use super::{Host, non_zero, resource_index};

impl Host {
    /// Takes over `alert`, which an earlier observer process raised. `raised` is its state in the
    /// form that the engine keeps.
    pub(in super::super) fn adopt(
        &mut self,
        alert: &AlertMessage,
        raised: RaisedAlert,
        now_ms: u64,
    ) {
        self.restart_wait(now_ms);
        self.due_ms = 0;
        match (alert.kind, &alert.resource) {
            (AlertKind::Failed, Some(name)) if **name == *AlertMessage::SHARED_NAME => {
                self.twins.get_or_insert_default().adopt(raised);
            }
            (AlertKind::Level | AlertKind::Flapping, Some(name))
                if usage_metric(name).is_some() =>
            {
                let at = resource_index(&mut self.resources, name);
                self.resources[at].too_high.adopt_value(raised, alert);
            }
            (AlertKind::Level | AlertKind::Flapping | AlertKind::Failed, Some(name)) => {
                self.problems.adopt(name, alert, raised, now_ms);
            }
            (AlertKind::Filling, Some(name)) => {
                let at = resource_index(&mut self.resources, name);
                let filling = self.resources[at].filling.get_or_insert_default();
                match is_forecast(alert) {
                    true => filling.warning.get_or_insert_default().condition.adopt(raised),
                    false => filling.condition.adopt(raised),
                }
            }
            (AlertKind::Unusual, Some(name)) => self.unusual.condition_of(name).adopt(raised),
            (AlertKind::Missing, Some(name)) if raised.is_dormant() => {
                self.events.adopt(name, raised.message_ms, raised);
            }
            (AlertKind::Missing, Some(name)) => self.events.adopt(name, alert.since_ms, raised),
            (AlertKind::Silent, None) => self.offline.adopt(raised),
            (AlertKind::Stopped, None) => {
                self.stopped_ms = (!raised.is_dormant()).then(|| non_zero(alert.episode_ms()));
                self.stopped.adopt(raised);
            }
            (AlertKind::Restarted, None) if raised.is_dormant() => self.restarted.adopt(raised),
            (AlertKind::Restarted, None) => {
                self.restarted_until_ms =
                    raised.message_ms.saturating_add(self.rules.restarted.clear_after_ms);
                self.restarted.adopt(raised);
            }
            (AlertKind::Clock, None) => self.clock.adopt(raised),
            // No engine raises any other kind of alert.
            _ => {}
        }
    }

    /// Continues the alerts, episodes and running hold times from the host's `former` name. The
    /// host has usually sent a few samples under its new name by now. If both names have an alert
    /// about the same problem, the former name's alert is kept.
    pub(in super::super) fn inherit(
        &mut self,
        mut former: Self,
        renamed_ms: u64,
        context: &mut AlertContext<'_>,
    ) {
        if self.run == 0 {
            self.received_ms = context.now_ms;
            self.labels = std::mem::take(&mut former.labels);
        } else {
            former.skip_gap(self.timestamp_ms);
        }
        if let Some(twins) = &mut former.twins {
            twins.alert.clear(
                Subject::of(AlertMessage::SHARED_NAME),
                EndReason::HostRemoved,
                context,
            );
        }
        self.lists.inherit(former.lists.unknown(&former.problems));
        self.problems.inherit(former.problems, context);
        self.events.inherit(former.events, renamed_ms, context);
        for resource in former.resources {
            let at = resource_index(&mut self.resources, &resource.name);
            self.resources[at].inherit(resource, context);
        }
        if !former.unusual.is_empty() {
            self.unusual.end(EndReason::Replaced, context);
            self.unusual = former.unusual;
        }
        let subject = Subject::default();
        self.offline.inherit(former.offline, subject, context);
        self.clock.inherit(former.clock, subject, context);
        self.restarted.inherit(former.restarted, subject, context);
        self.restarted_until_ms = self.restarted_until_ms.max(former.restarted_until_ms);
        if !former.stopped.is_empty() {
            self.stopped.clear(subject, EndReason::Replaced, context);
            self.stopped = former.stopped;
        }
    }

    /// Resets the state of a removed host. Samples that were taken up to `until_ms` are ignored
    /// from now on, so that they cannot bring the host back. `rules` are the rules that apply to
    /// the host when it has no labels. Returns the former state, with its alerts.
    pub(in super::super) fn remove(
        &mut self,
        until_ms: u64,
        rules: Arc<HostRules>,
        now_ms: u64,
    ) -> Self {
        let removed = Self {
            changed: self.changed,
            timestamp_ms: until_ms,
            received_ms: now_ms,
            // If the host is added again, its first samples are dated from the removal.
            backlog_ms: now_ms.saturating_sub(until_ms),
            ..Self::new(rules)
        };
        std::mem::replace(self, removed)
    }

    pub(in super::super) const fn was_removed_at(&self, time_ms: u64) -> bool {
        self.is_removed() && self.timestamp_ms == time_ms
    }

    /// Forgets everything but the events that rules require from the host: a missing backup must
    /// still raise its alert when the tracker has long been dead.
    pub(in super::super) fn forget_tracker(&mut self) {
        let events = std::mem::take(&mut self.events);
        *self = Self { changed: self.changed, events, ..Self::new(Arc::clone(&self.rules)) };
    }

    /// Corrects a host that was restored from an old state, such as a backup. Drops running hold
    /// times, and the alerts that a later process has changed or cleared. `has_changed` says that
    /// for an alert's id and the time of its last message.
    pub(in super::super) fn forget_outdated(&mut self, has_changed: &dyn Fn(&str, u64) -> bool) {
        let resources = self.resources.iter_mut().flat_map(Resource::conditions_mut);
        let presence = [&mut self.offline, &mut self.restarted, &mut self.clock];
        for condition in resources.chain(presence).chain(self.unusual.conditions_mut()) {
            condition.forget_outdated(has_changed);
        }
        // If a problem's alert or hold time is dropped, drop its last values too. They come from
        // the same old state.
        self.problems.0.retain_mut(|problem| {
            !problem.condition.forget_outdated(has_changed) || {
                (problem.last, problem.listed) = (None, None);
                !problem.condition.is_idle()
            }
        });
        if self.stopped.forget_outdated(has_changed) || !self.stopped.is_raised() {
            self.stopped_ms = None;
        }
        self.twins.take_if(|twins| twins.alert.forget_outdated(has_changed));
        self.events.forget_outdated(has_changed);
    }

    /// Clears all alerts of the host.
    pub(in super::super) fn end(&mut self, reason: EndReason, context: &mut AlertContext<'_>) {
        for condition in [&mut self.offline, &mut self.restarted, &mut self.clock] {
            condition.end(Subject::default(), reason, context);
        }
        self.stopped.clear(Subject::default(), reason, context);
        self.end_shared_name(reason, context);
        for resource in &mut self.resources {
            resource.end(reason, context);
        }
        self.problems.end(reason, context);
        self.unusual.end(reason, context);
        self.events.end(reason, context);
    }

    /// Clears the alerts whose rule was disabled, or whose value is within an edited threshold.
    /// Normally the next sample does so, but a dead host sends none.
    pub(super) fn end_disabled_alerts(&mut self, context: &mut AlertContext<'_>) {
        let rules = &self.rules;
        self.resources.iter_mut().for_each(|resource| resource.end_disabled(rules, context));
        self.problems.end_disabled(rules, context);
        self.unusual.end_disabled(rules, context);
        if self.is_gone(context.now_ms) && self.has_tracker() {
            self.resources.iter_mut().for_each(|resource| resource.apply_threshold(rules, context));
            self.problems.0.iter_mut().for_each(|problem| problem.apply_threshold(rules, context));
        }
        if !rules.clock.enabled {
            self.clock.end(Subject::default(), EndReason::RuleRemoved, context);
        }
        if !rules.shared_name.enabled {
            self.end_shared_name(EndReason::RuleRemoved, context);
        }
    }

    fn end_shared_name(&mut self, reason: EndReason, context: &mut AlertContext<'_>) {
        if let Some(twins) = &mut self.twins {
            twins.alert.clear(Subject::of(AlertMessage::SHARED_NAME), reason, context);
        }
    }

    /// Whether any of its alerts is open.
    pub(super) fn has_alert(&mut self) -> bool {
        [&self.offline.alert, &self.stopped, &self.restarted.alert, &self.clock.alert]
            .into_iter()
            .any(AlertSlot::is_open)
            || self.events.has_alert()
            || self.twins.as_ref().is_some_and(|twins| twins.alert.is_raised())
            || self.metric_conditions_mut().any(|condition| condition.alert.is_open())
    }
}
