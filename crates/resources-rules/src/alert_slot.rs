//! The life of one alert: an [`AlertSlot`] raises, repeats and clears it, and never raises it
//! twice.
//!
//! This module alone decides whether a change notifies people or only updates the dashboard.
//! `episodes` keeps the alert of a recurring problem open, and `published` notices a changed text
//! or a higher severity. An *episode* is one occurrence of a problem. Between two episodes, the
//! alert of a recurring problem is *dormant*: it is still open, although the problem is absent. If a
//! recurring problem of CPU or memory returns after its alert has ended, the new alert is
//! *unannounced* until an episode is longer or worse than before.
//!
//! A time called `at_ms` is by the clock that measures hold times: the host's clock for anything
//! that the host measures, and otherwise the observer's. `now_ms` is always by the observer's
//! clock.

mod episodes;
mod published;
mod raised;
mod rule;

use resources_model::contract::{
    AlertDetails, AlertEdit, AlertItem, AlertKind, AlertMessage, EndReason, HostName, Level,
    LogLines, is_in_seconds,
};
use serde::{Deserialize, Serialize};

use self::episodes::Episodes;
use self::published::Published;
pub use self::raised::RaisedAlert;
use self::raised::{Phase, id_text};
pub use self::rule::ConditionRule;
use crate::severity;

/// The host that is being evaluated, the observer's time, and the output. To *publish* an alert
/// message means to append it to `alerts`.
#[derive(Debug)]
pub struct AlertContext<'a> {
    pub host: &'a HostName,
    pub now_ms: u64,
    /// When the sample that is being evaluated was taken, by the observer's clock; otherwise
    /// `now_ms`. Quiet hours go by this time.
    pub taken_ms: u64,
    pub alerts: &'a mut Vec<AlertMessage>,
}

/// What an alert says about its problem. The default stands for the host as a whole.
#[derive(Debug, Clone, Copy, Default)]
pub struct Subject<'a> {
    pub resource: Option<&'a str>,
    pub level: Option<Level>,
    pub percentage: Option<f64>,
    pub note: Option<&'a str>,
    pub item: Option<&'a AlertItem>,
    pub log_lines: Option<&'a LogLines>,
    /// See [`severity`].
    pub severity: f64,
    /// Whether the value is between `clear` and `raise`.
    pub is_marginal: bool,
}

impl<'a> Subject<'a> {
    pub const fn of(resource: &'a str) -> Self {
        Self {
            resource: Some(resource),
            level: None,
            percentage: None,
            note: None,
            item: None,
            log_lines: None,
            severity: 0.0,
            is_marginal: false,
        }
    }
}

/// Holds at most one alert. After that alert is cleared, the slot may keep it to remember its
/// episodes. The alert is boxed, as most slots are empty.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct AlertSlot(Option<Box<RaisedAlert>>);

impl<'a> AlertContext<'a> {
    pub const fn new(host: &'a HostName, now_ms: u64, alerts: &'a mut Vec<AlertMessage>) -> Self {
        Self { host, now_ms, taken_ms: now_ms, alerts }
    }

    /// Runs `evaluate`, and adds `details` to the alerts that it publishes. It usually publishes no
    /// alert, so the details are only computed on demand.
    pub fn with_details(
        &mut self,
        details: impl FnOnce() -> AlertDetails,
        evaluate: impl FnOnce(&mut Self),
    ) {
        let before = self.alerts.len();
        evaluate(self);
        if self.alerts.len() > before {
            let details =
                Some(Box::new(details())).filter(|some| **some != AlertDetails::default());
            self.alerts[before..].iter_mut().for_each(|alert| alert.details.clone_from(&details));
        }
    }
}

impl AlertSlot {
    /// The kind of the raised alert.
    pub fn kind(&self) -> Option<AlertKind> {
        self.0.as_ref().filter(|_| self.is_raised()).map(|raised| raised.kind)
    }

    /// When the raised alert last caused a notification, by the observer's clock.
    pub fn message_ms(&self) -> Option<u64> {
        self.0.as_ref().filter(|_| self.is_raised()).map(|raised| raised.message_ms)
    }

    /// When the present episode of the raised alert began.
    pub(crate) fn episode_ms(&self) -> Option<u64> {
        self.0.as_ref().filter(|_| self.is_raised()).map(|raised| raised.episode_ms())
    }

    /// Whether an alert is open and its problem is present.
    pub const fn is_raised(&self) -> bool {
        matches!(&self.0, Some(alert) if matches!(alert.phase, Phase::Failing))
    }

    /// Whether an alert is open. It may be dormant, between two episodes.
    pub const fn is_open(&self) -> bool {
        matches!(&self.0, Some(alert) if !matches!(alert.phase, Phase::Cleared))
    }

    /// Whether there is nothing to store.
    pub const fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// Raises an alert without counting episodes, unless one is already open.
    pub fn raise(
        &mut self,
        kind: AlertKind,
        subject: Subject<'_>,
        since_ms: u64,
        context: &mut AlertContext<'_>,
    ) {
        if self.is_open() {
            return;
        }
        let raised = RaisedAlert::new(kind, subject, since_ms, context);
        raised.publish(None, subject, context);
        self.0 = Some(Box::new(raised));
    }

    /// Clears the open alert, if there is one, and forgets its episodes.
    pub fn clear(
        &mut self,
        subject: Subject<'_>,
        reason: EndReason,
        context: &mut AlertContext<'_>,
    ) {
        if let Some(raised) = self.0.take().filter(|alert| alert.phase != Phase::Cleared) {
            raised.publish(Some(reason), subject, context);
        }
    }

    /// Like [`clear`](Self::clear), because of an `edit` of the settings.
    pub fn clear_by_edit(
        &mut self,
        subject: Subject<'_>,
        edit: AlertEdit,
        context: &mut AlertContext<'_>,
    ) {
        self.0.iter_mut().for_each(|alert| alert.progress.edit = Some(edit));
        let passes = edit == AlertEdit::Check;
        self.clear(
            subject,
            if passes { EndReason::Recovered } else { EndReason::RuleRemoved },
            context,
        );
    }

    /// Records that the alert outlasts an edit. An update then shows a value that is valid by the new
    /// threshold, as a process that adopts the alert knows no other.
    pub(crate) fn rebase(&mut self, rule: &ConditionRule<'_>) {
        if let Some(published) = self.0.as_mut().and_then(|alert| alert.published.as_mut()) {
            published.is_rebased = !rule.subject.resource.is_some_and(severity::is_capacity);
            published.forget_texts();
        }
    }

    /// Makes the next evaluation publish an update of the alert.
    pub fn request_update(&mut self) {
        if let Some(published) = self.0.as_mut().and_then(|alert| alert.published.as_mut()) {
            published.forget_texts();
        }
    }

    /// Sends a reminder of the raised alert when `repeat_ms` have passed since its last message.
    pub fn repeat(
        &mut self,
        subject: Subject<'_>,
        repeat_ms: Option<u64>,
        context: &mut AlertContext<'_>,
    ) {
        let (Some(raised), Some(repeat_ms)) = (&mut self.0, repeat_ms) else { return };
        if raised.phase == Phase::Failing
            && !raised.episodes.is_usual
            && context.now_ms.saturating_sub(raised.message_ms) >= repeat_ms
        {
            raised.notify(false, subject, context);
        }
    }

    /// Takes over an alert that an earlier observer process raised, unless this slot already has an
    /// open alert.
    pub fn adopt(&mut self, raised: RaisedAlert) {
        if !self.is_open() {
            self.0 = Some(Box::new(raised));
        }
    }

    /// Drops the alert without a message if it was restored from an outdated state, such as a
    /// backup. `has_changed` is called with the alert's id and the time of its last message, and
    /// says whether a later observer process has changed or ended that alert. Returns whether the
    /// alert was dropped.
    pub fn forget_outdated(&mut self, has_changed: &dyn Fn(&str, u64) -> bool) -> bool {
        self.0.take_if(|alert| has_changed(&id_text(alert.id), alert.message_ms)).is_some()
    }

    /// Handles the observer's clock being set back to `now_ms`: the time of the last message is
    /// lowered so that it does not lie in the future.
    pub fn handle_clock_set_back(&mut self, now_ms: u64) {
        if let Some(raised) = &mut self.0 {
            raised.message_ms = raised.message_ms.min(now_ms);
        }
    }

    /// Whether the open alert stands for several episodes.
    pub fn is_recurring(&self) -> bool {
        self.is_open() && self.0.as_ref().is_some_and(|alert| alert.progress.recurrence.is_some())
    }

    /// Records that the problem is present at `at_ms`, has passed its hold time, and has lasted for
    /// `lasted_ms` without a break. Raises, updates or repeats the alert as needed.
    ///
    /// During quiet hours no alert is raised or repeated; a remaining problem is raised afterwards.
    pub fn fail(
        &mut self,
        at_ms: u64,
        lasted_ms: u64,
        rule: &ConditionRule<'_>,
        context: &mut AlertContext<'_>,
    ) {
        let may_notify = !rule.host_rules.is_quiet(context.taken_ms);
        if let Some(alert) = self.0.as_ref().filter(|alert| alert.phase == Phase::Failing)
            && alert.delay_ms.is_some_and(|delay_ms| delay_ms < rule.delay_ms)
            && at_ms.saturating_sub(alert.episode_ms()) < rule.delay_ms
        {
            return self.clear_by_edit(rule.subject, AlertEdit::Delay, context);
        }
        if !self.is_raised() && may_notify {
            self.begin(at_ms, lasted_ms, rule, context);
        }
        let Some(alert) = self.0.as_mut().filter(|alert| alert.phase == Phase::Failing) else {
            return;
        };
        alert.delay_ms = alert.delay_ms.max(Some(rule.delay_ms));
        let lasted_ms = alert.episodes.extend(at_ms, lasted_ms, rule);
        if may_notify && !rule.subject.is_marginal && alert.has_become_long(lasted_ms, rule) {
            alert.notify_of_length(rule, context);
        }
        alert.publish_changes(at_ms, may_notify, rule, context);
        alert.remember_severity(at_ms, rule);
        self.repeat(rule.subject, rule.repeat_ms.filter(|_| may_notify), context);
    }

    /// Begins an episode: wakes a dormant alert, or raises a new one.
    fn begin(
        &mut self,
        at_ms: u64,
        lasted_ms: u64,
        rule: &ConditionRule<'_>,
        context: &mut AlertContext<'_>,
    ) {
        let since_ms = rule.since_ms.unwrap_or(at_ms.saturating_sub(lasted_ms));
        // If the host's clock started at 1970, its time in milliseconds can be so small that
        // readers reject it as a time in seconds. Use the observer's time instead.
        let since_ms = if is_in_seconds(since_ms) { context.now_ms } else { since_ms };
        if let Some(alert) = self.0.as_mut().filter(|alert| alert.phase == Phase::Dormant) {
            (alert.phase, alert.episodes.follows_outage) = (Phase::Failing, false);
            alert.episodes.add(since_ms, at_ms);
            (alert.episodes.is_usual, alert.delay_ms) = (rule.is_workload(), None);
            alert.show_episode(since_ms);
            return alert.resume(rule, context);
        }
        let earlier =
            self.0.take().map(|alert| alert.episodes).filter(|it| !it.is_forgotten(at_ms, rule));
        let alert =
            self.0.insert(RaisedAlert::new(rule.kind, rule.subject, since_ms, context).into());
        let follows_outage = earlier.as_ref().is_some_and(|it| it.is_long_outage(rule));
        let is_known = earlier.as_ref().is_some_and(|it| it.is_recurring(rule));
        alert.episodes =
            Episodes { has_paused: false, follows_outage, ..earlier.unwrap_or_default() };
        alert.episodes.add(since_ms, at_ms);
        if alert.episodes.is_recurring(rule) {
            alert.show_episode(since_ms);
            if !alert.has_become_long(lasted_ms, rule) && is_known {
                alert.open_unannounced(at_ms, rule);
            }
            alert.episodes.stands_out |= rule.is_urgent() && rule.subject.severity > 0.0;
        }
        alert.publish(None, rule.subject, context);
    }

    /// Skips a gap in the data, or a step of the clock, by moving the times from which an open alert
    /// waits. Otherwise `by_ms` would count towards an episode, or as time in which the problem was
    /// worse, eased or absent.
    pub fn shift(&mut self, by_ms: i64) {
        let Some(alert) = self.0.as_mut().filter(|it| it.phase != Phase::Cleared) else { return };
        let waits = alert.published.iter_mut().flat_map(Published::waits_mut);
        // 0 is a marker, and not a time.
        for time_ms in waits.chain([&mut alert.episodes.seen_ms]).filter(|time_ms| **time_ms > 0) {
            *time_ms = time_ms.saturating_add_signed(by_ms);
        }
    }

    /// Records that the problem is absent, although its alert cannot be cleared yet. An alert is
    /// cleared only once its problem has been absent for a waiting time, the *clear hold*.
    pub fn pause(&mut self) {
        if let Some(alert) = &mut self.0 {
            alert.episodes.has_paused = true;
            alert.published.iter_mut().for_each(|published| published.worse_since_ms = None);
        }
    }

    /// Records that the problem has been absent for its clear hold, and clears the alert. If the
    /// problem `flaps` or is recurring, the alert stays open and becomes dormant instead.
    pub fn recover(
        &mut self,
        at_ms: u64,
        flaps: bool,
        rule: &ConditionRule<'_>,
        context: &mut AlertContext<'_>,
    ) {
        let Some(alert) = &mut self.0 else { return };
        if alert.episodes.count == 0 {
            alert.episodes.add(alert.since_ms, at_ms);
        }
        let episodes = &mut alert.episodes;
        episodes.seen_ms =
            if alert.phase == Phase::Failing { at_ms } else { episodes.seen_ms.min(at_ms) };

        // A past episode does not become long because its check now runs less often.
        let was_long = alert.phase == Phase::Failing && episodes.is_long_outage(rule);
        let stays_open =
            !episodes.stands_out && !was_long && (flaps || !episodes.is_calm(at_ms, rule));
        let is_forgotten = episodes.is_forgotten(at_ms, rule);
        let ended_ms = rule.ended_ms.unwrap_or(at_ms);
        // If the host's clock started at 1970, its time in milliseconds can be so small that
        // readers reject it as a time in seconds. Use the observer's time instead.
        let ended_ms = if is_in_seconds(ended_ms) { context.now_ms } else { ended_ms };
        let since_ms = alert.episode_ms();
        let ended_ms = (alert.phase == Phase::Failing).then_some(ended_ms);
        if !stays_open && alert.phase != Phase::Cleared {
            alert.phase = Phase::Cleared;
            let end = alert.publish(Some(rule.end), rule.subject, context);
            end.ended_ms = ended_ms.filter(|ms| rule.end.is_recovery() && *ms >= since_ms);
        } else if let Some(ended_ms) = ended_ms {
            alert.phase = Phase::Dormant;
            alert.show_episode(since_ms).ended_ms = Some(ended_ms.max(since_ms));
            alert.update(rule.subject, context).reason =
                Some(rule.end).filter(|end| !end.is_recovery());
        }
        self.0.take_if(|alert| alert.phase == Phase::Cleared && is_forgotten);
    }

    /// Clears the open alert, but remembers its episodes.
    pub fn close(
        &mut self,
        subject: Subject<'_>,
        reason: EndReason,
        context: &mut AlertContext<'_>,
    ) {
        if let Some(alert) = self.0.as_mut().filter(|alert| alert.phase != Phase::Cleared) {
            alert.phase = Phase::Cleared;
            alert.publish(Some(reason), subject, context);
        }
    }
}

/// For `skip_serializing_if`, to keep default values out of the stored state.
pub fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

#[cfg(test)]
mod tests;
